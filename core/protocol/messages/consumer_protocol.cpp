#include "core/protocol/messages/consumer_protocol.hpp"

#include "core/protocol/message_codec.hpp"

namespace glasslog::protocol {

template struct MessageCodec<ConsumerProtocolSubscription>;
template struct MessageCodec<ConsumerProtocolAssignment>;

}  // namespace glasslog::protocol
