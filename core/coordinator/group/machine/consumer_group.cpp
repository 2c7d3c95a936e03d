// The three epochs of a consumer group. The group epoch grows when members, subscriptions or topics
// change. The assignment epoch follows when a new target is computed. A member's epoch follows when
// the member has revoked what is not in its target. Each member moves at its own pace:
//
//           its target                  it confirms;             the previous
//           loses partitions            its epoch rises          owners let go
//   stable ─────────────────> unrevoked ───────────> unreleased ──────────────> stable
//
// A member skips the states in which it has nothing to wait for.
//
// A partition must never have two owners. These rules prevent it:
// - A member owns a partition until it reports that it has let go, or leaves, or is expelled
//   (reconcile, check_release, on_consumer_timer).
// - A partition is assigned only while nobody else owns it (reconcile, check_handover).
// - A heartbeat from an epoch before the request to revoke, or from a connection that its member
//   has given up, confirms nothing (check_member_epoch, note_connection).
// - A heartbeat replaces a static member only after that has announced its restart (admit). The
//   classic protocol has no such announcement, and only fences the old process (check_identity).
//
// Source: KIP-848.

#include "core/config/settings/groups.hpp"
#include "core/coordinator/group/machine/step.hpp"
#include "core/coordinator/group/machine/subscriptions.hpp"
#include "core/metadata/access/authorizer.hpp"

#include <algorithm>
#include <tuple>

namespace glasslog::coordinator {
namespace {

bool may_describe(const Step& step, const Viewer& viewer, const std::string& topic) {
    const metadata::AccessQuery query{viewer.principal,
                                      viewer.host,
                                      protocol::AclOperation::describe,
                                      protocol::ResourceType::topic,
                                      topic};
    return step.context.authorizer->decide(query).is_allowed;
}

// An expression matches only what one of its subscribers may describe. It is not enough to leave
// the other topics out of the responses: epochs and repeated assignments would show whether
// "secret-a.*" matches any, and so spell out their names. A subscriber whose rights are not known
// yet keeps the last matches.
std::vector<std::string> visible_matches(const Step& step, const std::string& regex) {
    const Group& group = step.group;
    std::vector<std::string> topics = matching_topics(regex, step.context.image);
    if (step.context.authorizer == nullptr) return topics;
    std::set<Viewer> viewers;
    std::set<std::string> kept;
    for (const auto& [id, member] : group.stored.members) {
        if (member.subscribed_topic_regex != regex) continue;
        const auto last = group.stored.regexes.find(regex);
        if (const auto viewer = group.viewers.find(id); viewer != group.viewers.end()) {
            viewers.insert(viewer->second);
        } else if (kept.empty() && last != group.stored.regexes.end()) {
            kept.insert(last->second.topics.begin(), last->second.topics.end());
        }
    }
    std::erase_if(topics, [&](const std::string& topic) {
        const auto sees = [&](const Viewer& viewer) { return may_describe(step, viewer, topic); };
        return !kept.contains(topic) && std::ranges::none_of(viewers, sees);
    });
    return topics;
}

// As in Kafka, the first assignment of a member does not contain the topics of a new expression.
void resolve_regexes(Step& step) {
    const StoredGroup& stored = step.group.stored;
    const bool has_same_topics = step.group.topics_version == step.context.topics_version;
    step.group.topics_version = step.context.topics_version;
    for (const auto& [regex, count] : stored.subscribed_regexes) {
        const auto known = stored.regexes.find(regex);
        if (known != stored.regexes.end() ? has_same_topics : step.has_new_member) continue;
        RegexMatches matches{.topics = visible_matches(step, regex),
                             .version = step.context.image.offset.value(),
                             .timestamp = step.context.wall.milliseconds()};
        if (known == stored.regexes.end() || known->second.topics != matches.topics)
            step.write(RegexRecord{regex, std::move(matches)});
    }
    for (auto next = stored.regexes.begin(); next != stored.regexes.end();) {
        const std::string regex = (next++)->first;
        if (!stored.subscribed_regexes.contains(regex)) step.write(RegexRecord{regex});
    }
}

void begin_epoch(Step& step, std::string reason) {
    step.reason = std::move(reason);
    // The subscribers of an expression may have changed, and with them its matches.
    if (!step.group.viewers.empty()) step.group.topics_version.reset();
    std::erase_if(step.group.viewers,
                  [&](const auto& one) { return !step.group.stored.members.contains(one.first); });
    resolve_regexes(step);
    const std::int32_t epoch = step.group.stored.epoch.value_or(GroupEpoch{1}).epoch;
    step.write(GroupEpochRecord{GroupEpoch{next_epoch(epoch), metadata_hash(step)}});
}

// Also adds the topics of the member to `sizes`.
Subscriber subscriber_of(const Step& step, const std::string& id, TopicSizes& sizes) {
    const StoredGroup& stored = step.group.stored;
    const ConsumerMember& member = stored.members.at(id);
    Subscriber subscriber{.previous = stored.target_of(id)};
    const auto add = [&](const std::string& name) {
        const metadata::Topic* topic = step.context.image.find_topic(name);
        if (topic == nullptr) return;
        subscriber.topics.insert(topic->id);
        sizes[topic->id] = static_cast<std::int32_t>(topic->partitions.size());
    };
    std::ranges::for_each(member.subscribed_topic_names, add);
    const auto matches = stored.regexes.find(member.subscribed_topic_regex.value_or(""));
    if (matches == stored.regexes.end()) return subscriber;
    const auto viewer = step.group.viewers.find(id);
    for (const std::string& topic : matches->second.topics) {
        if (viewer == step.group.viewers.end() || may_describe(step, viewer->second, topic))
            add(topic);
    }
    return subscriber;
}

// True if a member is to read a topic that only others with its expression may describe. A target
// that is already outdated does not count.
bool has_hidden_target(const Step& step) {
    const StoredGroup& stored = step.group.stored;
    if (stored.epoch->epoch != stored.assignment_epoch()) return false;
    return std::ranges::any_of(step.group.viewers, [&](const auto& viewer) {
        if (!stored.members.contains(viewer.first)) return false;
        TopicSizes sizes;
        const Subscriber subscriber = subscriber_of(step, viewer.first, sizes);
        return std::ranges::any_of(subscriber.previous, [&](const TopicIdPartition& partition) {
            return !subscriber.topics.contains(partition.topic);
        });
    });
}

void compute_target(Step& step) {
    const StoredGroup& stored = step.group.stored;
    // Static members first and by instance id, so that their ranges survive restarts.
    std::vector<std::string> ids;
    for (const auto& [instance, id] : stored.static_members)
        ids.push_back(id);
    for (const auto& [id, member] : stored.members) {
        if (find_static(step.group, member.instance_id) != id) ids.push_back(id);
    }
    TopicSizes sizes;
    std::vector<Subscriber> subscribers;
    for (const std::string& id : ids)
        subscribers.push_back(subscriber_of(step, id, sizes));
    const auto assign = assignor_of(step) == "range" ? assign_range : assign_uniform;
    std::vector<Partitions> targets = assign(subscribers, sizes);
    for (std::size_t i = 0; i < ids.size(); ++i) {
        if (!stored.targets.contains(ids[i]) || targets[i] != subscribers[i].previous)
            step.write(TargetRecord{ids[i], std::move(targets[i])});
    }
    step.write(
        TargetEpochRecord{TargetEpoch{stored.epoch->epoch, step.context.wall.milliseconds()}});
    step.group.assigned_at = step.context.now;
}

bool is_target_due(const Step& step) {
    const Group& group = step.group;
    if (group.stored.epoch->epoch == group.stored.assignment_epoch()) return false;
    return may_assign(step,
                      group.stored.members.size(),
                      step.settings().time(settings::group_consumer_assignment_interval,
                                           step.options.consumer.assignment_interval));
}

// Returns the target of a member without the topics that it no longer subscribes to. The two differ
// while the next target is postponed. Source: KAFKA-19431.
Partitions subscribed_target(const Step& step, const std::string& id) {
    TopicSizes sizes;
    Subscriber subscriber = subscriber_of(step, id, sizes);
    std::erase_if(subscriber.previous, [&](const TopicIdPartition& partition) {
        return !subscriber.topics.contains(partition.topic);
    });
    return std::move(subscriber.previous);
}

// Asserts that a member gains only partitions that no other member owns.
void check_handover(const Step& step, const std::string& id, const CurrentAssignment& next) {
    if (step.options.rules.handover == Handover::at_once) return;  // planted mistake
    const StoredGroup& stored = step.group.stored;
    const CurrentAssignment& current = stored.assignment_of(id);
    for (const auto& [partition, epoch] : next.assigned) {
        const bool is_own =
            current.assigned.contains(partition) || current.revoking.contains(partition);
        CHECK(is_own || !stored.owners.contains(partition));
    }
}

// Asserts that a member loses only partitions that it has reported as given up.
void check_release(const CurrentAssignment& current,
                   const CurrentAssignment& next,
                   const std::optional<Partitions>& reported) {
    for (const PartitionEpochs* owned : {&current.assigned, &current.revoking}) {
        for (const auto& [partition, epoch] : *owned) {
            const bool is_kept =
                next.assigned.contains(partition) || next.revoking.contains(partition);
            CHECK(is_kept || (reported && !reported->contains(partition)));
        }
    }
}

// Kafka requires this order when it loads the records.
void delete_member_records(Step& step, const std::string& id) {
    step.write(AssignmentRecord{id});
    step.write(TargetRecord{id});
    step.write(MemberRecord{id});
    step.group.timers.cancel({TimerKind::session, id});
    step.group.timers.cancel({TimerKind::rebalance, id});
}

}  // namespace

void note_viewer(Step& step, const std::string& id, const ConsumerMember& member) {
    if (step.context.authorizer == nullptr || member.subscribed_topic_regex.value_or("").empty())
        return;
    const std::string& host = step.client.host;
    const Viewer viewer{step.client.principal, host.substr(host.find('/') + 1)};
    if (std::exchange(step.group.viewers[id], viewer) != viewer) step.group.topics_version.reset();
}

bool has_unresolved_regex(const StoredGroup& stored) {
    return stored.regexes.size() != stored.subscribed_regexes.size();
}

std::int64_t metadata_hash(const Step& step) {
    return metadata_hash(*subscribed_topics(step.group, step.context.image), step.context.image);
}

Status check_room(const Step& step) {
    const std::int64_t limit = step.options.consumer.member_count_max;
    if (std::ssize(step.group.stored.members) < limit) return check_memory(step);
    return fail(WireError::group_max_size_reached,
                fmt::format("The group has reached group.consumer.max.size: {} members.", limit));
}

void update_member(Step& step, const std::string& id, ConsumerMember member) {
    auto& names = member.subscribed_topic_names;
    std::ranges::sort(names);
    names.erase(std::unique(names.begin(), names.end()), names.end());
    const auto wishes = [](const ConsumerMember& one) {
        return std::tie(one.subscribed_topic_names,
                        one.subscribed_topic_regex,
                        one.server_assignor);
    };
    const auto before = step.group.stored.members.find(id);
    const bool is_new = before == step.group.stored.members.end();
    if (!is_new && before->second == member) return;
    const bool has_new_wishes = is_new || wishes(before->second) != wishes(member);
    if (is_new) CHECK(!find_static(step.group, member.instance_id).has_value());
    step.has_new_member = is_new;
    if (is_new) step.emit(trace::kinds::MemberJoined{step.id(), id, member.client_id});
    step.write(MemberRecord{id, std::move(member)});
    if (has_new_wishes)
        begin_epoch(step, is_new ? "a member has joined" : "a subscription has changed");
}

void notice_new_topics(Step& step) {
    const bool has_same_topics = step.group.topics_version == step.context.topics_version;
    if (has_same_topics && !has_unresolved_regex(step.group.stored)) return;
    // The matches of an expression can change although the group keeps the same topics.
    const std::size_t record_count = step.outcome.records.size();
    resolve_regexes(step);
    if (step.outcome.records.size() > record_count ||
        metadata_hash(step) != step.group.stored.epoch->metadata_hash || has_hidden_target(step))
        begin_epoch(step, "a subscribed topic has changed");
}

void advance_member(Step& step, const std::string& id, const std::optional<Partitions>& reported) {
    const StoredGroup& stored = step.group.stored;
    step.set_timer({TimerKind::session, id}, session_timeout_of(step, id));
    notice_new_topics(step);
    if (is_target_due(step)) compute_target(step);
    const bool is_postponed = stored.assignment_epoch() != stored.epoch->epoch;
    const Partitions subscribed = is_postponed ? subscribed_target(step, id) : Partitions();
    // The planted mistake `at_once` hides the owners, so that every partition seems free.
    const OwnerCounts nobody;
    auto next =
        reconcile(stored.assignment_of(id),
                  {stored.assignment_epoch(), is_postponed ? subscribed : stored.target_of(id)},
                  reported,
                  step.options.rules.handover == Handover::at_once ? nobody : stored.owners);
    if (!next) return;
    check_handover(step, id, *next);
    check_release(stored.assignment_of(id), *next, reported);
    step.group.timers.cancel({TimerKind::rebalance, id});
    if (next->state == MemberState::unrevoked_partitions) start_rebalance_timeout(step, id);
    step.write(AssignmentRecord{id, std::move(next)});
    report_consumer_assignment(step, id);
}

// The partitions pass to the new id in one batch, so they are never free, and never have two
// owners. The old id leaves the group, which fences its process (check_identity).
void replace_consumer_member(Step& step, const Identity& old, const std::string& id) {
    const StoredGroup& stored = step.group.stored;
    ConsumerMember member = stored.members.at(old.member_id);
    Partitions target = stored.target_of(old.member_id);
    CurrentAssignment current = stored.assignment_of(old.member_id);
    current.epoch = current.previous_epoch = 0;
    delete_member_records(step, old.member_id);
    CHECK(!stored.members.contains(id));
    step.write(MemberRecord{id, std::move(member)});
    step.write(TargetRecord{id, std::move(target)});
    step.write(AssignmentRecord{id, std::move(current)});
    step.emit(
        trace::kinds::MemberRemoved{step.id(), old.member_id, "its instance has joined again"});
    step.emit(trace::kinds::MemberJoined{step.id(), id, step.client.id});
}

void remove_consumer_members(Step& step,
                             const std::set<std::string>& ids,
                             const std::string& reason) {
    for (const std::string& id : ids) {
        delete_member_records(step, id);
        step.emit(trace::kinds::MemberRemoved{step.id(), id, reason});
    }
    if (downgrade_group(step)) return;
    begin_epoch(step, "a member has left");
    // The time of the empty target is the start of the retention of offsets.
    if (step.group.stored.members.empty()) compute_target(step);
}

void delete_consumer_records(Step& step) {
    const StoredGroup& stored = step.group.stored;
    while (!stored.members.empty())
        delete_member_records(step, std::string(stored.members.begin()->first));
    while (!stored.regexes.empty())
        step.write(RegexRecord{stored.regexes.begin()->first});
    step.group.viewers.clear();
    step.write(TargetEpochRecord{});
    step.write(GroupEpochRecord{});
}

Duration session_timeout_of(const Step& step, const std::string& id) {
    if (const auto& classic = step.group.stored.members.at(id).classic_member_metadata)
        return Duration::milliseconds(classic->session_timeout_ms);
    return step.settings().time(settings::group_consumer_session_timeout,
                                step.options.consumer.session_timeout);
}

Duration heartbeat_interval_of(const Step& step) {
    return step.settings().time(settings::group_consumer_heartbeat_interval,
                                step.options.consumer.heartbeat_interval);
}

// Returns the assignor that most members have requested.
std::string assignor_of(const Step& step) {
    NameCounts votes;
    for (const auto& [id, member] : step.group.stored.members) {
        if (member.server_assignor) ++votes[*member.server_assignor];
    }
    return *std::ranges::max_element(step.options.consumer.assignors,
                                     {},
                                     [&](const std::string& name) { return votes[name]; });
}

// Heartbeats do not extend this timeout. A member whose application hangs can go on sending them,
// and would keep the partitions that it should revoke from their next owner forever. The invariant
// `revocation-ends` checks that the timer runs, and the test `ExpelsAMemberThatDoesNotRevoke` that
// it fires.
void start_rebalance_timeout(Step& step, const std::string& id) {
    const std::int32_t ms = std::max(step.group.stored.members.at(id).rebalance_timeout_ms, 100);
    step.group.timers.set_if_absent({TimerKind::rebalance, id},
                                    step.context.now + Duration::milliseconds(ms));
}

void resume_consumer_timers(Step& step) {
    Group& group = step.group;
    for (const auto& [id, member] : group.stored.members) {
        const Duration session = std::max(session_timeout_of(step, id), Duration::milliseconds(1));
        group.timers.set_if_absent({TimerKind::session, id}, step.context.now + session);
        if (group.stored.assignment_of(id).state == MemberState::unrevoked_partitions) {
            start_rebalance_timeout(step, id);
        } else {
            group.timers.cancel({TimerKind::rebalance, id});
        }
    }
}

// The partitions of an expelled member are free at once, although it may only be paused, and
// process some records for a second time. That is safe for the offsets: its rows are deleted in the
// same step, so check_committer() rejects its commits before any successor exists. store_offsets()
// asserts it.
void on_consumer_timer(Step& step, const TimerKey& timer) {
    if (!step.group.stored.members.contains(timer.member)) return;
    remove_consumer_members(step,
                            {timer.member},
                            timer.kind == TimerKind::session
                                ? "its session has timed out"
                                : "it did not revoke its partitions within the rebalance timeout");
}

void report_consumer_assignment(Step& step, const std::string& id) {
    const CurrentAssignment& current = step.group.stored.assignment_of(id);
    step.emit(trace::kinds::MemberAssigned{
        step.id(),
        id,
        current.epoch,
        partition_names(partitions_of(current.assigned), step.context.image)});
}

}  // namespace glasslog::coordinator
