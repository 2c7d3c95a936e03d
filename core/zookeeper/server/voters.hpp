#pragma once

// The servers of an ensemble as the voters of a Raft quorum. A reconfig changes /zookeeper/config
// in one step; the leader then adds and removes voters, one at a time, until they are its
// participants. The reply waits for that, because the operator may then stop the removed servers.

#include "core/raft/driver/replicated_log.hpp"
#include "core/zookeeper/server/config.hpp"

#include <variant>

namespace glasslog::zookeeper {

// ZooKeeper has no ids of clusters and directories; these stand in for them.
inline constexpr std::string_view ensemble_cluster_id = "zookeeper";
Uuid directory_id_of(NodeId server);

raft::QuorumOptions quorum_options(const Config& config, const storage::OpenedDirectory& opened);

// The leader's view of the others: true if the server has fetched within the fetch timeout.
struct Liveness {
    const raft::State& leader;
    Instant since;

    bool is_live(NodeId server) const;
};

// True if a majority of the participants is live.
bool has_quorum(const Servers& servers, const Liveness& liveness);

using VoterChange =
    std::variant<std::monostate, protocol::AddRaftVoterRequest, protocol::RemoveRaftVoterRequest>;

// Additions come first. A participant that is not live is added later, and a voter is not removed
// while the others would lack a live majority.
VoterChange next_voter_change(const Servers& wanted, const Liveness& liveness);

enum class VoterProgress : std::uint8_t {
    changing,  // a voter is still to be removed, or the last change is not committed
    lacks_participants,
    complete,
};

// May be called on any server of the ensemble.
VoterProgress voter_progress(const Servers& wanted, const raft::ReplicatedLog& log);

}  // namespace glasslog::zookeeper
