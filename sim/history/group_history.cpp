#include "sim/history/group_history.hpp"

#include "core/base/check.hpp"
#include "core/timeline/snapshot/group_picture.hpp"
#include "core/trace/kinds/group.hpp"
#include "core/trace/kinds/transaction.hpp"

#include <algorithm>

namespace glasslog::sim {
namespace {

namespace kinds = trace::kinds;

// If several commits have this offset, only the first one is certain.
void acknowledge_commit(GroupPartition& partition, Offset offset) {
    const std::vector<Offset>& commits = partition.commits;
    const auto found =
        std::find(commits.begin() + std::ptrdiff_t(partition.acknowledged), commits.end(), offset);
    if (found != commits.end()) partition.acknowledged = std::size_t(found - commits.begin());
}

void change_ownership(GroupRecord& group, NodeId node, const kinds::PartitionsChanged& change) {
    ApplicationView& application = group.applications.at(node);
    application.member = change.member;
    if (change.change == trace::AssignmentChange::standby) application.standby.clear();
    for (const std::string& name : change.partitions.items()) {
        if (change.change == trace::AssignmentChange::assigned) {
            application.owned[name] = group.partitions[name].acknowledged;
        } else if (change.change == trace::AssignmentChange::standby) {
            application.standby.insert(name);
        } else {
            application.owned.erase(name);
        }
    }
}

}  // namespace

void GroupHistory::add_application(NodeId node,
                                   const LoadSpec& load,
                                   PartitionIndex offsets_partition) {
    const auto& work = std::get<MemberLoad>(load.work);
    GroupRecord& group = groups_[work.group];
    group.offsets_partition = fmt::format("__consumer_offsets-{}", offsets_partition);
    ApplicationView& added = group.applications[node];
    added.name = load.client;
    added.topic = load.topic;
    added.is_static = work.is_static;
    added.starts_at_latest = work.from == "latest";
    added.commits = work.commit != "never";
    for (const client::TopicPartition& partition : opened_)
        add_partition(partition);
    if (work.protocol != "streams") return;
    group.is_streams = true;
    added.process = work.process.empty() ? load.client : work.process;
}

void GroupHistory::seek(const SeekStep& step) {
    const Offset target(step.offset);
    GroupPartition& partition =
        groups_.at(step.group).partitions[fmt::format("{}-{}", step.topic, step.partition)];
    if (partition.commits.back() != target) partition.commits.push_back(target);
    partition.rewound.insert(partition.processed.lower_bound(target), partition.processed.end());
    for (Offset offset = partition.processed_end(); offset < target; ++offset)
        partition.hidden.insert(offset);
}

void GroupHistory::remove(const RemoveStep& step) {
    for (auto& [id, group] : groups_) {
        for (auto& [name, partition] : group.partitions) {
            if (step.what == RemoveStep::What::node) continue;
            if (step.name == (step.what == RemoveStep::What::group ? id : partition.topic))
                partition.is_deleted = true;
        }
    }
}

void GroupHistory::set_standby_count(std::int64_t count) {
    for (auto& [id, group] : groups_)
        group.standby_count = count;
}

bool GroupHistory::see(NodeId node, const trace::AnyKind& kind) {
    if (see_cluster(node, kind)) return !groups_.empty();
    if (groups_.empty() || is_of_other_group(kind)) return false;
    return see_coordinator(node, kind) || see_application(node, kind);
}

bool GroupHistory::is_of_other_group(const trace::AnyKind& kind) const {
    const std::string* group = nullptr;
    kind.match([&](const kinds::GroupLoaded& e) { group = &e.group; },
               [&](const kinds::GroupChanged& e) { group = &e.group; },
               [&](const kinds::MemberJoined& e) { group = &e.group; },
               [&](const kinds::MemberAssigned& e) { group = &e.group; },
               [&](const kinds::MemberRemoved& e) { group = &e.group; });
    return group != nullptr && !groups_.contains(*group);
}

bool GroupHistory::see_cluster(NodeId node, const trace::AnyKind& kind) {
    return kind.match(
        [&](const kinds::LeaderChanged& e) {
            if (e.leader == node) led_[{node, partition_text(e)}] = e.leader_epoch;
        },
        [&](const kinds::LogOpened& e) {
            add_partition(*opened_.insert({e.topic, e.partition}).first);
        },
        [&](const kinds::NodeStarted&) { see_process(node, true); },
        [&](const kinds::NodeCrashed&) { see_process(node, false); },
        [&](const kinds::NodeStopped&) { see_process(node, false); });
}

bool GroupHistory::see_coordinator(NodeId node, const trace::AnyKind& kind) {
    return kind.match(
        [&](const kinds::GroupLoaded& e) { edit_view(node, e.group) = {.node = node}; },
        [&](const kinds::GroupChanged& e) {
            CoordinatorView& view = edit_view(node, e.group);
            view.is_classic = e.protocol == trace::GroupProtocol::classic;
            view.is_stable = e.state == trace::GroupState::stable;
            view.generation = e.state == trace::GroupState::dead ? 0 : e.generation;
        },
        [&](const kinds::MemberJoined& e) {
            edit_view(node, e.group).members.try_emplace(e.member);
        },
        [&](const kinds::MemberAssigned& e) {
            edit_view(node, e.group).members[e.member] = {e.generation, e.partitions.items()};
        },
        [&](const kinds::MemberRemoved& e) { edit_view(node, e.group).members.erase(e.member); },
        [&](const kinds::OffsetCommitted& e) {
            edit_view(node, e.group).commits[partition_text(e)] = {e.offset, e.member};
            const bool is_loaded = e.member.empty() && e.offset != no_offset;
            if (!is_loaded)
                groups_.at(e.group).partitions[partition_text(e)].commits.push_back(e.offset);
        },
        [&](const kinds::OffsetPending& e) {
            groups_.at(e.group).partitions[partition_text(e)].commits.push_back(e.offset);
        },
        [&](const kinds::CommitRefused& e) { ++groups_.at(e.group).refused; });
}

bool GroupHistory::see_application(NodeId node, const trace::AnyKind& kind) {
    return kind.match(
        [&](const kinds::PartitionsChanged& e) { change_ownership(groups_.at(e.group), node, e); },
        [&](const kinds::RecordProcessed& e) {
            GroupRecord& group = groups_.at(e.group);
            ++group.applications.at(node).processed;
            GroupPartition& partition = group.partitions[partition_text(e)];
            if (!partition.processed.insert(e.offset).second) ++group.repeated;
            partition.rewound.erase(e.offset);
        },
        [&](const kinds::CommitAnswered& e) {
            if (e.error == 0)
                acknowledge_commit(groups_.at(e.group).partitions[partition_text(e)], e.offset);
        });
}

void GroupHistory::hide(const client::TopicPartition& partition, Offset offset) {
    for (auto& [id, group] : groups_) {
        const auto found = group.partitions.find(partition.text());
        if (found != group.partitions.end()) found->second.hidden.insert(offset);
    }
}

void GroupHistory::add_partition(const client::TopicPartition& log) {
    const auto subscribes = [&](const auto& entry) { return entry.second.topic == log.topic; };
    for (auto& [id, group] : groups_) {
        const bool is_repartition = group.is_streams && log.topic == repartition_topic(id);
        if (is_repartition || (group.is_streams && log.topic == changelog_topic(id)))
            group.internal_partitions.insert(partition_text(log));
        if (is_repartition || std::ranges::any_of(group.applications, subscribes))
            group.partitions[partition_text(log)].topic = log.topic;
    }
}

void GroupHistory::see_process(NodeId node, bool is_running) {
    for (auto& [id, group] : groups_) {
        const auto found = group.applications.find(node);
        if (found == group.applications.end()) continue;
        found->second.is_running = is_running;
        found->second.owned.clear();
        found->second.standby.clear();
    }
}

LeaderEpoch GroupHistory::epoch_at(NodeId node, const GroupRecord& group) const {
    const auto found = led_.find({node, group.offsets_partition});
    CHECK(found != led_.end(), "broker {} has never led {}", node, group.offsets_partition);
    return found->second;
}

CoordinatorView& GroupHistory::edit_view(NodeId node, const std::string& group) {
    GroupRecord& record = groups_.at(group);
    CoordinatorView& view = record.coordinators[epoch_at(node, record)];
    view.node = node;
    return view;
}

const CoordinatorView& GroupHistory::view_at(NodeId node, const std::string& group) const {
    const GroupRecord& record = groups_.at(group);
    const LeaderEpoch epoch = epoch_at(node, record);
    return record.coordinators.at(record.coordinators.contains(epoch) ? epoch : no_leader_epoch);
}

const ApplicationView& GroupHistory::application(const std::string& name) const {
    for (const auto& [id, group] : groups_) {
        for (const auto& [node, one] : group.applications) {
            if (one.name == name) return one;
        }
    }
    static const ApplicationView undeclared;
    return undeclared;
}

}  // namespace glasslog::sim
