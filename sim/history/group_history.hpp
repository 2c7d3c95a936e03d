#pragma once

// GroupHistory: computes a GroupRecord for each group of a scenario from the trace events.
// Conditions and checkers read it.

#include "core/client/cluster_view.hpp"
#include "core/trace/kinds.hpp"
#include "sim/history/group_record.hpp"
#include "sim/language/scenario.hpp"

#include <map>
#include <set>
#include <string>
#include <utility>

namespace glasslog::sim {

class GroupHistory {
public:
    // Declares the application on `node`, and its group. The load must be a MemberLoad.
    // offsets_partition: the group's partition of __consumer_offsets. A second call updates its
    // options.
    void add_application(NodeId node, const LoadSpec& load, PartitionIndex offsets_partition);

    // An operator moves the position of a group. It may skip or repeat the records in between.
    void seek(const SeekStep& step);

    // An operator deletes a group or a topic, so its offsets may vanish.
    void remove(const RemoveStep& step);

    // Sets group.streams.num.standby.replicas for the groups that are declared.
    void set_standby_count(std::int64_t count);

    // Returns true if the event may have changed a group.
    bool see(NodeId node, const trace::AnyKind& kind);

    // True for what a coordinator reports about a share group.
    bool is_of_other_group(const trace::AnyKind& kind) const;

    // The offset has a marker or an aborted record, so no group has to process it.
    void hide(const client::TopicPartition& partition, Offset offset);

    const std::map<std::string, GroupRecord>& groups() const { return groups_; }

    // The group at the broker `node`, in the last epoch in which that broker was its coordinator.
    const CoordinatorView& view_at(NodeId node, const std::string& group) const;

    // The view is empty for an application that is not declared yet.
    const ApplicationView& application(const std::string& name) const;

private:
    bool see_cluster(NodeId node, const trace::AnyKind& kind);
    bool see_coordinator(NodeId node, const trace::AnyKind& kind);
    bool see_application(NodeId node, const trace::AnyKind& kind);
    void add_partition(const client::TopicPartition& partition);
    void see_process(NodeId node, bool is_running);
    LeaderEpoch epoch_at(NodeId node, const GroupRecord& group) const;
    CoordinatorView& edit_view(NodeId node, const std::string& group);

    std::map<std::string, GroupRecord> groups_;
    std::map<std::pair<NodeId, std::string>, LeaderEpoch> led_;  // by broker and partition
    std::set<client::TopicPartition> opened_;  // all partitions so far, for groups that come later
};

}  // namespace glasslog::sim
