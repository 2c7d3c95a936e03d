#pragma once

// Events and effects of a replica that follows the leader (following.cpp). Each response names the
// leader epoch and the offset of its request: if the replica has changed since, it is ignored.

#include "core/base/ids.hpp"
#include "core/log/batch_facts.hpp"
#include "core/log/epoch_cache.hpp"
#include "core/replication/partition/state.hpp"

#include <cstdint>
#include <optional>
#include <vector>

namespace glasslog::replication {

// According to the metadata, `leader` leads; -1: the partition has no leader.
struct Follow {
    NodeId leader = no_node;
    LeaderEpoch epoch;
    std::int32_t partition_epoch = 0;
    std::vector<NodeId> replicas;
    std::vector<NodeId> isr;
};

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

// Remove the records at and above `end`. With restart_at: remove all records; the empty log begins
// there, after a MovedToStore with its history.
struct Truncate {
    Offset end = no_offset;
    std::optional<Offset> restart_at;
};

}  // namespace glasslog::replication
