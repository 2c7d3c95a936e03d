#pragma once

// The list of the APIs that the metadata controller decides: see api_list.hpp. Each request needs a
// `Controller::decide` (core/metadata/controller).

#include "core/protocol/messages/cluster/allocate_producer_ids.hpp"
#include "core/protocol/messages/cluster/alter_partition.hpp"
#include "core/protocol/messages/cluster/assign_replicas_to_dirs.hpp"
#include "core/protocol/messages/cluster/broker_heartbeat.hpp"
#include "core/protocol/messages/cluster/broker_registration.hpp"
#include "core/protocol/messages/cluster/controller_registration.hpp"
#include "core/protocol/messages/cluster/unregister_broker.hpp"
#include "core/protocol/messages/cluster/unregister_controller.hpp"
#include "core/protocol/messages/cluster/update_features.hpp"
#include "core/protocol/messages/configs/alter_client_quotas.hpp"
#include "core/protocol/messages/configs/alter_configs.hpp"
#include "core/protocol/messages/configs/incremental_alter_configs.hpp"
#include "core/protocol/messages/security/alter_user_scram_credentials.hpp"
#include "core/protocol/messages/security/create_acls.hpp"
#include "core/protocol/messages/security/delete_acls.hpp"
#include "core/protocol/messages/tokens/create_delegation_token.hpp"
#include "core/protocol/messages/tokens/expire_delegation_token.hpp"
#include "core/protocol/messages/tokens/renew_delegation_token.hpp"
#include "core/protocol/messages/topics/alter_partition_reassignments.hpp"
#include "core/protocol/messages/topics/create_partitions.hpp"
#include "core/protocol/messages/topics/create_topics.hpp"
#include "core/protocol/messages/topics/delete_topics.hpp"
#include "core/protocol/messages/topics/elect_leaders.hpp"
#include "core/protocol/messages/topics/list_partition_reassignments.hpp"

namespace glasslog::protocol {

template <typename... Requests>
struct ApiList {};

using ControllerApis = ApiList<CreateTopicsRequest,
                               DeleteTopicsRequest,
                               CreatePartitionsRequest,
                               IncrementalAlterConfigsRequest,
                               UpdateFeaturesRequest,
                               BrokerRegistrationRequest,
                               BrokerHeartbeatRequest,
                               UnregisterBrokerRequest,
                               ControllerRegistrationRequest,
                               AllocateProducerIdsRequest,
                               AlterPartitionRequest,
                               AssignReplicasToDirsRequest,
                               ElectLeadersRequest,
                               AlterPartitionReassignmentsRequest,
                               ListPartitionReassignmentsRequest,
                               AlterConfigsRequest,
                               AlterClientQuotasRequest,
                               AlterUserScramCredentialsRequest,
                               CreateAclsRequest,
                               DeleteAclsRequest,
                               CreateDelegationTokenRequest,
                               RenewDelegationTokenRequest,
                               ExpireDelegationTokenRequest,
                               UnregisterControllerRequest>;

}  // namespace glasslog::protocol
