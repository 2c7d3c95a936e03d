#pragma once

// VoterMemory: what the voters of one quorum, controllers or ZooKeeper servers, may have forgotten.
//
// Raft survives any number of crashes and power losses, because a voter syncs its votes and its
// log. It assumes that synced data stays. A voter with an old or an empty disk can vote twice, or
// for a candidate that lacks what it has confirmed, until it has caught up again. With KIP-853, an
// empty disk has a new directory id, so that its node is safe, but no longer a voter.

#include "core/base/ids.hpp"
#include "core/raft/types.hpp"
#include "core/trace/kinds.hpp"

#include <map>
#include <set>
#include <utility>
#include <vector>

namespace glasslog::sim {

class VoterMemory {
public:
    explicit VoterMemory(std::vector<NodeId> voters) : voters_(std::move(voters)) {}

    // A voter of a dynamic quorum votes only with this directory.
    void name_directory(const raft::ReplicaKey& voter);

    // Must receive only the events of nodes that have the log of this quorum.
    void see(NodeId node, const trace::AnyKind& kind);
    void see_append(Offset end);

    // The set of the latest leader counts, because it truncates the uncommitted sets of others.
    void see_leader(LeaderEpoch epoch, const raft::VoterSet& voters);

    // The latest set in the log of a controller begins at this offset. If power losses and wipes
    // have taken an uncommitted set from all controllers, the newest remaining one counts again.
    void see_own_set(NodeId node, Offset offset, const raft::VoterSet& voters);

    // The node has got a disk with this directory id, which is zero if the disk names no id.
    void see_directory(NodeId node, const Uuid& directory);

    // The node has got an empty disk, or an older one.
    void see_wipe(NodeId node);
    void see_rollback(NodeId node);

    // The node cannot be relied on, because a copy of it is running.
    void distrust(NodeId node);

    // A voter knows of the damage of its log, so it forgets nothing, but may not vote until it is
    // repaired.
    void set_damaged(NodeId node, bool is_damaged);

    // Its process has reported a damaged segment, and has neither repaired nor removed one since.
    void set_awaiting_repair(NodeId node, bool is_awaiting);

    // The node cannot start again, because a small file and its checked copy are both damaged.
    void set_rotten(NodeId node, bool is_rotten);

    // True if damage leaves no majority of voters that can vote.
    bool is_blocked_by_damage() const;

    // The offset below which the node may lack records that it has confirmed.
    Offset forgotten_end(NodeId node) const;

    // True while a voter may break the assumptions of Raft.
    bool has_forgetful_voter() const;

    // Also true for a node that is no voter, because old files can make it believe otherwise.
    bool is_forgetful(NodeId node) const { return forgetful_.contains(node); }

    bool is_majority(const std::set<NodeId>& nodes) const;

    // True if no leader can be elected, or if a majority may lack committed records.
    bool has_lost_majority() const;

private:
    struct OwnSet {
        Offset offset;
        raft::VoterSet voters;
    };

    void set_voters(std::vector<NodeId> voters);
    bool is_absent(NodeId voter) const;

    std::vector<NodeId> voters_;
    LeaderEpoch epoch_{0};                       // the latest that has had a leader
    std::map<NodeId, Uuid> voting_directories_;  // empty for a static quorum
    std::map<NodeId, Uuid> directories_;         // on the disks that have replaced others
    Offset voters_offset_ = no_offset;           // locates their VotersRecord, if they have one
    Offset log_end_{0};                          // the highest of all nodes
    std::map<NodeId, OwnSet> own_sets_;
    std::map<NodeId, Offset> forgotten_ends_;
    std::set<NodeId> forgetful_;
    std::set<NodeId> damaged_;
    std::set<NodeId> awaiting_repair_;
    std::set<NodeId> rotten_;
    std::set<NodeId> distrusted_;  // voters that may never start again
};

}  // namespace glasslog::sim
