#include "sim/properties/uncompacted_log.hpp"

#include "sim/world/config.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::sim {

void UncompactedLog::read(const DiskImage& disk,
                          const std::string& directory,
                          Offset high_watermark,
                          Instant now) {
    if (high_watermark <= end()) return;
    const std::vector<Offset> bases = bases_in(disk, directory, storage::SegmentFile::log);
    for (std::size_t i = 0; i < bases.size() && bases[i] < high_watermark; ++i) {
        if (i + 1 < bases.size() && bases[i + 1] <= end()) continue;
        FileSegment segment{directory, bases[i], ""};
        if (bases[i] == last_segment_) read_batches(disk, segment, next_position_);
        if (segment.batches.empty() || segment.batches.front().facts.base_offset != end())
            read_batches(disk, segment);
        for (FileBatch& batch : segment.batches) {
            if (batch.facts.base_offset < end()) continue;
            if (batch.facts.last_offset >= high_watermark) return;
            last_segment_ = bases[i];
            next_position_ = batch.position + batch.facts.size_bytes;
            add(std::move(batch), now);
        }
    }
}

void UncompactedLog::add(FileBatch batch, Instant now) {
    const log::BatchFacts facts = batch.facts;
    batches_.push_back({std::move(batch), now});
    if (batches_.back().is_open()) open_.try_emplace(facts.producer_id, batches_.size() - 1);
    if (!facts.marker) return;
    const auto first = open_.extract(facts.producer_id);
    if (first.empty()) return;
    for (CommittedBatch& earlier : std::span(batches_).subspan(first.mapped())) {
        if (!earlier.is_open() || earlier.facts.producer_id != facts.producer_id) continue;
        earlier.marker = facts.base_offset;
        earlier.is_aborted = facts.marker->kind == log::EndMarker::Kind::abort;
    }
}

void UncompactedLog::cut_to(Offset end) {
    open_.clear();
    for (CommittedBatch& batch : std::exchange(batches_, {})) {
        const Instant committed_at = batch.committed_at;
        if (batch.facts.last_offset < end) add(std::move(batch), committed_at);
    }
}

std::span<const CommittedBatch> UncompactedLog::from(Offset offset) const {
    const auto is_below = [&](const CommittedBatch& one) { return one.facts.last_offset < offset; };
    return {std::ranges::partition_point(batches_, is_below), batches_.end()};
}

std::map<std::uint64_t, FileRecord> UncompactedLog::latest() const {
    std::map<std::uint64_t, FileRecord> records;
    for (const CommittedBatch& batch : batches_) {
        if (!batch.counts()) continue;
        for (const FileRecord& record : batch.records)
            records[record.key_hash] = record;
    }
    return records;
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
