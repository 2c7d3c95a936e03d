#include "gui/stage/layout/drawing/parts.hpp"

#include <algorithm>
#include <cctype>

namespace glasslog::gui::staging {
namespace {

bool has_doomed_tiles(const StageLog& log) {
    return std::ranges::count(log.tiles, TileState::doomed, &Tile::state) > 0;
}

// The word must be in lower case.
bool has_word(const std::string& name, const std::string& word) {
    const auto lower = [](char one) { return char(std::tolower(static_cast<unsigned char>(one))); };
    return !std::ranges::search(name, word, {}, lower).empty();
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
    if (!card.rows.empty() || !card.squares.empty()) {
        // A lesson says what a thing is, unless its name does.
        const std::string kind = tr("broker");
        if (canvas.view.tools == Tools::none && !has_word(canvas.name_of(broker.node.name), kind))
            draw_as({kind}, Color::text_soft, Weight::regular);
        return {};
    }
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

// The name of the broker and the role of its only log stand at the left of the tiles.
void draw_banner_header(const Canvas& canvas, const BrokerPlan& card) {
    Scene& scene = canvas.scene;
    const StageNode& node = card.broker->node;
    const Point at = card.box.top_left() + Point(30, 44);
    const Point below = at + Point(0, 34);
    const double room = canvas.plan.density.label_width - 62;
    const Color color = node.is_up() ? Color::text : Color::text_soft;
    draw_icon(scene, canvas.model.cast.icon_of(node.name).value_or(Icon::server), at, color, 26);
    draw_name(scene, at + Point(22, 0), canvas.name_of(node.name), type::heading.in(color), room);
    const RowPlan* const row = card.rows.empty() ? nullptr : &card.rows.front();
    TextRun role = row != nullptr ? role_of(canvas, card, *row) : TextRun();
    if (!node.is_up()) {
        role = {canvas.state_of(node), {Color::harm, 19, Weight::semibold}};
        draw_harm_cross(scene, below, 21);
    } else if (row != nullptr && row->log->role == ReplicaRole::leader &&
               row_losing_crown(canvas.plan, *row) == nullptr) {
        draw_icon(scene, Icon::crown, below, Color::text, 27);
    }
    role.letters.pixels = 19;
    draw_name(scene, below + Point(22, 0), role.text, role.letters, room + 7);
    canvas.add_node(node, {at.x - 18, at.y - 17, room + 32, 33}, role.text);
    if (row != nullptr)
        canvas.surface.add(
            replica_control(canvas, card, *row, {at.x - 18, below.y - 16, room + 32, 33}));
}

void draw_square(const Canvas& canvas, const BrokerPlan& card, const RowPlan& square) {
    Look look = Look::framed(Color::wire, 1.3, Color::well, 5);
    Letters letters = type::label.centred();
    if (!square.log->is_in_sync || has_doomed_tiles(*square.log)) {
        letters.color = has_doomed_tiles(*square.log) ? Color::harm : Color::warning;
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
    const bool is_banner = canvas.plan.density.style == RowStyle::banner;
    const bool is_elected = is_banner && !card.rows.empty() && card.rows.front().log->is_new_leader;
    canvas.draw_node_card(node,
                          card.box,
                          is_elected,
                          is_banner                         ? 16
                          : canvas.plan.density.header < 36 ? 11
                                                            : 14);
    if (is_banner) {
        draw_banner_header(canvas, card);
    } else {
        draw_broker_header(canvas, card);
    }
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
         canvas.plan.add_broker,
         tr("Add a broker"),
         tr("broker"),
         Icon::server,
         tr("More brokers share the partitions, and can keep copies of each other's records.")},
        gestures::AddBroker{});
}

}  // namespace glasslog::gui::staging
