#include "core/storage/compaction/batch_filter.hpp"

#include "core/base/check.hpp"
#include "core/storage/compaction/rewritten_batch.hpp"
#include "core/storage/segment/batch_scan.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::storage {

using protocol::BatchView;
using protocol::RecordView;

BatchFilter::BatchFilter(const CompactionPlan& plan)
    : plan_(plan), map_(plan.request.limits, plan.secret), end_(plan.dirty.end) {}

void BatchFilter::set_survey(TransactionSurvey survey) {
    end_ = std::min(end_, survey.decided_end());
    survey_ = std::move(survey);
}

bool BatchFilter::is_aborted(const log::BatchFacts& facts) const {
    // This planted mistake treats aborted records as committed.
    if (plan_.rule == CompactionRule::aborted_records_count) return false;
    return survey_ && survey_->is_aborted(facts);
}

Expected<void, std::string> BatchFilter::decode(const BatchView& batch) {
    records_.clear();
    if (batch.record_count() == 0) return {};
    auto section = protocol::RecordSection::open(batch, record_bytes_max);
    if (!section) return Unexpected{std::string("the records cannot be decompressed")};
    section_ = std::move(*section);
    decoded_bytes_ += section_->bytes().size();
    protocol::RecordIterator records = section_->records();
    std::int32_t previous = -1;
    while (records.next()) {
        const std::int32_t delta = records.record().offset_delta;
        if (delta <= std::exchange(previous, delta) || delta > batch.last_offset_delta())
            return Unexpected{std::string("the offsets of the records are not in order")};
        records_.push_back(records.record());
    }
    if (records.error()) return Unexpected{records.error()->text()};
    return {};
}

Expected<bool, std::string> BatchFilter::map(const log::BatchFacts& facts, ByteView bytes) {
    if (facts.base_offset >= end_) return false;
    CHECK(survey_ || !facts.is_transactional, "the outcome of the transaction is unknown");
    // A marker of an epoch without batches makes the earlier batches obsolete, as a batch does.
    if (const auto last = plan_.producers.find(facts.producer_id); last != plan_.producers.end()) {
        const bool is_fence =
            last->second.last_offset == no_offset && facts.producer_epoch == last->second.epoch;
        if (!facts.is_control || is_fence) last_mapped_[facts.producer_id] = facts.last_offset;
    }
    // If an aborted a=2 replaced the committed a=1, read_committed consumers would get neither. The
    // property `compaction-keeps-latest` checks it.
    if (facts.is_control || is_aborted(facts)) return true;
    TRY(decode(*BatchView::read(bytes)));
    for (const RecordView& record : records_) {
        const Offset offset = facts.base_offset + record.offset_delta;
        if (offset < plan_.dirty.start || !record.key || map_.put(*record.key, offset)) continue;
        // The map is full, and this record stays dirty. If it counted as clean, no pass would ever
        // map it, and the older values of its key could outlive a tombstone here. The property
        // `compaction-keeps-latest` checks it.
        end_ = offset;
        return false;
    }
    return true;
}

WallTime BatchFilter::new_horizon() const {
    const std::int64_t now = std::max<std::int64_t>(plan_.request.now.milliseconds(), 0);
    const std::int64_t delay = std::min(plan_.request.policy.delete_retention_ms, INT64_MAX - now);
    return WallTime::from_milliseconds(now + delay);
}

bool BatchFilter::has_passed(std::optional<WallTime> horizon) const {
    return horizon && *horizon <= plan_.request.now && !plan_.keeps_expired;
}

// Removes records from records_, and returns the delete horizon that the batch has afterwards.
std::optional<WallTime> BatchFilter::select_records(const log::BatchFacts& facts,
                                                    std::optional<WallTime> horizon) {
    const bool drops_all = is_aborted(facts);

    // A tombstone stays until its horizon. A consumer that has read a=1 must still find the
    // tombstone when it gets there, or it keeps the key for ever. The time counts from the first
    // pass, which has removed the older values, and not from the timestamp of the tombstone
    // (KIP-534). The planted mistake tombstone_dropped_early does not wait. The property
    // `compaction-keeps-latest` checks it.
    const bool drops_tombstones =
        has_passed(horizon) || plan_.rule == CompactionRule::tombstone_dropped_early;
    std::erase_if(records_, [&](const RecordView& record) {
        const Offset offset = facts.base_offset + record.offset_delta;
        // From end_ on, keys are not mapped and transactions may be undecided. Below it, a record
        // goes if it was aborted, has no key, is an expired tombstone, or has a successor.
        // `CompactionJob::copy` asserts the limit.
        if (offset >= end_) return false;
        const bool is_obsolete = drops_all || !record.key || map_.find(*record.key) > offset;
        const bool is_expired = !is_obsolete && drops_tombstones && !record.value;
        if (is_expired) expired_end_ = offset + 1;
        if (is_obsolete || is_expired) removed_.push_back(offset);
        return is_obsolete || is_expired;
    });
    const auto is_tombstone = [](const RecordView& record) { return !record.value; };
    // A batch that reaches end_ gets no horizon yet. The older values of a tombstone in its
    // unmapped part are still in the log, and would count again if it expired first.
    if (facts.last_offset >= end_ || std::ranges::none_of(records_, is_tombstone)) return horizon;
    if (!horizon && facts.last_offset < plan_.dirty.start) {
        // The checkpoint was too high, so older values of the key may exist. Without the tombstone
        // they would count again: the next pass removes them first.
        if (facts.last_offset >= plan_.log_start)
            unmapped_tombstone_ = std::min(unmapped_tombstone_, facts.base_offset);
        return std::nullopt;
    }
    if (!horizon) horizon = new_horizon();
    latest_horizon_ = std::max(latest_horizon_, horizon);
    return horizon;
}

// Removes the marker from records_ if it may go, and returns its delete horizon. That begins only
// when no batch of its transaction is left: to a replica that copies the log, records without their
// marker would be a transaction that never ends. The planted mistake marker_dropped_early overlooks
// these batches. `follow_transaction` asserts it.
std::optional<WallTime> BatchFilter::select_marker(const log::BatchFacts& facts,
                                                   std::optional<WallTime> horizon) {
    const auto transaction = transactions_.find(facts.producer_id);
    const bool had_batch =
        transaction != transactions_.end() && plan_.rule != CompactionRule::marker_dropped_early;
    if (had_batch && transaction->second.has_kept_batch) return horizon;
    if (is_last_of_producer(facts)) return horizon;  // it has the epoch that fences older ones
    // The marker goes only if all of these hold:
    // - Its horizon has passed, so readers of its records have had time to reach it.
    // - This pass met no batch of its transaction. A horizon can come with the marker from the
    //   leader, while this replica has served the batches until this pass. An abort also stays
    //   listed then, and without its marker consumers would skip the producer's later batches.
    // - It lies below replay_start. Suppose that a transaction is open in the snapshot at 20, and
    //   its marker at 25 is removed: recovery from 20 would leave it open for ever. A marker below
    //   20 is not needed, because that snapshot already shows its effect. For an older snapshot,
    //   see RecoveryJob::may_lack_markers. The tests `ExpiredMarkerTest` check it.
    if (has_passed(horizon) && !had_batch && facts.last_offset < plan_.replay_start) {
        records_.clear();
        removed_.push_back(facts.base_offset);
        return std::nullopt;
    }
    if (!horizon) horizon = new_horizon();
    latest_horizon_ = std::max(latest_horizon_, horizon);
    return horizon;
}

// A replica that copies the log learns a producer's sequence from its last batch. Without that
// header it would, as leader, store a retry twice or refuse the next batch. The last committed
// batch counts, too, because it becomes the last one if the later ones are truncated. If the
// producer's epoch has no batch, its markers stay instead, because only they fence the older
// epochs. The planted mistake producer_batch_dropped keeps none of these. The property
// `producer-state-kept` checks that the last batch stays.
bool BatchFilter::is_last_of_producer(const log::BatchFacts& facts) const {
    const auto found = plan_.producers.find(facts.producer_id);
    if (found == plan_.producers.end() || plan_.rule == CompactionRule::producer_batch_dropped)
        return false;
    const LastBatch& last = found->second;
    if (facts.producer_epoch == last.epoch && log::last_sequence(facts) == last.committed)
        return true;
    // The last committed batch is then the last mapped one, or lies beyond this pass. A marker
    // after it can have the last committed epoch. If no batch of the producer is mapped, any of the
    // older batches and markers can be the last one.
    if (last.is_committed_unknown) {
        const auto mapped = last_mapped_.find(facts.producer_id);
        if (mapped == last_mapped_.end() || mapped->second <= facts.last_offset) return true;
    }
    if (last.last_offset != no_offset) return facts.last_offset == last.last_offset;
    return facts.is_control && facts.producer_epoch == last.epoch;
}

// An aborted transaction stays in the index if this pass has met one of its batches. If records of
// it remain, beyond end_, consumers would otherwise take them for committed. If all are removed,
// the entry lasts one more pass, as in Kafka; Cleaner::omit_obsolete relies on that, because it
// applies the new index to the old files. An entry never outlasts its marker (select_marker). The
// tests `ListsAnAbortedTransactionThatAFullMapHasLeftInPart` and
// `RemovesAbortedRecordsAndLaterTheirMarker` check the two cases.
std::optional<log::AbortedTransaction> BatchFilter::follow_transaction(const log::BatchFacts& facts,
                                                                       const FilteredBatch& kept) {
    if (facts.is_transactional && !facts.is_control) {
        const auto at =
            transactions_.try_emplace(facts.producer_id, Transaction{facts.base_offset}).first;
        at->second.has_kept_batch |= !kept.bytes.empty();
    }
    if (!facts.marker) return std::nullopt;
    const auto ended = transactions_.extract(facts.producer_id);
    CHECK(ended.empty() || !ended.mapped().has_kept_batch || kept.removed.empty() ||
              plan_.rule == CompactionRule::marker_dropped_early,
          "a transaction would lose its marker before its batches");
    if (ended.empty() || facts.marker->kind != log::EndMarker::Kind::abort) return std::nullopt;
    Offset stable = facts.last_offset + 1;
    for (const auto& [producer, open] : transactions_)
        stable = std::min(stable, open.first_offset);
    return log::AbortedTransaction{facts.producer_id,
                                   ended.mapped().first_offset,
                                   facts.last_offset,
                                   stable};
}

Expected<FilteredBatch, std::string> BatchFilter::filter(const log::BatchFacts& facts,
                                                         ByteView bytes,
                                                         Place place) {
    const bool begins_epoch =
        std::exchange(leader_epoch_, facts.leader_epoch) != facts.leader_epoch;
    FilteredBatch kept{.bytes = bytes, .removed = {}, .aborted = {}};
    if (facts.base_offset < end_) {
        const BatchView batch = *BatchView::read(bytes);
        TRY(decode(batch));
        removed_.clear();
        std::optional<WallTime> before;
        if (batch.has_delete_horizon())
            before = WallTime::from_milliseconds(batch.base_timestamp());
        std::optional<WallTime> horizon = before;
        if (facts.marker) horizon = select_marker(facts, before);
        if (!facts.is_control) horizon = select_records(facts, before);
        kept.removed = removed_;

        // Even without records, some headers carry information. The first batch of an epoch gives a
        // follower the start of that epoch, by which logs are compared. The last batch of a segment
        // shows recovery which old segments a swap replaces, and that no tail was lost. The last
        // one of the range lets readers advance to its end. `CompactionJob::copy` asserts that a
        // segment keeps its last batch.
        const bool needs_header = begins_epoch || place == Place::ends_segment ||
                                  facts.last_offset + 1 >= end_ || is_last_of_producer(facts);
        if (records_.empty() && !needs_header) {
            kept.bytes = {};
            if (facts.marker) expired_end_ = facts.last_offset + 1;
        } else if (records_.empty() && facts.marker) {
            kept.removed = {};  // some clients cannot read a control batch without its record
        } else if (!removed_.empty() || horizon != before) {
            rewritten_ = rewritten_batch(batch, records_, horizon);
            kept.bytes = rewritten_;
        }
    }
    kept.aborted = follow_transaction(facts, kept);
    return kept;
}

}  // namespace glasslog::storage
