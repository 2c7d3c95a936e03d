#pragma once

// Reads, parses and runs the text of a scenario. A text that is missing or invalid is a mistake of
// the test itself, and stops the program with its cause.

#include "sim/checkers/parse.hpp"
#include "sim/run/run.hpp"

#include <fstream>
#include <iterator>
#include <string>
#include <utility>

namespace glasslog::sim::test {

// `name` is relative to scenarios/, and has no extension.
inline std::string scenario_text(const std::string& name) {
    std::ifstream file(GLASSLOG_SOURCE_DIR "/scenarios/" + name + ".scenario");
    CHECK(file.good(), "cannot read scenarios/{}.scenario", name);
    return {std::istreambuf_iterator<char>(file), {}};
}

inline Scenario parsed(const std::string& text) {
    auto scenario = parse_scenario(text, "x");
    CHECK(scenario.has_value(), "{}", scenario.error().text());
    return *std::move(scenario);
}

// The run has the seed that the text names, or else 1.
inline RunReport run(const std::string& text, RunOptions options = {}) {
    const Scenario scenario = parsed(text);
    return run_scenario(scenario, scenario.seed, std::move(options));
}

}  // namespace glasslog::sim::test
