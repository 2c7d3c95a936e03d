#pragma once

// The hand-out: the questions of each lesson below their pictures, its homework with room to write,
// and the answers on pages of their own at the end.

#include "gui/window/talk/storyboard.hpp"

#include <QByteArray>

namespace glasslog::gui::talk {

// A page of A4, with pictures of the stage that are scaled into boxes.
struct PrintedPage {
    Scene scene;
    std::vector<std::pair<Box, Scene>> pictures = {};
};

// A run without questions and homework gets all its slides, with room for notes.
std::vector<PrintedPage> lay_out_handout(const Talk& talk);

Expected<QByteArray, Phrase> make_handout(const Talk& talk, const Meter& meter);

}  // namespace glasslog::gui::talk
