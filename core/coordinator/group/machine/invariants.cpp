// What holds in every state of a coordinator, and between two states. See
// docs/explanation/groups.md, "Invariants".

#include "core/coordinator/group/machine/coordinator.hpp"
#include "core/coordinator/group/machine/tasks.hpp"

#include <algorithm>

namespace glasslog::coordinator {
namespace {

using Violation = std::optional<std::string_view>;

Violation check_classic(const Group& whole) {
    const ClassicGroup& group = whole.classic;
    const bool is_preparing = group.state == ClassicState::preparing_rebalance;
    const bool is_completing = group.state == ClassicState::completing_rebalance;
    if (!is_preparing && (group.state == ClassicState::empty) != group.members.empty())
        return "empty-without-members";
    if (!is_preparing && !group.members.empty() && !group.members.contains(group.leader))
        return "leader-is-member";
    if ((!is_preparing && !group.joining.empty()) || (!is_completing && !group.syncing.empty()))
        return "requests-wait-in-their-phase";
    if ((is_preparing && !whole.timers.contains({TimerKind::join})) ||
        (is_completing && !whole.timers.contains({TimerKind::sync})))
        return "rebalance-ends";
    if (!group.members.empty() && !group.elect_protocol()) return "common-protocol";
    for (const auto& [id, member] : group.members) {
        if (!whole.timers.contains({TimerKind::session, id})) return "session-ends";
    }
    return std::nullopt;
}

Violation check_consumer_member(const Group& group, const std::string& id) {
    const CurrentAssignment& current = group.stored.assignment_of(id);
    const Partitions& target = group.stored.target_of(id);
    if (!group.timers.contains({TimerKind::session, id})) return "session-ends";
    // A classic member has this timer only while it must join or sync.
    const bool is_classic = group.stored.members.at(id).classic_member_metadata.has_value();
    if (current.state == MemberState::unrevoked_partitions && !is_classic &&
        !group.timers.contains({TimerKind::rebalance, id}))
        return "revocation-ends";
    if (current.epoch > group.stored.assignment_epoch()) return "epochs-ordered";
    if (current.epoch < group.stored.assignment_epoch()) return std::nullopt;
    const Partitions assigned = partitions_of(current.assigned);
    if (!std::ranges::includes(target, assigned)) return "valid-member-epoch";
    // Until the next target, a member lacks the topics that it has unsubscribed from.
    if (group.stored.assignment_epoch() < group.stored.epoch->epoch) return std::nullopt;
    if (current.state == MemberState::stable && assigned != target) return "valid-stable-state";
    return std::nullopt;
}

Violation check_consumer(const Group& group) {
    const StoredGroup& stored = group.stored;
    if (!group.classic.members.empty() || stored.classic) return "one-group-type";
    if (stored.assignment_epoch() > stored.epoch->epoch) return "epochs-ordered";
    for (const auto& [partition, count] : stored.owners) {
        if (count != 1) return "single-owner";
    }
    Partitions targeted;
    for (const auto& [id, target] : stored.targets) {
        const std::size_t expected = targeted.size() + target.size();
        targeted.insert(target.begin(), target.end());
        if (targeted.size() != expected || !stored.members.contains(id)) return "legal-target";
    }
    for (const auto& [id, member] : stored.members) {
        if (const Violation violation = check_consumer_member(group, id)) return violation;
    }
    return std::nullopt;
}

template <typename Tables>
Violation check_members(const Group& group, const Tables& tables) {
    if (!group.classic.members.empty() || group.stored.classic || group.stored.epoch)
        return "one-group-type";
    if (tables.assignment_epoch() > tables.epoch->epoch) return "epochs-ordered";
    for (const auto& [id, member] : tables.members) {
        if (!group.timers.contains({TimerKind::session, id})) return "session-ends";
        if (row_or_empty(tables.assignments, id).member_epoch > tables.assignment_epoch())
            return "epochs-ordered";
    }
    return std::nullopt;
}

Violation check_share(const Group& group) {
    const ShareTopics topics = group.stored.share.topics.value_or(ShareTopics());
    for (const auto& deleting : topics.deleting_topics) {
        const auto is_same = [&](const auto& topic) { return topic.topic_id == deleting.topic_id; };
        if (std::ranges::any_of(topics.initializing_topics, is_same) ||
            std::ranges::any_of(topics.initialized_topics, is_same))
            return "no-start-while-deleting";
    }
    return check_members(group, group.stored.share);
}

Violation check_streams(const Group& group) {
    const StreamsTables& tables = group.stored.streams;
    Tasks active;
    std::set<std::pair<std::string, Task>> in_process;
    for (const auto& [id, assignment] : tables.assignments) {
        if (assignment.state == streams_member_revoking &&
            !group.timers.contains({TimerKind::rebalance, id}))
            return "revocation-ends";
        const RoleTasks owned = owned_tasks(assignment);
        for (const Task& task : owned.active) {
            if (!active.insert(task).second) return "single-owner";
        }
        for (const Tasks* role : {&owned.active, &owned.standby}) {
            const auto is_first = [&, &member = id](const Task& task) {
                return in_process.emplace(row_or_empty(tables.members, member).process_id, task)
                    .second;
            };
            if (!std::ranges::all_of(*role, is_first)) return "one-copy-per-process";
        }
    }
    return check_members(group, tables);
}

Violation check_group(const Group& group) {
    switch (group.type()) {
        case GroupType::classic:
            return check_classic(group);
        case GroupType::consumer:
            return check_consumer(group);
        case GroupType::share:
            return check_share(group);
        case GroupType::streams:
            return check_streams(group);
    }
    UNREACHABLE();
}

// Negative epochs mark a static member that restarts.
bool has_lower_epoch(const Group& before, const Group& after) {
    const bool is_upgrade = !before.classic.members.empty() && after.is_consumer_group();
    if (before.type() != after.type() && !is_upgrade) return false;
    if (after.summary().generation < before.summary().generation) return true;
    return std::ranges::any_of(after.stored.assignments, [&](const auto& entry) {
        const std::int32_t epoch = entry.second.epoch;
        return epoch >= 0 && epoch < before.stored.assignment_of(entry.first).epoch;
    });
}

}  // namespace

Violation check_invariants(const State& state) {
    for (const auto& [id, group] : state.groups) {
        if (state.timers.next() > group.timers.next()) return "timers-fire";
        if (const Violation violation = check_group(group)) return violation;
    }
    return std::nullopt;
}

Violation check_step(const State& before, const State& after) {
    for (const auto& [id, group] : after.groups) {
        const auto earlier = before.groups.find(id);
        if (earlier == before.groups.end()) continue;
        if (has_lower_epoch(earlier->second, group)) return "epoch-monotonic";
        const auto& was = earlier->second.stored.streams.topics;
        const auto& is = group.stored.streams.topics;
        if (was && is && *was != *is) return "topology-stays";
    }
    return std::nullopt;
}

}  // namespace glasslog::coordinator
