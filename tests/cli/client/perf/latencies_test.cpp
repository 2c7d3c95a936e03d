#include "cli/client/perf/latencies.hpp"

#include <gtest/gtest.h>

namespace glasslog::cli {
namespace {

TEST(LatenciesTest, PercentilesAreLessThanOnePercentTooLow) {
    Latencies latencies;

    for (int i = 1000; i > 0; --i)
        latencies.add(Duration::milliseconds(i));

    for (const unsigned permille : {1U, 500U, 990U, 1000U}) {
        const Duration exact = Duration::milliseconds(permille);
        EXPECT_LE(latencies.at_permille(permille), exact);
        EXPECT_GT(latencies.at_permille(permille), exact * 99 / 100);
    }
}

}  // namespace
}  // namespace glasslog::cli
