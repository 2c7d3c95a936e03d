#pragma once

// BrokerWatch: detects stopped brokers before their session times out. Runs on the active
// controller. When the connection with a broker's heartbeats ends, it notifies the controller,
// which then accepts another process with the same directories, and connects to the broker's
// listeners every 25 ms. If all of them refuse, and at least two connections in a row are refused,
// it fences the broker. It stops after the next heartbeat. A new active controller checks all
// brokers in the same way, because those that stopped with the previous controller never connect to
// it. Fencing is always safe: a broker that still runs is unfenced by its next heartbeats. Kafka
// waits for the session timeout.

#include "core/base/ids.hpp"
#include "core/metadata/driver/service.hpp"
#include "core/runtime/gate.hpp"
#include "core/runtime/runtime.hpp"

#include <cstdint>
#include <map>

namespace glasslog::broker {

class BrokerWatch {
public:
    BrokerWatch(const runtime::Runtime& runtime, metadata::Service& service);

    // Broker `id` sent a heartbeat on this connection.
    void beat(std::uint64_t connection, NodeId id, BrokerEpoch epoch);

    void closed(std::uint64_t connection);

    // This node is notified of a new active controller, which can be itself.
    void controller_changed();

private:
    struct Incarnation {
        NodeId id;
        BrokerEpoch epoch;
    };

    // Connects to a broker until it is fenced, sends a heartbeat, or has accepted too often.
    struct Check {
        BrokerEpoch epoch;
        int left = 0;      // connections
        int refusals = 0;  // in a row
        int refusals_needed = 0;
        runtime::Timer next;
    };

    static constexpr std::size_t watched_count_max = 10'000;

    void check(const Incarnation& broker, int connections_max);
    void connect(NodeId id);
    void connected(NodeId id, BrokerEpoch epoch, bool is_refused);
    void fence(const Incarnation& broker);

    const runtime::Runtime& runtime_;
    metadata::Service& service_;
    std::map<std::uint64_t, Incarnation> watched_;  // by connection
    std::map<NodeId, Check> checks_;
    bool is_active_ = false;
    runtime::Gate gate_;
};

}  // namespace glasslog::broker
