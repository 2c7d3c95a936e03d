#pragma once

// The list of the APIs that the metadata controller decides: see api_list.hpp. Each request needs a
// `Controller::decide` (core/metadata/controller).

#include "core/protocol/messages/allocate_producer_ids.hpp"
#include "core/protocol/messages/alter_client_quotas.hpp"
#include "core/protocol/messages/alter_configs.hpp"
#include "core/protocol/messages/alter_partition.hpp"
#include "core/protocol/messages/alter_partition_reassignments.hpp"
#include "core/protocol/messages/alter_user_scram_credentials.hpp"
#include "core/protocol/messages/assign_replicas_to_dirs.hpp"
#include "core/protocol/messages/broker_heartbeat.hpp"
#include "core/protocol/messages/broker_registration.hpp"
#include "core/protocol/messages/controller_registration.hpp"
#include "core/protocol/messages/create_partitions.hpp"
#include "core/protocol/messages/create_topics.hpp"
#include "core/protocol/messages/delete_topics.hpp"
#include "core/protocol/messages/elect_leaders.hpp"
#include "core/protocol/messages/incremental_alter_configs.hpp"
#include "core/protocol/messages/list_partition_reassignments.hpp"
#include "core/protocol/messages/unregister_broker.hpp"
#include "core/protocol/messages/update_features.hpp"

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
                               AlterUserScramCredentialsRequest>;

}  // namespace glasslog::protocol
