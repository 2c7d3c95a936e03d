#include "core/replication/partition/partition.hpp"

#include "core/base/check.hpp"
#include "core/replication/partition/stepper.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::replication {

namespace {

// This limit applies only with the planted mistake that appends duplicates.
constexpr std::size_t forgetful_producers_max = 20'000;

// This is twice the time for which Kafka's clients wait for a response by default.
constexpr Duration verification_lifetime_min = Duration::seconds(60);

// Returns `producers` unchanged, unless the mistake that appends duplicates is planted.
log::ProducerState with_rules(log::ProducerState producers, const Rules& rules) {
    if (rules.duplicates == log::DuplicateRule::answer_again) return producers;
    log::ProducerState forgetful(forgetful_producers_max, rules.duplicates);
    for (const auto& [id, producer] : producers.producers())
        forgetful.insert(id, producer);
    return forgetful;
}

}  // namespace

Partition::Partition(OpenedLog log, PartitionConfig config, Rules rules) : rules_(rules) {
    CHECK(log.log_start <= log.log_end, "{} {}", log.log_start, log.log_end);
    CHECK(log.synced_end <= log.log_end, "{} {}", log.synced_end, log.log_end);
    state_.config = config;
    state_.log_start = log.log_start;
    // The checkpoint is a file of its own. After a power loss it can say 10 while the log ends at
    // 7, and consumers would be offered records that are gone. `check_invariants` asserts the
    // order.
    state_.high_watermark = std::clamp(log.high_watermark, log.log_start, log.log_end);
    // An opened log is durable to its end, so all of its records count at once.
    state_.written_end = log.log_end;
    state_.synced_end = log.synced_end;
    state_.local_end = log.log_end;
    state_.log_end = log.log_end;
    state_.unsynced_records = log.log_end - log.synced_end;
    state_.epochs = std::move(log.epochs);
    state_.producers = with_rules(std::move(log.producers), rules);
    state_.stable_end = state_.high_watermark;
}

Effects Partition::step(Instant now, const Event& event) {
    return Stepper(state_, rules_, now).take(event);
}

Effects Stepper::take(const Event& event) {
    std::visit([this](const auto& one) { on(one); }, event);
    follow_stable_end();
    return std::move(effects_);
}

void Stepper::on(const Configure& event) {
    state_.config = event.config;
    if (state_.role == Role::leader) advance_high_watermark();  // min.insync.replicas may be lower
    if (!is_flush_due()) {
        arm_flush();
        return;
    }
    request_sync();
}

void Stepper::on(const TimerFired& event) {
    switch (event.timer) {
        case Timer::timeout:
            return expire_requests();
        case Timer::flush:
            return flush_timer_fired();
        case Timer::isr:
            return shrink_isr();
    }
}

// A timer that fires earlier is enough: its step arms the next one.
void Stepper::arm(Timer timer, Instant& armed, Instant when) {
    if (when == Instant::never() || armed <= when) return;
    armed = when;
    effects_.wake_at.push_back({timer, when});
}

// ----------------------------------------------------------------------------------------- the log

// The failure is final. After a failed sync, Linux can drop the unwritten pages and report success
// for the next sync, so a retry would acknowledge records that are not on the disk. `check_step`
// asserts it.
void Stepper::on(const LogFailed&) {
    state_.is_failed = true;
    state_.is_syncing = false;
    reject_produces(WireError::kafka_storage_error);
    wake_watchers();
}

void Stepper::on(const Truncated& event) {
    CHECK(state_.role != Role::leader, "a leader never truncates its log");
    CHECK(state_.produces.empty(), "only a leader has produces to answer");
    const bool is_emptied = event.log_start == event.log_end;  // it can begin anywhere
    CHECK(event.log_end <= state_.log_end || is_emptied || event.is_from_store,
          "truncated from {} to {}",
          state_.log_end,
          event.log_end);
    CHECK(event.log_start <= event.log_end, "{} {}", event.log_start, event.log_end);
    const Offset end = event.log_end;
    state_.is_truncating = false;
    state_.unwritten.clear();
    state_.unwritten_bytes = 0;
    while (!state_.uncommitted.empty() && state_.uncommitted.back().end > end)
        state_.uncommitted.pop_back();
    // The high watermark falls only if committed records were removed, as after an unclean
    // election. If it stayed at 10 over a log that is cut to 7, the next three records would count
    // as committed as soon as they arrived. `check_invariants` asserts the order.
    state_.log_start = event.log_start;
    state_.high_watermark =
        event.is_from_store ? end : std::clamp(state_.high_watermark, event.log_start, end);
    state_.local_start = state_.copied_end = Offset(0);
    // An emptied log can begin above the batches that were uncommitted.
    while (!state_.uncommitted.empty() && state_.uncommitted.front().end <= state_.high_watermark)
        state_.uncommitted.pop_front();
    // The log rewrote its tail durably.
    state_.written_end = end;
    state_.synced_end = end;
    state_.local_end = end;
    state_.log_end = end;
    state_.unsynced_records = 0;
    state_.oldest_unsynced = Instant::never();

    // Nothing may describe the removed batches. If this replica led later and still knew such a
    // batch, it would take the producer's retry for a duplicate, and acknowledge a record that is
    // gone. The property `producer-state-kept` checks it.
    state_.epochs = event.epochs;
    state_.producers = with_rules(event.producers, rules_);
    state_.verifications.clear();
    std::erase_if(state_.markers, [&](const UncommittedMarker& one) { return one.marker >= end; });
    drop_uncompared_transactions();
}

void Stepper::on(const LogStartMoved& event) {
    if (event.to > state_.log_start) move_log_start(event.to);
}

void Stepper::on(const Tiered& event) {
    state_.local_start = event.local_start;
    state_.copied_end = event.copied_end;
}

void Stepper::move_log_start(Offset to) {
    CHECK(to <= state_.high_watermark, "deletes below {}, committed {}", to, state_.high_watermark);
    state_.log_start = to;
    state_.epochs.truncate_from_start(to);
}

void Stepper::on(const ExpireProducers& event) {
    state_.producers.expire(event.now, event.after);
    // Suppose that producer.id.expiration.ms is shorter than the wait for the coordinator. Each
    // guard would then be gone when its confirmation arrives, and no transaction could ever begin.
    const Duration lifetime = std::max(event.after, verification_lifetime_min);
    std::erase_if(state_.verifications,
                  [&](const auto& entry) { return now_ - entry.second.seen_at >= lifetime; });
}

}  // namespace glasslog::replication
