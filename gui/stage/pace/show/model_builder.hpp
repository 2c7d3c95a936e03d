#pragma once

// Derives the StageModel from Facts.

#include "gui/stage/pace/facts/facts.hpp"

#include <cstdint>
#include <map>

namespace glasslog::gui::pace {

// Replaces the nodes, topics, groups and cuts of the model. Its flights give the `arriving` tiles.
// Most of the work is in the tiles, so a log is kept if `revisions` shows that its partition has
// not changed since the last call.
void rebuild_model(StageModel& model,
                   const Facts& facts,
                   std::map<PartitionName, std::uint64_t>& revisions);

}  // namespace glasslog::gui::pace
