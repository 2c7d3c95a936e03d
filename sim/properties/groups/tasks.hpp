#pragma once

// The theorems about the tasks of a streams group. "one-active-task" is "single-owner" for the
// partitions that active tasks read.
//
// "one-copy-per-process": the current members of a process have a task at most once, active or
// standby, because they share its directory. An expelled member is exempt.
//
// "tasks-assigned": some time after all faults are healed, the internal topics have as many
// partitions as the source, and each task has one active owner. A stateful one also has as many
// standby copies as the setting and the number of processes allow. Source: KIP-1071.

#include "core/trace/kinds/group.hpp"
#include "sim/history/group_record.hpp"

#include <optional>

namespace glasslog::sim {

// Called before the application on `node` receives the task. Its standby tasks are
// reported together, so a task that it keeps in this role is no second copy.
inline std::optional<std::string> one_copy_per_process(
    const GroupRecord& group,
    NodeId node,
    const trace::kinds::PartitionsChanged& change,
    const std::string& task) {
    const CoordinatorView& view = group.newest();
    const ApplicationView& own = group.applications.at(node);
    if (!view.members.contains(change.member)) return std::nullopt;
    if (change.change == "standby" && own.standby.contains(task)) return std::nullopt;
    for (const auto& [id, other] : group.applications) {
        if (other.process != own.process || !view.members.contains(other.member)) continue;
        if (!other.owned.contains(task) && !other.standby.contains(task)) continue;
        return fmt::format("{} receives {}, which {} of the same process has",
                           own.name,
                           task,
                           other.name);
    }
    return std::nullopt;
}

// Returns what is still missing of a task. copies_max: with the active one.
inline std::optional<std::string> task_assigned(const GroupRecord& group,
                                                const std::string& task,
                                                std::int64_t copies_max) {
    std::set<std::string> processes;
    std::int64_t active = 0;
    std::int64_t standby = 0;
    for (const auto& [node, application] : group.applications) {
        if (application.is_running) processes.insert(application.process);
        active += application.owned.contains(task) ? 1 : 0;
        standby += application.standby.contains(task) ? 1 : 0;
    }
    const std::int64_t copies = std::min<std::int64_t>(copies_max, std::ssize(processes));
    if (active == 1 && standby == copies - 1) return std::nullopt;
    return fmt::format("{} has {} active and {} standby tasks", task, active, standby);
}

// The same for a whole group. It holds for other groups, and without a running member.
inline std::optional<std::string> tasks_assigned(const std::string& id, const GroupRecord& group) {
    const auto runs = [](const auto& entry) { return entry.second.is_running; };
    if (!group.is_streams || std::ranges::none_of(group.applications, runs)) return std::nullopt;
    std::size_t source_count = 0;
    for (const auto& [name, partition] : group.partitions) {
        if (partition.topic.empty()) continue;
        const bool is_stateful = partition.topic == repartition_topic(id);
        if (!is_stateful) ++source_count;
        if (auto missing = task_assigned(group, name, is_stateful ? 1 + group.standby_count : 1))
            return missing;
    }
    if (group.internal_partitions.size() == 2 * source_count) return std::nullopt;
    return fmt::format("the internal topics have {} partitions instead of {}",
                       group.internal_partitions.size(),
                       2 * source_count);
}

}  // namespace glasslog::sim
