#include "core/storage/partition_log/mover.hpp"

#include "core/base/check.hpp"
#include "core/storage/checkpoints.hpp"
#include "core/storage/integrity/set_aside.hpp"
#include "core/storage/names.hpp"
#include "core/storage/partition_log/state.hpp"
#include "core/trace/marks.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::storage {

namespace {

constexpr FileSlot original_slot{1};
constexpr FileSlot copy_slot{2};

// The last pass copies what was appended during a pass of at most this size.
constexpr std::uint64_t short_pass_bytes_max = 4 << 20;

// A full disk would take the other replicas in its directory offline. So a move leaves a twentieth
// of it free, or this much.
constexpr std::uint64_t spare_bytes_max = 1 << 30;

// The original folder is deleted, and bytes that were set aside may be the last copy of records.
bool is_moved_file(std::string_view name) {
    return parse_segment_file_name(name) || name.ends_with(aside_suffix);
}

}  // namespace

PartitionLog::Mover::Mover(State& log, MovePlan plan, runtime::IoDone<void> done)
    : log_(log),
      plan_(std::move(plan)),
      done_(std::move(done)),
      runner_(log.runtime_.executor, log.runtime_.disk) {
    begin_pass();
}

void PartitionLog::Mover::cancel() {
    if (is_last_pass_) return;
    // A repair cancels the move, and the operator must learn why the replica stays.
    if (log_.damage_) return finish(Unexpected{State::error_of(*log_.damage_)});
    finish(Unexpected{IoError{IoCode::closed, plan_.future, 0, "cancelled"}});
}

void PartitionLog::Mover::run(Job job, UniqueFunction<void()> then) {
    runner_.run(std::move(job),
                [this, then = std::move(then)](Expected<void, IoError> outcome) mutable {
                    if (!outcome || log_.failure_) return finish(std::move(outcome));
                    then();
                });
}

void PartitionLog::Mover::list(const std::string& folder,
                               UniqueFunction<void(const Entries&)> then) {
    auto listed = [this, then = std::move(then)](Expected<Entries, IoError> entries) mutable {
        if (!entries) return finish(Unexpected{entries.error()});
        then(*entries);
    };
    log_.runtime_.disk.list(folder, gate_.wrap(std::move(listed)));
}

// Files only grow, except by a truncation or a compaction. These are counted when they end, so the
// first pass after that notices every one that has overlapped an earlier pass. It copies everything
// again: a segment that was cut and has grown to its former size looks unchanged, and the copy
// would keep the removed records. `rename` asserts it.
void PartitionLog::Mover::begin_pass() {
    const bool is_outdated =
        std::exchange(rewrite_count_, log_.rewrite_count_) != log_.rewrite_count_;
    pass_bytes_ = 0;
    list(log_.directory_, [this, is_outdated](const Entries& files) {
        for (const runtime::DirectoryEntry& file : files) {
            if (is_moved_file(file.name)) to_copy_[file.name] = {0, file.size};
        }
        if (const auto damage = is_last_pass_ ? damage_of_active_file() : std::nullopt) {
            log_.note_damage(*damage);
            return finish(Unexpected{State::error_of(*damage)});
        }
        list(plan_.future,
             [this, is_outdated](const Entries& copies) { compare(copies, is_outdated); });
    });
}

// The log continues at the end of the copy, so that must have all that the open file has.
std::optional<Damage> PartitionLog::Mover::damage_of_active_file() const {
    const std::string& path = log_.active_file_->path();
    const std::string name = path.substr(path.rfind('/') + 1);
    const auto listed = to_copy_.find(name);
    if (listed != to_copy_.end() && listed->second.end >= log_.active_file_->size())
        return std::nullopt;
    const Offset base = parse_segment_file_name(name)->base;
    return Damage{.segment = base,
                  .offset = base,
                  .path = log_.path_of(base, SegmentFile::log),
                  .reason = "it is missing, or too short"};
}

void PartitionLog::Mover::compare(const Entries& copies, bool are_outdated) {
    std::vector<DiskOp> removals;
    moved_bytes_ = 0;
    for (const runtime::DirectoryEntry& copy : copies) {
        const auto file = to_copy_.find(copy.name);
        const bool is_valid = !are_outdated && file != to_copy_.end();
        const bool is_log = copy.name.ends_with(".log");
        if (is_valid && copy.size == file->second.end) {
            to_copy_.erase(file);
        } else if (is_valid && is_log && copy.size < file->second.end) {
            file->second.begin = copy.size;
        } else {
            removals.emplace_back(RemovePath{plan_.future + "/" + copy.name});
            continue;
        }
        if (is_log) moved_bytes_ += copy.size;
    }
    left_bytes_ = 0;
    for (const auto& [name, range] : to_copy_)
        left_bytes_ += range.end - range.begin;
    run(run_in_order(std::move(removals)), [this] { copy_next(); });
}

// Measures the free space before each segment, because others write to that disk, too.
void PartitionLog::Mover::copy_next() {
    if (to_copy_.empty()) return end_pass();
    if (is_last_pass_ || !to_copy_.begin()->first.ends_with(".log")) return copy_file();
    auto measured = [this](Expected<runtime::Disk::Space, IoError> space) {
        if (!space) return finish(Unexpected{space.error()});
        const std::uint64_t spare = std::min(space->total_bytes / 20, spare_bytes_max);
        if (space->free_bytes >= left_bytes_ + spare) return copy_file();
        const std::string text = fmt::format("it needs {} bytes, and {} are free",
                                             left_bytes_ + spare,
                                             space->free_bytes);
        finish(Unexpected{IoError{IoCode::full, parent_of(plan_.future), 0, text}});
    };
    log_.runtime_.disk.space(plan_.future, gate_.wrap(std::move(measured)));
}

void PartitionLog::Mover::copy_file() {
    left_bytes_ -= to_copy_.begin()->second.end - to_copy_.begin()->second.begin;
    resume_file();
}

// The verification stays one chunk ahead of the copy. So the throttle limits it, too, and the copy
// finds its bytes in the page cache.
bool PartitionLog::Mover::must_verify() const {
    return !is_last_pass_ && unverified_ != no_offset &&
           verified_bytes_ < read_bytes_ + chunk_bytes_max;
}

// A plain copy would carry damage to the other disk, and the move would report success.
void PartitionLog::Mover::verify() {
    runtime::IoDone<Scrubbed> verified = gate_.wrap([this](Expected<Scrubbed, IoError> scrubbed) {
        if (!scrubbed) return finish(Unexpected{scrubbed.error()});
        if (log_.damage_) return finish(Unexpected{State::error_of(*log_.damage_)});
        unverified_ = scrubbed->next;
        verified_bytes_ += scrubbed->bytes;
        resume_file();
    });
    log_.cleaner_.read(std::move(verified), [&log = log_, from = unverified_](auto then) {
        log.search_.scrub(from, chunk_bytes_max, std::move(then));
    });
}

Instant PartitionLog::Mover::throttled_until() const {
    return plan_.throttle && !is_last_pass_ ? plan_.throttle(0) : Instant();
}

void PartitionLog::Mover::resume_file() {
    if (const Instant until = throttled_until(); until > log_.runtime_.clock.now()) {
        pause_ = log_.runtime_.executor.at(until, [this] { resume_file(); });
        return;
    }
    if (must_verify()) return verify();
    step_count_ = 0;
    run([this](Completion completion) { return copy_step(std::move(completion)); },
        [this] {
            if (std::exchange(is_paused_, false)) return resume_file();
            to_copy_.erase(to_copy_.begin());
            copy_next();
        });
}

// Opens both files, then reads and appends in turn, then syncs the copy. Before the last pass, the
// log can delete or truncate the file meanwhile.
Step PartitionLog::Mover::copy_step(Completion completion) {
    constexpr int synced = -1;
    auto& [name, range] = *to_copy_.begin();
    const int step = step_count_++;
    if (completion.error || completion.is_missing || step == synced)
        return Finished{std::move(completion.error)};
    if (step == 0) {
        return DiskOp(OpenFile{original_slot,
                               log_.directory_ + "/" + name,
                               runtime::OpenMode::read,
                               is_last_pass_ ? IfMissing::fail : IfMissing::go_on});
    }
    if (step == 1) {
        const std::string copy = plan_.future + "/" + name;
        return DiskOp(OpenFile{copy_slot, copy, runtime::OpenMode::create_or_append});
    }
    const std::uint64_t left = range.end - range.begin;
    if (step % 2 == 0 && left > 0) {
        // A free throttle returns the present time, so the clock must be read after it.
        const Instant until = throttled_until();
        is_paused_ = until > log_.runtime_.clock.now() || must_verify();
        if (is_paused_) return Finished{};
        const std::uint64_t size = std::min<std::uint64_t>(left, chunk_bytes_max);
        return DiskOp(ReadFile{original_slot, range.begin, static_cast<std::size_t>(size)});
    }
    if (!completion.bytes.empty()) {
        range.begin += completion.bytes.size();
        pass_bytes_ += completion.bytes.size();
        read_bytes_ += completion.bytes.size();
        if (plan_.throttle) plan_.throttle(completion.bytes.size());
        if (name.ends_with(".log")) moved_bytes_ += completion.bytes.size();
        return DiskOp(AppendFile{copy_slot, Payload(std::move(completion.bytes))});
    }
    if (left > 0 && is_last_pass_)
        return Finished{IoError{IoCode::failed, log_.directory_, 0, name + " ends too early"}};
    step_count_ = synced;
    return DiskOp(SyncFile{copy_slot});
}

// Reads end first, because they can wait for the operations that the last pass delays.
void PartitionLog::Mover::end_pass() {
    if (is_last_pass_) return write_from_memory();
    if (pass_bytes_ > short_pass_bytes_max || rewrite_count_ != log_.rewrite_count_)
        return begin_pass();
    log_.cleaner_.hold_reads([this] {
        is_last_pass_ = true;
        log_.in_order([this] {
            log_.is_exclusive_ = true;
            log_.when_settled([this] { begin_last_pass(); });
        });
    });
}

void PartitionLog::Mover::begin_last_pass() {
    if (log_.failure_) return finish({});
    if (log_.is_incomplete()) return finish(Unexpected{State::error_of(*log_.damage_)});
    if (rewrite_count_ == log_.rewrite_count_) return begin_pass();
    trace::mark(log_.runtime_.trace, trace::Mark::rewritten_while_moving);
    // Everything must be copied again, and the log does not wait for that.
    if (log_.is_closed_) return finish(Unexpected{IoError{IoCode::closed, plan_.future, 0, {}}});
    is_last_pass_ = false;
    begin_pass();
    State& log = log_;  // a waiting call can cancel the move
    log.cleaner_.release_reads();
    log.exclusive_over();
}

// The seal and leader-epoch-checkpoint are read only at a start, so nothing has verified them
// since. A copy would carry their damage to the other disk.
void PartitionLog::Mover::write_from_memory() {
    const std::string epochs = log::encode_epoch_checkpoint(log_.stored_epochs_);
    epoch_file_sum_ = sum_of(as_bytes(epochs));
    std::vector<DiskOp> operations;
    const auto write = [&](std::string_view name, const std::string& text) {
        const std::string path = fmt::format("{}/{}", plan_.future, name);
        operations.emplace_back(OpenFile{copy_slot, path, runtime::OpenMode::create});
        operations.emplace_back(AppendFile{copy_slot, Payload(Bytes::copy_of(as_bytes(text)))});
        operations.emplace_back(SyncFile{copy_slot});
    };
    std::uint32_t crc = 0;
    write(epoch_file_name, epochs);
    write(seal_file_name, encode_seal(seal_of_copy(), crc));
    run(run_in_order(std::move(operations)), [this] { rename(); });
}

Seal PartitionLog::Mover::seal_of_copy() const {
    Seal seal = log_.seal_.seal();
    seal.epoch_file = epoch_file_sum_;
    return seal;
}

// The copy is marked as complete before the original loses its name, or a crash would leave no
// usable folder. It gets the name only after that, or a crash would leave two folders of one
// partition, and the broker would refuse to start. The test
// `NoAcknowledgedRecordIsLostByAPowerLossAtAnyBoundary` crashes between any two of these steps.
void PartitionLog::Mover::rename() {
    CHECK(log_.is_exclusive_ && log_.writes_in_flight_ == 0, "the copy would lack an append");
    CHECK(rewrite_count_ == log_.rewrite_count_, "the copy would have removed records");
    const std::string text = encode_partition_metadata(plan_.topic_id);
    std::vector<DiskOp> completion =
        write_atomically(fmt::format("{}/{}", plan_.future, partition_metadata_name),
                         Bytes::copy_of(as_bytes(text)));
    completion.insert(completion.begin(), SyncDirectory{plan_.future});
    run(run_in_order(std::move(completion)), [this] {
        is_renaming_ = true;
        run(run_in_order({RenamePath{log_.directory_, plan_.deleted},
                          SyncDirectory{parent_of(plan_.deleted)}}),
            [this] { continue_in_copy(); });
    });
}

// The segments are equal, so the state in memory stays valid. Sealed ones are opened on demand.
void PartitionLog::Mover::continue_in_copy() {
    const std::string& old_path = log_.active_file_->path();
    const std::string active = plan_.target + old_path.substr(old_path.rfind('/'));
    log_.directory_ = plan_.target;
    log_.seal_.close_file();
    log_.epoch_file_.set_path(plan_.target + "/" + std::string(epoch_file_name));
    run(run_in_order({RenamePath{plan_.future, plan_.target},
                      SyncDirectory{parent_of(plan_.target)},
                      OpenFile{active_slot, active, runtime::OpenMode::append}}),
        [this] {
            const auto before = std::exchange(log_.active_file_, runner_.keep(active_slot));
            for (Segment& segment : log_.segments_)
                segment.file = segment.file == before ? log_.active_file_ : nullptr;
            // The checksums of further lines would otherwise continue those of the old file, and
            // the next start would report damage.
            log_.seal_.replace(seal_of_copy());
            log_.write_seal(SealFile::Durability::synced, gate_.wrap([this] { finish({}); }));
        });
}

// Destroys this object.
void PartitionLog::Mover::finish(Expected<void, IoError> outcome) {
    State& log = log_;
    const bool was_exclusive = is_last_pass_;
    // Once a rename has begun, nobody knows which folder the next start will keep. Records that
    // were appended to the other one would be lost, so the log fails.
    if (!outcome && is_renaming_) log.fail(outcome.error());
    if (!log.refuse_failed(done_)) log.answer<void>(std::move(done_), std::move(outcome));
    log.mover_.reset();
    log.cleaner_.release_reads();
    log.check_settled();
    if (was_exclusive) log.exclusive_over();
}

void PartitionLog::set_directory(std::string directory) {
    CHECK(!state_->is_open_);
    state_ = std::make_unique<State>(state_->runtime_,
                                     std::move(directory),
                                     state_->config_,
                                     state_->rules_);
}

void PartitionLog::move(MovePlan plan, runtime::IoDone<void> done) {
    CHECK(!state_->is_closed_ && !state_->mover_);
    if (state_->damage_)
        return state_->answer<void>(std::move(done), Unexpected{State::error_of(*state_->damage_)});
    state_->cleaner_.cancel();
    state_->mover_ = std::make_unique<Mover>(*state_, std::move(plan), std::move(done));
}

void PartitionLog::cancel_move() {
    if (state_->mover_) state_->mover_->cancel();
}

std::uint64_t PartitionLog::moved_bytes() const {
    return state_->mover_ ? state_->mover_->moved_bytes() : 0;
}

}  // namespace glasslog::storage
