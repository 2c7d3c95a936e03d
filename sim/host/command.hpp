#pragma once

// The command line and the environment with which a guest starts.

#include "sim/host/tracer.hpp"

namespace glasslog::sim::host {

// The environment has only those variables of the user that say where programs and libraries are.
// Any other could differ between two terminals, and would move the addresses of the guest.
Tracer::Command command_of(const GuestLaunch& launch);

}  // namespace glasslog::sim::host
