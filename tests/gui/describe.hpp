#pragma once

// Helpers for tests of a Scene.

#include "gui/scene/scene.hpp"

#include <QStringList>

#include <algorithm>
#include <string>

namespace glasslog::gui {

// The box around all drawables with that id; empty without one.
inline QRectF box_of(const Scene& scene, const QString& id) {
    QRectF box;
    for (const Drawable& drawable : scene.drawables()) {
        if (drawable.id == id) box = box.united(drawable.box);
    }
    return box;
}

// One line for each drawable with an id or a text, in order of drawing: "ellipse message:3 filled",
// "text 'b1'".
inline QString describe(const Scene& scene) {
    const QString shapes[] = {"rectangle", "ellipse", "polygon", "line"};
    QStringList lines;
    for (const Drawable& drawable : scene.drawables()) {
        if (drawable.shape == Shape::text) {
            lines += QStringLiteral("text '%1'").arg(drawable.text);
        } else if (!drawable.id.isEmpty()) {
            QString line = shapes[int(drawable.shape)] + QLatin1Char(' ') + drawable.id;
            if (drawable.look.fill == Fill::solid) line += QStringLiteral(" filled");
            if (drawable.look.fill == Fill::hatched) line += QStringLiteral(" hatched");
            if (drawable.look.dash != Qt::SolidLine) line += QStringLiteral(" dashed");
            lines += line;
        }
    }
    return lines.join(QLatin1Char('\n'));
}

// The part of a text's box that has letters.
inline QRectF letters_of(const Drawable& drawable) {
    const qreal width = std::min(drawable.letters.width(drawable.text), drawable.box.width());
    const qreal height = drawable.letters.pixels;
    QRectF out(0, 0, width - 2, height);
    out.moveCenter(drawable.box.center());
    const bool is_centred = drawable.letters.alignment.testFlag(Qt::AlignHCenter);
    if (!is_centred) out.moveLeft(drawable.box.left());
    return out;
}

// One line for each text that is shortened, outside of the scene, or on top of another text.
inline std::string unreadable_texts(const Scene& scene) {
    QStringList lines;
    std::vector<const Drawable*> earlier;
    for (const Drawable& one : scene.drawables()) {
        if (one.shape != Shape::text) continue;
        const QRectF box = letters_of(one);
        if (one.letters.width(one.text) > one.box.width() + 3) lines += one.text + " is shortened";
        if (!QRectF({}, scene.size()).contains(box)) lines += one.text + " is outside";
        for (const Drawable* other : earlier) {
            if (box.intersects(letters_of(*other))) lines += one.text + " covers " + other->text;
        }
        earlier.push_back(&one);
    }
    return lines.join(QLatin1Char('\n')).toStdString();
}

}  // namespace glasslog::gui
