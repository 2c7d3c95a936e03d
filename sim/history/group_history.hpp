#pragma once

// GroupHistory: computes a GroupRecord for each group of a scenario from the trace events.
// Conditions and checkers read it.

#include "core/trace/kinds.hpp"
#include "core/trace/kinds/group.hpp"
#include "core/trace/kinds/transaction.hpp"
#include "sim/history/broker_facts.hpp"
#include "sim/history/group_record.hpp"
#include "sim/history/history.hpp"
#include "sim/language/scenario.hpp"

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>

namespace glasslog::sim {

class GroupHistory {
public:
    explicit GroupHistory(const History& history) : history_(history) {}

    // Must be called before the first event.
    void consult(BrokerFacts& brokers) { brokers_ = &brokers; }

    // Declares the application on `node`, and its group. The load must be a MemberLoad.
    // offsets_partition: the group's partition of __consumer_offsets. A second call updates its
    // options.
    void add_application(NodeId node, const LoadSpec& load, PartitionIndex offsets_partition);

    // An operator moves the position of a group. It may skip or repeat the records in between.
    void seek(const SeekStep& step);

    // An operator deletes a group, so its offsets may vanish. Other removals have no effect.
    void remove(const RemoveStep& step);

    // Returns true if the event may have changed a group.
    bool see(NodeId node, const trace::AnyKind& kind);

    // True for what a coordinator reports about a group without an application of this history.
    bool is_of_other_group(const trace::AnyKind& kind) const;

    const std::map<std::string, GroupRecord>& groups() const { return groups_; }

    // The group at the broker `node`, in the last epoch in which that broker was its coordinator.
    const CoordinatorView& view_at(NodeId node, const std::string& group) const;

    // The view is empty for an application that is not declared yet.
    const ApplicationView& application(const std::string& name) const;

    BrokerFacts& brokers() const { return *brokers_; }

    // False once a fault has changed the clock of any node.
    bool are_all_clocks_exact() const { return inexact_clocks_.empty(); }

    // False once a fault has changed the clock of a broker that has led this log of a coordinator.
    // Its timers may have fired early, and its successors rely on its timestamps.
    bool are_clocks_exact(const TopicPartition& log) const;

private:
    // The leader epochs that a broker has seen for a partition of __consumer_offsets.
    struct Epochs {
        LeaderEpoch led = no_leader_epoch;
        LeaderEpoch seen = no_leader_epoch;
        // The markers that it has appended as the leader, and that are not yet committed.
        std::map<Offset, trace::kinds::MarkerAppended> markers;
    };

    void follow_markers(NodeId node, const trace::AnyKind& kind);
    void settle(const trace::kinds::MarkerAppended& marker);
    bool see_cluster(NodeId node, const trace::AnyKind& kind);
    bool see_coordinator(NodeId node, const trace::AnyKind& kind);
    bool see_application(NodeId node, const trace::AnyKind& kind);
    void see_state(NodeId node, const trace::kinds::GroupChanged& change);
    void see_commit(NodeId node, const trace::kinds::OffsetCommitted& commit);
    void see_ownership(NodeId node, const trace::kinds::PartitionsChanged& change);
    void see_record(NodeId node, const trace::kinds::RecordProcessed& record);
    void see_answer(NodeId node, const trace::kinds::CommitAnswered& answer);
    void see_process(NodeId node, bool is_running);
    void follow_deletions();
    void begin_topic(GroupRecord& group, const std::string& topic) const;
    void add_partition(const TopicPartition& partition);
    void move_position(GroupRecord& group, const TopicPartition& name, Offset target) const;
    void release(GroupRecord& group, ApplicationView& owner, const std::string& name) const;
    bool is_set_by_operator(const trace::kinds::OffsetCommitted& commit) const;
    LeaderEpoch epoch_at(NodeId node, const GroupRecord& group) const;
    CoordinatorView& edit_view(NodeId node, const std::string& group);

    const Promises& promises() const { return history_.promises(); }

    const History& history_;
    BrokerFacts* brokers_ = nullptr;
    std::map<std::string, GroupRecord> groups_;
    std::map<std::pair<NodeId, PartitionIndex>, Epochs> epochs_;
    std::set<TopicPartition> opened_;  // all partitions so far, for groups that come later
    std::map<std::string, std::int32_t> incarnations_;    // for the topics of the groups
    std::map<TopicPartition, std::set<NodeId>> leaders_;  // all so far
    std::set<NodeId> inexact_clocks_;
};

}  // namespace glasslog::sim
