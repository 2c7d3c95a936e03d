// The events of logs, and the way of a record from its producer to its confirmation.

#include "gui/stage/pace/plan/planner.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::gui::pace {
namespace {

constexpr Duration tile_flight_length = Duration::milliseconds(600);
constexpr Duration copy_flight_length = Duration::milliseconds(450);

// Tiles in one lane keep these distances, within a batch and between batches.
constexpr Duration batch_gap = Duration::milliseconds(90);
constexpr Duration stream_gap = Duration::milliseconds(30);

// A tile that would have to wait longer than this for its lane appears without a flight.
constexpr Duration simulated_lane_wait_max = Duration::milliseconds(650);
constexpr Duration real_lane_wait_max = Duration::milliseconds(180);

constexpr std::size_t simulated_flying_max = 8;
constexpr std::size_t real_flying_max = 3;

// A record that leaves sooner is never seen in the queue, which would only flicker.
constexpr Duration queueing_delay = Duration::milliseconds(150);

// On a real cluster, the content of a record is read after its batch was reported.
constexpr Duration real_content_delay = Duration::milliseconds(200);

// The flight to a consumer takes time only on the screen. If it counted as lag, a fast consumer of
// twenty records a second would seem to be sixteen records behind.
constexpr Duration lag_delay = fetch_pause + tile_flight_length + Duration::milliseconds(150);

constexpr Duration simulated_startup_rest = Duration::seconds(1);

kinds::BatchAppended part_of(kinds::BatchAppended batch, Offset base, Offset last) {
    batch.base = base;
    batch.last = last;
    batch.records = static_cast<std::int32_t>(std::min<std::int64_t>(last - base + 1, INT32_MAX));
    return batch;
}

}  // namespace

// ------------------------------------------------------------------------------------------ clocks

ScreenTime Planner::first_step(const PartitionName& name) {
    const auto clocks = clocks_.find(name);
    return std::max(schedule_.earliest(),
                    clocks == clocks_.end() ? ScreenTime() : clocks->second.floor);
}

// Returns a time after the tiles that are on their way into the logs. Later tiles do not wait.
ScreenTime Planner::after_copies(const PartitionName& name, ScreenTime earliest) {
    PartitionClocks& c = clocks_[name];
    c.readable = std::max({earliest, c.floor, c.appended, c.copied, c.readable});
    return c.readable;
}

// Returns a time at which no tile is on its way into the logs, or waits to leave them.
ScreenTime Planner::between_records(const PartitionName& name, ScreenTime earliest) {
    PartitionClocks& c = clocks_[name];
    c.floor = std::max(after_copies(name, earliest), c.fetched);
    return c.floor;
}

// With acks=1, the confirmation does not wait for the copies.
ScreenTime Planner::confirmation_time(const PartitionName& name, Offset offset) {
    const PartitionFacts* const partition = facts_.partition(name);
    if (partition == nullptr) return schedule_.earliest();
    const PartitionClocks& c = clocks_[name];
    const bool is_readable = offset != no_offset && offset < partition->high_watermark;
    return std::max({first_step(name), c.appended, is_readable ? c.readable : ScreenTime()});
}

std::size_t Planner::flying_count() const {
    if (is_instant_) return 0;
    return facts_.timing == Timing::real ? real_flying_max : simulated_flying_max;
}

// Returns when the tile is in its place.
ScreenTime Planner::fly(Lane& lane, ScreenTime cause, Flight flight) {
    const Duration gap = std::exchange(lane.cause, cause) == cause ? batch_gap : stream_gap;
    const ScreenTime start = std::max(cause, lane.start + gap);
    const bool is_real = facts_.timing == Timing::real;
    if (start - cause <= (is_real ? real_lane_wait_max : simulated_lane_wait_max)) {
        const bool is_copy = flight.kind == FlightKind::replicate;
        lane.start = start;
        lane.landing =
            std::max(lane.landing, start + (is_copy ? copy_flight_length : tile_flight_length));
        schedule_.add(start, Launch{std::move(flight), start, lane.landing});
    }
    lane.landing = std::max(lane.landing, cause);
    return lane.landing;
}

// ---------------------------------------------------------------------------------------- replicas

Salience Planner::on(const kinds::LogOpened& k) {
    if (metadata_.deleted_topics.contains(k.topic) || !learn(k)) return Salience::none;
    if (facts_.timing == Timing::simulated)
        startup_end_ = std::min(startup_end_, at_.time + simulated_startup_rest);
    PartitionClocks& c = clocks_[partition_in(k)];
    c.floor = std::max({gathered(), c.floor, c.lanes[at_.node].landing});
    cue(c.floor, k);
    return Salience::news;
}

Salience Planner::on(const kinds::LeaderChanged& k) {
    const PartitionName name = partition_in(k);
    const PartitionFacts* const before = facts_.partition(name);
    const NodeId old_leader = before == nullptr ? no_node : before->leader;
    if (metadata_.deleted_topics.contains(k.topic) || !learn(k)) return Salience::none;
    const PartitionFacts& partition = *facts_.partition(name);
    const bool has_moved = partition.leader != old_leader;
    if (!has_moved && partition.leader != at_.node) {
        PartitionClocks& c = clocks_[name];
        c.floor = std::max({gathered(), c.floor, c.lanes[at_.node].landing});
        cue(c.floor, k);
        return Salience::none;
    }

    if (has_moved && partition.is_failover && !is_starting()) {
        Moment moment = moment_of(MomentKind::elected, partition.leader, partition.former_leader);
        moment.partition = name;
        join_moment(std::move(moment));
        failed_over_.insert(name);
    } else if (has_moved) {
        if (old_leader != no_node) make_way();
        failed_over_.erase(name);
    }
    cue(between_records(name, gathered()), k);
    return Salience::news;
}

Salience Planner::on(const kinds::IsrChanged& k) {
    if (!learn(k)) return Salience::none;
    cue(after_copies(partition_in(k), gathered()), k);
    return Salience::news;
}

// It follows a restart at once, and waits until that moment has shown what is about to go.
Salience Planner::on(const kinds::LogTruncated& k) {
    if (!learn(k)) return Salience::none;
    cue(between_records(partition_in(k), schedule_.earliest()), k);
    return Salience::news;
}

Salience Planner::on(const kinds::LogStartMoved& k) {
    if (!learn(k)) return Salience::none;
    const ScreenTime due = after_copies(partition_in(k), schedule_.earliest());
    clocks_[partition_in(k)].lanes[at_.node].landing = due;
    cue(due, k);
    return Salience::traffic;
}

Salience Planner::on(const kinds::SegmentsCompacted& k) {
    if (!learn(k)) return Salience::none;
    cue(after_copies(partition_in(k), schedule_.earliest()), k);
    return Salience::traffic;
}

Salience Planner::on(const kinds::PartitionDeleted& k) {
    if (!learn(k)) return Salience::none;
    make_way();
    cue(between_records(partition_in(k), gathered()), k);
    return Salience::news;
}

// ----------------------------------------------------------------------------------------- appends

Salience Planner::on(const kinds::BatchAppended& k) {
    const PartitionFacts* const partition = facts_.partition(partition_in(k));
    const LogFacts* const log = partition == nullptr ? nullptr : partition->log_on(at_.node);
    if (log == nullptr || !is_sound(k.base) || !is_sound(k.last)) return Salience::none;

    // The traces of real nodes are not in the order of causes. A copy proves the original.
    const NodeId leader = log->leader;
    const LogFacts* const source = leader == at_.node ? nullptr : partition->log_on(leader);
    if (source != nullptr && source->leader == leader && source->epoch == k.leader_epoch &&
        source->spans.end() <= k.last && source->spans.end() >= k.base)
        append(leader, k);
    return append(at_.node, k) && !k.is_control ? Salience::traffic : Salience::none;
}

bool Planner::append(NodeId node, kinds::BatchAppended batch) {
    const PartitionName name = partition_in(batch);
    const LogFacts& log = *facts_.partition(name)->log_on(node);
    if (!log.spans.lacks({batch.base, batch.leader_epoch}))
        batch = part_of(batch, log.spans.end(), batch.last);  // the rest is known already
    if (!fold(facts_, {at_.time, node}, batch)) return false;

    PartitionClocks& c = clocks_[name];
    Flight flight{.to = node, .record = {name, batch.base, batch.leader_epoch}};
    if (log.leader != node) {
        flight.kind = FlightKind::replicate;
        flight.from = log.leader;
        fly_batch(batch, std::move(flight), std::max(first_step(name), c.appended));
        c.copied = std::max(c.copied, c.lanes[node].landing);
        return true;
    }

    ScreenTime cause = first_step(name);
    if (facts_.timing == Timing::real) cause = cause + real_content_delay;
    const bool is_new_leader =
        failed_over_.contains(name) && facts_.partition(name)->leader == node;
    if (is_new_leader && !batch.is_control) {
        failed_over_.clear();
        Moment moment = moment_of(MomentKind::first_record, node);
        moment.partition = name;
        cause = show_moment(std::move(moment), moment_length);
    }
    c.sent = cause;
    fly_batch(batch, std::move(flight), cause);
    c.appended = std::max(c.appended, c.lanes[node].landing);
    return true;
}

// Only the newest records fly. For a follower that catches up, these are the newest of the leader.
void Planner::fly_batch(const kinds::BatchAppended& batch, Flight flight, ScreenTime cause) {
    const PartitionFacts& partition = *facts_.partition(flight.record.partition);
    const bool is_copy = flight.kind == FlightKind::replicate;
    const LogFacts* const source = is_copy ? partition.log_on(flight.from) : nullptr;
    const Offset end = batch.last + 1;
    const Offset newest_end = source == nullptr ? end : std::max(end, source->spans.end());
    Offset first = std::clamp(newest_end - std::int64_t(flying_count()), batch.base, end);
    const bool has_gaps = batch.is_control || batch.records < end - batch.base;
    if (has_gaps || (is_copy && (source == nullptr || layer_ == Layer::records))) first = end;

    Lane& lane = clocks_[flight.record.partition].lanes[flight.to];
    if (first > batch.base) {
        lane.landing = std::max(lane.landing, cause);
        cue(lane.landing, flight.to, has_gaps ? batch : part_of(batch, batch.base, first - 1));
    }
    for (Offset offset = first; offset < end; ++offset) {
        flight.record.offset = offset;
        const ScreenTime landing = fly(lane, cause, flight);
        cue(landing, flight.to, part_of(batch, offset, offset));
    }
}

Salience Planner::on(const kinds::HighWatermarkMoved& k) {
    if (!learn(k)) return Salience::none;
    const PartitionName name = partition_in(k);
    const ScreenTime due = after_copies(name, schedule_.earliest());
    cue(due, k);
    const bool has_readers = std::ranges::any_of(facts_.nodes, [&](const NodeFacts& node) {
        return node.is_consumer() && node.is_up() && node.topic == k.topic;
    });
    schedule_.add(has_readers ? due + lag_delay : due, LagMark{name, k.to});
    return Salience::traffic;
}

// --------------------------------------------------------------------------------------- producers

Salience Planner::on(const kinds::RecordOffered& k) {
    if (!learn(k)) return Salience::none;
    cue(schedule_.earliest(), k);
    schedule_.add(schedule_.earliest() + queueing_delay, Lingering{at_.node, k.number});
    return Salience::traffic;
}

Salience Planner::on(const kinds::RecordProduced& k) {
    if (learn(k)) cue(first_step(partition_in(k)), k);
    return Salience::none;
}

// The tile needs its content when it starts, which can be during a moment.
Salience Planner::on(const kinds::RecordStored& k) {
    if (!learn(k)) return Salience::none;
    const PartitionName name = partition_in(k);
    const RecordFacts& record = *facts_.partition(name)->find({k.offset, k.leader_epoch});
    cue(record.appended ? clocks_[name].sent : first_step(name), k);
    return Salience::traffic;
}

Salience Planner::on(const kinds::RecordSettled& k) {
    if (!learn(k)) return Salience::none;
    const bool has_response = k.error == 0 && k.offset != no_offset;
    cue(has_response ? confirmation_time(partition_in(k), k.offset) : schedule_.earliest(), k);
    return Salience::traffic;
}

Salience Planner::on(const kinds::ProduceAcked& k) {
    if (!learn(k)) return Salience::none;
    cue(confirmation_time(partition_in(k), k.base), k);
    return Salience::traffic;
}

Salience Planner::on(const kinds::ProduceFailed& k) {
    if (!learn(k)) return Salience::none;
    cue(schedule_.earliest(), k);
    return Salience::traffic;
}

Salience Planner::on(const kinds::ValueWritten& k) {
    if (learn(k)) cue(confirmation_time(partition_in(k), no_offset), k);
    return Salience::none;
}

Salience Planner::on(const kinds::ValueRead& k) {
    if (learn(k)) cue(confirmation_time(partition_in(k), no_offset), k);
    return Salience::none;
}

}  // namespace glasslog::gui::pace
