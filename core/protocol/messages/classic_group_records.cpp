#include "core/protocol/messages/classic_group_records.hpp"

#include "core/protocol/message_codec.hpp"

namespace glasslog::protocol {

template struct MessageCodec<GroupMetadataKey>;
template struct MessageCodec<GroupMetadataValue>;

}  // namespace glasslog::protocol
