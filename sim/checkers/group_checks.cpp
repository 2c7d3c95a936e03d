#include "sim/checkers/group_checks.hpp"

#include "core/timeline/snapshot/group_picture.hpp"
#include "sim/properties/groups.hpp"

#include <algorithm>
#include <set>

namespace glasslog::sim {
namespace {

bool has_mixed_topics(const GroupRecord& group, const std::string& partition) {
    const auto found = group.partitions.find(partition);
    return found != group.partitions.end() && found->second.has_mixed_topics;
}

std::optional<Evidence> with_excuse(const std::optional<std::string>& text, std::string excuse) {
    if (!text) return std::nullopt;
    return Evidence{.text = *text, .excuse = std::move(excuse)};
}

}  // namespace

void GroupChecks::note(const Property& property,
                       const std::string& group,
                       std::optional<Evidence> evidence) const {
    if (evidence) {
        evidence->text = group + ": " + evidence->text;
        evidence->affected.group = group;
    }
    report_(property, evidence);
}

void GroupChecks::note(const Property& property,
                       const std::string& group,
                       const std::optional<std::string>& text) const {
    note(property, group, with_excuse(text, ""));
}

// --- during the run -----------------------------------------------------------------------------

void GroupChecks::see(NodeId node, const trace::AnyKind& kind) {
    if (groups_.is_of_other_group(kind)) return;
    kind.match(
        [&](const trace::kinds::GroupChanged& e) {
            const CoordinatorView& view = groups_.view_at(node, e.group);
            if (view.generation == 0) return;
            note(property::generation_monotonic, e.group, generation_monotonic(view, e));
        },
        [&](const trace::kinds::MemberAssigned& e) {
            const CoordinatorView& view = groups_.view_at(node, e.group);
            if (!view.members.contains(e.member)) return;
            note(property::generation_monotonic, e.group, generation_monotonic(view, e));
        },
        [&](const trace::kinds::OffsetCommitted& e) {
            if (!e.member.empty()) see_commit(node, e);
            if (e.member.empty() && e.offset == no_offset) see_deletion(node, e);
        },
        [&](const trace::kinds::PartitionsChanged& e) { see_change(node, e); },
        [&](const trace::kinds::ReadingResumed& e) { see_first_record(node, e); },
        [&](const trace::kinds::RecordProcessed& e) { see_record(e); });
}

void GroupChecks::see_commit(NodeId node, const trace::kinds::OffsetCommitted& commit) const {
    const CoordinatorView& view = groups_.view_at(node, commit.group);
    note(property::commit_fenced, commit.group, commit_fenced(view, commit));
    const std::string name = partition_text(commit);
    const GroupRecord& group = groups_.groups().at(commit.group);
    if (!group.partitions.contains(name)) return;
    if (view.committed(name) != no_offset && !has_mixed_topics(group, name))
        note(property::committed_no_regress,
             commit.group,
             committed_no_regress(group, view, commit));
    const GroupPartition& own = group.partitions.at(name);
    const Offset shown = group.newest().committed(name);
    if (own.is_awaiting_marker() && own.is_commit_since(own.settled, shown)) return;
    check_offset(commit.group, name, {});
}

// The coordinator may keep the offset of a deleted topic for a while, without serving it. A commit
// after the deletion must survive, whichever topic its member has meant, unless it waits for a
// marker. A transaction that cannot end keeps its offsets back, so the obstacle excuses their
// absence.
void GroupChecks::check_offset(const std::string& id,
                               const std::string& partition,
                               const std::string& obstacle) const {
    const GroupRecord& group = groups_.groups().at(id);
    const GroupPartition& own = group.partitions.at(partition);
    const bool has_transactions = group.has(&ApplicationView::writes);
    if (own.acknowledged == own.first_of_topic || (own.has_mixed_topics && has_transactions))
        return;
    std::optional<Evidence> lost = offset_survives(group, partition);
    if (lost && lost->excuse.empty() && has_transactions) lost->excuse = obstacle;
    note(property::offsets_survive_failover, id, std::move(lost));
}

// An offset belongs to the present topic if a member that has never known a former one has seen its
// commit succeed. The group does not follow the topics that it has only by a pattern.
bool GroupChecks::may_be_of_deleted_topic(NodeId node,
                                          const trace::kinds::OffsetCommitted& deletion) const {
    if (!promises_.of_topic(deletion.topic).may_be_deleted) return false;
    const GroupRecord& group = groups_.groups().at(deletion.group);
    const std::string name = partition_text(deletion);
    const GroupPartition& own = group.partitions.at(name);
    return own.name.topic.empty() || own.has_mixed_topics ||
           own.acknowledged == own.first_of_topic || group.position(name) == no_offset ||
           groups_.brokers().has_former_topic(node, deletion.topic);
}

void GroupChecks::see_deletion(NodeId node, const trace::kinds::OffsetCommitted& deletion) const {
    const GroupRecord& group = groups_.groups().at(deletion.group);
    const auto partition = group.partitions.find(partition_text(deletion));
    const OperatorHistory& operations = conditions_.history().operations();
    if (partition == group.partitions.end() || group.is_removed ||
        operations.may_have_deleted_offsets(deletion.group, deletion.topic) ||
        may_be_of_deleted_topic(node, deletion))
        return;
    // A former coordinator lacks the later commits, and nothing that it deletes is committed.
    const CoordinatorView& view = groups_.view_at(node, deletion.group);
    if (&view != &group.newest()) return;
    const Duration retention =
        groups_.are_clocks_exact(group.offsets_partition)
            ? groups_.brokers().group_limits(node, deletion.group).offsets_retention
            : Duration();
    auto evidence = offset_has_expired(view, partition->second, retention, promises_.now());
    note(property::offsets_survive_failover, deletion.group, std::move(evidence));
}

void GroupChecks::see_change(NodeId node, const trace::kinds::PartitionsChanged& change) const {
    const GroupRecord& group = groups_.groups().at(change.group);
    if (change.change == trace::AssignmentChange::lost && group.applications.at(node).is_static) {
        note(property::offsets_survive_failover,
             change.group,
             static_member_survives(group, change.member));
    }
    const bool is_active = change.change == trace::AssignmentChange::assigned;
    if (!is_active && change.change != trace::AssignmentChange::standby) return;
    for (const std::string& name : change.partitions.items()) {
        if (group.is_streams) {
            note(property::one_copy_per_process,
                 change.group,
                 one_copy_per_process(group, node, change, name));
        }
        // The consumer protocol assigns by topic id, so the former topic has its own owners.
        const bool has_two_topics =
            !group.is_streams && !group.newest().is_classic && has_mixed_topics(group, name);
        if (!is_active || group.applications.size() < 2 || has_two_topics) continue;
        const auto second = single_owner(group, node, change.member, name);
        note(property::single_owner, change.group, second);
        if (group.is_streams) note(property::one_active_task, change.group, second);
    }
}

void GroupChecks::see_first_record(NodeId node, const trace::kinds::ReadingResumed& first) const {
    const GroupRecord& group = groups_.groups().at(first.group);
    const ApplicationView& application = group.applications.at(node);
    if (!group.newest().members.contains(application.member)) return;
    if (has_mixed_topics(group, partition_text(first))) return;
    note(property::resume_rule, first.group, resume_rule(group, application, first, promises_));
}

void GroupChecks::see_record(const trace::kinds::RecordProcessed& record) const {
    const GroupRecord& group = groups_.groups().at(record.group);
    if (has_mixed_topics(group, partition_text(record))) return;
    note(property::at_most_once, record.group, at_most_once(group, record));
}

// --- at the end ---------------------------------------------------------------------------------

GroupLimits GroupChecks::limits_of(const std::string& id) const {
    return groups_.brokers().group_limits(groups_.groups().at(id).newest().node, id);
}

// True for a streams group whose running members should all have their tasks.
bool GroupChecks::has_tasks(const std::string& id) const {
    const GroupRecord& group = groups_.groups().at(id);
    return group.is_streams && group.has(&ApplicationView::is_running) &&
           !has_outgrown_topology(group, id) && has_room_for_all(group, limits_of(id));
}

std::optional<std::string> GroupChecks::missing_of(const std::string& id) const {
    const GroupRecord& group = groups_.groups().at(id);
    if (!group.has(&ApplicationView::is_running)) return std::nullopt;
    const GroupLimits limits = limits_of(id);
    if (auto missing = members_converge(group, id, limits)) return missing;
    if (has_outgrown_topology(group, id)) return std::nullopt;
    const bool are_all_members = has_room_for_all(group, limits);
    std::set<std::string> topics;
    for (const auto& [node, application] : group.applications) {
        if (!application.is_running || (!are_all_members && application.owned.empty())) continue;
        topics.insert(application.topic);
        if (application.protocol == MemberProtocol::streams) topics.insert(repartition_topic(id));
    }
    for (const auto& [name, partition] : group.partitions) {
        if (!topics.contains(partition.name.topic)) continue;
        const Offset log_end(conditions_.partition(name).log_end);
        if (auto missing = partition_converges(group, name, log_end, promises_)) return missing;
    }
    if (!are_all_members || topics.size() != 1) return std::nullopt;
    return load_is_even(group, *topics.begin());
}

bool GroupChecks::have_converged(const GroupObstacles& obstacles) const {
    return std::ranges::none_of(groups_.groups(), [&](const auto& entry) {
        const std::string& id = entry.first;
        if (!obstacles.of(id).empty()) return false;
        return missing_of(id) || (has_tasks(id) && tasks_assigned(entry.second, id, limits_of(id)));
    });
}

void GroupChecks::check_convergence(const GroupObstacles& obstacles) const {
    for (const auto& [id, group] : groups_.groups()) {
        const std::string& obstacle = obstacles.of(id);
        for (const auto& [name, partition] : group.partitions)
            check_offset(id, name, obstacle);
        if (group.has(&ApplicationView::is_running))
            note(property::groups_converge, id, with_excuse(missing_of(id), obstacle));
        if (has_tasks(id)) {
            const auto missing = tasks_assigned(group, id, limits_of(id));
            note(property::tasks_assigned, id, with_excuse(missing, obstacle));
        }
        for (const auto& [name, partition] : group.partitions) {
            if (partition.has_mixed_topics) continue;
            report_.compared(property::at_least_once, partition.processed_count);
            if (auto skipped = at_least_once(group, name, promises_))
                note(property::at_least_once, id, std::move(skipped));
        }
    }
}

}  // namespace glasslog::sim
