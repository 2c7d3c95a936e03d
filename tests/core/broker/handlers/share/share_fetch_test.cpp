#include "core/broker/handlers/share/share_sessions.hpp"
#include "core/protocol/api_list.hpp"
#include "tests/core/broker/broker_lab.hpp"

namespace glasslog::broker::test {
namespace {

using protocol::ShareFetchRequest;
using protocol::ShareFetchResponse;
using protocol::WireError;

// The group "g" starts at offset 0 of "jobs", which has three records.
class ShareFetchTest : public testing::Test {
protected:
    ShareFetchTest() {
        lab.create(admin, "jobs", 1);
        for (int i = 0; i < 3; ++i)
            lab.produce(admin, "jobs", 0, 10);
        jobs = lab.reactor().image().find_topic("jobs")->id;
        ask(admin, protocol::FindCoordinatorRequest{.coordinator_keys = {"g"}});
        lab.run_for(Duration::seconds(1));
        rewind();
    }

    template <typename Request>
    typename Request::Response ask(rpc::Client& connection, const Request& request) {
        return lab.ask<typename Request::Response>(connection, request).value();
    }

    void rewind(Offset to = Offset(0)) {
        const auto set = ask(
            admin,
            protocol::AlterShareGroupOffsetsRequest{"g", {{"jobs", {{PartitionIndex(0), to}}}}});
        EXPECT_EQ(set.responses.at(0).partitions.at(0).error_code, WireError::none);
    }

    void limit_connections(const std::string& count) {
        protocol::IncrementalAlterConfigsRequest request;
        request.resources = {{protocol::ConfigResourceType::broker,
                              "",
                              {{"max.connections", protocol::ConfigOperation::set, count}}}};
        EXPECT_EQ(ask(admin, request).responses.at(0).error_code, WireError::none);
    }

    // accepted: the offsets up to this one.
    ShareFetchRequest share_fetch(std::int32_t epoch,
                                  std::optional<std::int64_t> accepted = {}) const {
        ShareFetchRequest request{"g", "m", epoch, 1000, 1, 1 << 20, 100, 100};
        request.topics.push_back({jobs, {{PartitionIndex(0)}}});
        if (accepted)
            request.topics[0].partitions[0].acknowledgement_batches.push_back(
                {Offset(0), Offset(*accepted), {1}});
        return request;
    }

    static ShareFetchRequest of_another(ShareFetchRequest request) {
        request.member_id = "another";
        return request;
    }

    // Accepts one record on a new connection.
    WireError accept(std::int32_t epoch, std::int64_t offset) {
        protocol::ShareAcknowledgeRequest request{"g", "m", epoch};
        request.topics.push_back(
            {jobs, {{PartitionIndex(0), {{Offset(offset), Offset(offset), {1}}}}}});
        const auto response = ask(lab.connect(), request);
        if (response.error_code != WireError::none) return response.error_code;
        return response.responses.at(0).partitions.at(0).error_code;
    }

    static std::int64_t acquired_count(const ShareFetchResponse& response) {
        if (response.responses.empty()) return 0;
        std::int64_t count = 0;
        for (const auto& acquired : response.responses[0].partitions.at(0).acquired_records)
            count += acquired.last_offset - acquired.first_offset + 1;
        return count;
    }

    BrokerLab lab{2,
                  {{"offsets.topic.num.partitions", "1"},
                   {"share.coordinator.state.topic.num.partitions", "1"},
                   {"group.share.partition.max.record.locks", "3"}}};
    rpc::Client& admin = lab.connect();
    rpc::Client& worker = lab.connect();
    Uuid jobs;
};

TEST_F(ShareFetchTest, AMemberAcknowledgesOnOtherConnectionsWhileItsFetchWaits) {
    ASSERT_EQ(acquired_count(ask(worker, share_fetch(0))), 3);
    ShareFetchRequest patient = share_fetch(1);
    patient.max_wait_ms = 20'000;
    const auto waiting = lab.begin<ShareFetchResponse>(worker, patient);
    lab.run_for(Duration::seconds(1));

    for (const std::int32_t offset : {0, 1, 2})
        EXPECT_EQ(accept(2 + offset, offset), WireError::none);

    EXPECT_FALSE(waiting->is_over);
    worker.disconnect();
    EXPECT_EQ(acquired_count(ask(lab.connect(), of_another(share_fetch(0)))), 0);
}

TEST_F(ShareFetchTest, TwoWaitingFetchesOfOneSessionDoNotHoldUpARecord) {
    ask(worker, share_fetch(0));
    ShareFetchRequest first = share_fetch(1, 2);
    ShareFetchRequest second = share_fetch(3);
    first.max_wait_ms = second.max_wait_ms = 20'000;
    ShareFetchRequest forgetting = share_fetch(2);
    forgetting.forgotten_topics_data.push_back({jobs, {PartitionIndex(0)}});
    const auto one = lab.begin<ShareFetchResponse>(worker, first);
    lab.run_for(Duration::seconds(1));
    ask(admin, forgetting);
    const auto other = lab.begin<ShareFetchResponse>(lab.connect(), second);
    lab.run_for(Duration::seconds(1));
    ASSERT_FALSE(one->is_over || other->is_over);

    lab.produce(admin, "jobs", 0, 10);

    EXPECT_TRUE(
        lab.run_until([&] { return one->is_over || other->is_over; }, Duration::seconds(1)));
}

TEST_F(ShareFetchTest, ASessionEndsOnlyWithTheConnectionThatOpenedIt) {
    ask(worker, share_fetch(0));
    rpc::Client& guest = lab.connect();
    ASSERT_EQ(ask(guest, share_fetch(1)).error_code, WireError::none);
    guest.disconnect();
    lab.run_for(Duration::seconds(1));
    ASSERT_EQ(accept(2, 0), WireError::none);

    worker.disconnect();
    lab.run_for(Duration::seconds(1));

    EXPECT_EQ(accept(3, 1), WireError::share_session_not_found);
    EXPECT_EQ(acquired_count(ask(lab.connect(), of_another(share_fetch(0)))), 2);
}

TEST_F(ShareFetchTest, AMemberKeepsItsLocksWhenItOpensItsSessionOnAnotherConnection) {
    ask(worker, share_fetch(0));

    EXPECT_EQ(acquired_count(ask(lab.connect(), share_fetch(0))), 0);
    worker.disconnect();
    lab.run_for(Duration::seconds(1));

    EXPECT_EQ(accept(1, 0), WireError::none);
}

TEST_F(ShareFetchTest, ALastRequestOnAnotherConnectionAcknowledgesAndEndsTheWaitingFetch) {
    ask(worker, share_fetch(0));
    ShareFetchRequest patient = share_fetch(1);
    patient.max_wait_ms = 20'000;
    const auto waiting = lab.begin<ShareFetchResponse>(worker, patient);
    lab.run_for(Duration::seconds(1));

    EXPECT_EQ(accept(-1, 0), WireError::none);

    ASSERT_TRUE(lab.run_until([&] { return waiting->is_over; }, Duration::seconds(1)));
    EXPECT_EQ(acquired_count(*waiting->response), 0);
    EXPECT_EQ(acquired_count(ask(lab.connect(), of_another(share_fetch(0)))), 2);
}

// KAFKA-19227.
TEST_F(ShareFetchTest, AWaitingFetchGetsANewRecordAfterOthersHaveMadeRoom) {
    ask(worker, share_fetch(0));
    ShareFetchRequest patient = share_fetch(0);
    patient.member_id = "patient";
    patient.max_wait_ms = 20'000;
    const auto waiting = lab.begin<ShareFetchResponse>(lab.connect(), patient);
    lab.run_for(Duration::seconds(1));
    ask(worker, share_fetch(-1, 2));

    lab.produce(admin, "jobs", 0, 10);

    ASSERT_TRUE(lab.run_until([&] { return waiting->is_over; }, Duration::seconds(1)));
    EXPECT_EQ(acquired_count(*waiting->response), 1);
}

TEST_F(ShareFetchTest, RespondsOnceWhenTheTopicIsDeletedDuringAnAcknowledgement) {
    for (int round = 0; round < 40; ++round) {
        rpc::Client& member = lab.connect();
        ASSERT_EQ(acquired_count(ask(member, share_fetch(0))), 3);
        const auto deleted = lab.begin<protocol::DeleteTopicsResponse>(
            admin,
            protocol::DeleteTopicsRequest{.topics = {{"jobs"}}, .timeout_ms = 5000});
        lab.run_for(Duration::microseconds(100 * round));

        EXPECT_EQ(ask(member, share_fetch(1, 2)).error_code, WireError::none);

        ASSERT_TRUE(lab.run_until([&] { return deleted->is_over; }));
        lab.create(admin, "jobs", 1);
        for (int i = 0; i < 3; ++i)
            lab.produce(admin, "jobs", 0, 10);
        jobs = lab.reactor().image().find_topic("jobs")->id;
        rewind();
    }
}

TEST_F(ShareFetchTest, OnlyANewMemberWaitsForACoordinatorThatCannotBeReached) {
    ShareFetchRequest one_record = share_fetch(0);
    one_record.max_records = 1;
    ASSERT_EQ(acquired_count(ask(worker, one_record)), 1);
    rpc::Client& newcomer = lab.connect();
    ask(newcomer, protocol::MetadataRequest());
    limit_connections("1");  // the leader has no connection for its check yet
    ShareFetchRequest joining = of_another(share_fetch(0));
    joining.max_wait_ms = 20'000;
    const auto waiting = lab.begin<ShareFetchResponse>(newcomer, joining);
    lab.run_for(Duration::seconds(1));
    one_record.share_session_epoch = 1;

    EXPECT_EQ(acquired_count(ask(worker, one_record)), 1);
    ASSERT_FALSE(waiting->is_over);

    limit_connections("100");
    ASSERT_TRUE(lab.run_until([&] { return waiting->is_over; }, Duration::seconds(5)));
    EXPECT_EQ(acquired_count(*waiting->response), 1);
}

TEST_F(ShareFetchTest, TheSessionOfAFormerMemberDoesNotDefeatAReset) {
    ask(worker, share_fetch(0));
    ask(worker, share_fetch(1, 2));

    rewind();

    rpc::Client& next = lab.connect();
    std::int64_t count = acquired_count(ask(next, of_another(share_fetch(0))));
    lab.run_for(Duration::seconds(1));
    count += acquired_count(ask(next, of_another(share_fetch(1))));
    EXPECT_EQ(count, 3);
}

TEST_F(ShareFetchTest, TheFirstFetchAfterAResetGetsNoRecordOfTheFormerState) {
    ShareFetchRequest one = share_fetch(0);
    one.max_records = 1;
    ASSERT_EQ(acquired_count(ask(worker, one)), 1);

    rewind(Offset(3));

    EXPECT_EQ(acquired_count(ask(lab.connect(), of_another(share_fetch(0)))), 0);
}

TEST_F(ShareFetchTest, AMemberThatReturnsInItsSessionGetsNoRecordOfTheFormerState) {
    ShareFetchRequest one = share_fetch(0);
    one.max_records = 1;
    ask(worker, one);
    ShareFetchRequest leaving = share_fetch(1, 0);
    leaving.forgotten_topics_data.push_back({jobs, {PartitionIndex(0)}});
    ask(worker, leaving);

    rewind(Offset(3));

    EXPECT_EQ(acquired_count(ask(worker, share_fetch(2))), 0);
}

TEST_F(ShareFetchTest, AWaitingFetchDoesNotKeepTheMemoryOfItsRequest) {
    const auto bytes_left = [this] {
        return lab.reactor(0).server().memory_bytes_left() +
               lab.reactor(1).server().memory_bytes_left();
    };
    ask(worker, share_fetch(0));
    ShareFetchRequest padded = share_fetch(1);
    padded.max_wait_ms = 20'000;
    padded.forgotten_topics_data.push_back({jobs, std::vector(50'000, PartitionIndex(1))});
    const std::size_t before = bytes_left();

    const auto waiting = lab.begin<ShareFetchResponse>(worker, padded);
    lab.run_for(Duration::seconds(1));

    EXPECT_FALSE(waiting->is_over);
    EXPECT_GT(bytes_left() + 100'000, before);
}

TEST_F(ShareFetchTest, DoesNotWaitAfterAnAcknowledgementHasFailed) {
    ask(worker, share_fetch(0));
    ShareFetchRequest wrong = share_fetch(1, 7);
    wrong.max_wait_ms = 20'000;
    const Instant before = lab.now();

    const ShareFetchResponse response = ask(worker, wrong);

    EXPECT_EQ(response.responses.at(0).partitions.at(0).acknowledge_error_code,
              WireError::invalid_request);
    EXPECT_LT(lab.now() - before, Duration::seconds(1));
}

TEST(ShareSessionsTest, AnotherTenantGetsAShareWhenAllAreTaken) {
    ShareSessions sessions(16);
    const auto count_opened = [&](const std::string& tenant) {
        int count = 0;
        for (int i = 0; i < 20; ++i)
            count +=
                sessions.visit({.member = {tenant, std::to_string(i)}, .tenant = tenant}) ? 1 : 0;
        return count;
    };

    EXPECT_EQ(count_opened("eve"), 16);
    EXPECT_EQ(count_opened("shop"), 2);
    sessions.close_all({});
    EXPECT_EQ(sessions.use().used, 0);
}

TEST_F(ShareFetchTest, LimitsThePartitionsOfAllSessionsTogether) {
    ShareFetchRequest wide = share_fetch(0);
    for (std::int32_t index = 1; index < 10'000; ++index)
        wide.topics[0].partitions.push_back({PartitionIndex(index)});
    wide.max_records = 0;
    WireError error = WireError::none;

    for (int member = 0; member < 60 && error == WireError::none; ++member) {
        wide.member_id = std::to_string(member);
        error = ask(worker, wide).error_code;
    }

    EXPECT_EQ(error, WireError::share_session_limit_reached);
}

TEST_F(ShareFetchTest, IdlePartitionsAreAskedTogether) {
    lab.create(admin, "wide", 200);
    ShareFetchRequest request{"g", "m", 0, 0, 1, 1 << 20, 100, 100};
    request.topics.push_back({lab.reactor().image().find_topic("wide")->id});
    // A partition without a state would try to load it for each request.
    protocol::AlterShareGroupOffsetsRequest start{"g", {{"wide"}}};
    for (int i = 0; i < 200; ++i) {
        request.topics[0].partitions.push_back({PartitionIndex(i)});
        start.topics[0].partitions.push_back({PartitionIndex(i), Offset(0)});
    }
    ask(admin, start);
    ask(worker, request);
    lab.run_for(Duration::seconds(5));
    const std::uint64_t before = lab.event_count();

    const auto response = ask(worker, ShareFetchRequest{"g", "m", 1, 0, 1, 1 << 20, 100, 100});

    EXPECT_TRUE(response.error_code == WireError::none && response.responses.empty());
    EXPECT_LT(lab.event_count() - before, 100U);
}

}  // namespace
}  // namespace glasslog::broker::test
