#include "core/broker/handlers/fetch/consumer_sessions.hpp"

#include "core/protocol/api_list.hpp"
#include "tests/core/broker/broker_lab.hpp"

#include <numeric>

namespace glasslog::broker::test {
namespace {

using protocol::FetchRequest;
using protocol::FetchResponse;
using protocol::WireError;

FetchRequest in_session(std::int32_t id, std::int32_t epoch, std::vector<std::int32_t> added = {}) {
    FetchRequest request =
        fetch_request({.topic = "t", .partitions = std::move(added), .max_wait_ms = 0});
    request.session_id = id;
    request.session_epoch = epoch;
    return request;
}

class ConsumerSessionsTest : public testing::Test {
protected:
    // Returns the id of the session, or 0.
    std::int32_t open(std::uint64_t connection, std::vector<std::int32_t> partitions = {0}) {
        EXPECT_EQ(expand(connection, in_session(0, 0, std::move(partitions))), WireError::none);
        return expanded_.session_id;
    }

    WireError expand(std::uint64_t connection, FetchRequest request, std::int16_t version = 12) {
        expanded_ = std::move(request);
        return sessions_.expand({connection, principal_},
                                expanded_,
                                protocol::Version(version),
                                now_);
    }

    bool is_sent(std::int32_t id, const FetchResponse::Partition& result) {
        FetchResponse response{.session_id = id,
                               .responses = {{.topic = "t", .partitions = {result}}}};
        sessions_.reduce(0, response);
        return !response.responses.empty();
    }

    ConsumerSessions sessions_{
        {.session_count_max = 2, .partition_count_max = 3, .memory_bytes_max = 2'000},
        [id = 0]() mutable { return ++id; }};
    std::string principal_ = "User:ana";
    FetchRequest expanded_;
    Instant now_;
};

TEST_F(ConsumerSessionsTest, RejectsWrongRequestsAndKeepsTheSession) {
    const std::int32_t id = open(1);

    EXPECT_EQ(expand(1, in_session(id + 1, 1)), WireError::fetch_session_id_not_found);
    EXPECT_EQ(expand(1, in_session(id, 2)), WireError::invalid_fetch_session_epoch);
    EXPECT_EQ(expand(1, in_session(id, 1), 13), WireError::fetch_session_topic_id_error);
    EXPECT_EQ(expand(1, in_session(id, 1)), WireError::none);
}

TEST_F(ConsumerSessionsTest, AnotherTenantGetsAShareOfAFullCache) {
    ConsumerSessions cache({.session_count_max = 16}, [id = 0]() mutable { return ++id; });
    std::uint64_t connection = 0;

    for (const char* const tenant : {"eve", "shop"}) {
        for (int i = 0; i < 20; ++i) {
            FetchRequest request = in_session(0, 0, {0});
            EXPECT_EQ(cache.expand({++connection, principal_, tenant},
                                   request,
                                   protocol::Version(12),
                                   now_),
                      WireError::none);
        }
    }

    EXPECT_EQ(cache.use(now_).used, 16 + 2);
    EXPECT_EQ(cache.use(now_ + Duration::seconds(600)).used, 0);
}

TEST_F(ConsumerSessionsTest, AnotherPrincipalCanNeitherUseNorEndASession) {
    const std::int32_t id = open(1);
    principal_ = "User:eve";

    sessions_.end(id, principal_);

    EXPECT_EQ(expand(1, in_session(id, 1)), WireError::fetch_session_id_not_found);
    EXPECT_EQ(sessions_.size(), 1U);
}

TEST_F(ConsumerSessionsTest, AResponseThatWasGivenUpDoesNotCountAsSent) {
    const std::int32_t id = open(1);
    ASSERT_EQ(expand(2, in_session(id, 1)), WireError::none);
    FetchResponse late{.session_id = id, .responses = {{.topic = "t", .partitions = {{}}}}};
    FetchResponse current = late;

    sessions_.reduce(0, late);
    sessions_.reduce(1, current);

    EXPECT_EQ(late.error_code, WireError::invalid_fetch_session_epoch);
    EXPECT_EQ(current.responses.size(), 1U);
}

TEST_F(ConsumerSessionsTest, EvictsAnAbandonedSessionAtOnceUnlessItWasContinued) {
    const std::int32_t continued = open(1);
    const std::int32_t abandoned = open(2);
    sessions_.abandon(1);
    sessions_.abandon(2);
    ASSERT_EQ(expand(3, in_session(continued, 1)), WireError::none);

    EXPECT_NE(open(4), 0);
    EXPECT_EQ(open(5), 0);

    EXPECT_EQ(expand(3, in_session(abandoned, 1)), WireError::fetch_session_id_not_found);
    EXPECT_EQ(expand(3, in_session(continued, 2)), WireError::none);
}

TEST_F(ConsumerSessionsTest, RejectsARepeatedEpoch) {
    const std::int32_t id = open(1);
    ASSERT_EQ(expand(1, in_session(id, 1)), WireError::none);

    EXPECT_EQ(expand(1, in_session(id, 1)), WireError::invalid_fetch_session_epoch);
}

TEST_F(ConsumerSessionsTest, AddsMovesAndRemovesPartitions) {
    FetchRequest request = in_session(open(1, {5, 1, 2}), 1, {2, 0});
    request.topics[0].partitions[0].fetch_offset = Offset(9);
    request.forgotten_topics_data = {{.topic = "t", .partitions = {PartitionIndex(1)}}};

    ASSERT_EQ(expand(1, request), WireError::none);

    auto expected = in_session(0, 0, {5, 2, 0}).topics;
    expected[0].partitions[1].fetch_offset = Offset(9);
    EXPECT_TRUE(expanded_.topics == expected);
}

TEST_F(ConsumerSessionsTest, SendsOnlyWhatHasChanged) {
    const std::int32_t id = open(1);

    EXPECT_TRUE(is_sent(id, {}));
    EXPECT_FALSE(is_sent(id, {}));
    EXPECT_TRUE(is_sent(id, {.preferred_read_replica = NodeId(2)}));
    EXPECT_TRUE(is_sent(id, {.diverging_epoch = {LeaderEpoch(1), Offset(0)}}));
    EXPECT_TRUE(is_sent(id, {.error_code = WireError::not_leader_or_follower}));
    EXPECT_TRUE(is_sent(id, {})) << "the end of an error";
    EXPECT_TRUE(is_sent(id + 1, {})) << "a late response of another session";
    EXPECT_TRUE(is_sent(id, {.high_watermark = Offset(4)}));
    EXPECT_TRUE(is_sent(id, {.high_watermark = Offset(4), .log_start_offset = Offset(1)}));
}

TEST_F(ConsumerSessionsTest, EvictsOnlySessionsThatWereNotUsedForTwoMinutes) {
    const std::int32_t busy = open(1);
    const std::int32_t idle = open(2);
    now_ = now_ + Duration::seconds(120);
    ASSERT_EQ(expand(1, in_session(busy, 1)), WireError::none);
    EXPECT_EQ(open(3), 0);
    now_ = now_ + Duration::seconds(1);

    EXPECT_NE(open(3), 0);

    EXPECT_EQ(expand(1, in_session(busy, 2)), WireError::none);
    EXPECT_EQ(expand(2, in_session(idle, 1)), WireError::fetch_session_id_not_found);
}

TEST_F(ConsumerSessionsTest, LimitsPartitionsAndMemory) {
    EXPECT_EQ(open(1, {0, 1, 2, 3}), 0);
    const std::int32_t id = open(1, {0, 1, 2});
    EXPECT_EQ(open(2, {0, 1, 2}), 0);

    EXPECT_EQ(expand(1, in_session(id, 1, {3})), WireError::fetch_session_id_not_found);

    EXPECT_NE(open(2, {0, 1, 2}), 0);
}

TEST(FetchInASessionTest, WaitsForPartitionsOfAllReactorsAndReturnsTheChangedOne) {
    for (const std::size_t owner : {0U, 1U}) {
        BrokerLab lab(2);
        rpc::Client& client = lab.connect();
        lab.create(client, "t", 8);
        const auto full =
            lab.ask<FetchResponse>(client, in_session(0, 0, {0, 1, 2, 3, 4, 5, 6, 7}));
        FetchRequest request = in_session(full.value().session_id, 1);
        request.max_wait_ms = 500'000;
        const auto waiting = lab.begin<FetchResponse>(client, request);
        lab.run_for(Duration::seconds(1));

        lab.produce(lab.connect(), "t", lab.partition_on("t", owner), 100);

        ASSERT_TRUE(lab.run_until([&] { return waiting->is_over; }));
        EXPECT_EQ(waiting->response.value().responses.at(0).partitions.size(), 1U);
        EXPECT_GT(record_bytes(*waiting->response), 100U);
    }
}

TEST(FetchInASessionTest, GivesEachPartitionItsTurnInSmallResponses) {
    BrokerLab lab;
    rpc::Client& client = lab.connect();
    lab.create(client, "t", 3);
    const std::int32_t id =
        lab.ask<FetchResponse>(client, in_session(0, 0, {0, 1, 2})).value().session_id;
    for (const std::int32_t partition : {0, 1, 2})
        lab.produce(client, "t", partition, 100);

    for (std::int32_t i = 0; i < 6; ++i) {
        FetchRequest request = in_session(id, i + 1);
        request.max_bytes = 1;
        const auto response = lab.ask<FetchResponse>(client, request);

        EXPECT_EQ(response.value().responses.at(0).partitions.at(0).partition_index.value(), i % 3);
    }
}

TEST(FetchInASessionTest, ContinuesAndEndsOnOtherConnectionsOfAnyReactor) {
    BrokerLab lab(4);
    rpc::Client& first = lab.connect();
    lab.create(first, "t", 2);
    const std::int32_t id = lab.ask<FetchResponse>(first, in_session(0, 0, {0, 1}))->session_id;
    first.disconnect();

    for (std::int32_t epoch = 1; epoch <= 12; ++epoch) {
        rpc::Client& next = lab.connect();
        if (epoch == 12) lab.produce(next, "t", 1, 100);
        const auto response = lab.ask<FetchResponse>(next, in_session(id, epoch)).value();
        EXPECT_EQ(response.session_id, id);
        EXPECT_EQ(response.responses.size(), epoch == 12 ? 1U : 0U);
    }
    lab.ask<FetchResponse>(lab.connect(), in_session(id, -1, {0}));

    EXPECT_EQ(lab.ask<FetchResponse>(first, in_session(id, 13))->error_code,
              WireError::fetch_session_id_not_found);
}

TEST(FetchInASessionTest, HoldsTheLargestSessionOnManyReactors) {
    BrokerLab lab(32);
    std::vector<std::int32_t> all(SessionLimits().partition_count_max);
    std::iota(all.begin(), all.end(), 0);

    EXPECT_NE(lab.ask<FetchResponse>(lab.connect(), in_session(0, 0, all))->session_id, 0);
}

// A session whose sixteen partitions, on two reactors, have all become idle.
class IdleSessionTest : public testing::Test {
protected:
    IdleSessionTest() {
        lab.create(writer, "t", 16);
        std::vector<std::int32_t> all(16);
        std::iota(all.begin(), all.end(), 0);
        id = lab.ask<FetchResponse>(reader, in_session(0, 0, all))->session_id;
        for (int i = 0; i < 3; ++i)
            poll();
    }

    FetchResponse poll() { return lab.ask<FetchResponse>(reader, in_session(id, ++epoch)).value(); }

    auto begin_waiting(std::int32_t min_bytes = 1) {
        FetchRequest request = in_session(id, ++epoch);
        request.max_wait_ms = 500'000;
        request.min_bytes = min_bytes;
        auto waiting = lab.begin<FetchResponse>(reader, request);
        lab.run_for(Duration::seconds(1));
        EXPECT_FALSE(waiting->is_over);
        return waiting;
    }

    std::size_t awake_count() {
        const auto topics =
            lab.reactor(std::size_t(id % 2)).consumer_sessions().relist({id, epoch});
        return topics.empty() ? 0 : topics.front().partitions.size();
    }

    BrokerLab lab{
        2,
        {{"authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer"},
         {"allow.everyone.if.no.acl.found", "true"}}};
    rpc::Client& reader = lab.connect();
    rpc::Client& writer = lab.connect();
    std::int32_t id = 0;
    std::int32_t epoch = 0;
};

TEST_F(IdleSessionTest, ReadsOnlyPartitionsThatHaveChanged) {
    for (const std::size_t owner : {0U, 1U}) {
        EXPECT_EQ(awake_count(), owner);

        lab.produce(writer, "t", lab.partition_on("t", owner), 100);

        EXPECT_EQ(poll().responses.at(0).partitions.size(), owner + 1);
    }
}

TEST_F(IdleSessionTest, AWaitingFetchAddsUpTheRecordsOfPartitionsThatWake) {
    const auto waiting = begin_waiting(10'000);
    for (std::int32_t partition = 0; partition < 10; ++partition) {
        lab.run_for(Duration::seconds(1));
        EXPECT_FALSE(waiting->is_over);
        lab.produce(writer, "t", partition, 1000);
    }

    ASSERT_TRUE(lab.run_until([&] { return waiting->is_over; }));
    EXPECT_EQ(waiting->response->responses.at(0).partitions.size(), 10U);
}

TEST_F(IdleSessionTest, AWaitingFetchEndsWithItsTopic) {
    const auto waiting = begin_waiting();

    const protocol::DeleteTopicsRequest request{.topic_names = {"t"}, .timeout_ms = 1'000};
    const auto deleted =
        lab.ask<protocol::DeleteTopicsResponse>(writer, request, protocol::Version(5));
    EXPECT_EQ(deleted->responses.at(0).error_code, WireError::none);

    ASSERT_TRUE(lab.run_until([&] { return waiting->is_over; }));
    EXPECT_NE(waiting->response->responses.at(0).partitions.at(0).error_code, WireError::none);
}

TEST_F(IdleSessionTest, AWaitingFetchEndsWhenItsTopicIsForbidden) {
    constexpr std::int8_t topic = 2, literal = 3, read = 3, deny = 2;
    const auto waiting = begin_waiting();

    lab.ask<protocol::CreateAclsResponse>(
        writer,
        protocol::CreateAclsRequest{{{topic, "t", literal, "User:*", "*", read, deny}}});

    ASSERT_TRUE(lab.run_until([&] { return waiting->is_over; }));
    EXPECT_EQ(waiting->response->responses.at(0).partitions.at(0).error_code,
              WireError::topic_authorization_failed);
}

TEST_F(IdleSessionTest, ReportsTheNewLogStartOfAnIdlePartition) {
    lab.produce(writer, "t", 3, 100);
    FetchRequest moved = in_session(id, ++epoch, {3});
    moved.topics[0].partitions[0].fetch_offset = Offset(1);
    lab.ask<FetchResponse>(reader, moved);
    for (int i = 0; i < 3; ++i)
        poll();
    ASSERT_EQ(awake_count(), 0U);

    lab.ask<protocol::DeleteRecordsResponse>(
        writer,
        protocol::DeleteRecordsRequest{.topics = {{"t", {{PartitionIndex(3), Offset(1)}}}},
                                       .timeout_ms = 1'000});

    EXPECT_EQ(poll().responses.at(0).partitions.at(0).log_start_offset, Offset(1));
}

TEST_F(IdleSessionTest, AWaitingFetchEndsWithItsSession) {
    const auto waiting = begin_waiting();

    lab.ask<FetchResponse>(writer, in_session(id, -1));

    ASSERT_TRUE(lab.run_until([&] { return waiting->is_over; }));
    EXPECT_EQ(waiting->response->error_code, WireError::fetch_session_id_not_found);
    EXPECT_EQ(lab.produce(writer, "t", 0, 100), WireError::none);
}

TEST_F(IdleSessionTest, ARequestMovesAndForgetsIdlePartitions) {
    FetchRequest request = in_session(id, ++epoch, {3});
    request.topics[0].partitions[0].fetch_offset = Offset(9);
    request.forgotten_topics_data = {{.topic = "t", .partitions = {PartitionIndex(4)}}};

    const auto moved = lab.ask<FetchResponse>(reader, request)->responses.at(0).partitions.at(0);
    lab.produce(writer, "t", 4, 100);

    EXPECT_EQ(moved.error_code, WireError::offset_out_of_range);
    EXPECT_EQ(record_bytes(poll()), 0U);
}

TEST_F(IdleSessionTest, AnotherConnectionReadsAllPartitions) {
    lab.ask<FetchResponse>(writer, in_session(id, ++epoch));

    EXPECT_EQ(awake_count(), 16U);
}

TEST_F(IdleSessionTest, WaitsOnlyOnItsOwnReactor) {
    const auto waiting = begin_waiting();

    EXPECT_EQ(lab.waiting_fetches(), 1U);
}

}  // namespace
}  // namespace glasslog::broker::test
