#pragma once

// Requests to a ReplicaManager (replica_manager.hpp) and their results.

#include "core/base/ids.hpp"
#include "core/base/payload.hpp"
#include "core/base/time.hpp"
#include "core/base/unique_function.hpp"
#include "core/base/uuid.hpp"
#include "core/protocol/codec/walk.hpp"
#include "core/protocol/errors.hpp"
#include "core/protocol/isolation_level.hpp"
#include "core/replication/partition/effects.hpp"
#include "core/storage/names.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::replication {

template <typename Result>
using Answer = UniqueFunction<void(Result)>;

struct PartitionId {
    Uuid topic;
    PartitionIndex index;

    friend auto operator<=>(const PartitionId&, const PartitionId&) = default;
};

// Returns the reactor that owns a partition, in [0, reactor_count).
ReactorId reactor_of(const PartitionId& partition, std::int32_t reactor_count);

// One partition of a Produce, as the client sent it.
struct AppendRequest {
    PartitionId partition;
    Payload records;
    std::int16_t acks = -1;
    Duration timeout;
    protocol::Version version;  // the version of the Produce request
    Guard guard = {};           // set for a transactional batch
    std::string tenant = {};
    std::size_t frame_bytes = 0;  // `records` shares a request of this size; 0 if unknown
};

// What WriteTxnMarkers appends to one partition.
struct Marker {
    ProducerId producer_id;
    ProducerEpoch producer_epoch;
    log::EndMarker end;
    log::Writer writer = log::Writer::coordinator;
};

// Returns the control batch, with the base offset 0.
Bytes marker_batch(const Marker& marker, WallTime now);

// Says why a batch was rejected, for one of its records.
struct RecordError {
    std::int32_t batch_index = 0;
    std::optional<std::string> message;
};

struct AppendResult {
    WireError error = WireError::none;
    Offset base_offset = no_offset;
    WallTime log_append_time;  // -1 unless the topic uses LogAppendTime, or for a duplicate
    Offset log_start = no_offset;
    std::vector<RecordError> record_errors;
    std::optional<std::string> message;
    LeaderEpoch leader_epoch = no_leader_epoch;  // with not_leader_or_follower, when known
};

// Describes one partition of a Fetch. Only a follower sets log_start, to its own.
struct PartitionRead {
    PartitionId partition;
    Offset offset;
    LeaderEpoch current_leader_epoch = no_leader_epoch;
    LeaderEpoch last_fetched_epoch = no_leader_epoch;
    std::int32_t max_bytes = 0;
    Offset log_start = no_offset;
};

// A Fetch, or the part of it whose partitions belong to this reactor. Partitions are read in this
// order. The first one with data returns at least one batch, even if it exceeds the limits.
struct FetchRequest {
    std::vector<PartitionRead> partitions;
    Reader reader = {};
    std::int32_t max_bytes = INT32_MAX;
    IsolationLevel isolation = IsolationLevel::read_uncommitted;
    std::vector<NodeId> near = {};  // the brokers in the rack of the consumer (KIP-392)
};

// The end of what could be read of a partition.
struct Seen {
    Offset upto = no_offset;
    std::uint64_t committed_bytes = 0;  // State::committed_bytes
};

struct ReadResult {
    WireError error = WireError::none;
    Offset high_watermark = no_offset;
    Offset last_stable_offset = no_offset;
    Offset log_start = no_offset;
    std::optional<log::EpochEnd> diverging;
    NodeId preferred = no_node;  // the consumer should read from this follower; no records
    LeaderEpoch leader_epoch = no_leader_epoch;  // as this replica knows it
    Seen seen;                                   // without an error
    Payload records;                             // whole batches
    log::AbortedTransactions aborted = {};  // with read_committed: those that `records` overlap
};

// The caller chooses the id, which must be unique among all reactors of the broker.
using WaitId = Strong<struct WaitIdTag, std::uint64_t>;

// A Fetch that read less than min_bytes, or the part of it whose partitions belong to this reactor.
struct WaitRequest {
    struct Partition {
        PartitionId id;
        Seen seen;  // by the last read
    };

    WaitId id;
    std::vector<Partition> partitions;
    std::uint64_t bytes = 1;  // missing, in all partitions together
    Duration max_wait;
    IsolationLevel isolation = IsolationLevel::read_uncommitted;
};

// A partition that a consumer has read up to its high watermark, which is `read.offset`.
struct IdlePartition {
    PartitionRead read;
    Offset log_start;  // as the consumer knows it
    Reader reader;
};

// Reports to `watcher` that a read of these partitions may now have another result.
using WakeIdle = UniqueFunction<void(ReactorId watcher, std::vector<PartitionId>)>;

// A wait ends with enough_bytes when the missing bytes are committed. It ends with read_again if it
// has timed out, a partition has an error, or too many Fetch requests wait. `stopping` means that
// the broker stops.
enum class WaitEnd : std::uint8_t { enough_bytes, read_again, stopping };

struct OffsetRequest {
    PartitionId partition;
    std::int64_t timestamp = -1;
    LeaderEpoch current_leader_epoch = no_leader_epoch;
    Reader reader = {};
    IsolationLevel isolation = IsolationLevel::read_uncommitted;
};

struct EpochRequest {
    PartitionId partition;
    LeaderEpoch current_leader_epoch = no_leader_epoch;
    LeaderEpoch epoch;
};

// Identifies what one follower fetches over one connection. The caller chooses the id, which must
// be unique among all reactors of the broker.
using FeedId = Strong<struct FeedIdTag, std::uint64_t>;

// A Fetch of a follower, or the part of it whose partitions belong to this reactor. The partitions
// of earlier requests stay in the feed at their last offset.
struct FeedRequest {
    FeedId feed;
    Reader follower;
    bool is_first = false;  // forgets all earlier partitions; the response has every partition
    std::vector<PartitionRead> reads;  // new, or at another offset than before
    std::vector<PartitionId> forgotten;
    std::int32_t max_bytes = INT32_MAX;
    Duration max_wait;
    std::int64_t min_bytes = 1;  // fewer bytes of records are returned only after max_wait
};

struct FeedResult {
    PartitionId partition;
    ReadResult result;
};

struct LogSize {
    PartitionId partition;
    storage::PartitionName name;
    std::uint64_t size_bytes = 0;
    std::size_t directory = 0;  // the position in log.dirs
    std::size_t wanted = 0;     // another one while the replica moves, or waits for that
    std::uint64_t moved_bytes = 0;
    std::int64_t unmoved_count = 0;  // offsets of the segments that are not completely copied
    bool is_damaged = false;
    bool is_uncleanable = false;
    std::uint64_t uncopied_bytes = 0;  // a leader's sealed segments that the store lacks
};

}  // namespace glasslog::replication
