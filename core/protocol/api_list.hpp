#pragma once

// The APIs that a node serves, each by its request, which names its response. The table of APIs,
// the routes of brokers and controllers, and the tests of all messages are derived from this list.
// CMakeLists.txt reads it too: for XyzRequest it compiles the codecs of messages/xyz.hpp.
//
// Requests that the metadata controller decides are listed in controller_api_list.hpp, so that its
// source files need not include every message. APIs that are only declared: unserved_list.hpp.

#include "core/protocol/controller_api_list.hpp"
#include "core/protocol/messages/add_offsets_to_txn.hpp"
#include "core/protocol/messages/add_partitions_to_txn.hpp"
#include "core/protocol/messages/add_raft_voter.hpp"
#include "core/protocol/messages/alter_replica_log_dirs.hpp"
#include "core/protocol/messages/api_versions.hpp"
#include "core/protocol/messages/begin_quorum_epoch.hpp"
#include "core/protocol/messages/consumer_group_describe.hpp"
#include "core/protocol/messages/consumer_group_heartbeat.hpp"
#include "core/protocol/messages/create_acls.hpp"
#include "core/protocol/messages/delete_acls.hpp"
#include "core/protocol/messages/delete_groups.hpp"
#include "core/protocol/messages/delete_records.hpp"
#include "core/protocol/messages/describe_acls.hpp"
#include "core/protocol/messages/describe_client_quotas.hpp"
#include "core/protocol/messages/describe_cluster.hpp"
#include "core/protocol/messages/describe_configs.hpp"
#include "core/protocol/messages/describe_groups.hpp"
#include "core/protocol/messages/describe_log_dirs.hpp"
#include "core/protocol/messages/describe_producers.hpp"
#include "core/protocol/messages/describe_quorum.hpp"
#include "core/protocol/messages/describe_topic_partitions.hpp"
#include "core/protocol/messages/describe_transactions.hpp"
#include "core/protocol/messages/describe_user_scram_credentials.hpp"
#include "core/protocol/messages/end_quorum_epoch.hpp"
#include "core/protocol/messages/end_txn.hpp"
#include "core/protocol/messages/envelope.hpp"
#include "core/protocol/messages/fetch.hpp"
#include "core/protocol/messages/fetch_snapshot.hpp"
#include "core/protocol/messages/find_coordinator.hpp"
#include "core/protocol/messages/heartbeat.hpp"
#include "core/protocol/messages/init_producer_id.hpp"
#include "core/protocol/messages/join_group.hpp"
#include "core/protocol/messages/leave_group.hpp"
#include "core/protocol/messages/list_config_resources.hpp"
#include "core/protocol/messages/list_groups.hpp"
#include "core/protocol/messages/list_offsets.hpp"
#include "core/protocol/messages/list_transactions.hpp"
#include "core/protocol/messages/metadata.hpp"
#include "core/protocol/messages/offset_commit.hpp"
#include "core/protocol/messages/offset_delete.hpp"
#include "core/protocol/messages/offset_fetch.hpp"
#include "core/protocol/messages/offset_for_leader_epoch.hpp"
#include "core/protocol/messages/produce.hpp"
#include "core/protocol/messages/remove_raft_voter.hpp"
#include "core/protocol/messages/sasl_authenticate.hpp"
#include "core/protocol/messages/sasl_handshake.hpp"
#include "core/protocol/messages/sync_group.hpp"
#include "core/protocol/messages/txn_offset_commit.hpp"
#include "core/protocol/messages/update_raft_voter.hpp"
#include "core/protocol/messages/vote.hpp"
#include "core/protocol/messages/write_txn_markers.hpp"

namespace glasslog::protocol {

template <typename... Some, typename... Others>
ApiList<Some..., Others...> joined(ApiList<Some...>, ApiList<Others...>);

using OtherApis = ApiList<ProduceRequest,
                          FetchRequest,
                          ListOffsetsRequest,
                          MetadataRequest,
                          ApiVersionsRequest,
                          DeleteRecordsRequest,
                          InitProducerIdRequest,
                          OffsetForLeaderEpochRequest,
                          DescribeConfigsRequest,
                          DescribeLogDirsRequest,
                          VoteRequest,
                          BeginQuorumEpochRequest,
                          EndQuorumEpochRequest,
                          DescribeQuorumRequest,
                          EnvelopeRequest,
                          FetchSnapshotRequest,
                          DescribeClusterRequest,
                          DescribeTopicPartitionsRequest,
                          AddRaftVoterRequest,
                          RemoveRaftVoterRequest,
                          UpdateRaftVoterRequest,
                          OffsetCommitRequest,
                          OffsetFetchRequest,
                          FindCoordinatorRequest,
                          JoinGroupRequest,
                          HeartbeatRequest,
                          LeaveGroupRequest,
                          SyncGroupRequest,
                          DescribeGroupsRequest,
                          ListGroupsRequest,
                          DeleteGroupsRequest,
                          OffsetDeleteRequest,
                          ConsumerGroupHeartbeatRequest,
                          ConsumerGroupDescribeRequest,
                          AddPartitionsToTxnRequest,
                          AddOffsetsToTxnRequest,
                          EndTxnRequest,
                          WriteTxnMarkersRequest,
                          DescribeTransactionsRequest,
                          ListTransactionsRequest,
                          DescribeProducersRequest,
                          TxnOffsetCommitRequest,
                          SaslHandshakeRequest,
                          SaslAuthenticateRequest,
                          DescribeAclsRequest,
                          CreateAclsRequest,
                          DeleteAclsRequest,
                          AlterReplicaLogDirsRequest,
                          DescribeClientQuotasRequest,
                          DescribeUserScramCredentialsRequest,
                          ListConfigResourcesRequest>;

using AllApis = decltype(joined(ControllerApis{}, OtherApis{}));

}  // namespace glasslog::protocol
