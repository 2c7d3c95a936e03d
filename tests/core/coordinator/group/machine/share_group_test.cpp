#include "tests/core/coordinator/group/machine/group_test.hpp"

#include <gmock/gmock.h>

namespace glasslog::coordinator::test {
namespace {

class ShareGroupTest : public GroupTest {
protected:
    static protocol::ShareGroupHeartbeatRequest share_beat(const std::string& member,
                                                           std::int32_t epoch = 0) {
        return {"g", member, epoch, {}, {{"orders"}}};
    }

    ShareHeartbeatResult join(const std::string& member) {
        return lab.result<ShareHeartbeatResult>(lab.send(share_beat(member)));
    }

    Partitions assigned(const std::string& member) {
        return from_topic_list(join(member).response.assignment->topic_partitions);
    }

    void form(const std::string& member) {
        join(member);
        lab.send(ShareWorkDone{orders({0, 1, 2, 3})});
    }
};

TEST_F(ShareGroupTest, AssignsAPartitionOnlyWhenItHasAState) {
    EXPECT_EQ(join("a").work.starts.size(), 4U);
    EXPECT_EQ(assigned("a"), orders({}));

    lab.send(ShareWorkDone{orders({0, 1, 2, 3})});

    EXPECT_EQ(assigned("a"), orders({0, 1, 2, 3}));
}

TEST_F(ShareGroupTest, ANewCoordinatorRepeatsUnfinishedWork) {
    join("a");
    EXPECT_TRUE(join("b").work.is_empty());

    lab.fail_over();

    EXPECT_EQ(join("b").work.starts.size(), 4U);
}

// KAFKA-20742.
TEST_F(ShareGroupTest, OnlyFurtherPartitionsOfAKnownTopicStartAtZero) {
    using testing::_;
    EXPECT_THAT(join("a").work.starts, testing::Each(testing::Pair(_, no_offset)));
    lab.send(ShareWorkDone{orders({0, 1, 2})});
    lab.fail_over();

    EXPECT_THAT(join("a").work.starts, testing::ElementsAre(testing::Pair(_, Offset(0))));
}

TEST_F(ShareGroupTest, SpreadsManyMembersEvenlyAndMovesFew) {
    form("m0");
    for (int i = 1; i < 10; ++i)
        join(fmt::format("m{}", i));
    std::map<std::string, Partitions> before;
    for (int i = 0; i < 10; ++i)
        before[fmt::format("m{}", i)] = assigned(fmt::format("m{}", i));

    OwnerCounts sharers;
    ++sharers[*assigned("m10").begin()];
    int moved_count = 0;
    for (const auto& [member, partitions] : before) {
        ++sharers[*assigned(member).begin()];
        if (assigned(member) != partitions) ++moved_count;
    }

    EXPECT_THAT(sharers, testing::Each(testing::Pair(testing::_, testing::AnyOf(2, 3))));
    EXPECT_LE(moved_count, 1);
}

TEST_F(ShareGroupTest, IsDeletedOnlyAfterItsState) {
    form("a");
    EXPECT_EQ(lab.error_of(DeleteGroup{}), WireError::non_empty_group);
    lab.run_for(Duration::seconds(3600));

    EXPECT_EQ(lab.result<ShareWork>(lab.send(DeleteGroup{})).removed, orders({0, 1, 2, 3}));
    lab.send(ShareWorkDone{.removed = {orders_id}});
    lab.result<GroupDeleted>(lab.send(DeleteGroup{}));

    EXPECT_TRUE(lab.state().groups.empty());
}

// KAFKA-20910.
TEST_F(ShareGroupTest, EachChangeOfOffsetsHasAHigherStateEpoch) {
    const AlterShareOffsets change{{{*orders({0}).begin(), Offset(5)}}};

    const std::int32_t epoch = lab.result<ShareWork>(lab.send(change)).state_epoch;

    EXPECT_EQ(lab.error_of(change), WireError::coordinator_load_in_progress);
    lab.send(ShareWorkDone{orders({0})});
    EXPECT_GT(lab.result<ShareWork>(lab.send(change)).state_epoch, epoch);
}

TEST_F(ShareGroupTest, AGroupWithTheNameOfADeletedOneHasHigherStateEpochs) {
    const std::int32_t epoch = join("a").work.state_epoch;
    lab.send(ShareWorkDone{});
    lab.send(share_beat("a", -1));
    lab.send(DeleteGroup{});
    lab.send(ShareWorkDone{.removed = {orders_id}});
    lab.result<GroupDeleted>(lab.send(DeleteGroup{}));

    EXPECT_GT(join("a").work.state_epoch, epoch);
}

TEST_F(ShareGroupTest, TheEpochOfADeletedGroupSurvivesCompactionAndAFailOver) {
    const std::int32_t epoch = join("a").work.state_epoch;
    lab.send(ShareWorkDone{});
    lab.send(share_beat("a", -1));
    lab.send(DeleteGroup{});
    lab.send(ShareWorkDone{.removed = {orders_id}});
    lab.result<GroupDeleted>(lab.send(DeleteGroup{}));

    lab.fail_over_without([](const Record& record) {
        return std::visit([](const auto& row) { return row.value.has_value(); }, record);
    });

    EXPECT_GT(join("a").work.state_epoch, epoch);
}

TEST_F(ShareGroupTest, RejectsOtherProtocolsAndCommits) {
    form("a");

    EXPECT_EQ(lab.error_of(joining_beat("c")), WireError::group_id_not_found);
    EXPECT_EQ(lab.error_of(join_request("")), WireError::inconsistent_group_protocol);
    EXPECT_EQ(commit("", -1), WireError::group_id_not_found);
}

TEST_F(ShareGroupTest, ARefusedJoinLeavesNoGroup) {
    lab.refuse_appends(true);

    EXPECT_NE(lab.error_of(share_beat("a")), WireError::none);

    EXPECT_TRUE(lab.state().groups.empty());
}

}  // namespace
}  // namespace glasslog::coordinator::test
