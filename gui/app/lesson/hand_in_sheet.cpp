#include "gui/app/lesson/hand_in_sheet.hpp"

#include "gui/app/parts/sheet.hpp"
#include "gui/controls/widgets.hpp"

#include <utility>

namespace glasslog::gui {

void HandInSheet::open() {
    is_open_ = true;
    navigator_.close_sheet();
    navigator_.move_focus("answer/student");
}

bool HandInSheet::close() {
    return std::exchange(is_open_, false);
}

void HandInSheet::save() {
    if (close()) save_(student_);
}

void HandInSheet::lay_out(Composer& composer, const Bilingual& answer) {
    constexpr std::size_t student_bytes_max = 60;
    if (!is_open_) return;
    const Translator& tr = composer.tr();
    const Sheet sheet{.id = "answer",
                      .icon = Icon::save,
                      .title = tr("Your answer"),
                      .close = [this] { close(); },
                      .narrow_share = 0.9};
    add_sheet(composer, sheet, [&](Surface& surface, Size size) {
        Box box{sheet_margin, 6, size.width - 2 * sheet_margin, 40};
        box.y = add_paragraph(surface, "answer/sentence", box, tr(answer), type::body) + 14;
        add_field(surface,
                  {.id = "answer/student",
                   .box = box,
                   .name = tr("Your name"),
                   .value = student_,
                   .press = [this] { save(); },
                   .edit = [this](const std::string& text) { student_ = text; },
                   .typing = {{Color::text, 15}, tr("Your name"), student_bytes_max}});
        box.y = box.bottom() + 12;
        add_button(surface,
                   {.id = "answer/save",
                    .box = box,
                    .name = tr("Save as a file"),
                    .press = [this] { save(); }},
                   {ButtonStyle::main, Icon::save});
        return box.bottom() + sheet_margin;
    });
}

}  // namespace glasslog::gui
