#pragma once

// A talk as a .pptx file. The stage is a picture, and all other text can be edited.

#include "gui/window/talk/storyboard.hpp"

#include <QByteArray>

namespace glasslog::gui::talk {

// Each run begins with a title slide. Several runs also get a slide that lists them.
Expected<QByteArray, Phrase> make_deck(const Talk& talk, int picture_width, const Meter& meter);

}  // namespace glasslog::gui::talk
