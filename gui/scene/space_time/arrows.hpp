#pragma once

// The messages of the space-time diagram.

#include "gui/scene/space_time/diagram_view.hpp"
#include "gui/scene/space_time/labels.hpp"

namespace glasslog::gui {

// A request is a solid line with a filled head, and a response a dashed line with an open head. A
// lost message ends in a cross.
void add_arrow(
    Scene& scene, const Line& line, const Passage& passage, Look look, const std::string& id);

// Chooses the arrows that fit into the plot. The work depends on the height of the plot, and hardly
// on the number of messages in it.
class Arrows {
public:
    Arrows(const DiagramView& diagram, const DiagramFrame& frame);

    void draw(Scene& scene) const;

    // Names the emphasized arrows, or else the others.
    void label(DiagramLabels& labels, bool is_emphasized) const;

    // True if messages were left out for lack of room.
    bool is_sample() const { return is_sample_; }

private:
    struct Arrow {
        const Passage* passage = nullptr;
        Line line;
        bool is_emphasized = false;
        bool has_end = true;  // false if the plot cuts it off
    };

    void choose(Traffic::Order order, bool is_routine);
    void add(const Passage& passage, bool is_emphasized);
    Color color_of(const Arrow& arrow) const;
    std::string text_of(const Passage& passage) const;

    const DiagramView& diagram_;
    const DiagramFrame& frame_;
    std::vector<trace::EventId> emphasized_;
    std::vector<Arrow> arrows_;
    bool is_sample_ = false;
};

}  // namespace glasslog::gui
