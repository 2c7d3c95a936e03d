#include "sim/checkers/servers/duties.hpp"

#include "core/coordinator/group/machine/group.hpp"
#include "core/metadata/image/directories.hpp"
#include "core/metadata/image/features.hpp"
#include "core/metadata/image/image.hpp"
#include "core/raft/machine/state.hpp"
#include "core/replication/partition/isr.hpp"
#include "sim/checkers/servers/metadata_history.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace glasslog::sim::servers {
namespace {

// ----------------------------------------------------------------------- the leader of a partition

// Whether a follower outside the ISR holds the high watermark back depends on the time, so each
// that might counts here.
Complaint judge_commit_duty(const replication::State& leader) {
    Offset end = leader.local_end;
    for (const replication::Follower& one : leader.followers) {
        const bool may_count =
            one.is_eligible || one.is_offline || replication::is_member(leader.isr, one.node) ||
            (leader.proposed && replication::is_member(leader.proposed->isr, one.node));
        if (may_count) end = std::min(end, one.log_end);
    }
    if (leader.high_watermark >= end || !replication::has_enough_replicas(leader))
        return std::nullopt;
    return fmt::format("the high watermark stays at {}, although all replicas have reached {}",
                       leader.high_watermark,
                       end);
}

Complaint judge_isr_duty(const replication::State& leader, const replication::Follower& one) {
    if (leader.proposed) return std::nullopt;
    if (replication::is_member(leader.isr, one.node)) {
        if (one.log_end >= leader.local_end || leader.isr_timer != Instant::never())
            return std::nullopt;
        return fmt::format("broker {} lags, but no timer will remove it from the ISR", one.node);
    }
    if (!one.is_eligible || one.log_end < leader.log_end || one.log_end <= leader.log_start)
        return std::nullopt;
    return fmt::format("broker {} has all records, but is not proposed for the ISR", one.node);
}

// The timeout of a Produce begins when its batch is written.
bool has_request_without_timer(const replication::State& leader) {
    const auto is_untimed = [&](const replication::ParkedProduce& one) {
        const bool has_deadline =
            one.deadline != Instant::never() || one.timeout == Duration::max();
        return one.end <= leader.local_end &&
               (!has_deadline || one.deadline < leader.timeout_timer);
    };
    return std::ranges::any_of(leader.produces, is_untimed) ||
           std::ranges::any_of(leader.deletes, [&](const replication::ParkedDelete& one) {
               return one.deadline < leader.timeout_timer;
           });
}

// ---------------------------------------------------------------------------------- the controller

// Returns a replica that the decision has passed over, although it has all committed records. A
// broker whose last directory has failed loses its partitions while it still seems active.
NodeId overlooked_candidate(const metadata::Image& before,
                            const metadata::Image& after,
                            NodeId former_leader,
                            const metadata::PartitionState& state) {
    if (state.isr.empty() && metadata::finalized_level(after, metadata::elr_version) == 0)
        return no_node;
    for (const NodeId node : state.isr.empty() ? state.eligible_leader_replicas : state.isr) {
        const bool had_chance = former_leader != no_node || !metadata::is_active(before, node);
        if (had_chance && node != former_leader && metadata::is_active(after, node) &&
            !metadata::is_replica_offline(after, state, node))
            return node;
    }
    return no_node;
}

// ------------------------------------------------------------------------------------------ groups

Complaint judge_classic_duties(const coordinator::Group& group) {
    using coordinator::TimerKind;
    const coordinator::ClassicGroup& classic = group.classic;
    if (classic.state == coordinator::ClassicState::preparing_rebalance && !classic.initial_delay &&
        classic.joining.size() == classic.members.size() && classic.pending.empty())
        return "stays in its join phase, although all members have joined";
    if (!classic.unsynced.empty() && !group.timers.contains({TimerKind::sync}))
        return "waits for a SyncGroup without a timer";
    for (const std::string& id : classic.pending) {
        if (!group.timers.contains({TimerKind::session, id}))
            return fmt::format("waits for the pending member {} without a timer", id);
    }
    for (const auto& [id, member] : classic.members) {
        if (member.is_new && !classic.joining.contains(id))
            return fmt::format("gives {} the long session of a new member after its join", id);
    }
    return std::nullopt;
}

// A classic member of a consumer group also has this timer while it must join or sync.
Complaint judge_revocation_timers(const coordinator::Group& group) {
    const auto has_timer = [&](const std::string& id) {
        return group.timers.contains({coordinator::TimerKind::rebalance, id});
    };
    const auto complaint = [](const std::string& id) {
        return fmt::format("will expel {}, which has nothing to revoke", id);
    };
    for (const auto& [id, member] : group.stored.members) {
        const bool revokes =
            group.stored.assignment_of(id).state == coordinator::MemberState::unrevoked_partitions;
        if (!revokes && !member.classic_member_metadata && has_timer(id)) return complaint(id);
    }
    for (const auto& [id, current] : group.stored.streams.assignments) {
        if (current.state != coordinator::streams_member_revoking && has_timer(id))
            return complaint(id);
    }
    return std::nullopt;
}

}  // namespace

Complaint judge_duties(const replication::State& leader) {
    if (Complaint complaint = judge_commit_duty(leader)) return complaint;
    for (const replication::Follower& follower : leader.followers) {
        if (Complaint complaint = judge_isr_duty(leader, follower)) return complaint;
    }
    if (!has_request_without_timer(leader)) return std::nullopt;
    return "a request waits, but no timer runs for its timeout";
}

Complaint judge_duties(const raft::State& leader) {
    if (!leader.is_voter() && leader.voter_history.back().offset < leader.high_watermark)
        return "it still leads the quorum, although its removal is committed";
    const raft::Leading& leading = leader.leading;
    Instant due = leading.quorum_deadline;
    for (const raft::ParkedFetch& fetch : leading.fetches)
        due = std::min(due, fetch.deadline);
    if (leading.change) due = std::min(due, leading.change->deadline);
    if (leader.next_wake_up <= due) return std::nullopt;
    return "the leader of the quorum will sleep through a deadline";
}

// Older metadata does not show a failed directory.
Complaint judge_duties(const metadata::Image& before, const metadata::Image& after) {
    if (!metadata::has_directory_ids(after)) return std::nullopt;
    Complaint complaint;
    after.topics.for_each([&](const std::string& name, const metadata::TopicPtr& topic) {
        for (std::int32_t at = 0; at < std::ssize(topic->partitions); ++at) {
            const metadata::PartitionState& state = *topic->find(PartitionIndex(at));
            if (state.leader != no_node) continue;
            const auto* const former = before.find_partition(topic->id, PartitionIndex(at));
            if (former == nullptr) continue;
            const NodeId node = overlooked_candidate(before, after, former->leader, state);
            if (node == no_node) continue;
            complaint =
                fmt::format("{}-{} has no leader, but broker {} could lead", name, at, node);
        }
    });
    return complaint;
}

Complaint judge_duties(const coordinator::Group& group) {
    if (!group.timers.contains({coordinator::TimerKind::retention}))
        return "has no timer for the retention of its offsets";
    if (group.type() == coordinator::GroupType::classic) return judge_classic_duties(group);
    return judge_revocation_timers(group);
}

}  // namespace glasslog::sim::servers
