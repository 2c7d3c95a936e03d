#include "core/coordinator/share/machine/state_check.hpp"

#include <gtest/gtest.h>

namespace glasslog::coordinator::share {
namespace {

class StateCheckTest : public testing::Test {
protected:
    void SetUp() override {
        ASSERT_TRUE(check.hold(first));
        check.on_sent();
    }

    const SessionId first{1};
    const SessionId second{2};
    const StateResult unchanged{.state_epoch = 3, .progress = {Offset(100)}};
    StateCheck check{3, ShareMistake::none};
};

TEST_F(StateCheckTest, HoldsASessionUntilAQuerySucceedsThatWasSentAfterItsArrival) {
    EXPECT_FALSE(check.hold(second));

    EXPECT_TRUE(check.on_summary(unchanged));
    EXPECT_FALSE(check.is_held(first));
    EXPECT_TRUE(check.is_held(second));
    EXPECT_TRUE(check.is_due());

    check.on_sent();
    EXPECT_TRUE(check.on_summary(unchanged));
    EXPECT_FALSE(check.is_held(second));
    EXPECT_FALSE(check.is_due());
}

TEST_F(StateCheckTest, NoticesThatTheOffsetsWereReset) {
    EXPECT_FALSE(check.on_summary({.state_epoch = 4, .progress = {Offset(0)}}));
    EXPECT_TRUE(check.is_held(first));
}

TEST_F(StateCheckTest, NoticesANewGroupWithTheSameEpoch) {
    EXPECT_FALSE(check.on_summary({.state_epoch = 3}));
}

}  // namespace
}  // namespace glasslog::coordinator::share
