#pragma once

// Checks the ACLs for a request before its handler runs, on brokers and on controllers. An API that
// is not named here or in screening.cpp needs ClusterAction, so a new one is closed to clients.
// The rights of each API: docs/reference/access-rights.md.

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

// Screens a request whose entries have their own resources: removes the denied entries from `body`.
template <typename Body>
using EntryScreen = Screening<Body>(const Access& access, Body& body, protocol::Version version);

// Each line declares an overload, which screening.cpp or one of the files screen_*.cpp defines.
EntryScreen<protocol::ListOffsetsRequest> screen_entries;
EntryScreen<protocol::OffsetForLeaderEpochRequest> screen_entries;
EntryScreen<protocol::DeleteRecordsRequest> screen_entries;
EntryScreen<protocol::DescribeProducersRequest> screen_entries;
EntryScreen<protocol::CreateTopicsRequest> screen_entries;
EntryScreen<protocol::CreatePartitionsRequest> screen_entries;
EntryScreen<protocol::DeleteTopicsRequest> screen_entries;
EntryScreen<protocol::DescribeConfigsRequest> screen_entries;
EntryScreen<protocol::AlterConfigsRequest> screen_entries;
EntryScreen<protocol::IncrementalAlterConfigsRequest> screen_entries;
EntryScreen<protocol::FindCoordinatorRequest> screen_entries;
EntryScreen<protocol::JoinGroupRequest> screen_entries;
EntryScreen<protocol::SyncGroupRequest> screen_entries;
EntryScreen<protocol::HeartbeatRequest> screen_entries;
EntryScreen<protocol::LeaveGroupRequest> screen_entries;
EntryScreen<protocol::ConsumerGroupHeartbeatRequest> screen_entries;
EntryScreen<protocol::OffsetCommitRequest> screen_entries;
EntryScreen<protocol::OffsetFetchRequest> screen_entries;
EntryScreen<protocol::OffsetDeleteRequest> screen_entries;
EntryScreen<protocol::DescribeGroupsRequest> screen_entries;
EntryScreen<protocol::ConsumerGroupDescribeRequest> screen_entries;
EntryScreen<protocol::DeleteGroupsRequest> screen_entries;
EntryScreen<protocol::ListGroupsRequest> screen_entries;
EntryScreen<protocol::InitProducerIdRequest> screen_entries;
EntryScreen<protocol::AddPartitionsToTxnRequest> screen_entries;
EntryScreen<protocol::AddOffsetsToTxnRequest> screen_entries;
EntryScreen<protocol::TxnOffsetCommitRequest> screen_entries;
EntryScreen<protocol::EndTxnRequest> screen_entries;
EntryScreen<protocol::WriteTxnMarkersRequest> screen_entries;
EntryScreen<protocol::DescribeTransactionsRequest> screen_entries;
EntryScreen<protocol::ListTransactionsRequest> screen_entries;
EntryScreen<protocol::AlterReplicaLogDirsRequest> screen_entries;
EntryScreen<protocol::ElectLeadersRequest> screen_entries;
EntryScreen<protocol::AlterPartitionReassignmentsRequest> screen_entries;
EntryScreen<protocol::CreateDelegationTokenRequest> screen_entries;
EntryScreen<protocol::ShareGroupHeartbeatRequest> screen_entries;
EntryScreen<protocol::ShareGroupDescribeRequest> screen_entries;
EntryScreen<protocol::ShareFetchRequest> screen_entries;
EntryScreen<protocol::ShareAcknowledgeRequest> screen_entries;
EntryScreen<protocol::DescribeShareGroupOffsetsRequest> screen_entries;
EntryScreen<protocol::AlterShareGroupOffsetsRequest> screen_entries;
EntryScreen<protocol::DeleteShareGroupOffsetsRequest> screen_entries;
EntryScreen<protocol::InitializeShareGroupStateRequest> screen_entries;
EntryScreen<protocol::ReadShareGroupStateRequest> screen_entries;
EntryScreen<protocol::WriteShareGroupStateRequest> screen_entries;
EntryScreen<protocol::DeleteShareGroupStateRequest> screen_entries;
EntryScreen<protocol::ReadShareGroupStateSummaryRequest> screen_entries;
EntryScreen<protocol::StreamsGroupHeartbeatRequest> screen_entries;
EntryScreen<protocol::StreamsGroupDescribeRequest> screen_entries;
EntryScreen<protocol::StreamsGroupTopologyDescriptionUpdateRequest> screen_entries;

template <typename Body>
concept HasOwnScreening = requires(const Access& access, Body& body, protocol::Version version) {
    screen_entries(access, body, version);
};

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
        // Their responses have no top-level error code, and their handlers check each topic.
        return {};
    } else {
        const auto operation = cluster_operation(Body::key, at);
        if (!operation || access.require(*operation, AclResource::cluster())) return {};
        return {metadata::refuse_all(body, AclResource::cluster().denial(), access_denied)};
    }
}

}  // namespace glasslog::broker
