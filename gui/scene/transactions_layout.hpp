#pragma once

// Transactional ids: their pane, and their coordinators on the map.

#include "gui/scene/view.hpp"

namespace glasslog::gui {

// The height of the pane for this number of transactional ids; it has room for at most three.
double transactions_height(std::size_t id_count);

// A box for each transactional id, with its state, epoch, coordinator and partitions, and the last
// request that was rejected. The box is dashed until the transaction is complete. Ids that do not
// fit are counted. Ids: "transaction:NAME".
Scene layout_transactions(const View& view);

// Draws a label at the upper edge of the box of a broker, if it coordinates a transactional id.
// Returns the box of the label, or an empty one.
Box draw_coordinator_label(Scene& scene, const View& view, NodeId broker, Box box);

// "⊘ fenced" for a producer, "3 aborted" for a consumer that has read such records; else empty.
std::string client_note(const View& view, NodeId client);

}  // namespace glasslog::gui
