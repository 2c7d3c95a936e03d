#pragma once

// Divides the window into the panels of a Frame.

#include "gui/app/frame.hpp"
#include "gui/controls/surface.hpp"

namespace glasslog::gui {

// Below this width, things stand above each other, as on an upright phone.
inline constexpr double narrow_width = 700;

// Bars and sheets take their place from the edges, and the body gets the room that is left.
class Composer {
public:
    // Draws on a panel of this size, and returns the height that it needs.
    using Draw = std::function<double(Surface& surface, Size size)>;

    // `blank` gives each panel its language, its easing and the focus.
    Composer(Size window, Surface blank)
        : window_(window), room_{0, 0, window.width, window.height}, blank_(std::move(blank)) {}

    Size window() const { return window_; }

    Box room() const { return room_; }

    bool is_narrow() const { return window_.width < narrow_width; }

    const Translator& tr() const { return blank_.tr; }

    // xgettext finds the text in tr("…"), but not in tr()("…").
    std::string tr(const char* text) const { return blank_.tr(text); }

    Box take_top(double height);
    Box take_bottom(double height);
    Box take_right(double width);

    // The panel has an id, a name and a place.
    void add(Panel panel, Color background, const Draw& draw);

    // Returns the panels in the order of reading, which is also that of the Tab key.
    std::vector<Panel> finish();

private:
    Size window_;
    Box room_;
    Surface blank_;
    std::vector<Panel> panels_;
};

// Draws the hairline that separates a bar or a sheet from its neighbour.
void draw_rule(Scene& scene, Box box);

}  // namespace glasslog::gui
