#pragma once

// GuestLoad: the line `guest NAME "COMMAND" …`, which runs a program of the user as a node. The
// grammar: docs/reference/guests.md.

#include "core/base/time.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace glasslog::sim {

enum class GuestRole : std::uint8_t {
    application,
    service,  // starts before the applications, ends after all others, and gets no random faults
    checker,  // `last`: it runs when the applications have ended, and its exit code is a verdict
};

// What happens when the program of a guest ends by itself.
struct RestartPolicy {
    Duration delay;
    bool is_only_after_failure = false;  // `retries`, in contrast to `restarts`
};

struct GuestLoad {
    std::string command;    // for /bin/sh
    std::string directory;  // relative to the scenario file; empty: that of the file
    std::vector<std::pair<std::string, std::string>> environment = {};
    GuestRole role = GuestRole::application;
    bool starts_later = false;  // by a `restart` step
    std::optional<RestartPolicy> restart = {};
    std::optional<Duration> drain = {};  // from the end to SIGTERM; none: until it has caught up
};

class GuestHost;  // sim/workloads/guests/guest_host.hpp

// Makes the host of one run.
using GuestHostFactory = std::unique_ptr<GuestHost> (*)();

}  // namespace glasslog::sim
