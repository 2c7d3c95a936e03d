// The invariants of one node: of its state, and of every step. The properties that involve several
// nodes are in sim/properties.

#include "core/raft/machine/raft.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace glasslog::raft {

namespace {

using Broken = std::optional<std::string>;

Broken check_log(const State& state) {
    if (state.log_start > state.log_end) return "log start above log end";
    if (state.synced_end > state.log_end) return "synced end above log end";
    if (state.high_watermark > state.log_end) return "high watermark above log end";
    const auto entries = state.epochs.entries();
    if (!entries.empty() && entries.back().epoch > state.epoch) {
        return fmt::format("the log contains epoch {}, above the node's epoch {}",
                           entries.back().epoch,
                           state.epoch);
    }
    if (state.snapshot && state.high_watermark < state.snapshot->end) {
        return "snapshot above the high watermark";
    }
    return std::nullopt;
}

Broken check_role(const State& state) {
    const bool names_itself = state.leader == state.self.id;
    if ((state.role == Role::leader) != names_itself) {
        return "a node must name itself as leader exactly while it is leader";
    }
    const bool stands = state.role == Role::prospective || state.role == Role::candidate ||
                        state.role == Role::leader;
    if (stands && (state.loss || state.is_unreadable))
        return "a node whose log is damaged stands for election or leads";
    const bool is_untouched = state.role == Role::unattached && state.saved == QuorumState() &&
                              state.log_end == Offset(0);
    if (state.inquiry && !is_untouched) return "a node takes part before its inquiry has ended";
    switch (state.role) {
        case Role::leader:
            if (state.voted != state.self) return "a leader has not voted for itself";
            return std::nullopt;
        case Role::candidate:
            if (state.voted != state.self) return "a candidate has not voted for itself";
            return std::nullopt;
        case Role::follower:
            if (state.leader == no_node) return "a follower has no leader";
            return std::nullopt;
        case Role::unattached:
            if (state.leader != no_node) return "an unattached node has a leader";
            return std::nullopt;
        case Role::prospective:
        case Role::resigned:
            return std::nullopt;
    }
    return std::nullopt;
}

// Every undamaged voter except the leader has a timeout, so it cannot wait forever.
Broken check_timers(const State& state) {
    if (state.is_failed || state.role == Role::leader || !state.may_stand()) return std::nullopt;
    if (state.role_deadline == Instant::never()) return "a voter that is not leader has no timeout";
    return std::nullopt;
}

Broken check_voters(const State& state) {
    if (state.voter_history.empty()) return "no voter set";
    const bool is_sorted =
        std::is_sorted(state.voter_history.begin(),
                       state.voter_history.end(),
                       [](const VotersAt& a, const VotersAt& b) { return a.offset < b.offset; });
    if (!is_sorted) return "voter sets are not in log order";
    if (state.voter_history.back().offset >= state.log_end) return "voter set beyond the log end";
    return std::nullopt;
}

// The saved vote of a static quorum has no directory. A repeated request of the candidate adds it.
bool keeps_vote(const Mark& before, const State& after) {
    return after.voted.id == before.voted.id &&
           (before.voted.directory.is_zero() || after.voted.directory == before.voted.directory);
}

}  // namespace

Mark mark(const State& state) {
    return {state.role,
            state.epoch,
            state.leader,
            state.voted,
            state.log_start,
            state.log_end,
            state.high_watermark};
}

std::optional<std::string> check_invariants(const State& state) {
    if (state.is_failed) return std::nullopt;
    for (const auto check : {check_log, check_role, check_timers, check_voters}) {
        if (Broken broken = check(state)) return broken;
    }
    return std::nullopt;
}

std::optional<std::string> check_step(const Mark& before, const State& after) {
    if (after.epoch < before.epoch && after.can_vote) return "the epoch has decreased";
    if (after.high_watermark < before.high_watermark) return "the high watermark has decreased";
    if (after.log_start < before.log_start) return "the log start has decreased";
    const bool is_same_epoch = after.epoch == before.epoch;
    if (is_same_epoch && before.voted.id != no_node && !keeps_vote(before, after)) {
        return "a second vote in one epoch";
    }
    if (is_same_epoch && before.role == Role::leader && after.role == Role::leader &&
        after.log_end < before.log_end) {
        return "a leader has truncated its log";
    }
    const bool left_lead =
        before.role == Role::leader && after.role != Role::leader && after.role != Role::resigned;
    if (is_same_epoch && left_lead) return "a leader has left its epoch without resigning";
    if (is_same_epoch && before.leader != no_node && after.leader != no_node &&
        before.leader != after.leader) {
        return "a second leader in one epoch";
    }
    return std::nullopt;
}

}  // namespace glasslog::raft
