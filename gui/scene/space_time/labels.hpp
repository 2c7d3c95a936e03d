#pragma once

// The texts inside the space-time diagram. None of them covers another.

#include "gui/scene/scene.hpp"

namespace glasslog::gui {

// The text of a landmark or a cause, in a frame.
struct Callout {
    Point anchor;
    std::string text;
    Color color = Color::ink;
    std::string id;
    int number = 0;          // numbers a cause; a label away from its anchor repeats it
    bool is_strong = false;  // moves further away from its anchor rather than being left out
};

// Labels are placed in the order of the calls, so add the important ones first.
class DiagramLabels {
public:
    explicit DiagramLabels(Box area) : area_(area) {}

    // Keeps labels away from a mark.
    void reserve(Box box) { taken_.push_back(box); }

    // Places it right or left of its anchor, if there is room.
    void add(const Callout& callout);

    // Writes the text above or below a part of an arrow, if there is room.
    void add_along(const Line& arrow, const std::string& text, const Letters& letters);

    // True if further labels would not be read anyway.
    bool is_full() const { return taken_.size() >= taken_max; }

    Scene take_scene() { return std::move(scene_); }

private:
    static constexpr std::size_t taken_max = 160;

    bool is_free(const Box& box) const;
    void draw(const Callout& callout,
              const Box& box,
              const Letters& letters,
              const std::string& text);

    Box area_;
    std::vector<Box> taken_;
    Scene scene_;
};

}  // namespace glasslog::gui
