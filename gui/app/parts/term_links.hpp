#pragma once

// Lets the terms in a finished picture explain themselves, so that no layout has to know them.

#include "gui/controls/surface.hpp"
#include "gui/stage/model/subject.hpp"

namespace glasslog::gui {

struct TermLinks {
    std::string id;  // the controls are ID/TERM/NUMBER
    Box room;        // only the texts within it count

    // Otherwise a term is underlined only while the pointer is on it, or on its card.
    bool is_always_underlined = false;
};

// Adds a control on each term, which selects it. Words on buttons, tiles and bookmarks stay as they
// are. `selected` must live as long as the controls.
void link_terms(Surface& surface, const TermLinks& links, std::optional<Subject>& selected);

}  // namespace glasslog::gui
