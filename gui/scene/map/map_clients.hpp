#pragma once

// The texts in the shape of a client on the map of the cluster.

#include "gui/scene/view.hpp"

namespace glasslog::gui {

// Its name, and what it has sent or read. state: replaces the last line, unless it is empty.
void draw_client(Scene& scene, const View& view, NodeId id, Box box, const std::string& state);

// The user as which a client has logged in, on its upper edge. Returns its box; may be empty.
Box draw_user_label(Scene& scene, const View& view, NodeId id, Box box);

}  // namespace glasslog::gui
