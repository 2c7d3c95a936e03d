#include "core/coordinator/transaction/machine/step.hpp"

#include "core/base/check.hpp"

#include <algorithm>

namespace glasslog::coordinator::transaction {
namespace {

// The value of Record::replaced when a new producer has caused an abort. The epoch of that abort is
// then not meant for the old producer.
constexpr Producer nobody;

// The margin is for the transactions of ids that exist, and for a new id while an idle one is
// evicted. A wider one would use up the memory that is kept for other tenants.
std::int64_t with_margin(std::int64_t limit) {
    return limit + std::min(limit / 2, INT64_MAX - limit);
}

// Returns the stored transaction in its next phase, as the basis of the next record.
Transaction successor(const Step& step, Phase phase) {
    CHECK(may_follow(step.entry->stored.phase, phase));
    Transaction next = step.entry->stored;
    next.phase = phase;
    next.previous_id = next.producer.id;
    next.updated = step.context.wall;
    return next;
}

Producer with_next_epoch(Producer producer, EpochRule rule) {
    // `kept` is a planted mistake. The epoch stops at epoch_max + 1, because the next one would be
    // negative and fence nobody. The invariant `EpochMonotonic` checks it.
    if (rule == EpochRule::bumped && producer.epoch <= epoch_max) ++producer.epoch;
    return producer;
}

// Returns an abort that the producer has not requested. It raises the epoch, because the producer
// may only be paused. Suppose that it has written a debit, which is now aborted. If it could
// continue with its epoch, it would write the credit and commit that alone (KAFKA-6119). The
// markers carry the new epoch, so they also fence the producer in the partitions. The property
// `all-or-nothing` checks it.
Record fencing_abort(const Step& step, EpochRule rule, Cause cause) {
    Transaction next = successor(step, Phase::prepare_abort);
    next.producer = with_next_epoch(next.producer, rule);
    next.client_version = feature_level(step.context.image);
    return {.id = step.id, .value = std::move(next), .cause = cause};
}

// ---------------------------------------------------------------------------------- InitProducerId

Outcome initialized(const Step& step, const InitProducer& request, Producer producer) {
    CHECK(step.entry == nullptr || may_follow(step.entry->stored.phase, Phase::empty));
    const bool is_restart = step.entry != nullptr && !request.current;
    if (is_restart && step.options.rules.epoch_at_init == EpochRule::bumped)
        CHECK(producer != step.entry->stored.producer);
    CHECK(producer.epoch <= epoch_max);
    Transaction next{.producer = producer,
                     .previous_id = step.entry ? step.entry->stored.producer.id : producer.id,
                     .timeout_ms = request.timeout_ms,
                     .updated = step.context.wall};
    return {producer, Record{step.id, std::move(next), request.current, Cause::producer_started}};
}

Outcome with_new_id(const Step& step, const InitProducer& request) {
    if (!step.unused_id) return {NeedsProducerId{}};
    return initialized(step, request, {*step.unused_id, ProducerEpoch(0)});
}

// The new producer retries until the abort is complete. If it could start earlier, the open records
// of its predecessor would become a part of its own first transaction. initialized() asserts that
// no transaction is open.
Outcome abort_for_init(const Step& step, const InitProducer& request) {
    Record record = fencing_abort(step, step.options.rules.epoch_at_init, Cause::epoch_requested);
    record.replaced = request.current.value_or(nobody);
    return {WireError::concurrent_transactions, std::move(record)};
}

// ------------------------------------------------------------------------------ AddPartitionsToTxn

bool contains(const Partitions& all, const std::string& topic, PartitionIndex index) {
    const auto found = all.find(topic);
    return found != all.end() && found->second.contains(index);
}

// Returns the result of `error_of(topic, index)` for each partition, with `others` in place of a
// success. Returns nullopt if all have succeeded.
template <typename ErrorOf>
std::optional<PartitionErrors> errors_of(const Partitions& partitions,
                                         WireError others,
                                         const ErrorOf& error_of) {
    PartitionErrors errors;
    bool has_error = false;
    for (const auto& [topic, indexes] : partitions) {
        auto& of_topic = errors[topic];
        for (const PartitionIndex index : indexes) {
            const WireError error = error_of(topic, index);
            has_error = has_error || error != WireError::none;
            of_topic[index] = error == WireError::none ? others : error;
        }
    }
    if (!has_error) return std::nullopt;
    return errors;
}

// Only partitions that this coordinator sees in its metadata are added. The MarkerSender regards a
// partition that it does not find as deleted, so one that is merely too new would get no marker.
// The transaction would stay open there. The test `AddsNoPartitionIfOneIsUnknown` checks it.
std::optional<PartitionErrors> invalid_partitions(const Step& step, const AddPartitions& request) {
    const auto error_of = [&](const std::string& name, PartitionIndex index) {
        if (request.addition == Addition::by_producer && metadata::is_internal_topic(name))
            return WireError::topic_authorization_failed;
        const metadata::Topic* topic = step.context.image.find_topic(name);
        const bool exists = topic != nullptr && topic->find(index) != nullptr;
        return exists ? WireError::none : WireError::unknown_topic_or_partition;
    };
    return errors_of(request.partitions, WireError::operation_not_attempted, error_of);
}

// Succeeds only for the current producer, and only while no decision is being carried out.
WireError check_producer(const Step& step, Producer producer) {
    if (step.id.empty()) return WireError::invalid_request;
    if (step.entry == nullptr) return WireError::invalid_producer_id_mapping;
    const Transaction& stored = step.entry->stored;
    // A partition that was added now would miss the markers, which are already on their way. This
    // test comes first, because the producer may already use the id that it gets at the completion.
    // successor() asserts it.
    if (is_prepared(stored.phase)) return WireError::concurrent_transactions;
    // The id changes when its epochs run out, or after the transactional id has expired. The next
    // test would refuse a former id too, so this one only chooses Kafka's error for it. add() and
    // prepare() assert the id.
    if (producer.id != stored.producer.id) return WireError::invalid_producer_id_mapping;
    // Suppose that A pauses, and its replacement B begins a transaction with the next epoch.
    // Without the first comparison, A's late EndTxn would commit the half of that transaction that
    // B has written; the property `zombie-fenced` checks it. The second one matters after an abort
    // at epoch_max, which stores the last possible epoch. A client that claimed it could begin a
    // transaction that no abort can fence: it would go on writing after its timeout, and commit the
    // rest alone. add() asserts this bound.
    const bool is_current = producer == stored.producer && producer.epoch <= epoch_max;
    return is_current ? WireError::none : WireError::producer_fenced;
}

// The producer writes to a partition only after this record is committed. So every coordinator that
// may have to end the transaction finds the partition in the log, and sends it a marker. The
// property `added-before-data` checks it.
Outcome add(const Step& step, const AddPartitions& request) {
    CHECK(request.producer.id == step.entry->stored.producer.id);
    CHECK(step.entry->stored.producer.epoch <= epoch_max);
    if (!step.memory.may_grow(with_margin(step.options.memory_bytes_max)))
        return {WireError::coordinator_not_available};
    // The timeout counts from the first partition, so that further ones cannot extend it.
    Transaction next = successor(step, Phase::ongoing);
    if (step.entry->stored.phase != Phase::ongoing) next.started = step.context.wall;
    for (const auto& [topic, indexes] : request.partitions)
        next.partitions[topic].insert(indexes.begin(), indexes.end());
    next.client_version = request.addition == Addition::by_leader ? epoch_bump_version : 0;
    return {WireError::none,
            Record{.id = step.id, .value = std::move(next), .cause = Cause::partitions_added}};
}

// ------------------------------------------------------------------------------------------ EndTxn

// True if the last transaction had this producer, and its end has raised the epoch or changed the
// id. The request is then a retry. A still older epoch belongs to an earlier transaction, whose
// outcome is no longer known. An epoch above epoch_max is never returned: nothing could fence its
// holder. repeat_end() asserts that bound.
bool is_predecessor(const Transaction& stored, Producer producer) {
    const bool is_complete =
        stored.phase == Phase::complete_commit || stored.phase == Phase::complete_abort;
    if (!is_complete || stored.producer.epoch > epoch_max) return false;
    // An EndTxn before version 5 raises no epoch. Suppose that B replaces A, gets the next epoch,
    // and aborts a transaction in this way. If A's abort passed for a retry, A would get B's epoch,
    // and both could write. Kafka compares only the epochs. The test
    // `TheEndOfAnOlderClientIsNotTakenForThatOfAReplacedProducer` checks it.
    if (stored.client_version < epoch_bump_version) return false;
    if (producer.id == stored.producer.id)
        return producer.epoch.value() + 1 == stored.producer.epoch.value();
    return producer == Producer{stored.previous_id, epoch_max} &&
           stored.producer.epoch == ProducerEpoch(0);
}

// A repeated request succeeds only if it asks for the stored outcome. Otherwise a producer whose
// transaction was aborted at its timeout would believe that it has committed. The property
// `all-or-nothing` checks it.
Outcome repeat_end(const Transaction& stored, const EndTransaction& request) {
    const Phase wanted = request.commits ? Phase::complete_commit : Phase::complete_abort;
    if (stored.phase != wanted) return {WireError::invalid_txn_state};
    CHECK(stored.producer.epoch <= epoch_max);
    return {stored.producer};
}

// True if the coordinator has aborted the transaction of a producer at epoch_max. It had no new
// producer id to give at that moment.
bool was_aborted_at_last_epoch(const Transaction& stored, Producer producer) {
    return stored.phase == Phase::complete_abort && stored.producer.epoch > epoch_max &&
           producer == Producer{stored.producer.id, epoch_max};
}

Outcome prepare(const Step& step, const EndTransaction& request) {
    CHECK(request.producer.id == step.entry->stored.producer.id);
    Transaction next =
        successor(step, request.commits ? Phase::prepare_commit : Phase::prepare_abort);
    if (step.entry->stored.phase != Phase::ongoing) next.started = step.context.wall;
    next.client_version = request.bumps_epoch ? epoch_bump_version : 0;
    Record record{.id = step.id, .cause = Cause::ended};
    // With a new epoch for each transaction, a delayed batch or EndTxn of an aborted transaction is
    // rejected. With the same epoch, it would count as a part of the next one (KIP-890). The
    // invariant `OneEpochPerTransaction` checks it.
    if (request.bumps_epoch) {
        next.producer = with_next_epoch(next.producer, step.options.rules.epoch_at_end);
        record.replaced = request.producer;
    }
    Producer continues_as = next.producer;
    // The markers need the old id, which the records have. The producer cannot keep it, because
    // nothing could fence the last epoch. Its next id is logged with the decision, so that a retry
    // gets the same one from any coordinator. The test `ChangesTheProducerIdAfterTheLastEpoch`
    // checks it.
    if (next.producer.epoch > epoch_max) {
        if (!step.unused_id) return {NeedsProducerId{}};
        next.next_id = *step.unused_id;
        continues_as = {next.next_id, ProducerEpoch(0)};
    }
    record.value = std::move(next);
    return {continues_as, std::move(record)};
}

Record completion(const Step& step) {
    const std::optional<Partitions>& unmarked = step.entry->unmarked;
    CHECK(unmarked.has_value());
    CHECK(unmarked->empty() || step.options.rules.completion == Completion::first_marker);
    const bool commits = step.entry->stored.phase == Phase::prepare_commit;
    Transaction next = successor(step, commits ? Phase::complete_commit : Phase::complete_abort);
    next.partitions.clear();
    if (next.next_id != no_producer_id) next.producer = {next.next_id, ProducerEpoch(0)};
    next.next_id = no_producer_id;
    return {step.id, std::move(next), step.entry->replaced, Cause::markers_written};
}

}  // namespace

Outcome decide(const Step& step, const InitProducer& request) {
    // The key of a record has a length of 16 bits.
    if (step.id.empty() || step.id.size() > INT16_MAX) return {WireError::invalid_request};
    if (request.timeout_ms <= 0 || request.timeout_ms > step.options.timeout_max.milliseconds())
        return {WireError::invalid_transaction_timeout};
    if (step.entry == nullptr) {
        const std::int64_t limit = step.options.memory_bytes_max;
        const bool gets_room = step.has_id_to_evict && step.memory.total < with_margin(limit);
        if (!gets_room && !step.memory.may_grow(limit))
            return {WireError::coordinator_not_available};
        return with_new_id(step, request);
    }
    const Transaction& stored = step.entry->stored;
    // A new record would replace the decision, and the markers that are still due would be lost
    // with the next crash. initialized() asserts it.
    if (is_prepared(stored.phase)) return {WireError::concurrent_transactions};
    // Suppose that B has replaced A, and A asks for a new epoch after an error. It would abort B's
    // open transaction, or get the epoch of an idle B, and commit again. The test
    // `AZombieCannotAbortTheTransactionOfItsSuccessor` checks it. An old epoch is accepted only
    // from the producer for which the current one is meant: it has missed the response, or its
    // transaction has timed out (KIP-360).
    const bool is_stale = request.current && *request.current != stored.producer;
    if (is_stale && request.current != step.entry->replaced) return {WireError::producer_fenced};
    // An open transaction is aborted first, or its records would become a part of the new
    // producer's. initialized() asserts it.
    if (stored.phase == Phase::ongoing) return abort_for_init(step, request);
    // Each start of a producer raises the epoch. With the same one, the previous process and the
    // new one could both write, and the coordinator could not distinguish them (KAFKA-5231).
    // initialized() asserts it.
    const Producer producer =
        is_stale ? stored.producer
                 : with_next_epoch(stored.producer, step.options.rules.epoch_at_init);
    // A producer with the last epoch could not be fenced, so it gets a new id instead.
    // initialized() asserts it.
    if (producer.epoch > epoch_max) return with_new_id(step, request);
    return initialized(step, request, producer);
}

Outcome decide(const Step& step, const AddPartitions& request) {
    auto invalid = invalid_partitions(step, request);
    if (invalid && request.addition != Addition::for_offsets) return {std::move(*invalid)};
    if (const WireError error = check_producer(step, request.producer); error != WireError::none)
        return {error};
    // __consumer_offsets is being created. Clients repeat AddOffsetsToTxn after this error.
    if (invalid) return {WireError::coordinator_load_in_progress};
    const Transaction& stored = step.entry->stored;
    const auto error_of = [&](const std::string& topic, PartitionIndex index) {
        return contains(stored.partitions, topic, index) ? WireError::none
                                                         : WireError::transaction_abortable;
    };
    auto missing = errors_of(request.partitions, WireError::none, error_of);
    // The leader must reject a batch for a partition that is not in the transaction. That batch
    // would open a transaction there that no marker ever ends. It would hold back the last stable
    // offset, and all read_committed consumers, forever. The property `added-before-data` checks
    // it.
    if (request.addition == Addition::verify_only && missing) return {std::move(*missing)};
    if (request.addition == Addition::verify_only) return {WireError::none};
    // A retry needs no record. Its response still waits for the commit of the first attempt's.
    if (stored.phase == Phase::ongoing && !missing) return {WireError::none};
    return add(step, request);
}

Outcome decide(const Step& step, const EndTransaction& request) {
    // A retry returns the current epoch. If A's transaction was aborted for its replacement B, A
    // should not obtain that epoch: it could begin one transaction after another, and keep B
    // waiting; the test `AReplacedProducerCannotTakeTheEpochThatFencesIt` checks it. This guard is
    // lost in a fail-over, because `replaced` is not logged, and nullopt must pass for the sake of
    // true retries. Kafka has no such guard. Atomicity does not depend on it: A learns of the
    // abort, B has no epoch yet, and B's next attempt fences A again.
    const bool may_continue = request.bumps_epoch && step.entry && step.entry->replaced != nobody;
    if (may_continue && is_predecessor(step.entry->stored, request.producer))
        return repeat_end(step.entry->stored, request);
    // As at any other epoch, the producer continues after its own abort (KAFKA-20090).
    if (may_continue && was_aborted_at_last_epoch(step.entry->stored, request.producer))
        return request.commits ? Outcome{WireError::invalid_txn_state} : prepare(step, request);
    if (const WireError error = check_producer(step, request.producer); error != WireError::none)
        return {error};
    if (step.entry->stored.phase == Phase::ongoing) return prepare(step, request);
    // No transaction is open. Before version 5, the current epoch is also that of the last
    // transaction, so this is a retry.
    if (!request.bumps_epoch) return repeat_end(step.entry->stored, request);
    // No partition was added, but a batch may still be on its way. The abort raises the epoch, so
    // that this batch cannot open a transaction later.
    if (!request.commits) return prepare(step, request);
    // A commit is refused, because it would confirm records that no partition has accepted.
    // successor() asserts it.
    return {WireError::invalid_txn_state};
}

// An id expires only between transactions. The tombstone of an open one would leave its partitions
// without markers. The invariant `OpenIdNeverExpires` checks it.
Record decide_on_timer(const Step& step) {
    const Transaction& stored = step.entry->stored;
    if (is_prepared(stored.phase)) return completion(step);
    if (stored.phase != Phase::ongoing) return {.id = step.id, .cause = Cause::expired};
    Record record = fencing_abort(step, step.options.rules.epoch_at_timeout, Cause::timed_out);
    record.replaced = stored.producer;
    return record;
}

}  // namespace glasslog::coordinator::transaction
