#pragma once

// Parses scenarios line by line: the first word of a line is its keyword; the steps of a block are
// indented. Every error has the position, the problem, what was expected, and a similar valid word.

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "sim/language/scenario.hpp"

#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace glasslog::sim {

// `where` is the name of the file, for error messages ("x.scenario:3:7"). Conditions can call
// `functions`, which must outlive the scenario. sim/checkers/parse.hpp supplies them.
Expected<Scenario, InputError> parse_scenario(std::string_view text,
                                              const std::string& where,
                                              std::span<const ConditionFunction> functions);

// Parses the step of a `branch` line. `declared` has the names that it may use; see
// with_additions() in setup.hpp.
Expected<Step, InputError> parse_step(std::string_view text, const Scenario& declared);

// The commands of `glasslog sim trace serve`.
struct RunUntil {
    Duration time;
};

struct RunFor {
    Duration time;
};

struct DoAt {
    std::optional<Duration> time;  // none: now
    std::vector<Step> steps;
};

// Runs to the end of the scenario, with its verdict.
struct Finish {};

using Command = std::variant<RunUntil, RunFor, DoAt, Finish>;

// "run until 3s", "run for 20ms", "crash b1", "at 3s crash b1", "end". `scenario` defines the
// names. `number` is the line number, counted from 1.
Expected<Command, InputError> parse_command(std::string_view line,
                                            const Scenario& scenario,
                                            std::int32_t number = 1);

}  // namespace glasslog::sim
