#pragma once

// The variable GLASSLOG_SEEDS, which has the form of the option --seeds.

#include "sim/run/seed_range.hpp"

#include <fmt/format.h>

#include <cstdint>
#include <cstdlib>
#include <ranges>

namespace glasslog::support {

// Without the variable, these are the first `default_count` seeds. A bad value ends the program,
// because a test without seeds would pass.
inline auto chosen_seeds(std::uint64_t default_count) {
    const char* const text = std::getenv("GLASSLOG_SEEDS");
    if (text == nullptr) return std::views::iota(std::uint64_t{1}, default_count + 1);
    const auto seeds = sim::parse_seeds(text);
    if (!seeds) {
        fmt::print(stderr, "GLASSLOG_SEEDS: {}\n", seeds.error().message());
        std::exit(EXIT_FAILURE);
    }
    return std::views::iota(seeds->first, seeds->last + 1);
}

}  // namespace glasslog::support
