#pragma once

// LinkFilter: decides whether a packet is delivered, delayed or dropped. Every attempt to send a
// packet from one node to another passes all filters and the injected faults. A Drop overrides a
// hold, a hold overrides delays, and delays add up.
//
// Packets that a node sends to itself are not filtered: a loopback device does not fail.

#include "core/base/ids.hpp"
#include "core/base/time.hpp"
#include "core/runtime/transport.hpp"

#include <cstdint>
#include <variant>

namespace glasslog::sim {

// connect: opens a connection, or accepts it; data: bytes of the stream; end: closes one direction
// of the stream; reset: resets the connection.
enum class PacketKind : std::uint8_t { connect, data, end, reset };

// One attempt to send something over a link. The data of a stream is sent in chunks, each of one
// message.
struct Packet {
    PacketKind kind = PacketKind::data;
    NodeId from = no_node;
    NodeId to = no_node;
    std::int64_t connection = 0;
    bool is_from_opener = false;
    std::int64_t position = 0;  // the offset of its first byte in this direction of the stream
    std::size_t bytes = 0;
    runtime::MessageTag tag;  // identifies the message that it is part of
    std::uint16_t port = 0;   // the one to which the connection was opened
};

struct Pass {
    friend bool operator==(Pass, Pass) = default;
};

// Delivered later by `delay`. Duration::max(): held until a filter is removed, then filtered again.
struct Deliver {
    Duration delay;

    friend bool operator==(const Deliver&, const Deliver&) = default;
};

// The packet is lost. As in TCP, the sender retransmits it with increasing delays, and closes the
// connection after NetworkConfig::give_up_after.
struct Drop {
    friend bool operator==(Drop, Drop) = default;
};

using Verdict = std::variant<Pass, Deliver, Drop>;

// Called once for each message that a node writes, with all its bytes. Must not change the world.
using Tap = UniqueFunction<void(const Packet& message, const Bytes& bytes)>;

class LinkFilter {
public:
    virtual ~LinkFilter() = default;

    // Called once for each attempt. Must be deterministic.
    virtual Verdict filter(const Packet& packet) = 0;
};

}  // namespace glasslog::sim
