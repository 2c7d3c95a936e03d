#include "core/protocol/messages/offset_records.hpp"

#include "core/protocol/message_codec.hpp"

namespace glasslog::protocol {

template struct MessageCodec<LegacyOffsetCommitKey>;
template struct MessageCodec<LegacyOffsetCommitValue>;
template struct MessageCodec<OffsetCommitKey>;
template struct MessageCodec<OffsetCommitValue>;

}  // namespace glasslog::protocol
