// The epochs of a streams group are those of a consumer group (consumer_group.cpp), with tasks in
// place of partitions. A member skips the states in which it has nothing to wait for:
//
//           its target               it confirms;           the previous
//           loses tasks              its epoch rises        owners let go
//   stable ─────────────> revoking ────────────> waiting ──────────────> stable
//
// A task must never be active in two members, which would both write its changelog and its output.
// Nor may a process have two copies of a task, because they would share one directory for its
// state. These rules prevent it:
// - A member owns a task until it reports that it has let go, or leaves, or is expelled
//   (reconcile_tasks, check_task_release, on_streams_timer).
// - A member gains only tasks that are not taken, in the group or in its process (taken_tasks,
//   check_task_handover).
// - No member brings its tasks into a process that has other members (succeed_static_member).
// - All members have the same topology (admit_to_streams_group).
//
// Source: KIP-1071.

#include "core/config/settings/streams_groups.hpp"
#include "core/coordinator/group/machine/step.hpp"

#include <algorithm>

namespace glasslog::coordinator {
namespace {

using DescribedStreams = protocol::StreamsGroupDescribeResponse;

const Topology& stored_topology(const Group& group) {
    static const Topology absent;
    return group.stored.streams.topics ? *group.stored.streams.topics : absent;
}

std::int64_t standby_count_of(const Step& step) {
    return step.settings().number(settings::group_streams_num_standby_replicas,
                                  step.options.streams.standby_count);
}

// Returns what the next record of the group would contain, apart from its epoch.
StreamsEpoch streams_inputs(const Step& step) {
    const Topology& topology = stored_topology(step.group);
    return {.metadata_hash = metadata_hash(topology_topics(topology), step.context.image),
            .validated_topology_epoch = step.group.streams.topology.problem ? -1 : topology.epoch,
            .last_assignment_configs = {
                {{"num.standby.replicas", std::to_string(standby_count_of(step))}}}};
}

// Returns false if no topic has changed since the last call.
bool resolve_topology(Step& step) {
    if (std::exchange(step.group.topics_version, step.context.topics_version) ==
        step.context.topics_version)
        return false;
    step.group.streams.topology = resolve(stored_topology(step.group), step.context.image);
    step.group.streams.endpoints_epoch.reset();
    return true;
}

void notice_streams_changes(Step& step) {
    const StreamsEpoch& stored = *step.group.stored.streams.epoch;
    const bool may_have_new_topics = resolve_topology(step);
    const std::vector<protocol::StreamsKeyValue> configs{
        {"num.standby.replicas", std::to_string(standby_count_of(step))}};
    if (stored.last_assignment_configs != configs)
        return begin_streams_epoch(step, "the number of standby tasks has changed");
    if (may_have_new_topics && stored.metadata_hash != streams_inputs(step).metadata_hash)
        begin_streams_epoch(step, "a topic of the topology has changed");
}

TaskDemand demand_of(const Step& step) {
    TaskDemand demand{.standby_count = standby_count_of(step)};
    const ResolvedTopology& resolved = step.group.streams.topology;
    if (resolved.problem) return demand;
    for (const auto& subtopology : stored_topology(step.group).subtopologies) {
        for (std::int32_t index = 0; index < resolved.task_counts.at(subtopology.subtopology_id);
             ++index) {
            const Task task{subtopology.subtopology_id, PartitionIndex(index)};
            demand.all.insert(task);
            if (!subtopology.state_changelog_topics.empty()) demand.stateful.insert(task);
        }
    }
    return demand;
}

void compute_streams_target(Step& step) {
    const StreamsTables& tables = step.group.stored.streams;
    std::vector<TaskOwner> owners;
    for (const auto& [id, member] : tables.members) {
        owners.push_back({member.process_id, tasks_in(row_or_empty(tables.targets, id))});
        for (const auto& one : row_or_empty(step.group.streams.task_offsets, id).positions)
            owners.back().with_state.insert({one.subtopology_id, one.partition});
    }
    const std::vector<RoleTasks> targets = assign_sticky(owners, demand_of(step));
    std::size_t next = 0;
    for (const auto& [id, member] : tables.members) {
        StreamsTarget target;
        put_tasks(targets[next++], target);
        if (!tables.targets.contains(id) || tables.targets.at(id) != target)
            step.write(MemberRow<StreamsTarget>{id, std::move(target)});
    }
    step.write(
        Single<StreamsTargetEpoch>{{{tables.epoch->epoch, step.context.wall.milliseconds()}}});
    step.group.assigned_at = step.context.now;
}

TakenTasks taken_tasks(const Step& step, const std::string& id) {
    const StreamsTables& tables = step.group.stored.streams;
    TakenTasks taken;
    const std::string& process = tables.members.at(id).process_id;
    for (const auto& [other, assignment] : tables.assignments) {
        RoleTasks owned = owned_tasks(assignment);
        taken.active.insert(owned.active.begin(), owned.active.end());
        if (row_or_empty(tables.members, other).process_id != process) continue;
        taken.in_process.merge(owned.active);
        taken.in_process.merge(owned.standby);
    }
    // This planted mistake makes every active task seem free.
    if (step.options.rules.streams == StreamsMistake::task_unrevoked) taken.active.clear();
    return taken;
}

// Asserts that a member gains no task in `taken`. The invariants `single-owner` and
// `one-copy-per-process` check the result without relying on taken_tasks().
void check_task_handover(const RoleTasks& before, const RoleTasks& after, const TakenTasks& taken) {
    for (const Task& task : after.active) {
        if (before.active.contains(task)) continue;
        CHECK(!taken.active.contains(task));
        CHECK(!taken.in_process.contains(task));
    }
    for (const Task& task : after.standby)
        CHECK(before.standby.contains(task) || !taken.in_process.contains(task));
}

// Asserts that a member loses only tasks that it has reported as given up.
void check_task_release(const RoleTasks& before,
                        const RoleTasks& after,
                        const std::optional<RoleTasks>& reported) {
    for (const auto role : {&RoleTasks::active, &RoleTasks::standby}) {
        for (const Task& task : before.*role)
            CHECK((after.*role).contains(task) ||
                  (reported && !((*reported).*role).contains(task)));
    }
}

// In the trace, a member has the partitions that its tasks read.
void report_streams_assignment(Step& step, const std::string& id) {
    const StreamsAssignment& current = row_or_empty(step.group.stored.streams.assignments, id);
    const auto& subtopologies = stored_topology(step.group).subtopologies;
    trace::PartitionList tasks;
    const auto add = [&](const auto& entry, std::string_view suffix) {
        const auto own = std::ranges::find(subtopologies,
                                           entry.subtopology_id,
                                           &Topology::Subtopology::subtopology_id);
        const auto inputs =
            own == subtopologies.end() ? std::vector<std::string>() : inputs_of(*own);
        for (const PartitionIndex index : entry.partitions) {
            if (!inputs.empty()) tasks.add(fmt::format("{}-{}{}", inputs[0], index, suffix));
        }
    };
    for (const auto& entry : current.active_tasks)
        add(entry, "");
    for (const auto& entry : current.standby_tasks)
        add(entry, trace::standby_suffix);
    step.emit(trace::kinds::MemberAssigned{step.id(), id, current.member_epoch, std::move(tasks)});
}

// Heartbeats extend the session, but not the time to revoke. A member whose stream thread hangs can
// go on sending them, and would keep its tasks from their next owner forever. The invariant
// `revocation-ends` checks that the timer runs, and the test `ExpelsAMemberThatKeepsItsTasks` that
// it fires.
void start_streams_timers(Step& step, const std::string& id) {
    const StreamsTables& tables = step.group.stored.streams;
    step.set_timer({TimerKind::session, id},
                   step.settings().time(settings::group_streams_session_timeout,
                                        step.options.streams.session_timeout));
    if (row_or_empty(tables.assignments, id).state != streams_member_revoking)
        return step.group.timers.cancel({TimerKind::rebalance, id});
    const std::int32_t ms = std::max(tables.members.at(id).rebalance_timeout_ms, 100);
    step.group.timers.set_if_absent({TimerKind::rebalance, id},
                                    step.context.now + Duration::milliseconds(ms));
}

DescribedStreams::Topology described_topology(const Group& group) {
    const Topology& topology = stored_topology(group);
    const auto& sizes = group.streams.topology.internal_sizes;
    const auto described = [&sizes](const std::vector<Topology::Topic>& topics) {
        std::vector<protocol::StreamsTopic> all;
        for (const auto& [name, partitions, replication_factor, configs] : topics)
            all.push_back({name,
                           sizes.contains(name) ? sizes.at(name) : partitions,
                           replication_factor,
                           configs});
        return all;
    };
    std::vector<DescribedStreams::Subtopology> all;
    for (const auto& one : topology.subtopologies)
        all.push_back({one.subtopology_id,
                       one.source_topics,
                       one.repartition_sink_topics,
                       described(one.state_changelog_topics),
                       described(one.repartition_source_topics)});
    return {topology.epoch, std::move(all)};
}

void delete_streams_member(Step& step, const std::string& id, const std::string& reason) {
    step.write(MemberRow<StreamsAssignment>{id});
    step.write(MemberRow<StreamsTarget>{id});
    step.write(MemberRow<StreamsMember>{id});
    step.group.timers.cancel({TimerKind::session, id});
    step.group.timers.cancel({TimerKind::rebalance, id});
    drop_task_offsets(step, id);
    step.emit(trace::kinds::MemberRemoved{step.id(), id, reason});
}

}  // namespace

void begin_streams_epoch(Step& step, std::string reason) {
    step.reason = std::move(reason);
    step.group.streams.endpoints_epoch.reset();
    resolve_topology(step);
    StreamsEpoch next = streams_inputs(step);
    next.epoch = next_epoch(step.group.stored.streams.epoch.value_or(StreamsEpoch{1}).epoch);
    step.write(Single<StreamsEpoch>{std::move(next)});
}

void advance_streams_member(Step& step,
                            const std::string& id,
                            const std::optional<RoleTasks>& reported) {
    const StreamsTables& tables = step.group.stored.streams;
    notice_streams_changes(step);
    const Duration interval = step.settings().time(settings::group_streams_assignment_interval,
                                                   step.options.streams.assignment_interval);
    if (tables.epoch->epoch != tables.assignment_epoch() &&
        step.context.now >= step.group.streams.assign_at &&
        may_assign(step, tables.members.size(), interval))
        compute_streams_target(step);
    const StreamsAssignment& current = row_or_empty(tables.assignments, id);
    if (current.state != streams_member_stable ||
        current.member_epoch != tables.assignment_epoch()) {
        const TaskTarget target{tables.assignment_epoch(),
                                tasks_in(row_or_empty(tables.targets, id))};
        const TakenTasks taken = taken_tasks(step, id);
        if (auto next = reconcile_tasks(current, target, reported, taken)) {
            check_task_release(owned_tasks(current), owned_tasks(*next), reported);
            check_task_handover(tasks_in(current), tasks_in(*next), taken);
            step.group.timers.cancel({TimerKind::rebalance, id});
            step.group.streams.endpoints_epoch.reset();
            step.write(MemberRow<StreamsAssignment>{id, std::move(next)});
            report_streams_assignment(step, id);
        }
    }
    start_streams_timers(step, id);
}

void replace_streams_member(Step& step, const std::string& old, MemberRow<StreamsMember> next) {
    const StreamsTables& tables = step.group.stored.streams;
    const std::string id = next.key;
    StreamsTarget target = row_or_empty(tables.targets, old);
    StreamsAssignment current = row_or_empty(tables.assignments, old);
    CHECK(current.member_epoch == restarts);
    CHECK(id == old || !tables.members.contains(id));
    current.member_epoch = current.previous_member_epoch = 0;
    delete_streams_member(step, old, "its instance has joined again");
    step.emit(trace::kinds::MemberJoined{step.id(), id, step.client.id});
    step.write(std::move(next));
    step.write(MemberRow<StreamsTarget>{id, std::move(target)});
    step.write(MemberRow<StreamsAssignment>{id, std::move(current)});
}

void remove_streams_member(Step& step, const std::string& id, const std::string& reason) {
    delete_streams_member(step, id, reason);
    begin_streams_epoch(step, "a member has left");
    if (step.group.has_members()) return;
    step.group.streams.shutdown_by.reset();
    compute_streams_target(step);  // its time is the start of the retention of offsets
}

void delete_streams_records(Step& step) {
    CHECK(step.group.stored.streams.members.empty());
    step.write(Single<StreamsTargetEpoch>{});
    step.write(Single<Topology>{});
    step.write(Single<StreamsEpoch>{});
    step.group.streams = {};
    step.group.topics_version.reset();
    step.group.changed_at = step.context.wall;
}

void resume_streams_group(Step& step) {
    // After a roll-back, some task offsets may belong to members that have not joined.
    for (const auto& offsets = step.group.streams.task_offsets; !offsets.empty();)
        drop_task_offsets(step, std::string(offsets.begin()->first));
    clear_classic_group(step);
    step.group.topics_version.reset();
    resolve_topology(step);
    step.group.topics_version.reset();  // the next heartbeat compares the topics with the record
    // A member that died during the fail-over sends no heartbeat. Without a timer from the start,
    // it would keep its tasks forever. `sessions_not_resumed` is that planted mistake. The
    // invariant `session-ends` checks it.
    if (step.options.rules.streams == StreamsMistake::sessions_not_resumed) return;
    for (const auto& [id, member] : step.group.stored.streams.members)
        start_streams_timers(step, id);
}

// The tasks of an expelled member are free at once, although it may only be paused. Its rows are
// deleted in the same step, so check_identity() refuses the offsets with which it would overwrite
// those of its successor. store_offsets() asserts it for plain commits.
void on_streams_timer(Step& step, const TimerKey& timer) {
    if (!step.group.stored.streams.members.contains(timer.member)) return;
    remove_streams_member(step,
                          timer.member,
                          timer.kind == TimerKind::session
                              ? "its session has timed out"
                              : "it did not revoke its tasks within the rebalance timeout");
}

void report_streams_members(Step& step) {
    for (const auto& [id, member] : step.group.stored.streams.members) {
        step.emit(trace::kinds::MemberJoined{step.id(), id, member.client_id});
        report_streams_assignment(step, id);
    }
}

// True if the member has had the task of this partition since `epoch` or earlier. Suppose that A's
// commit of 10 is delayed, the task moves to B, B commits 50, and the task returns to A. The late
// commit would set the group back, and is refused because A got the task in a later epoch. The
// property `committed-no-regress` checks the case in which it has not returned.
bool has_task_since(const Group& group,
                    const std::string& id,
                    const TopicPartition& partition,
                    std::int32_t epoch) {
    const StreamsAssignment& current = row_or_empty(group.stored.streams.assignments, id);
    const auto& subtopologies = stored_topology(group).subtopologies;
    const auto reader = std::ranges::find_if(subtopologies, [&](const auto& one) {
        return std::ranges::count(inputs_of(one), partition.topic) > 0;
    });
    if (reader == subtopologies.end()) return false;
    const auto epochs = active_epochs(current);
    const auto found = epochs.find({reader->subtopology_id, partition.index});
    return found != epochs.end() && found->second <= epoch;
}

Status handle(Step& step, const DescribeStreamsGroup& request) {
    if (step.id().empty()) return fail(WireError::invalid_group_id);
    TRY(check_type(step, GroupType::streams));
    const StreamsTables& tables = step.group.stored.streams;
    DescribedStreams::Group response{.group_id = step.id(),
                                     .group_state = std::string(step.group.summary().state),
                                     .group_epoch = tables.epoch->epoch,
                                     .assignment_epoch = tables.assignment_epoch(),
                                     .topology = described_topology(step.group),
                                     .assignor_name = "sticky"};
    if (request.includes_description) add_description(step.group, response);
    for (const auto& [id, member] : tables.members) {
        const StreamsAssignment& current = row_or_empty(tables.assignments, id);
        const TaskOffsets& offsets = row_or_empty(step.group.streams.task_offsets, id);
        response.members.push_back({id,
                                    current.member_epoch,
                                    member.instance_id,
                                    member.rack_id,
                                    member.client_id,
                                    member.client_host,
                                    member.topology_epoch,
                                    member.process_id,
                                    member.user_endpoint,
                                    member.client_tags,
                                    offsets.positions,
                                    offsets.ends});
        put_tasks(tasks_in(current), response.members.back().assignment);
        put_tasks(tasks_in(row_or_empty(tables.targets, id)),
                  response.members.back().target_assignment);
    }
    step.reply(std::move(response));
    return {};
}

}  // namespace glasslog::coordinator
