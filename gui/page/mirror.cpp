#include "gui/page/mirror.hpp"

#include "core/base/text/json.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <string_view>
#include <tuple>
#include <utility>

namespace glasslog::page {
namespace {

using gui::Control;
using gui::Role;

std::string css_color(gui::Color color, gui::Theme theme) {
    return fmt::format("#{:06x}", rgb_of(color, theme));
}

std::string box_json(const gui::Box& box) {
    return fmt::format("[{:.2f},{:.2f},{:.2f},{:.2f}]", box.x, box.y, box.width, box.height);
}

const char* role_name(Role role) {
    switch (role) {
        case Role::button:
            return "button";
        case Role::toggle:
            return "toggle";
        case Role::option:
            return "option";
        case Role::slider:
            return "slider";
        case Role::field:
            return "field";
        case Role::editor:
            return "editor";
        case Role::object:
            return "object";
        case Role::heading:
            return "heading";
        case Role::text:
            break;
    }
    return "text";
}

const char* screen_name(gui::ScreenKind screen) {
    switch (screen) {
        case gui::ScreenKind::start:
            return "start";
        case gui::ScreenKind::lesson:
            return "lesson";
        case gui::ScreenKind::workshop:
            return "workshop";
        case gui::ScreenKind::cluster:
            break;
    }
    return "cluster";
}

// Returns all that the element of a control depends on.
auto mirrored_facts(const Control& control) {
    const gui::Typing& typing = control.typing;
    return std::tuple_cat(std::tie(control.role, control.box, control.name, control.value),
                          std::tie(control.refusal, control.is_on, control.is_tab_stop),
                          std::tie(typing.letters, typing.placeholder),
                          std::tie(typing.bytes_max, typing.error_line),
                          std::tuple(bool(control.drag)));
}

// The script cannot use the spans themselves, because they count bytes of UTF-8.
std::string colored_line_json(std::string_view line, const gui::Typing& typing, gui::Theme theme) {
    std::vector<std::string> pieces;
    std::size_t done = 0;
    const auto add_up_to = [&](std::size_t end, gui::Color color) {
        end = std::clamp(end, done, line.size());
        if (end == done) return;
        pieces.push_back(json_array(
            {json_string(line.substr(done, end - done)), json_string(css_color(color, theme))}));
        done = end;
    };
    if (typing.colors_of != nullptr) {
        for (const gui::ColoredSpan& span : typing.colors_of(line)) {
            add_up_to(span.begin, typing.letters.color);
            add_up_to(span.end, span.color);
        }
    }
    add_up_to(line.size(), typing.letters.color);
    return json_array(pieces);
}

std::string colored_lines_json(const Control& editor, gui::Theme theme) {
    const std::string_view text = editor.value;
    std::vector<std::string> lines;
    for (std::size_t begin = 0; begin <= text.size();) {
        const std::size_t end = std::min(text.find('\n', begin), text.size());
        lines.push_back(colored_line_json(text.substr(begin, end - begin), editor.typing, theme));
        begin = end + 1;
    }
    return json_array(lines);
}

std::string control_json(const Control& control, gui::Theme theme) {
    JsonObject out;
    out.text("id", control.id)
        .text("role", role_name(control.role))
        .json("box", box_json(control.box))
        .text("name", control.name)
        .text("value", control.value)
        .text("refusal", control.refusal)
        .value("is_on", control.is_on)
        .value("is_tab_stop", control.is_tab_stop)
        .value("is_draggable", bool(control.drag));
    const gui::Typing& typing = control.typing;
    if (control.role == Role::field || control.role == Role::editor) {
        out.value("pixels", typing.letters.pixels)
            .value("weight", int(typing.letters.weight))
            .text("color", css_color(typing.letters.color, theme))
            .text("placeholder", typing.placeholder)
            .value("bytes_max", typing.bytes_max)
            .value("error_line", typing.error_line);
    }
    if (control.role == Role::editor) out.json("lines", colored_lines_json(control, theme));
    return out.done();
}

}  // namespace

std::string frame_json(const gui::Frame& frame) {
    const auto panel_json = [&](const gui::Panel& panel) {
        return JsonObject()
            .text("id", panel.id)
            .text("name", panel.name)
            .json("place", box_json(panel.place))
            .text("background", css_color(panel.scene.background(), frame.theme))
            .value("height", panel.scene.size().height)
            .done();
    };
    return JsonObject()
        .value("scale", frame.scale)
        .text("title", frame.title)
        .text("screen", screen_name(frame.screen))
        .text("lesson", frame.lesson)
        .json("panels", json_array(frame.panels, panel_json))
        .text("focused", frame.focused)
        .text("announcement", frame.announcement)
        .value("has_unsaved_work", frame.has_unsaved_work)
        .done();
}

std::string appearance_json(const gui::Appearance& appearance) {
    using enum gui::Color;
    constexpr std::pair<const char*, gui::Color> variables[] = {{"paper", paper},
                                                                {"card", card},
                                                                {"ground", ground},
                                                                {"well", well},
                                                                {"text", text},
                                                                {"text-soft", text_soft},
                                                                {"edge", edge},
                                                                {"edge-strong", edge_strong},
                                                                {"accent", accent},
                                                                {"accent-pale", accent_pale},
                                                                {"on-accent", on_accent},
                                                                {"good", good},
                                                                {"harm", harm},
                                                                {"harm-pale", harm_pale}};
    JsonObject colors;
    for (const auto& [name, color] : variables)
        colors.text(name, css_color(color, appearance.theme));
    return JsonObject()
        .text("language", appearance.language.code)
        .value("is_dark", appearance.theme == gui::Theme::dark)
        .json("colors", colors.done())
        .done();
}

std::string ControlMirror::changes(const std::vector<Control>& controls, gui::Theme theme) {
    if (std::exchange(theme_, theme) != theme) known_.clear();
    std::vector<std::string> changed;
    for (const Control& control : controls) {
        const auto [known, is_new] = known_.try_emplace(control.id);
        if (!is_new && mirrored_facts(known->second) == mirrored_facts(control)) continue;
        known->second = control;
        changed.push_back(control_json(control, theme));
    }
    JsonObject out;
    out.json("changed", json_array(changed));
    if (std::ranges::equal(order_, controls, {}, {}, &Control::id))
        return changed.empty() ? "" : out.done();

    order_.clear();
    for (const Control& control : controls)
        order_.push_back(control.id);
    const std::set<std::string_view> present(order_.begin(), order_.end());
    std::erase_if(known_, [&](const auto& known) { return !present.contains(known.first); });
    return out.json("order", json_array(order_, json_string)).done();
}

}  // namespace glasslog::page
