#pragma once

// A run of a world of partitions as text: a header that describes the world, then one command per
// line. The shrinker prints it, --replay reads it, and scenarios/exhibits/partitions contains
// examples.
//
//   # Why this happens, in comments.
//   brokers 3
//   replicas 3                of each partition, at first on brokers 1 to 3
//   partitions 1
//   min-isr 2                 min.insync.replicas
//   flush 0                   flush.messages; 0: the logs are not synced
//   batches 2                 in a response to a follower
//   rule commit=isr_before    a planted mistake; can be repeated
//   watch K3                  check only this property; can be repeated; default: all
//   expect K3                 the property that must be violated; or `expect holds`
//   produce 1
//   fetch 2

#include "sim/direct/machine_script.hpp"
#include "sim/direct/partitions/explorer.hpp"

#include <optional>
#include <string>
#include <vector>

namespace glasslog::sim::partitions {

// What the scripts and the command line need from this simulation.
struct Simulation {
    using World = partitions::World;
    using WorldOptions = partitions::WorldOptions;
    using Command = partitions::Command;
    using Verb = partitions::Verb;
    using Finding = sim::Finding;
    using ExploreOptions = partitions::ExploreOptions;
    using RunReport = partitions::RunReport;

    static constexpr std::array<direct::Setting<WorldOptions>, 6> settings{
        {{"brokers", &WorldOptions::brokers, 1, brokers_max, true},
         {"replicas", &WorldOptions::replicas, 1, brokers_max, true},
         {"partitions", &WorldOptions::partitions, 1, 2, true},
         {"min-isr", &WorldOptions::min_isr, 1, brokers_max, false},
         {"flush", &WorldOptions::flush, 0, 1'000, false},
         {"batches", &WorldOptions::batch_count, 1, 1'000, false}}};
    static constexpr auto simulation = sim::Simulation::partitions;
    static constexpr const char* strategy_list =
        "uniform, swarm, metadata-cuts, leader-shuffle, slow-answers";
    static constexpr auto parse_command = partitions::parse_command;
    static constexpr sim::Simulation site = sim::Simulation::partitions;
    static constexpr auto find_strategy = partitions::find_strategy;

    static bool is_possible(const WorldOptions& world) { return world.replicas <= world.brokers; }

    // Whether the shrinker may try the command with the count 0.
    static bool has_optional_count(const Command& command) {
        return command.count != 0 && command.verb != Verb::move;
    }
};

using Script = direct::MachineScript<Simulation>;
using Replay = direct::MachineReplay<Simulation>;
using Shrunk = direct::MachineShrunk<Simulation>;

Expected<Script, InputError> parse_script(std::string_view text, std::string_view name);

std::string text(const Script& script);

Replay replay(const WorldOptions& world, const std::vector<Command>& commands);

// The script of a random run.
Script script_of(const RunReport& report, std::vector<const Mistake*> planted);

// Removes commands and brokers from a run that breaks script.expected, until it is one-minimal.
Shrunk shrink(Script script, std::uint64_t replays_max);

}  // namespace glasslog::sim::partitions
