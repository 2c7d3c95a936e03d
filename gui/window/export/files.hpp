#pragma once

// Writes pictures, hand-outs and parts of traces. Needs no display.

#include "core/base/expected.hpp"
#include "gui/model/run.hpp"
#include "gui/scene/scene.hpp"

#include <QSize>

#include <functional>
#include <string>

namespace glasslog::gui {

inline constexpr int frames_max = 10'000;

// What is written; the end of the path selects the format:
//   .png    the picture at `time`, with `size` pixels
//   .svg    the same as vector graphics, in the print theme
//   .pdf    the hand-out of the lesson, in the print theme
//   .trace  the events up to `to`; before `from`, without messages and requests
//   /       a directory with `frame_count` pictures from `from` to `to`: frame-00001.png, …
struct Export {
    std::string path;
    Instant time;
    Instant from;
    Instant to = Instant::never();
    int frame_count = 100;
    QSize size{1920, 1080};
    Theme theme = Theme::light;
    Translator tr;

    // It gets the number of frames so far, and returns false to stop.
    std::function<bool(int)> progress;
};

// The error is a sentence for the user.
Expected<void, std::string> write_export(const Run& run, const Export& wanted);

// Writes a scene in the colours of `theme`, as an .svg file or as a .png file that fits into
// `size`.
Expected<void, std::string> write_picture(const Scene& scene, const Export& wanted);

// Returns the path of a frame, counted from 0, in the directory of an export.
std::string frame_path(const std::string& directory, int index);

}  // namespace glasslog::gui
