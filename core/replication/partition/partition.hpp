#pragma once

// Partition is one replica of one partition, as a state machine without I/O. It assigns offsets,
// checks the sequences of producers, advances the high watermark, and decides which records a
// reader may see. It knows the facts of each batch, but never its bytes. The driver (replica.hpp)
// executes its effects on the log, and reports their completion as events.
//
// The controller assigns the roles. The leader and the followers that keep up with it form the ISR
// (in-sync replicas), and a record is committed when all of them have it.
//
//   none ---- Lead ----> leader
//    |                    |  ^
//    |             Follow |  | Lead
//    |                    v  |     Diverged, LeaderRange, MovedToStore
//    +------ Follow ---> follower -------------------------------------> truncating
//                                 <------------- Truncated -------------
//
// Resign leads from each role back to `none`. After LogFailed, a replica neither stores nor serves
// records until the broker restarts. In every state,
//
//   log_start <= high_watermark <= local_end <= written_end <= log_end
//
//   log_end         Records below it have an offset.
//   written_end     They are in the file, and survive a crash of the process. Followers copy them.
//   local_end       They are also synced where a sync was due, and count as this replica's copy.
//   high_watermark  They are committed. Consumers read only these.
//
// Safety: a committed record is never lost or replaced, and no other record is shown to a consumer
// or acknowledged with acks=-1. The controller elects only members of the ISR and eligible leader
// replicas (ELR), so each of these must have every committed record. Together, these rules ensure
// it:
//
// 1. A replica confirms only records that it has stored (advance_local_end, may_fetch).
// 2. A confirmation counts only if it comes from the current leader epoch and incarnation of the
//    follower (follower_error), and if its log is a prefix of the leader's (fetch_reply).
// 3. The high watermark waits for every replica that the controller may have in the ISR
//    (replicated_end, on(IsrAltered)). It stands still while the ISR is too small, which keeps the
//    ELR complete (advance_high_watermark).
// 4. A follower joins the ISR only when it has all committed records (has_committed_records).
// 5. A follower truncates by comparing leader epochs, never to its own high watermark
//    (on(Diverged)). A leader never truncates.
// 6. Reads and acknowledgements stop at the high watermark (readable_end, answer_produces).
//
// The argument does not cover an unclean election, or the loss of unsynced records on all electable
// replicas at once. invariants.cpp and CHECKs assert what one replica can see; the simulator checks
// the rest, with the properties leader-candidate-complete and committed-records-same.
//
// Sources: KIP-98, KIP-101, KIP-279, KIP-320, KIP-497, KIP-903, KIP-966;
// docs/explanation/replication.md. stepper.hpp says which file has which part.

#include "core/base/time.hpp"
#include "core/replication/partition/effects.hpp"
#include "core/replication/partition/rules.hpp"
#include "core/replication/partition/state.hpp"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

namespace glasslog::replication {

class Partition {
public:
    Partition(OpenedLog log, PartitionConfig config, Rules rules = {});

    // Handles one event. The caller must execute the effects in the order of the steps.
    [[nodiscard]] Effects step(Instant now, const Event& event);

    const State& state() const { return state_; }

private:
    State state_;
    Rules rules_;
};

// Returns INVALID_TXN_STATE for a transactional batch, unless the transaction of its producer is
// open here or `guard` is still valid.
WireError guard_error(const State& state, const log::BatchFacts& facts, Guard guard);

// Holds the part of a State that check_step compares. It is small, so that it can be copied before
// every step.
struct Mark {
    bool is_failed = false;
    LeaderEpoch leader_epoch = no_leader_epoch;
    Offset log_start;
    Offset high_watermark;
    Offset synced_end;
    Offset log_end;
    bool is_proposing = false;  // a change of the ISR waits for the controller
};

Mark mark(const State& state);

// These return the invariant that the state or the step violates, or nothing.
std::optional<std::string> check_invariants(const State& state);
std::optional<std::string> check_step(const Mark& before, const State& after);

// Called after every step of a partition, before its effects are executed.
using StepObserver = std::function<void(
    const std::string& topic, PartitionIndex index, const Mark& before, const State& after)>;

}  // namespace glasslog::replication
