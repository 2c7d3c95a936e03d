// Groups with members of both protocols. The first member of the consumer protocol converts a
// classic group, and when the last one leaves, the group is converted back. Meanwhile a classic
// member is never the leader: its JoinGroup reconciles it like a heartbeat, its generation is its
// member epoch, and REBALANCE_IN_PROGRESS makes it join again. Source: KIP-848, online upgrade.

#include "core/coordinator/group/machine/step.hpp"
#include "core/coordinator/group/machine/subscriptions.hpp"

#include <algorithm>

namespace glasslog::coordinator {
namespace {

// A classic member in the terms of the consumer protocol.
struct Converted {
    ConsumerMember member;
    Partitions reported;  // what it owned when it sent JoinGroup
    Partitions assigned;  // by the leader
};

// Returns nullopt if the member's metadata is not that of a consumer, or if its assignor sends data
// of its own, which the coordinator's assignors could not produce.
std::optional<Converted> convert(const ClassicMember& member, const metadata::Image& image) {
    auto subscription = decode_subscription(member.protocols.front().metadata);
    const auto assignment = decode_assignment(member.assignment);
    if (!subscription || !assignment || !assignment->user_data.value_or(Bytes()).empty())
        return std::nullopt;
    std::ranges::sort(subscription->topics);
    if (subscription->rack_id == "") subscription->rack_id.reset();
    return Converted{
        .member = {.instance_id = member.instance_id,
                   .rack_id = subscription->rack_id,
                   .client_id = member.client_id,
                   .client_host = member.client_host,
                   .subscribed_topic_names = subscription->topics,
                   .subscribed_topic_regex = "",
                   .rebalance_timeout_ms = int32_milliseconds(member.rebalance_timeout),
                   .classic_member_metadata =
                       protocol::ClassicMemberMetadata{int32_milliseconds(member.session_timeout),
                                                       member.protocols}},
        .reported = existing_partitions(subscription->owned_partitions, image),
        .assigned = existing_partitions(assignment->assigned_partitions, image)};
}

// A member with a cooperative assignor may still read partitions that it reported and nobody was
// assigned. They become its `revoking`; if they were free, a new member would get them at once, and
// both would process the same records. The test `AConvertedMemberKeepsThePartitionsThatItReported`
// checks it.
void write_converted(Step& step,
                     const std::map<std::string, Converted>& members,
                     std::int32_t epoch) {
    Partitions taken;
    const auto take = [&](const Partitions& wanted, PartitionEpochs& into) {
        for (const TopicIdPartition& partition : wanted) {
            if (taken.insert(partition).second) into.emplace(partition, epoch);
        }
    };
    std::map<std::string, CurrentAssignment> assignments;
    for (const auto& [id, converted] : members) {
        take(converted.assigned, assignments[id].assigned);
        step.write(MemberRecord{id, converted.member});
    }
    step.write(GroupEpochRecord{GroupEpoch{epoch}});
    for (const auto& [id, current] : assignments)
        step.write(TargetRecord{id, partitions_of(current.assigned)});
    step.write(TargetEpochRecord{TargetEpoch{epoch}});
    for (auto& [id, current] : assignments) {
        current.epoch = current.previous_epoch = epoch;
        take(members.at(id).reported, current.revoking);
        if (!current.revoking.empty()) current.state = MemberState::unrevoked_partitions;
        step.write(AssignmentRecord{id, current});
        step.set_timer({TimerKind::session, id}, session_timeout_of(step, id));
    }
}

// False if the leader has not noticed new partitions yet.
bool is_all_assigned(const Step& step) {
    std::size_t subscribed = 0;
    for (const auto& [name, count] : step.group.stored.subscribed_names) {
        if (const metadata::Topic* topic = step.context.image.find_topic(name))
            subscribed += topic->partitions.size();
    }
    std::size_t assigned = 0;
    for (const auto& [id, target] : step.group.stored.targets)
        assigned += target.size();
    return assigned == subscribed;
}

Bytes classic_assignment(const Step& step, const std::string& id) {
    const StoredGroup& stored = step.group.stored;
    return encode_assignment(partitions_of(stored.assignment_of(id).assigned),
                             stored.members.at(id).classic_member_metadata->supported_protocols,
                             step.context.image);
}

bool fits_in(const StoredGroup& stored, const protocol::JoinGroupRequest& request) {
    return request.protocol_type == consumer_protocol_type &&
           shares_protocol(request, stored.classic_protocols, stored.classic_member_count);
}

// The conversion is in one batch with the removal of a member, which must not be refused. A larger
// group stays a consumer group.
bool fits_in_batch(const ClassicGroup& group) {
    constexpr std::size_t record_bytes_max = 768 << 10;
    std::size_t bytes = 0;
    for (const auto& [id, member] : group.members) {
        bytes += 2 * id.size() + member.client_id.size() + member.instance_id.value_or("").size() +
                 member.metadata_for(group.protocol_name).size() + member.assignment.size();
    }
    return bytes <= record_bytes_max;
}

// A classic member can get a new assignment only by joining. One that waits for partitions is asked
// to join when all of them are free.
bool must_rejoin(const StoredGroup& stored, const std::string& id) {
    const CurrentAssignment& current = stored.assignment_of(id);
    if (current.epoch != stored.epoch->epoch) return true;
    if (current.state != MemberState::unreleased_partitions)
        return current.state != MemberState::stable;
    return std::ranges::all_of(stored.target_of(id), [&](const TopicIdPartition& partition) {
        return current.assigned.contains(partition) || !stored.owners.contains(partition);
    });
}

}  // namespace

Status upgrade_group(Step& step) {
    const ClassicGroup& group = step.group.classic;
    const auto refuse = [&](std::string_view why) {
        return fail(WireError::group_id_not_found,
                    fmt::format("The classic group {} cannot be converted: {}.", step.id(), why));
    };
    TRY(check_memory(step));
    if (std::ssize(group.members) >= step.options.consumer.member_count_max)
        return refuse("it would exceed group.consumer.max.size");
    // Decoded, the subscriptions can take thirty times as much.
    constexpr std::int64_t convertible_bytes_max = 8 << 20;
    if (group.memory_bytes > convertible_bytes_max)
        return refuse("its members have more than 8 MiB of metadata");
    std::map<std::string, Converted> members;
    for (const auto& [id, member] : group.members) {
        if (!step.options.consumer.may_upgrade)
            return refuse("group.consumer.migration.policy does not allow it");
        if (group.protocol_type != consumer_protocol_type)
            return refuse("its members are not consumers");
        auto converted = convert(member, step.context.image);
        if (!converted) return refuse("it uses a custom assignor");
        members.emplace(id, std::move(*converted));
    }
    // The epochs continue from the generation, so the members' commits stay valid. If they began at
    // 1 again, a delayed commit from generation 3 would become valid in epoch 3, and could set back
    // a partition that has had another owner since. The invariant `epoch-monotonic` checks it.
    const std::int32_t epoch = std::max(group.generation, 1);
    const bool was_stable = group.state == ClassicState::stable;
    clear_classic_group(step);
    if (step.group.stored.classic) step.write(ClassicRecord{});
    if (!members.empty()) write_converted(step, members, epoch);
    // A complete assignment is kept. In any other case the stored hash differs from that of the
    // topics, and the next heartbeat begins a new epoch.
    if (was_stable && is_all_assigned(step))
        step.write(GroupEpochRecord{GroupEpoch{epoch, metadata_hash(step)}});
    step.group.topics_version.reset();
    return {};
}

bool downgrade_group(Step& step) {
    const StoredGroup& stored = step.group.stored;
    const auto count = std::ssize(stored.members);
    // A member of the consumer protocol has no place in a classic group, and would lose its
    // partitions without being asked to revoke them. The loop below asserts that the count is
    // right.
    if (count == 0 || count != stored.classic_member_count) return false;
    if (!step.options.consumer.may_downgrade || count > step.options.classic.member_count_max)
        return false;
    // The generation continues from the group epoch, for the reason given in upgrade_group().
    // Partitions that are still being revoked need no record, because the rebalance below assigns
    // nothing until their owners have joined or missed its timeout.
    ClassicGroup group{.state = ClassicState::stable,
                       .generation = stored.epoch->epoch,
                       .protocol_type = std::string(consumer_protocol_type)};
    for (const auto& [id, member] : stored.members) {
        CHECK(member.classic_member_metadata.has_value());
        const protocol::ClassicMemberMetadata& classic = *member.classic_member_metadata;
        group.insert(id,
                     {.instance_id = member.instance_id,
                      .client_id = member.client_id,
                      .client_host = member.client_host,
                      .session_timeout = Duration::milliseconds(classic.session_timeout_ms),
                      .rebalance_timeout = Duration::milliseconds(member.rebalance_timeout_ms),
                      .protocols = classic.supported_protocols,
                      .assignment = classic_assignment(step, id)});
    }
    group.protocol_name = group.elect_protocol();
    if (!group.protocol_name || !fits_in_batch(group)) return false;
    delete_consumer_records(step);
    step.group.classic = std::move(group);
    // Stored without a leader, because the assignment is incomplete: if the coordinator changes
    // now, the next one also begins a rebalance.
    store_generation(step);
    for (const auto& [id, member] : step.group.classic.members)
        renew_classic_session(step, id);
    rebalance(step, "only classic members are left");
    return true;
}

void downgrade_for(Step& step, const protocol::JoinGroupRequest& request) {
    const StoredGroup& stored = step.group.stored;
    const std::optional<std::string> old_id = find_static(step.group, request.group_instance_id);
    const bool replaces_last = request.member_id.empty() && old_id && fits_in(stored, request) &&
                               !stored.members.at(*old_id).classic_member_metadata &&
                               std::ssize(stored.members) == stored.classic_member_count + 1;
    if (replaces_last) remove_consumer_members(step, {*old_id}, "its instance has joined again");
    // An empty group starts again at generation 0. The commits of its former members stay fenced,
    // because every classic member gets a new id.
    if (!step.group.is_consumer_group() || !stored.members.empty()) return;
    delete_consumer_records(step);
    step.group.changed_at = step.context.wall;  // for the retention of offsets
    store_generation(step);
}

Status join_consumer_group(Step& step, const protocol::JoinGroupRequest& request) {
    const StoredGroup& stored = step.group.stored;
    auto converted = convert(joining_member(step, request), step.context.image);
    const bool may_mix = step.options.consumer.may_upgrade || step.options.consumer.may_downgrade ||
                         stored.classic_member_count > 0;
    if (!may_mix || !converted || !fits_in(stored, request))
        return fail(WireError::inconsistent_group_protocol);
    const bool has_id = !request.member_id.empty();
    const std::string id = has_id ? request.member_id : new_member_id(step, request);
    const std::optional<std::string> old_id = find_static(step.group, request.group_instance_id);
    // Suppose that a static member was replaced, and its former process joins with the old id. That
    // id is unknown, so it would be added as a new member with the same instance id. It would take
    // that name over, and the running process would be fenced instead. update_member() asserts that
    // a new member has an unused instance id.
    if (has_id && request.group_instance_id)
        TRY(check_identity(step.group, {id, request.group_instance_id}));
    if (!old_id && !stored.members.contains(id)) {
        // A consumer group does not remember the ids from MEMBER_ID_REQUIRED, so it admits unknown
        // ones. But one that reports partitions was expelled. Suppose that A was expelled at offset
        // 10, and B has taken over and committed 50. If A were admitted, it would get a valid
        // epoch, and could commit 10. The error makes it drop its partitions first.
        if (has_id && !converted->reported.empty()) return fail(WireError::unknown_member_id);
        TRY(check_room(step));
    }
    if (needs_member_id(step, request)) {
        step.reply(protocol::JoinGroupResponse{.error_code = WireError::member_id_required,
                                               .member_id = id});
        return {};
    }
    if (old_id && !has_id) replace_consumer_member(step, {*old_id}, id);
    update_member(step, id, std::move(converted->member));
    advance_member(step, id, converted->reported);
    step.group.timers.cancel({TimerKind::rebalance, id});
    start_rebalance_timeout(step, id);
    step.reply(protocol::JoinGroupResponse{.generation_id = stored.assignment_of(id).epoch,
                                           .protocol_type = request.protocol_type,
                                           .protocol_name = request.protocols.front().name,
                                           .member_id = id});
    return {};
}

Status sync_consumer_group(Step& step, const protocol::SyncGroupRequest& request) {
    const StoredGroup& stored = step.group.stored;
    const std::string& id = request.member_id;
    if ((request.protocol_type && *request.protocol_type != consumer_protocol_type) ||
        (request.protocol_name && !stored.classic_protocols.contains(*request.protocol_name)))
        return fail(WireError::inconsistent_group_protocol);
    const CurrentAssignment& current = stored.assignment_of(id);
    // The target has changed since the member joined. Its assignment is still safe to use; the
    // error only saves waiting for the heartbeat that would make it join again. A member that has
    // to revoke stays in its old epoch on purpose, and learns only from this response what it must
    // give up.
    if (current.epoch < stored.assignment_epoch() && current.revoking.empty())
        return fail(WireError::rebalance_in_progress);
    step.group.timers.cancel({TimerKind::rebalance, id});
    step.set_timer({TimerKind::session, id}, session_timeout_of(step, id));
    step.reply(protocol::SyncGroupResponse{.protocol_type = request.protocol_type,
                                           .protocol_name = request.protocol_name,
                                           .assignment = classic_assignment(step, id)});
    return {};
}

Status heartbeat_consumer_group(Step& step, const protocol::HeartbeatRequest& request) {
    const std::string& id = request.member_id;
    step.set_timer({TimerKind::session, id}, session_timeout_of(step, id));
    notice_new_topics(step);
    if (must_rejoin(step.group.stored, id)) {
        start_rebalance_timeout(step, id);
        return fail(WireError::rebalance_in_progress);
    }
    step.reply(protocol::HeartbeatResponse{});
    return {};
}

}  // namespace glasslog::coordinator
