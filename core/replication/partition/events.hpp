#pragma once

// Events are the input of the Partition machine (partition.hpp); effects.hpp has its output.

#include "core/base/ids.hpp"
#include "core/base/time.hpp"
#include "core/log/batch_facts.hpp"
#include "core/log/epoch_cache.hpp"
#include "core/log/expiry.hpp"
#include "core/log/producer_state.hpp"
#include "core/protocol/errors.hpp"
#include "core/protocol/isolation_level.hpp"
#include "core/replication/partition/state.hpp"

#include <cstdint>
#include <optional>
#include <variant>
#include <vector>

namespace glasslog::replication {

using protocol::WireError;

// ------------------------------------------------------------------------------------ the metadata

// This node, `self`, is the leader according to the metadata. The event is repeated when the ISR or
// the replicas change. With is_recovering, the node was elected uncleanly, and must confirm that it
// leads.
struct Lead {
    LeaderEpoch epoch;
    std::vector<NodeId> replicas;
    std::vector<NodeId> isr;
    NodeId self;
    std::int32_t partition_epoch = 0;
    bool is_recovering = false;
    std::vector<NodeId> offline = {};  // replicas whose log directory has failed
    std::vector<NodeId> eligible_leader_replicas = {};
};

// According to the metadata, `leader` leads. With no_node, the partition has no leader.
struct Follow {
    NodeId leader = no_node;
    LeaderEpoch epoch;
    std::int32_t partition_epoch = 0;
    NodeId self = no_node;
    std::vector<NodeId> replicas;
    std::vector<NodeId> isr;
};

// The replica is closed or removed: it neither leads nor follows.
struct Resign {};

struct Configure {
    PartitionConfig config;
};

// The controller has answered an AlterIsr. Without an error, partition_epoch and isr are the new
// state. leader_epoch and based_on (a partition epoch) repeat the request, so that a late answer
// cannot end a later proposal.
struct IsrAltered {
    protocol::WireError error = protocol::WireError::none;
    LeaderEpoch leader_epoch;
    std::int32_t partition_epoch = 0;
    std::vector<NodeId> isr;
    std::int32_t based_on = 0;
    bool is_retry = false;  // an earlier copy of the request was sent, and its fate is unknown
};

// The registration of a broker has changed. It is active if it is neither fenced nor shutting down.
// Its replica can be in the ISR if it is active and has fetched in this epoch.
struct BrokerChanged {
    NodeId node;
    BrokerEpoch epoch{-1};
    bool is_active = false;
    bool is_offline = false;  // the log directory of its replica has failed
};

// ----------------------------------------------------------------------------- requests that write

// A transactional batch has arrived. The producer gets `guard`, unless it has one already.
struct Verify {
    RequestToken token;
    ProducerId producer_id;
    ProducerEpoch producer_epoch;
    Sequence base_sequence;
    bool bumps_epoch = false;
    Guard guard;
};

// Asks the leader to append one validated batch. `facts` describes it as received, with the base
// offset 0. A client's batch that begins a transaction needs the guard that Verify has returned.
struct Produce {
    RequestToken token;
    log::BatchFacts facts;
    std::int16_t acks = -1;  // -1 all, 0 none, 1 leader
    Duration timeout;
    log::Writer writer = log::Writer::client;
    Guard guard = {};
    std::string tenant = {};
};

// Deletes the records below `offset`; -1 means the high watermark. The reply waits until the
// followers have deleted them, too.
struct DeleteRecords {
    RequestToken token;
    Offset offset;
    Duration timeout;
};

// ------------------------------------------------------------------------------ requests that read

// Says who reads. `node` is -1 for a consumer, -2 for a debugging tool, and otherwise the id of a
// follower. With accepts_followers, a consumer may get records from a follower. A follower is
// eligible for the ISR if its broker is registered with broker_epoch, and is neither fenced nor
// shutting down.
struct Reader {
    NodeId node = no_node;
    bool accepts_followers = false;
    BrokerEpoch broker_epoch{-1};
    bool is_eligible = false;

    bool is_follower() const { return node.value() >= 0; }

    // A tool asks one replica for its log end. Followers answer it, too.
    bool is_tool() const { return node == debugging_replica; }
};

// Describes one partition of a Fetch. Only a follower sets log_start, to its own. An epoch of -1 is
// not checked.
struct Fetch {
    RequestToken token;
    Offset offset;
    LeaderEpoch current_leader_epoch = no_leader_epoch;
    LeaderEpoch last_fetched_epoch = no_leader_epoch;
    Reader reader = {};
    IsolationLevel isolation = IsolationLevel::read_uncommitted;
    Offset log_start = no_offset;
    // The driver adds these facts of its own log to the Fetch of a follower.
    log::Expiry expiry = {};
    bool is_log_intact = true;  // a recent scrub has read all compacted records
};

// A Fetch that read less than min_bytes waits for records above `seen`.
struct Watch {
    RequestToken token;
    Offset seen;  // FetchReply::upto
    IsolationLevel isolation = IsolationLevel::read_uncommitted;
    std::uint64_t committed_bytes = 0;  // FetchReply::committed_bytes
};

struct Unwatch {
    RequestToken token;
};

// A timestamp >= 0 asks for the first record that is not older. The others ask for the latest
// offset (-1), the earliest (-2), the record with the largest timestamp (-3), the earliest local
// offset (-4), the last one in the store (-5), and the first one that is not in it yet (-6).
struct ListOffset {
    RequestToken token;
    std::int64_t timestamp = -1;
    LeaderEpoch current_leader_epoch = no_leader_epoch;
    Reader reader = {};
    IsolationLevel isolation = IsolationLevel::read_uncommitted;
};

// Asks where `epoch` ends in the leader's log.
struct EndOfEpoch {
    RequestToken token;
    LeaderEpoch current_leader_epoch = no_leader_epoch;
    LeaderEpoch epoch;
};

// ------------------------------------------------------------------------- responses of the leader

// Each response names the leader epoch and the offset of its request. If the follower has moved on
// since then, it ignores the response.

// The leader has answered without an error. The batches, if there are any, are complete, intact and
// in order. The first can begin before the requested offset.
struct Replicated {
    Requested requested;
    std::vector<log::BatchFacts> batches;
    Offset high_watermark;
    Offset log_start;
};

// The leader's log has no record at the requested offset with the epoch of the last record here.
// `end` is the end of this epoch in the leader's log, or of the largest epoch below it.
struct Diverged {
    Requested requested;
    log::EpochEnd end;
};

// The requested offset is outside of the leader's log, [start, end].
struct LeaderRange {
    Requested requested;
    Offset start;
    Offset end;
};

// The requested records are only in the store. The driver has read their history up to `end`.
struct MovedToStore {
    Requested requested;
    Offset end;
};

// --------------------------------------------------------------------------- the log and the clock

// Every batch below `upto` was written: it survives a crash of the process.
struct Appended {
    Offset upto;
};

// The log was synced below `upto`: it survives a loss of power.
struct Synced {
    Offset upto;
};

// A write or sync failed; the log rejects all further appends.
struct LogFailed {};

// The log was truncated and synced. The machine replaces its epochs and producer state by those of
// the remaining records. Never sent to a leader.
struct Truncated {
    Offset log_start;
    Offset log_end;
    log::EpochCache epochs;
    log::ProducerState producers;
    bool is_from_store = false;  // all records are in the store, and therefore committed
};

// Retention deleted the records below `to`.
struct LogStartMoved {
    Offset to;
};

// Says where the records of a tiered partition are. The local log begins at local_start. copied_end
// is the end of the last segment in the store that wholly matches this replica's leader epochs, or
// 0 if no such segment is known.
struct Tiered {
    Offset local_start;
    Offset copied_end;
};

// Removes the state of producers that have not sent a batch for the duration `after`.
struct ExpireProducers {
    WallTime now;
    Duration after;
};

// `timeout` expires waiting requests, `flush` enforces flush.ms, and `isr` removes followers that
// have been behind for too long.
enum class Timer : std::uint8_t { timeout, flush, isr };

struct TimerFired {
    Timer timer = Timer::timeout;
};

using Event = std::variant<Lead,
                           Resign,
                           IsrAltered,
                           BrokerChanged,
                           Follow,
                           Replicated,
                           Diverged,
                           LeaderRange,
                           MovedToStore,
                           Configure,
                           Verify,
                           Produce,
                           Appended,
                           Synced,
                           LogFailed,
                           Truncated,
                           Fetch,
                           Watch,
                           Unwatch,
                           ListOffset,
                           DeleteRecords,
                           EndOfEpoch,
                           LogStartMoved,
                           Tiered,
                           ExpireProducers,
                           TimerFired>;

}  // namespace glasslog::replication
