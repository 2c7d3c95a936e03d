#pragma once

// What `glasslog sim direct`, `partitions` and `zookeeper` have in common: they run state machines
// alone, with random commands or those of a script.

#include "cli/common/commands.hpp"
#include "cli/sim/campaign.hpp"

#include <optional>
#include <string>
#include <vector>

namespace glasslog::cli {

inline constexpr std::size_t script_bytes_max = 16 << 20;
inline constexpr std::uint64_t replays_max = 20'000;  // of one --shrink

struct MachineFlags {
    std::optional<std::uint64_t> seed;
    std::string seeds;  // "A..B"
    int jobs = 2;
    std::vector<std::string> rules;
    std::vector<std::string> watched;
    std::string strategy;
    std::string file;
    bool is_json = false;
    bool is_traced = false;
    bool is_shrunk = false;
};

// The words in which the help differs.
struct MachineWords {
    std::string verb;      // "direct"; also the folder of its exhibits
    std::string property;  // an example: "R4"
    std::string machines;  // "nodes"
};

void add_machine_flags(CLI::App& verb, MachineFlags& flags, const MachineWords& words);

// Runs the seeds of --seeds.
ExitCode run_seeds(const std::string& verb, const MachineFlags& flags, const RunSeed& run);

}  // namespace glasslog::cli
