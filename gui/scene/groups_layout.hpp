#pragma once

// Consumer groups: their pane, and their committed offsets under the logs.

#include "gui/scene/view.hpp"

#include <functional>

namespace glasslog::gui {

// The height of the pane for this number of groups; it has room for at most three.
double groups_height(const trace::Snapshot& all);

// A box for each group, with state, generation, coordinator and lag, and each member with its
// partitions. The box is dotted during a rebalance. Groups and members that do not fit are counted.
// Ids: "group:NAME", and "node:ID" for a member whose client is a node.
Scene layout_groups(const View& view);

// Draws a line for each group that has committed an offset of the partition, from `top` downwards,
// and returns the y below. x_of: the left edge of the cell of an offset.
double draw_committed_offsets(Scene& scene,
                              const View& view,
                              const trace::PartitionName& partition,
                              double top,
                              const std::function<double(Offset)>& x_of);

// True if the client has read the partition as a member of a group, and no longer has it.
bool is_former_owner(const trace::Snapshot& now, const trace::ClientPicture& client);

}  // namespace glasslog::gui
