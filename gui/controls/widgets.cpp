#include "gui/controls/widgets.hpp"

#include "gui/controls/shapes.hpp"

#include <algorithm>

namespace glasslog::gui {
namespace {

constexpr double button_padding = 14;
constexpr double button_icon = 19;
constexpr double button_gap = 7;
constexpr double option_padding = 11;
constexpr double disabled_opacity = 0.4;

struct ButtonLook {
    Look frame;
    Color letters;
};

ButtonLook look_of_button(ButtonStyle style, bool is_on) {
    if (is_on) return {Look::framed(Color::accent, 1.5, Color::accent_pale), Color::accent};
    switch (style) {
        case ButtonStyle::plain:
            return {Look::framed(Color::edge, 1.5, Color::card), Color::text};
        case ButtonStyle::main:
            return {Look::solid(Color::accent), Color::on_accent};
        case ButtonStyle::ghost:
            return {Look::stroke(Color::edge_strong, 1.3, Dash::dashed), Color::accent};
        case ButtonStyle::link:
            return {Look(), Color::accent};
        case ButtonStyle::band_plain:
            return {Look::stroke(Color::band_edge, 1.5), Color::on_band};
        case ButtonStyle::band_main:
            break;
    }
    return {Look::solid(Color::on_band), Color::band};
}

// Tints a control that is under the pointer.
void draw_hover(Surface& surface, const Control& control, Color color) {
    if (surface.hovered != control.id || !control.refusal.empty()) return;
    surface.scene.rectangle(control.box, Look::solid(color, control.corner));
    surface.scene.fade(surface.scene.drawables().size() - 1, 0.09);
}

Letters letters_of_option(const Options& options) {
    return {Color::text, options.pixels, Weight::semibold, Align::centre};
}

}  // namespace

double button_width(const std::string& text, const ButtonFace& face) {
    const double icon = face.icon ? button_icon + button_gap : 0;
    const double padding = face.style == ButtonStyle::link ? button_padding / 2 : button_padding;
    return Letters{.pixels = face.pixels, .weight = Weight::semibold}.width(text) + icon +
           2 * padding;
}

void add_button(Surface& surface, Control control, const ButtonFace& face) {
    Scene& scene = surface.scene;
    const std::size_t first = scene.drawables().size();
    auto [frame, color] = look_of_button(face.style, control.is_on);
    frame.corner = control.corner;
    scene.rectangle(control.box, frame);
    draw_hover(surface, control, color);

    const Letters letters{color, face.pixels, Weight::semibold};
    const std::string& text = face.text ? *face.text : control.name;
    const double icon = !face.icon ? 0 : text.empty() ? button_icon : button_icon + button_gap;
    const double width =
        text.empty() ? 0 : std::min(letters.width(text), control.box.width - icon - 4);
    const Point left = control.box.center() - Point((width + icon) / 2, 0);
    const bool is_icon_last = face.icon == Icon::onward || face.icon == Icon::down;
    const double icon_x = is_icon_last ? width + icon - button_icon / 2 : button_icon / 2;
    if (face.icon) draw_icon(scene, *face.icon, left + Point(icon_x, 0), color, button_icon);
    draw_text(scene, left + Point(is_icon_last ? 1 : icon + 1, 0), text, letters, width);
    if (!control.refusal.empty()) scene.fade(first, disabled_opacity);
    surface.add(std::move(control));
}

void add_switch(Surface& surface, Control control) {
    Scene& scene = surface.scene;
    const std::size_t first = scene.drawables().size();
    const Box box = control.box;
    const double radius = box.height / 2;
    const double part = surface.easing.of(control.id, control.is_on ? 1 : 0);
    const Point knob(box.x + radius + (box.width - box.height) * part, box.center().y);
    const Color color = control.is_on ? Color::good : Color::edge_strong;
    control.role = Role::toggle;
    control.corner = radius;
    scene.rectangle(box, Look::solid(color, radius));
    draw_hover(surface, control, Color::text);
    scene.ellipse(Box::around(knob, {box.height - 6, box.height - 6}),
                  Look::solid(Color::on_accent));
    if (!control.is_on) draw_icon(scene, Icon::cross, knob, color, radius + 2);
    if (!control.refusal.empty()) scene.fade(first, disabled_opacity);
    surface.add(std::move(control));
}

double Options::width() const {
    double sum = 0;
    for (const std::string& text : texts)
        sum += letters_of_option(*this).width(text) + 2 * option_padding;
    return sum;
}

void add_options(Surface& surface, Box box, const Options& options) {
    Scene& scene = surface.scene;
    const Letters letters = letters_of_option(options);
    const double spare = (box.width - options.width()) / double(options.texts.size());
    std::vector<Box> boxes;
    for (const std::string& text : options.texts) {
        const double x = boxes.empty() ? box.x : boxes.back().right();
        boxes.push_back({x, box.y, letters.width(text) + 2 * option_padding + spare, box.height});
    }
    scene.rectangle(box, Look::solid(Color::track, 9));
    if (options.chosen < boxes.size()) {
        Box knob = boxes[options.chosen];
        knob.x = box.x + surface.easing.of(options.id + "/x", knob.x - box.x);
        knob.width = surface.easing.of(options.id + "/width", knob.width);
        scene.rectangle(knob.grown(-2), Look::framed(Color::edge, 1, Color::raised, 7));
    }
    for (std::size_t i = 0; i < boxes.size(); ++i) {
        const bool is_chosen = i == options.chosen;
        const Control& control =
            surface.add({.id = options.id + "/" + std::to_string(i),
                         .role = Role::option,
                         .box = boxes[i],
                         .name = options.name + ": " + options.texts[i],
                         .corner = 9,
                         .is_on = is_chosen,
                         .press = [choose = options.choose, i] { choose(i); }});
        const Color color =
            is_chosen || surface.hovered == control.id ? Color::text : Color::text_soft;
        const Letters shown{color,
                            options.pixels,
                            is_chosen ? Weight::semibold : Weight::medium,
                            Align::centre};
        draw_text(scene, boxes[i].center(), options.texts[i], shown, boxes[i].width);
    }
}

void add_stepper(Surface& surface, Box box, const Stepper& stepper) {
    surface.scene.rectangle(box, Look::framed(Color::edge, 1.5, Color::card, 9));
    draw_text(surface.scene, box.center(), std::to_string(stepper.value), type::name.centred());
    for (const int by : {-1, 1}) {
        const double x = by < 0 ? box.x : box.right() - box.height;
        add_button(surface,
                   {.id = stepper.id + (by < 0 ? "/lower" : "/higher"),
                    .box = {x, box.y, box.height, box.height},
                    .name = by < 0 ? surface.tr("Fewer %1", stepper.name)
                                   : surface.tr("More %1", stepper.name),
                    .value = std::to_string(stepper.value),
                    .refusal = by < 0 ? stepper.lower_refusal : stepper.higher_refusal,
                    .corner = 9,
                    .press = [set = stepper.set, value = stepper.value + by] { set(value); }},
                   {ButtonStyle::link, by < 0 ? Icon::minus : Icon::plus, ""});
    }
}

void add_slider(Surface& surface, Box box, const Slider& slider) {
    constexpr double radius = 9;
    const Box rail = Box::around(box.center(), {box.width - 2 * radius, 5});
    const int last = slider.count - 1;
    const double x = rail.width * surface.easing.of(slider.id, double(slider.position) / last);
    surface.scene.rectangle(rail, Look::solid(Color::edge, 2.5));
    surface.scene.rectangle({rail.x, rail.y, x, rail.height}, Look::solid(Color::accent, 2.5));
    surface.scene.ellipse(Box::around({rail.x + x, rail.center().y}, {2 * radius, 2 * radius}),
                          Look::framed(Color::accent, 2.5, Color::card));
    surface.add({.id = slider.id,
                 .role = Role::slider,
                 .box = box,
                 .name = slider.name,
                 .value = slider.value,
                 .step =
                     [set = slider.set, from = slider.position, last](int by) {
                         if (from + by >= 0 && from + by <= last) set(from + by);
                     },
                 .drag =
                     [set = slider.set, preview = slider.preview, rail, last](const Drag& drag) {
                         const double part =
                             std::clamp((drag.to.x - rail.x) / rail.width, 0.0, 1.0);
                         (drag.is_done ? set : preview)(int(std::lround(part * last)));
                     }});
}

void add_field(Surface& surface, Control control, std::optional<Icon> icon) {
    Scene& scene = surface.scene;
    const Box frame = control.box;
    const bool is_focused = surface.focused == control.id;
    scene.rectangle(frame,
                    Look::framed(is_focused ? Color::accent : Color::edge, 1.5, Color::card, 9));
    if (icon) draw_icon(scene, *icon, {frame.x + 21, frame.center().y}, Color::text_soft, 19);
    control.role = Role::field;
    control.box = frame.adjusted(icon ? 38 : 11, 3, -8, -3);
    const Typing& typing = control.typing;
    const bool is_empty = control.value.empty();
    const Letters letters = is_empty ? typing.letters.in(Color::text_soft) : typing.letters;
    if (!is_focused)
        scene.text(control.box,
                   letters.elide(is_empty ? typing.placeholder : control.value, control.box.width),
                   letters);
    surface.add(std::move(control));
}

void describe(Surface& surface, const std::string& id, Box box, std::string text, Role role) {
    surface.add({.id = id, .role = role, .box = box, .name = std::move(text)});
}

double add_paragraph(Surface& surface,
                     const std::string& id,
                     Box box,
                     const std::string& text,
                     const Letters& letters) {
    box.height = surface.scene.paragraph(box, text, letters) - box.y;
    describe(surface, id, box, text);
    return box.bottom();
}

}  // namespace glasslog::gui
