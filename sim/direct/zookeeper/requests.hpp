#pragma once

// The request that a command stands for.

#include "sim/direct/zookeeper/command.hpp"
#include "sim/properties/zookeeper/tree_model.hpp"

namespace glasslog::sim::zk {

// For the verbs up to `close`. path: that of the command. data: what a write stores.
Request request_of(const Command& command, const std::string& path, const std::string& data);

}  // namespace glasslog::sim::zk
