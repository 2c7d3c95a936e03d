#include "sim/properties/transactions.hpp"

#include "sim/properties/clients.hpp"
#include "sim/specification/transactions.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <string_view>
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

Evidence excused(Evidence evidence, std::string excuse) {
    evidence.excuse = std::move(excuse);
    return evidence;
}

// Reports the first violation that has an excuse, and the first one that has none.
class Findings {
public:
    Findings(const Property& property, const Reporter& report)
        : property_(property), report_(report) {}

    void add(const std::optional<Evidence>& evidence) {
        if (!evidence || std::exchange(evidence->excuse.empty() ? has_real_ : has_excused_, true))
            return report_.compared(property_);
        report_(property_, evidence);
    }

private:
    const Property& property_;
    const Reporter& report_;
    bool has_real_ = false;
    bool has_excused_ = false;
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
        const auto gone = may_commit ? history.why_gone(name, number) : std::nullopt;
        if (gone && is_intended(*gone)) continue;
        const auto why_allowed = may_commit ? why_invisible : why_not_atomic;
        return excused({fmt::format("{} is {}, but record {} is {}",
                                    transaction_text(name, transaction),
                                    may_commit ? "committed" : "aborted",
                                    number,
                                    may_commit ? "missing" : "visible"),
                        {.client = name}},
                       gone ? excuse_for(gone) : why_allowed(history, name, number));
    }
    return std::nullopt;
}

// Up to its last record, the visible log is the log without some records of transactions. The two
// were read at different times, so either can lack a record that was removed, and the log, which
// was read first, can lack one that arrived late.
std::optional<Evidence> only_transactions_are_hidden(const History& history,
                                                     const TopicPartition& partition,
                                                     const std::vector<AuditedRecord>& log,
                                                     const std::vector<AuditedRecord>& visible) {
    const auto is_due = [&](const AuditedRecord& record) {
        const Instant sent_at = history.sent_at(record.producer, record.number);
        return !history.promises().why_gone({partition, record.offset, sent_at});
    };
    // The history has no transactions of guests, so for their records the markers decide.
    const auto is_of_transaction = [&](const AuditedRecord& record) {
        return history.transactions().find(record.producer, record.number) != nullptr ||
               (history.guests().are_declared &&
                history.promises().of(partition).facts_at(record.offset).is_aborted);
    };
    const auto evidence = [&](const AuditedRecord& record, std::string_view what) {
        return Evidence{fmt::format("{} offset {} is {}", partition.text(), record.offset, what),
                        {.partition = partition.text(), .offset = record.offset}};
    };
    auto next = log.begin();
    for (const AuditedRecord& record : visible) {
        for (; next != log.end() && next->offset < record.offset; ++next) {
            if (!is_of_transaction(*next) && is_due(*next))
                return evidence(*next, "in no transaction, but hidden");
        }
        if (is_after_audit(history, partition, record.offset)) continue;
        const bool is_there = next != log.end() && next->offset == record.offset;
        if (is_there ? next->value_hash != record.value_hash : is_due(record))
            return evidence(record, "visible, but not in the log");
        if (is_there) ++next;
    }
    return std::nullopt;
}

void check_atomicity(const History& history, const VisibleRecords& visible, Findings findings) {
    for (const auto& [partition, log] : history.log()) {
        const auto shown = history.visible_log().find(partition);
        if (shown == history.visible_log().end()) continue;
        if (auto found = only_transactions_are_hidden(history, partition, log, shown->second))
            findings.add(found);
    }
    for (const auto& [name, client] : history.transactions().clients()) {
        for (const ClientTransaction& transaction : client.transactions)
            findings.add(all_or_nothing(history, visible, name, transaction));
    }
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

std::optional<Evidence> zombie_commit(const History& history,
                                      const std::string& name,
                                      const ClientTransaction& transaction,
                                      const std::string& successor) {
    return excused({fmt::format("{} was committed after {} had taken over the id {}",
                                transaction_text(name, transaction),
                                successor,
                                history.transactions().clients().at(name).transactional_id),
                    {.client = name}},
                   why_not_atomic(history, name, transaction.first));
}

void check_zombies(const History& history, const VisibleRecords& visible, Findings findings) {
    for (const auto& [name, client] : history.transactions().clients()) {
        for (const ClientTransaction& transaction : client.transactions) {
            const std::string* const successor =
                successor_of(history.transactions(), client, transaction);
            if (successor == nullptr) continue;
            findings.add(visible.has_effect(name, transaction)
                             ? zombie_commit(history, name, transaction, *successor)
                             : std::nullopt);
        }
    }
}

// The client and the first record of a transaction.
using TransactionKey = std::pair<std::string, std::int64_t>;

// Returns the transaction that has written an input. Only such dependencies count, because the
// writes of transactions interleave in Kafka.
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
        // Another record may have the offset of the input by now.
        if (history.promises().of_topic(input.partition.topic).incarnation > 0) continue;
        const std::optional<TransactionKey> writer = writer_of(history, input);
        if (!writer) continue;
        graph[*writer].readers.push_back(&reader);
        ++reader.writer_count;
    }
}

// Removes transactions whose writers are all removed. What remains is in a cycle, or behind one.
void check_circular_reads(const History& history, const Reporter& report) {
    const TransactionHistory& transactions = history.transactions();
    ReadGraph graph;
    for (const auto& [name, client] : transactions.clients()) {
        for (const ClientTransaction& transaction : client.transactions)
            add_reads(history, name, transaction, graph);
    }
    std::vector<ReadVertex*> removed;
    for (auto& [key, vertex] : graph) {
        report.compared(property::no_circular_read, vertex.writer_count);
        if (vertex.writer_count == 0) removed.push_back(&vertex);
    }
    for (std::size_t i = 0; i < removed.size(); ++i) {
        for (ReadVertex* const reader : removed[i]->readers) {
            if (--reader->writer_count == 0) removed.push_back(reader);
        }
    }
    for (const auto& [key, vertex] : graph) {
        if (vertex.writer_count == 0) continue;
        return report(property::no_circular_read,
                      transaction_text(key.first, *transactions.find(key.first, key.second)) +
                          " depends on transactions that have read their own results");
    }
}

// The committed transactions that have processed one input.
struct ResultCount {
    int certain = 0;
    int possible = 0;    // their outcome is unknown, and their records are deleted
    std::string excuse;  // for one of the transactions that have processed it
};

using ResultCounts = std::map<Offset, ResultCount>;

// Only its records could show whether a commit without a response has succeeded.
bool is_outcome_hidden(const History& history,
                       const std::string& name,
                       const ClientTransaction& transaction) {
    if (transaction.outcome != TransactionOutcome::in_doubt) return false;
    for (std::int64_t number = transaction.first; number < transaction.end; ++number) {
        if (!history.why_gone(name, number)) return false;
    }
    return true;
}

void count_results(const History& history,
                   const VisibleRecords& visible,
                   const std::string& name,
                   std::map<std::pair<std::string, TopicPartition>, ResultCounts>& counts) {
    const TransactionalClient& client = history.transactions().clients().at(name);
    for (const ClientTransaction& transaction : client.transactions) {
        if (transaction.inputs.empty()) continue;
        const bool is_committed = visible.has_effect(name, transaction);
        const bool is_hidden = !is_committed && is_outcome_hidden(history, name, transaction);
        const std::string excuse = why_not_atomic(history, name, transaction.first);
        for (const TransactionInput& input : transaction.inputs) {
            ResultCount& count = counts[{client.group, input.partition}][input.offset];
            count.certain += is_committed ? 1 : 0;
            count.possible += is_hidden ? 1 : 0;
            if (!excuse.empty()) count.excuse = excuse;
        }
    }
}

// Returns the visible records that no replica may have removed. Each replica compacts and deletes
// on its own (Kafka's design, "Log Compaction"), so the audit can find a record on one leader that
// the group could not get from another.
std::vector<AuditedRecord> due_inputs(const History& history, const TopicPartition& partition) {
    const auto log = history.visible_log().find(partition);
    if (log == history.visible_log().end()) return {};
    const PartitionFate& fate = history.promises().of(partition);
    std::vector<AuditedRecord> inputs;
    for (const AuditedRecord& record : log->second) {
        if (record.offset >= fate.log_start && !fate.may_be_compacted(record.offset))
            inputs.push_back(record);
    }
    return inputs;
}

// Inputs below the first one that the group has received do not count: it may start at `latest`.
std::optional<Evidence> exactly_once(const ResultCounts& counts,
                                     const std::vector<AuditedRecord>& inputs,
                                     Offset committed,
                                     const GroupExcuses& excuses) {
    std::optional<Evidence> allowed;
    const auto is_real = [&](std::string text, Offset offset, const std::string& of_group) {
        const auto count = counts.find(offset);
        const bool has_own = count != counts.end() && !count->second.excuse.empty();
        const std::string& excuse = has_own ? count->second.excuse : of_group;
        if (!allowed || excuse.empty())
            allowed = excused({std::move(text), {.offset = offset}}, excuse);
        return excuse.empty();
    };
    std::optional<Offset> first;
    for (const auto& [offset, count] : counts) {
        if (!first && (count.certain > 0 || !excuses.starts_at_latest)) first = offset;
        if (count.certain > 0) committed = std::max(committed, offset + 1);
        if (count.certain > 1 &&
            is_real(fmt::format("offset {} has {} committed results", offset, count.certain),
                    offset,
                    excuses.for_two))
            return allowed;
    }
    for (const AuditedRecord& input : inputs) {
        if (!first || input.offset < *first || input.offset >= committed) continue;
        const auto count = counts.find(input.offset);
        if (count != counts.end() && count->second.certain + count->second.possible > 0) continue;
        if (is_real(fmt::format("offset {} has no committed result", input.offset),
                    input.offset,
                    excuses.for_none))
            return allowed;
    }
    return allowed;
}

// An offset does not tell an input of a deleted topic from one of its successor.
void check_results(const History& history,
                   const VisibleRecords& visible,
                   const GroupPositions& committed,
                   const ExcusesOfGroup& excuses_of,
                   const Reporter& report) {
    std::map<std::pair<std::string, TopicPartition>, ResultCounts> all;
    for (const auto& [name, client] : history.transactions().clients())
        count_results(history, visible, name, all);
    for (const auto& [key, counts] : all) {
        const auto& [group, partition] = key;
        if (history.promises().of_topic(partition.topic).incarnation > 0) continue;
        const auto position = committed.find(key);
        GroupExcuses excuses = excuses_of ? excuses_of(group, partition) : GroupExcuses();
        if (excuses.for_none.empty()) excuses.for_none = history.transactions().obstacle();
        auto found = exactly_once(counts,
                                  due_inputs(history, partition),
                                  position == committed.end() ? no_offset : position->second,
                                  excuses);
        report.compared(property::exactly_once, std::ssize(counts));
        if (!found) continue;
        found->text = fmt::format("{}: {} {}", group, partition.text(), found->text);
        found->affected.partition = partition.text();
        found->affected.group = group;
        report(property::exactly_once, found);
    }
}

// Counts the records of transactions that a read_committed consumer has reached: it has received
// them, has passed over them, or has waited in front of them.
void count_reached_records(const History& history, const Reporter& report) {
    const auto is_reached = [&](const ProducedRecord& record) {
        return std::ranges::any_of(history.consumers(), [&](const auto& entry) {
            const auto& [name, consumer] = entry;
            const auto next = consumer.next.find(record.partition);
            return consumer.is_read_committed && next != consumer.next.end() &&
                   record.offset != no_offset && record.offset <= next->second;
        });
    };
    std::int64_t count = 0;
    std::int64_t aborted_count = 0;
    for (const auto& [name, producer] : history.producers()) {
        if (!history.transactions().clients().contains(name)) continue;
        for (std::size_t i = 0; i < producer.records.size(); ++i) {
            if (!is_reached(producer.records[i])) continue;
            ++count;
            const auto* const own = history.transactions().find(name, static_cast<std::int64_t>(i));
            if (own != nullptr && own->outcome == TransactionOutcome::aborted) ++aborted_count;
        }
    }
    count = std::max(count, history.transactions().isolated_read_count());
    report.compared(property::no_precommitted_read, count);
    report.compared(property::no_aborted_read, aborted_count);
}

using coordinator::transaction::Transaction;

bool has_all_partitions(const Transaction& later, const Transaction& earlier) {
    return std::ranges::all_of(earlier.partitions, [&](const auto& topic) {
        const auto own = later.partitions.find(topic.first);
        return own != later.partitions.end() && std::ranges::includes(own->second, topic.second);
    });
}

// Returns nullptr if the epoch of `after` can follow that of `before`.
const char* wrong_epoch(const Transaction& before, const Transaction& after, bool has_timed_out) {
    using coordinator::transaction::epoch_max;
    if (after.producer.id != before.producer.id)
        return before.producer.epoch < epoch_max ? "changes its producer id too early" : nullptr;
    if (after.producer.epoch < before.producer.epoch) return "returns to a lower epoch";
    const bool must_fence =
        has_timed_out || (is_prepared(after.phase) &&
                          after.client_version >= coordinator::transaction::epoch_bump_version);
    const bool keeps_epoch = after.producer == before.producer && after.producer.epoch <= epoch_max;
    return must_fence && keeps_epoch ? "ends a transaction without a new epoch" : nullptr;
}

// Returns nullptr if `after` begins or continues a transaction as it should.
const char* wrong_continuation(const Transaction& before, const Transaction& after) {
    using coordinator::transaction::Phase;
    if (before.phase != Phase::ongoing) {
        const bool is_stale = after.phase == Phase::ongoing && after.started != after.updated;
        return is_stale ? "begins a transaction with a wrong start time" : nullptr;
    }
    if (after.phase != Phase::ongoing && !is_prepared(after.phase))
        return "drops its transaction without a decision";
    if (after.started != before.started) return "changes the start time of its transaction";
    return has_all_partitions(after, before) ? nullptr : "loses a partition of its transaction";
}

const char* decision_text(log::EndMarker::Kind kind) {
    return kind == log::EndMarker::Kind::commit ? "commit" : "abort";
}

}  // namespace

void check_transactions(const History& history,
                        const GroupPositions& committed,
                        const Reporter& report,
                        const ExcusesOfGroup& excuses_of) {
    const VisibleRecords visible(history);
    report_wrong_reads(history, report);
    count_reached_records(history, report);
    check_atomicity(history, visible, {property::all_or_nothing, report});
    check_zombies(history, visible, {property::zombie_fenced, report});
    check_circular_reads(history, report);
    check_results(history, visible, committed, excuses_of, report);
}

void report_wrong_reads(const History& history, const Reporter& report) {
    for (const auto& [name, client] : history.transactions().clients()) {
        const auto check = [&, &writer = name](const Property& rule,
                                               const std::optional<WrongRead>& read) {
            if (!read) return;
            report(rule, excused(read->evidence, why_not_atomic(history, writer, read->number)));
        };
        check(property::no_precommitted_read, client.precommitted_read);
        check(property::no_aborted_read, client.aborted_read);
    }
}

std::string why_not_atomic(const History& history, const std::string& client, std::int64_t number) {
    const TransactionalClient& own = history.transactions().clients().at(client);
    if (!own.excuse.empty()) return own.excuse;
    const ClientTransaction* const transaction = history.transactions().find(client, number);
    if (transaction != nullptr && transaction->has_stale_requests)
        return client + " has kept its epoch after a request without a response";
    const bool is_deleted = history.promises().was_deleted_since({own.topic, PartitionIndex(0)},
                                                                 history.sent_at(client, number));
    return is_deleted ? excuse_for(LossReason::topic_deleted) : "";
}

std::string why_invisible(const History& history, const std::string& client, std::int64_t number) {
    const std::string excuse = why_not_atomic(history, client, number);
    return excuse.empty() ? history.transactions().obstacle() : excuse;
}

std::string why_hidden_later(const History& history, const AuditedRecord& record) {
    const ClientTransaction* const own =
        history.transactions().find(record.producer, record.number);
    const bool may_be_committed =
        own != nullptr && (own->outcome == TransactionOutcome::committed ||
                           own->outcome == TransactionOutcome::in_doubt);
    return may_be_committed ? why_not_atomic(history, record.producer, record.number) : "";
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

std::optional<std::string> state_follows(const StateChange& change) {
    const auto& [id, before, after, has_timed_out, are_clocks_exact] = change;
    if (after == nullptr) {
        if (before.phase != coordinator::transaction::Phase::ongoing && !is_prepared(before.phase))
            return std::nullopt;
        return fmt::format("{} expires in state {}", id, name_of(before.phase));
    }
    const char* wrong = wrong_epoch(before, *after, has_timed_out);
    if (wrong == nullptr) wrong = wrong_continuation(before, *after);
    if (wrong != nullptr) return fmt::format("{} {}", id, wrong);
    // The clock of a coordinator counts whole milliseconds.
    const std::int64_t age_ms = after->updated.milliseconds() - before.started.milliseconds();
    if (!has_timed_out || !are_clocks_exact || age_ms + 2 >= before.timeout_ms) return std::nullopt;
    return fmt::format("{} times out after {} ms instead of {}", id, age_ms, before.timeout_ms);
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
        lowest = std::min(lowest, open.first);
        const auto kept = open.batches.lower_bound(reported.log_start);
        if (kept != open.batches.end() && !producers.at(id).decisions.contains(open.number))
            highest = std::min(highest, std::max(kept->second, reported.log_start));
    }
    if (lowest <= reported.last_stable && reported.last_stable <= highest) return std::nullopt;
    return fmt::format("the last stable offset is {}, but should be {}",
                       reported.last_stable,
                       lowest);
}

std::string hanging_text(const ProducerLedger& producer, const OpenTransaction& open) {
    return fmt::format("the transaction of {} at {} has no marker; its coordinator is in state {}",
                       producer.transactional_id,
                       open.first,
                       name_of(producer.stored.phase));
}

std::optional<std::string> no_hanging_transaction(const ProducerLedger& producer) {
    const auto phase = producer.stored.phase;
    if (phase != coordinator::transaction::Phase::ongoing && !is_prepared(phase))
        return std::nullopt;
    return fmt::format("{} stays in state {}", producer.transactional_id, name_of(phase));
}

}  // namespace glasslog::sim
