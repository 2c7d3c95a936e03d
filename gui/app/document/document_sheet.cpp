#include "gui/app/document/document_sheet.hpp"

#include "gui/app/parts/sheet.hpp"
#include "gui/app/parts/top_bar.hpp"
#include "gui/controls/shapes.hpp"
#include "gui/controls/widgets.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::gui {
namespace {

constexpr std::size_t recent_page = 10;
constexpr std::size_t title_bytes_max = 80;

}  // namespace

void DocumentSheet::open() {
    is_open_ = true;
    typed_title_.reset();
    shown_max_ = 0;
    list_more();
    navigator_.move_focus(sheet_close_id);
}

bool DocumentSheet::close() {
    return std::exchange(is_open_, false);
}

void DocumentSheet::list_more() {
    shown_max_ += recent_page;
    recent_ = documents_.recent(shown_max_ + 1);
}

void DocumentSheet::rename() {
    if (close() && typed_title_) actions_.rename(*typed_title_);
}

void DocumentSheet::lay_out(Composer& composer) {
    const Sheet sheet{.id = "document-sheet",
                      .icon = Icon::folder,
                      .title = composer.tr()(documents_.title()),
                      .close = [this] { close(); },
                      .narrow_share = 0.8};
    add_sheet(composer, sheet, [this](Surface& surface, Size size) {
        const bool is_unsaved = documents_.state() == Documents::State::unsaved;
        Box box{sheet_margin, 2, size.width - 2 * sheet_margin, 44};
        box.y = std::round(add_paragraph(surface,
                                         "document/place",
                                         box,
                                         surface.tr(documents_.whereabouts()),
                                         is_unsaved ? type::label.in(Color::harm) : type::note));
        box.y = add_commands(surface, box.translated(0, 8));
        return add_recent(surface, box) + 12;
    });
}

double DocumentSheet::add_commands(Surface& surface, Box box) {
    for (MenuEntry& entry : actions_.commands(surface.tr)) {
        entry.id = "document/" + entry.id;
        add_menu_entry(surface, box, entry, [this] { close(); });
        box.y += box.height;
    }
    if (typed_title_) return add_title_field(surface, box);
    const auto begin_typing = [this] {
        typed_title_.emplace();
        navigator_.move_focus("document/title");
    };
    add_menu_entry(surface,
                   box,
                   {"document/rename", Icon::settings, surface.tr("Rename…"), begin_typing});
    return box.bottom();
}

double DocumentSheet::add_title_field(Surface& surface, Box box) {
    const Translator& tr = surface.tr;
    const double width = std::round(button_width(tr("Rename")));
    add_field(surface,
              {.id = "document/title",
               .box = box.adjusted(0, 2, -width - 8, -2),
               .name = tr("Title"),
               .value = *typed_title_,
               .press = [this] { rename(); },
               .edit = [this](const std::string& text) { typed_title_ = text; },
               .typing = {{Color::text, 15}, tr(documents_.title()), title_bytes_max}});
    add_button(surface,
               {.id = "document/title/apply",
                .box = {box.right() - width, box.y + 2, width, box.height - 4},
                .name = tr("Rename"),
                .press = [this] { rename(); }},
               {ButtonStyle::main});
    return box.bottom();
}

double DocumentSheet::add_recent(Surface& surface, Box box) {
    const Translator& tr = surface.tr;
    if (recent_.empty()) return box.y;
    draw_rule(surface.scene, {box.x, box.y + 8, box.width, 1});
    const Box heading = draw_text(surface.scene, {box.x, box.y + 30}, tr("Recent"), type::label);
    describe(surface, "document/recent", heading, tr("Recent"), Role::heading);
    box.y += 44;
    for (std::size_t i = 0; i < std::min(recent_.size(), shown_max_); ++i) {
        const Documents::Entry& entry = recent_[i];
        const bool is_saved = !entry.document.name.empty();
        const std::string title =
            is_saved ? tr(entry.title) : tr("%1 (not saved)", tr(entry.title));
        add_menu_entry(surface,
                       box,
                       {"document/recent/" + std::to_string(i),
                        is_saved ? Icon::clock : Icon::warning,
                        title,
                        [this, i] {
                            if (i < recent_.size()) actions_.open(recent_[i].document);
                        }},
                       [this] { close(); });
        box.y += box.height;
    }
    if (recent_.size() <= shown_max_) return box.y;
    add_button(surface,
               {.id = "document/more", .box = box, .name = tr("Show more"), .press = [this] {
                    list_more();
                }});
    return box.bottom();
}

}  // namespace glasslog::gui
