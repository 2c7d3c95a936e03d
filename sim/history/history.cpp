#include "sim/history/history.hpp"

#include "core/base/random.hpp"
#include "core/base/text/parse.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <iterator>
#include <utility>

namespace glasslog::sim {

std::uint64_t hash_of(const std::optional<Bytes>& bytes) {
    return bytes ? StableHash().add(bytes->view()).value() : 0;
}

namespace {

// The name is in a header if the value is something else.
AuditedRecord identify(const client::ConsumedRecord& record) {
    const auto& text = record.headers.empty() ? record.value : record.headers.front().value;
    RecordName name = text ? record_name_in(as_text(text->view())) : RecordName();
    return {record.offset, hash_of(record.value), std::move(name.producer), name.number};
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
    std::string text = fmt::format("{}/{} ", producer, number);
    while (text.size() < size)
        text += static_cast<char>('a' + text.size() % 26);
    return Bytes::copy_of(as_bytes(text));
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
        {record.partition, record.offset, record.sent_at, record.waits_for_commit});
}

Instant History::sent_at(const std::string& producer, std::int64_t number) const {
    const auto found = producers_.find(producer);
    if (found == producers_.end() || number < 0 || number >= std::ssize(found->second.records))
        return {};
    return found->second.records[static_cast<std::size_t>(number)].sent_at;
}

std::int64_t History::produced(const std::string& name) {
    ProducerHistory& producer = producers_[name];
    producer.records.emplace_back().sent_at = promises_.now();
    notify();
    return std::ssize(producer.records) - 1;
}

void History::set_key(const std::string& name,
                      std::int64_t number,
                      const client::NewRecord& record) {
    const std::uint64_t key_hash = hash_of(record.key);
    producers_[name].records[static_cast<std::size_t>(number)].key_hash = key_hash;
    if (!record.value) tombstones_.insert({{record.topic, key_hash}, {name, number}});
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

// Jepsen's consumers never receive aborted records.
void History::polled(const std::string& name,
                     const client::ConsumedRecord& record,
                     bool is_read_committed) {
    if (!journal_.has_begun() || (!is_read_committed && has_transactions())) return;
    const AuditedRecord found = identify(record);
    const auto what = JournalEntry::What::polled;
    journal_.add({what, name, found.producer, found.number, record.partition, record.offset});
}

void History::consumed(const std::string& name, const client::ConsumedRecord& record) {
    ConsumerHistory& consumer = consumers_[name];
    polled(name, record, consumer.is_read_committed);
    const auto [next, is_new] = consumer.next.try_emplace(record.partition, record.offset);
    if (record.offset != next->second) {
        const std::string& topic = record.partition.topic;
        const bool is_gap = record.offset > next->second && !deleting_.contains(topic) &&
                            !compacting_.contains(topic) && !has_transactions();
        if (is_gap) ++consumer.gaps;
        if (consumer.first_fault.text.empty()) {
            consumer.first_fault = {
                fmt::format("{}: received offset {}, expected {}",
                            record.partition.text(),
                            record.offset,
                            next->second),
                {.partition = record.partition.text(), .offset = record.offset, .client = name}};
        }
    }
    Offset& furthest = consumer.furthest.try_emplace(record.partition, record.offset).first->second;
    if (record.offset < furthest) ++consumer.repeats;
    const AuditedRecord found = identify(record);
    std::int64_t& newest = consumer.newest.try_emplace(found.producer, -1).first->second;
    if (record.offset >= furthest && found.number < newest) ++consumer.reordered;
    newest = std::max(newest, found.number);
    next->second = record.offset + 1;
    furthest = std::max(furthest, next->second);
    ++consumer.consumed;
    transactions_.received({name, consumer.is_read_committed, found.producer, found.number});
    const bool is_transactional = transactions_.find(found.producer, found.number) != nullptr;
    consumer.seen[record.partition].push_back(
        {record.offset, found.value_hash, hash_of(record.key), is_transactional});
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
    consumers_[name].numbers.clear();
    if (!std::exchange(consumers_[name].tables, {}).empty()) notify();
}

void History::advanced(const std::string& name, const TopicPartition& partition, Offset position) {
    if (std::exchange(consumers_[name].next[partition], position) != position) notify();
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

// Before the audit, all records of such a topic count as deleted.
bool History::may_be_deleted(const TopicPartition& partition, Offset offset) const {
    if (!deleting_.contains(partition.topic)) return false;
    if (has_transactions()) return true;  // markers look like deleted records
    const auto log = log_.find(partition);
    return log == log_.end() || offset < log->second.front().offset;
}

bool History::is_replaced(const TopicPartition& partition, const SeenRecord& record) const {
    const auto latest = latest_.find({partition, record.key_hash});
    if (latest != latest_.end() && latest->second > record.offset) return true;
    if (!is_compacted(partition.topic)) return false;
    const auto [first, end] = tombstones_.equal_range({partition.topic, record.key_hash});
    return std::any_of(first, end, [&](const auto& entry) {
        const auto& [name, number] = entry.second;
        const Offset offset = producers_.at(name).records[static_cast<std::size_t>(number)].offset;
        return offset == no_offset || offset >= record.offset;
    });
}

bool History::may_be_removed(const std::string& name, std::int64_t number) const {
    const ProducedRecord& record = producers_.at(name).records[static_cast<std::size_t>(number)];
    return deleting_.contains(record.partition.topic) ||
           is_replaced(record.partition, {.offset = record.offset, .key_hash = record.key_hash});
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
    AuditedRecord found = identify(record);
    std::vector<AuditedRecord>& log = log_[record.partition];
    // Old records can be deleted during the audit, which then continues at the new log start.
    const bool is_gap = !log.empty() && record.offset != log.back().offset + 1;
    if (is_gap && deleting_.contains(record.partition.topic)) log.clear();
    log.push_back(std::move(found));
    if (compacting_.contains(record.partition.topic))
        latest_[{record.partition, hash_of(record.key)}] = record.offset;
}

// Old records can be deleted while the audit reads the last ones: then nothing is left.
void History::audited_to(const TopicPartition& partition, Offset end) {
    const auto log = log_.find(partition);
    const bool is_cut = log != log_.end() && log->second.back().offset + 1 < end;
    if (is_cut && deleting_.contains(partition.topic)) log_.erase(log);
}

namespace {

// Counts of one producer's records in the logs.
struct Gathered {
    std::vector<std::int64_t> copies;  // by record number
    std::vector<char> in_place;        // found at the acknowledged offset
};

void gather(const TopicPartition& partition,
            const std::vector<AuditedRecord>& log,
            const std::string& name,
            const ProducerHistory& producer,
            std::pair<Gathered&, ProducerAudit&> into) {
    auto& [gathered, audit] = into;
    const std::vector<ProducedRecord>& records = producer.records;
    // Each process has its own order: requests of a killed one can arrive after those of the next
    // one.
    std::map<std::ptrdiff_t, std::int64_t> last_of;
    for (const AuditedRecord& record : log) {
        const auto index = static_cast<std::size_t>(record.number);
        if (record.producer != name || record.number < 0 || index >= records.size()) continue;
        ++audit.in_log;
        ++gathered.copies[index];
        const ProducedRecord& produced = records[index];
        if (produced.partition == partition && produced.offset == record.offset)
            gathered.in_place[index] = 1;
        const auto process = std::ranges::upper_bound(producer.starts, record.number);
        std::int64_t& last =
            last_of.try_emplace(process - producer.starts.begin(), -1).first->second;
        // A batch that was sent again can be stored a second time, after later ones.
        const bool is_first_copy = gathered.copies[index] == 1;
        if (is_first_copy && record.number < last && audit.out_of_order++ == 0) {
            audit.first_disorder = {
                fmt::format("{} offset {}: record {} after record {}",
                            partition.text(),
                            record.offset,
                            record.number,
                            last),
                {.partition = partition.text(), .offset = record.offset, .client = name}};
        }
        last = std::max(last, record.number);
    }
}

}  // namespace

ProducerAudit audit_producer(const History& history, const std::string& name) {
    ProducerAudit out;
    const auto found = history.producers().find(name);
    if (found == history.producers().end()) return out;
    const std::vector<ProducedRecord>& records = found->second.records;
    Gathered gathered{std::vector<std::int64_t>(records.size(), 0),
                      std::vector<char>(records.size(), 0)};
    for (const auto& [partition, log] : history.log())
        gather(partition, log, name, found->second, {gathered, out});
    for (std::size_t i = 0; i < records.size(); ++i) {
        if (gathered.copies[i] > 1) ++out.duplicated;
        const bool has_offset = found->second.is_acked_by_offset && records[i].offset != no_offset;
        const bool is_there = has_offset ? gathered.in_place[i] != 0 : gathered.copies[i] > 0;
        if (records[i].outcome != Outcome::acked || is_there) continue;
        if (history.may_be_deleted(records[i].partition, records[i].offset)) continue;
        // Compaction removes aborted records; "all-or-nothing" checks the committed ones.
        const bool is_transactional = history.transactions().find(name, std::int64_t(i)) != nullptr;
        if (is_transactional && history.is_compacted(records[i].partition.topic)) continue;
        const SeenRecord acked{.offset = records[i].offset, .key_hash = records[i].key_hash};
        if (history.is_replaced(records[i].partition, acked)) continue;
        if (out.lost++ > 0) continue;
        const Affected record{.partition = records[i].partition.text(),
                              .offset = records[i].offset,
                              .client = name};
        out.first_loss = {
            fmt::format("record {}, acked at {} offset {}", i, record.partition, record.offset),
            record};
    }
    return out;
}

}  // namespace glasslog::sim
