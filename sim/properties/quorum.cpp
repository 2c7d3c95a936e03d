#include "sim/properties/quorum.hpp"

#include <fmt/format.h>

#include <bit>
#include <utility>

namespace glasslog::sim {
namespace {

// The leader, if there is exactly one and no node has a higher epoch; otherwise nullptr.
const ReplicaView* sole_leader(std::span<const ReplicaView> replicas) {
    const ReplicaView* found = nullptr;
    for (const ReplicaView& replica : replicas) {
        if (!replica.leads) continue;
        if (found != nullptr) return nullptr;
        found = &replica;
    }
    for (const ReplicaView& replica : replicas) {
        if (found != nullptr && replica.epoch > found->epoch) return nullptr;
    }
    return found;
}

// True if there is a majority of `left` within `left_able`, and one of `right` within `right_able`,
// without a common node.
bool has_disjoint_majorities(const VoterMask& left,
                             std::uint32_t left_able,
                             const VoterMask& right,
                             std::uint32_t right_able) {
    const std::uint32_t l = left.members & left_able;
    const std::uint32_t r = right.members & right_able;
    const auto count = [](std::uint32_t set) { return static_cast<int>(std::popcount(set)); };
    const int l_missing = static_cast<int>(left.majority()) - count(l & ~r);
    const int r_missing = static_cast<int>(right.majority()) - count(r & ~l);
    return std::max(l_missing, 0) + std::max(r_missing, 0) <= count(l & r);
}

}  // namespace

std::optional<std::string> CommittedPrefix::commit(LeaderEpoch by,
                                                   std::span<const LoggedBatch> log,
                                                   Offset upto) {
    auto at = lower_bound_from_end(log, end(), &LoggedBatch::base);
    if (at != log.begin() && !entries_.empty()) {
        const LoggedBatch& before = *(at - 1);
        const bool is_last = before.end == end() && before.end <= upto;
        if (is_last && before.chain != entries_.back().batch.chain)
            return fmt::format("a different log was committed below {} in epoch {}",
                               end(),
                               entries_.back().committed_in);
    }
    for (; at != log.end() && at->end <= upto; ++at) {
        const std::uint64_t fold = entries_.empty() ? 0 : entries_.back().fold;
        if (at->base != end()) continue;
        if (!entries_.empty() && entries_.back().committed_in == by) run_ends_.pop_back();
        run_ends_.push_back(entries_.size());
        entries_.push_back({*at, by, fold_after(fold, *at)});
    }
    return std::nullopt;
}

const CommittedPrefix::Entry* CommittedPrefix::ending_at(Offset end) const {
    const auto found = lower_bound_from_end(entries_, end, end_of);
    return found != entries_.end() && found->batch.end == end ? &*found : nullptr;
}

const CommittedPrefix::Entry* CommittedPrefix::beginning_at(Offset base) const {
    const auto found = lower_bound_from_end(entries_, base, base_of);
    return found != entries_.end() && found->batch.base == base ? &*found : nullptr;
}

const CommittedPrefix::Entry* CommittedPrefix::last_before(LeaderEpoch epoch) const {
    for (auto at = run_ends_.rbegin(); at != run_ends_.rend(); ++at) {
        if (entries_[*at].committed_in < epoch) return &entries_[*at];
    }
    return nullptr;
}

std::optional<std::string> ElectionSafety::see_leader(NodeId node, LeaderEpoch epoch) {
    NodeId& leader = leaders_.at(epoch).id;
    if (leader == no_node) leader = node;
    if (leader == node) return std::nullopt;
    return fmt::format("nodes {} and {} both became leader of epoch {}", leader, node, epoch);
}

std::optional<std::string> NeverTwoLeadersInSameEpoch::see_view(NodeId node,
                                                                LeaderEpoch epoch,
                                                                NodeId leader) {
    if (leader == no_node) return std::nullopt;
    Belief& belief = beliefs_.at(epoch);
    if (belief.leader == no_node) belief = {leader, node};
    if (belief.leader == leader) return std::nullopt;
    return fmt::format("epoch {}: node {} names leader {}, but node {} named {}",
                       epoch,
                       node,
                       leader,
                       belief.by,
                       belief.leader);
}

std::optional<std::string> VoteOnce::see_durable(NodeId node, LeaderEpoch epoch, NodeId voted) {
    Ledger& ledger = of(node);
    if (epoch < ledger.durable)
        return fmt::format("the durable epoch of node {} decreased from {} to {}",
                           node,
                           ledger.durable,
                           epoch);
    ledger.durable = epoch;
    return voted == no_node ? std::nullopt : see_vote(node, epoch, voted);
}

std::optional<std::string> VoteOnce::see_vote(NodeId node, LeaderEpoch epoch, NodeId candidate) {
    Vote& vote = of(node).votes.at(epoch);
    if (vote.candidate == no_node) vote.candidate = candidate;
    if (vote.candidate == candidate) return std::nullopt;
    return fmt::format("in epoch {} node {} voted for {} and for {}",
                       epoch,
                       node,
                       vote.candidate,
                       candidate);
}

VoteOnce::Ledger& VoteOnce::of(NodeId node) {
    const auto index = static_cast<std::size_t>(node.value());
    if (index >= ledgers_.size()) ledgers_.resize(index + 1);
    return ledgers_[index];
}

std::optional<std::string> vote_durable(NodeId node,
                                        const VoteInEpoch& sent,
                                        const VoteInEpoch& durable) {
    if (durable.epoch > sent.epoch) return std::nullopt;  // it cannot vote in that epoch again
    if (durable.epoch == sent.epoch && durable.candidate == sent.candidate) return std::nullopt;
    return fmt::format("node {} sends its vote for {} in epoch {} before the vote is durable",
                       node,
                       sent.candidate,
                       sent.epoch);
}

std::optional<std::string> leader_append_only(NodeId node, bool leads, Offset to) {
    if (!leads) return std::nullopt;
    return fmt::format("leader {} truncated its own log to {}", node, to);
}

void LogMatching::see_written(const LoggedBatch& batch) {
    chains_.at_or(batch.epoch, batch.base, batch.chain) = batch.chain;
}

std::optional<std::string> LogMatching::see_copied(NodeId node, const LoggedBatch& batch) {
    if (chains_.at_or(batch.epoch, batch.base, batch.chain) == batch.chain) return std::nullopt;
    return fmt::format("node {} has the batch of epoch {} at {}, but different records before it",
                       node,
                       batch.epoch,
                       batch.base);
}

std::optional<std::string> EpochOffsetUnique::see_sent(NodeId node, const LoggedBatch& batch) {
    if (digests_.at_or(batch.epoch, batch.base, batch.digest) == batch.digest) return std::nullopt;
    return fmt::format(
        "node {} sends a batch of epoch {} at {} that differs from the batch sent before",
        node,
        batch.epoch,
        batch.base);
}

std::optional<std::string> leader_completeness(LeaderEpoch epoch,
                                               std::span<const LoggedBatch> log,
                                               Offset log_start,
                                               const CommittedPrefix& committed) {
    const auto* const last = committed.last_before(epoch);
    if (last == nullptr || last->batch.end <= log_start) return std::nullopt;
    const LoggedBatch* const own = batch_ending_at(log, last->batch.end);
    if (own != nullptr && own->chain == last->batch.chain) return std::nullopt;
    return fmt::format(
        "the leader of epoch {} lacks the batch below {}, which was committed in epoch {}",
        epoch,
        last->batch.end,
        last->committed_in);
}

std::optional<std::string> state_machine_safety(NodeId node,
                                                const LoggedBatch& applied,
                                                const CommittedPrefix& committed) {
    if (applied.base >= committed.end()) return std::nullopt;  // reported by only_committed_visible
    const auto* const entry = committed.beginning_at(applied.base);
    if (entry != nullptr && entry->batch.digest == applied.digest) return std::nullopt;
    return fmt::format(
        "node {} applies at {} a batch of epoch {}, but a different batch is committed",
        node,
        applied.base,
        applied.epoch);
}

std::optional<std::string> commit_monotonic(NodeId node, Offset before, Offset after) {
    if (after >= before) return std::nullopt;
    return fmt::format("the high watermark of node {} decreased from {} to {}",
                       node,
                       before,
                       after);
}

std::optional<std::string> commit_kept(LeaderEpoch epoch,
                                       Offset high_watermark,
                                       const CommittedPrefix& committed) {
    const auto* const last = committed.last_before(epoch);
    if (last == nullptr || last->batch.end <= high_watermark) return std::nullopt;
    return fmt::format(
        "the leader of epoch {} has committed up to {}, but epoch {} had committed up to {}",
        epoch,
        high_watermark,
        last->committed_in,
        last->batch.end);
}

std::optional<std::string> quorum_backed(NodeId leader,
                                         Offset high_watermark,
                                         const Backing& backing) {
    if (backing.durable_count >= backing.majority) return std::nullopt;
    return fmt::format(
        "leader {} commits up to {}, which is durable on {} voters; a majority is {}",
        leader,
        high_watermark,
        backing.durable_count,
        backing.majority);
}

std::optional<std::string> lone_voter_durable(NodeId leader, Offset sent_end, Offset durable_end) {
    if (sent_end <= durable_end) return std::nullopt;
    return fmt::format(
        "node {} is the only voter and sends records up to {}, but only {} is durable",
        leader,
        sent_end,
        durable_end);
}

std::optional<std::string> no_committed_truncation(NodeId node,
                                                   LeaderEpoch epoch,
                                                   const LoggedBatch& removed,
                                                   const CommittedPrefix& committed) {
    const auto* const entry = committed.beginning_at(removed.base);
    if (entry == nullptr || entry->batch.chain != removed.chain) return std::nullopt;
    if (entry->committed_in > epoch) return std::nullopt;
    return fmt::format("node {} truncates its log at {}, which was committed in epoch {}",
                       node,
                       removed.base,
                       entry->committed_in);
}

std::optional<std::string> ready_at_epoch_start(NodeId leader,
                                                Offset epoch_start,
                                                Offset high_watermark) {
    if (high_watermark > epoch_start) return std::nullopt;
    return fmt::format("leader {} is ready at high watermark {}, but its epoch begins at {}",
                       leader,
                       high_watermark,
                       epoch_start);
}

std::optional<std::string> linearizable_read(NodeId node,
                                             Offset committed_when_asked,
                                             Offset answered) {
    if (answered >= committed_when_asked) return std::nullopt;
    return fmt::format(
        "node {} returned a read at {}, but records up to {} were committed before it began",
        node,
        answered,
        committed_when_asked);
}

std::optional<std::string> only_committed_visible(NodeId node, Offset applied, Offset committed) {
    if (applied <= committed) return std::nullopt;
    return fmt::format("node {} applies records up to {}, but only {} is committed",
                       node,
                       applied,
                       committed);
}

std::optional<std::string> replica_determinism(NodeId node,
                                               Offset applied,
                                               std::uint64_t fold,
                                               const CommittedPrefix& committed) {
    const auto* const entry = committed.ending_at(applied);
    if (entry == nullptr || entry->fold == fold) return std::nullopt;
    return fmt::format("node {} has applied the log up to {}, but its state is different",
                       node,
                       applied);
}

std::optional<std::string> snapshot_prefix(NodeId node,
                                           const SnapshotFacts& snapshot,
                                           const CommittedPrefix& committed) {
    const auto* const entry = committed.ending_at(snapshot.end);
    const bool is_prefix =
        entry != nullptr && entry->batch.epoch == snapshot.epoch && entry->fold == snapshot.fold;
    if (is_prefix) return std::nullopt;
    return fmt::format("snapshot {} of epoch {} on node {} differs from the committed log below it",
                       snapshot.end,
                       snapshot.epoch,
                       node);
}

std::optional<std::string> keeps_matching_suffix(NodeId node,
                                                 Offset end,
                                                 std::span<const LoggedBatch> log,
                                                 const CommittedPrefix& committed) {
    const LoggedBatch* const own = batch_ending_at(log, end);
    const auto* const entry = committed.ending_at(end);
    if (own == nullptr || entry == nullptr || own == &log.back()) return std::nullopt;
    if (own->chain != entry->batch.chain) return std::nullopt;
    return fmt::format(
        "node {} installs a snapshot that ends at {} and loses valid records after it",
        node,
        end);
}

std::optional<std::string> snapshot_at_log_start(NodeId node, Offset log_start, bool has_snapshot) {
    if (log_start == Offset(0) || has_snapshot) return std::nullopt;
    return fmt::format("the log of node {} starts at {}, where no snapshot ends", node, log_start);
}

std::optional<std::string> config_overlap(std::span<const ConfigHolder> holders,
                                          std::size_t leader) {
    const ConfigHolder& own = holders[leader];
    std::uint32_t committing = 0;  // can still acknowledge records of this leader
    for (std::size_t i = 0; i < holders.size(); ++i) {
        if (holders[i].epoch <= own.epoch) committing |= 1U << i;
    }
    for (std::size_t i = 0; i < holders.size(); ++i) {
        const ConfigHolder& other = holders[i];
        if (i == leader || (other.voters.members & 1U << i) == 0) continue;
        std::uint32_t granting = 0;  // their logs are not more up to date
        for (std::size_t v = 0; v < holders.size(); ++v) {
            const ConfigHolder& voter = holders[v];
            const bool is_behind = voter.last_epoch != other.last_epoch
                                       ? voter.last_epoch < other.last_epoch
                                       : voter.log_end <= other.log_end;
            if (is_behind) granting |= 1U << v;
        }
        if (!has_disjoint_majorities(own.voters, committing, other.voters, granting)) continue;
        return fmt::format(
            "the new voters of leader {} in epoch {} and the voters of node {} have majorities "
            "that do not overlap",
            own.node,
            own.epoch,
            other.node);
    }
    return std::nullopt;
}

std::optional<std::string> one_uncommitted_config(NodeId leader,
                                                  Offset last_config,
                                                  Offset high_watermark) {
    if (last_config < high_watermark || last_config == no_offset) return std::nullopt;
    return fmt::format("leader {} changes the voters before the change at offset {} is committed",
                       leader,
                       last_config);
}

std::optional<std::string> voter_caught_up(NodeId added, Offset epoch_start, Offset durable_end) {
    if (durable_end > epoch_start) return std::nullopt;
    return fmt::format(
        "node {} becomes a voter with a durable log up to {}, but the leader's epoch begins at {}",
        added,
        durable_end,
        epoch_start);
}

std::optional<std::string> removed_leader_resigns(NodeId leader,
                                                  Offset last_config,
                                                  Offset high_watermark) {
    if (high_watermark <= last_config) return std::nullopt;
    return fmt::format(
        "node {} is still leader at high watermark {}, but its removal at {} is committed",
        leader,
        high_watermark,
        last_config);
}

std::optional<std::string> local_sanity(NodeId node,
                                        const raft::Mark& before,
                                        const raft::State& after) {
    std::optional<std::string> broken = raft::check_step(before, after);
    if (!broken) broken = raft::check_invariants(after);
    if (!broken) return std::nullopt;
    return fmt::format("node {}: {}", node, *broken);
}

std::optional<std::string> eventual_leader(std::span<const ReplicaView> replicas) {
    const ReplicaView* const leader = sole_leader(replicas);
    if (leader == nullptr) return "all faults have ended, but there is no leader";
    for (const ReplicaView& replica : replicas) {
        if (replica.leader == leader->node && replica.epoch == leader->epoch) continue;
        return fmt::format(
            "all faults have ended and node {} leads epoch {}, but node {} does not follow it",
            leader->node,
            leader->epoch,
            replica.node);
    }
    return std::nullopt;
}

std::optional<std::string> no_disruption(const Leadership& before, const Leadership& after) {
    if (before == after) return std::nullopt;
    return fmt::format("node {} led epoch {} with a majority, but was replaced by epoch {}",
                       before.leader,
                       before.epoch,
                       after.epoch);
}

std::optional<std::string> progress(std::span<const ReplicaView> replicas, Offset proposed) {
    for (const ReplicaView& replica : replicas) {
        if (replica.high_watermark >= proposed) continue;
        return fmt::format("all faults have ended, but node {} has high watermark {} instead of {}",
                           replica.node,
                           replica.high_watermark,
                           proposed);
    }
    return std::nullopt;
}

std::optional<std::string> lonely_leader_resigns(NodeId leader, bool still_leads) {
    if (!still_leads) return std::nullopt;
    return fmt::format("node {} is disconnected from all voters, but has not resigned", leader);
}

std::optional<std::string> reconfig_not_stuck(std::span<const ReplicaView> replicas) {
    const ReplicaView* const leader = sole_leader(replicas);
    if (leader == nullptr) return std::nullopt;  // reported by eventual_leader
    if (leader->has_change)
        return fmt::format("the voter change of leader {} is not complete", leader->node);
    for (const ReplicaView& replica : replicas) {
        const bool is_settled = replica.last_config == leader->last_config &&
                                replica.last_config < replica.high_watermark;
        if (is_settled || replica.last_config == no_offset) continue;
        return fmt::format("node {} has the voters at offset {}, but leader {} has those at {}",
                           replica.node,
                           replica.last_config,
                           leader->node,
                           leader->last_config);
    }
    return std::nullopt;
}

}  // namespace glasslog::sim
