#include "sim/checkers/promises/voter_memory.hpp"

#include "core/metadata/image/node_sets.hpp"

#include <algorithm>

namespace glasslog::sim {
namespace {

std::vector<NodeId> ids_of(const raft::VoterSet& voters) {
    std::vector<NodeId> ids;
    for (const raft::Voter& voter : voters.all())
        ids.push_back(voter.voter_id);
    return ids;
}

}  // namespace

void VoterMemory::see(NodeId node, const trace::AnyKind& kind) {
    kind.match(
        [&](const trace::kinds::QuorumVotersChanged& e) {
            if (e.offset < voters_offset_ || e.voters.empty()) return;
            voters_offset_ = e.offset;
            set_voters(e.voters.items());
        },
        [&](const trace::kinds::QuorumCommitted& e) {
            if (e.to > forgotten_end(node)) forgetful_.erase(node);
        });
}

void VoterMemory::see_append(Offset end) {
    log_end_ = std::max(log_end_, end);
}

void VoterMemory::name_directory(const raft::ReplicaKey& voter) {
    if (!voter.directory.is_zero()) voting_directories_[voter.id] = voter.directory;
}

void VoterMemory::see_leader(LeaderEpoch epoch, const raft::VoterSet& voters) {
    if (epoch < epoch_) return;
    epoch_ = epoch;
    voting_directories_.clear();
    for (const raft::Voter& voter : voters.all())
        name_directory(raft::key_of(voter));
    set_voters(ids_of(voters));
}

void VoterMemory::see_own_set(NodeId node, Offset offset, const raft::VoterSet& voters) {
    const bool has_gone_back = own_sets_.contains(node) && offset < own_sets_.at(node).offset;
    own_sets_.insert_or_assign(node, OwnSet{offset, voters});
    const OwnSet* newest = nullptr;
    for (const auto& [owner, own] : own_sets_) {
        if (ids_of(own.voters) == voters_) return;
        if (newest == nullptr || own.offset > newest->offset) newest = &own;
    }
    if (has_gone_back && !newest->voters.all().empty()) see_leader(epoch_, newest->voters);
}

void VoterMemory::set_voters(std::vector<NodeId> voters) {
    voters_ = std::move(voters);
    std::erase_if(distrusted_, [&](NodeId one) { return !metadata::contains(voters_, one); });
}

void VoterMemory::see_directory(NodeId node, const Uuid& directory) {
    directories_[node] = directory;
}

void VoterMemory::see_wipe(NodeId node) {
    see_rollback(node);
    if (!voting_directories_.empty()) forgetful_.erase(node);
}

void VoterMemory::see_rollback(NodeId node) {
    forgotten_ends_[node] = log_end_;
    forgetful_.insert(node);
    distrusted_.erase(node);
}

void VoterMemory::distrust(NodeId node) {
    forgotten_ends_[node] = Offset(INT64_MAX);
    forgetful_.insert(node);
    if (metadata::contains(voters_, node)) distrusted_.insert(node);
}

// A repair can remove records that the voter has confirmed, and fetch them again.
void VoterMemory::set_damaged(NodeId node, bool is_damaged) {
    const bool was_damaged = damaged_.erase(node) > 0;
    if (is_damaged) damaged_.insert(node);
    if (is_damaged || was_damaged) forgotten_ends_[node] = std::max(forgotten_end(node), log_end_);
}

void VoterMemory::set_awaiting_repair(NodeId node, bool is_awaiting) {
    awaiting_repair_.erase(node);
    if (is_awaiting) awaiting_repair_.insert(node);
}

void VoterMemory::set_rotten(NodeId node, bool is_rotten) {
    rotten_.erase(node);
    if (is_rotten) rotten_.insert(node);
}

bool VoterMemory::is_blocked_by_damage() const {
    const auto is_damaged = [this](NodeId node) {
        return damaged_.contains(node) || awaiting_repair_.contains(node) || rotten_.contains(node);
    };
    std::set<NodeId> able;
    for (const NodeId node : voters_) {
        if (!is_absent(node) && !is_damaged(node)) able.insert(node);
    }
    return std::ranges::any_of(voters_, is_damaged) && !is_majority(able);
}

bool VoterMemory::is_absent(NodeId voter) const {
    if (distrusted_.contains(voter)) return true;
    const auto voting = voting_directories_.find(voter);
    const auto present = directories_.find(voter);
    return voting != voting_directories_.end() && present != directories_.end() &&
           voting->second != present->second;
}

Offset VoterMemory::forgotten_end(NodeId node) const {
    const auto found = forgotten_ends_.find(node);
    return found == forgotten_ends_.end() ? Offset(0) : found->second;
}

bool VoterMemory::is_majority(const std::set<NodeId>& nodes) const {
    const auto count =
        std::ranges::count_if(voters_, [&](NodeId id) { return nodes.contains(id); });
    return count > std::ssize(voters_) / 2;
}

bool VoterMemory::has_forgetful_voter() const {
    return std::ranges::any_of(voters_, [this](NodeId node) { return forgetful_.contains(node); });
}

bool VoterMemory::has_lost_majority() const {
    const auto unsound_count = std::ranges::count_if(voters_, [this](NodeId node) {
        return is_absent(node) || forgetful_.contains(node);
    });
    const auto absent_count =
        std::ranges::count_if(voters_, [this](NodeId node) { return is_absent(node); });
    const auto majority = std::ssize(voters_) / 2 + 1;
    const bool is_blocked = std::ssize(voters_) - absent_count < majority;
    return unsound_count >= majority || (is_blocked && !voters_.empty());
}

}  // namespace glasslog::sim
