#include "gui/app/parts/top_bar.hpp"

#include "gui/app/parts/sheet.hpp"
#include "gui/app/parts/stage_pane.hpp"
#include "gui/controls/shapes.hpp"
#include "gui/controls/widgets.hpp"

#include <algorithm>

namespace glasslog::gui {
namespace {

constexpr double top_bar_height = 56;
constexpr double top_control_height = 34;

Options layer_options(const std::string& id, StagePane& stage, const Translator& tr) {
    return {id,
            tr("Show"),
            {tr("Records"), tr("+ Replicas"), tr("+ Protocol")},
            std::size_t(stage.view.layer),
            [&stage](std::size_t layer) { stage.set_layer(Layer(layer)); }};
}

// Each language has its own name, so that a reader of any of them finds it.
Options language_options(const std::string& id, Navigator& navigator, const Translator& tr) {
    const bool is_portuguese = navigator.appearance().language == Language::portuguese;
    return {id,
            tr("Language"),
            {"English", "Português"},
            is_portuguese ? 1U : 0U,
            [&navigator](std::size_t index) {
                Appearance chosen = navigator.appearance();
                chosen.language = index == 1 ? Language::portuguese : Language::english;
                navigator.set_appearance(chosen);
            }};
}

Options theme_options(Navigator& navigator, const Translator& tr) {
    return {"theme",
            tr("Colours"),
            {tr("Light"), tr("Dark"), tr("Projector")},
            std::size_t(navigator.appearance().theme),
            [&navigator](std::size_t index) {
                Appearance chosen = navigator.appearance();
                chosen.theme = Theme(index);
                navigator.set_appearance(chosen);
            }};
}

std::string present_text(const Navigator& navigator, const Translator& tr) {
    return navigator.is_presenting() ? tr("Stop presenting") : tr("Present");
}

// Fills the top bar from both ends.
class TopBar {
public:
    TopBar(Surface& surface, Navigator& navigator, double width)
        : surface_(surface), navigator_(navigator), width_(width) {
        const double margin = width < narrow_width ? 12 : 24;
        free_ = {margin, 11, width - 2 * margin, top_control_height};
    }

    void draw(Tab tab, StagePane* stage, const std::function<void()>& back) {
        const Box menu = take_right(40, 0);
        back ? add_back(back) : draw_logo();
        add_tabs(tab);
        if (stage != nullptr)
            add_stage_commands(*stage);
        else
            add_languages();
        add_menu_button(surface_, menu, navigator_);
    }

private:
    Box take_right(double width, double gap) {
        free_.width -= width + gap;
        return {free_.right(), free_.y, width, free_.height};
    }

    void draw_logo() {
        for (int i = 0; i < 3; ++i)
            surface_.scene.rectangle({free_.x + i * 11, 18, 9, 20},
                                     Look::solid(Color(int(Color::key_0) + i), 3));
        free_ = free_.adjusted(42, 0, 0, 0);
        if (width_ < narrow_width) return;
        draw_text(surface_.scene, {free_.x, 28}, "Glasslog", {Color::text, 19, Weight::bold});
        free_ = free_.adjusted(110, 0, 0, 0);
    }

    void add_back(const std::function<void()>& back) {
        const std::string name = surface_.tr("Back to the lesson");
        const bool has_text = width_ >= narrow_width;
        const ButtonFace face{ButtonStyle::plain, Icon::left, has_text ? name : ""};
        const Box box{free_.x,
                      free_.y,
                      has_text ? std::round(button_width(name, face)) : 34,
                      free_.height};
        add_button(surface_, {.id = "back", .box = box, .name = name, .press = back}, face);
        free_ = free_.adjusted(box.width + 8, 0, 0, 0);
    }

    void add_tabs(Tab tab) {
        const Translator& tr = surface_.tr;
        Options tabs{"tab",
                     tr("Screen"),
                     {tr("Course"), tr("Workshop"), tr("Real cluster")},
                     std::size_t(tab),
                     [&navigator = navigator_](std::size_t index) { navigator.show(Tab(index)); },
                     15};
        if (tabs.width() > free_.width - 8) tabs.texts.pop_back();
        const double width = std::min(std::max(354.0, tabs.width()), free_.width - 8);
        add_options(surface_, {free_.x, free_.y, width, free_.height}, tabs);
        free_ = free_.adjusted(width + 16, 0, 0, 0);
    }

    void add_languages() {
        const Options languages = language_options("language", navigator_, surface_.tr);
        if (free_.width > 194) add_options(surface_, take_right(184, 10), languages);
    }

    void add_stage_commands(StagePane& stage) {
        const Translator& tr = surface_.tr;
        const Options layers = layer_options("layer", stage, tr);
        const double layers_width = layers.width() + type::label.width(layers.name) + 34;
        std::vector<Control> buttons{
            {.id = "present",
             .name = present_text(navigator_, tr),
             .press = [&navigator = navigator_] { navigator.present(!navigator.is_presenting()); }},
            {.id = "export", .name = tr("Export"), .press = [&navigator = navigator_] {
                 navigator.export_stage();
             }}};
        for (Control& button : buttons) {
            const double width = button_width(button.name) + 8;
            if (width + 10 + layers_width > free_.width) break;
            button.box = take_right(width, 10);
        }
        if (layers_width <= free_.width) {
            const Box box =
                take_right(layers.width(), std::clamp(free_.width - layers_width, 24.0, 56.0));
            draw_text(surface_.scene, {box.x - 10, 28}, layers.name, type::label.right_aligned());
            add_options(surface_, box, layers);
        }
        if (!buttons[1].box.empty()) add_button(surface_, buttons[1]);
        if (!buttons[0].box.empty()) add_button(surface_, buttons[0], {ButtonStyle::main});
    }

    Surface& surface_;
    Navigator& navigator_;
    double width_;
    Box free_;
};

void add_menu_entry(Surface& surface, Box box, const MenuEntry& entry, Navigator& navigator) {
    const std::string id = "menu/" + entry.id;
    const Color color = entry.refusal.empty() ? Color::text : Color::text_soft;
    if (surface.hovered == id) surface.scene.rectangle(box, Look::solid(Color::well, 10));
    draw_icon(surface.scene,
              entry.icon,
              {box.x + 20, box.center().y},
              entry.refusal.empty() ? Color::accent : color,
              20);
    draw_text(surface.scene,
              {box.x + 44, box.center().y},
              entry.text,
              {color, 15, Weight::medium},
              box.width - 48);
    surface.add({.id = id,
                 .box = box,
                 .name = entry.text,
                 .refusal = entry.refusal,
                 .press = [&navigator, run = entry.run] {
                     navigator.toggle_menu();
                     run();
                 }});
}

// Returns the y below the options.
double add_labelled_options(Surface& surface, Box box, const Options& options) {
    draw_text(surface.scene, {box.x, box.y + 12}, options.name, type::label);
    add_options(surface, {box.x, box.y + 26, box.width, 38}, options);
    return box.y + 76;
}

double draw_menu(Surface& surface, Size size, Navigator& navigator, Screen& screen) {
    const Translator& tr = surface.tr;
    std::vector<MenuEntry> entries = screen.menu(tr);
    if (!screen.stage().is_empty())
        entries.push_back(
            {"export", Icon::picture, tr("Export…"), [&navigator] { navigator.export_stage(); }});
    entries.push_back({"present", Icon::screen, present_text(navigator, tr), [&navigator] {
                           navigator.present(!navigator.is_presenting());
                       }});

    Box box{sheet_margin, 0, size.width - 2 * sheet_margin, 38};
    if (screen.stage().view.tools >= Tools::real && !screen.stage().is_empty())
        box.y = add_labelled_options(surface, box, layer_options("menu/layer", screen.stage(), tr));
    for (const MenuEntry& entry : entries) {
        add_menu_entry(surface, box.adjusted(-10, 0, 10, 0), entry, navigator);
        box.y += box.height;
    }
    draw_rule(surface.scene, {box.x, box.y + 8, box.width, 1});
    box.y = add_labelled_options(surface,
                                 box.translated(0, 18),
                                 language_options("menu/language", navigator, tr));
    box.y = add_labelled_options(surface, box, theme_options(navigator, tr));
    draw_text(surface.scene,
              {box.x, box.center().y},
              tr("Reduced motion"),
              {Color::text, 15, Weight::medium});
    add_switch(
        surface,
        {.id = "reduced-motion",
         .box = Box::around({box.right() - switch_size.width / 2, box.center().y}, switch_size),
         .name = tr("Reduced motion"),
         .is_on = navigator.appearance().is_motion_reduced,
         .press = [&navigator] {
             Appearance chosen = navigator.appearance();
             chosen.is_motion_reduced = !chosen.is_motion_reduced;
             navigator.set_appearance(chosen);
         }});
    return box.bottom() + 12;
}

}  // namespace

void add_top_bar(Composer& composer,
                 Navigator& navigator,
                 Tab tab,
                 StagePane* stage,
                 const std::function<void()>& back) {
    const Box place = composer.take_top(top_bar_height);
    composer.add({"top", "Glasslog", place}, Color::card, [&](Surface& surface, Size size) {
        draw_rule(surface.scene, {0, size.height - 1, size.width, 1});
        TopBar(surface, navigator, size.width).draw(tab, stage, back);
        return size.height;
    });
}

void add_menu_button(Surface& surface, Box box, Navigator& navigator) {
    add_button(surface,
               {.id = "menu",
                .box = box,
                .name = surface.tr("Menu"),
                .is_on = navigator.is_menu_open(),
                .press = [&navigator] { navigator.toggle_menu(); }},
               {ButtonStyle::plain, Icon::menu, ""});
}

void add_menu(Composer& composer, Navigator& navigator, Screen& screen) {
    add_sheet(
        composer,
        {.id = "menu",
         .icon = Icon::menu,
         .title = composer.tr("Menu"),
         .close = [&navigator] { navigator.toggle_menu(); },
         .width = 340,
         .narrow_share = 0.8},
        [&](Surface& surface, Size size) { return draw_menu(surface, size, navigator, screen); });
}

}  // namespace glasslog::gui
