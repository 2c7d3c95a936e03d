#include "core/metadata/controller/unclean_recovery.hpp"

#include "core/metadata/image/node_sets.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::metadata {

namespace {

using protocol::LogCondition;
using protocol::LogReport;

// A leader had all committed records when its epoch began, so a later epoch counts before the
// length. A log whose records are all deleted may know no epoch, but its end was committed.
bool is_longer_log(const LogReport& one, const LogReport& other) {
    if (one.epochs.empty() || other.epochs.empty()) return one.log_end > other.log_end;
    return std::pair(one.epochs.back().epoch, one.log_end) >
           std::pair(other.epochs.back().epoch, other.log_end);
}

// The offset from which `later` has records of a later epoch in place of those of `earlier`;
// no_offset if it only continues that log.
Offset fork_of(const LogReport& earlier, const LogReport& later) {
    if (earlier.epochs.empty()) return no_offset;
    for (const LogReport::Epoch& one : later.epochs) {
        if (one.epoch > earlier.epochs.back().epoch)
            return one.start < earlier.log_end ? one.start : no_offset;
    }
    return no_offset;
}

enum class Branch : std::uint8_t { live, dead, undecided };

// A leader commits the records of earlier epochs without appending any, so the latest epoch in a
// log can be that of a deposed leader. Suppose that A and B have r from epoch 3 at offset 10. C
// leads in epoch 4 without r, appends s there, and fails. B leads in epoch 5, and commits r. If C
// were elected for its epoch, r would be lost. That needs a leader after the branch's last epoch.
// So where logs fork, the epochs or the high watermarks show which branch was committed; failing
// that, the last leader and the number of witnesses on each side do.
//
// A majority of any replicas proves nothing. If A and B were merely down, and D has committed s
// with C and then lost it, the logs look the same.
Branch judge_branch(const LogReport& branch, const LogComparison& comparison) {
    if (branch.epochs.empty() || branch.epochs.back().epoch + 1 == branch.leader_epoch)
        return Branch::live;
    std::int64_t votes = 0;
    bool is_known_committed = false;
    bool is_rival_committed = false;
    bool has_leader_against = false;
    LeaderEpoch rival_epoch = no_leader_epoch;
    const auto may_vote = [&](const ReportedLog& one) {
        return comparison.witnesses.empty() || contains(comparison.witnesses, one.node);
    };
    for (const ReportedLog& one : comparison.logs) {
        const Offset fork = fork_of(one.log, branch);
        if (fork == no_offset || one.log.condition != LogCondition::complete) continue;
        is_known_committed |= branch.high_watermark > fork && one.log.high_watermark <= fork;
        is_rival_committed |= one.log.high_watermark > fork && branch.high_watermark <= fork;
        has_leader_against |= one.node == comparison.last_leader;
        rival_epoch = std::max(rival_epoch, one.log.epochs.back().epoch);
        if (may_vote(one)) --votes;
    }
    if (rival_epoch == no_leader_epoch || is_known_committed) return Branch::live;
    for (const ReportedLog& one : comparison.logs) {
        if (one.log.epochs.empty() || one.log.epochs.back().epoch <= rival_epoch) continue;
        if (one.node == comparison.last_leader) return Branch::live;
        if (may_vote(one)) ++votes;
    }
    if (votes > 0 || (votes == 0 && !has_leader_against)) return Branch::live;
    const bool is_proven =
        has_leader_against || is_rival_committed || !comparison.witnesses.empty();
    return is_proven ? Branch::dead : Branch::undecided;
}

// Among equal logs, one that can lead comes first, and then the last leader.
const ReportedLog* best_log(const LogComparison& comparison, bool must_be_acceptable) {
    const auto rank = [&](const ReportedLog& one) {
        return std::pair(one.is_acceptable, one.node == comparison.last_leader);
    };
    const ReportedLog* best = nullptr;
    // Logs without epochs come last, because only their ends can be compared.
    for (const bool has_epochs : {true, false}) {
        for (const ReportedLog& one : comparison.logs) {
            if (one.log.epochs.empty() == has_epochs || (must_be_acceptable && !one.is_acceptable))
                continue;
            if (one.log.condition != LogCondition::complete ||
                judge_branch(one.log, comparison) == Branch::dead)
                continue;
            if (best == nullptr || is_longer_log(one.log, best->log) ||
                (!is_longer_log(best->log, one.log) && rank(one) > rank(*best)))
                best = &one;
        }
    }
    return best;
}

// This is the default of KIP-966.
constexpr Duration unclean_recovery_timeout = Duration::seconds(300);

// At most one disk is bad, so one of two witnesses has every committed record. The last leader's
// word is never enough, because it may have lost its files. A new controller knows no witnesses,
// and in the end settles for all logs but one.
bool has_heard_enough(const LogComparison& comparison) {
    if (comparison.silent.empty()) return true;
    const bool has_two_witnesses = without(comparison.witnesses, comparison.silent).size() >= 2;
    const bool has_last_leader = std::ranges::any_of(comparison.logs, [&](const ReportedLog& one) {
        return one.node == comparison.last_leader && one.log.condition == LogCondition::complete;
    });
    const bool has_all_but_one = comparison.witnesses.empty() && has_last_leader &&
                                 comparison.silent.size() == 1 && comparison.logs.size() >= 2;
    return (has_two_witnesses && comparison.waited >= straggler_patience) ||
           (has_all_but_one && comparison.waited >= unclean_recovery_timeout);
}

// True while a damaged log may have had committed records that `best` lacks. A leader often has
// records that no other replica has copied yet. Nobody can repair those, and nobody has
// acknowledged them, so they must not keep the partition offline.
bool awaits_damaged_log(const LogComparison& comparison, const LogReport& best) {
    std::int64_t count = 0;
    for (const ReportedLog& one : comparison.logs) {
        const bool is_unreadable = one.log.condition == LogCondition::unreadable;
        if (one.log.condition == LogCondition::complete) continue;
        if (!is_unreadable && !is_longer_log(one.log, best)) continue;
        if (one.log.high_watermark > best.log_end) return true;
        if (is_unreadable && one.node == comparison.last_leader && comparison.min_isr < 2 &&
            comparison.waited < unclean_recovery_timeout)
            return true;
        ++count;
    }
    return count > 1 || (count == 1 && comparison.waited < repair_patience);
}

}  // namespace

bool can_compare_logs(const Image& image, const PartitionState& partition) {
    return partition.replicas.size() > 1 &&
           std::ranges::all_of(partition.replicas, [&](NodeId node) {
               const Broker* const broker = image.find_broker(node);
               return broker == nullptr || reports_logs(broker->incarnation_id);
           });
}

NodeId most_complete(const LogComparison& comparison) {
    const ReportedLog* const best = best_log(comparison, false);
    if (best == nullptr || !best->is_acceptable || !has_heard_enough(comparison)) return no_node;
    if (judge_branch(best->log, comparison) == Branch::undecided) return no_node;
    return awaits_damaged_log(comparison, best->log) ? no_node : best->node;
}

NodeId longest_available(const LogComparison& comparison) {
    const ReportedLog* const best = best_log(comparison, true);
    return best == nullptr ? no_node : best->node;
}

}  // namespace glasslog::metadata
