#pragma once

// The GuestHost for Linux on x86-64. The simulator is the kernel of a guest: it stops the guest at
// each system call with ptrace, and answers it from the simulated node. It needs no privileges.
// docs/explanation/guests.md has the design, and kernel.hpp is the place to begin reading.

#include "sim/workloads/guests/guest_host.hpp"

#include <memory>
#include <optional>

namespace glasslog::sim::host {

// All its functions must be called in the thread that has created it. On other systems, it refuses
// every guest.
std::unique_ptr<GuestHost> make_linux_host();

// What this machine, or this container, allows.
struct HostFacts {
    std::optional<GuestRefusal> refusal;  // no guest can run

    // Otherwise a library can see that the processor has random numbers of its own.
    bool can_hide_processor = false;
};

// Starts a process under ptrace to find out.
HostFacts examine_host();

}  // namespace glasslog::sim::host
