#include "gui/app/parts/save_sheet.hpp"

#include "gui/app/parts/sheet.hpp"
#include "gui/controls/widgets.hpp"

#include <utility>

namespace glasslog::gui {

void SaveSheet::open(Request request) {
    if (request_) request.typed = request_->typed;
    request_ = std::move(request);
    navigator_.close_sheet();
    navigator_.move_focus(request_->id + "/" + request_->field);
}

bool SaveSheet::close() {
    return std::exchange(request_, std::nullopt).has_value();
}

void SaveSheet::save() {
    if (const auto request = std::exchange(request_, std::nullopt)) request->save(request->typed);
}

void SaveSheet::lay_out(Composer& composer) {
    if (!request_) return;
    const Sheet sheet{.id = request_->id,
                      .icon = Icon::save,
                      .title = composer.tr()(request_->heading),
                      .close = [this] { close(); },
                      .narrow_share = 0.9};
    add_sheet(composer, sheet, [this](Surface& surface, Size size) {
        return add_content(surface, {sheet_margin, 6, size.width - 2 * sheet_margin, 40});
    });
}

double SaveSheet::add_content(Surface& surface, Box box) {
    constexpr std::size_t typed_bytes_max = 60;
    const Translator& tr = surface.tr;
    const std::string& id = request_->id;
    box.y = add_paragraph(surface, id + "/sentence", box, tr(request_->sentence), type::body) + 14;
    add_field(surface,
              {.id = id + "/" + request_->field,
               .box = box,
               .name = tr(request_->label),
               .value = request_->typed,
               .press = [this] { save(); },
               .edit =
                   [this](const std::string& text) {
                       if (request_) request_->typed = text;
                   },
               .typing = {{Color::text, 15}, tr(request_->placeholder), typed_bytes_max}});
    box.y = box.bottom() + 12;
    add_button(
        surface,
        {.id = id + "/save", .box = box, .name = tr("Save as a file"), .press = [this] { save(); }},
        {ButtonStyle::main, Icon::save});
    return box.bottom() + sheet_margin;
}

}  // namespace glasslog::gui
