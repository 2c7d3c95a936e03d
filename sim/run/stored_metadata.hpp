#pragma once

// Reads the metadata log from the files of simulated servers, for the detail `quorum` of the stage.

#include "core/trace/kinds.hpp"
#include "sim/language/scenario.hpp"
#include "sim/world/world.hpp"

namespace glasslog::sim {

bool draws_quorum(const Scenario& scenario);

// If the event is a batch of the metadata log, emits a MetadataStored for its topics and leaders.
void report_stored_metadata(World& world, NodeId node, const trace::AnyKind& kind);

}  // namespace glasslog::sim
