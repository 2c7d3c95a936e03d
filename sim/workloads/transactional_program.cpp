#include "sim/workloads/transactional_program.hpp"

#include "core/base/check.hpp"
#include "core/trace/event.hpp"
#include "core/trace/kinds/group.hpp"
#include "sim/history/numbered_record.hpp"
#include "sim/language/load_options.hpp"
#include "sim/workloads/member_program.hpp"
#include "sim/workloads/tuned.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::sim {
namespace {

using client::TransactionState;

constexpr Duration transaction_backoff = Duration::milliseconds(100);
constexpr Duration processor_poll_timeout = Duration::milliseconds(500);

}  // namespace

TransactionalProgram::TransactionalProgram(const runtime::Runtime& runtime,
                                           const client::ClusterConfig& cluster,
                                           const LoadSpec& load,
                                           const Scenario& scenario,
                                           History& history)
    : runtime_(runtime),
      cluster_(cluster),
      load_(load),
      options_(*transactions_of(load)),
      history_(history),
      has_rival_(std::ranges::any_of(scenario.loads,
                                     [&load](const LoadSpec& other) {
                                         return other.client != load.client &&
                                                transactions_of(other) != nullptr &&
                                                transactional_id_of(other) ==
                                                    transactional_id_of(load);
                                     })),
      partitions_(std::ranges::find(scenario.topics, load.topic, &TopicSpec::name)->partitions) {}

void TransactionalProgram::start() {
    history_.journal().add({JournalEntry::What::started, load_.client});
    history_.transactions().initializing(load_.client);
    ProducerHistory& mine = history_.producer(load_.client);
    mine.starts.push_back(std::ssize(mine.records));
    mine.delivery.is_idempotent = true;
    open();
}

// Records are given up when their transaction has timed out anyway.
client::ProducerConfig TransactionalProgram::producer_config() const {
    client::ProducerConfig config;
    config.transactional_id = transactional_id_of(load_);
    config.transaction_timeout = config.delivery_timeout = options_.timeout;
    if (options_.keeps_epoch) config.epoch_renewal = client::EpochRenewal::never;
    tune(load_.tuning, config);
    return config;
}

std::int64_t TransactionalProgram::next_number() {
    const auto number = std::ssize(history_.producer(load_.client).records);
    history_.transactions().produced(load_.client, number);
    return history_.produced(load_.client);
}

client::ClientDone<client::RecordPlace> TransactionalProgram::acknowledgement(std::int64_t number) {
    return [this, number](const Place& place) {
        if (!place && is_flaw_of_record(place.error())) has_flawed_record_ = true;
        if (!place && is_denial(place.error())) has_denied_record_ = true;
        place ? history_.acked(load_.client, number, *place)
              : history_.failed(load_.client, number, place.error());
    };
}

bool TransactionalProgram::is_abort_due() const {
    const auto count = std::ssize(history_.transactions().client(load_.client).transactions);
    return options_.abort_every > 0 && count % options_.abort_every == 0;
}

bool TransactionalProgram::may_commit_results() const {
    return !is_abort_due() || (is_finished_ && options_.abort_every == 1);
}

std::pair<std::int64_t, client::NewRecord> TransactionalProgram::next_result(
    const client::ConsumedRecord& input) {
    const std::int64_t number = next_number();
    client::NewRecord output{.topic = std::get<MemberLoad>(load_.work).output, .key = input.key};
    // A result as large as its input can exceed a limit of the output, and would do so for ever.
    const std::size_t size = input.value && !has_flawed_record_ ? input.value->size() : 0;
    output.value = record_value(load_.client, number, size);
    history_.set_key(load_.client, number, output);
    history_.processed(load_.client, input);
    return {number, std::move(output)};
}

void TransactionalProgram::set_outcome(TransactionOutcome outcome) {
    history_.transactions().set_outcome(load_.client, outcome);
    if (outcome != TransactionOutcome::in_doubt)
        history_.journal().add({JournalEntry::What::transaction_ended, load_.client});
}

void TransactionalProgram::note_commit(const Result& result, const client::Producer& producer) {
    if (result) return set_outcome(TransactionOutcome::committed);
    if (producer.transaction_state() != TransactionState::in_doubt)
        set_outcome(TransactionOutcome::aborted);
}

// A client that is meant to renew its epoch has no excuse if it does not.
void TransactionalProgram::note_epoch(const client::Producer& producer) {
    if (options_.keeps_epoch)
        history_.transactions().set_stale_requests(load_.client, producer.has_stale_requests());
}

void TransactionalProgram::handle_fencing() {
    history_.transactions().fenced(load_.client);
    if (has_rival_) reporter().emit(trace::kinds::ClientHalted{trace::HaltCause::fenced});
    if (!has_rival_) after(transaction_backoff, [this] { start(); });
}

void TransactionalProgram::after(Duration delay, UniqueFunction<void()> action) {
    timer_ = runtime_.executor.at(runtime_.clock.now() + delay, std::move(action));
}

// --- producer -----------------------------------------------------------------------------------

void TransactionalProducer::recover() {
    auto next = [this](const Result& result) {
        const bool is_fenced = producer_->transaction_state() == TransactionState::fenced;
        if (!result && !is_fenced) return after(transaction_backoff, [this] { recover(); });
        note_epoch(*producer_);
        recovered(is_fenced);
    };
    const TransactionState state = producer_->transaction_state();
    if (state == TransactionState::uninitialized || state == TransactionState::in_doubt)
        return producer_->init_transactions(std::move(next));
    producer_->abort_transaction(std::move(next));
}

void TransactionalProducer::commit() {
    producer_->commit_transaction([this](const Result& result) {
        note_commit(result, *producer_);
        const bool is_in_doubt = producer_->transaction_state() == TransactionState::in_doubt;
        if (is_in_doubt && is_retriable(result.error())) return commit();
        recover();
    });
}

void TransactionProgram::open() {
    client::ProducerConfig config = producer_config();
    const auto& work = std::get<ProduceLoad>(load_.work);
    config.linger = work.linger;
    if (work.in_flight_count > 0)
        config.in_flight_count_max = static_cast<std::size_t>(work.in_flight_count);
    producer_.emplace(runtime_, cluster_, config);
    serializer_.emplace(runtime_, work.schema);
    serializer_->register_schema(load_.topic, [this](std::optional<std::string> problem) {
        problem ? fail(*std::move(problem)) : recover();
    });
}

void TransactionProgram::recovered(bool is_fenced) {
    const bool has_tried = is_insisting_ && record_count_ > 0;
    if (has_tried) {
        const auto& last = history_.transactions().client(load_.client).transactions.back();
        is_insisting_ = last.outcome != TransactionOutcome::committed && !has_flawed_record_ &&
                        !has_denied_record_;
    }
    if (is_insisting_ && sent_.empty()) sent_.push_back({load_.client});
    record_count_ = 0;
    is_replaced_ = is_fenced && has_rival_;
    if (is_fenced) return handle_fencing();
    history_.transactions().initialized(load_.client);
    if (has_tried && is_insisting_) return after(transaction_backoff, [this] { produce_next(); });
    produce_next();
}

bool TransactionProgram::is_done() const {
    const std::optional<std::int64_t> count = std::get<ProduceLoad>(load_.work).count;
    return is_finished_ || (count && std::ssize(history_.producer(load_.client).records) >= *count);
}

void TransactionProgram::send_record(const SendStep& step) {
    if (is_finished_) {
        is_insisting_ = true;
        has_flawed_record_ = has_denied_record_ = false;
        options_.hold = Duration();
        options_.abort_every = 0;
    }
    sent_.push_back(step);
    if (is_waiting_) produce_next();
}

// A producer without a rate would wait for ever for the rest of its transaction. And a finished
// registry accepts no new schema.
void TransactionProgram::finish() {
    is_finished_ = true;
    if (serializer_ && !serializer_->can_encode()) sent_.clear();
    if (is_waiting_ && !std::get<ProduceLoad>(load_.work).is_automatic()) produce_next();
}

void TransactionProgram::produce_next() {
    is_waiting_ = false;
    if (sleeps_until([this] { produce_next(); })) return;
    const auto& work = std::get<ProduceLoad>(load_.work);
    is_waiting_ = true;
    Duration gap;
    if (sent_.empty() && work.is_automatic()) {
        const auto number = std::ssize(history_.producer(load_.client).records);
        gap = gap_before(load_.tuning, number, work.gap());
    } else if (sent_.empty() && !is_finished_) {
        return;
    }
    after(gap, [this] { produce(); });
}

void TransactionProgram::produce() {
    if (is_done() && record_count_ == 0 && sent_.empty()) return;
    is_waiting_ = false;
    const auto& work = std::get<ProduceLoad>(load_.work);
    const std::int64_t number = next_number();
    client::NewRecord record = numbered_record(load_, work, number);
    if (record.value && !work.schema.fields.empty()) {
        record.value = serializer_->encode(number);
        record.headers.push_back(name_header(load_, number));
    }
    if (!sent_.empty()) {
        apply_send(sent_.front(), name_header(load_, number), record);
        sent_.pop_front();
    }
    vary(runtime_, load_, number, record);
    history_.set_key(load_.client, number, record);
    if (!record.key) record.partition = PartitionIndex(std::int32_t(number % partitions_));
    ++record_count_;
    reporter().offered(number, record);
    const auto settle = [this, number](const Place& place) {
        acknowledgement(number)(place);
        reporter().settled(load_.topic, number, place);
    };
    const Result accepted = producer_->produce(std::move(record), settle);
    if (!accepted) settle(Unexpected{accepted.error()});
    if (accepted && record_count_ < work.transaction_records && !is_done()) return produce_next();
    after(options_.hold, [this, is_whole = accepted.has_value()] {
        const bool commits = is_whole && !is_abort_due();
        set_outcome(commits ? TransactionOutcome::in_doubt : TransactionOutcome::aborted);
        commits ? commit() : recover();
    });
}

// --- results of a member ------------------------------------------------------------------------

void ResultWriter::open() {
    producer_.emplace(runtime_, cluster_, producer_config());
    recover();
}

void ResultWriter::write(Order order) {
    CHECK(!order_ && !order.inputs.empty());
    order_ = std::move(order);
    begin_when_ready();
}

void ResultWriter::recovered(bool is_fenced) {
    is_ready_ = !is_fenced;
    is_fenced ? handle_fencing() : history_.transactions().initialized(load_.client);
    if (is_fenced && has_rival_) return fail("another load has taken over its transactional id");
    if (!std::exchange(has_begun_, false)) return begin_when_ready();
    auto done = std::move(order_->done);
    order_.reset();
    done(history_.transactions().client(load_.client).transactions.back().outcome);
}

void ResultWriter::begin_when_ready() {
    if (order_ && std::exchange(is_ready_, false)) after(Duration(), [this] { begin(); });
}

void ResultWriter::begin() {
    has_begun_ = true;
    bool is_whole = true;
    for (const client::ConsumedRecord& input : order_->inputs) {
        auto [number, output] = next_result(input);
        const Result accepted = producer_->produce(std::move(output), acknowledgement(number));
        if (accepted) continue;
        acknowledgement(number)(Unexpected{accepted.error()});
        is_whole = false;
    }
    after(options_.hold, [this, is_whole] {
        const bool commits = is_whole && may_commit_results();
        if (!commits || !order_->offsets) return end(commits);
        producer_->send_offsets(*order_->offsets,
                                [this](const Result& sent) { end(sent.has_value()); });
    });
}

void ResultWriter::end(bool commits) {
    set_outcome(commits ? TransactionOutcome::in_doubt : TransactionOutcome::aborted);
    commits ? commit() : recover();
}

// --- processor ----------------------------------------------------------------------------------

void ProcessorProgram::open() {
    client::RebalanceListener listener;
    listener.assigned = [this](const client::PartitionSet& all) {
        report_change(trace::AssignmentChange::assigned, all);
    };
    listener.revoked = [this](const client::PartitionSet& all) {
        report_change(trace::AssignmentChange::revoked, all);
    };
    listener.lost = [this](const client::PartitionSet& all) {
        report_change(trace::AssignmentChange::lost, all);
    };
    const client::ProcessorConfig config{subscription_of(load_),
                                         member_config(load_),
                                         producer_config()};
    processor_.emplace(runtime_, cluster_, config, std::move(listener));
    is_closed_ = false;
    poll();
}

void ProcessorProgram::report_change(trace::AssignmentChange change,
                                     const client::PartitionSet& partitions) {
    trace::emit(runtime_.trace,
                trace::kinds::PartitionsChanged{member().group,
                                                processor_->consumer().member_id(),
                                                change,
                                                partition_names(partitions)});
}

void ProcessorProgram::speed_up() {
    std::get<MemberLoad>(load_.work).work = options_.hold = Duration();
}

bool ProcessorProgram::leave(UniqueFunction<void()> done) {
    left_ = std::move(done);
    if (is_closed_) left_();
    return true;
}

void ProcessorProgram::poll() {
    using Records = std::vector<client::ConsumedRecord>;
    has_transaction_ = false;
    // A static member that has its id from a former coordinator is fenced by the next, as in Kafka.
    const auto& failure = processor_->consumer().last_failure();
    const bool is_replaced = failure && failure->code == protocol::WireError::fenced_instance_id;
    if (left_ || is_replaced || processor_->is_fenced()) {
        return processor_->close([this](const Result& /*aborted*/) {
            is_closed_ = true;
            if (left_) return left_();
            handle_fencing();
            if (has_rival_) fail("another load has taken over its transactional id");
        });
    }
    if (sleeps_until([this] { poll(); })) return;
    processor_->poll(static_cast<std::size_t>(member().poll_records_max),
                     processor_poll_timeout,
                     [this](const Expected<Records, client::ClientError>& records) {
                         note_epoch(processor_->producer());
                         if (!records || !may_write_)
                             return after(transaction_backoff, [this] { poll(); });
                         history_.transactions().initialized(load_.client);
                         unprocessed_.assign(records->begin(), records->end());
                         has_transaction_ = !records->empty();
                         deserializer_.needs_fields() ? decode(*records) : process_next();
                     });
}

void ProcessorProgram::decode(std::vector<client::ConsumedRecord> records) {
    deserializer_.decode(std::move(records), [this](std::optional<std::string> problem) {
        problem ? fail(*std::move(problem)) : process_next();
    });
}

void ProcessorProgram::process_next() {
    if (!has_transaction_) return commit();
    if (unprocessed_.empty()) {
        return after(options_.hold, [this] {
            const bool commits = may_commit_results();
            set_outcome(commits ? TransactionOutcome::in_doubt : TransactionOutcome::aborted);
            commits ? commit() : poll();
        });
    }
    after(member().work, [this] {
        const client::ConsumedRecord input = std::move(unprocessed_.front());
        unprocessed_.pop_front();
        const auto& [topic, index] = input.partition;
        trace::emit(runtime_.trace,
                    trace::kinds::RecordProcessed{member().group, topic, index, input.offset});
        auto [number, output] = next_result(input);
        const Result accepted = processor_->produce(std::move(output), acknowledgement(number));
        if (!accepted) acknowledgement(number)(Unexpected{accepted.error()});
        process_next();
    });
}

bool ProcessorProgram::owns(const TopicPartition& partition) const {
    return processor_ && processor_->consumer().assignment().contains(partition);
}

void ProcessorProgram::seek(const SeekOrder& order) {
    if (!seek_ && owns(order.partition())) seek_ = order;
}

// The new position becomes a part of the transaction that is about to be committed.
void ProcessorProgram::follow_seek() {
    if (!owns(seek_->partition())) return seek_.reset();
    processor_->seek(seek_->partition(), Offset(seek_->step.offset));
    seek_->moved();
}

void ProcessorProgram::commit() {
    if (seek_) follow_seek();
    const bool has_seek = seek_.has_value();
    const client::GroupOffsets positions = processor_->consumer().positions();
    processor_->commit([this, positions, has_seek](const Result& result) {
        if (has_seek && result) seek_->committed();
        if (has_seek) seek_.reset();
        if (!has_transaction_) return poll();
        note_commit(result, processor_->producer());
        for (const auto& [partition, offset] : positions) {
            trace::emit(runtime_.trace,
                        trace::kinds::CommitAnswered{member().group,
                                                     partition.topic,
                                                     partition.partition,
                                                     offset,
                                                     commit_error(result)});
        }
        poll();
    });
}

}  // namespace glasslog::sim
