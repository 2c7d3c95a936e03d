#pragma once

// Decides the properties of Raft and the metadata log, which sim/specification/quorum.hpp states. A
// result describes a violation, and is empty while the property holds.

#include "core/base/ids.hpp"
#include "core/raft/machine/raft.hpp"
#include "sim/properties/batch_table.hpp"
#include "sim/properties/by_epoch.hpp"
#include "sim/properties/logged_batch.hpp"

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

namespace glasslog::sim {

// The state of one running node.
struct ReplicaView {
    NodeId node;
    LeaderEpoch epoch;
    NodeId leader = no_node;  // as the node names it
    bool leads = false;
    bool is_voter = false;  // by the newest committed voters
    Offset high_watermark = no_offset;
    Offset log_end;
    Offset last_config = no_offset;  // offset of its voter set in the log
    bool has_change = false;         // a voter change is in progress
};

// All batches that the quorum has ever committed: those below the highest high watermark of any
// leader, each with the epoch in which it was committed first. It exists only in the checker, so
// crashes do not change it.
class CommittedPrefix {
public:
    struct Entry {
        LoggedBatch batch;
        LeaderEpoch committed_in;
        std::uint64_t fold = 0;  // hash of the state machine after this batch
    };

    // The leader of epoch `by` has committed its log up to `upto`. Returns a violation if another
    // leader has committed a different batch there.
    std::optional<std::string> commit(LeaderEpoch by,
                                      std::span<const LoggedBatch> log,
                                      Offset upto);

    Offset end() const { return entries_.empty() ? Offset(0) : entries_.back().batch.end; }

    // nullptr if no committed batch ends, or begins, at this offset.
    const Entry* ending_at(Offset end) const;

    const Entry* beginning_at(Offset base) const;

    // The last batch that was committed before `epoch`.
    const Entry* last_before(LeaderEpoch epoch) const;

    std::span<const Entry> entries() const { return entries_; }

private:
    static Offset end_of(const Entry& entry) { return entry.batch.end; }

    static Offset base_of(const Entry& entry) { return entry.batch.base; }

    std::vector<Entry> entries_;
    std::vector<std::size_t> run_ends_;  // the last of each run of entries with one committed_in
};

// --- election-safety

class ElectionSafety {
public:
    std::optional<std::string> see_leader(NodeId node, LeaderEpoch epoch);

private:
    struct Leader {
        NodeId id = no_node;
    };

    ByEpoch<Leader> leaders_;
};

// --- never-two-leaders-in-same-epoch

class NeverTwoLeadersInSameEpoch {
public:
    // leader: as `node` names it; no_node if it names none.
    std::optional<std::string> see_view(NodeId node, LeaderEpoch epoch, NodeId leader);

private:
    struct Belief {
        NodeId leader = no_node;
        NodeId by = no_node;
    };

    ByEpoch<Belief> beliefs_;
};

// --- vote-once

// Sees the votes on the disk and the votes that were sent. A candidate sends a vote for itself with
// each vote request.
class VoteOnce {
public:
    std::optional<std::string> see_durable(NodeId node, LeaderEpoch epoch, NodeId voted);

    // `node` has sent its vote for `candidate`.
    std::optional<std::string> see_vote(NodeId node, LeaderEpoch epoch, NodeId candidate);

    // The node has lost its disk: with the new disk it is a different voter.
    void see_wiped(NodeId node) { of(node) = {}; }

private:
    struct Vote {
        NodeId candidate = no_node;
    };

    struct Ledger {
        LeaderEpoch durable{0};
        ByEpoch<Vote> votes;
    };

    Ledger& of(NodeId node);

    std::vector<Ledger> ledgers_;
};

// --- vote-durable

// The vote of a node in an epoch. candidate: no_node if it has not voted.
struct VoteInEpoch {
    LeaderEpoch epoch;
    NodeId candidate = no_node;
};

// Called when the node sends the vote `sent`. durable: the vote on its disk.
std::optional<std::string> vote_durable(NodeId node,
                                        const VoteInEpoch& sent,
                                        const VoteInEpoch& durable);

// --- leader-append-only

// Called after a truncation to `to`. leads: the node is leader.
std::optional<std::string> leader_append_only(NodeId node, bool leads, Offset to);

// --- log-matching

// Stores a hash of the log for each batch that a leader writes, and compares it when a follower
// copies the batch.
class LogMatching {
public:
    void see_written(const LoggedBatch& batch);

    std::optional<std::string> see_copied(NodeId node, const LoggedBatch& batch);

private:
    BatchTable chains_;
};

// --- epoch-offset-unique

// Sees a batch when it is sent, because the leader's own disk may still lose it.
class EpochOffsetUnique {
public:
    std::optional<std::string> see_sent(NodeId node, const LoggedBatch& batch);

private:
    BatchTable digests_;
};

// --- leader-completeness

// Called before the new leader of `epoch` writes its first batch. Its log begins at `log_start`.
std::optional<std::string> leader_completeness(LeaderEpoch epoch,
                                               std::span<const LoggedBatch> log,
                                               Offset log_start,
                                               const CommittedPrefix& committed);

// --- state-machine-safety

std::optional<std::string> state_machine_safety(NodeId node,
                                                const LoggedBatch& applied,
                                                const CommittedPrefix& committed);

// --- commit-monotonic

std::optional<std::string> commit_monotonic(NodeId node, Offset before, Offset after);

// Called when the leader of `epoch` has committed a record of this epoch.
std::optional<std::string> commit_kept(LeaderEpoch epoch,
                                       Offset high_watermark,
                                       const CommittedPrefix& committed);

// --- quorum-backed

// durable_count: voters with a durable copy of the leader's log up to its high watermark.
struct Backing {
    std::size_t durable_count = 0;
    std::size_t majority = 0;
};

std::optional<std::string> quorum_backed(NodeId leader,
                                         Offset high_watermark,
                                         const Backing& backing);

// --- lone-voter-durable

// If the only voter lost a record that it has sent, nobody could restore it, and observers would
// have a record that is not in the log.
// Called when the node sends records below `sent_end`.
std::optional<std::string> lone_voter_durable(NodeId leader, Offset sent_end, Offset durable_end);

// --- no-committed-truncation

// The machine itself checks only the records below its own high watermark.
// Called when `node`, which is in `epoch`, truncates its log. removed: the first removed batch.
std::optional<std::string> no_committed_truncation(NodeId node,
                                                   LeaderEpoch epoch,
                                                   const LoggedBatch& removed,
                                                   const CommittedPrefix& committed);

// --- ready-at-epoch-start

std::optional<std::string> ready_at_epoch_start(NodeId leader,
                                                Offset epoch_start,
                                                Offset high_watermark);

// --- linearizable-read

// For a log, it is enough to compare offsets.
std::optional<std::string> linearizable_read(NodeId node,
                                             Offset committed_when_asked,
                                             Offset answered);

// --- only-committed-visible

std::optional<std::string> only_committed_visible(NodeId node, Offset applied, Offset committed);

// --- replica-determinism

std::optional<std::string> replica_determinism(NodeId node,
                                               Offset applied,
                                               std::uint64_t fold,
                                               const CommittedPrefix& committed);

// --- snapshot-prefix

struct SnapshotFacts {
    Offset end;
    LeaderEpoch epoch;
    std::uint64_t fold = 0;
};

// Called when a snapshot is taken or installed.
std::optional<std::string> snapshot_prefix(NodeId node,
                                           const SnapshotFacts& snapshot,
                                           const CommittedPrefix& committed);

// Called before the node installs a snapshot that ends at `end`.
std::optional<std::string> keeps_matching_suffix(NodeId node,
                                                 Offset end,
                                                 std::span<const LoggedBatch> log,
                                                 const CommittedPrefix& committed);

// --- snapshot-at-log-start

// has_snapshot: the node has a snapshot that ends at log_start.
std::optional<std::string> snapshot_at_log_start(NodeId node, Offset log_start, bool has_snapshot);

// --- config-overlap

// A voter set; bit i is node i. size: includes voters that no longer exist as nodes.
struct VoterMask {
    std::uint32_t members = 0;
    std::uint32_t size = 0;

    std::uint32_t majority() const { return size / 2 + 1; }
};

// A node with the voter set that applies to it.
struct ConfigHolder {
    NodeId node;
    LeaderEpoch epoch;       // current epoch of the node
    LeaderEpoch last_epoch;  // the epoch of the last record in its log
    Offset log_end;
    VoterMask voters;
};

// Called after holders[leader] has appended new voters. Checks every other node that could still be
// elected by its own voter set: the majority that elects it must overlap every majority that
// commits for the leader. holders: one for each node, in the order of the bits.
std::optional<std::string> config_overlap(std::span<const ConfigHolder> holders,
                                          std::size_t leader);

std::optional<std::string> one_uncommitted_config(NodeId leader,
                                                  Offset last_config,
                                                  Offset high_watermark);

// --- voter-caught-up

// Without this rule, the next commit could depend on a voter that still lacks most of the log.
// Called when the leader appends the new voters. epoch_start: the first offset of its epoch.
std::optional<std::string> voter_caught_up(NodeId added, Offset epoch_start, Offset durable_end);

// --- removed-leader-resigns

// last_config: the offset of its removal. The leader is not in this voter set.
std::optional<std::string> removed_leader_resigns(NodeId leader,
                                                  Offset last_config,
                                                  Offset high_watermark);

// --- local-sanity

std::optional<std::string> local_sanity(NodeId node,
                                        const raft::Mark& before,
                                        const raft::State& after);

// --- eventual-leader

std::optional<std::string> eventual_leader(std::span<const ReplicaView> replicas);

// --- no-disruption

struct Leadership {
    NodeId leader = no_node;
    LeaderEpoch epoch;

    friend bool operator==(const Leadership&, const Leadership&) = default;
};

std::optional<std::string> no_disruption(const Leadership& before, const Leadership& after);

// --- progress

// Called some time after a record was proposed. proposed: the leader's log end then.
std::optional<std::string> progress(std::span<const ReplicaView> replicas, Offset proposed);

// Called some time after `leader` was disconnected from all voters.
std::optional<std::string> lonely_leader_resigns(NodeId leader, bool still_leads);

// --- reconfig-not-stuck

std::optional<std::string> reconfig_not_stuck(std::span<const ReplicaView> replicas);

}  // namespace glasslog::sim
