#include "core/protocol/messages/share/member_records.hpp"

#include "core/protocol/codec/message_codec.hpp"

namespace glasslog::protocol {

template struct MessageCodec<ShareGroupMemberMetadataKey>;
template struct MessageCodec<ShareGroupMemberMetadataValue>;
template struct MessageCodec<ShareGroupTargetAssignmentMemberKey>;
template struct MessageCodec<ShareGroupTargetAssignmentMemberValue>;
template struct MessageCodec<ShareGroupCurrentMemberAssignmentKey>;
template struct MessageCodec<ShareGroupCurrentMemberAssignmentValue>;

}  // namespace glasslog::protocol
