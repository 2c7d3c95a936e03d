#pragma once

// The APIs that a node serves, each by its request, which names its response. The table of APIs,
// the routes of brokers and controllers, and the tests of all messages are derived from this list.
// CMakeLists.txt reads it too: for XyzRequest it compiles the codecs of messages/xyz.hpp.
//
// Requests that the metadata controller decides are listed in controller_api_list.hpp, so that its
// source files need not include every message. APIs that are only declared: unserved_list.hpp.

#include "core/protocol/controller_api_list.hpp"
#include "core/protocol/messages/api_versions.hpp"
#include "core/protocol/messages/cluster/describe_cluster.hpp"
#include "core/protocol/messages/cluster/envelope.hpp"
#include "core/protocol/messages/configs/describe_client_quotas.hpp"
#include "core/protocol/messages/configs/describe_configs.hpp"
#include "core/protocol/messages/configs/list_config_resources.hpp"
#include "core/protocol/messages/groups/consumer_group_describe.hpp"
#include "core/protocol/messages/groups/consumer_group_heartbeat.hpp"
#include "core/protocol/messages/groups/delete_groups.hpp"
#include "core/protocol/messages/groups/describe_groups.hpp"
#include "core/protocol/messages/groups/find_coordinator.hpp"
#include "core/protocol/messages/groups/heartbeat.hpp"
#include "core/protocol/messages/groups/join_group.hpp"
#include "core/protocol/messages/groups/leave_group.hpp"
#include "core/protocol/messages/groups/list_groups.hpp"
#include "core/protocol/messages/groups/offset_commit.hpp"
#include "core/protocol/messages/groups/offset_delete.hpp"
#include "core/protocol/messages/groups/offset_fetch.hpp"
#include "core/protocol/messages/groups/sync_group.hpp"
#include "core/protocol/messages/partitions/alter_replica_log_dirs.hpp"
#include "core/protocol/messages/partitions/delete_records.hpp"
#include "core/protocol/messages/partitions/describe_log_dirs.hpp"
#include "core/protocol/messages/partitions/describe_producers.hpp"
#include "core/protocol/messages/partitions/fetch.hpp"
#include "core/protocol/messages/partitions/list_offsets.hpp"
#include "core/protocol/messages/partitions/offset_for_leader_epoch.hpp"
#include "core/protocol/messages/partitions/produce.hpp"
#include "core/protocol/messages/quorum/add_raft_voter.hpp"
#include "core/protocol/messages/quorum/begin_quorum_epoch.hpp"
#include "core/protocol/messages/quorum/describe_quorum.hpp"
#include "core/protocol/messages/quorum/end_quorum_epoch.hpp"
#include "core/protocol/messages/quorum/fetch_snapshot.hpp"
#include "core/protocol/messages/quorum/remove_raft_voter.hpp"
#include "core/protocol/messages/quorum/update_raft_voter.hpp"
#include "core/protocol/messages/quorum/vote.hpp"
#include "core/protocol/messages/security/describe_acls.hpp"
#include "core/protocol/messages/security/describe_user_scram_credentials.hpp"
#include "core/protocol/messages/security/sasl_authenticate.hpp"
#include "core/protocol/messages/security/sasl_handshake.hpp"
#include "core/protocol/messages/share/alter_share_group_offsets.hpp"
#include "core/protocol/messages/share/delete_share_group_offsets.hpp"
#include "core/protocol/messages/share/delete_share_group_state.hpp"
#include "core/protocol/messages/share/describe_share_group_offsets.hpp"
#include "core/protocol/messages/share/initialize_share_group_state.hpp"
#include "core/protocol/messages/share/read_share_group_state.hpp"
#include "core/protocol/messages/share/read_share_group_state_summary.hpp"
#include "core/protocol/messages/share/share_acknowledge.hpp"
#include "core/protocol/messages/share/share_fetch.hpp"
#include "core/protocol/messages/share/share_group_describe.hpp"
#include "core/protocol/messages/share/share_group_heartbeat.hpp"
#include "core/protocol/messages/share/write_share_group_state.hpp"
#include "core/protocol/messages/streams/streams_group_describe.hpp"
#include "core/protocol/messages/streams/streams_group_heartbeat.hpp"
#include "core/protocol/messages/streams/streams_group_topology_description_update.hpp"
#include "core/protocol/messages/tokens/describe_delegation_token.hpp"
#include "core/protocol/messages/topics/describe_topic_partitions.hpp"
#include "core/protocol/messages/topics/metadata.hpp"
#include "core/protocol/messages/transactions/add_offsets_to_txn.hpp"
#include "core/protocol/messages/transactions/add_partitions_to_txn.hpp"
#include "core/protocol/messages/transactions/describe_transactions.hpp"
#include "core/protocol/messages/transactions/end_txn.hpp"
#include "core/protocol/messages/transactions/init_producer_id.hpp"
#include "core/protocol/messages/transactions/list_transactions.hpp"
#include "core/protocol/messages/transactions/txn_offset_commit.hpp"
#include "core/protocol/messages/transactions/write_txn_markers.hpp"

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
                          DescribeDelegationTokenRequest,
                          AlterReplicaLogDirsRequest,
                          DescribeClientQuotasRequest,
                          DescribeUserScramCredentialsRequest,
                          ListConfigResourcesRequest,
                          ShareGroupHeartbeatRequest,
                          ShareGroupDescribeRequest,
                          ShareFetchRequest,
                          ShareAcknowledgeRequest,
                          InitializeShareGroupStateRequest,
                          ReadShareGroupStateRequest,
                          WriteShareGroupStateRequest,
                          DeleteShareGroupStateRequest,
                          ReadShareGroupStateSummaryRequest,
                          DescribeShareGroupOffsetsRequest,
                          AlterShareGroupOffsetsRequest,
                          DeleteShareGroupOffsetsRequest,
                          StreamsGroupHeartbeatRequest,
                          StreamsGroupDescribeRequest,
                          StreamsGroupTopologyDescriptionUpdateRequest>;

using AllApis = decltype(joined(ControllerApis{}, OtherApis{}));

}  // namespace glasslog::protocol
