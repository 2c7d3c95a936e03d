#pragma once

// The page on which phones vote during a lesson on the stage. It shows the ballot of each view,
// and needs no other file.

#include <string>

namespace glasslog::gui {

std::string voting_page();

}  // namespace glasslog::gui
