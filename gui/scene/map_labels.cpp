#include "gui/scene/map_labels.hpp"

#include "gui/scene/theme.hpp"

#include <algorithm>

namespace glasslog::gui {

void MapLabels::add_to_link(QLineF link, const QString& text) {
    Label label{link.center(), text, Letters::strong(theme::trouble), {}};
    QRectF box(0, 0, label.letters.width(text), 16);
    for (const qreal below : {0, 17, 34}) {
        for (const qreal part : {0.5, 0.65, 0.35, 0.8, 0.2}) {
            box.moveCenter(link.pointAt(part) + QPointF(0, below));
            label.places.push_back(box);
        }
    }
    links_.push_back(std::move(label));
}

void MapLabels::add_to_mark(QPointF at, const QString& text, const QColor& color) {
    Label label{at, text, Letters::small(color), {}};
    const qreal width = label.letters.width(text);
    const QRectF box(at.x() + 13, at.y() - 8, width, 16);
    const QPointF shifts[] = {{0, 0}, {-26 - width, 0}, {-13 - width / 2, 19}, {0, -16}};
    for (const QPointF& shift : shifts)
        label.places.push_back(box.translated(shift));
    marks_.push_back(std::move(label));
}

void MapLabels::draw(Scene& scene) {
    for (const Drawable& drawable : scene.drawables()) {
        if (drawable.shape == Shape::text) reserve(drawable.box);
    }
    for (const Label& label : links_)
        draw(scene, label);
    std::vector<const Label*> drawn;
    for (const Label& label : marks_) {
        const auto is_near = [&](const Label* other) {
            return other->text == label.text && QLineF(other->at, label.at).length() < 70;
        };
        if (std::ranges::none_of(drawn, is_near) && draw(scene, label)) drawn.push_back(&label);
    }
}

bool MapLabels::draw(Scene& scene, const Label& label) {
    for (const QRectF& place : label.places) {
        const bool is_inside = place.left() >= 2 && place.right() <= scene.size().width() - 2;
        const auto covers = [&](const QRectF& other) { return other.intersects(place); };
        if (!is_inside || std::ranges::any_of(used_, covers)) continue;
        QColor veil = theme::paper;
        veil.setAlpha(235);
        scene.rectangle(place.adjusted(-1, 1, 1, -1), Look::solid(veil, 3));
        scene.text(place, label.text, label.letters);
        reserve(place);
        return true;
    }
    return false;
}

}  // namespace glasslog::gui
