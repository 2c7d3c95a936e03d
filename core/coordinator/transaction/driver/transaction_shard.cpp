#include "core/coordinator/transaction/driver/transaction_shard.hpp"

#include "core/base/overloaded.hpp"
#include "core/runtime/rare_paths.hpp"
#include "core/trace/kinds/transaction.hpp"
#include "core/trace/limits.hpp"
#include "core/trace/log.hpp"

#include <utility>

namespace glasslog::coordinator {
namespace {

using transaction::Producer;

trace::PartitionList listed_partitions(const transaction::Partitions& partitions) {
    constexpr std::size_t count_max = 100;
    trace::PartitionList names;
    std::size_t count = 0;
    for (const auto& [topic, indexes] : partitions) {
        for (const PartitionIndex index : indexes) {
            if (count++ == count_max) return names;
            names.add(fmt::format("{}-{}", topic, index));
        }
    }
    return names;
}

void emit_change(runtime::Trace& sink, const transaction::Record& record) {
    trace::kinds::TransactionChanged event{.transactional_id = record.id,
                                           .producer_id = no_producer_id,
                                           .producer_epoch = no_producer_epoch,
                                           .state = trace::TransactionPhase::dead,
                                           .reason = record.cause};
    if (record.value) {
        event.producer_id = record.value->producer.id;
        event.producer_epoch = record.value->producer.epoch;
        event.state = static_cast<trace::TransactionPhase>(record.value->phase);
        event.partitions = listed_partitions(record.value->partitions);
    }
    trace::emit(sink, event);
}

void count_outcome(const runtime::Runtime& here, const transaction::Record& record) {
    using enum runtime::Counter;
    if (!record.value || !is_prepared(record.value->phase)) return;
    const bool is_commit = record.value->phase == transaction::Phase::prepare_commit;
    runtime::count(here, is_commit ? committed_transactions : aborted_transactions);
    if (record.cause == transaction::Cause::timed_out) runtime::count(here, expired_transactions);
}

std::optional<Producer> producer_of(const transaction::Request& request) {
    using Found = std::optional<Producer>;
    return std::visit(
        overloaded{[](const transaction::InitProducer& body) { return body.current; },
                   [](const transaction::AddPartitions& body) { return Found(body.producer); },
                   [](const transaction::EndTransaction& body) { return Found(body.producer); },
                   [](const auto&) { return Found(); }},
        request.body);
}

// Gives a producer that has just started one of its last epochs, as after 32,000 transactions.
void use_up_epochs(const runtime::Runtime& runtime, transaction::Outcome& outcome) {
    constexpr std::uint64_t epochs_left_max = 6;
    const auto& record = outcome.record;
    if (!record || !record->value || record->value->phase != transaction::Phase::empty ||
        !is_forced(runtime, runtime::RarePath::last_epochs))
        return;
    const auto left = static_cast<int>(runtime.random.draw("epochs", record->id) % epochs_left_max);
    const ProducerEpoch late(static_cast<std::int16_t>(transaction::epoch_max.value() - left));
    Producer& producer = outcome.record->value->producer;
    producer.epoch = std::max(producer.epoch, late);
    outcome.response = producer;
}

// Clients choose the length of an id, so it is cut before it is logged.
std::string_view shortened(std::string_view id) {
    return id.substr(0, 300);
}

}  // namespace

// A client whose record is not committed within the timeout gets an error, and retries.
shard::ShardOptions TransactionShard::shard_options(const Surroundings&) {
    return {.commit_timeout = Duration::seconds(5)};
}

TransactionShard::TransactionShard(Surroundings& surroundings)
    : surroundings_(surroundings), coordinator_(surroundings.options) {}

Expected<void, DecodeError> TransactionShard::load(const protocol::BatchView& batch) {
    return transaction::apply_batch(batch, loaded_, &owners_);
}

// A loaded decision may not be committed yet. If its markers were sent and this leader then failed,
// a replica without the decision could be elected, and abort what some partitions have committed.
// So each decision counts as the last record of the log, and waits until the whole log is
// committed. The property `decision-durable` checks it.
void TransactionShard::end_load(Offset log_end) {
    const transaction::Context input = context();
    transaction::Owners owners = std::exchange(owners_, {});
    for (auto& [id, stored] : std::exchange(loaded_, {})) {
        const transaction::Record record{.id = id,
                                         .value = std::move(stored),
                                         .cause = transaction::Cause::loaded,
                                         .tenant = std::move(owners[id])};
        coordinator_.load(record, log_end - 1, input);
        emit_change(surroundings_.runtime.trace, record);
    }
    if (surroundings_.options.on_step) surroundings_.options.on_step(coordinator_.state());
}

TransactionShard::Decision TransactionShard::begin(Instant) {
    return {.wake_at = coordinator_.wake_at()};
}

TransactionShard::Decision TransactionShard::handle(const Request& request,
                                                    Token token,
                                                    Instant,
                                                    Offset) {
    const transaction::Context input = context();
    transaction::Outcome outcome = coordinator_.handle(request, input);
    if (const auto* error = std::get_if<protocol::WireError>(&outcome.response))
        report(request, *error);
    use_up_epochs(surroundings_.runtime, outcome);
    Decision decision = decide(std::move(outcome.record), input);
    decision.replies.push_back({token, std::move(outcome.response)});
    return decision;
}

TransactionShard::Decision TransactionShard::on_timer(Instant, Offset) {
    const transaction::Context input = context();
    return decide(coordinator_.on_timer(input), input);
}

void TransactionShard::replay(const Batch&, const shard::Appended& appended) {
    coordinator_.replay(proposed_, appended.base, context());
    emit_change(surroundings_.runtime.trace, proposed_);
    count_outcome(surroundings_.runtime, proposed_);
    if (surroundings_.options.on_step) surroundings_.options.on_step(coordinator_.state());
    trace::note_use(surroundings_.runtime,
                    trace::Limit::transaction_memory,
                    {coordinator_.state().memory.total(), surroundings_.options.memory_bytes_max});
    if (proposed_.cause == transaction::Cause::evicted)
        trace::note_hit(surroundings_.runtime, trace::Limit::transaction_memory, proposed_.tenant);
    if (proposed_.cause != transaction::Cause::timed_out) return;
    trace::log(surroundings_.runtime.trace,
               trace::LogLevel::info,
               "coordinator",
               fmt::format("aborting the transaction of {:?}: it was open for more than its "
                           "transaction.timeout.ms of {}",
                           shortened(proposed_.id),
                           proposed_.value->timeout_ms));
}

// Clients search for the coordinator again after NOT_COORDINATOR and COORDINATOR_NOT_AVAILABLE.
TransactionShard::Response TransactionShard::refuse(const Request&, shard::Refusal why) {
    switch (why) {
        case shard::Refusal::not_leader:
        case shard::Refusal::stopping:
            return protocol::WireError::not_coordinator;
        case shard::Refusal::loading:
        case shard::Refusal::overloaded:
            return protocol::WireError::coordinator_load_in_progress;
        case shard::Refusal::log_unavailable:
        case shard::Refusal::timed_out:
            return protocol::WireError::coordinator_not_available;
        case shard::Refusal::too_large:
            break;
    }
    return protocol::WireError::unknown_server_error;
}

void TransactionShard::on_marked(const std::string& id, const transaction::Partitions& partitions) {
    coordinator_.on_marked(id, partitions, surroundings_.runtime.clock.now());
    for (const auto& [name, indexes] : partitions) {
        for (const PartitionIndex index : indexes)
            trace::emit(surroundings_.runtime.trace,
                        trace::kinds::MarkerConfirmed{id, name, index});
    }
}

transaction::Context TransactionShard::context() {
    const runtime::Clock& clock = surroundings_.runtime.clock;
    const Instant now = clock.now();
    return {now, surroundings_.wall_clock.read(now, clock.wall()).time, *surroundings_.image};
}

// The replay of a record changes the timers, so on_timer() is called once more to find the next.
TransactionShard::Decision TransactionShard::decide(std::optional<transaction::Record> record,
                                                    const transaction::Context& input) {
    if (!record) return {.wake_at = coordinator_.wake_at()};
    proposed_ = std::move(*record);
    const std::int16_t level = transaction::feature_level(input.image);
    return {.batches = {{transaction::encode_batch(proposed_, level, input.wall)}},
            .wake_at = input.now};
}

void TransactionShard::report(const Request& request, protocol::WireError error) {
    using protocol::WireError;
    if (error == WireError::none || error == WireError::concurrent_transactions) return;
    if (const std::optional<Producer> producer = producer_of(request)) {
        trace::emit(surroundings_.runtime.trace,
                    trace::kinds::TransactionRefused{std::string(shortened(request.id)),
                                                     producer->id,
                                                     producer->epoch,
                                                     static_cast<std::int16_t>(error)});
    }
    if (error == WireError::coordinator_not_available)
        trace::note_hit(surroundings_.runtime, trace::Limit::transaction_memory, request.tenant);
}

}  // namespace glasslog::coordinator
