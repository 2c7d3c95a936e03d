// This part of RecoveryJob reads one segment, truncates it at the first invalid batch, deletes
// later segments, and rewrites the offset index and the time index.

#include "core/base/check.hpp"
#include "core/base/uuid.hpp"
#include "core/protocol/batch/header_fields.hpp"
#include "core/protocol/batch/record_batch.hpp"
#include "core/storage/atomic_file.hpp"
#include "core/storage/integrity/set_aside.hpp"
#include "core/storage/recovery/recovery_job.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::storage {

namespace {

log::EpochCache preceded_by(const log::EpochCache& epochs, const log::BatchFacts& first) {
    log::EpochCache all;
    all.assign(first.leader_epoch, first.base_offset);
    for (const log::EpochStart& later : epochs.entries())
        all.assign(later.epoch, later.start);
    return all;
}

}  // namespace

// A sealed segment is not read. Retention goes by its largest timestamp, so that comes from the
// seal, and not from the time index, which has no checksum of its own.
Step RecoveryJob::trust_segment() {
    segment_.end = found_[current_ + 1].base;
    CHECK(plan_.open.shutdown == Shutdown::clean || segment_.end <= plan_.open.recovery_point,
          "a segment that may be torn is not verified");
    if (const SegmentClaim* const claim = claim_of(current_)) {
        segment_.largest = claim->largest;
        if (plan_.checks_integrity) segment_.size_bytes = claim->log_bytes;
    }
    queue_.emplace_back(ModifiedAt{segment_path(segment_.base, SegmentFile::log)});
    return go(Phase::sealed_finished);
}

Step RecoveryJob::sealed_finished(const Completion& completion) {
    segment_.modified_at = completion.modified_at;
    result_->segments.push_back(std::exchange(segment_, {}));
    ++current_;
    return next_segment();
}

// Only the sizes are compared here. The checksums are verified when an index is read.
bool RecoveryJob::has_claimed_indexes() {
    const Found& found = found_[current_];
    const SegmentClaim* const claim = claim_of(current_);
    if (claim == nullptr) return false;
    const auto fits = [&](SegmentFile kind, std::optional<std::uint64_t> size) {
        if (size == claim->sum_for(kind).size_bytes) return true;
        find(segment_file_name(found.base, kind), size ? "its size is wrong" : "it is missing");
        return false;
    };
    const bool has_offsets = fits(SegmentFile::offset_index, found.offset_index_bytes);
    return fits(SegmentFile::time_index, found.time_index_bytes) && has_offsets;
}

Step RecoveryJob::begin_pass(Pass pass) {
    const Found& found = found_[current_];
    pass_ = pass;
    if (pass == Pass::tail) return read_index(SegmentFile::offset_index, Phase::tail_offset_index);
    indexes_ = std::make_unique<SegmentIndexes>(found.base, plan_.limits);
    const bool may_cut = pass == Pass::recover;
    return ask(OpenFile{active_slot,
                        segment_path(found.base, SegmentFile::log),
                        may_cut ? runtime::OpenMode::append : runtime::OpenMode::read,
                        IfMissing::fail},
               Phase::scan_open);
}

// The file has the claimed size, and that of a small segment is empty.
Step RecoveryJob::read_index(SegmentFile kind, Phase then) {
    if (claim_of(current_)->sum_for(kind).size_bytes > 0)
        return read_file(segment_file_name(found_[current_].base, kind), then);
    content_ = std::make_shared<std::vector<std::uint8_t>>();
    return go(then);
}

Step RecoveryJob::tail_indexes() {
    const Found& found = found_[current_];
    const SegmentFile kind =
        phase_ == Phase::tail_offset_index ? SegmentFile::offset_index : SegmentFile::time_index;
    if (plan_.checks_integrity && sum_of(*content_) != claim_of(current_)->sum_for(kind))
        return recover_last_segment(kind, "its checksum is wrong");
    if (kind == SegmentFile::offset_index) {
        auto offsets = decode_offset_index(*content_, {found.base, found.log_bytes}, Padding::none);
        if (!offsets) return recover_last_segment(kind, offsets.error().what);
        indexes_ = std::make_unique<SegmentIndexes>(std::move(*offsets),
                                                    TimeIndex(found.base),
                                                    plan_.limits);
        return read_index(SegmentFile::time_index, Phase::tail_time_index);
    }
    auto times = decode_time_index(*content_, found.base, Padding::none);
    if (!times) return recover_last_segment(kind, times.error().what);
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
        segment_.first_timestamp = WallTime::from_milliseconds(
            load_be<std::int64_t>(header.data() + protocol::batch_max_timestamp_at));
    }
    const std::uint64_t begin = indexes_->offsets().lookup(producers_end_);
    scanner_.emplace(begin,
                     segment_.size_bytes,
                     plan_.checks_integrity ? CheckCrc::yes : CheckCrc::no);
    return scan_on();
}

Step RecoveryJob::scan_opened(const Completion& completion) {
    segment_.size_bytes = completion.size;
    // A plausible length proves nothing. Pages reach the disk in any order, so after a power loss a
    // batch can have its header and its end, but zeros in between. The planted mistake trust_length
    // accepts it. The property `log-intact` checks it.
    const bool checks_crc =
        pass_ == Pass::recover ? plan_.rule != RecoveryRule::trust_length : plan_.checks_integrity;
    scanner_.emplace(0, completion.size, checks_crc ? CheckCrc::yes : CheckCrc::no);
    // After a failed sync, the page cache can contain batches that the disk does not have, and that
    // no later sync will write. They would pass the scan, count as durable, and vanish in the next
    // power loss. So the scan reads from the disk. A truncation needs no such care, because a log
    // whose sync has failed refuses it. The property `synced-is-durable` checks it.
    if (!plan_.cut_at && pass_ == Pass::recover)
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
        if (std::holds_alternative<EndOfScan>(result)) return scan_reached_end();
        const auto& batch = std::get<ScannedBatch>(result);
        // Either batch can be the damaged one, but only the earlier one is out of the ordinary.
        if (after_gap_ && batch.facts.base_offset < segment_.end && !plan_.distrusted)
            return distrust(*after_gap_);
        if (after_rise_ && batch.facts.leader_epoch < after_rise_->epoch && !plan_.distrusted)
            return distrust(after_rise_->position);
        if (const auto refusal = accept(batch)) return scan_broke({batch.position, *refusal});
    }
}

// Adds a complete batch to the segment. When it does not belong there, returns the reason.
std::optional<std::string> RecoveryJob::accept(const ScannedBatch& batch) {
    const log::BatchFacts& facts = batch.facts;
    // The checksum does not cover the base offset, so a batch must also fit its place. If a torn
    // write turned offset 18 into 2, the log would have two records at 2, and its indexes would be
    // out of order. `OffsetIndex::append` asserts that order.
    if (facts.base_offset < segment_.end)
        return fmt::format("offset {} follows offset {}", facts.base_offset, segment_.end - 1);
    const bool fits = facts.base_offset >= segment_.base &&
                      facts.last_offset - segment_.base <= INT32_MAX && batch.position <= INT32_MAX;
    if (!fits) return fmt::format("offset {} is outside this segment", facts.base_offset);
    if (auto refusal = check_unprotected(batch)) return refusal;
    // A batch is kept or removed as a whole, so a truncation can end below `cut_at`.
    is_at_cut_ = plan_.cut_at && facts.last_offset >= *plan_.cut_at;
    if (is_at_cut_) return fmt::format("truncated to {}", *plan_.cut_at);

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
    if (abort_check_) {
        if (const auto aborted = abort_check_->producers.apply(facts))
            abort_check_->aborted.push_back(*aborted);
    }
    // Nothing has verified the epoch of a deleted batch, and it would pass for that of later ones.
    if (has_seal_ && plan_.checks_integrity && facts.last_offset < plan_.open.log_start)
        return std::nullopt;
    // Without a seal, only the batches show that a flipped bit has moved the first epoch.
    const bool lacks_epoch = facts.leader_epoch >= LeaderEpoch(0) &&
                             !result_->epochs.epoch_at(facts.base_offset).has_value();
    if (!has_seal_ && !plan_.open.is_foreign && lacks_epoch)
        result_->epochs = preceded_by(result_->epochs, facts);
    const auto latest = result_->epochs.latest();
    // The epoch file can be older than the records. Suppose that it has epoch 5 at offset 10, but
    // the replica has since replaced those records by some of epoch 4. If the entry stayed, they
    // would count as epoch 5, and a leader of that epoch would take them for its own.
    if (pass_ == Pass::recover && latest > facts.leader_epoch)
        result_->epochs.truncate_from_end(facts.base_offset);
    const bool is_new_epoch =
        facts.leader_epoch >= LeaderEpoch(0) && result_->epochs.latest() < facts.leader_epoch;
    if (is_new_epoch) result_->epochs.assign(facts.leader_epoch, facts.base_offset);
    return std::nullopt;
}

Step RecoveryJob::scan_broke(const BrokenBatch& broken) {
    // The `tail` pass starts from an index that may itself be wrong, so it never cuts. An entry
    // that points into the middle of a batch looks like a torn write, and intact records would be
    // lost. The `recover` pass needs no index, and decides instead.
    if (pass_ == Pass::tail) return recover_last_segment(SegmentFile::log, broken.reason);
    return unconfirmed_ && !plan_.distrusted ? distrust(unconfirmed_->position)
                                             : judge_break(broken);
}

Step RecoveryJob::set_tail_aside() {
    const bool is_kept = !plan_.cut_at || plan_.sets_aside;
    if (!is_kept || broken_.position >= segment_.size_bytes) return cut_segment();
    const std::string aside = path(aside_file_name(segment_.base, plan_.now));
    result_->set_aside.emplace_back(aside, segment_.size_bytes - broken_.position);
    phase_ = Phase::cut;
    reading_ = copy_end_of_file(active_slot, broken_.position, scratch_slot, aside);
    return reading_({});
}

Step RecoveryJob::cut_segment() {
    CHECK(current_ >= first_recovered_, "synced records would be cut");
    const BrokenBatch& broken = broken_;
    withdraw_claims(segment_.end);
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
    drop_segments_from(current_ + 1, !plan_.cut_at || plan_.sets_aside);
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
    if (claim_of(current_) != nullptr && file_.seal.segments.contains(next)) return false;
    // No segment reaches this far, so the roll was across a gap. Such a roll syncs the old segment
    // first (create_segment), which has therefore lost nothing.
    const bool is_far = next - segment_.base > std::int64_t{INT32_MAX} + 1;
    // A later producer snapshot also proves the sync. It is needed after compaction, and for an
    // append that begins within this segment's reach but ends beyond it. A narrow gap in a log
    // without compaction counts as damage.
    const bool is_synced = snapshots_.lower_bound(next) != snapshots_.end();
    const bool is_wide = next - segment_.end > INT32_MAX / 2;
    // A power loss, or a crash during a swap, leaves synced segments without a claim. Our
    // compaction keeps the last batch of a segment, so a gap at its end is a lost batch. If the
    // seal is lost, the gap may also be one that Kafka has left, but another replica can tell.
    const bool is_ours = (has_seal_ && plan_.checks_integrity && claim_of(current_) == nullptr) ||
                         (has_lost_seal() && plan_.open.has_replicas);
    const bool is_compacted = (plan_.open.is_compacted || segment_.is_compacted) && !is_ours;
    const bool is_gap = next > segment_.end && (is_far || (is_synced && (is_wide || is_compacted)));
    return next != segment_.end && !is_gap;
}

// Says what shows that the file has lost whole batches at its end.
std::optional<std::string> RecoveryJob::missing_end() const {
    const SegmentClaim* const claim = plan_.checks_integrity ? claim_of(current_) : nullptr;
    if (claim != nullptr &&
        (segment_.end != claim->end || scanner_->position() != claim->log_bytes))
        return fmt::format("the records end at {} instead of {}", segment_.end, claim->end);
    if (is_last() && segment_.end < synced_end_ && plan_.open.log_start < synced_end_)
        return fmt::format("the records from {} to {} are missing", segment_.end, synced_end_ - 1);
    // Kafka's compaction can leave a gap at the end of a segment, under any later cleanup.policy.
    // An open log has claimed those, so a gap without a claim is what a repair has left to do.
    const bool is_known =
        claim == nullptr && plan_.checks_integrity && (!plan_.open.is_foreign || plan_.seal);
    if ((pass_ != Pass::recover && !is_known) || !has_hole()) return std::nullopt;
    return fmt::format("the next segment is {}, but it should begin at offset {}",
                       segment_file_name(found_[current_ + 1].base, {}),
                       segment_.end);
}

Step RecoveryJob::scan_reached_end() {
    if (unconfirmed_ && !plan_.distrusted) return distrust(unconfirmed_->position);
    // Without a seal, only the epoch file can confirm the new epoch of a last batch, which
    // otherwise counts as torn. A sole replica saves the epochs of what it syncs, and the metadata
    // log has a check of its own.
    const bool is_of_topic =
        !plan_.open.topic_id.is_zero() && plan_.open.topic_id != metadata_topic_id;
    const bool may_be_torn = is_of_topic && is_last() && flushed_end_ == Offset(0);
    const bool is_unconfirmed = after_rise_ && after_rise_->epoch > LeaderEpoch(0) &&
                                file_epochs_.epoch_at(after_rise_->offset) != after_rise_->epoch;
    if (may_be_torn && is_unconfirmed && !plan_.distrusted) return distrust(after_rise_->position);
    // Its offset is unconfirmed, too. With a flipped bit there, this log would look longest, and
    // serve the records at other offsets. A follower of a compacted log can end after a real gap,
    // so it cuts only what it can fetch again, and nothing that Kafka has written.
    const bool may_cut =
        !plan_.open.is_compacted || (plan_.open.has_replicas && !plan_.open.is_foreign);
    const bool is_unwitnessed = !has_seal_ && plan_.open.shutdown == Shutdown::unclean &&
                                is_of_topic && is_last() && segment_.end > flushed_end_;
    if (is_unwitnessed && may_cut && after_gap_ && !plan_.distrusted) return distrust(*after_gap_);
    const std::optional<std::string> missing = missing_end();
    // The last batch may have moved down into the gap before it.
    const bool may_have_moved = after_gap_ && segment_.end < synced_end_ && pass_ != Pass::tail;
    if (missing && may_have_moved && !plan_.distrusted) return distrust(*after_gap_);
    if (missing) return scan_broke({scanner_->position(), *missing});
    // A clean shutdown leaves no snapshot or index that describes more than the log has. If one
    // does, records are missing: a retry of them would count as a duplicate, and an abort would
    // hide the records that take their offsets.
    const bool has_later_marker =
        !segment_.aborted.empty() && segment_.aborted.back().last_offset >= segment_.end;
    if (pass_ == Pass::tail && (segment_.end < producers_end_ || has_later_marker ||
                                indexes_->reaches_beyond(segment_.end)))
        return recover_last_segment(SegmentFile::log, "it ends before a snapshot or an index");
    return scan_ended();
}

Step RecoveryJob::scan_ended() {
    if (abort_check_) {
        const bool is_damaged = has_lost_abort();
        if (abort_check_->knows_earlier_transactions) {
            replace_aborts();
        } else if (is_damaged) {
            // The scan has missed the transactions that began earlier, so a replay must find them.
            has_damaged_file_ = true;
            return recover_from(segment_.base);
        }
    }
    if (found_[current_].is_missing) {
        find(segment_file_name(segment_.base, SegmentFile::log), "it is missing");
        doubt_.reset();
    }
    if (pass_ == Pass::recover) {
        RecoveryReport& report = result_->report;
        report.scanned_bytes += scanner_->position();
        ++report.scanned_segment_count;
        // The log will count all that is kept as durable. A truncation keeps appends that nobody
        // has synced, and a power loss would take them. It could also undo the cut, and bring the
        // removed records back. The property `synced-is-durable` checks it.
        queue_.emplace_back(SyncFile{active_slot});
        write_aborted();
    }
    if (!is_last()) {
        queue_.emplace_back(CloseFile{active_slot});
        seal_segment();
    } else if (pass_ != Pass::tail) {
        write_indexes();
    }
    indexes_->continue_at(segment_.end);
    segment_.largest = indexes_->largest();
    // A durable segment ends where the next one begins, even if its last offsets have no records.
    if (pass_ == Pass::rebuild) segment_.end = found_[current_ + 1].base;
    queue_.emplace_back(ModifiedAt{segment_path(segment_.base, SegmentFile::log)});
    return go(Phase::scanned);
}

// Indexes that the seal describes stay as they are. New ones can have other entries, and would pass
// for damaged if a crash came before the new seal.
void RecoveryJob::seal_segment() {
    Found& found = found_[current_];
    const Offset next = found_[current_ + 1].base;
    const bool has_indexes = has_claimed_indexes();
    if (!has_indexes) write_indexes();
    write_missing_snapshot(next);
    SegmentClaim claim = claim_for(segment_, *indexes_);
    if (has_indexes) {
        claim.offset_index = claim_of(current_)->offset_index;
        claim.time_index = claim_of(current_)->time_index;
    }
    claim.is_compacted |= segment_.end < next;
    claim.has_snapshot = segment_.end == next && snapshots_.contains(next);
    found.offset_index_bytes = claim.offset_index.size_bytes;
    found.time_index_bytes = claim.time_index.size_bytes;
    file_.seal.segments[claim.base] = claim;
}

// Replaces the .txnindex by what the scan has found, so that it lists no marker that was cut off.
// finish_log() syncs the directory. An abort that stayed listed would hide the committed records
// that take its offsets. The property `indexes-agree` checks it.
void RecoveryJob::write_aborted() {
    const Found& found = found_[current_];
    if (found.has_claimed_aborts && !is_last()) {
        segment_.aborted = found.aborted;
        return;
    }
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
    if (!is_last() && !plan_.open.is_compacted && !segment_.is_compacted) {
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
void RecoveryJob::drop_segments_from(std::size_t index, bool sets_aside) {
    for (std::size_t i = found_.size(); i > index; --i) {
        const Offset base = found_[i - 1].base;
        const std::string file = segment_path(base, SegmentFile::log);
        if (sets_aside && found_[i - 1].log_bytes > 0) {
            const std::string aside = path(aside_file_name(base, plan_.now));
            queue_.emplace_back(RenamePath{file, aside});
            result_->set_aside.emplace_back(aside, found_[i - 1].log_bytes);
        } else {
            queue_.emplace_back(RemovePath{file, IfMissing::fail});
        }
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
    const auto empty = [this](const std::string& file, std::optional<std::uint64_t> size_bytes) {
        using enum runtime::OpenMode;
        const bool is_durable = plan_.open.is_synced && size_bytes.has_value();
        if (is_durable && size_bytes == 0U) return;
        queue_.emplace_back(OpenFile{scratch_slot, file, is_durable ? append : create_or_append});
        queue_.emplace_back(TruncateFile{scratch_slot, 0});
        queue_.emplace_back(CloseFile{scratch_slot});
    };
    empty(offsets, found_[current_].offset_index_bytes);
    empty(times, found_[current_].time_index_bytes);
}

// The last segment is not as a clean shutdown leaves it, and is recovered as after an unclean one.
// `why` says what is wrong with the file `suspect`, unless that has been reported.
Step RecoveryJob::recover_last_segment(SegmentFile suspect, const std::string& why) {
    if (!why.empty() && plan_.checks_integrity)
        doubt_ = {segment_path(segment_.base, suspect), why};
    result_->report.reason = why;
    return recover_from(found_.back().base);
}

// Begins again with the first segment, and recovers those from `base` on.
Step RecoveryJob::recover_from(Offset base) {
    result_->damages.clear();
    // If the recovery is repeated, it must still know where a clean shutdown has left the log.
    if (plan_.open.shutdown == Shutdown::clean)
        plan_.written_end = std::max(plan_.written_end, plan_.open.recovery_point);
    plan_.open.shutdown = Shutdown::unclean;
    plan_.open.recovery_point = base;
    result_->segments.clear();
    result_->producers = log::ProducerState(plan_.open.producer_count_max);
    candidate_.reset();
    scanner_.reset();
    indexes_.reset();
    return next_snapshot();
}

// A crash during a swap leaves durable segments without a claim, so no checksum shows that their
// .txnindex is lost or changed. If it were trusted, read_committed consumers could receive aborted
// records. Some swaps withdraw the whole seal (Cleaner::swap). A crash during retention leaves such
// segments, too, but nobody reads them. A lost seal leaves all segments without a claim.
bool RecoveryJob::has_unverified_aborts() const {
    const bool is_ours = has_seal_ || saved_.first_base == withdrawn_base || has_lost_seal();
    const bool is_unclaimed = is_ours && plan_.checks_integrity && claim_of(current_) == nullptr;
    return is_unclaimed && is_opening() && found_[current_ + 1].base > plan_.open.log_start;
}

// The segment is scanned for its indexes anyway, and the snapshot at its base has the transactions
// that began earlier. The producers of the log take no part, because a replay of compacted segments
// would make them forget the batches that are removed.
Step RecoveryJob::begin_abort_check() {
    abort_check_ = AbortCheck{log::ProducerState(plan_.open.producer_count_max)};
    const auto entries = log::decode_snapshot(*content_);
    if (entries) log::load(abort_check_->producers, *entries);
    // Only a tiered log has records before its first segment.
    const bool is_first = current_ == 0 && (!plan_.open.is_tiered || segment_.base == Offset(0));
    abort_check_->knows_earlier_transactions = entries.has_value() || is_first;
    return begin_pass(Pass::rebuild);
}

// Reports a .txnindex that lacks an abort. Other differences prove no damage. An intact file can
// list more, and earlier offsets, because its entries outlast their batches. It can also lack a
// transaction from the snapshot, because compaction drops the entry when the batches are gone.
bool RecoveryJob::has_lost_abort() {
    const Found& found = found_[current_];
    const auto is_lost = [&](const log::AbortedTransaction& one) {
        const auto listed = std::ranges::lower_bound(found.aborted,
                                                     one.last_offset,
                                                     {},
                                                     &log::AbortedTransaction::last_offset);
        const bool is_listed =
            listed != found.aborted.end() && listed->last_offset == one.last_offset &&
            listed->producer_id == one.producer_id && listed->first_offset <= one.first_offset;
        return one.first_offset >= found.base && !is_listed;
    };
    if (std::ranges::none_of(abort_check_->aborted, is_lost)) return false;
    find(segment_file_name(found.base, SegmentFile::txn_index),
         found.has_txn_index ? "it lacks an aborted transaction" : "it is missing");
    return true;
}

// A changed entry can look like one that has outlasted its batches, so the result of the scan
// replaces any file that differs from it. A first offset that is too low would hide committed
// records, and a last stable offset that is too high would end a search before a later abort. To
// list a transaction from the snapshot again hides no committed record, because a commit marker
// stays as long as its batches. The tests `InterruptedSwapTest` check it.
void RecoveryJob::replace_aborts() {
    Found& found = found_[current_];
    if (abort_check_->aborted == found.aborted) return;
    segment_.aborted = found.aborted = std::move(abort_check_->aborted);
    write_aborted();
    // A removal must be durable before the seal claims that there is no file.
    if (found.aborted.empty()) queue_.emplace_back(SyncDirectory{plan_.directory});
    found.has_txn_index = !found.aborted.empty();
}

}  // namespace glasslog::storage
