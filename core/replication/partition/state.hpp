#pragma once

// The state of a Partition machine (partition.hpp) consists of plain values that the simulator can
// check.

#include "core/base/ids.hpp"
#include "core/base/strong.hpp"
#include "core/base/time.hpp"
#include "core/config/settings/replication.hpp"
#include "core/config/settings/topics.hpp"
#include "core/log/epoch_cache.hpp"
#include "core/log/producer_state.hpp"
#include "core/protocol/isolation_level.hpp"
#include "core/replication/partition/producer_admission.hpp"

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <vector>

namespace glasslog::replication {

using protocol::IsolationLevel;

// Identifies a request that waits for its answer; unique within one reactor.
using RequestToken = Strong<struct ReplicaRequestTokenTag, std::uint64_t>;

// Stands for one verification of a producer with its transaction coordinator (KIP-890). It is
// unique within one reactor; 0 means that there is no guard.
using Guard = Strong<struct VerificationGuardTag, std::uint64_t>;

// The part of the topic's configuration that the partition uses, and its limits.
struct PartitionConfig {
    std::int64_t min_insync_replicas = settings::min_insync_replicas.default_value;
    std::int64_t flush_messages = settings::flush_messages.default_value;
    Duration flush_interval = Duration::max();  // flush.ms
    bool may_delete_records = true;             // unless the topic is only compacted
    Duration replica_lag_max = settings::replica_lag_time_max.default_value;
    std::size_t parked_max = 10'000;  // waiting produces, and as many waiting fetches
    std::uint64_t unwritten_bytes_max = 64 << 20;

    friend bool operator==(const PartitionConfig&, const PartitionConfig&) = default;
};

enum class Role : std::uint8_t { none, follower, leader };

// A batch above local_end: it is not written yet, or must be synced first.
struct Unwritten {
    Offset end;
    std::uint32_t size_bytes = 0;
    bool must_sync = false;

    friend bool operator==(const Unwritten&, const Unwritten&) = default;
};

// Batches between the high watermark and local_end. An entry is usually one batch; several are
// merged if there are too many.
struct Uncommitted {
    Offset end;
    std::uint64_t size_bytes = 0;

    friend bool operator==(const Uncommitted&, const Uncommitted&) = default;
};

// What the leader knows about the replica on another broker.
struct Follower {
    NodeId node;
    BrokerEpoch broker_epoch{-1};         // from its last Fetch
    bool is_eligible = false;             // its broker is neither fenced nor shutting down
    Offset log_start = no_offset;         // unknown until its first Fetch in this leader epoch
    Offset log_end = no_offset;           // also unknown until then
    std::optional<Instant> caught_up_at;  // the last time that it had all records of the leader
    Instant fetched_at;                   // the time of its last Fetch
    Offset end_then = no_offset;          // the leader's local_end at fetched_at
    bool is_offline = false;              // in the metadata, its log directory has failed
    bool was_electable = false;           // in this epoch, as a member of the ISR or the ELR
    // Set while it copies this log from an empty one: log::Expiry::count when it began.
    std::optional<std::uint64_t> copies_since = {};

    friend bool operator==(const Follower&, const Follower&) = default;
};

// What a follower requested from its leader.
struct Requested {
    LeaderEpoch epoch;
    Offset offset;

    friend bool operator==(const Requested&, const Requested&) = default;
};

// A change of the ISR that the controller has not answered yet.
struct ProposedIsr {
    std::vector<NodeId> isr;
    bool is_revoked = false;  // the leader has asked for a new partition epoch instead

    friend bool operator==(const ProposedIsr&, const ProposedIsr&) = default;
};

// A Produce that waits for its acks: 0 and 1 for local_end, -1 for the high watermark.
struct ParkedProduce {
    RequestToken token;
    Offset end;  // after its last record: waits until this is reached
    Offset base_offset;
    WallTime append_time;  // set only for a duplicate
    std::int16_t acks = -1;
    Duration timeout;
    Instant deadline = Instant::never();  // set when local_end reaches `end`
};

// A DeleteRecords that waits until the log start of all replicas has reached `offset`.
struct ParkedDelete {
    RequestToken token;
    Offset offset;
    Instant deadline;
};

// A Fetch that waits for more committed records.
struct Watcher {
    RequestToken token;
    IsolationLevel isolation = IsolationLevel::read_uncommitted;
};

// A producer that is about to begin a transaction here. A marker removes it, so that a batch that
// was verified before its transaction ended cannot begin one that never ends.
struct Verification {
    Guard guard;
    ProducerEpoch epoch;
    Sequence lowest_sequence;  // the lowest that was seen; a later batch must not overtake it
    bool bumps_epoch = false;  // each transaction of the producer has a new epoch
    Instant seen_at;
};

// Until the high watermark is above `marker`, the last stable offset stays at `unstable_from`.
struct UncommittedMarker {
    Offset marker;
    Offset unstable_from;
};

struct State {
    Role role = Role::none;
    bool is_failed = false;
    NodeId leader = no_node;
    LeaderEpoch leader_epoch = no_leader_epoch;
    std::int32_t partition_epoch = -1;  // the version of `replicas` and `isr`
    std::vector<NodeId> replicas;
    std::vector<NodeId> isr;
    PartitionConfig config;

    // Only a leader uses these fields.
    Offset epoch_start = no_offset;   // log end when this epoch began
    std::vector<Follower> followers;  // all other replicas
    std::optional<ProposedIsr> proposed;
    std::deque<ParkedDelete> deletes;
    ProducerAdmission admission;

    // Only a follower uses these. resume_at is where an empty log continues, if that is inside a
    // batch.
    bool is_truncating = false;
    bool began_outside_isr = false;  // when this leader took over, or when the log was opened
    Offset resume_at = no_offset;
    Offset leader_high_watermark{0};  // from the last response, can be above local_end
    Offset leader_log_start{0};       // no_offset until this leader has responded

    // A tiered partition has these from the last Tiered event. Both are 0 after a truncation.
    Offset local_start{0};
    Offset copied_end{0};

    Offset log_start{0};
    Offset high_watermark{0};
    Offset written_end{0};
    Offset synced_end{0};
    Offset local_end{0};
    Offset log_end{0};

    std::deque<Unwritten> unwritten;      // by end, all above local_end
    std::deque<Uncommitted> uncommitted;  // by end, above the high watermark, up to local_end
    std::uint64_t unwritten_bytes = 0;
    std::uint64_t committed_bytes = 0;   // since the log was opened
    std::deque<ParkedProduce> produces;  // by end
    std::vector<Watcher> watchers;
    bool is_syncing = false;
    bool wants_sync = false;  // start another sync when the current one completes
    std::int64_t unsynced_records = 0;
    Instant oldest_unsynced = Instant::never();
    Instant timeout_timer = Instant::never();  // when each timer fires; never if it is not armed
    Instant flush_timer = Instant::never();
    Instant isr_timer = Instant::never();

    log::EpochCache epochs;
    log::ProducerState producers = log::ProducerState();
    std::map<ProducerId, Verification> verifications;  // at most parked_max
    std::deque<UncommittedMarker> markers;             // by offset
    Offset stable_end{0};                              // last_stable_offset() after the last step
    bool is_held = false;              // stable_end was below the high watermark then
    std::uint64_t unstable_bytes = 0;  // committed since stable_end last moved

    // Consumers with read_committed read the records below it.
    Offset last_stable_offset() const;

    LedProducers led_producers() const { return {producers, epoch_start}; }
};

// Followers read the records below it. Only a planted mistake puts local_end above written_end.
inline Offset copyable_end(const State& state) {
    return state.written_end > state.local_end ? state.written_end : state.local_end;
}

// The log's content when it was opened.
struct OpenedLog {
    Offset log_start;
    Offset log_end;
    Offset synced_end;
    Offset high_watermark;  // from the checkpoint, or log_start
    log::EpochCache epochs;
    log::ProducerState producers = log::ProducerState();
};

}  // namespace glasslog::replication
