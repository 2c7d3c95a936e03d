// This part of RecoveryJob compares the folder with its seal (integrity/seal.hpp), tells damage
// from a torn tail, and keeps the seal true while files change.

#include "core/protocol/batch/header_fields.hpp"
#include "core/protocol/batch/record_batch.hpp"
#include "core/storage/atomic_file.hpp"
#include "core/storage/integrity/directory_check.hpp"
#include "core/storage/integrity/set_aside.hpp"
#include "core/storage/recovery/recovery_job.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::storage {

namespace {

log::EpochCache epochs_between(log::EpochCache epochs, Offset begin, Offset end) {
    epochs.truncate_from_start(begin);
    epochs.truncate_from_end(end);
    return epochs;
}

bool has_outgrown(const auto& last_found, const SegmentClaim& closed) {
    return std::pair(last_found.base, last_found.log_bytes) >
           std::pair(closed.base, closed.log_bytes);
}

// True if `bytes` contain the header of a batch whose base offset is plausible after `end`.
bool has_later_header(ByteView bytes, Offset end) {
    for (std::size_t at = 1; at + protocol::batch_header_size <= bytes.size(); ++at) {
        if (bytes[at + protocol::batch_magic_at] != protocol::batch_magic) continue;
        const Offset base(load_be<std::int64_t>(&bytes[at]));
        const auto batch = protocol::BatchView::read(bytes.subspan(at));
        const bool has_records =
            load_be<std::int32_t>(&bytes[at + protocol::batch_record_count_at]) > 0;
        if (base > end && base - end <= INT32_MAX && has_records &&
            (!batch || batch->is_crc_right()))
            return true;
    }
    return false;
}

bool has_index_before(const std::vector<runtime::DirectoryEntry>& entries, Offset base) {
    return std::ranges::any_of(entries, [base](const runtime::DirectoryEntry& entry) {
        const auto name = parse_segment_file_name(entry.name);
        return name && name->kind == SegmentFile::offset_index && name->base < base;
    });
}

// Sets `end` to the offset after the last batch of a segment. It stays if any batch is invalid.
Job find_end_of_segment(std::string path, std::shared_ptr<Offset> end) {
    return [path = std::move(path),
            end = std::move(end),
            scanner = std::optional<BatchScanner>(),
            reached = no_offset,
            has_begun = false,
            is_over = false](Completion completion) mutable -> Step {
        if (completion.error || is_over) return Finished{completion.error};
        if (!std::exchange(has_begun, true)) return OpenFile{scratch_slot, path};
        if (scanner) {
            scanner->feed(completion.bytes.view());
        } else {
            scanner.emplace(0, completion.size, CheckCrc::yes);
        }
        ScanResult result = scanner->next();
        for (; std::holds_alternative<ScannedBatch>(result); result = scanner->next())
            reached = std::get<ScannedBatch>(result).facts.last_offset + 1;
        if (const auto* wants = std::get_if<WantsBytes>(&result))
            return ReadFile{scratch_slot, wants->position, wants->max_bytes};
        if (std::holds_alternative<EndOfScan>(result)) *end = reached;
        is_over = true;
        return CloseFile{scratch_slot};
    };
}

}  // namespace

Step RecoveryJob::load_seal() {
    if (plan_.seal) {
        file_ = *plan_.seal;
        has_seal_ = is_seal_current_ = true;
    } else if (has_seal_file_ && !content_) {
        return read_file(std::string(seal_file_name), Phase::seal);
    } else if (auto decoded = decode_seal(content_ ? ByteView(*content_) : ByteView())) {
        file_ = std::move(*decoded);
        has_seal_ = file_.seal.first_base != withdrawn_base;
        is_seal_current_ = !file_.has_broken_end;
        if (file_.has_broken_end) note_broken_seal("a line has a wrong checksum");
    } else if (has_seal_file_ || !plan_.open.is_foreign) {
        note_broken_seal(has_seal_file_ ? decoded.error().text() : "it is missing");
    }
    content_.reset();
    return look_for_merge();
}

// True if the seal knows of a segment that began between this one and the next file, and compaction
// may have merged it into this one. A swap removes its index, so one that is left shows a loss. The
// scan alone could be misled by a flipped bit in the offset of the last batch, which has no CRC.
bool RecoveryJob::has_vanished_successor(std::size_t index) const {
    const auto has_vanished = [&](Offset base) {
        return base < found_[index + 1].base &&
               !has_entry_named(entries_, segment_file_name(base, SegmentFile::offset_index));
    };
    const auto& claims = file_.seal.segments;
    const auto later = claims.upper_bound(found_[index].base);
    if (later != claims.end() && has_vanished(later->first)) return true;
    // The active segment has no claim, but the snapshot at its base tells it from a gap.
    const SegmentClaim* const claim = claim_of(index);
    return claim != nullptr && claim->has_snapshot && has_vanished(claim->end);
}

// Suppose that an outdated seal knows [0, 10), which has since absorbed [10, 20). If the seal were
// believed, recovery or a repair would cut the file at 10, and 10 to 19 could pass for a gap. Sizes
// do not always show a merge: the file can be as large as before, or have no claim. But compaction
// keeps the last batch, so a merged segment reaches the next file, and one before a loss does not.
Step RecoveryJob::look_for_merge() {
    if (const auto end = std::exchange(probed_end_, nullptr)) {
        if (*end == found_[probed_count_].base) return adopt_seal(true);
    }
    if (!has_seal_ || plan_.seal) return adopt_seal(false);
    if (is_seal_outdated()) return adopt_seal(true);
    while (plan_.checks_integrity && probed_count_ + 1 < found_.size()) {
        const std::size_t index = probed_count_++;
        if (!has_vanished_successor(index)) continue;
        phase_ = Phase::merge;
        probed_end_ = std::make_shared<Offset>(no_offset);
        reading_ =
            find_end_of_segment(segment_path(found_[index].base, SegmentFile::log), probed_end_);
        return reading_({});
    }
    return adopt_seal(false);
}

Step RecoveryJob::adopt_seal(bool is_outdated) {
    if (is_outdated) {
        has_seal_ = false;
        if (found_.front().base > file_.seal.first_base)
            find(std::string(seal_file_name), "it is outdated, or its first segments are missing");
        if (plan_.open.shutdown == Shutdown::clean) {
            note_broken_seal("it is outdated");
            // The checkpoint of a clean stop stays true. Without it, a shortened segment would pass
            // for a torn one.
            plan_.written_end = plan_.open.recovery_point;
        }
        plan_.open.shutdown = Shutdown::unclean;
    }
    saved_ = file_.seal;
    if (!has_seal_) file_.seal = {.gaps_below = any_segment};
    if (is_opening() && plan_.checks_integrity) {
        set_deleted_segments_aside();
        set_merged_segments_aside();
    }
    expect_records();
    // The topic id follows the seal, because a folder with only this file is a new one.
    if (has_made_folder_) {
        const std::string text = encode_partition_metadata(plan_.open.topic_id);
        enqueue(write_atomically(path(std::string(partition_metadata_name)),
                                 Bytes::copy_of(as_bytes(text)),
                                 scratch_slot));
    }
    return sort_entries();
}

// A power loss can tear the last lines of a seal, and the whole seal of a log that has never synced
// a segment. A new folder has no seal yet.
void RecoveryJob::note_broken_seal(const std::string& reason) {
    const bool was_clean = plan_.open.shutdown == Shutdown::clean;
    const bool has_records = plan_.open.recovery_point > Offset(0);
    if (was_clean ? has_seal_file_ || has_records : has_records && !has_seal_) {
        find(std::string(seal_file_name), reason);
    } else if (has_seal_file_) {
        result_->report.has_torn_seal = true;
    }
}

// An outdated seal would call the files damaged that have changed since. It is recognized by
// records that it should know, or by segments that compaction has merged.
bool RecoveryJob::is_seal_outdated() const {
    if (plan_.seal || found_.empty()) return false;
    const Seal& seal = file_.seal;
    const Found& last = found_.back();
    const auto has_absorbed = [&](const Found& one, const Found& next) {
        const auto claim = seal.segments.find(one.base);
        return claim != seal.segments.end() && claim->second.log_bytes != one.log_bytes &&
               std::next(claim) != seal.segments.end() && std::next(claim)->first < next.base;
    };
    if (plan_.open.is_compacted && std::ranges::adjacent_find(found_, has_absorbed) != found_.end())
        return true;
    if (plan_.open.shutdown == Shutdown::clean && seal.closed)
        return plan_.open.recovery_point > seal.closed->end && has_outgrown(last, *seal.closed);
    // Retention may have deleted all segments that it knows.
    const Offset first = found_.front().base;
    if (first > seal.synced_end && first <= plan_.open.recovery_point && !file_.has_broken_end)
        return true;
    // The recovery point can be older than that. Retention leaves no index behind, as a lost file
    // would. That is no proof, so a log must not give its followers this start.
    if (!plan_.open.has_replicas &&
        first > std::max({seal.synced_end, seal.first_base, plan_.open.log_start}) &&
        snapshots_.contains(first) && !has_index_before(entries_, first) && !file_.has_broken_end)
        return true;
    const auto is_unknown = [&](const Found& one, const Found& next) {
        return one.base >= seal.synced_end && next.base <= plan_.open.recovery_point;
    };
    return std::ranges::adjacent_find(found_, is_unknown) != found_.end();
}

// The seal gives up a segment before its files are deleted, so a crash can leave files that nothing
// verifies. A tiered log would serve them again, and without the .txnindex, read_committed
// consumers would receive aborted records. In other logs, they are below the log start.
void RecoveryJob::set_deleted_segments_aside() {
    const auto first = std::ranges::find(found_, file_.seal.first_base, &Found::base);
    if (!plan_.open.is_tiered || !has_seal_ || first == found_.end()) return;
    for (const Found& found : std::ranges::subrange(found_.begin(), first)) {
        const std::string aside = path(aside_file_name(found.base, plan_.now));
        queue_.emplace_back(RenamePath{segment_path(found.base, SegmentFile::log), aside});
        queue_.emplace_back(SyncDirectory{plan_.directory});
        result_->set_aside.emplace_back(aside, found.log_bytes);
    }
    found_.erase(found_.begin(), first);
}

// A segment that compaction has merged into its predecessor can come back, as from a backup. It
// would hide the end of the merged one, and serve values that were replaced or deleted.
void RecoveryJob::set_merged_segments_aside() {
    for (std::size_t i = 1; i + 1 < found_.size();) {
        const SegmentClaim* const merged = claim_of(i - 1);
        const Found& found = found_[i];
        if (merged == nullptr || !merged->is_compacted || found.base >= merged->end ||
            merged->log_bytes != found_[i - 1].log_bytes) {
            ++i;
            continue;
        }
        const std::string name = segment_file_name(found.base, SegmentFile::log);
        const std::string aside = path(aside_file_name(found.base, plan_.now));
        find(name, "compaction has replaced it");
        queue_.emplace_back(RenamePath{path(name), aside});
        result_->set_aside.emplace_back(aside, found.log_bytes);
        found_.erase(found_.begin() + static_cast<std::ptrdiff_t>(i));
    }
}

// Sets the offset below which every record must be there, and adds the segments that are missing.
void RecoveryJob::expect_records() {
    const Seal& seal = file_.seal;
    const bool was_clean = plan_.open.shutdown == Shutdown::clean;
    if (!plan_.cut_at && !plan_.restart_at)
        plan_.open.log_start = std::max(plan_.open.log_start, seal.log_start);
    if (!plan_.checks_integrity || plan_.restart_at) return;
    // After a crash, the saved recovery point can be from before a truncation, which leaves a seal.
    const bool is_emptied = found_.empty() && !has_seal_file_ && !plan_.open.is_foreign;
    synced_end_ = plan_.cut_at.value_or(std::max(seal.synced_end, plan_.written_end));
    if (was_clean || is_emptied) synced_end_ = std::max(synced_end_, plan_.open.recovery_point);
    if (plan_.open.former_end && found_.empty() && !has_seal_)
        synced_end_ = std::max(synced_end_, *plan_.open.former_end);
    expect_first_records();
    flushed_end_ = plan_.open.recovery_point;
    if (was_clean && has_seal_ && !seal.closed) {
        plan_.open.shutdown = Shutdown::unclean;
        if (is_seal_current_) doubt_ = {path(std::string(seal_file_name)), "its end is missing"};
    }
    for (const auto& [base, claim] : seal.segments) {
        const bool is_inside = !found_.empty() && base > found_.front().base;
        if (claim.end > plan_.open.log_start || is_inside) expect_segment(base);
    }
    for (const auto& [base, claim] : seal.segments) {
        if (lacks_successor(claim)) expect_segment(claim.end);
    }
    if (was_clean && seal.closed) expect_segment(seal.closed->base);
    if (found_.empty()) {
        if (synced_end_ <= plan_.open.log_start) return;
        if (!has_seal_) seal_lost_records();
        expect_segment(seal.first_base);
    } else if (has_seal_ && found_.front().base > std::max(seal.first_base, plan_.open.log_start)) {
        // This would look like retention, and the followers of this log would delete their copies.
        expect_segment(seal.first_base);
    }
}

// True if the log should have a seal, but none is usable. Only damage explains that, because a
// crash leaves at least a seal that is withdrawn.
bool RecoveryJob::has_lost_seal() const {
    return !has_seal_ && is_opening() && plan_.checks_integrity && !plan_.open.is_foreign &&
           saved_.first_base != withdrawn_base;
}

// Without a seal, lost first segments look like retention that the checkpoint has not seen yet. If
// the log began at its first file and then led, its followers would delete their intact copies. So
// the records from the saved start on count as missing, if that start is exact, or if another
// replica can tell. The scenarios in `regressions/damage/lost-seal` check it.
void RecoveryJob::expect_first_records() {
    if (has_seal_ || found_.empty() || !is_opening() || saved_.first_base == withdrawn_base) return;
    const bool is_exact = plan_.open.is_start_exact && !plan_.open.is_tiered;
    if (!is_exact && !(has_lost_seal() && plan_.open.has_replicas)) return;
    // What an outdated seal calls deleted stays so.
    const Offset start = std::max({plan_.open.log_start, saved_.log_start, saved_.first_base});
    const Offset first = found_.front().base;
    if (first <= start) return;
    // These records were not torn, so their loss must not cut off the later ones.
    plan_.open.recovery_point = std::max(plan_.open.recovery_point, first);
    plan_.open.is_foreign = false;
    expect_segment(start);
}

// The claim is durable before an empty file stands in for the segment. After a crash, that file
// would otherwise pass for a log that has never had records.
void RecoveryJob::seal_lost_records() {
    file_.seal.first_base = file_.seal.log_start = plan_.open.log_start;
    file_.seal.synced_end = synced_end_;
    write_seal();
}

// A segment is claimed only when the name of its successor is durable. A power loss can take the
// claim of the successor, whose loss would then pass for a gap, and consumers would skip it. Where
// compaction could explain the gap, the index that is left shows that it has not.
bool RecoveryJob::lacks_successor(const SegmentClaim& claim) const {
    const auto own = std::ranges::lower_bound(found_, claim.base, {}, &Found::base);
    if (own == found_.end() || own->base != claim.base) return false;
    const auto next = std::next(own);
    if (next == found_.end()) return true;
    if (next->base <= std::max(claim.end, plan_.open.log_start)) return false;
    return (!claim.is_compacted && !plan_.open.is_compacted) ||
           has_entry_named(entries_, segment_file_name(claim.end, SegmentFile::offset_index));
}

// An empty file stands in for a missing one, and is then found to be too short.
void RecoveryJob::expect_segment(Offset base) {
    const auto at = std::ranges::lower_bound(found_, base, {}, &Found::base);
    if (at != found_.end() && at->base == base) return;
    found_.insert(at, Found{.base = base, .is_missing = true});
    queue_.emplace_back(OpenFile{scratch_slot,
                                 segment_path(base, SegmentFile::log),
                                 runtime::OpenMode::create_or_append});
    queue_.emplace_back(CloseFile{scratch_slot});
}

// The last segment is the active one, whose files are described only after a clean shutdown.
const SegmentClaim* RecoveryJob::claim_of(std::size_t index) const {
    const Seal& seal = file_.seal;
    const Offset base = found_[index].base;
    if (index + 1 == found_.size()) {
        const bool is_closed = plan_.open.shutdown == Shutdown::clean && seal.closed;
        return is_closed && seal.closed->base == base ? &*seal.closed : nullptr;
    }
    const auto found = seal.segments.find(base);
    return found == seal.segments.end() ? nullptr : &found->second;
}

// The indexes of the active segment stay in memory, but their empty files are durable with its
// first synced record.
void RecoveryJob::expect_active_indexes() {
    if (found_.empty() || !is_opening() || plan_.open.is_foreign) return;
    const Found& last = found_.back();
    if (last.base >= file_.seal.synced_end || last.is_missing) return;
    if (!last.offset_index_bytes)
        find(segment_file_name(last.base, SegmentFile::offset_index), "it is missing");
    if (!last.time_index_bytes)
        find(segment_file_name(last.base, SegmentFile::time_index), "it is missing");
}

// A crash can have taken these files before the seal claims the first record of their segment.
void RecoveryJob::name_active_indexes() {
    for (const SegmentFile kind : {SegmentFile::offset_index, SegmentFile::time_index}) {
        queue_.emplace_back(OpenFile{scratch_slot,
                                     segment_path(segment_.base, kind),
                                     runtime::OpenMode::create_or_append});
        queue_.emplace_back(CloseFile{scratch_slot});
    }
    queue_.emplace_back(SyncDirectory{plan_.directory});
}

void RecoveryJob::find(const std::string& name, const std::string& reason) {
    find({path(name), reason});
}

void RecoveryJob::find(Finding finding) {
    const auto is_known = [&](const Finding& one) { return one.path == finding.path; };
    if (plan_.checks_integrity && std::ranges::none_of(result_->findings, is_known))
        result_->findings.push_back(std::move(finding));
}

// The seal gets the checksum after the file is written, so a crash can leave a newer file.
void RecoveryJob::check_epoch_file(ByteView content) {
    epoch_file_sum_ = sum_of(content);
    if (!plan_.checks_integrity ||
        file_.seal.epoch_file.value_or(epoch_file_sum_) == epoch_file_sum_)
        return;
    must_write_epochs_ = true;
    if (plan_.open.shutdown == Shutdown::clean || plan_.seal || content.empty()) {
        find(std::string(epoch_file_name), has_epochs_ ? "its checksum is wrong" : "it is missing");
    } else {
        result_->report.has_other_epoch_file = true;
    }
}

// The file may lag behind the log from the segment of the recovery point on.
void RecoveryJob::compare_epochs() {
    const Seal& seal = file_.seal;
    file_epochs_ = result_->epochs;
    if (!has_seal_ || !plan_.checks_integrity) return;
    result_->epochs = seal.epochs;
    if (found_.empty() || seal.epochs.entries().empty() || !is_opening()) return;
    const Offset begin = std::max(plan_.open.log_start, seal.epochs.entries().front().start);
    const Offset end = plan_.open.shutdown == Shutdown::clean
                           ? seal.synced_end
                           : std::min(seal.synced_end, found_[holding(flushed_end_)].base);
    Offset from = plan_.open.is_tiered ? begin : std::max(begin, found_.front().base);
    // The file can have dropped the epochs below a log start that a crash has undone.
    if (plan_.open.shutdown == Shutdown::unclean && !file_epochs_.entries().empty())
        from = std::max(from, file_epochs_.entries().front().start);
    if (epochs_between(file_epochs_, from, end) != epochs_between(seal.epochs, from, end))
        find(std::string(epoch_file_name), "it does not have the leader epochs of the records");
}

// Checks what the CRC leaves out. The seal gets a new epoch before the batch, but a power loss can
// keep only the batch. One flipped bit cannot change two batches, so the next one can confirm it.
std::optional<std::string> RecoveryJob::check_unprotected(const ScannedBatch& batch) {
    const log::BatchFacts& facts = batch.facts;
    if (!plan_.checks_integrity) return std::nullopt;
    if (plan_.distrusted == std::pair(segment_.base, batch.position))
        return fmt::format("the batch at {} has a wrong offset or epoch", facts.base_offset);
    const bool is_first_read = pass_ == Pass::tail && segment_.end == segment_.base;
    const bool follows_gap = facts.base_offset > segment_.end && !is_first_read;
    const SegmentClaim* const claim = claim_of(current_);
    const bool may_have_gaps =
        claim != nullptr ? claim->is_compacted : file_.seal.allows_gaps_in(segment_.base);
    const Offset synced = file_.seal.synced_end;
    if (follows_gap && (!may_have_gaps || (segment_.end < synced && synced <= facts.last_offset)))
        return fmt::format("offset {} follows offset {}", facts.base_offset, segment_.end - 1);
    after_gap_ = follows_gap ? std::optional(batch.position) : std::nullopt;
    segment_.is_compacted |= follows_gap;

    const LeaderEpoch epoch = facts.leader_epoch;
    // The seal is damaged, too, so only a next batch with a lower epoch can show a flipped bit.
    const bool is_unwitnessed =
        !has_seal_ && !plan_.open.is_foreign && result_->epochs.epoch_at(facts.last_offset) < epoch;
    after_rise_.reset();
    if (is_unwitnessed) after_rise_ = {epoch, batch.position, facts.base_offset};
    if (!has_seal_ || facts.last_offset < plan_.open.log_start) return std::nullopt;
    const LeaderEpoch sealed =
        file_.seal.epochs.epoch_at(facts.last_offset).value_or(no_leader_epoch);
    if (unconfirmed_ && unconfirmed_->epoch != epoch) return "the leader epochs are out of order";
    if (epoch == sealed) return std::nullopt;
    if (epoch < sealed) return fmt::format("the leader epoch {} should be {}", epoch, sealed);
    if (!unconfirmed_ && file_epochs_.epoch_at(facts.last_offset) != epoch) {
        unconfirmed_ = {epoch, batch.position, facts.base_offset};
        return std::nullopt;
    }
    file_.seal.epochs.assign(epoch, unconfirmed_ ? unconfirmed_->offset : facts.base_offset);
    unconfirmed_.reset();
    return std::nullopt;
}

// No snapshot is usable, so the replay begins at the first segment.
void RecoveryJob::begin_without_snapshot() {
    producers_end_ = Offset(0);
    if (file_.seal.first_base != found_.front().base) return;
    for (const auto& [id, start] : file_.seal.open_transactions) {
        log::ProducerState::Producer producer;
        producer.transaction_start = start;
        result_->producers.insert(id, producer);
    }
}

// The batch at `position` has been applied to the producers, so recovery begins again.
Step RecoveryJob::distrust(std::uint64_t position) {
    plan_.distrusted = {segment_.base, position};
    return repeat();
}

// Decides about a segment that has no valid batch at `broken.position`.
Step RecoveryJob::judge_break(BrokenBatch broken) {
    broken_ = std::move(broken);
    const bool is_needed = pass_ == Pass::recover || current_ >= first_replayed_;
    if (!plan_.checks_integrity && pass_ == Pass::rebuild)
        return fail(fmt::format("{} at position {}", broken_.reason, broken_.position));
    if (!is_needed) return skip_damaged_segment();
    if (plan_.cut_at && (is_at_cut_ || segment_.end >= *plan_.cut_at)) return set_tail_aside();
    // These records were synced, so no crash explains the damage. A cut would discard acknowledged
    // records, in this segment and in all later ones, and the followers of this log would do the
    // same.
    const bool is_flushed = !is_last() && found_[current_ + 1].base <= flushed_end_;
    const bool is_synced = segment_.end < synced_end_ && plan_.open.log_start < synced_end_;
    if (pass_ == Pass::rebuild || ((is_flushed || is_synced) && !plan_.abandons))
        return stop_at_damage(DamageExtent::rest_of_log);
    if (!plan_.open.has_replicas || !plan_.checks_integrity) return set_tail_aside();
    return ask(ReadFile{active_slot, broken_.position, chunk_bytes_max}, Phase::probing);
}

// Without syncs, most records of a crashed broker are above its synced end. If each replica cut its
// log at a flipped bit, the earliest cut that all have would lose what another one still has.
Step RecoveryJob::probed(const Completion& completion) {
    const bool has_more = has_later_header(completion.bytes.view(), segment_.end);
    return has_more ? stop_at_damage(DamageExtent::perhaps_torn) : set_tail_aside();
}

Damage RecoveryJob::damage_here(DamageExtent extent) const {
    const bool is_missing = found_[current_].is_missing;
    return {.extent = extent,
            .segment = segment_.base,
            .offset = segment_.end,
            .path = segment_path(segment_.base, SegmentFile::log),
            .reason = is_missing
                          ? "it is missing"
                          : fmt::format("{} at position {}", broken_.reason, broken_.position)};
}

// Nothing depends on the batches of this segment, so the log opens without them.
Step RecoveryJob::skip_damaged_segment() {
    result_->damages.push_back(damage_here(DamageExtent::batches));
    if (scanner_) queue_.emplace_back(CloseFile{active_slot});
    scanner_.reset();
    if (claim_of(current_) == nullptr) {
        // With a lower time, retention could delete it early, and a search by time would skip it.
        segment_.largest = {WallTime::from_milliseconds(INT64_MAX / 2), segment_.base};
        segment_.is_compacted = file_.seal.allows_gaps_in(segment_.base);
    }
    return trust_segment();
}

// The log opens with the records before the damage. The seal is written, so that the next start
// expects the same records.
Step RecoveryJob::stop_at_damage(DamageExtent extent) {
    RecoveredLog& log = *result_;
    Seal& seal = file_.seal;
    if (!has_seal_) {
        seal.epochs = log.epochs;
        seal.first_base = found_.front().base;
    }
    const Offset later = extent == DamageExtent::rest_of_log ? found_.back().base : Offset(0);
    // The log counts the batches before the damage as durable, so the next start must miss them.
    if (pass_ == Pass::recover && broken_.position > 0) queue_.emplace_back(SyncFile{active_slot});
    if (is_last() && seal.synced_end <= segment_.base && segment_.base < segment_.end)
        name_active_indexes();
    seal.synced_end = std::max({seal.synced_end, synced_end_, later, segment_.end});
    seal.log_start = plan_.open.log_start;
    seal.epoch_file = epoch_file_sum_;
    // After a clean stop, a start would take a close that the log has outgrown for damage.
    if (seal.closed &&
        (seal.closed->end < seal.synced_end || has_outgrown(found_.back(), *seal.closed)))
        seal.closed.reset();
    Damage damage = damage_here(extent);
    damage.end = seal.synced_end;
    damage.last_epoch = seal.epochs.epoch_at(damage.end - 1).value_or(no_leader_epoch);
    // A seal that lacks a later epoch may be outdated, and then understates what the log has had.
    if (file_epochs_.epoch_at(damage.end - 1) > damage.last_epoch)
        damage.last_epoch = no_leader_epoch;
    log.damages.push_back(std::move(damage));
    log.damaged_segment_end = is_last() ? no_offset : found_[current_ + 1].base;
    segment_.size_bytes = broken_.position;
    segment_.largest = indexes_->largest();
    log.log_end = segment_.end;
    log.log_start = std::min(plan_.open.log_start, log.log_end);
    if (!plan_.open.is_tiered) log.log_start = std::max(log.log_start, found_.front().base);
    log.snapshot_end = log.log_end;
    log.epochs.truncate_from_end(log.log_end);
    // The recovery point must not pass records whose epochs the file lacks, because the next start
    // would call that file damaged (compare_epochs).
    if (flushed_end_ < log.log_end && epochs_between(file_epochs_, flushed_end_, log.log_end) !=
                                          epochs_between(log.epochs, flushed_end_, log.log_end))
        log.unsaved_epochs = flushed_end_;
    log.segments.push_back(std::exchange(segment_, {}));
    log.active = std::move(indexes_);
    is_stopped_ = true;
    write_seal();
    return go(Phase::done);
}

// Called before records from `end` on are removed. If the seal still claimed them after a crash,
// the truncation would pass for damage.
void RecoveryJob::withdraw_claims(Offset end) {
    Seal& seal = file_.seal;
    seal.synced_end = std::min(seal.synced_end, end);
    seal.log_start = std::min(seal.log_start, plan_.open.log_start);
    if (seal.closed && seal.closed->end > end) seal.closed.reset();
    while (!seal.segments.empty() && seal.segments.rbegin()->first >= segment_.base)
        seal.withdraw(seal.segments.rbegin()->first);
    if (has_seal_) write_seal();
}

void RecoveryJob::withdraw_seal() {
    file_.seal = {.topic_id = file_.seal.topic_id,
                  .first_base = withdrawn_base,
                  .gaps_below = any_segment};
    // With neither a segment nor a seal, a crash would leave a folder that looks emptied.
    if (has_seal_file_ || !found_.empty()) write_seal();
}

// Describes the log as recovery leaves it.
void RecoveryJob::finish_seal() {
    const RecoveredLog& log = *result_;
    Seal& seal = file_.seal;
    const Segment& active = log.segments.back();
    seal.first_base = log.segments.front().base;
    seal.log_start = is_opening() ? std::min(seal.log_start, log.log_start) : log.log_start;
    seal.has_first_snapshot = snapshots_.contains(seal.first_base);
    seal.open_transactions = plan_.open.is_tiered
                                 ? open_transactions_of(log.segments, log.producers)
                                 : OpenTransactions();
    seal.epochs = log.epochs;
    seal.epoch_file = epoch_file_sum_;
    seal.synced_end = log.log_end;
    std::erase_if(seal.segments, [&](const auto& entry) {
        return entry.first >= active.base ||
               !std::ranges::binary_search(log.segments, entry.first, {}, &Segment::base);
    });
    if (seal.allows_gaps_in(active.base)) seal.gaps_below = seal.first_base;
    for (const Segment& one : log.segments) {
        if (one.is_compacted && !seal.segments.contains(one.base)) seal.allow_gaps_in(one.base);
    }
    if (seal.closed && (seal.closed->base != active.base || seal.closed->end != log.log_end))
        seal.closed.reset();
    if (seal.closed) seal.closed->has_snapshot &= snapshots_.contains(log.log_end);
    if (try_extend_seal()) return;
    // A log gets its first seal with its first record.
    const bool is_unused = log.is_new || (plan_.open.is_synced && log.log_end == Offset(0));
    if (!is_unused || has_seal_file_) return write_seal();
    seal.topic_id = plan_.open.topic_id;
    result_->seal = file_;
}

// Returns true if the seal only lacks claims that can be appended, and appends them. Like those of
// a running log, they need no sync, because a seal without them is weaker, but not wrong.
bool RecoveryJob::try_extend_seal() {
    const Seal& seal = file_.seal;
    Seal extended = saved_;
    extended.epoch_file = seal.epoch_file;
    extended.synced_end = seal.synced_end;
    extended.closed.reset();
    if (!is_intact_and_synced() || seal.topic_id != plan_.open.topic_id ||
        seal.synced_end <= saved_.synced_end || !(extended == seal))
        return false;
    std::string lines;
    if (seal.epoch_file != saved_.epoch_file) lines = epoch_file_line(epoch_file_sum_, file_.crc);
    lines += synced_line(seal.synced_end, file_.crc);
    file_.line_count += static_cast<std::size_t>(std::ranges::count(lines, '\n'));
    queue_.emplace_back(
        OpenFile{scratch_slot, path(std::string(seal_file_name)), runtime::OpenMode::append});
    queue_.emplace_back(AppendFile{scratch_slot, Payload(Bytes::copy_of(as_bytes(lines)))});
    queue_.emplace_back(CloseFile{scratch_slot});
    saved_ = seal;
    result_->has_seal_file = true;
    result_->seal = file_;
    return true;
}

void RecoveryJob::write_seal() {
    if (!plan_.open.topic_id.is_zero()) file_.seal.topic_id = plan_.open.topic_id;
    if (!has_seal_file_ || !is_seal_current_ || !(file_.seal == saved_)) {
        const std::string text = encode_seal(file_.seal, file_.crc);
        enqueue(write_atomically(path(std::string(seal_file_name)),
                                 Bytes::copy_of(as_bytes(text)),
                                 scratch_slot));
        saved_ = file_.seal;
        file_.line_count = 0;
    }
    has_seal_file_ = is_seal_current_ = result_->has_seal_file = true;
    result_->seal = file_;
}

}  // namespace glasslog::storage
