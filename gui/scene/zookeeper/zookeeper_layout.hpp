#pragma once

// The pane "ZooKeeper".

#include "gui/scene/view.hpp"

namespace glasslog::gui {

// From top to bottom: a row for each session, with the time that it has left and the role of its
// client; the tree, with data, versions, owners and watchers; the last expiries, watch events,
// winners and old tokens. Ids: "session:NUMBER", "znode:/path", "event:EVENT".
Scene layout_zookeeper(const View& view);

// The height for all sessions and the usual znodes of this run.
double zookeeper_height(const View& view);

inline constexpr double zookeeper_height_min = 300;

}  // namespace glasslog::gui
