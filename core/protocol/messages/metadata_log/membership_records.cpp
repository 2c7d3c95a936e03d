#include "core/protocol/messages/metadata_log/membership_records.hpp"

#include "core/protocol/codec/message_codec.hpp"

namespace glasslog::protocol {

template struct MessageCodec<UnregisterBrokerRecord>;
template struct MessageCodec<FenceBrokerRecord>;
template struct MessageCodec<UnfenceBrokerRecord>;
template struct MessageCodec<RegisterControllerRecord>;
template struct MessageCodec<UnregisterControllerRecord>;

}  // namespace glasslog::protocol
