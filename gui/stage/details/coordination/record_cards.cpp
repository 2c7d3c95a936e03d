#include "gui/stage/details/coordination/record_cards.hpp"

#include "gui/controls/shapes.hpp"

#include <algorithm>

namespace glasslog::gui::pace {
namespace {

CardTile card_tile_of(const Content& content, CardTile::Form form) {
    return {.text = {"%1", {content.key.empty() ? content.value : content.key}},
            .color = color_of_key(content.key),
            .form = form};
}

void add_lost_tiles(const StageModel& model, NodeCard& card) {
    for (const StageTopic& topic : model.topics) {
        for (const StagePartition& partition : topic.partitions) {
            if (partition.leader != card.node.id || partition.lost.empty()) continue;
            card.title = {plural("%1 record lost", "%1 records lost", partition.lost.size()),
                          Tone::harm};
            for (const LostRecord& lost : partition.lost)
                card.tiles.push_back(card_tile_of(lost.content, CardTile::Form::lost));
        }
    }
}

NodeCard card_of_producer(const StageProducer& producer) {
    NodeCard card{producer.node, Icon::shop, {{phrase("producer"), Tone::muted}}};
    card.lines.push_back({plural("%1 delivered", "%1 delivered", producer.confirmed_count),
                          Tone::good,
                          Icon::check});
    if (producer.queued.empty()) return card;
    card.title = {phrase("waiting"), Tone::warning, Icon::clock};
    for (const Content& content : producer.queued)
        card.tiles.push_back(card_tile_of(content, CardTile::Form::original));
    return card;
}

}  // namespace

std::string card_name(const Facts& facts, NodeId node) {
    const NodeFacts* const known = facts.node(node);
    return known == nullptr ? std::string() : known->node.name;
}

NodeCard card_with_records(const StageModel& model, const StageBroker& broker) {
    using enum CardTile::Form;
    NodeCard card{broker.node};
    const auto log = std::ranges::max_element(broker.logs, {}, &StageLog::end);
    if (log == broker.logs.end()) return card;
    const bool leads = log->role == ReplicaRole::leader;
    card.title = {phrase("topic %1", log->partition.topic), Tone::muted};
    if (broker.node.is_up() && model.brokers.size() > 1) {
        card.title =
            leads ? Caption{phrase("leader of %1", log->partition.topic), Tone::plain, Icon::crown}
                  : Caption{phrase("copy of %1", log->partition.topic), Tone::muted};
    }
    // A card has no room for the spans of the detail `disk`, so it describes its newest records.
    const auto notes = model.annotations.logs.find({broker.node.id, log->partition});
    if (notes != model.annotations.logs.end() && !notes->second.spans.empty() &&
        !log->tiles.empty())
        card.lines.push_back(notes->second.spans.back().caption);
    add_lost_tiles(model, card);
    for (const Tile& tile : log->tiles) {
        const bool is_arriving = tile.state == TileState::arriving;
        card.tiles.push_back(card_tile_of(tile.content,
                                          is_arriving ? awaited
                                          : leads     ? original
                                                      : copy));
        card.tiles.back().record = RecordId{log->partition, tile.offset, tile.epoch};
    }
    return card;
}

void add_producer_cards(const Facts& facts, const StageModel& model, Coordination& picture) {
    for (const StageProducer& producer : model.producers) {
        picture.clients.push_back(card_of_producer(producer));
        const auto is_written = [&](const StageLog& log) {
            return log.role == ReplicaRole::leader && log.partition.topic == producer.topic;
        };
        for (const StageBroker& broker : model.brokers) {
            if (!broker.node.is_up() || std::ranges::none_of(broker.logs, is_written)) continue;
            const bool is_cut = facts.cut_since(producer.node.id, broker.node.id).has_value();
            picture.links.push_back(
                {CardLink::Kind::writes, producer.node.id, broker.node.id, is_cut});
        }
    }
}

void link_peers(const Facts& facts, const std::vector<NodeCard>& cards, Coordination& picture) {
    for (auto one = cards.begin(); one != cards.end(); ++one) {
        for (auto other = one + 1; other != cards.end(); ++other) {
            if (!one->node.is_up() || !other->node.is_up()) continue;
            const bool is_cut = facts.cut_since(one->node.id, other->node.id).has_value();
            picture.links.push_back({CardLink::Kind::peers, one->node.id, other->node.id, is_cut});
        }
    }
}

}  // namespace glasslog::gui::pace
