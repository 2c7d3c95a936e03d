#include "core/storage/partition_log/flusher.hpp"

#include "core/base/check.hpp"
#include "core/storage/partition_log/state.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::storage {

namespace {

// Appends `entries` to an index file and makes them durable.
void append_entries(std::vector<DiskOp>& operations, const std::string& path, Bytes entries) {
    operations.emplace_back(
        OpenFile{index_slot, path, runtime::OpenMode::create_or_append, IfMissing::fail});
    if (!entries.empty())
        operations.emplace_back(AppendFile{index_slot, Payload(std::move(entries))});
    operations.emplace_back(SyncFile{index_slot});
    operations.emplace_back(CloseFile{index_slot});
}

void append_all(std::vector<DiskOp>& operations, std::vector<DiskOp> more) {
    std::move(more.begin(), more.end(), std::back_inserter(operations));
}

// A segment without aborted transactions has no such file.
void write_aborted(std::vector<DiskOp>& operations, const std::string& path, Bytes entries) {
    if (entries.empty()) return;
    append_all(operations, write_atomically(path, std::move(entries), index_slot));
}

}  // namespace

PartitionLog::Flusher::Flusher(State& log)
    : log_(log), runner_(log.runtime_.executor, log.runtime_.disk) {}

// Recovery trusts everything below the recovery point, so a flush covers all files of a segment.
// Without its .txnindex, for example, aborted records would count as committed. The records come
// first, because a snapshot at the end of a segment is taken as proof that they are synced. The
// properties `synced-is-durable` and `indexes-agree` check the records and the indexes.
std::vector<DiskOp> PartitionLog::Flusher::operations_of(Flush& flush) const {
    std::vector<DiskOp> operations;
    operations.emplace_back(SyncFile{sealed_slot});
    append_entries(operations,
                   log_.path_of(flush.base, SegmentFile::offset_index),
                   std::move(flush.indexes.offset_entries));
    append_entries(operations,
                   log_.path_of(flush.base, SegmentFile::time_index),
                   std::move(flush.indexes.time_entries));
    write_aborted(operations,
                  log_.path_of(flush.base, SegmentFile::txn_index),
                  std::move(flush.aborted));
    if (!flush.snapshot.empty()) {
        append_all(operations,
                   write_atomically(log_.path_of(flush.end, SegmentFile::snapshot),
                                    std::move(flush.snapshot),
                                    index_slot));
    }
    operations.emplace_back(SyncDirectory{log_.directory_});
    return operations;
}

void PartitionLog::Flusher::queue(Flush flush) {
    CHECK(!flush.ends_with_gap && log_.is_named_, "recovery would not notice a lost tail");
    flushes_.push_back(std::move(flush));
    if (!is_flushing_) flush_next();
}

void PartitionLog::Flusher::flush_next() {
    is_flushing_ = !flushes_.empty() && !log_.failure_;
    if (!is_flushing_) return log_.check_settled();
    Flush flush = std::move(flushes_.front());
    flushes_.pop_front();
    runner_.lend(sealed_slot, flush.file);
    std::vector<DiskOp> operations = operations_of(flush);
    auto synced = [this, segment = flush.claim, end = flush.end](Expected<void, IoError> outcome) {
        if (!outcome) return log_.fail(outcome.error());
        claim(segment, [this, base = segment.base, end] {
            if (!log_.failure_) flushed(base, end);
            flush_next();
        });
    };
    runner_.run(run_in_order(std::move(operations)), std::move(synced));
}

// The recovery point waits for the claim, so that recovery finds one for each segment that it does
// not scan.
void PartitionLog::Flusher::claim(const SegmentClaim& segment, UniqueFunction<void()> then) {
    log_.seal_.add_segment(segment);
    log_.write_seal(SealFile::Durability::synced, std::move(then));
}

// Segments are flushed in order, so everything below `end` is durable. If the segment at 10
// overtook the one at 0, the recovery point would be 20, and recovery would not see a tail that the
// segment at 0 has lost.
void PartitionLog::Flusher::flushed(Offset base, Offset end) {
    CHECK(base <= log_.recovery_point_, "a segment before {} is not durable", base);
    ++flushes_done_;
    log_.flushed_end_ = end;
    log_.recovery_point_ = std::max(log_.recovery_point_, end);
    if (log_.recovery_point_ > log_.unsaved_epochs_) log_.save_epochs();
    // A truncation that waits for this flush has lowered the log end, but not yet cut the files.
    durable_to(end);
    if (const Segment* segment = log_.find_segment(base))
        log_.search_.keep_index(base, segment->index);
    sync_step();
}

// One sync runs at a time; requests that arrive meanwhile share the next one. They cannot join the
// running sync, which may have begun before their records were written: a power loss would take
// records that were reported as durable. The property `synced-is-durable` checks it.
void PartitionLog::Flusher::sync(Offset upto, runtime::IoDone<Offset> done) {
    if (log_.refuse_failed(done)) return;
    if (!next_sync_) next_sync_ = SyncRequest{};
    next_sync_->upto = upto;
    next_sync_->done.push_back(std::move(done));
    if (!syncing_) start_sync();
}

// The first sync of a new log also syncs its directory. Otherwise a power loss could take the name
// of the file, and with it all of its synced records. The property `synced-is-durable` checks it.
void PartitionLog::Flusher::start_sync() {
    syncing_ = std::exchange(next_sync_, std::nullopt);
    if (log_.is_named_) return sync_active_file();
    log_.runtime_.disk.sync_directory(log_.directory_,
                                      log_.gate_.wrap([this](Expected<void, IoError> outcome) {
                                          if (!outcome) return log_.fail(outcome.error());
                                          log_.is_named_ = true;
                                          if (syncing_) sync_active_file();
                                      }));
}

void PartitionLog::Flusher::sync_active_file() {
    syncing_->flush_number = flushes_issued_;
    log_.active_file_->sync(log_.gate_.wrap([this](Expected<void, IoError> outcome) {
        if (!outcome && log_.rules_.sync != StorageRules::Sync::ignore_failure)
            return log_.fail(outcome.error());
        if (!syncing_) return;
        syncing_->is_file_synced = true;
        sync_step();
    }));
}

void PartitionLog::Flusher::sync_step() {
    if (!syncing_ || !syncing_->is_file_synced) return;
    // Earlier segments must be durable, too. If one of them lost its tail, recovery would delete
    // the active segment behind the hole, although its records were reported as synced. The
    // property `synced-is-durable` checks it.
    if (flushes_done_ < syncing_->flush_number) return;
    if (std::exchange(syncing_->is_claimed, true)) return;
    // The claim follows the sync, or a torn write would pass for damage. Where it may come later
    // than the answer, a power loss can take it; the other replicas then know the records.
    log_.seal_.add_synced(syncing_->upto);
    if (log_.config_.syncs_seal || log_.seal_.has_unsynced_epochs())
        return log_.write_seal(SealFile::Durability::synced, [this] { finish_sync(); });
    log_.write_seal(SealFile::Durability::written, [] {});
    finish_sync();
}

void PartitionLog::Flusher::finish_sync() {
    if (!syncing_) return;  // the log has failed
    SyncRequest finished = *std::exchange(syncing_, std::nullopt);
    durable_to(finished.upto);
    // This is also correct during a roll: the records are in active_file_, or in a segment whose
    // flush is counted by flush_number.
    if (next_sync_) start_sync();
    log_.check_settled();
    for (runtime::IoDone<Offset>& done : finished.done)
        log_.answer<Offset>(std::move(done), finished.upto);
}

void PartitionLog::Flusher::durable_to(Offset end) {
    if (end <= log_.synced_end_) return;
    log_.synced_end_ = end;
    trace::emit(log_.runtime_.trace,
                trace::kinds::LogSynced{.topic = log_.name_.topic,
                                        .partition = log_.name_.index,
                                        .upto = end});
}

void PartitionLog::Flusher::refuse_syncs(const IoError& error) {
    for (auto* request : {&syncing_, &next_sync_}) {
        if (!*request) continue;
        for (runtime::IoDone<Offset>& done : (*request)->done)
            log_.answer<Offset>(std::move(done), Unexpected{error});
        request->reset();
    }
}

bool PartitionLog::Flusher::is_busy() const {
    return !flushes_.empty() || is_flushing_ || syncing_ || next_sync_;
}

}  // namespace glasslog::storage
