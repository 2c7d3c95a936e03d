#pragma once

// Messages on a connection: int32 length of the rest, header, body. core/rpc reads the length; a
// frame here is the rest.

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "core/protocol/api.hpp"
#include "core/protocol/messages/headers.hpp"

namespace glasslog::protocol {

inline constexpr std::size_t length_prefix_size = 4;

// A request with its decoded header and its encoded body.
struct RequestFrame {
    RequestHeader header;
    Bytes body;
};

// Errors: an unsupported API, a malformed header. Accepts a version out of range: the caller
// responds to ApiVersions in version 0, and closes the connection for other APIs.
Expected<RequestFrame, DecodeError> decode_request_frame(const Bytes& frame);

// The frame includes its length. The API in the header must be supported.
Payload encode_request_frame(const RequestHeader& header, Payload body);

// A response with its decoded header and its encoded body.
struct ResponseFrame {
    CorrelationId correlation_id;
    Bytes body;
};

// `key` and `version` are those of the request.
Expected<ResponseFrame, DecodeError> decode_response_frame(ApiKey key,
                                                           Version version,
                                                           const Bytes& frame);

// The request that a response belongs to.
struct ResponseTo {
    ApiKey key;
    Version version;
    CorrelationId correlation_id;
};

// The frame includes its length.
Payload encode_response_frame(const ResponseTo& request, Payload body);

// The correlation id at the start of a response frame of any API. Empty if the frame is too short.
std::optional<CorrelationId> peek_response_correlation_id(ByteView frame);

}  // namespace glasslog::protocol
