#pragma once

// The frames of ZooKeeper's client protocol as JSON, for `glasslog sim trace message`.

#include "core/zookeeper/client/message_tag.hpp"

#include <string>

namespace glasslog::cli {

// The header and the body of a message, both as JSON.
struct DecodedMessage {
    std::string header;
    std::string body;
};

// frame: without its length; later frames are ignored. op: that of the request. Passwords,
// credentials and ACLs are left out.
Expected<DecodedMessage, DecodeError> describe_zookeeper_frame(ByteView frame,
                                                               zookeeper::OpCode op,
                                                               zookeeper::Sender sender);

}  // namespace glasslog::cli
