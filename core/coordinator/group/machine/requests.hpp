#pragma once

// Requests to the coordinator of a group, and their responses. Most are the messages of the wire.
// A message that names several groups becomes one request for each group.

#include "core/coordinator/group/machine/assignment.hpp"
#include "core/log/producer_state.hpp"
#include "core/protocol/messages/groups/consumer_group_describe.hpp"
#include "core/protocol/messages/groups/consumer_group_heartbeat.hpp"
#include "core/protocol/messages/groups/describe_groups.hpp"
#include "core/protocol/messages/groups/heartbeat.hpp"
#include "core/protocol/messages/groups/join_group.hpp"
#include "core/protocol/messages/groups/leave_group.hpp"
#include "core/protocol/messages/groups/list_groups.hpp"
#include "core/protocol/messages/groups/offset_commit.hpp"
#include "core/protocol/messages/groups/offset_delete.hpp"
#include "core/protocol/messages/groups/offset_fetch.hpp"
#include "core/protocol/messages/groups/sync_group.hpp"
#include "core/protocol/messages/share/share_group_describe.hpp"
#include "core/protocol/messages/share/share_group_heartbeat.hpp"
#include "core/protocol/messages/streams/streams_group_describe.hpp"
#include "core/protocol/messages/streams/streams_group_heartbeat.hpp"
#include "core/protocol/messages/streams/streams_group_topology_description_update.hpp"

#include <optional>
#include <string>
#include <variant>

namespace glasslog::coordinator {

using protocol::WireError;

struct DescribeClassicGroup {};

struct DescribeConsumerGroup {};

struct DescribeShareGroup {};

// The response can include the description of the topology (KIP-1331).
struct DescribeStreamsGroup {
    bool includes_description = false;
};

// The response is ShareWork while a share group has state at the share coordinators.
struct DeleteGroup {};

// What the handler of a request must send to the share coordinators. It then reports ShareWorkDone.
// `starts` has the states to initialize; with no_offset, the leader of the partition chooses.
struct ShareWork {
    std::int32_t state_epoch = 0;
    std::map<TopicIdPartition, Offset> starts = {};
    Partitions removed = {};

    bool is_empty() const { return starts.empty() && removed.empty(); }
};

// Reports the part of ShareWork that has succeeded. The response is empty ShareWork.
struct ShareWorkDone {
    Partitions initialized;
    std::set<Uuid> removed;
};

// AlterShareGroupOffsets and DeleteShareGroupOffsets. Their response is ShareWork.
struct AlterShareOffsets {
    std::map<TopicIdPartition, Offset> starts;
};

struct DeleteShareOffsets {
    std::set<Uuid> topics;
};

// The response is Partitions: those that have a state.
struct ListSharePartitions {};

// Lists all groups of one partition of __consumer_offsets.
struct ListGroups {};

// TxnOffsetCommit. `guard` is a replication::Guard, from the verification of the producer.
// Client::version is that of an OffsetCommit with the same fields and errors.
struct CommitInTransaction {
    protocol::OffsetCommitRequest commit;
    ProducerId producer_id;
    ProducerEpoch producer_epoch;
    std::uint64_t guard = 0;
};

// A marker for one partition of __consumer_offsets. It concerns all its groups.
struct CompleteOffsets {
    ProducerId producer_id;
    ProducerEpoch producer_epoch;
    log::EndMarker end;
    log::Writer writer = log::Writer::coordinator;
};

// The sender of a request. `host` has Kafka's form, such as "/127.0.0.1".
struct Client {
    std::string id;
    std::string host;
    protocol::Version version;     // the version of the request
    bool requires_stable = false;  // OffsetFetch fails while a transaction may change the offset
    std::string tenant = {};
    std::string principal = {};
    Instant connected_at = {};  // when this broker accepted the connection
};

struct Request {
    using Body = std::variant<protocol::JoinGroupRequest,
                              protocol::SyncGroupRequest,
                              protocol::HeartbeatRequest,
                              protocol::LeaveGroupRequest,  // with `members`, in all versions
                              protocol::ConsumerGroupHeartbeatRequest,
                              protocol::OffsetCommitRequest,
                              protocol::OffsetFetchRequest::Group,
                              protocol::OffsetDeleteRequest,
                              DescribeClassicGroup,
                              DescribeConsumerGroup,
                              DeleteGroup,
                              ListGroups,
                              CommitInTransaction,
                              CompleteOffsets,
                              protocol::ShareGroupHeartbeatRequest,
                              DescribeShareGroup,
                              ShareWorkDone,
                              AlterShareOffsets,
                              DeleteShareOffsets,
                              ListSharePartitions,
                              protocol::StreamsGroupHeartbeatRequest,
                              DescribeStreamsGroup,
                              protocol::StreamsGroupTopologyDescriptionUpdateRequest>;

    std::string group;
    Client client;
    Body body;
};

// The error of a whole request. `message` is sent in the responses that have a field for it.
struct Failure {
    WireError error = WireError::unknown_server_error;
    std::optional<std::string> message;
};

struct GroupDeleted {};

struct OffsetsCompleted {};

struct ShareHeartbeatResult {
    protocol::ShareGroupHeartbeatResponse response;
    ShareWork work = {};
};

// `missing` has the internal topics that the handler should create.
struct StreamsHeartbeatResult {
    protocol::StreamsGroupHeartbeatResponse response;
    std::vector<protocol::StreamsTopic> missing = {};
};

// A Failure, or the response to the request, in the order of Request::Body. Both kinds of commits
// have an OffsetCommitResponse.
using Response = std::variant<Failure,
                              protocol::JoinGroupResponse,
                              protocol::SyncGroupResponse,
                              protocol::HeartbeatResponse,
                              protocol::LeaveGroupResponse,
                              protocol::ConsumerGroupHeartbeatResponse,
                              protocol::OffsetCommitResponse,
                              protocol::OffsetFetchResponse::Group,
                              protocol::OffsetDeleteResponse,
                              protocol::DescribeGroupsResponse::Group,
                              protocol::ConsumerGroupDescribeResponse::Group,
                              GroupDeleted,
                              protocol::ListGroupsResponse,
                              OffsetsCompleted,
                              ShareHeartbeatResult,
                              protocol::ShareGroupDescribeResponse::Group,
                              ShareWork,
                              Partitions,
                              StreamsHeartbeatResult,
                              protocol::StreamsGroupDescribeResponse::Group,
                              protocol::StreamsGroupTopologyDescriptionUpdateResponse>;

}  // namespace glasslog::coordinator
