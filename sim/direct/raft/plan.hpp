#pragma once

// The plan of one random run: its nodes, its latencies, and the rate of each fault. It is drawn
// from the seed by one of several strategies (docs/explanation/simulation.md, "Direct simulation").

#include "sim/direct/raft/pacer.hpp"
#include "sim/direct/raft/world.hpp"

#include <array>

namespace glasslog::sim::kraft {

// Model::strategies describes them.
enum class Strategy : std::uint8_t {
    uniform,
    swarm,
    paired_crashes,
    state_triggered,
    wild,
    reconfigure
};

// The header of a script: a world, and the times of its messages and syncs.
struct PacedOptions : WorldOptions {
    // With the usual timeout of 30 s, a voter change that hangs would outlast a run.
    PacedOptions() { timing.change_voter_timeout = Duration::seconds(3); }

    Pace pace;
};

// Faults and client requests that occur at random times.
enum class Act : std::uint8_t {
    propose,
    read,
    crash,
    crash_pair,
    isolate,       // cuts all links of one node, in both directions
    one_way,       // cuts one link, in one direction
    cut_incoming,  // cuts all links to one node
    pause,
    wipe,
    resign,
    snapshot,
    change_voters,
    upgrade,  // raises kraft.version
};

inline constexpr std::size_t act_count = 13;

// Steps of a node that can trigger a fault.
enum class Trigger : std::uint8_t { vote, lead, commit, append };

inline constexpr std::size_t trigger_count = 4;

// What is tested after the faults, when all nodes have caught up.
enum class Epilogue : std::uint8_t { none, rejoin, alone };

struct Plan {
    Strategy strategy = Strategy::uniform;
    PacedOptions world;
    Duration length;
    std::uint64_t seed = 1;
    std::array<Duration, act_count> every{};  // average interval; zero: never
    Ratio drop{0, 1};
    Ratio fail{0, 1};
    Ratio duplicate{0, 1};
    std::array<Ratio, trigger_count> triggers{};
    Epilogue epilogue = Epilogue::none;

    Duration& every_of(Act act) { return every[static_cast<std::size_t>(act)]; }

    Duration every_of(Act act) const { return every[static_cast<std::size_t>(act)]; }
};

// Returns the faults that a run with this plan should contain. Bit i stands for FaultEffect i.
std::uint32_t planned_effects(const Plan& plan);

}  // namespace glasslog::sim::kraft
