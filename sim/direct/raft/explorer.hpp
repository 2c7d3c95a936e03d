#pragma once

// One random run of a direct world: first with the faults of a plan (plan.hpp), then without faults
// to check the liveness properties. The report lists all commands, so that the run can be replayed
// and shrunk.

#include "sim/direct/raft/plan.hpp"

#include <optional>
#include <vector>

namespace glasslog::sim::direct {

struct RunReport {
    std::uint64_t seed = 0;
    Strategy strategy = Strategy::uniform;
    WorldOptions world;
    Pace pace;
    std::vector<Command> commands;
    std::optional<Finding> finding;
    std::uint64_t steps = 0;
    std::uint64_t digest = 0;
    Bites bites{};
    std::uint32_t requested = 0;  // bit i: Bite i was planned
    Coverage coverage;
};

RunReport explore(const ExploreOptions& options, std::uint64_t seed);

}  // namespace glasslog::sim::direct
