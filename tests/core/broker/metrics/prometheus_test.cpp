#include "core/broker/metrics/prometheus.hpp"

#include "core/base/text/parse.hpp"
#include "core/protocol/messages/groups/find_coordinator.hpp"
#include "core/protocol/messages/groups/join_group.hpp"
#include "tests/core/broker/broker_lab.hpp"

namespace glasslog::broker::test {
namespace {

class MetricsTest : public testing::Test {
protected:
    // The value of the first series whose name and labels end in `series`.
    std::string value_of(std::string_view series) const {
        const std::string text = prometheus_text(sample_);
        for (const std::string_view line : split_list(text, '\n')) {
            const std::size_t space = line.find(' ');
            if (line.substr(0, space).ends_with(series)) return std::string(line.substr(space + 1));
        }
        return "missing";
    }

    void take_sample(BrokerLab& lab) {
        for (std::int32_t i = 0; i < lab.reactor().runtime().reactor_count; ++i)
            add_sample(lab.broker(), ReactorId(i), sample_);
    }

    // With one partition.
    static metadata::Image image_with(NodeId leader,
                                      std::size_t isr_size,
                                      bool is_unclean = false) {
        metadata::Topic topic{.name = "t"};
        topic.partitions.push_back({.isr = std::vector<NodeId>(isr_size), .leader = leader});
        topic.partitions[0].leader_recovery_state = is_unclean ? 1 : 0;
        metadata::Image image;
        image.topics_by_id =
            image.topics_by_id.with(Uuid(), std::make_shared<const metadata::Topic>(topic));
        return image;
    }

    NodeSample sample_{.is_broker = true};
};

TEST_F(MetricsTest, AddsUpAllReactors) {
    BrokerLab lab(2, {{"message.max.bytes", "1000"}});
    lab.create(lab.connect(), "t", 8);
    for (const std::int32_t partition : {0, 1, 2, 2})
        lab.produce(lab.connect(), "t", partition, 100);
    lab.produce(lab.connect(), "t", 0, 2'000);
    const auto fetched = lab.ask<protocol::FetchResponse>(lab.connect(), fetch_request({"t", {2}}));
    const std::size_t bytes = record_bytes(fetched.value());

    take_sample(lab);

    EXPECT_EQ(value_of("messagesin_total"), "4");
    EXPECT_EQ(value_of("bytesin_total{topic=\"t\"}"), std::to_string(2 * bytes));
    EXPECT_EQ(value_of("bytesout_total{topic=\"t\"}"), std::to_string(bytes));
    EXPECT_EQ(value_of("failedproducerequests_total"), "1");
    EXPECT_EQ(value_of("requests_total{request=\"Produce\"}"), "5");
    EXPECT_EQ(value_of("logendoffset{topic=\"t\",partition=\"2\"}"), "2");
    EXPECT_EQ(value_of("leadercount"), "8");
    EXPECT_EQ(value_of("connection_count"), "7");
    EXPECT_EQ(value_of("activecontrollercount"), "1");
}

TEST_F(MetricsTest, CountsGroupsByState) {
    BrokerLab lab(2, {{"offsets.topic.num.partitions", "2"}});
    const protocol::Version version(2);
    lab.ask<protocol::FindCoordinatorResponse>(
        lab.connect(),
        protocol::FindCoordinatorRequest{.coordinator_key = "a"},
        version);
    lab.run_for(Duration::seconds(1));
    protocol::JoinGroupRequest join{.group_id = "a",
                                    .session_timeout_ms = 10'000,
                                    .rebalance_timeout_ms = 10'000,
                                    .protocol_type = "test",
                                    .protocols = {{.name = "range"}}};
    lab.ask<protocol::JoinGroupResponse>(lab.connect(), join, version);
    join.group_id.push_back('a');
    lab.begin<protocol::JoinGroupResponse>(lab.connect(), join, version);
    lab.run_for(Duration::seconds(1));

    take_sample(lab);

    EXPECT_EQ(value_of("numgroupspreparingrebalance"), "1");
    EXPECT_EQ(value_of("numgroupscompletingrebalance"), "1");
    EXPECT_EQ(value_of("group_count{protocol=\"classic\"}"), "2");
    EXPECT_EQ(value_of("group_count{protocol=\"consumer\"}"), "0");
}

TEST_F(MetricsTest, ReportsANodeThatHasStopped) {
    BrokerLab lab;
    ASSERT_TRUE(lab.run_until([&] { return health_of(lab.broker()) == Health::ready; }));
    ASSERT_TRUE(lab.stop(BrokerLab::patience));

    take_sample(lab);

    EXPECT_EQ(health_of(lab.broker()), Health::stopping);
    EXPECT_EQ(value_of("glasslog_ready"), "0");
}

TEST_F(MetricsTest, CountsPartitionsByTheSizeOfTheirIsr) {
    sample_.replicas.push_back({.follower_lag = 7});
    for (const std::int64_t size : {1, 2, 2, 3})
        sample_.replicas.push_back(
            {.is_leader = true, .replica_count = 3, .isr_count = size, .isr_count_min = 2});

    EXPECT_EQ(value_of("underreplicatedpartitions"), "3");
    EXPECT_EQ(value_of("atminisrpartitioncount"), "2");
    EXPECT_EQ(value_of("underminisrpartitioncount"), "1");
    EXPECT_EQ(value_of("maxlag{clientId=\"Replica\"}"), "7");
}

TEST_F(MetricsTest, WritesCumulativeBucketsInSeconds) {
    for (const std::int64_t microseconds : {100, 101, 40'000'000})
        sample_.requests[protocol::FetchRequest::key].add(Duration::microseconds(microseconds));

    EXPECT_EQ(value_of("Fetch\",le=\"0.0001\"}"), "1");
    EXPECT_EQ(value_of("Fetch\",le=\"30\"}"), "2");
    EXPECT_EQ(value_of("Fetch\",le=\"+Inf\"}"), "3");
    EXPECT_EQ(value_of("seconds_sum{request=\"Fetch\"}"), "40.000201");
}

TEST_F(MetricsTest, CountsIsrChangesOnlyOnTheLeader) {
    Activity activity(NodeId(1));

    for (const std::size_t size : {3U, 2U, 1U, 1U, 3U})
        activity.apply(image_with(NodeId(1), size));
    activity.apply(image_with(NodeId(2), 2));

    EXPECT_EQ(activity.counters().isr_shrink_count, 2);
    EXPECT_EQ(activity.counters().isr_expand_count, 1);
}

TEST_F(MetricsTest, CountsTheElectionsThatItWins) {
    Activity activity(NodeId(1));

    for (const std::int32_t leader : {1, 2, 1, 1, -1})
        activity.apply(image_with(NodeId(leader), 1));
    activity.apply(image_with(NodeId(1), 1, true));

    EXPECT_EQ(activity.counters().election_count, 2);
    EXPECT_EQ(activity.counters().unclean_election_count, 1);
}

TEST_F(MetricsTest, KeepsOnlyTheTotalOfADeletedTopic) {
    Activity activity(no_node);
    activity.apply(image_with(NodeId(1), 1));
    activity.count(Uuid(), {.produced_bytes = 5});

    activity.apply({});
    activity.count(Uuid(), {.produced_bytes = 2});

    EXPECT_TRUE(activity.counters().topics.empty());
    EXPECT_EQ(activity.counters().all_topics.produced_bytes, 7);
}

}  // namespace
}  // namespace glasslog::broker::test
