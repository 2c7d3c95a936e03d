#include "core/protocol/messages/control/control.hpp"

#include "core/protocol/codec/message_codec.hpp"

namespace glasslog::protocol {

template struct MessageCodec<LeaderAndIsrRequest>;
template struct MessageCodec<LeaderAndIsrResponse>;
template struct MessageCodec<StopReplicaRequest>;
template struct MessageCodec<StopReplicaResponse>;
template struct MessageCodec<UpdateMetadataRequest>;
template struct MessageCodec<UpdateMetadataResponse>;
template struct MessageCodec<ControlledShutdownRequest>;
template struct MessageCodec<ControlledShutdownResponse>;

}  // namespace glasslog::protocol
