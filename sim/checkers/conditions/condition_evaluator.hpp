#pragma once

// ConditionEvaluator: collects the values that conditions compare, and evaluates conditions. Values
// of partitions, groups and quorum members come from trace events, values of clients from the
// History. The functions that read them are the rows of condition_table.cpp.

#include "core/base/text/phrase.hpp"
#include "core/trace/event.hpp"
#include "sim/history/ensemble_history.hpp"
#include "sim/history/group_history.hpp"
#include "sim/history/history.hpp"
#include "sim/history/share_history.hpp"
#include "sim/language/scenario.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

namespace glasslog::sim {

// The latest values of one partition in the trace. Offsets are -1 until the first event.
struct PartitionValues {
    std::int64_t log_start = -1;
    std::int64_t log_end = -1;
    std::int64_t high_watermark = -1;
    std::int64_t synced = 0;
    std::int64_t held_at = -1;  // the last stable offset, while it is below the high watermark
    std::int64_t markers = 0;   // how many were appended
    std::int64_t leader = -1;
    std::int64_t follower = -1;  // the first follower
    std::int64_t isr = 0;        // in-sync replicas
    std::int64_t recoveries = 0;
    std::int64_t cuts = 0;         // torn tails that recoveries cut off
    std::int64_t cut_bytes = 0;    // the size of these tails
    std::int64_t compactions = 0;  // cleaned segments that have replaced others
    std::int64_t compacted = 0;    // records that they have removed
    std::int64_t local_start = 0;

    std::int64_t last_stable() const { return held_at >= 0 ? held_at : high_watermark; }
};

// The latest values of a partition on each of its brokers, its leader and its ISR.
struct ReplicatedPartition {
    std::map<NodeId, PartitionValues> replicas;
    NodeId leader = no_node;
    NodeId last_leader = no_node;  // also while the partition is offline
    LeaderEpoch leader_epoch = no_leader_epoch;
    std::vector<NodeId> isr;
    std::int64_t copied_end = 0;  // the end of the last segment in the store
    std::int64_t remote_reads = 0;
    std::int64_t starts_from_store = 0;
    std::int64_t damage_reports = 0;
    std::int64_t repairs = 0;

    void see_leader(const trace::kinds::LeaderChanged& change);
};

// The latest values of one member of the metadata quorum in the trace.
struct QuorumMemberValues {
    std::int64_t epoch = 0;
    std::int64_t committed = 0;
    std::int64_t elections = 0;  // elections and pre-votes that it started
};

// The first false comparison of a condition.
struct Mismatch {
    std::string comparison;  // "log-end(orders-0) == 60"
    std::string found;       // the value of the left side, or "unknown"
    std::string wanted;      // the right side's value; empty if it is a set
    Phrase meaning;  // says what has gone wrong, for a reader who does not know the scenario
    bool is_damage = false;           // see FalseMeaning
    trace::kinds::Affected affected;  // what the argument on the left side names

    // Returns "log-end(orders-0) == 60, but the left side was 52 and the right side 60".
    std::string text() const;
};

class ScenarioCluster;

class ConditionEvaluator {
public:
    explicit ConditionEvaluator(const History& history)
        : history_(history), groups_(history), shares_(history) {}

    // Returns true when the event changed a value that conditions can use.
    bool see(NodeId node, const trace::AnyKind& kind);

    // `bound`: the values of lets and nodes. Empty if a name has no value yet.
    std::optional<std::int64_t> value(const Term& term,
                                      const std::map<std::string, std::int64_t>& bound) const;
    bool holds(const Condition& condition, const std::map<std::string, std::int64_t>& bound) const;

    // Returns nothing if the condition holds.
    std::optional<Mismatch> mismatch(const Condition& condition,
                                     const std::map<std::string, std::int64_t>& bound) const;

    // Returns the values of the leader's log. Recoveries are counted over all replicas.
    PartitionValues partition(const std::string& name) const;

    // The brokers that have a replica, except the leader.
    std::vector<NodeId> followers(const std::string& partition) const;

    // The number of records between the position of a consumer and the log end, over all partitions
    // that it reads.
    std::int64_t behind(const std::string& consumer) const;

    // Must be called before a function asks for the state of nodes, files or objects.
    void measure_in(ScenarioCluster& cluster) { cluster_ = &cluster; }

    // Registers a partition that a consumer reads, for behind().
    void reads(const std::string& consumer, TopicPartition partition);

    // The partitions that are registered for a consumer. It must have at least one.
    const std::vector<TopicPartition>& partitions_of(const std::string& consumer) const {
        return reading_.at(consumer);
    }

    // Registers the partition of __transaction_state that coordinates a load.
    void coordinates(const std::string& writer, PartitionIndex partition);

    GroupHistory& group_history() { return groups_; }

    const GroupHistory& group_history() const { return groups_; }

    ShareHistory& share_history() { return shares_; }

    const ShareHistory& share_history() const { return shares_; }

    EnsembleHistory& ensemble_history() { return ensemble_; }

    const EnsembleHistory& ensemble_history() const { return ensemble_; }

    const History& history() const { return history_; }

    ScenarioCluster& cluster() const { return *cluster_; }

    const std::map<std::string, ReplicatedPartition>& partitions() const { return partitions_; }

    const std::map<NodeId, QuorumMemberValues>& quorum_members() const { return members_; }

    QueueCounts queue(const std::string& share_group) const;

    // Returns the values of the partition of __transaction_state that coordinates this load.
    PartitionValues transaction_state(const std::string& writer) const;

private:
    bool see_server(NodeId node, const trace::AnyKind& kind);
    void see_topic(const trace::kinds::TopicCreated& topic);
    bool see_transactions(NodeId node, const trace::AnyKind& kind);
    bool see_damage(const trace::AnyKind& kind);
    bool see_tiers(NodeId node, const trace::AnyKind& kind);
    bool holds_for_set(const Comparison& comparison,
                       const std::map<std::string, std::int64_t>& bound) const;
    std::int64_t call(const Call& call, const std::map<std::string, std::int64_t>& bound) const;

    const History& history_;
    ScenarioCluster* cluster_ = nullptr;
    GroupHistory groups_;
    ShareHistory shares_;
    EnsembleHistory ensemble_;
    std::map<std::string, ReplicatedPartition> partitions_;
    std::set<std::string> topic_ids_;  // also those of deleted topics
    std::map<NodeId, QuorumMemberValues> members_;
    std::map<std::string, std::vector<TopicPartition>> reading_;
    std::map<std::string, std::string> state_partitions_;  // by load
};

// Decodes an event of the levels `log` and `state`. For the others the result is empty, because
// they are most of a trace, and describe no state.
trace::AnyKind decode_if_relevant(const trace::Event& event);

}  // namespace glasslog::sim
