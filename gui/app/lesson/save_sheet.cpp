#include "gui/app/lesson/save_sheet.hpp"

#include "gui/app/parts/plain_text.hpp"
#include "gui/app/parts/sheet.hpp"
#include "gui/controls/widgets.hpp"

#include <utility>

namespace glasslog::gui {

void SaveSheet::open(Answer answer) {
    answer_ = std::move(answer);
    navigator_.close_sheet();
    navigator_.move_focus("answer/student");
}

bool SaveSheet::close() {
    return std::exchange(answer_, std::nullopt).has_value();
}

void SaveSheet::save() {
    if (!answer_) return;
    // A browser or a learning platform may rename the file.
    const std::string signature = student_.empty() ? "" : "# " + file_name_for(student_) + "\n";
    navigator_.platform().save_scenario(signature + answer_->scenario,
                                        file_name_for(answer_->exercise + " " + student_));
    close();
}

void SaveSheet::lay_out(Composer& composer) {
    if (!answer_) return;
    const Sheet sheet{.id = "answer",
                      .icon = Icon::save,
                      .title = composer.tr("Your answer"),
                      .close = [this] { close(); },
                      .narrow_share = 0.9};
    add_sheet(composer, sheet, [this](Surface& surface, Size size) {
        return add_content(surface, {sheet_margin, 6, size.width - 2 * sheet_margin, 40});
    });
}

double SaveSheet::add_content(Surface& surface, Box box) {
    constexpr std::size_t student_bytes_max = 50;
    const Translator& tr = surface.tr;
    box.y = add_paragraph(surface, "answer/change", box, tr(answer_->change), type::body) + 14;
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
}

}  // namespace glasslog::gui
