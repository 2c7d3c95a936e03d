#pragma once

// Decides the properties of the replicas of a partition, which sim/specification/replication.hpp
// states. A result describes a violation, and is empty while the property holds.

#include "core/base/ids.hpp"
#include "core/metadata/image/image.hpp"
#include "core/replication/partition/partition.hpp"
#include "core/trace/kinds.hpp"
#include "core/trace/kinds/partition.hpp"
#include "sim/properties/replica_log.hpp"
#include "sim/specification/evidence.hpp"
#include "sim/world/network/topology.hpp"

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace glasslog::sim {

// --- one-leader-per-epoch

class OneLeaderPerEpoch {
public:
    // The broker has become the leader in this epoch.
    std::optional<std::string> see(NodeId broker, LeaderEpoch epoch);

private:
    std::map<LeaderEpoch, NodeId> leaders_;
};

// --- committed-records-same, consumed-is-committed

// A batch is committed when the high watermark of a leader passes it.
class CommittedRecords {
public:
    // The high watermark of a replica has advanced from `before`.
    std::optional<std::string> see(const ReplicaLog& log, Offset before, bool is_leader);

    // These are the two halves of see(). Only the log of a leader may be added.
    void add(const ReplicaLog& log);
    std::optional<std::string> compare(const ReplicaLog& log, Offset before) const;

    bool has(const StoredBatch& batch) const;

    // The first offset at which the log lacks the committed batch; at most end(). Below
    // `compacted_end`, only the epochs are compared.
    Offset agreed_end(const ReplicaLog& log, Offset compacted_end) const;

    // Kafka has given up the records from `end` on.
    void cut_to(Offset end);

    // The first committed batch at or after `from` that the log lacks; nullptr: none.
    const StoredBatch* missing_in(const ReplicaLog& log, Offset from) const;

    // A consumer has received records below `end`.
    std::optional<std::string> see_consumed(Offset end) const;

    // A replica compacts the records below `end`.
    std::optional<std::string> see_compacted(Offset end) const;

    // The offset after the last committed batch.
    Offset end() const { return end_; }

private:
    const StoredBatch* find(Offset base) const;

    std::deque<StoredBatch> batches_;
    Offset end_{0};
};

// The comparisons above ignore the records below the log start, so only a client may move it.
// deleted: the highest offset of all DeleteRecords requests.
std::optional<std::string> deletion_requested(NodeId broker, Offset start, Offset deleted);

// --- committed-records-recovered

// The replica had the committed records below `owed_end`, and the page cache has survived.
std::optional<std::string> committed_records_recovered(Offset owed_end,
                                                       const trace::kinds::LogOpened& log);

// --- acked-records-kept

// Sees the acknowledgements with acks=all, and the leaders of the newest epoch.
class AckedRecordNotLost {
public:
    void see_ack(const StoredBatch& batch) { acked_.push_back(batch); }

    // Called when `broker` begins to lead in the newest epoch.
    std::optional<std::string> see_leader(NodeId broker,
                                          const ReplicaLog& log,
                                          Offset committed_end) const;

private:
    std::vector<StoredBatch> acked_;
};

// --- leader-candidate-complete

// Called for a running broker in the ISR or among the eligible leader replicas. The records below
// `from` were checked before.
std::optional<std::string> leader_candidate_complete(const std::string& broker,
                                                     const ReplicaLog& log,
                                                     const CommittedRecords& committed,
                                                     Offset from);

// --- replicas-equal

// compacted_end: the replicas may have compacted the batches below it differently.
// end: if given, both logs must reach it, and the batches from there on are not compared.
std::optional<std::string> replicas_equal(const ReplicaLog& a,
                                          const ReplicaLog& b,
                                          Offset compacted_end = Offset(0),
                                          std::optional<Offset> end = std::nullopt);

// --- log-contiguous

class LogContiguous {
public:
    std::optional<Evidence> see(NodeId node, const trace::AnyKind& kind);

private:
    struct Replica {
        NodeId node;
        std::string topic;
        PartitionIndex partition;

        friend auto operator<=>(const Replica&, const Replica&) = default;
    };

    std::optional<Evidence> append(NodeId node, const trace::kinds::BatchAppended& batch);

    std::map<Replica, Offset> ends_;
    std::map<std::pair<std::string, PartitionIndex>, Offset> compacted_ends_;
};

// --- high-watermark-sound

class HighWatermarkSound {
public:
    std::optional<Evidence> see(NodeId node, const trace::AnyKind& kind);

private:
    struct Replica {
        NodeId node;
        std::string topic;
        PartitionIndex partition;

        friend auto operator<=>(const Replica&, const Replica&) = default;
    };

    struct Marks {
        Offset log_end;
        Offset high_watermark;
    };

    std::optional<Evidence> move(NodeId node, const trace::kinds::HighWatermarkMoved& moved);

    std::map<Replica, Marks> replicas_;
};

// --- replication-quorum-superset

// Without this rule, a batch could be committed without a replica that can become leader.
// counted: the maximal ISR, the one before and after a proposal.
std::optional<std::string> replication_quorum_superset(NodeId leader,
                                                       const std::vector<NodeId>& counted,
                                                       const std::vector<NodeId>& isr);

// --- prefix-after-reconcile

// Called when the follower has appended a response. Also compares the batches above the high
// watermark.
std::optional<std::string> prefix_after_reconcile(NodeId follower,
                                                  const ReplicaLog& log,
                                                  const ReplicaLog& leader);

// A leader accepts only a Fetch of its own epoch. A follower in another epoch has not compared its
// log with this leader's, and can still truncate it to the log of an earlier one.
// known: the leader epoch in the Fetch.
std::optional<std::string> reconciled_in_epoch(NodeId follower,
                                               LeaderEpoch known,
                                               LeaderEpoch leading);

// Later checks of the protocol usually prevent the damage of an outdated Fetch, so no other
// property notices if one of the next three rules is missing.
// The leader compares the logs by this epoch, so it must be that of the last record.
std::optional<std::string> fetch_names_last_epoch(const ReplicaLog& log, LeaderEpoch named);

// A new process may have lost records that the former one confirmed. latest: the highest broker
// epoch that this leader has accepted from the follower.
std::optional<std::string> fetch_of_latest_incarnation(BrokerEpoch accepted, BrokerEpoch latest);

// A follower appends only what it has requested in its current leader epoch.
std::optional<std::string> response_of_current_epoch(LeaderEpoch requested, LeaderEpoch current);

// --- end-offset-monotonic

// Sees the responses to the ListOffsets requests of one client.
class EndOffsetMonotonic {
public:
    std::optional<std::string> see(NodeId leader, Offset end);

private:
    Offset end_{0};
};

// --- consumed-stable

class ConsumedStable {
public:
    std::optional<std::string> see_read(const StoredBatch& batch, Offset committed_end);

    // Called when `broker` begins to lead in the newest epoch.
    std::optional<std::string> see_leader(NodeId broker, const ReplicaLog& log) const;

private:
    std::map<Offset, StoredBatch> read_;  // by base offset
};

// --- unclean-exclusion

// electable: ISR and eligible leader replicas.
std::optional<std::string> unclean_exclusion(NodeId broker, const std::vector<NodeId>& electable);

// --- min-isr-respected

// what: "commits" or "acknowledges" a batch that ends at `end`.
std::optional<std::string> min_isr_respected(
    NodeId leader, std::string_view what, Offset end, std::int64_t isr_count, std::int64_t min_isr);

// --- stale-leader-fenced

// successor: the log of a running leader of a later epoch.
std::optional<std::string> stale_leader_fenced(NodeId leader,
                                               const StoredBatch& acked,
                                               const ReplicaLog& successor);

// --- partition-sanity

std::optional<std::string> partition_sanity(NodeId broker,
                                            const replication::Mark& before,
                                            const replication::State& after);

// --- isr-heals

// is_acked: a batch that was sent after the faults.
std::optional<std::string> isr_heals(const metadata::PartitionState& state, bool is_acked);

// --- partitions-available

// The log of a partition's leader. min_isr: min.insync.replicas, at most the number of replicas.
struct LeaderProgress {
    std::int64_t high_watermark = 0;
    std::int64_t log_end = 0;
    std::int64_t min_isr = 1;
};

// A leader that reaches too few replicas to commit must give way to a complete one that reaches
// enough.
std::optional<std::string> missed_successor(const Topology& topology,
                                            NodeId controller,
                                            const metadata::PartitionState& state,
                                            std::int64_t min_isr);

// What the partition still has to achieve. The text stays the same until it makes progress.
std::optional<std::string> partition_available(const Topology& topology,
                                               NodeId controller,
                                               const metadata::PartitionState& state,
                                               const LeaderProgress& leader);

}  // namespace glasslog::sim
