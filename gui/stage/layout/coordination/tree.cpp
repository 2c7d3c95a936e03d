#include "gui/stage/layout/coordination/parts.hpp"

#include <algorithm>

namespace glasslog::gui::staging::coordination {
namespace {

constexpr double server_pitch = 44;
constexpr double server_width_min = 140;
constexpr double znode_pitch_min = 50;
constexpr double znode_pitch_max = 92;
constexpr double znode_indent = 32;

std::size_t servers_per_line(double frame_width) {
    return std::size_t(std::clamp((frame_width - 2 * frame_padding) / server_width_min, 1.0, 3.0));
}

double tree_head_height(const Coordination& picture, double width) {
    const std::size_t lines = (picture.ensemble.size() - 1) / servers_per_line(width) + 1;
    return frame_title_height + double(lines) * server_pitch;
}

void draw_server(const Canvas& canvas, const StageNode& node, Box box) {
    canvas.draw_node_card(node, box, false, 16);
    Box line = canvas.add_node_switch(node, Anchor::Kind::voter, box.adjusted(9, 0, -5, 0));
    canvas.add_node(node, line, node.is_up() ? std::string() : canvas.state_of(node));
    const Color color = node.is_up() ? Color::text_soft : Color::harm;
    if (line.width >= 120) {
        draw_icon(canvas.scene,
                  node.is_up() ? Icon::server : Icon::cross,
                  {line.x + 11, line.center().y},
                  color,
                  18);
        line = line.adjusted(26, 0, 0, 0);
    }
    draw_name(canvas.scene,
              {line.x, line.center().y},
              canvas.name_of(node.name),
              {color, 15, Weight::medium},
              line.width + 2);
}

Caption note_of(const Canvas& canvas, const ZnodeRow& row) {
    std::vector<std::string> names;
    for (const NodeCard& card : canvas.model.coordination->members) {
        if (std::ranges::count(row.watchers, card.node.id) > 0)
            names.push_back(canvas.name_of(card.node.name));
    }
    if (names.empty()) return row.note;
    return {phrase("watch: %1", join(names, ", ")), Tone::accent, Icon::eye};
}

// The last part of a path can be a topic, which has the name of its actor.
std::string shown_name(const Canvas& canvas, const ZnodeRow& row) {
    if (row.depth > 0) return row.name;
    const std::size_t last = row.name.rfind('/') + 1;
    return row.name.substr(0, last) + words(canvas, {"%1", {row.name.substr(last)}});
}

void draw_znode(const Canvas& canvas, const ZnodeRow& row, Box box) {
    Scene& scene = canvas.scene;
    const bool is_present = row.state == ZnodeRow::State::present;
    const bool is_large = box.height >= 64;
    Look look = Look::framed(Color::edge, 1, Color::card, 10);
    if (!is_present) look = {Color::edge_strong, 1.5, Dash::dashed, Fill::none, Color::none, 10};
    if (row.state == ZnodeRow::State::expired)
        look = {Color::harm, 1.5, Dash::dashed, Fill::solid, Color::harm_pale, 10};
    scene.rectangle(box, look);
    if (is_present && canvas.is_highlighted("znode:" + row.path))
        draw_highlight_ring(scene, box, 10);
    Box line = box.adjusted(14, 0, -10, 0);
    if (row.tile) {
        const int pixels = is_large ? 22 : 16;
        const Size size{card_tile_width(canvas, *row.tile, pixels) + 8, is_large ? 48.0 : 32.0};
        draw_card_tile(canvas,
                       Box::around({line.right() - size.width / 2, line.center().y - 1}, size),
                       *row.tile,
                       pixels);
        line.width -= size.width + 4;
    }
    const Caption note = note_of(canvas, row);
    const std::string name = shown_name(canvas, row);
    const Point at(line.x, line.center().y);
    const Point half(0, note.empty() ? 0 : is_large ? 13 : 10.5);
    const Letters letters{is_present ? Color::text : Color::text_soft,
                          is_large ? 22 : 17,
                          Weight::bold};
    const Box text = draw_name(scene, at - half, name, letters, line.width);
    if (!is_present)
        scene.line(at - half, at - half + Point(text.width, 0), Look::stroke(look.line, 1.5));
    draw_caption_line(canvas, at + half, note, is_large ? 16 : 14, line.width);
    canvas.surface.add({.id = "znode" + row.path,
                        .role = Role::text,
                        .box = box,
                        .name = name,
                        .value = (row.tile ? words(canvas, row.tile->text) + ", " : "") +
                                 words(canvas, note.text)});
}

}  // namespace

void draw_titled_frame(const Canvas& canvas,
                       Box box,
                       const std::string& name,
                       const std::string& purpose) {
    canvas.scene.rectangle(box, Look::solid(Color::area, 20));
    const Box title = draw_text(canvas.scene,
                                box.top_left() + Point(20, 22),
                                name,
                                {Color::text, 20, Weight::bold});
    draw_fitting(canvas.scene,
                 {title.right() + 10, box.y + 23},
                 {purpose},
                 {Color::text_soft, 16},
                 box.right() - title.right() - 20);
    describe(canvas.surface, "heading/coordination", title, name, Role::heading);
}

double tree_height_in(const Coordination& picture, Size room) {
    const double fixed = tree_head_height(picture, room.width) + frame_padding / 2;
    const auto count = double(picture.znodes.size());
    return std::clamp(room.height,
                      fixed + count * znode_pitch_min,
                      fixed + count * znode_pitch_max);
}

void draw_tree(const Canvas& canvas, Box box, Places& places) {
    const Coordination& picture = *canvas.model.coordination;
    places.tree = box;
    draw_titled_frame(canvas, box, "ZooKeeper", canvas.tr("its servers and znodes"));
    const Box inner = box.adjusted(frame_padding, frame_title_height, -frame_padding, 0);
    const std::size_t columns = servers_per_line(box.width);
    const double width = (inner.width + 6) / double(columns);
    for (std::size_t i = 0; i < picture.ensemble.size(); ++i) {
        const std::size_t line = i / columns;
        draw_server(canvas,
                    picture.ensemble[i].node,
                    {inner.x + double(i % columns) * width,
                     inner.y + double(line) * server_pitch,
                     width - 6,
                     32});
    }
    if (picture.znodes.empty()) return;
    double y = box.y + tree_head_height(picture, box.width);
    const double pitch = (box.bottom() - frame_padding / 2 - y) / double(picture.znodes.size());
    const std::size_t first = canvas.drawn_count();
    for (const ZnodeRow& row : picture.znodes) {
        const double indent = row.depth * znode_indent;
        const Box place{inner.x + indent, y, inner.width - indent, pitch * 0.9};
        const std::size_t first_of_row = canvas.drawn_count();
        draw_znode(canvas, row, place);
        canvas.fade_in(first_of_row, "znode" + row.path);
        places.znodes.emplace_back(&row, place);
        y += pitch;
    }
    if (std::ranges::any_of(picture.ensemble,
                            [](const StageVoter& one) { return one.node.is_up(); }))
        return;
    // Nobody can reach these znodes, so they are pale and have no ties.
    canvas.scene.fade(first, 0.5);
    places.znodes.clear();
}

}  // namespace glasslog::gui::staging::coordination
