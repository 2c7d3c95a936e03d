#pragma once

// The checks of `glasslog doctor` for what a starting node would wait for: its own advertised
// addresses, and the controllers or ZooKeeper.

#include "cli/node/doctor/checks.hpp"

namespace glasslog::cli {

// Listens on the ports of the node for up to two seconds, and connects to each address. The
// findings are warnings at most: the other nodes may start later, and a proxy may be missing yet.
void examine_reach(const broker::Config& config, Diagnoses& out);

}  // namespace glasslog::cli
