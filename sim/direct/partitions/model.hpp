#pragma once

// The direct simulation of replication: the machines of partitions, and the controller.

#include "sim/direct/explorer.hpp"
#include "sim/direct/partitions/world.hpp"

#include <array>

namespace glasslog::sim::partitions {

enum class Strategy : std::uint8_t { uniform, swarm, metadata_cuts, leader_shuffle, slow_answers };

// What a broker can be cut off from.
enum class Cut : std::uint8_t { metadata, followers, all };

inline constexpr std::size_t cut_count = 3;

// All that is drawn before a random run begins.
struct Plan {
    direct::Dice dice;  // The run continues with these.
    WorldOptions world = {};
    direct::Weights<Verb> weights{command_kinds};
    bool learns_slowly = false;                      // one version of the metadata at a time
    std::array<std::size_t, cut_count> cut_every{};  // by Cut: tries, on average; 0: never
};

// sim/direct/model.hpp explains the members.
struct Model {
    using Options = WorldOptions;
    using World = partitions::World;
    using Command = partitions::Command;
    using Plan = partitions::Plan;

    static constexpr std::string_view name = "partitions";
    static constexpr Simulation simulation = Simulation::partitions;

    // The rows are indexed by Strategy.
    static constexpr direct::StrategyKind strategies[]{
        {"uniform", "all kinds of faults, each rarely"},
        {"swarm", "some kinds of faults, each at a random rate"},
        {"metadata-cuts", "brokers reach each other, but not the controller"},
        {"leader-shuffle", "elections are frequent"},
        {"slow-answers", "responses to AlterPartition arrive late"}};

    static constexpr auto parse_command = partitions::parse_command;

    static std::span<const direct::HeaderField<Options>> header();
    static std::string flaw_of(const Options& options);
    static std::string describe(const World& world);
    static std::span<const direct::Simplification<Command>> simplifications();

    static Plan plan(const direct::ExploreOptions& options,
                     std::size_t strategy,
                     std::uint64_t seed);
    static std::vector<direct::EffectCount> drive(const Plan& plan, direct::Explorer<Model>& run);
};

}  // namespace glasslog::sim::partitions
