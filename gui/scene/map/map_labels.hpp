#pragma once

// The texts beside the links and messages on the map of the cluster.

#include "gui/scene/scene.hpp"

#include <vector>

namespace glasslog::gui {

// Collects labels, and draws each where nothing else is.
class MapLabels {
public:
    // No label covers this box.
    void reserve(Box box) { used_.push_back(box); }

    // The state of a broken link: on the link, as near to its middle as possible.
    void add_to_link(Line link, const std::string& text);

    // Draws the name of a message beside the mark whose middle is `at`, if there is a free place.
    // Equal names that are close together are drawn once.
    void add_to_mark(Point at, const std::string& text, Color color);

    // Called once, when all other parts of the map are in the scene. No label covers their texts.
    void draw(Scene& scene);

private:
    struct Label {
        Point at;
        std::string text;
        Letters letters;
        std::vector<Box> places;  // the best first
    };

    // False if no place is free.
    bool draw(Scene& scene, const Label& label);

    std::vector<Label> links_;
    std::vector<Label> marks_;
    std::vector<Box> used_;
};

}  // namespace glasslog::gui
