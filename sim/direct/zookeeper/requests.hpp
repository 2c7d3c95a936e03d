#pragma once

// The request that a command stands for.

#include "sim/direct/zookeeper/command.hpp"
#include "sim/properties/zookeeper/tree_model.hpp"

namespace glasslog::sim::zk {

// Returns the request for a command up to `close`. `data` is what a write stores at `path`.
Request request_of(const Command& command, const std::string& path, const std::string& data);

}  // namespace glasslog::sim::zk
