#include "sim/properties/groups.hpp"

#include "core/base/internal_topics.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>

namespace glasslog::sim {
namespace {

// Returns what is still missing of a task. copies_max: with the active one.
std::optional<std::string> task_assigned(const GroupRecord& group,
                                         const std::string& task,
                                         std::int64_t copies_max) {
    std::set<std::string> processes;
    std::int64_t active = 0;
    std::int64_t standby = 0;
    for (const auto& [node, application] : group.applications) {
        if (application.is_running) processes.insert(application.process);
        active += application.owned.contains(task) ? 1 : 0;
        standby += application.standby.contains(task) ? 1 : 0;
    }
    const std::int64_t copies = std::min<std::int64_t>(copies_max, std::ssize(processes));
    if (active == 1 && standby == copies - 1) return std::nullopt;
    return fmt::format("{} has {} active and {} standby tasks", task, active, standby);
}

// True if the coordinator may hand the partition on although the application has not revoked it.
// That is so for an expelled member, and for two kinds of static members, which stay in the group
// (KIP-345): one that has missed a rebalance, and one that has left, for example because its
// application did not poll.
bool is_dispossessed(const GroupRecord& group,
                     const ApplicationView& application,
                     const std::string& id,
                     const std::string& partition) {
    const auto member = group.newest().members.find(id);
    if (member == group.newest().members.end()) return true;
    if (!application.is_static || member->second.has(partition)) return false;
    const bool has_left = member->second.generation < 0;
    return has_left || group.maybe_absent.contains(id);
}

// True if a reader that is asked to start at `start` can receive `first` as its first record.
bool is_first_from(Offset start, Offset first, const GroupInput& input) {
    return start >= Offset(0) && start <= first &&
           !input.promises.first_due(input.partition, start, first, input.is_read_committed);
}

// An offset beyond the end of a recreated topic is one of the former topic, and shows no progress:
// its member must get OFFSET_OUT_OF_RANGE and read from the start (auto.offset.reset). A member
// that goes to the end instead leaves no sign of that.
Offset reached_by(const GroupRecord& group,
                  const ApplicationView& owner,
                  const std::string& name,
                  Offset log_end) {
    const GroupPartition& partition = group.partitions.at(name);
    const Ownership& ownership = owner.owned.at(name);
    const Offset own = owner.commits ? ownership.committed : ownership.next;
    const Offset highest = std::max({group.position(name), own, Offset(0)});
    if (highest <= log_end || !partition.has_mixed_topics || owner.has_started_at_latest)
        return highest;
    // The late commit may have replaced the one at which the owner has started.
    Offset reached = own <= log_end ? std::max(own, Offset(0)) : Offset(0);
    const std::size_t first = std::max(ownership.first_commit, partition.first_of_topic);
    for (const AppendedCommit& commit : partition.commits_since(first)) {
        if (commit.offset <= log_end) reached = std::max(reached, commit.offset);
    }
    return reached;
}

std::int64_t partition_count_of(const GroupRecord& group, const std::string& internal_topic) {
    return std::ranges::count(group.internal_partitions, internal_topic, &TopicPartition::topic);
}

std::int64_t source_partition_count(const GroupRecord& group, const std::string& id) {
    const std::string repartition = repartition_topic(id);
    return std::ranges::count_if(group.partitions, [&](const auto& entry) {
        return !entry.second.name.topic.empty() && entry.second.name.topic != repartition;
    });
}

bool can_share_group(const ApplicationView& a, const ApplicationView& b, bool may_migrate) {
    if (a.protocol == MemberProtocol::streams || b.protocol == MemberProtocol::streams)
        return a.protocol == b.protocol && a.topic == b.topic;
    if (a.protocol != b.protocol) return may_migrate;
    return a.protocol != MemberProtocol::classic || a.assignor == b.assignor;
}

std::string excuse_for_bypass(Bypass bypass) {
    switch (bypass) {
        case Bypass::unexplained:
            return {};
        case Bypass::deleted:
            return excuse_for(LossReason::below_log_start);
        case Bypass::latest:
            return "a member without a usable offset starts at the end of the log";
    }
    return {};
}

}  // namespace

std::optional<std::string> single_owner(const GroupRecord& group,
                                        NodeId node,
                                        const std::string& member,
                                        const std::string& partition) {
    if (is_dispossessed(group, group.applications.at(node), member, partition)) return std::nullopt;
    for (const auto& [id, other] : group.applications) {
        if (other.member == member || !other.owned.contains(partition)) continue;
        if (is_dispossessed(group, other, other.member, partition)) continue;
        return fmt::format("{} receives {}, which {} still owns", member, partition, other.name);
    }
    return std::nullopt;
}

std::optional<std::string> commit_fenced(const CoordinatorView& view,
                                         const trace::kinds::OffsetCommitted& commit) {
    const auto member = view.members.find(commit.member);
    if (member == view.members.end())
        return fmt::format("{} commits {}, but is not a member",
                           commit.member,
                           partition_text(commit));
    const std::int32_t current = view.is_classic ? view.generation : member->second.generation;
    if (view.is_classic ? commit.generation == current : commit.generation <= current)
        return std::nullopt;
    return fmt::format("{} commits with generation {} instead of {}",
                       commit.member,
                       commit.generation,
                       current);
}

std::optional<Evidence> committed_no_regress(const GroupRecord& group,
                                             const CoordinatorView& view,
                                             const trace::kinds::OffsetCommitted& commit) {
    const std::string partition = partition_text(commit);
    const auto last = view.commits.find(partition);
    if (last == view.commits.end() || commit.offset >= last->second.offset ||
        commit.member == last->second.member)
        return std::nullopt;
    const auto member = view.members.find(commit.member);
    const auto assignee = group.last_assignees.find(partition);
    const bool is_last =
        assignee != group.last_assignees.end() && assignee->second == commit.member;
    if (member != view.members.end() && (is_last || member->second.has(partition)))
        return std::nullopt;
    return Evidence{fmt::format("the committed offset of {} goes back from {} to {}",
                                partition,
                                last->second.offset,
                                commit.offset),
                    {.partition = partition}};
}

std::optional<Evidence> offset_survives(const GroupRecord& group, const std::string& name) {
    const GroupPartition& partition = group.partitions.at(name);
    const Offset offset = group.newest().committed(name);
    if (partition.is_commit_since(partition.acknowledged, offset)) return std::nullopt;
    const AppendedCommit& acknowledged = partition.commits[partition.acknowledged];
    return Evidence{
        .text = fmt::format("the commit of {} offset {} was acknowledged, but broker {} has {}",
                            name,
                            acknowledged.offset,
                            group.newest().node,
                            offset),
        .affected = {.partition = name}};
}

// An offset expires when its topic has had no subscriber for the retention time (KIP-211). The
// coordinator's clock counts whole milliseconds, and its events can wait for a write.
std::optional<Evidence> offset_has_expired(const CoordinatorView& view,
                                           const GroupPartition& partition,
                                           Duration retention,
                                           Instant now) {
    const std::string name = partition.name.text();
    const auto evidence = [&](std::string_view why) {
        return Evidence{fmt::format("the committed offset of {} is deleted {}", name, why),
                        {.partition = name}};
    };
    for (const auto& [id, member] : view.members) {
        if (member.has(name)) return evidence("while a member has the partition");
    }
    Instant since = partition.commits[partition.acknowledged].at;
    if (view.members.empty()) since = std::max(since, view.member_removed_at);
    if (now - since >= retention / 10 * 9) return std::nullopt;
    return evidence(fmt::format("after {}, but the retention is {}", now - since, retention));
}

std::optional<std::string> static_member_survives(const GroupRecord& group,
                                                  const std::string& member) {
    if (group.newest().members.contains(member) || group.removed_members.contains(member))
        return std::nullopt;
    return fmt::format("the static member {} had partitions, but broker {} does not know it",
                       member,
                       group.newest().node);
}

std::optional<std::string> generation_monotonic(const CoordinatorView& view,
                                                const trace::kinds::GroupChanged& change) {
    if (view.is_classic != (change.protocol == trace::GroupProtocol::classic)) return std::nullopt;
    if (change.state == trace::GroupState::dead) return std::nullopt;
    const bool ends_join_phase =
        view.joining_since && change.state != trace::GroupState::preparing_rebalance;
    if (ends_join_phase && change.generation == view.generation)
        return fmt::format("a rebalance keeps the generation {}", view.generation);
    if (change.generation >= view.generation) return std::nullopt;
    return fmt::format("the generation goes back from {} to {}",
                       view.generation,
                       change.generation);
}

std::optional<std::string> generation_monotonic(const CoordinatorView& view,
                                                const trace::kinds::MemberAssigned& change) {
    const auto member = view.members.find(change.member);
    if (member == view.members.end() || change.generation < 1 ||
        change.generation >= member->second.generation)
        return std::nullopt;
    return fmt::format("the epoch of {} goes back from {} to {}",
                       change.member,
                       member->second.generation,
                       change.generation);
}

std::optional<Evidence> resume_rule(const GroupRecord& group,
                                    const ApplicationView& application,
                                    const trace::kinds::ReadingResumed& first,
                                    const Promises& promises) {
    const std::string name = partition_text(first);
    const auto owned = application.owned.find(name);
    if (owned == application.owned.end())
        return Evidence{fmt::format("{} reads {}, which it does not own", application.name, name),
                        {.partition = name}};
    const GroupPartition& partition = group.partitions.at(name);
    const GroupInput input{promises, partition.name, application.has_read_committed};
    const Offset log_start = promises.log_start(partition.name);
    // The log start can pass a record between its Fetch and the poll that returns it.
    const bool fits_reset = application.has_started_at_latest ||
                            is_first_from(std::min(log_start, first.offset), first.offset, input);
    const auto commits = partition.commits_since(owned->second.first_commit);
    const auto explains = [&](const AppendedCommit& commit) {
        const bool is_outside = commit.offset < log_start || commit.is_beyond_end;
        return (is_outside && fits_reset) || is_first_from(commit.offset, first.offset, input);
    };
    if (std::any_of(commits.rbegin(), commits.rend(), explains)) return std::nullopt;
    return Evidence{
        .text = fmt::format("{} reads {} from offset {}, but the committed offset is {}",
                            application.name,
                            name,
                            first.offset,
                            commits.front().offset),
        .affected = {.partition = name, .offset = first.offset}};
}

bool has_room_for_all(const GroupRecord& group, const GroupLimits& limits) {
    std::int64_t running = 0;
    for (const auto& [node, one] : group.applications) {
        if (!one.is_running) continue;
        ++running;
        const auto fits = [&](const auto& other) {
            return !other.second.is_running ||
                   can_share_group(one, other.second, limits.may_migrate);
        };
        if (!std::ranges::all_of(group.applications, fits)) return false;
    }
    if (group.is_streams) return running <= limits.streams_member_count_max;
    return running <= (group.newest().is_classic ? limits.classic_member_count_max
                                                 : limits.consumer_member_count_max);
}

bool has_outgrown_topology(const GroupRecord& group, const std::string& id) {
    if (!group.is_streams) return false;
    const auto is_too_small = [&](const std::string& topic) {
        const std::int64_t count = partition_count_of(group, topic);
        return count > 0 && count < source_partition_count(group, id);
    };
    return is_too_small(repartition_topic(id)) || is_too_small(changelog_topic(id));
}

std::optional<std::string> members_converge(const GroupRecord& group,
                                            const std::string& id,
                                            const GroupLimits& limits) {
    const CoordinatorView& view = group.newest();
    const auto running = std::ranges::count_if(group.applications, [](const auto& entry) {
        return entry.second.is_running;
    });
    const auto members = std::ssize(view.members);
    if (members > running || members < (has_room_for_all(group, limits) ? running : 1))
        return fmt::format("{} members, but {} running applications", members, running);
    if (has_outgrown_topology(group, id)) {
        if (view.is_not_ready) return std::nullopt;
        return "its internal topics have too few partitions, but the group is ready";
    }
    if (!view.is_stable) return "the rebalance has not ended";
    return std::nullopt;
}

// The last commit that the owner saw succeed counts, because an earlier one that had timed out can
// arrive later and leave a lag.
std::optional<std::string> partition_converges(const GroupRecord& group,
                                               const std::string& name,
                                               Offset log_end,
                                               const Promises& promises) {
    const auto owns = [&](const auto& entry) { return entry.second.owned.contains(name); };
    const auto owners = std::ranges::count_if(group.applications, owns);
    if (owners != 1) return fmt::format("{} has {} owners", name, owners);
    const ApplicationView& owner = std::ranges::find_if(group.applications, owns)->second;
    const Ownership& ownership = owner.owned.at(name);
    const GroupPartition& partition = group.partitions.at(name);
    const Offset reached = reached_by(group, owner, name, log_end);
    if (!promises.first_due(partition.name, reached, log_end, owner.has_read_committed))
        return std::nullopt;
    if (reached >= ownership.next && may_be_at_latest(owner, partition, ownership, promises))
        return std::nullopt;
    return fmt::format("{} has reached offset {} of {} in {}", owner.name, reached, log_end, name);
}

std::optional<std::string> load_is_even(const GroupRecord& group, const std::string& topic) {
    const auto is_of_topic = [&](const auto& owned) {
        return group.partitions.at(owned.first).name.topic == topic;
    };
    std::set<std::int64_t> counts;
    for (const auto& [node, application] : group.applications) {
        if (application.is_running)
            counts.insert(std::ranges::count_if(application.owned, is_of_topic));
    }
    if (*counts.rbegin() - *counts.begin() <= 1) return std::nullopt;
    return fmt::format("one member has {} partitions of {}, and another {}",
                       *counts.rbegin(),
                       topic,
                       *counts.begin());
}

// A gap that Kafka does not allow is preferred, so that no other gap hides it.
std::optional<Evidence> at_least_once(const GroupRecord& group,
                                      const std::string& name,
                                      const Promises& promises) {
    const PartitionProgress::Gaps gaps = group.gaps(name, promises);
    std::int64_t count = 0;
    const PartitionProgress::Gaps::Piece* worst = nullptr;
    for (const auto& [last, piece] : gaps.pieces()) {
        count += piece.range.count();
        if (worst == nullptr || piece.value < worst->value) worst = &piece;
    }
    if (worst == nullptr) return std::nullopt;
    Evidence evidence{fmt::format("{} records of {} were skipped", count, name),
                      {.partition = name}};
    evidence.excuse = excuse_for_bypass(worst->value);
    if (evidence.excuse.empty() && group.has(&ApplicationView::has_committed_before))
        evidence.excuse = "a member commits records before it processes them";
    return evidence;
}

std::optional<Evidence> at_most_once(const GroupRecord& group,
                                     const trace::kinds::RecordProcessed& record) {
    const std::string name = partition_text(record);
    const GroupPartition& partition = group.partitions.at(name);
    if (!partition.progress.is_done(record.offset)) return std::nullopt;
    return Evidence{.text = fmt::format("{} offset {} is processed twice", name, record.offset),
                    .affected = {.partition = name, .offset = record.offset},
                    .excuse = group.has(&ApplicationView::has_committed_later)
                                  ? "a member processes records before it commits them"
                                  : partition.why_position_is_back};
}

std::optional<std::string> one_copy_per_process(const GroupRecord& group,
                                                NodeId node,
                                                const trace::kinds::PartitionsChanged& change,
                                                const std::string& task) {
    const CoordinatorView& view = group.newest();
    const ApplicationView& own = group.applications.at(node);
    if (!view.members.contains(change.member)) return std::nullopt;
    if (change.change == trace::AssignmentChange::standby && own.standby.contains(task))
        return std::nullopt;
    for (const auto& [id, other] : group.applications) {
        if (other.process != own.process || !view.members.contains(other.member)) continue;
        if (!other.owned.contains(task) && !other.standby.contains(task)) continue;
        return fmt::format("{} receives {}, which {} of the same process has",
                           own.name,
                           task,
                           other.name);
    }
    return std::nullopt;
}

std::optional<std::string> tasks_assigned(const GroupRecord& group,
                                          const std::string& id,
                                          const GroupLimits& limits) {
    for (const auto& [name, partition] : group.partitions) {
        if (partition.name.topic.empty()) continue;
        const bool is_stateful = partition.name.topic == repartition_topic(id);
        if (auto missing = task_assigned(group, name, is_stateful ? 1 + limits.standby_count : 1))
            return missing;
    }
    const std::int64_t wanted = 2 * source_partition_count(group, id);
    if (std::ssize(group.internal_partitions) == wanted) return std::nullopt;
    return fmt::format("the internal topics have {} partitions instead of {}",
                       group.internal_partitions.size(),
                       wanted);
}

}  // namespace glasslog::sim
