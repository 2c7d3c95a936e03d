#include "core/coordinator/group/driver/service.hpp"
#include "core/protocol/messages/groups/find_coordinator.hpp"
#include "core/protocol/messages/topics/create_partitions.hpp"
#include "core/protocol/messages/topics/delete_topics.hpp"
#include "tests/core/broker/broker_lab.hpp"

namespace glasslog::broker::test {
namespace {

using protocol::WireError;

class BrokerGroupsTest : public testing::Test {
protected:
    BrokerGroupsTest() {
        lab.create(connection, "orders", 1);
        EXPECT_EQ(find_error(), WireError::coordinator_not_available);
        lab.run_for(Duration::seconds(1));
    }

    template <typename Request>
    typename Request::Response ask(const Request& request) {
        return lab.ask<typename Request::Response>(connection, request, protocol::Version(9))
            .value();
    }

    WireError find_error() {
        return ask(protocol::FindCoordinatorRequest{.coordinator_keys = {"g"}})
            .coordinators.at(0)
            .error_code;
    }

    WireError commit(const std::string& group, std::size_t metadata_bytes = 0) {
        protocol::OffsetCommitRequest request{.group_id = group, .topics = {{"orders"}}};
        request.topics[0].partitions.push_back(
            {.committed_metadata = std::string(metadata_bytes, 'm')});
        return ask(request).topics.at(0).partitions.at(0).error_code;
    }

    // Waits for the initial rebalance delay.
    auto begin_join() {
        const protocol::JoinGroupRequest join{"g", 10'000, 10'000, "", "host", "test", {{"any"}}};
        auto answer = lab.begin<protocol::JoinGroupResponse>(lab.connect(), join);
        lab.run_for(Duration::milliseconds(100));
        EXPECT_FALSE(answer->is_over);
        return answer;
    }

    BrokerLab lab{2, {{"offsets.topic.num.partitions", "4"}, {"message.max.bytes", "1000"}}};
    rpc::Client& connection = lab.connect();
};

// The first two are from a log directory of Apache Kafka; their hash codes are negative.
TEST(GroupPartitionTest, IsTheSameAsInKafka) {
    EXPECT_EQ(coordinator::partition_of("classic-group", 3), PartitionIndex(0));
    EXPECT_EQ(coordinator::partition_of("new-group", 3), PartitionIndex(2));
    EXPECT_EQ(coordinator::partition_of("ação😀", 50), PartitionIndex(21));
    EXPECT_EQ(coordinator::partition_of("polygenelubricants", 50), PartitionIndex(0));
}

TEST_F(BrokerGroupsTest, ListsTheGroupsOfAllReactors) {
    EXPECT_EQ(find_error(), WireError::none);
    for (const char* group : {"a", "b", "c", "d"})
        EXPECT_EQ(commit(group), WireError::none);

    EXPECT_EQ(ask(protocol::ListGroupsRequest{{"EMPTY"}}).groups.size(), 4U);
    EXPECT_TRUE(ask(protocol::ListGroupsRequest{{"Stable"}}).groups.empty());
}

TEST_F(BrokerGroupsTest, UndoesACommitThatIsTooLargeForTheLog) {
    EXPECT_EQ(commit("g", 2000), WireError::invalid_commit_offset_size);
    EXPECT_TRUE(ask(protocol::ListGroupsRequest{}).groups.empty());
}

TEST_F(BrokerGroupsTest, AnswersAWaitingJoinWhenItStops) {
    const auto join = begin_join();

    EXPECT_TRUE(lab.stop(Duration::seconds(2)));
    lab.run_for(Duration::milliseconds(100));

    EXPECT_EQ(join->response.value().error_code, WireError::not_coordinator);
}

TEST_F(BrokerGroupsTest, StartsAgainIfTheOffsetsTopicIsDeleted) {
    const auto join = begin_join();

    ask(protocol::DeleteTopicsRequest{.topics = {{"__consumer_offsets"}}, .timeout_ms = 1000});
    lab.run_for(Duration::seconds(1));
    EXPECT_EQ(find_error(), WireError::coordinator_not_available);
    lab.run_for(Duration::seconds(1));

    EXPECT_EQ(join->response.value().error_code, WireError::not_coordinator);
    EXPECT_EQ(commit("g"), WireError::none);
}

TEST_F(BrokerGroupsTest, RefusesMorePartitionsForTheOffsetsTopic) {
    const auto response = ask(protocol::CreatePartitionsRequest{{{"__consumer_offsets", 8}}, 1000});

    EXPECT_EQ(response.results.at(0).error_code, WireError::invalid_partitions);
}

}  // namespace
}  // namespace glasslog::broker::test
