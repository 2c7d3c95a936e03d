#include "cli/client/perf/latencies.hpp"

#include <algorithm>
#include <bit>

namespace glasslog::cli {

void Latencies::add(Duration latency) {
    const std::int64_t nanoseconds = std::max<std::int64_t>(latency.nanoseconds(), 0);
    const auto dropped_bits = std::bit_width(static_cast<std::uint64_t>(nanoseconds) >> 8);
    ++counts_[Duration::nanoseconds(nanoseconds >> dropped_bits << dropped_bits)];
    ++total_;
}

Duration Latencies::at_permille(std::uint64_t permille) const {
    std::uint64_t seen = 0;
    for (const auto& [latency, count] : counts_) {
        seen += count;
        if (seen * 1000 >= total_ * permille) return latency;
    }
    return {};
}

}  // namespace glasslog::cli
