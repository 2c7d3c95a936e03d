#include "gui/model/objects.hpp"
#include "gui/stage/layout/drawing/parts.hpp"

#include <algorithm>

namespace glasslog::gui::staging {
namespace {

constexpr std::size_t links_at_once_max = 7;

// Clients talk only to brokers.
bool can_talk(const Anchor& one, const Anchor& other) {
    if (one.node->id == other.node->id) return false;
    return one.kind == Anchor::Kind::broker || other.kind == Anchor::Kind::broker ||
           (one.kind == Anchor::Kind::voter && other.kind == Anchor::Kind::voter);
}

struct StageLink {
    const Anchor* one = nullptr;
    const Anchor* other = nullptr;
    bool is_cut = false;
    bool is_highlighted = false;
    bool is_one_way = false;  // it is cut only from `one` to `other`
};

// Lists the links to draw. The node that is chosen for the scissors comes first in its links.
std::vector<StageLink> visible_links(const Canvas& canvas) {
    std::vector<StageLink> links;
    const std::string& chosen = canvas.chosen_for_cutting;
    for (auto one = canvas.anchors.begin(); one != canvas.anchors.end(); ++one) {
        for (auto other = one + 1; other != canvas.anchors.end(); ++other) {
            StageLink link{&*one, &*other, is_cut(canvas.model, one->node->id, other->node->id)};
            link.is_highlighted = !canvas.view.highlights.empty() &&
                                  canvas.is_highlighted(link_id(one->node->id, other->node->id));
            if (other->node->name == chosen) std::swap(link.one, link.other);
            const bool is_offered = canvas.view.is_cutting && can_talk(*one, *other) &&
                                    (chosen.empty() || link.one->node->name == chosen);
            if (is_cut_one_way(canvas.model, link.other->node->id, link.one->node->id))
                std::swap(link.one, link.other);
            link.is_one_way =
                is_cut_one_way(canvas.model, link.one->node->id, link.other->node->id);
            if ((link.is_cut && can_talk(*one, *other)) || link.is_highlighted || is_offered)
                links.push_back(link);
        }
    }
    std::ranges::stable_partition(links, &StageLink::is_cut);
    return links;
}

// Lost answers run below the wire on which the records of a producer still arrive.
Route route_of_link(const Plan& plan, const StageLink& link) {
    if (!link.is_one_way || link.other->kind != Anchor::Kind::producer || plan.is_upright)
        return route_between(plan, *link.one, *link.other);
    const Point inset(0, 14);
    return {{Curve::across(link.one->box.bottom_left() - inset,
                           link.other->box.bottom_right() - inset)}};
}

// Many links begin at one node, so their handles prefer the far end, where the links have parted.
Point best_place(const Canvas& canvas, const Route& route) {
    const bool is_bracket = route.curves.size() > 3;
    if (!is_bracket) return route.at(canvas.chosen_for_cutting.empty() ? 0.5 : 0.92);
    if (canvas.plan.links_width > 0 && route.curves[2].to.y - route.curves[2].from.y > 70)
        return route.at(0.38);
    const bool is_short = std::abs(route.curves.back().to.y - route.curves.front().from.y) < 70;
    return is_short && !canvas.plan.is_upright ? route.at(0.5) : route.curves[3].at(0.2);
}

// Finds the nearest place to the best one that no card or control takes.
std::optional<Box> free_place(const Canvas& canvas, const Route& route, std::size_t first_control) {
    constexpr int steps = 60;
    const double size = canvas.plan.is_upright ? 32 : 26;
    const std::vector<Control>& controls = canvas.surface.controls;
    const Point wish = best_place(canvas, route);
    std::optional<Box> best;
    for (int step = 0; step <= steps; ++step) {
        const Box box =
            Box::around(step == 0 ? wish : route.at(double(step) / steps), {size, size});
        if (best && Line{wish, box.center()}.length() >= Line{wish, best->center()}.length())
            continue;
        const auto is_in_the_way = [&](const Control& control) {
            return control.takes_focus() && control.box.intersects(box.grown(1));
        };
        const auto is_under = [&](const Anchor& anchor) {
            return anchor.box.intersects(box.grown(-4));
        };
        if (box.x >= canvas.plan.room.x && box.right() <= canvas.plan.room.right() &&
            std::ranges::none_of(canvas.anchors, is_under) &&
            std::none_of(controls.begin() + std::ptrdiff_t(first_control),
                         controls.end(),
                         is_in_the_way))
            best = box;
    }
    return best;
}

void add_link_handle(const Canvas& canvas, const StageLink& link, Box box) {
    const Translator& tr = canvas.tr;
    // The id must not depend on which of the two nodes is chosen.
    const std::string& one = std::min(link.one, link.other)->node->name;
    const std::string& other = std::max(link.one, link.other)->node->name;
    Control control{.id = "link/" + one + "/" + other, .box = box, .corner = box.width / 2};
    const std::string names[] = {canvas.name_of(one), canvas.name_of(other)};
    if (canvas.view.is_cutting || canvas.is_workshop()) {
        control.name = link.is_cut ? tr("Heal the link between %1 and %2", names[0], names[1])
                                   : tr("Cut the link between %1 and %2", names[0], names[1]);
        control = canvas.doing(std::move(control), gestures::SetLink{one, other, !link.is_cut});
    } else {
        control.name = tr("The link between %1 and %2 is cut", names[0], names[1]);
        control = canvas.selecting(std::move(control), {Subject::Kind::link, {}, one, other});
    }
    const Color color = link.is_cut ? Color::harm : Color::accent;
    const bool is_filled = link.is_cut != (canvas.surface.hovered == control.id);
    canvas.scene.ellipse(box, Look::framed(color, 1.8, is_filled ? color : Color::card));
    draw_icon(canvas.scene,
              link.is_cut && canvas.view.tools != Tools::none ? Icon::cross : Icon::scissors,
              box.center(),
              is_filled ? Color::on_accent : color,
              box.width * 0.68);
    canvas.surface.add(std::move(control));
}

}  // namespace

std::string node_for_cutting(const Canvas& canvas) {
    if (!canvas.view.is_cutting || canvas.plan.brokers.empty()) return {};
    std::size_t ends = 0;
    for (const Anchor& one : canvas.anchors)
        ends += std::size_t(std::ranges::count_if(canvas.anchors, [&](const Anchor& other) {
            return can_talk(one, other);
        }));
    // The links of an upright stage share their lanes, so only those of one node are distinct.
    if (ends / 2 <= links_at_once_max &&
        (!canvas.plan.is_upright || canvas.plan.brokers.size() == 1))
        return {};
    for (const Anchor& anchor : canvas.anchors) {
        if (anchor.node->name == canvas.view.cut_node) return anchor.node->name;
    }
    return canvas.plan.brokers.front().broker->node.name;
}

void draw_cutting_hint(const Canvas& canvas) {
    const Box bar = canvas.plan.topic_bar;
    const Translator& tr = canvas.tr;
    const std::string cut = tr("Press the scissors on a link to cut it.");
    const std::string text =
        canvas.chosen_for_cutting.empty()
            ? cut
            : tr("These are the links of %1. Choose another node to see its links.",
                 canvas.name_of(canvas.chosen_for_cutting));
    canvas.scene.rectangle(bar, Look::solid(Color::accent_pale, 10));
    draw_icon(canvas.scene, Icon::scissors, {bar.x + 24, bar.center().y}, Color::accent, 20);
    draw_note(canvas.scene,
              bar.adjusted(44, 0, -8, 0),
              {text, tr("Choose a node, then cut one of its links."), cut},
              {Color::accent, 15, Weight::medium});
    describe(canvas.surface, "scissors-hint", bar, text);
}

void draw_links(const Canvas& canvas, std::size_t first_control) {
    if (!canvas.view.is_cutting && canvas.model.cuts.empty() && canvas.view.highlights.empty())
        return;
    const std::vector<StageLink> links = visible_links(canvas);
    for (auto link = links.rbegin(); link != links.rend(); ++link) {
        const Route route = route_of_link(canvas.plan, *link);
        if (link->is_highlighted)
            draw_route(canvas.scene, route, Look::stroke(Color::halo, 9), false);
        draw_route(canvas.scene,
                   route,
                   link->is_cut ? Look::stroke(Color::harm, 2, Dash::dashed)
                                : Look::stroke(Color::edge_strong, 1.6),
                   link->is_one_way);
    }
    for (const StageLink& link : links) {
        if (!link.is_cut && !canvas.view.is_cutting) continue;
        const auto place = free_place(canvas, route_of_link(canvas.plan, link), first_control);
        if (place) add_link_handle(canvas, link, *place);
    }
}

}  // namespace glasslog::gui::staging
