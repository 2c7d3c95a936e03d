// Groups of the classic protocol.

#include "tests/core/coordinator/group/machine/group_test.hpp"

namespace glasslog::coordinator::test {
namespace {

using ClassicGroupTest = GroupTest;

TEST_F(ClassicGroupTest, SendsTheMembersOnlyToTheLeader) {
    first = lab.new_member();
    second = lab.new_member();

    const Token leader = lab.send(join_request(first));
    EXPECT_FALSE(lab.is_answered(leader)) << "the second id is still pending";
    const Token follower = lab.send(join_request(second));

    EXPECT_EQ(joined(leader).members.size(), 2U);
    EXPECT_TRUE(joined(follower).members.empty());
    EXPECT_EQ(joined(follower).leader, first);
    EXPECT_EQ(joined(follower).generation_id, 1);
}

TEST_F(ClassicGroupTest, ExtendsTheInitialDelayWhileMembersArrive) {
    lab = GroupLab(Options{});
    const Token join = lab.send(join_request(lab.new_member()));
    lab.run_for(Duration::seconds(2));
    lab.send(join_request(lab.new_member()));

    lab.run_for(Duration::seconds(3));
    EXPECT_FALSE(lab.is_answered(join));
    lab.run_for(Duration::seconds(1));

    EXPECT_EQ(joined(join).members.size(), 2U);
}

// Source: KAFKA-7909.
TEST_F(ClassicGroupTest, APendingMemberDoesNotDelayTheFirstGeneration) {
    lab.new_member();

    const Token join = lab.send(join_request(lab.new_member()));
    lab.run_for(Duration::milliseconds(1));

    EXPECT_TRUE(lab.is_answered(join));
}

TEST_F(ClassicGroupTest, ExpelsASilentMemberAndRefusesItsCommit) {
    form_pair();
    lab.run_for(Duration::seconds(9));
    EXPECT_EQ(heartbeat(first, 1), WireError::none);

    lab.run_for(Duration::seconds(1));

    EXPECT_EQ(heartbeat(first, 1), WireError::rebalance_in_progress);
    EXPECT_EQ(commit(first, 1), WireError::none);
    EXPECT_EQ(commit(second, 1), WireError::unknown_member_id);
}

TEST_F(ClassicGroupTest, ExpelsAMemberThatSendsHeartbeatsButDoesNotRejoin) {
    form_pair();
    const Token join = lab.send(join_request(first));

    for (int i = 0; i < 12; ++i) {
        EXPECT_EQ(heartbeat(second, 1), WireError::rebalance_in_progress);
        lab.run_for(Duration::seconds(5));
    }

    EXPECT_EQ(joined(join).members.size(), 1U);
}

TEST_F(ClassicGroupTest, ExpelsALeaderThatSendsNoAssignment) {
    form_pair();
    lab.send(join_request(first));
    const Token sync = lab.send(lab.sync_request(joined(lab.send(join_request(second)))));

    for (int i = 0; i < 12; ++i) {
        EXPECT_EQ(heartbeat(first, 2), WireError::none);
        lab.run_for(Duration::seconds(5));
    }

    EXPECT_EQ(lab.error(sync), WireError::rebalance_in_progress);
    EXPECT_EQ(heartbeat(first, 2), WireError::unknown_member_id);
}

TEST_F(ClassicGroupTest, ReplacesAStaticMemberWithoutARebalance) {
    const auto before = joined(lab.send(join_request("", "host-1")));
    lab.send(lab.sync_request(before));

    const auto after = joined(lab.send(join_request("", "host-1")));
    lab.fail_over();

    EXPECT_EQ(after.generation_id, before.generation_id);
    EXPECT_TRUE(after.skip_assignment);
    EXPECT_EQ(heartbeat(after.member_id, 1), WireError::none);
    EXPECT_EQ(lab.error_of(protocol::HeartbeatRequest{"g", 1, before.member_id, "host-1"}),
              WireError::fenced_instance_id);
}

TEST_F(ClassicGroupTest, RefusesTheCommitsOfAStaticMemberThatMissedARebalance) {
    const auto before = joined(lab.send(join_request("", "host-1")));
    const std::string& absent = before.member_id;
    lab.send(lab.sync_request(before));
    const Token other = lab.send(join_request("", "host-2"));
    for (int i = 0; i < 12; ++i) {
        heartbeat(absent, 1);
        lab.run_for(Duration::seconds(5));
    }
    lab.send(lab.sync_request(joined(other)));
    EXPECT_EQ(commit(joined(other).member_id, 2, Offset(50)), WireError::none);

    EXPECT_EQ(commit(absent, 1, Offset(10)), WireError::illegal_generation);
    lab.send(join_request(joined(other).member_id, "host-2"));
    EXPECT_EQ(joined(lab.send(join_request(absent, "host-1"))).generation_id, 3);
    EXPECT_EQ(commit(absent, 3, Offset(10)), WireError::rebalance_in_progress);

    EXPECT_EQ(lab.committed(), Offset(50));
}

TEST_F(ClassicGroupTest, RemovesAStaticMemberByItsInstanceId) {
    lab.send(join_request("", "host-1"));

    lab.send(protocol::LeaveGroupRequest{.members = {{"", "host-1"}}});

    EXPECT_EQ(lab.group_state(), "Empty");
}

TEST_F(ClassicGroupTest, RefusesMembersBeyondTheMaximum) {
    Options options = lab_options();
    options.classic.member_count_max = 2;
    lab = GroupLab(options);
    form_pair();

    EXPECT_EQ(lab.error_of(join_request("")), WireError::group_max_size_reached);
    EXPECT_EQ(lab.group_state(), "Stable");
}

TEST_F(ClassicGroupTest, RebalancesIfTheAssignmentCannotBeStored) {
    const auto join = joined(lab.send(join_request(lab.new_member())));
    lab.refuse_appends(true);

    EXPECT_EQ(lab.error_of(lab.sync_request(join)), WireError::coordinator_not_available);
    EXPECT_EQ(lab.error_of(lab.sync_request(join)), WireError::rebalance_in_progress);
    EXPECT_TRUE(lab.group().classic.members.at(join.member_id).assignment.empty());
}

TEST_F(ClassicGroupTest, ServesOnlyItsMembersAtTheMemoryLimit) {
    Options options = lab_options();
    options.memory_bytes_max = 10'000;
    lab = GroupLab(options);
    form_pair();
    EXPECT_EQ(commit(first, 1), WireError::none);

    for (int i = 0; i < 100; ++i)
        lab.send(join_request(""));

    EXPECT_LT(lab.state().memory.total(), 11'000);
    EXPECT_EQ(lab.error_of(join_request("")), WireError::coordinator_not_available);
    EXPECT_EQ(commit(first, 1), WireError::none);
}

TEST_F(ClassicGroupTest, ARemovedMemberLearnsOfItsRemovalAtTheMemoryLimit) {
    Options options = lab_options();
    options.memory_bytes_max = 10'000;
    lab = GroupLab(options);
    form_pair();
    lab.send(protocol::LeaveGroupRequest{.members = {{second}}});
    protocol::JoinGroupRequest large = join_request(second);
    large.protocols.push_back({"other", Bytes::from(std::vector<std::uint8_t>(10'000))});

    for (int i = 0; i < 100; ++i)
        lab.send(join_request(""));

    EXPECT_EQ(lab.error_of(join_request("")), WireError::coordinator_not_available);
    EXPECT_EQ(lab.error_of(join_request(second)), WireError::unknown_member_id);
    EXPECT_EQ(lab.error_of(large), WireError::unknown_member_id);
}

// KAFKA-12759.
TEST_F(ClassicGroupTest, RebalancesIfAStaticMemberReturnsWithOtherTopics) {
    lab.send(lab.sync_request(joined(lab.send(join_without_topics("host-1")))));

    EXPECT_EQ(joined(lab.send(join_request("", "host-1"))).generation_id, 2);
}

TEST_F(ClassicGroupTest, RefusesEnormousMetadata) {
    EXPECT_EQ(lab.error_of(join_without_topics("host-1", 3 << 20)), WireError::invalid_request);
}

}  // namespace
}  // namespace glasslog::coordinator::test
