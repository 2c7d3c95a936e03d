#include "sim/history/share_history.hpp"

#include "sim/specification/groups.hpp"

namespace glasslog::sim {
namespace {

using coordinator::share::all_offsets;
using coordinator::share::OffsetRange;

template <typename Kind>
std::string queue_name(const Kind& kind) {
    return fmt::format("{}-{}", kind.topic, kind.partition);
}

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

void ShareHistory::watch(std::int64_t delivery_count_max, Reporter report) {
    delivery_count_max_ = delivery_count_max;
    report_ = std::move(report);
}

bool ShareHistory::see(NodeId node, const trace::AnyKind& kind) {
    if (groups_.empty()) return false;
    return kind.match(
        [&](const trace::kinds::ShareLoaded& loaded) {
            Queue& queue = groups_[loaded.group].queues[queue_name(loaded)];
            if (queue.first == no_offset) queue.first = loaded.start;
            if (queue.latest == no_node ||
                queue.leaders.at(queue.latest).epoch <= loaded.leader_epoch)
                queue.latest = node;
            queue.leaders[node] = {loaded.leader_epoch};
            queue.start = std::max(queue.start, loaded.start);
            check_passed(queue_name(loaded), queue);
        },
        [&](const trace::kinds::ShareChanged& change) { see_change(node, change); },
        [&](const trace::kinds::WorkReported& work) { see_work(work); });
}

void ShareHistory::see_change(NodeId node, const trace::kinds::ShareChanged& change) {
    Group& group = groups_[change.group];
    const std::string name = queue_name(change);
    Queue& queue = group.queues[name];
    Leader& leader = queue.leaders[node];
    const OffsetRange range{change.first, change.last};
    const auto locks = leader.locks.within(range);
    for (const auto& [part, holder] : locks) {
        if (change.member.empty() || change.member == holder) continue;
        note(property::one_lock_holder,
             name,
             part.first,
             fmt::format("is locked for one member, and {} by another", change.state));
    }
    queue.start = std::max(queue.start, change.start);
    leader.locks.erase(range);
    if (change.state == trace::ShareState::acknowledged ||
        change.state == trace::ShareState::archived)
        queue.finished.set(range, change.state == trace::ShareState::acknowledged);
    if (change.state == trace::ShareState::archiving) leader.archiving.set(range, true);
    if (change.state == trace::ShareState::archived) {
        for (const auto& piece : leader.archiving.within(range))
            queue.given_up.set(piece.range, true);
    }
    if (change.state != trace::ShareState::acquired) return;
    leader.locks.set(range, change.member);
    if (!locks.empty()) return;  // renewed
    group.counts.deliveries += range.count();
    if (change.deliveries > 1) group.counts.redeliveries += range.count();
    if (change.deliveries > delivery_count_max_) {
        note(property::delivery_limit,
             name,
             range.first,
             fmt::format("is delivered {} times; the limit is {}",
                         change.deliveries,
                         delivery_count_max_));
    }
    for (const auto& [part, epoch] : queue.confirmed.within(range)) {
        if (leader.epoch >= epoch)
            note(property::accepted_stays,
                 name,
                 part.first,
                 "is delivered again after its end was confirmed");
    }
}

void ShareHistory::see_work(const trace::kinds::WorkReported& work) {
    Group& group = groups_[work.group];
    const std::string name = queue_name(work);
    Queue& queue = group.queues[name];
    if (work.what == trace::WorkStep::unconfirmed) ++group.counts.unconfirmed;
    if (work.what == trace::WorkStep::accepted || work.what == trace::WorkStep::rejected)
        queue.confirmed.set({work.offset, work.offset}, queue.leaders.at(queue.latest).epoch);
    if (work.what == trace::WorkStep::accepted) {
        // A late acceptance of a record below the start offset is confirmed, and has no effect.
        const auto finished = queue.finished.within({work.offset, work.offset});
        if (offset_count(finished, std::identity()) > 0) queue.accepted.insert(work.offset);
    }
    if (work.what != trace::WorkStep::processed) return;
    ++processed_count_;
    if (!queue.processed.insert(work.offset).second) {
        ++group.counts.worked_twice;
        note(property::worked_once, name, work.offset, "is processed a second time");
    } else if (const Offset highest = *queue.processed.rbegin(); highest > work.offset) {
        ++group.counts.overtaken;
        note(property::worked_in_order,
             name,
             work.offset,
             fmt::format("is processed after record {}", highest));
    }
}

void ShareHistory::note(const Property& property,
                        const std::string& queue,
                        Offset record,
                        std::string_view what) const {
    report_(property,
            fmt::format("{}: record {} {}", queue, record, what),
            {.partition = queue, .offset = record});
}

void ShareHistory::check_passed(const std::string& name, const Queue& queue) const {
    if (queue.start <= queue.first) return;
    Offset next = queue.first;
    for (const auto& [range, is_acknowledged] :
         queue.finished.within({queue.first, queue.start - 1})) {
        if (range.first == next) next = range.last + 1;
    }
    if (next < queue.start)
        report_(property::no_record_passed,
                fmt::format("{}: the start offset is {}, but record {} was never finished",
                            name,
                            queue.start,
                            next),
                {.partition = name, .offset = next});
}

void ShareHistory::conclude() const {
    for (const auto& [id, group] : groups_) {
        for (const auto& [name, queue] : group.queues)
            check_passed(name, queue);
    }
}

void ShareHistory::check_letters(Letters letters) const {
    for (const auto& [id, group] : groups_) {
        for (const auto& [name, queue] : group.queues)
            check_letters(name, queue, letters[id + " " + name]);
    }
}

void ShareHistory::check_letters(const std::string& name,
                                 const Queue& queue,
                                 const std::set<Offset>& letters) const {
    const auto report = [&](Offset offset, std::string_view what) {
        note(property::dead_letters_exact, name, offset, what);
    };
    for (const auto& [last, piece] : queue.given_up.pieces()) {
        for (Offset at = piece.range.first; at <= last; at = at + 1) {
            if (!letters.contains(at)) report(at, "was archived without its dead letter");
        }
    }
    for (const Offset offset : letters) {
        if (queue.accepted.contains(offset)) report(offset, "has a dead letter, but was accepted");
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
