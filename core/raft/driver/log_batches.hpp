#pragma once

// Builds the batches that the leader of the quorum writes, and describes batches for the machine.
// Pure functions. Sources: KIP-595, KIP-853; docs/explanation/raft.md.

#include "core/base/bytes.hpp"
#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "core/protocol/batch/record_batch.hpp"
#include "core/raft/machine/events.hpp"

#include <span>

namespace glasslog::raft {

// Offset, epoch and timestamp (milliseconds since 1970) of a new batch.
struct BatchStamp {
    Offset base;
    LeaderEpoch epoch;
    std::int64_t time = 0;
};

Bytes leader_change_batch(const LeaderChange& change, NodeId leader, const BatchStamp& stamp);
Bytes voters_batch(const VotersChange& change, const BatchStamp& stamp);
Bytes barrier_batch(const BatchStamp& stamp);

// Builds one data batch. `values` must not be empty.
Bytes value_batch(std::span<const Bytes> values, const BatchStamp& stamp);

// Errors: wrong CRC, invalid offsets, invalid control record. digest: the CRC.
Expected<Batch, DecodeError> describe_batch(const protocol::BatchView& batch);

// True for the batch with which a leader begins its epoch.
bool is_leader_change(const protocol::BatchView& batch);

// The batches in `bytes`, with the bytes of each. An incomplete last batch is ignored.
struct DescribedBatches {
    std::vector<Batch> batches;
    std::vector<Bytes> bytes;
};

Expected<DescribedBatches, DecodeError> describe_batches(const Bytes& bytes);

}  // namespace glasslog::raft
