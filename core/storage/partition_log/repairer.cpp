#include "core/storage/partition_log/repairer.hpp"

#include "core/storage/integrity/report.hpp"
#include "core/storage/integrity/set_aside.hpp"
#include "core/storage/partition_log/state.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::storage {

namespace {

// A source is asked at most this often for one batch.
constexpr std::uint32_t attempt_count_max = 64;

constexpr std::array repair_slots{RepairJob::original_slot, RepairJob::copy_slot};

std::string repair_path_of(const std::string& path) {
    return path + ".repair" + std::string(temporary_suffix);
}

Job remove_copy(const std::string& path) {
    return run_in_order({RemovePath{repair_path_of(path), IfMissing::go_on}});
}

// Completes the copy with the rest of the original, from `position` on, and gives it its name.
Job replace_by_copy(const std::string& path, std::optional<std::uint64_t> position) {
    std::deque<Job> jobs;
    if (position) {
        jobs.push_back(run_in_order(
            {OpenFile{RepairJob::original_slot, path, runtime::OpenMode::create_or_append}}));
        jobs.push_back(copy_end_of_file(RepairJob::original_slot,
                                        *position,
                                        RepairJob::copy_slot,
                                        repair_path_of(path)));
    }
    jobs.push_back(
        run_in_order({RenamePath{repair_path_of(path), path}, SyncDirectory{parent_of(path)}}));
    return run_each(std::move(jobs));
}

}  // namespace

PartitionLog::Repairer::Repairer(State& log, BatchSource source, runtime::IoDone<void> done)
    : log_(log),
      damage_(*log.damage_),
      source_(std::move(source)),
      done_(std::move(done)),
      runner_(log.runtime_.executor, log.runtime_.disk) {}

// Batches are fetched before anything is copied, so that a repair without a source costs nothing.
void PartitionLog::Repairer::start() {
    if (damage_.extent != DamageExtent::index) return ask(damage_.offset, 0);
    take_over(run_in_order({RemovePath{damage_.path, IfMissing::go_on}}));
}

void PartitionLog::Repairer::cancel() {
    finish(Unexpected{IoError{IoCode::closed, damage_.path, 0, "the repair was cancelled"}});
}

RepairPlan PartitionLog::Repairer::plan() const {
    const Seal& seal = log_.seal_.seal();
    const Segment& segment = *log_.find_segment(damage_.segment);
    RepairPlan plan{.path = damage_.path,
                    .copy_path = repair_path_of(damage_.path),
                    .base = segment.base,
                    .end = log_.damaged_segment_end_,
                    .is_compacted = segment.is_compacted,
                    .epochs = seal.epochs};
    plan.epochs.truncate_from_start(log_.log_start_);
    if (log_.is_incomplete()) plan.bad_position = segment.size_bytes;
    const auto sealed = seal.segments.find(segment.base);
    const SegmentClaim* claim = sealed == seal.segments.end() ? nullptr : &sealed->second;
    // The log has not been written since its close.
    const bool is_closed = log_.is_incomplete() && log_.opened_as_.shutdown == Shutdown::clean &&
                           seal.closed && seal.closed->base == segment.base &&
                           seal.closed->end == damage_.end;
    if (is_closed) claim = &*seal.closed;
    if (claim != nullptr) {
        plan.end = claim->end;
        plan.size_bytes = claim->log_bytes;
        plan.is_compacted = claim->is_compacted;
    } else if (log_.is_incomplete()) {
        plan.is_compacted = seal.allows_gaps_in(segment.base);
        if (plan.end == no_offset) plan.rest = RepairPlan::Rest::repaired;
        if (plan.end == no_offset) plan.end = damage_.end;
    } else {
        plan.end = std::min(segment.end, log_.written_end());
        plan.rest = RepairPlan::Rest::left_to_caller;
    }
    return plan;
}

void PartitionLog::Repairer::ask(Offset from, std::uint32_t attempt) {
    auto answered = [this, from, attempt](Expected<Bytes, IoError> batches) {
        if (batches && !job_ && !batches->empty()) return read_index(std::move(*batches));
        if (batches && job_ && job_->offer(std::move(*batches))) return run_job();
        if (batches && attempt + 1 < attempt_count_max) return ask(from, attempt + 1);
        source_error_ =
            batches ? IoError{IoCode::damaged,
                              damage_.path,
                              0,
                              fmt::format("no replica has an intact copy of offset {}", from)}
                    : std::move(batches).error();
        if (!job_) return finish(Unexpected{*source_error_});
        job_->give_up();
        run_job();
    };
    source_(from, attempt, gate_.wrap(std::move(answered)));
}

// Only the index says where a compacted segment has its gaps.
void PartitionLog::Repairer::read_index(Bytes first_batches) {
    if (!log_.has_room_for(
            plan().size_bytes.value_or(log_.find_segment(damage_.segment)->size_bytes)))
        return finish(Unexpected{IoError{IoCode::full,
                                         damage_.path,
                                         0,
                                         "there is no room for a repaired copy; free space"}});
    first_batches_ = std::move(first_batches);
    const auto content = std::make_shared<std::vector<std::uint8_t>>();
    const std::string path = log_.path_of(damage_.segment, SegmentFile::offset_index);
    auto read = [this, content](const Expected<void, IoError>&) {
        RepairPlan made = plan();
        const auto& claims = log_.seal_.seal().segments;
        const auto claim = claims.find(made.base);
        if (claim != claims.end() && claim->second.offset_index == sum_of(*content)) {
            auto index =
                decode_offset_index(*content, {made.base, *made.size_bytes}, Padding::none);
            if (index) made.index = std::move(*index);
        } else if (!log_.is_incomplete() && made.base == log_.active().base) {
            made.index = log_.active_->offsets();
        }
        job_.emplace(std::move(made));
        run_job();
    };
    runner_.run(read_whole({path, index_file_bytes_max}, content), std::move(read));
}

void PartitionLog::Repairer::run_job() {
    for (std::size_t i = 0; i < files_.size(); ++i) {
        if (files_[i]) runner_.lend(repair_slots[i], std::move(files_[i]));
    }
    runner_.run([this](const Completion& completion) { return job_->step(completion); },
                [this](Expected<void, IoError> outcome) {
                    if (!outcome) return discard_copy(outcome.error());
                    for (std::size_t i = 0; i < files_.size(); ++i)
                        files_[i] = runner_.keep(repair_slots[i]);
                    job_paused();
                });
}

void PartitionLog::Repairer::job_paused() {
    if (const auto wanted = job_->wanted())
        return job_->offer(std::exchange(first_batches_, {})) ? run_job() : ask(*wanted, 0);
    files_ = {};
    if (job_->has_improved()) {
        const auto rest = job_->has_rest() ? std::optional(job_->position()) : std::nullopt;
        return take_over(replace_by_copy(damage_.path, rest));
    }
    // The disk has returned the right bytes this time, or somebody has restored the file.
    if (job_->is_intact()) return take_over(remove_copy(damage_.path));
    discard_copy(source_error_.value_or(
        IoError{IoCode::damaged, damage_.path, 0, "the replicas are compacted differently"}));
}

// Without its folder, the log must fail, so that it is opened again in a new one.
void PartitionLog::Repairer::discard_copy(IoError why) {
    runner_.run(remove_copy(damage_.path),
                [this, why = std::move(why)](const Expected<void, IoError>&) {
                    State& log = log_;
                    const bool lacks_folder = why.code == IoCode::not_found && !source_error_;
                    IoError error = why;
                    error.subject = damage_.path;
                    finish(Unexpected{error});
                    if (lacks_folder) log.fail(error);
                });
}

// Destroys this object.
void PartitionLog::Repairer::take_over(Job change) {
    State& log = log_;
    const bool is_index = damage_.extent == DamageExtent::index;
    std::optional<Damage> rest;
    if (job_ && !job_->is_complete() && !log.is_incomplete()) {
        rest = damage_;
        rest->offset = job_->next();
    }
    auto recovered = [&log, is_index, rest, damage = damage_, done = std::move(done_)](
                         Expected<void, IoError> outcome) mutable {
        const auto left = log.damages_.find(damage.segment);
        const bool remains =
            rest || (left != log.damages_.end() && left->second.offset == damage.offset);
        if (outcome && !rest && left == log.damages_.end()) {
            report_repair(log.runtime_.trace,
                          damage.path,
                          is_index ? "it was rebuilt from the records"
                                   : "it has intact copies of its batches now");
        }
        if (outcome && remains)
            outcome =
                Unexpected{IoError{IoCode::damaged, damage.path, 0, "it is repaired only in part"}};
        done(std::move(outcome));
    };
    log.recover_repaired(std::move(change), damage_, std::move(rest), std::move(recovered));
    log.repairer_.reset();
}

// Destroys this object.
void PartitionLog::Repairer::finish(Expected<void, IoError> outcome) {
    State& log = log_;
    log.answer<void>(std::move(done_), std::move(outcome));
    log.select_damage(damage_.segment + 1);
    log.repairer_.reset();
}

}  // namespace glasslog::storage
