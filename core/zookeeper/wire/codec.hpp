#pragma once

// Encodes and decodes the frames of ZooKeeper's client protocol. Frames are passed without the
// int32 length that precedes them on the wire. Bytes after a complete record are ignored, as by
// ZooKeeper. A decoded value uses at most 30 times the memory of its frame.

#include "core/base/bytes.hpp"
#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "core/zookeeper/wire/messages.hpp"

namespace glasslog::zookeeper {

// The default of jute.maxbuffer: the longest frame that a server reads.
inline constexpr std::size_t frame_bytes_usual = 1'048'575;

// The first bytes of every request.
struct RequestHeader {
    std::int32_t xid = 0;
    OpCode op = OpCode::ping;  // can be any number
};

// False for numbers that are not the opcode of a request.
bool is_known(OpCode op);

// True for operations that go through the log: writes, sync and closeSession.
bool is_logged(OpCode op);

Bytes encode(const ConnectRequest& request);
Bytes encode(const ConnectResponse& response);
Bytes encode(const Request& request);
Bytes encode(const Reply& reply);

// The frame with its length.
void append_frame(std::vector<std::uint8_t>& out, ByteView frame);

Expected<ConnectRequest, DecodeError> decode_connect_request(ByteView frame);
Expected<ConnectResponse, DecodeError> decode_connect_response(ByteView frame);

// Empty if the frame is too short.
std::optional<RequestHeader> peek_request(ByteView frame);
std::optional<std::int32_t> peek_xid(ByteView frame);

// Rejects unknown opcodes, and a multi inside a multi.
Expected<Request, DecodeError> decode_request(ByteView frame);

// `op` is the operation of the request with this xid, or `notification` for notification_xid.
Expected<Reply, DecodeError> decode_reply(ByteView frame, OpCode op);

Reply notification(const WatchEvent& event);

}  // namespace glasslog::zookeeper
