#pragma once

// Whole pages for exports: several panes in one picture, and the hand-out of a lesson.

#include "gui/model/run.hpp"
#include "gui/scene/view.hpp"

#include <vector>

namespace glasslog::gui {

// This is A4 in landscape format.
inline constexpr Size handout_size{1120, 792};

// The view of a run at a time, with the highlights of its lesson.
View view_of(const Run& run, Instant time, Size size, Translator tr);

// Whether a lesson shows the pane at this time: "map", "logs", "groups", "transactions", "quorum",
// "zookeeper", "failover" or "metrics"; or "disk", the synced part of each log. Without a `show`
// step it depends on what the run has, and what it is about.
bool shows_pane(const Run& run, Instant time, std::string_view pane);

// The quorum, the groups and the logs below each other, as far as shows_pane() has them.
Scene layout_details(const View& view, const Run& run);

// The height with which layout_details() shows all logs.
double details_height(const View& view, const Run& run);

// Draws title, time and narration above the map and the details.
Scene layout_page(const View& view, const Run& run);

// A page for each question of the lesson, and one for the moment that answers it, with blanks for
// what the picture shows; then a page with the answers. Without questions: the page of `time`.
std::vector<Scene> layout_handout(const Run& run, Instant time, Translator tr);

}  // namespace glasslog::gui
