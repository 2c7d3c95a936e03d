#pragma once

// The texts beside the links and messages on the map of the cluster.

#include "gui/scene/scene.hpp"

#include <QLineF>

#include <vector>

namespace glasslog::gui {

// Collects labels, and draws each where nothing else is.
class MapLabels {
public:
    // No label covers this box.
    void reserve(QRectF box) { used_.push_back(box); }

    // The state of a broken link: on the link, as near to its middle as possible.
    void add_to_link(QLineF link, const QString& text);

    // The name of a message, beside the mark whose middle is `at`. Without a free place it is not
    // drawn. Of equal names close together, one is enough.
    void add_to_mark(QPointF at, const QString& text, const QColor& color);

    // Called once, when all other parts of the map are in the scene. No label covers their texts.
    void draw(Scene& scene);

private:
    struct Label {
        QPointF at;
        QString text;
        Letters letters;
        std::vector<QRectF> places;  // the best first
    };

    // False if no place is free.
    bool draw(Scene& scene, const Label& label);

    std::vector<Label> links_;
    std::vector<Label> marks_;
    std::vector<QRectF> used_;
};

}  // namespace glasslog::gui
