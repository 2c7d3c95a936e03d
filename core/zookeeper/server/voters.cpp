#include "core/zookeeper/server/voters.hpp"

#include "core/zookeeper/server/quorum_port.hpp"

#include <algorithm>

namespace glasslog::zookeeper {
namespace {

constexpr raft::KraftRange kraft_levels{0, raft::dynamic_voters};
constexpr std::int32_t add_voter_timeout_ms = 5'000;

std::vector<raft::Endpoint> endpoints_of(const ServerAddress& server) {
    return {{std::string(quorum_listener), server.host, server.quorum_port}};
}

bool is_participant(const Servers& servers, NodeId id) {
    const auto found = servers.find(id);
    return found != servers.end() && !found->second.is_observer;
}

}  // namespace

Uuid directory_id_of(NodeId server) {
    return {0x7a6f'6f6b'6565'4000,
            0x8000'0000'0000'0000 | static_cast<std::uint32_t>(server.value())};
}

// Without reconfigEnabled the voters are those in zoo.cfg, at every start. With it, the first
// leader writes them into the log.
raft::QuorumOptions quorum_options(const Config& config, const storage::OpenedDirectory& opened) {
    const NodeId self = config.member.id;
    raft::QuorumOptions options;
    options.machine.self = {self, directory_id_of(self)};
    options.machine.kraft_version = kraft_levels;
    options.machine.timing = config.timing();
    options.cluster_id = ensemble_cluster_id;
    options.listener = quorum_listener;
    options.shutdown =
        opened.clean_shutdown ? storage::Shutdown::clean : storage::Shutdown::unclean;
    options.is_new = opened.partitions.empty();
    options.is_foreign = opened.is_foreign;
    options.scrub_bytes_per_second = settings::scrub_bytes_per_second.default_value;
    std::vector<raft::Voter> voters;
    if (config.servers.empty()) voters.push_back({self, directory_id_of(self), {}, kraft_levels});
    for (const auto& [id, server] : config.servers) {
        if (id == self) options.machine.endpoints = endpoints_of(server);
        if (id != self) options.bootstrap_servers.push_back({server.host, server.quorum_port});
        if (!server.is_observer)
            voters.push_back({id, directory_id_of(id), endpoints_of(server), kraft_levels});
    }
    const bool is_dynamic = config.member.policy.allows_reconfig && !config.servers.empty();
    options.configured = {no_offset,
                          raft::VoterSet(std::move(voters)),
                          is_dynamic ? raft::dynamic_voters : std::int16_t{0}};
    return options;
}

bool Liveness::is_live(NodeId server) const {
    const auto has_fetched = [&](const raft::Progress& one) {
        return one.key.id == server && one.end != no_offset && one.last_fetch >= since;
    };
    return server == leader.self.id || std::ranges::any_of(leader.leading.voters, has_fetched) ||
           std::ranges::any_of(leader.leading.observers, has_fetched);
}

bool has_quorum(const Servers& servers, const Liveness& liveness) {
    int balance = 0;
    for (const auto& [id, server] : servers) {
        if (!server.is_observer) balance += liveness.is_live(id) ? 1 : -1;
    }
    return balance > 0;
}

VoterChange next_voter_change(const Servers& wanted, const Liveness& liveness) {
    const raft::VoterSet& voters = liveness.leader.voters();
    const std::string cluster_id(ensemble_cluster_id);
    for (const auto& [id, server] : wanted) {
        // A new voter raises the majority at once. If {1} became {1,2} while 2 is down, nothing
        // could be committed again, not even the removal of 2. Raft itself adds only a server that
        // has caught up; skipping the others keeps them from blocking further changes.
        if (server.is_observer || voters.find(id) != nullptr || !liveness.is_live(id)) continue;
        return protocol::AddRaftVoterRequest{
            cluster_id,
            add_voter_timeout_ms,
            id,
            directory_id_of(id),
            {{std::string(quorum_listener), server.host, server.quorum_port}}};
    }
    VoterChange change;
    for (const raft::Voter& voter : voters.all()) {
        if (is_participant(wanted, voter.voter_id)) continue;
        Servers others;
        for (const raft::Voter& other : voters.all()) {
            if (other.voter_id != voter.voter_id) others[other.voter_id] = {};
        }
        // Suppose that 3 is down, and 2 and 3 are to leave {1,2,3}. Removing 2 first would leave
        // {1,3} without a live majority. Skipping 2 for the moment removes 3 first. The test
        // `AVoterThatIsDownIsRemovedBeforeOneThatRuns` checks it.
        if (!has_quorum(others, liveness)) continue;
        change =
            protocol::RemoveRaftVoterRequest{cluster_id, voter.voter_id, voter.voter_directory_id};
        // The leader removes itself last, because that costs an election, which would delay the
        // other changes.
        if (voter.voter_id != liveness.leader.self.id) break;
    }
    return change;
}

VoterProgress voter_progress(const Servers& wanted, const raft::ReplicatedLog& log) {
    const raft::VotersAt& last = log.state().voter_history.back();
    if (last.kraft_version < raft::dynamic_voters) return VoterProgress::complete;
    if (last.offset >= log.committed_end()) return VoterProgress::changing;
    for (const raft::Voter& voter : last.voters.all()) {
        if (!is_participant(wanted, voter.voter_id)) return VoterProgress::changing;
    }
    for (const auto& [id, server] : wanted) {
        if (!server.is_observer && last.voters.find(id) == nullptr)
            return VoterProgress::lacks_participants;
    }
    return VoterProgress::complete;
}

}  // namespace glasslog::zookeeper
