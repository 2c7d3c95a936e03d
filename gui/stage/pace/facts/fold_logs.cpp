// The logs of partitions: their replicas, leaders, records and high watermarks.

#include "gui/model/partitions.hpp"
#include "gui/stage/pace/facts/fold.hpp"

#include <algorithm>

namespace glasslog::gui::pace {
namespace {

constexpr std::size_t noted_copies_max = 8;

// Returns null for an internal topic, and for what has no place on the stage.
PartitionFacts* add_replica(Facts& facts, const PartitionName& name, NodeId node) {
    if (is_internal_topic(name.topic) || name.partition < PartitionIndex(0)) return nullptr;
    if (facts.node(node) == nullptr) return nullptr;
    if (facts.partitions.size() == partitions_max && !facts.partitions.contains(name))
        return nullptr;
    facts.partitions[name].logs.try_emplace(node);
    return facts.edit(name);
}

LogFacts* edit_log(Facts& facts, const PartitionName& name, NodeId node) {
    PartitionFacts* const partition = facts.edit(name);
    if (partition == nullptr) return nullptr;
    const auto log = partition->logs.find(node);
    return log == partition->logs.end() ? nullptr : &log->second;
}

void change_leader(const Facts& facts, PartitionFacts& partition, NodeId leader, Instant time) {
    const NodeId last = partition.leader == no_node ? partition.former_leader : partition.leader;
    if (leader != last) partition.former_leader = last;
    partition.is_failover = leader != last && leader != no_node && facts.is_gone(last);
    partition.leader = leader;
    partition.elected = time;
    if (const LogFacts* const log = partition.leader_log())
        partition.end_when_elected = log->spans.end();
}

// What the leader does not have is not readable, even if it once was.
void doubt_leader(Facts& facts, const PartitionName& name) {
    PartitionFacts& partition = *facts.edit(name);
    const LogFacts* const log = partition.leader_log();
    if (log == nullptr) return;
    partition.high_watermark = std::min(partition.high_watermark, log->spans.end());
    partition.lag_end = std::min(partition.lag_end, partition.high_watermark);
    facts.doubtful.insert(name);
}

void note_append(Facts& facts, PartitionFacts& partition, Origin at, Place place) {
    RecordFacts& record = send_off(facts, partition, place);
    record.appended = Sighting{at.node, at.time};
    if (place.offset < partition.high_watermark) record.readable = at.time;
}

void note_copy(PartitionFacts& partition, Origin at, Place place) {
    RecordFacts* const record = partition.find(place);
    if (record != nullptr && record->copies.size() < noted_copies_max)
        record->copies.push_back({at.node, at.time});
}

}  // namespace

bool fold(Facts& facts, Origin /*at*/, const kinds::TopicDeleted& k) {
    const auto is_deleted = [&](const auto& entry) { return entry.first.topic == k.topic; };
    for (NodeFacts& node : facts.nodes)
        std::erase_if(node.consumer.readings, is_deleted);
    return std::erase_if(facts.partitions, is_deleted) > 0;
}

bool fold(Facts& facts, Origin at, const kinds::LogOpened& k) {
    if (!is_sound(k.log_start) || !is_sound(k.log_end)) return false;
    PartitionFacts* const partition = add_replica(facts, partition_in(k), at.node);
    if (partition == nullptr) return false;
    LogFacts& log = partition->logs[at.node];
    log.spans.open(k.log_start, k.log_end);
    log.was_opened_empty = k.log_end == Offset(0);
    return true;
}

bool fold(Facts& facts, Origin at, const kinds::LeaderChanged& k) {
    if (k.leader_epoch == no_leader_epoch) return false;
    const PartitionName name = partition_in(k);
    if (k.leader == no_node && facts.partition(name) == nullptr) return false;
    PartitionFacts* const partition = add_replica(facts, name, at.node);
    if (partition == nullptr) return false;
    LogFacts& log = partition->logs[at.node];
    log.leader = k.leader;
    log.epoch = k.leader_epoch;

    // In ZooKeeper mode, a replica that is being moved away loses its leader within an epoch.
    const bool is_news = k.leader_epoch > partition->epoch ||
                         (k.leader_epoch == partition->epoch && k.leader != no_node);
    if (!is_news) return true;
    partition->epoch = k.leader_epoch;
    if (k.leader != partition->leader) change_leader(facts, *partition, k.leader, at.time);
    if (k.leader == at.node) doubt_leader(facts, name);
    return true;
}

bool fold(Facts& facts, Origin at, const kinds::IsrChanged& k) {
    PartitionFacts* const partition = facts.edit(partition_in(k));
    if (partition == nullptr || k.leader_epoch < partition->epoch) return false;
    std::vector<NodeId> in_sync = k.isr.items();
    if (in_sync == partition->in_sync) return false;
    for (auto& [node, log] : partition->logs) {
        if (partition->is_in_sync(node) != (std::ranges::count(in_sync, node) > 0))
            log.sync_changed = at.time;
    }
    partition->in_sync = std::move(in_sync);
    return true;
}

bool fold(Facts& facts, Origin at, const kinds::LogTruncated& k) {
    const PartitionName name = partition_in(k);
    LogFacts* const log = edit_log(facts, name, at.node);
    if (log == nullptr || !is_sound(k.to) || k.to == log->spans.end()) return false;
    if (k.to < log->spans.end()) log->truncated = at.time;
    log->spans.truncate(k.to);
    if (facts.partition(name)->leader == at.node) doubt_leader(facts, name);
    return true;
}

bool fold(Facts& facts, Origin at, const kinds::LogStartMoved& k) {
    LogFacts* const log = edit_log(facts, partition_in(k), at.node);
    if (log == nullptr || !is_sound(k.to) || k.to == log->spans.start()) return false;
    log->spans.move_start(k.to);
    return true;
}

bool fold(Facts& facts, Origin at, const kinds::SegmentsCompacted& k) {
    LogFacts* const log = edit_log(facts, partition_in(k), at.node);
    if (log == nullptr || k.removed.empty()) return false;
    for (const auto& [first, last] : k.removed.items()) {
        if (is_sound(first) && is_sound(last)) log->spans.remove(first, last);
    }
    return true;
}

bool fold(Facts& facts, Origin at, const kinds::PartitionDeleted& k) {
    PartitionFacts* const partition = facts.edit(partition_in(k));
    if (partition == nullptr || partition->logs.erase(at.node) == 0) return false;
    if (partition->logs.empty()) facts.partitions.erase(partition_in(k));
    return true;
}

bool fold(Facts& facts, Origin at, const kinds::BatchAppended& k) {
    if (!is_sound(k.base) || !is_sound(k.last) || k.last < k.base) return false;
    PartitionFacts* const partition = facts.edit(partition_in(k));
    if (partition == nullptr || !partition->logs.contains(at.node)) return false;
    LogFacts& log = partition->logs[at.node];
    log.spans.append(k.base, k.last, k.leader_epoch);
    if (k.is_control) {
        log.spans.remove(k.base, k.last);
        return true;
    }

    // A follower copies a compacted batch with its gaps.
    const LogFacts* const source = partition->log_on(log.leader);
    if (k.records <= k.last - k.base && source != nullptr && source != &log)
        log.spans.copy_gaps(source->spans, k.base);

    const bool is_original = log.leader == at.node && log.epoch <= k.leader_epoch;
    for (const Place place : log.spans.newest(k.base, k.last + 1, remembered_offsets)) {
        if (is_original) {
            note_append(facts, *partition, at, place);
        } else {
            note_copy(*partition, at, place);
        }
    }

    // A new leader may report its last copies after its election.
    if (!is_original && partition->leader == at.node) facts.doubtful.insert(partition_in(k));
    return true;
}

// A follower learns the high watermark from the leader, so its report is true as well.
bool fold(Facts& facts, Origin at, const kinds::HighWatermarkMoved& k) {
    const PartitionName name = partition_in(k);
    const PartitionFacts* const known = facts.partition(name);
    if (known == nullptr || !is_sound(k.to) || k.to <= known->high_watermark) return false;
    const LogFacts* const log = known->log_on(at.node);
    if (log == nullptr || (log->epoch != no_leader_epoch && log->epoch < known->epoch))
        return false;

    PartitionFacts& partition = *facts.edit(name);
    auto entry = partition.records.lower_bound({partition.high_watermark, no_leader_epoch});
    for (; entry != partition.records.end() && entry->first.offset < k.to; ++entry) {
        auto& [place, record] = *entry;
        if (record.appended && !partition.is_abandoned(place)) record.readable = at.time;
    }
    partition.high_watermark = k.to;
    return true;
}

}  // namespace glasslog::gui::pace
