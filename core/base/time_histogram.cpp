#include "core/base/time_histogram.hpp"

namespace glasslog {

void TimeHistogram::add(Duration time) {
    const std::int64_t microseconds = time.nanoseconds() / 1'000;
    ++count;
    sum_microseconds += microseconds;
    std::size_t index = 0;
    while (index < buckets.size() && microseconds > bounds_microseconds[index])
        ++index;
    if (index < buckets.size()) ++buckets[index];
}

void TimeHistogram::add(const TimeHistogram& more) {
    count += more.count;
    sum_microseconds += more.sum_microseconds;
    for (std::size_t i = 0; i < buckets.size(); ++i)
        buckets[i] += more.buckets[i];
}

}  // namespace glasslog
