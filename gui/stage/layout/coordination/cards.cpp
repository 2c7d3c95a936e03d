#include "gui/model/zookeeper/ensemble.hpp"
#include "gui/stage/layout/coordination/parts.hpp"

#include <algorithm>

namespace glasslog::gui::staging::coordination {
namespace {

constexpr double card_inset = 16;
constexpr double card_gap = 8;
constexpr double label_width = 200;
constexpr double label_line = 22;
constexpr double strip_title_height = 26;
constexpr double tile_gap = 6;
constexpr double hidden_count_width = 34;
constexpr double tile_height_max = 56;
constexpr int tile_pixels_max = 20;
constexpr double send_height = 46;

// A card with room to spare grows by at most this much, and so does the gap below it.
constexpr double growth_max = 58;

bool can_send(const Canvas& canvas, const NodeCard& card) {
    return canvas.is_workshop() &&
           std::ranges::any_of(canvas.model.producers, [&](const StageProducer& one) {
               return one.node.id == card.node.id;
           });
}

double label_height(const NodeCard& card) {
    const std::size_t count = card.lines.size() + (card.node.is_up() ? 1 : 2);
    return double(count) * label_line + (card.countdown ? label_line + 8 : 0);
}

std::string countdown_text(const Countdown& countdown, const Translator& tr) {
    return tr("session: %1 left", seconds_text(countdown.left, tr));
}

void draw_countdown(const Canvas& canvas, Point at, const Countdown& countdown, double room) {
    draw_name(canvas.scene,
              at,
              countdown_text(countdown, canvas.tr),
              {Color::warning, 16, Weight::semibold},
              room);
    Box bar{at.x, at.y + 13, std::min(room, 160.0), 6};
    canvas.scene.rectangle(bar, Look::solid(Color::wire, 3));
    const auto whole = std::max({countdown.timeout, countdown.left, Duration::milliseconds(1)});
    bar.width *= double(countdown.left.milliseconds()) / double(whole.milliseconds());
    canvas.scene.rectangle(bar, Look::solid(Color::warning_bar, 3));
}

// Draws the name and the lines below it. `name_room` leaves out the switch and the number.
void draw_label(const Canvas& canvas, const NodeCard& card, Box box, double name_room) {
    const StageNode& node = card.node;
    const double pitch =
        label_line * std::min(std::max((box.height - 8) / label_height(card), 1.0), 1.25);
    Point at(box.x, box.center().y - (label_height(card) / label_line - 1) * pitch / 2);
    const Color color = node.is_up() ? Color::text : Color::text_soft;
    const std::optional<Icon> own = canvas.model.cast.icon_of(node.name);
    draw_icon(canvas.scene,
              own.value_or(card.icon),
              at + Point(11, 0),
              own && node.is_up() ? Color::accent : color);
    draw_name(canvas.scene,
              at + Point(30, 0),
              canvas.name_of(node.name),
              {color, pitch < 25 ? 17 : 21, Weight::bold},
              name_room - 30);
    std::vector<Caption> lines = card.lines;
    if (node.state == trace::NodeState::paused) {
        lines.insert(lines.begin(), {phrase("frozen"), Tone::warning, Icon::pause});
    } else if (!node.is_up()) {
        lines.insert(lines.begin(), {{"%1", {canvas.state_of(node)}}, Tone::harm, Icon::cross});
    }
    for (const Caption& line : lines) {
        at.y += pitch;
        draw_caption_line(canvas,
                          at,
                          line,
                          &line == &lines.front() && pitch >= 25 ? 18 : 16,
                          box.width);
    }
    if (card.countdown) draw_countdown(canvas, at + Point(0, pitch), *card.countdown, box.width);
}

// Draws the number at the right end of the line, and returns the rest.
Box draw_number(const Canvas& canvas, const Phrase& number, Box line) {
    if (number.pattern.empty()) return line;
    constexpr Letters letters{Color::accent, 17, Weight::bold, Align::centre};
    const std::string text = words(canvas, number);
    const double width = letters.width(text) + 20;
    const Box plate{line.right() - width, line.center().y - 13, width, 26};
    canvas.scene.rectangle(plate, Look::solid(Color::accent_pale, 13));
    draw_text(canvas.scene, plate.center(), text, letters);
    return line.adjusted(0, 0, -width - 6, 0);
}

std::string spoken_state(const Canvas& canvas, const NodeCard& card) {
    std::vector<std::string> parts;
    if (!card.node.is_up()) parts.push_back(canvas.state_of(card.node));
    for (const Caption& line : card.lines)
        parts.push_back(words(canvas, line.text));
    if (card.countdown) parts.push_back(countdown_text(*card.countdown, canvas.tr));
    parts.push_back(words(canvas, card.number));
    parts.push_back(words(canvas, card.title.text));
    for (const CardTile& tile : card.tiles) {
        if (tile.form == CardTile::Form::awaited) continue;
        const std::string kind = words(canvas, tile.kind);
        parts.push_back((kind.empty() ? kind : kind + " ") + words(canvas, tile.text));
        if (tile.form == CardTile::Form::uncommitted) parts.push_back(canvas.tr("not committed"));
    }
    std::erase(parts, "");
    return join(parts, ", ");
}

void draw_tile_badge(Scene& scene, Box tile, Icon icon) {
    const bool is_harm = icon == Icon::cross || icon == Icon::warning;
    const Point center = tile.top_right() + Point(-5, 5);
    scene.ellipse(Box::around(center, {21, 21}),
                  Look::framed(Color::card, 1.5, is_harm ? Color::harm : Color::good));
    draw_icon(scene, icon, center, Color::on_accent, 14);
}

}  // namespace

std::string words(const Canvas& canvas, const Phrase& text) {
    return canvas.model.cast.text_of(text, canvas.tr);
}

void draw_caption_line(
    const Canvas& canvas, Point at, const Caption& caption, int pixels, double room) {
    if (caption.empty()) return;
    const Color color = color_of(caption.tone);
    const double indent = caption.icon ? pixels + 10 : 0;
    if (caption.icon)
        draw_icon(canvas.scene, *caption.icon, at + Point(indent / 2 - 3, 0), color, pixels + 3);
    const Weight weight = caption.tone == Tone::muted ? Weight::regular : Weight::semibold;
    draw_name(canvas.scene,
              at + Point(indent, 0),
              words(canvas, caption.text),
              {color, pixels, weight},
              room - indent);
}

double card_tile_width(const Canvas& canvas, const CardTile& tile, int pixels) {
    const Letters letters{Color::text, pixels, Weight::bold};
    const double text =
        std::max(letters.width(words(canvas, tile.text)),
                 type::label.width(words(canvas, tile.kind)) + (tile.badge ? 12 : 0));
    return std::clamp(text + pixels * (tile.kind.pattern.empty() ? 0.7 : 1.2), pixels * 3.0, 180.0);
}

void draw_card_tile(const Canvas& canvas, Box box, const CardTile& tile, int pixels) {
    using enum CardTile::Form;
    Scene& scene = canvas.scene;
    if (tile.form == awaited) {
        scene.rectangle(
            box,
            {.line = Color::edge_strong, .width = 1.5, .dash = Dash::dashed, .corner = 8});
        return;
    }
    Letters letters{Color::harm, pixels, Weight::bold, Align::centre};
    if (tile.form == lost || tile.form == rejected) {
        const Dash dash = tile.form == lost ? Dash::dashed : Dash::solid;
        scene.rectangle(box.grown(-1), {Color::harm, 2, dash, Fill::solid, Color::harm_pale, 8});
    } else if (tile.form == uncommitted) {
        letters.color = Color::text_soft;
        scene.rectangle(box.grown(-1),
                        {Color::text_soft, 2, Dash::dashed, Fill::solid, Color::card, 8});
    } else {
        letters = draw_tile(scene,
                            box,
                            tile.color,
                            tile.form == copy ? TileStyle::outlined : TileStyle::solid,
                            pixels);
    }
    if (tile.text.pattern.empty() && tile.badge)
        return draw_icon(scene, *tile.badge, box.center(), letters.color, 26);
    Point at = box.center();
    if (!tile.kind.pattern.empty()) {
        draw_name(scene,
                  at - Point(0, pixels * 0.62),
                  words(canvas, tile.kind),
                  type::label.centred().in(letters.color),
                  box.width);
        at.y += 9;
    }
    draw_name(scene, at, excerpt_of(words(canvas, tile.text)), letters, box.width - 4);
    if (tile.badge) draw_tile_badge(scene, box, *tile.badge);
}

// All cards have tiles of one size, so that copies of a log line up.
CardColumn::CardColumn(const Canvas& canvas, const std::vector<NodeCard>& cards, double width)
    : canvas_(canvas),
      cards_(cards),
      width_(width),
      pixels_(canvas.plan.is_upright ? type::pixels_min : tile_pixels_max) {
    const auto overflows = [&](const NodeCard& card) {
        return flow(card, 1).size() < card.tiles.size();
    };
    while (pixels_ > type::pixels_min && std::ranges::any_of(cards, overflows))
        --pixels_;
}

double CardColumn::ample_width(const Canvas& canvas, const std::vector<NodeCard>& cards) {
    double strip = label_width / 2;
    for (const NodeCard& card : cards) {
        double tiles = 0;
        for (const CardTile& tile : card.tiles)
            tiles += card_tile_width(canvas, tile, tile_pixels_max) + tile_gap;
        if (!card.title.empty()) strip = std::max({strip, tiles, label_width});
    }
    return label_width + strip + 3 * card_inset + (canvas.is_workshop() ? switch_size.width : 0);
}

// Cards without tiles need only room for their labels.
bool CardColumn::is_wide() const {
    const bool are_bare = std::ranges::all_of(cards_, &Caption::empty, &NodeCard::title);
    return width_ >= (are_bare ? 1 : 2) * label_width + 2 * card_inset;
}

double CardColumn::strip_width() const {
    return width_ - 2 * card_inset - (is_wide() ? label_width : 0);
}

std::vector<Box> CardColumn::flow(const NodeCard& card, double tile_height) const {
    const int lines_max = is_wide() ? 1 : 2;
    for (auto first = card.tiles.begin();; ++first) {
        std::vector<Box> boxes;
        double x = first == card.tiles.begin() ? 0 : hidden_count_width;
        int line = 0;
        for (auto tile = first; tile != card.tiles.end(); ++tile) {
            const double width = card_tile_width(canvas_, *tile, pixels_);
            if (x > 0 && x + width > strip_width()) {
                x = 0;
                ++line;
            }
            boxes.push_back({x, line * (tile_height + tile_gap + 4), width, tile_height});
            x += width + tile_gap;
        }
        if (line < lines_max) return boxes;
    }
}

double CardColumn::least_tile_height(const NodeCard& card) const {
    const bool has_kinds = !card.tiles.empty() && !card.tiles.back().kind.pattern.empty();
    const bool is_tight = is_wide() || canvas_.plan.is_upright;
    return (has_kinds ? 46 : 38) + (is_tight ? 0 : 10);
}

double CardColumn::least_height(const NodeCard& card) const {
    const std::vector<Box> tiles = flow(card, least_tile_height(card));
    const double strip =
        (card.title.empty() ? 0 : strip_title_height) + (tiles.empty() ? 0 : tiles.back().bottom());
    const double button = can_send(canvas_, card) ? send_height : 0;
    if (is_wide()) return std::max({label_height(card), strip, 2 * label_line}) + 14 + button;
    return label_height(card) + strip + 2 * card_inset + button;
}

double CardColumn::least_height() const {
    double height = -card_gap;
    for (const NodeCard& card : cards_)
        height += least_height(card) + card_gap;
    return std::max(height, 0.0);
}

double CardColumn::height_in(double room) const {
    const double least = least_height();
    return std::clamp(room,
                      least,
                      least + double(cards_.size()) * (is_wide() ? growth_max : growth_max / 2));
}

void CardColumn::draw_strip(const NodeCard& card,
                            Box strip,
                            double title_room,
                            Places& places) const {
    const double height = std::min(strip.height - strip_title_height,
                                   is_wide() ? tile_height_max : least_tile_height(card));
    const std::vector<Box> boxes = flow(card, height);
    const double used = strip_title_height + (boxes.empty() ? -4 : boxes.back().bottom());
    if (is_wide()) strip.y += (strip.height - used) / 2;
    draw_caption_line(canvas_, {strip.x, strip.y + 9}, card.title, 16, title_room);
    const std::size_t first = canvas_.drawn_count();
    auto tile = card.tiles.end() - std::ssize(boxes);
    if (tile != card.tiles.begin() && !boxes.empty())
        draw_text(canvas_.scene,
                  {strip.x, strip.y + strip_title_height + height / 2},
                  hidden_tiles_text(card.tiles.size(), boxes.size()),
                  type::label);
    for (const Box relative : boxes) {
        const Box box = relative.translated(strip.x, strip.y + strip_title_height);
        const std::size_t first_of_tile = canvas_.drawn_count();
        draw_card_tile(canvas_, box, *tile, pixels_);
        canvas_.fade_in(first_of_tile,
                        fmt::format("{}/tile/{}", card.node.name, tile - card.tiles.begin()));
        if (tile->record) places.records[{card.node.id, *tile->record}] = box;
        ++tile;
    }
    if (!card.node.is_up()) canvas_.scene.fade(first, 0.55);
}

void CardColumn::draw_card(const NodeCard& card, Box box, Places& places) const {
    const StageNode& node = card.node;
    places.cards[node.id] = {&node, box};
    canvas_.draw_node_card(node, box, false, 16);
    canvas_.surface.add({.id = "node/" + node.name,
                         .role = Role::text,
                         .box = box,
                         .name = canvas_.name_of(node.name),
                         .value = spoken_state(canvas_, card)});
    Box inner = box.adjusted(card_inset, 7, -card_inset, -7);
    Box top = canvas_.add_node_switch(node,
                                      Anchor::Kind::voter,
                                      {inner.x, inner.y, inner.width + 6, canvas_.touch_size()});
    top = draw_number(canvas_, card.number, top);
    if (can_send(canvas_, card)) {
        inner.height -= send_height;
        add_button(
            canvas_.surface,
            canvas_.doing({.id = "send/" + node.name,
                           .box = {inner.x, inner.bottom(), inner.width, send_height - 6},
                           .name = canvas_.tr("Send a record from %1", canvas_.name_of(node.name))},
                          gestures::Send{node.name, Draft().key, {}}),
            {ButtonStyle::main, {}, canvas_.tr("Send")});
    }
    if (is_wide()) {
        const double width = card.title.empty() ? top.width : label_width - 8;
        draw_label(canvas_, card, {inner.x, inner.y, width, inner.height}, width);
        return draw_strip(card,
                          inner.adjusted(label_width, 0, 0, 0),
                          top.width - label_width,
                          places);
    }
    const double spare = box.height - least_height(card);
    const double height =
        card.title.empty() ? inner.height : label_height(card) + 10 + spare * 0.85;
    draw_label(canvas_, card, {inner.x, inner.y, inner.width, height}, top.width);
    draw_strip(card, inner.adjusted(0, height, 0, 0), inner.width, places);
}

// Wide cards are equally high if there is room for that, so they stand still while they change.
void CardColumn::draw(Box box, Places& places) const {
    if (cards_.empty()) return;
    const auto count = double(cards_.size());
    const double spare = box.height - least_height();
    const double gap = card_gap + std::min(spare / count / 3, 8.0);
    const double growth = (spare - (count - 1) * (gap - card_gap)) / count;
    const double even = (box.height + gap) / count - gap;
    const bool are_even = is_wide() && std::ranges::all_of(cards_, [&](const NodeCard& card) {
                              return least_height(card) <= even;
                          });
    for (const NodeCard& card : cards_) {
        const std::size_t first = canvas_.drawn_count();
        box.height = are_even ? even : least_height(card) + growth;
        draw_card(card, box, places);
        canvas_.fade_in(first, "card/" + card.node.name);
        box.y += box.height + gap;
    }
}

}  // namespace glasslog::gui::staging::coordination
