#pragma once

// The state of a cluster, one row per node, as text and as JSON. Values only.

#include "cli/common/json.hpp"
#include "cli/up/plan.hpp"
#include "core/client/admin/quorum.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::cli {

// unknown: neither voter nor observer, or the quorum has no leader that reports it.
enum class QuorumRole : std::uint8_t { unknown, leader, follower, observer };

// What a node of a cluster with ZooKeeper reports about itself.
struct NodeReport {
    QuorumRole role = QuorumRole::unknown;  // only for a ZooKeeper server
    std::int64_t zxid = -1;
    bool is_controller = false;  // only for a broker

    friend bool operator==(const NodeReport&, const NodeReport&) = default;
};

// From the answer to the four-letter word srvr. A server without peers counts as the leader.
NodeReport parse_srvr(std::string_view answer);

// The process of a node, and whether all of its listeners respond.
struct NodeFacts {
    int pid = -1;  // -1: no process
    bool is_paused = false;
    bool has_answered = false;  // since this process began
    bool is_answering = false;
    std::string ending;  // how the last process ended: "exited with 1; last log line: …"
    std::int32_t starts = 0;
    bool has_ended_well = true;  // refers to the last process that ended
    int signal = 0;              // the signal that ended the last process, or 0
    NodeReport report;
};

// starting: has not responded yet. silent: has responded before, but does not now.
enum class NodeState : std::uint8_t { down, starting, up, silent, paused };

std::string_view name(NodeState state);
std::string_view name(QuorumRole role);

struct NodeRow {
    NodeId id = no_node;
    int pid = -1;
    std::string roles;
    bool is_broker = false;
    NodeState state = NodeState::down;
    QuorumRole role = QuorumRole::unknown;
    Offset log_end = no_offset;
    std::string ending;
    std::int64_t zxid = -1;

    friend bool operator==(const NodeRow&, const NodeRow&) = default;
};

struct ClusterRows {
    std::vector<NodeRow> nodes;
    NodeId leader = no_node;  // -1: no leader
    LeaderEpoch epoch = no_leader_epoch;
    Offset high_watermark = no_offset;
    bool has_zookeeper = false;       // then its ensemble is the quorum
    std::vector<NodeId> controllers;  // the brokers that believe they are the controller

    friend bool operator==(const ClusterRows&, const ClusterRows&) = default;
};

// facts: one per node, in the order of the plan. views: from UpProbe; the one with the highest
// epoch counts. A node that is down or paused has no role, because the view may be outdated.
ClusterRows fold_rows(const ClusterPlan& plan,
                      const std::vector<NodeFacts>& facts,
                      const std::vector<client::QuorumView>& views);

// There are brokers in ZooKeeper mode, and none of them is the controller.
bool lacks_controller(const ClusterRows& rows);

// All nodes respond, the quorum has a leader, and the brokers have a controller.
bool is_ready(const ClusterRows& rows);

// The lines of a table with a header, without newlines.
std::vector<std::string> table(const ClusterRows& rows);

// One line for each node whose process, state or role has changed, and one for a new leader.
// Ignores growing offsets.
std::vector<std::string> changes(const ClusterRows& before, const ClusterRows& after);

// Returns these changes as JSON objects: {"event": "node", …}, {"event": "quorum", …}.
std::vector<Json> change_objects(const ClusterRows& before, const ClusterRows& after);

// The complete state, for --status --json.
Json json_of(const ClusterRows& rows);

}  // namespace glasslog::cli
