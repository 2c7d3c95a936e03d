#include "sim/history/share_history.hpp"

#include "sim/specification/groups.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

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

// After a deletion of the offsets, the next leader chooses a start of its own.
bool ShareHistory::is_set_by_operator(const trace::kinds::ShareLoaded& loaded) const {
    return std::ranges::any_of(history_.operations().offset_changes(), [&](const auto& change) {
        if (change.is_refused || change.group != loaded.group) return false;
        if (!change.topic.empty() && change.topic != loaded.topic) return false;
        const auto start = change.offsets.find(loaded.partition);
        return change.offsets.empty() ||
               (start != change.offsets.end() && start->second == loaded.start);
    });
}

void ShareHistory::see_loaded(NodeId node, const trace::kinds::ShareLoaded& loaded) {
    Queue& queue = queue_of(loaded.group, {loaded.topic, loaded.partition});
    if (queue.incarnation > 0 && brokers_->has_former_topic(node, loaded.topic)) return;
    if (is_set_by_operator(loaded)) queue = {queue.name, queue.incarnation, true};
    if (queue.first == no_offset) queue.first = loaded.start;
    if (queue.latest == no_node || queue.leaders.at(queue.latest).epoch <= loaded.leader_epoch)
        queue.latest = node;
    queue.leaders[node] = {loaded.leader_epoch, loaded.start};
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
    const OffsetRange range{change.first, change.last};
    const auto locks = leader.locks.within(range);
    for (const auto& [part, holder] : locks) {
        if (change.member.empty()) continue;
        report_.compared(property::one_lock_holder, part.count());
        if (change.member == holder) continue;
        note(property::one_lock_holder,
             queue,
             part.first,
             fmt::format("is locked for one member, and {} by another", change.state));
    }
    leader.start = change.start;
    queue.start = std::max(queue.start, change.start);
    leader.locks.erase(range);
    if (change.state.is_one_of(ShareState::acknowledged, ShareState::archived))
        queue.finished.set(range, change.state == ShareState::acknowledged);
    if (change.state == ShareState::archiving) leader.archiving.set(range, true);
    if (change.state == ShareState::archived) {
        for (const auto& piece : leader.archiving.within(range))
            queue.given_up.set(piece.range, true);
    }
    if (!change.state.is_one_of(ShareState::available, ShareState::acquired)) return;
    std::int64_t& limit = groups_.at(change.group).delivery_count_max;
    if (change.state == ShareState::available || change.deliveries > limit)
        limit = std::max(limit, brokers_->group_limits(node, change.group).delivery_count_max);
    if (change.state == ShareState::available) return;
    leader.locks.set(range, change.member);
    const bool is_renewed = !locks.empty();
    if (!is_renewed) see_delivery(queue, leader.epoch, change);
}

void ShareHistory::see_delivery(const Queue& queue,
                                LeaderEpoch epoch,
                                const trace::kinds::ShareChanged& change) {
    Group& group = groups_.at(change.group);
    const OffsetRange range{change.first, change.last};
    group.counts.deliveries += range.count();
    if (change.deliveries > 1) group.counts.redeliveries += range.count();
    report_.compared(property::delivery_limit, range.count());
    if (change.deliveries > group.delivery_count_max) {
        note(property::delivery_limit,
             queue,
             range.first,
             fmt::format("is delivered {} times; the limit is {}",
                         change.deliveries,
                         group.delivery_count_max));
    }
    if (!queue.confirmed.pieces().empty())
        report_.compared(property::accepted_stays, range.count());
    for (const auto& [part, confirmed_in] : queue.confirmed.within(range)) {
        if (epoch < confirmed_in) continue;
        note(property::accepted_stays,
             queue,
             part.first,
             "is delivered again after its end was confirmed",
             state_loss());
    }
}

void ShareHistory::see_work(const trace::kinds::WorkReported& work) {
    using trace::WorkStep;
    Queue& queue = queue_of(work.group, {work.topic, work.partition});
    Group& group = groups_.at(work.group);
    if (work.what == WorkStep::unconfirmed) ++group.counts.unconfirmed;
    if (work.what.is_one_of(WorkStep::accepted, WorkStep::rejected) && queue.latest != no_node) {
        const auto finished = queue.finished.within({work.offset, work.offset});
        // A confirmation can still be on its way when the queue begins again.
        if (!queue.has_begun_again || !finished.empty())
            queue.confirmed.set({work.offset, work.offset}, queue.leaders.at(queue.latest).epoch);
        // A late acceptance of a record below the start offset is confirmed, and has no effect.
        if (work.what == WorkStep::accepted && offset_count(finished, std::identity()) > 0)
            queue.accepted.insert(work.offset);
    }
    if (work.what != WorkStep::processed) return;
    ++processed_count_;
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

// The group coordinator knows which partitions have a state, and creates a new one for the others.
std::optional<LossReason> ShareHistory::state_loss() const {
    const auto loss = history_.promises().topic_damage("__share_group_state");
    return loss ? loss : history_.promises().topic_damage("__consumer_offsets");
}

void ShareHistory::note(const Property& property,
                        const Queue& queue,
                        Offset record,
                        std::string_view what,
                        std::optional<LossReason> excuse) const {
    const std::string name = queue.name.text();
    report_(property,
            Evidence{.text = fmt::format("{}: record {} {}", name, record, what),
                     .affected = {.partition = name, .offset = record},
                     .excuse = excuse_for(excuse)});
}

void ShareHistory::check_passed(const Queue& queue) const {
    if (queue.start <= queue.first) return;
    Offset next = queue.first;
    for (const auto& [range, is_acknowledged] :
         queue.finished.within({queue.first, queue.start - 1})) {
        if (range.first == next) next = range.last + 1;
    }
    if (next >= queue.start) return report_.compared(property::no_record_passed);
    const std::string name = queue.name.text();
    report_(
        property::no_record_passed,
        Evidence{.text = fmt::format("{}: the start offset is {}, but record {} was never finished",
                                     name,
                                     queue.start,
                                     next),
                 .affected = {.partition = name, .offset = next},
                 .excuse = excuse_for(state_loss())});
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
        for (const auto& [name, queue] : group.queues)
            check_passed(queue);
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
    // A record that an unclean election has removed is archived without a letter.
    const auto loss = letters.loss ? letters.loss : history_.promises().damage(queue.name);
    const Property& exact = property::dead_letters_exact;
    for (const auto& [last, piece] : queue.given_up.pieces()) {
        for (Offset at = piece.range.first; at <= last; ++at) {
            if (offsets.contains(at)) {
                report_.compared(exact);
            } else if (letters.are_complete) {
                note(exact, queue, at, "was archived without its dead letter", loss);
            }
        }
    }
    // A letter does not say whether it was written before the queue began again.
    if (queue.has_begun_again) return;
    report_.compared(exact, std::ssize(queue.accepted));
    for (const Offset offset : offsets) {
        if (queue.accepted.contains(offset))
            note(exact, queue, offset, "has a dead letter, but was accepted", state_loss());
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
