#pragma once

// The seeds with which a command or a test runs.

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"

#include <cstdint>
#include <string_view>

namespace glasslog::sim {

// The closed range [first, last].
struct SeedRange {
    std::uint64_t first = 1;
    std::uint64_t last = 1;
};

// Parses the option --seeds of any command: "A..B" with A <= B, or a positive count of seeds that
// begin at 1.
Expected<SeedRange, InputError> parse_seeds(std::string_view text);

}  // namespace glasslog::sim
