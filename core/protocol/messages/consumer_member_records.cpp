#include "core/protocol/messages/consumer_member_records.hpp"

#include "core/protocol/message_codec.hpp"

namespace glasslog::protocol {

template struct MessageCodec<ConsumerGroupMemberMetadataKey>;
template struct MessageCodec<ConsumerGroupMemberMetadataValue>;
template struct MessageCodec<ConsumerGroupTargetAssignmentMemberKey>;
template struct MessageCodec<ConsumerGroupTargetAssignmentMemberValue>;
template struct MessageCodec<ConsumerGroupCurrentMemberAssignmentKey>;
template struct MessageCodec<ConsumerGroupCurrentMemberAssignmentValue>;

}  // namespace glasslog::protocol
