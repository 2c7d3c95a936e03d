#include "gui/stage/pace/show/model_builder.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::gui::pace {
namespace {

// A leader is new until it has appended this many records.
constexpr std::int64_t new_leader_records = 3;

Content content_at(const PartitionFacts& partition, Place place) {
    const RecordFacts* const record = partition.find(place);
    return record == nullptr ? Content() : record->content;
}

Instant stored_at(const PartitionFacts& partition, NodeId node, Place place) {
    const RecordFacts* const record = partition.find(place);
    if (record == nullptr) return {};
    Instant time = record->appended ? record->appended->time : Instant();
    for (const Sighting& copy : record->copies) {
        if (copy.node == node) time = copy.time;
    }
    return time;
}

TileState tile_state(const PartitionFacts& partition, NodeId node, Place place) {
    if (node != partition.leader && partition.is_abandoned(place)) return TileState::doomed;
    return place.offset < partition.high_watermark ? TileState::readable : TileState::unreadable;
}

void add_arriving(StageLog& log, NodeId node, const std::vector<Flight>& flights) {
    for (const Flight& flight : flights) {
        if (flight.to != node || flight.record.offset < log.end) continue;
        if (flight.kind != FlightKind::produce && flight.kind != FlightKind::replicate) continue;
        if (flight.record.partition != log.partition) continue;
        if (!log.tiles.empty() && flight.record.offset <= log.tiles.back().offset) continue;
        log.tiles.push_back(
            {flight.record.offset, flight.record.epoch, flight.content, TileState::arriving});
    }
    if (log.tiles.size() > tiles_max)
        log.tiles.erase(log.tiles.begin(), log.tiles.end() - std::ptrdiff_t(tiles_max));
}

StageLog stage_log(const PartitionName& name, const PartitionFacts& partition, NodeId node) {
    const LogFacts& known = *partition.log_on(node);
    const LogSpans& spans = known.spans;
    StageLog log;
    log.partition = name;
    log.is_in_sync = node == partition.leader || partition.is_in_sync(node);
    log.is_new_copy = !log.is_in_sync && known.was_opened_empty && !known.sync_changed;
    log.start = spans.start();
    log.end = spans.end();
    log.tiles.reserve(tiles_max + 1);
    for (const Place place : spans.newest(log.start, log.end, tiles_max)) {
        log.tiles.push_back({place.offset,
                             place.epoch,
                             content_at(partition, place),
                             tile_state(partition, node, place),
                             stored_at(partition, node, place)});
    }
    if (node != partition.leader) return log;
    log.role = ReplicaRole::leader;
    log.is_new_leader =
        partition.is_failover && log.end - partition.end_when_elected < new_leader_records;
    if (partition.high_watermark < log.end)
        log.lacking = partition.lacking(partition.high_watermark);
    return log;
}

StageBroker* broker_with(std::vector<StageBroker>& brokers, NodeId id) {
    for (StageBroker& broker : brokers) {
        if (broker.node.id == id) return &broker;
    }
    return nullptr;
}

// A log usually has the same index as before.
StageLog* old_log(StageBroker* old, std::size_t index, const PartitionName& name) {
    if (old == nullptr || index >= old->logs.size()) return nullptr;
    return old->logs[index].partition == name ? &old->logs[index] : nullptr;
}

void add_logs(StageModel& model,
              std::vector<StageBroker>& old_brokers,
              const Facts& facts,
              std::map<PartitionName, std::uint64_t>& revisions) {
    if (revisions.size() > facts.partitions.size()) revisions.clear();
    for (const auto& [name, partition] : facts.partitions) {
        const bool is_same =
            std::exchange(revisions[name], partition.revision) == partition.revision;
        for (const auto& [node, log] : partition.logs) {
            StageBroker* const broker = broker_with(model.brokers, node);
            if (broker == nullptr) continue;
            StageLog* const kept =
                is_same ? old_log(broker_with(old_brokers, node), broker->logs.size(), name)
                        : nullptr;
            broker->logs.push_back(kept ? std::move(*kept) : stage_log(name, partition, node));
            if (kept == nullptr) add_arriving(broker->logs.back(), node, model.flights);
            broker->logs.back().is_stale_leader = log.leader == node && partition.leader != node &&
                                                  broker->node.is_up() && facts.has_cut_link(node);
        }
    }
}

StagePartition stage_partition(const PartitionName& name, const PartitionFacts& partition) {
    StagePartition shown;
    shown.name = name;
    shown.leader = partition.leader;
    for (const auto& [group, bookmark] : partition.bookmarks)
        shown.bookmarks.push_back({group, bookmark.offset});
    for (const Place place : partition.lost) {
        if (const RecordFacts* const record = partition.find(place))
            shown.lost.push_back(
                {{name, place.offset, place.epoch}, record->content, record->producer});
    }
    return shown;
}

// While replicas move, some partitions have both the old and the new ones.
std::vector<StageTopic> stage_topics(const Facts& facts) {
    std::vector<StageTopic> topics;
    for (const auto& [name, partition] : facts.partitions) {
        const int replica_count = std::max(1, int(partition.logs.size()));
        if (topics.empty() || topics.back().name != name.topic)
            topics.push_back({name.topic, replica_count, {}});
        topics.back().replica_count = std::min(topics.back().replica_count, replica_count);
        topics.back().partitions.push_back(stage_partition(name, partition));
    }
    return topics;
}

StageProducer stage_producer(const NodeFacts& node) {
    const ProducerFacts& producer = node.producer;
    StageProducer shown;
    shown.node = node.node;
    shown.topic = node.topic;
    shown.confirmed_count = producer.confirmed_count;
    shown.waiting_count = producer.waiting_count;
    shown.failed_count = producer.failed_count;
    shown.uncertain_count = producer.uncertain_count;
    shown.lost_count = producer.lost_count;
    shown.failed.assign(producer.failed.begin(), producer.failed.end());
    for (const auto& [id, content] : producer.confirmed)
        shown.confirmed.push_back(content);
    auto entry = producer.offers.rbegin();
    for (; entry != producer.offers.rend() && shown.queued.size() < tiles_max; ++entry) {
        const Offer& offer = entry->second;
        if (offer.is_queued && !offer.has_left && !offer.confirmed)
            shown.queued.push_back(offer.content);
    }
    std::reverse(shown.queued.begin(), shown.queued.end());
    return shown;
}

StageGroup& stage_group(std::vector<StageGroup>& groups,
                        const Facts& facts,
                        const std::string& name) {
    for (StageGroup& group : groups) {
        if (group.name == name) return group;
    }
    StageGroup& shown = groups.emplace_back();
    shown.name = name;
    if (const GroupFacts* const group = facts.group(name)) {
        shown.topic = group->topic;
        shown.is_rebalancing = group->is_rebalancing;
    }
    return shown;
}

void add_consumer(std::vector<StageGroup>& groups, const Facts& facts, const NodeFacts& node) {
    StageGroup& group = stage_group(groups, facts, node.consumer.group);
    if (group.topic.empty()) group.topic = node.topic;
    StageConsumer& shown = group.consumers.emplace_back();
    shown.node = node.node;
    shown.partitions = facts.assignment_of(node);
    for (const PartitionName& name : shown.partitions)
        shown.lag += facts.lag_of(node, name);
    shown.processed_count = node.consumer.processed_count;
    shown.is_member = group.name.empty() || facts.is_member(node);
}

void add_stage_node(StageModel& model, const Facts& facts, const NodeFacts& node) {
    using enum trace::NodeRole;
    if (node.role == broker) {
        model.brokers.push_back(
            {node.node, node.fenced.has_value(), facts.is_controller(node.node.id), {}});
    } else if (node.is_producer()) {
        model.producers.push_back(stage_producer(node));
    } else if (node.is_consumer()) {
        add_consumer(model.groups, facts, node);
    } else {
        model.voters.push_back({node.node, node.role == zookeeper, node.quorum});
    }
}

std::vector<CutLink> stage_cuts(const Facts& facts) {
    std::vector<CutLink> cuts;
    for (const auto& [direction, since] : facts.cuts) {
        const auto [from, to] = direction;
        const bool is_one_way = !facts.cuts.contains({to, from});
        if (to < from && !is_one_way) continue;
        if (facts.is_visible(from) && facts.is_visible(to)) cuts.push_back({from, to, is_one_way});
    }
    return cuts;
}

}  // namespace

void rebuild_model(StageModel& model,
                   const Facts& facts,
                   std::map<PartitionName, std::uint64_t>& revisions) {
    std::vector<StageBroker> old_brokers = std::exchange(model.brokers, {});
    model.producers.clear();
    model.voters.clear();
    model.groups.clear();
    for (const NodeFacts& node : facts.nodes) {
        if (facts.is_visible(node.node.id)) add_stage_node(model, facts, node);
    }
    add_logs(model, old_brokers, facts, revisions);
    model.topics = stage_topics(facts);
    model.cuts = stage_cuts(facts);

    // A group without consumers stays for as long as it has a bookmark.
    for (const auto& [name, partition] : facts.partitions) {
        for (const auto& [group, bookmark] : partition.bookmarks)
            stage_group(model.groups, facts, group);
    }
}

}  // namespace glasslog::gui::pace
