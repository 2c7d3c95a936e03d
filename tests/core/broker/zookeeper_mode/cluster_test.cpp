// Brokers in ZooKeeper mode with a ZooKeeper server. The leader epochs are those of Apache
// Kafka 3.9.

#include "core/protocol/messages/api_versions.hpp"
#include "core/protocol/messages/topics/metadata.hpp"
#include "core/protocol/messages/transactions/init_producer_id.hpp"
#include "core/zookeeper_mode/znodes.hpp"
#include "tests/core/broker/zookeeper_mode/cluster_lab.hpp"

#include <gmock/gmock.h>

namespace glasslog::broker::test {
namespace {

using protocol::WireError;
using testing::Contains;
using testing::HasSubstr;
using testing::Not;
using zookeeper::get_data;
using zookeeper::kafka::ControllerEpochRule;
using zookeeper::kafka::ResignRule;
using zookeeper::kafka::WriteRule;

constexpr NodeId b1(1);
constexpr NodeId b2(2);
constexpr NodeId b3(3);

TEST(ZookeeperModeTest, ADeadLeaderCostsTwoEpochsAndAnotherBrokerBecomesController) {
    ClusterLab lab;
    ASSERT_EQ(lab.create("t", {1, 2, 3}), WireError::none);
    ASSERT_EQ(lab.produce(1, "t"), 0);

    lab.world.crash(b1);
    lab.settle(ClusterLab::expiry);

    EXPECT_EQ(lab.state("t"), "leader 2, epoch 2, isr 2 3");
    EXPECT_EQ(lab.produce(2, "t"), 1);
    EXPECT_EQ(lab.znode(get_data("/controller_epoch")).data, "2");
    const NodeId winner = lab.ask(3, protocol::MetadataRequest{}).controller_id;
    EXPECT_THAT(lab.events, Contains(fmt::format("b{} won 2", winner)));
    EXPECT_THAT(lab.events, Contains(fmt::format("b{} lost 2", winner == b2 ? b3 : b2)));
}

TEST(ZookeeperModeTest, ARestartedBrokerWaitsForItsOldSessionAndRejoinsTheIsr) {
    ClusterLab lab;
    lab.create("t", {2, 3});
    lab.produce(2, "t");

    lab.world.crash(b3);
    ASSERT_EQ(lab.start(3), "");
    lab.settle(ClusterLab::expiry);

    EXPECT_EQ(lab.state("t"), "leader 2, epoch 1, isr 2 3");
    EXPECT_EQ(lab.broker(3).zookeeper_mode()->epoch().value(),
              lab.znode(get_data("/brokers/ids/3")).stat.czxid.value());
}

TEST(ZookeeperModeTest, ALeaderThatRestartsWithoutAControllerGetsANewEpoch) {
    ClusterLab lab(1);
    lab.create("t", {1});
    lab.produce(1, "t");

    lab.world.crash(b1);
    ASSERT_EQ(lab.start(1), "");
    lab.settle();

    EXPECT_EQ(lab.state("t"), "leader 1, epoch 2, isr 1");
    EXPECT_EQ(lab.produce(1, "t"), 1);
}

TEST(ZookeeperModeTest, AControlledShutdownMovesTheLeaderInOneEpoch) {
    ClusterLab lab;
    lab.create("led", {1, 3});
    lab.create("followed", {2, 1});

    lab.stop(1);
    lab.settle();

    EXPECT_EQ(lab.state("led"), "leader 3, epoch 1, isr 3");
    EXPECT_EQ(lab.state("followed"), "leader 2, epoch 1, isr 2");
    EXPECT_EQ(lab.znode(get_data("/brokers/ids/1")).error, zookeeper::Error::no_node);
    EXPECT_EQ(lab.produce(3, "led"), 0);
}

TEST(ZookeeperModeTest, AReassignmentMovesTheRecordsAndDeletesTheOldReplica) {
    ClusterLab lab;
    lab.create("t", {1});
    lab.produce(1, "t");
    protocol::AlterPartitionReassignmentsRequest request;
    request.topics.push_back({"t", {{PartitionIndex(0), std::vector{b2, b3}}}});

    lab.ask(3, request);
    lab.settle(ClusterLab::expiry);

    EXPECT_THAT(lab.state("t"), testing::StartsWith("leader 2, epoch 3, isr"));
    EXPECT_THAT(*lab.znode(get_data("/brokers/topics/t")).data, HasSubstr(R"({"0":[2,3]})"));
    EXPECT_EQ(lab.produce(2, "t"), 1);
    EXPECT_EQ(lab.replica_count(1), 0U);
}

TEST(ZookeeperModeTest, ADeletionWaitsForADeadReplicaThroughAFailOver) {
    ClusterLab lab;
    lab.create("t", {2, 3});
    lab.produce(2, "t");
    lab.world.crash(b3);
    protocol::DeleteTopicsRequest request{.timeout_ms = 1000};
    request.topics.push_back({.name = "t"});

    lab.ask(2, request);
    lab.stop(1);
    lab.settle(ClusterLab::expiry);
    const WireError too_early = lab.create("t", {2});
    lab.start(3);
    lab.settle();

    EXPECT_EQ(too_early, WireError::topic_already_exists);
    for (const char* path : {"/brokers/topics", "/admin/delete_topics", "/config/topics"})
        EXPECT_THAT(lab.znode(zookeeper::get_children(path)).names, testing::IsEmpty()) << path;
    EXPECT_EQ(lab.replica_count(2) + lab.replica_count(3), 0U);
    ASSERT_EQ(lab.create("t", {3, 2}), WireError::none);
    EXPECT_EQ(lab.produce(3, "t"), 0);
}

TEST(ZookeeperModeTest, FollowsTheZnodesThatOldToolsWrite) {
    ClusterLab lab;

    lab.znode(zookeeper::create("/brokers/topics/junk", "{"));
    lab.znode(zookeeper::create("/brokers/topics/t", R"({"version":1,"partitions":{"0":[2]}})"));
    lab.settle();
    const std::string first = lab.state("t");
    lab.znode(
        zookeeper::create("/admin/reassign_partitions",
                          R"({"partitions":[{"topic":"t","partition":0,"replicas":[3,2]}]})"));
    lab.settle(ClusterLab::expiry);
    lab.znode(zookeeper::create("/admin/preferred_replica_election",
                                R"({"partitions":[{"topic":"t","partition":0}]})"));
    lab.settle();

    EXPECT_EQ(first, "leader 2, epoch 0, isr 2");
    EXPECT_EQ(lab.produce(3, "t"), 0);
    EXPECT_THAT(lab.znode(zookeeper::get_children("/admin")).names, testing::SizeIs(1));
}

TEST(ZookeeperModeTest, ABrokerThatWasPausedDoesNotLeadATopicThatWasDeletedMeanwhile) {
    ClusterLab lab(2);
    lab.create("t", {2});
    ASSERT_EQ(lab.produce(2, "t"), 0);
    lab.world.pause(b2);
    lab.settle(ClusterLab::expiry);
    for (const char* path : {"/partitions/0/state", "/partitions/0", "/partitions", ""})
        lab.znode(zookeeper::remove(fmt::format("/brokers/topics/t{}", path)));
    lab.settle();
    ASSERT_EQ(lab.create("t", {1}), WireError::none);

    lab.world.resume(b2);
    lab.settle(ClusterLab::expiry);

    EXPECT_EQ(lab.produce(2, "t"), -1);
    EXPECT_EQ(lab.produce(1, "t"), 0);
}

TEST(ZookeeperModeTest, RequestsThatCannotBeRemovedDoNotStopTheController) {
    ClusterLab lab(1);
    for (const std::string path : {"/admin/delete_topics/x", "/admin/reassign_partitions"})
        lab.znode(zookeeper::multi(
            {zookeeper::create(path, ""), zookeeper::create(path + "/child", "")}));

    EXPECT_EQ(lab.create("t", {1}), WireError::none);
}

TEST(ZookeeperModeTest, KeepsTheSettingsOfATopicWhoseZnodeIsGarbled) {
    ClusterLab lab(1);
    lab.create("t", {1});
    for (const char* text : {R"({"version":1,"config":{"max.message.bytes":"1"}})",
                             R"({"config":{,}})",
                             "",
                             R"({"version":1})",
                             R"({"config":{"cleanup.policy":["compact"]}})"}) {
        lab.znode(zookeeper::set_data("/config/topics/t", text));
        lab.znode(zookeeper::create("/config/changes/config_change_",
                                    R"({"version":2,"entity_path":"topics/t"})",
                                    zookeeper::CreateMode::persistent_sequential));
        lab.settle();

        EXPECT_EQ(lab.produce(1, "t"), -1) << text;
    }
}

TEST(ZookeeperModeTest, KeepsAllRecordsOfANewTopicWhoseSettingsAreGarbled) {
    ClusterLab lab(1);

    lab.znode(zookeeper::create("/config/topics/t", R"({"config":{,}})"));
    lab.znode(zookeeper::create("/brokers/topics/t", R"({"version":1,"partitions":{"0":[1]}})"));
    lab.settle();

    const metadata::ImagePtr image = lab.broker(1).image();
    ASSERT_NE(image->find_topic("t"), nullptr);
    EXPECT_THAT(image->configs_of({metadata::ConfigResourceType::topic, "t"}),
                testing::Contains(testing::Pair("retention.ms", "-1")));
}

TEST(ZookeeperModeTest, DoesNotOverwriteSettingsThatItHasNeverBeenAbleToRead) {
    ClusterLab lab(1);
    const std::string garbled = R"({"config":{"log.retention.ms":"1h"}})";
    lab.znode(zookeeper::create("/config/brokers/<default>", garbled));
    protocol::IncrementalAlterConfigsRequest request;
    request.resources = {{protocol::ConfigResourceType::broker,
                          "",
                          {{"log.cleaner.backoff.ms", protocol::ConfigOperation::set, "20000"}}}};

    EXPECT_EQ(lab.ask(1, request).responses.at(0).error_code, WireError::invalid_request);

    EXPECT_EQ(lab.znode(get_data("/config/brokers/<default>")).data, garbled);
}

// With the defaults, retention would delete the records of a compacted topic.
TEST(ZookeeperModeTest, DoesNotStartWhileTheSettingsOfATopicAreUnreadable) {
    ClusterLab lab(1);
    lab.create("t", {1});
    lab.stop(1);
    const auto start_with = [&](const char* text) {
        lab.world.crash(b1);
        lab.znode(zookeeper::set_data("/config/topics/t", text));
        return lab.start(1);
    };

    for (const char* text : {R"({"config":{,}})", R"({"config":{"cleanup.policy":"compcat"}})"})
        EXPECT_THAT(start_with(text), HasSubstr("the znode /config/topics/t")) << text;
    EXPECT_EQ(start_with(R"({"config":{"max.message.bytes":1}})"), "");
    EXPECT_EQ(lab.produce(1, "t"), -1);
}

TEST(ZookeeperModeTest, ADeletedTopicTakesForeignZnodesWithIt) {
    ClusterLab lab(1);
    lab.create("t", {1});
    lab.znode(zookeeper::create("/brokers/topics/t/partitions/0/note", ""));

    lab.znode(zookeeper::create("/admin/delete_topics/t", ""));
    lab.settle(ClusterLab::expiry);

    EXPECT_THAT(lab.znode(zookeeper::get_children("/brokers/topics")).names, testing::IsEmpty());
    EXPECT_EQ(lab.replica_count(1), 0U);
}

TEST(ZookeeperModeTest, UnreadableZnodesCauseNoWrites) {
    ClusterLab lab(1);
    lab.create("t", {1});
    const auto set_acl = [&](const char* path, std::int32_t permissions) {
        return lab
            .znode({.op = zookeeper::OpCode::set_acl,
                    .path = path,
                    .acl = {{{permissions, {"world", "anyone"}}}}})
            .zxid;
    };
    set_acl("/brokers/ids", zookeeper::all_permissions - 1);
    lab.znode(zookeeper::remove("/controller"));
    lab.settle();
    EXPECT_EQ(lab.state("t"), "leader 1, epoch 0, isr 1");

    set_acl("/controller", zookeeper::all_permissions - 1);
    const zookeeper::Zxid last = lab.znode(zookeeper::set_data("/controller", "")).zxid;
    lab.settle();

    EXPECT_EQ(lab.znode(get_data("/")).zxid, last);
}

// The paths alone exceed ZooKeeper's limit for one request. Broker 9 does not exist.
TEST(ZookeeperModeTest, SplitsTheWritesOfALargeTopic) {
    ClusterLab lab(1);
    const std::string topic(249, 't');
    const metadata::Topic large{
        topic,
        {1, 1},
        std::vector<metadata::PartitionState>(4'000, {.replicas = {NodeId(9)}})};

    lab.znode(zookeeper::create(zookeeper::kafka::paths::topic(topic),
                                zookeeper::kafka::topic_text(large)));
    lab.settle(Duration::seconds(20));

    const metadata::ImagePtr image = lab.broker(1).image();
    ASSERT_NE(image->find_topic(topic), nullptr);
    EXPECT_EQ(image->find_topic(topic)->partitions.at(3'999).leader_epoch, LeaderEpoch(0));
}

// The old replicas would be listed a second time, as those that are being removed.
TEST(ZookeeperModeTest, AReassignmentThatDoesNotFitItsZnodeDoesNotStopTheController) {
    ClusterLab lab(1);
    metadata::PartitionState partition;
    for (int i = 0; i < 1'000; ++i)
        partition.replicas.emplace_back(100'000'000 + i);
    const metadata::Topic large{"t", {1, 1}, std::vector(95, partition)};
    lab.znode(zookeeper::create("/brokers/topics/t", zookeeper::kafka::topic_text(large)));
    lab.settle();
    std::string moves;
    for (int i = 0; i < 20; ++i)
        moves +=
            fmt::format(R"({}{{"topic":"t","partition":{},"replicas":[1]}})", i > 0 ? "," : "", i);

    lab.znode(zookeeper::create("/admin/reassign_partitions", R"({"partitions":[)" + moves + "]}"));
    lab.settle();

    EXPECT_EQ(lab.create("u", {1}), WireError::none);
    EXPECT_EQ(lab.znode(get_data("/admin/reassign_partitions")).error, zookeeper::Error::ok);
}

TEST(ZookeeperModeTest, AdvertisesControlRequestsAndNoQuorum) {
    ClusterLab lab(1);

    const auto response = lab.ask(1, protocol::ApiVersionsRequest{"test", "1"});

    std::vector<int> keys;
    for (const auto& api : response.api_keys)
        keys.push_back(static_cast<int>(api.api_key));
    EXPECT_THAT(keys, testing::IsSupersetOf({0, 4, 5, 6, 7, 56, 67}));
    EXPECT_THAT(keys, Not(Contains(55)));
}

TEST(ZookeeperModeTest, AddsPartitions) {
    ClusterLab lab;
    lab.create("t", {1, 2});
    protocol::CreatePartitionsRequest request{.timeout_ms = 1000};
    request.topics.push_back({"t", 3, std::nullopt});

    lab.ask(2, request);

    EXPECT_EQ(lab.broker(3).image()->find_topic("t")->partitions.size(), 3U);
    EXPECT_EQ(lab.znode(get_data("/brokers/topics/t/partitions/2/state")).error,
              zookeeper::Error::ok);
}

TEST(ZookeeperModeTest, SettingsQuotasAndCredentialsReachAllBrokers) {
    ClusterLab lab;
    lab.create("t", {1});
    protocol::IncrementalAlterConfigsRequest setting;
    setting.resources.push_back({metadata::ConfigResourceType::topic,
                                 "t",
                                 {{.name = "retention.ms", .value = "60000"},
                                  {.name = "min.insync.replicas", .value = "2"}}});
    protocol::AlterClientQuotasRequest quota;
    const protocol::Float64 thousand(0x408F'4000'0000'0000);
    quota.entries.push_back(
        {{{"client-id", std::nullopt}, {"user", "a b"}}, {{"producer_byte_rate", thousand}}});
    protocol::AlterUserScramCredentialsRequest scram;
    const Bytes secret = Bytes::from(std::vector<std::uint8_t>(32, 7));
    scram.upsertions.push_back({"a b", 1, 4096, secret, secret});

    lab.ask(2, setting);
    lab.ask(2, quota);
    lab.ask(2, scram);
    lab.settle();

    const metadata::ImagePtr image = lab.broker(3).image();
    EXPECT_EQ(image->configs_of({metadata::ConfigResourceType::topic, "t"}).at("retention.ms"),
              "60000");
    EXPECT_EQ(image->security.quotas.size(), 1U);
    EXPECT_NE(image->security.scram_credentials.find(metadata::ScramName{"a b", 1}), nullptr);
    EXPECT_EQ(lab.znode(get_data("/config/users/a%20b/clients/<default>")).data,
              R"({"version":1,"config":{"producer_byte_rate":"1000"}})");
    EXPECT_THAT(lab.znode(zookeeper::get_children("/config/changes")).names, testing::SizeIs(3));
}

TEST(ZookeeperModeTest, ANewControllerAllocatesOtherProducerIds) {
    ClusterLab lab;
    const ProducerId first = lab.ask(2, protocol::InitProducerIdRequest{}).producer_id;

    lab.stop(1);
    lab.settle();

    EXPECT_EQ(first, ProducerId(0));
    EXPECT_EQ(lab.ask(3, protocol::InitProducerIdRequest{}).producer_id, ProducerId(1000));
}

TEST(ZookeeperModeTest, BrokersKeepTheirSessionsThroughARestartOfZooKeeper) {
    ClusterLab lab;
    const NodeId zoo = *lab.world.find_node("zoo");
    lab.create("t", {2, 3});

    lab.world.crash(zoo);
    lab.settle(ClusterLab::expiry);
    const std::int64_t without_zookeeper = lab.produce(2, "t");
    lab.world.restart(zoo);

    EXPECT_EQ(without_zookeeper, 0);
    EXPECT_EQ(lab.create("u", {3, 1}), WireError::none);
    EXPECT_EQ(lab.broker(1).zookeeper_mode()->controller_epoch(), 1);
}

TEST(ZookeeperModeTest, DoesNotStartWithTheIdOfAnotherBrokerOrTheZnodesOfAnotherCluster) {
    ClusterLab lab(1);
    lab.stop(1);
    lab.znode(zookeeper::create("/brokers/ids/1", "", zookeeper::CreateMode::ephemeral));
    const auto start_with = [&](const char* ensemble) {
        lab.world.crash(b1);
        lab.settings["zookeeper.connect"] = ensemble;
        return lab.start(1);
    };

    EXPECT_THAT(lab.start(1), HasSubstr("another broker with broker.id 1 is running"));
    EXPECT_THAT(start_with("zoo:2181/other"), HasSubstr("but ZooKeeper has cluster"));
    EXPECT_THAT(start_with("zoo:1"), HasSubstr("start ZooKeeper first"));
}

// ----------------------------------------------------------------------------------------- fencing

// While controller 1 is paused, replica 3 leaves the ISR, and leader 2 accepts a record and
// crashes. Then the old controller wakes up with 3 still in its ISR. Broker 3 only pauses,
// because after a crash even that controller would not elect it without a comparison of the logs.
void wake_outdated_controller(ClusterLab& lab) {
    lab.create("t", {2, 3});
    lab.world.pause(b1);
    lab.world.pause(b3);
    lab.settle(ClusterLab::expiry);
    ASSERT_EQ(lab.produce(2, "t"), 0);
    lab.world.crash(b2);
    lab.settle(ClusterLab::expiry);
    lab.world.resume(b3);
    lab.settle(ClusterLab::expiry);
    ASSERT_EQ(lab.state("t"), "leader -1, epoch 2, isr 2");
    lab.world.resume(b1);
    lab.settle(ClusterLab::expiry);
}

TEST(FencingTest, AControllerResignsWithItsSessionAndRegistersAgain) {
    ClusterLab lab;
    const BrokerEpoch before = lab.broker(1).zookeeper_mode()->epoch();

    wake_outdated_controller(lab);

    EXPECT_THAT(lab.events, Contains("b1 resigned 1"));
    EXPECT_GT(lab.broker(1).zookeeper_mode()->epoch(), before);
    EXPECT_EQ(lab.broker(1).image()->controller, b3);
    EXPECT_EQ(lab.state("t"), "leader -1, epoch 2, isr 2");
}

TEST(FencingTest, ZooKeeperRejectsTheWritesOfAControllerThatDoesNotResign) {
    ClusterLab lab(3, {.resign = ResignRule::when_fenced});

    wake_outdated_controller(lab);

    EXPECT_THAT(lab.events, Contains("BadVersion /apps/kafka/controller_epoch"));
    EXPECT_THAT(lab.events, Contains("b1 resigned 1"));
    EXPECT_EQ(lab.state("t"), "leader -1, epoch 2, isr 2");
}

TEST(FencingTest, BrokersRejectTheRequestsOfAControllerWhoseWritesAreNotFenced) {
    ClusterLab lab(3, {.writes = WriteRule::unconditional, .resign = ResignRule::when_fenced});

    wake_outdated_controller(lab);

    EXPECT_THAT(lab.state("t"), HasSubstr("leader 3"));
    EXPECT_THAT(lab.events, Contains("b3 rejected LeaderAndIsr 1"));
    EXPECT_EQ(lab.produce(3, "t"), -1);
}

TEST(FencingTest, WithoutAnyFenceAnAcknowledgedRecordIsLost) {
    ClusterLab lab(
        3,
        {ControllerEpochRule::ignored, WriteRule::unconditional, ResignRule::when_fenced});

    wake_outdated_controller(lab);

    EXPECT_THAT(lab.events, Contains("b3 obeyed LeaderAndIsr 1"));
    EXPECT_THAT(lab.events, Not(Contains("b1 resigned 1")));
    EXPECT_EQ(lab.produce(3, "t"), 0) << "the offset of the record that broker 2 acknowledged";
}

TEST(FencingTest, ABrokerRejectsARequestForItsEarlierRegistration) {
    ClusterLab lab(1);
    lab.create("t", {1});
    protocol::StopReplicaRequest request{.controller_id = b1, .controller_epoch = 1};
    request.broker_epoch = lab.broker(1).zookeeper_mode()->epoch() - 1;
    request.topic_states.push_back({"t", {{PartitionIndex(0), no_leader_epoch, true}}});

    EXPECT_EQ(lab.ask(1, request).error_code, WireError::stale_broker_epoch);
    EXPECT_EQ(lab.produce(1, "t"), 0);
}

TEST(FencingTest, DeletingTheZnodeOrChangingTheEpochCausesAnElection) {
    ClusterLab lab;

    lab.znode(zookeeper::remove("/controller"));
    lab.settle();
    lab.znode(zookeeper::set_data("/controller_epoch", "7"));

    EXPECT_EQ(lab.create("t", {2, 3}), WireError::none);
    EXPECT_THAT(lab.events, Contains("b1 resigned 1"));
    EXPECT_EQ(lab.znode(get_data("/controller_epoch")).data, "8");
}

}  // namespace
}  // namespace glasslog::broker::test
