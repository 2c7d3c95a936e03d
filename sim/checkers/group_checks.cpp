#include "sim/checkers/group_checks.hpp"

#include "core/timeline/snapshot/group_picture.hpp"
#include "sim/properties/groups.hpp"

#include <algorithm>
#include <set>

namespace glasslog::sim {

void GroupChecks::note(const Property& property,
                       const std::string& group,
                       std::optional<Evidence> evidence) const {
    if (!evidence) return;
    evidence->text = group + ": " + evidence->text;
    evidence->affected.group = group;
    report_(property, evidence);
}

void GroupChecks::note(const Property& property,
                       const std::string& group,
                       const std::optional<std::string>& text) const {
    if (text) note(property, group, Evidence{*text});
}

void GroupChecks::see(NodeId node, const trace::AnyKind& kind) {
    const GroupHistory& history = conditions_.group_history();
    const auto& groups = history.groups();
    if (history.is_of_other_group(kind)) return;
    kind.match(
        [&](const trace::kinds::GroupChanged& e) {
            note(property::generation_monotonic,
                 e.group,
                 generation_monotonic(history.view_at(node, e.group), e));
        },
        [&](const trace::kinds::MemberAssigned& e) {
            note(property::generation_monotonic,
                 e.group,
                 generation_monotonic(history.view_at(node, e.group), e));
        },
        [&](const trace::kinds::OffsetCommitted& e) {
            if (e.member.empty()) return;
            const CoordinatorView& view = history.view_at(node, e.group);
            note(property::commit_fenced, e.group, commit_fenced(view, e));
            note(property::committed_no_regress, e.group, committed_no_regress(view, e));
            note(property::offsets_survive_failover,
                 e.group,
                 offsets_survive_failover(groups.at(e.group)));
        },
        [&](const trace::kinds::PartitionsChanged& e) { see_change(node, e); },
        [&](const trace::kinds::ReadingResumed& e) {
            const GroupRecord& group = groups.at(e.group);
            const Offset start =
                std::max(Offset(0), Offset(conditions_.partition(partition_text(e)).log_start));
            note(property::resume_rule,
                 e.group,
                 resume_rule(group, group.applications.at(node), e, start));
        },
        [&](const trace::kinds::RecordProcessed& e) {
            note(property::at_most_once, e.group, at_most_once(groups.at(e.group), e));
        });
}

void GroupChecks::see_change(NodeId node, const trace::kinds::PartitionsChanged& change) const {
    const bool is_active = change.change == trace::AssignmentChange::assigned;
    if (!is_active && change.change != trace::AssignmentChange::standby) return;
    const GroupRecord& group = conditions_.group_history().groups().at(change.group);
    for (const std::string& name : change.partitions.items()) {
        const auto second = is_active ? single_owner(group, change.member, name) : std::nullopt;
        note(property::single_owner, change.group, second);
        if (!group.is_streams) continue;
        note(property::one_active_task, change.group, second);
        note(property::one_copy_per_process,
             change.group,
             one_copy_per_process(group, node, change, name));
    }
}

std::optional<std::string> GroupChecks::missing_of(const std::string& id,
                                                   const GroupRecord& group) const {
    std::set<std::string> topics;
    for (const auto& [node, application] : group.applications) {
        if (application.is_running) topics.insert(application.topic);
    }
    if (topics.empty()) return std::nullopt;
    if (group.is_streams) topics.insert(repartition_topic(id));
    if (auto missing = members_converge(group)) return missing;
    for (const auto& [name, partition] : group.partitions) {
        if (!topics.contains(partition.topic)) continue;
        const Offset log_end(conditions_.partition(name).log_end);
        if (auto missing = partition_converges(group, name, log_end)) return missing;
    }
    return std::nullopt;
}

bool GroupChecks::have_converged() const {
    return std::ranges::none_of(conditions_.group_history().groups(), [this](const auto& entry) {
        return missing_of(entry.first, entry.second) || tasks_assigned(entry.first, entry.second);
    });
}

void GroupChecks::check_convergence() const {
    for (const auto& [id, group] : conditions_.group_history().groups()) {
        note(property::offsets_survive_failover, id, offsets_survive_failover(group));
        note(property::groups_converge, id, missing_of(id, group));
        note(property::tasks_assigned, id, tasks_assigned(id, group));
        note(property::at_least_once, id, at_least_once(group));
    }
}

}  // namespace glasslog::sim
