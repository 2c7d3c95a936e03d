// The APIs of transactions that partitions and group coordinators handle: WriteTxnMarkers,
// DescribeProducers, TxnOffsetCommit.

#include "core/broker/handlers/coordinator_wait.hpp"
#include "core/broker/handlers/routes.hpp"
#include "core/broker/scatter.hpp"
#include "core/broker/verifier.hpp"
#include "core/coordinator/group/driver/service.hpp"
#include "core/coordinator/transaction/driver/transaction_topic.hpp"
#include "core/protocol/messages/partitions/describe_producers.hpp"
#include "core/protocol/messages/transactions/txn_offset_commit.hpp"
#include "core/protocol/messages/transactions/write_txn_markers.hpp"

#include <optional>
#include <set>

namespace glasslog::broker {
namespace {

using protocol::Version;
using protocol::WireError;
using replication::PartitionId;

// The partitions of a request are handled in one task. A request with more closes its connection.
constexpr std::size_t partitions_per_request_max = 100'000;

ReactorId owner_of(const Reactor& reactor, const PartitionId& partition) {
    return replication::reactor_of(partition, reactor.runtime().reactor_count);
}

std::size_t partition_count(const auto& topics) {
    std::size_t count = 0;
    for (const auto& topic : topics)
        count += topic.partition_indexes.size();
    return count;
}

// --------------------------------------------------------------------------------- WriteTxnMarkers

using MarkersRequest = protocol::WriteTxnMarkersRequest;
using MarkersResponse = protocol::WriteTxnMarkersResponse;

struct MarkerPart {
    PartitionId partition;
    replication::Marker marker;
    bool has_groups = false;
    WireError error = WireError::none;  // nothing is written
};

// The transaction coordinator retries after NOT_LEADER_OR_FOLLOWER.
WireError marker_error(const coordinator::Response& response) {
    const auto* failure = std::get_if<coordinator::Failure>(&response);
    if (failure == nullptr) return WireError::none;
    const bool is_passing = failure->error == WireError::not_coordinator ||
                            failure->error == WireError::coordinator_not_available ||
                            failure->error == WireError::coordinator_load_in_progress;
    return is_passing ? WireError::not_leader_or_follower : failure->error;
}

void write_marker(Reactor& there, MarkerPart part, AnswerDone<WireError> done) {
    if (part.error != WireError::none) return done(part.error);
    if (!part.has_groups) {
        return there.replicas().append_marker(
            part.partition,
            part.marker,
            [done = std::move(done)](const replication::AppendResult& result) mutable {
                done(result.error);
            });
    }
    const auto& [id, epoch, end, writer] = part.marker;
    there.groups().ask(part.partition.index,
                       {.body = coordinator::CompleteOffsets{id, epoch, end, writer}},
                       [done = std::move(done)](const coordinator::Response& response) mutable {
                           done(marker_error(response));
                       });
}

Owned<MarkerPart> marker_part(const Reactor& reactor,
                              const MarkersRequest::Marker& asked,
                              const std::string& name,
                              PartitionIndex index) {
    using Kind = log::EndMarker::Kind;
    const auto refused = [&](WireError error) {
        return Owned<MarkerPart>{reactor.runtime().reactor, {.error = error}};
    };
    const metadata::Topic* const topic = reactor.image().find_topic(name);
    if (topic == nullptr || topic->find(index) == nullptr)
        return refused(WireError::unknown_topic_or_partition);
    if (name == transaction_topic) return refused(WireError::invalid_topic_exception);
    if (asked.producer_id < ProducerId(0) || asked.producer_epoch < ProducerEpoch(0))
        return refused(WireError::invalid_request);
    const replication::Marker marker{
        asked.producer_id,
        asked.producer_epoch,
        {asked.transaction_result ? Kind::commit : Kind::abort, asked.coordinator_epoch},
        asked.transaction_version >= 2 ? log::Writer::bumping_coordinator
                                       : log::Writer::coordinator};
    const PartitionId partition{topic->id, index};
    return {owner_of(reactor, partition), {partition, marker, name == offsets_topic}};
}

// errors: in the order of the request.
MarkersResponse markers_response(const MarkersRequest& request,
                                 const std::vector<WireError>& errors) {
    MarkersResponse response;
    auto error = errors.begin();
    for (const MarkersRequest::Marker& marker : request.markers) {
        auto& topics =
            response.markers.emplace_back(MarkersResponse::Marker{marker.producer_id}).topics;
        for (const MarkersRequest::Topic& topic : marker.topics) {
            topics.push_back({topic.name});
            for (const PartitionIndex index : topic.partition_indexes)
                topics.back().partitions.push_back({index, *error++});
        }
    }
    return response;
}

void handle_write_markers(Reactor& reactor, Call<MarkersRequest> call) {
    std::vector<Owned<MarkerPart>> parts;
    for (const MarkersRequest::Marker& marker : call.body.markers) {
        if (parts.size() + partition_count(marker.topics) > partitions_per_request_max)
            return call.responder.close_connection();
        for (const MarkersRequest::Topic& topic : marker.topics) {
            for (const PartitionIndex index : topic.partition_indexes)
                parts.push_back(marker_part(reactor, marker, topic.name, index));
        }
    }
    scatter<MarkerPart, WireError>(
        reactor,
        std::move(parts),
        write_marker,
        [call = std::move(call)](const std::vector<WireError>& errors) mutable {
            call.answer(markers_response(call.body, errors));
        });
}

// ------------------------------------------------------------------------------- DescribeProducers

using Described = protocol::DescribeProducersResponse::Partition;

void describe_partition(Reactor& there, PartitionId partition, AnswerDone<Described> done) {
    Described described{.partition_index = partition.index};
    const replication::State* const state = there.replicas().find(partition);
    if (state == nullptr) {
        const bool exists =
            there.image().find_partition(partition.topic, partition.index) != nullptr;
        described.error_code =
            exists ? WireError::not_leader_or_follower : WireError::unknown_topic_or_partition;
        return done(std::move(described));
    }
    for (const auto& [id, producer] : state->producers.producers()) {
        described.active_producers.push_back(
            {.producer_id = id,
             .producer_epoch = producer.epoch.value(),
             .last_sequence =
                 producer.batches().empty() ? no_sequence : producer.batches().back().last_sequence,
             .last_timestamp = producer.last_timestamp.milliseconds(),
             .coordinator_epoch = producer.coordinator_epoch,
             .current_txn_start_offset = producer.transaction_start});
    }
    done(std::move(described));
}

// A partition is returned once, so that a short request cannot cause an enormous response.
void handle_describe_producers(Reactor& reactor, Call<protocol::DescribeProducersRequest> call) {
    if (partition_count(call.body.topics) > partitions_per_request_max)
        return call.responder.close_connection();
    std::set<PartitionId> seen;
    std::vector<Owned<PartitionId>> parts;
    for (auto& asked : call.body.topics) {
        const metadata::Topic* const topic = reactor.image().find_topic(asked.name);
        std::vector<PartitionIndex> kept;
        for (const PartitionIndex index : asked.partition_indexes) {
            const PartitionId partition{topic == nullptr ? Uuid() : topic->id, index};
            if (topic != nullptr && !seen.insert(partition).second) continue;
            kept.push_back(index);
            parts.push_back({owner_of(reactor, partition), partition});
        }
        asked.partition_indexes = std::move(kept);
    }
    scatter<PartitionId, Described>(
        reactor,
        std::move(parts),
        describe_partition,
        [call = std::move(call)](std::vector<Described> results) mutable {
            protocol::DescribeProducersResponse response;
            auto result = results.begin();
            for (const auto& asked : call.body.topics) {
                response.topics.push_back({asked.name});
                for (std::size_t i = 0; i < asked.partition_indexes.size(); ++i)
                    response.topics.back().partitions.push_back(std::move(*result++));
            }
            call.answer(response);
        });
}

// --------------------------------------------------------------------------------- TxnOffsetCommit

using CommitCall = Call<protocol::TxnOffsetCommitRequest>;

constexpr Version abortable_commit_error_from{4};
constexpr Version adds_partition_from{5};

// Version 6 has the topic ids and the errors of OffsetCommit 10 (KIP-1319).
Version as_offset_commit(Version version) {
    return version >= Version(6) ? Version(10) : version;
}

struct CommitPart {
    PendingWrite write;
    coordinator::Request request;
    bool is_patient = false;
};

// Empty if the coordinator is starting, and the request has had no effect.
using CommitAnswer = std::optional<coordinator::Response>;

// True until this reactor learns of the partition, and while it leads it but has not loaded it.
bool is_coordinator_starting(Reactor& there, const PartitionId& id) {
    const metadata::PartitionState* const state = there.image().find_partition(id.topic, id.index);
    return state == nullptr ||
           (state->leader == there.config().node_id && there.groups().state(id.index) == nullptr);
}

void commit_offsets(Reactor& there, CommitPart part, AnswerDone<CommitAnswer> done) {
    if (part.is_patient && is_coordinator_starting(there, part.write.partition))
        return done(std::nullopt);
    const PartitionIndex index = part.write.partition.index;
    there.verifier().verify(
        std::move(part.write),
        [&there, index, request = std::move(part.request), done = std::move(done)](
            replication::VerifyReply reply) mutable {
            const bool is_elsewhere = reply.error == WireError::not_leader_or_follower ||
                                      reply.error == WireError::unknown_topic_or_partition ||
                                      reply.error == WireError::kafka_storage_error;
            if (is_elsewhere) return done(coordinator::Failure{WireError::not_coordinator});
            if (reply.error != WireError::none) return done(coordinator::Failure{reply.error});
            std::get<coordinator::CommitInTransaction>(request.body).guard = reply.guard.value();
            there.groups().ask(index, std::move(request), std::move(done));
        });
}

coordinator::CommitInTransaction commit_of(const protocol::TxnOffsetCommitRequest& request) {
    protocol::OffsetCommitRequest commit;
    commit.generation_id_or_member_epoch = request.generation_id_or_member_epoch;
    commit.member_id = request.member_id;
    commit.group_instance_id = request.group_instance_id;
    for (const auto& topic : request.topics) {
        commit.topics.push_back({topic.name, topic.topic_id});
        for (const auto& partition : topic.partitions) {
            commit.topics.back().partitions.push_back(
                {.partition_index = partition.partition_index,
                 .committed_offset = partition.committed_offset,
                 .committed_leader_epoch = partition.committed_leader_epoch,
                 .committed_metadata = partition.committed_metadata});
        }
    }
    return {std::move(commit), request.producer_id, request.producer_epoch};
}

void respond(CommitCall& call, const coordinator::Response& result) {
    const auto* committed = std::get_if<protocol::OffsetCommitResponse>(&result);
    WireError failure =
        committed == nullptr ? std::get<coordinator::Failure>(result).error : WireError::none;
    if (failure == WireError::transaction_abortable && call.version < abortable_commit_error_from)
        failure = WireError::invalid_txn_state;
    protocol::TxnOffsetCommitResponse response;
    for (std::size_t t = 0; t < call.body.topics.size(); ++t) {
        const auto& topic = call.body.topics[t];
        response.topics.push_back({topic.name, topic.topic_id});
        for (std::size_t p = 0; p < topic.partitions.size(); ++p) {
            response.topics.back().partitions.push_back(
                {topic.partitions[p].partition_index,
                 committed == nullptr ? failure : committed->topics[t].partitions[p].error_code});
        }
    }
    call.answer(response);
}

void attempt_commit(Reactor& reactor, CommitCall call, Instant deadline);

void postpone_commit(Reactor& reactor, CommitCall call, Instant deadline) {
    const std::uint64_t connection = call.connection;
    try_again_soon(reactor, connection, [&reactor, call = std::move(call), deadline]() mutable {
        attempt_commit(reactor, std::move(call), deadline);
    });
}

void attempt_commit(Reactor& reactor, CommitCall call, Instant deadline) {
    const bool is_patient = may_wait(reactor, deadline);
    const metadata::Topic* const topic = reactor.image().find_topic(offsets_topic);
    if (topic == nullptr && is_patient) return postpone_commit(reactor, std::move(call), deadline);
    if (topic == nullptr) return respond(call, coordinator::Failure{WireError::not_coordinator});
    const protocol::TxnOffsetCommitRequest& body = call.body;
    const PartitionId partition{topic->id,
                                coordinator::partition_of(body.group_id, topic->partitions.size())};
    std::vector<Owned<CommitPart>> parts;
    parts.push_back({owner_of(reactor, partition),
                     {{.partition = partition,
                       .connection = call.connection,
                       .transactional_id = Bytes::copy_of(as_bytes(body.transactional_id)),
                       .producer_id = body.producer_id,
                       .producer_epoch = body.producer_epoch,
                       .adds_partition = call.version >= adds_partition_from},
                      {body.group_id, {.version = as_offset_commit(call.version)}, commit_of(body)},
                      is_patient}});
    scatter<CommitPart, CommitAnswer>(
        reactor,
        std::move(parts),
        commit_offsets,
        [&reactor, call = std::move(call), deadline](
            const std::vector<CommitAnswer>& answers) mutable {
            if (!answers.front()) return postpone_commit(reactor, std::move(call), deadline);
            respond(call, *answers.front());
        });
}

void handle_txn_offset_commit(Reactor& reactor, CommitCall call) {
    attempt_commit(reactor, std::move(call), reactor.runtime().clock.now() + coordinator_wait_max);
}

}  // namespace

Routes marker_routes() {
    return routes_to<handle_write_markers, handle_describe_producers, handle_txn_offset_commit>;
}

}  // namespace glasslog::broker
