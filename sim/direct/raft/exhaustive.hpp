#pragma once

// Explores all runs of a small world up to a depth. In each state, every message can arrive, every
// timer can expire, every sync can complete, and each node can crash (with or without its unsynced
// data), lose its directory, restart, or write a record. There is no command for message loss: a
// lost message is one that is never delivered. A state that was explored with the same remaining
// depth is skipped (world_fingerprint.cpp).

#include "sim/direct/raft/world.hpp"

#include <optional>
#include <vector>

namespace glasslog::sim::kraft {

struct ExhaustiveOptions {
    int voters = 3;
    int depth = 12;
    int crashes_max = 1;
    int proposals_max = 1;
    // With any emptied directories, new nodes begin by asking, or one follower lacks a record.
    int emptied_max = 0;
    std::uint64_t states_max = 2'000'000;
    bool begins_led = false;  // start with a leader and its followers
    // Reaches further with larger steps: a request is answered and a crashed node restarts in the
    // same step, a message replaces older ones of its link, and only the sync of a debt is a step.
    bool is_coarse = false;
    PlantedRules rules;
    PropertySet watched;
};

struct ExhaustiveReport {
    int depth = 0;  // the greatest depth that was explored completely
    std::uint64_t states = 0;
    std::uint64_t steps = 0;
    bool is_complete = true;  // up to the requested depth
    std::optional<Finding> finding;
    std::vector<Command> path;  // the commands that lead to the finding
};

// Increases the depth step by step, so that the path to a finding is as short as possible.
ExhaustiveReport explore_all(const ExhaustiveOptions& options);

}  // namespace glasslog::sim::kraft
