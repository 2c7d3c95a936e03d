#pragma once

// The requests and responses of elections and replication, as the Raft machine sees them. Sources:
// KIP-595, KIP-630. core/raft/wire converts them to Kafka's messages.

#include "core/log/epoch_cache.hpp"
#include "core/raft/machine/quorum.hpp"
#include "core/raft/types.hpp"

#include <cstdint>
#include <optional>
#include <vector>

namespace glasslog::raft {

struct VoteRequest {
    LeaderEpoch epoch;
    ReplicaKey candidate;
    ReplicaKey voter;        // the receiver
    LeaderEpoch last_epoch;  // the epoch of the candidate's last record
    Offset end;              // the candidate's log end
    bool is_pre_vote = false;

    friend bool operator==(const VoteRequest&, const VoteRequest&) = default;
};

struct VoteResponse {
    WireError error = WireError::none;
    View view;
    bool is_granted = false;

    friend bool operator==(const VoteResponse&, const VoteResponse&) = default;
};

// Sent by a new leader to the other voters.
struct BeginQuorumEpochRequest {
    View view;
    ReplicaKey voter;

    friend bool operator==(const BeginQuorumEpochRequest&,
                           const BeginQuorumEpochRequest&) = default;
};

struct BeginQuorumEpochResponse {
    WireError error = WireError::none;
    View view;

    friend bool operator==(const BeginQuorumEpochResponse&,
                           const BeginQuorumEpochResponse&) = default;
};

// Sent by a leader that resigns. successors: the preferred candidates, in this order.
struct EndQuorumEpochRequest {
    View view;
    std::vector<ReplicaKey> successors;

    friend bool operator==(const EndQuorumEpochRequest&, const EndQuorumEpochRequest&) = default;
};

struct EndQuorumEpochResponse {
    WireError error = WireError::none;
    View view;

    friend bool operator==(const EndQuorumEpochResponse&, const EndQuorumEpochResponse&) = default;
};

// A replica fetches from its log end. This also acknowledges that all records below are durable.
struct FetchRequest {
    LeaderEpoch epoch;
    ReplicaKey replica;
    Offset offset;
    LeaderEpoch last_fetched_epoch;
    Offset high_watermark = Offset(INT64_MAX);  // the replica's (KIP-1166); max if not sent
    Duration max_wait;

    // Asks for a Report. No node leads epoch 0, so Kafka answers with an error and its View.
    bool is_inquiry() const { return epoch == LeaderEpoch(0) && replica.id == no_node; }

    friend bool operator==(const FetchRequest&, const FetchRequest&) = default;
};

// What a node tells another that has an empty directory, in addition to its View.
struct Report {
    NodeId from;
    LogTail tail;                  // durable; includes the records that the node has lost
    std::vector<VoterSet> voters;  // the newest last; also the former, unless that is committed

    friend bool operator==(const Report&, const Report&) = default;
};

// At most one of diverging, snapshot and batches is set. high_watermark: no_offset when unknown.
struct FetchResponse {
    WireError error = WireError::none;
    View view;
    Offset high_watermark = no_offset;
    Offset log_start = no_offset;
    std::optional<log::EpochEnd> diverging;
    std::optional<SnapshotId> snapshot;
    std::vector<Batch> batches;
    std::optional<Report> report = {};  // with an error, in response to an inquiry

    friend bool operator==(const FetchResponse&, const FetchResponse&) = default;
};

struct FetchSnapshotRequest {
    LeaderEpoch epoch;
    ReplicaKey replica;
    SnapshotId snapshot;
    std::int64_t position = 0;

    friend bool operator==(const FetchSnapshotRequest&, const FetchSnapshotRequest&) = default;
};

// Bytes [position, position + byte_count) of a snapshot with `size` bytes.
struct FetchSnapshotResponse {
    WireError error = WireError::none;
    View view;
    SnapshotId snapshot;
    std::int64_t size = 0;
    std::int64_t position = 0;
    std::int64_t byte_count = 0;

    friend bool operator==(const FetchSnapshotResponse&, const FetchSnapshotResponse&) = default;
};

}  // namespace glasslog::raft
