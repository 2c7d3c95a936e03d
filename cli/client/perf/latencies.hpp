#pragma once

// Percentiles of any number of durations, in bounded memory.

#include "core/base/time.hpp"

#include <cstdint>
#include <map>

namespace glasslog::cli {

class Latencies {
public:
    // Keeps the eight highest bits, so a result is less than 1% too low.
    void add(Duration latency);

    // The smallest latency that this many of 1000 do not exceed; zero if nothing was added.
    Duration at_permille(std::uint64_t permille) const;

private:
    std::map<Duration, std::uint64_t> counts_;
    std::uint64_t total_ = 0;
};

}  // namespace glasslog::cli
