#pragma once

// The benchmarks of `sim_bench`, with their goals. docs/reference/results.md has the
// recorded figures.

#include "core/base/time.hpp"

#include <cstdint>
#include <optional>
#include <span>

namespace glasslog::cli {

enum class Aim : std::uint8_t { at_least, at_most };

struct Benchmark {
    const char* name;
    const char* unit;
    Aim aim = Aim::at_least;
    std::optional<std::int64_t> goal;

    // Uses about this much CPU time, unless one sample takes longer. Returns nothing if it cannot
    // run.
    std::optional<std::int64_t> (*measure)(Duration length);
};

std::span<const Benchmark> benchmarks();

}  // namespace glasslog::cli
