#pragma once

// Raft: the consensus algorithm of one node in the metadata quorum, with the pull-based replication
// of KRaft. It is a state machine without I/O: step() takes an event and returns the effects. It
// handles offsets and epochs of batches, not their bytes. The driver (driver.hpp) executes the
// effects on disk and network; the simulator (sim/direct) executes them in memory.
// docs/explanation/raft.md describes roles and rules. Sources: KIP-595, KIP-630, KIP-853, KIP-996;
// Raft thesis, chapters 3, 4 and 6.
//
//   log_start <= high_watermark <= log_end,  synced_end <= log_end
//   high_watermark: records below are committed; it never decreases until the node restarts
//
// stepper.hpp lists the source files with the functions in each.

#include "core/base/time.hpp"
#include "core/raft/machine/events.hpp"
#include "core/raft/machine/state.hpp"
#include "core/raft/options.hpp"

#include <optional>
#include <string>

namespace glasslog::raft {

class Raft {
public:
    Raft(Options options, Opened opened);

    // The first event is Start. `now` never decreases.
    [[nodiscard]] Effects step(Instant now, const Event& event);

    const State& state() const { return state_; }

    const Options& options() const { return options_; }

private:
    Options options_;
    State state_;
};

// The part of the state that check_step compares before and after a step.
struct Mark {
    Role role = Role::unattached;
    LeaderEpoch epoch;
    NodeId leader = no_node;
    ReplicaKey voted;
    Offset log_start;
    Offset log_end;
    Offset high_watermark;
};

Mark mark(const State& state);

// Return the violated rule, or nothing. The simulator calls them after every step.
std::optional<std::string> check_invariants(const State& state);
std::optional<std::string> check_step(const Mark& before, const State& after);

}  // namespace glasslog::raft
