#pragma once

// Strategies of `glasslog sim explore`. A strategy rewrites the chaos lines and latencies of a
// scenario for one seed, within its fault budgets. So every run is a scenario in the same language,
// which can be printed, repeated and shrunk. docs/how-to/search-for-failures.md describes the
// strategies.

#include "sim/language/scenario.hpp"

#include <optional>
#include <string_view>

namespace glasslog::sim {

enum class Strategy : std::uint8_t {
    uniform,
    swarm,
    paired,
    triggered,
    priority,
    random_order,
    exhaustive,
    portfolio,  // one of the first six for each seed
};

// Returns the name for the command line, such as "random-order".
std::string_view name_of(Strategy strategy);
std::optional<Strategy> find_strategy(std::string_view name);
std::vector<std::string> all_strategy_names();

// Returns the strategy itself, or the one that the portfolio uses for this seed.
Strategy strategy_of(Strategy strategy, std::uint64_t seed);

// Returns the highest seed for which the strategy has a run. Only `exhaustive` has a limit.
std::uint64_t last_seed(const Scenario& scenario, Strategy strategy);

// Returns the scenario of one run, with its seed. Seeds count from 1. Returns nothing if there is
// no such run: the seed is above last_seed(), or its two faults exceed a budget.
std::optional<Scenario> vary(Scenario scenario, Strategy strategy, std::uint64_t seed);

}  // namespace glasslog::sim
