#include "gui/stage/layout/story/middle.hpp"

#include "gui/stage/layout/plan/columns.hpp"

#include <algorithm>

namespace glasslog::gui::staging::story {
namespace {

constexpr double card_gap = 10;
constexpr double board_gap = 26;  // has room for an arrow
constexpr double card_inset = 12;
constexpr double tile_width_max = 96;
constexpr std::int64_t shown_tiles_max = 16;

// Names the only topic, if the labels of its logs do not.
Scene topic_heading(const Script& script, double width) {
    const StageModel& model = script.model;
    if (model.topics.size() != 1) return Scene();
    const StageTopic& topic = model.topics.front();
    const bool is_alone = model.brokers.size() == 1;
    if (is_alone && topic.partitions.size() == 1) return Scene();
    const Sketcher sketcher = script.sketcher(is_alone ? 19 : 17);
    const Letters strong{Color::text, sketcher.pixels, Weight::bold};
    const bool is_headless =
        script.has_replicas() &&
        std::ranges::count(topic.partitions, no_node, &StagePartition::leader) > 0;
    return flow(
        {sketcher.caption(
             {is_alone ? phrase("topic") : phrase("cluster with the topic"), Tone::muted},
             width),
         sketcher.caption({script.name_of(topic.name), strong}, {}, width),
         is_headless ? sketcher.caption({phrase("no leader"), Tone::harm, Icon::warning}, width)
                     : Scene()},
        width,
        4);
}

}  // namespace

Middle::Middle(const Script& script, Size room)
    : script_(&script), room_(room), heading_(topic_heading(script, room.width - 40)) {
    for (const BrokerPlan& listed :
         list_brokers(script.model, script.has_replicas() ? Layer::replicas : Layer::records))
        add_card(listed);
    if (cards_.size() == 1) heading_ = Scene();
    align_replicas();
    for (const Board& board : script.model.annotations.boards) {
        if (board.column == Board::Column::brokers)
            boards_.push_back({&board, script.sketcher(16).board(board, room.width)});
    }
    for (const bool is_tight : {false, true}) {
        consider({true, {true, is_tight}});
        if (room.width < 480) continue;
        consider({true, {false, is_tight}});
        consider({false, {false, is_tight}});
    }
}

void Middle::add_card(const BrokerPlan& listed) {
    const Script& script = *script_;
    const Portrait portrait = portrait_of(script, listed);
    const StageNode& node = *portrait.node;
    const bool is_alone = script.model.brokers.size() == 1;
    const double room = room_.width - 40;
    const Sketcher sketcher = script.sketcher(is_alone ? 19 : 17);
    TextRun name{script.name_of(node.name),
                 type::heading.in(node.is_up() ? Color::text : Color::text_soft)};
    if (is_narrow()) name.letters.pixels = 18;
    const double narrow = listed.rows.empty() ? room : head_width() - 8;
    std::vector<Scene> line{sketcher.caption(name, portrait.icon, room)};
    Scene column = sketcher.caption(name, portrait.icon, narrow);
    const auto add = [&](const Caption& words) {
        const double indent = words.icon || is_narrow() ? 6 : 32;  // aligns the words with the name
        line.push_back(sketcher.caption(words, room));
        Scene text = sketcher.caption(words, narrow - indent);
        if (text.size().height > 30) text = script.sketcher(15).caption(words, narrow - indent);
        stack(column, std::move(text), 4, indent);
    };
    add({portrait.kind, Tone::muted});
    if (is_alone) {
        line.push_back(heading_);
        stack(column, topic_heading(script, narrow), 4);
    }
    std::ranges::for_each(portrait.states, add);
    Card card{listed.broker,
              flow(std::move(line), room, 16),
              std::move(column),
              script.sketcher(16).trays(portrait.trays, room)};
    for (const RowPlan& row : listed.rows) {
        const Shelf& shelf =
            card.shelves.emplace_back(script, *listed.broker, row, std::min(room - 16, 420.0));
        label_width_ = std::max(label_width_, shelf.label_beside.size().width);
        tile_width_min_ = std::max(tile_width_min_, std::min(shelf.tile_width_min, room / 3));
    }
    cards_.push_back(std::move(card));
}

void Middle::align_replicas() {
    std::map<const StagePartition*, std::pair<Offset, Offset>> extents;
    for (const Card& card : cards_) {
        for (const Shelf& shelf : card.shelves) {
            auto& [start, end] =
                extents.try_emplace(shelf.row.partition, shelf.start, shelf.end).first->second;
            start = std::min(start, shelf.start);
            end = std::max(end, shelf.end);
            tile_count_ = std::max(tile_count_, int(std::min(end - start, shown_tiles_max)));
        }
    }
    for (Card& card : cards_) {
        for (Shelf& shelf : card.shelves)
            std::tie(shelf.start, shelf.end) = extents[shelf.row.partition];
    }
}

// Finds the largest tiles of an arrangement, and keeps it if it is the best so far.
void Middle::consider(Style style) {
    if (cost_ == 0) return;
    ShelfStyle& shelves = style.shelves;
    shelves.indent = shelves.has_labels_above || label_width_ == 0 ? 14 : label_width_ + 30;
    shelves.strip_width = room_.width - 2 * card_inset -
                          (style.has_heads_above ? 0 : head_width()) - shelves.indent - 10;
    if (!shelves.has_labels_above &&
        shelves.strip_width < std::max(3 * tile_width_min_, is_narrow() ? 170.0 : 260.0))
        return;

    // The size changes only with every second record.
    const double share = shelves.strip_width / std::max(tile_count_ + tile_count_ % 2,
                                                        script_->has_one_log_each() ? 8 : 6);
    const double gap = share >= tile_width_min_ + 14 ? 8 : 5;
    const double width =
        std::max(std::min(std::floor(share - gap), std::max(tile_width_max, tile_width_min_ + 24)),
                 tile_width_min_);
    const double height_min =
        script_->model.draws(StageDetail::values) ? valued_tile_height_min : 26;
    double excess = 0;
    for (double height = std::clamp(std::round(width * 0.9), height_min + 8, 86.0);; height -= 3) {
        height = std::max(height, height_min);
        shelves.tile = {std::min(width, std::round(std::max(height * 1.3, tile_width_min_ + 22))),
                        height};
        shelves.pitch = shelves.tile.width + gap;
        shelves.place_count = std::max(int((shelves.strip_width + gap) / shelves.pitch), 2);
        excess = std::max(height_of(style) - room_.height, 0.0);
        if (excess == 0 || height == height_min) break;
    }
    const bool is_usual = style.has_heads_above == (cards_.size() == 1);
    const double smallness = std::max(52 - shelves.tile.height, 0.0) +
                             std::max(tile_width_min_ + 8 - shelves.tile.width, 0.0);
    const int hidden_count = std::max(tile_count_ - shelves.place_count, 0);
    const double cost = smallness + (shelves.is_tight ? cost_of::tightness : 0) +
                        (is_usual ? 0 : cost_of::unusual_heads) +
                        hidden_count * cost_of::hidden_tile + excess * cost_of::scrolled_pixel;
    if (cost >= cost_) return;
    cost_ = cost;
    style_ = style;
}

double Middle::padding(const Style& style) const {
    return cards_.size() == 1 && !style.shelves.is_tight ? 12 : 6;
}

double Middle::shelf_gap(const Style& style) const {
    return cards_.size() == 1 || style.shelves.has_labels_above ? 8 : 2;
}

double Middle::shelves_height(const Card& card, const Style& style) const {
    double sum = -shelf_gap(style);
    for (const Shelf& shelf : card.shelves)
        sum += ShelfFit(shelf, style.shelves).height() + shelf_gap(style);
    return std::max(sum, 0.0);
}

double Middle::height_of(const Card& card, const Style& style) const {
    const double shelves = shelves_height(card, style);
    const double trays = card.trays.size().height;
    const double body = style.has_heads_above
                            ? card.head_above.size().height + padding(style) + shelves
                            : std::max(card.head_beside.size().height + 4, shelves);
    return body + 2 * padding(style) + (trays > 0 ? trays + 14 : 0);
}

double Middle::height_of(const Style& style) const {
    double sum = heading_.size().height > 0 ? heading_.size().height + 8 : 0;
    for (const Card& card : cards_)
        sum += height_of(card, style) + card_gap;
    for (const PlacedBoard& board : boards_)
        sum += board.face.size().height + board_gap;
    return sum - card_gap;
}

// The shelves share the `slack`, by which the card is higher than it must be.
BrokerPlan Middle::place_card(const Card& card, Box box, double slack) const {
    const ShelfStyle& style = style_.shelves;
    const double left = box.x + card_inset + (style_.has_heads_above ? 0 : head_width());
    double y = box.y + padding(style_);
    if (style_.has_heads_above) {
        y += card.head_above.size().height + padding(style_);
    } else {
        slack += std::max(card.head_beside.size().height + 4 - shelves_height(card, style_), 0.0);
    }
    BrokerPlan placed{card.broker, box};
    for (const Shelf& shelf : card.shelves) {
        const ShelfFit fit(shelf, style);
        const double more = std::floor(slack / double(card.shelves.size()) / 2);
        RowPlan& row = placed.rows.emplace_back(shelf.row);
        row.box = {left, y, box.right() - card_inset - left, fit.height() + 2 * more};
        row.strip = {left + style.indent, y + more + fit.above, style.strip_width, fit.tile_height};
        row.flag_line = fit.flag_line.translated(row.strip.top_left());
        row.tile_width = style.tile.width;
        row.pitch = style.pitch;
        row.indent = fit.stub;
        row.place_count = style.place_count - (fit.stub > 0 ? 1 : 0);
        row.first = double(fit.first.value());
        y = row.box.bottom() + shelf_gap(style_);
    }
    return placed;
}

double Middle::place(Plan& plan, std::vector<PlacedBoard>& boards, Box column) {
    const Size tile = style_.shelves.tile;
    plan.density = {.style = RowStyle::story, .header = 64, .tile = tile};
    plan.density.tile_pixels =
        std::clamp(int(std::min(tile.height * 0.2 + 9, 14.5 * (tile.width - 4) / tile_width_min_)),
                   type::pixels_min,
                   24);

    // Spare height first widens the gaps and the cards, so that little of the stage stays blank.
    const auto count = double(cards_.size());
    const double needed = height_of(style_);
    const double spare = std::max(column.height - needed, 0.0);
    const double wider = std::floor(std::min(spare / count / 2, 10.0));
    const double slack = std::floor(
        std::max(std::min(spare / count - wider, 20.0), (column.height * 0.76 - needed) / count));
    double y = column.y + std::floor((spare - slack * count - wider * (count - 1)) / 2);
    if (heading_.size().height > 0) y += heading_.size().height + 8;
    for (const Card& card : cards_) {
        plan.brokers.push_back(
            place_card(card, {column.x, y, column.width, height_of(card, style_) + slack}, slack));
        y = plan.brokers.back().box.bottom() + card_gap + wider;
    }
    y = plan.brokers.back().box.bottom();
    for (PlacedBoard& board : boards_) {
        board.box = {column.x, y + board_gap, column.width, board.face.size().height};
        y = boards.emplace_back(board).box.bottom();
    }
    return y;
}

void Middle::draw(const Canvas& canvas) const {
    add_sketch(canvas.surface,
               "topic",
               heading_,
               canvas.plan.brokers.front().box.top_left() + Point(16, -heading_.size().height - 8));
    for (std::size_t i = 0; i < cards_.size(); ++i) {
        const Card& card = cards_[i];
        const BrokerPlan& placed = canvas.plan.brokers[i];
        const StageNode& node = card.broker->node;
        const std::size_t first = canvas.drawn_count();
        const Box box = placed.box;
        canvas.draw_node_card(node, box, false, 16);

        const Scene& head = style_.has_heads_above ? card.head_above : card.head_beside;
        const double trays = card.trays.size().height;
        const double above =
            style_.has_heads_above
                ? padding(style_) + 1
                : (box.height - (trays > 0 ? trays + 14 : 0) - head.size().height) / 2;
        const Box name{box.x + 16, box.y + above, head.size().width, head.size().height};
        canvas.scene.add(head, name.top_left());
        canvas.add_node(node, name, spoken(head));
        for (std::size_t row = 0; row < card.shelves.size(); ++row)
            draw_shelf(canvas, card.shelves[row], style_.shelves, placed.rows[row]);
        add_sketch(canvas.surface,
                   "trays/" + node.name,
                   card.trays,
                   {box.x + 20, box.bottom() - padding(style_) - trays - 4});
        canvas.fade_in(first, node.name);
    }
}

}  // namespace glasslog::gui::staging::story
