#pragma once

// Random runs of a world of ZooKeeper: a random order of commands, with faults chosen by one of
// several strategies, then `settle`. The report lists all commands that had an effect, so that the
// run can be replayed and shrunk.

#include "sim/direct/zookeeper/command.hpp"
#include "sim/direct/zookeeper/options.hpp"

#include <optional>
#include <vector>

namespace glasslog::sim::zk {

enum class Strategy : std::uint8_t {
    uniform,      // all kinds of requests and faults, each fault rarely
    swarm,        // some kinds of requests and faults, each at a random rate
    reconnects,   // clients with watches change between servers that lag
    lossy_log,    // commands for the leader are lost, repeated and reordered
    long_pauses,  // clients with recipes are paused until their sessions expire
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
    std::uint64_t requested = 0;                      // bit i: Verb i was planned
};

RunReport explore(const ExploreOptions& options, std::uint64_t seed);

}  // namespace glasslog::sim::zk
