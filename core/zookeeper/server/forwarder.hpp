#pragma once

// Forwarder: sends a follower's commands, and the sessions that are active, to the leader. They
// travel in Kafka's Envelope request, on the port of the quorum. The results come back through the
// log.

#include "core/rpc/client.hpp"
#include "core/runtime/gate.hpp"
#include "core/zookeeper/tree/command.hpp"

#include <deque>

namespace glasslog::zookeeper {

// The request_data of the Envelope. commands: encoded.
struct Forwarded {
    std::vector<Bytes> commands;
    std::vector<SessionId> active_sessions;
};

Bytes encode(const Forwarded& forwarded);

// Also checks that each command can be decoded, and is one that a client causes.
Expected<Forwarded, DecodeError> decode_forwarded(ByteView bytes);

class Forwarder {
public:
    // on_loss: something may not have reached the leader; all that was queued is dropped.
    Forwarder(const runtime::Runtime& runtime, Duration timeout, runtime::Task on_loss);

    // Drops what is queued for another leader, without on_loss: the server submits all unanswered
    // commands again when it applies the first record of the new epoch.
    void set_leader(const runtime::Endpoint& leader);

    // Both need a leader. What is added in one turn of the executor is sent together.
    void add(Bytes command);
    void add(const std::vector<SessionId>& active_sessions);

    // Drops what is queued, and ignores the responses to what was sent.
    void reset();

private:
    void send_soon();
    void send();

    const runtime::Runtime& runtime_;
    Duration timeout_;
    runtime::Task on_loss_;
    std::unique_ptr<rpc::Client> client_;
    std::deque<Bytes> commands_;
    std::vector<SessionId> active_sessions_;
    std::size_t in_flight_count_ = 0;
    bool is_posted_ = false;
    runtime::Gate gate_;
};

}  // namespace glasslog::zookeeper
