#pragma once

// A stage as a host would show it, with the gestures that its controls have made.

#include "gui/stage/layout/stage_layout.hpp"
#include "tests/gui/stage_layout/models.hpp"

namespace glasslog::gui {

inline constexpr Size workshop_room{1366, 632};
inline constexpr Size start_room{950, 362};
inline constexpr Size lesson_room{1366, 480};
inline constexpr Size phone_room{390, 640};

class ShownStage {
public:
    ShownStage(StageModel shown, Tools tools, Size size, Layer layer = Layer::replicas);

    // Lays out the next frame, after all glides have ended.
    ShownStage& show() { return show_after(Duration()).show_after(Easing::glide); }

    ShownStage& show_after(Duration elapsed);

    bool has(const std::string& id) const;

    // Fails the test if there is no such control.
    Control control(const std::string& id) const;

    // Returns the newest gesture. Fails the test without one, or if it has another type.
    template <typename Kind>
    Kind last() const {
        return std::get<Kind>(gestures.at(gestures.size() - 1));
    }

    // Returns one line for each text that is unreadable or too small, each pair of controls that
    // overlap or share an id, and each thing outside the room.
    std::string flaws() const;

    StageModel model;
    StageView view;
    Size room;
    Translator tr;
    Easing easing;
    std::function<std::optional<Phrase>(const Gesture&)> refusal_of;

    Scene scene;
    std::vector<Control> controls;
    std::vector<Gesture> gestures;
    std::vector<Part> opened_settings;
};

}  // namespace glasslog::gui
