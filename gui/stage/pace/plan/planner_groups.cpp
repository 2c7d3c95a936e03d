// The way of a record to its consumers, and the events of their groups.

#include "gui/stage/pace/plan/planner.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::gui::pace {

// --------------------------------------------------------------------------------------- consumers

Salience Planner::on(const kinds::RecordConsumed& k) {
    if (!learn(k)) return Salience::none;
    const PartitionName name = partition_in(k);
    const PartitionFacts& partition = *facts_.partition(name);
    const std::string& group = facts_.node(at_.node)->consumer.group;
    PartitionClocks& c = clocks_[name];
    Lane& lane = c.lanes[at_.node];
    const ScreenTime cause =
        std::max({first_step(name), c.readable + fetch_pause, group_floors_[group]});

    // Aborted records would be among the newest ones, although the consumer has not received them.
    std::vector<Place> flying;
    const LogFacts* const log = partition.leader_log();
    if (log != nullptr && facts_.is_up(partition.leader)) {
        const auto count = std::size_t(std::min<std::int64_t>(k.count, remembered_offsets));
        flying = log->spans.newest(k.from, k.next, count + 1);
        if (k.count < k.next - k.from && flying.size() > count) flying.clear();
        const std::size_t kept = std::min({flying.size(), count, flying_count()});
        flying.erase(flying.begin(), flying.end() - std::ptrdiff_t(kept));
    }

    kinds::RecordConsumed part = k;
    part.count = k.count - std::int64_t(flying.size());
    part.next = flying.empty() ? k.next : flying.front().offset;
    lane.landing = std::max(lane.landing, cause);
    if (flying.empty() || part.next > part.from) cue(lane.landing, part);
    for (const Place place : flying) {
        const Flight flight{.kind = FlightKind::consume,
                            .from = partition.leader,
                            .to = at_.node,
                            .record = {name, place.offset, place.epoch}};
        part.from = place.offset;
        part.count = 1;
        part.next = place == flying.back() ? k.next : place.offset + 1;
        cue(fly(lane, cause, flight), part);
    }
    lane.delay = lane.landing - schedule_.earliest();
    c.fetched = std::max(c.fetched, lane.start);
    c.worked[group] = std::max(c.worked[group], lane.landing);
    return Salience::traffic;
}

// The work takes as long on the screen as in the run, counted from the landing of the tile.
Salience Planner::on(const kinds::RecordProcessed& k) {
    if (!learn(k)) return Salience::none;
    PartitionClocks& c = clocks_[partition_in(k)];
    ScreenTime& worked = c.worked[facts_.node(at_.node)->consumer.group];
    worked = std::max(worked, schedule_.earliest() + c.lanes[at_.node].delay);
    cue(worked, k);
    return Salience::traffic;
}

// A record reaches the worker of a share group as it reaches any other consumer.
Salience Planner::on(const kinds::WorkReported& k) {
    if (!is_sound(k.offset)) return Salience::none;
    if (k.what == trace::WorkStep::received)
        return on(kinds::RecordConsumed{k.topic, k.partition, k.offset, 1, k.offset + 1});
    if (k.what != trace::WorkStep::processed) return Salience::none;
    return on(kinds::RecordProcessed{k.group, k.topic, k.partition, k.offset});
}

Salience Planner::on(const kinds::OffsetCommitted& k) {
    if (!is_coordinator(k.group) || !learn(k)) return Salience::none;
    const PartitionName name = partition_in(k);
    const auto& bookmarks = facts_.partition(name)->bookmarks;
    const auto bookmark = bookmarks.find(k.group);
    const bool is_replay =
        bookmark != bookmarks.end() && bookmark->second.origin == BookmarkFacts::Origin::moved_back;
    if (is_replay || k.member.empty()) make_way();

    PartitionClocks& c = clocks_[name];
    ScreenTime& worked = c.worked[k.group];
    worked = std::max({worked, first_step(name), group_floors_[k.group]});
    if (k.member.empty()) worked = std::max(worked, c.readable);
    if (is_replay) group_floors_[k.group] = worked;
    cue(worked, k);
    return is_replay ? Salience::news : Salience::traffic;
}

// ------------------------------------------------------------------------------------------ groups

// A former coordinator that is cut off still expels members, without any effect.
bool Planner::is_coordinator(const std::string& group) const {
    const GroupFacts* const known = facts_.group(group);
    return known == nullptr || known->coordinator == at_.node || known->members.empty() ||
           facts_.is_gone(known->coordinator);
}

const NodeFacts* Planner::node_of_member(const std::string& group,
                                         const std::string& member) const {
    const GroupFacts* const known = facts_.group(group);
    if (known == nullptr) return nullptr;
    const auto found = known->members.find(member);
    return found == known->members.end() ? nullptr : facts_.node_named(found->second.client);
}

ScreenTime Planner::in_group_order(const std::string& group) {
    ScreenTime& floor = group_floors_[group];
    floor = std::max(floor, schedule_.earliest());
    return floor;
}

// A partition changes hands only after its tiles have reached its last owner.
ScreenTime Planner::after_work(const std::string& group) {
    ScreenTime& floor = group_floors_[group];
    for (const auto& [name, clocks] : clocks_) {
        const auto worked = clocks.worked.find(group);
        if (worked != clocks.worked.end()) floor = std::max(floor, worked->second);
    }
    return in_group_order(group);
}

Salience Planner::on(const kinds::GroupLoaded& k) {
    if (learn(k)) cue(after_work(k.group), k);
    return Salience::none;
}

Salience Planner::on(const kinds::GroupChanged& k) {
    if (!is_coordinator(k.group) || !learn(k)) return Salience::none;
    const bool is_deleted = k.state == trace::GroupState::dead;
    if (is_deleted) make_way();
    cue(is_deleted ? after_work(k.group) : in_group_order(k.group), k);
    return Salience::news;
}

Salience Planner::on(const kinds::MemberJoined& k) {
    if (!is_coordinator(k.group) || !learn(k)) return Salience::none;
    cue(in_group_order(k.group), k);
    return Salience::news;
}

Salience Planner::on(const kinds::MemberAssigned& k) {
    if (!is_coordinator(k.group) || !learn(k)) return Salience::none;
    const ScreenTime due = after_work(k.group);
    cue(due, k);
    const NodeFacts* const node = node_of_member(k.group, k.member);
    if (node != nullptr && joining_.erase(node->node.id) > 0) {
        Moment moment = moment_of(MomentKind::joined, node->node.id);
        moment.other = k.group;
        schedule_.add(due, std::move(moment));
    }
    return Salience::news;
}

Salience Planner::on(const kinds::MemberRemoved& k) {
    const NodeFacts* const node = node_of_member(k.group, k.member);
    if (!is_coordinator(k.group) || !learn(k)) return Salience::none;
    if (node == nullptr || node->consumer.expelled != at_.time) {
        cue(after_work(k.group), k);
        return Salience::news;
    }
    Moment moment = moment_of(MomentKind::detected, node->node.id);
    moment.other = k.group;
    cue(show_moment(std::move(moment), moment_length), k);
    return Salience::news;
}

}  // namespace glasslog::gui::pace
