#pragma once

// Changes of a script that reach into the past, so that its run must be repeated. They keep the
// user's spacing and comments.

#include "gui/stage/model/gesture.hpp"
#include "gui/workshop/text/script.hpp"

namespace glasslog::gui::workshop {

// Changes the `cluster` line, and drops the moves that name a server that has vanished.
Expected<Script, InputError> with_quorum(const Script& script, const gestures::SetQuorum& quorum);

// Keeps only the first blocks. It also drops what needs the others: their actors, the claims about
// the end, the homework, and what makes the scenario a twin or an exercise. A run that stops before
// its fault would otherwise count as solved.
Expected<Script, InputError> with_first_blocks(const Script& script, std::size_t block_count);

}  // namespace glasslog::gui::workshop
