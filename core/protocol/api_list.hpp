#pragma once

// The list of all APIs, each by its request; the request names its response. The table of APIs, the
// routes of brokers and controllers, and the tests of all messages are derived from this list.
// CMakeLists.txt reads it too: for XyzRequest it compiles the codecs of messages/xyz.hpp.
//
// Requests that the metadata controller decides are listed in controller_api_list.hpp, so that its
// source files need not include every message.

#include "core/protocol/controller_api_list.hpp"
#include "core/protocol/messages/add_raft_voter.hpp"
#include "core/protocol/messages/api_versions.hpp"
#include "core/protocol/messages/begin_quorum_epoch.hpp"
#include "core/protocol/messages/consumer_group_describe.hpp"
#include "core/protocol/messages/consumer_group_heartbeat.hpp"
#include "core/protocol/messages/delete_groups.hpp"
#include "core/protocol/messages/delete_records.hpp"
#include "core/protocol/messages/describe_cluster.hpp"
#include "core/protocol/messages/describe_configs.hpp"
#include "core/protocol/messages/describe_groups.hpp"
#include "core/protocol/messages/describe_log_dirs.hpp"
#include "core/protocol/messages/describe_quorum.hpp"
#include "core/protocol/messages/describe_topic_partitions.hpp"
#include "core/protocol/messages/end_quorum_epoch.hpp"
#include "core/protocol/messages/envelope.hpp"
#include "core/protocol/messages/fetch.hpp"
#include "core/protocol/messages/fetch_snapshot.hpp"
#include "core/protocol/messages/find_coordinator.hpp"
#include "core/protocol/messages/heartbeat.hpp"
#include "core/protocol/messages/init_producer_id.hpp"
#include "core/protocol/messages/join_group.hpp"
#include "core/protocol/messages/leave_group.hpp"
#include "core/protocol/messages/list_groups.hpp"
#include "core/protocol/messages/list_offsets.hpp"
#include "core/protocol/messages/metadata.hpp"
#include "core/protocol/messages/offset_commit.hpp"
#include "core/protocol/messages/offset_delete.hpp"
#include "core/protocol/messages/offset_fetch.hpp"
#include "core/protocol/messages/offset_for_leader_epoch.hpp"
#include "core/protocol/messages/produce.hpp"
#include "core/protocol/messages/remove_raft_voter.hpp"
#include "core/protocol/messages/sync_group.hpp"
#include "core/protocol/messages/update_raft_voter.hpp"
#include "core/protocol/messages/vote.hpp"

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
                          ConsumerGroupDescribeRequest>;

using AllApis = decltype(joined(ControllerApis{}, OtherApis{}));

}  // namespace glasslog::protocol
