#pragma once

// A quorum in a simulated world: each node has a ReplicatedLog on its own disk and a server for
// requests of the other nodes.

#include "core/raft/driver/replicated_log.hpp"
#include "core/rpc/server.hpp"
#include "core/storage/log_directory.hpp"
#include "sim/world/world.hpp"

#include <gtest/gtest.h>

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::raft::test {

// What the listener of a node has received since the node's last start.
struct ListenerLog {
    std::vector<std::string> values;  // the contents of data batches and of a snapshot, in order
    std::vector<Offset> snapshots;
    std::vector<LeaderEpoch> gained;
    std::vector<LeaderEpoch> lost;
    std::optional<IoError> failure;
    Offset upto;
    LeaderEpoch epoch;  // the epoch of the last batch
    bool is_open = false;
};

struct LabOptions {
    std::uint64_t seed = 1;
    std::int32_t voters = 3;
    std::int32_t spares = 0;  // controllers that are not voters
    Duration fast_election_delay_max;
    bool spares_join = false;             // automatically
    NodeId other_cluster_node = no_node;  // formatted for another cluster
    bool is_static = false;               // static voters, kraft.version 0
    Duration scrub_interval;              // 0: never
    Rules rules = {};
};

class QuorumNode;

class QuorumLab {
public:
    explicit QuorumLab(const LabOptions& options);
    ~QuorumLab();

    void start_all();

    // Runs until `finished` returns true. Checks the invariants of every machine after every event.
    bool run_until(UniqueFunction<bool()> finished, Duration limit = Duration::seconds(30));
    void run_for(Duration time);

    // The active leader; runs until there is one.
    NodeId leader();
    bool has_leader_other_than(NodeId node);

    ReplicatedLog& log(NodeId node);

    // Since the last start of the node.
    const ListenerLog& received(NodeId node) const { return received_.at(node); }

    bool is_up(NodeId node) { return world_.is_running(node); }

    bool is_open(NodeId node) const { return received_.at(node).is_open; }

    // Proposes one batch on that node. Returns its end, or nothing if the node is not leader.
    std::optional<Offset> propose(NodeId node, const std::vector<std::string>& values);

    // Proposes a value on the leader and runs until all running nodes have received it.
    void write(const std::string& value);
    bool is_received_everywhere(const std::string& value);

    // Takes a snapshot of everything the node has received, and runs until it is complete.
    void snapshot(NodeId node);

    // Sends a request from outside the quorum and runs until there is a response.
    template <typename Response, typename Request>
    Response ask(NodeId node, const Request& request) {
        auto answer = std::make_shared<std::optional<Response>>();
        log(node).handle(request,
                         [answer](Response response) { answer->emplace(std::move(response)); });
        EXPECT_TRUE(run_until([&] { return answer->has_value(); }));
        return answer->value_or(Response{});
    }

    std::vector<NodeId> voters_seen_by(NodeId node);

    // The content of a file in the directory of the log; empty if it does not exist.
    Bytes file(NodeId node, const std::string& name);

    QuorumOptions options_of(NodeId node) const;
    static Uuid directory_of(NodeId node);

    sim::World& world() { return world_; }

private:
    friend class QuorumNode;

    LabOptions options_;
    sim::World world_;
    std::map<NodeId, ListenerLog> received_;
    std::vector<NodeId> nodes_;
};

}  // namespace glasslog::raft::test
