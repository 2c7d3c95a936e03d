#include "sim/properties/transactions.hpp"

#include "sim/specification/transactions.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::sim {
namespace {

// The records of transactions that a read_committed consumer has received in the audit.
class VisibleRecords {
public:
    explicit VisibleRecords(const History& history) {
        for (const auto& [partition, log] : history.visible_log()) {
            for (const AuditedRecord& record : log)
                numbers_.emplace(record.producer, record.number);
        }
    }

    bool has(const std::string& client, std::int64_t number) const {
        return numbers_.contains({client, number});
    }

    // One record that a read_committed consumer has received proves the commit of all.
    bool has_effect(const std::string& client, const ClientTransaction& transaction) const {
        const auto first = numbers_.lower_bound({client, transaction.first});
        return first != numbers_.lower_bound({client, transaction.end}) ||
               transaction.outcome == TransactionOutcome::committed ||
               !transaction.isolated_reader.empty();
    }

private:
    std::set<std::pair<std::string, std::int64_t>> numbers_;
};

// A commit without a result may have had either outcome.
std::optional<Evidence> all_or_nothing(const History& history,
                                       const VisibleRecords& visible,
                                       const std::string& name,
                                       const ClientTransaction& transaction) {
    if (!visible.has_effect(name, transaction)) return std::nullopt;
    const bool may_commit = transaction.outcome == TransactionOutcome::committed ||
                            transaction.outcome == TransactionOutcome::in_doubt;
    for (std::int64_t number = transaction.first; number < transaction.end; ++number) {
        if (visible.has(name, number) == may_commit) continue;
        if (may_commit && history.may_be_removed(name, number)) continue;
        return Evidence{fmt::format("{} is {}, but record {} is {}",
                                    transaction_text(name, transaction),
                                    may_commit ? "committed" : "aborted",
                                    number,
                                    may_commit ? "missing" : "visible"),
                        {.client = name}};
    }
    return std::nullopt;
}

// Up to its last record, the visible log is the log without some records of transactions. The two
// were read at different times, so this does not hold if records can be removed.
std::optional<Evidence> only_transactions_are_hidden(const History& history,
                                                     const TopicPartition& partition) {
    const auto visible = history.visible_log().find(partition);
    if (visible == history.visible_log().end() || history.is_compacted(partition.topic) ||
        history.may_be_deleted(partition, no_offset))
        return std::nullopt;
    const std::vector<AuditedRecord>& log = history.log().at(partition);
    auto next = log.begin();
    for (const AuditedRecord& record : visible->second) {
        for (; next != log.end() && next->offset < record.offset; ++next) {
            if (history.transactions().find(next->producer, next->number) == nullptr)
                return Evidence{fmt::format("{} offset {} is in no transaction, but hidden",
                                            partition.text(),
                                            next->offset),
                                {.partition = partition.text(), .offset = next->offset}};
        }
        if (next == log.end() || next->offset != record.offset ||
            next->value_hash != record.value_hash)
            return Evidence{fmt::format("{} offset {} is visible, but not in the log",
                                        partition.text(),
                                        record.offset),
                            {.partition = partition.text(), .offset = record.offset}};
        ++next;
    }
    return std::nullopt;
}

std::optional<Evidence> all_or_nothing(const History& history, const VisibleRecords& visible) {
    for (const auto& [partition, log] : history.log()) {
        if (auto found = only_transactions_are_hidden(history, partition)) return found;
    }
    for (const auto& [name, client] : history.transactions().clients()) {
        for (const ClientTransaction& transaction : client.transactions) {
            if (auto found = all_or_nothing(history, visible, name, transaction)) return found;
        }
    }
    return std::nullopt;
}

// The client that has replaced the producer of this transaction before its commit, or nullptr. If
// two initializations overlap, either can be the later one.
const std::string* successor_of(const TransactionHistory& history,
                                const TransactionalClient& client,
                                const ClientTransaction& transaction) {
    const auto is_between = [&](const Initialization& one) {
        return one.requested_at > transaction.initialized_at && one.completed_at != 0 &&
               one.completed_at < transaction.commit_requested_at;
    };
    for (const auto& [name, other] : history.clients()) {
        if (other.transactional_id != client.transactional_id) continue;
        if (std::ranges::any_of(other.initializations, is_between)) return &name;
    }
    return nullptr;
}

std::optional<Evidence> zombie_fenced(const TransactionHistory& history,
                                      const VisibleRecords& visible) {
    for (const auto& [name, client] : history.clients()) {
        for (const ClientTransaction& transaction : client.transactions) {
            const std::string* const successor = successor_of(history, client, transaction);
            if (successor == nullptr || !visible.has_effect(name, transaction)) continue;
            return Evidence{fmt::format("{} was committed after {} had taken over the id {}",
                                        transaction_text(name, transaction),
                                        *successor,
                                        client.transactional_id),
                            {.client = name}};
        }
    }
    return std::nullopt;
}

// The client and the first record of a transaction.
using TransactionKey = std::pair<std::string, std::int64_t>;

// Only write-read dependencies count, because the writes of transactions interleave in Kafka.
// The transaction that has written an input.
std::optional<TransactionKey> writer_of(const History& history, const TransactionInput& input) {
    const auto log = history.log().find(input.partition);
    if (log == history.log().end()) return std::nullopt;
    const auto at = std::ranges::lower_bound(log->second, input.offset, {}, &AuditedRecord::offset);
    if (at == log->second.end() || at->offset != input.offset) return std::nullopt;
    const ClientTransaction* const writer = history.transactions().find(at->producer, at->number);
    if (writer == nullptr) return std::nullopt;
    return TransactionKey{at->producer, writer->first};
}

// A transaction, and those that have processed its records.
struct ReadVertex {
    std::int64_t writer_count = 0;
    std::vector<ReadVertex*> readers;
};

using ReadGraph = std::map<TransactionKey, ReadVertex>;

void add_reads(const History& history,
               const std::string& name,
               const ClientTransaction& transaction,
               ReadGraph& graph) {
    ReadVertex& reader = graph[{name, transaction.first}];
    for (const TransactionInput& input : transaction.inputs) {
        const std::optional<TransactionKey> writer = writer_of(history, input);
        if (!writer) continue;
        graph[*writer].readers.push_back(&reader);
        ++reader.writer_count;
    }
}

// Removes transactions whose writers are all removed. What remains is in a cycle, or behind one.
std::optional<std::string> no_circular_read(const History& history) {
    const TransactionHistory& transactions = history.transactions();
    ReadGraph graph;
    for (const auto& [name, client] : transactions.clients()) {
        for (const ClientTransaction& transaction : client.transactions)
            add_reads(history, name, transaction, graph);
    }
    std::vector<ReadVertex*> removed;
    for (auto& [key, vertex] : graph) {
        if (vertex.writer_count == 0) removed.push_back(&vertex);
    }
    for (std::size_t i = 0; i < removed.size(); ++i) {
        for (ReadVertex* const reader : removed[i]->readers) {
            if (--reader->writer_count == 0) removed.push_back(reader);
        }
    }
    for (const auto& [key, vertex] : graph) {
        if (vertex.writer_count == 0) continue;
        return transaction_text(key.first, *transactions.find(key.first, key.second)) +
               " depends on transactions that have read their own results";
    }
    return std::nullopt;
}

// How often each offset was processed, by group and partition.
using ProcessedOffsets = std::map<std::pair<std::string, TopicPartition>, std::map<Offset, int>>;

ProcessedOffsets processed_offsets(const History& history, const VisibleRecords& visible) {
    ProcessedOffsets processed;
    for (const auto& [name, client] : history.transactions().clients()) {
        for (const ClientTransaction& transaction : client.transactions) {
            const int count = visible.has_effect(name, transaction) ? 1 : 0;
            for (const TransactionInput& input : transaction.inputs)
                processed[{client.group, input.partition}][input.offset] += count;
        }
    }
    return processed;
}

// Inputs below the first one that the group has received do not count: it may start at `latest`.
std::optional<Evidence> exactly_once(const std::map<Offset, int>& processed,
                                     const std::vector<AuditedRecord>& inputs,
                                     Offset committed) {
    for (const auto& [offset, count] : processed) {
        if (count > 1)
            return Evidence{fmt::format("offset {} has {} committed results", offset, count),
                            {.offset = offset}};
        if (count == 1) committed = std::max(committed, offset + 1);
    }
    for (const AuditedRecord& input : inputs) {
        if (input.offset < processed.begin()->first || input.offset >= committed) continue;
        const auto found = processed.find(input.offset);
        if (found == processed.end() || found->second == 0)
            return Evidence{fmt::format("offset {} has no committed result", input.offset),
                            {.offset = input.offset}};
    }
    return std::nullopt;
}

std::optional<Evidence> exactly_once(const History& history,
                                     const VisibleRecords& visible,
                                     const GroupPositions& committed) {
    static const std::vector<AuditedRecord> empty;
    for (const auto& [key, processed] : processed_offsets(history, visible)) {
        const auto log = history.visible_log().find(key.second);
        const auto position = committed.find(key);
        const auto found = exactly_once(processed,
                                        log == history.visible_log().end() ? empty : log->second,
                                        position == committed.end() ? no_offset : position->second);
        if (!found) continue;
        return Evidence{
            fmt::format("{}: {} {}", key.first, key.second.text(), found->text),
            {.partition = key.second.text(), .offset = found->affected.offset, .group = key.first}};
    }
    return std::nullopt;
}

const char* decision_text(log::EndMarker::Kind kind) {
    return kind == log::EndMarker::Kind::commit ? "commit" : "abort";
}

}  // namespace

void check_transactions(const History& history,
                        const GroupPositions& committed,
                        const Reporter& report) {
    const VisibleRecords visible(history);
    report(property::no_precommitted_read, history.transactions().precommitted_read());
    report(property::no_aborted_read, history.transactions().aborted_read());
    report(property::all_or_nothing, all_or_nothing(history, visible));
    report(property::zombie_fenced, zombie_fenced(history.transactions(), visible));
    report(property::no_circular_read, no_circular_read(history));
    report(property::exactly_once, exactly_once(history, visible, committed));
}

void ProducerLedger::advance(const coordinator::transaction::Transaction& next) {
    using coordinator::transaction::Phase;
    const bool is_open = next.phase == Phase::ongoing || is_prepared(next.phase);
    if (is_open && stored.phase != Phase::ongoing) ++number;
    stored = next;
    if (!is_prepared(next.phase)) return;
    const auto kind = next.phase == Phase::prepare_commit ? log::EndMarker::Kind::commit
                                                          : log::EndMarker::Kind::abort;
    decisions[number] = kind;
    markers.emplace(next.producer.epoch, kind);
}

std::optional<std::string> added_before_data(const ProducerLedger& producer,
                                             const client::TopicPartition& partition,
                                             const log::BatchFacts& batch) {
    const auto& stored = producer.stored;
    const auto topic = stored.partitions.find(partition.topic);
    const bool is_added =
        topic != stored.partitions.end() && topic->second.contains(partition.partition);
    const int age = stored.producer.epoch.value() - batch.producer_epoch.value();
    if (is_added && (age == 0 || (age == 1 && is_prepared(stored.phase)))) return std::nullopt;
    return fmt::format("the batch at {} has epoch {}, but {} is {} with epoch {}{}",
                       batch.base_offset,
                       batch.producer_epoch,
                       producer.transactional_id,
                       name_of(stored.phase),
                       stored.producer.epoch,
                       is_added ? "" : ", without this partition");
}

std::optional<std::string> marker_is_decided(const ProducerLedger& producer,
                                             const trace::kinds::MarkerAppended& marker) {
    using Kind = log::EndMarker::Kind;
    const Kind kind = marker.result == trace::MarkerResult::commit ? Kind::commit : Kind::abort;
    if (producer.markers.contains({marker.producer_epoch, kind})) return std::nullopt;
    return fmt::format("the {} marker of {} at {} is written before the decision is committed",
                       marker.result,
                       producer.transactional_id,
                       marker.offset);
}

std::optional<std::string> decision_is_kept(const ProducerLedger& producer,
                                            const coordinator::transaction::Transaction& next) {
    using coordinator::transaction::Phase;
    const Phase phase = producer.stored.phase;
    const Phase due =
        phase == Phase::prepare_commit ? Phase::complete_commit : Phase::complete_abort;
    if (!is_prepared(phase) || next.phase == due) return std::nullopt;
    return fmt::format("{} changes from {} to {}",
                       producer.transactional_id,
                       name_of(phase),
                       name_of(next.phase));
}

std::optional<std::string> marker_matches_decision(const ProducerLedger& producer,
                                                   const OpenTransaction& open,
                                                   const log::BatchFacts& marker) {
    const auto decision = producer.decisions.find(open.number);
    const bool is_decided = decision != producer.decisions.end();
    if (is_decided && decision->second == marker.marker->kind) return std::nullopt;
    return fmt::format("the {} marker at {} ends the transaction of {} at {}, whose decision is {}",
                       decision_text(marker.marker->kind),
                       marker.base_offset,
                       producer.transactional_id,
                       open.first,
                       is_decided ? decision_text(decision->second) : "missing");
}

std::optional<std::string> marker_precedes_next(const ProducerLedger& producer,
                                                const OpenTransaction& open,
                                                const log::BatchFacts& batch) {
    if (open.number == producer.number) return std::nullopt;
    return fmt::format("{} continues at {}, but its earlier transaction at {} has no marker",
                       producer.transactional_id,
                       batch.base_offset,
                       open.first);
}

std::optional<std::string> coordinator_fenced(const PartitionLedger& partition,
                                              const log::BatchFacts& marker) {
    const auto last = partition.coordinator_epochs.find(marker.producer_id);
    if (last == partition.coordinator_epochs.end()) return std::nullopt;
    if (marker.marker->coordinator_epoch >= last->second) return std::nullopt;
    return fmt::format("the marker at {} has coordinator epoch {}, after one with epoch {}",
                       marker.base_offset,
                       marker.marker->coordinator_epoch,
                       last->second);
}

std::optional<std::string> last_stable_offset_exact(const ProducerLedgers& producers,
                                                    const PartitionLedger& partition,
                                                    const StableOffsets& reported) {
    Offset lowest = reported.high_watermark;
    Offset highest = reported.high_watermark;
    for (const auto& [id, open] : partition.open) {
        const Offset first = std::max(open.first, reported.log_start);
        lowest = std::min(lowest, open.first);
        if (!producers.at(id).decisions.contains(open.number)) highest = std::min(highest, first);
    }
    if (lowest <= reported.last_stable && reported.last_stable <= highest) return std::nullopt;
    return fmt::format("the last stable offset is {}, but should be {}",
                       reported.last_stable,
                       lowest);
}

std::optional<std::string> no_hanging_transaction(const ProducerLedgers& producers,
                                                  const PartitionLedger& partition) {
    if (partition.open.empty()) return std::nullopt;
    const auto& [id, open] = *partition.open.begin();
    return fmt::format("the transaction of {} at {} has no marker; its coordinator is in state {}",
                       producers.at(id).transactional_id,
                       open.first,
                       name_of(producers.at(id).stored.phase));
}

std::optional<std::string> no_hanging_transaction(const ProducerLedgers& producers) {
    for (const auto& [id, producer] : producers) {
        const auto phase = producer.stored.phase;
        if (phase != coordinator::transaction::Phase::ongoing && !is_prepared(phase)) continue;
        return fmt::format("{} stays in state {}", producer.transactional_id, name_of(phase));
    }
    return std::nullopt;
}

}  // namespace glasslog::sim
