// The members of a share group. The group, its target and each member have epochs as in a consumer
// group (consumer_group.cpp), but a member has no states:
//
//   joins ──> has the target of epoch n ──> has that of epoch n + 1 ──> leaves or times out
//
// Nothing is revoked, because an assignment only spreads the load. Several members can have the
// same partition, and the locks at its leader keep them from getting the same record
// (core/coordinator/share/machine/share_partition.hpp). Source: KIP-932.

#include "core/config/settings/share_groups.hpp"
#include "core/coordinator/group/machine/step.hpp"
#include "core/coordinator/group/machine/subscriptions.hpp"

#include <algorithm>

namespace glasslog::coordinator {
namespace {

using ShareBeat = protocol::ShareGroupHeartbeatRequest;
using ShareBeatResponse = protocol::ShareGroupHeartbeatResponse;

// The interval while the state of new partitions is being created, which takes milliseconds.
constexpr Duration hurried_heartbeat = Duration::milliseconds(100);

std::set<std::string> share_subscriptions(const Group& group) {
    std::set<std::string> names;
    for (const auto& [id, member] : group.stored.share.members)
        names.insert(member.subscribed_topic_names.begin(), member.subscribed_topic_names.end());
    return names;
}

Partitions share_assignment_of(const Group& group, const std::string& id) {
    return from_topic_list(row_or_empty(group.stored.share.assignments, id).assigned_partitions);
}

void report_share_assignment(Step& step, const std::string& id) {
    step.emit(trace::kinds::MemberAssigned{
        step.id(),
        id,
        row_or_empty(step.group.stored.share.assignments, id).member_epoch,
        partition_names(share_assignment_of(step.group, id), step.context.image)});
}

Duration share_session_timeout(const Step& step) {
    return step.settings().time(settings::group_share_session_timeout,
                                step.options.share.session_timeout);
}

// A partition is assigned only when it has a state, because its leader would fail to read one; the
// targets are asserted below. The assignor needs consecutive indexes, so a topic counts up to its
// first partition without a state.
void compute_share_target(Step& step) {
    const ShareTables& tables = step.group.stored.share;
    TopicSizes sizes;
    const Partitions initialized = initialized_partitions(step.group);
    for (const auto& [topic, index] : initialized) {
        if (sizes[topic] == index.value()) ++sizes[topic];
    }
    std::vector<Subscriber> subscribers;
    for (const auto& [id, member] : tables.members) {
        subscribers.push_back(
            {.previous = from_topic_list(row_or_empty(tables.targets, id).topic_partitions)});
        for (const std::string& name : member.subscribed_topic_names) {
            const metadata::Topic* topic = step.context.image.find_topic(name);
            if (topic != nullptr && sizes.contains(topic->id))
                subscribers.back().topics.insert(topic->id);
        }
    }
    const std::vector<Partitions> targets = assign_simple(subscribers, sizes);
    for (const Partitions& target : targets) {
        for (const TopicIdPartition& partition : target)
            CHECK(initialized.contains(partition));
    }
    std::size_t next = 0;
    for (const auto& [id, member] : tables.members) {
        ShareTarget target;
        to_topic_list(targets[next++], target.topic_partitions);
        if (!tables.targets.contains(id) || tables.targets.at(id) != target)
            step.write(MemberRow<ShareTarget>{id, std::move(target)});
    }
    step.write(Single<ShareTargetEpoch>{{{tables.epoch->epoch, step.context.wall.milliseconds()}}});
    step.group.assigned_at = step.context.now;
}

void remove_share_member(Step& step, const std::string& id, const char* reason) {
    step.write(MemberRow<ShareAssignment>{id});
    step.write(MemberRow<ShareTarget>{id});
    step.write(MemberRow<ShareMember>{id});
    step.group.timers.cancel({TimerKind::session, id});
    step.emit(trace::kinds::MemberRemoved{step.id(), id, reason});
    begin_share_epoch(step, "a member has left");
}

// Returns nullptr if the request is well-formed.
const char* share_beat_complaint(const Step& step, const ShareBeat& beat) {
    if (is_blank_name(beat.member_id)) return "The member id is empty.";
    if (is_blank_name(step.id())) return "The group id is empty.";
    if (is_blank_name(beat.rack_id)) return "The rack id is empty.";
    if (beat.member_epoch < leaves) return "The member epoch is invalid.";
    const bool has_topics = beat.subscribed_topic_names && !beat.subscribed_topic_names->empty();
    return beat.member_epoch == joins && !has_topics ? "A joining member needs topic names."
                                                     : nullptr;
}

Status check_share_member(const Step& step, const ShareBeat& beat) {
    const ShareTables& tables = step.group.stored.share;
    const bool is_member = tables.members.contains(beat.member_id);
    if (beat.member_epoch != joins || !step.is_new) TRY(check_type(step, GroupType::share));
    if (beat.member_epoch == joins) {
        const std::int64_t limit = step.options.share.member_count_max;
        if (is_member) return {};
        if (std::ssize(tables.members) < limit) return check_memory(step);
        return fail(WireError::group_max_size_reached,
                    fmt::format("The group has reached group.share.max.size: {} members.", limit));
    }
    if (!is_member) return fail(WireError::unknown_member_id, "The member is not in the group.");
    const ShareAssignment& current = row_or_empty(tables.assignments, beat.member_id);
    // The epoch protects no records here, since the leaders' locks do that. It is checked as in
    // Kafka, so that a member with an outdated assignment joins again.
    const bool is_known = beat.member_epoch == leaves ||
                          beat.member_epoch == current.member_epoch ||
                          beat.member_epoch == current.previous_member_epoch;
    if (is_known) return {};
    return fail(WireError::fenced_member_epoch,
                fmt::format("The member epoch is {}, not {}. The member must join again.",
                            current.member_epoch,
                            beat.member_epoch));
}

std::size_t share_member_bytes(const ShareMember& member) {
    std::size_t bytes = member.client_id.size() + member.rack_id.value_or("").size();
    for (const std::string& name : member.subscribed_topic_names)
        bytes += 32 + name.size();
    return bytes;
}

Status update_share_member(Step& step, const ShareBeat& beat) {
    const auto& members = step.group.stored.share.members;
    const bool is_new = !members.contains(beat.member_id);
    const ShareMember before = row_or_empty(members, beat.member_id);
    ShareMember member{beat.rack_id ? beat.rack_id : before.rack_id,
                       step.client.id,
                       step.client.host,
                       beat.subscribed_topic_names.value_or(before.subscribed_topic_names)};
    auto& names = member.subscribed_topic_names;
    std::ranges::sort(names);
    names.erase(std::unique(names.begin(), names.end()), names.end());
    if (!is_new && member == before) return {};
    TRY(check_growth(step, {share_member_bytes(before), share_member_bytes(member)}));
    const bool has_new_topics = names != before.subscribed_topic_names;
    if (is_new) step.emit(trace::kinds::MemberJoined{step.id(), beat.member_id, member.client_id});
    step.write(MemberRow<ShareMember>{beat.member_id, std::move(member)});
    if (has_new_topics)
        begin_share_epoch(step, is_new ? "a member has joined" : "a subscription has changed");
    return {};
}

void advance_share_member(Step& step, const std::string& id) {
    const ShareTables& tables = step.group.stored.share;
    step.set_timer({TimerKind::session, id}, share_session_timeout(step));
    if (std::exchange(step.group.topics_version, step.context.topics_version) !=
        step.context.topics_version) {
        const std::set<std::string> names = share_subscriptions(step.group);
        note_share_topics(step, names);
        if (metadata_hash(names, step.context.image) != tables.epoch->metadata_hash)
            begin_share_epoch(step, "a subscribed topic has changed");
    }
    const Duration interval = step.settings().time(settings::group_share_assignment_interval,
                                                   step.options.share.assignment_interval);
    if (tables.epoch->epoch != tables.assignment_epoch() &&
        may_assign(step, tables.members.size(), interval))
        compute_share_target(step);
    const std::int32_t epoch = row_or_empty(tables.assignments, id).member_epoch;
    if (epoch == tables.assignment_epoch()) return;
    ShareAssignment next{tables.assignment_epoch(), epoch};
    to_topic_list(from_topic_list(row_or_empty(tables.targets, id).topic_partitions),
                  next.assigned_partitions);
    step.write(MemberRow<ShareAssignment>{id, std::move(next)});
    report_share_assignment(step, id);
}

Duration share_heartbeat_interval(const Step& step) {
    const ShareTables& tables = step.group.stored.share;
    const Duration usual = step.settings().time(settings::group_share_heartbeat_interval,
                                                step.options.share.heartbeat_interval);
    const bool waits = tables.topics && !tables.topics->initializing_topics.empty();
    return waits && step.context.now < step.group.share.hurry_until
               ? std::min(usual, hurried_heartbeat)
               : usual;
}

}  // namespace

Status handle(Step& step, const ShareBeat& request) {
    if (const char* complaint = share_beat_complaint(step, request))
        return fail(WireError::invalid_request, complaint);
    TRY(check_share_member(step, request));
    const std::string& id = request.member_id;
    ShareBeatResponse response{.member_id = id, .member_epoch = leaves};
    if (request.member_epoch == leaves) {
        remove_share_member(step, id, "it has left");
        step.reply(ShareHeartbeatResult{std::move(response)});
        return {};
    }
    TRY(update_share_member(step, request));
    advance_share_member(step, id);
    response.member_epoch = step.group.stored.share.assignments.at(id).member_epoch;
    response.heartbeat_interval_ms = int32_milliseconds(share_heartbeat_interval(step));
    if (response.member_epoch != request.member_epoch || request.subscribed_topic_names) {
        response.assignment = ShareBeatResponse::Assignment{};
        to_topic_list(share_assignment_of(step.group, id), response.assignment->topic_partitions);
    }
    step.reply(ShareHeartbeatResult{std::move(response), take_share_work(step)});
    return {};
}

Status handle(Step& step, const DescribeShareGroup&) {
    if (step.id().empty()) return fail(WireError::invalid_group_id);
    TRY(check_type(step, GroupType::share));
    const ShareTables& tables = step.group.stored.share;
    protocol::ShareGroupDescribeResponse::Group response{
        .group_id = step.id(),
        .group_state = std::string(step.group.summary().state),
        .group_epoch = tables.epoch->epoch,
        .assignment_epoch = tables.assignment_epoch(),
        .assignor_name = "simple"};
    for (const auto& [id, member] : tables.members) {
        const ShareAssignment& current = row_or_empty(tables.assignments, id);
        response.members.push_back({id,
                                    member.rack_id,
                                    current.member_epoch,
                                    member.client_id,
                                    member.client_host,
                                    member.subscribed_topic_names});
        for (const auto& [topic_id, partitions] : current.assigned_partitions) {
            if (const metadata::Topic* topic = step.context.image.find_topic(topic_id))
                response.members.back().assignment.topic_partitions.push_back(
                    {topic_id, topic->name, partitions});
        }
    }
    step.reply(std::move(response));
    return {};
}

void begin_share_epoch(Step& step, std::string reason) {
    step.reason = std::move(reason);
    step.group.topics_version.reset();
    const std::int32_t epoch =
        step.group.stored.share.epoch.value_or(ShareEpoch{step.share_epoch}).epoch;
    step.write(Single<ShareEpoch>{
        {{next_epoch(epoch), metadata_hash(share_subscriptions(step.group), step.context.image)}}});
}

void resume_share_group(Step& step) {
    step.group.topics_version.reset();
    step.group.share = {};
    for (const auto& [id, member] : step.group.stored.share.members)
        step.group.timers.set_if_absent({TimerKind::session, id},
                                        step.context.now + share_session_timeout(step));
}

void on_share_timer(Step& step, const TimerKey& timer) {
    if (step.group.stored.share.members.contains(timer.member))
        remove_share_member(step, timer.member, "its session has timed out");
}

void report_share_members(Step& step) {
    for (const auto& [id, member] : step.group.stored.share.members) {
        step.emit(trace::kinds::MemberJoined{step.id(), id, member.client_id});
        report_share_assignment(step, id);
    }
}

void delete_share_records(Step& step) {
    // No state is left at the share coordinators.
    CHECK(step.group.stored.share.topics.value_or(ShareTopics()) == ShareTopics());
    step.write(Single<ShareTargetEpoch>{});
    step.write(Single<ShareTopics>{});
    step.write(Single<ShareEpoch>{});
}

}  // namespace glasslog::coordinator
