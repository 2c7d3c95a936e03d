// This file decides which batch may begin a transaction, and computes the last stable offset.
// Sources: KIP-98, KIP-890; docs/explanation/transactions.md.

#include "core/replication/partition/stepper.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::replication {

namespace {

// While followers are behind, further markers are merged, so that the memory does not grow.
constexpr std::size_t marker_count_max = 4'096;

bool is_open(const log::ProducerState::Producer* producer, ProducerEpoch epoch) {
    return producer != nullptr && producer->transaction_start != no_offset &&
           producer->epoch == epoch;
}

// The first batch of a producer can wait for its verification, or be retried, while the second is
// on its way. The producer state accepts any sequence from an unknown producer, so it would store
// the second batch and then refuse the first for ever. The verification remembers the lowest
// sequence that was seen, and no higher one may go first. The property `sequence-contiguous` checks
// it.
bool overtakes(const State& state, const log::BatchFacts& facts) {
    const auto found = state.verifications.find(facts.producer_id);
    if (found == state.verifications.end()) return false;
    // With a new epoch for each transaction, the first batch has sequence 0 even if it was not
    // seen.
    const bool is_first = found->second.bumps_epoch && !state.producers.find(facts.producer_id);
    return facts.base_sequence > (is_first ? Sequence(0) : found->second.lowest_sequence);
}

}  // namespace

// A transaction counts as ended only when its marker is committed. Suppose that it begins at 5, and
// the leader crashes with the only copy of its marker. On the successor it is open again, and the
// last stable offset is 5. If it had counted as ended, consumers would have read beyond 5, and
// would see the end of the log move back. The result is at least the log start, because retention
// can delete the start of an open transaction. The property `last-stable-offset-exact` checks it.
Offset State::last_stable_offset() const {
    const auto is_pending = [&](const UncommittedMarker& one) {
        return one.marker >= high_watermark;
    };
    const auto pending = std::ranges::find_if(markers, is_pending);
    const Offset unstable = pending != markers.end()
                                ? pending->unstable_from
                                : producers.first_open_transaction().value_or(high_watermark);
    return std::min(std::max(unstable, log_start), high_watermark);
}

// The guard prevents hanging transactions (KIP-890). Suppose that the coordinator confirms a
// producer's transaction, then aborts it, and the marker arrives before the verified batch. That
// batch would open a transaction that no coordinator knows, and block read_committed consumers for
// ever. The marker removes the guard (note_transaction), so the batch is refused. The property
// `added-before-data` checks it.
WireError guard_error(const State& state, const log::BatchFacts& facts, Guard guard) {
    if (is_open(state.producers.find(facts.producer_id), facts.producer_epoch))
        return WireError::none;
    const auto found = state.verifications.find(facts.producer_id);
    // The guard must be the one that was issued before the coordinator was asked: after a marker, a
    // later verification creates another, which says nothing about this batch. The coordinator has
    // also confirmed only this producer epoch. The property `added-before-data` checks it.
    const bool is_valid = found != state.verifications.end() && found->second.guard == guard &&
                          found->second.epoch == facts.producer_epoch;
    return is_valid ? WireError::none : WireError::invalid_txn_state;
}

void Stepper::on(const Verify& event) {
    const auto reply = [&](VerifyReply result) { effects_.reply.push_back({event.token, result}); };
    if (const WireError error = read_error(no_leader_epoch); error != WireError::none)
        return reply({.error = error});
    const auto* const producer = state_.producers.find(event.producer_id);
    // A fenced producer must not replace the verification of its successor. The successor's guard
    // would become invalid, and its first batch would be refused.
    if (producer != nullptr && event.producer_epoch < producer->epoch)
        return reply({.error = WireError::invalid_producer_epoch});
    if (is_open(producer, event.producer_epoch)) return reply({});
    auto& all = state_.verifications;
    // The producer whose entry is removed has to abort its transaction.
    if (all.size() >= state_.config.parked_max && !all.contains(event.producer_id))
        all.erase(all.begin());
    Verification& entry = all[event.producer_id];
    if (entry.guard == Guard(0) || entry.epoch != event.producer_epoch)
        entry = {event.guard, event.producer_epoch, event.base_sequence, event.bumps_epoch, now_};
    entry.lowest_sequence = std::min(entry.lowest_sequence, event.base_sequence);
    entry.seen_at = now_;
    reply({.guard = entry.guard});
}

log::Verdict Stepper::judge(const Produce& event, const log::BatchFacts& facts) const {
    const log::Verdict verdict = state_.producers.check(facts, event.writer);
    // Only a client's new batch can open a transaction that its coordinator does not know. A
    // duplicate appends nothing, and must get its original answer even after the marker.
    const bool is_guarded = event.writer == log::Writer::client && facts.is_transactional;
    if (!is_guarded || !std::holds_alternative<log::AppendIt>(verdict)) return verdict;
    if (const WireError error = guard_error(state_, facts, event.guard); error != WireError::none)
        return error;
    const bool begins = !is_open(state_.producers.find(facts.producer_id), facts.producer_epoch);
    if (begins && overtakes(state_, facts)) return WireError::out_of_order_sequence_number;
    return verdict;
}

// Must be called before the producer state gets the batch, while its transaction is still open.
void Stepper::note_transaction(const log::BatchFacts& facts) {
    if (const auto found = state_.verifications.find(facts.producer_id);
        found != state_.verifications.end()) {
        // A marker ends the verification, so that a late batch cannot reopen the transaction
        // (guard_error), and after a data batch the open transaction takes its place. There is one
        // exception. If each transaction has a new epoch, a marker already carries the epoch of the
        // next one. A verification with that epoch therefore belongs to the next transaction, whose
        // first batch would be refused without it. That transaction's own marker has a higher
        // epoch, and removes it.
        const Verification& entry = found->second;
        const bool is_next =
            facts.is_control && entry.bumps_epoch && entry.epoch == facts.producer_epoch;
        if (!is_next) state_.verifications.erase(found);
    }
    const std::optional<Offset> first = state_.producers.first_open_transaction();
    if (!facts.marker || !first) return;
    auto& markers = state_.markers;
    const bool merges = !markers.empty() && (markers.back().unstable_from == *first ||
                                             markers.size() >= marker_count_max);
    if (!merges) return markers.push_back({facts.last_offset, *first});
    markers.back().marker = facts.last_offset;
}

// Runs after every step. The bytes for waiting requests are an estimate while transactions overlap.
void Stepper::follow_stable_end() {
    while (!state_.markers.empty() && state_.markers.front().marker < state_.high_watermark)
        state_.markers.pop_front();
    const Offset end = state_.last_stable_offset();
    const Offset before = std::exchange(state_.stable_end, end);
    const bool was_held = std::exchange(state_.is_held, end < state_.high_watermark);
    effects_.is_stable_end_changed = was_held != state_.is_held || (was_held && end != before);
    if (end <= before) return;
    const std::uint64_t bytes = std::exchange(state_.unstable_bytes, 0);
    notify_watchers(IsolationLevel::read_committed, std::max<std::uint64_t>(bytes, 1));
}

}  // namespace glasslog::replication
