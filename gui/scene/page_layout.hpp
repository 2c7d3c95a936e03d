#pragma once

// Whole pages for exports: several panes in one picture.

#include "gui/model/run.hpp"
#include "gui/scene/view.hpp"

#include <functional>

namespace glasslog::gui {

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

using PanePicture = std::function<Scene(const View&)>;

// Draws title, time and narration above `pane`, or without one above the map and the details.
Scene layout_page(const View& view, const Run& run, const PanePicture& pane = {});

}  // namespace glasslog::gui
