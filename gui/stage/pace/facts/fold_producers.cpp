// The way of a record from its producer into a log, its confirmation, and its loss.

#include "core/protocol/errors.hpp"
#include "gui/stage/pace/facts/fold.hpp"

#include <algorithm>

namespace glasslog::gui::pace {
namespace {

constexpr std::size_t offers_max = 1'024;

NodeFacts* producer_node(Facts& facts, NodeId id) {
    NodeFacts* const node = facts.node(id);
    return node != nullptr && node->is_producer() ? node : nullptr;
}

// The topic of a job is the one that it reads, and that of a connector is the one with its rows.
void note_written_topic(NodeFacts& node, const std::string& topic) {
    if (node.role == trace::NodeRole::producer || node.topic.empty()) node.topic = topic;
}

// Without a response, and after these two errors, the leader may have appended the records.
void note_failure(ProducerFacts& producer, Failure failure, std::int64_t count) {
    using protocol::WireError;
    const WireError error{failure.error};
    producer.failure = failure;
    producer.failed_count += count;
    if (failure.error < 0 || error == WireError::request_timed_out ||
        error == WireError::not_enough_replicas_after_append)
        producer.uncertain_count += count;
}

Offer* offer_of(Facts& facts, const RecordFacts& record) {
    NodeFacts* const node = producer_node(facts, record.producer);
    if (node == nullptr) return nullptr;
    const auto offer = node->producer.offers.find(record.number);
    return offer == node->producer.offers.end() ? nullptr : &offer->second;
}

void list_as_confirmed(ProducerFacts& producer, const RecordId& id, const Content& content) {
    producer.confirmed.emplace_back(id, content);
    if (producer.confirmed.size() > tiles_max) producer.confirmed.pop_front();
}

// A former leader that is cut off can still confirm records, which are lost from the beginning.
void confirm_record(Facts& facts, const RecordId& id, Origin at) {
    PartitionFacts* const partition = facts.edit(id.partition);
    const Place place{id.offset, id.epoch};
    RecordFacts* const record = partition == nullptr ? nullptr : partition->find(place);
    if (record == nullptr) return;
    record->producer = at.node;
    record->confirmed = at.time;
    if (partition->is_abandoned(place)) facts.doubtful.insert(id.partition);
}

// An offset can have had several records. A confirmation is about the newest one that can be the
// producer's.
std::optional<RecordId> confirmed_at(const Facts& facts,
                                     const PartitionName& name,
                                     Offset offset,
                                     NodeId producer) {
    const PartitionFacts* const partition = facts.partition(name);
    if (partition == nullptr || !is_sound(offset)) return std::nullopt;
    std::optional<RecordId> id;
    auto entry = partition->records.lower_bound({offset, no_leader_epoch});
    for (; entry != partition->records.end() && entry->first.offset == offset; ++entry) {
        const NodeId sender = entry->second.producer;
        if (sender == producer || sender == no_node) id = {name, offset, entry->first.epoch};
    }
    return id;
}

template <typename Kind>
bool note_content(Facts& facts, const Kind& k) {
    PartitionFacts* const partition = is_sound(k.offset) ? facts.edit(partition_in(k)) : nullptr;
    if (partition == nullptr) return false;
    RecordFacts* const record = partition->find({k.offset, no_leader_epoch});
    if (record == nullptr || record->content.is_known) return false;
    record->content = {k.key, k.value, true};
    return true;
}

void mark_lost(Facts& facts, const RecordId& id, RecordFacts& record, Sighting by) {
    PartitionFacts& partition = *facts.edit(id.partition);
    record.lost = by;
    partition.lost.push_back({id.offset, id.epoch});
    if (partition.lost.size() > tiles_max) partition.lost.pop_front();
    NodeFacts* const node = producer_node(facts, record.producer);
    if (node == nullptr) return;
    ++node->producer.lost_count;
    std::erase_if(node->producer.confirmed, [&](const auto& one) { return one.first == id; });
}

void mark_found(Facts& facts, const RecordId& id, RecordFacts& record) {
    record.lost.reset();
    std::erase(facts.edit(id.partition)->lost, Place{id.offset, id.epoch});
    if (NodeFacts* const node = producer_node(facts, record.producer)) --node->producer.lost_count;
}

void review_partition(Facts& facts, const PartitionName& name, Instant time, LossChange& change) {
    PartitionFacts* const partition = facts.edit(name);
    const LogFacts* const log = partition == nullptr ? nullptr : partition->leader_log();
    if (log == nullptr) return;
    for (auto& [place, record] : partition->records) {
        if (!record.confirmed || !record.appended) continue;
        const RecordId id{name, place.offset, place.epoch};
        if (!record.lost && log->spans.lacks(place)) {
            mark_lost(facts, id, record, {partition->leader, time});
            change = {true, change.partition.value_or(name)};
        } else if (record.lost &&
                   log->spans.newest(place.offset, place.offset + 1, 1) == std::vector{place}) {
            mark_found(facts, id, record);
            change.has_changed = true;
        }
    }
}

}  // namespace

bool fold(Facts& facts, Origin at, const kinds::RecordOffered& k) {
    NodeFacts* const node = producer_node(facts, at.node);
    if (node == nullptr) return false;
    node->topic = k.topic;
    ProducerFacts& producer = node->producer;
    producer.reports_offers = true;
    ++producer.waiting_count;
    producer.offers[k.number] = {at.time, {k.key, k.value, true}};
    if (producer.offers.size() > offers_max) producer.offers.erase(producer.offers.begin());
    return true;
}

bool fold(Facts& facts, Origin at, const kinds::RecordProduced& k) {
    NodeFacts* const node = producer_node(facts, at.node);
    const PartitionFacts* const known = facts.partition(partition_in(k));
    if (known == nullptr || known->senders.contains(at.node)) return false;
    if (known->senders.size() == nodes_max) return false;
    facts.edit(partition_in(k))->senders.insert(at.node);
    if (node != nullptr) note_written_topic(*node, k.topic);
    return true;
}

bool fold(Facts& facts, Origin /*at*/, const kinds::RecordStored& k) {
    const RecordId id{partition_in(k), k.offset, k.leader_epoch};
    PartitionFacts* const partition = is_sound(k.offset) ? facts.edit(id.partition) : nullptr;
    if (partition == nullptr) return false;
    RecordFacts& record = partition->remember({id.offset, id.epoch});
    record.content = {k.key, k.value, true};
    record.number = k.number;
    record.partition_count = static_cast<int>(facts.partitions_of(k.topic).size());
    NodeFacts* const sender = facts.node_named(k.producer);
    if (sender == nullptr) return true;
    record.producer = sender->node.id;
    note_written_topic(*sender, k.topic);

    Offer* const offer = offer_of(facts, record);
    if (offer == nullptr) return true;
    record.offered = offer->time;
    offer->record = id;
    offer->has_left = offer->has_left || record.has_left_producer;
    if (!offer->confirmed) return true;
    record.is_unanswered = true;
    confirm_record(facts, id, {*offer->confirmed, record.producer});
    list_as_confirmed(sender->producer, id, record.content);
    sender->producer.offers.erase(k.number);
    return true;
}

bool fold(Facts& facts, Origin at, const kinds::RecordSettled& k) {
    NodeFacts* const node = producer_node(facts, at.node);
    if (node == nullptr) return false;
    ProducerFacts& producer = node->producer;
    producer.waiting_count = std::max<std::int64_t>(0, producer.waiting_count - 1);
    if (k.error != 0) {
        note_failure(producer, {at.time, k.error}, 1);
        if (const auto offer = producer.offers.extract(k.number))
            producer.failed.push_back(offer.mapped().content);
        if (producer.failed.size() > tiles_max) producer.failed.pop_front();
        return true;
    }

    ++producer.confirmed_count;
    const auto offer = producer.offers.find(k.number);
    if (offer == producer.offers.end()) return true;
    std::optional<RecordId> id = offer->second.record;
    if (k.offset != no_offset && (!id || id->offset != k.offset))
        id = confirmed_at(facts, partition_in(k), k.offset, at.node);
    if (!id) {
        offer->second.confirmed = at.time;
        return true;
    }
    confirm_record(facts, *id, at);
    list_as_confirmed(producer, *id, offer->second.content);
    producer.offers.erase(offer);
    return true;
}

bool fold(Facts& facts, Origin at, const kinds::ProduceAcked& k) {
    NodeFacts* const node = producer_node(facts, at.node);
    if (node == nullptr || node->producer.reports_offers) return false;
    if (k.count <= 0 || k.count > INT32_MAX) return false;
    note_written_topic(*node, k.topic);
    if (node->topic != k.topic) return false;
    node->producer.confirmed_count += k.count;
    if (!is_sound(k.base)) return true;
    const PartitionName name = partition_in(k);
    for (std::int64_t i = std::max<std::int64_t>(0, k.count - remembered_offsets); i < k.count;
         ++i) {
        if (const auto id = confirmed_at(facts, name, k.base + i, at.node))
            confirm_record(facts, *id, at);
    }
    return true;
}

bool fold(Facts& facts, Origin at, const kinds::ProduceFailed& k) {
    NodeFacts* const node = producer_node(facts, at.node);
    if (node == nullptr || node->producer.reports_offers) return false;
    note_failure(node->producer,
                 {at.time, k.error},
                 std::clamp<std::int64_t>(k.count, 0, INT32_MAX));
    return true;
}

bool fold(Facts& facts, Origin /*at*/, const kinds::ValueWritten& k) {
    return note_content(facts, k);
}

bool fold(Facts& facts, Origin /*at*/, const kinds::ValueRead& k) {
    return note_content(facts, k);
}

RecordFacts& send_off(Facts& facts, PartitionFacts& partition, Place place) {
    RecordFacts& record = partition.remember(place);
    record.has_left_producer = true;

    // Without a record_stored, the producer is certain only if there has been no other one.
    if (record.producer == no_node && partition.senders.size() == 1 &&
        facts.timing == Timing::simulated)
        record.producer = *partition.senders.begin();
    if (Offer* const offer = offer_of(facts, record)) offer->has_left = true;
    return record;
}

LossChange review_losses(Facts& facts, Instant time) {
    LossChange change;
    for (const PartitionName& name : std::exchange(facts.doubtful, {}))
        review_partition(facts, name, time, change);
    return change;
}

}  // namespace glasslog::gui::pace
