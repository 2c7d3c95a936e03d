#include "gui/app/screens/editor_sheet.hpp"

#include "gui/app/parts/sheet.hpp"
#include "gui/controls/widgets.hpp"

#include <algorithm>

namespace glasslog::gui {
namespace {

constexpr std::size_t edited_bytes_max = 1 << 20;

// A list of all words that the parser expects would fill the sheet.
std::string editor_error_text(const InputError& error, const Translator& tr) {
    constexpr std::size_t message_bytes_max = 160;
    InputWording parts = wording_of(error);
    if (error.message().size() > message_bytes_max) parts.expected = {};
    const std::string message = type::note.elide(tr(parts.message()), 1200);
    return error.line > 0 ? tr("Line %1: %2", error.line, message) : message;
}

}  // namespace

void EditorSheet::open() {
    is_open_ = true;
    revision_.reset();
}

void EditorSheet::edit(const std::string& text) {
    if (text == text_ && revision_) return discard();
    draft_ = text;
    error_ = Workshop::error_in(text, consent_);
}

void EditorSheet::discard() {
    draft_.reset();
    error_.reset();
    revision_.reset();
}

void EditorSheet::lay_out(Composer& composer, const Workshop& workshop) {
    if (revision_ != workshop.revision()) text_ = workshop.text();
    revision_ = workshop.revision();
    consent_ = workshop.consent();
    const std::string title = composer.tr("Scenario");
    add_sheet(
        composer,
        {.id = "editor",
         .icon = Icon::code,
         .title = title,
         .close = [this] { close(); },
         .width = 460,
         .narrow_share = 0.8},
        [&](Surface& surface, Size size) {
            surface.add({.id = "editor",
                         .role = Role::editor,
                         .name = title,
                         .value = draft_.value_or(text_),
                         .edit = [this](const std::string& text) { edit(text); },
                         .typing = {{Color::text, 14},
                                    {},
                                    edited_bytes_max,
                                    error_ ? error_->line : 0,
                                    scenario_colors}});
            const Box frame{12, 2, size.width - 24, std::max(add_footer(surface, size) - 12, 40.0)};
            surface.scene.rectangle(frame, Look::framed(Color::edge, 1, Color::well, 10));
            surface.controls.front().box = frame.grown(-6);
            return size.height;
        });
}

// Fills the sheet from its bottom, and returns the y above the footer.
double EditorSheet::add_footer(Surface& surface, Size size) {
    const Translator& tr = surface.tr;
    const Letters letters = error_ ? type::label.in(Color::harm) : type::note;
    const std::string text =
        error_   ? editor_error_text(*error_, tr)
        : draft_ ? tr("Your changes run from the start.")
                 : tr("Each gesture adds a line. Edit the text, or choose "
                      "“Save a copy…” in the menu and repeat the run with glasslog sim run.");
    Box box{16, size.height - (draft_ ? 60 : 12), size.width - 32, 0};
    box.y -= double(letters.wrap(text, box.width).size()) * letters.line_height();
    add_paragraph(surface, "editor/note", box, text, letters);
    if (!draft_) return std::round(box.y);
    const Box half{box.x, size.height - 50, box.width / 2 - 5, 38};
    add_button(surface,
               {.id = "editor/run",
                .box = half,
                .name = tr("Run this text"),
                .refusal = error_ ? text : "",
                .press =
                    [this] {
                        if (draft_) run_(std::string(*draft_));
                    }},
               {ButtonStyle::main});
    add_button(surface,
               {.id = "editor/discard",
                .box = half.translated(half.width + 10, 0),
                .name = tr("Discard changes"),
                .press = [this] { discard(); }});
    return std::round(box.y);
}

}  // namespace glasslog::gui
