#pragma once

#include "core/protocol/messages/cluster/trouble.hpp"
#include "core/runtime/runtime.hpp"

#include <vector>

namespace glasslog::broker {

struct NodeSample;

// Returns what an operator should know of a sample. A brief one is enough.
std::vector<protocol::Trouble> troubles_in(const NodeSample& sample, const runtime::Clock& clock);

}  // namespace glasslog::broker
