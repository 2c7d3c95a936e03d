// Completes, retries or fails the batches of a Producer.

#include "core/client/producer/sender.hpp"
#include "core/trace/event.hpp"
#include "core/trace/marks.hpp"

#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

namespace glasslog::client {
namespace {

std::string waiting_leader_text(const TopicPartition& partition,
                                const PartitionView& view,
                                Duration timeout) {
    return fmt::format(
        "{} was not acknowledged within {}; its leader, node {}, waits for all in-sync replicas "
        "({}), and one of them is probably down",
        partition.text(),
        timeout,
        view.leader,
        fmt::join(view.isr, ", "));
}

// False if the broker certainly did not get the request.
bool was_sent(const rpc::RpcError& error) {
    using rpc::RpcFailure;
    switch (error.failure) {
        case RpcFailure::unreachable:
        case RpcFailure::full:
        case RpcFailure::unsupported:
        case RpcFailure::rejected:
            return false;
        case RpcFailure::lost:
        case RpcFailure::garbage:
            return true;
        case RpcFailure::timed_out:
            return !error.is_unsent;
    }
    UNREACHABLE();
}

}  // namespace

void Producer::Sender::answered(NodeId leader, std::vector<Sent> sent, const Answer& answer) {
    if (answer) {
        // Limited, because a batch in flight cannot expire before its request has timed out.
        const Duration delay = Duration::milliseconds(answer->response.throttle_time_ms);
        cluster_.throttle(leader, std::min(delay, config_.delivery_timeout));
    }
    for (const Sent& one : sent) {
        if (!answer) {
            const ClientError error = unanswered(one.partition, answer.error());
            const Stored stored = was_sent(answer.error()) ? Stored::maybe : Stored::no;
            is_retriable(error) ? retry(one, error, stored) : fail(one, error, stored);
        } else if (config_.acks == Acks::none) {
            complete(one, no_offset, -1);
        } else {
            judge(one, find_answer(answer->response, one.partition));
        }
    }
    pump_soon();
}

// Names the leader: the node that does not respond may not be the one that the user has named.
ClientError Producer::Sender::unanswered(const TopicPartition& partition,
                                         const rpc::RpcError& failure) const {
    ClientError error = from_rpc(failure);
    const bool is_silent = error.cause == Cause::timed_out || error.cause == Cause::unreachable;
    if (!is_silent || !cluster_.view().leader_of(partition)) return error;
    if (error.cause == Cause::unreachable) error.code = protocol::WireError::leader_not_available;
    error.detail = cluster_.view().silent_leader_text(partition);
    // The leader's own timeout is not shorter than this one, so a leader that waits is silent too.
    const PartitionView& view = *cluster_.view().find_partition(partition);
    const bool may_wait = error.cause == Cause::timed_out && was_sent(failure) &&
                          config_.acks == Acks::all && view.isr.size() > 1;
    if (may_wait)
        error.detail = waiting_leader_text(partition, view, cluster_.config().request_timeout);
    return error;
}

const Producer::Sender::PartitionAnswer* Producer::Sender::find_answer(
    const protocol::ProduceResponse& response, const TopicPartition& partition) const {
    const TopicView* const topic = cluster_.view().find_topic(partition.topic);
    for (const auto& answered_topic : response.responses) {
        const bool is_same = answered_topic.topic_id.is_zero()
                                 ? answered_topic.name == partition.topic
                                 : topic != nullptr && topic->id == answered_topic.topic_id;
        if (!is_same) continue;
        for (const PartitionAnswer& answer : answered_topic.partition_responses) {
            if (answer.index == partition.partition) return &answer;
        }
    }
    return nullptr;
}

void Producer::Sender::judge(const Sent& sent, const PartitionAnswer* answer) {
    using protocol::WireError;
    if (answer == nullptr) {
        return retry(sent,
                     ClientError{.cause = Cause::corrupt,
                                 .detail = "the response does not contain the partition"},
                     Stored::maybe);
    }
    const WireError code = answer->error_code;
    if (code == WireError::none) {
        return complete(sent, answer->base_offset, answer->log_append_time_ms);
    }
    if (code == WireError::duplicate_sequence_number) return complete(sent, no_offset, -1);
    // max.message.bytes limits the batch; each of its records may fit.
    if (code == WireError::message_too_large && sent.batch->records.size() > 1) {
        PartitionQueue& queue = queues_.at(sent.partition);
        return queue.give_back_halves(queue.remove_in_flight(*sent.batch));
    }
    ClientError error =
        refused(code,
                answer->error_message.has_value()
                    ? fmt::format("{}: {}", sent.partition.text(), *answer->error_message)
                    : sent.partition.text());
    // The leader's timer and the client's have the same length, so either can fire first.
    const PartitionView* const view = cluster_.view().find_partition(sent.partition);
    if (code == WireError::request_timed_out && config_.acks == Acks::all && view != nullptr)
        error.detail =
            waiting_leader_text(sent.partition, *view, cluster_.config().request_timeout);
    const bool is_sequence_error = code == WireError::out_of_order_sequence_number ||
                                   code == WireError::unknown_producer_id ||
                                   code == WireError::invalid_producer_epoch;
    if (is_sequence_error && is_idempotent()) return judge_sequence_error(sent, error);
    // A leader that resigns while it waits for followers also returns a retriable error.
    is_retriable(error) ? retry(sent, error, Stored::maybe) : fail(sent, error, Stored::no);
}

// The broker did not store the batch this time, because its sequence does not follow the last one.
void Producer::Sender::judge_sequence_error(const Sent& sent, const ClientError& error) {
    PartitionQueue& queue = queues_.at(sent.partition);
    const bool is_first = queue.oldest_number() == sent.batch->number;
    // For a later batch this error follows from an earlier one, which is sent again before it.
    if (is_first) {
        // Stored earlier, but not known any more? Only the broker's log has the answer.
        // A transaction must keep its epoch.
        if (sent.batch->may_be_stored || transaction_.has_value())
            return fail(sent, error, Stored::no);
        queue.require_new_epoch();
    }
    retry(sent, error, Stored::no);
}

void Producer::Sender::retry(const Sent& sent, const ClientError& error, Stored stored) {
    const Instant now = runtime_.clock.now();
    PartitionQueue& queue = queues_.at(sent.partition);
    std::unique_ptr<Batch> batch = queue.remove_in_flight(*sent.batch);
    if (stored == Stored::maybe) batch->may_be_stored = true;
    // A leader with a full disk hands its partition over, but the disk remains the cause.
    if (error.code != protocol::WireError::not_leader_or_follower) batch->refusal.reset();
    if (error.code == protocol::WireError::kafka_storage_error) batch->refusal = error;
    // Also for a batch that has no time left: the next one would go to the same silent leader.
    want_metadata();
    if (batch->deadline <= now)
        return fail_records(sent.partition, *batch, batch->refusal.value_or(error));
    queue.give_back(std::move(batch), now + cluster_.config().retry_backoff);
}

void Producer::Sender::complete(const Sent& sent, Offset base, std::int64_t append_time) {
    PartitionQueue& queue = queues_.at(sent.partition);
    const std::unique_ptr<Batch> batch = queue.remove_in_flight(*sent.batch);
    queue.note_acknowledgement();
    buffered_bytes_ -= batch->counted_bytes;
    counters_.acked_count += batch->records.size();
    trace::emit(
        runtime_.trace,
        trace::kinds::ProduceAcked{.topic = sent.partition.topic,
                                   .partition = sent.partition.partition,
                                   .base = base,
                                   .count = static_cast<std::int64_t>(batch->records.size())});
    std::int64_t delta = 0;
    for (PendingRecord& record : batch->records) {
        RecordPlace place{.partition = sent.partition, .timestamp = record.timestamp};
        if (base != no_offset) place.offset = base + delta;
        if (append_time >= 0) place.timestamp = WallTime::from_milliseconds(append_time);
        if (record.done) record.done(std::move(place));
        ++delta;
    }
}

void Producer::Sender::fail(const Sent& sent, const ClientError& error, Stored stored) {
    PartitionQueue& queue = queues_.at(sent.partition);
    const std::unique_ptr<Batch> batch = queue.remove_in_flight(*sent.batch);
    if (stored == Stored::maybe) batch->may_be_stored = true;
    fail_records(sent.partition, *batch, error);
}

void Producer::Sender::fail_records(const TopicPartition& partition,
                                    Batch& batch,
                                    ClientError error) {
    // Even a batch that was never sent has taken sequence numbers, and the leader would refuse all
    // that follow the gap. The scenario `aborted-before-it-is-sent` checks it.
    if (!batch.may_be_stored) queues_.at(partition).require_new_epoch();
    if (batch.refusal && error.cause == Cause::timed_out) error = *batch.refusal;
    if (batch.may_be_stored)
        error.detail += batch.refusal ? "; the records may be in the log"
                                      : "; a response was lost, so the records may be in the log";
    if (transaction_.has_value()) transaction_->fail(error);
    // The transaction passes its error on to other records, to which this claim does not apply.
    error.may_be_stored = batch.may_be_stored;
    buffered_bytes_ -= batch.counted_bytes;
    counters_.failed_count += batch.records.size();
    trace::emit(
        runtime_.trace,
        trace::kinds::ProduceFailed{
            .topic = partition.topic,
            .partition = partition.partition,
            .count = static_cast<std::int64_t>(batch.records.size()),
            .error = static_cast<std::int16_t>(error.cause == Cause::refused
                                                   ? error.code
                                                   : protocol::WireError::unknown_server_error)});
    for (PendingRecord& record : batch.records) {
        if (record.done) record.done(Unexpected{error});
    }
}

void Producer::Sender::expire(Instant now) {
    for (auto& [partition, queue] : queues_) {
        for (const auto& batch : queue.take_expired(now))
            fail_records(partition, *batch, delivery_timeout_of(partition));
    }
    while (!held_.empty() && held_.front().deadline <= now) {
        Held held = std::move(held_.front());
        held_.pop_front();
        const ClientError error = why_held(held);
        fail_held(std::move(held), error);
    }
}

void Producer::Sender::fail_held(Held held, const ClientError& error) {
    if (transaction_.has_value()) transaction_->fail(error);
    buffered_bytes_ -= held.bytes;
    ++counters_.failed_count;
    if (held.pending.done) held.pending.done(Unexpected{error});
}

void Producer::Sender::discard_waiting(const ClientError& error) {
    for (auto& [partition, queue] : queues_) {
        for (const auto& batch : queue.take_expired(Instant::never()))
            fail_records(partition, *batch, error);
    }
    for (Held& held : std::exchange(held_, {}))
        fail_held(std::move(held), error);
}

ClientError Producer::Sender::delivery_timeout_of(const TopicPartition& partition) const {
    // Metadata hides the leader from a user who may not describe the topic. A timeout would invite
    // the application to try again.
    const TopicView* const topic = cluster_.view().find_topic(partition.topic);
    if (topic != nullptr && topic->error == protocol::WireError::topic_authorization_failed)
        return refused(topic->error, topic->name);
    ClientError error{
        .cause = Cause::timed_out,
        .detail =
            fmt::format("{} not delivered within {}", partition.text(), config_.delivery_timeout)};
    const std::optional<NodeId> leader = cluster_.view().leader_of(partition);
    if (leader && cluster_.throttled_until(*leader) > runtime_.clock.now()) {
        error.code = protocol::WireError::throttling_quota_exceeded;
        error.detail += fmt::format(": client {} is over its quota", cluster_.config().client_id);
    } else if (!leader || !cluster_.is_connected(*leader)) {
        error.code = protocol::WireError::leader_not_available;
        error.detail += ": ";
        error.detail += leader ? cluster_.view().silent_leader_text(partition)
                               : cluster_.view().missing_leader_text(partition);
    }
    return error;
}

ClientError Producer::Sender::why_held(const Held& held) const {
    const TopicView* const topic = cluster_.view().find_topic(held.record.topic);
    if (topic == nullptr || (is_idempotent() && !identity_.is_known())) {
        return {.cause = Cause::timed_out,
                .detail = fmt::format("not delivered within {}", config_.delivery_timeout)};
    }
    if (topic->error != protocol::WireError::none) return refused(topic->error, topic->name);
    return refused(protocol::WireError::unknown_topic_or_partition,
                   fmt::format("{} has {} partitions", topic->name, topic->partitions.size()));
}

void Producer::Sender::begin_epochs() {
    for (auto& [partition, queue] : queues_) {
        if (!queue.can_begin_epoch()) continue;
        const std::optional<ProducerIdentity> next = next_identity(queue.identity());
        if (!next) return want_identity();
        const ClientError error =
            refused(protocol::WireError::out_of_order_sequence_number, partition.text());
        for (const auto& batch : queue.begin_epoch(*next))
            fail_records(partition, *batch, error);
    }
}

// After the last epoch a new producer id is needed; empty until it is known.
std::optional<ProducerIdentity> Producer::Sender::next_identity(const ProducerIdentity& last) {
    if (last.epoch.value() < INT16_MAX)
        return ProducerIdentity{last.id,
                                ProducerEpoch(static_cast<std::int16_t>(last.epoch.value() + 1))};
    if (identity_.id == last.id) {
        trace::mark(runtime_.trace, trace::Mark::last_producer_epoch);
        identity_ = {};
    }
    return identity_.is_known() ? std::optional(identity_) : std::nullopt;
}

}  // namespace glasslog::client
