#pragma once

// Gives the few widgets of Qt on the screens the look of the painted ones.

#include "gui/scene/drawing/palette.hpp"

#include <QString>

class QWidget;

namespace glasslog::gui {

// It covers fields, editors with their scroll bars and context menus, and tool tips.
QString style_sheet_of(Theme theme);

// Sets the colours of the text, the placeholder and the selection of a field or an editor.
void set_text_colors(QWidget& box, Color text, Theme theme);

}  // namespace glasslog::gui
