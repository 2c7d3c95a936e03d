// The rebalance of a classic group. In the join phase the coordinator collects a JoinGroup of every
// member, and answers all with the next generation. In the sync phase the leader sends the
// assignment, which the coordinator stores and distributes.
//
//          a member joins             all have joined                the leader syncs
//   empty ───────────────> preparing ─────────────────> completing ─────────────────> stable
//     ^──── nobody is left ───┘ ^                           │                           │
//                               └───────────────────────────┴───────────────────────────┘
//                                      a member joins, leaves, changes or times out
//
// Members of two generations must never work on the same partition. These rules prevent it:
// - The join phase is a barrier, which a member enters only when it is ready to hand over its
//   partitions (continue_rebalance).
// - A member that misses the barrier keeps its old generation, with which it cannot sync, send
//   heartbeats or commit (check_generation, check_committer).
// - An assignment is stored before any member receives it (complete_sync).

#include "core/coordinator/group/machine/step.hpp"
#include "core/coordinator/group/machine/subscriptions.hpp"

#include <algorithm>

namespace glasslog::coordinator {
namespace {

void enter(Step& step, ClassicState state) {
    step.group.classic.state = state;
    step.group.changed_at = step.context.wall;
    step.report_state();
}

void wait_initially(Step& step) {
    InitialDelay& delay = *step.group.classic.initial_delay;
    delay.has_grown = false;
    step.set_timer(
        {TimerKind::join},
        std::min(step.options.classic.initial_rebalance_delay, delay.limit - step.context.now));
}

// Members that wait for an assignment get an error, which makes them join again. That assignment
// will never come, because the leader's SyncGroup is refused in the join phase. Without an answer
// they would hold up the rebalance, and could be expelled as absent. complete_join_phase() asserts
// that none still waits.
void begin_join_phase(Step& step) {
    ClassicGroup& group = step.group.classic;
    for (const auto& [id, token] : std::exchange(group.syncing, {})) {
        step.reply_to(token, Failure{WireError::rebalance_in_progress});
        renew_classic_session(step, id);
    }
    group.unsynced.clear();
    step.group.timers.cancel({TimerKind::sync});
    const bool is_first = group.state == ClassicState::empty;
    if (is_first && step.options.classic.initial_rebalance_delay > Duration()) {
        group.initial_delay = InitialDelay{step.context.now + group.rebalance_timeout()};
        wait_initially(step);
    } else {
        // The first generation does not wait for pending members (KAFKA-7909).
        step.set_timer({TimerKind::join}, is_first ? Duration() : group.rebalance_timeout());
    }
    enter(step, ClassicState::preparing_rebalance);
}

// Static members stay until their sessions expire, because they may be restarting. Any other member
// that has missed the barrier is expelled, or it could block the group forever. An absent member
// may still be reading, but cannot commit with its old generation (check_committer). The property
// `commit-fenced` checks it.
void remove_absent_members(Step& step) {
    const ClassicGroup& group = step.group.classic;
    std::vector<std::string> absent;
    for (const auto& [id, member] : group.members) {
        if (!member.instance_id && !group.joining.contains(id)) absent.push_back(id);
    }
    for (const std::string& id : absent)
        remove_classic_member(step, id, "it did not rejoin within the rebalance timeout");
}

void complete_join_phase(Step& step) {
    ClassicGroup& group = step.group.classic;
    CHECK(group.state == ClassicState::preparing_rebalance);
    CHECK(group.syncing.empty());
    group.initial_delay.reset();
    remove_absent_members(step);
    if (group.joining.empty() && !group.members.empty()) {  // nobody can be the leader
        return step.set_timer({TimerKind::join},
                              std::max(group.rebalance_timeout(), Duration::seconds(1)));
    }
    step.group.timers.cancel({TimerKind::join});
    // The new generation fences all that was sent under the old assignment. Suppose that A's commit
    // of 10 is delayed, its partition moves to B now, and B commits 50. A is still a member, so
    // only the generation keeps its commit from setting the group back. The property
    // `committed-no-regress` checks it.
    //
    // The generation is stored only with its assignment (complete_sync). A fail-over before that
    // returns to the previous one, which is safe because no partition has changed hands yet.
    group.generation = next_epoch(group.generation);
    group.protocol_name = group.elect_protocol();
    if (group.members.empty()) {
        enter(step, ClassicState::empty);
        return store_generation(step);
    }
    // The leader must be a member that receives this response, or nobody would assign. A static
    // leader that is absent is still a member, so it is replaced too. The end of this function
    // asserts it.
    if (!group.joining.contains(group.leader)) group.leader = group.joining.begin()->first;
    enter(step, ClassicState::completing_rebalance);
    for (const auto& [id, token] : std::exchange(group.joining, {})) {
        step.reply_to(token, join_response(group, id));
        group.members.at(id).is_new = false;
        group.unsynced.insert(id);
        renew_classic_session(step, id);
    }
    CHECK(group.unsynced.contains(group.leader));
    step.set_timer({TimerKind::sync}, group.rebalance_timeout());
}

void on_session_timeout(Step& step, const std::string& id) {
    ClassicGroup& group = step.group.classic;
    if (group.remove_pending(id)) return continue_rebalance(step);
    const auto member = group.members.find(id);
    if (member == group.members.end()) return;
    // A member sends no heartbeats while it waits for a response, so it is not expelled for that.
    // A new one may have gone, but it outlasts the initial delay, or no group could ever form.
    const bool waits = group.joining.contains(id) || group.syncing.contains(id);
    if (waits && (!member->second.is_new || group.initial_delay))
        return renew_classic_session(step, id);
    remove_classic_member(step, id, "its session has timed out");
    rebalance(step, "the session of a member has timed out");
}

void on_join_timeout(Step& step) {
    const ClassicGroup& group = step.group.classic;
    if (group.state != ClassicState::preparing_rebalance) return;
    const auto& delay = group.initial_delay;
    if (delay && delay->has_grown && step.context.now < delay->limit) return wait_initially(step);
    complete_join_phase(step);
}

// A leader that sends heartbeats but no assignment would otherwise block its group forever. The
// invariant `rebalance-ends` checks that this timer runs.
void on_sync_timeout(Step& step) {
    const std::set<std::string> late = std::exchange(step.group.classic.unsynced, {});
    for (const std::string& id : late)
        remove_classic_member(step, id, "it did not send SyncGroup within the rebalance timeout");
    if (!late.empty()) rebalance(step, "a member did not send SyncGroup");
}

}  // namespace

void rebalance(Step& step, std::string reason) {
    step.reason = std::move(reason);
    if (step.group.classic.state != ClassicState::preparing_rebalance) begin_join_phase(step);
    continue_rebalance(step);
}

// The phase ends early only if everybody has joined. Suppose that B joins while A is processing
// partition 0. If B got that partition before A has committed and joined, both would process the
// same records. A member joins only when it has stopped reading, or, with a cooperative assignor,
// reports what it still owns so that the leader withholds it. The property `single-owner` checks
// it. A pending id owns nothing; waiting for it only saves a second rebalance.
void continue_rebalance(Step& step) {
    const ClassicGroup& group = step.group.classic;
    if (group.state != ClassicState::preparing_rebalance || group.initial_delay) return;
    if (group.joining.size() == group.members.size() && group.pending.empty())
        complete_join_phase(step);
}

// The replies wait for the commit of the record. Otherwise members could work with an assignment
// that the next coordinator does not have. It would resume the previous generation, and accept the
// commits of a member that was expelled since. sync_response() asserts that the record is written.
void complete_sync(Step& step, const protocol::SyncGroupRequest& of_leader) {
    ClassicGroup& group = step.group.classic;
    CHECK(group.state == ClassicState::completing_rebalance);
    CHECK(of_leader.generation_id == group.generation);
    CHECK(of_leader.member_id == group.leader);
    std::map<std::string_view, ByteView> given;
    for (const auto& entry : of_leader.assignments)
        given[entry.member_id] = entry.assignment.view();
    for (auto& [id, member] : group.members) {
        member.assignment = Bytes::copy_of(given[id]);
        report_classic_assignment(step, id);
    }
    enter(step, ClassicState::stable);
    store_generation(step);
    for (const auto& [id, token] : std::exchange(group.syncing, {})) {
        step.reply_to(token, sync_response(step.group, id));
        renew_classic_session(step, id);
    }
}

protocol::JoinGroupResponse join_response(const ClassicGroup& group, const std::string& id) {
    protocol::JoinGroupResponse response{.generation_id = group.generation,
                                         .protocol_type = group.protocol_type,
                                         .protocol_name = group.protocol_name,
                                         .leader = group.leader,
                                         .member_id = id};
    if (id != group.leader) return response;
    for (const auto& [other, member] : group.members) {
        response.members.push_back(
            {other, member.instance_id, member.metadata_for(group.protocol_name)});
    }
    return response;
}

protocol::SyncGroupResponse sync_response(const Group& whole, const std::string& id) {
    // An assignment is given out only when it is final, and in the log.
    const ClassicGroup& group = whole.classic;
    CHECK(group.state == ClassicState::stable);
    CHECK(whole.stored.classic && whole.stored.classic->generation == group.generation);
    return {.protocol_type = group.protocol_type,
            .protocol_name = group.protocol_name,
            .assignment = group.members.at(id).assignment};
}

void renew_classic_session(Step& step, const std::string& id) {
    // A new member may have given up its first JoinGroup, and joined again with another id.
    const ClassicMember& member = step.group.classic.members.at(id);
    step.set_timer({TimerKind::session, id},
                   member.is_new ? step.options.classic.first_join_timeout
                                 : std::max(member.session_timeout, Duration::milliseconds(1)));
}

void fail_waiting(Step& step, const std::string& id, WireError error) {
    for (auto* waiting : {&step.group.classic.joining, &step.group.classic.syncing}) {
        if (const auto request = waiting->extract(id))
            step.reply_to(request.mapped(), Failure{error});
    }
}

void remove_classic_member(Step& step, const std::string& id, const std::string& reason) {
    ClassicGroup& group = step.group.classic;
    fail_waiting(step, id, WireError::unknown_member_id);
    step.group.timers.cancel({TimerKind::session, id});
    group.unsynced.erase(id);
    group.extract(id);
    if (group.leader == id) group.leader.clear();
    step.emit(trace::kinds::MemberRemoved{step.id(), id, reason});
}

void on_classic_timer(Step& step, const TimerKey& timer) {
    if (timer.kind == TimerKind::session) on_session_timeout(step, timer.member);
    if (timer.kind == TimerKind::join) on_join_timeout(step);
    if (timer.kind == TimerKind::sync) on_sync_timeout(step);
}

void store_generation(Step& step) {
    const ClassicGroup& group = step.group.classic;
    // restore_generation() regards whatever it finds as a finished rebalance.
    CHECK(group.state == ClassicState::stable || group.state == ClassicState::empty);
    ClassicGeneration stored{.protocol_type = group.protocol_type,
                             .generation = group.generation,
                             .protocol = group.protocol_name,
                             .current_state_timestamp = step.group.changed_at.milliseconds()};
    if (!group.leader.empty()) stored.leader = group.leader;
    for (const auto& [id, member] : group.members) {
        stored.members.push_back({.member_id = id,
                                  .group_instance_id = member.instance_id,
                                  .client_id = member.client_id,
                                  .client_host = member.client_host,
                                  .rebalance_timeout = int32_milliseconds(member.rebalance_timeout),
                                  .session_timeout = int32_milliseconds(member.session_timeout),
                                  .subscription = member.metadata_for(group.protocol_name),
                                  .assignment = member.assignment});
    }
    step.write(ClassicRecord{std::move(stored)});
}

void restore_generation(Step& step) {
    if (!step.group.stored.classic) return;
    const ClassicGeneration& stored = *step.group.stored.classic;
    ClassicGroup& group = step.group.classic;
    group.state = stored.members.empty() ? ClassicState::empty : ClassicState::stable;
    group.generation = stored.generation;
    group.protocol_type = stored.protocol_type;
    group.protocol_name = stored.protocol;
    group.leader = stored.leader.value_or("");
    step.group.changed_at = WallTime::from_milliseconds(stored.current_state_timestamp);
    for (const auto& member : stored.members) {
        if (group.members.contains(member.member_id)) continue;
        const std::int32_t rebalance_ms =
            member.rebalance_timeout < 0 ? member.session_timeout : member.rebalance_timeout;
        group.insert(member.member_id,
                     {.instance_id = member.group_instance_id,
                      .client_id = member.client_id,
                      .client_host = member.client_host,
                      .session_timeout = Duration::milliseconds(member.session_timeout),
                      .rebalance_timeout = Duration::milliseconds(rebalance_ms),
                      .protocols = {{stored.protocol.value_or(""), member.subscription}},
                      .assignment = member.assignment});
        renew_classic_session(step, member.member_id);
    }
}

// Goes back to the stored assignments. A static member is found by its instance id, because it may
// have a new member id.
void restore_assignments(Group& group) {
    auto& members = group.classic.members;
    for (auto& [id, member] : members)
        member.assignment = {};
    if (!group.stored.classic) return;
    for (const auto& stored : group.stored.classic->members) {
        const auto member =
            members.find(find_static(group, stored.group_instance_id).value_or(stored.member_id));
        if (member != members.end()) member->second.assignment = stored.assignment;
    }
}

void report_classic_assignment(Step& step, const std::string& id) {
    const ClassicGroup& group = step.group.classic;
    if (group.protocol_type != consumer_protocol_type) return;
    const auto assignment = decode_assignment(group.members.at(id).assignment);
    if (!assignment) return;
    const metadata::Image& image = step.context.image;
    const Partitions partitions = existing_partitions(assignment->assigned_partitions, image);
    step.emit(trace::kinds::MemberAssigned{step.id(),
                                           id,
                                           group.generation,
                                           partition_names(partitions, image)});
}

void clear_classic_group(Step& step) {
    for (const auto& [id, member] : step.group.classic.members)
        fail_waiting(step, id, WireError::rebalance_in_progress);
    for (const std::string& id : step.group.classic.pending)
        step.group.timers.cancel({TimerKind::session, id});
    step.group.classic = {};
}

}  // namespace glasslog::coordinator
