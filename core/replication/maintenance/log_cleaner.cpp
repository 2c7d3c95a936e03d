#include "core/replication/maintenance/log_cleaner.hpp"

#include "core/config/settings/logs.hpp"
#include "core/config/settings/topics.hpp"
#include "core/config/values.hpp"
#include "core/replication/partition/isr.hpp"
#include "core/runtime/rare_paths.hpp"
#include "core/trace/log.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <utility>

namespace glasslog::replication {

namespace {

// A round compacts one in this many due logs. It begins with a look at all of them and ends with a
// checkpoint of all, so a round for each log would take quadratic time.
constexpr std::size_t round_share = 16;

// The reactors compact at the same time, so each gets a share.
storage::CleanerLimits limits_of(const metadata::ConfigLayers& layers, std::int32_t reactor_count) {
    const auto value = [&](const auto& setting) { return metadata::broker_value(layers, setting); };
    const auto size = [](std::int64_t bytes, std::int64_t high) {
        return static_cast<std::size_t>(std::clamp<std::int64_t>(bytes, 1024, high));
    };
    const std::int64_t map_bytes = value(settings::log_cleaner_dedupe_buffer_size);
    const std::int64_t rate =
        config::parse_scaled(value(settings::log_cleaner_io_max_bytes_per_second), 0);
    return {
        .map_bytes_max = size(map_bytes / reactor_count, INT32_MAX),
        .load_factor = storage::millionths_of(value(settings::log_cleaner_io_buffer_load_factor)),
        .bytes_per_second_max = rate / reactor_count,
        .slice_bytes = size(value(settings::log_cleaner_io_buffer_size), 4 << 20)};
}

bool is_cleaner_enabled(const metadata::ConfigLayers& layers) {
    return metadata::broker_value(layers, settings::log_cleaner_enable) &&
           metadata::broker_value(layers, settings::log_cleaner_threads) > 0;
}

bool have_same_configs(const metadata::Image& before, const metadata::Image& after) {
    bool is_same = true;
    decltype(before.configs)::for_each_change(before.configs, after.configs, [&](const auto&...) {
        is_same = false;
    });
    return is_same;
}

}  // namespace

metadata::ConfigLayers LogCleaner::layers() const {
    return {*replicas_.image(), replicas_.options().file, replicas_.options().node};
}

const storage::CompactionPolicy& LogCleaner::policy_of(const std::string& topic) {
    if (image_ != replicas_.image()) policies_.clear();
    image_ = replicas_.image();
    const auto [at, is_new] = policies_.try_emplace(topic);
    if (!is_new) return at->second;
    const auto value = [&](const auto& setting) {
        return metadata::topic_value(layers(), topic, setting);
    };
    return at->second = {.lag_ms_min = value(settings::min_compaction_lag_ms),
                         .lag_ms_max = value(settings::max_compaction_lag_ms),
                         .delete_retention_ms = value(settings::delete_retention_ms),
                         .dirty_ratio_min =
                             storage::millionths_of(value(settings::min_cleanable_dirty_ratio))};
}

bool LogCleaner::can_become_due(const Replica& replica) {
    if (!replica.may_compact()) return false;
    return replica.log().has_sealed_segment() ||
           policy_of(replica.name().topic).lag_ms_max < INT64_MAX;
}

void LogCleaner::notice(const Replica& replica) {
    if (is_stopped_ || !(agenda_.contains(replica.id()) || can_become_due(replica))) return;
    agenda_.set_if_earlier(replica.id(), next_pass);
    if (!is_running_) arm();
}

// A pass ends when its settings change. A throttled pass can take hours, and would otherwise go on
// removing records after an operator has turned compaction off to keep them. The test
// `RemovesNoRecordAfterCompactionWasTurnedOff` checks it.
void LogCleaner::reconsider(const metadata::Image& before) {
    if (!is_running_ || is_stopped_ || have_same_configs(before, *replicas_.image())) return;
    if (timer_.is_armed() && backoff() != backoff_) arm();
    round_.clear();  // it was selected by the former settings; its logs are still on the agenda
    Replica* const replica = pass_ ? replicas_.find(pass_->partition) : nullptr;
    if (replica == nullptr) return;
    const bool is_valid = replica->may_compact() && is_cleaner_enabled(layers()) &&
                          policy_of(replica->name().topic) == pass_->request.policy &&
                          limits_of(layers(), runtime_.reactor_count) == pass_->request.limits;
    if (!is_valid) replica->cancel_compaction();
}

void LogCleaner::leave_stalled_disk() {
    Replica* const replica = visited_ && !is_stopped_ ? replicas_.find(*visited_) : nullptr;
    if (replica == nullptr || !replicas_.options().guard->condition_of(*replica).is_stalled) return;
    left_.insert(*std::exchange(visited_, std::nullopt));
    pass_.reset();
    replica->cancel_compaction();
    compact_next();
}

void LogCleaner::stop() {
    is_stopped_ = true;
    timer_.cancel();
    gate_.close();
}

Duration LogCleaner::backoff() const {
    const std::int64_t ms = metadata::broker_value(layers(), settings::log_cleaner_backoff_ms);
    return Duration::milliseconds(std::clamp<std::int64_t>(ms, 1, INT32_MAX));
}

void LogCleaner::arm() {
    is_running_ = true;
    backoff_ = backoff();
    const Duration period = forced_period(runtime_, runtime::RarePath::early_compaction, backoff_);
    timer_ = runtime_.executor.at(runtime_.clock.now() + period, gate_.wrap([this] {
        timer_.cancel();
        resting_.clear();
        if (!agenda_.has_due(hooks_.read_clock())) return arm();
        save_then_compact();
    }));
}

storage::OffsetCheckpoint LogCleaner::clean_ends() const {
    storage::OffsetCheckpoint offsets;
    replicas_.for_each([&](const Replica& replica) {
        if (replica.state() == nullptr) return;
        const Offset end = replica.log().clean_end();
        // A line with 0 replaces the one that was read at the start. If the old line outlived a
        // truncation to 0, the new records below it would count as compacted after a restart.
        if (end > Offset(0) || replica.had_clean_end()) offsets[replica.name()] = end;
    });
    return offsets;
}

void LogCleaner::save_then_compact() {
    storage::OffsetCheckpoint offsets = clean_ends();
    if (offsets == saved_) return compact_dirtiest();
    saved_ = std::move(offsets);
    hooks_.save(gate_.wrap([this] { compact_dirtiest(); }));
}

// A pass stops at the high watermark. If an uncommitted a=2 replaced the committed a=1, and the
// next leader truncated a=2, this replica would have no value for the key. The property
// `compaction-keeps-latest` checks it.
storage::CompactionRequest LogCleaner::request_for(const Replica& replica, WallTime now) {
    const State& state = *replica.state();
    storage::CompactionRequest request{now,
                                       state.high_watermark,
                                       policy_of(replica.name().topic),
                                       limits_};
    if (replicas_.options().rules.expiry == ExpiryRule::copies_again)
        request.copied_from = lowest_fetching_end(state, runtime_.clock.now());
    return request;
}

void LogCleaner::compact_dirtiest() {
    const bool is_enabled = is_cleaner_enabled(layers());
    const WallTime now = hooks_.read_clock();
    limits_ = limits_of(layers(), runtime_.reactor_count);
    std::multimap<std::uint32_t, PartitionId, std::greater<>> by_need;
    for (const PartitionId& id : take_all_due(agenda_, now)) {
        const Replica* const replica = replicas_.find(id);
        if (replica == nullptr || !can_become_due(*replica)) continue;
        const storage::CompactionRequest request = request_for(*replica, now);
        const auto need = replica->log().compaction_need(request);
        if (need || replica->is_flushing() || replica->state()->is_truncating ||
            replica->log().keeps_expired(request)) {
            agenda_.set_if_earlier(id, next_pass);
        } else {
            agenda_.set_if_earlier(id, due_time(*replica, now));
        }
        if (need && is_enabled && !resting_.contains(id)) by_need.emplace(*need, id);
    }
    is_running_ = !agenda_.empty();
    if (!is_running_) return;
    if (by_need.empty()) return arm();
    for (const auto& [need, id] : by_need) {
        if (round_.size() * round_share < by_need.size()) round_.push_back(id);
    }
    compact_next();
}

// Returns when the log becomes due, unless the replica changes before.
WallTime LogCleaner::due_time(const Replica& replica, WallTime now) {
    return first_due_time(now, [&](WallTime time) {
        return replica.log().compaction_need(request_for(replica, time)).has_value();
    });
}

void LogCleaner::compact_next() {
    while (!round_.empty()) {
        const PartitionId id = round_.front();
        round_.pop_front();
        Replica* const replica = replicas_.find(id);
        if (replica == nullptr || !replica->may_compact()) continue;
        if (left_.contains(id) ||
            replica->disk_refusal(DiskWriter::compaction, limits_.slice_bytes)) {
            resting_.insert(id);
            continue;
        }
        const Offset before = replica->log().clean_end();
        visited_ = id;
        pass_ = Pass{id, request_for(*replica, hooks_.read_clock())};
        pass_->request.free_bytes_min = replicas_.options().guard->compaction_floor(*replica);
        return replica->compact(
            pass_->request,
            gate_.wrap([this, id, before](const Expected<void, IoError>& outcome) {
                compacted(id, before, outcome);
            }));
    }
    save_then_compact();
}

// A full disk only delays compaction, unless it interrupts a swap.
void LogCleaner::compacted(const PartitionId& id,
                           Offset before,
                           const Expected<void, IoError>& outcome) {
    if (visited_ == id) pass_.reset();
    hooks_.compacted(id);
    Replica* const replica = replicas_.find(id);
    if (replica == nullptr || replica->log().clean_end() <= before) resting_.insert(id);
    if (replica != nullptr && replica->log().clean_end() > before) {
        trace::log(runtime_.trace,
                   trace::LogLevel::info,
                   "storage",
                   fmt::format("compacted {} up to offset {}",
                               storage::partition_directory_name(replica->name()),
                               replica->log().clean_end()));
    }
    if (replica != nullptr && !outcome) {
        if (replica->log().failure() || outcome.error().code == IoCode::damaged) {
            replica->fail(outcome.error());
        } else if (outcome.error().code != IoCode::full) {
            replica->fail_alone(outcome.error());
        } else {
            trace::log(runtime_.trace,
                       trace::LogLevel::warning,
                       "storage",
                       fmt::format("cannot compact {}: {}; retrying after log.cleaner.backoff.ms",
                                   storage::partition_directory_name(replica->name()),
                                   outcome.error().text()));
        }
    }
    if (replica == nullptr || !replica->may_compact() || !replica->settings().is_deleting)
        return end_visit(id);
    // Retention has skipped this log meanwhile, and the next pass may begin before its next check.
    replica->apply_retention(hooks_.read_clock(), gate_.wrap([this, id] { end_visit(id); }));
}

void LogCleaner::end_visit(const PartitionId& id) {
    if (left_.erase(id) > 0) {
        // The log was not due while its pass was running.
        if (const Replica* const replica = replicas_.find(id)) notice(*replica);
        return;
    }
    visited_.reset();
    compact_next();
}

}  // namespace glasslog::replication
