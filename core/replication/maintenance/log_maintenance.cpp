#include "core/replication/maintenance/log_maintenance.hpp"

#include "core/base/check.hpp"
#include "core/log/elapsed.hpp"
#include "core/runtime/rare_paths.hpp"
#include "core/trace/log.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <utility>

namespace glasslog::replication {

using storage::CheckpointKind;

namespace {

// Returns the oldest last append of the producers that can expire, or `now` if there is no older
// one.
WallTime oldest_append(const log::ProducerState& state, WallTime now) {
    WallTime oldest = now;
    for (const auto& [id, producer] : state.producers()) {
        if (producer.transaction_start == no_offset)
            oldest = std::min(oldest, producer.last_append);
    }
    return oldest;
}

bool covers_replica(const DirectoryReply& saved, const Replica& replica) {
    const Replica::Place place = replica.place();
    return !saved.stalled.contains(place.directory) &&
           !saved.stalled.contains(place.future.value_or(place.directory));
}

}  // namespace

LogMaintenance::LogMaintenance(const runtime::Runtime& runtime,
                               DirectoryClient& directory,
                               ReplicaSet& replicas,
                               ReplicaListener& listener)
    : runtime_(runtime),
      directory_(directory),
      replicas_(replicas),
      options_(replicas.options()),
      listener_(listener),
      cleaner_(runtime,
               replicas,
               {.read_clock = [this] { return read_clock(); },
                .save =
                    [this](UniqueFunction<void()> done) {
                        write(CheckpointKind::clean_end,
                              [done = std::move(done)](const DirectoryReply&) mutable { done(); });
                    },
                .compacted = [this](const PartitionId& id) { mark_changed(id); }}) {}

void LogMaintenance::start() {
    for (const CheckpointKind kind : storage::checkpoint_kinds)
        arm_checkpoint(kind);
    for (std::size_t at = 0; at < saving_.size(); ++at)
        save_waiting(static_cast<CheckpointKind>(at));
    arm_retention();
    ignore(clock_.read(runtime_.clock.now(), runtime_.clock.wall()), "the first time is believed");
}

void LogMaintenance::stop() {
    for (runtime::Timer& timer : checkpoint_timers_)
        timer.cancel();
    retention_timer_.cancel();
    rewrite_timer_.cancel();
    is_stopped_ = true;
    cleaner_.stop();
    visit_gate_.close();
    gate_.close();
}

void LogMaintenance::notice(const Replica& replica) {
    mark_changed(replica.id());
    cleaner_.notice(replica);
}

void LogMaintenance::mark_changed(const PartitionId& id) {
    is_outdated_.fill(true);
    agenda_.set_if_earlier(id, next_pass);
}

Duration LogMaintenance::interval_of(CheckpointKind kind) const {
    switch (kind) {
        case CheckpointKind::recovery_point:
            return options_.recovery_point_checkpoint_interval;
        case CheckpointKind::log_start:
            return options_.log_start_checkpoint_interval;
        case CheckpointKind::high_watermark:
            return options_.high_watermark_checkpoint_interval;
        case CheckpointKind::clean_end:
            break;
    }
    UNREACHABLE("checkpoint kind {}", static_cast<int>(kind));
}

void LogMaintenance::arm_checkpoint(CheckpointKind kind) {
    const auto at = static_cast<std::size_t>(kind);
    auto write_if_outdated = [this, kind, at] {
        const bool has_flushed = kind == CheckpointKind::recovery_point && has_flush_ended();
        if (!std::exchange(is_outdated_.at(at), false) && !has_flushed) return arm_checkpoint(kind);
        write(kind, gate_.wrap([this, kind](const DirectoryReply&) { arm_checkpoint(kind); }));
    };
    const Duration period =
        forced_period(runtime_, runtime::RarePath::early_checkpoint, interval_of(kind));
    checkpoint_timers_.at(at) = runtime_.executor.at(runtime_.clock.now() + period,
                                                     gate_.wrap(std::move(write_if_outdated)));
}

bool LogMaintenance::has_flush_ended() const {
    return std::ranges::any_of(flushing_, [this](const auto& entry) {
        const Replica* const replica = replicas_.find(entry.first);
        return replica == nullptr || replica->recovery_point() != entry.second;
    });
}

void LogMaintenance::note_saved(const storage::OffsetCheckpoint& recovery_points,
                                const DirectoryReply& reply) {
    flushing_.clear();
    replicas_.for_each_mutable([&](Replica& replica) {
        const auto at = recovery_points.find(replica.name());
        if (at == recovery_points.end() || replica.state() == nullptr) return;
        if (covers_replica(reply, replica)) replica.recovery_point_saved(at->second);
        if (replica.recovery_point() != at->second || replica.is_flushing())
            flushing_[replica.id()] = at->second;
    });
}

storage::OffsetCheckpoint LogMaintenance::collect(CheckpointKind kind) const {
    if (kind == CheckpointKind::clean_end) return cleaner_.clean_ends();
    storage::OffsetCheckpoint offsets;
    replicas_.for_each([&](const Replica& replica) {
        const State* state = replica.state();
        if (state == nullptr) return;
        switch (kind) {
            case CheckpointKind::recovery_point:
                offsets[replica.name()] = replica.recovery_point();
                break;
            case CheckpointKind::high_watermark:
                offsets[replica.name()] = replica.to_save(state->high_watermark);
                break;
            case CheckpointKind::log_start:
                offsets[replica.name()] = replica.to_save(state->log_start);
                break;
            case CheckpointKind::clean_end:
                break;
        }
    });
    return offsets;
}

// Splits the offsets by log directory. A replica that moves is in both.
std::vector<storage::OffsetCheckpoint> LogMaintenance::split(
    storage::CheckpointKind kind, storage::OffsetCheckpoint offsets) const {
    std::vector<storage::OffsetCheckpoint> parts(directory_.paths().size());
    // The first directory lists all replicas, so that a start notices those of a lost disk.
    // It has only its own high watermarks, from which `glasslog verify` learns what it must
    // contain.
    parts.front() = std::move(offsets);
    replicas_.add_reopening(kind, parts);
    if (parts.size() == 1) return parts;
    replicas_.for_each([&](const Replica& replica) {
        const auto at = parts.front().find(replica.name());
        if (at == parts.front().end() || replica.state() == nullptr) return;
        parts[replica.place().directory].insert(*at);
        if (replica.place().future) parts[*replica.place().future].insert(*at);
        if (kind == CheckpointKind::high_watermark && replica.place().directory != 0 &&
            replica.place().future != 0U)
            parts.front().erase(at);
    });
    return parts;
}

void LogMaintenance::write(CheckpointKind kind, Written done) {
    storage::OffsetCheckpoint offsets = collect(kind);
    storage::OffsetCheckpoint recovery_points;
    if (kind == CheckpointKind::recovery_point) recovery_points = offsets;
    auto written = [this, kind, points = std::move(recovery_points), done = std::move(done)](
                       const DirectoryReply& saved) mutable {
        if (!saved.outcome && saved.outcome.error().code == IoCode::full)
            return write_later(kind, saved.outcome.error(), std::move(done));
        // Any other error stops the node: without the checkpoint, deleted records would come back
        // after a restart. The test `ReportsAFailedWriteOfACheckpoint` checks it.
        if (!saved.outcome) return listener_.on_failure(saved.outcome.error());
        has_warned_of_rewrite_ = has_warned_of_rewrite_ && !rewrites_.empty();
        if (kind == CheckpointKind::recovery_point) note_saved(points, saved);
        if (!saved.stalled.empty()) is_outdated_.at(static_cast<std::size_t>(kind)) = true;
        done(saved);
    };
    directory_.checkpoint(kind, split(kind, std::move(offsets)), std::move(written));
}

void LogMaintenance::write_later(CheckpointKind kind, const IoError& why, Written done) {
    if (is_stopped_) return;
    if (!std::exchange(has_warned_of_rewrite_, true)) {
        const std::string text = fmt::format("cannot save a checkpoint: {}; retrying", why.text());
        trace::log(runtime_.trace, trace::LogLevel::warning, "storage", text);
    }
    retry_later([this, kind, done = std::move(done)]() mutable { write(kind, std::move(done)); });
}

void LogMaintenance::retry_later(runtime::Task task) {
    rewrites_.push_back(std::move(task));
    if (rewrites_.size() > 1) return;
    rewrite_timer_ = runtime_.executor.at(runtime_.clock.now() + Duration::seconds(1), [this] {
        for (runtime::Task& rewrite : std::exchange(rewrites_, {}))
            rewrite();
    });
}

void LogMaintenance::save(const Replica& replica,
                          CheckpointKind kind,
                          UniqueFunction<void()> done) {
    wait_for_save(kind, {replica.id(), std::move(done)});
}

void LogMaintenance::wait_for_save(CheckpointKind kind, Waiter waiter) {
    Saving& saving = saving_.at(static_cast<std::size_t>(kind));
    saving.waiting.push_back(std::move(waiter));
    if (!saving.is_held) save_waiting(kind);
}

void LogMaintenance::save_waiting(CheckpointKind kind) {
    Saving& saving = saving_.at(static_cast<std::size_t>(kind));
    saving.is_held = !saving.waiting.empty();
    if (!saving.is_held) return;
    auto written = [this, kind, waiters = std::exchange(saving.waiting, {})](
                       const DirectoryReply& saved) mutable {
        for (Waiter& waiter : waiters) {
            const Replica* const replica = replicas_.find(waiter.replica);
            if (replica == nullptr ? saved.stalled.empty() : covers_replica(saved, *replica)) {
                waiter.done();
                continue;
            }
            retry_later([this, kind, again = std::move(waiter)]() mutable {
                wait_for_save(kind, std::move(again));
            });
        }
        save_waiting(kind);
    };
    write(kind, gate_.wrap(std::move(written)));
}

void LogMaintenance::write_all(UniqueFunction<void(bool is_written)> done) {
    struct Progress {
        std::size_t left = storage::checkpoint_kinds.size();
        bool is_written = true;
        UniqueFunction<void(bool is_written)> done;
    };

    const auto progress = std::make_shared<Progress>();
    progress->done = std::move(done);
    for (const CheckpointKind kind : storage::checkpoint_kinds) {
        directory_.checkpoint(kind,
                              split(kind, collect(kind)),
                              [progress](const DirectoryReply& saved) {
                                  progress->is_written &= saved.outcome && saved.stalled.empty();
                                  if (--progress->left == 0) progress->done(progress->is_written);
                              });
    }
}

void LogMaintenance::arm_retention() {
    const Duration period = forced_period(runtime_,
                                          runtime::RarePath::early_retention,
                                          options_.retention_check_interval);
    retention_timer_ =
        runtime_.executor.at(runtime_.clock.now() + period, gate_.wrap([this] { begin_pass(); }));
}

void LogMaintenance::begin_pass() {
    retention_timer_.cancel();
    const WallTime now = read_clock();
    to_clean_ = take_all_due(agenda_, now);
    clean_next(now);
}

bool LogMaintenance::is_stalled(const Replica& replica) const {
    return options_.guard->condition_of(replica).is_stalled;
}

void LogMaintenance::adapt_to_disks() {
    cleaner_.leave_stalled_disk();
    const Replica* const visited = visited_ ? replicas_.find(*visited_) : nullptr;
    if (visited != nullptr && is_stalled(*visited)) {
        visit_gate_.close();
        agenda_.set_if_earlier(*std::exchange(visited_, std::nullopt), next_pass);
        return clean_next(read_clock());
    }
    const auto& conditions = options_.guard->news().directories;
    if (retention_timer_.is_armed() && std::ranges::any_of(conditions, &DiskCondition::is_full))
        begin_pass();
}

WallTime LogMaintenance::read_clock() {
    const auto [time, new_jump] = clock_.read(runtime_.clock.now(), runtime_.clock.wall());
    if (new_jump) {
        trace::log(runtime_.trace,
                   trace::LogLevel::warning,
                   "storage",
                   fmt::format("the system clock jumped ahead by {} s: retention ignores the jump "
                               "for {} minutes, so that young records are not deleted; check the "
                               "clock of this machine",
                               new_jump->milliseconds() / 1000,
                               RetentionClock::jump_ignored.milliseconds() / 60'000));
    }
    return time;
}

// Handles one replica, and leaves the next one to a later task.
void LogMaintenance::clean_next(WallTime now) {
    while (!to_clean_.empty()) {
        const PartitionId id = to_clean_.extract(to_clean_.begin()).value();
        Replica* const replica = replicas_.find(id);
        if (replica == nullptr) continue;
        if (is_stalled(*replica)) {
            agenda_.set_if_earlier(id, next_pass);
            continue;
        }
        replica->expire_producers(now);
        visited_ = id;
        const Offset point = replica->state() == nullptr ? no_offset : replica->recovery_point();
        return replica->apply_retention(now, visit_gate_.wrap([this, id, now, point] {
            visited_.reset();
            const Replica* const cleaned = replicas_.find(id);
            if (cleaned != nullptr && cleaned->state() != nullptr) {
                if (cleaned->recovery_point() != point) flushing_.emplace(id, point);
                plan_visit(*cleaned, now);
            }
            runtime_.executor.post(gate_.wrap([this, now] { clean_next(now); }));
        }));
    }
    arm_retention();
}

// Plans a visit for the time at which the next segment or producer expires, unless the replica
// changes before.
void LogMaintenance::plan_visit(const Replica& replica, WallTime now) {
    const State* const state = replica.state();
    const storage::PartitionLog& stored = replica.log();
    const std::vector<storage::SegmentSummary> segments = stored.segments();
    const bool has_producers =
        !state->producers.producers().empty() || !stored.producers().producers().empty();
    const WallTime oldest =
        std::min(oldest_append(state->producers, now), oldest_append(stored.producers(), now));
    // Such a segment of a tiered log expires by the time of its file, which the summary lacks.
    const bool has_future_segment =
        stored.config().is_tiered && std::ranges::any_of(segments, [now](const auto& segment) {
            return segment.largest_timestamp > now;
        });
    const auto is_due = [&](WallTime time) {
        if (has_future_segment) return true;
        // Verifications expire by the steady clock.
        if (!state->verifications.empty()) return true;
        if (has_producers &&
            log::elapsed_ms(oldest, time) >= options_.producer_expiration.milliseconds())
            return true;
        const storage::RetentionInput input{time, stored.log_start(), state->high_watermark};
        return storage::judge_retention(stored.config().retention, segments, input).count() > 0;
    };
    agenda_.set_if_earlier(replica.id(), first_due_time(now, is_due));
}

}  // namespace glasslog::replication
