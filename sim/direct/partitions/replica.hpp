#pragma once

// Replica: one Partition machine in a world of partitions, with its log on disk and its messages.

#include "core/replication/partition/partition.hpp"
#include "sim/properties/replica_log.hpp"

#include <array>
#include <deque>
#include <optional>
#include <variant>
#include <vector>

namespace glasslog::sim::partitions {

// What a follower receives for a Fetch, or for the two ListOffsets after OFFSET_OUT_OF_RANGE.
struct FetchAnswer {
    replication::FetchReply reply;
    std::vector<StoredBatch> batches;
    std::optional<replication::LeaderRange> range;
};

// A Fetch of a follower. It is lost when the leader's process ends.
struct FetchFlight {
    NodeId leader;
    replication::Fetch fetch;
    replication::Requested requested;
    bool asks_range = false;
    std::optional<FetchAnswer> answer;
};

// An AlterPartition, and the response on its way back. `sender` is the broker epoch of the leader.
struct AlterFlight {
    replication::AlterIsr change;
    BrokerEpoch sender{-1};
    std::optional<replication::IsrAltered> answer;
};

struct Replica {
    std::optional<replication::Partition> machine;  // while the broker runs and holds this replica

    // These are on disk. The log includes batches that are not written yet.
    ReplicaLog log;
    log::EpochCache epochs;
    Offset written{0};
    Offset synced{0};
    Offset checkpoint{0};  // the saved high watermark

    // These end with the process.
    std::deque<Offset> writes;  // ends of batches that are being written
    std::optional<replication::Truncate> truncation;
    std::optional<Offset> syncing;
    std::array<Instant, 3> timers{Instant::never(), Instant::never(), Instant::never()};
    std::variant<std::monostate, replication::Lead, replication::Follow> due_role;
    std::optional<FetchFlight> flight;
    std::deque<FetchFlight> late;  // still on their way, from closed connections
    bool must_ask_range = false;
    std::optional<AlterFlight> alter;
    std::optional<replication::AlterIsr> next_alter;  // sent after the response to `alter`
    std::optional<AlterFlight> former_alter;          // still on its way, from the former process

    bool is_running() const { return machine.has_value(); }

    const replication::State& state() const { return machine->state(); }

    // `epochs` can begin before the log; see storage::start_of_kept_epochs().
    log::EpochCache epochs_of_log() const {
        log::EpochCache own = epochs;
        own.truncate_from_start(log.start);
        return own;
    }

    bool leads() const {
        return machine.has_value() && machine->state().role == replication::Role::leader;
    }
};

}  // namespace glasslog::sim::partitions
