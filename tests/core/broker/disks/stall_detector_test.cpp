#include "core/broker/disks/stall_detector.hpp"

#include <gtest/gtest.h>

namespace glasslog::broker {
namespace {

using runtime::DiskWork;

class StallDetectorTest : public testing::Test {
protected:
    StallDetector::Verdict look() { return detector_.look(progress_, Duration::seconds(1)); }

    void complete_one(DiskWork work) {
        ++progress_.of(work).begun;
        ++progress_.of(work).ended;
    }

    StallDetector detector_{Duration::seconds(10)};
    runtime::DiskProgress progress_;
};

TEST_F(StallDetectorTest, ReadsFromTheCacheDoNotHideAWriteThatHangs) {
    ++progress_.of(DiskWork::write).begun;
    for (int second = 0; second < 10; ++second) {
        complete_one(DiskWork::read);
        ASSERT_FALSE(look().is_stalled);
    }

    EXPECT_TRUE(look().is_stalled);
    ++progress_.of(DiskWork::write).ended;
    EXPECT_FALSE(look().is_stalled);
}

TEST_F(StallDetectorTest, ASlowDiskWithALongQueueHasNotStalled) {
    progress_.of(DiskWork::sync).begun = 1'000;

    for (int second = 1; second < 300; ++second) {
        if (second % 9 == 0) ++progress_.of(DiskWork::sync).ended;
        ASSERT_FALSE(look().is_stalled) << second;
    }
}

TEST_F(StallDetectorTest, ProbesExcuseOneLongSyncForAMinute) {
    ++progress_.of(DiskWork::sync).begun;

    int seconds = 0;
    for (auto verdict = look(); !verdict.is_stalled && seconds < 300; verdict = look(), ++seconds) {
        if (verdict.wants_probe) complete_one(DiskWork::sync);
    }

    EXPECT_EQ(seconds, 70);
}

}  // namespace
}  // namespace glasslog::broker
