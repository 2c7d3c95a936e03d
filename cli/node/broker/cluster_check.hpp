#pragma once

// ClusterCheck: before a node opens its data directory, sends DescribeCluster to the controllers in
// its configuration. It fails if
// - most addresses are ports for clients or belong to another cluster, and no address is right;
// - a running node has the id of this node, or a running broker a copy of its directory;
// - a running node of this cluster has an advertised address of this node;
// - the node is its own only voter, but other controllers already form its cluster;
// - the node is a broker and cannot be needed for the quorum, and no controller responds, not even
//   one that its metadata log names, in initial.broker.registration.timeout.ms.
// A controller waits only if it is new, is also a broker, and is not a voter: a voter may be
// needed for the quorum.

#include "cli/node/broker/start_checks.hpp"
#include "core/broker/config/config.hpp"
#include "core/protocol/messages/cluster/describe_cluster.hpp"
#include "core/raft/types.hpp"
#include "core/rpc/client.hpp"
#include "core/runtime/gate.hpp"
#include "core/runtime/runtime.hpp"

#include <cstdint>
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

    // For a node that has started before the other controllers: repeats the comparison of cluster
    // ids until `has_leader` returns true. Calls `failed` if most addresses are wrong.
    void watch(UniqueFunction<bool()> has_leader, runtime::IoDone<void> failed);

private:
    // The addresses are asked in rounds, until a controller of this cluster has responded.
    enum class Phase : std::uint8_t {
        searching,  // the start waits for the result
        watching,   // the node has started without one
        found       // further responses are ignored
    };

    using Described = std::optional<protocol::DescribeClusterResponse>;  // empty: no response

    std::string client_port_mistake(const runtime::Endpoint& at) const;
    void request(const runtime::Endpoint& at,
                 protocol::EndpointType endpoint_type,
                 UniqueFunction<void(const Described&)> then);
    void check_advertised();
    void receive_advertised(const broker::ListenerAddress& listener, const Described& response);
    void begin_round();
    void receive(const runtime::Endpoint& at, const Described& response);
    void end_round();
    void end_watched_round();
    bool add_stored_voters();
    bool is_only_voter() const;
    bool suggests_second_cluster(const protocol::DescribeClusterResponse& cluster) const;
    void check_second_cluster(const protocol::DescribeClusterResponse& cluster);
    bool connect_to_leader(const protocol::DescribeClusterResponse& cluster);
    void check_own_id(const protocol::DescribeClusterResponse& cluster);
    void check_observers(const protocol::DescribeClusterResponse& cluster);
    void watch_namesake(std::optional<WallTime> previous_fetch, int confirmations_left);
    std::string namesake_mistake(NodeId namesake) const;
    void finish(std::optional<std::string> mistake);

    runtime::Runtime runtime_;
    const broker::Config& config_;
    NodeDirectory directory_;
    raft::VoterSet voters_;  // in the directory
    std::string setting_;    // the name of the setting with the addresses
    std::vector<runtime::Endpoint> addresses_;
    Instant deadline_;
    std::size_t round_count_ = 0;
    std::size_t pending_count_ = 0;
    std::vector<std::string> mistakes_;  // one for each wrong address in this round
    Phase phase_ = Phase::searching;
    // The first response from this cluster. Even the only voter waits for the other nodes.
    Described first_response_;
    UniqueFunction<bool()> has_leader_;  // set by watch()
    std::vector<std::unique_ptr<rpc::Client>> clients_;
    runtime::IoDone<void> done_;
    runtime::Timer timer_;
    runtime::Gate gate_;
};

}  // namespace glasslog::cli
