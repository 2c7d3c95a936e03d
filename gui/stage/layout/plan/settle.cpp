#include "gui/stage/layout/plan/columns.hpp"

#include <algorithm>
#include <cmath>
#include <map>

namespace glasslog::gui::staging {
namespace {

// What all replicas of a partition must show. They scroll together, so that copies are aligned.
struct Extent {
    std::int64_t start = INT64_MAX;
    std::int64_t end = 0;
    std::int64_t oldest_tile = INT64_MAX;
    bool has_trouble = false;  // a row has a label that must not be left out
    bool is_waiting = false;   // the leader must say for which broker it waits
    double indent = 0;
    double widening = 0;          // what each tile gains for a long key
    std::optional<double> first;  // chosen by the first row that is settled
};

// True if the leader waits for a copy that will not come soon.
bool is_waiting_in_vain(const StageModel& model, const StageBroker& leader, const StageLog& log) {
    return std::ranges::any_of(model.brokers, [&](const StageBroker& other) {
        return std::ranges::count(log.lacking, other.node.id) > 0 &&
               (!other.node.is_up() || is_cut(model, leader.node.id, other.node.id));
    });
}

void include(Extent& extent, const RowPlan& row) {
    const StageLog& log = *row.log;
    extent.start = std::min(extent.start, log.start.value());
    extent.end = std::max(extent.end, log.end.value());

    if (row.is_main) {
        for (const LostRecord& lost : row.partition->lost)
            extent.end = std::max(extent.end, lost.id.offset.value() + 1);
        if (!row.partition->lost.empty()) extent.has_trouble = true;
    }
    if (log.tiles.empty()) return;
    extent.end = std::max(extent.end, log.tiles.back().offset.value() + 1);
    extent.oldest_tile = std::min(extent.oldest_tile, log.tiles.front().offset.value());
    if (log.tiles.back().state == TileState::doomed) extent.has_trouble = true;
}

// Returns the width that stays free for a note after the newest tile.
double note_room(RowStyle style, double strip_width, const Extent& extent) {
    const bool is_wide = strip_width > 340;
    if (style == RowStyle::thin) return 0;
    if (extent.is_waiting) return is_wide ? 150 : 80;
    if (style == RowStyle::shelf) return 0;
    return extent.has_trouble ? 80 : 0;
}

// The newest tiles are visible, unless the user follows an older record or drags a bookmark.
std::int64_t first_visible(const Extent& extent, const RowPlan& row, const StageView& view) {
    std::int64_t first = std::max(extent.start, extent.end - row.place_count);
    const PartitionName& partition = row.partition->name;
    if (view.selected && view.selected->kind == Subject::Kind::record) {
        const RecordId& record = view.selected->record;
        if (record.partition == partition && record.offset.value() >= extent.oldest_tile)
            first = std::min(first, record.offset.value());
    }
    if (view.dragged_bookmark && view.dragged_bookmark->to.partition == partition)
        first = std::min(first, view.dragged_bookmark->to.offset.value());
    return first;
}

// Returns the width that each tile gains so that the longest key is whole. Tiles are wider only
// while all of them fit, with room to spare for the next record and a note.
double widening_for_keys(const Plan& plan, const RowPlan& row, const Extent& extent) {
    constexpr Letters letters{Color::on_key, type::pixels_min, Weight::bold};
    constexpr double tile_width_max = 112;
    constexpr double spare_width = 130;
    const Density& density = plan.density;
    const double room = strip_of(row, density).width - spare_width;
    const auto count = double(extent.end - extent.start + 1);
    if (plan.is_upright || density.style == RowStyle::thin || count * density.pitch > room)
        return 0;
    double widest = 0;
    for (const Tile& tile : row.log->tiles)
        widest = std::max(widest, letters.width(tile.content.key.substr(0, 32)));
    if (widest + 3 <= density.tile.width) return 0;
    const double gain = std::min(std::ceil(widest) + 14, tile_width_max) - density.tile.width;
    return count * (density.pitch + gain) <= room ? gain : 0;
}

// Fills the strip with places. If older tiles do not fit, some room is kept to say so.
void choose_places(RowPlan& row,
                   const Extent& extent,
                   const Density& density,
                   const StageView& view) {
    constexpr double stub_width = 30;
    row.strip = strip_of(row, density);
    row.tile_width = density.tile.width + extent.widening;
    row.pitch = density.pitch + extent.widening;
    const double room = row.strip.width - note_room(density.style, row.strip.width, extent) +
                        row.pitch - row.tile_width;
    row.place_count = std::max(int(room / row.pitch), 1);
    if (density.style == RowStyle::thin || first_visible(extent, row, view) == extent.start) return;
    row.indent = stub_width;
    row.place_count = std::max(int((room - stub_width) / row.pitch), 1);
}

// Lets boxes glide up and down. Widths follow at once, so that nothing leaves the room.
class Glider {
public:
    Glider(Easing& easing, Tools tools)
        : easing_(easing), prefix_("stage" + std::to_string(int(tools)) + "/") {}

    // Returns the distance by which the box is away from its place. `base` is the place of what
    // holds it, and `shift` the distance by which that is away.
    double glide(const std::string& name, Box& box, double base, double shift = 0) {
        if (box.empty()) return 0;
        const double target = box.y;
        box.y = base + shift + of(name + "/y", box.y - base);
        box.height = of(name + "/height", box.height);
        return box.y - target;
    }

    double of(const std::string& name, double target) { return easing_.of(prefix_ + name, target); }

private:
    Easing& easing_;
    std::string prefix_;
};

void glide_broker(Glider& glider, BrokerPlan& card, double top) {
    const std::string& name = card.broker->node.name;
    const double base = card.box.y;
    const double shift = glider.glide(name, card.box, top);
    for (RowPlan& row : card.rows)
        glider.glide(name + "/" + row.partition->name.text(), row.box, base, shift);
    for (RowPlan& square : card.squares)
        square.box.y += shift;
    for (Box* box : {&card.squares_label, &card.more_rows.box, &card.more_squares.box})
        box->y += shift;
}

void glide_cards(Glider& glider, Plan& plan) {
    const double top = plan.room.y;
    for (ProducerPlan& card : plan.producers) {
        glider.glide(card.producer->node.name, card.box, top);
        card.port = glider.of(card.producer->node.name + "/port", card.port);
    }
    for (BrokerPlan& card : plan.brokers)
        glide_broker(glider, card, top);
    for (GroupPlan& frame : plan.groups) {
        const std::string name = "group/" + frame.group->name;
        glider.glide(name, frame.box, top);
        glider.glide(name + "/add", frame.add_consumer, top);
        for (ConsumerPlan& card : frame.consumers)
            glider.glide(card.consumer->node.name, card.box, top);
    }
    glider.glide("add/producer", plan.add_producer, top);
    glider.glide("add/broker", plan.add_broker, top);
    glider.glide("add/group", plan.add_group, top);
    glider.glide("bar/topic", plan.topic_bar, top);
    glider.glide("bar/consumers", plan.consumers_heading, top);
}

}  // namespace

Box RowPlan::place_of(double offset) const {
    return {strip.x + indent + (offset - first) * pitch, strip.y, tile_width, strip.height};
}

Box RowPlan::place_near(Offset offset) const {
    return place_of(std::clamp(double(offset.value()), first, first + place_count - 1));
}

void settle(Plan& plan, const StageModel& model, const StageView& view, Easing& easing) {
    Glider glider(easing, view.tools);
    glide_cards(glider, plan);

    std::map<const StagePartition*, Extent> extents;
    for (const BrokerPlan& card : plan.brokers) {
        for (const RowPlan& row : card.rows) {
            Extent& extent = extents[row.partition];
            include(extent, row);
            if (is_waiting_in_vain(model, *card.broker, *row.log)) extent.is_waiting = true;
        }
    }
    for (const BrokerPlan& card : plan.brokers) {
        for (const RowPlan& row : card.rows) {
            if (!row.is_main || model.cast.icon_of(row.topic->name)) continue;
            Extent& extent = extents[row.partition];
            extent.widening = glider.of("widening/" + row.partition->name.text(),
                                        widening_for_keys(plan, row, extent));
        }
    }
    const Density& density = plan.density;
    for (BrokerPlan& card : plan.brokers) {
        for (RowPlan& row : card.rows) {
            Extent& extent = extents[row.partition];
            row.growth =
                glider.of("growth/" + card.broker->node.name + "/" + row.partition->name.text(),
                          row.is_large() ? 1 : 0);
            choose_places(row, extent, density, view);
            if (!extent.first) {
                const std::string name = row.partition->name.text();
                extent.first = glider.of("first/" + name, double(first_visible(extent, row, view)));
                extent.indent = glider.of("indent/" + name, row.indent);
            }
            row.first = *extent.first;
            row.indent = extent.indent;
            const double lane = row.place_near(Offset(extent.end - 1)).center().x + row.pitch;
            plan.copy_lane = std::max(plan.copy_lane, lane);
        }
    }
}

}  // namespace glasslog::gui::staging
