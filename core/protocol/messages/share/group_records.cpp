#include "core/protocol/messages/share/group_records.hpp"

#include "core/protocol/codec/message_codec.hpp"

namespace glasslog::protocol {

template struct MessageCodec<ShareGroupMetadataKey>;
template struct MessageCodec<ShareGroupMetadataValue>;
template struct MessageCodec<ShareGroupTargetAssignmentMetadataKey>;
template struct MessageCodec<ShareGroupTargetAssignmentMetadataValue>;
template struct MessageCodec<ShareGroupStatePartitionMetadataKey>;
template struct MessageCodec<ShareGroupStatePartitionMetadataValue>;

}  // namespace glasslog::protocol
