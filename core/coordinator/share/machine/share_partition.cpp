#include "core/coordinator/share/machine/share_partition.hpp"

#include "core/base/check.hpp"

#include <utility>

namespace glasslog::coordinator::share {
namespace {

using protocol::WireError;

bool is_acquired(const InFlight& record) {
    return record.delivery.state == RecordState::acquired;
}

std::int64_t record_count(const std::vector<Acquired>& acquired) {
    std::int64_t count = 0;
    for (const Acquired& one : acquired)
        count += one.range.count();
    return count;
}

void add_acquired(std::vector<Acquired>& all, const Acquired& next) {
    const bool continues = !all.empty() && all.back().range.last + 1 == next.range.first &&
                           all.back().delivery_count == next.delivery_count;
    if (continues) {
        all.back().range.last = next.range.last;
    } else {
        all.push_back(next);
    }
}

}  // namespace

SharePartition::SharePartition(const Progress& stored, const LockLimits& limits)
    : limits_(limits), state_{.start = stored.start, .end = stored.start} {
    CHECK(stored.start != no_offset);
    for (const auto& [last, piece] : stored.deliveries.pieces()) {
        if (state_.end < piece.range.first)
            state_.records.set({state_.end, piece.range.first - 1}, {});
        state_.records.set(piece.range, {piece.value});
        state_.end = last + 1;
        changes_.push_back({piece.range, {piece.value}});
        // Why a record was given up is not stored. Below the delivery limit, it was rejected.
        const auto [state, count] = piece.value;
        if (state == RecordState::archiving)
            letters_.set(piece.range, {count, count < limits.delivery_count_max});
    }
    advance_start();
}

std::vector<Acquired> SharePartition::acquire(const Offer& offer, Instant now) {
    std::vector<Acquired> acquired;
    // Offsets without a visible record are archived, because no member would ever acknowledge them,
    // and the start could not pass them. The test `PassesOverMarkersAbortedRecordsAndHugeGaps`
    // checks it.
    Offset next = offer.from;
    for (const auto& [range, is_hidden] : offer.batches) {
        if (next < range.first)
            archive_available({next, range.first - 1});  // removed by compaction
        next = std::max(next, range.last + 1);
        if (is_hidden) {
            archive_available(range);
        } else if (!acquire_batch(offer, range, now, acquired)) {
            break;
        }
    }
    return acquired;
}

// Returns false if the session gets no further records.
bool SharePartition::acquire_batch(const Offer& offer,
                                   const OffsetRange& batch,
                                   Instant now,
                                   std::vector<Acquired>& acquired) {
    for (const auto& [range, record] : available_in(batch)) {
        const auto suspects = suspect_count_max(record.delivery, batch);
        if (suspects && !acquired.empty()) return false;
        std::int64_t count = std::min(range.count(), suspects.value_or(INT64_MAX));
        if (offer.is_strict)
            count = std::min(count, offer.record_count_max - record_count(acquired));
        // The limit bounds the states that are kept and stored while one record holds the start
        // back. A record below the end has its state already, so it is exempt, even if the limit
        // has been lowered. The test `OneUnfinishedRecordStopsNewOnesAtTheLimitOfLocks` checks the
        // limit.
        if (range.first >= state_.end)
            count = std::min(count, limits_.lock_count_max - (range.first - state_.start));
        if (count <= 0) return false;
        const OffsetRange taken{range.first, range.first + (count - 1)};
        const auto deliveries =
            static_cast<std::int16_t>(std::min(record.delivery.count + 1, INT16_MAX));
        change(taken,
               {{RecordState::acquired, deliveries}, offer.session, now + limits_.lock_duration});
        add_acquired(acquired, {taken, deliveries});
        if (suspects || taken != range) return false;
    }
    return record_count(acquired) < offer.record_count_max;
}

// Returns the available records of the range, which include all from the end on. A batch that was
// read for one record can also contain records that others hold or have finished. Acquiring the
// whole batch would have their work done twice. change() asserts it.
std::vector<SharePartition::Change> SharePartition::available_in(OffsetRange range) const {
    std::vector<Change> found = state_.records.within(range);
    std::erase_if(found, [](const Change& piece) {
        return piece.value.delivery.state != RecordState::available;
    });
    if (range.last >= state_.end)
        found.push_back({{std::max(range.first, state_.end), range.last}, {}});
    return found;
}

// Records that have failed often are delivered in ever smaller parts, and the last time alone, so
// that a poison record does not get its whole batch archived. Returns nullopt for other records.
std::optional<std::int64_t> SharePartition::suspect_count_max(const Delivery& delivery,
                                                              const OffsetRange& batch) const {
    const std::int64_t limit = limits_.delivery_count_max;
    const std::int64_t halvings = delivery.count - (limit + 1) / 2 + 1;
    if (limit <= 2 || halvings <= 0) return std::nullopt;
    if (delivery.count + 1 >= limit) return 1;
    return std::max<std::int64_t>(batch.count() >> std::min<std::int64_t>(halvings, 32), 1);
}

WireError SharePartition::acknowledge(SessionId session,
                                      std::span<const Acknowledgement> acknowledgements,
                                      Instant now) {
    // Suppose that A's lock on a record expires, and B acquires it. If A's late release counted, C
    // could acquire the record while B is still working on it. The property `one-lock-holder`
    // checks it. Everything is checked before anything changes, because the response has only one
    // error for the whole partition. `foreign_ack` is the planted mistake of not comparing the
    // owner.
    const auto is_own = [&](const Change& piece) {
        return is_acquired(piece.value) &&
               (piece.value.owner == session || limits_.mistake == ShareMistake::foreign_ack);
    };
    for (const auto& [range, type] : acknowledgements) {
        // Records from the end on have no state, so the next test would not see them, and the
        // member would get a confirmation for records that were never delivered. The test
        // `RejectsAllAcknowledgementsIfOneRecordIsOfAnotherSession` checks it.
        if (range.last >= state_.end) return WireError::invalid_request;
        // Records below the start pass, because they are finished and their holder is forgotten.
        // Success for them means that they are not delivered again, not that this member decided.
        if (!std::ranges::all_of(state_.records.within(range), is_own))
            return WireError::invalid_record_state;
    }
    for (const auto& [range, type] : acknowledgements) {
        for (const Change& piece : state_.records.within(range)) {
            const std::int16_t count = piece.value.delivery.count;
            if (type == AcknowledgeType::renew) {
                change(piece.range, {piece.value.delivery, session, now + limits_.lock_duration});
            } else if (type == AcknowledgeType::release) {
                release(piece);
            } else if (type == AcknowledgeType::reject) {
                give_up(piece, true);
            } else {
                const bool accepts = type == AcknowledgeType::accept;
                change(piece.range,
                       {{accepts ? RecordState::acknowledged : RecordState::archived, count}});
            }
        }
    }
    return WireError::none;
}

void SharePartition::end_session(SessionId session) {
    for (const Change& piece : state_.records.within(all_offsets)) {
        if (is_acquired(piece.value) && piece.value.owner == session) release(piece);
    }
}

// Without a timeout, a member that hangs would keep its records, and hold the start back, forever.
// It may still be working on them, so delivery is at least once; acknowledge() refuses its late
// answer. The property `queue-drains` checks it.
void SharePartition::expire_locks(Instant now) {
    for (const Change& piece : state_.records.within(all_offsets)) {
        if (is_acquired(piece.value) && piece.value.lock_end <= now) release(piece);
    }
}

// Retention has deleted these records, so nobody can acquire them, and they would hold the start
// back forever. Acquired ones stay with their members. The test `KeepsLocksBelowTheStartOfTheLog`
// checks it.
void SharePartition::follow_log_start(Offset log_start) {
    if (state_.start < log_start) archive_available({state_.start, log_start - 1});
}

void SharePartition::archive_available(const OffsetRange& range) {
    for (const Change& piece : available_in(range))
        change(piece.range, {{RecordState::archived, piece.value.delivery.count}});
}

// Without the limit, a record that crashes every worker would circulate forever, and the start
// would never pass it. The property `delivery-limit` checks it.
void SharePartition::release(const Change& locked) {
    const std::int16_t count = locked.value.delivery.count;
    // `no_delivery_limit` is that planted mistake.
    const bool is_spent =
        count >= limits_.delivery_count_max && limits_.mistake != ShareMistake::no_delivery_limit;
    is_spent ? give_up(locked, false) : change(locked.range, {{RecordState::available, count}});
}

void SharePartition::give_up(const Change& locked, bool is_rejected) {
    const std::int16_t count = locked.value.delivery.count;
    if (!limits_.has_dead_letters) return change(locked.range, {{RecordState::archived, count}});
    // The letter waits for the next write, which stores `archiving`; due_letters() says why.
    // `letter_early` is the planted mistake of not waiting.
    const bool is_early = limits_.mistake == ShareMistake::letter_early;
    letters_.set(locked.range, {count, is_rejected, is_early ? 0 : write_count_ + 1});
    change(locked.range, {{RecordState::archiving, count}});
}

// Suppose that a letter were written before `archiving` is stored, and the leader then crashed. The
// next leader would deliver the record again, and a member might accept it, although a letter says
// that it has failed. The property `dead-letters-exact` checks it.
std::vector<DeadLetters> SharePartition::due_letters() const {
    std::vector<DeadLetters> due;
    for (const auto& [last, piece] : letters_.pieces()) {
        if (piece.value.write <= confirmed_count_)
            due.push_back({piece.range, piece.value.delivery_count, piece.value.is_rejected});
    }
    return due;
}

// A record is archived only when its letter is written. In the other order, a crash in between
// would drop it without a letter; in this one, the next leader at worst writes the letter twice.
// The property `dead-letters-exact` checks it.
void SharePartition::finish_letters(const OffsetRange& range) {
    for (const auto& [part, letter] : letters_.within(range))
        change(part, {{RecordState::archived, letter.delivery_count}});
    letters_.erase(range);
}

void SharePartition::change(const OffsetRange& range, const InFlight& to) {
    CHECK(range.first >= state_.start || limits_.mistake == ShareMistake::start_over_locks);
    // Only an available record is delivered again. A renewal keeps its count.
    if (is_acquired(to) && limits_.mistake != ShareMistake::start_over_locks) {
        for (const auto& [part, was] : state_.records.within(range))
            CHECK(was.delivery.state == RecordState::available ||
                  was.delivery.count >= to.delivery.count);
    }
    if (state_.end < range.first) state_.records.set({state_.end, range.first - 1}, {});
    state_.records.set(range, to);
    state_.end = std::max(state_.end, range.last + 1);
    changes_.push_back({range, to});
    if (is_acquired(to)) return;  // locks are not stored
    unwritten_.merge(range, to.delivery);
    // This planted mistake finishes all earlier records, too; advance_start() shows the loss.
    if (limits_.mistake == ShareMistake::start_over_locks && to.delivery.is_finished())
        state_.records.set({state_.start, range.last}, to);
    advance_start();
}

// The start stops at the first unfinished record. If 12 is acquired and 13 is accepted, a start of
// 14 would drop record 12: when its member dies, nobody would get it again. The property
// `no-record-passed` checks it.
void SharePartition::advance_start() {
    const auto& pieces = state_.records.pieces();
    while (!pieces.empty() && pieces.begin()->second.value.delivery.is_finished()) {
        state_.start = pieces.begin()->first + 1;
        state_.records.erase_below(state_.start);
        is_start_unwritten_ = true;
    }
}

std::optional<Progress> SharePartition::take_unwritten() {
    if (!has_unwritten()) return std::nullopt;
    ++write_count_;
    is_start_unwritten_ = false;
    unwritten_.raise_start(state_.start);
    return std::exchange(unwritten_, {});
}

std::optional<Offset> SharePartition::next_offset() const {
    for (const auto& [last, piece] : state_.records.pieces()) {
        if (piece.value.delivery.state == RecordState::available) return piece.range.first;
    }
    if (state_.end - state_.start >= limits_.lock_count_max) return std::nullopt;
    return state_.end;
}

Instant SharePartition::wake_at() const {
    Instant earliest = Instant::never();
    for (const auto& [last, piece] : state_.records.pieces()) {
        if (is_acquired(piece.value)) earliest = std::min(earliest, piece.value.lock_end);
    }
    return earliest;
}

std::int32_t SharePartition::finished_count() const {
    std::int64_t count = 0;
    for (const auto& [last, piece] : state_.records.pieces()) {
        if (piece.value.delivery.is_finished()) count += piece.range.count();
    }
    return static_cast<std::int32_t>(std::min<std::int64_t>(count, INT32_MAX));
}

std::optional<std::string_view> check_invariants(const SharePartition::State& state) {
    Offset next = state.start;
    for (const auto& [last, piece] : state.records.pieces()) {
        if (piece.range.first != next) return "records-consecutive";
        if (next == state.start && piece.value.delivery.is_finished()) return "start-advances";
        next = last + 1;
    }
    if (next != state.end) return "records-consecutive";
    return std::nullopt;
}

std::optional<std::string_view> check_step(const SharePartition::State& before,
                                           const SharePartition::State& after) {
    if (after.start < before.start || after.end < before.end) return "offsets-monotonic";
    for (const auto& [last, was] : before.records.pieces()) {
        for (const auto& [range, is] : after.records.within(was.range)) {
            if (was.value.delivery.is_finished() && is != was.value) return "finished-stays";
            if (was.value.delivery.state == RecordState::archiving &&
                is.delivery.state < RecordState::archiving)
                return "archiving-ends-archived";
            if (is.delivery.count < was.value.delivery.count) return "count-monotonic";
        }
    }
    return std::nullopt;
}

}  // namespace glasslog::coordinator::share
