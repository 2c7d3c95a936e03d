#include "gui/app/parts/sheet.hpp"

#include "gui/controls/shapes.hpp"
#include "gui/controls/widgets.hpp"

#include <algorithm>

namespace glasslog::gui {

void add_sheet(Composer& composer, const Sheet& sheet, const Composer::Draw& content) {
    constexpr double head_height = 56;
    constexpr double footer_height = 68;
    const Box room = composer.room();
    const bool is_below = composer.is_narrow();
    const Box place = is_below
                          ? composer.take_bottom(std::round(room.height * sheet.narrow_share))
                          : composer.take_right(std::min(sheet.width, std::round(room.width / 2)));
    const Box head{place.x, place.y, place.width, head_height};
    composer.add({"sheet", sheet.title, head}, Color::card, [&](Surface& surface, Size size) {
        draw_rule(surface.scene, is_below ? Box{0, 0, size.width, 1} : Box{0, 0, 1, size.height});
        draw_badge(surface.scene, sheet.icon, {sheet_margin + 16, 30}, 16);
        const double width = size.width - 124;
        const Box title = draw_text(surface.scene,
                                    {sheet_margin + 42, 30},
                                    type::title.elide(sheet.title, width),
                                    type::title);
        describe(surface, "sheet/title", title, sheet.title, Role::heading);
        add_button(surface,
                   {.id = sheet_close_id,
                    .box = {size.width - 52, 10, 40, 40},
                    .name = surface.tr("Close"),
                    .press = sheet.close},
                   {ButtonStyle::link, Icon::cross, ""});
        return size.height;
    });
    const Box body = place.adjusted(0, head_height, 0, sheet.footer ? -footer_height : 0);
    if (sheet.footer) {
        const Box footer{body.x, body.bottom(), body.width, footer_height};
        composer.add({"sheet/footer", sheet.title, footer},
                     Color::card,
                     [&](Surface& surface, Size size) {
                         draw_rule(surface.scene, {0, 0, size.width, 1});
                         if (!is_below) draw_rule(surface.scene, {0, 0, 1, size.height});
                         sheet.footer(surface,
                                      {sheet_margin, 14, size.width - 2 * sheet_margin, 40});
                         return size.height;
                     });
    }
    composer.add({sheet.id, sheet.title, body}, Color::card, [&](Surface& surface, Size size) {
        const double height = content(surface, size);
        if (!is_below) draw_rule(surface.scene, {0, 0, 1, std::max(height, size.height)});
        return height;
    });
}

}  // namespace glasslog::gui
