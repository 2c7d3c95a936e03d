#pragma once

// Checks the ACLs for a request before its handler runs, on brokers and on controllers. An API that
// is not named here or in screening.cpp needs ClusterAction, so a new one is closed to clients.
// The rights of each API: docs/security.md.

#include "core/base/unique_function.hpp"
#include "core/broker/security/access.hpp"
#include "core/metadata/controller/requests.hpp"
#include "core/protocol/api_list.hpp"

#include <optional>
#include <type_traits>

namespace glasslog::broker {

template <typename Body>
struct Screening {
    using Response = typename Body::Response;

    // Set if the handler must not run.
    std::optional<Response> refusal = {};

    // Adds errors for the entries that were removed from the request, and removes what the client
    // may not see. May be empty.
    UniqueFunction<void(Response&)> amend = {};
};

template <typename Body, typename... Others>
concept OneOf = (std::is_same_v<Body, Others> || ...);

// Requests whose entries have their own resources.
template <typename Body>
concept HasOwnScreening = OneOf<Body,
                                protocol::ListOffsetsRequest,
                                protocol::OffsetForLeaderEpochRequest,
                                protocol::DeleteRecordsRequest,
                                protocol::DescribeProducersRequest,
                                protocol::CreateTopicsRequest,
                                protocol::CreatePartitionsRequest,
                                protocol::DeleteTopicsRequest,
                                protocol::DescribeConfigsRequest,
                                protocol::AlterConfigsRequest,
                                protocol::IncrementalAlterConfigsRequest,
                                protocol::FindCoordinatorRequest,
                                protocol::JoinGroupRequest,
                                protocol::SyncGroupRequest,
                                protocol::HeartbeatRequest,
                                protocol::LeaveGroupRequest,
                                protocol::ConsumerGroupHeartbeatRequest,
                                protocol::OffsetCommitRequest,
                                protocol::OffsetFetchRequest,
                                protocol::OffsetDeleteRequest,
                                protocol::DescribeGroupsRequest,
                                protocol::ConsumerGroupDescribeRequest,
                                protocol::DeleteGroupsRequest,
                                protocol::ListGroupsRequest,
                                protocol::InitProducerIdRequest,
                                protocol::AddPartitionsToTxnRequest,
                                protocol::AddOffsetsToTxnRequest,
                                protocol::TxnOffsetCommitRequest,
                                protocol::EndTxnRequest,
                                protocol::WriteTxnMarkersRequest,
                                protocol::DescribeTransactionsRequest,
                                protocol::ListTransactionsRequest,
                                protocol::AlterReplicaLogDirsRequest,
                                protocol::ElectLeadersRequest,
                                protocol::AlterPartitionReassignmentsRequest,
                                protocol::CreateDelegationTokenRequest,
                                protocol::ShareGroupHeartbeatRequest,
                                protocol::ShareGroupDescribeRequest,
                                protocol::ShareFetchRequest,
                                protocol::ShareAcknowledgeRequest,
                                protocol::DescribeShareGroupOffsetsRequest,
                                protocol::AlterShareGroupOffsetsRequest,
                                protocol::DeleteShareGroupOffsetsRequest,
                                protocol::InitializeShareGroupStateRequest,
                                protocol::ReadShareGroupStateRequest,
                                protocol::WriteShareGroupStateRequest,
                                protocol::DeleteShareGroupStateRequest,
                                protocol::ReadShareGroupStateSummaryRequest,
                                protocol::StreamsGroupHeartbeatRequest,
                                protocol::StreamsGroupDescribeRequest,
                                protocol::StreamsGroupTopologyDescriptionUpdateRequest>;

// Defined for each of them in screen_*.cpp. Removes the denied entries from `body`.
template <HasOwnScreening Body>
Screening<Body> screen_entries(const Access& access, Body& body, protocol::Version version);

// The operation on the cluster that another API needs. Empty if it needs none, or if its handler
// checks the ACLs.
std::optional<AclOperation> cluster_operation(protocol::ApiKey key, protocol::ListenerKind at);

inline constexpr const char* access_denied = "denied by the ACLs";

template <typename Body>
Screening<Body> screen(const Access& access,
                       Body& body,
                       protocol::Version version,
                       protocol::ListenerKind at) {
    if (!access.is_checked()) return {};
    if constexpr (HasOwnScreening<Body>) {
        return screen_entries(access, body, version);
    } else if constexpr (OneOf<Body,
                               protocol::ProduceRequest,
                               protocol::DescribeTopicPartitionsRequest>) {
        return {};  // their responses have no error of the whole; their handlers check each topic
    } else {
        const auto operation = cluster_operation(Body::key, at);
        if (!operation || access.require(*operation, AclResource::cluster())) return {};
        return {metadata::refuse_all(body, AclResource::cluster().denial(), access_denied)};
    }
}

}  // namespace glasslog::broker
