#pragma once

// How ZooKeeper's messages appear in the trace and in the simulated network.

#include "core/runtime/transport.hpp"
#include "core/zookeeper/wire/codec.hpp"

namespace glasslog::zookeeper {

enum class Sender : std::uint8_t { client, server };

inline runtime::MessageTag tag_of(const RequestHeader& header, Sender sender) {
    const int number = is_known(header.op) || header.op == OpCode::connect ? int(header.op) : 0;
    return {static_cast<std::int16_t>(api_key_base + number),
            0,
            header.xid,
            sender == Sender::server};
}

}  // namespace glasslog::zookeeper
