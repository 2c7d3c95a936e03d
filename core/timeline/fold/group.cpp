// Groups: their members, committed offsets and processed records; the locks of share groups.

#include "core/trace/kinds/group.hpp"

#include "core/timeline/fold/rule.hpp"
#include "core/trace/kinds/group.hpp"

#include <algorithm>
#include <array>

namespace glasslog::trace {
namespace {

// Null if the snapshot has no room for another group.
GroupPicture* pictured_group(const Step& step, const std::string& id) {
    auto& groups = step.snapshot.groups.edit();
    return groups.size() < pictured_groups_max || groups.contains(id) ? &groups[id].edit()
                                                                      : nullptr;
}

void take_over(GroupPicture& group, NodeId node) {
    if (group.coordinator != no_node) group.former_coordinators.insert(group.coordinator);
    group.former_coordinators.erase(node);
    group.coordinator = node;
    group.members.clear();
    group.committed.clear();
}

// Null also for events of a former coordinator: one that is cut off still expels members.
GroupPicture* coordinated_group(const Step& step, const std::string& id) {
    GroupPicture* const group = pictured_group(step, id);
    if (group == nullptr || group->former_coordinators.contains(step.event.node)) return nullptr;
    if (group->coordinator != step.event.node) take_over(*group, step.event.node);
    return group;
}

// The member id itself if the trace does not have the client id.
std::string client_of_member(const GroupPicture& group, const std::string& member) {
    const auto current = group.members.find(member);
    if (current != group.members.end()) return current->second.client;
    const auto removed = std::ranges::find(group.removed, member, &RemovalPicture::member);
    return removed == group.removed.end() ? member : removed->client;
}

void group_loaded(const Step& step, const kinds::GroupLoaded& k) {
    if (GroupPicture* const group = pictured_group(step, k.group))
        take_over(*group, step.event.node);
}

void group_changed(const Step& step, const kinds::GroupChanged& k) {
    GroupPicture* const group = coordinated_group(step, k.group);
    if (group == nullptr) return;
    group->protocol = k.protocol;
    group->state = k.state;
    group->generation = k.generation;
    if (k.state == GroupState::dead) step.snapshot.groups.edit().erase(k.group);
}

void member_joined(const Step& step, const kinds::MemberJoined& k) {
    if (GroupPicture* const group = coordinated_group(step, k.group))
        group->members[k.member].client = k.client;
}

void member_assigned(const Step& step, const kinds::MemberAssigned& k) {
    GroupPicture* const group = coordinated_group(step, k.group);
    if (group == nullptr) return;
    const MemberPicture member{client_of_member(*group, k.member), k.partitions.items()};
    group->members[k.member] = member;
}

void member_removed(const Step& step, const kinds::MemberRemoved& k) {
    GroupPicture* const group = coordinated_group(step, k.group);
    if (group == nullptr) return;
    group->removed.push_back({k.member, client_of_member(*group, k.member)});
    if (group->removed.size() > removed_members_max) group->removed.pop_front();
    group->members.erase(k.member);
}

void offset_committed(const Step& step, const kinds::OffsetCommitted& k) {
    GroupPicture* const group = coordinated_group(step, k.group);
    if (group == nullptr) return;
    const std::string partition = PartitionName{k.topic, k.partition}.text();
    group->committed[partition] = k.offset;
    if (k.offset < Offset(0)) group->committed.erase(partition);
}

void commit_refused(const Step& step, const kinds::CommitRefused& k) {
    if (!step.snapshot.groups->contains(k.group)) return;
    if (GroupPicture* const group = coordinated_group(step, k.group))
        group->refusal = RefusalPicture{client_of_member(*group, k.member), k.error};
}

// The offsets [from, upto) without markers, aborted records and gaps, which no application misses.
// Offsets whose batches are too old to be in the snapshot do not count if the log has such ones.
std::int64_t skipped_count(const Snapshot& snapshot,
                           const std::string& partition,
                           Offset from,
                           Offset upto) {
    if (upto <= from) return 0;
    const ReplicaPicture* log = nullptr;
    for (const auto& [key, replica] : *snapshot.replicas) {
        if (!partition.starts_with(key.name.topic) || key.name.text() != partition) continue;
        if (log == nullptr || replica->log_end > log->log_end) log = &*replica;
    }
    if (log == nullptr) return upto - from;
    if (log->transactional.size() == pictured_records_max)
        from = std::max(from, log->transactional.front().base);
    if (log->gaps.size() == pictured_records_max) from = std::max(from, log->gaps.front().base);
    const auto overlap = [&](const auto& range) {
        return std::max<std::int64_t>(0,
                                      std::min(upto, range.last + 1) - std::max(from, range.base));
    };
    std::int64_t count = upto - from;
    for (const TransactionalPicture& batch : log->transactional) {
        if (batch.is_marker() || batch.outcome == Outcome::aborted) count -= overlap(batch);
    }
    for (const GapPicture& gap : log->gaps)
        count -= overlap(gap);
    return std::max<std::int64_t>(count, 0);
}

// The new owner begins at the committed offset, also if that is beyond the processed records.
void partitions_changed(const Step& step, const kinds::PartitionsChanged& k) {
    GroupPicture* const group = pictured_group(step, k.group);
    if (group == nullptr || k.change != AssignmentChange::assigned) return;
    for (const std::string& partition : k.partitions.items()) {
        const auto committed = group->committed.find(partition);
        Offset& upto = group->processing.upto[partition];
        if (committed == group->committed.end() || committed->second <= upto) continue;
        group->processing.skipped +=
            skipped_count(step.snapshot, partition, upto, committed->second);
        upto = committed->second;
    }
}

void record_processed(const Step& step, const kinds::RecordProcessed& k) {
    GroupPicture* const group = pictured_group(step, k.group);
    if (group == nullptr) return;
    ProcessingPicture& processing = group->processing;
    const std::string partition = PartitionName{k.topic, k.partition}.text();
    Offset& upto = processing.upto[partition];
    ++processing.count;
    if (k.offset < upto) {
        ++processing.repeated;
        return;
    }
    processing.skipped += skipped_count(step.snapshot, partition, upto, k.offset);
    upto = k.offset + 1;
}

// The events that follow restore what the new leader has read.
void share_loaded(const Step& step, const kinds::ShareLoaded& k) {
    GroupPicture* const group = pictured_group(step, k.group);
    if (group == nullptr) return;
    QueuePicture& queue = group->queues[PartitionName{k.topic, k.partition}.text()];
    if (k.leader_epoch < queue.leader_epoch) return;
    queue.leader = step.event.node;
    queue.leader_epoch = k.leader_epoch;
    queue.first = queue.first == no_offset ? k.start : std::min(queue.first, k.start);
    queue.start = k.start;
    queue.records.erase(queue.records.lower_bound(k.start), queue.records.end());
}

void share_changed(const Step& step, const kinds::ShareChanged& k) {
    GroupPicture* const group = pictured_group(step, k.group);
    if (group == nullptr || k.start < Offset(0) || k.start > Offset(INT64_MAX / 2)) return;
    QueuePicture& queue = group->queues[PartitionName{k.topic, k.partition}.text()];
    if (queue.leader != no_node && queue.leader != step.event.node) return;
    queue.start = k.start;
    const Offset lowest = k.start - queued_before_count;
    const Instant lock_end =
        step.event.time + Duration::milliseconds(std::clamp<std::int64_t>(k.lock_ms, 0, INT32_MAX));
    const QueuedPicture record{k.state, k.deliveries, client_of_member(*group, k.member), lock_end};
    for (Offset at = std::max(k.first, lowest);
         at <= std::min(k.last, k.start + queued_after_count);
         at = at + 1)
        queue.records[at] = record;
    queue.records.erase(queue.records.begin(), queue.records.lower_bound(lowest));
}

void work_reported(const Step& step, const kinds::WorkReported& k) {
    GroupPicture* const group =
        k.what == WorkStep::processed ? pictured_group(step, k.group) : nullptr;
    if (group != nullptr) ++group->processing.count;
}

}  // namespace

std::span<const Rule> group_rules() {
    static constexpr std::array rules{rule<group_loaded>,
                                      rule<group_changed>,
                                      rule<member_joined>,
                                      rule<member_assigned>,
                                      rule<member_removed>,
                                      rule<offset_committed>,
                                      rule<commit_refused>,
                                      rule<partitions_changed>,
                                      rule<record_processed>,
                                      rule<share_loaded>,
                                      rule<share_changed>,
                                      rule<work_reported>};
    return rules;
}

}  // namespace glasslog::trace
