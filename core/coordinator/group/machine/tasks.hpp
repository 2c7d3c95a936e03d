#pragma once

// The tasks of a streams group: one for each partition of a subtopology. One member runs a task
// (active), and members in other processes keep copies of its state (standby). Source: KIP-1071.

#include "core/coordinator/group/machine/stored_group.hpp"

#include <set>
#include <span>

namespace glasslog::coordinator {

struct Task {
    std::string subtopology;
    PartitionIndex index;

    friend auto operator<=>(const Task&, const Task&) = default;
};

using Tasks = std::set<Task>;

struct RoleTasks {
    Tasks active;
    Tasks standby;

    friend bool operator==(const RoleTasks&, const RoleTasks&) = default;
};

// A member as the input of the assignor. `previous` is its last target. `with_state` has the tasks
// whose state it has reported to be on its disk.
struct TaskOwner {
    std::string process;
    RoleTasks previous;
    Tasks with_state = {};
};

// `stateful` has those tasks of `all` that have a changelog.
struct TaskDemand {
    Tasks all;
    Tasks stateful;
    std::int64_t standby_count = 0;
};

// The assignor `sticky`. Returns the target of each member, in order. The numbers of active tasks
// differ by at most one. A task stays with its member if that allows, or else goes to a process
// that has its state. No process gets two copies of a task, so there may be fewer standby tasks.
std::vector<RoleTasks> assign_sticky(std::span<const TaskOwner> members, const TaskDemand& demand);

// The tasks that a member has, with those that it must still revoke.
RoleTasks owned_tasks(const StreamsAssignment& assignment);

// What a member cannot get yet, because it or another member still has it.
struct TakenTasks {
    Tasks active;      // by any member
    Tasks in_process;  // in either role, by a member of the same process
};

struct TaskTarget {
    std::int32_t epoch = 0;
    RoleTasks tasks;
};

// Returns the next assignment of a member, or nullopt if it stays as it is. `reported` has the
// tasks in its request, and is nullopt if they have not changed.
std::optional<StreamsAssignment> reconcile_tasks(const StreamsAssignment& current,
                                                 const TaskTarget& target,
                                                 const std::optional<RoleTasks>& reported,
                                                 const TakenTasks& taken);

// These two convert from and to the lists in messages, whose elements have `subtopology_id` and
// `partitions`.
template <typename Entry>
Tasks from_task_list(const std::vector<Entry>& entries) {
    Tasks all;
    for (const Entry& entry : entries) {
        for (const PartitionIndex index : entry.partitions)
            all.insert({entry.subtopology_id, index});
    }
    return all;
}

template <typename Entry>
void to_task_list(const Tasks& all, std::vector<Entry>& entries) {
    for (const Task& task : all) {
        if (entries.empty() || entries.back().subtopology_id != task.subtopology)
            entries.emplace_back().subtopology_id = task.subtopology;
        entries.back().partitions.push_back(task.index);
    }
}

// Returns the tasks of a message that has `active_tasks` and `standby_tasks`.
template <typename Message>
RoleTasks tasks_in(const Message& message) {
    return {from_task_list(message.active_tasks), from_task_list(message.standby_tasks)};
}

template <typename Message>
void put_tasks(const RoleTasks& tasks, Message& message) {
    to_task_list(tasks.active, message.active_tasks);
    to_task_list(tasks.standby, message.standby_tasks);
}

// Returns the member epoch in which each active task was assigned, including those being revoked.
std::map<Task, std::int32_t> active_epochs(const StreamsAssignment& assignment);

}  // namespace glasslog::coordinator
