// Produce: checks each partition's batch, has transactional batches verified, and appends each on
// the reactor that owns its partition.

#include "core/protocol/messages/partitions/produce.hpp"

#include "core/broker/handlers/duplicate_partitions.hpp"
#include "core/broker/handlers/leader_hints.hpp"
#include "core/broker/handlers/routes.hpp"
#include "core/broker/metrics/activity.hpp"
#include "core/broker/quotas/client_quotas.hpp"
#include "core/broker/scatter.hpp"
#include "core/broker/verifier.hpp"
#include "core/protocol/batch/record_batch.hpp"

#include <algorithm>

namespace glasslog::broker {
namespace {

using protocol::ProduceRequest;
using protocol::ProduceResponse;
using protocol::Version;
using protocol::WireError;
using replication::AppendRequest;
using replication::AppendResult;

constexpr Version produce_with_topic_ids{13};
constexpr Version adds_partitions_from{12};
constexpr Version abortable_error_from{11};
constexpr Version leader_hints_from{10};
constexpr std::string_view admin_client_id = "__admin_client";

bool is_acks(std::int16_t acks) {
    return acks >= -1 && acks <= 1;
}

// Bit 4 of the attributes (bytes 21 and 22) of a batch of magic 2.
bool is_transactional(const Payload& records) {
    constexpr std::size_t magic = 16;
    constexpr std::size_t attributes_low = 22;
    if (records.empty()) return false;
    const Bytes& first = records.parts().front();
    return first.size() > attributes_low && first.data()[magic] == 2 &&
           (first.data()[attributes_low] & 0x10) != 0;
}

// Where the result of a part belongs, and what the part adds to the metrics if it succeeds.
struct ProducedPart {
    Place place;
    Uuid topic;
    std::int64_t record_count = 0;
    std::int64_t size_bytes = 0;

    TopicTraffic traffic(WireError result) const {
        if (result != WireError::none) return {.produce_count = 1, .failed_produce_count = 1};
        return {.produce_count = 1, .produced_records = record_count, .produced_bytes = size_bytes};
    }
};

// As the header of the batch states it. The replica rejects a wrong count.
std::int64_t stated_record_count(const Payload& records) {
    if (records.empty()) return 0;
    const auto batch = protocol::BatchView::read(records.parts().front().view());
    return batch ? batch->record_count() : 0;
}

// transactional_id is that of the request, and is set only if the batch is transactional.
struct ProducePart {
    AppendRequest append;
    std::uint64_t connection = 0;
    std::optional<Bytes> transactional_id;
    ReactorId origin;
};

// The response with all errors that are known before the logs are accessed, and the parts to
// append.
struct ProducePlan {
    ProduceResponse response;
    std::vector<Owned<ProducePart>> parts;
    std::vector<ProducedPart> produced;  // by part
};

class ProducePlanner {
public:
    ProducePlanner(Reactor& reactor, Call<ProduceRequest>& call) : reactor_(reactor), call_(call) {}

    ProducePlan make() {
        for (const ProduceRequest::Topic& topic : call_.body.topic_data) {
            repeats_.add_topic(topic.topic_id, topic.name);
            for (const ProduceRequest::Partition& partition : topic.partition_data)
                repeats_.add(partition.index);
        }
        repeats_.find();
        for (ProduceRequest::Topic& topic : call_.body.topic_data)
            add(topic);
        return std::move(plan_);
    }

private:
    void add(ProduceRequest::Topic& asked) {
        const bool by_id = call_.version >= produce_with_topic_ids;
        const metadata::Image& image = reactor_.image();
        const metadata::Topic* topic =
            by_id ? image.find_topic(asked.topic_id) : image.find_topic(asked.name);
        const AclResource resource =
            AclResource::topic(topic == nullptr ? asked.name : topic->name);
        const bool is_denied =
            (topic != nullptr || !by_id) && !call_.access.require(AclOperation::write, resource);
        ProduceResponse::Topic& out = plan_.response.responses.emplace_back();
        out.name = asked.name;
        out.topic_id = asked.topic_id;
        for (ProduceRequest::Partition& partition : asked.partition_data) {
            const std::size_t number = next_++;
            // If a partition is listed several times, the last entry counts, as in Kafka.
            if (repeats_.last(number) != number) continue;
            ProduceResponse::Partition& answer = out.partition_responses.emplace_back();
            answer.index = partition.index;
            answer.base_offset = no_offset;
            answer.error_code = is_denied ? resource.denial() : refusal(topic, partition);
            if (answer.error_code == WireError::none) add_part(*topic, partition);
        }
        const bool is_all_replaced =
            out.partition_responses.empty() && !asked.partition_data.empty();
        if (is_all_replaced) plan_.response.responses.pop_back();
    }

    WireError refusal(const metadata::Topic* topic,
                      const ProduceRequest::Partition& partition) const {
        const bool by_id = call_.version >= produce_with_topic_ids;
        if (topic == nullptr)
            return by_id ? WireError::unknown_topic_id : WireError::unknown_topic_or_partition;
        if (topic->find(partition.index) == nullptr) return WireError::unknown_topic_or_partition;
        if (!partition.records) return WireError::invalid_record;
        if (!is_acks(call_.body.acks)) return WireError::invalid_required_acks;
        const bool is_admin = call_.client_id == admin_client_id;
        if (metadata::is_internal_topic(topic->name) && !is_admin)
            return WireError::invalid_topic_exception;
        return WireError::none;
    }

    void add_part(const metadata::Topic& topic, ProduceRequest::Partition& partition) {
        AppendRequest part;
        part.partition = {topic.id, partition.index};
        part.records = std::move(*partition.records);
        part.acks = call_.body.acks;
        part.timeout = Duration::milliseconds(std::max(call_.body.timeout_ms, 0));
        part.version = call_.version;
        part.frame_bytes = call_.responder.charged_bytes();
        part.tenant = call_.access.requester().tenant();
        const ReactorId owner =
            replication::reactor_of(part.partition, reactor_.runtime().reactor_count);
        const Place place{plan_.response.responses.size() - 1,
                          plan_.response.responses.back().partition_responses.size() - 1};
        plan_.produced.push_back({.place = place,
                                  .topic = topic.id,
                                  .record_count = stated_record_count(part.records),
                                  .size_bytes = static_cast<std::int64_t>(part.records.size())});
        const bool is_in_transaction = is_transactional(part.records);
        if (is_in_transaction && !transactional_id_)
            transactional_id_ = Bytes::copy_of(as_bytes(*call_.body.transactional_id));
        plan_.parts.push_back({owner,
                               {std::move(part),
                                call_.connection,
                                is_in_transaction ? transactional_id_ : std::nullopt,
                                reactor_.runtime().reactor}});
    }

    Reactor& reactor_;
    Call<ProduceRequest>& call_;
    DuplicatePartitions repeats_;
    std::size_t next_ = 0;  // number of the next entry
    std::optional<Bytes> transactional_id_;
    ProducePlan plan_;
};

void fill(ProduceResponse::Partition& out, AppendResult&& result) {
    out.error_code = result.error;
    out.base_offset = result.base_offset;
    out.log_append_time_ms = result.log_append_time.milliseconds();
    out.log_start_offset = result.log_start;
    out.error_message = std::move(result.message);
    for (replication::RecordError& error : result.record_errors) {
        out.record_errors.push_back({error.batch_index, std::move(error.message)});
    }
}

// Producers retry after NOT_ENOUGH_REPLICAS; they do not expect the errors of coordinators here.
AppendResult unverified(WireError error, Version version) {
    if (error == WireError::transaction_abortable) {
        return {.error = version >= abortable_error_from ? error : WireError::invalid_txn_state,
                .message = "the partition was not added to the transaction"};
    }
    const bool is_passing =
        error == WireError::coordinator_load_in_progress ||
        (error == WireError::concurrent_transactions && version < adds_partitions_from);
    if (!is_passing) return {.error = error};
    return {.error = WireError::not_enough_replicas,
            .message = "the transaction coordinator cannot verify the partition now"};
}

// A batch whose header cannot be read needs no verification, because the replica rejects it.
PendingWrite write_of(const ProducePart& part) {
    const AppendRequest& append = part.append;
    if (!part.transactional_id) return {append.partition, part.connection};
    const auto batch = protocol::BatchView::read(append.records.parts().front().view());
    if (!batch) return {append.partition, part.connection};
    return {.partition = append.partition,
            .connection = part.connection,
            .transactional_id = part.transactional_id,
            .producer_id = batch->producer_id(),
            .producer_epoch = batch->producer_epoch(),
            .base_sequence = batch->base_sequence(),
            .adds_partition = append.version >= adds_partitions_from};
}

void append_part(Reactor& there, ProducePart part, AnswerDone<AppendResult> done) {
    AppendRequest& append = part.append;
    if (!part.transactional_id && !there.verifier().is_waiting(append.partition, part.connection))
        return there.replicas().append(std::move(append), std::move(done));
    PendingWrite write = write_of(part);
    there.verifier().verify(std::move(write),
                            [&there, request = std::move(append), done = std::move(done)](
                                replication::VerifyReply reply) mutable {
                                if (reply.error != WireError::none)
                                    return done(unverified(reply.error, request.version));
                                request.guard = reply.guard;
                                there.replicas().append(std::move(request), std::move(done));
                            });
}

// If a transactional batch has no id that the client may use, the whole request is rejected.
bool lacks_transactional_id(const Call<ProduceRequest>& call) {
    const ProduceRequest& request = call.body;
    if (const auto& id = request.transactional_id)
        return !call.access.require(AclOperation::write, AclResource::transaction(*id));
    return std::ranges::any_of(request.topic_data, [](const ProduceRequest::Topic& topic) {
        return std::ranges::any_of(topic.partition_data, [](const auto& partition) {
            return partition.records && is_transactional(*partition.records);
        });
    });
}

ProduceResponse refuse_all(const ProduceRequest& request, WireError error) {
    ProduceResponse response;
    for (const ProduceRequest::Topic& topic : request.topic_data) {
        ProduceResponse::Topic& out = response.responses.emplace_back();
        out.name = topic.name;
        out.topic_id = topic.topic_id;
        for (const ProduceRequest::Partition& partition : topic.partition_data) {
            out.partition_responses.push_back(
                {.index = partition.index, .error_code = error, .base_offset = no_offset});
        }
    }
    return response;
}

bool has_error(const ProduceResponse& response) {
    return std::ranges::any_of(response.responses, [](const ProduceResponse::Topic& topic) {
        return std::ranges::any_of(topic.partition_responses, [](const auto& partition) {
            return partition.error_code != WireError::none;
        });
    });
}

void add_leader_hints(Reactor& reactor,
                      const Call<ProduceRequest>& call,
                      ProduceResponse& response) {
    LeaderHints<ProduceResponse> hints(reactor.image(), call.listener, response);
    for (ProduceResponse::Topic& topic : response.responses) {
        const metadata::Topic* const known = topic.topic_id.is_zero()
                                                 ? reactor.image().find_topic(topic.name)
                                                 : reactor.image().find_topic(topic.topic_id);
        if (known == nullptr) continue;
        for (ProduceResponse::Partition& partition : topic.partition_responses)
            hints.add(known->id, partition.index, partition);
    }
}

// With acks=0 there is no response: an error closes the connection.
void finish(Call<ProduceRequest>& call, const ProduceResponse& response) {
    if (call.body.acks != 0) return call.answer(response);
    if (has_error(response)) return call.responder.close_connection();
    call.responder.no_answer();
}

// A request over the quota is still appended; the following ones wait.
void charge_producer(Reactor& reactor, Call<ProduceRequest>& call) {
    constexpr QuotaKind kind = QuotaKind::produced_bytes;
    if (!reactor.quotas().has(kind)) return;
    std::int64_t bytes = 0;
    for (const ProduceRequest::Topic& topic : call.body.topic_data) {
        for (const ProduceRequest::Partition& partition : topic.partition_data) {
            if (partition.records) bytes += static_cast<std::int64_t>(partition.records->size());
        }
    }
    call.responder.throttle(reactor.quotas().charge(kind, call.quota_client(), bytes));
}

// The server charges a tenant only for the time of the reactor that has its connection.
void append_in_turn(Reactor& there, ProducePart part, AnswerDone<AppendResult> done) {
    if (part.origin == there.runtime().reactor)
        return append_part(there, std::move(part), std::move(done));
    const Payer payer{part.append.tenant, part.append.records.size()};
    there.run_in_turn(payer, [&there, part = std::move(part), done = std::move(done)]() mutable {
        append_part(there, std::move(part), std::move(done));
    });
}

void handle_produce(Reactor& reactor, Call<ProduceRequest> call) {
    charge_producer(reactor, call);
    if (lacks_transactional_id(call)) {
        const auto error = WireError::transactional_id_authorization_failed;
        return finish(call, refuse_all(call.body, error));
    }
    ProducePlan plan = ProducePlanner(reactor, call).make();
    scatter<ProducePart, AppendResult>(
        reactor,
        std::move(plan.parts),
        append_in_turn,
        [&reactor,
         call = std::move(call),
         response = std::move(plan.response),
         produced = std::move(plan.produced)](std::vector<AppendResult> results) mutable {
            for (std::size_t i = 0; i < results.size(); ++i) {
                const ProducedPart& part = produced[i];
                reactor.activity().count(part.topic, part.traffic(results[i].error));
                auto& topic = response.responses[part.place.topic];
                fill(topic.partition_responses[part.place.partition], std::move(results[i]));
            }
            if (call.version >= leader_hints_from) add_leader_hints(reactor, call, response);
            finish(call, response);
        });
}

}  // namespace

Routes produce_routes() {
    return routes_to<handle_produce>;
}

}  // namespace glasslog::broker
