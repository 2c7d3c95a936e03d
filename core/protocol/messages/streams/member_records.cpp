#include "core/protocol/messages/streams/member_records.hpp"

#include "core/protocol/codec/message_codec.hpp"

namespace glasslog::protocol {

template struct MessageCodec<StreamsGroupMemberMetadataKey>;
template struct MessageCodec<StreamsGroupMemberMetadataValue>;
template struct MessageCodec<StreamsGroupTargetAssignmentMemberKey>;
template struct MessageCodec<StreamsGroupTargetAssignmentMemberValue>;
template struct MessageCodec<StreamsGroupCurrentMemberAssignmentKey>;
template struct MessageCodec<StreamsGroupCurrentMemberAssignmentValue>;

}  // namespace glasslog::protocol
