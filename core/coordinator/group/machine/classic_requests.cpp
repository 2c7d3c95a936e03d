// JoinGroup, SyncGroup, Heartbeat and LeaveGroup.

#include "core/coordinator/group/machine/step.hpp"
#include "core/coordinator/group/machine/subscriptions.hpp"

#include <algorithm>

namespace glasslog::coordinator {
namespace {

using protocol::JoinGroupRequest;

// Returns the size of the member that the request replaces or updates, in a classic or a consumer
// group.
std::size_t previous_bytes(const Group& group, const JoinGroupRequest& request) {
    const std::string id =
        find_static(group, request.group_instance_id).value_or(request.member_id);
    if (group.classic.members.contains(id)) {
        const ClassicMember& member = group.classic.members.at(id);
        return member.client_id.size() + protocol_bytes(member.protocols);
    }
    if (!group.stored.members.contains(id)) return 0;
    const ConsumerMember& member = group.stored.members.at(id);
    const auto& classic = member.classic_member_metadata;
    return member.client_id.size() + (classic ? protocol_bytes(classic->supported_protocols) : 0);
}

Status check_join_request(const Step& step, const JoinGroupRequest& request) {
    if (step.id().empty()) return fail(WireError::invalid_group_id);
    const Duration session = Duration::milliseconds(request.session_timeout_ms);
    const ClassicOptions& limits = step.options.classic;
    if (session < limits.session_timeout_min || session > limits.session_timeout_max)
        return fail(WireError::invalid_session_timeout);
    // Suppose that a cooperative member was removed, or its group has ended. UNKNOWN_MEMBER_ID
    // makes it drop its partitions. After the retriable error of the memory limit, it would go on
    // reading beside their new owner. So its id is checked before that limit.
    const bool claims_membership =
        !request.member_id.empty() && !step.group.classic.pending.contains(request.member_id);
    if (claims_membership && (step.is_new || step.is_full))
        TRY(check_identity(step.group, {request.member_id, request.group_instance_id}));
    if (request.protocol_type.empty() || request.protocols.empty())
        return fail(WireError::inconsistent_group_protocol);
    return check_growth(step,
                        {previous_bytes(step.group, request),
                         step.client.id.size() + protocol_bytes(request.protocols)});
}

// During a rebalance only the members that have joined count, so that a group that is too large
// shrinks.
bool has_place(const Step& step, const std::string& id) {
    const ClassicGroup& group = step.group.classic;
    const std::int64_t limit = step.options.classic.member_count_max;
    if (group.state == ClassicState::preparing_rebalance)
        return group.joining.contains(id) || std::ssize(group.joining) < limit;
    return group.members.contains(id) || std::ssize(group.members) < limit;
}

Status check_admission(Step& step, const JoinGroupRequest& request) {
    ClassicGroup& group = step.group.classic;
    const std::string id =
        find_static(step.group, request.group_instance_id).value_or(request.member_id);
    const bool is_member = group.members.contains(id);
    if (!has_place(step, id)) {
        if (is_member) remove_classic_member(step, id, "the group exceeds group.max.size");
        group.remove_pending(id);
        continue_rebalance(step);
        return fail(WireError::group_max_size_reached);
    }
    // Without an assignor that all members support, no rebalance could finish. The invariant
    // `common-protocol` checks it.
    const bool is_compatible =
        request.protocol_type == group.protocol_type &&
        shares_protocol(request, group.supporters, std::ssize(group.members));
    if (!group.members.empty() && !is_compatible)
        return fail(WireError::inconsistent_group_protocol);
    return is_member ? Status() : check_memory(step);
}

// Lets the request wait for the end of the join phase.
void await_generation(Step& step, const std::string& id, std::string reason) {
    fail_waiting(step, id, WireError::rebalance_in_progress);
    step.group.classic.joining[id] = step.token;
    renew_classic_session(step, id);
    rebalance(step, std::move(reason));
}

void add_member(Step& step, const std::string& id, const JoinGroupRequest& request) {
    CHECK(!needs_member_id(step, request));
    ClassicGroup& group = step.group.classic;
    ClassicMember member = joining_member(step, request);
    member.is_new = true;
    if (group.members.empty()) group.leader = id;
    group.protocol_type = request.protocol_type;
    group.insert(id, std::move(member));
    if (group.initial_delay) group.initial_delay->has_grown = true;
    step.emit(trace::kinds::MemberJoined{step.id(), id, step.client.id});
    await_generation(step, id, "a member has joined");
}

// The member gets its previous assignment. Its new id is stored first, or the next coordinator
// would know only the old id, and fence the running process; the test
// `ReplacesAStaticMemberWithoutARebalance` checks it. A leader must not compute a new assignment,
// which a stable group would ignore; before version 9 the only way to prevent this is to name
// another leader (KIP-814).
void resume_generation(Step& step, const std::string& id, const std::string& previous_leader) {
    store_generation(step);
    renew_classic_session(step, id);
    report_classic_assignment(step, id);
    protocol::JoinGroupResponse response = join_response(step.group.classic, id);
    response.skip_assignment = response.leader == id;
    if (step.client.version < protocol::Version(9)) {
        response.leader = previous_leader;
        response.members.clear();
    }
    step.reply(std::move(response));
}

// Returns no topics if the members are not consumers.
std::set<std::string> topics_of(const ClassicGroup& group, const std::string& id) {
    if (group.protocol_type != consumer_protocol_type) return {};
    const auto subscription =
        decode_subscription(group.members.at(id).metadata_for(group.protocol_name));
    if (!subscription) return {};
    return {subscription->topics.begin(), subscription->topics.end()};
}

// A static member has restarted. The old process may still run, and the new one gets the same
// partitions. With one id, both could commit, and overwrite each other's offsets. So the old id
// leaves the group, and check_identity() refuses it from now on. store_offsets() asserts that only
// members commit.
void replace_member(Step& step, const std::string& old_id, const JoinGroupRequest& request) {
    ClassicGroup& group = step.group.classic;
    const std::string id = new_member_id(step, request);
    const std::string previous_leader = group.leader;
    const std::set<std::string> previous_topics = topics_of(group, old_id);
    ClassicMember member = joining_member(step, request);
    member.assignment = group.members.at(old_id).assignment;
    fail_waiting(step, old_id, WireError::fenced_instance_id);
    remove_classic_member(step, old_id, "its instance has joined again");
    group.insert(id, std::move(member));
    if (previous_leader == old_id) group.leader = id;
    step.emit(trace::kinds::MemberJoined{step.id(), id, step.client.id});
    // During a rebalance, the leader may be assigning to the old id, and those partitions would
    // have no reader. With other topics or another assignor, the old assignment does not fit.
    // store_generation() asserts that no rebalance is in progress.
    const bool is_assignment_valid = group.state == ClassicState::stable &&
                                     group.elect_protocol() == group.protocol_name &&
                                     topics_of(group, id) == previous_topics;
    if (is_assignment_valid) return resume_generation(step, id, previous_leader);
    // The new id is stored only with the next assignment. If the coordinator fails before that, its
    // successor knows the old id and fences the new process, which must be restarted, as in Kafka.
    await_generation(step, id, "a static member has joined again");
}

void join_without_id(Step& step, const JoinGroupRequest& request) {
    if (const auto old_id = find_static(step.group, request.group_instance_id))
        return replace_member(step, *old_id, request);
    const std::string id = new_member_id(step, request);
    if (!needs_member_id(step, request)) return add_member(step, id, request);
    // The client becomes a member only when it returns with this id. Otherwise each retry after a
    // lost response would add a member that is assigned partitions and never reads them (KIP-394).
    // add_member() asserts it.
    step.group.classic.add_pending(id);
    step.set_timer({TimerKind::session, id}, Duration::milliseconds(request.session_timeout_ms));
    step.reply(
        protocol::JoinGroupResponse{.error_code = WireError::member_id_required, .member_id = id});
}

// A member with unchanged metadata has only lost a response. But the leader of a stable group joins
// to assign again, for example because a topic has more partitions.
void rejoin(Step& step, const JoinGroupRequest& request) {
    ClassicGroup& group = step.group.classic;
    const std::string& id = request.member_id;
    ClassicMember member = joining_member(step, request);
    const bool is_current = group.state == ClassicState::completing_rebalance ||
                            (group.state == ClassicState::stable && id != group.leader);
    if (is_current && member.protocols == group.members.at(id).protocols) {
        renew_classic_session(step, id);
        return step.reply(join_response(group, id));
    }
    const ClassicMember before = group.extract(id);
    member.instance_id = before.instance_id;
    member.assignment = before.assignment;
    member.is_new = before.is_new;
    group.insert(id, std::move(member));
    await_generation(step, id, "a member has joined again");
}

// Suppose that a static member has missed a rebalance, in which its partition went to another. It
// is still in the group, so check_identity() accepts it. If its heartbeat succeeded, it would keep
// its session and go on reading beside the new owner. The error makes it drop its partitions and
// join. Likewise, the leader's delayed SyncGroup of an earlier generation would install an
// assignment that leaves newer members without partitions, and gives some to members that have
// left; complete_sync() asserts the generation.
template <typename Message>
Status check_generation(const Step& step, const Message& request) {
    if (step.id().empty()) return fail(WireError::invalid_group_id);
    TRY(check_identity(step.group, {request.member_id, request.group_instance_id}));
    if (step.group.type() == GroupType::streams) return fail(WireError::unknown_member_id);
    std::int32_t generation = step.group.classic.generation;
    if (step.group.is_consumer_group()) {
        if (!step.group.stored.members.at(request.member_id).classic_member_metadata)
            return fail(WireError::unknown_member_id);
        generation = step.group.stored.assignment_of(request.member_id).epoch;
    }
    if (request.generation_id != generation) return fail(WireError::illegal_generation);
    return {};
}

// Adds the member to `leaving`. An operator can remove a static member by its instance id alone.
WireError select_leaving(Step& step, Identity who, std::set<std::string>& leaving) {
    if (step.group.classic.remove_pending(who.member_id)) {
        step.group.timers.cancel({TimerKind::session, who.member_id});
        return WireError::none;
    }
    if (who.member_id.empty())
        who.member_id = find_static(step.group, who.instance_id).value_or("");
    if (const Status known = check_identity(step.group, who); !known) return known.error().error;
    return leaving.insert(who.member_id).second ? WireError::none : WireError::unknown_member_id;
}

}  // namespace

bool shares_protocol(const JoinGroupRequest& request,
                     const NameCounts& supporters,
                     std::int64_t member_count) {
    return std::ranges::any_of(request.protocols, [&](const auto& offered) {
        const auto found = supporters.find(offered.name);
        return (found == supporters.end() ? 0 : found->second) == member_count;
    });
}

ClassicMember joining_member(const Step& step, const JoinGroupRequest& request) {
    const std::int32_t rebalance_ms = request.rebalance_timeout_ms < 0
                                          ? request.session_timeout_ms
                                          : request.rebalance_timeout_ms;
    ClassicMember member{.instance_id = request.group_instance_id,
                         .client_id = step.client.id,
                         .client_host = step.client.host,
                         .session_timeout = Duration::milliseconds(request.session_timeout_ms),
                         .rebalance_timeout = Duration::milliseconds(rebalance_ms)};
    std::set<std::string_view> names;
    for (const auto& offered : request.protocols) {
        if (names.insert(offered.name).second)
            member.protocols.push_back({offered.name, Bytes::copy_of(offered.metadata.view())});
    }
    return member;
}

// "CLIENT-UUID", with the UUID in Java's format. The id must fit in a string of the protocol.
std::string new_member_id(const Step& step, const JoinGroupRequest& request) {
    constexpr std::size_t name_bytes_max = 1000;
    const std::string name = request.group_instance_id.value_or(step.client.id);
    std::string uuid =
        fmt::format("{:016x}{:016x}", step.context.random.high, step.context.random.low);
    for (const std::size_t at : {20U, 16U, 12U, 8U})
        uuid.insert(at, 1, '-');
    return fmt::format("{}-{}", name.size() <= name_bytes_max ? name : "member", uuid);
}

bool needs_member_id(const Step& step, const JoinGroupRequest& request) {
    return request.member_id.empty() && !request.group_instance_id &&
           step.client.version >= protocol::Version(4);
}

Status handle(Step& step, const JoinGroupRequest& request) {
    TRY(check_join_request(step, request));
    if (step.group.type() == GroupType::streams && !step.group.has_members()) {
        if (!request.member_id.empty()) return fail(WireError::unknown_member_id);
        delete_streams_records(step);
    }
    if (step.group.type() == GroupType::share || step.group.type() == GroupType::streams)
        return fail(WireError::inconsistent_group_protocol);
    if (step.group.is_consumer_group()) downgrade_for(step, request);
    if (step.group.is_consumer_group()) return join_consumer_group(step, request);
    TRY(check_admission(step, request));
    if (request.member_id.empty()) {
        join_without_id(step, request);
    } else if (!request.group_instance_id && step.group.classic.remove_pending(request.member_id)) {
        add_member(step, request.member_id, request);
    } else {
        TRY(check_identity(step.group, {request.member_id, request.group_instance_id}));
        rejoin(step, request);
    }
    return {};
}

Status handle(Step& step, const protocol::SyncGroupRequest& request) {
    TRY(check_generation(step, request));
    if (step.group.is_consumer_group()) return sync_consumer_group(step, request);
    CHECK(step.group.classic.members.contains(request.member_id));
    ClassicGroup& group = step.group.classic;
    const std::string& id = request.member_id;
    if (request.protocol_type.value_or(group.protocol_type) != group.protocol_type ||
        (request.protocol_name && request.protocol_name != group.protocol_name))
        return fail(WireError::inconsistent_group_protocol);
    // Suppose that C joins while the leader computes an assignment for A and B. If that assignment
    // were accepted, the group would be stable, and C would wait for a generation that never comes.
    // complete_sync() asserts the state.
    if (group.state == ClassicState::preparing_rebalance)
        return fail(WireError::rebalance_in_progress);
    std::size_t bytes = 0;
    for (const auto& entry : request.assignments)
        bytes += entry.assignment.size();
    TRY(check_growth(step, {.after = bytes / group.members.size()}));
    group.unsynced.erase(id);
    renew_classic_session(step, id);
    // A generation has one assignment. If a repeated SyncGroup of the leader could replace it,
    // members that have the first would overlap with those that get the second. complete_sync()
    // asserts that the group is not stable yet.
    if (group.state == ClassicState::stable) {
        step.reply(sync_response(step.group, id));
        return {};
    }
    fail_waiting(step, id, WireError::rebalance_in_progress);
    group.syncing[id] = step.token;
    if (id == group.leader) complete_sync(step, request);
    return {};
}

Status handle(Step& step, const protocol::HeartbeatRequest& request) {
    TRY(check_generation(step, request));
    if (step.group.is_consumer_group()) return heartbeat_consumer_group(step, request);
    renew_classic_session(step, request.member_id);
    if (step.group.classic.state == ClassicState::preparing_rebalance)
        return fail(WireError::rebalance_in_progress);
    step.reply(protocol::HeartbeatResponse{});
    return {};
}

Status handle(Step& step, const protocol::LeaveGroupRequest& request) {
    if (step.group.type() == GroupType::share || step.group.type() == GroupType::streams)
        return fail(WireError::unknown_member_id);
    if (step.id().empty()) return fail(WireError::invalid_group_id);
    protocol::LeaveGroupResponse response;
    std::set<std::string> leaving;
    for (const auto& member : request.members) {
        const WireError error =
            select_leaving(step, {member.member_id, member.group_instance_id}, leaving);
        response.members.push_back({member.member_id, member.group_instance_id, error});
    }
    if (leaving.empty()) {
        continue_rebalance(step);
    } else if (step.group.is_consumer_group()) {
        remove_consumer_members(step, leaving, "it has left");
    } else {
        for (const std::string& id : leaving)
            remove_classic_member(step, id, "it has left");
        rebalance(step, "a member has left");
    }
    step.reply(std::move(response));
    return {};
}

}  // namespace glasslog::coordinator
