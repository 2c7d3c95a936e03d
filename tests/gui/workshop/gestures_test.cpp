#include "gui/workshop/limits.hpp"
#include "tests/gui/workshop/bench.hpp"

#include <gmock/gmock.h>

#include <algorithm>
#include <set>

namespace glasslog::gui {
namespace {

using ::testing::HasSubstr;

const Part the_shop{Part::Kind::producer, "shop"};
const Part the_orders{Part::Kind::topic, "orders"};

Setting setting_named(const std::vector<Setting>& settings, const std::string& key) {
    const auto found = std::ranges::find(settings, key, &Setting::key);
    return found == settings.end() ? Setting() : *found;
}

const StageConsumer& first_consumer(const Bench& bench) {
    return bench.model().groups.at(0).consumers.at(0);
}

TEST(WorkshopGestures, OpensWithOneBrokerOneTopicAndASilentShop) {
    const Bench bench;

    const StageModel& model = bench.model();
    ASSERT_EQ(model.producers.size(), 1U);
    EXPECT_EQ(model.producers[0].topic, "orders");
    EXPECT_EQ(model.producers[0].acks, Acks::all);
    EXPECT_EQ(model.producers[0].rate_per_second, 0);
    EXPECT_EQ(model.cast.icon_of("shop"), Icon::shop);
    EXPECT_EQ(model.brokers.size(), 1U);
    EXPECT_EQ(model.voters.size(), 1U);
    EXPECT_TRUE(model.groups.empty());
    EXPECT_FALSE(model.moment);
    EXPECT_FALSE(bench->can_undo());
}

TEST(WorkshopGestures, SendContinuesTheRunAndItsTileFliesWithin100Milliseconds) {
    Bench bench;
    bench.settle();
    const Instant before = bench->now();

    bench.make(gestures::Send{"shop", "ana", "2 pizzas"}).play(Duration::milliseconds(80));

    EXPECT_FALSE(bench->catching_up());
    EXPECT_GT(bench->now(), before);
    ASSERT_EQ(bench.model().flights.size(), 1U);
    EXPECT_EQ(bench.model().flights[0].content.value, "2 pizzas");
    EXPECT_EQ(bench.settle().keys_on("b1"), "ana");
    EXPECT_EQ(bench.difference_from_saved_run(), "");
}

TEST(WorkshopGestures, SteppersCountOnUnderQuickClicks) {
    Bench bench;

    for (int click = 0; click < 5; ++click) {
        const auto count = int(bench.model().topics.at(0).partitions.size());
        bench.make(gestures::AddBroker{}).make(gestures::SetPartitions{"orders", count + 1});
    }
    for (int click = 0; click < 2; ++click)
        bench.make(gestures::SetReplicas{"orders", bench.model().topics.at(0).replica_count + 1});
    bench.settle();

    std::set<std::string> leaders;
    for (int partition = 0; partition < 6; ++partition)
        leaders.insert(bench.leader_of(partition));
    EXPECT_EQ(leaders.size(), 6U);
    for (const StageBroker& broker : bench.model().brokers)
        EXPECT_EQ(broker.logs.size(), 3U) << broker.node.name;
}

TEST(WorkshopGestures, ANewBrokerTakesOverAPartitionIfThereAreEnough) {
    Bench bench;
    bench.make(gestures::SetPartitions{"orders", 2}).settle();

    bench.make(gestures::AddBroker{}).settle();

    EXPECT_NE(bench.leader_of(0), bench.leader_of(1));
}

TEST(WorkshopGestures, WhatIsAddedIsOnTheStageBeforeTheNextFrame) {
    Bench bench;

    bench.make(gestures::AddTopic{}).make(gestures::AddProducer{"payments"});
    bench.make(gestures::AddGroup{"payments"}).make(gestures::AddConsumer{"billing"});

    const StageModel& model = bench.model();
    EXPECT_EQ(model.topics.at(1).name, "payments");
    EXPECT_EQ(model.producers.at(1).node.name, "producer-2");
    EXPECT_EQ(model.groups.at(0).name, "billing");
    EXPECT_EQ(model.groups.at(0).consumers.at(1).node.name, "consumer-2");
}

TEST(WorkshopGestures, AGroupSurvivesTheLossOfTheFirstBroker) {
    Bench bench;
    bench.make(gestures::AddGroup{"orders"}).settle().with_three_brokers(1);

    bench.make(gestures::Switch{"b1", false}).make(gestures::Send{"shop", "ana", ""}).settle();

    EXPECT_EQ(first_consumer(bench).processed_count, 1);
    EXPECT_EQ(bench.model().topics[0].partitions[0].bookmarks.at(0).offset, Offset(1));
    EXPECT_EQ(bench.difference_from_saved_run(), "");
}

TEST(WorkshopGestures, ARecordWaitsForABrokerThatIsSwitchedOff) {
    Bench bench;
    bench.make(gestures::Switch{"b1", false}).make(gestures::Send{"shop", "bia", ""}).settle();
    EXPECT_EQ(bench.model().producers[0].waiting_count, 1);

    bench.make(gestures::Switch{"b1", true}).settle();

    EXPECT_EQ(bench.keys_on("b1"), "bia");
    EXPECT_EQ(bench.model().producers[0].failed_count, 0);
}

TEST(WorkshopGestures, ACutLinkHoldsARecordUntilItIsHealed) {
    Bench bench;
    bench.make(gestures::SetLink{"shop", "b1", true}).make(gestures::Send{"shop", "eva", ""});
    EXPECT_EQ(bench.settle().keys_on("b1"), "");
    EXPECT_THAT(bench.refusal(gestures::SetLink{"b1", "shop", true}), HasSubstr("already cut"));

    bench.make(gestures::SetLink{"b1", "shop", false}).settle();

    EXPECT_EQ(bench.keys_on("b1"), "eva");
    EXPECT_TRUE(bench.model().cuts.empty());
}

TEST(WorkshopGestures, ABookmarkThatIsDraggedBackReplaysTheRecords) {
    Bench bench;
    bench.make(gestures::AddGroup{"orders"});
    bench.make(gestures::SetWork{"consumer-1", Duration::milliseconds(300)});
    bench.make(gestures::Send{"shop", "ana", ""}).make(gestures::Send{"shop", "", ""}).settle();

    bench.make(gestures::Seek{"billing", {"orders", PartitionIndex(0)}, Offset(0)}).settle();

    EXPECT_EQ(first_consumer(bench).processed_count, 4);
    EXPECT_EQ(first_consumer(bench).work, Duration::milliseconds(300));
}

TEST(WorkshopGestures, RemovingATopicRemovesItsClientsAndNoNameIsUsedAgain) {
    Bench bench;
    bench.make(gestures::AddGroup{"orders"}).make(gestures::Send{"shop", "ana", ""}).settle();

    bench.make(gestures::Remove{the_orders}).settle();
    EXPECT_TRUE(bench.model().topics.empty());
    EXPECT_TRUE(bench.model().producers.empty());
    EXPECT_TRUE(bench.model().groups.empty());

    bench.make(gestures::AddTopic{}).make(gestures::AddGroup{"payments"}).settle();
    EXPECT_EQ(bench.model().groups.at(0).name, "shipping");
    EXPECT_EQ(first_consumer(bench).node.name, "consumer-2");
}

TEST(WorkshopGestures, RemovingABrokerKeepsItsRecords) {
    Bench bench;
    bench.make(gestures::Send{"shop", "ana", ""}).make(gestures::AddBroker{}).settle();

    bench.make(gestures::Remove{{Part::Kind::broker, "b1"}}).settle();

    EXPECT_EQ(bench.model().brokers.size(), 1U);
    EXPECT_EQ(bench.make(gestures::Send{"shop", "bia", ""}).settle().keys_on("b2"), "ana bia");
}

TEST(WorkshopGestures, AClientThatWouldNeedALoginIsRefused) {
    const std::string cluster =
        "cluster brokers b1 controllers 1\ntopic t\nload c consume t group g\nsecurity ";

    for (const char* const security : {"sasl", "tls acls"}) {
        Bench bench(cluster + security + "\nuser ana\nlogin c as ana\n");

        EXPECT_THAT(bench.refusal(gestures::AddProducer{"t"}), HasSubstr("login line"));
        EXPECT_THAT(bench.refusal(gestures::AddGroup{"t"}), HasSubstr("login line"));
        EXPECT_THAT(bench.refusal(gestures::AddConsumer{"g"}), HasSubstr("login line"));
    }
    Bench(cluster + "tls\n").make(gestures::AddProducer{"t"});
}

TEST(WorkshopGestures, RefusalsSayWhatToDoAndChangeNothing) {
    Bench bench;
    bench.make(gestures::SetPartitions{"orders", 2}).make(gestures::AddProducer{"orders"}).settle();
    bench.make(gestures::Switch{"producer-2", false});
    const std::string text = bench->text();
    const std::uint64_t hash = bench->run().world().hash();

    const std::pair<Gesture, const char*> refused[] = {
        {gestures::SetPartitions{"orders", 1}, "never remove them. Undo goes back."},
        {gestures::SetPartitions{"orders", workshop::partitions_max + 1}, "room for 48"},
        {gestures::SetReplicas{"orders", 2}, "Add a broker first."},
        {gestures::SetReplicas{"orders", 0}, "at least one replica"},
        {gestures::Remove{{Part::Kind::broker, "b1"}}, "at least one broker"},
        {gestures::Remove{{Part::Kind::group, "billing"}}, "not part of the cluster"},
        {gestures::AddConsumer{""}, "Add a group first."},
        {gestures::AddGroup{"b1"}, "Add a topic first."},
        {gestures::Switch{"b1", true}, "already switched on"},
        {gestures::Switch{"operator", false}, "not part of the cluster"},
        {gestures::Send{"producer-2", "ana", ""}, "Switch it on first."},
        {gestures::Send{"shop", "ana", "x\"\ncrash b1"}, "quotation marks"},
        {gestures::Send{"shop", std::string(65, 'k'), ""}, "at most 64 bytes"},
        {gestures::SetLink{"b1", "shop", false}, "heal only"},
        {gestures::SetQuorum{false, 0}, "At least one"},
        {gestures::SetSetting{the_orders, "retention.ms", "soon"}, "retention.ms"},
        {gestures::SetSetting{the_shop, "acks", "2"}, "0, 1, all"},
        {gestures::SetSetting{the_shop, "rate", "100000/s"}, "0 to 100 records"},
        {gestures::SetSetting{the_shop, "every", "1ms"}, "0 to 100 records"},
        {gestures::SetSetting{{}, "node.id", "7"}, "cannot change"}};

    for (const auto& [gesture, words] : refused)
        EXPECT_THAT(bench.refusal(gesture), HasSubstr(words));
    EXPECT_EQ(bench->text(), text);
    EXPECT_EQ(bench->run().world().hash(), hash);
}

TEST(WorkshopGestures, ANewConsumerTakesThePresentAssignorOfItsGroup) {
    Bench bench;
    bench.make(gestures::AddGroup{"orders"}).settle();
    bench.make(gestures::SetSetting{{Part::Kind::consumer, "consumer-1"}, "assignor", "sticky"});

    bench.make(gestures::AddConsumer{"billing"});

    EXPECT_THAT(
        bench.steps(),
        HasSubstr("consumer-2 consume orders group billing protocol classic assignor sticky"));
}

TEST(WorkshopGestures, ChangingTheQuorumRepeatsTheGesturesExceptThoseOnVanishedServers) {
    Bench bench;
    bench.make(gestures::SetLink{"b1", "c1", true}).make(gestures::SetLink{"b1", "c1", false});
    bench.settle().make(gestures::Send{"shop", "ana", "1"}).settle();
    const std::string before = bench->text();

    bench.make(gestures::SetQuorum{true, 3}).catch_up().settle();

    EXPECT_EQ(bench.steps(), "send shop key \"ana\" value \"1\"\n");
    ASSERT_EQ(bench.model().voters.size(), 3U);
    EXPECT_TRUE(bench.model().voters[0].is_zookeeper);
    EXPECT_EQ(bench.keys_on("b1"), "ana");
    bench->undo();
    EXPECT_EQ(bench.catch_up()->text(), before);
}

TEST(WorkshopGestures, ALoneBrokerGetsAControllerTogetherWithItsFirstNeighbour) {
    Bench bench("cluster brokers pantry  # alone\ntopic t\nload p produce t rate 0/s idempotent\n");

    bench.make(gestures::AddBroker{})
        .catch_up()
        .make(gestures::SetAcks{"p", Acks::leader})
        .settle();

    EXPECT_THAT(bench->text(), HasSubstr("cluster brokers pantry   controllers 1  # alone\n"));
    EXPECT_EQ(bench.model().brokers.size(), 2U);
    EXPECT_EQ(bench.model().producers.at(0).acks, Acks::leader);
}

TEST(WorkshopSettings, HaveThePresentValueTheDefaultAndASentence) {
    Bench bench;
    bench.make(gestures::AddBroker{}).make(gestures::AddGroup{"orders"});
    const Part b2{Part::Kind::broker, "b2"};

    bench.make(gestures::SetSetting{{}, "log.retention.hours", "2"});
    bench.make(gestures::SetSetting{b2, "message.max.bytes", "5000"});
    bench.make(gestures::SetSetting{the_shop, "keys", "x, y"});

    const Setting retention = setting_named(bench->settings_of(the_orders), "retention.ms");
    EXPECT_EQ(retention.value, "7200000");
    EXPECT_EQ(retention.usual, "604800000");
    EXPECT_EQ(setting_named(bench->settings_of(b2), "message.max.bytes").value, "5000");
    EXPECT_NE(setting_named(bench->settings_of({}), "message.max.bytes").value, "5000");
    EXPECT_EQ(setting_named(bench->settings_of(the_shop), "keys").value, "x, y");
    EXPECT_EQ(setting_named(bench->settings_of(the_shop), "acks").choices.size(), 3U);
    EXPECT_EQ(bench->settings_of(the_orders).at(0).key, "min.insync.replicas");
    EXPECT_GT(bench->settings_of({}).size(), 200U);
    for (const Part& part : {Part(), the_orders, the_shop, {Part::Kind::consumer, "consumer-1"}}) {
        for (const Setting& setting : bench->settings_of(part))
            EXPECT_NE(setting.sentence, "") << setting.key;
    }
}

TEST(WorkshopSettings, TheRunGoesOnUntilAShortRetentionHasDeletedTheRecords) {
    Bench bench;
    bench.make(gestures::SetSetting{the_orders, "retention.ms", "30000"});

    bench.make(gestures::Send{"shop", "ana", ""}).settle();

    EXPECT_EQ(bench.model().brokers.at(0).logs.at(0).start, Offset(1));
    EXPECT_EQ(bench.keys_on("b1"), "");
}

}  // namespace
}  // namespace glasslog::gui
