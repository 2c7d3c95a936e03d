#pragma once

// Values of the metadata quorum (__cluster_metadata-0). An epoch is Raft's term, an offset is
// Raft's index; ends are exclusive. Sources: KIP-595, KIP-630, KIP-853; docs/explanation/raft.md.

#include "core/base/ids.hpp"
#include "core/base/strong.hpp"
#include "core/base/time.hpp"
#include "core/base/uuid.hpp"
#include "core/protocol/errors.hpp"
#include "core/protocol/messages/quorum/control_records.hpp"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

namespace glasslog::raft {

using protocol::WireError;

// A node id and the id of its log directory. A voter with a replaced disk is a different replica
// (KIP-853). directory zero: unknown.
struct ReplicaKey {
    NodeId id = no_node;
    Uuid directory;

    friend auto operator<=>(const ReplicaKey&, const ReplicaKey&) = default;
};

using Endpoint = protocol::VotersRecord::Endpoint;
using Voter = protocol::VotersRecord::Voter;
using KraftRange = protocol::VotersRecord::VersionFeature;

inline ReplicaKey key_of(const Voter& voter) {
    return {voter.voter_id, voter.voter_directory_id};
}

// The voters of the quorum, sorted by id; each id occurs once.
class VoterSet {
public:
    VoterSet() = default;

    // Sorts. If an id occurs twice, the first voter is kept.
    explicit VoterSet(std::vector<Voter> voters);

    std::span<const Voter> all() const { return voters_; }

    std::size_t size() const { return voters_.size(); }

    // The number of voters in a majority.
    std::size_t majority() const { return voters_.size() / 2 + 1; }

    const Voter* find(NodeId id) const;

    // True if the set has a voter with this id, and the directories are equal or the set has no
    // directory for this voter (a static quorum, KIP-595).
    bool contains(const ReplicaKey& key) const;

    VoterSet with(Voter voter) const;  // adds it, or replaces the voter with the same id
    VoterSet without(NodeId id) const;

    friend bool operator==(const VoterSet&, const VoterSet&) = default;

private:
    std::vector<Voter> voters_;
};

// The content of the file quorum-state. It must be durable before a vote or a vote request is sent.
struct QuorumState {
    LeaderEpoch epoch{0};
    NodeId leader = no_node;
    ReplicaKey voted;  // id no_node: no vote in this epoch

    friend bool operator==(const QuorumState&, const QuorumState&) = default;
};

// A snapshot contains the state after all records below `end`. `epoch` is that of the record at end
// - 1.
struct SnapshotId {
    Offset end{0};
    LeaderEpoch epoch{0};

    friend auto operator<=>(const SnapshotId&, const SnapshotId&) = default;
};

// One batch of the log with the offsets [base, end), without its bytes. Checkers compare contents
// by `digest`.
struct Batch {
    Offset base;
    Offset end;
    LeaderEpoch epoch;
    std::uint64_t digest = 0;
    std::optional<VoterSet> voters;             // from a VotersRecord in the batch
    std::optional<std::int16_t> kraft_version;  // from a KRaftVersionRecord in it

    friend bool operator==(const Batch&, const Batch&) = default;
};

// Voters and kraft.version, and where the log sets them. `offset` is that of the last record in
// that batch, or no_offset when they come from the configuration or from the bootstrap snapshot.
struct VotersAt {
    Offset offset = no_offset;
    VoterSet voters;
    std::int16_t kraft_version = 0;

    friend bool operator==(const VotersAt&, const VotersAt&) = default;
};

inline constexpr std::int16_t dynamic_voters = 1;  // kraft.version with voters in the log

using RequestToken = Strong<struct RaftTokenTag, std::uint64_t>;  // names a received request
using RequestId = Strong<struct RaftRequestTag, std::uint64_t>;   // names a sent request

// Requests with a higher epoch are rejected, so that a next epoch always exists.
inline constexpr LeaderEpoch epoch_max{INT32_MAX - 1};

// The highest epoch that a node in epoch `own` enters because of one message: the next epoch, plus
// a sixteenth of the epochs that are left. So no single message uses up the epochs, and a node that
// is far behind catches up after a few messages.
constexpr LeaderEpoch highest_epoch_after(LeaderEpoch own) {
    const std::int32_t left = epoch_max.value() - own.value();
    return left <= 0 ? own : own + (1 + (left - 1) / 16);
}

// Epoch and leader as one node sees them; part of every response. leader: no_node when unknown.
struct View {
    LeaderEpoch epoch;
    NodeId leader = no_node;
    std::vector<Endpoint> endpoints;  // the leader's; may be empty

    friend bool operator==(const View&, const View&) = default;
};

}  // namespace glasslog::raft
