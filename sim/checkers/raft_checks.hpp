#pragma once

// RaftChecks: checks a simulated quorum, of controllers or of ZooKeeper servers, against the
// properties of Raft. It reads the trace, the State of each running node, and the log files on each
// disk. It does this in separate events, never while the code of a node is running.

#include "core/raft/machine/state.hpp"
#include "core/trace/kinds.hpp"
#include "sim/checkers/checker.hpp"
#include "sim/checkers/log_on_disk.hpp"
#include "sim/history/promises.hpp"
#include "sim/properties/quorum.hpp"
#include "sim/world/world.hpp"

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace glasslog::sim {

class RaftChecks {
public:
    struct Quorum {
        const std::vector<std::string>& voters;  // they can become fewer during a run
        std::string folder;                      // has the log on each disk
        UniqueFunction<const raft::State*(NodeId node)> state_of;  // nullptr: not running
        UniqueFunction<void(NodeId node)> on_look;  // after the log of a running node was checked
    };

    RaftChecks(World& world, const Promises& promises, Quorum quorum, Reporter report)
        : world_(world),
          promises_(promises),
          quorum_(std::move(quorum)),
          report_(std::move(report)) {}

    // Must receive only the events of the nodes that have this log.
    void see(NodeId node, const trace::AnyKind& kind);

    // Checks the node after the current event.
    void plan(NodeId node);

    // True when all voters run and follow one leader.
    bool has_common_leader();

    // Called at the end, when all nodes are idle.
    void conclude();

private:
    std::vector<ReplicaView> views();
    void see_role(NodeId node, const trace::kinds::QuorumRoleChanged& role);
    void see_vote(NodeId node, LeaderEpoch epoch, NodeId candidate);
    void look(NodeId node);
    void look_at_log(NodeId node, const raft::State& state);
    void look_at_leader(NodeId node, const raft::State& state, std::span<const LoggedBatch> log);
    void look_at_voters(NodeId node, const raft::State& state);
    void look_at_snapshot(NodeId node, const raft::State& state);
    Backing backing_of(const LoggedBatch& last, const raft::VoterSet& voters);
    bool has_synced(NodeId machine, const LoggedBatch& last);
    LogOnDisk& files_of(NodeId node);

    World& world_;
    const Promises& promises_;
    Quorum quorum_;
    Reporter report_;
    std::map<NodeId, LogOnDisk> files_;
    std::map<NodeId, NodeId> clones_;  // the node id of each machine that is a copy of another
    std::set<NodeId> planned_;
    std::set<LeaderEpoch> complete_;  // epochs whose leader was checked

    // The first leader, and the first vote of a node, have nothing to be compared with.
    bool has_had_leader_ = false;
    std::set<NodeId> have_voted_;
    ElectionSafety elections_;
    NeverTwoLeadersInSameEpoch beliefs_;
    VoteOnce votes_;
    LogMatching logs_;
    CommittedPrefix committed_;
    std::map<Offset, raft::VoterSet> voters_;  // as the first node had them at a committed offset
};

}  // namespace glasslog::sim
