#pragma once

// A direct run as text: a header that describes the world, then one command per line. The shrinker
// prints it, --replay reads it, and scenarios/exhibits/direct contains examples.
//
//   # Why this happens, in comments.
//   nodes 3 0 0               voters, spares, observers
//   kraft 1                   kraft.version; 0: static voters
//   seed 7                    of random timeouts and latencies
//   latency 5000000           maximum for messages in `run`, `settle` …, in nanoseconds
//   sync-time 4000000         maximum for syncs there
//   fast 50                   milliseconds of fast_election_delay_max; 0: no fast detection
//   joins yes                 spares join as voters automatically
//   mistake raft-figure-8     a planted mistake; can be repeated
//   watch R4                  check only this property; can be repeated; default: all
//   expect R4                 the property that must be violated; or `expect holds`
//   tick 1
//   deliver 1>2 vote

#include "sim/direct/raft/explorer.hpp"
#include "sim/mistakes/mistakes.hpp"

#include <optional>
#include <string>
#include <vector>

namespace glasslog::sim::direct {

struct Script {
    std::vector<std::string> comments;
    WorldOptions world;
    Pace pace;
    std::vector<const Mistake*> planted;      // also in world.rules
    bool is_expected = false;                 // there is an `expect` line
    std::optional<const Property*> expected;  // nothing: `expect holds`
    std::vector<Command> commands;
};

Expected<Script, InputError> parse_script(std::string_view text, std::string_view name);

std::string text(const Script& script);

// The result of a replay.
struct Replay {
    std::optional<Finding> finding;
    std::uint64_t steps = 0;
    std::uint64_t digest = 0;
    std::size_t used = 0;  // number of commands until the finding
};

Replay replay(const WorldOptions& world, const Pace& pace, std::span<const Command> commands);

// The script of a random run.
Script script_of(const RunReport& report, std::vector<const Mistake*> planted);

}  // namespace glasslog::sim::direct
