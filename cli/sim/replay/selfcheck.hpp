#pragma once

// The detectors of `glasslog sim selfcheck`. Each runs a scenario in circumstances that must not
// matter, and compares its events with those of a plain run. docs/explanation/simulation.md
// describes them.

#include "core/base/errors.hpp"
#include "sim/language/scenario.hpp"

#include <functional>
#include <string>
#include <vector>

namespace glasslog::cli {

enum class Detected : std::uint8_t { nothing, leak, unavailable };

struct Detection {
    std::string detector;
    std::string about;  // what it varies
    Detected result = Detected::nothing;
    std::uint64_t event = 0;  // of a leak: the id of the first event that it may affect
    std::string text;  // of a leak: where it is, in several lines; else why it is unavailable
};

// Runs the scenario with its own seed, only in other processes. other_builds: programs with the
// same extensions. report: called after each detector. Fails if the plain run leaves no trace.
Expected<void, IoError> check_for_leaks(const sim::Scenario& scenario,
                                        const std::vector<std::string>& other_builds,
                                        const std::function<void(const Detection&)>& report);

}  // namespace glasslog::cli
