// Checks the properties after each step of a direct world.

#include "sim/direct/raft/world.hpp"
#include "sim/properties/quorum.hpp"

#include <algorithm>

namespace glasslog::sim::kraft {
namespace {

// True if the disk durably has the same records below `end` as the leader, whose hash is `chain`.
bool holds_durably(const NodeDisk& disk, Offset end, std::uint64_t chain) {
    if (disk.log_start() >= end) return true;
    if (disk.durable_end() < end) return false;
    const LoggedBatch* const own = batch_ending_at(disk.log(), end);
    return own != nullptr && own->chain == chain;
}

}  // namespace

// This is called when a vote or a vote request leaves the node.
void World::check_vote(const Node& node, LeaderEpoch epoch, NodeId candidate) {
    note(property::vote_once, votes_.see_vote(node.id, epoch, candidate));
    // A vote for itself counts only in the process that has cast it, so an emptied node may forget
    // it.
    if (candidate != node.id)
        note(property::vote_once, sent_votes_.see_vote(node.id, epoch, candidate));
    const raft::QuorumState& durable = node.disk.durable_quorum();
    note(property::vote_durable,
         vote_durable(node.id, {epoch, candidate}, {durable.epoch, durable.voted.id}));
}

// This is called when a node becomes leader, before it writes the first batch of its epoch.
void World::check_leader(const Node& node) {
    const LeaderEpoch epoch = node.state().epoch;
    note(property::election_safety, elections_.see_leader(node.id, epoch));
    note(property::leader_completeness,
         leader_completeness(epoch, node.disk.log(), node.disk.log_start(), committed_));
}

void World::check_high_watermark(const Node& node, const raft::Mark& before) {
    const raft::State& state = node.state();
    const Offset upto = state.high_watermark;
    note(property::commit_monotonic, commit_monotonic(node.id, before.high_watermark, upto));
    // A leader that has removed itself resigns in the step that commits the removal.
    const bool led = before.role == raft::Role::leader || state.role == raft::Role::leader;
    if (!led) return;
    if (state.role == raft::Role::leader && !state.is_voter()) {
        note(property::removed_leader_resigns,
             removed_leader_resigns(node.id, state.voter_history.back().offset, upto));
    }
    if (state.leading.has_committed) {
        note(property::ready_at_epoch_start,
             ready_at_epoch_start(node.id, state.leading.epoch_start, upto));
    }
    const LoggedBatch* const last = batch_ending_at(node.disk.log(), upto);
    if (last == nullptr) return;
    Backing backing{0, state.voters().majority()};
    for (const raft::Voter& voter : state.voters().all()) {
        const auto number = static_cast<std::size_t>(voter.voter_id.value());
        if (number > nodes_.size()) continue;
        const Node& one = this->node(number);
        const Uuid directory = voter.voter_directory_id;
        const bool is_same = directory.is_zero() || directory == one.key.directory;
        // A lost disk counts too: its records were acknowledged, and its node must not vote for
        // another log.
        const bool is_lost = directory.is_zero() ? one.key.directory == one.lost_directory
                                                 : directory == one.lost_directory;
        if ((is_same && holds_durably(one.disk, upto, last->chain)) ||
            (is_lost && holds_durably(one.lost_disk, upto, last->chain)))
            ++backing.durable_count;
    }
    note(property::quorum_backed, quorum_backed(node.id, upto, backing));
    if (state.leading.has_committed)
        note(property::commit_monotonic, commit_kept(state.epoch, upto, committed_));
    note(property::state_machine_safety, committed_.commit(state.epoch, node.disk.log(), upto));
}

VoterMask World::mask_of(const raft::VoterSet& voters) const {
    VoterMask mask{0, static_cast<std::uint32_t>(voters.size())};
    for (const raft::Voter& voter : voters.all()) {
        const auto number = static_cast<std::size_t>(voter.voter_id.value());
        if (number > nodes_.size()) continue;
        const Node& one = node(number);
        const bool is_same =
            voter.voter_directory_id.is_zero() || voter.voter_directory_id == one.key.directory;
        if (is_same) mask.members |= 1U << (number - 1);
    }
    return mask;
}

ConfigHolder World::holder(const Node& node) const {
    ConfigHolder holder{.node = node.id,
                        .epoch = node.disk.durable_quorum().epoch,
                        .last_epoch = LeaderEpoch(0),
                        .log_end = node.disk.log_end(),
                        .voters = {}};
    const std::span<const LoggedBatch> log = node.disk.log();
    if (!log.empty()) {
        holder.last_epoch = log.back().epoch;
    } else if (!node.snapshots.empty()) {
        holder.last_epoch = node.snapshots.back().id.epoch;
    }
    // An emptied voter votes as if it still had the records that the others can show, and does not
    // stand.
    const std::span<const LoggedBatch> lost = node.lost_disk.log();
    if (node.lost_directory == node.key.directory && !lost.empty() &&
        std::pair(lost.back().epoch, lost.back().end) >
            std::pair(holder.last_epoch, holder.log_end)) {
        holder.last_epoch = lost.back().epoch;
        holder.log_end = lost.back().end;
        return holder;
    }
    if (node.is_up()) {
        holder.epoch = node.state().epoch;
        holder.voters = mask_of(node.state().voters());
    } else {
        holder.voters = mask_of(open(node).voters.back().voters);
    }
    return holder;
}

// Checks the disk with the directory id of the added voter, even if it has been lost meanwhile.
void World::check_added_voter(const Node& leader, const raft::Voter& voter) {
    const auto number = static_cast<std::size_t>(voter.voter_id.value());
    if (number > nodes_.size()) return;
    const Node& added = node(number);
    const bool is_lost = voter.voter_directory_id == added.lost_directory;
    Offset end = is_lost ? added.lost_disk.durable_end() : Offset(0);
    if (voter.voter_directory_id == added.key.directory)
        end = std::max(end, added.disk.durable_end());
    note(property::voter_caught_up,
         voter_caught_up(added.id, leader.state().leading.epoch_start, end));
}

// This is called after a leader has appended new voters.
void World::check_voters(const Node& node) {
    ++fault_effects_[static_cast<std::size_t>(FaultEffect::voters_change)];
    const auto& history = node.state().voter_history;
    if (history.size() > 1) {
        note(property::config_overlap,
             one_uncommitted_config(node.id,
                                    history[history.size() - 2].offset,
                                    node.state().high_watermark));
        const raft::VoterSet& before = history[history.size() - 2].voters;
        const std::int16_t level_before = history[history.size() - 2].kraft_version;
        if (history.back().kraft_version > level_before)
            ++fault_effects_[static_cast<std::size_t>(FaultEffect::upgrade)];
        for (const raft::Voter& voter : node.state().voters().all()) {
            if (!before.contains(raft::key_of(voter))) check_added_voter(node, voter);
        }
    }
    std::array<ConfigHolder, nodes_max> holders;
    for (std::size_t i = 0; i < nodes_.size(); ++i)
        holders[i] = holder(nodes_[i]);
    note(property::config_overlap,
         config_overlap(std::span(holders.data(), nodes_.size()),
                        static_cast<std::size_t>(node.id.value() - 1)));
}

void World::check_step(Node& node, const raft::Mark& before, const raft::Effects& effects) {
    const raft::State& state = node.state();
    const bool has_new_view = state.epoch != before.epoch || state.leader != before.leader ||
                              state.role != before.role || state.voted != before.voted;
    if (has_new_view && !effects.has_role_changed && !effects.fatal)
        note(property::local_sanity,
             fmt::format(
                 "node {} has a new role, epoch, leader or vote, but has_role_changed is false",
                 node.id));
    if (effects.has_role_changed) {
        note(property::never_two_leaders_in_same_epoch,
             beliefs_.see_view(node.id, state.epoch, state.leader));
        const VisibleState now = visible_state(state);
        coverage_.add_move(node.visible, now);
        node.visible = now;
    }
    if (options_.is_checked) note(property::local_sanity, local_sanity(node.id, before, state));
    if (state.log_start != before.log_start) {
        const bool has_snapshot = std::ranges::any_of(node.snapshots, [&](const Snapshot& one) {
            return one.id.end == state.log_start;
        });
        note(property::snapshot_at_log_start,
             snapshot_at_log_start(node.id, state.log_start, has_snapshot));
    }
    digest_.add(static_cast<std::uint64_t>(node.id.value()) << 56 |
                static_cast<std::uint64_t>(state.role) << 48 |
                static_cast<std::uint64_t>(state.epoch.value()));
    digest_.add(node.disk.last_chain() ^ static_cast<std::uint64_t>(state.high_watermark.value()));
}

}  // namespace glasslog::sim::kraft
