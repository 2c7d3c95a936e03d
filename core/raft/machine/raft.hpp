#pragma once

// Raft: one node of a quorum that agrees on a log although nodes crash and messages are lost. As in
// KRaft, a term is called an epoch, and followers pull records: a fetch from offset n also
// acknowledges that the follower has the records below n on its disk.
//
// This is a state machine without I/O: step() takes an event and returns the effects. It handles
// offsets and epochs of batches, but not their bytes. The driver (core/raft/driver/driver.hpp)
// executes the effects on disk and network; the simulator (sim/direct) executes them in memory.
//
//                 timeout                 majority of             majority
//                                          pre-votes              of votes
//   unattached ───────────> prospective ────────────> candidate ───────────> leader
//     ^   │                   ^  │  ^                     │                    │ no majority
//     │   │ hears of  timeout │  │  └────── timeout ──────┘                    │ fetches, or
//     │   │ a leader          │  │ pre-vote lost                               v shutdown
//     │   └────> follower ────┘  └──> follower or unattached                resigned
//     └──────────────────────────── timeout: the next epoch ───────────────────┘
//
// In every role, a higher epoch in a response, a vote request or a leader's announcement makes the
// node a follower in that epoch, or unattached if the message names no leader. Pre-votes and
// fetches raise no epoch. A node that is not a voter is an observer: it only follows.
//
// Safety: a committed record must never be lost or replaced. A record is committed when it lies
// below the leader's high watermark. Any two majorities share a voter, and these rules make that
// voter enough:
//
// 1. An epoch has at most one leader. A leader needs the votes of a majority (count_votes). A node
//    votes once in an epoch (grants_vote), and saves the vote before it replies (finish). A leader
//    that restarts never leads its old epoch again (open_quorum).
// 2. Two logs with the same epoch at some offset are equal up to that offset. The one leader of an
//    epoch only appends (append), and serves a follower only if the follower's log is a prefix of
//    its own (divergence). Otherwise the follower truncates first (truncation_point).
// 3. A committed record is on the disks of a majority. A follower fetches only after a sync
//    (send_fetch), and the leader counts only its own synced records (advance_high_watermark).
// 4. Every later leader has every committed record. A voter rejects a candidate whose log is behind
//    its own (is_up_to_date), and a leader commits older records only together with one of its own
//    epoch (advance_high_watermark).
// 5. Majorities still overlap while the voters change. They change by one at a time, and only after
//    the leader has committed in its epoch (voter_change_error). A voter that has lost its disk is
//    a different voter (is_self, find_progress).
// 6. A voter that has lost synced records does not stand for election, and votes as if it still had
//    them, until it has them again (covers_loss).
// 7. A voter with an empty directory neither votes nor acknowledges until the others have reported
//    their epochs and log ends (Inquiry::is_complete, end_inquiry).
//
// Timeouts, pre-votes and resigning only serve progress: no rule above depends on a clock. The
// nodes must not lie, and the driver must notice what a disk has lost. CHECKs and invariants.cpp
// assert what one node can see. Rules that span nodes are properties, which the simulator checks.
//
//   log_start <= high_watermark <= log_end,  synced_end <= log_end
//
// The high watermark is unknown at first, and never decreases until the node restarts. stepper.hpp
// lists the source files with the functions in each. Sources: KIP-595, KIP-630, KIP-853, KIP-996;
// Raft thesis, chapters 3, 4 and 6; docs/explanation/raft.md.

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

// Both return a sentence that names the violated invariant, or nothing. The simulator calls them
// after every step.
std::optional<std::string> check_invariants(const State& state);
std::optional<std::string> check_step(const Mark& before, const State& after);

}  // namespace glasslog::raft
