#include "gui/stage/layout/story/ties.hpp"

#include "gui/stage/layout/drawing/parts.hpp"

#include <algorithm>

namespace glasslog::gui::staging::story {
namespace {

// Returns the way from a client to the first of its logs.
Route wire_of(const Canvas& canvas, const Anchor& client) {
    std::string topic;
    for (const StageProducer& producer : canvas.model.producers) {
        if (&producer.node == client.node) topic = producer.topic;
    }
    for (const StageGroup& group : canvas.model.groups) {
        for (const StageConsumer& consumer : group.consumers) {
            if (&consumer.node == client.node) topic = group.topic;
        }
    }
    for (const BrokerPlan& card : canvas.plan.brokers) {
        for (const RowPlan& row : card.rows) {
            if (row.is_main && row.topic->name == topic)
                return route_to_log(canvas.plan, client, card, row);
        }
    }
    return route_between(canvas.plan,
                         client,
                         *find_anchor(canvas.anchors, canvas.model.brokers.front().node.id));
}

void draw_tap(const Canvas& canvas, Box board, const Anchor& client) {
    const Point to = wire_of(canvas, client).at(0.86);
    const Point from(to.x > board.center().x ? board.right() : board.x, board.center().y);
    const Point corner(to.x, from.y);
    const Look look = Look::stroke(Color::harm, 2.5, Dash::dotted);
    canvas.scene.line(from, corner, look);
    canvas.scene.line(corner, to, look);
    canvas.scene.ellipse(Box::around(to, {12, 12}), Look::framed(Color::card, 2, Color::harm));
}

Route route_from_board(const Canvas& canvas, Box board, Anchor node) {
    const double x = board.center().x;
    const bool is_above = board.y < node.box.y;
    const Point from(x, is_above ? board.bottom() + 1 : board.y - 1);
    const Point to(x, is_above ? node.box.y - 1 : node.box.bottom() + 1);
    const bool is_in_column = x > node.box.x && x < node.box.right();
    if (is_in_column && std::abs(to.y - from.y) < 60) return {{Curve::down(from, to)}};
    if (!is_in_column && !is_above && node.kind != Anchor::Kind::broker &&
        node.box.bottom() + 30 < board.center().y) {
        const Point side(x < node.box.x ? board.right() : board.x, board.center().y);
        const Point corner(node.box.center().x, side.y);
        const Box way{corner.x, to.y, 1, corner.y - to.y + 8};
        if (std::ranges::none_of(canvas.anchors,
                                 [&](const Anchor& one) { return one.box.intersects(way); }))
            return {{Curve{side, corner, corner, {corner.x, to.y}}}};
    }
    node.y = is_above ? node.box.y + 18 : node.box.bottom() - 18;
    return route_between(canvas.plan,
                         {Anchor::Kind::voter, nullptr, board, board.center().y},
                         node);
}

// Returns the free place that is nearest to the wish, or nothing if all around it is taken.
std::optional<Box> place_near(const Canvas& canvas, Box wish, std::size_t first_control) {
    std::vector<Box> taken{canvas.plan.topic_bar};
    for (const GroupPlan& frame : canvas.plan.groups)
        taken.push_back(frame.box);
    for (const Anchor& anchor : canvas.anchors)
        taken.push_back(anchor.box);
    for (std::size_t i = first_control; i < canvas.surface.controls.size(); ++i)
        taken.push_back(canvas.surface.controls[i].box);
    const Box room = canvas.plan.room;
    std::optional<Box> best;
    double least = 70;
    for (int down = -64; down <= 64; down += 4) {
        for (int right = -64; right <= 64; right += 4) {
            const Box box = wish.translated(right, down);
            if (std::hypot(right, down) >= least || !room.contains(box.top_left()) ||
                !room.contains(box.bottom_right()))
                continue;
            if (std::ranges::any_of(taken,
                                    [&](Box other) { return other.intersects(box.grown(1)); }))
                continue;
            least = std::hypot(right, down);
            best = box;
        }
    }
    return best;
}

}  // namespace

void draw_board(const Canvas& canvas, const PlacedBoard& placed) {
    const std::size_t first = canvas.drawn_count();
    const std::string id = "board/" + placed.board->id;
    add_sketch(canvas.surface, id, placed.face, placed.box.top_left());
    for (const Board::Tie& tie : placed.board->ties) {
        const Anchor* const node = find_anchor(canvas.anchors, tie.node);
        if (node == nullptr) continue;
        if (tie.kind == Board::Tie::Kind::tap) {
            draw_tap(canvas, placed.box, *node);
            continue;
        }
        const Route route = route_from_board(canvas, placed.box, *node);
        const Look look =
            Look::stroke(Color::edge_strong, 2.2, node->node->is_up() ? Dash::solid : Dash::dashed);
        draw_route(canvas.scene,
                   tie.kind == Board::Tie::Kind::to_node ? route : route.reversed(),
                   look,
                   true);
    }
    canvas.fade_in(first, id);
}

void draw_wire_captions(const Canvas& canvas, std::size_t first_control) {
    if (canvas.plan.is_upright || canvas.view.is_cutting || canvas.plan.brokers.empty()) return;
    for (const Anchor& anchor : canvas.anchors) {
        const Caption& caption = annotation_of(canvas.model, anchor.node->id).wire;
        if (caption.empty() || anchor.kind == Anchor::Kind::broker) continue;
        const Scene plate = Sketcher{canvas.model, canvas.tr, 15}.plate(caption, 136);
        const Point wish = wire_of(canvas, anchor).at(0.44) - Point(0, plate.size().height / 2 + 8);
        if (const auto box = place_near(canvas, Box::around(wish, plate.size()), first_control))
            add_sketch(canvas.surface, "wire/" + anchor.node->name, plate, box->top_left());
    }
}

}  // namespace glasslog::gui::staging::story
