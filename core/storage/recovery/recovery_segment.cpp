// This part of RecoveryJob reads one segment, truncates it at the first invalid batch, deletes
// later segments, and rewrites the offset index and the time index.

#include "core/base/check.hpp"
#include "core/protocol/batch/record_batch.hpp"
#include "core/storage/atomic_file.hpp"
#include "core/storage/recovery/recovery_job.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::storage {

namespace {

constexpr std::size_t max_timestamp_at = 35;  // in the header of a batch

}  // namespace

// A sealed segment is not scanned. Its largest timestamp is in the last entry of its time index. An
// index whose end does not fit the segment is rebuilt, because retention depends on it.
Step RecoveryJob::open_sealed() {
    const Found& found = found_[current_];
    segment_.end = found_[current_ + 1].base;
    CHECK(plan_.open.shutdown == Shutdown::clean || segment_.end <= plan_.open.recovery_point,
          "a segment that may be torn is not verified");
    const std::uint64_t size = *found.time_index_bytes;
    const auto wanted =
        static_cast<std::size_t>(std::min<std::uint64_t>(size, 2 * time_index_entry_bytes));
    const bool is_empty = size == 0;
    queue_.emplace_back(is_empty ? ReadFile{scratch_slot, 0, protocol::batch_header_size}
                                 : ReadFile{scratch_slot, size - wanted, wanted});
    phase_ = is_empty ? Phase::sealed_first_header : Phase::sealed_last_entries;
    return OpenFile{scratch_slot,
                    segment_path(found.base, is_empty ? SegmentFile::log : SegmentFile::time_index),
                    runtime::OpenMode::read,
                    IfMissing::fail};
}

Step RecoveryJob::check_last_entries(const Completion& completion) {
    const auto last = decode_time_index(completion.bytes.view(), segment_.base, Padding::none);
    if (!last || last->entries().empty()) return sealed_checked(false);
    segment_.largest = last->entries().back();
    return sealed_checked(segment_.largest.offset < segment_.end &&
                          segment_.largest.timestamp > WallTime::from_milliseconds(0));
}

// Only a segment whose records have no timestamps has an empty time index.
Step RecoveryJob::check_first_header(const Completion& completion) {
    const ByteView header = completion.bytes.view();
    if (header.size() < protocol::batch_header_size) return sealed_checked(header.empty());
    return sealed_checked(load_be<std::int64_t>(header.data() + max_timestamp_at) < 0);
}

Step RecoveryJob::sealed_checked(bool fits) {
    if (fits) queue_.emplace_back(ModifiedAt{segment_path(segment_.base, SegmentFile::log)});
    phase_ = fits ? Phase::sealed_finished : Phase::sealed_doubtful;
    if (!fits) segment_.end = segment_.base;  // for the scan
    return CloseFile{scratch_slot};
}

Step RecoveryJob::sealed_finished(const Completion& completion) {
    segment_.modified_at = completion.modified_at;
    result_->segments.push_back(std::exchange(segment_, {}));
    ++current_;
    return next_segment();
}

// Indexes have no checksum: without reading them, only their size can be checked.
bool RecoveryJob::is_doubtful(const Found& found) const {
    return !found.offset_index_bytes || !found.time_index_bytes ||
           *found.offset_index_bytes % offset_index_entry_bytes != 0 ||
           *found.time_index_bytes % time_index_entry_bytes != 0;
}

Step RecoveryJob::begin_pass(Pass pass) {
    const Found& found = found_[current_];
    pass_ = pass;
    if (pass == Pass::tail)
        return read_file(segment_file_name(found.base, SegmentFile::offset_index),
                         Phase::tail_offset_index);
    indexes_ = std::make_unique<SegmentIndexes>(found.base, plan_.limits);
    const bool may_cut = pass == Pass::recover;
    return ask(OpenFile{active_slot,
                        segment_path(found.base, SegmentFile::log),
                        may_cut ? runtime::OpenMode::append : runtime::OpenMode::read,
                        IfMissing::fail},
               Phase::scan_open);
}

Step RecoveryJob::tail_indexes() {
    const Found& found = found_[current_];
    if (is_missing_) return recover_last_segment("the index is missing");
    if (phase_ == Phase::tail_offset_index) {
        auto offsets = decode_offset_index(*content_, {found.base, found.log_bytes}, Padding::none);
        if (!offsets) return recover_last_segment(offsets.error().what);
        indexes_ = std::make_unique<SegmentIndexes>(std::move(*offsets),
                                                    TimeIndex(found.base),
                                                    plan_.limits);
        return read_file(segment_file_name(found.base, SegmentFile::time_index),
                         Phase::tail_time_index);
    }
    auto times = decode_time_index(*content_, found.base, Padding::none);
    if (!times) return recover_last_segment(times.error().what);
    indexes_ =
        std::make_unique<SegmentIndexes>(indexes_->offsets(), std::move(*times), plan_.limits);
    return ask(OpenFile{active_slot,
                        segment_path(found.base, SegmentFile::log),
                        runtime::OpenMode::append,
                        IfMissing::fail},
               Phase::tail_open);
}

Step RecoveryJob::tail_opened(const Completion& completion) {
    if (phase_ == Phase::tail_open)
        return ask(ReadFile{active_slot, 0, protocol::batch_header_size}, Phase::tail_first_header);
    const ByteView header = completion.bytes.view();
    if (header.size() == protocol::batch_header_size) {
        segment_.first_timestamp =
            WallTime::from_milliseconds(load_be<std::int64_t>(header.data() + max_timestamp_at));
    }
    const std::uint64_t begin = indexes_->offsets().lookup(producers_end_);
    scanner_.emplace(begin, segment_.size_bytes, CheckCrc::no);
    return scan_on();
}

Step RecoveryJob::scan_opened(const Completion& completion) {
    segment_.size_bytes = completion.size;
    // A plausible length proves nothing. Pages reach the disk in any order, so after a power loss a
    // batch can have its header and its end, but zeros in between. The planted mistake trust_length
    // accepts it. The other passes read only synced data. The property `log-intact` checks it.
    const bool checks_crc = pass_ == Pass::recover && plan_.rule != RecoveryRule::trust_length;
    scanner_.emplace(0, completion.size, checks_crc ? CheckCrc::yes : CheckCrc::no);
    // After a failed sync, the page cache can contain batches that the disk does not have, and that
    // no later sync will write. They would pass the scan, count as durable, and vanish in the next
    // power loss. So the scan reads from the disk. A truncation needs no such care, because a log
    // whose sync has failed refuses it. The property `synced-is-durable` checks it.
    const bool is_opening = !plan_.cut_at && !plan_.restart_at;
    if (is_opening && pass_ == Pass::recover)
        return ask(DropCache{active_slot}, Phase::scan_reloaded);
    return scan_on();
}

// Reads one chunk at a time, when the scanner needs it.
Step RecoveryJob::scan_on() {
    while (true) {
        const ScanResult result = scanner_->next();
        if (const auto* wants = std::get_if<WantsBytes>(&result))
            return ask(ReadFile{active_slot, wants->position, wants->max_bytes}, Phase::scanning);
        if (const auto* broken = std::get_if<BrokenBatch>(&result)) return scan_broke(*broken);
        if (std::holds_alternative<EndOfScan>(result)) return scan_ended();
        const auto& batch = std::get<ScannedBatch>(result);
        if (const auto refusal = accept(batch)) return scan_broke({batch.position, *refusal});
    }
}

// Adds a complete batch to the segment. When it does not belong there, returns the reason.
std::optional<std::string> RecoveryJob::accept(const ScannedBatch& batch) {
    const log::BatchFacts& facts = batch.facts;
    // The checksum does not cover the base offset, so a batch must also fit its place. If a torn
    // write turned offset 18 into 2, the log would have two records at 2, and its indexes would be
    // out of order. `OffsetIndex::append` asserts that order. An offset that is too high passes,
    // because compaction leaves such gaps.
    if (facts.base_offset < segment_.end)
        return fmt::format("offset {} follows offset {}", facts.base_offset, segment_.end - 1);
    const bool fits = facts.base_offset >= segment_.base &&
                      facts.last_offset - segment_.base <= INT32_MAX && batch.position <= INT32_MAX;
    if (!fits) return fmt::format("offset {} is outside this segment", facts.base_offset);
    // A batch is kept or removed as a whole, so a truncation can end below `cut_at`.
    if (plan_.cut_at && facts.last_offset >= *plan_.cut_at)
        return fmt::format("truncated to {}", *plan_.cut_at);

    if (pass_ == Pass::tail) {
        const TimestampOffset largest = indexes_->largest();
        const bool is_newer = facts.max_timestamp > largest.timestamp;
        // An entry covers all batches before it, so either it or this batch is damaged. The next
        // entry would have a lower offset than the last. `TimeIndex::maybe_append` asserts it.
        if (is_newer && facts.last_offset < largest.offset)
            return std::string("the time index lacks a larger timestamp");
        if (is_newer) indexes_->set_largest({facts.max_timestamp, facts.last_offset});
    } else {
        indexes_->add(facts, batch.position);
    }
    segment_.end = facts.last_offset + 1;
    if (!segment_.first_timestamp) segment_.first_timestamp = facts.max_timestamp;
    // The snapshot already has the batches below producers_end_; applying one again could reopen a
    // transaction that has ended. A segment before first_replayed_ is read only for its indexes.
    // Only the `recover` pass collects aborts, because the others keep the .txnindex.
    if (facts.base_offset >= producers_end_ && current_ >= first_replayed_) {
        const auto aborted = result_->producers.apply(facts);
        if (aborted && pass_ == Pass::recover) segment_.aborted.push_back(*aborted);
    }
    const auto latest = result_->epochs.latest();
    // The epoch file can be older than the records. Suppose that it has epoch 5 at offset 10, but
    // the replica has since replaced those records by some of epoch 4. If the entry stayed, they
    // would count as epoch 5, and a leader of that epoch would take them for its own.
    if (pass_ == Pass::recover && latest > facts.leader_epoch)
        must_write_epochs_ |= result_->epochs.truncate_from_end(facts.base_offset);
    const bool is_new_epoch =
        facts.leader_epoch >= LeaderEpoch(0) && result_->epochs.latest() < facts.leader_epoch;
    if (is_new_epoch)
        must_write_epochs_ |= result_->epochs.assign(facts.leader_epoch, facts.base_offset);
    return std::nullopt;
}

Step RecoveryJob::scan_broke(const BrokenBatch& broken) {
    // The `tail` pass starts from an index that may itself be wrong, so it never cuts. An entry
    // that points into the middle of a batch looks like a torn write, and intact records would be
    // lost. The `recover` pass needs no index, and decides instead.
    if (pass_ == Pass::tail) return recover_last_segment(broken.reason);
    // These records were synced, so no crash explains the damage. Cutting here would silently
    // discard acknowledged records, in this segment and in all later ones. The next statement
    // asserts that only a segment from the recovery point on is cut.
    if (pass_ == Pass::rebuild)
        return fail(
            fmt::format("{}: {} at position {}, below the recovery point: synced records are "
                        "corrupt; restore the partition from a backup or another replica",
                        segment_file_name(segment_.base, SegmentFile::log),
                        broken.reason,
                        broken.position));
    CHECK(current_ >= first_recovered_, "synced records would be cut");
    // Later segments are deleted before the file is cut. In the other order, a crash could leave
    // segment 0 ending at offset 8 beside segment 10, and the replica would claim 8 and 9 without
    // having them. `has_hole` would miss this gap after a truncation below the saved recovery
    // point, where nothing is scanned, and in a compacted log, where the snapshot at 10 excuses it.
    // In this order, an interrupted recovery meets the bad batch again, and an interrupted
    // truncation leaves a longer, valid log, which the follower truncates again.
    RecoveryReport& report = result_->report;
    report.reason = fmt::format("{}: {} at position {}",
                                segment_file_name(segment_.base, SegmentFile::log),
                                broken.reason,
                                broken.position);
    drop_segments_from(current_ + 1);
    // If the torn bytes stayed, new batches would follow them, and the next recovery would cut
    // those off although they were synced. The planted mistake keep_torn_tail leaves them, except
    // in a truncation. The property `log-intact` checks it.
    if (plan_.rule != RecoveryRule::keep_torn_tail || plan_.cut_at) {
        report.cut_bytes = segment_.size_bytes - broken.position;
        segment_.size_bytes = broken.position;
        queue_.emplace_back(TruncateFile{active_slot, broken.position});
    }
    return scan_ended();
}

// A crash can keep a new segment, but lose the last batches of its predecessor. If the segment at
// 10 were kept after one that ends at 8, this replica would confirm 8 and 9 without having them.
// A gap is legitimate if an append has begun the next segment with offsets that do not fit into
// this one, or if compaction has removed the records. `pass_finished` asserts that a log without
// compaction keeps only the first kind, and the test
// `KeepsTheSegmentsBehindOneThatKafkaHasCompacted` has the second.
bool RecoveryJob::has_hole() const {
    if (is_last()) return false;
    const Offset next = found_[current_ + 1].base;
    // No segment reaches this far, so the roll was across a gap. Such a roll syncs the old segment
    // first (create_segment), which has therefore lost nothing.
    const bool is_far = next - segment_.base > std::int64_t{INT32_MAX} + 1;
    // A later producer snapshot also proves the sync. It is needed after compaction, and for an
    // append that begins within this segment's reach but ends beyond it. A narrow gap in a log
    // without compaction counts as damage.
    const bool is_synced = snapshots_.lower_bound(next) != snapshots_.end();
    const bool is_wide = next - segment_.end > INT32_MAX / 2;
    const bool is_gap =
        next > segment_.end && (is_far || (is_synced && (is_wide || plan_.open.is_compacted)));
    return next != segment_.end && !is_gap;
}

Step RecoveryJob::scan_ended() {
    // A clean shutdown leaves no snapshot or index that describes more than the log has. If one
    // does, records are missing: a retry of them would count as a duplicate, and an abort would
    // hide the records that take their offsets.
    if (pass_ == Pass::tail && segment_.end < producers_end_)
        return recover_last_segment("the log ends before the producer snapshot");
    const bool has_later_marker =
        !segment_.aborted.empty() && segment_.aborted.back().last_offset >= segment_.end;
    if (pass_ == Pass::tail && (has_later_marker || indexes_->reaches_beyond(segment_.end)))
        return recover_last_segment("an index has offsets beyond the end of the segment");
    if (pass_ == Pass::recover) {
        RecoveryReport& report = result_->report;
        report.scanned_bytes += scanner_->position();
        ++report.scanned_segment_count;
        if (has_hole()) {
            report.reason = fmt::format("the next segment is {}, but it should begin at offset {}",
                                        segment_file_name(found_[current_ + 1].base, {}),
                                        segment_.end);
            drop_segments_from(current_ + 1);
        }
        // The log will count all that is kept as durable. LogDirectory has synced the files at the
        // start, but a truncation keeps appends that nobody has synced, and a power loss would take
        // them. It could also undo the cut, and bring the removed records back. The property
        // `synced-is-durable` checks it.
        queue_.emplace_back(SyncFile{active_slot});
        write_aborted();
    }
    // A durable segment ends where the next one begins, even if its last offsets have no records.
    if (pass_ == Pass::rebuild) segment_.end = found_[current_ + 1].base;
    if (pass_ != Pass::tail) write_indexes();
    segment_.largest = indexes_->largest();
    if (!is_last()) {
        queue_.emplace_back(CloseFile{active_slot});
        write_missing_snapshot(found_[current_ + 1].base);
    }
    queue_.emplace_back(ModifiedAt{segment_path(segment_.base, SegmentFile::log)});
    return go(Phase::scanned);
}

// Replaces the .txnindex by what the scan has found, so that it lists no marker that was cut off.
// finish_log() syncs the directory. An abort that stayed listed would hide the committed records
// that take its offsets. The property `indexes-agree` checks it.
void RecoveryJob::write_aborted() {
    const Found& found = found_[current_];
    const std::string file = segment_path(found.base, SegmentFile::txn_index);
    if (segment_.aborted.empty()) {
        if (found.has_txn_index) queue_.emplace_back(RemovePath{file, IfMissing::go_on});
        return;
    }
    enqueue(write_atomically(file, log::encode_transaction_index(segment_.aborted), scratch_slot));
}

// A crash can interrupt a roll before the snapshot for the new segment is written. It is needed
// when retention has deleted the older segments.
void RecoveryJob::write_missing_snapshot(Offset next_base) {
    // The producers are those at next_base only if this segment was replayed, and the loaded
    // snapshot is not from a later offset. Any other state would be trusted by the next start. The
    // property `producer-state-kept` checks it.
    const bool is_known = current_ >= first_replayed_ && next_base >= producers_end_;
    if (!is_known || !snapshots_.insert(next_base).second) return;
    enqueue(write_atomically(segment_path(next_base, SegmentFile::snapshot),
                             log::encode_snapshot(result_->producers),
                             scratch_slot));
}

Step RecoveryJob::pass_finished() {
    if (!is_last() && !plan_.open.is_compacted) {
        const Offset next = found_[current_ + 1].base;
        CHECK(next == segment_.end || next - segment_.base > INT32_MAX / 2,
              "the log would claim records that it lacks");
    }
    if (is_last()) result_->active = std::move(indexes_);
    result_->segments.push_back(std::exchange(segment_, {}));
    scanner_.reset();
    ++current_;
    return next_segment();
}

// Deletes the newest segment first, and each one durably. In any other order a crash could leave
// the segments 0 and 20 without 10, and below the recovery point no scan would find that hole. The
// property `log-intact` checks it.
void RecoveryJob::drop_segments_from(std::size_t index) {
    for (std::size_t i = found_.size(); i > index; --i) {
        const Offset base = found_[i - 1].base;
        queue_.emplace_back(RemovePath{segment_path(base, SegmentFile::log), IfMissing::fail});
        queue_.emplace_back(SyncDirectory{plan_.directory});
        for (const SegmentFile kind :
             {SegmentFile::offset_index, SegmentFile::time_index, SegmentFile::txn_index}) {
            queue_.emplace_back(RemovePath{segment_path(base, kind), IfMissing::go_on});
        }
        ++result_->report.dropped_segment_count;
    }
    found_.resize(index);
}

// Writes the complete indexes of a sealed segment, durably. The active one keeps its indexes in
// memory, and its index files are emptied, because its flush appends all entries to them, and
// entries of removed batches would stay in front.
void RecoveryJob::write_indexes() {
    const std::string offsets = segment_path(segment_.base, SegmentFile::offset_index);
    const std::string times = segment_path(segment_.base, SegmentFile::time_index);
    ++result_->report.rebuilt_index_count;
    if (!is_last()) {
        indexes_->seal();
        auto unwritten = indexes_->take_unwritten();
        enqueue(write_atomically(offsets, std::move(unwritten.offset_entries), scratch_slot));
        enqueue(write_atomically(times, std::move(unwritten.time_entries), scratch_slot));
        return;
    }
    for (const std::string& file : {offsets, times}) {
        queue_.emplace_back(
            OpenFile{scratch_slot, file, runtime::OpenMode::create_or_append, IfMissing::fail});
        queue_.emplace_back(TruncateFile{scratch_slot, 0});
        queue_.emplace_back(CloseFile{scratch_slot});
    }
}

// The clean-shutdown marker was wrong: the last segment is recovered as after an unclean shutdown.
Step RecoveryJob::recover_last_segment(const std::string& why) {
    plan_.open.shutdown = Shutdown::unclean;
    plan_.open.recovery_point = found_.back().base;
    result_->report.reason = why;
    result_->segments.clear();
    result_->producers = log::ProducerState(plan_.open.producer_count_max);
    candidate_.reset();
    scanner_.reset();
    indexes_.reset();
    return next_snapshot();
}

}  // namespace glasslog::storage
