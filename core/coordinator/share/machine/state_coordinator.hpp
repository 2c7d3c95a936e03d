#pragma once

// StateCoordinator: the machine for one partition of __share_group_state, which stores the Progress
// of share groups for the leaders of their partitions. Only replay() changes its state. Each key (a
// group and a partition) goes through these states:
//
//           initialize                 first write
//   absent ───────────> without start ────────────> with start ──┐ write: merges
//      ^──── remove ──────────┴──────────────────────┘   ^───────┘ initialize: resets
//
// The log is not compacted. Each key has a snapshot and later updates, and the records before the
// oldest snapshot are deleted.
//
// Confirmed progress must never be lost, and a reset by an operator must never be undone. These
// rules ensure that:
// - A write only moves records forward (Progress::merge).
// - The read of a new leader fences all earlier leaders (handle, fencing_error).
// - A reset has a higher state epoch, which fences the leader that has the old state
//   (fencing_error), and a repeated one has no effect (initialize).
// - A delayed removal spares a later state, and a delayed initialization brings no removed state
//   back (remove, initialize).
// - Only records below the latest snapshot of every key are deleted (prune).
//
// Sources: KIP-932; docs/explanation/share-groups.md, "Stored state".

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "core/base/time.hpp"
#include "core/config/settings/share_groups.hpp"
#include "core/coordinator/share/machine/progress.hpp"
#include "core/metadata/image/image.hpp"
#include "core/protocol/batch/record_batch.hpp"
#include "core/protocol/errors.hpp"

namespace glasslog::coordinator::share {

// One partition in a request to the share coordinator. An epoch of -1 is not checked.
//
// initialize   sets the start offset and the state epoch; with no_offset it keeps an existing state
// read         also fences the leaders of earlier epochs
// write        merges `progress`
// remove       deletes a state of at most this state epoch
// prune        concerns all keys; its result has the offset up to which the log can be deleted
struct StateRequest {
    enum class Kind : std::uint8_t { initialize, read, write, remove, summary, prune };

    Kind kind = Kind::read;
    ShareKey key = {};
    std::int32_t state_epoch = -1;
    LeaderEpoch leader_epoch = no_leader_epoch;
    Progress progress = {};
    std::int32_t finished_count = -1;
};

// The error is FENCED_LEADER_EPOCH, FENCED_STATE_EPOCH or UNKNOWN_TOPIC_OR_PARTITION; or
// INVALID_REQUEST for a read or write of a state that is not initialized; or
// COORDINATOR_NOT_AVAILABLE at the memory limit.
struct StateResult {
    protocol::WireError error = protocol::WireError::none;
    std::int32_t state_epoch = 0;
    LeaderEpoch leader_epoch = {};
    Progress progress = {};
    std::int32_t finished_count = -1;
};

// These two convert from and to the entry for a partition in a request or response.
template <typename Value, typename Entry>
void take_fields(const Entry& entry, Value& value) {
    if constexpr (requires { entry.error_code; }) value.error = entry.error_code;
    if constexpr (requires { entry.state_epoch; }) value.state_epoch = entry.state_epoch;
    if constexpr (requires { entry.leader_epoch; }) value.leader_epoch = entry.leader_epoch;
    if constexpr (requires { entry.delivery_complete_count; })
        value.finished_count = entry.delivery_complete_count;
    value.progress = progress_in(entry);
}

template <typename Value, typename Entry>
void put_fields(const Value& value, Entry& entry) {
    if constexpr (requires { entry.error_code; }) entry.error_code = value.error;
    if constexpr (requires { entry.state_epoch; }) entry.state_epoch = value.state_epoch;
    if constexpr (requires { entry.leader_epoch; }) entry.leader_epoch = value.leader_epoch;
    put_progress(value.progress, value.finished_count, entry);
}

class StateCoordinator {
public:
    struct Stored {
        std::int32_t state_epoch = 0;
        LeaderEpoch leader_epoch;
        Progress progress;
        std::int32_t snapshot_epoch = -1;
        std::int64_t created_ms = 0;
        Offset snapshot_offset;  // in this partition of the log
        std::int64_t update_count = 0;
    };

    struct Removal {
        std::int32_t state_epoch = 0;
        WallTime time;
        Offset offset;  // Its tombstone is here.
    };

    struct State {
        std::map<ShareKey, Stored> states;
        // These keys have lost their state in the last minutes.
        std::map<ShareKey, Removal> removals;
        std::int64_t memory_bytes = 0;  // an estimate
    };

    struct Limits {
        std::int64_t updates_per_snapshot =
            settings::share_coordinator_updates_per_snapshot.default_value;
        std::int64_t memory_bytes_max = 128 << 20;  // then new keys and new ranges are refused
    };

    struct Context {
        WallTime wall;
        const metadata::Image& image;
        Offset log_end;
    };

    // Each batch has one record, and the base offset 0.
    struct Outcome {
        StateResult result;
        std::vector<Bytes> batches = {};
    };

    explicit StateCoordinator(const Limits& limits) : limits_(limits) {}

    Outcome handle(const StateRequest& request, const Context& context) const;

    // Applies the batch at the offset `base`. After an error, a part of it may be applied.
    Expected<void, DecodeError> replay(const protocol::BatchView& batch, Offset base);

    const State& state() const { return state_; }

private:
    Outcome remove(const StateRequest& request, WallTime wall) const;
    Outcome initialize(const StateRequest& request, const Context& context) const;
    Outcome update(const StateRequest& request, const Stored& stored, WallTime wall) const;
    Outcome prune(const Context& context) const;
    Expected<void, DecodeError> replay(const protocol::RecordView& record,
                                       Offset base,
                                       WallTime time);

    Limits limits_;
    State state_;
};

}  // namespace glasslog::coordinator::share
