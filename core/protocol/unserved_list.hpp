#pragma once

// Messages of features that are not implemented. They can be decoded and printed through their
// MessageFacts, but their APIs are not advertised. Only api.cpp and unserved_list.cpp include this
// list, to keep the build short. To serve an API, move it to api_list.hpp.

#include "core/protocol/controller_api_list.hpp"
#include "core/protocol/messages/cluster/unregister_controller.hpp"
#include "core/protocol/messages/quorum/quorum_state.hpp"
#include "core/protocol/messages/share/alter_share_group_offsets.hpp"
#include "core/protocol/messages/share/delete_share_group_offsets.hpp"
#include "core/protocol/messages/share/delete_share_group_state.hpp"
#include "core/protocol/messages/share/describe_share_group_offsets.hpp"
#include "core/protocol/messages/share/group_records.hpp"
#include "core/protocol/messages/share/initialize_share_group_state.hpp"
#include "core/protocol/messages/share/member_records.hpp"
#include "core/protocol/messages/share/read_share_group_state.hpp"
#include "core/protocol/messages/share/read_share_group_state_summary.hpp"
#include "core/protocol/messages/share/share_acknowledge.hpp"
#include "core/protocol/messages/share/share_fetch.hpp"
#include "core/protocol/messages/share/share_group_describe.hpp"
#include "core/protocol/messages/share/share_group_heartbeat.hpp"
#include "core/protocol/messages/share/state_records.hpp"
#include "core/protocol/messages/share/write_share_group_state.hpp"
#include "core/protocol/messages/streams/group_records.hpp"
#include "core/protocol/messages/streams/member_records.hpp"
#include "core/protocol/messages/streams/streams_group_describe.hpp"
#include "core/protocol/messages/streams/streams_group_heartbeat.hpp"
#include "core/protocol/messages/streams/streams_group_topology_description_update.hpp"
#include "core/protocol/messages/telemetry/get_telemetry_subscriptions.hpp"
#include "core/protocol/messages/telemetry/push_telemetry.hpp"
#include "core/protocol/messages/transactions/records.hpp"

#include <variant>

namespace glasslog::protocol {

using UnservedApis = ApiList<GetTelemetrySubscriptionsRequest,
                             PushTelemetryRequest,
                             UnregisterControllerRequest,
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

using UnusedRecords = std::variant<

    ControlRecordTypeSchema,
    EndTxnMarker,
    AbortedTxn,
    QuorumStateData,
    ShareSnapshotKey,
    ShareSnapshotValue,
    ShareUpdateKey,
    ShareUpdateValue,
    ShareGroupMetadataKey,
    ShareGroupMetadataValue,
    ShareGroupTargetAssignmentMetadataKey,
    ShareGroupTargetAssignmentMetadataValue,
    ShareGroupStatePartitionMetadataKey,
    ShareGroupStatePartitionMetadataValue,
    ShareGroupMemberMetadataKey,
    ShareGroupMemberMetadataValue,
    ShareGroupTargetAssignmentMemberKey,
    ShareGroupTargetAssignmentMemberValue,
    ShareGroupCurrentMemberAssignmentKey,
    ShareGroupCurrentMemberAssignmentValue,
    StreamsGroupMetadataKey,
    StreamsGroupMetadataValue,
    StreamsGroupTargetAssignmentMetadataKey,
    StreamsGroupTargetAssignmentMetadataValue,
    StreamsGroupTopologyKey,
    StreamsGroupTopologyValue,
    StreamsGroupMemberMetadataKey,
    StreamsGroupMemberMetadataValue,
    StreamsGroupTargetAssignmentMemberKey,
    StreamsGroupTargetAssignmentMemberValue,
    StreamsGroupCurrentMemberAssignmentKey,
    StreamsGroupCurrentMemberAssignmentValue>;

}  // namespace glasslog::protocol
