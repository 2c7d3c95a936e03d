#pragma once

// The direct simulation of Raft. It is the only model with time: a Pacer schedules its messages,
// syncs and timers, so that runs can also check liveness.

#include "sim/direct/explorer.hpp"
#include "sim/direct/raft/pacer.hpp"
#include "sim/direct/raft/plan.hpp"

namespace glasslog::sim::kraft {

// A World with its Pacer, so that it also accepts the commands that let time pass.
class PacedWorld {
public:
    explicit PacedWorld(const PacedOptions& options)
        : world_(options), pacer_(world_, options.pace) {}

    PacedWorld(const PacedWorld&) = delete;
    PacedWorld& operator=(const PacedWorld&) = delete;

    // Returns false if the command has changed nothing, not even a clock.
    bool apply(const Command& command);

    const std::optional<Finding>& finding() const { return world_.finding(); }

    std::uint64_t steps() const { return world_.steps(); }

    std::uint64_t digest() const { return world_.digest(); }

    World& machines() { return world_; }

    const World& machines() const { return world_; }

    Pacer& pacer() { return pacer_; }

private:
    World world_;
    Pacer pacer_;
};

// sim/direct/model.hpp explains the members.
struct Model {
    using Options = PacedOptions;
    using World = PacedWorld;
    using Command = kraft::Command;
    using Plan = kraft::Plan;

    static constexpr std::string_view name = "raft";
    static constexpr Simulation simulation = Simulation::raft;

    // The rows are indexed by Strategy.
    static constexpr direct::StrategyKind strategies[]{
        {"uniform", "all kinds of faults, each rarely"},
        {"swarm", "some kinds of faults, each at a random rate"},
        {"paired-crashes", "two nodes crash in quick succession, and restart at once"},
        {"state-triggered", "a fault follows a vote, election, commit or append"},
        {"wild", "messages, syncs and timers in any order, without time"},
        {"reconfigure", "the voters change often"}};

    static constexpr auto parse_command = kraft::parse_command;

    static std::span<const direct::HeaderField<Options>> header();
    static std::string flaw_of(const Options& options);
    static std::string describe(const World& world);
    static std::span<const direct::Simplification<Command>> simplifications();

    static Plan plan(const direct::ExploreOptions& options,
                     std::size_t strategy,
                     std::uint64_t seed);
    static std::vector<direct::EffectCount> drive(const Plan& plan, direct::Explorer<Model>& run);
};

}  // namespace glasslog::sim::kraft
