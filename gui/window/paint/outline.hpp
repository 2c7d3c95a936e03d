#pragma once

// Reads the outline of an icon. Qt parses this syntax only inside a whole SVG document.

#include <QPainterPath>

#include <string_view>

namespace glasslog::gui {

// The outline has the form that Scene::path() describes.
QPainterPath path_of(std::string_view outline);

}  // namespace glasslog::gui
