#pragma once

// The direct simulation of ZooKeeper: the members of an ensemble, and their clients.

#include "sim/direct/explorer.hpp"
#include "sim/direct/zookeeper/world.hpp"

namespace glasslog::sim::zk {

enum class Strategy : std::uint8_t { uniform, swarm, reconnects, lossy_log, long_pauses };

// All that is drawn before a random run begins.
struct Plan {
    direct::Dice dice;  // The run continues with these.
    WorldOptions world = {};
    direct::Weights<Verb> weights{command_kinds};
    std::size_t path_count = 1;   // With few paths, requests meet at the same znodes.
    bool reorders = false;        // Messages to the leader often overtake each other.
    std::size_t pause_every = 0;  // tries between pauses of clients, on average; 0: never
    std::size_t lag_every = 0;    // likewise for servers that stop applying the log
};

// sim/direct/model.hpp explains the members.
struct Model {
    using Options = WorldOptions;
    using World = zk::World;
    using Command = zk::Command;
    using Plan = zk::Plan;

    static constexpr std::string_view name = "zookeeper";
    static constexpr Simulation simulation = Simulation::zookeeper;

    // The rows are indexed by Strategy.
    static constexpr direct::StrategyKind strategies[]{
        {"uniform", "all kinds of requests and faults, each fault rarely"},
        {"swarm", "some kinds of requests and faults, each at a random rate"},
        {"reconnects", "clients with watches move between servers that lag"},
        {"lossy-log", "messages to the leader are lost, repeated and reordered"},
        {"long-pauses", "clients with recipes pause until their sessions expire"}};

    static constexpr auto parse_command = zk::parse_command;

    static std::span<const direct::HeaderField<Options>> header();
    static std::string flaw_of(const Options& options);
    static std::string describe(const World& world);
    static std::span<const direct::Simplification<Command>> simplifications();

    static Plan plan(const direct::ExploreOptions& options,
                     std::size_t strategy,
                     std::uint64_t seed);
    static std::vector<direct::EffectCount> drive(const Plan& plan, direct::Explorer<Model>& run);
};

}  // namespace glasslog::sim::zk
