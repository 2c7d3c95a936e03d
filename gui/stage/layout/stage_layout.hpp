#pragma once

// Draws the stage: producers on the left, brokers with their logs in the middle, and groups on the
// right. In a narrow room they stand above each other.

#include "gui/controls/surface.hpp"
#include "gui/stage/model/gesture.hpp"
#include "gui/stage/model/subject.hpp"

#include <functional>
#include <map>

namespace glasslog::gui {

// Which controls the stage has.
enum class Tools : std::uint8_t {
    none,      // for lessons and exports; tiles and marks can still be selected
    playful,   // for the start: a click on a producer sends a record, and brokers have a switch
    real,      // for a real cluster: switches on servers, bookmarks, topics and a form to send
    workshop,  // all
};

// With Tools::real, the producer of this name is the user, and has the form.
inline constexpr const char* own_producer = tr_later("you");

// What is typed into the form of a producer.
struct Draft {
    std::string key = "ana";
    std::string value = "2 pizzas";
};

// A bookmark in the user's hand. It is drawn at `to.offset`, but the group has not moved yet.
struct DraggedBookmark {
    Offset from;
    gestures::Seek to;
};

// What the user has chosen on the stage. Its controls change it.
struct StageView {
    Tools tools = Tools::none;
    Layer layer = Layer::replicas;
    std::optional<Subject> selected;      // a selected record is marked wherever it is
    std::vector<std::string> highlights;  // by a lesson; ids of gui/model/objects.hpp
    bool is_cutting = false;              // the scissors are in the user's hand
    std::string topic;                    // the one that has the steppers; empty for the first
    std::string open_producer;            // the one that shows its form; empty for the first
    std::map<std::string, Draft> drafts;
    std::string cut_node = {};  // the node whose links the scissors offer, if there are many
    bool is_unfolded = false;   // after a press on "+ 5 more"
    std::optional<DraggedBookmark> dragged_bookmark = {};
    std::optional<int> dragged_rate = {};  // the position of the slider of the open producer
};

// The callbacks must live as long as the controls of the stage.
struct StageActions {
    std::function<void(const Gesture&)> apply;
    std::function<std::optional<Phrase>(const Gesture&)> refusal_of;
    std::function<void(const Part&)> open_settings;
};

// Returns the bottom of the stage. It is that of `room`, unless the cluster needs more height even
// when it is folded, or the room is narrow. The caller then lets the picture scroll.
double lay_out_stage(Surface& surface,
                     Box room,
                     const StageModel& model,
                     StageView& view,
                     const StageActions& actions);

}  // namespace glasslog::gui
