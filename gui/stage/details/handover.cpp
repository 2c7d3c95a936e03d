// What becomes of the records that the leader lacks: a producer sends the unconfirmed ones again,
// unless it uses acks=0, and a former leader deletes its copies when it returns.

#include "gui/stage/details/shown_logs.hpp"
#include "gui/stage/details/subjects.hpp"

#include <algorithm>

namespace glasslog::gui::pace {
namespace {

bool had_reached_former_leader(const PartitionFacts& partition, const Tile& tile) {
    const RecordFacts* const record = partition.find({tile.offset, tile.epoch});
    if (record == nullptr || record->number < 0) return false;
    return std::ranges::any_of(partition.records, [&](const auto& entry) {
        return entry.first.epoch < tile.epoch && entry.second.producer == record->producer &&
               entry.second.number == record->number;
    });
}

void bracket_resent_records(const ShownLog& leader, const StageModel& model) {
    std::vector<Offset> offsets;
    for (const Tile& tile : leader.log.tiles) {
        if (model.is_news(tile.stored) && had_reached_former_leader(leader.partition, tile))
            offsets.push_back(tile.offset);
    }
    if (offsets.empty()) return;
    const Phrase text = plural("%1 was sent again", "%1 were sent again", offsets.size());
    leader.add_span(offsets.front(), offsets.back() + 1, {text, Tone::good});
}

void bracket_deleted_records(const ShownLog& follower, const StageModel& model) {
    const std::optional<Instant> truncated =
        follower.partition.log_on(follower.broker.id)->truncated;
    if (!truncated || !model.is_news(*truncated)) return;
    std::vector<Offset> offsets;
    std::vector<std::string> keys;
    for (const Place place : follower.partition.lost) {
        const RecordFacts* const record = follower.partition.find(place);
        if (!record || !record->appended || record->appended->node != follower.broker.id) continue;
        offsets.push_back(place.offset);
        keys.push_back(record->content.key);
        if (place.offset < follower.log.end) continue;
        follower.annotation.tiles[place.offset] = {
            {TileMark::Form::faded, {{}, Tone::harm, Icon::bin}},
            record->content};
    }
    if (offsets.empty()) return;
    const auto [first, last] = std::ranges::minmax(offsets);
    follower.add_span(first, last + 1, {phrase("has deleted %1", join(keys, ", ")), Tone::harm});
}

// With acks=0, a record counts as written before it arrives.
Tray undelivered_records(const ProducerFacts& producer) {
    Tray tray{{phrase("on no broker"), Tone::harm}};
    for (const auto& [number, offer] : producer.offers) {
        if (offer.confirmed) tray.chips.push_back({offer.content, {.frame = Tone::harm}});
    }
    return tray;
}

class HandoverAnnotator final : public Annotator {
public:
    void annotate(const Facts& facts, StageModel& model) const override {
        if (!model.draws(StageDetail::confirmations)) return;
        for (const ShownLog& shown : shown_logs(facts, model)) {
            if (shown.broker.id == shown.partition.leader) {
                bracket_resent_records(shown, model);
            } else {
                bracket_deleted_records(shown, model);
            }
        }
        for (const NodeFacts& node : facts.nodes) {
            if (!facts.has_cut_link(node.node.id)) continue;
            Tray tray = undelivered_records(node.producer);
            if (!tray.chips.empty())
                model.annotations.nodes[node.node.id].trays.push_back(std::move(tray));
        }
    }
};

}  // namespace

std::unique_ptr<Annotator> make_handover() {
    return std::make_unique<HandoverAnnotator>();
}

}  // namespace glasslog::gui::pace
