#pragma once

// LinkProxy: carries all connections to the nodes of `glasslog up`, so that links can fail without
// root or a firewall. It listens on the address that a node advertises, and the node listens on the
// same port of 127.0.0.2. The process behind a connection is found in /proc.

#include "cli/up/plan.hpp"
#include "core/runtime/gate.hpp"
#include "core/runtime/runtime.hpp"

#include <deque>
#include <functional>
#include <map>
#include <memory>

namespace glasslog::cli {

// Stands for all programs that are not nodes.
inline constexpr NodeId clients_node{0};

// One direction of a link. A cut holds the bytes, as TCP does until its retransmission succeeds.
struct LinkState {
    bool is_cut = false;
    Duration delay;

    friend bool operator==(const LinkState&, const LinkState&) = default;
};

// Where a node listens in place of `advertised`.
runtime::Endpoint hidden(const runtime::Endpoint& advertised);

class LinkProxy {
public:
    using StateOf = std::function<LinkState(NodeId from, NodeId to)>;

    LinkProxy(const runtime::Runtime& runtime, StateOf state_of)
        : runtime_(runtime), state_of_(std::move(state_of)) {}

    // Called often. pid: -1 while the node has no process; connections to it are then refused.
    Expected<void, IoError> set_process(const NodePlan& node, int pid);

    // Called when the state of a link has changed.
    void update();

    // Resets the connections for which this is true, in either order of their ends.
    void reset(const std::function<bool(NodeId, NodeId)>& is_chosen);

private:
    // A chunk without bytes marks the end of the stream.
    struct Chunk {
        Instant due;
        Bytes bytes;
    };

    // A connection, and what was read from it.
    struct End {
        NodeId node = no_node;
        std::unique_ptr<runtime::Connection> connection;
        std::deque<Chunk> chunks;
        std::size_t bytes = 0;
        bool is_reading = false;
        bool is_forwarding = false;
        bool has_ended = false;
        bool is_broken = false;
        runtime::Timer timer;
    };

    struct Relay {
        runtime::Endpoint target;
        bool is_connecting = false;
        std::array<End, 2> ends;  // the side that has connected, and the node
        runtime::Gate gate;
    };

    void accept(const runtime::Endpoint& endpoint, NodeId node);
    NodeId owner_of(const runtime::Connection& connection) const;
    void pump(std::uint64_t id);
    void connect(std::uint64_t id, Relay& relay);
    void read(std::uint64_t id, Relay& relay, std::size_t side);
    void forward(std::uint64_t id, Relay& relay, std::size_t side);
    void pump_later(std::uint64_t id);

    runtime::Runtime runtime_;
    StateOf state_of_;
    std::map<NodeId, int> pids_;
    std::map<runtime::Endpoint, std::unique_ptr<runtime::Listener>> listeners_;
    std::map<runtime::Endpoint, runtime::Timer> retries_;
    std::map<std::uint64_t, Relay> relays_;
    std::uint64_t relay_count_ = 0;
    runtime::Gate gate_;
};

}  // namespace glasslog::cli
