// ConsumerGroupHeartbeat: the one request with which a member joins, subscribes, receives and
// confirms its partitions, and leaves. Fields that have not changed are null.

#include "core/base/text/pattern.hpp"
#include "core/coordinator/group/machine/step.hpp"

#include <algorithm>

namespace glasslog::coordinator {
namespace {

using Beat = protocol::ConsumerGroupHeartbeatRequest;
using BeatResponse = protocol::ConsumerGroupHeartbeatResponse;

// Returns nullptr if the request is well-formed.
const char* beat_complaint(const Step& step, const Beat& beat) {
    const bool needs_id = step.client.version >= protocol::Version(1) || beat.member_epoch != joins;
    if (needs_id && is_blank_name(beat.member_id)) return "The member id is empty.";
    if (is_blank_name(step.id())) return "The group id is empty.";
    if (is_blank_name(beat.instance_id)) return "The instance id is empty.";
    if (is_blank_name(beat.rack_id)) return "The rack id is empty.";
    if (beat.member_epoch < restarts) return "The member epoch is invalid.";
    if (beat.member_epoch == restarts && !beat.instance_id)
        return "Only a static member can leave with epoch -2.";
    if (beat.member_epoch != joins) return nullptr;
    if (beat.rebalance_timeout_ms == -1) return "A joining member needs a rebalance timeout.";
    if (!beat.topic_partitions || !beat.topic_partitions->empty())
        return "A joining member must send an empty list of partitions.";
    if (!beat.subscribed_topic_names && !beat.subscribed_topic_regex)
        return "A joining member needs topic names or a regular expression.";
    return nullptr;
}

std::size_t name_bytes(const std::vector<std::string>& names) {
    std::size_t bytes = 0;
    for (const std::string& name : names)
        bytes += 32 + name.size();
    return bytes;
}

// A field that the request omits keeps its value.
Status check_member_size(const Step& step, const Beat& beat) {
    const ConsumerMember absent;
    const auto found = step.group.stored.members.find(beat.member_id);
    const ConsumerMember& member =
        found == step.group.stored.members.end() ? absent : found->second;
    Growth bytes{};
    if (beat.subscribed_topic_names)
        bytes = {name_bytes(member.subscribed_topic_names),
                 name_bytes(*beat.subscribed_topic_names)};
    using Text = std::optional<std::string>;
    const auto add = [&bytes](const Text& stored, const Text& sent) {
        if (!sent) return;
        bytes.before += stored ? stored->size() : 0;
        bytes.after += sent->size();
    };
    add(member.rack_id, beat.rack_id);
    add(member.instance_id, beat.instance_id);
    if (beat.member_epoch == joins) add(member.client_id, step.client.id);
    return check_growth(step, bytes);
}

// All expressions of a group are matched with all topics in one step. The limits keep that step
// from blocking the reactor.
Status check_new_regex(const Step& step, const std::string& regex) {
    constexpr std::size_t regex_count_max = 100;
    constexpr std::int64_t total_size_max = 5'000;
    const auto refuse = [](std::string why) {
        return fail(WireError::invalid_regular_expression, std::move(why));
    };
    const auto& known = step.group.stored.subscribed_regexes;
    if (known.size() >= regex_count_max)
        return refuse("The group has too many different regular expressions.");
    if (std::ssize(regex) > total_size_max) return refuse("The regular expression is too long.");
    TRY(check_memory(step));
    const auto pattern = Pattern::compile(regex);
    if (!pattern)
        return refuse(fmt::format("The regular expression is invalid: {}.", pattern.error()));
    std::int64_t total = std::max<std::int64_t>(pattern->size(), std::ssize(regex));
    for (const auto& [text, count] : known) {
        if (const auto other = Pattern::compile(text))
            total += std::max<std::int64_t>(other->size(), std::ssize(text));
    }
    if (total <= total_size_max) return {};
    return refuse(
        "The regular expressions of the group are too large; subscribe to names instead.");
}

Status check_beat(const Step& step, const Beat& beat) {
    if (const char* complaint = beat_complaint(step, beat))
        return fail(WireError::invalid_request, complaint);
    const auto& assignors = step.options.consumer.assignors;
    if (beat.server_assignor && std::ranges::count(assignors, *beat.server_assignor) == 0) {
        return fail(WireError::unsupported_assignor,
                    fmt::format("The assignor {} is not in group.consumer.assignors.",
                                *beat.server_assignor));
    }
    return {};
}

Status check_subscription(const Step& step, const Beat& beat) {
    TRY(check_member_size(step, beat));
    const std::string regex = beat.subscribed_topic_regex.value_or("");
    if (regex.empty() || step.group.stored.subscribed_regexes.contains(regex)) return {};
    return check_new_regex(step, regex);
}

// Suppose that A's heartbeat with an empty list is delayed. A then gets partition 0 in a new epoch,
// and is later asked to revoke it. If the old heartbeat counted as that revocation, the partition
// would move to B while A reads it. Its epoch shows that it is outdated. The test
// `ADelayedHeartbeatConfirmsNoRevocation` checks it.
//
// The previous epoch is accepted from a member that has only missed the last response, and so
// reports nothing beyond its assignment. The empty list above does not pass as such a retry,
// because asking for a revocation overwrites the previous epoch (reconcile). A delayed heartbeat
// whose epoch is still accepted is known by its connection (note_connection).
Status check_member_epoch(const CurrentAssignment& current,
                          std::int32_t epoch,
                          const std::optional<Partitions>& reported) {
    if (epoch == current.epoch) return {};
    const auto is_assigned = [&](const auto& partition) {
        return current.assigned.contains(partition);
    };
    // Without a list of partitions, the member cannot show that. The first comparison excludes a
    // static member that has left with the epoch -2: its delayed heartbeat must not bring it back.
    const bool is_retry = epoch < current.epoch && epoch == current.previous_epoch && reported &&
                          std::ranges::all_of(*reported, is_assigned);
    if (is_retry) return {};
    return fail(WireError::fenced_member_epoch,
                fmt::format("The member epoch is {}, not {}. The member must give up its "
                            "partitions and join again.",
                            current.epoch,
                            epoch));
}

// A static member is replaced only after it has left with the epoch -2. Otherwise a second process
// with the same instance id would get the partitions that the first one is still reading. A classic
// member cannot announce its restart, so it is always replaced. update_member() asserts that the
// second process is not added beside the first.
Status admit(Step& step, const Identity& who) {
    const StoredGroup& stored = step.group.stored;
    if (!step.group.is_consumer_group()) TRY(upgrade_group(step));
    const std::optional<std::string> old_id = find_static(step.group, who.instance_id);
    if (!old_id) return stored.members.contains(who.member_id) ? Status() : check_room(step);
    const bool is_released = stored.assignment_of(*old_id).epoch == restarts ||
                             stored.members.at(*old_id).classic_member_metadata;
    if (old_id == who.member_id && !is_released) return {};
    // The new id must not be that of another member either. Its assignment would be overwritten,
    // and its partitions would be free while it reads them. replace_consumer_member() asserts it.
    if (!is_released || (old_id != who.member_id && stored.members.contains(who.member_id))) {
        return fail(WireError::unreleased_instance_id,
                    fmt::format("The member {} still uses this group.instance.id.", *old_id));
    }
    replace_consumer_member(step, {*old_id}, who.member_id);
    return {};
}

void take_fields(Step& step, const std::string& id, const Beat& beat) {
    const auto& members = step.group.stored.members;
    const auto known = members.find(id);
    ConsumerMember member =
        known == members.end() ? ConsumerMember{.subscribed_topic_regex = ""} : known->second;
    if (beat.member_epoch == joins) {
        member.subscribed_topic_names.clear();
        member.subscribed_topic_regex = "";
        member.server_assignor.reset();
        member.client_id = step.client.id;
        member.client_host = step.client.host;
        member.classic_member_metadata.reset();
    }
    if (beat.instance_id) member.instance_id = beat.instance_id;
    if (beat.rack_id) member.rack_id = beat.rack_id;
    if (beat.rebalance_timeout_ms != -1) member.rebalance_timeout_ms = beat.rebalance_timeout_ms;
    if (beat.subscribed_topic_names) member.subscribed_topic_names = *beat.subscribed_topic_names;
    if (beat.subscribed_topic_regex) member.subscribed_topic_regex = beat.subscribed_topic_regex;
    if (beat.server_assignor) member.server_assignor = beat.server_assignor;
    note_viewer(step, id, member);
    update_member(step, id, std::move(member));
}

void leave(Step& step, const Beat& beat) {
    const std::string& id = beat.member_id;
    step.reply(BeatResponse{.member_id = id, .member_epoch = beat.member_epoch});
    if (beat.member_epoch == leaves) return remove_consumer_members(step, {id}, "it has left");
    // A static member that restarts keeps its assignment. It has stopped reading, so whatever it
    // was revoking is free.
    CurrentAssignment current = step.group.stored.assignment_of(id);
    current.epoch = restarts;
    current.revoking.clear();
    if (current.state == MemberState::unrevoked_partitions) current.state = MemberState::stable;
    step.write(AssignmentRecord{id, std::move(current)});
    step.group.timers.cancel({TimerKind::rebalance, id});
    report_consumer_assignment(step, id);
}

// The assignment is sent whenever the member may lack it: if it has changed, if the member's epoch
// is behind, or if the member sends all fields, as it does after an error. It is also sent to a
// member that reports only a part of it. The broker hides a topic for as long as the member may not
// describe it, and nobody would read its partitions once the permission is back.
void advance_and_reply(Step& step,
                       const std::string& id,
                       const Beat& beat,
                       const std::optional<Partitions>& reported) {
    const StoredGroup& stored = step.group.stored;
    const bool is_complete = beat.rebalance_timeout_ms != -1 && reported;
    const bool is_behind = beat.member_epoch != stored.assignment_of(id).epoch;
    const PartitionEpochs before = stored.assignment_of(id).assigned;
    advance_member(step, id, reported);
    const CurrentAssignment& current = stored.assignment_of(id);
    BeatResponse response{.member_id = id,
                          .member_epoch = current.epoch,
                          .heartbeat_interval_ms = int32_milliseconds(heartbeat_interval_of(step))};
    const bool lacks_some =
        reported && !std::ranges::includes(*reported, partitions_of(current.assigned));
    if (is_complete || is_behind || lacks_some || current.assigned != before) {
        response.assignment = BeatResponse::Assignment{};
        to_topic_list(partitions_of(current.assigned), response.assignment->topic_partitions);
    }
    step.reply(std::move(response));
}

}  // namespace

Status handle(Step& step, const Beat& request) {
    TRY(check_beat(step, request));
    if (step.group.type() != GroupType::classic) TRY(check_type(step, GroupType::consumer));
    const Identity who{request.member_id.empty() ? step.context.random.text() : request.member_id,
                       request.instance_id};
    TRY(note_connection(step, who.member_id));
    if (request.member_epoch != joins) {
        // A member that was expelled before its group became classic again must rejoin, not end.
        if (step.is_new) return group_not_found(step);
        const auto member = step.group.stored.members.find(who.member_id);
        TRY(check_identity(step.group, who));
        if (!step.group.is_consumer_group() || member->second.classic_member_metadata)
            return fail(WireError::unknown_member_id, "The member uses the classic protocol.");
    }
    // The error of the memory limit is retriable, so a removed member that got it would keep its
    // partitions. Its id is therefore checked first.
    TRY(check_subscription(step, request));
    if (request.member_epoch == joins) TRY(admit(step, who));
    if (request.member_epoch < joins) {
        leave(step, request);
        return {};
    }
    std::optional<Partitions> reported;
    if (request.topic_partitions) reported = from_topic_list(*request.topic_partitions);
    // Joining and leaving need no valid epoch, because a member stops reading before either. A
    // member that was fenced could not return otherwise.
    if (request.member_epoch != joins) {
        TRY(check_member_epoch(step.group.stored.assignment_of(who.member_id),
                               request.member_epoch,
                               reported));
    }
    take_fields(step, who.member_id, request);
    advance_and_reply(step, who.member_id, request, reported);
    return {};
}

}  // namespace glasslog::coordinator
