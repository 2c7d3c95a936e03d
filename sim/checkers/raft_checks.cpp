#include "sim/checkers/raft_checks.hpp"

#include "core/metadata/image/image.hpp"
#include "sim/properties/quorum.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace glasslog::sim {
namespace {

namespace kinds = trace::kinds;

constexpr Duration log_check_interval = Duration::milliseconds(1);  // while the log is written

constexpr std::size_t voter_sets_max = 256;

Offset end_of(std::span<const LoggedBatch> log) {
    return log.empty() ? Offset(0) : log.back().end;
}

// The only voter leads before its new epoch is durable. If a power loss takes that epoch and its
// batches, the node leads the epoch again and writes others. This is safe because it sends no batch
// before the first sync of the epoch (`Stepper::serve_parked_fetches`). If it did, the copy on the
// other node would still be compared with the committed log.
bool can_repeat_epoch_of(const LoggedBatch& batch, const raft::State& state) {
    const bool is_alone = state.is_voter() && state.voters().size() == 1;
    if (!is_alone || state.role == raft::Role::follower || batch.end <= state.synced_end)
        return false;
    return state.epochs.epoch_at(state.synced_end - 1) != batch.epoch;
}

}  // namespace

void RaftChecks::see(NodeId node, const trace::AnyKind& kind) {
    kind.match([&](const kinds::QuorumRoleChanged& e) { see_role(node, e); },
               [&](const kinds::QuorumVoteAnswered& e) {
                   if (!e.is_granted || e.is_pre_vote) return;
                   see_vote(node, e.epoch, e.candidate);
               },
               [&](const kinds::QuorumCommitted&) { plan(node); });
}

void RaftChecks::see_role(NodeId node, const kinds::QuorumRoleChanged& role) {
    const auto dissent = beliefs_.see_view(node, role.epoch, role.leader);
    if (dissent || (role.leader != no_node && role.leader != node))
        report_(property::never_two_leaders_in_same_epoch, dissent);
    if (role.role != trace::QuorumRole::leader) return;
    const auto rival = elections_.see_leader(node, role.epoch);
    if (std::exchange(has_had_leader_, true)) report_(property::election_safety, rival);
    // A leader's vote for itself must be durable by now; before, a power loss may lose it.
    see_vote(node, role.epoch, node);
    plan(node);
}

void RaftChecks::see_vote(NodeId node, LeaderEpoch epoch, NodeId candidate) {
    const auto second_vote = votes_.see_vote(node, epoch, candidate);
    if (!have_voted_.insert(node).second) report_(property::vote_once, second_vote);
}

void RaftChecks::plan(NodeId node) {
    if (planned_.insert(node).second) world_.at(world_.now(), [this, node] { look(node); });
}

void RaftChecks::look(NodeId node) {
    planned_.erase(node);
    const raft::State* const state = quorum_.state_of(node);
    if (state == nullptr) return;
    if (state->self.id != node) clones_[node] = state->self.id;
    look_at_log(node, *state);
    look_at_voters(node, *state);
    look_at_snapshot(node, *state);
    if (quorum_.on_look) quorum_.on_look(node);
}

LogOnDisk& RaftChecks::files_of(NodeId node) {
    return files_.try_emplace(node, quorum_.folder).first->second;
}

void RaftChecks::look_at_log(NodeId node, const raft::State& state) {
    LogOnDisk& files = files_of(node);
    const WithoutWounds sound(world_.disk(node));
    const std::size_t known = files.read(world_.disk(node), committed_);
    const std::span<const LoggedBatch> log = files.batches();
    for (const LoggedBatch& batch : log.subspan(known)) {
        if (can_repeat_epoch_of(batch, state)) continue;
        const auto mismatch = logs_.see_copied(node, batch);
        if (mismatch || state.role != raft::Role::leader) report_(property::log_matching, mismatch);
    }
    // Writes and truncations are still in progress: the files do not match the node's State yet.
    const bool is_behind =
        end_of(log) != state.log_end || (!log.empty() && log.back().epoch != state.last_epoch());
    if (is_behind && planned_.insert(node).second)
        world_.at(world_.now() + log_check_interval, [this, node] { look(node); });
    // Files that end in the node's epoch only lack its newest batches. What is committed in them
    // must be noted, because a busy node can delete it after a snapshot before it is ever at rest.
    if (is_behind && (log.empty() || log.back().epoch != state.epoch)) return;
    if (!is_behind && state.role == raft::Role::leader) look_at_leader(node, state, log);
    const Offset upto = std::min(state.high_watermark, end_of(log));
    if (const auto mismatch = committed_.commit(state.epoch, log, upto))
        report_(property::log_matching, mismatch);
    const auto last = std::ranges::find_if(log.rbegin(), log.rend(), [upto](const auto& batch) {
        return batch.end <= upto;
    });
    if (last == log.rend()) return;
    const auto* const same = committed_.ending_at(last->end);
    if (same != nullptr && same->batch.chain == last->chain) return;
    report_(property::log_matching,
            fmt::format("the records that node {} considers committed below {} differ from those "
                        "committed there",
                        node,
                        last->end));
}

void RaftChecks::look_at_leader(NodeId node,
                                const raft::State& state,
                                std::span<const LoggedBatch> log) {
    const Offset begin = log.empty() ? Offset(0) : log.front().base;
    if (complete_.insert(state.epoch).second && committed_.last_before(state.epoch) != nullptr)
        report_(property::leader_completeness,
                leader_completeness(state.epoch, log, begin, committed_));
    if (!state.leading.has_committed) return;
    const LoggedBatch* const last = batch_ending_at(log, state.high_watermark);
    if (last == nullptr) return;
    // New voters apply as soon as their record is in the log (Raft thesis 4.1), so the previous
    // ones can have committed only the records before it.
    const auto& history = state.voter_history;
    if (history.size() > 1 && last->end <= history.back().offset) {
        const Backing before = backing_of(*last, history[history.size() - 2].voters);
        if (!quorum_backed(node, state.high_watermark, before))
            return report_.compared(property::quorum_backed);
    }
    report_(property::quorum_backed,
            quorum_backed(node, state.high_watermark, backing_of(*last, state.voters())));
}

// All nodes must have the same voters at a committed offset, whether they have copied the record,
// read it at their start, or got a snapshot. Wrong voters seldom do harm in a short run.
void RaftChecks::look_at_voters(NodeId node, const raft::State& state) {
    const std::vector<raft::VotersAt>& history = state.voter_history;
    if (history.empty()) return;
    const Offset upto = std::min(state.high_watermark, state.log_end);
    for (const raft::VotersAt& own : history) {
        if (own.offset != no_offset && own.offset < upto && own.kraft_version > 0)
            voters_.try_emplace(own.offset, own.voters);
    }
    while (voters_.size() > voter_sets_max)
        voters_.erase(voters_.begin());
    for (auto known = voters_.lower_bound(history.front().offset);
         known != voters_.end() && known->first < upto;
         ++known) {
        const auto next =
            std::ranges::upper_bound(history, known->first, {}, &raft::VotersAt::offset);
        if (std::prev(next)->voters == known->second) continue;
        return report_(property::log_matching,
                       fmt::format("node {} has other voters at offset {} than its peers",
                                   node,
                                   known->first));
    }
}

// A node whose log is empty votes and fetches with the epoch of its snapshot.
void RaftChecks::look_at_snapshot(NodeId node, const raft::State& state) {
    const auto* const last = state.snapshot ? committed_.ending_at(state.snapshot->end) : nullptr;
    if (last == nullptr || last->batch.epoch == state.snapshot->epoch) return;
    report_(property::log_matching,
            fmt::format("the snapshot of node {} at {} has another epoch than its last record",
                        node,
                        state.snapshot->end));
}

bool RaftChecks::has_synced(NodeId machine, const LoggedBatch& last) {
    LogOnDisk& files = files_of(machine);
    DiskImage& disk = world_.disk(machine);
    const WithoutWounds sound(disk);
    files.read(disk, committed_);
    const auto durable = files.durable(disk);
    const LoggedBatch* const own = batch_ending_at(durable, last.end);
    const bool is_below = !durable.empty() && durable.front().base >= last.end;
    return is_below || (own != nullptr && own->chain == last.chain);
}

// A clone has the id and the directory id of its voter, so no node can tell the two apart.
Backing RaftChecks::backing_of(const LoggedBatch& last, const raft::VoterSet& voters) {
    Backing backing{0, voters.majority()};
    for (const raft::Voter& voter : voters.all()) {
        const auto backs = [&](const auto& clone) {
            return clone.second == voter.voter_id && has_synced(clone.first, last);
        };
        // The voter may have had the batch before its disk was replaced or damaged.
        const bool is_forgotten = last.end <= promises_.forgotten_end(voter.voter_id);
        if (has_synced(voter.voter_id, last) || is_forgotten || std::ranges::any_of(clones_, backs))
            ++backing.durable_count;
    }
    return backing;
}

std::vector<ReplicaView> RaftChecks::views() {
    std::vector<ReplicaView> views;
    for (const std::string& name : quorum_.voters) {
        const NodeId node = *world_.find_node(name);
        const raft::State* const state = quorum_.state_of(node);
        if (state == nullptr) continue;
        ReplicaView view;
        view.node = node;
        view.epoch = state->epoch;
        view.leader = state->leader;
        view.leads = state->role == raft::Role::leader;
        views.push_back(view);
    }
    return views;
}

bool RaftChecks::has_common_leader() {
    const std::vector<ReplicaView> all = views();
    return all.size() == quorum_.voters.size() && !eventual_leader(all);
}

void RaftChecks::conclude() {
    for (const std::string& name : quorum_.voters) {
        const NodeId node = *world_.find_node(name);
        look(node);
        if (quorum_.state_of(node) == nullptr)
            report_(property::eventual_leader,
                    name + " is not running although all faults are healed");
    }
    report_(property::eventual_leader, eventual_leader(views()));
}

}  // namespace glasslog::sim
