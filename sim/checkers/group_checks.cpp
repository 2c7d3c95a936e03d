#include "sim/checkers/group_checks.hpp"

#include "core/timeline/snapshot/group_picture.hpp"
#include "sim/properties/groups/commit_fenced.hpp"
#include "sim/properties/groups/committed_no_regress.hpp"
#include "sim/properties/groups/delivery.hpp"
#include "sim/properties/groups/generation_monotonic.hpp"
#include "sim/properties/groups/groups_converge.hpp"
#include "sim/properties/groups/offsets_survive_failover.hpp"
#include "sim/properties/groups/resume_rule.hpp"
#include "sim/properties/groups/single_owner.hpp"
#include "sim/properties/groups/tasks.hpp"

#include <algorithm>
#include <set>

namespace glasslog::sim {

const std::vector<std::string>& group_promises() {
    static const std::vector<std::string> names{"single-owner",
                                                "commit-fenced",
                                                "committed-no-regress",
                                                "offsets-survive-failover",
                                                "generation-monotonic",
                                                "resume-rule",
                                                "groups-converge"};
    return names;
}

const std::vector<std::string>& task_promises() {
    static const std::vector<std::string> names{"one-active-task",
                                                "one-copy-per-process",
                                                "tasks-assigned"};
    return names;
}

const std::vector<std::string>& delivery_promises() {
    static const std::vector<std::string> names{"at-least-once", "at-most-once"};
    return names;
}

void GroupChecks::report(const char* promise,
                         const std::string& group,
                         const std::optional<std::string>& text) const {
    if (text) broken_(promise, group + ": " + *text);
}

void GroupChecks::see(NodeId node, const trace::AnyKind& kind) const {
    const GroupHistory& history = conditions_.group_history();
    const auto& groups = history.groups();
    if (history.is_of_other_group(kind)) return;
    kind.match(
        [&](const trace::kinds::GroupChanged& e) {
            report("generation-monotonic",
                   e.group,
                   generation_monotonic(history.view_at(node, e.group), e));
        },
        [&](const trace::kinds::MemberAssigned& e) {
            report("generation-monotonic",
                   e.group,
                   generation_monotonic(history.view_at(node, e.group), e));
        },
        [&](const trace::kinds::OffsetCommitted& e) {
            if (e.member.empty()) return;
            const CoordinatorView& view = history.view_at(node, e.group);
            report("commit-fenced", e.group, commit_fenced(view, e));
            report("committed-no-regress", e.group, committed_no_regress(view, e));
            report("offsets-survive-failover",
                   e.group,
                   offsets_survive_failover(groups.at(e.group)));
        },
        [&](const trace::kinds::PartitionsChanged& e) { see_change(node, e); },
        [&](const trace::kinds::ReadingResumed& e) {
            const GroupRecord& group = groups.at(e.group);
            const Offset start =
                std::max(Offset(0), Offset(conditions_.partition(partition_text(e)).log_start));
            report("resume-rule",
                   e.group,
                   resume_rule(group, group.applications.at(node), e, start));
        },
        [&](const trace::kinds::RecordProcessed& e) {
            report("at-most-once", e.group, at_most_once(groups.at(e.group), e));
        });
}

void GroupChecks::see_change(NodeId node, const trace::kinds::PartitionsChanged& change) const {
    const bool is_active = change.change == "assigned";
    if (!is_active && change.change != "standby") return;
    const GroupRecord& group = conditions_.group_history().groups().at(change.group);
    for (const std::string& name : trace::split_partitions(change.partitions)) {
        const auto second = is_active ? single_owner(group, change.member, name) : std::nullopt;
        report("single-owner", change.group, second);
        if (!group.is_streams) continue;
        report("one-active-task", change.group, second);
        report("one-copy-per-process",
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

void GroupChecks::conclude() const {
    for (const auto& [id, group] : conditions_.group_history().groups()) {
        report("offsets-survive-failover", id, offsets_survive_failover(group));
        report("groups-converge", id, missing_of(id, group));
        report("tasks-assigned", id, tasks_assigned(id, group));
        report("at-least-once", id, at_least_once(group));
    }
}

}  // namespace glasslog::sim
