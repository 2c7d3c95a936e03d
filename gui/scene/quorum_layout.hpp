#pragma once

// The metadata quorum: roles, epochs, votes and the log of each controller.

#include "gui/scene/view.hpp"

#include <vector>

namespace glasslog::gui {

// A row for each voter: its role, its vote, and its metadata log. The columns are offsets, the same
// in every row, so that differences between the logs are visible; the colour of a cell shows its
// epoch. Above: epoch, leader and committed offset. An arrow is a vote, a dashed arrow a pre-vote,
// an arrow with an X a refusal. A bar is the timer of a voter, and the dots in the hexagon of a
// candidate are the answers that have reached it. Ids: "node:1", "batch:EVENT".
Scene layout_quorum(const View& view);

// The nodes that are or were voters of Kafka's metadata quorum, by id.
std::vector<NodeId> voters_of(const trace::Snapshot& all);

// Returns voters_of(), or the servers of ZooKeeper if Kafka has no quorum of its own.
std::vector<NodeId> quorum_rows(const trace::Snapshot& all);

// True when there are several voters: only then the quorum is shown.
bool has_quorum(const trace::Snapshot& all);

// Returns the height of the picture with this number of rows, in pixels.
int quorum_height(std::size_t voters);

}  // namespace glasslog::gui
