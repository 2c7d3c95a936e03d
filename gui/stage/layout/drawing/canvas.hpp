#pragma once

// What all parts of the stage draw with, and the controls that they share.

#include "gui/controls/widgets.hpp"
#include "gui/stage/layout/drawing/lettering.hpp"
#include "gui/stage/layout/drawing/trays.hpp"
#include "gui/stage/layout/plan/routes.hpp"

namespace glasslog::gui::staging {

// The dashed button that adds something. A high one also shows the icon and the hint.
struct Ghost {
    std::string id;
    Box box;
    std::string name;  // "Add a broker"
    std::string text;  // "broker"
    Icon icon = Icon::plus;
    std::string hint = {};
};

// A canvas lives for one frame. The controls that it makes refer only to the view.
class Canvas {
public:
    Canvas(Surface& target,
           const Plan& planned,
           const StageModel& shown,
           StageView& chosen,
           const StageActions& callbacks);

    std::string name_of(const std::string& name) const;

    std::string name_of(NodeId node) const;

    // A group of one is called as its consumer is, if only that has a name in the cast.
    std::string name_of_group(const std::string& group) const;

    // Returns a word such as "off", "crashed" or "paused" for a node that is not up.
    std::string state_of(const StageNode& node) const;

    // Returns the height of a small button: larger where fingers are likely.
    double touch_size() const { return plan.is_upright ? 40 : 28; }

    bool is_workshop() const { return view.tools == Tools::workshop; }

    // A narrow card gives up its icon before it shortens its name.
    bool has_room_for_badge(const StageNode& node, Box card) const;

    bool is_highlighted(const std::string& id) const;

    // Returns null unless a record is selected.
    const RecordId* selected_record() const;

    // Returns an empty text if the gesture is possible.
    std::string refusal_of(const Gesture& gesture) const;

    // Returns the control with a press that applies the gesture, and with its refusal.
    Control doing(Control control, const Gesture& gesture) const;

    // Returns the control as an object whose press selects the subject, or deselects it.
    Control selecting(Control control, const Subject& subject) const;

    // Fades the drawables from `first` on in, if the last frame had nothing of this name.
    void fade_in(std::size_t first, const std::string& name) const;

    std::size_t drawn_count() const { return scene.drawables().size(); }

    // Draws the card of a node: dashed while it is down, and with a ring if a lesson says so.
    void draw_node_card(const StageNode& node, Box box, bool is_accented, double corner = 14) const;

    // Draws the status of an annotation in one line. Returns its whole text.
    std::string draw_status(Point at, const Caption& status, int pixels, double room) const;

    // Adds the control that selects a node, or chooses it for the scissors.
    void add_node(const StageNode& node, Box box, const std::string& state) const;

    // These add a control at the right end of `line` if the tools have it, and return the rest.
    Box add_node_switch(const StageNode& node, Anchor::Kind kind, Box line) const;
    Box add_settings(const Part& part, Box line) const;

    // Adds the settings of a node or, while the user holds the scissors, the button for its links.
    Box add_node_tool(const StageNode& node, Part::Kind kind, Box line) const;

    // A line is filled from its right end, but the Tab key must go through it from the left.
    void reverse_controls(std::size_t first) const;

    void add_ghost(const Ghost& ghost, const Gesture& gesture) const;

    // Draws an icon, a title and a hint in the middle of a box.
    void draw_invitation(Box box, Icon icon, const TextRun& title, const std::string& hint) const;

    void add_fold(const std::string& id, const Fold& fold) const;
    void add_heading(const std::string& id, Box box, const std::string& text) const;

    Surface& surface;
    Scene& scene;
    const Translator& tr;
    const Plan& plan;
    const StageModel& model;
    StageView& view;
    const StageActions& actions;
    const Sketcher sketcher;
    const std::vector<Anchor> anchors;
    std::string chosen_for_cutting;  // empty if the scissors offer all links

private:
    bool is_first_frame_;
};

// Returns what a screen reader says about a record: "key ana, value 2 pizzas".
std::string words_of(const Content& content, const Translator& tr);

// Returns the color for the state of a client that is not up.
Color color_of_state(const StageNode& node);

// Draws a line around a box.
void draw_frame(Scene& scene, Box box, Color color, double width, double corner);

// Draws the sign of a node that is down. It is bolder than the icon that closes things.
void draw_harm_cross(Scene& scene, Point center, double size);

void draw_selection_ring(Scene& scene, Box tile);
void draw_highlight_ring(Scene& scene, Box box, double corner);

}  // namespace glasslog::gui::staging
