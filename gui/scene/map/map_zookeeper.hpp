#pragma once

// ZooKeeper on the map of the cluster.

#include "gui/scene/view.hpp"

namespace glasslog::gui {

// An octagon with the server's name, and its role or `state`. That of the leader is filled.
void draw_zookeeper_server(Scene& scene,
                           const View& view,
                           const trace::NodePicture& node,
                           Box box,
                           const std::string& state);

// Draws a label at the upper edge of the box of a node that acts as the controller or holds a lock,
// or whose session has expired. Returns the box of the label, or an empty one.
Box draw_role_label(Scene& scene, const View& view, NodeId node, Box box);

}  // namespace glasslog::gui
