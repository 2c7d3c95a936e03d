#include "gui/stage/layout/drawing/parts.hpp"
#include "gui/stage/layout/plan/columns.hpp"

#include <algorithm>

namespace glasslog::gui::staging {
namespace {

bool has_lost_tiles(const RowPlan& row) {
    return std::ranges::any_of(row.log->tiles,
                               [&](const Tile& tile) { return is_lost(tile, row); });
}

// Draws what there is to say about a broker beside its name. Returns its longest wording.
std::string draw_broker_state(const Canvas& canvas, const BrokerPlan& card, Box line) {
    const Translator& tr = canvas.tr;
    const StageBroker& broker = *card.broker;
    const auto draw_as = [&](Wordings wordings, Color color, Weight weight) {
        const int pixels = canvas.plan.density.name_pixels > 18 ? 16 : 14;
        draw_fitting(canvas.scene,
                     {line.x, line.center().y + 1},
                     wordings,
                     {color, pixels, weight},
                     line.width);
        return *wordings.begin();
    };
    if (!broker.node.is_up()) {
        const std::string state = canvas.state_of(broker.node);
        if (line.width >= 22) draw_harm_cross(canvas.scene, {line.x + 7, line.center().y + 1}, 16);
        line = line.adjusted(18, 0, 0, 0);
        const bool is_noticed = broker.is_fenced && canvas.view.layer != Layer::records;
        return draw_as(
            {is_noticed ? state + " · " + tr("the controller has noticed") : state, state},
            Color::harm,
            Weight::semibold);
    }
    if (broker.is_fenced)
        return draw_as({tr("out of touch with the controller"), tr("out of touch")},
                       Color::warning,
                       Weight::semibold);
    if (broker.is_controller && canvas.view.layer != Layer::records) {
        const std::string news = news_of_controller(canvas, line.width - 110);
        const std::string role = tr("controller");
        if (news.empty())
            return draw_as({tr("also the controller"), role}, Color::text_soft, Weight::regular);
        return draw_as({role + ": " + news, role}, Color::accent, Weight::semibold);
    }
    const std::optional<Moment>& moment = canvas.model.moment;
    if (moment && moment->node == broker.node.name) {
        if (moment->kind == MomentKind::first_record)
            return draw_as({tr("takes records as the new leader")},
                           Color::accent,
                           Weight::semibold);
        if (moment->kind == MomentKind::switched_on)
            return draw_as({tr("is back")}, Color::good, Weight::semibold);
    }
    const Caption& status = annotation_of(canvas.model, broker.node.id).status;
    if (!status.empty())
        return draw_as({canvas.model.cast.text_of(status.text, tr)},
                       color_of(status.tone),
                       Weight::semibold);
    if (!card.rows.empty() || !card.squares.empty()) return {};
    return draw_as({broker.logs.empty() ? tr("has no partition yet") : tr("only holds copies")},
                   Color::text_soft,
                   Weight::regular);
}

void draw_broker_header(const Canvas& canvas, const BrokerPlan& card) {
    const Density& density = canvas.plan.density;
    const StageNode& node = card.broker->node;
    const bool is_shelf = density.style == RowStyle::shelf;
    const bool is_tight = density.header < 40;
    const double inset = is_shelf ? 20 : is_tight ? 12 : 14;
    Box line = card.box.adjusted(inset, 0, -inset, 0);
    line.y += is_tight ? 1 : is_shelf ? 4 : 2;
    line.height = density.header - (is_tight ? 1 : is_shelf ? 4 : 2);
    const std::size_t first_tool = canvas.surface.controls.size();
    line = canvas.add_node_switch(node, Anchor::Kind::broker, line);
    line = canvas.add_node_tool(node, Part::Kind::broker, line);
    const Box squares = card.squares_label;
    if (!squares.empty() && squares.y < line.bottom() - 4) line.width = squares.x - 6 - line.x;

    const Color color = node.is_up() ? Color::text : Color::text_soft;
    const double icon = density.name_pixels + 4.5;
    const Point at(line.x + icon / 2 + (is_shelf ? -2 : 1), line.center().y);
    draw_icon(canvas.scene,
              canvas.model.cast.icon_of(node.name).value_or(Icon::server),
              at,
              color,
              icon);
    const double x = at.x + icon / 2 + 7;
    const Box name = draw_name(canvas.scene,
                               {x, at.y},
                               canvas.name_of(node.name),
                               {color, density.name_pixels, Weight::bold},
                               line.right() - x - (node.is_up() ? 2 : 34));
    const std::string state =
        draw_broker_state(canvas, card, line.adjusted(name.right() + 10 - line.x, 0, -2, 0));
    canvas.add_node(node, {line.x - 6, at.y - 14, name.right() + 8 - line.x, 28}, state);
    canvas.reverse_controls(first_tool);
}

void draw_square(const Canvas& canvas, const BrokerPlan& card, const RowPlan& square) {
    Look look = Look::framed(Color::wire, 1.3, Color::well, 5);
    Letters letters = type::label.centred();
    if (square.log->has_fallen_behind() || has_lost_tiles(square)) {
        letters.color = has_lost_tiles(square) ? Color::harm : Color::warning;
        look = {letters.color, 1.3, Dash::dashed, Fill::solid, Color::card, 5};
    }
    Control control = replica_control(canvas, card, square, square.box);
    const RecordId* const record = canvas.selected_record();
    const bool has_record = record != nullptr && record->partition == square.partition->name &&
                            record->offset < square.log->end;
    if (control.is_on || has_record) look = Look::framed(Color::accent, 2.5, Color::accent_pale, 5);
    canvas.scene.rectangle(square.box, look);
    const std::string number = std::to_string(square.partition->name.partition.value());
    const std::string initial =
        canvas.model.topics.size() > 1 ? square.topic->name.substr(0, 1) : "";
    draw_fitting(canvas.scene,
                 square.box.center(),
                 {initial + number, number},
                 letters,
                 square.box.width);
    control.corner = 5;
    control.is_tab_stop = &square == &card.squares.front();
    canvas.surface.add(std::move(control));
}

void draw_squares(const Canvas& canvas, const BrokerPlan& card) {
    if (card.squares_label.empty()) return;
    const Box label = card.squares_label;
    draw_fitting(canvas.scene,
                 {label.right(), label.center().y},
                 {canvas.tr("copies")},
                 type::note.right_aligned(),
                 label.width);
    for (const RowPlan& square : card.squares)
        draw_square(canvas, card, square);
    const Fold& more = card.more_squares;
    if (more.box.empty()) return;
    draw_fitting(canvas.scene,
                 more.box.center(),
                 {"+" + std::to_string(more.hidden_count)},
                 type::label.centred(),
                 more.box.width);
    describe(canvas.surface,
             "followers/" + card.broker->node.name,
             more.box,
             canvas.tr("+ %1 more", more.hidden_count));
}

void draw_broker(const Canvas& canvas, const BrokerPlan& card) {
    const std::size_t first = canvas.drawn_count();
    const StageNode& node = card.broker->node;
    canvas.draw_node_card(node, card.box, false, canvas.plan.density.header < 36 ? 11 : 14);
    draw_broker_header(canvas, card);
    for (const RowPlan& row : card.rows) {
        // A new row waits until its card has grown around it.
        if (row.box.bottom() > card.box.bottom() + 4) continue;
        const std::size_t first_of_row = canvas.drawn_count();
        draw_log(canvas, card, row);
        canvas.fade_in(first_of_row, node.name + "/" + row.partition->name.text());
    }
    canvas.add_fold(node.name, card.more_rows);
    draw_squares(canvas, card);
    canvas.fade_in(first, node.name);
}

// The boards and trays of a lesson take what the button for a broker can spare. Returns the rest.
Box draw_spare_boards(const Canvas& canvas, Box room) {
    std::vector<Board> boards = canvas.model.annotations.boards;
    for (const Anchor& anchor : canvas.anchors) {
        const std::vector<Tray>& trays = annotation_of(canvas.model, anchor.node->id).trays;
        if (!trays.empty())
            boards.push_back({"node/" + anchor.node->name,
                              {{"%1", {anchor.node->name}}},
                              Board::Column::brokers,
                              trays});
    }
    for (const Board& board : boards) {
        if (room.height < inviting_height) break;
        const Scene face = Sketcher{canvas.model, canvas.tr, 14, 2}.board(board, room.width);
        const Box rest = room.adjusted(0, face.size().height + 8, 0, 0);
        if (rest.height < ghost_height) continue;
        add_sketch(canvas.surface, "board/" + board.id, face, room.top_left());
        room = rest;
    }
    return room;
}

}  // namespace

void draw_brokers(const Canvas& canvas) {
    const Translator& tr = canvas.tr;
    const bool is_alone = canvas.model.brokers.size() == 1;
    canvas.add_heading("brokers",
                       canvas.plan.brokers_heading,
                       is_alone ? tr("BROKER") : tr("BROKERS"));
    for (const BrokerPlan& card : canvas.plan.brokers)
        draw_broker(canvas, card);
    draw_gliding_crowns(canvas);
    canvas.add_ghost(
        {"add-broker",
         draw_spare_boards(canvas, canvas.plan.add_broker),
         tr("Add a broker"),
         tr("broker"),
         Icon::server,
         tr("More brokers share the partitions, and can keep copies of each other's records.")},
        gestures::AddBroker{});
}

}  // namespace glasslog::gui::staging
