#include "core/broker/security/guesses.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

namespace glasslog::broker {
namespace {

class GuessesTest : public testing::Test {
protected:
    std::int64_t delay_ms(const Guess& guess) { return guesses_.add(guess, now_).milliseconds(); }

    Guesses guesses_{1};
    Instant now_;
};

TEST_F(GuessesTest, TheDelayGrowsToALimitAlsoForTheRightPasswordAndEndsWithTime) {
    std::vector<std::int64_t> delays;
    for (int i = 0; i < 1'000; ++i)
        delays.push_back(delay_ms({"a", "alice"}));

    EXPECT_EQ(delays[5], 0);
    EXPECT_EQ(delays[6], 100);
    EXPECT_TRUE(std::ranges::is_sorted(delays));
    EXPECT_EQ(delay_ms({"b", "alice", true}), 3'200);
    EXPECT_EQ(delay_ms({"b", "alice"}), 3'200);  // it has not waited for that verdict
    EXPECT_EQ(delay_ms({"a", "bob", true}), 3'200);
    EXPECT_EQ(delay_ms({"c", "carol", true}), 0);
    now_ = now_ + Duration::seconds(300);
    EXPECT_EQ(delay_ms({"a", "alice"}), 0);
}

TEST_F(GuessesTest, GuessesFromElsewhereOrForOthersDoNotDelayAKnownUser) {
    guesses_.confirm("home", "alice");

    for (int i = 0; i < 50'000; ++i) {
        delay_ms({std::to_string(i), "alice"});
        delay_ms({"home", std::to_string(i)});
    }

    EXPECT_EQ(delay_ms({"home", "alice", true}), 0);
}

}  // namespace
}  // namespace glasslog::broker
