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
constexpr double tabs_width = 300;
constexpr double document_width = 230;  // what the commands of the stage leave for the document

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

    // On a phone, an icon for the document takes the place of the logo.
    void draw(Tab tab, StagePane* stage, const TopBarExtras& extras) {
        const Box menu = take_right(40, 0);
        const bool has_icon = extras.document != nullptr && width_ < narrow_width;
        if (extras.back) add_back(extras.back);
        if (has_icon) add_document_icon(*extras.document);
        if (!extras.back && !has_icon) draw_logo();
        add_tabs(tab);
        if (stage != nullptr)
            add_stage_commands(*stage, has_icon ? nullptr : extras.document);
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
        const double width = std::min(std::max(tabs_width, tabs.width()), free_.width - 8);
        add_options(surface_, {free_.x, free_.y, width, free_.height}, tabs);
        free_ = free_.adjusted(width + 16, 0, 0, 0);
    }

    std::string state_text(const DocumentButton& document) const {
        if (document.state == Documents::State::unchanged) return {};
        return document.state == Documents::State::saved ? surface_.tr("Saved")
                                                         : surface_.tr("Not saved");
    }

    Control document_control(const DocumentButton& document, Box box) const {
        return {.id = "document",
                .box = box,
                .name = surface_.tr("Document: %1", document.title),
                .value = state_text(document),
                .is_on = document.is_open,
                .press = document.press};
    }

    void add_document_icon(const DocumentButton& document) {
        const Box box{free_.x, free_.y, 34, free_.height};
        const bool is_unsaved = document.state == Documents::State::unsaved;
        add_button(surface_,
                   document_control(document, box),
                   {ButtonStyle::plain, is_unsaved ? Icon::warning : Icon::folder, ""});
        free_ = free_.adjusted(box.width + 8, 0, 0, 0);
    }

    // The title comes before the word "Saved", which leaves only its sign where there is no room.
    void add_document(const DocumentButton& document) {
        constexpr double sign_width = 30;
        constexpr double title_width_min = 150;
        const bool is_saved = document.state == Documents::State::saved;
        const Box room = free_.adjusted(0, 0, -10, 0);
        ButtonFace face{ButtonStyle::link, Icon::down, document.title};
        const double wanted = std::ceil(button_width(document.title, face)) + 4;
        std::string state = state_text(document);
        const double needed = is_saved ? wanted : std::min(wanted, title_width_min);
        if (needed + sign_width + type::label.width(state) > room.width) state.clear();
        const double width = std::min(wanted, room.width - sign_width - type::label.width(state));
        if (width < wanted)
            face.text = type::action.elide(document.title, width - button_width("", face) - 4);
        const Box box{room.x, room.y, width, room.height};
        add_button(surface_, document_control(document, box), face);
        if (document.state == Documents::State::unchanged) return;
        const Color color = is_saved ? Color::good : Color::harm;
        const Point sign(box.right() + 14, box.center().y);
        draw_icon(surface_.scene, is_saved ? Icon::check : Icon::warning, sign, color, 17);
        if (state.empty()) return;
        draw_text(surface_.scene,
                  sign + Point(13, 0),
                  state,
                  is_saved ? type::label : type::label.in(color));
    }

    void add_languages() {
        const Options languages = language_options("language", navigator_, surface_.tr);
        if (free_.width > 194) add_options(surface_, take_right(184, 10), languages);
    }

    void add_stage_commands(StagePane& stage, const DocumentButton* document) {
        const Translator& tr = surface_.tr;
        const Options layers = layer_options("layer", stage, tr);
        const double beside =
            document != nullptr ? document_width : type::label.width(layers.name) + 10;
        const double layers_width = layers.width() + beside + 24;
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
        const Box choice = layers_width <= free_.width ? take_right(layers.width(), 24) : Box();
        if (document != nullptr) add_document(*document);
        if (!choice.empty()) add_options(surface_, choice, layers);
        if (!choice.empty() && document == nullptr)
            draw_text(surface_.scene,
                      {choice.x - 10, 28},
                      layers.name,
                      type::label.right_aligned());
        if (!buttons[1].box.empty()) add_button(surface_, buttons[1]);
        if (!buttons[0].box.empty()) add_button(surface_, buttons[0], {ButtonStyle::main});
    }

    Surface& surface_;
    Navigator& navigator_;
    double width_;
    Box free_;
};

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
    for (MenuEntry& entry : entries) {
        entry.id = "menu/" + entry.id;
        add_menu_entry(surface, box, entry, [&navigator] { navigator.toggle_menu(); });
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
                 const TopBarExtras& extras) {
    const Box place = composer.take_top(top_bar_height);
    composer.add({"top", "Glasslog", place}, Color::card, [&](Surface& surface, Size size) {
        draw_rule(surface.scene, {0, size.height - 1, size.width, 1});
        TopBar(surface, navigator, size.width).draw(tab, stage, extras);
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

void add_menu_entry(Surface& surface,
                    Box box,
                    const MenuEntry& entry,
                    const std::function<void()>& close) {
    box = box.adjusted(-10, 0, 10, 0);
    const Color color = entry.refusal.empty() ? Color::text : Color::text_soft;
    const Letters letters{color, 15, Weight::medium};
    if (surface.hovered == entry.id) surface.scene.rectangle(box, Look::solid(Color::well, 10));
    draw_icon(surface.scene,
              entry.icon,
              {box.x + 20, box.center().y},
              entry.refusal.empty() ? Color::accent : color,
              20);
    draw_text(surface.scene, {box.x + 44, box.center().y}, entry.text, letters, box.width - 48);
    surface.add({.id = entry.id,
                 .box = box,
                 .name = entry.text,
                 .refusal = entry.refusal,
                 .press = [close, run = entry.run] {
                     if (close) close();
                     run();
                 }});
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
