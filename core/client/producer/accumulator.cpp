#include "core/client/producer/accumulator.hpp"

#include "core/base/encoding/crc32c.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace glasslog::client {
namespace {

// 0 follows INT32_MAX.
Sequence sequence_after(Sequence first, std::size_t count) {
    const std::int64_t next = first.value() + static_cast<std::int64_t>(count);
    return Sequence{static_cast<std::int32_t>(next & INT32_MAX)};
}

// Offsets of the producer's fields in a batch; see protocol/batch/record_batch.hpp.
constexpr std::size_t crc_at = 17;
constexpr std::size_t producer_id_at = 43;
constexpr std::size_t producer_epoch_at = 51;
constexpr std::size_t base_sequence_at = 53;

// A closed batch with the records [first, end) of `whole`, which is closed.
std::unique_ptr<Batch> part_of(Batch& whole, std::size_t first, std::size_t end) {
    const protocol::BatchView view = protocol::BatchView::read(whole.bytes.view()).value();
    auto part = std::make_unique<Batch>(protocol::BatchOptions{
        .compression = view.compression().value(),
        .is_transactional = view.is_transactional(),
        .producer_id = view.producer_id(),
        .producer_epoch = view.producer_epoch(),
        .base_sequence =
            view.has_producer_id() ? sequence_after(view.base_sequence(), first) : no_sequence});
    const auto section = protocol::RecordSection::open(view, whole.plain_bytes);
    protocol::RecordIterator records = section.value().records();
    for (std::size_t i = 0; i < end && records.next(); ++i) {
        if (i < first) continue;
        const protocol::RecordView& record = records.record();
        std::vector<protocol::HeaderView> headers;
        protocol::HeaderIterator each(record);
        for (protocol::HeaderView header; each.next(header);)
            headers.push_back(header);
        part->builder.append({view.timestamp_of(record), record.key, record.value, headers});
        part->records.push_back(std::move(whole.records[i]));
    }
    part->close();
    part->number = part->records.front().number;
    part->opened_at = whole.opened_at;
    part->deadline = whole.deadline;
    part->attempt_count = whole.attempt_count;
    part->may_be_stored = whole.may_be_stored;
    return part;
}

std::array<std::unique_ptr<Batch>, 2> halves_of(Batch& whole) {
    const std::size_t count = whole.records.size();
    CHECK(count > 1);
    std::unique_ptr<Batch> first = part_of(whole, 0, count / 2);
    std::unique_ptr<Batch> second = part_of(whole, count / 2, count);
    first->counted_bytes = whole.counted_bytes / 2;
    second->counted_bytes = whole.counted_bytes - first->counted_bytes;
    return {std::move(first), std::move(second)};
}

}  // namespace

void Batch::close() {
    if (is_closed()) return;
    plain_bytes = builder.size();
    bytes = builder.build();
}

void Batch::stamp(const ProducerIdentity& identity, Sequence sequence) {
    CHECK(is_closed());
    std::vector<std::uint8_t> copy(bytes.view().begin(), bytes.view().end());
    store_be(copy.data() + producer_id_at, identity.id.value());
    store_be(copy.data() + producer_epoch_at, identity.epoch.value());
    store_be(copy.data() + base_sequence_at, sequence.value());
    store_be(copy.data() + crc_at, crc32c(ByteView(copy).subspan(protocol::batch_crc_begin)));
    bytes = Bytes::from(std::move(copy));
    base_sequence = sequence;
}

Batch& PartitionQueue::open_batch(Instant now) {
    protocol::BatchOptions options;
    options.compression = config_->compression;
    options.is_transactional = config_->is_transactional;
    options.producer_id = identity_.id;
    options.producer_epoch = identity_.epoch;
    if (identity_.is_known()) options.base_sequence = next_sequence_;
    waiting_.push_back(std::make_unique<Batch>(options));
    waiting_.back()->opened_at = now;
    waiting_.back()->deadline = now + config_->delivery_timeout;
    return *waiting_.back();
}

void PartitionQueue::append(const NewRecord& record,
                            PendingRecord pending,
                            std::size_t counted_bytes,
                            const ProducerIdentity& identity,
                            Instant now) {
    std::vector<protocol::HeaderView> headers;
    headers.reserve(record.headers.size());
    for (const Header& header : record.headers) {
        headers.push_back({.key = header.key});
        if (header.value.has_value()) headers.back().value = header.value->view();
    }
    protocol::NewRecord added;
    added.timestamp = pending.timestamp.milliseconds();
    if (record.key.has_value()) added.key = record.key->view();
    if (record.value.has_value()) added.value = record.value->view();
    added.headers = headers;

    if (!identity_.is_known()) identity_ = identity;
    const std::size_t size = protocol::BatchBuilder::size_bound(added);
    if (!waiting_.empty() && !waiting_.back()->is_closed() &&
        waiting_.back()->builder.size() + size > batch_bytes_) {
        waiting_.back()->close();
    }
    const bool is_open = !waiting_.empty() && !waiting_.back()->is_closed();
    Batch& batch = is_open ? *waiting_.back() : open_batch(now);
    if (batch.records.empty()) batch.number = pending.number;
    batch.builder.append(added);
    batch.records.push_back(std::move(pending));
    batch.counted_bytes += counted_bytes;
    next_sequence_ = sequence_after(next_sequence_, 1);
}

Instant PartitionQueue::ready_at() const {
    const std::size_t count_max = is_known_to_leader_ ? config_->in_flight_count_max : 1;
    if (waiting_.empty() || in_flight_.size() >= count_max) return Instant::never();
    if (is_recovering_) return Instant::never();
    const Batch& first = *waiting_.front();
    if (needs_new_epoch_ && !first.may_be_stored) return Instant::never();
    const bool is_due = first.is_closed() || waiting_.size() > 1 || is_flushing_;
    return is_due ? not_before_ : std::max(not_before_, first.opened_at + config_->linger);
}

Batch& PartitionQueue::take() {
    CHECK(!waiting_.empty());
    std::unique_ptr<Batch> batch = std::move(waiting_.front());
    waiting_.pop_front();
    batch->close();
    // The broker recognizes a batch that it has stored only as a whole.
    while (batch->plain_bytes > batch_bytes_ && batch->records.size() > 1 &&
           !batch->may_be_stored) {
        auto [first, second] = halves_of(*batch);
        waiting_.push_front(std::move(second));
        batch = std::move(first);
    }
    ++batch->attempt_count;
    in_flight_.push_back(std::move(batch));
    if (waiting_.empty()) is_flushing_ = false;
    return *in_flight_.back();
}

std::unique_ptr<Batch> PartitionQueue::remove_in_flight(const Batch& batch) {
    const auto found = std::ranges::find_if(in_flight_, [&batch](const auto& candidate) {
        return candidate.get() == &batch;
    });
    CHECK(found != in_flight_.end());
    std::unique_ptr<Batch> removed = std::move(*found);
    in_flight_.erase(found);
    settle();
    return removed;
}

// When all batches have returned, sending resumes with the oldest.
void PartitionQueue::settle() {
    if (in_flight_.empty()) is_recovering_ = false;
}

void PartitionQueue::give_back(std::unique_ptr<Batch> batch, Instant not_before) {
    const auto place = std::ranges::find_if(waiting_, [&batch](const auto& waiting) {
        return waiting->number > batch->number;
    });
    waiting_.insert(place, std::move(batch));
    not_before_ = std::max(not_before_, not_before);
    is_recovering_ = true;
    settle();
}

void PartitionQueue::give_back_halves(std::unique_ptr<Batch> batch) {
    batch_bytes_ = std::min(batch_bytes_, batch->plain_bytes / 2);
    for (std::unique_ptr<Batch>& half : halves_of(*batch))
        give_back(std::move(half), not_before_);
}

std::vector<std::unique_ptr<Batch>> PartitionQueue::take_expired(Instant now) {
    std::vector<std::unique_ptr<Batch>> expired;
    while (!waiting_.empty() && waiting_.front()->deadline <= now) {
        expired.push_back(std::move(waiting_.front()));
        waiting_.pop_front();
    }
    return expired;
}

bool PartitionQueue::can_begin_epoch() const {
    const bool is_next_stored = !waiting_.empty() && waiting_.front()->may_be_stored;
    return needs_new_epoch_ && in_flight_.empty() && !is_next_stored;
}

std::vector<std::unique_ptr<Batch>> PartitionQueue::begin_epoch(const ProducerIdentity& identity) {
    CHECK(can_begin_epoch());
    needs_new_epoch_ = false;
    is_known_to_leader_ = false;
    identity_ = identity;
    next_sequence_ = Sequence{0};
    std::vector<std::unique_ptr<Batch>> doubtful;
    for (auto& batch : std::exchange(waiting_, {})) {
        if (batch->may_be_stored) {
            doubtful.push_back(std::move(batch));
            continue;
        }
        batch->close();
        batch->stamp(identity, next_sequence_);
        next_sequence_ = sequence_after(next_sequence_, batch->records.size());
        waiting_.push_back(std::move(batch));
    }
    return doubtful;
}

std::optional<std::uint64_t> PartitionQueue::oldest_number() const {
    std::optional<std::uint64_t> oldest;
    if (!waiting_.empty()) oldest = waiting_.front()->number;
    for (const auto& batch : in_flight_)
        oldest = std::min(oldest.value_or(batch->number), batch->number);
    return oldest;
}

Instant PartitionQueue::first_deadline() const {
    return waiting_.empty() ? Instant::never() : waiting_.front()->deadline;
}

std::size_t PartitionQueue::first_bytes() const {
    if (waiting_.empty()) return 0;
    const Batch& first = *waiting_.front();
    return first.is_closed() ? first.bytes.size() : first.builder.size();
}

}  // namespace glasslog::client
