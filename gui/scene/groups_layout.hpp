#pragma once

// Consumer groups: their pane, and their committed offsets under the logs.

#include "core/trace/snapshot.hpp"
#include "gui/scene/scene.hpp"

#include <functional>

namespace glasslog::gui {

// The height of the pane for this number of groups; it has room for at most three.
qreal groups_height(std::size_t group_count);

// A box for each group, with state, generation, coordinator and lag, and each member with its
// partitions. The box is dotted during a rebalance. Groups and members that do not fit are counted.
// Ids: "group:NAME", and "node:ID" for a member whose client is a node.
Scene layout_groups(const trace::Snapshot& now, QSizeF size);

// Draws a line for each group that has committed an offset of the partition, from `top` downwards,
// and returns the y below. x_of: the left edge of the cell of an offset.
qreal draw_committed_offsets(Scene& scene,
                             const trace::Snapshot& now,
                             const trace::PartitionName& partition,
                             qreal top,
                             const std::function<qreal(Offset)>& x_of);

// True if the client has read the partition as a member of a group, and no longer has it.
bool is_former_owner(const trace::Snapshot& now, const trace::ClientPicture& client);

}  // namespace glasslog::gui
