#include "core/client/producer/sender.hpp"

#include "core/base/encoding/murmur2.hpp"
#include "core/base/random.hpp"
#include "core/runtime/rare_paths.hpp"
#include "core/trace/event.hpp"

#include <algorithm>
#include <functional>
#include <utility>

namespace glasslog::client {
namespace {

// The broker keeps the sequences of five batches.
constexpr std::size_t idempotent_in_flight_max = 5;
constexpr std::size_t record_overhead_bytes = 64;  // memory besides key, value and headers
constexpr std::size_t request_overhead_bytes = 256;

Duration metadata_age(const runtime::Runtime& runtime, const ClusterConfig& config) {
    return forced_period(runtime,
                         runtime::RarePath::early_metadata_refresh,
                         config.metadata_age_max);
}

AccumulatorConfig batching_of(const ProducerConfig& config, bool is_idempotent) {
    std::size_t in_flight =
        config.in_flight_count_max.value_or(is_idempotent ? idempotent_in_flight_max : 1);
    if (is_idempotent) in_flight = std::min(in_flight, idempotent_in_flight_max);
    return {.batch_bytes = config.batch_bytes,
            .linger = config.linger,
            .delivery_timeout = config.delivery_timeout,
            .compression = config.compression,
            .in_flight_count_max = std::max<std::size_t>(in_flight, 1),
            .is_transactional = config.transactional_id.has_value()};
}

// Each batch of a partition travels in a request of its own.
ClusterConfig with_room_for_batches(ClusterConfig cluster, const ProducerConfig& config) {
    cluster.in_flight_count_max =
        std::max(cluster.in_flight_count_max, config.in_flight_count_max.value_or(1));
    return cluster;
}

std::size_t bytes_of(const NewRecord& record) {
    std::size_t bytes = record_overhead_bytes;
    if (record.key.has_value()) bytes += record.key->size();
    if (record.value.has_value()) bytes += record.value->size();
    for (const Header& header : record.headers)
        bytes += header.key.size() + (header.value.has_value() ? header.value->size() : 0);
    return bytes;
}

bool has_leader(const TopicView& topic, PartitionIndex index) {
    const auto found = topic.partitions.find(index);
    return found != topic.partitions.end() && found->second.leader != no_node;
}

}  // namespace

Producer::Sender::Sender(const runtime::Runtime& runtime,
                         const ClusterConfig& cluster,
                         const ProducerConfig& config)
    : runtime_(runtime),
      config_(config),
      cluster_(runtime, with_room_for_batches(cluster, config)) {
    if (config.transactional_id.has_value()) {
        config_.acks = Acks::all;
        config_.idempotence = Idempotence::on;
        Transaction::Batches batches;
        batches.flush = [this](UniqueFunction<void()> done) { flush(std::move(done)); };
        batches.wake = [this] { pump_soon(); };
        batches.restart = [this](const ProducerIdentity& identity) {
            identity_ = identity;
            queues_.clear();
        };
        batches.has_unused_sequence = [this] {
            return std::ranges::any_of(queues_,
                                       [](auto& one) { return one.second.can_begin_epoch(); });
        };
        transaction_.emplace(cluster_, config_, std::move(batches));
    }
    batching_ = batching_of(config, is_idempotent());
    metadata_expires_at_ = runtime.clock.now() + metadata_age(runtime, cluster);
    wake_at(metadata_expires_at_);
}

Transaction& Producer::Sender::transaction() {
    CHECK(transaction_.has_value());
    return *transaction_;
}

bool Producer::Sender::is_idempotent() const {
    return config_.idempotence == Idempotence::on && config_.acks == Acks::all;
}

Expected<void, ClientError> Producer::Sender::produce(NewRecord record,
                                                      ClientDone<RecordPlace> done) {
    const std::size_t bytes = bytes_of(record);
    if (bytes + request_overhead_bytes > config_.request_bytes_max) {
        return Unexpected{ClientError{
            .cause = Cause::too_large,
            .detail = fmt::format("the record has {} bytes; the limit for a request is {}",
                                  bytes,
                                  config_.request_bytes_max)}};
    }
    if (buffered_bytes_ + bytes > config_.buffer_bytes_max) {
        return Unexpected{ClientError{.cause = Cause::full,
                                      .detail = fmt::format("{} of {} bytes are waiting to be sent",
                                                            buffered_bytes_,
                                                            config_.buffer_bytes_max)}};
    }
    if (transaction_.has_value()) TRY(transaction_->admit_record());
    buffered_bytes_ += bytes;
    ++counters_.record_count;
    if (cluster_.config().on_record) cluster_.config().on_record(record);
    cluster_.watch(record.topic);
    Held held;
    held.pending.done = std::move(done);
    held.pending.timestamp = record.timestamp.value_or(runtime_.clock.wall());
    held.pending.number = next_number_++;
    held.record = std::move(record);
    held.bytes = bytes;
    held.deadline = runtime_.clock.now() + config_.delivery_timeout;
    // Keeps the order: records that wait for metadata go first.
    if (!held_.empty() || !place(held)) held_.push_back(std::move(held));
    pump_soon();
    return {};
}

void Producer::Sender::pump_soon() {
    if (is_pump_posted_) return;
    is_pump_posted_ = true;
    runtime_.executor.post(gate_.wrap([this] {
        is_pump_posted_ = false;
        pump();
    }));
}

void Producer::Sender::pump() {
    expire(runtime_.clock.now());
    if (!transaction_.has_value()) {
        begin_epochs();
    } else if (transaction_->failure().has_value()) {
        discard_waiting(*transaction_->failure());
    }
    if (needs_metadata_ || metadata_expires_at_ <= runtime_.clock.now()) want_metadata();
    place_held();
    send_ready();
    finish_flushes();
    wake_at(next_wake());
}

// --- assigning partitions -----------------------------------------------------------------------

void Producer::Sender::place_held() {
    if (held_.empty()) return;
    if (is_idempotent() && !identity_.is_known()) want_identity();
    std::deque<Held> still_held;
    for (Held& held : held_) {
        if (!place(held)) still_held.push_back(std::move(held));
    }
    held_ = std::move(still_held);
}

// Returns false while metadata or the producer id is missing.
bool Producer::Sender::place(Held& held) {
    if (is_idempotent() && !identity_.is_known()) return false;
    const TopicView* const topic = cluster_.view().find_topic(held.record.topic);
    const std::optional<PartitionIndex> wanted = held.record.partition;
    const bool is_known = topic != nullptr && !topic->partitions.empty() &&
                          (!wanted.has_value() || topic->partitions.contains(*wanted));
    if (!is_known) {
        want_metadata();
        return false;
    }
    const PartitionIndex partition = choose_partition(held, *topic);
    const TopicPartition place{held.record.topic, partition};
    const auto queue = queues_.try_emplace(place, batching_).first;
    queue->second.append(held.record,
                         std::move(held.pending),
                         held.bytes,
                         identity_,
                         runtime_.clock.now());
    return true;
}

PartitionIndex Producer::Sender::choose_partition(const Held& held, const TopicView& topic) {
    const NewRecord& record = held.record;
    if (record.partition.has_value()) return *record.partition;
    const auto count = static_cast<std::int32_t>(topic.partitions.size());
    if (record.key.has_value()) return partition_of_key(record.key->view(), count);
    Sticky& sticky = sticky_[record.topic];
    if (sticky.bytes_left < held.bytes || sticky.partition.value() >= count ||
        (sticky.had_leader && !has_leader(topic, sticky.partition))) {
        sticky.partition = next_sticky(topic, sticky.partition);
        sticky.had_leader = has_leader(topic, sticky.partition);
        sticky.bytes_left = std::max(config_.batch_bytes, held.bytes);
    }
    sticky.bytes_left -= held.bytes;
    return sticky.partition;
}

// Another partition at random. Prefers partitions with a leader, even if only `last` has one.
PartitionIndex Producer::Sender::next_sticky(const TopicView& topic, PartitionIndex last) {
    const auto count = static_cast<std::int32_t>(topic.partitions.size());
    std::vector<PartitionIndex> others;
    for (std::int32_t step = 1; step < std::max(count, 2); ++step)
        others.emplace_back((last.value() + step) % count);
    const auto is_led = [&topic](PartitionIndex index) { return has_leader(topic, index); };
    if (is_led(last) || std::ranges::any_of(others, is_led)) {
        // No batch waits for the partitions that are left out, so nothing else looks for leaders.
        if (std::erase_if(others, std::not_fn(is_led)) > 0 || !is_led(last)) want_metadata();
    }
    if (others.empty()) return last;
    const std::uint64_t draw = runtime_.random.draw("sticky_partition", topic.name);
    return others[static_cast<std::size_t>(below(draw, others.size()))];
}

void Producer::Sender::want_metadata() {
    needs_metadata_ = true;
    metadata_expires_at_ = Instant::never();
    if (is_metadata_asked_ || runtime_.clock.now() < metadata_not_before_) return;
    is_metadata_asked_ = true;
    needs_metadata_ = false;
    cluster_.refresh(gate_.wrap([this](const Expected<void, ClientError>& result) {
        is_metadata_asked_ = false;
        metadata_not_before_ = runtime_.clock.now() + cluster_.config().retry_backoff;
        metadata_expires_at_ = runtime_.clock.now() + metadata_age(runtime_, cluster_.config());
        ignore(result, "records wait, and trigger another refresh, until their deadline");
        pump_soon();
    }));
}

void Producer::Sender::want_identity() {
    if (is_identity_asked_) return;
    is_identity_asked_ = true;
    cluster_.send_any<protocol::InitProducerIdResponse>(
        protocol::InitProducerIdRequest{},
        rpc::SendOptions{.timeout = cluster_.config().request_timeout},
        gate_.wrap([this](const Expected<rpc::Answered<protocol::InitProducerIdResponse>,
                                         rpc::RpcError>& answer) { identified(answer); }));
}

void Producer::Sender::identified(
    const Expected<rpc::Answered<protocol::InitProducerIdResponse>, rpc::RpcError>& answer) {
    if (answer && answer->response.error_code == protocol::WireError::none) {
        is_identity_asked_ = false;
        identity_ = {answer->response.producer_id, answer->response.producer_epoch};
        // An idempotent producer raises its epoch by itself, so it may also skip some.
        if (is_forced(runtime_, runtime::RarePath::last_idempotent_epoch))
            identity_.epoch = ProducerEpoch(INT16_MAX);
        return pump_soon();
    }
    const ClientError error =
        answer ? refused(answer->response.error_code, "the user may not write to any topic")
               : from_rpc(answer.error());
    if (error.code == protocol::WireError::cluster_authorization_failed ||
        error.code == protocol::WireError::sasl_authentication_failed) {
        for (Held& held : std::exchange(held_, {}))
            fail_held(std::move(held), error);
    }
    // Retried after the backoff, until the deadline of the records.
    wake_at(runtime_.clock.now() + cluster_.config().retry_backoff);
    is_identity_asked_ = false;
}

// --- sending ------------------------------------------------------------------------------------

void Producer::Sender::send_ready() {
    const Instant now = runtime_.clock.now();
    std::map<NodeId, std::vector<Queues::iterator>> ready;
    for (auto queue = queues_.begin(); queue != queues_.end(); ++queue) {
        if (queue->second.ready_at() > now) continue;
        if (transaction_.has_value() && !transaction_->may_send(queue->first)) continue;
        const std::optional<NodeId> leader = cluster_.view().leader_of(queue->first);
        if (leader.has_value()) {
            ready[*leader].push_back(queue);
        } else {
            want_metadata();
        }
    }
    for (const auto& [leader, queues] : ready) {
        if (const Instant until = cluster_.throttled_until(leader); until > now) {
            wake_at(until);
            continue;
        }
        for (std::vector<Sent> sent = collect(queues); !sent.empty(); sent = collect(queues)) {
            send_request(leader, std::move(sent));
        }
    }
}

// Takes the next batch of each partition, up to the size limit of a request.
std::vector<Producer::Sender::Sent> Producer::Sender::collect(
    const std::vector<Queues::iterator>& ready) {
    const Instant now = runtime_.clock.now();
    std::vector<Sent> sent;
    std::size_t bytes = 0;
    for (const Queues::iterator& queue : ready) {
        if (queue->second.ready_at() > now) continue;
        const std::size_t more = queue->second.first_bytes();
        if (!sent.empty() && bytes + more > config_.request_bytes_max) continue;
        const Batch& batch = queue->second.take();
        bytes += batch.bytes.size();
        sent.push_back({queue->first, &batch});
    }
    return sent;
}

void Producer::Sender::send_request(NodeId leader, std::vector<Sent> sent) {
    protocol::ProduceRequest request;
    request.acks = static_cast<std::int16_t>(config_.acks);
    request.timeout_ms =
        static_cast<std::int32_t>(cluster_.config().request_timeout.milliseconds());
    rpc::SendOptions options{.timeout = cluster_.config().request_timeout};
    if (transaction_.has_value()) options = transaction_->produce_options();
    request.transactional_id = config_.transactional_id;
    for (const Sent& one : sent) {
        const TopicView* const topic = cluster_.view().find_topic(one.partition.topic);
        const Uuid id = topic == nullptr ? Uuid{} : topic->id;
        if (id.is_zero() && !options.version_max) options.version_max = protocol::Version{12};
        if (request.topic_data.empty() || request.topic_data.back().name != one.partition.topic) {
            request.topic_data.push_back(
                {.name = one.partition.topic, .topic_id = id, .partition_data = {}});
        }
        request.topic_data.back().partition_data.push_back(
            {.index = one.partition.partition, .records = Payload(one.batch->bytes)});
        const bool is_first_time = one.batch->attempt_count == 1;
        ++(is_first_time ? counters_.batch_count : counters_.retry_count);
        if (!is_first_time) continue;
        counters_.batch_bytes += one.batch->bytes.size();
        // Readers of the trace add up these events, so a retry appears only as a message.
        trace::emit(runtime_.trace,
                    trace::kinds::RecordProduced{
                        .topic = one.partition.topic,
                        .partition = one.partition.partition,
                        .records = static_cast<std::int32_t>(one.batch->records.size()),
                        .bytes = static_cast<std::int64_t>(one.batch->bytes.size()),
                        .sequence = one.batch->base_sequence.value()});
    }
    ++counters_.request_count;
    if (config_.acks == Acks::none) options.answer = rpc::AnswerKind::none;
    cluster_.send<protocol::ProduceResponse>(
        leader,
        std::move(request),
        options,
        gate_.wrap([this, leader, sent = std::move(sent)](const Answer& answer) mutable {
            answered(leader, std::move(sent), answer);
        }));
}

// --- flushing and waking ------------------------------------------------------------------------

void Producer::Sender::flush(UniqueFunction<void()> done) {
    flushes_.push_back({next_number_, std::move(done)});
    pump_soon();
}

std::uint64_t Producer::Sender::oldest_unanswered() const {
    std::uint64_t oldest = next_number_;
    for (const Held& held : held_)
        oldest = std::min(oldest, held.pending.number);
    for (const auto& [partition, queue] : queues_)
        oldest = std::min(oldest, queue.oldest_number().value_or(next_number_));
    return oldest;
}

void Producer::Sender::finish_flushes() {
    if (flushes_.empty()) return;
    const std::uint64_t oldest = oldest_unanswered();
    std::vector<Flush> finished;
    std::vector<Flush> open;
    for (Flush& flush : flushes_)
        flush.upto <= oldest ? finished.push_back(std::move(flush))
                             : open.push_back(std::move(flush));
    flushes_ = std::move(open);
    if (!flushes_.empty()) {
        for (auto& [partition, queue] : queues_)
            queue.flush();
        send_ready();
    }
    for (Flush& flush : finished)
        flush.done();
}

Instant Producer::Sender::next_wake() const {
    const Instant now = runtime_.clock.now();
    Instant next = metadata_expires_at_;
    for (const auto& [partition, queue] : queues_) {
        next = std::min(next, queue.first_deadline());
        // Ready batches wait for a leader, an epoch, a coordinator or a quota; each of them calls
        // pump().
        const Instant ready = queue.ready_at();
        if (ready > now) next = std::min(next, ready);
    }
    if (!held_.empty()) next = std::min(next, held_.front().deadline);
    if (needs_metadata_ && !is_metadata_asked_) next = std::min(next, metadata_not_before_);
    return next;
}

void Producer::Sender::wake_at(Instant when) {
    if (when == Instant::never() || when >= wake_at_) return;
    wake_at_ = when;
    wake_timer_ = runtime_.executor.at(when, gate_.wrap([this] {
        wake_at_ = Instant::never();
        pump();
    }));
}

}  // namespace glasslog::client
