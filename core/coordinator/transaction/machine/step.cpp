#include "core/coordinator/transaction/machine/step.hpp"

#include <algorithm>

namespace glasslog::coordinator::transaction {
namespace {

constexpr std::int16_t epoch_bump_version = 2;

// As Record::replaced: a new producer has caused the abort, so the next epoch is not for the old
// one.
constexpr Producer nobody;

// The stored transaction, as the basis of the next record.
Transaction successor(const Step& step, Phase phase) {
    Transaction next = step.entry->stored;
    next.phase = phase;
    next.previous_id = next.producer.id;
    next.updated = step.context.wall;
    return next;
}

Producer with_next_epoch(Producer producer, EpochRule rule) {
    if (rule == EpochRule::bumped && producer.epoch <= epoch_max) ++producer.epoch;
    return producer;
}

// An abort that the producer has not requested. Its markers fence the producer in the partitions.
Record fencing_abort(const Step& step, EpochRule rule, std::string_view reason) {
    Transaction next = successor(step, Phase::prepare_abort);
    next.producer = with_next_epoch(next.producer, rule);
    next.client_version = feature_level(step.context.image);
    return {.id = step.id, .value = std::move(next), .reason = reason};
}

// ---------------------------------------------------------------------------------- InitProducerId

Outcome initialized(const Step& step, const InitProducer& request, Producer producer) {
    Transaction next{.producer = producer,
                     .previous_id = step.entry ? step.entry->stored.producer.id : producer.id,
                     .timeout_ms = request.timeout_ms,
                     .updated = step.context.wall};
    return {producer, Record{step.id, std::move(next), request.current, "a producer has started"}};
}

Outcome with_new_id(const Step& step, const InitProducer& request) {
    if (!step.unused_id) return {NeedsProducerId{}};
    return initialized(step, request, {*step.unused_id, ProducerEpoch(0)});
}

// The producer retries until the abort is complete.
Outcome abort_for_init(const Step& step, const InitProducer& request) {
    Record record =
        fencing_abort(step, step.options.rules.epoch_at_init, "a producer has requested an epoch");
    record.replaced = request.current.value_or(nobody);
    return {WireError::concurrent_transactions, std::move(record)};
}

// ------------------------------------------------------------------------------ AddPartitionsToTxn

bool contains(const Partitions& all, const std::string& topic, PartitionIndex index) {
    const auto found = all.find(topic);
    return found != all.end() && found->second.contains(index);
}

// The results of `error_of(topic, index)`, with `others` for none. nullopt if all are none.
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

std::optional<PartitionErrors> invalid_partitions(const Step& step, const AddPartitions& request) {
    if (request.addition == Addition::for_offsets) return std::nullopt;
    const auto error_of = [&](const std::string& name, PartitionIndex index) {
        if (request.addition == Addition::by_producer && metadata::is_internal_topic(name))
            return WireError::topic_authorization_failed;
        const metadata::Topic* topic = step.context.image.find_topic(name);
        const bool exists = topic != nullptr && topic->find(index) != nullptr;
        return exists ? WireError::none : WireError::unknown_topic_or_partition;
    };
    return errors_of(request.partitions, WireError::operation_not_attempted, error_of);
}

// While markers are due, the producer may already have its next id, so this is checked first.
WireError check_producer(const Step& step, Producer producer) {
    if (step.id.empty()) return WireError::invalid_request;
    if (step.entry == nullptr) return WireError::invalid_producer_id_mapping;
    const Transaction& stored = step.entry->stored;
    if (is_prepared(stored.phase)) return WireError::concurrent_transactions;
    if (producer.id != stored.producer.id) return WireError::invalid_producer_id_mapping;
    const bool is_current = producer == stored.producer && producer.epoch <= epoch_max;
    return is_current ? WireError::none : WireError::producer_fenced;
}

Outcome add(const Step& step, const AddPartitions& request) {
    if (step.memory_bytes / 2 >= step.options.memory_bytes_max)
        return {WireError::coordinator_not_available};
    Transaction next = successor(step, Phase::ongoing);
    if (step.entry->stored.phase != Phase::ongoing) next.started = step.context.wall;
    for (const auto& [topic, indexes] : request.partitions)
        next.partitions[topic].insert(indexes.begin(), indexes.end());
    next.client_version = request.addition == Addition::by_leader ? epoch_bump_version : 0;
    return {WireError::none,
            Record{.id = step.id, .value = std::move(next), .reason = "partitions were added"}};
}

// ------------------------------------------------------------------------------------------ EndTxn

// True if the last transaction was ended by this producer, and has given it a new epoch or id.
bool is_predecessor(const Transaction& stored, Producer producer) {
    const bool is_complete =
        stored.phase == Phase::complete_commit || stored.phase == Phase::complete_abort;
    if (!is_complete || stored.producer.epoch > epoch_max) return false;
    if (producer.id == stored.producer.id)
        return producer.epoch.value() + 1 == stored.producer.epoch.value();
    return producer == Producer{stored.previous_id, epoch_max} &&
           stored.producer.epoch == ProducerEpoch(0);
}

// A repeated request succeeds if it asks for the same outcome.
Outcome repeat_end(const Transaction& stored, const EndTransaction& request) {
    const Phase wanted = request.commits ? Phase::complete_commit : Phase::complete_abort;
    if (stored.phase != wanted) return {WireError::invalid_txn_state};
    return {stored.producer};
}

// The coordinator has aborted the transaction with the last epoch, and had no new id to give.
bool was_aborted_at_last_epoch(const Transaction& stored, Producer producer) {
    return stored.phase == Phase::complete_abort && stored.producer.epoch > epoch_max &&
           producer == Producer{stored.producer.id, epoch_max};
}

Outcome prepare(const Step& step, const EndTransaction& request) {
    Transaction next =
        successor(step, request.commits ? Phase::prepare_commit : Phase::prepare_abort);
    if (step.entry->stored.phase != Phase::ongoing) next.started = step.context.wall;
    next.client_version = request.bumps_epoch ? epoch_bump_version : 0;
    Record record{.id = step.id, .reason = "the producer has ended the transaction"};
    if (request.bumps_epoch) {
        next.producer = with_next_epoch(next.producer, step.options.rules.epoch_at_end);
        record.replaced = request.producer;
    }
    Producer continues_as = next.producer;
    if (next.producer.epoch > epoch_max) {
        if (!step.unused_id) return {NeedsProducerId{}};
        next.next_id = *step.unused_id;
        continues_as = {next.next_id, ProducerEpoch(0)};
    }
    record.value = std::move(next);
    return {continues_as, std::move(record)};
}

Record completion(const Step& step) {
    const bool commits = step.entry->stored.phase == Phase::prepare_commit;
    Transaction next = successor(step, commits ? Phase::complete_commit : Phase::complete_abort);
    next.partitions.clear();
    if (next.next_id != no_producer_id) next.producer = {next.next_id, ProducerEpoch(0)};
    next.next_id = no_producer_id;
    return {step.id, std::move(next), step.entry->replaced, "all markers are written"};
}

}  // namespace

Outcome decide(const Step& step, const InitProducer& request) {
    // The key of a record has a length of 16 bits.
    if (step.id.empty() || step.id.size() > INT16_MAX) return {WireError::invalid_request};
    if (request.timeout_ms <= 0 || request.timeout_ms > step.options.timeout_max.milliseconds())
        return {WireError::invalid_transaction_timeout};
    if (step.entry == nullptr) {
        if (step.memory_bytes >= step.options.memory_bytes_max)
            return {WireError::coordinator_not_available};
        return with_new_id(step, request);
    }
    const Transaction& stored = step.entry->stored;
    if (is_prepared(stored.phase)) return {WireError::concurrent_transactions};
    const bool is_stale = request.current && *request.current != stored.producer;
    if (is_stale && request.current != step.entry->replaced) return {WireError::producer_fenced};
    if (stored.phase == Phase::ongoing) return abort_for_init(step, request);
    const Producer producer =
        is_stale ? stored.producer
                 : with_next_epoch(stored.producer, step.options.rules.epoch_at_init);
    if (producer.epoch > epoch_max) return with_new_id(step, request);
    return initialized(step, request, producer);
}

Outcome decide(const Step& step, const AddPartitions& request) {
    if (auto errors = invalid_partitions(step, request)) return {std::move(*errors)};
    if (const WireError error = check_producer(step, request.producer); error != WireError::none)
        return {error};
    const Transaction& stored = step.entry->stored;
    const auto error_of = [&](const std::string& topic, PartitionIndex index) {
        return contains(stored.partitions, topic, index) ? WireError::none
                                                         : WireError::transaction_abortable;
    };
    auto missing = errors_of(request.partitions, WireError::none, error_of);
    if (request.addition == Addition::verify_only && missing) return {std::move(*missing)};
    if (request.addition == Addition::verify_only) return {WireError::none};
    if (stored.phase == Phase::ongoing && !missing) return {WireError::none};
    return add(step, request);
}

Outcome decide(const Step& step, const EndTransaction& request) {
    const bool may_continue = request.bumps_epoch && step.entry && step.entry->replaced != nobody;
    if (may_continue && is_predecessor(step.entry->stored, request.producer))
        return repeat_end(step.entry->stored, request);
    // As at any other epoch, the producer continues after its own abort (KAFKA-20090).
    if (may_continue && was_aborted_at_last_epoch(step.entry->stored, request.producer))
        return request.commits ? Outcome{WireError::invalid_txn_state} : prepare(step, request);
    if (const WireError error = check_producer(step, request.producer); error != WireError::none)
        return {error};
    if (step.entry->stored.phase == Phase::ongoing) return prepare(step, request);
    if (!request.bumps_epoch) return repeat_end(step.entry->stored, request);
    // The producer cannot be sure that none of its partitions will still be added, so it aborts.
    if (!request.commits) return prepare(step, request);
    return {WireError::invalid_txn_state};
}

Record decide_on_timer(const Step& step) {
    const Transaction& stored = step.entry->stored;
    if (is_prepared(stored.phase)) return completion(step);
    if (stored.phase != Phase::ongoing)
        return {.id = step.id, .reason = "unused for transactional.id.expiration.ms"};
    Record record = fencing_abort(step, step.options.rules.epoch_at_timeout, timeout_reason);
    record.replaced = stored.producer;
    return record;
}

}  // namespace glasslog::coordinator::transaction
