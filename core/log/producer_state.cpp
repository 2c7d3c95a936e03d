#include "core/log/producer_state.hpp"

#include "core/base/check.hpp"
#include "core/base/encoding/crc32c.hpp"
#include "core/log/elapsed.hpp"

#include <algorithm>
#include <cstddef>
#include <tuple>
#include <utility>

namespace glasslog::log {

using protocol::WireError;

namespace {

bool has_open_transaction(const ProducerState::Producer& producer) {
    return producer.transaction_start != no_offset;
}

// Sequences begin at 0 in each epoch. Without the comparison of epochs, the first batch of a
// restarted producer could pass for a duplicate, and be acknowledged without being stored. The test
// `ChecksEpochsAndSequences` checks the comparison.
const ProducerState::Batch* find_duplicate(const ProducerState::Producer& producer,
                                           const BatchFacts& facts) {
    if (producer.epoch != facts.producer_epoch) return nullptr;
    for (const ProducerState::Batch& batch : producer.batches()) {
        const bool is_same = batch.base_sequence() == facts.base_sequence &&
                             batch.last_sequence == last_sequence(facts);
        if (is_same) return &batch;
    }
    return nullptr;
}

// Returns 0 for a producer without batches of this epoch, which then began with a marker.
Sequence expected_sequence(const ProducerState::Producer& producer) {
    if (producer.batch_count == 0) return Sequence(0);
    return sequence_after(producer.batches().back().last_sequence, 1);
}

// A late marker must not end the producer's next transaction. Suppose that the coordinator sends
// the abort of T1 twice, and the second copy arrives after the first records of T2. It would
// discard them, although T2 later commits. The copy is recognised in three ways:
// - Its epoch is lower than the producer's, because the producer has restarted before T2.
// - With transaction.version 2, T1's marker has the epoch of T2, and T2's own has a higher one. So
//   a marker with the epoch of the open transaction is late. INT16_MAX is exempt, because no marker
//   can exceed it, and such a transaction could never end.
// - It is from a deposed coordinator, whose successor has written a marker here.
// Before version 2, a late copy from the current coordinator passes, as in Kafka. The properties
// `marker-matches-decision` and `coordinator-fenced` check the result.
Verdict check_of_coordinator(const ProducerState::Producer& producer,
                             const BatchFacts& facts,
                             Writer writer) {
    const bool is_late = writer == Writer::bumping_coordinator && has_open_transaction(producer) &&
                         facts.producer_epoch == producer.epoch &&
                         producer.epoch != ProducerEpoch(INT16_MAX);
    if (is_late || facts.producer_epoch < producer.epoch) return WireError::invalid_producer_epoch;
    const bool is_fenced =
        facts.marker && facts.marker->coordinator_epoch < producer.coordinator_epoch;
    if (is_fenced) return WireError::transaction_coordinator_fenced;
    return AppendIt{};
}

void begin_epoch(ProducerState::Producer& producer, ProducerEpoch epoch) {
    if (producer.epoch == epoch) return;
    producer.epoch = epoch;
    producer.batch_count = 0;
}

void push(ProducerState::Producer& producer, const ProducerState::Batch& batch) {
    if (producer.batch_count == batch_window) {
        std::rotate(producer.window.begin(), producer.window.begin() + 1, producer.window.end());
        --producer.batch_count;
    }
    producer.window[producer.batch_count] = batch;
    ++producer.batch_count;
}

void add_batch(ProducerState::Producer& producer, const BatchFacts& facts) {
    begin_epoch(producer, facts.producer_epoch);
    push(producer,
         {.last_sequence = last_sequence(facts),
          .last_offset = facts.last_offset,
          .offset_delta = static_cast<std::int32_t>(facts.last_offset - facts.base_offset),
          .timestamp = facts.max_timestamp});
    producer.last_timestamp = facts.max_timestamp;
    producer.last_append = facts.appended_at;
    if (facts.is_transactional && !has_open_transaction(producer))
        producer.transaction_start = facts.base_offset;
}

void end_transaction(ProducerState::Producer& producer, const BatchFacts& facts) {
    begin_epoch(producer, facts.producer_epoch);
    producer.transaction_start = no_offset;
    producer.coordinator_epoch = facts.marker->coordinator_epoch;
    producer.last_timestamp = facts.max_timestamp;
    producer.last_append = facts.appended_at;
}

}  // namespace

bool operator==(const ProducerState::Producer& a, const ProducerState::Producer& b) {
    const auto determined = [](const ProducerState::Producer& one) {
        return std::tie(one.epoch,
                        one.window,
                        one.batch_count,
                        one.coordinator_epoch,
                        one.transaction_start,
                        one.last_timestamp);
    };
    return determined(a) == determined(b);
}

bool ProducerState::Producer::is_active(WallTime now) const {
    return has_open_transaction(*this) ||
           (batch_count > 0 && elapsed_ms(last_append, now) < retry_time_max.milliseconds());
}

ProducerState::ProducerState(std::size_t producer_count_max, DuplicateRule rule)
    : producer_count_max_(std::max<std::size_t>(producer_count_max, 1)), rule_(rule) {}

Verdict ProducerState::check(const BatchFacts& facts, Writer writer) const {
    if (facts.producer_id == no_producer_id) return AppendIt{};
    const auto found = producers_.find(facts.producer_id);
    // An unknown producer may have expired, or its batches may have been deleted, so any sequence
    // is accepted (KIP-360). A retry that arrives after that is not recognised.
    if (found == producers_.end()) return AppendIt{};
    const Producer& producer = found->second;
    if (facts.is_control || writer != Writer::client)
        return check_of_coordinator(producer, facts, writer);
    if (rule_ == DuplicateRule::forget) return AppendIt{};

    // If the response to a batch is lost, the producer sends the batch again, and must get the
    // offset of the stored one instead of a second copy. Five batches are enough, because a client
    // has at most five in flight. The property `no-duplicate-in-log` checks it.
    if (const Batch* stored = find_duplicate(producer, facts))
        return Duplicate{stored->base_offset(), stored->last_offset, stored->timestamp};
    // Suppose that a producer gives up on a delayed batch, raises its epoch, and writes on. If that
    // batch arrived and were stored, it would follow later records, and set the epoch here back.
    // For a batch that would join the transaction of a successor, this is a second line of defence:
    // the partition's guard_error() refuses it too. The partition's `append` asserts the epoch.
    if (facts.producer_epoch < producer.epoch) return WireError::invalid_producer_epoch;
    // If batch 1 is lost and batch 2 were accepted, the retry of 1 would be stored behind it, or
    // never. So only the next sequence is accepted, and the producer sends both again in order. The
    // property `sequence-contiguous` checks it.
    const Sequence expected =
        facts.producer_epoch > producer.epoch ? Sequence(0) : expected_sequence(producer);
    if (facts.base_sequence != expected) return WireError::out_of_order_sequence_number;
    // A plain batch belongs to no transaction. It would stay visible when the producer aborts the
    // records around it.
    if (has_open_transaction(producer) && !facts.is_transactional)
        return WireError::invalid_txn_state;
    return AppendIt{};
}

std::optional<AbortedTransaction> ProducerState::apply(const BatchFacts& facts) {
    const ProducerId id = facts.producer_id;
    if (id == no_producer_id || (facts.is_control && !facts.marker)) return std::nullopt;
    Producer& producer = entry(id, facts.appended_at);
    const Offset start = producer.transaction_start;
    if (!facts.is_control) {
        add_batch(producer, facts);
        if (producer.transaction_start != start) open_.emplace(producer.transaction_start, id);
        return std::nullopt;
    }
    end_transaction(producer, facts);
    const bool was_open = open_.erase({start, id}) > 0;
    if (!was_open || facts.marker->kind == EndMarker::Kind::commit) return std::nullopt;
    return AbortedTransaction{id,
                              start,
                              facts.last_offset,
                              first_open_transaction().value_or(facts.last_offset + 1)};
}

// A producer with an open transaction stays. If it were forgotten, its abort marker would find no
// transaction to end: the records would be missing from the index of aborted transactions, and the
// last stable offset would never move again.
std::size_t ProducerState::expire(WallTime now, Duration after) {
    const std::size_t count = std::erase_if(producers_, [&](const auto& item) {
        const Producer& producer = item.second;
        return !has_open_transaction(producer) &&
               elapsed_ms(producer.last_append, now) >= after.milliseconds();
    });
    CHECK(knows_open_transactions(), "a producer with an open transaction never expires");
    return count;
}

bool ProducerState::knows_open_transactions() const {
    return std::ranges::all_of(open_,
                               [this](const auto& one) { return producers_.contains(one.second); });
}

std::optional<Offset> ProducerState::first_open_transaction() const {
    if (open_.empty()) return std::nullopt;
    return open_.begin()->first;
}

const ProducerState::Producer* ProducerState::find(ProducerId id) const {
    const auto found = producers_.find(id);
    return found == producers_.end() ? nullptr : &found->second;
}

void ProducerState::insert(ProducerId id, Producer producer) {
    open_.erase({std::exchange(entry(id, producer.last_append), producer).transaction_start, id});
    if (has_open_transaction(producer)) open_.emplace(producer.transaction_start, id);
}

ProducerState::Producer& ProducerState::entry(ProducerId id, WallTime now) {
    const auto found = producers_.find(id);
    if (found != producers_.end()) return found->second;
    if (producers_.size() >= producer_count_max_) forget_the_most_silent(now);
    return producers_[id];
}

// Removes an eighth at once, so that the cost per new producer is constant. Producers with an open
// transaction stay: their number is limited by the transaction coordinator.
// After a restart all have the same last_append, and the order of the log decides.
void ProducerState::forget_the_most_silent(WallTime now) {
    std::vector<std::tuple<bool, WallTime, Offset, ProducerId>> silent;
    silent.reserve(producers_.size());
    for (const auto& [id, one] : producers_) {
        if (has_open_transaction(one)) continue;
        const Offset last = one.batch_count == 0 ? no_offset : one.batches().back().last_offset;
        silent.emplace_back(one.is_active(now), one.last_append, last, id);
    }
    const std::size_t count = std::min(silent.size(), producer_count_max_ / 8 + 1);
    const auto end = silent.begin() + static_cast<std::ptrdiff_t>(count);
    std::partial_sort(silent.begin(), end, silent.end());
    for (auto item = silent.begin(); item != end; ++item)
        producers_.erase(std::get<ProducerId>(*item));
    CHECK(knows_open_transactions(), "a producer with an open transaction is never forgotten");
}

namespace {

constexpr std::int16_t snapshot_version = 1;
constexpr std::size_t snapshot_header_bytes = 10;  // version, checksum, count
constexpr std::size_t snapshot_crc_at = 2;
constexpr std::size_t snapshot_covered_from = 6;
constexpr std::size_t snapshot_entry_bytes = 46;

ProducerSnapshot read_entry(const std::uint8_t* at) {
    return {
        .producer_id = ProducerId(load_be<std::int64_t>(at)),
        .epoch = ProducerEpoch(load_be<std::int16_t>(at + 8)),
        .last_sequence = Sequence(load_be<std::int32_t>(at + 10)),
        .last_offset = Offset(load_be<std::int64_t>(at + 14)),
        .offset_delta = load_be<std::int32_t>(at + 22),
        .timestamp = WallTime::from_milliseconds(load_be<std::int64_t>(at + 26)),
        .coordinator_epoch = load_be<std::int32_t>(at + 34),
        .transaction_start = Offset(load_be<std::int64_t>(at + 38)),
    };
}

void append_entry(std::vector<std::uint8_t>& out, const ProducerSnapshot& entry) {
    append_be<std::int64_t>(out, entry.producer_id.value());
    append_be<std::int16_t>(out, entry.epoch.value());
    append_be<std::int32_t>(out, entry.last_sequence.value());
    append_be<std::int64_t>(out, entry.last_offset.value());
    append_be<std::int32_t>(out, entry.offset_delta);
    append_be<std::int64_t>(out, entry.timestamp.milliseconds());
    append_be<std::int32_t>(out, entry.coordinator_epoch);
    append_be<std::int64_t>(out, entry.transaction_start.value());
}

}  // namespace

Bytes encode_snapshot(const ProducerState& state) {
    std::size_t count = 0;
    for (const auto& [id, producer] : state.producers())
        count += std::max<std::size_t>(producer.batch_count, 1);
    std::vector<std::uint8_t> out;
    out.reserve(snapshot_header_bytes + count * snapshot_entry_bytes);
    append_be<std::int16_t>(out, snapshot_version);
    append_be<std::uint32_t>(out, 0);  // the checksum, below
    append_be<std::int32_t>(out, static_cast<std::int32_t>(count));
    for (const auto& [id, producer] : state.producers()) {
        const std::size_t last = std::max<std::size_t>(producer.batch_count, 1) - 1;
        for (std::size_t i = 0; i <= last; ++i) {
            const ProducerState::Batch& batch = producer.window[i];
            const WallTime timestamp = i == last ? producer.last_timestamp : batch.timestamp;
            const bool has_batch = producer.batch_count > 0;
            append_entry(out,
                         {.producer_id = id,
                          .epoch = producer.epoch,
                          .last_sequence = has_batch ? batch.last_sequence : no_sequence,
                          .last_offset = has_batch ? batch.last_offset : no_offset,
                          .offset_delta = has_batch ? batch.offset_delta : 0,
                          .timestamp = timestamp,
                          .coordinator_epoch = producer.coordinator_epoch,
                          .transaction_start = producer.transaction_start});
        }
    }
    const ByteView covered = ByteView(out).subspan(snapshot_covered_from);
    store_be<std::uint32_t>(out.data() + snapshot_crc_at, crc32c(covered));
    return Bytes::from(std::move(out));
}

Expected<std::vector<ProducerSnapshot>, DecodeError> decode_snapshot(ByteView bytes) {
    if (bytes.size() < snapshot_header_bytes)
        return Unexpected{DecodeError{"producer snapshot: the header is incomplete", bytes.size()}};
    if (load_be<std::int16_t>(bytes.data()) != snapshot_version)
        return Unexpected{DecodeError{"producer snapshot: the version is not 1", 0}};
    const auto crc = load_be<std::uint32_t>(bytes.data() + snapshot_crc_at);
    if (crc != crc32c(bytes.subspan(snapshot_covered_from)))
        return Unexpected{DecodeError{"producer snapshot: wrong checksum", snapshot_crc_at}};
    const auto count = load_be<std::int32_t>(bytes.data() + snapshot_covered_from);
    const std::size_t left = bytes.size() - snapshot_header_bytes;
    const bool fits = count >= 0 && left % snapshot_entry_bytes == 0 &&
                      left / snapshot_entry_bytes == static_cast<std::size_t>(count);
    if (!fits)
        return Unexpected{DecodeError{"producer snapshot: the count does not match the size", 6}};

    std::vector<ProducerSnapshot> entries;
    entries.reserve(static_cast<std::size_t>(count));
    for (std::size_t at = snapshot_header_bytes; at < bytes.size(); at += snapshot_entry_bytes)
        entries.push_back(read_entry(bytes.data() + at));
    return entries;
}

void load(ProducerState& state, std::span<const ProducerSnapshot> entries) {
    CHECK(state.producers().empty());
    std::map<ProducerId, ProducerState::Producer> producers;
    for (const ProducerSnapshot& entry : entries) {
        ProducerState::Producer& producer = producers[entry.producer_id];
        begin_epoch(producer, entry.epoch);
        producer.coordinator_epoch = entry.coordinator_epoch;
        producer.transaction_start = entry.transaction_start;
        producer.last_timestamp = entry.timestamp;
        if (entry.last_offset < Offset(0) || entry.last_sequence < Sequence(0)) continue;
        push(producer,
             {.last_sequence = entry.last_sequence,
              .last_offset = entry.last_offset,
              .offset_delta = entry.offset_delta,
              .timestamp = entry.timestamp});
    }
    for (const auto& [id, producer] : producers)
        state.insert(id, producer);
}

}  // namespace glasslog::log
