#include "core/coordinator/group/machine/tasks.hpp"

#include "core/coordinator/group/machine/group.hpp"

#include <algorithm>
#include <iterator>

namespace glasslog::coordinator {
namespace {

class StickyAssignor {
public:
    StickyAssignor(std::span<const TaskOwner> members, const TaskDemand& demand)
        : members_(members), demand_(demand), targets_(members.size()) {
        for (std::size_t member = 0; member < members.size(); ++member) {
            ++processes_[members[member].process].member_count;
            for (const Task& task : members[member].previous.active)
                former_owners_[task].push_back(member);
        }
        for (std::size_t member = 0; member < members.size(); ++member) {
            process_of_.push_back(&processes_.at(members[member].process));
            for (const Task& task : members[member].previous.standby)
                former_owners_[task].push_back(member);
        }
        for (std::size_t member = 0; member < members.size(); ++member) {
            for (const Task& task : members[member].with_state)
                former_owners_[task].push_back(member);
        }
    }

    std::vector<RoleTasks> assign() {
        if (members_.empty()) return {};
        const std::int64_t copies =
            std::min<std::int64_t>(demand_.standby_count, std::ssize(processes_) - 1);
        place(demand_.all, &RoleTasks::active);
        for (std::int64_t copy = 0; copy < copies; ++copy)
            place(demand_.stateful, &RoleTasks::standby);
        return std::move(targets_);
    }

private:
    using Role = Tasks RoleTasks::*;

    struct Process {
        std::size_t member_count = 0;
        Tasks tasks;
    };

    std::size_t load(std::size_t member) const {
        return targets_[member].active.size() + targets_[member].standby.size();
    }

    // Gives each task to a member that had it in this role, or else in any role, up to the average
    // load and then to one more. The remaining tasks go to the least loaded members.
    void place(Tasks left, Role role) {
        total_ += left.size();
        const std::size_t quota = total_ / members_.size();
        std::size_t extra_count = total_ % members_.size();
        for (const bool is_same_role : {true, false}) {
            for (const std::size_t limit : {quota, quota + 1}) {
                std::erase_if(left, [&](const Task& task) {
                    if (limit > quota && extra_count == 0) return false;
                    const auto member = former_owner(task, is_same_role ? role : nullptr, limit);
                    if (member && load(*member) == quota) --extra_count;
                    if (member) give(*member, task, role);
                    return member.has_value();
                });
            }
        }
        for (const Task& task : left)
            give(least_loaded(task), task, role);
    }

    std::optional<std::size_t> former_owner(const Task& task,
                                            Role role,
                                            std::size_t load_max) const {
        const auto found = former_owners_.find(task);
        if (found == former_owners_.end()) return std::nullopt;
        for (const std::size_t member : found->second) {
            const bool had_it = role == nullptr || (members_[member].previous.*role).contains(task);
            if (had_it && load(member) < load_max && !process_of_[member]->tasks.contains(task))
                return member;
        }
        return std::nullopt;
    }

    // Among equally loaded members, prefers one whose process has the state of the task, and then
    // the process with the lowest load per member. Some process must still lack the task.
    std::size_t least_loaded(const Task& task) const {
        std::set<std::string_view> with_state;
        if (const auto found = former_owners_.find(task); found != former_owners_.end()) {
            for (const std::size_t member : found->second)
                with_state.insert(members_[member].process);
        }
        std::optional<std::tuple<std::size_t, bool, std::size_t, std::size_t>> best;
        for (std::size_t member = 0; member < members_.size(); ++member) {
            const Process& process = *process_of_[member];
            if ((best && load(member) > std::get<0>(*best)) || process.tasks.contains(task))
                continue;
            const std::tuple rank{load(member),
                                  !with_state.contains(members_[member].process),
                                  1024 * process.tasks.size() / process.member_count,
                                  member};
            if (!best || rank < *best) best = rank;
        }
        return std::get<3>(*best);
    }

    void give(std::size_t member, const Task& task, Role role) {
        (targets_[member].*role).insert(task);
        process_of_[member]->tasks.insert(task);
    }

    std::span<const TaskOwner> members_;
    const TaskDemand& demand_;
    std::vector<RoleTasks> targets_;
    std::map<std::string, Process> processes_;
    std::vector<Process*> process_of_;                        // by member
    std::map<Task, std::vector<std::size_t>> former_owners_;  // the active one first
    std::size_t total_ = 0;                                   // counts the tasks placed so far
};

Tasks without(const Tasks& some, const Tasks& others) {
    Tasks rest;
    std::ranges::set_difference(some, others, std::inserter(rest, rest.end()));
    return rest;
}

// A heartbeat without lists means that nothing has changed, so it confirms no revocation. If it
// counted as empty lists, the tasks would move while the member still runs them.
// check_task_release() asserts it.
bool may_still_run(const std::optional<RoleTasks>& reported, const RoleTasks& tasks) {
    if (!reported) return tasks != RoleTasks();
    return without(tasks.active, reported->active) != tasks.active ||
           without(tasks.standby, reported->standby) != tasks.standby;
}

RoleTasks revoking_tasks(const StreamsAssignment& assignment) {
    return {from_task_list(assignment.active_tasks_pending_revocation),
            from_task_list(assignment.standby_tasks_pending_revocation)};
}

void add_epochs(const std::map<Task, std::int32_t>& known,
                std::int32_t otherwise,
                std::vector<StreamsAssignment::Tasks>& entries) {
    for (auto& entry : entries) {
        entry.assignment_epochs = std::vector<std::int32_t>();
        for (const PartitionIndex index : entry.partitions) {
            const auto found = known.find({entry.subtopology_id, index});
            entry.assignment_epochs->push_back(found == known.end() ? otherwise : found->second);
        }
    }
}

}  // namespace

std::vector<RoleTasks> assign_sticky(std::span<const TaskOwner> members, const TaskDemand& demand) {
    return StickyAssignor(members, demand).assign();
}

RoleTasks owned_tasks(const StreamsAssignment& assignment) {
    RoleTasks owned = tasks_in(assignment);
    RoleTasks revoking = revoking_tasks(assignment);
    owned.active.merge(revoking.active);
    owned.standby.merge(revoking.standby);
    return owned;
}

std::map<Task, std::int32_t> active_epochs(const StreamsAssignment& assignment) {
    std::map<Task, std::int32_t> epochs;
    for (const auto* list :
         {&assignment.active_tasks, &assignment.active_tasks_pending_revocation}) {
        for (const auto& entry : *list) {
            auto own = entry.assignment_epochs.value_or(std::vector<std::int32_t>());
            own.resize(entry.partitions.size(), assignment.member_epoch);
            for (std::size_t i = 0; i < own.size(); ++i)
                epochs[{entry.subtopology_id, entry.partitions[i]}] = own[i];
        }
    }
    return epochs;
}

std::optional<StreamsAssignment> reconcile_tasks(const StreamsAssignment& current,
                                                 const TaskTarget& target,
                                                 const std::optional<RoleTasks>& reported,
                                                 const TakenTasks& taken) {
    // The member may still be flushing the state of a task that it was asked to revoke. A new owner
    // that started now would restore from a changelog that is still growing. check_task_release()
    // asserts it.
    if (may_still_run(reported, revoking_tasks(current))) return std::nullopt;
    const RoleTasks assigned = tasks_in(current);
    const RoleTasks revoking{without(assigned.active, target.tasks.active),
                             without(assigned.standby, target.tasks.standby)};
    RoleTasks kept{without(assigned.active, revoking.active),
                   without(assigned.standby, revoking.standby)};
    StreamsAssignment next{current.member_epoch, current.member_epoch, streams_member_revoking};
    if (may_still_run(reported, revoking)) {
        to_task_list(revoking.active, next.active_tasks_pending_revocation);
        to_task_list(revoking.standby, next.standby_tasks_pending_revocation);
    } else {
        // Suppose that a task moves from A to B, and B's heartbeat comes first. B must wait until A
        // has let go, and also until no member of B's process has a standby copy of the task open.
        // check_task_handover() asserts it.
        kept.active.merge(without(without(target.tasks.active, taken.active), taken.in_process));
        kept.standby.merge(without(target.tasks.standby, taken.in_process));
        next.member_epoch = target.epoch;
        next.state = kept == target.tasks ? streams_member_stable : streams_member_waiting;
        if (next.member_epoch == current.member_epoch)
            next.previous_member_epoch = current.previous_member_epoch;
    }
    put_tasks(kept, next);
    const auto epochs = active_epochs(current);
    add_epochs(epochs, next.member_epoch, next.active_tasks);
    add_epochs(epochs, next.member_epoch, next.active_tasks_pending_revocation);
    if (next == current) return std::nullopt;
    return next;
}

}  // namespace glasslog::coordinator
