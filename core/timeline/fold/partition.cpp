// The log of one partition on one node: appends, high watermark, syncs, recovery, truncation.

#include "core/trace/kinds/partition.hpp"

#include "core/timeline/fold/rule.hpp"
#include "core/trace/kinds/disk.hpp"
#include "core/trace/kinds/tiered.hpp"

#include <algorithm>
#include <array>

namespace glasslog::trace {
namespace {

template <typename Kind>
ReplicaPicture& replica(const Step& step, const Kind& k) {
    return step.replica(k.topic, k.partition);
}

// The end of the acknowledged records of the partition, exclusive.
Offset acked_upto(const Snapshot& snapshot, const PartitionName& name) {
    Offset upto{0};
    for (const auto& [key, client] : *snapshot.clients) {
        if (key.name == name) upto = std::max(upto, client->acked_upto);
    }
    return upto;
}

// Joins it with the gaps that it touches.
void add_gap(ReplicaPicture& log, GapPicture gap) {
    if (gap.last < gap.base) return;
    std::erase_if(log.gaps, [&gap](const GapPicture& other) {
        if (other.last + 1 < gap.base || gap.last + 1 < other.base) return false;
        gap = {std::min(gap.base, other.base), std::max(gap.last, other.last)};
        return true;
    });
    log.gaps.insert(std::ranges::upper_bound(log.gaps, gap.base, {}, &GapPicture::base), gap);
    if (log.gaps.size() > pictured_records_max) log.gaps.erase(log.gaps.begin());
}

// A follower copies a compacted log with its gaps.
void copy_gaps(const Step& step, ReplicaPicture& log, Offset last) {
    const auto leader = step.snapshot.replicas->find({log.name, log.leader});
    if (log.leader == log.node || leader == step.snapshot.replicas->end()) return;
    for (const GapPicture& gap : leader->second->gaps)
        add_gap(log, {std::max(gap.base, log.log_end), std::min(gap.last, last)});
}

// After an election, other records can get the offsets of acknowledged ones.
void drop_contents(const Step& step, const PartitionName& name, Offset from) {
    const auto found = step.snapshot.records->find(name);
    if (found == step.snapshot.records->end()) return;
    if (found->second->lower_bound(from) == found->second->end()) return;
    RecordPictures& records = step.snapshot.records.edit()[name].edit();
    records.erase(records.lower_bound(from), records.end());
}

// The log now ends at `end`: batches at or above it are lost.
void cut_at(const Step& step, ReplicaPicture& log, Offset end) {
    while (!log.recent.empty() && log.recent.back().last >= end) {
        BatchPicture batch = log.recent.back();
        log.recent.pop_back();
        const bool is_torn = log.cut_bytes > 0 && log.cut_at == batch.base;
        batch.fate = is_torn ? BatchFate::torn : BatchFate::lost;
        batch.event = step.event.id;
        log.lost.push_front(batch);
    }
    log.cut_transactional(end);
    std::erase_if(log.gaps, [end](const GapPicture& gap) { return gap.base >= end; });
    if (!log.gaps.empty()) log.gaps.back().last = std::min(log.gaps.back().last, end - 1);
    if (log.log_end > end) {
        const Offset acked = std::min(acked_upto(step.snapshot, log.name), log.log_end);
        log.acked_lost = std::max(std::int64_t(0), acked - end);
    }
    if (log.log_end != end) log.log_end_event = step.event.id;
    log.log_end = end;
    log.synced = std::min(log.synced, end);
    log.local_start = std::min(log.local_start, end);
    log.high_watermark = std::min(log.high_watermark, end);
}

void log_opened(const Step& step, const kinds::LogOpened& k) {
    const ReplicaKey key{{k.topic, k.partition}, step.event.node};
    const bool is_new = !step.snapshot.replicas->contains(key);
    ReplicaPicture& log = replica(step, k);
    cut_at(step, log, k.log_end);
    // Recovery syncs what it keeps, and a clean shutdown has synced the log.
    log.synced = k.log_end;
    if (is_new) {
        log.high_watermark = k.log_start;
        log.is_high_watermark_known = k.log_end == k.log_start;
    }
    log.log_start = k.log_start;
    log.state = LogState::open;
    log.is_unsure = false;
    log.held_at.reset();
}

void recovery_started(const Step& step, const kinds::RecoveryStarted& k) {
    ReplicaPicture& log = replica(step, k);
    log.state = LogState::recovering;
    log.cut_at.reset();
    log.cut_bytes = 0;
    log.lost.clear();
}

void recovery_cut(const Step& step, const kinds::RecoveryCut& k) {
    ReplicaPicture& log = replica(step, k);
    log.cut_at = k.offset;
    log.cut_bytes = k.bytes;
    cut_at(step, log, k.offset);
}

void recovery_finished(const Step& step, const kinds::RecoveryFinished& k) {
    cut_at(step, replica(step, k), k.log_end);
}

// Whatever the trace contains, the recent batches ascend and end below the log end.
void batch_appended(const Step& step, const kinds::BatchAppended& k) {
    if (k.last < k.base) return;
    ReplicaPicture& log = replica(step, k);
    if (k.records < k.last - log.log_end + 1) copy_gaps(step, log, k.last);
    if (log.leader == log.node) drop_contents(step, log.name, k.base);
    while (!log.recent.empty() && log.recent.back().last >= k.base)
        log.recent.pop_back();
    log.recent.push_back({.base = k.base,
                          .last = k.last,
                          .leader_epoch = k.leader_epoch,
                          .bytes = k.bytes,
                          .records = k.records,
                          .is_control = k.is_control,
                          .fate = BatchFate::present,
                          .event = step.event.id});
    if (log.recent.size() > recent_batches_max) log.recent.pop_front();
    log.log_end = k.last + 1;
    log.log_end_event = step.event.id;
}

void log_synced(const Step& step, const kinds::LogSynced& k) {
    ReplicaPicture& log = replica(step, k);
    log.synced = std::max(log.synced, k.upto);
    log.synced_event = step.event.id;
}

void high_watermark_moved(const Step& step, const kinds::HighWatermarkMoved& k) {
    ReplicaPicture& log = replica(step, k);
    log.high_watermark = k.to;
    log.is_high_watermark_known = true;
    log.high_watermark_event = step.event.id;
}

void log_start_moved(const Step& step, const kinds::LogStartMoved& k) {
    ReplicaPicture& log = replica(step, k);
    log.log_start = k.to;
    while (!log.recent.empty() && log.recent.front().last < k.to)
        log.recent.pop_front();
}

void log_truncated(const Step& step, const kinds::LogTruncated& k) {
    ReplicaPicture& log = replica(step, k);
    log.cut_at = k.to;
    log.cut_bytes = k.torn_bytes;
    log.lost.clear();
    cut_at(step, log, k.to);
    log.synced = k.to;  // truncation scans and syncs the log, as recovery does
}

void segment_rolled(const Step& step, const kinds::SegmentRolled& k) {
    ++replica(step, k).segments;
}

void segment_deleted(const Step& step, const kinds::SegmentDeleted& k) {
    ReplicaPicture& log = replica(step, k);
    log.segments = std::max(1, log.segments - 1);
}

void segments_compacted(const Step& step, const kinds::SegmentsCompacted& k) {
    ReplicaPicture& log = replica(step, k);
    log.segments = std::max(1, log.segments - std::max(k.segments, 1) + 1);
    for (const auto [base, last] : k.removed.items()) {
        if (last < log.log_end) add_gap(log, {base, last});
    }
}

void leader_changed(const Step& step, const kinds::LeaderChanged& k) {
    ReplicaPicture& log = replica(step, k);
    log.leader = k.leader;
    log.leader_epoch = k.leader_epoch;
}

void isr_changed(const Step& step, const kinds::IsrChanged& k) {
    ReplicaPicture& log = replica(step, k);
    log.isr = k.isr.items();
    log.isr_epoch = k.leader_epoch;
}

void replica_placed(const Step& step, const kinds::ReplicaPlaced& k) {
    ReplicaPicture& log = replica(step, k);
    log.directory = k.directory;
    log.is_offline = false;
    log.directory_event = step.event.id;
}

void directory_failed(const Step& step, const kinds::DirectoryFailed& k) {
    for (auto& [key, one] : step.snapshot.replicas.edit()) {
        if (key.node != step.event.node || one->directory != k.directory) continue;
        ReplicaPicture& log = one.edit();
        log.is_offline = true;
        log.directory_event = step.event.id;
    }
}

void partition_deleted(const Step& step, const kinds::PartitionDeleted& k) {
    const PartitionName name{k.topic, k.partition};
    auto& replicas = step.snapshot.replicas.edit();
    replicas.erase({name, step.event.node});
    const auto is_same = [&name](const auto& entry) { return entry.first.name == name; };
    if (step.snapshot.copies->contains(name) && std::ranges::none_of(replicas, is_same))
        step.snapshot.copies.edit().erase(name);
}

void segment_copied(const Step& step, const kinds::SegmentCopied& k) {
    if (k.upto <= k.base || k.bytes < 0 || k.bytes > INT32_MAX) return;
    std::vector<CopyPicture>& copies = step.snapshot.copies.edit()[{k.topic, k.partition}];
    copies.insert(std::ranges::upper_bound(copies, k.base, {}, &CopyPicture::base),
                  {k.base, k.upto, k.bytes, step.event.id});
    if (copies.size() <= pictured_copies_max) return;
    copies[1].base = copies[0].base;
    copies[1].bytes += copies[0].bytes;
    copies.erase(copies.begin());
}

// The segment can be the first part of joined ones.
void remote_segment_deleted(const Step& step, const kinds::RemoteSegmentDeleted& k) {
    const PartitionName name{k.topic, k.partition};
    if (!step.snapshot.copies->contains(name) || k.bytes < 0) return;
    std::vector<CopyPicture>& copies = step.snapshot.copies.edit()[name];
    const auto same = std::ranges::find_if(copies, [&k](const CopyPicture& copy) {
        return copy.base == k.base && copy.upto == k.upto;
    });
    if (same != copies.end()) {
        copies.erase(same);
    } else if (!copies.empty() && copies[0].base <= k.base && k.upto < copies[0].upto) {
        copies[0].base = k.upto;
        copies[0].bytes = std::max<std::int64_t>(0, copies[0].bytes - k.bytes);
    }
}

void local_start_moved(const Step& step, const kinds::LocalStartMoved& k) {
    replica(step, k).local_start = k.to;
}

// Its earlier records are not lost: the store has them.
void started_from_store(const Step& step, const kinds::StartedFromStore& k) {
    ReplicaPicture& log = replica(step, k);
    log.log_start = k.log_start;
    log.local_start = k.local_start;
    log.segments = 1;
    log.cut_at.reset();
    log.recent.clear();
    log.lost.clear();
}

}  // namespace

std::span<const Rule> partition_rules() {
    static constexpr std::array rules{
        rule<log_opened>,           rule<recovery_started>,   rule<recovery_cut>,
        rule<recovery_finished>,    rule<batch_appended>,     rule<log_synced>,
        rule<high_watermark_moved>, rule<log_start_moved>,    rule<log_truncated>,
        rule<segment_rolled>,       rule<segment_deleted>,    rule<segments_compacted>,
        rule<leader_changed>,       rule<replica_placed>,     rule<directory_failed>,
        rule<partition_deleted>,    rule<segment_copied>,     rule<remote_segment_deleted>,
        rule<local_start_moved>,    rule<started_from_store>, rule<isr_changed>};
    return rules;
}

}  // namespace glasslog::trace
