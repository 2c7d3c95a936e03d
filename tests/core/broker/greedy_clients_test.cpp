// Valid requests that would take much more memory or time than an honest client needs.

#include "core/broker/handlers/auto_create.hpp"
#include "core/coordinator/group/driver/group_shard.hpp"
#include "core/coordinator/group/driver/service.hpp"
#include "core/protocol/messages/groups/find_coordinator.hpp"
#include "core/protocol/messages/partitions/delete_records.hpp"
#include "tests/core/broker/broker_lab.hpp"

namespace glasslog::broker::test {
namespace {

using protocol::WireError;

class GreedyClientTest : public testing::Test {
protected:
    GreedyClientTest() {
        lab.create(connection, "orders", 1);
        ask(protocol::FindCoordinatorRequest{.coordinator_keys = {"g"}});
        lab.run_for(Duration::seconds(1));
    }

    template <typename Request>
    std::optional<typename Request::Response> ask(const Request& request) {
        return lab.ask<typename Request::Response>(connection, request);
    }

    template <typename Request>
    bool waits(const Request& request) {
        const auto answer = lab.begin<typename Request::Response>(lab.connect(), request);
        lab.run_for(Duration::milliseconds(200));
        return !answer->is_over;
    }

    // It fills the partition of its group.
    static protocol::JoinGroupRequest large_join(const std::string& group) {
        const Bytes megabyte = Bytes::from(std::vector<std::uint8_t>(1 << 20));
        return {group, 10'000, 10'000, "", "host", "test", {{"any", megabyte}}};
    }

    BrokerLab lab{
        1, {{"offsets.topic.num.partitions", "5"}, {"glasslog.groups.memory.bytes", "1048576"}}};
    rpc::Client& connection = lab.connect();
};

TEST_F(GreedyClientTest, AWaitingJoinUsesNoMemoryForRequests) {
    EXPECT_TRUE(waits(large_join("g")));
    EXPECT_EQ(lab.reactor().server().memory_bytes(), 0U);
}

TEST_F(GreedyClientTest, AShardKeepsNoTextsOfAWaitingJoinOrSync) {
    using coordinator::Request;
    coordinator::Surroundings surroundings{lab.reactor().runtime(),
                                           {},
                                           std::make_shared<const metadata::Image>()};
    coordinator::GroupShard shard(surroundings);
    const std::string text(30'000, 't');
    Request join{text, {text}, protocol::JoinGroupRequest{text, 10'000, 10'000, text}};
    Request sync{text, {text}, protocol::SyncGroupRequest{text, 1, text}};

    shard.handle(join, coordinator::Token(1), lab.now(), Offset(0));
    shard.handle(sync, coordinator::Token(2), lab.now(), Offset(0));

    for (const Request* kept : {&join, &sync})
        EXPECT_LT(kept->group.capacity() + kept->client.id.capacity(), 100U);
    EXPECT_LT(std::get<protocol::JoinGroupRequest>(join.body).member_id.capacity(), 100U);
    EXPECT_LT(std::get<protocol::SyncGroupRequest>(sync.body).member_id.capacity(), 100U);
}

TEST_F(GreedyClientTest, AWaitingFetchUsesNoMemoryForRequests) {
    auto request = fetch_request({"orders", {0}});
    request.forgotten_topics_data.resize(1000);

    EXPECT_TRUE(waits(request));
    EXPECT_EQ(lab.reactor().server().memory_bytes(), 0U);
}

TEST_F(GreedyClientTest, AWideWaitingFetchCountsWithItsResponse) {
    auto request = fetch_request({"orders", {0}});
    for (int i = 0; i < 1000; ++i)
        request.topics.push_back({.topic = "name"});

    EXPECT_TRUE(waits(request));
    EXPECT_GT(lab.reactor().server().memory_bytes(), 1000 * sizeof(std::string));
}

TEST_F(GreedyClientTest, AFetchThatIsPaddedWithTopicsDoesNotWait) {
    auto request = fetch_request({"orders", {0}});
    request.topics.push_back({.topic = std::string(30'000, 't')});

    EXPECT_FALSE(waits(request));
}

TEST_F(GreedyClientTest, TheGroupsOfAllPartitionsHaveACommonLimit) {
    for (const char* group : {"a", "b", "c", "d"})
        EXPECT_TRUE(waits(large_join(group)));

    EXPECT_EQ(ask(large_join("e")).value().error_code, WireError::coordinator_not_available);
}

TEST_F(GreedyClientTest, OnlySomeCopiesOfALargeGroupExistAtOnce) {
    ASSERT_TRUE(waits(large_join("g")));
    int described_count = 0;
    const auto count = [&](const coordinator::Response& response) {
        if (!std::holds_alternative<coordinator::Failure>(response)) ++described_count;
    };

    for (int i = 0; i < 100; ++i) {
        lab.reactor().groups().ask(coordinator::partition_of("g", 5),
                                   {.group = "g", .body = coordinator::DescribeClassicGroup{}},
                                   count);
    }
    lab.run_for(Duration::milliseconds(100));

    EXPECT_EQ(described_count, 64);
    EXPECT_EQ(ask(protocol::DescribeGroupsRequest{{"g"}}).value().groups.at(0).members.size(), 1U);
}

TEST_F(GreedyClientTest, FindCoordinatorRejectsTooManyKeys) {
    protocol::FindCoordinatorRequest request;
    request.coordinator_keys.resize(coordinator::groups_per_request_max + 1);

    EXPECT_FALSE(ask(request).has_value());
}

TEST_F(GreedyClientTest, OneMetadataRequestCreatesAHundredTopics) {
    const std::size_t before = lab.reactor().image().topics.size();
    protocol::MetadataRequest request;
    request.allow_auto_topic_creation = true;
    request.topics.emplace();
    for (int i = 0; i < 110; ++i)
        request.topics->emplace_back().name = std::to_string(i);

    ask(request);
    lab.run_for(Duration::seconds(1));

    EXPECT_EQ(lab.reactor().image().topics.size(), before + 100);
}

TEST_F(GreedyClientTest, DeleteRecordsHandlesAPartitionOnce) {
    protocol::DeleteRecordsRequest request{.topics = {{"orders"}}};
    request.topics[0].partitions.resize(1000);

    EXPECT_EQ(ask(request).value().topics.at(0).partitions.size(), 1U);
}

TEST_F(GreedyClientTest, AWaitingSyncUsesNoMemoryForRequests) {
    const auto join = [this](const std::string& instance) {
        const protocol::JoinGroupRequest
            request{"g", 10'000, 10'000, "", instance, "test", {{"any"}}};
        return lab.begin<protocol::JoinGroupResponse>(lab.connect(), request);
    };
    const auto first = join("a");
    const auto second = join("b");
    ASSERT_TRUE(lab.run_until([&] { return first->is_over && second->is_over; }));
    const auto& follower = *(first->response.value().members.empty() ? first : second)->response;

    EXPECT_TRUE(waits(protocol::SyncGroupRequest{"g", follower.generation_id, follower.member_id}));
    EXPECT_EQ(lab.reactor().server().memory_bytes(), 0U);
}

TEST(GreedyClientsTest, WideFetchesWaitOnlyInHalfOfTheMemory) {
    BrokerLab lab(1,
                  {{"queued.max.request.bytes", "200000"}, {"socket.request.max.bytes", "200000"}});
    lab.create(lab.connect(), "wide", 200);
    FetchSpec all{"wide"};
    for (std::int32_t index = 0; index < 200; ++index)
        all.partitions.push_back(index);
    const auto waits = [&](const FetchSpec& spec) {
        const auto answer = lab.begin<protocol::FetchResponse>(lab.connect(), fetch_request(spec));
        lab.run_for(Duration::milliseconds(50));
        return !answer->is_over;
    };
    lab.run_for(Duration::seconds(2));

    EXPECT_TRUE(waits(all));
    for (int i = 0; i < 20; ++i)
        waits(all);

    EXPECT_FALSE(waits(all));
    EXPECT_TRUE(waits({"wide", {0}}));
}

TEST(GreedyClientsTest, FetchesWithLongNamesWaitOnlyInHalfOfTheMemory) {
    BrokerLab lab(1,
                  {{"queued.max.request.bytes", "400000"}, {"socket.request.max.bytes", "400000"}});
    const std::string name(249, 'n');
    lab.create(lab.connect(), name, 100);
    auto request = fetch_request({name, {0}});
    for (std::int32_t index = 1; index < 100; ++index)
        request.topics.push_back(fetch_request({name, {index}}).topics[0]);
    lab.run_for(Duration::seconds(2));

    for (int i = 0; i < 20; ++i) {
        lab.begin<protocol::FetchResponse>(lab.connect(), request);
        lab.run_for(Duration::milliseconds(50));
    }

    EXPECT_GT(lab.waiting_fetches(), 0U);
    EXPECT_GT(lab.reactor().server().memory_bytes_left(), 100'000U);
}

TEST(GreedyClientsTest, AFetchStopsWaitingWhenItsConnectionCloses) {
    BrokerLab lab(2);
    lab.create(lab.connect(), "orders", 16);
    lab.run_for(Duration::seconds(1));
    const auto request =
        fetch_request({"orders", {lab.partition_on("orders", 0), lab.partition_on("orders", 1)}});
    rpc::Client& client = lab.connect();
    client.send<protocol::FetchResponse>(
        request,
        {.timeout = Duration::seconds(2), .version_max = BrokerLab::by_name},
        [](const auto&) {});
    lab.run_for(Duration::seconds(1));
    ASSERT_EQ(lab.waiting_fetches(), 2U);

    lab.run_for(Duration::seconds(7));  // the client closes the connection at its timeout

    EXPECT_EQ(lab.waiting_fetches(), 0U);
    EXPECT_EQ(lab.reactor(0).parked().size() + lab.reactor(1).parked().size(), 0U);
}

TEST(GreedyClientsTest, AutomaticCreationLeavesRoomForOtherCallsBetweenReactors) {
    BrokerLab lab(2);

    for (int i = 0; i < 1'500; ++i)
        auto_create_topic(lab.reactor(1), "orders");

    EXPECT_EQ(lab.reactor(1).ask_count(), 1'000U);
}

}  // namespace
}  // namespace glasslog::broker::test
