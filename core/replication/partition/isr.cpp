#include "core/replication/partition/isr.hpp"

#include <algorithm>

namespace glasslog::replication {

bool is_member(const std::vector<NodeId>& nodes, NodeId node) {
    return std::find(nodes.begin(), nodes.end(), node) != nodes.end();
}

bool is_isr_valid(const std::vector<NodeId>& isr, const std::vector<NodeId>& replicas) {
    return std::all_of(isr.begin(), isr.end(), [&](NodeId node) {
        return is_member(replicas, node);
    });
}

// As in Kafka, the setting is capped, or a partition with fewer replicas could never commit.
std::int64_t effective_min_isr(const State& state) {
    return std::min(state.config.min_insync_replicas,
                    static_cast<std::int64_t>(state.replicas.size()));
}

// A proposed member does not count. Until the controller has accepted it, the controller may still
// elect an eligible leader replica, which does not receive new records. Suppose that A is alone,
// proposes C, and commits with it, but the controller refuses C. If A fails, the controller elects
// B, which lacks those records. The property `min-isr-respected` checks it.
bool has_enough_replicas(const State& state) {
    return static_cast<std::int64_t>(state.isr.size()) >= effective_min_isr(state);
}

// This decides only how long the leader waits for a follower. Safety does not depend on the clock.
bool is_caught_up(const Follower& follower, const State& state, Instant now) {
    if (follower.log_end >= state.local_end) return true;
    return follower.caught_up_at && now - *follower.caught_up_at <= state.config.replica_lag_max;
}

bool has_committed_records(const Follower& follower, const State& state, JoinRule rule) {
    // The leader cannot compare records that it has deleted. A follower whose log ends at the
    // leader's log start may have other records there, from a deposed leader, and would serve them
    // if it were elected. So it must delete them first. `check_step` asserts it.
    const bool has_only_deleted = follower.log_end == state.log_start &&
                                  follower.log_start != no_offset &&
                                  follower.log_start < state.log_start;
    if (has_only_deleted) return false;

    // The high watermark is not enough, because that of a new leader can be stale. Suppose that A
    // commits offsets 0 to 9 and crashes. B takes over with all ten records, but a high watermark
    // of 7. If C joined the ISR with seven records and were elected next, 7 to 9 would be lost. All
    // that earlier leaders committed lies below the start of this epoch, so C must reach that
    // offset (KAFKA-7128). The planted mistake JoinRule::high_watermark omits this. The high
    // watermark covers what this leader has committed itself. `propose` asserts the start of the
    // epoch, and `check_step` the high watermark.
    const bool checks_epoch = rule == JoinRule::high_watermark_and_epoch_start;
    return follower.log_end >= state.high_watermark &&
           (!checks_epoch || follower.log_end >= state.epoch_start);
}

Offset replicated_end(const State& state, const Rules& rules, Instant now) {
    const bool counts_proposed = rules.commit == CommitRule::maximal_isr;
    Offset end = state.local_end;
    for (const Follower& follower : state.followers) {
        // Until the controller answers, either ISR may be the valid one, so both count. Suppose
        // that A proposes to add C, and the controller accepts, but its answer is delayed. If A
        // committed offset 10 without C and crashed, the controller could elect C, which lacks it.
        // The planted mistake CommitRule::isr_before does not wait for C. The property
        // `leader-candidate-complete` checks it.
        const bool is_proposed =
            counts_proposed && state.proposed && is_member(state.proposed->isr, follower.node);
        // A follower that is about to join counts, too. Otherwise, under load, the high watermark
        // could always stay ahead of it. A follower whose disk has failed will not join, so only
        // the planted mistake OfflineRule::waited_for waits for it.
        const bool is_candidate =
            follower.is_offline ? rules.offline == OfflineRule::waited_for : follower.is_eligible;
        const bool is_joining =
            counts_proposed && is_candidate && is_caught_up(follower, state, now);
        if (is_member(state.isr, follower.node) || is_proposed || is_joining) {
            end = std::min(end, follower.log_end);
        }
    }
    return end;
}

Offset lowest_fetching_end(const State& state, Instant now) {
    // Under a throttle, the Fetches of a follower can be minutes apart.
    constexpr Duration copy_pause_max = Duration::seconds(3'600);
    Offset lowest(INT64_MAX);
    for (const Follower& follower : state.followers) {
        const Duration pause_max =
            follower.copies_since ? copy_pause_max : state.config.replica_lag_max;
        const bool is_fetching = follower.is_eligible && follower.log_end != no_offset &&
                                 now - follower.fetched_at <= pause_max;
        if (is_fetching) lowest = std::min(lowest, follower.log_end);
    }
    return lowest;
}

NodeId nearest_replica(const State& state, const std::vector<NodeId>& near, Offset offset) {
    if (state.role != Role::leader || is_member(near, state.leader)) return no_node;
    const Follower* best = nullptr;
    for (const Follower& follower : state.followers) {
        const bool has_it = follower.log_start <= offset && offset <= follower.log_end;
        const bool is_usable =
            has_it && is_member(near, follower.node) && is_member(state.isr, follower.node);
        if (is_usable && (best == nullptr || follower.log_end > best->log_end)) best = &follower;
    }
    return best == nullptr ? no_node : best->node;
}

}  // namespace glasslog::replication
