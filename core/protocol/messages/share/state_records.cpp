#include "core/protocol/messages/share/state_records.hpp"

#include "core/protocol/codec/message_codec.hpp"

namespace glasslog::protocol {

template struct MessageCodec<ShareSnapshotKey>;
template struct MessageCodec<ShareSnapshotValue>;
template struct MessageCodec<ShareUpdateKey>;
template struct MessageCodec<ShareUpdateValue>;

}  // namespace glasslog::protocol
