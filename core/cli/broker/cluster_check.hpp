#pragma once

// ClusterCheck: before a node opens its data directory, sends DescribeCluster to the controllers in
// its configuration. It fails if
// - most addresses are ports for clients or belong to another cluster, and no address is right;
// - a running node has the id of this node, or a running broker a copy of its directory;
// - the node is only a broker, and no controller responds, not even one that its metadata log
//   names, in initial.broker.registration.timeout.ms.
// Controllers do not wait for each other: they may be needed for the quorum.

#include "core/broker/config.hpp"
#include "core/cli/broker/start_checks.hpp"
#include "core/protocol/messages/describe_cluster.hpp"
#include "core/rpc/client.hpp"
#include "core/runtime/gate.hpp"
#include "core/runtime/runtime.hpp"

#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::cli {

class ClusterCheck {
public:
    ClusterCheck(const runtime::Runtime& runtime,
                 const broker::Config& config,
                 NodeDirectory directory);

    // Called once.
    void start(runtime::IoDone<void> done);

private:
    using Described = std::optional<protocol::DescribeClusterResponse>;  // empty: no response

    std::string client_port_mistake(const runtime::Endpoint& at) const;
    void request(const runtime::Endpoint& at, UniqueFunction<void(const Described&)> then);
    void begin_round();
    void receive(const runtime::Endpoint& at, const Described& response);
    void end_round();
    bool add_stored_voters();
    void check_own_id(const protocol::DescribeClusterResponse& cluster);
    void check_observers(const protocol::DescribeClusterResponse& cluster);
    void watch_namesake(std::optional<WallTime> previous_fetch, int confirmations_left);
    std::string namesake_mistake(NodeId namesake) const;
    void finish(std::optional<std::string> mistake);

    runtime::Runtime runtime_;
    const broker::Config& config_;
    NodeDirectory directory_;
    std::string setting_;  // the name of the setting with the addresses
    std::vector<runtime::Endpoint> addresses_;
    Instant deadline_;
    std::size_t round_count_ = 0;
    std::size_t pending_count_ = 0;
    std::vector<std::string> mistakes_;  // one for each wrong address in this round
    bool has_found_controller_ = false;
    std::vector<std::unique_ptr<rpc::Client>> clients_;
    runtime::IoDone<void> done_;
    runtime::Timer timer_;
    runtime::Gate gate_;
};

}  // namespace glasslog::cli
