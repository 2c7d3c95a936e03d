#pragma once

// The portfolio of `sim fuzz`. Most seeds draw a dense scenario about one subject, and the others a
// mixed one, in which many features meet. Each seed also has some runs of a direct simulation.

#include "sim/fuzz/feature.hpp"
#include "sim/search/failure.hpp"

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

namespace glasslog::sim::fuzz {

// What one seed is about.
struct Turn {
    std::optional<Feature> focus;
    bool is_dense = false;
};

// Without `foci`, all subjects take turns.
Turn turn_of(std::uint64_t seed, std::span<const Feature> foci);

// Returns the subjects that exercise these sources, such as "core/raft/machine/votes.cpp". It is
// empty, which stands for all, if one of the files of `core` belongs to none.
std::vector<Feature> subjects_of(std::span<const std::string> files);

// True if a scenario can have the mistake, or the direct simulation of one of these subjects.
bool can_plant(const std::string& mistake, std::span<const Feature> foci);

struct DirectFailure {
    Failure failure;
    std::string command;  // the words after `sim` that repeat and shrink it
};

// Runs the direct simulation that belongs to the seed, for about a quarter of the time that its
// scenario takes. `mistake` is a name from sim/mistakes, or empty.
std::optional<DirectFailure> run_direct(std::uint64_t seed,
                                        std::span<const Feature> foci,
                                        const std::string& mistake);

}  // namespace glasslog::sim::fuzz
