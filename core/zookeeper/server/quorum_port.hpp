#pragma once

// QuorumPort: serves the other servers of the ensemble: Raft's requests, which are those of Kafka's
// controllers (KIP-595), and what followers forward.

#include "core/raft/driver/replicated_log.hpp"
#include "core/rpc/server.hpp"
#include "core/zookeeper/server/forwarder.hpp"

namespace glasslog::zookeeper {

// The name of the listener in the endpoints of the voters.
inline constexpr std::string_view quorum_listener = "QUORUM";

class QuorumPort final : private rpc::Handler {
public:
    // False if this server is not the leader.
    using Receive = UniqueFunction<bool(Forwarded)>;

    QuorumPort(const runtime::Runtime& runtime, raft::ReplicatedLog& log, Receive receive);

    Expected<runtime::Endpoint, IoError> listen(const runtime::Endpoint& endpoint);

private:
    void handle(const rpc::ConnectionFacts& from, rpc::Request request) override;

    raft::ReplicatedLog& log_;
    Receive receive_;
    rpc::Server server_;
};

}  // namespace glasslog::zookeeper
