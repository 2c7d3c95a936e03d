#include "gui/stage/layout/coordination/parts.hpp"

#include <algorithm>

namespace glasslog::gui::staging::coordination {
namespace {

Curve curve_between(Box from, Box to) {
    if (from.x < to.x)
        return Curve::across({from.right(), from.center().y}, {to.x - 2, to.center().y});
    return Curve::across({from.x, from.center().y}, {to.right() + 2, to.center().y});
}

// The arc between neighbours lies within that between cards which are further apart.
Curve arc_between(Box upper, Box lower, bool is_at_left) {
    const bool are_neighbours = lower.y - upper.bottom() < 40;
    const double x = is_at_left ? upper.x : upper.right();
    const Point bend((are_neighbours ? 0.5 : 1.1) * (is_at_left ? -peer_lane : peer_lane), 0);
    const Point from(x, are_neighbours ? upper.bottom() - 26 : upper.y + 30);
    const Point to(x, are_neighbours ? lower.y + 26 : lower.bottom() - 30);
    return {from, from + bend, to + bend, to};
}

// The mark of a cut. While the user holds the scissors, it is a button on every link.
void add_cut_mark(const Canvas& canvas, const CardLink& link, Point at, const Places& places) {
    const Color color = link.is_cut ? Color::harm : Color::accent;
    const Box box = Box::around(at, {28, 28});
    canvas.scene.ellipse(box, Look::framed(color, 2, Color::card));
    draw_icon(canvas.scene, Icon::scissors, at, color, 18);
    const bool is_session = link.kind == CardLink::Kind::session;
    const std::string& one = places.cards.at(link.from).node->name;
    const std::string other = is_session ? "ZooKeeper" : places.cards.at(link.to).node->name;
    Control control{
        .id = "link/" + one + "/" + other,
        .role = Role::text,
        .box = box,
        .name = canvas.tr("Link between %1 and %2", canvas.name_of(one), canvas.name_of(other)),
        .value = link.is_cut ? canvas.tr("link cut") : std::string(),
        .corner = 14};
    if (canvas.is_workshop()) {
        std::vector<gestures::SetLink> changes;
        if (!is_session) changes.push_back({one, other, !link.is_cut});
        for (const StageVoter& server : canvas.model.coordination->ensemble) {
            if (is_session) changes.push_back({one, server.node.name, !link.is_cut});
        }
        control.role = Role::button;
        control.press = [apply = canvas.actions.apply, changes] {
            std::ranges::for_each(changes, apply);
        };
    }
    canvas.surface.add(std::move(control));
}

// In an upright room, a link to another column is a stub in the lane beside its card.
Curve way_of(const Canvas& canvas, const CardLink& link, const Places& places) {
    const Box from = places.cards.at(link.from).box;
    const bool is_upright = canvas.plan.is_upright;
    if (link.kind == CardLink::Kind::peers)
        return arc_between(from, places.cards.at(link.to).box, !is_upright && !places.tree.empty());
    if (is_upright)
        return Curve::across(from.top_right() + Point(0, 50),
                             from.top_right() + Point(peer_lane, 50));
    if (link.kind != CardLink::Kind::session)
        return curve_between(from, places.cards.at(link.to).box);
    const double y = std::clamp(from.center().y, places.tree.y + 20, places.tree.bottom() - 20);
    return curve_between(from, {places.tree.x, y, 0, 0});
}

void draw_link(const Canvas& canvas, const CardLink& link, const Places& places) {
    using enum CardLink::Kind;
    const bool has_arrow = link.kind == writes || link.kind == controls;
    const bool has_mark = link.is_cut || canvas.view.is_cutting;
    if (!places.cards.contains(link.from) || (has_arrow && canvas.plan.is_upright)) return;
    if (link.kind == session && !has_mark) return;
    const Curve way = way_of(canvas, link, places);
    if (link.is_cut) {
        canvas.scene.curve(way, Look::stroke(Color::harm, 2.5, Dash::dashed));
    } else if (has_arrow) {
        draw_wire(canvas.scene,
                  way,
                  link.kind == writes ? Look::stroke(Color::accent, 3)
                                      : Look::stroke(Color::text_soft, 2.2, Dash::dotted));
    } else {
        canvas.scene.curve(way, Look::stroke(Color::wire, 2.5));
    }
    if (has_mark) add_cut_mark(canvas, link, way.at(link.kind == session ? 0.25 : 0.5), places);
}

// An ephemeral znode hangs on its owner by a line of its colour. A watch is a dashed arrow.
void draw_ties(const Canvas& canvas, const Places& places, NodeId client) {
    const Box card = places.cards.at(client).box;
    for (const auto& [row, box] : places.znodes) {
        if (row->owner == client) {
            const Curve tie = curve_between(card.translated(0, 10), box.translated(2, -10));
            canvas.scene.curve(tie, Look::stroke(row->tile->color, 3.5));
            canvas.scene.ellipse(Box::around(tie.to, {10, 10}), Look::solid(row->tile->color));
        }
        if (std::ranges::count(row->watchers, client) == 0) continue;
        draw_wire(canvas.scene,
                  curve_between(card.translated(0, -10), box.translated(0, 8)),
                  Look::stroke(Color::accent, 2, Dash::dashed));
    }
}

void draw_flying_record(const Canvas& canvas, const Flight& flight, const Places& places) {
    const auto sender = places.cards.find(flight.from);
    const auto target = places.records.find({flight.to, flight.record});
    if (sender == places.cards.end() || target == places.records.end()) return;
    const auto original = places.records.find({flight.from, flight.record});
    const Box from = original == places.records.end() ? sender->second.box : original->second;
    const Point at =
        Curve::across(from.center(), target->second.center()).at(ease_in_out(flight.progress));
    const Sketcher sketcher{canvas.model, canvas.tr};
    sketcher.draw_chip(canvas.scene,
                       Box::around(at, target->second.size()),
                       {flight.content},
                       {.pixels = 18});
}

}  // namespace

void draw_connections(const Canvas& canvas, const Places& places) {
    const std::vector<CardLink>& links = canvas.model.coordination->links;
    const bool has_ties = !canvas.plan.is_upright && !canvas.view.is_cutting;
    for (const CardLink& link : links) {
        if (has_ties && link.kind == CardLink::Kind::session && !link.is_cut)
            draw_ties(canvas, places, link.from);
    }
    for (const CardLink& link : links)
        draw_link(canvas, link, places);
    if (canvas.surface.easing.is_reduced) return;
    for (const Flight& flight : canvas.model.flights)
        draw_flying_record(canvas, flight, places);
}

}  // namespace glasslog::gui::staging::coordination
