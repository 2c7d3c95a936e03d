#include "gui/app/parts/term_links.hpp"

#include "gui/stage/model/terms.hpp"

#include <algorithm>
#include <map>

namespace glasslog::gui {
namespace {

struct DrawnTerm {
    const Term* term = nullptr;
    std::string words;
    Box box;
};

Box box_of_use(const Drawable& text, const TermUse& use) {
    const Letters& letters = text.letters;
    const auto advance = [&](std::size_t bytes) {
        return letters.width(std::string_view(text.text).substr(0, bytes)) - letters.width("");
    };
    const double spare = std::max(text.box.width - advance(text.text.size()), 0.0);
    const double indent = letters.align == Align::left    ? 0
                          : letters.align == Align::right ? spare
                                                          : spare / 2;
    return {text.box.x + indent + advance(use.begin),
            text.box.center().y - letters.line_height() / 2,
            advance(use.end) - advance(use.begin),
            letters.line_height()};
}

// Only a card has room for both its own click and that of a word.
bool needs_clicks_on(const Control& control, Box word) {
    if (!control.takes_focus() || !control.box.intersects(word)) return false;
    const bool is_small = control.box.width * control.box.height < 3 * word.width * word.height;
    return control.role != Role::object || control.drag || is_small ||
           word.contains(control.box.center());
}

std::vector<DrawnTerm> free_terms(const Surface& surface, Box room) {
    std::vector<DrawnTerm> found;
    for (const Drawable& text : surface.scene.drawables()) {
        if (text.shape != Shape::text || !room.contains(text.box.center())) continue;
        for (const TermUse& use : find_terms(text.text, surface.tr)) {
            const Box box = box_of_use(text, use);
            const bool is_taken = std::ranges::any_of(surface.controls, [&](const Control& one) {
                return needs_clicks_on(one, box);
            });
            if (is_taken || box.right() > text.box.right()) continue;
            found.push_back({use.term, text.text.substr(use.begin, use.end - use.begin), box});
        }
    }
    return found;
}

}  // namespace

void link_terms(Surface& surface, const TermLinks& links, std::optional<Subject>& selected) {
    const auto hovered = std::ranges::find(surface.controls, surface.hovered, &Control::id);
    const Box hovered_card = hovered == surface.controls.end() ? Box() : hovered->box;
    std::map<std::string_view, int> counts;
    for (const DrawnTerm& drawn : free_terms(surface, links.room)) {
        const Subject subject = drawn.term->subject();
        const Control& link = surface.add(
            {.id = fmt::format("{}/{}/{}", links.id, subject.name, counts[drawn.term->name()]++),
             .role = Role::object,
             .box = drawn.box,
             .name = surface.tr("What does “%1” mean?", drawn.words),
             .corner = 4,
             .is_on = selected == subject,
             .is_tab_stop = false,
             .press = [&selected, subject] { selected = subject; }});
        const bool is_lit = link.is_on || link.id == surface.hovered;
        if (!is_lit && !links.is_always_underlined && !hovered_card.contains(link.box.center()))
            continue;
        surface.scene.line(
            link.box.bottom_left(),
            link.box.bottom_right(),
            Look::stroke(is_lit ? Color::accent : Color::edge_strong, 1.5, Dash::dotted));
    }
}

}  // namespace glasslog::gui
