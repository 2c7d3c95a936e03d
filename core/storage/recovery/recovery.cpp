#include "core/storage/recovery/recovery.hpp"

#include "core/base/check.hpp"
#include "core/storage/atomic_file.hpp"
#include "core/storage/compaction/swap.hpp"
#include "core/storage/integrity/directory_check.hpp"
#include "core/storage/integrity/set_aside.hpp"
#include "core/storage/recovery/kept_epochs.hpp"
#include "core/storage/recovery/recovery_job.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::storage {

namespace {

constexpr std::size_t small_file_bytes_max = 256U << 20;

// The marker of a restart ends like a deleted file, so that Kafka removes it. If it outlived the
// time under Kafka, it would delete the records that were appended meanwhile.
constexpr std::string_view restart_suffix = ".restart.deleted";

std::string restart_marker_name(Offset start) {
    return fmt::format("{:020}{}", start.value(), restart_suffix);
}

std::optional<Offset> parse_restart_marker(std::string_view name) {
    if (!name.ends_with(restart_suffix)) return std::nullopt;
    name.remove_suffix(restart_suffix.size());
    const auto segment =
        parse_segment_file_name(fmt::format("{}{}", name, suffix(SegmentFile::log)));
    return segment ? std::optional(segment->base) : std::nullopt;
}

bool is_junk(std::string_view name) {
    if (name == seal_file_name) return false;
    return name.ends_with(deleted_suffix) || name.ends_with(temporary_suffix) ||
           name.ends_with(cleaned_suffix);
}

// False if a log began at `base`, as after a restart. Suppose that a tiered log of [0, 40) restarts
// at 100, and crashes while its saved start is still 0. It would take 0 to 99 for records of the
// store, and no leader could compare them. A log that has such records knows their epochs, and has
// a snapshot of their producers. Either is enough, so that one damaged file does not give up the
// remote part. The tests `HasItsOldRecordsOrItsNewStartAfterAnyCrashInARestart` and
// `KeepsItsRemotePartIfTheEpochsAreDamaged` check it.
bool has_history_below(Offset base,
                       const log::EpochCache& epochs,
                       const std::set<Offset>& snapshots) {
    return snapshots.contains(base) || epochs.epoch_at(base - 1).has_value();
}

// The first operation fails if the whole disk is gone, so that nothing is made in its mount point.
std::vector<DiskOp> restore_folder(const std::string& folder) {
    const std::string root = parent_of(folder);
    return {ModifiedAt{fmt::format("{}/{}", root, meta_file_name)},
            MakeDirectory{folder},
            SyncDirectory{root}};
}

// Follows the operations of a job in a folder that was durable when it began.
class Changes {
public:
    // An operation that is not named here counts as a change of names and contents.
    void note(const DiskOp& operation) {
        using enum runtime::OpenMode;
        const auto* const open = std::get_if<OpenFile>(&operation);
        if (open != nullptr && (open->mode == read || open->mode == append)) return;
        if (is_one_of<ReadFile, CloseFile, DropCache, ListDirectory, ModifiedAt>(operation)) return;
        has_changed_file_ = true;
        has_changed_name_ |= !is_one_of<AppendFile, TruncateFile, SyncFile>(operation);
    }

    // True for a sync that has nothing to make durable.
    bool is_needless(const DiskOp& operation) const {
        return (is_one_of<SyncFile>(operation) && !has_changed_file_) ||
               (is_one_of<SyncDirectory>(operation) && !has_changed_name_);
    }

private:
    template <typename... Kinds>
    static bool is_one_of(const DiskOp& operation) {
        return (std::holds_alternative<Kinds>(operation) || ...);
    }

    bool has_changed_file_ = false;
    bool has_changed_name_ = false;
};

Job without_needless_syncs(Job job) {
    return [job = std::move(job), changes = Changes()](Completion completion) mutable {
        Step next = job(std::move(completion));
        while (std::holds_alternative<DiskOp>(next) && changes.is_needless(std::get<DiskOp>(next)))
            next = job({});
        if (const auto* const operation = std::get_if<DiskOp>(&next)) changes.note(*operation);
        return next;
    };
}

}  // namespace

Job recover_log(RecoveryPlan plan, std::shared_ptr<RecoveredLog> result) {
    const bool is_synced = plan.open.is_synced;
    auto machine = std::make_unique<RecoveryJob>(std::move(plan), std::move(result));
    Job job = [machine = std::move(machine)](Completion completion) {
        return machine->step(std::move(completion));
    };
    return is_synced ? without_needless_syncs(std::move(job)) : std::move(job);
}

RecoveryJob::RecoveryJob(RecoveryPlan plan, std::shared_ptr<RecoveredLog> result)
    : plan_(std::move(plan)), result_(std::move(result)) {
    result_->producers = log::ProducerState(plan_.open.producer_count_max);
}

Step RecoveryJob::step(Completion completion) {
    if (reading_) {
        Step next = reading_(std::move(completion));
        if (std::holds_alternative<DiskOp>(next)) return next;
        reading_ = Job();
        const auto& error = std::get<Finished>(next).error;
        is_missing_ = error && error->code == IoCode::not_found;
        if (error && !is_missing_) return Finished{error};
        completion = {};
    }
    const bool lacks_folder =
        phase_ == Phase::sort && completion.error && completion.error->code == IoCode::not_found;
    if (lacks_folder && plan_.open.former_end && !std::exchange(has_made_folder_, true)) {
        enqueue(restore_folder(plan_.directory));
        return go(Phase::list);
    }
    if (completion.error) return Finished{completion.error};
    if (!queue_.empty()) {
        DiskOp operation = std::move(queue_.front());
        queue_.pop_front();
        return operation;
    }
    return run_phase(completion);
}

Step RecoveryJob::run_phase(Completion& completion) {
    switch (phase_) {
        case Phase::list:
            return ask(ListDirectory{plan_.directory}, Phase::sort);
        case Phase::sort:
            return list_segments(completion);
        case Phase::seal:
            return load_seal();
        case Phase::merge:
            return look_for_merge();
        case Phase::epochs:
            return load_epochs();
        case Phase::aborted:
            return load_aborted();
        case Phase::other_snapshots:
            return verify_snapshots();
        case Phase::snapshot:
            return load_snapshot();
        case Phase::sealed_finished:
            return sealed_finished(completion);
        case Phase::tail_offset_index:
        case Phase::tail_time_index:
            return tail_indexes();
        case Phase::tail_open:
        case Phase::tail_first_header:
            return tail_opened(completion);
        case Phase::base_snapshot:
            return begin_abort_check();
        case Phase::scan_open:
            return scan_opened(completion);
        case Phase::scan_reloaded:
            return scan_on();
        case Phase::scanning:
            scanner_->feed(completion.bytes.view());
            return scan_on();
        case Phase::probing:
            return probed(completion);
        case Phase::cut:
            return cut_segment();
        case Phase::scanned:
            segment_.modified_at = completion.modified_at;
            return pass_finished();
        case Phase::finish:
            return finish_log();
        case Phase::done:
            return finish_or_repeat();
    }
    UNREACHABLE();
}

// Runs the queued operations, then continues with `phase`.
Step RecoveryJob::go(Phase phase) {
    phase_ = phase;
    if (queue_.empty()) {
        Completion nothing;
        return run_phase(nothing);
    }
    DiskOp operation = std::move(queue_.front());
    queue_.pop_front();
    return operation;
}

Step RecoveryJob::ask(DiskOp operation, Phase then) {
    CHECK(queue_.empty());
    phase_ = then;
    return operation;
}

// The next phase finds the bytes in content_; is_missing_ when the file does not exist.
Step RecoveryJob::read_file(const std::string& name, Phase then) {
    CHECK(queue_.empty());
    phase_ = then;
    content_ = std::make_shared<std::vector<std::uint8_t>>();
    is_missing_ = false;
    reading_ = read_whole({path(name), small_file_bytes_max}, content_);
    return reading_({});
}

Step RecoveryJob::fail(std::string detail) {
    return Finished{IoError{.code = IoCode::failed,
                            .subject = plan_.directory,
                            .errno_value = 0,
                            .detail = std::move(detail)}};
}

std::string RecoveryJob::path(const std::string& name) const {
    return plan_.directory + "/" + name;
}

std::string RecoveryJob::segment_path(Offset base, SegmentFile kind) const {
    return path(segment_file_name(base, kind));
}

// Returns the last segment whose base is at or below `offset`, or the first one.
std::size_t RecoveryJob::holding(Offset offset) const {
    const auto above = std::ranges::upper_bound(found_, offset, {}, &Found::base);
    return above == found_.begin() ? 0 : static_cast<std::size_t>(above - found_.begin()) - 1;
}

Step RecoveryJob::list_segments(Completion& completion) {
    const auto is_swap = [](const runtime::DirectoryEntry& entry) {
        return !entry.is_directory && entry.name.ends_with(swap_suffix);
    };
    // An interrupted swap comes first. Its old segments may be gone, so the `.log` files alone
    // would show a hole, and the `.cleaned` files, which are removed below, decide its outcome.
    if (std::ranges::any_of(completion.entries, is_swap)) {
        phase_ = Phase::list;
        reading_ = recover_swaps(plan_.directory, completion.entries);
        return reading_({});
    }
    entries_ = std::move(completion.entries);
    std::erase_if(entries_, [](const runtime::DirectoryEntry& one) { return one.is_directory; });
    // The entries are sorted by name, and so by offset.
    for (const runtime::DirectoryEntry& entry : entries_) {
        if (const auto start = parse_restart_marker(entry.name)) {
            plan_.restart_at = start;
            result_->report.reason = "a restart of the log at this offset was interrupted";
        }
        has_epochs_ |= entry.name == epoch_file_name;
        has_seal_file_ |= entry.name == seal_file_name;
        result_->has_asides |= entry.name.ends_with(aside_suffix);
        const auto name = parse_segment_file_name(entry.name);
        if (name && name->kind == SegmentFile::log) found_.push_back({name->base, entry.size});
        if (name && name->kind == SegmentFile::snapshot) snapshots_.insert(name->base);
    }
    // A failed write-back can have left lines in the page cache that the disk lacks. If the seal
    // were extended, a power loss would take them, and with them the epoch of a synced batch.
    if (has_seal_file_ && !plan_.seal && plan_.open.shutdown == Shutdown::unclean) {
        queue_.emplace_back(OpenFile{scratch_slot, path(std::string(seal_file_name))});
        queue_.emplace_back(DropCache{scratch_slot});
        queue_.emplace_back(CloseFile{scratch_slot});
    }
    return go(Phase::seal);
}

// Gives each segment its indexes, and removes leftover files.
Step RecoveryJob::sort_entries() {
    for (const runtime::DirectoryEntry& entry : std::exchange(entries_, {})) {
        // While the log is open, other files may be being written: quorum-state, a snapshot.
        const bool is_leftover = (is_junk(entry.name) && !parse_restart_marker(entry.name)) ||
                                 is_expired_aside(entry.name, plan_.now);
        if (is_leftover && !plan_.seal)
            queue_.emplace_back(RemovePath{path(entry.name), IfMissing::go_on});
        const auto name = parse_segment_file_name(entry.name);
        if (!name || name->kind == SegmentFile::log || name->kind == SegmentFile::snapshot)
            continue;
        const auto owner = std::ranges::lower_bound(found_, name->base, {}, &Found::base);
        // An index without its log is left from a deletion. A later segment with the same base
        // would inherit its positions and aborted transactions. The property `indexes-agree` checks
        // it.
        if (owner == found_.end() || owner->base != name->base) {
            queue_.emplace_back(RemovePath{path(entry.name), {}});
        } else if (name->kind == SegmentFile::offset_index) {
            owner->offset_index_bytes = entry.size;
        } else if (name->kind == SegmentFile::time_index) {
            owner->time_index_bytes = entry.size;
        } else {
            owner->has_txn_index = true;
        }
    }
    // The removals are synced before anything else. Otherwise a second crash could bring back an
    // old index beside a new segment with the same name.
    if (!queue_.empty()) queue_.emplace_back(SyncDirectory{plan_.directory});
    return go(Phase::epochs);
}

Step RecoveryJob::load_epochs() {
    if (has_epochs_ && !content_) return read_file(std::string(epoch_file_name), Phase::epochs);
    if (content_ && !is_missing_) {
        auto epochs = log::decode_epoch_checkpoint(*content_);
        if (epochs) {
            result_->epochs = std::move(*epochs);
            // The decoder is as lenient as Kafka's, but a sealed file is one of ours.
            must_write_epochs_ =
                has_seal_ && as_text(*content_) != log::encode_epoch_checkpoint(result_->epochs);
            if (must_write_epochs_) find(std::string(epoch_file_name), "its text has changed");
        } else if (has_seal_ && plan_.checks_integrity) {
            find(std::string(epoch_file_name), epochs.error().text());
            must_write_epochs_ = true;
        } else {
            find(std::string(epoch_file_name), epochs.error().text());
            // Only a scan of the whole log finds all epochs again. Without them, replicas could not
            // tell where their logs diverge. The price is that any segment can be cut.
            plan_.open.shutdown = Shutdown::unclean;
            plan_.open.recovery_point = Offset(0);
            must_write_epochs_ = true;
            has_damaged_file_ = true;
        }
    }
    compare_epochs();
    check_epoch_file(content_ ? ByteView(*content_) : ByteView());
    return load_aborted();
}

// Reads the .txnindex files one after the other; all entries stay in memory.
Step RecoveryJob::load_aborted() {
    if (phase_ == Phase::aborted) check_aborted(*content_);
    while (current_ < found_.size() && !found_[current_].has_txn_index)
        check_aborted({});
    if (current_ < found_.size()) {
        return read_file(segment_file_name(found_[current_].base, SegmentFile::txn_index),
                         Phase::aborted);
    }
    expect_snapshots();
    expect_active_indexes();
    return verify_snapshots();
}

// Reads the snapshots that the replay may not use, but that a later one would rely on. That of the
// first segment cannot be rebuilt, because the batches that it describes are deleted.
Step RecoveryJob::verify_snapshots() {
    std::set<Offset>& left = unverified_snapshots_;
    if (phase_ == Phase::other_snapshots) {
        const Offset offset = left.extract(left.begin()).value();
        if (const auto entries = log::decode_snapshot(*content_); !entries) {
            find({.path = segment_path(offset, SegmentFile::snapshot),
                  .reason = is_missing_ ? "it is missing" : entries.error().text(),
                  .is_rebuilt = offset > found_.front().base});
            if (snapshots_.erase(offset) > 0) damaged_snapshots_.insert(offset);
        }
    }
    if (left.empty()) return next_snapshot();
    return read_file(segment_file_name(*left.begin(), SegmentFile::snapshot),
                     Phase::other_snapshots);
}

// An invalid or missing file is rebuilt by a scan from its segment on. If it merely counted as
// empty, read_committed consumers would receive the aborted records.
void RecoveryJob::check_aborted(ByteView content) {
    Found& found = found_[current_];
    const SegmentClaim* const claim = plan_.checks_integrity ? claim_of(current_) : nullptr;
    found.has_claimed_aborts = claim != nullptr && claim->txn_index == sum_of(content);
    auto entries = log::decode_transaction_index(content, found.base);
    // A marker beyond the segment shows that the file belongs to other records.
    const bool is_valid = entries && (entries->empty() || is_last() ||
                                      entries->back().last_offset < found_[current_ + 1].base);
    ++current_;
    if (is_valid && (claim == nullptr || found.has_claimed_aborts)) {
        found.aborted = std::move(*entries);
        return;
    }
    if (claim != nullptr || !entries) {
        find(segment_file_name(found.base, SegmentFile::txn_index),
             found.has_txn_index ? "its checksum is wrong" : "it is missing");
    }
    has_damaged_file_ = true;
    // After a clean shutdown all earlier segments are durable, so the scan can begin here; after a
    // crash it must still cover everything from the saved recovery point on.
    const bool was_clean = std::exchange(plan_.open.shutdown, Shutdown::unclean) == Shutdown::clean;
    plan_.open.recovery_point =
        was_clean ? found.base : std::min(plan_.open.recovery_point, found.base);
}

// A missing snapshot is written again by a replay of its segment.
void RecoveryJob::expect_snapshots() {
    if (found_.empty() || !plan_.checks_integrity || plan_.restart_at) return;
    if (file_.seal.has_first_snapshot && file_.seal.first_base == found_.front().base)
        unverified_snapshots_.insert(found_.front().base);
    if (plan_.open.shutdown == Shutdown::unclean && has_seal_ &&
        (!plan_.cut_at || plan_.abandons)) {
        const Offset replayed = found_[holding(plan_.open.recovery_point)].base;
        unverified_snapshots_.insert(snapshots_.upper_bound(replayed), snapshots_.end());
    }
    // These are from earlier clean stops, and are about to be removed.
    for (const Offset offset : snapshots_) {
        if (has_seal_ && offset < *snapshots_.rbegin() && offset > found_[holding(offset)].base)
            unverified_snapshots_.insert(offset);
    }
    const auto expect = [this](Offset base, Offset end) {
        if (snapshots_.contains(end)) return;
        find(segment_file_name(end, SegmentFile::snapshot), "it is missing");
        snapshot_limit_ = std::min(snapshot_limit_, base);
        has_damaged_file_ = true;
    };
    // If the seal is lost, the recovery point still shows which segments were flushed, each with
    // the snapshot at its end. The new seal would otherwise accept the loss of one for ever. A seal
    // is withdrawn before the snapshots are removed, and compaction can leave gaps without one.
    const bool trusts_recovery_point = has_lost_seal() && !plan_.open.is_compacted;
    for (std::size_t i = 0; i < found_.size(); ++i) {
        const SegmentClaim* const claim = claim_of(i);
        if (claim != nullptr && claim->has_snapshot) expect(claim->base, claim->end);
        if (!trusts_recovery_point || i + 1 == found_.size()) continue;
        const Offset next = found_[i + 1].base;
        if (plan_.open.log_start < next && next <= plan_.open.recovery_point)
            expect(found_[i].base, next);
    }
}

// Tries the newest usable snapshot, then older ones, down to the first segment. After an unclean
// shutdown, snapshots in the part that will be scanned are not used. If one were taken at 20 and
// the scan cut the log at 15, the retry of a lost batch would be acknowledged as a duplicate.
// `finish_log` asserts it.
Step RecoveryJob::next_snapshot() {
    if (found_.empty()) return make_plan();
    Offset limit = candidate_ ? *candidate_ - 1 : snapshot_limit_;
    if (plan_.open.shutdown == Shutdown::unclean)
        limit = std::min(limit, found_[holding(plan_.open.recovery_point)].base);
    const auto above = snapshots_.upper_bound(limit);
    // A snapshot below the first segment is useless, because the batches after it are deleted and
    // cannot be replayed.
    if (above == snapshots_.begin() || *std::prev(above) < found_.front().base) {
        candidate_.reset();
        return make_plan();
    }
    candidate_ = *std::prev(above);
    return read_file(segment_file_name(*candidate_, SegmentFile::snapshot), Phase::snapshot);
}

Step RecoveryJob::load_snapshot() {
    const auto entries = log::decode_snapshot(*content_);
    if (!entries) {
        find(segment_file_name(*candidate_, SegmentFile::snapshot), entries.error().text());
        has_damaged_file_ = true;
        snapshots_.erase(*candidate_);
        damaged_snapshots_.insert(*candidate_);
        return next_snapshot();
    }
    const auto is_open = [](const auto& entry) { return entry.transaction_start != no_offset; };
    if (std::ranges::any_of(*entries, is_open) && may_lack_markers()) return next_snapshot();
    result_->producers = log::ProducerState(plan_.open.producer_count_max);
    log::load(result_->producers, *entries);
    producers_end_ = *candidate_;
    return make_plan();
}

// Returns whether compaction may have removed markers after the snapshot that is being tried. It
// keeps them from the segment of the saved recovery point on (CompactionPlan::replay_start), and
// the first snapshot that is tried is normally at the base of that segment or later. A deleted or
// damaged snapshot, or a damaged .txnindex or epoch checkpoint, forces recovery further back, where
// a transaction whose marker is gone would stay open for ever. So it goes on to a snapshot without
// open transactions, or replays from the first segment; there, a removed marker has no batches left
// that could open one. A tiered log is never compacted, and needs its snapshot for the transactions
// that began in the store. `ExpiredMarkerTest` checks each case.
bool RecoveryJob::may_lack_markers() const {
    if (has_damaged_file_) return !plan_.open.is_tiered;
    const auto lacks_snapshot = [&](const Found& found) {
        return found.base > *candidate_ &&
               (plan_.open.shutdown == Shutdown::clean || found.base <= plan_.open.recovery_point);
    };
    return plan_.open.is_compacted && std::ranges::any_of(found_, lacks_snapshot);
}

// Selects the segments to read: those that the snapshot does not cover, after an unclean shutdown
// also those from the recovery point on, and always the last one. Suppose that the checkpoint says
// 100, and the log is truncated to 40 and grows to 45 before a power loss. The last five records
// may be torn, although they are below the recovery point. They can only be in the last segment,
// because a roll below the saved recovery point flushes first (create_segment). `trust_segment`
// asserts that no segment beyond the recovery point is skipped.
Step RecoveryJob::make_plan() {
    if (plan_.restart_at) {
        // A crash would leave the marker without the history, so write_history has its own order.
        if (!plan_.history) mark_restart(*plan_.restart_at);
        forget_everything();
        plan_.open.log_start = *plan_.restart_at;
    }
    if (found_.empty()) {
        // Other files can be left by a crash while all segments were being deleted.
        forget_everything();
        if (plan_.history) write_history(*plan_.history);
        begin_empty(plan_.restart_at.value_or(plan_.open.log_start));
        return go(Phase::finish);
    }
    const bool is_clean = plan_.open.shutdown == Shutdown::clean;
    first_recovered_ = is_clean ? found_.size() : holding(plan_.open.recovery_point);
    first_replayed_ = candidate_ ? holding(*candidate_) : 0;
    first_replayed_ = std::min({first_replayed_, first_recovered_, found_.size() - 1});
    if (!candidate_) begin_without_snapshot();
    current_ = 0;
    return next_segment();
}

// The new start is durable before anything is deleted, and the next recovery completes the restart.
// Suppose that a log of [7, 10) restarts at 10. After a crash, it could otherwise end below its
// high watermark, or begin at a saved log start of 0, and would give these offsets to other records
// if it led. The test `HasItsOldRecordsOrItsNewStartAfterAnyCrashInARestart` checks it.
void RecoveryJob::mark_restart(Offset start) {
    is_restart_marked_ = true;
    queue_.emplace_back(OpenFile{scratch_slot,
                                 path(restart_marker_name(start)),
                                 runtime::OpenMode::create_or_append,
                                 IfMissing::fail});
    queue_.emplace_back(CloseFile{scratch_slot});
    queue_.emplace_back(SyncDirectory{plan_.directory});
}

void RecoveryJob::forget_everything() {
    withdraw_seal();
    // The snapshots are removed durably before a new segment exists. After a crash, recovery would
    // otherwise apply an old snapshot to the new records. The property `producer-state-kept` checks
    // it.
    for (const Offset offset : snapshots_)
        queue_.emplace_back(
            RemovePath{segment_path(offset, SegmentFile::snapshot), IfMissing::go_on});
    if (!snapshots_.empty()) queue_.emplace_back(SyncDirectory{plan_.directory});
    snapshots_.clear();
    drop_segments_from(0, plan_.sets_aside && plan_.restart_at);
    must_write_epochs_ |= !result_->epochs.entries().empty();
    result_->epochs = {};
    result_->producers = log::ProducerState(plan_.open.producer_count_max);
}

// The history is durable before the first segment exists. In the other order, a crash could leave a
// log that continues after the store without knowing its epochs and producers. In this order it
// leaves an empty log, which begins at its saved log start and asks for the history again. The
// test `HasAllOfAHistoryOrNothingOfItAfterAnyCrash` checks it.
void RecoveryJob::write_history(const History& history) {
    plan_.open.log_start = history.log_start;
    result_->epochs = history.epochs;
    must_write_epochs_ = true;
    write_epochs_if_changed();
    log::load(result_->producers, history.producers);
    snapshots_.insert(history.end);
    enqueue(write_atomically(segment_path(history.end, SegmentFile::snapshot),
                             log::encode_snapshot(result_->producers),
                             scratch_slot));
}

// An empty directory gets one empty segment.
void RecoveryJob::begin_empty(Offset base) {
    // The epochs of removed records go first. Suppose that a log of epoch 1 is replaced by an empty
    // one at 100, behind a snapshot of epoch 3. After a crash, the old file would claim that offset
    // 99 is of epoch 1. The leader would name its snapshot in every response to this Raft node,
    // which has it already. `KeepsNoEpochOfItsOldRecordsAfterAnyCrashInARestart` checks it.
    write_epochs_if_changed();
    // The marker becomes the segment in one step, so that it can never delete new records.
    if (is_restart_marked_) {
        queue_.emplace_back(
            RenamePath{path(restart_marker_name(base)), segment_path(base, SegmentFile::log)});
    }
    for (const SegmentFile kind :
         {SegmentFile::log, SegmentFile::offset_index, SegmentFile::time_index}) {
        const FileSlot slot = kind == SegmentFile::log ? active_slot : scratch_slot;
        queue_.emplace_back(OpenFile{slot,
                                     segment_path(base, kind),
                                     runtime::OpenMode::create_or_append,
                                     IfMissing::fail});
    }
    // PartitionLog syncs the names of a new log before its first records.
    result_->is_new = !plan_.restart_at && snapshots_.empty() && base == Offset(0);
    if (!result_->is_new) queue_.emplace_back(SyncDirectory{plan_.directory});
    result_->segments.assign(1, Segment{.base = base, .end = base});
    result_->segments.back().largest = {WallTime(), base};
    result_->active = std::make_unique<SegmentIndexes>(base, plan_.limits);
}

Step RecoveryJob::next_segment() {
    if (current_ == found_.size()) return go(Phase::finish);
    const Found& found = found_[current_];
    segment_ = Segment{.base = found.base, .end = found.base, .size_bytes = found.log_bytes};
    segment_.largest = {WallTime(), found.base};
    const SegmentClaim* const claim = claim_of(current_);
    const Offset gaps_below = has_seal_ ? file_.seal.gaps_below : plan_.open.clean_end;
    segment_.is_compacted = claim != nullptr ? claim->is_compacted
                                             : found.base < gaps_below && gaps_below != any_segment;
    is_at_cut_ = false;
    after_gap_.reset();
    after_rise_.reset();
    unconfirmed_.reset();
    abort_check_.reset();
    result_->report.was_unsealed |= !has_seal_ && found.log_bytes > 0;
    if (current_ >= first_recovered_) return begin_pass(Pass::recover);
    segment_.aborted = found.aborted;
    const bool has_other_size =
        plan_.checks_integrity && claim != nullptr && found.log_bytes != claim->log_bytes;
    if (has_other_size || found.is_missing) {
        broken_ = {std::min(found.log_bytes, claim == nullptr ? 0 : claim->log_bytes),
                   "the file has another size than it had"};
        if (is_last()) return recover_last_segment(SegmentFile::log, broken_.reason);
        if (current_ < first_replayed_) return skip_damaged_segment();
    }
    const bool has_indexes = has_claimed_indexes();
    if (is_last()) return has_indexes ? begin_pass(Pass::tail) : recover_last_segment({}, "");
    if (has_unverified_aborts())
        return read_file(segment_file_name(found.base, SegmentFile::snapshot),
                         Phase::base_snapshot);
    // This segment is durable. It is read only if the producers need its batches, or if its indexes
    // cannot be trusted to lead a read to the right batch.
    return current_ >= first_replayed_ || !has_indexes ? begin_pass(Pass::rebuild)
                                                       : trust_segment();
}

Step RecoveryJob::finish_log() {
    phase_ = Phase::done;
    RecoveredLog& log = *result_;
    log.log_end = log.segments.back().end;
    const auto overlap = [](const Segment& one, const Segment& next) {
        return one.end > next.base;
    };
    CHECK(std::ranges::adjacent_find(log.segments, overlap) == log.segments.end());
    CHECK(plan_.restart_at || producers_end_ <= log.log_end,
          "the snapshot at {} describes batches that are gone",
          producers_end_);
    log.log_start = plan_.open.log_start;
    // Retention may have deleted segments since the log start was saved. Only a tiered log still
    // has those records, in the store.
    const Offset first_base = log.segments.front().base;
    if (!plan_.open.is_tiered || !has_history_below(first_base, log.epochs, snapshots_))
        log.log_start = std::max(log.log_start, first_base);
    if (log.log_start > log.log_end) {
        // All remaining records are below the log start: the log continues with an empty segment.
        found_.clear();
        for (const Segment& segment : log.segments)
            found_.push_back({.base = segment.base});
        // An opened log has its start from the checkpoint, but a truncation from memory.
        if (plan_.cut_at) mark_restart(log.log_start);
        forget_everything();
        begin_empty(log.log_start);
        log.log_end = log.log_start;
    }
    // An epoch that begins at or beyond the log end has lost its records. If it stayed, a Raft node
    // would claim a record of that epoch in elections, and could win against logs with committed
    // records that it lacks. `PartitionLog::State::adopt` asserts that none begins beyond the end.
    // The start is cut first, because that can move an epoch to the end of an empty log.
    const Uuid& topic_id =
        plan_.open.topic_id.is_zero() ? file_.seal.topic_id : plan_.open.topic_id;
    const Offset first = std::min(log.log_start, log.segments.front().base);
    must_write_epochs_ |=
        log.epochs.truncate_from_start(start_of_kept_epochs(topic_id, first, log.log_end));
    must_write_epochs_ |= log.epochs.truncate_from_end(log.log_end);
    if (!try_postpone_epochs()) write_epochs_if_changed();
    remove_snapshots();
    if (doubt_) result_->findings.push_back(*std::exchange(doubt_, std::nullopt));
    // The log will count its names as durable, but a new log that is truncated before its first
    // sync has never synced them. A power loss would then take the whole file, although its records
    // are synced. This also makes the removal of a .txnindex durable (write_aborted). The property
    // `synced-is-durable` checks it.
    if (log.report.scanned_segment_count > 0) queue_.emplace_back(SyncDirectory{plan_.directory});
    finish_seal();
    return go(Phase::done);
}

// A recovery point below the first segment is either older than the last retention, or its
// checkpoint was lost. In the second case, compaction may have removed the marker of a transaction
// that is open in the first snapshot, and the replay has left it open. That snapshot cannot simply
// be skipped, because nothing else describes the producers of the deleted segments. But the log is
// verified and durable at this point, so recovery runs again from its end, with the snapshot of the
// last segment. `ExpiredMarkerTest` checks it.
Step RecoveryJob::finish_or_repeat() {
    RecoveredLog& log = *result_;
    const bool is_in_doubt =
        plan_.open.is_compacted && plan_.open.shutdown == Shutdown::unclean &&
        plan_.open.recovery_point < log.segments.front().base &&
        producers_end_ < log.segments.back().base &&
        log.producers.first_open_transaction().value_or(producers_end_) < producers_end_;
    if (!is_in_doubt || is_stopped_) return Finished{};
    plan_.open.recovery_point = log.log_end;
    if (plan_.seal) plan_.seal = file_;
    return repeat();
}

Step RecoveryJob::repeat() {
    plan_.open.is_synced = false;
    result_->segments.clear();
    result_->damages.clear();
    result_->epochs = {};
    *this = RecoveryJob(plan_, result_);
    queue_.emplace_back(CloseFile{active_slot});
    return go(Phase::list);
}

bool RecoveryJob::is_intact_and_synced() const {
    const RecoveredLog& log = *result_;
    return plan_.open.is_synced && plan_.checks_integrity && has_seal_ && is_seal_current_ &&
           !plan_.restart_at && !doubt_ && log.report.reason.empty() && log.findings.empty() &&
           log.damages.empty();
}

// Returns true if leader-epoch-checkpoint can stay behind, because the seal has all epochs, and the
// file differs only for records that the next recovery scans again. The log then holds its recovery
// point back until it has written the file; see PartitionLog::State::end_retention().
bool RecoveryJob::try_postpone_epochs() {
    RecoveredLog& log = *result_;
    const Offset from = std::max(plan_.open.recovery_point, log.segments.back().base);
    log::EpochCache saved = file_epochs_;
    log::EpochCache found = log.epochs;
    saved.truncate_from_end(from);
    found.truncate_from_end(from);
    const bool may_lag = is_intact_and_synced() && !must_write_epochs_ && from < log.log_end &&
                         saved == found && saved_.epochs == log.epochs;
    log.unsaved_epochs.reset();
    if (may_lag && log.epochs != file_epochs_) log.unsaved_epochs = from;
    return may_lag;
}

void RecoveryJob::write_epochs_if_changed() {
    if (!std::exchange(must_write_epochs_, false) && result_->epochs == file_epochs_) return;
    file_epochs_ = result_->epochs;
    const std::string text = log::encode_epoch_checkpoint(result_->epochs);
    epoch_file_sum_ = sum_of(as_bytes(text));
    enqueue(write_atomically(path(std::string(epoch_file_name)),
                             Bytes::copy_of(as_bytes(text)),
                             scratch_slot));
}

void RecoveryJob::enqueue(std::vector<DiskOp> operations) {
    std::move(operations.begin(), operations.end(), std::back_inserter(queue_));
}

// Snapshots beyond the log end are removed durably before the log is used. Suppose that the log is
// cut from 20 to 15, grows to 20 again, rolls, and crashes before the new snapshot is written. The
// old one, which describes other batches, would become that of the new segment. Among the rest, the
// newest is kept, and so are those at the base of a segment, which are deleted with it. The
// property `producer-state-kept` checks it.
void RecoveryJob::remove_snapshots() {
    const auto beyond = snapshots_.upper_bound(result_->log_end);
    result_->snapshot_end = result_->segments.front().base;
    std::set<Offset> wanted;
    for (const Segment& segment : result_->segments)
        wanted.insert(segment.base);
    if (beyond != snapshots_.begin()) {
        result_->snapshot_end = *std::prev(beyond);
        wanted.insert(*std::prev(beyond));
    }
    for (const Offset offset : snapshots_) {
        if (offset <= result_->log_end && wanted.contains(offset)) continue;
        queue_.emplace_back(
            RemovePath{segment_path(offset, SegmentFile::snapshot), IfMissing::go_on});
    }
    for (const Offset offset : damaged_snapshots_) {
        if (snapshots_.contains(offset)) continue;
        queue_.emplace_back(
            RemovePath{segment_path(offset, SegmentFile::snapshot), IfMissing::go_on});
    }
    if (beyond != snapshots_.end()) queue_.emplace_back(SyncDirectory{plan_.directory});
}

}  // namespace glasslog::storage
