// What a log does about its damage: it notes and reports it, has it repaired, or gives it up.

#include "core/storage/integrity/report.hpp"
#include "core/storage/partition_log/state.hpp"
#include "core/trace/log.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::storage {

bool PartitionLog::State::is_incomplete() const {
    return damage_ && damage_->extent >= DamageExtent::perhaps_torn;
}

IoError PartitionLog::State::error_of(const Damage& damage) {
    return {.code = IoCode::damaged, .subject = damage.path, .detail = damage.reason};
}

// A full disk would refuse the records of all other replicas on it.
bool PartitionLog::State::has_room_for(std::uint64_t bytes) const {
    constexpr std::uint64_t spare_bytes_max = 1 << 30;
    const auto space = runtime_.disk.estimate_space(parent_of(directory_));
    return !space ||
           space->free_bytes >= bytes + std::min({space->total_bytes / 8, spare_bytes_max, bytes});
}

// A segment is reported once, unless its damage turns out to be graver.
void PartitionLog::State::note_damage(const Damage& damage) {
    if (!checks_integrity()) return;
    const auto [known, is_new] = damages_.try_emplace(damage.segment, damage);
    if (!is_new && known->second.extent >= damage.extent) return;
    known->second = damage;
    ++damage_count_;
    if (damage.extent == DamageExtent::perhaps_torn) {
        ++runtime_.trace.damage_counters().torn_count;
        trace::log(runtime_.trace,
                   trace::LogLevel::warning,
                   "storage",
                   fmt::format("{} is torn or damaged: {}; asking other replicas for the batch, "
                               "because others follow it",
                               damage.path,
                               damage.reason));
    } else {
        report_damage(runtime_.trace,
                      damage.path,
                      damage.reason,
                      damage.extent == DamageExtent::index
                          ? "rebuilding it"
                          : fmt::format("offset {} cannot be read until it is repaired from "
                                        "another replica",
                                        damage.offset));
    }
    select_damage(damage.segment);
    notify_damage();
}

void PartitionLog::State::notify_damage() {
    if (!on_damage_) return;
    runtime_.executor.post(gate_.wrap([this] {
        if (!is_closed_ && damage_) on_damage_();
    }));
}

// Forgets the damage of segments that are gone, and selects the next one from `from` on, so that a
// segment which no replica has does not hold up the others. An incomplete log can repair only its
// end.
void PartitionLog::State::select_damage(Offset from) {
    std::erase_if(damages_, [this](const auto& one) { return find_segment(one.first) == nullptr; });
    damage_.reset();
    if (damages_.empty()) return;
    const auto next = damages_.lower_bound(from);
    damage_ = (next == damages_.end() ? damages_.begin() : next)->second;
    const Damage& last = damages_.rbegin()->second;
    if (last.extent >= DamageExtent::perhaps_torn) damage_ = last;
}

// Takes over what recovery has found. A truncation may have removed damage that was known before.
void PartitionLog::State::adopt_damage(const RecoveredLog& recovered) {
    const bool is_stopped =
        !recovered.damages.empty() && recovered.damages.back().extent >= DamageExtent::perhaps_torn;
    std::erase_if(damages_, [&](const auto& entry) {
        const Damage& known = entry.second;
        if (known.extent >= DamageExtent::perhaps_torn)
            return !is_stopped || recovered.damages.back().offset != known.offset;
        return known.segment >= active().base && !is_stopped;  // recovery has verified it
    });
    damaged_segment_end_ = recovered.damaged_segment_end;
    for (const Finding& finding : recovered.findings) {
        if (finding.path == repaired_path_) continue;
        report_damage(runtime_.trace,
                      finding.path,
                      finding.reason,
                      finding.is_rebuilt ? "rebuilding it" : "the log goes on without it");
        if (finding.is_rebuilt && !is_stopped)
            report_repair(runtime_.trace, finding.path, "it was rebuilt");
    }
    for (const auto& [path, bytes] : recovered.set_aside)
        report_set_aside(runtime_.trace, path, bytes);
    for (const Damage& damage : recovered.damages)
        note_damage(damage);
    select_damage(Offset(0));
    repaired_path_.clear();
    has_asides_ = recovered.has_asides || !recovered.set_aside.empty();
}

void PartitionLog::State::repair(BatchSource source, runtime::IoDone<void> done) {
    CHECK(is_open_ && !repairer_);
    if (refuse_failed(done)) return;
    if (!damage_) return answer<void>(std::move(done), {});
    // These change the files that the repair would copy. The caller tries again.
    if (mover_) mover_->cancel();
    cleaner_.cancel();
    if (is_closed_ || is_rebuilding_ || mover_ || cleaner_.is_running()) {
        const IoError busy{IoCode::timed_out, directory_, 0, "the log is busy"};
        return answer<void>(std::move(done), Unexpected{busy});
    }
    repairer_ = std::make_unique<Repairer>(*this, std::move(source), std::move(done));
    repairer_->start();
}

// `rest` is what remains of `damage` after `change`. Recovery does not read a sealed segment, so it
// would not find that again.
void PartitionLog::State::recover_repaired(Job change,
                                           const Damage& damage,
                                           std::optional<Damage> rest,
                                           runtime::IoDone<void> done) {
    if (!is_incomplete()) damages_.erase(damage.segment);
    if (rest) damages_[damage.segment] = *std::move(rest);
    repaired_path_ = damage.path;
    RecoveryPlan plan;
    plan.open.log_start = log_start_;
    plan.open.is_compacted = opened_as_.is_compacted;
    plan.open.has_replicas = opened_as_.has_replicas && is_incomplete();
    plan.written_end = log_end_;
    rebuild(std::move(plan), std::move(change), std::move(done));
}

// Suppose that a compacted log is cut before a tombstone, which the leader has removed together
// with the older value. That value would stay here for ever. So a log that has another source gives
// up all its records if compaction has passed the damage.
void PartitionLog::State::abandon_damage(runtime::IoDone<void> done) {
    CHECK(is_open_ && !is_closed_);
    if (refuse_failed(done)) return;
    if (is_rebuilding_) {
        deferred_.emplace_back(
            [this, done = std::move(done)]() mutable { abandon_damage(std::move(done)); });
        return;
    }
    const auto lacks_batches = [](const auto& entry) {
        return entry.second.extent != DamageExtent::index;
    };
    const auto first = std::ranges::find_if(damages_, lacks_batches);
    if (first == damages_.end()) return answer<void>(std::move(done), {});
    const Offset end =
        std::clamp(first->second.offset, first->first, std::max(first->first, log_end_));
    const Offset clean_end = is_incomplete() ? opened_as_.clean_end : cleaner_.clean_end();
    RecoveryPlan plan;
    plan.abandons = plan.sets_aside = true;
    // Synced batches are given up only for a leader's, even if the log was opened as the only one.
    const bool has_source =
        opened_as_.has_replicas || first->second.extent != DamageExtent::perhaps_torn;
    if (has_source && end < clean_end) {
        plan.restart_at = log_start_;
    } else {
        plan.cut_at = end;
        plan.open.log_start = std::min(log_start_, end);
    }
    const Offset new_end = plan.restart_at.value_or(end);
    rebuild(std::move(plan), {}, std::move(done));
    log_end_ = new_end;
    log_start_ = std::min(log_start_, new_end);
    tail_.drop_from(Offset(0));
}

const std::optional<Damage>& PartitionLog::damage() const {
    return state_->damage_;
}

std::uint64_t PartitionLog::damage_count() const {
    return state_->damage_count_;
}

bool PartitionLog::is_incomplete() const {
    return state_->is_incomplete();
}

void PartitionLog::on_damage(UniqueFunction<void()> notify) {
    state_->on_damage_ = std::move(notify);
}

void PartitionLog::repair(BatchSource source, runtime::IoDone<void> done) {
    state_->repair(std::move(source), std::move(done));
}

void PartitionLog::abandon_damage(runtime::IoDone<void> done) {
    state_->abandon_damage(std::move(done));
}

void PartitionLog::set_committed_end(Offset end) {
    state_->committed_end_ = end;
}

}  // namespace glasslog::storage
