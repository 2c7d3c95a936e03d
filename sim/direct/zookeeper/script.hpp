#pragma once

// A run of a world of ZooKeeper as text: a header that describes the world, then one command per
// line. The shrinker prints it, --replay reads it, and scenarios/exhibits/zookeeper-direct contains
// examples.
//
//   servers 3
//   clients 2
//   rule last_zxid=ignored    a planted mistake; can be repeated
//   watch Z5                  check only this property; can be repeated; default: all
//   expect Z5                 the property that must be violated; or `expect holds`
//   connect 1 2
//   deliver

#include "sim/direct/machine_script.hpp"
#include "sim/direct/zookeeper/explorer.hpp"
#include "sim/direct/zookeeper/world.hpp"

namespace glasslog::sim::zk {

// What the scripts and the command line need from this simulation.
struct Simulation {
    using World = zk::World;
    using WorldOptions = zk::WorldOptions;
    using Command = zk::Command;
    using Verb = zk::Verb;
    using Finding = sim::Finding;
    using ExploreOptions = zk::ExploreOptions;
    using RunReport = zk::RunReport;

    static constexpr std::array<direct::Setting<WorldOptions>, 2> settings{
        {{"servers", &WorldOptions::servers, 1, servers_max, true},
         {"clients", &WorldOptions::clients, 1, clients_max, true}}};
    static constexpr auto simulation = sim::Simulation::zookeeper;
    static constexpr const char* strategy_list =
        "uniform, swarm, reconnects, lossy-log, long-pauses";
    static constexpr auto parse_command = zk::parse_command;
    static constexpr sim::Simulation site = sim::Simulation::zookeeper;
    static constexpr auto find_strategy = zk::find_strategy;

    static bool is_possible(const WorldOptions&) { return true; }

    // Whether the shrinker may try the command with the count 0.
    static bool has_optional_count(const Command& command) { return command.count != 0; }
};

using Script = direct::MachineScript<Simulation>;

}  // namespace glasslog::sim::zk
