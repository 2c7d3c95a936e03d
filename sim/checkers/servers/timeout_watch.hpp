#pragma once

// TimeoutWatch: checks that one server does not give up on a follower or a broker before its time.
// Such a peer soon comes back, so the other properties see only a cluster that is a little slow.

#include "sim/checkers/servers/server_view.hpp"

#include <map>
#include <optional>

namespace glasslog::sim::servers {

class TimeoutWatch {
public:
    // Called after each step of a replica.
    void see_step(const ServerView& server, const ReplicaMirror& mirror);

    void forget(const replication::PartitionId& partition) { leaderships_.erase(partition); }

    // Called after each committed batch of the metadata. `before` may be null.
    void see_batch(const ServerView& server,
                   LeaderEpoch epoch,
                   const metadata::Image* before,
                   const metadata::Image& after);

private:
    // The times are those of the leader's clock.
    struct FollowerPace {
        std::optional<Instant> caught_up_at;
        Instant fetched_at = {};
        Offset end_then = no_offset;  // the leader's, at the last Fetch
    };

    struct Leadership {
        LeaderEpoch epoch = no_leader_epoch;
        bool is_proposing = false;
        std::map<NodeId, FollowerPace> followers;
    };

    static void judge_proposal(const ServerView& server,
                               const ReplicaMirror& mirror,
                               const Leadership& leadership);
    void judge_fencing(const ServerView& server, const metadata::Broker& broker) const;

    std::map<replication::PartitionId, Leadership> leaderships_;
    LeaderEpoch quorum_epoch_ = no_leader_epoch;
    Instant quorum_epoch_began_at_;  // by the clock of the server
};

}  // namespace glasslog::sim::servers
