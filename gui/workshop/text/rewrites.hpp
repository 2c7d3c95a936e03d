#pragma once

// Changes of what the user has written, which keep its spacing and comments. The run of a changed
// script must be repeated.

#include "gui/stage/model/gesture.hpp"
#include "gui/workshop/text/script.hpp"

namespace glasslog::gui::workshop {

// Changes the `cluster` line, and drops the moves that name a server that has vanished.
Expected<Script, InputError> with_quorum(const Script& script, const gestures::SetQuorum& quorum);

// Keeps only the first blocks. It also drops what needs the others: their actors, the claims about
// the end, the homework, and what makes the scenario a twin or an exercise. A run that stops before
// its fault would otherwise count as solved.
Expected<Script, InputError> with_first_blocks(const Script& script, std::size_t block_count);

// Makes a typed text fit between quotation marks. The result is empty if it has only blanks.
std::string title_from(std::string typed);

// Returns the titles of a scenario, which need not be valid.
Bilingual title_in(const std::string& scenario);

// Gives the scenario, which need not be valid, this one title for all languages.
std::string with_title(const std::string& scenario, const std::string& title);

// Makes the directories of the guests absolute, so that a copy of a file in this folder finds them.
std::string with_guests_in(const std::string& scenario, const std::string& folder);

}  // namespace glasslog::gui::workshop
