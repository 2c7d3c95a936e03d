#include "sim/history/history.hpp"

#include "core/base/random.hpp"
#include "core/base/text/parse.hpp"
#include "core/client/client_error.hpp"
#include "core/protocol/batch/record_batch.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <iterator>
#include <utility>
#include <xxhash.h>

namespace glasslog::sim {

// The checkers hash each record about ten times. XXH3 is the same on every machine, and several
// times as fast as StableHash.
std::uint64_t hash_of_part(const std::optional<ByteView>& part) {
    return part ? XXH3_64bits(part->data(), part->size()) : 0;
}

std::uint64_t hash_of(const std::optional<Bytes>& bytes) {
    return bytes ? hash_of_part(bytes->view()) : 0;
}

std::uint64_t hash_with_header(std::uint64_t hash,
                               std::string_view key,
                               std::optional<ByteView> value) {
    return StableHash().add(hash).add(key).add(hash_of_part(value)).value();
}

std::uint64_t hash_of_headers(const protocol::RecordView& record) {
    std::uint64_t hash = 0;
    protocol::HeaderIterator headers(record);
    for (protocol::HeaderView header; headers.next(header);)
        hash = hash_with_header(hash, header.key, header.value);
    return hash;
}

RecordContent content_of(std::string topic, const protocol::RecordView& record) {
    return {std::move(topic),
            hash_of_part(record.key),
            hash_of_part(record.value),
            hash_of_headers(record)};
}

namespace {

// The name is in a header if the value is something else.
AuditedRecord identify(const client::ConsumedRecord& record) {
    const auto& text = record.headers.empty() ? record.value : record.headers.front().value;
    RecordName name = text ? record_name_in(as_text(text->view())) : RecordName();
    return {record.offset, hash_of(record.value), std::move(name.producer), name.number};
}

// Before version 13, a Fetch names its topic without an id (KIP-516), so a consumer can read a new
// topic while it takes it for the deleted one. When it learns of the deletion, it cannot tell whose
// records it has read. It may therefore return to the first record, once for each deletion.
// That comes on top of the step back that the loss of the old records causes: OFFSET_OUT_OF_RANGE
// can lead the consumer to the start of the new topic before any metadata shows the new id.
bool may_start_over(const Promises& promises,
                    const ConsumerHistory& consumer,
                    const TopicPartition& partition,
                    Offset to) {
    if (!consumer.fetches_by_name) return false;
    if (promises.first_due(partition, Offset(0), to, consumer.is_read_committed)) return false;
    auto left =
        std::ranges::count(promises.of(partition).losses, LossReason::topic_deleted, &Loss::reason);
    if (const auto seen = consumer.seen.find(partition); seen != consumer.seen.end()) {
        for (std::size_t i = 1; i < seen->second.size(); ++i) {
            const auto& before = seen->second[i - 1];
            const auto& after = seen->second[i];
            if (after.offset > before.offset) continue;
            if (!promises.was_deleted_since(partition, std::min(before.sent_at, after.sent_at)))
                --left;
        }
    }
    return left > 0;
}

}  // namespace

RecordName record_name_in(std::string_view text) {
    RecordName name;
    const std::size_t slash = text.find('/');
    const std::size_t blank = text.find(' ');
    if (slash != std::string_view::npos && blank != std::string_view::npos && slash < blank) {
        name.producer = text.substr(0, slash);
        std::from_chars(text.data() + slash + 1, text.data() + blank, name.number);
    }
    return name;
}

Bytes record_value(const std::string& producer, std::int64_t number, std::size_t size) {
    constexpr std::string_view letters = "abcdefghijklmnopqrstuvwxyz";
    fmt::memory_buffer text;
    fmt::format_to(fmt::appender(text), "{}/{} ", producer, number);
    while (text.size() < size)
        text.append(letters.substr(text.size() % letters.size(), size - text.size()));
    return Bytes::copy_of(as_bytes({text.data(), text.size()}));
}

void History::on_change(UniqueFunction<void()> callback) {
    changed_ = std::move(callback);
    transactions_.on_change([this] { notify(); });
}

void History::notify() {
    if (changed_) changed_();
}

std::optional<LossReason> History::why_gone(const std::string& producer,
                                            std::int64_t number) const {
    const ProducedRecord& record = producers_.at(producer).records.at(std::size_t(number));
    if (record.offset == no_offset) return std::nullopt;
    return promises_.why_gone(
        {record.partition, record.offset, record.sent_at, record.delivery.waits_for_commit});
}

Instant History::sent_at(const std::string& producer, std::int64_t number) const {
    const auto found = producers_.find(producer);
    if (found == producers_.end() || number < 0 || number >= std::ssize(found->second.records))
        return {};
    return found->second.records[static_cast<std::size_t>(number)].sent_at;
}

std::int64_t History::produced(const std::string& name) {
    ProducerHistory& producer = producers_[name];
    ProducedRecord& record = producer.records.emplace_back();
    record.sent_at = promises_.now();
    record.delivery = producer.delivery;
    notify();
    return std::ssize(producer.records) - 1;
}

void History::set_key(const std::string& name,
                      std::int64_t number,
                      const client::NewRecord& record) {
    if (record.value && journal_.has_begun())
        journal_.add({JournalEntry::What::sent, name, name, number, {record.topic, {}}});
}

void History::acked(const std::string& name,
                    std::int64_t number,
                    const client::RecordPlace& place) {
    ProducerHistory& producer = producers_[name];
    ProducedRecord& record = producer.records[static_cast<std::size_t>(number)];
    record.outcome = Outcome::acked;
    record.partition = place.partition;
    record.offset = place.offset;
    ++producer.acked;
    if (journal_.has_begun()) journal_.add({JournalEntry::What::answered, name, name, number});
    notify();
}

void History::failed(const std::string& name, std::int64_t number) {
    ProducerHistory& producer = producers_[name];
    producer.records[static_cast<std::size_t>(number)].outcome = Outcome::failed;
    ++producer.failed;
    journal_.add({JournalEntry::What::answered, name, name, number});
    notify();
}

void History::failed(const std::string& name,
                     std::int64_t number,
                     const client::ClientError& error) {
    producers_[name].records[static_cast<std::size_t>(number)].may_be_stored = error.may_be_stored;
    failed(name, number);
}

void History::sent_unnumbered(const client::NewRecord& record) {
    std::uint64_t headers_hash = 0;
    for (const auto& [key, value] : record.headers) {
        const auto view = value ? std::optional(value->view()) : std::nullopt;
        headers_hash = hash_with_header(headers_hash, key, view);
    }
    sent_unnumbered({record.topic, hash_of(record.key), hash_of(record.value), headers_hash});
}

void History::sent_unnumbered(const RecordContent& content) {
    ++unnumbered_[content.topic][{content.value_hash, content.headers_hash}];
}

// Jepsen's consumers never receive aborted records.
void History::polled(const std::string& name,
                     const client::ConsumedRecord& record,
                     bool is_read_committed) {
    if (!journal_.has_begun() || (!is_read_committed && has_transactions())) return;
    const AuditedRecord found = identify(record);
    const auto what = JournalEntry::What::polled;
    journal_.add({what, name, found.producer, found.number, record.partition, record.offset});
}

// After a loss, the consumer may have read offsets that now belong to other records. A history
// from a file does not say which offsets are markers.
void History::move_consumer(const std::string& name,
                            const TopicPartition& partition,
                            Offset to,
                            Instant sent_at) {
    ConsumerHistory& consumer = consumers_[name];
    const Offset from = std::exchange(consumer.next.try_emplace(partition, to).first->second, to);
    const bool is_rewind = consumer.rewinding.erase(partition) > 0 && to < from;
    if (to == from) return;
    if (to > from && has_transactions() && promises_.of(partition).offsets.empty()) return;
    const auto due = promises_.first_due(partition, from, to, consumer.is_read_committed);
    if (to > from && !due) return;
    const auto seen = consumer.seen.find(partition);
    const Instant since =
        seen == consumer.seen.end() ? Instant() : std::min(seen->second.back().sent_at, sent_at);
    if (promises_.was_deleted_since(partition, since)) return;
    if (due) ++consumer.gaps;
    std::string excuse = is_rewind ? name + " forgets its position" : "";
    if (excuse.empty() && to < from && may_start_over(promises_, consumer, partition, to))
        excuse = excuse_for(LossReason::topic_deleted);
    keep_worse(consumer.misstep,
               Evidence{.text = fmt::format("{}: received offset {}, expected {}",
                                            partition.text(),
                                            to,
                                            due.value_or(from)),
                        .affected = {.partition = partition.text(), .offset = to, .client = name},
                        .excuse = std::move(excuse)});
}

void History::consumed(const std::string& name, const client::ConsumedRecord& record) {
    ConsumerHistory& consumer = consumers_[name];
    polled(name, record, consumer.is_read_committed);
    const AuditedRecord found = identify(record);
    const Instant sent = sent_at(found.producer, found.number);
    move_consumer(name, record.partition, record.offset, sent);
    const auto next = consumer.next.find(record.partition);
    Offset& furthest = consumer.furthest.try_emplace(record.partition, record.offset).first->second;
    if (record.offset < furthest) ++consumer.repeats;
    std::int64_t& newest = consumer.newest.try_emplace(found.producer, -1).first->second;
    if (record.offset >= furthest && found.number < newest) ++consumer.reordered;
    newest = std::max(newest, found.number);
    next->second = record.offset + 1;
    furthest = std::max(furthest, next->second);
    ++consumer.consumed;
    transactions_.received({name, consumer.is_read_committed, found.producer, found.number});
    consumer.seen[record.partition].push_back({record.offset, found.value_hash, sent});
    KeyTable& table = consumer.tables[record.partition];
    if (record.key && record.value) table[hash_of(record.key)] = found.value_hash;
    if (!record.value) table.erase(hash_of(record.key));
    consumer.numbers.erase(hash_of(record.key));
    if (record.key && record.value) {
        if (const auto number = parse_number<std::int32_t>(as_text(record.value->view())))
            consumer.numbers[hash_of(record.key)] = *number;
    }
    notify();
}

void History::clear_table(const std::string& name) {
    for (const auto& [partition, next] : consumers_[name].next)
        consumers_[name].rewinding.insert(partition);
    consumers_[name].numbers.clear();
    if (!std::exchange(consumers_[name].tables, {}).empty()) notify();
}

void History::advanced(const std::string& name, const TopicPartition& partition, Offset position) {
    const std::map<TopicPartition, Offset>& next = consumers_[name].next;
    const bool has_moved = !next.contains(partition) || next.at(partition) != position;
    move_consumer(name, partition, position, promises_.now());
    if (has_moved) notify();
}

void History::received_committed(const std::string& name, const client::ConsumedRecord& record) {
    const AuditedRecord found = identify(record);
    transactions_.received({name, true, found.producer, found.number});
    notify();
}

void History::processed(const std::string& name, const client::ConsumedRecord& record) {
    polled(name, record, true);
    transactions_.processed(name, {record.partition, record.offset});
    received_committed(name, record);
}

std::string topic_name(const std::string& creator, std::int64_t number) {
    return fmt::format("{}-{}", creator, number);
}

std::int64_t History::asked_topic(const std::string& name) {
    CreatorHistory& mine = creators_[name];
    mine.topics.emplace_back();
    notify();
    return std::ssize(mine.topics) - 1;
}

void History::created_topic(const std::string& name, std::int64_t number, const Uuid& id) {
    CreatorHistory& mine = creators_[name];
    mine.topics.at(static_cast<std::size_t>(number)) = {Outcome::acked, id};
    ++mine.acked;
    notify();
}

void History::failed_topic(const std::string& name, std::int64_t number) {
    CreatorHistory& mine = creators_[name];
    mine.topics.at(static_cast<std::size_t>(number)).outcome = Outcome::failed;
    ++mine.failed;
    notify();
}

void History::changed(const std::string& name) {
    ++changes_[name];
    notify();
}

std::int64_t History::changes(const std::string& name) const {
    const auto found = changes_.find(name);
    return found == changes_.end() ? 0 : found->second;
}

void History::store(const std::string& name, Checkpoint checkpoint) {
    checkpoints_[name] = std::move(checkpoint);
    notify();
}

Checkpoint History::stored(const std::string& name) const {
    const auto found = checkpoints_.find(name);
    return found == checkpoints_.end() ? Checkpoint() : found->second;
}

void History::pipelined(const std::string& name, bool is_stale) {
    ++pipelined_[name].count;
    if (is_stale) ++pipelined_[name].stale_count;
    notify();
}

History::PipelinedReads History::pipelined_reads(const std::string& name) const {
    const auto found = pipelined_.find(name);
    return found == pipelined_.end() ? PipelinedReads() : found->second;
}

void History::refused_schema(const std::string& name) {
    ++refusals_[name];
    notify();
}

std::int64_t History::refused_schemas(const std::string& name) const {
    const auto found = refusals_.find(name);
    return found == refusals_.end() ? 0 : found->second;
}

const std::vector<AuditedRecord>& History::log_for(const ConsumerHistory& consumer,
                                                   const TopicPartition& partition) const {
    static const std::vector<AuditedRecord> empty;
    const auto& logs = consumer.is_read_committed && has_transactions() ? visible_ : log_;
    const auto found = logs.find(partition);
    return found == logs.end() ? empty : found->second;
}

void History::audited_visible(const client::ConsumedRecord& record) {
    visible_[record.partition].push_back(identify(record));
}

void History::audited(const client::ConsumedRecord& record) {
    log_[record.partition].push_back(identify(record));
}

}  // namespace glasslog::sim
