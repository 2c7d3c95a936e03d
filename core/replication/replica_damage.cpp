// How a Replica keeps its machine in step with a log that is damaged, repaired or given up.

#include "core/replication/replica.hpp"
#include "core/trace/event.hpp"
#include "core/trace/kinds/partition.hpp"
#include "core/trace/kinds/transaction.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::replication {

void Replica::log_damaged() {
    if (log_.is_incomplete() && !is_incomplete_) reload();
    listener_.on_damage(*this);
}

// The machine is made again, as at a start, because the log has other records than it knows. A
// leader does not take up its epoch again, since it may have lost records that followers have.
void Replica::reload() {
    if (is_leader()) lost_epoch_ = leader_epoch();
    if (const auto* const lead = std::get_if<Lead>(&role_);
        lead != nullptr && lead->epoch == lost_epoch_)
        role_ = {};
    setup_.high_watermark = is_incomplete_ ? known_high_watermark() : state()->high_watermark;
    run({Resign{}});
    for (runtime::Timer& timer : timers_)
        timer.cancel();
    machine_gate_.close();
    const Offset former = state()->high_watermark;
    due_role_ = {};
    load_machine();
    // No event of the machine reports the offsets with which it begins.
    const auto& [topic, index] = setup_.name;
    if (state()->high_watermark > former)
        trace::emit(runtime_.trace,
                    trace::kinds::HighWatermarkMoved{topic, index, state()->high_watermark});
    trace::emit(
        runtime_.trace,
        trace::kinds::LastStableOffsetMoved{topic, index, state()->stable_end, state()->is_held});
    due_role_ = role_;
    if (may_change_role()) take_due_role();
    listener_.on_following(*this);
}

void Replica::set_damage_state(DamageState state) {
    const bool was_withdrawn = std::exchange(damage_state_, state).is_withdrawn;
    if (was_withdrawn == state.is_withdrawn) return;
    listener_.on_withdrawn(*this, state.is_withdrawn);
    listener_.on_following(*this);
}

void Replica::repair(storage::BatchSource source, runtime::IoDone<void> done) {
    auto repaired = [this, done = std::move(done)](Expected<void, IoError> outcome) mutable {
        const bool has_grown = !log_.is_incomplete() || log_.log_end() != state()->log_end;
        if (is_incomplete_ && has_grown && !is_closing_ && !has_failed_) reload();
        if (!is_closing_ && !has_failed_) report_local_start();
        done(std::move(outcome));
    };
    log_.repair(std::move(source), gate_.wrap(std::move(repaired)));
}

// The machine resigns first, so that it neither fetches nor serves while the log shrinks.
void Replica::abandon_damage(UniqueFunction<void()> done) {
    is_incomplete_ = true;
    run({Resign{}});
    setup_.how.log_start = std::max(log_.log_start(), state()->log_start);
    setup_.how.clean_end = std::max(setup_.how.clean_end, log_.clean_end());
    auto abandoned = [this,
                      done = std::move(done)](const Expected<void, IoError>& outcome) mutable {
        if (!outcome) fail(outcome.error());
        if (outcome && !is_closing_) reload();
        done();
    };
    log_.abandon_damage(gate_.wrap(std::move(abandoned)));
}

void Replica::scrub(Offset from, std::size_t max_bytes, runtime::IoDone<storage::Scrubbed> done) {
    if (!partition_ || is_closing_)
        return done(Unexpected{IoError{.code = IoCode::closed, .subject = log_.directory()}});
    const std::uint64_t ticket = ++last_token_;
    scrubs_.emplace(ticket, std::move(done));
    auto scrubbed = [this, ticket](Expected<storage::Scrubbed, IoError> result) {
        if (!result) note_read_error(result.error());
        auto waiting = scrubs_.extract(ticket);
        if (!waiting.empty()) waiting.mapped()(std::move(result));
    };
    log_.scrub(from, max_bytes, gate_.wrap(std::move(scrubbed)));
}

// Reads the records that a follower is about to give up. Damage that this finds is repaired as
// usual, also from that follower. After a read error, its next Fetch resumes the scrub.
void Replica::scrub_compacted() {
    constexpr Duration result_lifetime = Duration::seconds(30);
    if (log_.damage() || std::exchange(is_scrubbing_compacted_, true)) return;
    auto scrubbed = [this, result_lifetime](const Expected<storage::Scrubbed, IoError>& step) {
        is_scrubbing_compacted_ = false;
        if (!step || log_.damage()) return;
        const bool has_more = step->next != no_offset && step->next < log_.expiry().end;
        scrubbed_end_ = has_more ? step->next : Offset(0);
        if (has_more) return scrub_compacted();
        intact_until_ = runtime_.clock.now() + result_lifetime;
    };
    scrub(std::min(scrubbed_end_, log_.log_end()), storage::chunk_bytes_max, std::move(scrubbed));
}

}  // namespace glasslog::replication
