#include "cli/node/broker/log_rate_limit.hpp"

#include <gtest/gtest.h>

namespace glasslog::cli {
namespace {

Instant at_ms(std::int64_t ms) {
    return Instant::from_nanoseconds(ms * 1'000'000);
}

TEST(LogRateLimitTest, SuppressesExcessLinesAndReportsTheirNumber) {
    LogRateLimit limit;
    for (std::uint32_t i = 0; i < LogRateLimit::lines_max; ++i)
        EXPECT_EQ(limit.admit(at_ms(5)), 0U);
    for (int i = 0; i < 7; ++i)
        EXPECT_EQ(limit.admit(at_ms(1004)), std::nullopt);

    EXPECT_EQ(limit.admit(at_ms(1005)), 7U);
    EXPECT_EQ(limit.admit(at_ms(1006)), 0U) << "reported once";
}

}  // namespace
}  // namespace glasslog::cli
