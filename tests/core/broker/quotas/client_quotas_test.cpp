// Quotas on a broker with two reactors. The clients of these tests ignore throttle times.

#include "core/broker/quotas/client_quotas.hpp"

#include "core/protocol/messages/configs/alter_client_quotas.hpp"
#include "core/protocol/messages/configs/incremental_alter_configs.hpp"
#include "core/protocol/messages/topics/create_partitions.hpp"
#include "core/protocol/messages/topics/delete_topics.hpp"
#include "tests/core/broker/broker_lab.hpp"

#include <bit>

namespace glasslog::broker::test {
namespace {

using protocol::WireError;

class ClientQuotasTest : public testing::Test {
protected:
    ClientQuotasTest() { lab_.create(client_, "t", 1); }

    // Sets the default of an entity type; 0 removes it.
    void set(const std::string& key, double value, const std::string& type = "client-id") {
        const protocol::Float64 bits(std::bit_cast<std::uint64_t>(value));
        protocol::AlterClientQuotasRequest request;
        request.entries.push_back({{{type, std::nullopt}}, {{key, bits, value == 0}}});
        EXPECT_EQ(send(request).entries.at(0).error_code, WireError::none);
        lab_.run_for(Duration::milliseconds(100));
    }

    template <typename Body>
    typename Body::Response send(Body body, std::int16_t version = 12) {
        return lab_
            .ask<typename Body::Response>(client_, std::move(body), protocol::Version(version))
            .value();
    }

    // Batches of about 10,000 bytes.
    std::int64_t seconds_to_produce(int batch_count) {
        const Instant start = lab_.now();
        for (int i = 0; i < batch_count; ++i)
            EXPECT_EQ(lab_.produce(client_, "t", 0, 10'000), WireError::none);
        return (lab_.now() - start).milliseconds() / 1'000;
    }

    // As if another connection of the client had used it.
    void use(QuotaKind kind, std::int64_t amount, std::size_t reactor = 0) {
        lab_.reactor(reactor).quotas().charge(kind, {"glasslog"}, amount);
        lab_.run_for(Duration::milliseconds(50));
    }

    BrokerLab lab_{2};
    rpc::Client& client_ = lab_.connect();
};

TEST_F(ClientQuotasTest, HoldsAProducerToItsRateUntilTheQuotaIsRemoved) {
    set("producer_byte_rate", 10'000);
    EXPECT_EQ(seconds_to_produce(31), 20);

    set("producer_byte_rate", 0);
    EXPECT_EQ(seconds_to_produce(31), 0);
}

TEST_F(ClientQuotasTest, AddsUpTheUsageOfAllReactors) {
    set("producer_byte_rate", 1'000);

    for (const std::size_t reactor : {0U, 1U, 0U})
        use(QuotaKind::produced_bytes, 5'000, reactor);

    for (const std::size_t reactor : {0U, 1U}) {
        const ClientQuotas& quotas = lab_.reactor(reactor).quotas();
        EXPECT_EQ(quotas.delay(QuotaKind::produced_bytes, {"glasslog"}).milliseconds() / 100, 48);
        EXPECT_EQ(quotas.delay(QuotaKind::produced_bytes, {"other"}), Duration());
    }
}

TEST_F(ClientQuotasTest, LimitsAFetchToOneBurstAndChargesIt) {
    seconds_to_produce(5);
    set("consumer_byte_rate", 2'500);

    const auto first = send(fetch_request({"t", {0}}));
    const auto second = send(fetch_request({"t", {0}}));

    EXPECT_EQ(record_bytes(first) / 10'000, 2U);
    EXPECT_EQ(first.throttle_time_ms, 0);
    EXPECT_NEAR(second.throttle_time_ms, 6'100, 100);
}

TEST_F(ClientQuotasTest, AnswersAFetchOverTheQuotaWithoutPartitionsAndKeepsItsSession) {
    seconds_to_produce(1);
    auto request = fetch_request({"t", {0}});
    request.session_epoch = 0;
    request.session_id = send(request).session_id;
    request.topics.clear();
    set("consumer_byte_rate", 1'000);
    use(QuotaKind::fetched_bytes, 15'000);

    request.session_epoch = 1;
    const auto throttled = send(request);

    EXPECT_TRUE(throttled.responses.empty());
    EXPECT_NEAR(throttled.throttle_time_ms, 5'000, 100);
    EXPECT_EQ(throttled.session_id, request.session_id);
    request.session_epoch = 2;
    EXPECT_GT(record_bytes(send(request)), 10'000U);
}

TEST_F(ClientQuotasTest, DelaysAnyRequestOverItsShareOfTimeByAtMostOneWindow) {
    set("request_percentage", 10);

    use(QuotaKind::request_microseconds, 1'050'000);
    EXPECT_NEAR(send(protocol::MetadataRequest()).throttle_time_ms, 500, 100);

    use(QuotaKind::request_microseconds, 1'000'000);
    EXPECT_EQ(send(protocol::MetadataRequest()).throttle_time_ms, 1'000);
}

TEST_F(ClientQuotasTest, ChargesThePartitionsThatWereCreatedOrDeleted) {
    set("controller_mutation_rate", 0.5);

    const auto created = send(protocol::CreateTopicsRequest{.topics = {{"t", 9, 1}, {"u", 6, 1}}});
    const auto grown =
        send(protocol::CreatePartitionsRequest{.topics = {{"u", 8}}, .timeout_ms = 1000});
    const auto deleted = send(protocol::DeleteTopicsRequest{.topics = {{"u"}}, .timeout_ms = 1000});

    EXPECT_NEAR(created.throttle_time_ms, 2'000, 200);
    EXPECT_NEAR(grown.throttle_time_ms, 4'000, 200);
    EXPECT_NEAR(deleted.throttle_time_ms, 16'000, 200);
}

TEST_F(ClientQuotasTest, RejectsMutationsOverTheQuotaOnlyInNewVersions) {
    set("controller_mutation_rate", 1);
    const protocol::CreateTopicsRequest request{.topics = {{"u", 1, 1}}};

    use(QuotaKind::changed_partitions, 15);
    EXPECT_EQ(send(request, 6).topics.at(0).error_code, WireError::throttling_quota_exceeded);

    use(QuotaKind::changed_partitions, 15);
    EXPECT_EQ(send(request, 5).topics.at(0).error_code, WireError::none);
}

TEST_F(ClientQuotasTest, ClosesConnectionsOverTheRateOfTheirAddress) {
    set("connection_creation_rate", 1, "ip");

    for (int i = 0; i < 20; ++i) {
        lab_.begin<protocol::MetadataResponse>(lab_.connect(), protocol::MetadataRequest());
        lab_.run_for(Duration::milliseconds(30));
    }

    EXPECT_EQ(lab_.connections(), 12U) << "the first, a burst of ten, and the one that exceeds it";
}

TEST(DynamicConnectionLimitTest, ClosesFurtherConnections) {
    for (const char* const key : {"max.connections", "max.connections.per.ip"}) {
        BrokerLab lab;
        protocol::IncrementalAlterConfigsRequest request;
        request.resources = {{protocol::ConfigResourceType::broker,
                              "",
                              {{key, protocol::ConfigOperation::set, "3"}}}};
        lab.ask<protocol::IncrementalAlterConfigsResponse>(lab.connect(), request);

        for (int i = 0; i < 5; ++i) {
            lab.begin<protocol::MetadataResponse>(lab.connect(), protocol::MetadataRequest());
            lab.run_for(Duration::milliseconds(30));
        }

        EXPECT_EQ(lab.connections(), 3U) << key;
    }
}

TEST(ConnectionLimitTest, CountsTheConnectionsOfAnAddressOnAllReactors) {
    BrokerLab lab(4, {{"max.connections.per.ip", "5"}});

    for (std::size_t count = 1; count <= 10; ++count) {
        lab.begin<protocol::MetadataResponse>(lab.connect(), protocol::MetadataRequest());
        lab.run_for(Duration::milliseconds(30));

        EXPECT_EQ(lab.connections(), std::min<std::size_t>(count, 5));
    }
}

TEST_F(ClientQuotasTest, AFetchWithAReplicaIdExemptsNoLaterFetch) {
    set("request_percentage", 10);
    send(protocol::FetchRequest{.replica_id = NodeId(9)}, 13);

    use(QuotaKind::request_microseconds, 3'000'000);

    EXPECT_EQ(send(protocol::FetchRequest()).throttle_time_ms, 1'000);
}

TEST_F(ClientQuotasTest, AFetchWithAReplicaIdExemptsNoOtherRequest) {
    set("request_percentage", 10);
    send(protocol::FetchRequest{.replica_id = NodeId(9)}, 13);

    use(QuotaKind::request_microseconds, 3'000'000);

    EXPECT_EQ(send(protocol::MetadataRequest()).throttle_time_ms, 1'000);
}

}  // namespace
}  // namespace glasslog::broker::test
