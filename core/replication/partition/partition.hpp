#pragma once

// Partition: one replica of one partition as a state machine without I/O. It assigns offsets,
// checks producer sequences, advances the high watermark, and decides which records a reader can
// see. It has only the metadata of batches, not their bytes. The driver (replica.hpp) executes
// effects on the partition's log, and reports completions as events. Sources: KIP-98, KIP-101,
// KIP-320, KIP-497, KIP-966; docs/explanation/replication.md.
//
//   log_start <= high_watermark <= local_end <= log_end
//   log_end:        the next offset to assign; batches below it are written or being written
//   local_end:      this replica's own end: written, and synced where a sync was due
//   high_watermark: every in-sync replica has the records below it; consumers read only those
//
// A replica leads (leading.cpp, followers.cpp) or follows (follower/following.cpp). Both roles
// answer reads (reads.cpp) and sync the log (flushing.cpp). Transactions: transactions.cpp.
// Invariants: invariants.cpp.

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

    [[nodiscard]] Effects step(Instant now, const Event& event);

    const State& state() const { return state_; }

private:
    State state_;
    Rules rules_;
};

// The error for a transactional batch of this producer, unless its transaction is open here or
// `guard` is still valid.
WireError guard_error(const State& state, const log::BatchFacts& facts, Guard guard);

// The part of a State that check_step compares: small, so that it can be copied before every step.
struct Mark {
    bool is_failed = false;
    LeaderEpoch leader_epoch = no_leader_epoch;
    Offset log_start;
    Offset high_watermark;
    Offset synced_end;
    Offset log_end;
};

Mark mark(const State& state);

// Return the invariant that the state or the step violates, or nothing.
std::optional<std::string> check_invariants(const State& state);
std::optional<std::string> check_step(const Mark& before, const State& after);

// Called after every step of a partition, before its effects are executed.
using StepObserver = std::function<void(
    const std::string& topic, PartitionIndex index, const Mark& before, const State& after)>;

}  // namespace glasslog::replication
