#pragma once

// TimeHistogram counts durations, such as those of requests or syncs, for the metrics.

#include "core/base/time.hpp"

#include <array>
#include <cstdint>

namespace glasslog {

struct TimeHistogram {
    static constexpr std::array<std::int64_t, 12> bounds_microseconds{100,
                                                                      250,
                                                                      1'000,
                                                                      2'500,
                                                                      10'000,
                                                                      25'000,
                                                                      100'000,
                                                                      250'000,
                                                                      1'000'000,
                                                                      2'500'000,
                                                                      10'000'000,
                                                                      30'000'000};

    // Times above the previous bound, up to and including this one.
    std::array<std::uint64_t, bounds_microseconds.size()> buckets{};
    std::uint64_t count = 0;  // also those above the last bound
    std::int64_t sum_microseconds = 0;

    void add(Duration time);
    void add(const TimeHistogram& more);
};

}  // namespace glasslog
