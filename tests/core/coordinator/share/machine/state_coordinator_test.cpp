#include "core/coordinator/share/machine/state_coordinator.hpp"

#include <gtest/gtest.h>

namespace glasslog::coordinator::share {
namespace {

using protocol::WireError;
using Kind = StateRequest::Kind;

constexpr Uuid jobs_id{7, 1};

class StateCoordinatorTest : public testing::Test {
protected:
    StateCoordinatorTest() {
        const auto topic =
            std::make_shared<const metadata::Topic>(metadata::Topic{"jobs", jobs_id, {{}, {}}});
        image.topics_by_id = image.topics_by_id.with(jobs_id, topic);
        ask({Kind::initialize, key, 2});
    }

    StateResult ask(const StateRequest& request) {
        auto [result, batches] = coordinator.handle(request, {now, image, Offset(std::ssize(log))});
        for (const Bytes& batch : batches) {
            EXPECT_TRUE(coordinator.replay(*protocol::BatchView::read(batch.view()),
                                           Offset(std::ssize(log))));
            log.push_back(batch);
        }
        return result;
    }

    WireError write_start(std::int64_t start,
                          std::int32_t leader_epoch = 0,
                          std::int32_t state_epoch = 2) {
        return ask({Kind::write, key, state_epoch, LeaderEpoch(leader_epoch), {Offset(start)}})
            .error;
    }

    Offset start() { return ask({Kind::summary, key}).progress.start; }

    void load_from(Offset first) {
        coordinator = StateCoordinator({.updates_per_snapshot = 3});
        for (Offset next = first; next.value() < std::ssize(log); next = next + 1)
            EXPECT_TRUE(coordinator.replay(
                *protocol::BatchView::read(log[static_cast<std::size_t>(next.value())].view()),
                next));
    }

    const ShareKey key{"g", jobs_id, PartitionIndex(0)};
    metadata::Image image;
    WallTime now;
    StateCoordinator coordinator{{.updates_per_snapshot = 3}};
    std::vector<Bytes> log;
};

TEST_F(StateCoordinatorTest, AReadFencesEarlierLeadersAlsoAfterAFailOver) {
    ask({Kind::read, key, -1, LeaderEpoch(5)});

    load_from(Offset(0));

    EXPECT_EQ(write_start(9, 4), WireError::fenced_leader_epoch);
    EXPECT_EQ(write_start(9, 5), WireError::none);
}

// KAFKA-19204.
TEST_F(StateCoordinatorTest, ALateInitializationKeepsTheProgress) {
    write_start(9);

    EXPECT_EQ(ask({Kind::initialize, key, 3}).error, WireError::none);

    EXPECT_EQ(start(), Offset(9));
    EXPECT_EQ(write_start(10), WireError::none);
}

TEST_F(StateCoordinatorTest, SettingTheStartFencesTheWritersOfTheFormerState) {
    write_start(9);

    ask({Kind::initialize, key, 3, no_leader_epoch, {Offset(4)}});

    EXPECT_EQ(write_start(10), WireError::fenced_state_epoch);
    EXPECT_EQ(start(), Offset(4));
}

TEST_F(StateCoordinatorTest, RejectsAWriteWithoutAStateOrAPartition) {
    ask({Kind::remove, key});

    EXPECT_EQ(write_start(9), WireError::invalid_request);
    EXPECT_EQ(ask({Kind::initialize, {"g", jobs_id, PartitionIndex(2)}}).error,
              WireError::unknown_topic_or_partition);
}

TEST_F(StateCoordinatorTest, ALateRemovalKeepsALaterState) {
    ask({Kind::remove, key, 3});
    ask({Kind::initialize, key, 4, no_leader_epoch, {Offset(7)}});

    EXPECT_EQ(ask({Kind::remove, key, 3}).error, WireError::none);

    EXPECT_EQ(start(), Offset(7));
}

TEST_F(StateCoordinatorTest, ALateInitializationBringsNoRemovedStateBack) {
    ask({Kind::remove, key, 3});
    load_from(ask({Kind::prune}).progress.start);

    ask({Kind::initialize, key, 3, no_leader_epoch, {Offset(7)}});
    ask({Kind::initialize, key, 4});

    EXPECT_EQ(start(), no_offset);
}

TEST_F(StateCoordinatorTest, ForgetsARemovalAfterFiveMinutes) {
    ask({Kind::remove, key, 3});

    now = now + Duration::seconds(300);
    ask({Kind::prune});

    EXPECT_EQ(coordinator.state().memory_bytes, 0);
    EXPECT_EQ(ask({Kind::initialize, key, 2}).error, WireError::none);
}

TEST_F(StateCoordinatorTest, ThePrunedLogHasTheStateOfBusyAndIdleKeys) {
    const ShareKey idle{"g", jobs_id, PartitionIndex(1)};
    ask({Kind::initialize, idle, 2, no_leader_epoch, {Offset(77)}});
    for (std::int64_t offset = 1; offset <= 21; ++offset)
        write_start(offset);

    const Offset needed_from = ask({Kind::prune}).progress.start;
    load_from(needed_from);

    EXPECT_GT(needed_from, Offset(18));
    EXPECT_EQ(start(), Offset(21));
    EXPECT_EQ(ask({Kind::summary, idle}).progress.start, Offset(77));
}

// KAFKA-19695.
TEST_F(StateCoordinatorTest, PruningRemovesTheStateOfDeletedTopics) {
    image = {};

    ask({Kind::prune});

    EXPECT_TRUE(coordinator.state().states.empty());
    EXPECT_EQ(coordinator.state().memory_bytes, 0);
}

}  // namespace
}  // namespace glasslog::coordinator::share
