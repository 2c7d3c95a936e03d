#pragma once

// Random runs of a world of partitions: a random order of commands, with faults chosen by one of
// several strategies, then `settle`. The report lists all commands that had an effect, so that the
// run can be replayed and shrunk.

#include "sim/direct/partitions/world.hpp"

#include <array>
#include <optional>
#include <string_view>
#include <vector>

namespace glasslog::sim::partitions {

enum class Strategy : std::uint8_t {
    uniform,         // all kinds of faults, each rarely
    swarm,           // some kinds of faults, each at a random rate
    metadata_cuts,   // brokers that do not reach the controller, but other brokers
    leader_shuffle,  // frequent elections
    slow_answers,    // AlterPartition responses arrive late
};

inline constexpr std::size_t strategy_count = 5;

std::string_view name_of(Strategy strategy);
std::optional<Strategy> find_strategy(std::string_view text);

struct ExploreOptions {
    std::optional<Strategy> strategy;
    PlantedRules rules;
    PropertySet watched;
};

struct RunReport {
    std::uint64_t seed = 0;
    Strategy strategy = Strategy::uniform;
    WorldOptions world;
    std::vector<Command> commands;
    std::optional<Finding> finding;
    std::uint64_t steps = 0;
    std::uint64_t digest = 0;
    std::array<std::uint64_t, verb_count> applied{};  // number of commands by verb
    std::uint32_t requested = 0;                      // bit i: Verb i was planned
};

RunReport explore(const ExploreOptions& options, std::uint64_t seed);

}  // namespace glasslog::sim::partitions
