#pragma once

// Paints a Scene with Qt: on the screen, into an image, or as vector graphics.

#include "gui/scene/scene.hpp"

#include <QColor>
#include <QFont>
#include <QRectF>
#include <QString>

class QPainter;
class QRegion;

namespace glasslog::gui {

class PaintCache;

inline QString shown(const std::string& text) {
    return QString::fromStdString(text);
}

inline QRectF rect_of(const Box& box) {
    return {box.x, box.y, box.width, box.height};
}

QColor color_of(Color color, Theme theme);

// The font whose widths Letters computes.
QFont font_of(int pixels, Weight weight = Weight::regular);

// Paints the background and all drawables, in the coordinates of the scene.
void paint(QPainter& painter, const Scene& scene, Theme theme);

// Paints one frame of a moving picture. It skips the drawables outside of `damage`, which is in the
// coordinates of the widget.
void paint(
    QPainter& painter, const Scene& scene, Theme theme, const QRegion& damage, PaintCache& cache);

}  // namespace glasslog::gui
