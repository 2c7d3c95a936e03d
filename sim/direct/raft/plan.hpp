#pragma once

// The plan of one random run: nodes, latencies, and the rate of each fault. Drawn from the seed by
// one of several strategies, because no single strategy finds all bugs
// (docs/explanation/simulation.md, "Random runs").

#include "sim/direct/raft/pacer.hpp"
#include "sim/direct/raft/world.hpp"

#include <array>
#include <optional>
#include <string_view>

namespace glasslog::sim::direct {

enum class Strategy : std::uint8_t {
    uniform,          // all kinds of faults, each rarely
    swarm,            // some kinds of faults, each at a random rate
    paired_crashes,   // two nodes crash shortly after each other and restart at once
    state_triggered,  // a fault directly after a node votes, is elected, commits or appends
    wild,             // without time: random order of messages, syncs and timers
    reconfigure,      // frequent voter changes
};

inline constexpr std::size_t strategy_count = 6;

std::string_view name_of(Strategy strategy);
std::optional<Strategy> find_strategy(std::string_view text);

// Faults and client requests that occur at random times.
enum class Act : std::uint8_t {
    propose,
    read,
    crash,
    crash_pair,
    isolate,       // all links of one node, in both directions
    one_way,       // one link, in one direction
    cut_incoming,  // all links to one node
    pause,
    wipe,
    resign,
    snapshot,
    change_voters,
    upgrade,  // of kraft.version
};

inline constexpr std::size_t act_count = 13;

// Steps of a node that can trigger a fault.
enum class Trigger : std::uint8_t { vote, lead, commit, append };

inline constexpr std::size_t trigger_count = 4;

// What is tested after the faults, when all nodes have caught up.
enum class Epilogue : std::uint8_t { none, rejoin, alone };

struct Plan {
    Strategy strategy = Strategy::uniform;
    WorldOptions world;
    Pace pace;
    Duration length;
    std::uint64_t seed = 1;
    std::array<Duration, act_count> every{};  // average interval; zero: never
    Ratio drop{0, 1};
    Ratio fail{0, 1};
    Ratio duplicate{0, 1};
    std::array<Ratio, trigger_count> triggers{};
    Epilogue epilogue = Epilogue::none;

    Duration& every_of(Act act) { return every[static_cast<std::size_t>(act)]; }
};

struct ExploreOptions {
    std::optional<int> voters;
    std::optional<Strategy> strategy;
    PlantedRules rules;
    PropertySet watched;
    bool has_faults = true;
};

Plan plan_of(const ExploreOptions& options, std::uint64_t seed);

// The faults that a run with this plan should contain. Bit i: Bite i.
std::uint32_t requested_bites(const Plan& plan);

}  // namespace glasslog::sim::direct
