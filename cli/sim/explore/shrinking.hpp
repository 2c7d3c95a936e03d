#pragma once

// Shrinks a failing scenario to the text of a file. Each candidate runs in a process of its own, so
// that a failed assertion can be shrunk, too.

#include "sim/search/shrink.hpp"

#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::cli {

struct ShrunkFile {
    sim::Shrunk shrunk;
    std::vector<std::string> story;

    // Returns the story as comments, and then the scenario, for a file at this path.
    std::string text_for(const std::string& path) const;
};

enum class FirstRun : std::uint8_t { limited, unlimited };

// Returns nothing if the scenario holds, or if `has_time` is false before a limited first run has
// ended. A run that computes for longer than `cpu_time_max`, unless that is zero, does not end.
// Progress is shown if standard error is a terminal.
std::optional<ShrunkFile> shrink_apart(const sim::Scenario& scenario,
                                       const std::function<bool()>& has_time,
                                       Duration cpu_time_max = {},
                                       FirstRun first_run = FirstRun::limited);

}  // namespace glasslog::cli
