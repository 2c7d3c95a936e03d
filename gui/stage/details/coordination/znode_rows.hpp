#pragma once

// Chooses the znodes that the stage shows, and says what each one means.

#include "core/timeline/snapshot/snapshot.hpp"
#include "gui/stage/model/coordination.hpp"

namespace glasslog::gui::pace {

// Kafka's tree is large, so only its controller, its brokers and its topics get rows. Any other
// tree has rows for two levels. The latest deleted znodes stay, while they have siblings.
std::vector<ZnodeRow> staged_znodes(const trace::Snapshot& now, const StageModel& model);

}  // namespace glasslog::gui::pace
