#pragma once

// The timer and the votes of a voter, as the quorum and the space-time diagram draw them.

#include "gui/model/space_time/elections.hpp"
#include "gui/model/text/language.hpp"
#include "gui/scene/scene.hpp"

namespace glasslog::gui {

// Draws a bar that runs down. Without a known deadline, it is an empty dotted frame.
void add_timer_bar(Scene& scene, Box box, const TimerReading& timer);

// Draws a dot for each voter: filled if it has granted its vote, crossed if it has refused.
void add_ballots(Scene& scene, Point center, const Tally& tally, std::size_t voter_count);

// Returns "fires in 12 ms", or "started 300 ms ago" if the deadline is unknown.
std::string timer_text(const TimerReading& timer, Translator tr);

// Returns a text such as "2 of 3 pre-votes".
std::string tally_text(const Tally& tally, std::size_t voter_count, Translator tr);

// Returns a text such as "1.25 s", "12 ms" or "0.35 ms".
std::string span_text(Duration span);

}  // namespace glasslog::gui
