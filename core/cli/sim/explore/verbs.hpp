#pragma once

// glasslog sim explore|report|shrink, and the option --strategy, which `sim run` has, too.

#include "core/cli/verbs.hpp"
#include "sim/scenario/scenario.hpp"

#include <optional>
#include <string>

namespace glasslog::cli {

void add_explore_verb(CLI::App& sim, Action& action);
void add_report_verb(CLI::App& sim, Action& action);
void add_shrink_verb(CLI::App& sim, Action& action);

CLI::Option* add_strategy_option(CLI::App& verb, std::string& strategy, const std::string& about);

// Reads a scenario as read_scenario() does, and returns it with this seed, as the strategy varies
// it. seed: empty for that of the file. strategy: empty for none.
Expected<sim::Scenario, InputError> read_run(const std::string& file,
                                             const std::string& strategy,
                                             std::optional<std::uint64_t> seed);

}  // namespace glasslog::cli
