#pragma once

// The language, colours and font of all Qt widgets.

#include "gui/model/text/language.hpp"
#include "gui/scene/drawing/palette.hpp"

#include <QIcon>

namespace glasslog::gui {

// Call it once, before the first widget.
void use_style();

// Sets the language of every later tr(), and of Qt's own dialogs.
void use_language(Language language);

// Sets palette and font of the application.
void use_theme(Theme theme, double scale);

QIcon application_icon();

}  // namespace glasslog::gui
