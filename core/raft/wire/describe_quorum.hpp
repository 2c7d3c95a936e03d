#pragma once

// The response to DescribeQuorum (API key 55) from the state of the machine. Pure function.
// Sources: KIP-595, KIP-836, KIP-853.

#include "core/base/time.hpp"
#include "core/protocol/messages/quorum/describe_quorum.hpp"
#include "core/raft/machine/state.hpp"

namespace glasslog::raft {

// Both clocks, read at the same time.
struct ClockReading {
    Instant now;
    WallTime wall;
};

// Errors: NOT_LEADER_OR_FOLLOWER if this node is not the leader; UNKNOWN_TOPIC_OR_PARTITION if the
// request is not for partition 0 of __cluster_metadata.
protocol::DescribeQuorumResponse describe_quorum(const protocol::DescribeQuorumRequest& request,
                                                 const State& state,
                                                 const ClockReading& clock,
                                                 const Timing& timing);

}  // namespace glasslog::raft
