#include "core/broker/security/screening.hpp"

#include "core/broker/security/screen_parts.hpp"

#include <array>

namespace glasslog::broker {

using protocol::AlterPartitionReassignmentsRequest;
using protocol::AlterReplicaLogDirsRequest;
using protocol::CreateDelegationTokenRequest;
using protocol::ElectLeadersRequest;
using protocol::Version;
using protocol::WireError;

namespace {

// These APIs need no right here: their handlers check each entry, or they concern only the client
// itself.
constexpr std::array open_apis{protocol::ApiVersionsRequest::key,
                               protocol::SaslHandshakeRequest::key,
                               protocol::SaslAuthenticateRequest::key,
                               protocol::MetadataRequest::key,
                               protocol::DescribeDelegationTokenRequest::key,
                               protocol::RenewDelegationTokenRequest::key,
                               protocol::ExpireDelegationTokenRequest::key};

// On a controller's listener these two need a right.
constexpr std::array open_at_brokers{protocol::FetchRequest::key,
                                     protocol::DescribeClusterRequest::key};

constexpr std::array describing_apis{protocol::DescribeLogDirsRequest::key,
                                     protocol::ListPartitionReassignmentsRequest::key,
                                     protocol::DescribeQuorumRequest::key,
                                     protocol::DescribeUserScramCredentialsRequest::key,
                                     protocol::DescribeAclsRequest::key};

constexpr std::array altering_apis{protocol::AlterUserScramCredentialsRequest::key,
                                   protocol::CreateAclsRequest::key,
                                   protocol::DeleteAclsRequest::key,
                                   protocol::UpdateFeaturesRequest::key,
                                   protocol::UnregisterBrokerRequest::key,
                                   protocol::UnregisterControllerRequest::key,
                                   protocol::AddRaftVoterRequest::key,
                                   protocol::RemoveRaftVoterRequest::key,
                                   protocol::DescribeClusterRequest::key};

constexpr std::array settings_apis{protocol::ListConfigResourcesRequest::key,
                                   protocol::DescribeClientQuotasRequest::key};

}  // namespace

std::optional<AclOperation> cluster_operation(protocol::ApiKey key, protocol::ListenerKind at) {
    const auto is_in = [key](const auto& keys) { return std::ranges::count(keys, key) > 0; };
    if (is_in(open_apis) || (at == protocol::ListenerKind::broker && is_in(open_at_brokers)))
        return std::nullopt;
    if (is_in(describing_apis)) return AclOperation::describe;
    if (is_in(altering_apis)) return AclOperation::alter;
    if (is_in(settings_apis)) return AclOperation::describe_configs;
    if (key == protocol::AlterClientQuotasRequest::key) return AclOperation::alter_configs;
    return AclOperation::cluster_action;
}

Screening<AlterReplicaLogDirsRequest> screen_entries(const Access& access,
                                                     AlterReplicaLogDirsRequest& body,
                                                     Version /*version*/) {
    const AclResource cluster = AclResource::cluster();
    if (access.require(AclOperation::alter, cluster)) return {};
    protocol::AlterReplicaLogDirsResponse refusal;
    for (const auto& directory : body.dirs) {
        for (const auto& topic : directory.topics) {
            refusal.results.push_back({topic.name});
            fail_partitions(topic.partitions, cluster.denial(), refusal.results.back().partitions);
        }
    }
    return {std::move(refusal)};
}

Screening<ElectLeadersRequest> screen_entries(const Access& access,
                                              ElectLeadersRequest& body,
                                              Version /*version*/) {
    auto screening =
        screen_whole<ElectLeadersRequest>(access, AclOperation::alter, AclResource::cluster());
    if (!screening.refusal || !body.topic_partitions) return screening;
    auto& results = screening.refusal->replica_election_results;
    for (const auto& topic : *body.topic_partitions) {
        results.push_back({topic.topic});
        fail_partitions(topic.partitions,
                        screening.refusal->error_code,
                        results.back().partition_result);
    }
    return screening;
}

Screening<AlterPartitionReassignmentsRequest> screen_entries(
    const Access& access, AlterPartitionReassignmentsRequest& body, Version /*version*/) {
    using Response = protocol::AlterPartitionReassignmentsResponse;
    auto screening = screen_whole<AlterPartitionReassignmentsRequest>(access,
                                                                      AclOperation::alter,
                                                                      AclResource::cluster());
    if (!screening.refusal) return screening;
    for (const auto& topic : body.topics)
        screening.refusal->responses.push_back(
            failed_topic<Response::Topic>(topic, screening.refusal->error_code));
    return screening;
}

Screening<CreateDelegationTokenRequest> screen_entries(const Access& access,
                                                       CreateDelegationTokenRequest& body,
                                                       Version /*version*/) {
    const std::string owner = "User:" + body.owner_principal_name.value_or("");
    if (owner == "User:" || owner == access.requester().principal) return {};
    return screen_whole<CreateDelegationTokenRequest>(access,
                                                      AclOperation::create_tokens,
                                                      {ResourceType::user, owner});
}

}  // namespace glasslog::broker
