#pragma once

// A talk as an animated GIF or a video. The sentence of each slide is the caption of the motion
// that leads to it, and stays until it can have been read.

#include "gui/window/talk/storyboard.hpp"

#include <QByteArray>

namespace glasslog::gui::talk {

inline constexpr int usual_film_width = 1280;

// The film has the shape of a slide. Its storyboards need Motion::kept.
Expected<QByteArray, Phrase> make_film(const Talk& talk,
                                       ExportFormat format,
                                       int width,
                                       const Meter& meter);

}  // namespace glasslog::gui::talk
