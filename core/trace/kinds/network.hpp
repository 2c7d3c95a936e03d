#pragma once

// Connections, the messages on them, and requests inside a server. kind.hpp explains the
// declarations.

#include "core/protocol/codec/walk.hpp"
#include "core/trace/kinds/kind.hpp"

namespace glasslog::trace {

// A clogged link holds its messages back, and a cut one loses them.
enum class LinkState : std::uint8_t { up, cut, clogged, slow };

constexpr auto spellings(LinkState) {
    return std::array{tr_later("up"), tr_later("cut"), tr_later("clogged"), tr_later("slow")};
}

}  // namespace glasslog::trace

namespace glasslog::trace::kinds {

inline constexpr std::size_t client_name_bytes_max = 64;

struct ConnectionOpened {
    static constexpr KindFacts kind{20, "connection_opened", Level::state, Interest::routine};
    static constexpr auto about =
        "`from` has connected to `to`. In a simulation, `from` emits the event. On a real "
        "network each end does, with -1 for the other node. There, `local` and `peer` are the "
        "addresses as that end sees them, by which merged traces match the two ends.";

    std::int64_t connection = 0;
    NodeId from = no_node;  // the side that connected
    NodeId to = no_node;
    std::string local;
    std::string peer;

    Sentence sentence() const { return tr_later("connects to {to}"); }

    static void walk(auto& self, auto& w) {
        w.field("connection", self.connection);
        w.field("from", self.from);
        w.field("to", self.to);
        w.field("local", self.local, protocol::tagged(0));
        w.field("peer", self.peer, protocol::tagged(1));
    }
};

struct ConnectionClosed {
    static constexpr KindFacts kind{21, "connection_closed", Level::state, Interest::routine};
    static constexpr auto about =
        "One end or the network has closed a connection. `reason` is a word such as `closed`, "
        "`reset`, `crash` or `cut`.";

    std::int64_t connection = 0;
    std::string reason;

    Sentence sentence() const { return tr_later("connection {connection} ends: {reason}"); }

    static void walk(auto& self, auto& w) {
        w.field("connection", self.connection);
        w.field("reason", self.reason);
    }
};

struct MessageSent {
    static constexpr KindFacts kind{22, "message_sent", Level::messages};
    static constexpr auto about =
        "The node has sent a message. `due_ns` is the time at which its last byte will arrive, "
        "or -1 if that is unknown. After a loss, each retransmission is another event of this "
        "kind.";

    std::int64_t connection = 0;
    bool is_from_opener = false;  // true if the side that connected has sent it
    std::int64_t position = 0;    // where its first byte is in that direction
    NodeId to = no_node;
    std::int16_t api_key = 0;  // -1: not a Kafka message
    std::int16_t api_version = 0;
    std::int32_t correlation = 0;
    bool is_response = false;
    std::int64_t bytes = 0;
    std::int64_t due_ns = 0;

    Sentence sentence() const {
        if (is_response)
            return Sentence::plural("sends {api_key} response to {to}, {bytes} byte",
                                    "sends {api_key} response to {to}, {bytes} bytes",
                                    bytes);
        return Sentence::plural("sends {api_key} request to {to}, {bytes} byte",
                                "sends {api_key} request to {to}, {bytes} bytes",
                                bytes);
    }

    static void walk(auto& self, auto& w) {
        w.field("connection", self.connection);
        w.field("is_from_opener", self.is_from_opener);
        w.field("position", self.position);
        w.field("to", self.to);
        w.field("api_key", self.api_key);
        w.field("api_version", self.api_version);
        w.field("correlation", self.correlation);
        w.field("is_response", self.is_response);
        w.field("bytes", self.bytes);
        w.field("due_ns", self.due_ns);
    }
};

struct MessageDueMoved {
    static constexpr KindFacts kind{23, "message_due_moved", Level::messages};
    static constexpr auto about =
        "A message of this node will arrive at another time, because its link is blocked or cut, "
        "or because the receiver reads slowly. `due_ns` is -1 while the message is held.";

    std::int64_t connection = 0;
    bool is_from_opener = false;  // true if the side that connected has sent it
    std::int64_t position = 0;    // where its first byte is in that direction
    std::int64_t due_ns = 0;

    Sentence sentence() const { return tr_later("a message is delayed"); }

    static void walk(auto& self, auto& w) {
        w.field("connection", self.connection);
        w.field("is_from_opener", self.is_from_opener);
        w.field("position", self.position);
        w.field("due_ns", self.due_ns);
    }
};

struct MessageDelivered {
    static constexpr KindFacts kind{24, "message_delivered", Level::messages};
    static constexpr auto about = "The last byte of a message has arrived at the node.";

    std::int64_t connection = 0;
    bool is_from_opener = false;  // true if the side that connected has sent it
    std::int64_t position = 0;    // where its first byte is in that direction

    Sentence sentence() const { return tr_later("receives a message"); }

    static void walk(auto& self, auto& w) {
        w.field("connection", self.connection);
        w.field("is_from_opener", self.is_from_opener);
        w.field("position", self.position);
    }
};

struct MessageDropped {
    static constexpr KindFacts kind{25, "message_dropped", Level::messages};
    static constexpr auto about =
        "One transmission of a message was lost. The node is the one that caused the loss, or "
        "else the sender. `reason` is `cut`, `no power`, `half-open`, `reset`, `crash` or "
        "`closed`.";

    std::int64_t connection = 0;
    bool is_from_opener = false;  // true if the side that connected has sent it
    std::int64_t position = 0;    // where its first byte is in that direction
    std::string reason;

    Sentence sentence() const { return tr_later("a message is lost: {reason}"); }

    static void walk(auto& self, auto& w) {
        w.field("connection", self.connection);
        w.field("is_from_opener", self.is_from_opener);
        w.field("position", self.position);
        w.field("reason", self.reason);
    }
};

struct LinkChanged {
    static constexpr KindFacts kind{26, "link_changed", Level::state};
    static constexpr auto about = "One direction of a link has a new state.";

    NodeId from = no_node;
    NodeId to = no_node;
    Word<LinkState> state;

    Sentence sentence() const { return tr_later("link from {from} to {to} is {state}"); }

    static void walk(auto& self, auto& w) {
        w.field("from", self.from);
        w.field("to", self.to);
        w.field("state", self.state);
    }
};

struct RequestReceived {
    static constexpr KindFacts kind{40, "request_received", Level::messages};
    static constexpr auto about = "A server has received a whole request and decoded its header.";

    std::int64_t connection = 0;
    std::int32_t correlation = 0;
    std::int16_t api_key = 0;
    std::int16_t api_version = 0;
    std::int64_t bytes = 0;

    Sentence sentence() const {
        return tr_later("receives {api_key} request, version {api_version}");
    }

    static void walk(auto& self, auto& w) {
        w.field("connection", self.connection);
        w.field("correlation", self.correlation);
        w.field("api_key", self.api_key);
        w.field("api_version", self.api_version);
        w.field("bytes", self.bytes);
    }
};

struct RequestAnswered {
    static constexpr KindFacts kind{42, "request_answered", Level::messages};
    static constexpr auto about =
        "A server has responded. `error` is the most severe error code in the response, or 0.";

    std::int64_t connection = 0;
    std::int32_t correlation = 0;
    std::int16_t api_key = 0;
    std::int16_t error = 0;

    Sentence sentence() const { return tr_later("responds to {api_key}, error {error}"); }

    static void walk(auto& self, auto& w) {
        w.field("connection", self.connection);
        w.field("correlation", self.correlation);
        w.field("api_key", self.api_key);
        w.field("error", self.error);
    }
};

struct ClientNamed {
    static constexpr KindFacts kind{43, "client_named", Level::state, Interest::routine};
    static constexpr auto about =
        "The first request of a connection has this client id. It is cut to 64 bytes, and `?` "
        "replaces each byte that is not printable ASCII.";

    std::int64_t connection = 0;
    std::string name;

    Sentence sentence() const {
        return tr_later("connection {connection} belongs to client {name}");
    }

    static void walk(auto& self, auto& w) {
        w.field("connection", self.connection);
        w.field("name", self.name);
    }
};

struct NetworkKinds : KindList<ConnectionOpened,
                               ConnectionClosed,
                               MessageSent,
                               MessageDueMoved,
                               MessageDelivered,
                               MessageDropped,
                               LinkChanged,
                               RequestReceived,
                               RequestAnswered,
                               ClientNamed> {
    static constexpr auto title = "Connections and messages";
    static constexpr auto about =
        "A message is identified by `connection`, `is_from_opener` and `position`, which both of "
        "its ends can compute. A request is identified by `connection` and `correlation`.";
};

}  // namespace glasslog::trace::kinds
