#pragma once

// Reads the scenario files of `glasslog sim`.

#include "core/cli/session.hpp"
#include "core/os/process.hpp"
#include "sim/scenario/scenario_parser.hpp"

#include <string>

namespace glasslog::cli {

inline constexpr std::size_t scenario_bytes_max = 1 << 20;

inline Expected<sim::Scenario, InputError> read_scenario(const std::string& path) {
    auto text = os::read_file(path, scenario_bytes_max);
    if (!text) return Unexpected{unreadable(text.error(), "a readable scenario file")};
    return sim::parse_scenario(as_text(text->view()), path);
}

}  // namespace glasslog::cli
