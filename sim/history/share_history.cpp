#include "sim/history/share_history.hpp"

#include "core/base/internal_topics.hpp"
#include "sim/specification/groups.hpp"
#include "sim/specification/transactions.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <vector>

namespace glasslog::sim {
namespace {

using coordinator::share::all_offsets;
using coordinator::share::OffsetRange;

template <typename Pieces, typename Counts>
std::int64_t offset_count(const Pieces& pieces, Counts counts) {
    std::int64_t sum = 0;
    for (const auto& [range, value] : pieces) {
        if (counts(value)) sum += range.count();
    }
    return sum;
}

// Returns the parts of `range` for which `ranges` has no value.
template <typename Ranges>
std::vector<OffsetRange> parts_outside(const Ranges& ranges, OffsetRange range) {
    std::vector<OffsetRange> parts;
    for (const auto& piece : ranges.within(range)) {
        if (range.first < piece.range.first) parts.push_back({range.first, piece.range.first - 1});
        range.first = piece.range.last + 1;
    }
    if (range.first <= range.last) parts.push_back(range);
    return parts;
}

// After a deletion of the offsets, the next leader chooses a start of its own.
bool can_explain(const OffsetChange& change, const trace::kinds::ShareLoaded& loaded) {
    if (change.is_refused || change.group != loaded.group) return false;
    if (!change.topic.empty() && change.topic != loaded.topic) return false;
    const auto start = change.offsets.find(loaded.partition);
    return change.offsets.empty() ||
           (start != change.offsets.end() && start->second == loaded.start);
}

constexpr auto any_value = [](const auto& /*value*/) { return true; };

}  // namespace

void ShareHistory::watch(BrokerFacts& brokers, Reporter report) {
    brokers_ = &brokers;
    report_ = std::move(report);
}

void ShareHistory::add_queue(const std::string& group, const TopicPartition& partition) {
    queue_of(group, partition);
}

ShareHistory::Queue& ShareHistory::queue_of(const std::string& group,
                                            const TopicPartition& partition) {
    Queue& queue = groups_[group].queues[partition.text()];
    const std::int32_t incarnation = history_.promises().of_topic(partition.topic).incarnation;
    if (queue.name != partition || queue.incarnation != incarnation)
        queue = {partition, incarnation, incarnation > 0};
    return queue;
}

bool ShareHistory::see(NodeId node, const trace::AnyKind& kind) {
    if (groups_.empty()) return false;
    return kind.match([&](const trace::kinds::ShareLoaded& loaded) { see_loaded(node, loaded); },
                      [&](const trace::kinds::ShareChanged& change) { see_change(node, change); },
                      [&](const trace::kinds::WorkReported& work) { see_work(work); });
}

// A load does not show whether it has read the state from before a change or from after it. But the
// coordinator fences the writes of a leader with the former state, so a stored acknowledgement
// does.
void ShareHistory::follow_operators(Queue& queue, const trace::kinds::ShareLoaded& loaded) const {
    const std::vector<OffsetChange>& changes = history_.operations().offset_changes();
    bool begins_again = false;
    std::vector<std::size_t> causes;
    for (std::size_t i = 0; i < changes.size(); ++i) {
        const auto absorbed = queue.past.absorbed.find(i);
        const bool is_over =
            absorbed != queue.past.absorbed.end() && absorbed->second <= loaded.leader_epoch;
        if (is_over || !can_explain(changes[i], loaded)) continue;
        begins_again = true;
        if (changes[i].is_confirmed) causes.push_back(i);
    }
    if (begins_again)
        queue = {queue.name, queue.incarnation, true, std::move(queue.past), std::move(causes)};
}

void ShareHistory::see_loaded(NodeId node, const trace::kinds::ShareLoaded& loaded) {
    Queue& queue = queue_of(loaded.group, {loaded.topic, loaded.partition});
    if (queue.incarnation > 0 && brokers_->has_former_topic(node, loaded.topic)) return;
    follow_operators(queue, loaded);
    ++queue.load_count;
    if (queue.first == no_offset) queue.first = loaded.start;
    if (queue.latest == no_node || queue.leaders.at(queue.latest).epoch <= loaded.leader_epoch)
        queue.latest = node;
    const QueueRules rules = brokers_->queue_rules(node, loaded.group);
    groups_.at(loaded.group).has_read_committed |= !rules.is_read_uncommitted;
    queue.leaders[node] = {loaded.leader_epoch, loaded.start, rules.is_read_committed};
    queue.start = std::max(queue.start, loaded.start);
    check_passed(queue);
}

// A leader that has not loaded the queue since it began again works on its former state.
void ShareHistory::see_change(NodeId node, const trace::kinds::ShareChanged& change) {
    using trace::ShareState;
    Queue& queue = queue_of(change.group, {change.topic, change.partition});
    const auto found = queue.leaders.find(node);
    if (found == queue.leaders.end()) return;
    Leader& leader = found->second;
    Group& group = groups_.at(change.group);
    const QueueRules rules = brokers_->queue_rules(node, change.group);
    leader.is_read_committed &= rules.is_read_committed;
    group.has_read_committed |= !rules.is_read_uncommitted;
    std::int64_t& limit = group.delivery_count_max;
    if (change.state == ShareState::available || change.deliveries > limit)
        limit = std::max(limit, brokers_->group_limits(node, change.group).delivery_count_max);

    const OffsetRange range{change.first, change.last};
    check_holder(queue, leader, change);
    const bool is_acquired = change.state == ShareState::acquired;
    if (is_acquired && leader.locks.within(range).empty()) see_delivery(queue, leader, change);
    if (change.state == ShareState::acknowledged) see_acceptance(queue, change);
    if (change.state.is_one_of(ShareState::archiving, ShareState::archived))
        see_drop(queue, leader, change, rules);

    leader.start = change.start;
    queue.start = std::max(queue.start, change.start);
    is_acquired ? leader.locks.set(range, change.member) : leader.locks.erase(range);
    leader.deliveries.set(range, change.deliveries);
    leader.deliveries.erase_below(change.start);
}

void ShareHistory::check_holder(const Queue& queue,
                                const Leader& leader,
                                const trace::kinds::ShareChanged& change) const {
    if (change.member.empty()) return;
    for (const auto& [part, holder] : leader.locks.within({change.first, change.last})) {
        report_.compared(property::one_lock_holder, part.count());
        if (change.member == holder) continue;
        note(property::one_lock_holder,
             queue,
             part.first,
             fmt::format("is locked for one member, and {} by another", change.state));
    }
}

void ShareHistory::see_acceptance(Queue& queue, const trace::kinds::ShareChanged& change) const {
    const OffsetRange range{change.first, change.last};
    queue.finished.set(range, true);
    report_.compared(property::no_record_passed, range.count());
    for (const OffsetRange& part : parts_outside(queue.past.processed, range))
        note(property::no_record_passed, queue, part.first, "is accepted, but was not processed");
}

// A leader that loads the state reports earlier drops again. Whether a skipped record is aborted is
// decided at the end, because a leader can know of a marker that is not committed yet.
void ShareHistory::see_drop(Queue& queue,
                            Leader& leader,
                            const trace::kinds::ShareChanged& change,
                            const QueueRules& rules) const {
    const OffsetRange range{change.first, change.last};
    const bool is_spent = change.deliveries >= rules.delivery_count_min;
    const bool has_cause = is_spent || !change.member.empty();
    if (has_cause && !is_spent) queue.refused.set(range, change.deliveries);
    const Promises& promises = history_.promises();
    for (const OffsetRange& part : parts_outside(queue.past.dropped, range)) {
        report_.compared(property::no_record_passed, part.count());
        for (Offset at = part.first; !has_cause && at <= part.last; ++at) {
            if (promises.first_due(queue.name, at, at + 1, false))
                queue.past.skipped.set({at, at}, groups_.at(change.group).has_read_committed);
        }
    }
    queue.past.dropped.set(range, true);
    if (change.state == trace::ShareState::archiving) return leader.archiving.set(range, true);
    queue.finished.set(range, false);
    if (!rules.writes_letters) return;
    for (const auto& piece : leader.archiving.within(range))
        queue.given_up.set(piece.range, rules.accepts_any_timestamp);
}

// Locks are not stored, so a new leader may lack every delivery that no release has followed.
void ShareHistory::check_count(const Queue& queue,
                               const Leader& leader,
                               const trace::kinds::ShareChanged& change) const {
    const OffsetRange range{change.first, change.last};
    const auto complain = [&](Offset record, std::string_view why) {
        const auto what = fmt::format("has the delivery count {}, but {}", change.deliveries, why);
        note(property::delivery_limit, queue, record, what);
    };
    report_.compared(property::delivery_limit, range.count());
    const std::int64_t limit = groups_.at(change.group).delivery_count_max;
    if (change.deliveries > limit) {
        note(property::delivery_limit,
             queue,
             range.first,
             fmt::format("is delivered {} times; the limit is {}", change.deliveries, limit));
    }
    for (const auto& [part, before] : leader.deliveries.within(range)) {
        if (change.deliveries != before + 1)
            complain(part.first, fmt::format("it had {} before", before));
    }
    if (change.deliveries > 1) {
        for (const OffsetRange& part : parts_outside(leader.deliveries, range))
            complain(part.first, "it is new");
        return;
    }
    for (const auto& [part, released_in] : queue.released.within(range)) {
        if (leader.epoch >= released_in) complain(part.first, "its release was confirmed");
    }
}

void ShareHistory::see_delivery(Queue& queue,
                                const Leader& leader,
                                const trace::kinds::ShareChanged& change) {
    QueueCounts& counts = groups_.at(change.group).counts;
    const OffsetRange range{change.first, change.last};
    counts.deliveries += range.count();
    if (change.deliveries > 1) counts.redeliveries += range.count();
    if (leader.is_read_committed) queue.past.isolated.set(range, true);
    check_count(queue, leader, change);
    if (!queue.confirmed.pieces().empty())
        report_.compared(property::accepted_stays, range.count());
    for (const auto& [part, confirmed_in] : queue.confirmed.within(range)) {
        if (leader.epoch < confirmed_in) continue;
        note(property::accepted_stays,
             queue,
             part.first,
             "is delivered again after its end was confirmed");
    }
}

// A confirmation can still be on its way when the queue begins again.
void ShareHistory::see_confirmation(Queue& queue, const trace::kinds::WorkReported& work) const {
    if (queue.latest == no_node) return;
    const OffsetRange record{work.offset, work.offset};
    const LeaderEpoch epoch = queue.leaders.at(queue.latest).epoch;
    if (work.what == trace::WorkStep::released) {
        if (queue.has_begun_again) return;
        queue.released.set(record, epoch);
        // After a second load, two workers can have had the record with the same count.
        const auto refused = queue.refused.within(record);
        if (queue.load_count == 1 && !refused.empty() && refused.front().value == work.deliveries)
            note(property::no_record_passed, queue, work.offset, "was released, but is archived");
        return;
    }
    const auto finished = queue.finished.within(record);
    if (!queue.has_begun_again || !finished.empty()) queue.confirmed.set(record, epoch);
    if (!finished.empty()) {
        for (const std::size_t change : std::exchange(queue.causes, {}))
            queue.past.absorbed.emplace(change, epoch);
    }
    // A late acceptance of a record below the start offset is confirmed, and has no effect.
    if (work.what == trace::WorkStep::accepted && offset_count(finished, std::identity()) > 0)
        queue.accepted.insert(work.offset);
}

void ShareHistory::see_work(const trace::kinds::WorkReported& work) {
    using trace::WorkStep;
    Queue& queue = queue_of(work.group, {work.topic, work.partition});
    Group& group = groups_.at(work.group);
    if (work.what == WorkStep::unconfirmed) ++group.counts.unconfirmed;
    if (work.what.is_one_of(WorkStep::accepted, WorkStep::released, WorkStep::rejected))
        see_confirmation(queue, work);
    if (work.what != WorkStep::processed) return;
    ++processed_count_;
    queue.past.processed.set({work.offset, work.offset}, true);
    report_.compared(property::worked_once);
    report_.compared(property::worked_in_order);
    if (!queue.processed.insert(work.offset).second) {
        ++group.counts.worked_twice;
        note(property::worked_once, queue, work.offset, "is processed a second time");
    } else if (const Offset highest = *queue.processed.rbegin(); highest > work.offset) {
        ++group.counts.overtaken;
        note(property::worked_in_order,
             queue,
             work.offset,
             fmt::format("is processed after record {}", highest));
    }
}

void ShareHistory::note(const Property& property,
                        const Queue& queue,
                        Offset record,
                        std::string_view what) const {
    const std::string name = queue.name.text();
    report_(property,
            Evidence{.text = fmt::format("{}: record {} {}", name, record, what),
                     .affected = {.partition = name, .offset = record}});
}

void ShareHistory::check_passed(const Queue& queue) const {
    if (queue.start <= queue.first) return;
    const auto unfinished = parts_outside(queue.finished, {queue.first, queue.start - 1});
    if (unfinished.empty()) return report_.compared(property::no_record_passed);
    const Offset next = unfinished.front().first;
    const std::string name = queue.name.text();
    report_(
        property::no_record_passed,
        Evidence{.text = fmt::format("{}: the start offset is {}, but record {} was never finished",
                                     name,
                                     queue.start,
                                     next),
                 .affected = {.partition = name, .offset = next}});
}

void ShareHistory::check_past(const Queue& queue) const {
    const Promises& promises = history_.promises();
    if (queue.incarnation != promises.of_topic(queue.name.topic).incarnation) return;
    const PartitionFate& fate = promises.of(queue.name);
    for (const auto& [range, hides_aborted] : queue.past.skipped.within(all_offsets)) {
        for (Offset at = range.first; at <= range.last; ++at) {
            const bool is_hidden = hides_aborted && fate.facts_at(at).is_aborted;
            is_hidden ? report_.compared(property::no_aborted_read)
                      : note(property::no_record_passed, queue, at, "is archived without a cause");
        }
    }
    if (!history_.has_transactions()) return;
    for (const auto& piece : queue.past.isolated.within(all_offsets)) {
        for (Offset at = piece.range.first; at <= piece.range.last; ++at) {
            if (fate.facts_at(at).is_aborted)
                note(property::no_aborted_read, queue, at, "is aborted, but was delivered");
        }
    }
}

Offset ShareHistory::start_of(const std::string& group, const TopicPartition& partition) const {
    const Promises& promises = history_.promises();
    const auto& queues = groups_.at(group).queues;
    const auto queue = queues.find(partition.text());
    if (queue == queues.end() || queue->second.latest == no_node ||
        queue->second.incarnation != promises.of_topic(partition.topic).incarnation)
        return promises.log_start(partition);
    return queue->second.leaders.at(queue->second.latest).start;
}

void ShareHistory::conclude() const {
    for (const auto& [id, group] : groups_) {
        for (const auto& [name, queue] : group.queues) {
            check_passed(queue);
            check_past(queue);
        }
    }
}

void ShareHistory::check_letters(const std::string& group, const Letters& letters) const {
    for (const auto& [name, queue] : groups_.at(group).queues)
        check_letters(queue, letters);
}

void ShareHistory::check_letters(const Queue& queue, const Letters& letters) const {
    static const std::set<Offset> none;
    const auto found = letters.offsets.find(queue.name.text());
    const std::set<Offset>& offsets = found == letters.offsets.end() ? none : found->second;
    const Property& exact = property::dead_letters_exact;
    for (const auto& [last, piece] : queue.given_up.pieces()) {
        for (Offset at = piece.range.first; at <= last; ++at) {
            if (offsets.contains(at)) {
                report_.compared(exact);
            } else if (letters.are_complete && (piece.value || letters.are_clocks_exact)) {
                note(exact, queue, at, "was archived without its dead letter");
            }
        }
    }
    // A letter does not say whether it was written before the queue began again.
    if (queue.has_begun_again) return;
    report_.compared(exact, std::ssize(queue.accepted));
    for (const Offset offset : offsets) {
        if (queue.accepted.contains(offset))
            note(exact, queue, offset, "has a dead letter, but was accepted");
    }
}

QueueCounts ShareHistory::counts(const std::string& group, const EndOf& end_of) const {
    const Group& own = groups_.at(group);
    QueueCounts sum = own.counts;
    for (const auto& [name, queue] : own.queues) {
        const auto finished = queue.finished.within(all_offsets);
        sum.accepted += offset_count(finished, std::identity());
        sum.archived += offset_count(finished, std::logical_not());
        if (queue.latest != no_node)
            sum.locked +=
                offset_count(queue.leaders.at(queue.latest).locks.within(all_offsets), any_value);
        const std::int64_t written = end_of(name) - std::max(queue.first, Offset(0));
        sum.queued += std::max<std::int64_t>(written - offset_count(finished, any_value), 0);
    }
    return sum;
}

}  // namespace glasslog::sim
