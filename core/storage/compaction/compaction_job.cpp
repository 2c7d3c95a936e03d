#include "core/storage/compaction/compaction_job.hpp"

#include "core/base/check.hpp"
#include "core/storage/atomic_file.hpp"
#include "core/storage/compaction/swap.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace glasslog::storage {

namespace {

constexpr FileSlot source_slot = CompactionJob::slots[0];
constexpr FileSlot target_slot = CompactionJob::slots[1];

constexpr std::size_t buffer_bytes = 256 << 10;
constexpr std::size_t removed_range_count_max = 100;

}  // namespace

CompactionJob::CompactionJob(CompactionPlan plan) : plan_(std::move(plan)), filter_(plan_) {
    const auto is_clean = [&](const SegmentSummary& one) { return one.end <= plan_.dirty.start; };
    place_.segment = static_cast<std::size_t>(std::ranges::count_if(plan_.segments, is_clean));
}

void CompactionJob::resume() {
    if (std::exchange(pause_, std::nullopt) == Pause::cleaned) cleaned_.reset();
    io_bytes_ = 0;
    slice_start_ = scanned_bytes_ + filter_.decoded_bytes();
}

Step CompactionJob::step(const Completion& completion) {
    const bool is_missing = completion.error && completion.error->code == IoCode::not_found;
    if (index_reader_) {
        Step next = index_reader_(completion);
        if (std::holds_alternative<DiskOp>(next) || (completion.error && !is_missing)) return next;
        index_reader_ = Job();
        index_read();
    } else if (is_missing && scanner_ && !plan_.claims.empty()) {
        queue_.clear();
        reject_damaged(0, "the file is missing");
    } else if (completion.error) {
        return Finished{completion.error};
    }
    if (std::exchange(is_reading_, false)) {
        scanner_->feed(completion.bytes.view());
        io_bytes_ += completion.bytes.size();
    }
    while (queue_.empty()) {
        if (pause_) return Finished{};
        advance();
        if (index_reader_ && queue_.empty()) return index_reader_({});
        // Uncompressed records count twice: they are scanned and decoded.
        const std::uint64_t work = scanned_bytes_ + filter_.decoded_bytes() - slice_start_;
        if (!pause_ && work > plan_.request.limits.slice_bytes) pause_ = Pause::slice;
    }
    DiskOp operation = std::move(queue_.front());
    queue_.pop_front();
    is_reading_ = std::holds_alternative<ReadFile>(operation);
    if (const auto* append = std::get_if<AppendFile>(&operation))
        io_bytes_ += append->payload.size();
    return operation;
}

// Processes one batch, or queues operations.
void CompactionJob::advance() {
    if (!scanner_) {
        const bool is_over = place_.segment == plan_.segments.size() ||
                             (phase_ != Phase::survey && !cleaned_ &&
                              plan_.segments[place_.segment].base >= filter_.end());
        if (is_over && phase_ == Phase::map) return end_map();
        if (is_over && phase_ == Phase::survey) return end_survey();
        if (is_over) {
            pause_ = Pause::over;
            return;
        }
        if (phase_ == Phase::copy && !cleaned_) begin_group();
        return open_segment();
    }
    const ScanResult result = scanner_->next();
    if (const auto* wants = std::get_if<WantsBytes>(&result)) {
        queue_.emplace_back(ReadFile{source_slot, wants->position, wants->max_bytes});
        return;
    }
    if (const auto* broken = std::get_if<BrokenBatch>(&result))
        return reject_damaged(broken->position, broken->reason);
    const auto* batch = std::get_if<ScannedBatch>(&result);
    if (batch == nullptr) return segment_ended();
    const log::BatchFacts& facts = batch->facts;
    const SegmentSummary& segment = plan_.segments[place_.segment];
    // The CRC does not cover the base offset. If damage turned 5 into 500, an old value would pass
    // for the latest of its key, and the real one would be removed.
    if (facts.base_offset < segment.base || facts.last_offset >= segment.end)
        return reject_damaged(batch->position, "the offsets are outside this segment");
    const Witnesses witnesses{&plan_.epochs,
                              index_ ? &*index_ : nullptr,
                              check_.next() == no_offset || !plan_.claims.contains(segment.base)};
    const protocol::BatchView view = *protocol::BatchView::read(scanner_->batch());
    if (const auto wrong = check_.accept(view, batch->position, witnesses))
        return reject_damaged(batch->position, *wrong);
    scanned_bytes_ += facts.size_bytes;
    if (phase_ == Phase::map) return map(*batch);
    if (phase_ == Phase::copy) return copy(*batch);
    // A marker above the high watermark can still be truncated, which reopens its transaction. A
    // read_committed consumer would stop before its a=2, and find the a=1 that it replaced gone.
    if (facts.base_offset >= plan_.request.high_watermark || !survey_->add(facts)) end_survey();
}

// A compacted segment takes two calls, because its index is read first.
void CompactionJob::open_segment() {
    const SegmentSummary& segment = plan_.segments[place_.segment];
    const auto path = [&](SegmentFile kind) {
        return plan_.directory + "/" + segment_file_name(segment.base, kind);
    };
    const auto claim = plan_.claims.find(segment.base);
    if (index_ && index_->base() != segment.base) index_.reset();
    if (claim != plan_.claims.end() && claim->second.is_compacted && !index_) {
        if (!queue_.empty()) return;
        index_bytes_ = std::make_shared<std::vector<std::uint8_t>>();
        index_reader_ =
            read_whole({path(SegmentFile::offset_index), index_file_bytes_max}, index_bytes_);
        return;
    }
    queue_.emplace_back(OpenFile{source_slot, path(SegmentFile::log)});
    // A rewritten batch gets a new checksum, which would hide damage that is not found here.
    scanner_.emplace(place_.position, segment.size_bytes, CheckCrc::yes);
    check_ = BatchCheck(place_.position == 0 ? segment.base : no_offset);
}

void CompactionJob::index_read() {
    const SegmentClaim& claim = plan_.claims.at(plan_.segments[place_.segment].base);
    auto index = decode_offset_index(*index_bytes_, {claim.base, claim.log_bytes}, Padding::none);
    io_bytes_ += index_bytes_->size();
    if (index && sum_of(*index_bytes_) == claim.offset_index) {
        index_ = std::move(*index);
        return;
    }
    reject_damaged(0, "its checksum is wrong");
    damage_->extent = DamageExtent::index;
    damage_->path =
        plan_.directory + "/" + segment_file_name(claim.base, SegmentFile::offset_index);
}

void CompactionJob::reject_damaged(std::uint64_t position, const std::string& reason) {
    const SegmentSummary& segment = plan_.segments[place_.segment];
    reject(position, reason);
    damage_ = {
        .segment = segment.base,
        .offset = std::clamp(check_.next(), segment.base, std::max(segment.base, segment.end - 1)),
        .path = plan_.directory + "/" + segment_file_name(segment.base, SegmentFile::log),
        .reason = fmt::format("{} at position {}", reason, position)};
}

void CompactionJob::move_to(Place place) {
    if (scanner_) queue_.emplace_back(CloseFile{source_slot});
    scanner_.reset();
    place_ = place;
}

void CompactionJob::segment_ended() {
    if (scanner_->position() != plan_.segments[place_.segment].size_bytes)
        return reject_damaged(scanner_->position(), "the file ends early");
    move_to({place_.segment + 1, 0});
    if (phase_ == Phase::copy && place_.segment == group_end_) end_group();
}

void CompactionJob::reject(std::uint64_t position, const std::string& reason) {
    complaint_ = fmt::format("{}: {} at position {}",
                             segment_file_name(plan_.segments[place_.segment].base, {}),
                             reason,
                             position);
    pause_ = Pause::corrupt;
}

// Only a log with transactions is surveyed, from its first dirty transactional batch on.
void CompactionJob::map(const ScannedBatch& batch) {
    if (batch.facts.last_offset < plan_.dirty.start) return;
    if (batch.facts.is_transactional && !survey_start_) {
        survey_start_ = Place{place_.segment, batch.position};
        survey_.emplace(filter_.end());
        phase_ = Phase::survey;
        return move_to(*survey_start_);
    }
    const auto goes_on = filter_.map(batch.facts, scanner_->batch());
    if (!goes_on) return reject(batch.position, goes_on.error());
    if (!*goes_on) end_map();
}

void CompactionJob::end_survey() {
    is_blocked_ = survey_->has_open_transaction();
    filter_.set_survey(*std::exchange(survey_, std::nullopt));
    phase_ = Phase::map;
    move_to(*survey_start_);
}

void CompactionJob::end_map() {
    phase_ = Phase::copy;
    move_to({0, 0});
    if (filter_.end() > plan_.dirty.start) is_blocked_ = false;
    if (filter_.end() <= plan_.dirty.start && !plan_.has_expired_horizon) pause_ = Pause::over;
}

// A group is as many segments as fit into one, even if no record is removed; its offsets must also
// fit the 32 bits of an index entry. Segments below the log start are not merged with others, so
// that retention can delete them. The segment at replay_start keeps its base. Merged into its
// predecessor, it would make recovery begin at an earlier snapshot, whose open transactions may
// have lost their markers. `Cleaner::swap` asserts it.
void CompactionJob::begin_group() {
    const SegmentSummary& first = plan_.segments[place_.segment];
    cleaned_.emplace();
    cleaned_->segment.base = cleaned_->segment.end = first.base;
    for (group_end_ = place_.segment; group_end_ < plan_.segments.size(); ++group_end_) {
        const SegmentSummary& next = plan_.segments[group_end_];
        const bool fits = next.base < filter_.end() && next.base > plan_.log_start &&
                          next.base != plan_.replay_start &&
                          cleaned_->bytes_before + next.size_bytes <= plan_.segment_bytes &&
                          next.end - first.base <= INT32_MAX;
        if (!fits && group_end_ > place_.segment) break;
        if (next.size_bytes > 0) group_last_ = group_end_;
        cleaned_->bases.push_back(next.base);
        cleaned_->end = next.end;
        cleaned_->bytes_before += next.size_bytes;
    }
    indexes_.emplace(first.base, plan_.indexes);
    create(SegmentFile::log);
}

void CompactionJob::copy(const ScannedBatch& batch) {
    Segment& segment = cleaned_->segment;
    if (batch.facts.base_offset < segment.end)
        return reject(batch.position, "the offsets of the batches are not in order");
    const bool is_last = place_.segment == group_last_ &&
                         scanner_->position() == plan_.segments[place_.segment].size_bytes;
    const auto kept =
        filter_.filter(batch.facts,
                       scanner_->batch(),
                       is_last ? BatchFilter::Place::ends_segment : BatchFilter::Place::inside);
    if (!kept) return reject(batch.position, kept.error());
    CHECK(kept->removed.empty() || kept->removed.back() < filter_.end(),
          "an undecided record would be removed");
    CHECK(!is_last || !kept->bytes.empty(), "recovery would not know what the swap replaces");
    note_removed(kept->removed);
    if (kept->bytes.empty()) return;
    // A delete horizon makes the timestamps of the records longer.
    if (segment.size_bytes + kept->bytes.size() > INT32_MAX ||
        batch.facts.last_offset - segment.base > INT32_MAX)
        return reject(batch.position, "the cleaned segment would be too large");
    const auto facts = log::read_facts(kept->bytes);
    CHECK(facts.has_value() && facts->last_offset == batch.facts.last_offset);
    indexes_->add(*facts, segment.size_bytes);
    if (!segment.first_timestamp) segment.first_timestamp = facts->max_timestamp;
    segment.size_bytes += facts->size_bytes;
    segment.end = facts->last_offset + 1;
    batches_.insert(batches_.end(), kept->bytes.begin(), kept->bytes.end());
    if (kept->aborted) segment.aborted.push_back(*kept->aborted);
    if (batches_.size() >= buffer_bytes) write_batches();
}

void CompactionJob::note_removed(std::span<const Offset> offsets) {
    cleaned_->removed_count += std::ssize(offsets);
    auto& ranges = cleaned_->removed;
    for (const Offset offset : offsets) {
        if (!ranges.empty() && ranges.back().second + 1 == offset) {
            ranges.back().second = offset;
        } else if (ranges.size() < removed_range_count_max) {
            ranges.emplace_back(offset, offset);
        }
    }
}

void CompactionJob::write_batches() {
    if (batches_.empty()) return;
    queue_.emplace_back(AppendFile{target_slot, Payload(Bytes::from(std::exchange(batches_, {})))});
}

void CompactionJob::end_group() {
    write_batches();
    sync_and_close();
    indexes_->seal();
    Segment& segment = cleaned_->segment;
    segment.largest = indexes_->largest();
    segment.is_compacted = true;
    cleaned_->claim = claim_for(segment, *indexes_);
    SegmentIndexes::Unwritten entries = indexes_->take_unwritten();
    write_index(SegmentFile::offset_index, std::move(entries.offset_entries));
    write_index(SegmentFile::time_index, std::move(entries.time_entries));
    if (!segment.aborted.empty())
        write_index(SegmentFile::txn_index, log::encode_transaction_index(segment.aborted));
    pause_ = Pause::cleaned;
}

void CompactionJob::write_index(SegmentFile kind, Bytes entries) {
    create(kind);
    if (!entries.empty()) queue_.emplace_back(AppendFile{target_slot, Payload(std::move(entries))});
    sync_and_close();
}

void CompactionJob::create(SegmentFile kind) {
    queue_.emplace_back(OpenFile{target_slot,
                                 cleaned_path(plan_.directory, cleaned_->segment.base, kind),
                                 runtime::OpenMode::create});
}

// The swap deletes the old segments. If the new one were only in the page cache, a power loss would
// destroy records that had been durable for weeks. The planted mistake swap_without_sync takes that
// risk. The property `synced-is-durable` checks it.
void CompactionJob::sync_and_close() {
    if (plan_.rule != CompactionRule::swap_without_sync) queue_.emplace_back(SyncFile{target_slot});
    queue_.emplace_back(CloseFile{target_slot});
}

}  // namespace glasslog::storage
