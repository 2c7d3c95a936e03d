#pragma once

#include "core/protocol/codec/codec.hpp"
#include "core/protocol/errors.hpp"

namespace glasslog::protocol {

// Returns the first error code in a response, at any depth, or WireError::none. `message` has the
// type that `facts` describes.
WireError first_error(const MessageFacts& facts, const void* message);

template <typename Message>
WireError first_error(const Message& message) {
    return first_error(MessageCodec<Message>::facts(), &message);
}

}  // namespace glasslog::protocol
