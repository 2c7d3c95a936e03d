#include "sim/properties/uncompacted_log.hpp"

#include "sim/world/config.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::sim {

std::int64_t CommittedBatch::age_ms(Instant now) const {
    return wall_ms(now) - std::min(facts.max_timestamp.milliseconds(), wall_ms(appended_at));
}

// Most reads continue where the last one has ended, and need no listing of the folder.
void UncompactedLog::read(const DiskImage& disk,
                          const std::string& directory,
                          Offset high_watermark,
                          const CommitTime& time) {
    if (high_watermark <= end()) return;
    if (last_segment_ != no_offset) {
        FileSegment rest{directory, last_segment_, ""};
        read_batches(disk, rest, next_position_);
        const bool continues = !rest.batches.empty() && rest.batches[0].facts.base_offset == end();
        if (continues && add_from(rest, high_watermark, time)) return;
    }
    const std::vector<Offset> bases = bases_in(disk, directory, storage::SegmentFile::log);
    for (std::size_t i = 0; i < bases.size() && bases[i] < high_watermark; ++i) {
        if (i + 1 < bases.size() && bases[i + 1] <= end()) continue;
        FileSegment segment{directory, bases[i], ""};
        read_batches(disk, segment);
        if (add_from(segment, high_watermark, time)) return;
    }
}

// Returns true if it has reached the high watermark.
bool UncompactedLog::add_from(FileSegment& segment, Offset high_watermark, const CommitTime& time) {
    for (FileBatch& batch : segment.batches) {
        if (batch.facts.base_offset < end()) continue;
        if (batch.facts.last_offset >= high_watermark) return true;
        last_segment_ = segment.base;
        next_position_ = batch.position + batch.facts.size_bytes;
        add(std::move(batch), time);
    }
    return end() >= high_watermark;
}

void UncompactedLog::add(FileBatch batch, const CommitTime& time) {
    const log::BatchFacts facts = batch.facts;
    batch.bytes = keeps_bytes_ ? Bytes::copy_of(batch.bytes.view()) : Bytes();
    const auto append = appends_.find({facts.base_offset, facts.leader_epoch});
    const Instant appended_at = append == appends_.end() ? time.now : append->second;
    batches_.push_back({std::move(batch), time.now, appended_at});
    CommittedBatch& added = batches_.back();
    fate_.offsets.resize(static_cast<std::size_t>(end().value()));
    if (facts.max_timestamp.milliseconds() > wall_ms(time.now)) has_future_timestamps_ = true;
    if (facts.producer_id != no_producer_id && !facts.is_control) {
        added.is_unrecognized = may_have_forgotten(facts.producer_id, time);
        if (added.is_unrecognized) fate_.unrecognized.insert(facts.base_offset);
        last_[facts.producer_id] = batches_.size() - 1;
    }
    if (added.is_open()) open_.try_emplace(facts.producer_id, batches_.size() - 1);
    if (added.counts()) count_keys(added);
    if (facts.is_control) facts_at(facts.base_offset).is_marker = true;
    if (facts.marker) end_transaction(facts);
}

// A replica that begins at the log start never sees the batches below it.
bool UncompactedLog::may_have_forgotten(ProducerId producer, const CommitTime& time) const {
    const auto last = last_.find(producer);
    if (last == last_.end()) return has_lost_batches_;
    const CommittedBatch& previous = batches_[last->second];
    return previous.facts.last_offset < fate_.log_start ||
           previous.age_ms(time.now) >= time.producer_expiration_ms;
}

void UncompactedLog::end_transaction(const log::BatchFacts& marker) {
    const auto first = open_.extract(marker.producer_id);
    if (first.empty()) return;
    batches_.back().transaction_start = batches_[first.mapped()].facts.base_offset;
    for (CommittedBatch& batch : std::span(batches_).subspan(first.mapped())) {
        if (!batch.is_open() || batch.facts.producer_id != marker.producer_id) continue;
        batch.marker = marker.base_offset;
        batch.is_aborted = marker.marker->kind == log::EndMarker::Kind::abort;
        if (!batch.is_aborted) count_keys(batch);
        for (const FileRecord& record : batch.records)
            facts_at(record.offset).is_aborted = batch.is_aborted;
    }
}

// A topic can become compacted later, and then also loses its records without a key.
void UncompactedLog::count_keys(const CommittedBatch& batch) {
    for (const FileRecord& record : batch.records) {
        if (record.key_hash == 0 || record.value_hash == 0)
            facts_at(record.offset).is_obsolete = true;
        const auto [latest, is_new] = latest_.try_emplace(record.key_hash, record);
        if (is_new) continue;
        facts_at(std::min(latest->second.offset, record.offset)).is_obsolete = true;
        if (record.offset > latest->second.offset) latest->second = record;
    }
}

// Damaged files can have any offsets.
OffsetFacts& UncompactedLog::facts_at(Offset offset) {
    const auto index = std::clamp<std::int64_t>(offset.value(), 0, std::ssize(fate_.offsets) - 1);
    return fate_.offsets[static_cast<std::size_t>(index)];
}

// The former leader can still commit the marker of a transaction that is open now.
// A record stays obsolete although its successor is lost, because it may be compacted already.
void UncompactedLog::cut_to(Offset end) {
    batches_.resize(batches_.size() - from(end).size());
    fate_.offsets.resize(static_cast<std::size_t>(this->end().value()));
    fate_.unrecognized.erase(fate_.unrecognized.lower_bound(end), fate_.unrecognized.end());
    early_commits_.erase(early_commits_.lower_bound(end), early_commits_.end());
    has_lost_batches_ = true;
    last_segment_ = no_offset;
    latest_.clear();
    open_.clear();
    last_.clear();
    for (std::size_t i = 0; i < batches_.size(); ++i) {
        CommittedBatch& batch = batches_[i];
        if (batch.marker >= end) {
            batch.marker = no_offset;
            batch.is_aborted = false;
        }
        if (batch.is_open()) open_.try_emplace(batch.facts.producer_id, i);
        if (batch.counts()) count_keys(batch);
    }
}

std::span<const CommittedBatch> UncompactedLog::from(Offset offset) const {
    const auto is_below = [&](const CommittedBatch& one) { return one.facts.last_offset < offset; };
    return {std::ranges::partition_point(batches_, is_below), batches_.end()};
}

std::span<const CommittedBatch> ReplicaFiles::committed() const {
    const auto all = log.from(segments.front().base);
    return all.first(all.size() - std::min(all.size(), log.from(end).size()));
}

// The broker's clock counts whole milliseconds.
bool ReplicaFiles::is_expired(const CommittedBatch& batch) const {
    return (now - batch.committed_at).milliseconds() + 1 >= delete_retention_ms;
}

std::int64_t wall_ms(Instant at) {
    return WorldConfig{}.wall_start.milliseconds() + (at - Instant()).milliseconds();
}

}  // namespace glasslog::sim
