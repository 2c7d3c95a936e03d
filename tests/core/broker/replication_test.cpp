// Two brokers and a controller in the simulator, with the requests of an operator or a wrong peer.

#include "core/client/admin/replicas.hpp"
#include "core/metadata/configs/configs.hpp"
#include "core/protocol/batch/batch_builder.hpp"
#include "core/protocol/messages/partitions/fetch.hpp"
#include "core/protocol/messages/partitions/produce.hpp"
#include "core/replication/partition/fetch_proof.hpp"
#include "sim/checkers/parse.hpp"
#include "sim/cluster/scenario_cluster.hpp"
#include "tests/core/metadata/registration.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace glasslog::broker::test {
namespace {

class TwoBrokersTest : public testing::Test {
protected:
    static constexpr NodeId b1{1}, b2{2}, c1{3};

    struct Idle final : sim::Program {
        void start() override {}
    };

    explicit TwoBrokersTest(const std::string& settings = "reactors 4")
        : cluster_(*sim::parse_scenario("cluster brokers 2 controllers 1 " + settings, ""),
                   1,
                   history_,
                   sessions_) {
        cluster_.begin();
        world_.start(world_.add_node({.name = "client"}, [this](auto reactors) {
            runtime_.emplace(reactors.front());
            return std::make_unique<Idle>();
        }));
        pass(1);
    }

    void pass(std::int64_t seconds) { world_.run_for(Duration::seconds(seconds)); }

    // Makes one call with a new client, and expects it to succeed within a second.
    template <typename Client>
    void call(const auto& ask, const auto&... options) {
        Client one(*runtime_, {.bootstrap = {{"b1", 9092}}}, options...);
        bool is_done = false;
        ask(one, [&](const auto& result) { is_done = result.has_value(); });
        EXPECT_TRUE(world_.run_until([&] { return is_done; }, Duration::seconds(1)));
    }

    void create(const std::vector<NodeId>& replicas) {
        call<client::Admin>([&](auto& admin, auto done) {
            admin.create_topic({.name = "t",
                                .assignment = {replicas},
                                .configs = {{"follower.replication.throttled.replicas", "*"}}},
                               done);
        });
    }

    // Records of 100 kB, with acks=all.
    void produce(int count) {
        const client::NewRecord record{.topic = "t",
                                       .value = Bytes::from(std::vector<std::uint8_t>(100'000))};
        for (int i = 0; i < count; ++i) {
            call<client::Producer>(
                [&](auto& producer, auto done) { EXPECT_TRUE(producer.produce(record, done)); },
                client::ProducerConfig{});
        }
    }

    void reassign(const std::vector<NodeId>& replicas) {
        call<client::ReplicaAdmin>([&](auto& admin, auto done) {
            admin.reassign({{{"t", PartitionIndex(0)}, replicas}}, done);
        });
    }

    void throttle(const std::string& rate) {
        const client::ReplicaAdmin::ConfigChange change{
            protocol::ConfigResourceType::broker,
            "2",
            {{"follower.replication.throttled.rate", protocol::ConfigOperation::set, rate}}};
        call<client::ReplicaAdmin>(
            [&](auto& admin, auto done) { admin.alter_broker(b2, change, done); });
        pass(1);
    }

    std::size_t isr_size() {
        return cluster_.latest_image()->find_topic("t")->partitions[0].isr.size();
    }

    void configure(const std::string& key, const std::string& value) {
        call<client::Admin>([&](client::Admin& admin, auto done) {
            admin.alter_configs({.name = "t"}, {{key, value}}, done);
        });
    }

    void stop(NodeId node) {
        cluster_.stop(node);
        EXPECT_TRUE(
            world_.run_until([&] { return !world_.is_running(node); }, Duration::seconds(9)));
    }

    void start(NodeId node) {
        world_.restart(node);
        pass(2);
    }

    Offset offset_at(std::int64_t timestamp) {
        Offset found = no_offset;
        call<client::Admin>([&](client::Admin& admin, auto done) {
            admin.list_offsets({{"t", PartitionIndex(0)}},
                               timestamp,
                               [&found, done](const auto& listed) {
                                   if (listed) found = listed->at(0).offset;
                                   done(listed);
                               });
        });
        return found;
    }

    sim::History history_;
    sim::EnsembleHistory sessions_;
    sim::ScenarioCluster cluster_;
    sim::World& world_ = cluster_.world();
    std::optional<runtime::Runtime> runtime_;
};

// Otherwise each node uses the value in its own file, and eligible replicas can lack records.
TEST_F(TwoBrokersTest, AFormattedClusterHasOneMinInsyncReplicas) {
    const metadata::ImagePtr image = cluster_.latest_image();

    EXPECT_TRUE(image->configs_of({protocol::ConfigResourceType::broker, ""})
                    .contains("min.insync.replicas"));
}

TEST_F(TwoBrokersTest, DoesNotThrottleAFollowerInSync) {
    create({b1, b2});
    throttle("1000");

    produce(3);

    EXPECT_EQ(isr_size(), 2U);
}

TEST_F(TwoBrokersTest, OnePartitionGetsTheWholeRateOfItsBroker) {
    create({b1});
    produce(4);
    throttle("100000");

    reassign({b1, b2});

    pass(3);
    EXPECT_EQ(isr_size(), 1U);
    pass(2);
    EXPECT_EQ(isr_size(), 2U);
}

TEST_F(TwoBrokersTest, AReassignmentContinuesWhenItsRateIsRaised) {
    create({b1});
    produce(4);
    throttle("1000");
    reassign({b1, b2});
    pass(1);

    throttle("1000000000");

    EXPECT_EQ(isr_size(), 2U);
}

class PatientFollowerTest : public TwoBrokersTest {
protected:
    PatientFollowerTest() : TwoBrokersTest("reactors 1 replica.fetch.min.bytes=50000") {}

    std::uint64_t events_in_a_second() {
        const std::uint64_t before = world_.event_count();
        pass(1);
        return world_.event_count() - before;
    }
};

TEST_F(PatientFollowerTest, ALeaderRestsWhileOnePartitionIsThrottledAndAnotherHasFewBytes) {
    create({b1});
    configure("leader.replication.throttled.replicas", "*");
    produce(20);
    call<client::Admin>([&](auto& admin, auto done) {
        admin.create_topic({.name = "few", .assignment = {{b1, b2}}}, done);
    });
    const client::ReplicaAdmin::ConfigChange change{
        protocol::ConfigResourceType::broker,
        "1",
        {{"leader.replication.throttled.rate", protocol::ConfigOperation::set, "1000"}}};
    call<client::ReplicaAdmin>(
        [&](auto& admin, auto done) { admin.alter_broker(b1, change, done); });
    reassign({b1, b2});
    pass(2);
    const std::uint64_t idle_count = events_in_a_second();

    const client::NewRecord record{.topic = "few"};
    call<client::Producer>(
        [&](auto& producer, auto done) { EXPECT_TRUE(producer.produce(record, done)); },
        client::ProducerConfig{.acks = client::Acks::leader});

    EXPECT_LT(events_in_a_second(), 2 * idle_count);
    EXPECT_EQ(isr_size(), 1U);
}

TEST_F(TwoBrokersTest, DeletesAReplicaThatWasMovedAwayWhileItsBrokerWasDown) {
    create({b1, b2});
    produce(1);
    world_.crash(b2);
    reassign({b1});

    world_.restart(b2);
    pass(2);

    EXPECT_THAT(world_.disk(b2).files(),
                testing::Not(testing::Contains(testing::HasSubstr("/t-0/"))));
}

TEST_F(TwoBrokersTest, KeepsAReplicaWhoseTopicIdIsOnlyInItsSeal) {
    create({b1, b2});
    produce(1);
    world_.crash(b2);
    ASSERT_TRUE(world_.disk(b2).remove("data/t-0/partition.metadata"));

    world_.restart(b2);
    pass(2);

    EXPECT_THAT(world_.disk(b2).files(), testing::Contains("data/t-0/partition.metadata"));
    EXPECT_THAT(world_.disk(b2).files(),
                testing::Not(testing::Contains(testing::HasSubstr("-stray/"))));
    EXPECT_EQ(isr_size(), 2U);
}

TEST_F(TwoBrokersTest, CopiesAReplicaAgainWhoseFolderHasNoTopicId) {
    create({b1, b2});
    produce(1);
    world_.crash(b2);
    ASSERT_TRUE(world_.disk(b2).remove("data/t-0/partition.metadata"));
    ASSERT_TRUE(world_.disk(b2).remove("data/t-0/seal.deleted"));

    world_.restart(b2);
    pass(2);

    EXPECT_THAT(world_.disk(b2).files(), testing::Contains(testing::HasSubstr("-stray/")));
    EXPECT_EQ(isr_size(), 2U);
}

TEST_F(TwoBrokersTest, AFetchWithAnInventedBrokerEpochDoesNotLockTheFollowerOut) {
    create({b1, b2});
    produce(1);
    protocol::FetchRequest request;
    request.replica_state = {b2, BrokerEpoch(INT64_MAX)};
    request.topics.emplace_back().topic_id = cluster_.latest_image()->find_topic("t")->id;
    request.topics[0].partitions.emplace_back();
    rpc::Client peer(*runtime_, {"b1", 9092}, {});

    peer.send<protocol::FetchResponse>(request, {}, [](const auto&) {});
    pass(1);

    produce(1);
}

TEST_F(TwoBrokersTest, AFetchInTheNameOfAFollowerCommitsNothing) {
    create({b1, b2});
    client::Producer producer(*runtime_, {.bootstrap = {{"b1", 9092}}}, {});
    ASSERT_TRUE(producer.produce({.topic = "t"}, [](const auto&) {}));
    pass(1);
    world_.pause(b2);
    bool is_acknowledged = false;
    ASSERT_TRUE(producer.produce({.topic = "t"}, [&](const auto& result) {
        is_acknowledged = result.has_value();
    }));
    pass(1);
    protocol::FetchRequest request;
    request.replica_id = b2;
    request.replica_state = {b2, cluster_.latest_image()->find_broker(b2)->epoch};
    request.topics.emplace_back().topic = "t";
    request.topics[0].topic_id = cluster_.latest_image()->find_topic("t")->id;
    request.topics[0].partitions.emplace_back().fetch_offset = Offset(2);
    rpc::Client peer(*runtime_, {"b1", 9092}, {});
    std::vector<protocol::WireError> errors;

    for (const protocol::Version version : {protocol::Version(12), protocol::Version(17)}) {
        peer.send<protocol::FetchResponse>(request, {.version_max = version}, [&](const auto& got) {
            errors.push_back(got->response.responses.at(0).partitions.at(0).error_code);
        });
    }
    pass(1);

    EXPECT_EQ(errors, std::vector(2, protocol::WireError::not_leader_or_follower));
    EXPECT_FALSE(is_acknowledged);
    world_.resume(b2);
    pass(1);
    EXPECT_TRUE(is_acknowledged);
}

class LittleMemoryTest : public TwoBrokersTest {
protected:
    LittleMemoryTest()
        : TwoBrokersTest(
              "reactors 1 queued.max.request.bytes=1000000 "
              "socket.request.max.bytes=1000000") {}

    // With acks=all, and 1 kB for each partition.
    static protocol::ProduceRequest wide_produce(std::int32_t partition_count) {
        const std::string value(1000, '.');
        protocol::ProduceRequest request{.acks = -1, .timeout_ms = 30'000};
        request.topic_data.push_back({.name = "t"});
        for (std::int32_t index = 0; index < partition_count; ++index) {
            protocol::BatchBuilder builder({.base_offset = Offset(0)});
            builder.append({.timestamp = 1000, .value = as_bytes(value)});
            request.topic_data[0].partition_data.push_back(
                {.index = PartitionIndex(index), .records = builder.build()});
        }
        return request;
    }
};

// The follower's Fetch lists so many changed partitions that it is no small request.
TEST_F(LittleMemoryTest, AFollowerFetchesWhileWaitingProducesUseUpTheMemory) {
    call<client::Admin>([&](auto& admin, auto done) {
        admin.create_topic({.name = "t", .assignment = {200, std::vector{b1, b2}}}, done);
    });
    pass(3);
    rpc::Client producer(*runtime_, {"b1", 9092}, {.in_flight_count_max = 16});
    int acknowledged_count = 0;
    const auto count = [&](const auto& got) {
        const auto& last = got.value().response.responses.at(0).partition_responses.back();
        if (last.error_code == protocol::WireError::none) ++acknowledged_count;
    };
    world_.pause(b2);
    for (int i = 0; i < 16; ++i) {
        producer.send<protocol::ProduceResponse>(wide_produce(200),
                                                 {.version_max = protocol::Version(12)},
                                                 count);
    }
    pass(1);
    ASSERT_EQ(acknowledged_count, 0);

    world_.resume(b2);
    world_.run_for(Duration::milliseconds(300));

    EXPECT_EQ(acknowledged_count, 16);
}

TEST(FetchProofTest, IsNotRequiredOfKafkasBrokers) {
    EXPECT_TRUE(replication::may_be_sender(Uuid::version_4(UINT64_MAX, 1), ""));
}

TEST_F(TwoBrokersTest, AReplicaWhoseFilesWereRemovedAfterACleanShutdownDoesNotLead) {
    create({b1, b2});
    configure("min.insync.replicas", "2");
    produce(2);
    stop(b2);
    stop(b1);
    for (const std::string& file : world_.disk(b1).files()) {
        if (!file.starts_with("data/t-0/")) continue;
        ASSERT_TRUE(world_.disk(b1).remove(file));
    }

    start(b1);
    start(b2);

    EXPECT_EQ(offset_at(client::latest_timestamp), Offset(2));
}

TEST_F(TwoBrokersTest, KeepsRecordsBelowTheLogStartFromBeforeAnUncleanElection) {
    create({b1, b2});
    configure("unclean.leader.election.enable", "true");
    stop(b2);
    produce(3);
    call<client::Admin>([](client::Admin& admin, auto done) {
        admin.delete_records({"t", PartitionIndex(0)}, Offset(3), done);
    });
    stop(b1);
    start(b2);
    start(b1);
    produce(1);
    pass(2);
    stop(b2);

    world_.crash(b1);
    start(b1);

    EXPECT_EQ(offset_at(client::earliest_timestamp), Offset(0));
    EXPECT_EQ(offset_at(client::latest_timestamp), Offset(1));
}

TEST_F(TwoBrokersTest, ANewControllerDoesNotFenceABrokerWithOneUnreachableListener) {
    const NodeId id(9);
    auto registration = metadata::test::registration_of(id, 1, {Uuid{9, 9}});
    registration.listeners = {{"OUTSIDE", "b1", 1, 0}, {"PLAINTEXT", "b1", 9092, 0}};
    client::QuorumAdmin quorum(*runtime_,
                               {.bootstrap = {{"b1", 9092}}},
                               client::BootstrapKind::brokers);
    quorum.cluster_id([&](const auto& found) { registration.cluster_id = *found; });
    pass(1);
    rpc::Client peer(*runtime_, {"c1", 9093}, {});
    peer.send<protocol::BrokerRegistrationResponse>(registration, {}, [](const auto&) {});
    pass(1);
    const metadata::ImagePtr image = cluster_.latest_image();
    peer.send<protocol::BrokerHeartbeatResponse>(
        metadata::test::heartbeat_of(id, image->find_broker(id)->epoch, image->offset),
        {},
        [](const auto&) {});
    pass(1);

    world_.crash(c1);
    world_.restart(c1);
    pass(3);

    ASSERT_EQ(cluster_.controller(), c1);
    EXPECT_FALSE(cluster_.latest_image()->find_broker(id)->is_fenced);
}

}  // namespace
}  // namespace glasslog::broker::test
