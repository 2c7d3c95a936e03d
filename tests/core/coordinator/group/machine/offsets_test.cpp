#include "tests/core/coordinator/group/machine/group_test.hpp"

namespace glasslog::coordinator::test {
namespace {

using GroupOffsetsTest = GroupTest;

Options short_retention() {
    Options options = lab_options();
    options.offsets.retention_minutes = 1;
    options.offsets.retention_check_interval = Duration::seconds(5);
    return options;
}

TEST_F(GroupOffsetsTest, AFetchCreatesNoGroup) {
    EXPECT_EQ(lab.committed(), no_offset);
    EXPECT_TRUE(lab.state().groups.empty());
}

TEST_F(GroupOffsetsTest, ACommitThatTheLogRefusesIsNotVisible) {
    commit("", -1, Offset(5));
    lab.refuse_appends(true);

    EXPECT_EQ(commit("", -1, Offset(9)), WireError::coordinator_not_available);
    EXPECT_EQ(lab.committed(), Offset(5));
}

TEST_F(GroupOffsetsTest, RejectsAnEpochThatTheMemberHasNotReached) {
    const std::int32_t epoch = lab.beat(joining_beat("a")).member_epoch;

    EXPECT_EQ(commit("a", epoch + 1), WireError::stale_member_epoch);
    EXPECT_EQ(lab.committed(), no_offset);
}

TEST_F(GroupOffsetsTest, AMemberFetchesOnlyInItsCurrentEpoch) {
    const std::int32_t current = lab.beat(joining_beat("a")).member_epoch;
    const auto fetch_as = [&](const std::string& member, std::int32_t epoch) {
        protocol::OffsetFetchRequest::Group request;
        request.member_id = member;
        request.member_epoch = epoch;
        return lab.error_of(request);
    };

    EXPECT_EQ(fetch_as("a", current), WireError::none);
    EXPECT_EQ(fetch_as("a", current - 1), WireError::stale_member_epoch);
    EXPECT_EQ(fetch_as("expelled", current), WireError::unknown_member_id);
}

TEST_F(GroupOffsetsTest, AcceptsMetadataOfExactlyTheMaximumSize) {
    const auto error_with = [&](std::size_t bytes) {
        auto request = commit_request("", -1, Offset(5));
        request.topics[0].partitions[0].committed_metadata = std::string(bytes, 'm');
        const auto& response = lab.result<protocol::OffsetCommitResponse>(lab.send(request));
        return response.topics.at(0).partitions.at(0).error_code;
    };

    EXPECT_EQ(error_with(4096), WireError::none);
    EXPECT_EQ(error_with(4097), WireError::offset_metadata_too_large);
}

TEST_F(GroupOffsetsTest, RetentionBeginsWhenTheLastMemberLeaves) {
    lab = GroupLab(short_retention());
    lab.beat(joining_beat("a"));
    commit("a", 2);
    for (int i = 0; i < 4; ++i) {
        lab.run_for(Duration::seconds(30));
        lab.beat({.member_id = "a", .member_epoch = 2});
    }

    lab.beat(owning_beat("a", -1, {}));
    lab.fail_over();
    lab.run_for(Duration::seconds(55));
    EXPECT_EQ(lab.committed(), Offset(5));
    lab.run_for(Duration::seconds(10));

    EXPECT_TRUE(lab.state().groups.empty());
}

TEST_F(GroupOffsetsTest, ANewTopicWithTheSameNameHasNoOffsets) {
    commit("", -1);

    lab.delete_topic("orders");
    lab.set_topic("orders", Uuid{7, 9}, 1);

    EXPECT_EQ(lab.committed(), no_offset);
    lab.run_for(Duration());
    EXPECT_TRUE(lab.group().stored.offsets.empty());
}

TEST_F(GroupOffsetsTest, ANewTopicInheritsNoOffsetWithARetentionTime) {
    protocol::OffsetCommitRequest request = commit_request("", -1, Offset(500));
    request.retention_time_ms = 3'600'000;
    lab.send(request, protocol::Version(4));
    lab.fail_over();
    ASSERT_EQ(lab.committed(), Offset(500));

    lab.delete_topic("orders");
    lab.set_topic("orders", Uuid{7, 9}, 1);

    EXPECT_EQ(lab.committed(), no_offset);
}

TEST_F(GroupOffsetsTest, DeletesOnlyAGroupWithoutMembers) {
    form_pair();
    commit(first, 1);
    EXPECT_EQ(lab.error_of(DeleteGroup{}), WireError::non_empty_group);
    lab.run_for(Duration::seconds(10));

    EXPECT_EQ(lab.error_of(DeleteGroup{}), WireError::none);
    lab.fail_over();

    EXPECT_TRUE(lab.state().groups.empty());
}

TEST_F(GroupOffsetsTest, AJoinDoesNotShortenTheRetentionInAnEmptyConsumerGroup) {
    lab = GroupLab(short_retention());
    lab.beat(joining_beat("a"));
    commit("a", 2);
    lab.run_for(Duration::seconds(70));  // the session ends after 45 s

    lab.new_member();
    lab.fail_over();
    lab.run_for(Duration::seconds(10));

    EXPECT_EQ(lab.committed(), Offset(5));
}

// KAFKA-13636.
TEST_F(GroupOffsetsTest, NothingExpiresDuringARebalance) {
    lab = GroupLab(short_retention());
    commit("", -1);
    lab.run_for(Duration::seconds(57));

    lab.send(join_without_topics("host-1"));
    lab.run_for(Duration::seconds(9));

    EXPECT_EQ(lab.committed(), Offset(5));
}

TEST_F(GroupOffsetsTest, NothingExpiresBeforeARegularExpressionIsResolved) {
    lab = GroupLab(short_retention());
    commit("", -1);
    lab.run_for(Duration::seconds(59));
    Beat join = joining_beat("a");
    join.subscribed_topic_names.reset();
    join.subscribed_topic_regex = "ord.*";

    lab.beat(join);
    lab.run_for(Duration::seconds(1));

    EXPECT_EQ(lab.committed(), Offset(5));
}

TEST_F(GroupOffsetsTest, MetadataCannotGrowAtTheMemoryLimit) {
    lab = GroupLab({.memory_bytes_max = 1});
    commit("", -1);
    auto larger = commit_request("", -1, Offset(6));
    larger.topics[0].partitions[0].committed_metadata = std::string(4000, 'm');

    EXPECT_EQ(lab.error_of(larger), WireError::coordinator_not_available);
}

}  // namespace
}  // namespace glasslog::coordinator::test
