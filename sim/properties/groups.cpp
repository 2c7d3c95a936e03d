#include "sim/properties/groups.hpp"

#include <fmt/format.h>

#include <algorithm>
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

}  // namespace

std::optional<std::string> single_owner(const GroupRecord& group,
                                        const std::string& member,
                                        const std::string& partition) {
    const CoordinatorView& view = group.newest();
    if (!view.members.contains(member)) return std::nullopt;
    for (const auto& [node, other] : group.applications) {
        if (other.member == member || !other.owned.contains(partition)) continue;
        if (!view.members.contains(other.member) || other.is_static) continue;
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

std::optional<Evidence> committed_no_regress(const CoordinatorView& view,
                                             const trace::kinds::OffsetCommitted& commit) {
    const std::string partition = partition_text(commit);
    const auto last = view.commits.find(partition);
    if (last == view.commits.end() || commit.offset >= last->second.offset ||
        commit.member == last->second.member)
        return std::nullopt;
    const auto member = view.members.find(commit.member);
    if (member != view.members.end() &&
        std::ranges::count(member->second.partitions, partition) > 0)
        return std::nullopt;
    return Evidence{fmt::format("the committed offset of {} goes back from {} to {}",
                                partition,
                                last->second.offset,
                                commit.offset),
                    {.partition = partition}};
}

std::optional<Evidence> offsets_survive_failover(const GroupRecord& group) {
    for (const auto& [name, partition] : group.partitions) {
        const Offset offset = group.newest().committed(name);
        if (partition.is_deleted || partition.is_commit_since(partition.acknowledged, offset))
            continue;
        return Evidence{
            fmt::format("the commit of {} offset {} was acknowledged, but broker {} has {}",
                        name,
                        partition.commits[partition.acknowledged],
                        group.newest().node,
                        offset),
            {.partition = name}};
    }
    return std::nullopt;
}

std::optional<std::string> generation_monotonic(const CoordinatorView& view,
                                                const trace::kinds::GroupChanged& change) {
    if (view.is_classic != (change.protocol == trace::GroupProtocol::classic)) return std::nullopt;
    if (change.generation >= view.generation || change.state == trace::GroupState::dead)
        return std::nullopt;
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
                                    Offset log_start) {
    const std::string name = partition_text(first);
    const auto owned = application.owned.find(name);
    if (owned == application.owned.end())
        return Evidence{fmt::format("{} reads {}, which it does not own", application.name, name),
                        {.partition = name}};
    if (!group.newest().members.contains(application.member)) return std::nullopt;
    const GroupPartition& partition = group.partitions.at(name);
    Offset from = first.offset;  // it may have skipped markers and aborted records
    for (; partition.hidden.contains(from - 1); from = from - 1) {
        if (partition.is_commit_since(owned->second, from)) return std::nullopt;
    }
    if (partition.is_commit_since(owned->second, from)) return std::nullopt;
    const Offset committed = partition.commits[owned->second];
    if (committed < log_start && (application.starts_at_latest || from <= log_start))
        return std::nullopt;
    return Evidence{fmt::format("{} reads {} from offset {}, but the committed offset is {}",
                                application.name,
                                name,
                                first.offset,
                                committed),
                    {.partition = name, .offset = first.offset}};
}

std::optional<std::string> members_converge(const GroupRecord& group) {
    const CoordinatorView& view = group.newest();
    const auto running = std::ranges::count_if(group.applications, [](const auto& entry) {
        return entry.second.is_running;
    });
    if (std::ssize(view.members) != running)
        return fmt::format("{} members, but {} running applications", view.members.size(), running);
    if (!view.is_stable) return "the rebalance has not ended";
    return std::nullopt;
}

std::optional<std::string> partition_converges(const GroupRecord& group,
                                               const std::string& name,
                                               Offset log_end) {
    const auto owns = [&](const auto& entry) { return entry.second.owned.contains(name); };
    const auto owners = std::ranges::count_if(group.applications, owns);
    if (owners != 1) return fmt::format("{} has {} owners", name, owners);
    const ApplicationView& owner = std::ranges::find_if(group.applications, owns)->second;
    const Offset committed = group.newest().committed(name);
    if (owner.starts_at_latest && committed == no_offset) return std::nullopt;
    const Offset reached =
        std::max(committed, owner.commits ? Offset(0) : group.partitions.at(name).processed_end());
    if (group.partitions.at(name).next_visible(reached) >= log_end) return std::nullopt;
    return fmt::format("{} has reached offset {} of {} in {}", owner.name, reached, log_end, name);
}

std::optional<Evidence> at_least_once(const GroupRecord& group) {
    for (const auto& [name, partition] : group.partitions) {
        if (group.skipped(name) > 0)
            return Evidence{fmt::format("{} records of {} were skipped", group.skipped(name), name),
                            {.partition = name}};
    }
    return std::nullopt;
}

std::optional<Evidence> at_most_once(const GroupRecord& group,
                                     const trace::kinds::RecordProcessed& record) {
    const std::string name = partition_text(record);
    const GroupPartition& partition = group.partitions.at(name);
    if (!partition.processed.contains(record.offset) || partition.rewound.contains(record.offset))
        return std::nullopt;
    return Evidence{fmt::format("{} offset {} is processed twice", name, record.offset),
                    {.partition = name, .offset = record.offset}};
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

std::optional<std::string> tasks_assigned(const std::string& id, const GroupRecord& group) {
    const auto runs = [](const auto& entry) { return entry.second.is_running; };
    if (!group.is_streams || std::ranges::none_of(group.applications, runs)) return std::nullopt;
    std::size_t source_count = 0;
    for (const auto& [name, partition] : group.partitions) {
        if (partition.topic.empty()) continue;
        const bool is_stateful = partition.topic == repartition_topic(id);
        if (!is_stateful) ++source_count;
        if (auto missing = task_assigned(group, name, is_stateful ? 1 + group.standby_count : 1))
            return missing;
    }
    if (group.internal_partitions.size() == 2 * source_count) return std::nullopt;
    return fmt::format("the internal topics have {} partitions instead of {}",
                       group.internal_partitions.size(),
                       2 * source_count);
}

}  // namespace glasslog::sim
