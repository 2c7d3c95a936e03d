#include "gui/stage/layout/drawing/canvas.hpp"

#include "gui/model/objects.hpp"
#include "gui/stage/layout/plan/columns.hpp"

#include <algorithm>

namespace glasslog::gui::staging {
namespace {

// Removes a square from the right end of the line, and returns it.
Box take_square(Box& line, double size) {
    size = std::min(size, line.height);
    line.width -= size;
    return {line.right(), line.center().y - size / 2, size, size};
}

void draw_halo(Scene& scene, Box box, Color color, double corner) {
    draw_frame(scene, box.grown(3), color, 5, corner + 3);
    scene.fade(scene.drawables().size() - 1, 0.2);
}

// A topic and a group may have the name of a node.
std::string id_of(const Part& part) {
    if (part.kind == Part::Kind::cluster) return "cluster";
    if (part.kind == Part::Kind::topic) return "topic/" + part.name;
    return part.kind == Part::Kind::group ? "group/" + part.name : part.name;
}

}  // namespace

// What is there from the first frame on does not fade in, because an export has only that frame.
Canvas::Canvas(Surface& target,
               const Plan& planned,
               const StageModel& shown,
               StageView& chosen,
               const StageActions& callbacks)
    : surface(target),
      scene(target.scene),
      tr(target.tr),
      plan(planned),
      model(shown),
      view(chosen),
      actions(callbacks),
      sketcher{shown, target.tr},
      anchors(anchors_of(planned)),
      is_first_frame_(target.easing.of("stage/age", 0, 1) == 0) {}

std::string Canvas::name_of(const std::string& name) const {
    if (view.tools == Tools::real && name == own_producer) return tr(own_producer);
    return model.cast.name_of(name, tr);
}

std::string Canvas::name_of(NodeId node) const {
    const Anchor* const anchor = find_anchor(anchors, node);
    return anchor != nullptr ? name_of(anchor->node->name) : tr("node %1", node);
}

std::string Canvas::name_of_group(const std::string& group) const {
    const auto found = std::ranges::find(model.groups, group, &StageGroup::name);
    if (model.cast.actors.contains(group) || found == model.groups.end() ||
        found->consumers.size() != 1)
        return name_of(group);
    const std::string& consumer = found->consumers.front().node.name;
    return name_of(model.cast.actors.contains(consumer) ? consumer : group);
}

std::string Canvas::state_of(const StageNode& node) const {
    if (node.outcome == GuestOutcome::finished) return tr.in_context("guest", "finished");
    if (node.outcome == GuestOutcome::failed) return tr.in_context("guest", "failed");
    if (node.state == trace::NodeState::paused) return tr("paused");
    if (node.state == trace::NodeState::unknown) return tr("no answer");
    if (node.state == trace::NodeState::lost_power) return tr("no power");
    // A switch ends the process without a warning, so the trace calls that a crash too.
    const bool is_crash = node.state == trace::NodeState::crashed && view.tools == Tools::none;
    return is_crash ? tr("crashed") : tr.in_context("node", "off");
}

bool Canvas::has_room_for_badge(const StageNode& node, Box card) const {
    const Letters smallest{Color::text, type::pixels_min, Weight::bold};
    return card.width >= std::clamp(smallest.width(name_of(node.name)) + 73, 140.0, 200.0);
}

bool Canvas::is_highlighted(const std::string& id) const {
    return std::ranges::count(view.highlights, id) > 0;
}

const RecordId* Canvas::selected_record() const {
    const bool is_record = view.selected && view.selected->kind == Subject::Kind::record;
    return is_record ? &view.selected->record : nullptr;
}

std::string Canvas::refusal_of(const Gesture& gesture) const {
    const auto refusal = actions.refusal_of ? actions.refusal_of(gesture) : std::nullopt;
    return refusal ? tr(*refusal) : std::string();
}

Control Canvas::doing(Control control, const Gesture& gesture) const {
    control.refusal = refusal_of(gesture);
    control.press = [apply = actions.apply, gesture] { apply(gesture); };
    return control;
}

Control Canvas::selecting(Control control, const Subject& subject) const {
    control.role = Role::object;
    control.is_on = view.selected == subject;
    control.press = [&selected = view.selected, subject] {
        selected = selected == subject ? std::nullopt : std::optional(subject);
    };
    return control;
}

void Canvas::fade_in(std::size_t first, const std::string& name) const {
    const double opacity = surface.easing.of("stage/in/" + name, is_first_frame_ ? 1 : 0, 1);
    if (opacity < 1) scene.fade(first, opacity);
}

void Canvas::draw_node_card(const StageNode& node, Box box, bool is_accented, double corner) const {
    const bool is_selected = view.selected == Subject{Subject::Kind::node, {}, node.name};
    const bool is_ringed = !view.highlights.empty() && is_highlighted(node_id(node.id));
    const bool is_news = model.moment && model.moment->node == node.name;
    if (!node.is_up()) {
        const bool is_planned_stop = node.state == trace::NodeState::stopped &&
                                     node.outcome != GuestOutcome::failed &&
                                     view.tools == Tools::none;
        const bool is_meant = is_planned_stop || node.state == trace::NodeState::paused ||
                              node.outcome == GuestOutcome::finished;
        const Color edge = is_meant ? Color::edge_strong : Color::harm;
        if (is_ringed) draw_halo(scene, box, edge, corner);
        scene.rectangle(box, {edge, 2, Dash::dashed, Fill::solid, Color::track, corner});
        if (is_selected) draw_frame(scene, box.grown(3), Color::accent, 2.5, corner + 3);
    } else if (is_accented || is_selected || is_news) {
        draw_card(scene, box, Color::accent, 2.5, corner);
    } else {
        draw_card(scene, box, Color::edge, 1, corner);
    }
    if (is_ringed && node.is_up()) draw_highlight_ring(scene, box, corner);
}

std::string Canvas::draw_status(Point at, const Caption& status, int pixels, double room) const {
    const std::string text = model.cast.text_of(status.text, tr);
    draw_name(scene, at, text, {color_of(status.tone), pixels, Weight::medium}, room);
    return text;
}

void Canvas::add_node(const StageNode& node, Box box, const std::string& state) const {
    Control control{.id = "node/" + node.name, .box = box, .name = name_of(node.name)};
    control.value = state;
    control = selecting(std::move(control), {Subject::Kind::node, {}, node.name});
    if (view.is_cutting)
        control.press = [&chosen = view.cut_node, name = node.name] { chosen = name; };
    surface.add(std::move(control));
}

Box Canvas::add_node_switch(const StageNode& node, Anchor::Kind kind, Box line) const {
    const bool is_server = kind == Anchor::Kind::broker || kind == Anchor::Kind::voter;
    if (view.tools == Tools::none || (!is_server && !is_workshop())) return line;
    const Size size = plan.is_upright && line.height >= 36 ? Size{48, 28} : switch_size;
    line.width -= size.width;
    add_switch(
        surface,
        doing({.id = "switch/" + node.name,
               .box = {line.right(), line.center().y - size.height / 2, size.width, size.height},
               .name = tr("Power of %1", name_of(node.name)),
               .is_on = node.is_up()},
              gestures::Switch{node.name, !node.is_up()}));
    return line.adjusted(0, 0, -3, 0);
}

Box Canvas::add_settings(const Part& part, Box line) const {
    if (!is_workshop() || !actions.open_settings) return line;
    const bool is_cluster = part.kind == Part::Kind::cluster;
    const Control& control =
        surface.add({.id = "settings/" + id_of(part),
                     .box = take_square(line, touch_size()),
                     .name = is_cluster ? tr("Settings of the cluster")
                                        : tr("Settings of %1", name_of(part.name)),
                     .corner = 8,
                     .press = [open = actions.open_settings, part] { open(part); }});
    const bool is_hovered = surface.hovered == control.id;
    // At rest the icon is small. A paler one would lack contrast.
    const bool is_awake =
        is_hovered || surface.focused == control.id || surface.hovered == "node/" + part.name;
    if (is_hovered) scene.rectangle(control.box, Look::solid(Color::accent_pale, control.corner));
    draw_icon(scene,
              Icon::settings,
              control.box.center(),
              is_awake ? Color::accent : Color::edge_strong,
              is_awake ? 18 : 15);
    return line;
}

Box Canvas::add_node_tool(const StageNode& node, Part::Kind kind, Box line) const {
    if (!view.is_cutting || chosen_for_cutting.empty())
        return add_settings({kind, node.name}, line);
    const Control& control =
        surface.add({.id = "links/" + node.name,
                     .role = Role::option,
                     .box = take_square(line, touch_size()),
                     .name = tr("Show the links of %1", name_of(node.name)),
                     .corner = 12,
                     .is_on = chosen_for_cutting == node.name,
                     .press = [&chosen = view.cut_node, name = node.name] { chosen = name; }});
    const Box ring = Box::around(control.box.center(), {18, 18});
    const bool is_hovered = surface.hovered == control.id;
    scene.ellipse(ring,
                  Look::framed(Color::accent, 2, is_hovered ? Color::accent_pale : Color::card));
    if (control.is_on) scene.ellipse(ring.grown(-4), Look::solid(Color::accent));
    return line;
}

void Canvas::reverse_controls(std::size_t first) const {
    std::reverse(surface.controls.begin() + std::ptrdiff_t(first), surface.controls.end());
}

void Canvas::add_ghost(const Ghost& ghost, const Gesture& gesture) const {
    if (ghost.box.empty()) return;
    Control control = doing({.id = ghost.id, .box = ghost.box, .name = ghost.name}, gesture);
    control.corner = ghost.box.height < inviting_height ? 12 : 16;
    if (ghost.box.height < inviting_height)
        return add_button(surface,
                          std::move(control),
                          {ButtonStyle::ghost, Icon::plus, ghost.text});
    const bool is_refused = !control.refusal.empty();
    control.value = ghost.hint;
    const std::size_t first = drawn_count();
    // A dashed line around so much room would be louder than the cards.
    scene.rectangle(ghost.box,
                    {Color::wire, 1.2, Dash::dashed, Fill::solid, Color::area, control.corner});
    scene.fade(first, 0.75);
    add_button(surface, std::move(control), {ButtonStyle::link, {}, ""});
    draw_invitation(ghost.box,
                    ghost.icon,
                    {"+  " + ghost.text, {Color::accent, 17, Weight::semibold}},
                    ghost.hint);
    if (is_refused) scene.fade(first, 0.4);
}

void Canvas::draw_invitation(Box box,
                             Icon icon,
                             const TextRun& title,
                             const std::string& hint) const {
    const Letters letters = type::soft.centred();
    const double room = std::min(box.width - 28, 420.0);
    std::vector<std::string> lines = even_lines(hint, letters, room);
    if (double(lines.size()) * 21 + 44 > box.height) lines.clear();
    const double text_height = 26 + double(lines.size()) * 21;
    const double badge = text_height + 88 <= box.height ? 56 : 0;
    Point at(box.center().x, box.center().y - (text_height + badge) / 2);
    if (badge > 0) {
        draw_card(scene, Box::around(at + Point(0, 23), {46, 46}), Color::edge, 1, 23);
        draw_icon(scene, icon, at + Point(0, 23), Color::accent, 26);
    }
    at.y += badge + 11;
    draw_fitting(scene, at, {title.text}, title.letters.centred(), room);
    at.y += 5;
    for (const std::string& line : lines) {
        at.y += 21;
        draw_text(scene, at, line, letters);
    }
}

void Canvas::add_fold(const std::string& id, const Fold& fold) const {
    if (fold.box.empty()) return;
    const bool is_open = fold.hidden_count == 0;
    const Letters letters{Color::accent, 14, Weight::semibold};
    const std::string name = is_open ? tr("Show fewer") : tr("+ %1 more", fold.hidden_count);
    const std::string brief = is_open ? "−" : "+ " + std::to_string(fold.hidden_count);
    add_button(
        surface,
        {.id = "more/" + id,
         .box = fold.box,
         .name = name,
         .corner = 8,
         .press = [&is_unfolded = view.is_unfolded] { is_unfolded = !is_unfolded; }},
        {ButtonStyle::link, {}, first_fitting({name, brief}, letters, fold.box.width - 6), 14});
}

void Canvas::add_heading(const std::string& id, Box box, const std::string& text) const {
    if (box.empty()) return;
    const bool is_centred = view.tools == Tools::playful;
    draw_fitting(scene,
                 is_centred ? box.center() : Point(box.x, box.center().y),
                 {text},
                 is_centred ? type::section.centred() : type::section,
                 box.width);
    describe(surface, "heading/" + id, box, text, Role::heading);
}

std::string words_of(const Content& content, const Translator& tr) {
    if (!content.is_known) return tr("content not known");
    if (content.key.empty()) return tr("no key, value %1", excerpt_of(content.value));
    if (content.value.empty()) return tr("key %1", excerpt_of(content.key));
    return tr("key %1, value %2", excerpt_of(content.key), excerpt_of(content.value));
}

Color color_of_state(const StageNode& node) {
    return node.outcome == GuestOutcome::finished ? Color::text_soft : Color::harm;
}

void draw_frame(Scene& scene, Box box, Color color, double width, double corner) {
    scene.rectangle(box, {.line = color, .width = width, .corner = corner});
}

void draw_harm_cross(Scene& scene, Point center, double size) {
    scene.path(Box::around(center, {size, size}),
               "M-6 -6L6 6M6 -6L-6 6",
               Look::stroke(Color::harm, 3.4));
}

void draw_selection_ring(Scene& scene, Box tile) {
    draw_frame(scene, tile.grown(2), Color::accent, 3, std::min(8.0, tile.height * 0.3) + 2);
}

void draw_highlight_ring(Scene& scene, Box box, double corner) {
    draw_halo(scene, box, Color::accent, corner);
    draw_frame(scene, box, Color::accent, 2.5, corner);
}

}  // namespace glasslog::gui::staging
