#include "core/protocol/unserved_list.hpp"

#include "core/protocol/codec/message_codec.hpp"

namespace glasslog::protocol {

// Only the facts: nothing calls the typed codecs of these messages.
template const MessageFacts& MessageCodec<GetTelemetrySubscriptionsRequest>::facts();
template const MessageFacts& MessageCodec<GetTelemetrySubscriptionsResponse>::facts();
template const MessageFacts& MessageCodec<PushTelemetryRequest>::facts();
template const MessageFacts& MessageCodec<PushTelemetryResponse>::facts();
template const MessageFacts& MessageCodec<UnregisterControllerRequest>::facts();
template const MessageFacts& MessageCodec<UnregisterControllerResponse>::facts();
template const MessageFacts& MessageCodec<ShareGroupHeartbeatRequest>::facts();
template const MessageFacts& MessageCodec<ShareGroupHeartbeatResponse>::facts();
template const MessageFacts& MessageCodec<ShareGroupDescribeRequest>::facts();
template const MessageFacts& MessageCodec<ShareGroupDescribeResponse>::facts();
template const MessageFacts& MessageCodec<ShareFetchRequest>::facts();
template const MessageFacts& MessageCodec<ShareFetchResponse>::facts();
template const MessageFacts& MessageCodec<ShareAcknowledgeRequest>::facts();
template const MessageFacts& MessageCodec<ShareAcknowledgeResponse>::facts();
template const MessageFacts& MessageCodec<InitializeShareGroupStateRequest>::facts();
template const MessageFacts& MessageCodec<InitializeShareGroupStateResponse>::facts();
template const MessageFacts& MessageCodec<ReadShareGroupStateRequest>::facts();
template const MessageFacts& MessageCodec<ReadShareGroupStateResponse>::facts();
template const MessageFacts& MessageCodec<WriteShareGroupStateRequest>::facts();
template const MessageFacts& MessageCodec<WriteShareGroupStateResponse>::facts();
template const MessageFacts& MessageCodec<DeleteShareGroupStateRequest>::facts();
template const MessageFacts& MessageCodec<DeleteShareGroupStateResponse>::facts();
template const MessageFacts& MessageCodec<ReadShareGroupStateSummaryRequest>::facts();
template const MessageFacts& MessageCodec<ReadShareGroupStateSummaryResponse>::facts();
template const MessageFacts& MessageCodec<DescribeShareGroupOffsetsRequest>::facts();
template const MessageFacts& MessageCodec<DescribeShareGroupOffsetsResponse>::facts();
template const MessageFacts& MessageCodec<AlterShareGroupOffsetsRequest>::facts();
template const MessageFacts& MessageCodec<AlterShareGroupOffsetsResponse>::facts();
template const MessageFacts& MessageCodec<DeleteShareGroupOffsetsRequest>::facts();
template const MessageFacts& MessageCodec<DeleteShareGroupOffsetsResponse>::facts();
template const MessageFacts& MessageCodec<StreamsGroupHeartbeatRequest>::facts();
template const MessageFacts& MessageCodec<StreamsGroupHeartbeatResponse>::facts();
template const MessageFacts& MessageCodec<StreamsGroupDescribeRequest>::facts();
template const MessageFacts& MessageCodec<StreamsGroupDescribeResponse>::facts();
template const MessageFacts& MessageCodec<StreamsGroupTopologyDescriptionUpdateRequest>::facts();
template const MessageFacts& MessageCodec<StreamsGroupTopologyDescriptionUpdateResponse>::facts();
template const MessageFacts& MessageCodec<ControlRecordTypeSchema>::facts();
template const MessageFacts& MessageCodec<EndTxnMarker>::facts();
template const MessageFacts& MessageCodec<AbortedTxn>::facts();
template const MessageFacts& MessageCodec<QuorumStateData>::facts();
template const MessageFacts& MessageCodec<ShareSnapshotKey>::facts();
template const MessageFacts& MessageCodec<ShareSnapshotValue>::facts();
template const MessageFacts& MessageCodec<ShareUpdateKey>::facts();
template const MessageFacts& MessageCodec<ShareUpdateValue>::facts();
template const MessageFacts& MessageCodec<ShareGroupMetadataKey>::facts();
template const MessageFacts& MessageCodec<ShareGroupMetadataValue>::facts();
template const MessageFacts& MessageCodec<ShareGroupTargetAssignmentMetadataKey>::facts();
template const MessageFacts& MessageCodec<ShareGroupTargetAssignmentMetadataValue>::facts();
template const MessageFacts& MessageCodec<ShareGroupStatePartitionMetadataKey>::facts();
template const MessageFacts& MessageCodec<ShareGroupStatePartitionMetadataValue>::facts();
template const MessageFacts& MessageCodec<ShareGroupMemberMetadataKey>::facts();
template const MessageFacts& MessageCodec<ShareGroupMemberMetadataValue>::facts();
template const MessageFacts& MessageCodec<ShareGroupTargetAssignmentMemberKey>::facts();
template const MessageFacts& MessageCodec<ShareGroupTargetAssignmentMemberValue>::facts();
template const MessageFacts& MessageCodec<ShareGroupCurrentMemberAssignmentKey>::facts();
template const MessageFacts& MessageCodec<ShareGroupCurrentMemberAssignmentValue>::facts();
template const MessageFacts& MessageCodec<StreamsGroupMetadataKey>::facts();
template const MessageFacts& MessageCodec<StreamsGroupMetadataValue>::facts();
template const MessageFacts& MessageCodec<StreamsGroupTargetAssignmentMetadataKey>::facts();
template const MessageFacts& MessageCodec<StreamsGroupTargetAssignmentMetadataValue>::facts();
template const MessageFacts& MessageCodec<StreamsGroupTopologyKey>::facts();
template const MessageFacts& MessageCodec<StreamsGroupTopologyValue>::facts();
template const MessageFacts& MessageCodec<StreamsGroupMemberMetadataKey>::facts();
template const MessageFacts& MessageCodec<StreamsGroupMemberMetadataValue>::facts();
template const MessageFacts& MessageCodec<StreamsGroupTargetAssignmentMemberKey>::facts();
template const MessageFacts& MessageCodec<StreamsGroupTargetAssignmentMemberValue>::facts();
template const MessageFacts& MessageCodec<StreamsGroupCurrentMemberAssignmentKey>::facts();
template const MessageFacts& MessageCodec<StreamsGroupCurrentMemberAssignmentValue>::facts();

}  // namespace glasslog::protocol
