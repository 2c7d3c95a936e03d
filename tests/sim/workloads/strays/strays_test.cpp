// Shows that decoys, drifters and hogs reach what they are meant for, and that applications survive
// them.

#include "tests/sim/workloads/admin/watched_run.hpp"

#include <gmock/gmock.h>

namespace glasslog::sim {
namespace {

using testing::HasSubstr;

TEST(StraysTest, DecoysAreRefusedWithoutHarmToTheirClients) {
    const WatchedRun run(
        "cluster brokers 1 group.initial.rebalance.delay.ms=0\ntopic orders\n"
        "load p1 produce orders count 60 transaction 2 decoys=1000\n"
        "load m1 consume orders group billing decoys=1000\n"
        "expect commits(p1) == 30 and processed(billing) == 60\nend at 5s");

    EXPECT_THAT(run.decoy_apis,
                testing::IsSupersetOf({"Produce", "EndTxn", "JoinGroup", "OffsetCommit"}));
}

TEST(StraysTest, DriftersMissBothPhasesOfARebalance) {
    const WatchedRun run(
        "cluster brokers 1 group.initial.rebalance.delay.ms=0 group.min.session.timeout.ms=0\n"
        "topic orders\nload d1 drift every 10ms\nload d2 drift every 10ms\nend at 8s");

    EXPECT_THAT(run.log, HasSubstr("it did not rejoin within the rebalance timeout"));
    EXPECT_THAT(run.log, HasSubstr("it did not send SyncGroup"));
}

TEST(StraysTest, ABrokerTakesItsMemoryBackFromAHog) {
    const WatchedRun run(
        "cluster brokers 1 socket.request.max.bytes=100000 queued.max.request.bytes=100000\n"
        "topic orders\nload h1 hog connections 3 size 90000 every 1min\n"
        "load p1 produce orders rate 2/s count 4 size 20000\n"
        "at 19s check acked(p1) == 4\nend at 20s");

    EXPECT_THAT(run.log, HasSubstr("while memory is low"));
}

TEST(StraysTest, ABrokerClosesTheConnectionsOfAHogThatDoesNotLogIn) {
    const WatchedRun run(
        "cluster brokers 1\nsecurity sasl\nuser ana password tulip42\nlogin * as ana by plain\n"
        "topic orders\nload h1 hog connections 3 every 1min\nend at 11s");

    EXPECT_THAT(run.log, HasSubstr("it has not logged in within"));
}

}  // namespace
}  // namespace glasslog::sim
