#include "core/raft/wire/wire.hpp"

#include "core/protocol/software.hpp"
#include "core/raft/driver/log_batches.hpp"
#include "core/raft/driver/metadata_log.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::raft {

namespace {

// Node ids and epochs repeat in every cluster. Suppose that an address is reused, and the leader of
// another cluster, in a higher epoch, sends BeginQuorumEpoch here. This node would follow it, and
// could append and apply the records of a foreign log. So the machine never sees such a request. As
// in Kafka, a request may omit the id, but our nodes always send it. The test
// `RejectsRequestsForAnotherClusterOrTopic` checks it.
bool is_our_cluster(const std::optional<std::string>& named, const WireContext& context) {
    return !named || *named == context.cluster_id;
}

// The entry for partition 0 of __cluster_metadata; null unless it is the only one in the request.
template <typename Message>
auto metadata_partition(const Message& message) -> decltype(&message.topics[0].partitions[0]) {
    if (message.topics.size() != 1 || message.topics[0].partitions.size() != 1) return nullptr;
    if (message.topics[0].topic_name != metadata_topic) return nullptr;
    const auto& partition = message.topics[0].partitions[0];
    return partition.partition_index == log_partition ? &partition : nullptr;
}

// Adds the entry for partition 0 of __cluster_metadata.
template <typename Message>
auto& add_partition(Message& message) {
    message.topics.emplace_back();
    message.topics[0].topic_name = metadata_topic;
    message.topics[0].partitions.emplace_back();
    message.topics[0].partitions[0].partition_index = log_partition;
    return message.topics[0].partitions[0];
}

// Endpoints are stored and repeated in responses, so their number and size are limited.
bool are_endpoints_small(const std::vector<Endpoint>& endpoints) {
    constexpr std::size_t endpoint_count_max = 32;
    constexpr std::size_t endpoint_bytes_max = 512;
    return endpoints.size() <= endpoint_count_max &&
           std::ranges::all_of(endpoints, [](const Endpoint& one) {
               return one.name.size() + one.host.size() <= endpoint_bytes_max;
           });
}

// The voter's endpoints, or an empty list if it has no endpoint for the controller listener, or if
// they are too large.
std::vector<Endpoint> reachable_endpoints(const std::vector<Endpoint>& listeners,
                                          const WireContext& context) {
    const bool has_listener =
        std::any_of(listeners.begin(), listeners.end(), [&](const Endpoint& one) {
            return one.name == context.listener;
        });
    return has_listener && are_endpoints_small(listeners) ? listeners : std::vector<Endpoint>();
}

template <typename Response>
Response refusal(WireError error) {
    Response response;
    response.error_code = error;
    return response;
}

template <typename Response>
Response refused_cluster(const std::string& named, const WireContext& context) {
    auto response = refusal<Response>(WireError::inconsistent_cluster_id);
    response.error_message = fmt::format(R"(The given id "{}" doesn't match the cluster id "{}")",
                                         named,
                                         context.cluster_id);
    return response;
}

template <typename Message>
void add_endpoint(Message& message, const View& view, const WireContext& context) {
    const Endpoint* at = choose_endpoint(view.endpoints, context.listener);
    if (view.leader == no_node || at == nullptr) return;
    message.node_endpoints.emplace_back();
    message.node_endpoints[0].node_id = view.leader;
    message.node_endpoints[0].host = at->host;
    message.node_endpoints[0].port = at->port;
}

// Adds the entry for partition 0 of __cluster_metadata, with leader, epoch and the leader's
// endpoint.
template <typename Message>
auto& add_partition(Message& message, const View& view, const WireContext& context) {
    message.topics.emplace_back();
    message.topics[0].topic_name = metadata_topic;
    message.topics[0].partitions.emplace_back();
    auto& partition = message.topics[0].partitions[0];
    partition.partition_index = log_partition;
    partition.leader_id = view.leader;
    partition.leader_epoch = view.epoch;
    add_endpoint(message, view, context);
    return partition;
}

// Kafka pauses after BROKER_NOT_AVAILABLE only if it is the error of the whole response.
template <typename Message, typename Typed>
Message to_election_response(const Typed& response, const WireContext& context) {
    if (response.error == WireError::broker_not_available) return refusal<Message>(response.error);
    Message message;
    auto& partition = add_partition(message, response.view, context);
    partition.error_code = response.error;
    if constexpr (requires { response.is_granted; }) partition.vote_granted = response.is_granted;
    return message;
}

// A Report uses fields that a Fetch response with an error leaves free: the preferred replica, the
// diverging epoch, and a batch for each voter set.
template <typename Partition>
void add_report(Partition& partition, const Report& report) {
    partition.preferred_read_replica = report.from;
    partition.diverging_epoch = {report.tail.epoch, report.tail.end};
    Payload batches;
    for (const VoterSet& voters : report.voters)
        batches.append(voters_batch({voters, std::nullopt}, {Offset(0), LeaderEpoch(0)}));
    partition.records = std::move(batches);
}

void extract_report(FetchResponse& response, NodeId from) {
    if (response.error == WireError::none || from < NodeId(0) || !response.diverging) return;
    Report report{from, {response.diverging->epoch, response.diverging->end}, {}};
    for (Batch& batch : std::exchange(response.batches, {})) {
        if (batch.voters) report.voters.push_back(std::move(*batch.voters));
    }
    response.diverging.reset();
    response.report = std::move(report);
}

template <typename Nodes>
std::vector<Endpoint> endpoints_of(const Nodes& nodes, NodeId leader, const WireContext& context) {
    for (const auto& node : nodes) {
        if (node.node_id == leader && node.port >= 0 && node.port <= UINT16_MAX) {
            return {{context.listener, node.host, static_cast<std::uint16_t>(node.port)}};
        }
    }
    return {};
}

template <typename Message>
auto only_partition(const Message& message) -> decltype(&message.topics[0].partitions[0]) {
    const bool is_one = message.topics.size() == 1 && message.topics[0].partitions.size() == 1;
    return is_one ? &message.topics[0].partitions[0] : nullptr;
}

// Error, leader and epoch of a response with one partition, or the top-level error.
template <typename Typed, typename Message>
std::optional<Typed> read_view(const Message& message, const WireContext& context) {
    Typed typed;
    typed.error = message.error_code;
    if (typed.error != WireError::none) return typed;
    const auto* partition = only_partition(message);
    if (partition == nullptr) return std::nullopt;
    typed.error = partition->error_code;
    typed.view.leader = partition->leader_id;
    typed.view.epoch = partition->leader_epoch;
    typed.view.endpoints = endpoints_of(message.node_endpoints, typed.view.leader, context);
    return typed;
}

template <typename Typed>
std::optional<ReceivedResponse> without_bytes(std::optional<Typed> typed) {
    if (!typed) return std::nullopt;
    return ReceivedResponse{std::move(*typed)};
}

template <typename Message>
Message to_voter_change_response(const VoterChangeResponse& response) {
    Message message;
    message.error_code = response.error;
    if (response.error != WireError::none) {
        message.error_message = std::string(protocol::name(response.error));
    }
    return message;
}

}  // namespace

const Endpoint* choose_endpoint(std::span<const Endpoint> endpoints, const std::string& listener) {
    const auto named =
        std::find_if(endpoints.begin(), endpoints.end(), [&](const Endpoint& endpoint) {
            return endpoint.name == listener;
        });
    if (named != endpoints.end()) return &*named;
    return endpoints.empty() ? nullptr : &endpoints.front();
}

// ---------------------------------------------------------------------------------- requests: Vote

protocol::VoteRequest to_wire(const VoteRequest& request, const WireContext& context) {
    protocol::VoteRequest wire;
    wire.cluster_id = context.cluster_id;
    wire.voter_id = request.voter.id;
    auto& partition = add_partition(wire);
    partition.replica_epoch = request.epoch;
    partition.replica_id = request.candidate.id;
    partition.replica_directory_id = request.candidate.directory;
    partition.voter_directory_id = request.voter.directory;
    partition.last_offset_epoch = request.last_epoch;
    partition.last_offset = request.end;
    partition.pre_vote = request.is_pre_vote;
    return wire;
}

Parsed<VoteRequest, protocol::VoteResponse> from_wire(const protocol::VoteRequest& request,
                                                      const WireContext& context) {
    if (!is_our_cluster(request.cluster_id, context)) {
        return refusal<protocol::VoteResponse>(WireError::inconsistent_cluster_id);
    }
    const auto* partition = metadata_partition(request);
    if (partition == nullptr) return refusal<protocol::VoteResponse>(WireError::invalid_request);
    return VoteRequest{
        .epoch = partition->replica_epoch,
        .candidate = {partition->replica_id, partition->replica_directory_id},
        .voter = {request.voter_id, partition->voter_directory_id},
        .last_epoch = partition->last_offset_epoch,
        .end = partition->last_offset,
        .is_pre_vote = partition->pre_vote,
    };
}

// ---------------------------------------------------------- requests: BeginQuorumEpoch and its end

protocol::BeginQuorumEpochRequest to_wire(const BeginQuorumEpochRequest& request,
                                          const WireContext& context) {
    protocol::BeginQuorumEpochRequest wire;
    wire.cluster_id = context.cluster_id;
    wire.voter_id = request.voter.id;
    auto& partition = add_partition(wire);
    partition.voter_directory_id = request.voter.directory;
    partition.leader_id = request.view.leader;
    partition.leader_epoch = request.view.epoch;
    wire.leader_endpoints = request.view.endpoints;
    return wire;
}

Parsed<BeginQuorumEpochRequest, protocol::BeginQuorumEpochResponse> from_wire(
    const protocol::BeginQuorumEpochRequest& request, const WireContext& context) {
    using Refusal = protocol::BeginQuorumEpochResponse;
    if (!is_our_cluster(request.cluster_id, context)) {
        return refusal<Refusal>(WireError::inconsistent_cluster_id);
    }
    const auto* partition = metadata_partition(request);
    if (partition == nullptr || !are_endpoints_small(request.leader_endpoints))
        return refusal<Refusal>(WireError::invalid_request);
    return BeginQuorumEpochRequest{
        .view = {partition->leader_epoch, partition->leader_id, request.leader_endpoints},
        .voter = {request.voter_id, partition->voter_directory_id},
    };
}

protocol::EndQuorumEpochRequest to_wire(const EndQuorumEpochRequest& request,
                                        const WireContext& context) {
    protocol::EndQuorumEpochRequest wire;
    wire.cluster_id = context.cluster_id;
    auto& partition = add_partition(wire);
    partition.leader_id = request.view.leader;
    partition.leader_epoch = request.view.epoch;
    for (const ReplicaKey& successor : request.successors) {
        partition.preferred_successors.push_back(successor.id);
        partition.preferred_candidates.push_back({successor.id, successor.directory});
    }
    wire.leader_endpoints = request.view.endpoints;
    return wire;
}

Parsed<EndQuorumEpochRequest, protocol::EndQuorumEpochResponse> from_wire(
    const protocol::EndQuorumEpochRequest& request, const WireContext& context) {
    using Refusal = protocol::EndQuorumEpochResponse;
    if (!is_our_cluster(request.cluster_id, context)) {
        return refusal<Refusal>(WireError::inconsistent_cluster_id);
    }
    const auto* partition = metadata_partition(request);
    if (partition == nullptr || !are_endpoints_small(request.leader_endpoints))
        return refusal<Refusal>(WireError::invalid_request);
    EndQuorumEpochRequest typed;
    typed.view = {partition->leader_epoch, partition->leader_id, request.leader_endpoints};
    for (const auto& candidate : partition->preferred_candidates)
        typed.successors.push_back({candidate.candidate_id, candidate.candidate_directory_id});
    if (typed.successors.empty()) {
        for (const NodeId node : partition->preferred_successors)
            typed.successors.push_back({node, {}});
    }
    return typed;
}

// --------------------------------------------------------------------------------- requests: Fetch

protocol::FetchRequest to_wire(const FetchRequest& request, const WireContext& context) {
    protocol::FetchRequest wire;
    wire.cluster_id = context.cluster_id;
    wire.replica_id = request.replica.id;
    wire.replica_state.replica_id = request.replica.id;
    wire.max_wait_ms = static_cast<std::int32_t>(request.max_wait.milliseconds());
    wire.max_bytes = context.fetch_bytes_max;
    wire.topics.emplace_back();
    wire.topics[0].topic = metadata_topic;
    wire.topics[0].topic_id = metadata_topic_id;
    wire.topics[0].partitions.emplace_back();
    auto& partition = wire.topics[0].partitions[0];
    partition.partition = log_partition;
    partition.current_leader_epoch = request.epoch;
    partition.fetch_offset = request.offset;
    partition.last_fetched_epoch = request.last_fetched_epoch;
    partition.replica_directory_id = request.replica.directory;
    partition.high_watermark = request.high_watermark;
    return wire;
}

Parsed<FetchRequest, protocol::FetchResponse> from_wire(const protocol::FetchRequest& request,
                                                        const WireContext& context) {
    if (!is_our_cluster(request.cluster_id, context)) {
        return refusal<protocol::FetchResponse>(WireError::inconsistent_cluster_id);
    }
    const bool is_one = request.topics.size() == 1 && request.topics[0].partitions.size() == 1;
    // As in Kafka, only the topic id counts: versions before 13 have none and are rejected.
    const bool is_ours = is_one && request.topics[0].topic_id == metadata_topic_id &&
                         request.topics[0].partitions[0].partition == log_partition;
    if (!is_ours) return refusal<protocol::FetchResponse>(WireError::invalid_request);
    const auto& partition = request.topics[0].partitions[0];
    const NodeId replica = request.replica_state.replica_id != no_node
                               ? request.replica_state.replica_id
                               : request.replica_id;
    return FetchRequest{
        .epoch = partition.current_leader_epoch,
        .replica = {replica, partition.replica_directory_id},
        .offset = partition.fetch_offset,
        .last_fetched_epoch = partition.last_fetched_epoch,
        .high_watermark = partition.high_watermark,
        .max_wait = Duration::milliseconds(std::max(request.max_wait_ms, 0)),
    };
}

protocol::FetchSnapshotRequest to_wire(const FetchSnapshotRequest& request,
                                       const WireContext& context) {
    protocol::FetchSnapshotRequest wire;
    wire.cluster_id = context.cluster_id;
    wire.replica_id = request.replica.id;
    wire.max_bytes = context.snapshot_bytes_max;
    wire.topics.emplace_back();
    wire.topics[0].name = metadata_topic;
    wire.topics[0].partitions.emplace_back();
    auto& partition = wire.topics[0].partitions[0];
    partition.partition = log_partition;
    partition.current_leader_epoch = request.epoch;
    partition.snapshot_id = {request.snapshot.end, request.snapshot.epoch};
    partition.position = request.position;
    partition.replica_directory_id = request.replica.directory;
    return wire;
}

Parsed<FetchSnapshotRequest, protocol::FetchSnapshotResponse> from_wire(
    const protocol::FetchSnapshotRequest& request, const WireContext& context) {
    using Refusal = protocol::FetchSnapshotResponse;
    if (!is_our_cluster(request.cluster_id, context)) {
        return refusal<Refusal>(WireError::inconsistent_cluster_id);
    }
    const bool is_one = request.topics.size() == 1 && request.topics[0].partitions.size() == 1;
    if (!is_one) return refusal<Refusal>(WireError::invalid_request);
    const auto& partition = request.topics[0].partitions[0];
    if (request.topics[0].name != metadata_topic || partition.partition != log_partition) {
        Refusal unknown;
        unknown.topics.emplace_back();
        unknown.topics[0].name = request.topics[0].name;
        unknown.topics[0].partitions.emplace_back();
        unknown.topics[0].partitions[0].index = partition.partition;
        unknown.topics[0].partitions[0].error_code = WireError::unknown_topic_or_partition;
        return unknown;
    }
    return FetchSnapshotRequest{
        .epoch = partition.current_leader_epoch,
        .replica = {request.replica_id, partition.replica_directory_id},
        .snapshot = {partition.snapshot_id.end_offset, partition.snapshot_id.epoch},
        .position = partition.position,
    };
}

// -------------------------------------------------------------------------------- requests: voters

protocol::AddRaftVoterRequest to_wire(const AddVoterRequest& request, const WireContext& context) {
    protocol::AddRaftVoterRequest wire;
    wire.cluster_id = context.cluster_id;
    wire.timeout_ms = static_cast<std::int32_t>(request.timeout.milliseconds());
    wire.voter_id = request.voter.voter_id;
    wire.voter_directory_id = request.voter.voter_directory_id;
    wire.listeners = request.voter.endpoints;
    wire.ack_when_committed = request.answers_when_committed;
    return wire;
}

Parsed<AddVoterRequest, protocol::AddRaftVoterResponse> from_wire(
    const protocol::AddRaftVoterRequest& request, const WireContext& context) {
    if (!is_our_cluster(request.cluster_id, context)) {
        return refused_cluster<protocol::AddRaftVoterResponse>(*request.cluster_id, context);
    }
    AddVoterRequest typed;
    typed.voter.voter_id = request.voter_id;
    typed.voter.voter_directory_id = request.voter_directory_id;
    typed.voter.endpoints = reachable_endpoints(request.listeners, context);
    typed.timeout = Duration::milliseconds(std::max(request.timeout_ms, 0));
    typed.answers_when_committed = request.ack_when_committed;
    return typed;
}

protocol::RemoveRaftVoterRequest to_wire(const RemoveVoterRequest& request,
                                         const WireContext& context) {
    protocol::RemoveRaftVoterRequest wire;
    wire.cluster_id = context.cluster_id;
    wire.voter_id = request.voter.id;
    wire.voter_directory_id = request.voter.directory;
    return wire;
}

Parsed<RemoveVoterRequest, protocol::RemoveRaftVoterResponse> from_wire(
    const protocol::RemoveRaftVoterRequest& request, const WireContext& context) {
    if (!is_our_cluster(request.cluster_id, context)) {
        return refused_cluster<protocol::RemoveRaftVoterResponse>(*request.cluster_id, context);
    }
    return RemoveVoterRequest{.voter = {request.voter_id, request.voter_directory_id}};
}

protocol::UpdateRaftVoterRequest to_wire(const UpdateVoterRequest& request,
                                         const WireContext& context) {
    protocol::UpdateRaftVoterRequest wire;
    wire.cluster_id = context.cluster_id;
    wire.current_leader_epoch = request.epoch;
    wire.voter_id = request.voter.voter_id;
    wire.voter_directory_id = request.voter.voter_directory_id;
    wire.listeners = request.voter.endpoints;
    wire.kraft_version_feature = request.voter.kraft_version_feature;
    return wire;
}

Parsed<UpdateVoterRequest, protocol::UpdateRaftVoterResponse> from_wire(
    const protocol::UpdateRaftVoterRequest& request, const WireContext& context) {
    if (!is_our_cluster(request.cluster_id, context)) {
        return refusal<protocol::UpdateRaftVoterResponse>(WireError::inconsistent_cluster_id);
    }
    UpdateVoterRequest typed;
    typed.epoch = request.current_leader_epoch;
    typed.voter.voter_id = request.voter_id;
    typed.voter.voter_directory_id = request.voter_directory_id;
    typed.voter.endpoints = reachable_endpoints(request.listeners, context);
    typed.voter.kraft_version_feature = request.kraft_version_feature;
    return typed;
}

protocol::ApiVersionsRequest to_wire(const ProbeRequest&, const WireContext&) {
    protocol::ApiVersionsRequest wire;
    wire.client_software_name = protocol::software_name;
    wire.client_software_version = protocol::software_version;
    return wire;
}

// --------------------------------------------------------------------------------- responses: Vote

protocol::VoteResponse to_vote_response(const VoteResponse& response, const ResponseContext& how) {
    return to_election_response<protocol::VoteResponse>(response, how.context);
}

std::optional<ReceivedResponse> from_wire(const protocol::VoteResponse& response,
                                          const WireContext& context) {
    auto typed = read_view<VoteResponse>(response, context);
    if (typed && response.error_code == WireError::none) {
        typed->is_granted = only_partition(response)->vote_granted;
    }
    return without_bytes(std::move(typed));
}

// --------------------------------------------------------- responses: BeginQuorumEpoch and its end

protocol::BeginQuorumEpochResponse to_begin_quorum_epoch_response(
    const BeginQuorumEpochResponse& response, const ResponseContext& how) {
    return to_election_response<protocol::BeginQuorumEpochResponse>(response, how.context);
}

std::optional<ReceivedResponse> from_wire(const protocol::BeginQuorumEpochResponse& response,
                                          const WireContext& context) {
    return without_bytes(read_view<BeginQuorumEpochResponse>(response, context));
}

protocol::EndQuorumEpochResponse to_end_quorum_epoch_response(
    const EndQuorumEpochResponse& response, const ResponseContext& how) {
    return to_election_response<protocol::EndQuorumEpochResponse>(response, how.context);
}

std::optional<ReceivedResponse> from_wire(const protocol::EndQuorumEpochResponse& response,
                                          const WireContext& context) {
    return without_bytes(read_view<EndQuorumEpochResponse>(response, context));
}

// -------------------------------------------------------------------------------- responses: Fetch

protocol::FetchResponse to_fetch_response(const FetchResponse& response, ResponseContext how) {
    protocol::FetchResponse message;
    message.responses.emplace_back();
    message.responses[0].topic = metadata_topic;
    message.responses[0].topic_id = metadata_topic_id;
    message.responses[0].partitions.emplace_back();
    auto& partition = message.responses[0].partitions[0];
    partition.partition_index = log_partition;
    partition.error_code = response.error;
    partition.high_watermark = response.high_watermark;
    partition.log_start_offset = response.log_start;
    partition.current_leader = {response.view.leader, response.view.epoch};
    if (response.diverging) {
        partition.diverging_epoch = {response.diverging->epoch, response.diverging->end};
    }
    if (response.snapshot) {
        partition.snapshot_id = {response.snapshot->end, response.snapshot->epoch};
    }
    partition.aborted_transactions.emplace();
    partition.records = std::move(how.bytes);
    if (response.report) add_report(partition, *response.report);
    add_endpoint(message, response.view, how.context);
    return message;
}

std::optional<ReceivedResponse> from_wire(const protocol::FetchResponse& response,
                                          const WireContext& context) {
    FetchResponse typed;
    typed.error = response.error_code;
    if (typed.error != WireError::none) return ReceivedResponse{std::move(typed)};
    if (response.responses.size() != 1 || response.responses[0].partitions.size() != 1) {
        return std::nullopt;
    }
    const auto& partition = response.responses[0].partitions[0];
    typed.error = partition.error_code;
    typed.view.leader = partition.current_leader.leader_id;
    typed.view.epoch = partition.current_leader.leader_epoch;
    typed.view.endpoints = endpoints_of(response.node_endpoints, typed.view.leader, context);
    typed.high_watermark = partition.high_watermark;
    typed.log_start = partition.log_start_offset;
    const auto& diverging = partition.diverging_epoch;
    if (diverging.end_offset != no_offset)
        typed.diverging = {diverging.epoch, diverging.end_offset};
    const auto& snapshot = partition.snapshot_id;
    if (snapshot.end_offset != no_offset) {
        typed.snapshot = SnapshotId{snapshot.end_offset, snapshot.epoch};
    }
    // A response with a damaged batch counts as lost. If the batch were stored, the leader would
    // count it as a good copy, and this node would stop when it came to apply it.
    // `Applier::notify_batches` checks the CRC again.
    auto described = describe_batches(partition.records.value_or(Payload()).flatten());
    if (!described) return std::nullopt;
    typed.batches = std::move(described->batches);
    extract_report(typed, partition.preferred_read_replica);
    return ReceivedResponse{std::move(typed), std::move(described->bytes)};
}

// Kafka 4.3.1 fails to encode its SNAPSHOT_NOT_FOUND response and sends UNKNOWN_SERVER_ERROR
// instead (golden case 718).
constexpr WireError snapshot_not_found_on_wire = WireError::unknown_server_error;

protocol::FetchSnapshotResponse to_fetch_snapshot_response(const FetchSnapshotResponse& response,
                                                           ResponseContext how) {
    protocol::FetchSnapshotResponse message;
    if (response.error == WireError::snapshot_not_found) {
        message.error_code = snapshot_not_found_on_wire;
        return message;
    }
    message.topics.emplace_back();
    message.topics[0].name = metadata_topic;
    message.topics[0].partitions.emplace_back();
    auto& partition = message.topics[0].partitions[0];
    partition.index = log_partition;
    partition.error_code = response.error;
    partition.snapshot_id = {response.snapshot.end, response.snapshot.epoch};
    partition.current_leader = {response.view.leader, response.view.epoch};
    partition.size = response.size;
    partition.position = response.position;
    partition.unaligned_records = std::move(how.bytes);
    add_endpoint(message, response.view, how.context);
    return message;
}

std::optional<ReceivedResponse> from_wire(const protocol::FetchSnapshotResponse& response,
                                          const WireContext& context) {
    FetchSnapshotResponse typed;
    typed.error = response.error_code;
    if (typed.error == snapshot_not_found_on_wire) typed.error = WireError::snapshot_not_found;
    if (typed.error != WireError::none) return ReceivedResponse{std::move(typed)};
    const auto* partition = only_partition(response);
    if (partition == nullptr) return std::nullopt;
    typed.error = partition->error_code;
    typed.view.leader = partition->current_leader.leader_id;
    typed.view.epoch = partition->current_leader.leader_epoch;
    typed.view.endpoints = endpoints_of(response.node_endpoints, typed.view.leader, context);
    typed.snapshot = {partition->snapshot_id.end_offset, partition->snapshot_id.epoch};
    typed.size = partition->size;
    typed.position = partition->position;
    Bytes bytes = partition->unaligned_records.flatten();
    typed.byte_count = static_cast<std::int64_t>(bytes.size());
    return ReceivedResponse{std::move(typed), {std::move(bytes)}};
}

// ------------------------------------------------------------------------------- responses: voters

protocol::AddRaftVoterResponse to_add_voter_response(const VoterChangeResponse& response) {
    return to_voter_change_response<protocol::AddRaftVoterResponse>(response);
}

protocol::RemoveRaftVoterResponse to_remove_voter_response(const VoterChangeResponse& response) {
    return to_voter_change_response<protocol::RemoveRaftVoterResponse>(response);
}

protocol::UpdateRaftVoterResponse to_update_voter_response(const VoterChangeResponse& response,
                                                           const ResponseContext& how) {
    protocol::UpdateRaftVoterResponse message;
    message.error_code = response.error;
    const Endpoint* at = choose_endpoint(response.view.endpoints, how.context.listener);
    if (response.view.leader == no_node || at == nullptr) return message;
    message.current_leader = {response.view.leader, response.view.epoch, at->host, at->port};
    return message;
}

std::optional<ReceivedResponse> from_wire(const protocol::AddRaftVoterResponse& response,
                                          const WireContext&) {
    return ReceivedResponse{VoterChangeResponse{.error = response.error_code, .view = {}}};
}

std::optional<ReceivedResponse> from_wire(const protocol::RemoveRaftVoterResponse& response,
                                          const WireContext&) {
    return ReceivedResponse{VoterChangeResponse{.error = response.error_code, .view = {}}};
}

std::optional<ReceivedResponse> from_wire(const protocol::UpdateRaftVoterResponse& response,
                                          const WireContext& context) {
    VoterChangeResponse typed{.error = response.error_code, .view = {}};
    const auto& leader = response.current_leader;
    if (leader.leader_id != no_node && leader.port >= 0 && leader.port <= UINT16_MAX) {
        typed.view = {leader.leader_epoch,
                      leader.leader_id,
                      {{context.listener, leader.host, static_cast<std::uint16_t>(leader.port)}}};
    }
    return ReceivedResponse{std::move(typed)};
}

std::optional<ReceivedResponse> from_wire(const protocol::ApiVersionsResponse& response,
                                          const WireContext&) {
    ProbeResponse typed{.error = response.error_code, .kraft_version = {0, 0}};
    for (const auto& feature : response.supported_features) {
        if (feature.name != "kraft.version") continue;
        typed.kraft_version = {feature.min_version, feature.max_version};
    }
    // A listener without the Vote API is that of a broker for its clients, and cannot serve a
    // voter.
    const bool can_vote =
        std::any_of(response.api_keys.begin(), response.api_keys.end(), [](const auto& api) {
            return api.api_key == protocol::VoteRequest::key;
        });
    if (!can_vote) typed.kraft_version = {1, 0};
    return ReceivedResponse{typed};
}

}  // namespace glasslog::raft
