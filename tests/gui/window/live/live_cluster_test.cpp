// The stage of real processes.

#include "core/base/encoding/murmur2.hpp"
#include "core/os/trace/trace_feed.hpp"
#include "tests/gui/window/live/live_lab.hpp"

#include <QApplication>
#include <QDir>
#include <QStandardPaths>
#include <gmock/gmock.h>

namespace glasslog::gui {
namespace {

using ::testing::Contains;
using ::testing::HasSubstr;
using ::testing::PrintToString;

const PartitionName orders_0{"orders", PartitionIndex(0)};

class LocalClusterTest : public ::testing::Test, protected LiveLab {
protected:
    void SetUp() override { ASSERT_TRUE(start()) << cluster->status().text(); }

    ::testing::AssertionResult flies(const std::string& flight) {
        if (until([&] { return flights.contains(flight); })) return ::testing::AssertionSuccess();
        return ::testing::AssertionFailure() << PrintToString(flights);
    }

    ::testing::AssertionResult has_tile(const std::string& tile) {
        if (until([&] { return tiles().contains(tile); })) return ::testing::AssertionSuccess();
        return ::testing::AssertionFailure() << PrintToString(tiles()) << cluster->status().text();
    }

    // It waits until the gesture is allowed.
    bool perform(const Gesture& gesture) {
        return until([&] { return !cluster->refusal_of(gesture); }) && cluster->apply(gesture);
    }

    bool has_members(std::ptrdiff_t count) {
        const auto is_at_work = [](const StageConsumer& one) {
            return one.is_member && !one.partitions.empty();
        };
        return until([&] { return std::ranges::count_if(consumers(), is_at_work) == count; });
    }

    std::string owner_of(const PartitionName& name) const {
        for (const StageConsumer& consumer : consumers()) {
            if (std::ranges::count(consumer.partitions, name) > 0) return consumer.node.name;
        }
        return {};
    }
};

TEST_F(LocalClusterTest, BeginsWithATopicAndTheUsersCardAndStandsStill) {
    ASSERT_EQ(model().brokers.size(), 3U);
    ASSERT_EQ(model().voters.size(), 1U);
    ASSERT_EQ(model().topics.size(), 1U);
    EXPECT_EQ(model().topics[0].replica_count, 3);
    EXPECT_EQ(partition(2).name.text(), "orders-2");
    ASSERT_EQ(model().producers.size(), 1U);
    EXPECT_EQ(model().producers[0].node.name, "you");
    EXPECT_TRUE(model().groups.empty());
    start_client("consume orders --group billing");
    ASSERT_TRUE(has_members(1));

    constexpr int heartbeat_ms = 3'000;
    QDeadlineTimer stillness(heartbeat_ms);
    EXPECT_TRUE(eventually([&] {
        const Progress progress = play();
        if (progress.has_changed || progress.wait == Duration())
            stillness.setRemainingTime(heartbeat_ms);
        return stillness.hasExpired();
    }));
}

TEST_F(LocalClusterTest, ARecordFliesFromItsProducerToAllReplicasAndToItsReaders) {
    start_client("consume orders --group billing --client-id app");
    QProcess& second = start_client("consume orders --group billing --client-id app");
    ASSERT_TRUE(has_members(2));

    run_client("produce orders --partition 0 --client-id shop --key-separator :", "ana:pizza\n");

    EXPECT_TRUE(flies("pizza shop>" + leader(0)));
    EXPECT_TRUE(flies("pizza " + leader(0) + ">" + leader(1)));
    EXPECT_TRUE(flies("pizza " + leader(0) + ">" + owner_of(orders_0)));
    for (const std::string broker : {"b1", "b2", "b3"})
        EXPECT_TRUE(has_tile(broker + " orders-0@0 ana=pizza"));
    EXPECT_TRUE(until([this] { return consumers().at(0).lag + consumers().at(1).lag == 0; }));
    EXPECT_EQ(model().producers.at(1).confirmed_count, 1);

    second.terminate();
    EXPECT_TRUE(until([this] { return consumers().size() == 1; }));
    EXPECT_TRUE(until([this] { return model().producers.size() == 1; }));
}

TEST_F(LocalClusterTest, EachKcatHasItsOwnCard) {
    ASSERT_FALSE(QStandardPaths::findExecutable("kcat").isEmpty()) << "install kcat";
    start_kcat("-G billing orders -o beginning");
    start_kcat("-G billing orders -o beginning");
    ASSERT_TRUE(has_members(2));
    start_kcat("-C -t orders -p 0");
    ASSERT_TRUE(until([this] { return consumers().size() == 3; }));

    QProcess& producer = start_kcat("-P -t orders -p 0 -K:");
    producer.write("ana:pão\n");
    producer.closeWriteChannel();

    ASSERT_TRUE(has_tile("b1 orders-0@0 ana=pão"));
    ASSERT_EQ(model().producers.size(), 2U);
    EXPECT_TRUE(flies("pão " + model().producers[1].node.name + ">" + leader(0)));
    const auto has_read = [](const StageConsumer& one) { return one.processed_count == 1; };
    EXPECT_TRUE(until([&] { return std::ranges::count_if(consumers(), has_read) == 2; }))
        << PrintToString(flights);
}

TEST_F(LocalClusterTest, AGroupThatStartsLateReadsTheOldRecords) {
    run_client("produce orders --partition 0", QByteArray("\xff\x01\n"));
    ASSERT_TRUE(has_tile("b1 orders-0@0 =ff 01"));

    start_client("consume orders --group billing --from-beginning --client-id app");

    EXPECT_TRUE(flies("ff 01 " + leader(0) + ">app"));
}

TEST_F(LocalClusterTest, SendingGoesOnAfterTheLeaderIsSwitchedOff) {
    const auto index = std::size_t(partition_of_key(as_bytes("ana"), 3).value());
    const std::string old_leader = leader(index);
    ASSERT_TRUE(perform(gestures::Send{"you", "ana", "pizza"}));
    ASSERT_TRUE(flies("pizza you>" + old_leader));

    ASSERT_TRUE(perform(gestures::Switch{old_leader, false}));
    ASSERT_TRUE(until([&] { return !cluster->refusal_of(gestures::Switch{old_leader, true}); }));
    ASSERT_TRUE(perform(gestures::Send{"you", "ana", "salad"}));
    ASSERT_TRUE(until([this] { return model().producers[0].confirmed_count == 2; }));
    EXPECT_TRUE(flies("salad you>" + leader(index)));
    EXPECT_NE(leader(index), old_leader);
    const std::vector<Moment>& moments = cluster->moments();
    const auto detected = std::ranges::find(moments, MomentKind::detected, &Moment::kind);
    EXPECT_NE(detected, moments.end());
    EXPECT_LT(std::ranges::find(moments, MomentKind::switched_off, &Moment::kind), detected);

    ASSERT_TRUE(perform(gestures::Switch{old_leader, true}));
    EXPECT_TRUE(has_tile(fmt::format("{} orders-{}@1 ana=salad", old_leader, index)));
    const Explanation why = cluster->why({.kind = Subject::Kind::node, .name = "you"}, {});
    EXPECT_THAT(why.causes.back().text, HasSubstr("kcat uses another hash"));
}

TEST_F(LocalClusterTest, AnAttachedStageOutlivesAllBrokersAndItsOnlyAddress) {
    // After the crash of all replicas, the controller would wait 30 s to hear about the log of b1.
    run_client("config set --topic orders unclean.leader.election.enable=true");
    const std::unique_ptr<RealCluster> owner = std::move(cluster);
    cluster = attach_cluster(*read_cluster_access(split(owner->address(), ',').front()));
    ASSERT_TRUE(runs());
    cluster->set_locked(false);

    // The stage loses its only address first, and the other brokers afterwards.
    ASSERT_TRUE(perform(gestures::Switch{"b1", false}));
    ASSERT_TRUE(until([this] { return model().brokers[0].is_fenced; }));
    for (const char* const broker : {"b2", "b3"})
        ASSERT_TRUE(perform(gestures::Switch{broker, false}));
    EXPECT_TRUE(until(
        [this] { return cluster->status().text() == "All brokers are off. Switch them on."; }));
    ASSERT_TRUE(perform(gestures::Switch{"b2", true}));
    ASSERT_TRUE(perform(gestures::Switch{"b3", true}));
    ASSERT_TRUE(until(
        [this] { return model().brokers[1].node.is_up() && model().brokers[2].node.is_up(); }));
    ASSERT_TRUE(perform(gestures::Send{"you", "", "soup"}));

    EXPECT_TRUE(has_tile("b2 orders-0@0 =soup"));
}

TEST_F(LocalClusterTest, AnAttachedStageIsReadOnlyAndThenAsksBeforeALastingChange) {
    const std::vector<Gesture> lasting{gestures::Send{"you", "", "pizza"},
                                       gestures::SetPartitions{"orders", 4},
                                       gestures::SetReplicas{"orders", 1},
                                       gestures::Seek{"billing", orders_0, Offset(0)}};
    EXPECT_FALSE(cluster->question_before(lasting.front()));
    const std::unique_ptr<RealCluster> owner = std::move(cluster);
    cluster = attach_cluster(*read_cluster_access(owner->address()));
    const auto is_read_only = [this](const Gesture& gesture) {
        const auto applied = cluster->apply(gesture);
        return !applied && applied.error().text().find("read-only") != std::string::npos;
    };

    ASSERT_TRUE(until([&] { return is_read_only(gestures::Switch{"b1", false}); }));
    EXPECT_TRUE(is_read_only(gestures::AddTopic{}));
    for (const Gesture& gesture : lasting)
        EXPECT_TRUE(until([&] { return is_read_only(gesture); })) << gesture.index();

    cluster->set_locked(false);
    for (const Gesture& gesture : lasting)
        ASSERT_TRUE(cluster->question_before(gesture)) << gesture.index();
    EXPECT_NE(cluster->question_before(lasting.front())->text().find("pizza"), std::string::npos);
}

TEST_F(LocalClusterTest, ABookmarkMovesOnlyWithoutMembers) {
    run_client("produce orders --partition 0", "a\nb\n");
    QProcess& consumer = start_client("consume orders --group billing --from-beginning");
    const auto is_at = [this](int offset) {
        return !partition(0).bookmarks.empty() &&
               partition(0).bookmarks[0].offset == Offset(offset);
    };
    ASSERT_TRUE(has_members(1) && until([&] { return is_at(2); }));
    const gestures::Seek seek{"billing", orders_0, Offset(1)};
    EXPECT_THAT(cluster->apply(seek).error().text(), HasSubstr("Stop them first"));

    consumer.terminate();
    ASSERT_TRUE(perform(seek));

    EXPECT_TRUE(until([&] { return is_at(1); }));
}

TEST_F(LocalClusterTest, TopicsGrowShrinkComeAndGo) {
    EXPECT_TRUE(cluster->refusal_of(gestures::SetPartitions{"orders", 2}));
    EXPECT_TRUE(cluster->refusal_of(gestures::SetReplicas{"orders", 4}));
    for (const int count : {1, 2}) {
        ASSERT_TRUE(perform(gestures::SetReplicas{"orders", count}));
        EXPECT_TRUE(until([&] { return model().topics[0].replica_count == count; }));
    }
    ASSERT_TRUE(perform(gestures::Send{"you", "", "0"}));

    ASSERT_TRUE(perform(gestures::SetPartitions{"orders", 4}));
    ASSERT_TRUE(until([this] { return model().topics[0].partitions.size() == 4; }));
    for (const char* const value : {"1", "2", "3"})
        ASSERT_TRUE(perform(gestures::Send{"you", "", value}));
    run_client("produce orders --partition 3", "4\n");
    EXPECT_TRUE(until([this] { return model().producers[0].confirmed_count == 4; }));
    EXPECT_TRUE(until([this] {
        return std::ranges::count_if(tiles(), [](const std::string& tile) {
                   return tile.ends_with("=4");
               }) == 2;
    }));

    ASSERT_TRUE(perform(gestures::AddTopic{}));
    ASSERT_TRUE(perform(gestures::AddProducer{"payments"}));
    ASSERT_TRUE(perform(gestures::Send{"you (payments)", "", "cash"}));
    EXPECT_TRUE(has_tile("b1 payments-1@0 =cash"));

    ASSERT_TRUE(perform(gestures::Remove{{Part::Kind::topic, "payments"}}));
    EXPECT_TRUE(until([this] { return model().topics.size() == 1; }));
}

TEST_F(LocalClusterTest, AGestureThatFailsLaterIsInTheStatus) {
    run_client("config set --topic orders max.message.bytes=100");

    ASSERT_TRUE(perform(gestures::Send{"you", "ana", std::string(500, 'x')}));

    ASSERT_TRUE(until([this] { return model().producers[0].failed_count == 1; }));
    EXPECT_THAT(cluster->status().text(), HasSubstr("Send a smaller message"));
}

TEST(TemporaryClusterTest, NothingIsLeftWhenTheWindowIsKilled) {
    const QTemporaryDir directory;
    const auto process_count = [&] {
        return std::ranges::count_if(QDir("/proc").entryList({"[1-9]*"}), [&](const QString& pid) {
            QFile file("/proc/" + pid + "/environ");
            return file.open(QIODevice::ReadOnly) &&
                   file.readAll().contains(directory.path().toUtf8());
        });
    };
    QProcess window;
    window.setEnvironment({"TMPDIR=" + directory.path(), "XDG_RUNTIME_DIR=" + directory.path()});
    window.start(GLASSLOG_CLUSTER_HOLDER, {GLASSLOG_BINARY, QString::number(LiveLab::first_port)});
    ASSERT_TRUE(eventually([&] { return window.readAll().contains("running"); }));
    ASSERT_EQ(process_count(), 6);
    ASSERT_FALSE(QDir(directory.path()).isEmpty());

    window.kill();

    EXPECT_TRUE(
        eventually([&] { return process_count() == 0 && QDir(directory.path()).isEmpty(); }));
}

TEST(TemporaryClusterTest, AMissingProgramIsAFailure) {
    LiveLab lab;
    lab.cluster = start_local_cluster("/nowhere/glasslog");

    ASSERT_TRUE(lab.until([&] { return lab.cluster->state() == RealCluster::State::failed; }));
    EXPECT_THAT(lab.cluster->status().text(), HasSubstr("Cannot start /nowhere/glasslog"));
}

TEST(AttachedStageTest, ABrokerWithoutAFeedIsSampled) {
    BrokerProcess broker;
    broker.run("topic create orders --partitions 1");
    broker.run("produce orders", "old\n");
    std::vector<os::Descriptor> watchers;
    for (std::size_t i = 0; i < os::TraceFeed::watchers_max; ++i)
        watchers.push_back(std::move(*os::watch_node(broker.endpoint().port)));
    LiveLab lab;
    lab.cluster = attach_cluster(broker.access());
    lab.start_client("consume orders --group g --from-beginning --client-id app");
    ASSERT_TRUE(lab.runs() && lab.until([&] {
        return lab.consumers().size() == 1 && !lab.consumers()[0].partitions.empty();
    }));

    lab.run_client("produce orders", "new\n");
    lab.cluster->set_locked(false);
    ASSERT_TRUE(lab.cluster->apply(gestures::Send{"you", "", "mine"}));

    ASSERT_TRUE(lab.until([&] { return lab.flights.contains("new b1>app"); }))
        << PrintToString(lab.flights);
    EXPECT_THAT(lab.flights, Contains("new other programs>b1"));
    EXPECT_THAT(lab.flights, Contains("mine you>b1"));
    EXPECT_THAT(lab.tiles(), Contains("b1 orders-0@0 =old"));
    EXPECT_THAT(lab.cluster->refusal_of(gestures::Switch{"b1", false})->text(),
                HasSubstr("glasslog up"));
}

TEST(AttachedStageTest, ALoginShowsWhatItsAclsAllow) {
    BrokerProcess broker(BrokerProcess::Listeners::also_secure);
    broker.run("topic create orders --partitions 1");
    broker.run("produce orders", "secret\n");
    LiveLab lab;
    const auto reports = [&](const std::string& part) {
        return lab.until(
            [&] { return lab.cluster->status().text().find(part) != std::string::npos; });
    };

    lab.cluster = attach_cluster(broker.secure_access("wrong"));
    EXPECT_TRUE(reports("the user and the password"));
    EXPECT_EQ(lab.cluster->state(), RealCluster::State::failed);

    lab.cluster = attach_cluster(broker.secure_access("right"));
    EXPECT_TRUE(reports("No topic is visible"));
    broker.run("acl add --user ana --operation Describe --topic orders");
    EXPECT_TRUE(reports("No ACL allows this")) << lab.cluster->status().text();
    broker.run("acl add --user ana --operation Read --topic orders");
    EXPECT_TRUE(lab.until([&] { return lab.tiles().contains("b1 orders-0@0 =secret"); }));
}

}  // namespace
}  // namespace glasslog::gui

int main(int argc, char** argv) {
    if (!qEnvironmentVariableIsSet("QT_QPA_PLATFORM")) qputenv("QT_QPA_PLATFORM", "offscreen");
    const QApplication application(argc, argv);
    ::testing::InitGoogleTest(&argc, argv);
    return RUN_ALL_TESTS();
}
