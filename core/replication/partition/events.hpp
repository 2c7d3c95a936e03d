#pragma once

// Input of the Partition machine (partition.hpp). Its output: effects.hpp.

#include "core/base/ids.hpp"
#include "core/base/time.hpp"
#include "core/log/batch_facts.hpp"
#include "core/log/epoch_cache.hpp"
#include "core/log/producer_state.hpp"
#include "core/protocol/errors.hpp"
#include "core/replication/partition/follower_events.hpp"
#include "core/replication/partition/isr_events.hpp"
#include "core/replication/partition/read_events.hpp"
#include "core/replication/partition/state.hpp"

#include <cstdint>
#include <variant>
#include <vector>

namespace glasslog::replication {

using protocol::WireError;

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

// The replica is closed or removed: it neither leads nor follows.
struct Resign {};

struct Configure {
    PartitionConfig config;
};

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

// offset: -1 means the high watermark. Answered when the followers have deleted the records, too.
struct DeleteRecords {
    RequestToken token;
    Offset offset;
    Duration timeout;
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
