// These rules hold in every state of a Partition, and across every step of it. The simulator and
// the tests check them after each step.

#include "core/replication/partition/isr.hpp"
#include "core/replication/partition/next_request.hpp"
#include "core/replication/partition/partition.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace glasslog::replication {

namespace {

using Broken = std::optional<std::string>;

Broken check_order(const State& state) {
    const bool is_ordered =
        state.log_start <= state.high_watermark && state.high_watermark <= state.local_end &&
        state.local_end <= state.written_end && state.written_end <= state.log_end;
    if (is_ordered) return std::nullopt;
    return fmt::format(
        "offsets are not in order: log start {}, high watermark {}, local end {}, written end {}, "
        "log end {}",
        state.log_start,
        state.high_watermark,
        state.local_end,
        state.written_end,
        state.log_end);
}

Broken check_uncommitted(const State& state) {
    Offset last = state.high_watermark;
    for (const Uncommitted& batch : state.uncommitted) {
        if (batch.end <= last)
            return "uncommitted batches are out of order, or below the high watermark";
        last = batch.end;
    }
    if (last > state.local_end) return "an uncommitted batch ends above the local end";
    last = state.local_end;
    for (const Unwritten& batch : state.unwritten) {
        if (batch.end <= last) return "unwritten batches are out of order, or below the local end";
        last = batch.end;
    }
    if (last != state.log_end) return "the last unwritten batch does not end at the log end";
    if (may_fetch(state) && !state.unwritten.empty())
        return "a follower would confirm batches that it has not stored";
    return std::nullopt;
}

Broken check_stable(const State& state) {
    if (state.last_stable_offset() >
        std::max(state.log_start, state.producers.first_open_transaction().value_or(state.log_end)))
        return "the last stable offset is above the start of an open transaction";
    if (!state.markers.empty() && state.markers.back().marker >= state.log_end)
        return "the last stable offset waits for a marker that is not in the log";
    return std::nullopt;
}

Broken check_parked(const State& state) {
    const bool is_sorted =
        std::is_sorted(state.produces.begin(),
                       state.produces.end(),
                       [](const auto& a, const auto& b) { return a.end < b.end; });
    if (!is_sorted) return "the waiting Produce requests are not sorted by offset";
    for (const ParkedProduce& produce : state.produces) {
        const Offset reached = produce.acks == -1 ? state.high_watermark : state.local_end;
        if (produce.end <= reached)
            return "a Produce request waits although its acks are satisfied";
        if (produce.end > state.log_end)
            return "a Produce request waits for an offset above the log end";
    }
    if (state.produces.size() > state.config.parked_max) return "too many waiting Produce requests";
    if (state.watchers.size() > state.config.parked_max) return "too many waiting Fetch requests";
    if (state.is_failed && !state.produces.empty())
        return "a Produce request waits for a failed log";
    return std::nullopt;
}

Broken check_leader(const State& state) {
    if (state.role != Role::leader) {
        const bool is_free = state.followers.empty() && !state.proposed && state.deletes.empty();
        return is_free ? std::nullopt : Broken("only a leader has followers");
    }
    if (state.is_truncating) return "a leader truncates its log";
    if (state.followers.size() + 1 != state.replicas.size())
        return "the followers are not the other replicas";
    if (state.epochs.latest() != state.leader_epoch) {
        return "the epoch cache does not end with the leader epoch";
    }
    return std::nullopt;
}

bool has_only_deleted_records(const Follower& follower, const State& state) {
    return follower.log_start != no_offset && follower.log_start < follower.log_end &&
           follower.log_end <= state.log_start;
}

// The controller may elect any member of the ISR, so each must have what is committed.
Broken check_isr_step(const Mark& before, const State& after) {
    const bool has_committed = after.high_watermark > before.high_watermark;
    const bool has_proposed = after.proposed && !before.is_proposing;
    for (const Follower& follower : after.followers) {
        if (is_member(after.isr, follower.node)) {
            if (has_committed && follower.log_end < after.high_watermark)
                return "the high watermark has passed a member of the ISR";
        } else if (has_proposed && is_member(after.proposed->isr, follower.node)) {
            if (follower.log_end < before.high_watermark)
                return "a follower joins the ISR without the committed records";
            if (has_only_deleted_records(follower, after))
                return "a follower joins the ISR with records that the leader could not compare";
        }
    }
    return std::nullopt;
}

}  // namespace

std::optional<std::string> check_invariants(const State& state) {
    for (const auto check :
         {check_order, check_uncommitted, check_stable, check_parked, check_leader}) {
        if (Broken broken = check(state)) return broken;
    }
    return std::nullopt;
}

Mark mark(const State& state) {
    return {.is_failed = state.is_failed,
            .leader_epoch = state.leader_epoch,
            .log_start = state.log_start,
            .high_watermark = state.high_watermark,
            .synced_end = state.synced_end,
            .log_end = state.log_end,
            .is_proposing = state.proposed.has_value()};
}

std::optional<std::string> check_step(const Mark& before, const State& after) {
    // A truncation moves offsets back, but only to the new log end.
    const Offset end = after.log_end;
    if (end < before.log_end && after.role == Role::leader) return "a leader has truncated its log";
    if (after.log_start < std::min(before.log_start, end)) return "the log start has decreased";
    if (after.high_watermark < std::min(before.high_watermark, end)) {
        return "the high watermark has decreased";
    }
    if (after.synced_end < std::min(before.synced_end, end)) return "the synced end has decreased";
    if (after.leader_epoch < before.leader_epoch) return "the leader epoch has decreased";
    const auto is_known = [](const Follower& one) { return one.log_end != no_offset; };
    const bool is_new = after.role == Role::leader && after.leader_epoch > before.leader_epoch;
    if (is_new && std::ranges::any_of(after.followers, is_known)) {
        return "a new leader uses what its followers confirmed in an earlier epoch";
    }
    if (before.is_failed && !after.is_failed) return "a failed log is in use again";
    return check_isr_step(before, after);
}

}  // namespace glasslog::replication
