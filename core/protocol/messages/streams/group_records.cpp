#include "core/protocol/messages/streams/group_records.hpp"

#include "core/protocol/codec/message_codec.hpp"

namespace glasslog::protocol {

template struct MessageCodec<StreamsGroupMetadataKey>;
template struct MessageCodec<StreamsGroupMetadataValue>;
template struct MessageCodec<StreamsGroupTargetAssignmentMetadataKey>;
template struct MessageCodec<StreamsGroupTargetAssignmentMetadataValue>;
template struct MessageCodec<StreamsGroupTopologyKey>;
template struct MessageCodec<StreamsGroupTopologyValue>;

}  // namespace glasslog::protocol
