#pragma once

// The places and pictures that decks, films and hand-outs share.

#include "gui/controls/easing.hpp"
#include "gui/window/talk/storyboard.hpp"

#include <QTransform>

namespace glasslog::gui::talk {

inline constexpr Size slide_extent{1366, 768};
inline constexpr double slide_margin = 40;

// The heading is above the stage, and the band with the sentence fills the slide below it.
Box stage_place(const Storyboard& run);
Box band_place(const Storyboard& run);

// Lays out the stage of a run without controls, frame after frame.
class StageCamera {
public:
    StageCamera(const Storyboard& run, Translator tr) : run_(run), tr_(tr) {}

    // The scene is higher than stage_place() if the cluster needs that.
    Scene next_frame(const StageModel& model, const std::vector<std::string>& highlights);

    // Returns the picture after everything has glided to its place.
    Scene still(const Slide& slide);

    // Returns what a screen reader says about the last picture.
    const std::string& description() const { return description_; }

private:
    const Storyboard& run_;
    Translator tr_;
    Easing easing_;
    std::string description_;
};

// Maps a scene to the middle of a box, as large as it fits.
QTransform fitting(Size scene, Box box);

// The dots at the upper right, which show how far the run is. They are empty if they do not fit.
std::vector<Box> progress_dots(const Storyboard& run, std::size_t index);

}  // namespace glasslog::gui::talk
