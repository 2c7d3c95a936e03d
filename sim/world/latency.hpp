#pragma once

// The simulated duration of an operation: a range and a distribution, sampled from a keyed random
// number without floating point.

#include "core/base/time.hpp"

#include <cstdint>

namespace glasslog::sim {

enum class Shape : std::uint8_t { uniform, exponential };

// uniform: every value of [low, high] is equally likely. exponential: `low` plus an exponential
// value with the mean (high - low) / 4, so about one sample in fifty is above `high`. The maximum
// is 8 * high - 7 * low.
struct Latency {
    Duration low;
    Duration high;
    Shape shape = Shape::uniform;

    static constexpr Latency constant(Duration value) { return {value, value}; }

    Duration sample(std::uint64_t draw) const;

    friend bool operator==(const Latency&, const Latency&) = default;
};

// -ln((draw + 1) / 2^64) in units of 2^-16, by an integer table: the same in every build.
std::uint64_t negative_log(std::uint64_t draw);

}  // namespace glasslog::sim
