#pragma once

// Input of the Partition machine (partition.hpp). Its output: effects.hpp.

#include "core/base/ids.hpp"
#include "core/base/time.hpp"
#include "core/log/batch_facts.hpp"
#include "core/log/epoch_cache.hpp"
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

// This node, `self`, is the leader according to the metadata. Repeated when the ISR or the replicas
// change. is_recovering: it was elected uncleanly, and must confirm that it leads.
struct Lead {
    LeaderEpoch epoch;
    std::vector<NodeId> replicas;
    std::vector<NodeId> isr;
    NodeId self;
    std::int32_t partition_epoch = 0;
    bool is_recovering = false;
    std::vector<NodeId> offline = {};  // replicas whose log directory has failed
};

// According to the metadata, `leader` leads; -1: the partition has no leader.
struct Follow {
    NodeId leader = no_node;
    LeaderEpoch epoch;
    std::int32_t partition_epoch = 0;
    std::vector<NodeId> replicas;
    std::vector<NodeId> isr;
};

// The replica is closed or removed: it neither leads nor follows.
struct Resign {};

struct Configure {
    PartitionConfig config;
};

// The controller's answer to AlterIsr. Without an error, partition_epoch and isr are the new state.
// leader_epoch and based_on (the partition epoch) are those of the request: an answer to an earlier
// request must not end a later proposal.
struct IsrAltered {
    protocol::WireError error = protocol::WireError::none;
    LeaderEpoch leader_epoch;
    std::int32_t partition_epoch = 0;
    std::vector<NodeId> isr;
    std::int32_t based_on = 0;
};

// The registration of a broker has changed. is_active: it is not fenced, and not shutting down. Its
// replica can be in the ISR if it is active and has fetched in this epoch.
struct BrokerChanged {
    NodeId node;
    BrokerEpoch epoch{-1};
    bool is_active = false;
    bool is_offline = false;  // the log directory of its replica has failed
};

// ----------------------------------------------------------------------------- requests that write

// A transactional batch has arrived. guard: is used if the producer has none yet.
struct Verify {
    RequestToken token;
    ProducerId producer_id;
    ProducerEpoch producer_epoch;
    Sequence base_sequence;
    bool bumps_epoch = false;
    Guard guard;
};

// One validated batch. facts: as received, with base offset 0. guard: from Verify, for the batch of
// a client that begins a transaction.
struct Produce {
    RequestToken token;
    log::BatchFacts facts;
    std::int16_t acks = -1;  // -1 all, 0 none, 1 leader
    Duration timeout;
    log::Writer writer = log::Writer::client;
    Guard guard = {};
};

// offset: -1 means the high watermark. Answered when the followers have deleted the records, too.
struct DeleteRecords {
    RequestToken token;
    Offset offset;
    Duration timeout;
};

// ------------------------------------------------------------------------------ requests that read

// Who reads. node: -1 a consumer, -2 a debugging consumer, >= 0 a follower. accepts_followers: the
// consumer may get records from a follower. Only of a follower: the epoch of its broker, and
// whether this broker can be in the ISR (it is registered with this epoch, not fenced, not shutting
// down).
struct Reader {
    NodeId node = no_node;
    bool accepts_followers = false;
    BrokerEpoch broker_epoch{-1};
    bool is_eligible = false;

    bool is_follower() const { return node.value() >= 0; }

    // A tool that asks one replica for its log end: replica_id -2. Followers answer it, too.
    bool is_tool() const { return node.value() == -2; }
};

// One partition of a Fetch. log_start: of a follower.
struct Fetch {
    RequestToken token;
    Offset offset;
    LeaderEpoch current_leader_epoch = no_leader_epoch;
    LeaderEpoch last_fetched_epoch = no_leader_epoch;
    Reader reader = {};
    IsolationLevel isolation = IsolationLevel::read_uncommitted;
    Offset log_start = no_offset;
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

// timestamp: -1 latest, -2 earliest, -3 the record with the largest timestamp, -4 earliest local,
// -5 and -6 tiered, >= 0 the first record that is not older.
struct ListOffset {
    RequestToken token;
    std::int64_t timestamp = -1;
    LeaderEpoch current_leader_epoch = no_leader_epoch;
    Reader reader = {};
    IsolationLevel isolation = IsolationLevel::read_uncommitted;
};

struct EndOfEpoch {
    RequestToken token;
    LeaderEpoch current_leader_epoch = no_leader_epoch;
    LeaderEpoch epoch;
};

// ------------------------------------------------------------------------- responses of the leader

// Each response names the leader epoch and the offset of its request. If the follower has moved on
// since then, it ignores the response.

// A response without an error. batches: complete and intact, in order; may be empty. The first can
// begin before the requested offset.
struct Replicated {
    Requested requested;
    std::vector<log::BatchFacts> batches;
    Offset high_watermark;
    Offset log_start;
};

// The leader's log has no record at the requested offset with the epoch of the last record here.
// end: the end of this epoch in the leader's log, or of the largest epoch below it.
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

// What lies where in a tiered partition. The local log begins at local_start. copied_end: of the
// last segment in the store that lies wholly on this replica's leader epochs; 0 if none is known.
struct Tiered {
    Offset local_start;
    Offset copied_end;
};

// Removes the state of producers that have not sent a batch for the duration `after`.
struct ExpireProducers {
    WallTime now;
    Duration after;
};

// timeout: of a waiting request. isr: a follower may have been behind for too long.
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
