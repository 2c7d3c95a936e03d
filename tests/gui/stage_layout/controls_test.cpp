// The controls of the stage make the right gestures.

#include "tests/gui/stage_layout/shown_stage.hpp"

#include <gmock/gmock.h>

#include <algorithm>

namespace glasslog::gui {
namespace {

class StageControlsTest : public testing::Test {
protected:
    void press(const std::string& id) { stage_.show().control(id).press(); }

    ShownStage stage_{textbook_model(), Tools::workshop, workshop_room};
};

TEST_F(StageControlsTest, SendsWhatWasTypedEvenWithinOneFrame) {
    stage_.show().control("key/shop").edit("bia");
    stage_.control("value/shop").edit("1 salad");

    stage_.control("value/shop").press();

    EXPECT_EQ(stage_.last<gestures::Send>().producer, "shop");
    EXPECT_EQ(stage_.last<gestures::Send>().key, "bia");
    EXPECT_EQ(stage_.last<gestures::Send>().value, "1 salad");
}

TEST_F(StageControlsTest, NamesThePartitionThatKafkaChoosesForTheKey) {
    EXPECT_EQ(stage_.show().control("choice/shop").name, "hash(ana) mod 3 = partition 1");

    stage_.control("key/shop").edit("eva");
    EXPECT_EQ(stage_.show().control("choice/shop").name, "hash(eva) mod 3 = partition 0");
}

TEST_F(StageControlsTest, SwitchesEveryKindOfNode) {
    stage_.model.brokers[1].node.state = trace::NodeState::crashed;

    for (const std::string node : {"b1", "b2", "shop", "consumer-4", "c1"}) {
        press("switch/" + node);
        EXPECT_EQ(stage_.last<gestures::Switch>().node, node);
        EXPECT_EQ(stage_.last<gestures::Switch>().is_on, node == "b2");
    }
}

TEST_F(StageControlsTest, ChangesTheChosenTopic) {
    stage_.model = cluster_of({.brokers = 3, .partitions = 2, .replicas = 2, .topics = 2});

    press("topic-next");

    press("partitions/higher");
    EXPECT_EQ(stage_.last<gestures::SetPartitions>().topic, "topic-2");
    EXPECT_EQ(stage_.last<gestures::SetPartitions>().count, 3);
    press("replicas/lower");
    EXPECT_EQ(stage_.last<gestures::SetReplicas>().count, 1);
    press("add-group");
    EXPECT_EQ(stage_.last<gestures::AddGroup>().topic, "topic-2");
    press("settings/topic/topic-2");
    EXPECT_THAT(stage_.opened_settings, testing::ElementsAre(Part{Part::Kind::topic, "topic-2"}));
}

TEST_F(StageControlsTest, SetsTheOptionsOfClientsAndOfTheQuorum) {
    press("acks/shop/1");
    EXPECT_EQ(stage_.last<gestures::SetAcks>().acks, Acks::leader);
    stage_.control("rate/shop").step(1);
    EXPECT_EQ(stage_.last<gestures::SetRate>().rate_per_second, 2);
    press("slow/consumer-1");
    EXPECT_EQ(stage_.last<gestures::SetWork>().work, Duration::seconds(2));
    press("add-partition/consumer-4");
    EXPECT_EQ(stage_.last<gestures::SetPartitions>().count, 4);
    press("quorum/1");
    EXPECT_TRUE(stage_.last<gestures::SetQuorum>().is_zookeeper);
    press("voters/1");
    EXPECT_EQ(stage_.last<gestures::SetQuorum>().count, 3);
}

TEST_F(StageControlsTest, ADraggedBookmarkSeeksOnlyWhenItIsDropped) {
    const std::string id = "bookmark/billing/orders-1";
    const Point from = stage_.show().control(id).box.center();
    const Point to(stage_.control("tile/b2/orders-1/0").box.x, from.y);

    stage_.control(id).drag({from, to});
    EXPECT_THAT(stage_.show().scene.words(), testing::HasSubstr("read from 0"));
    EXPECT_TRUE(stage_.gestures.empty());

    stage_.control(id).drag({from, to, true});
    EXPECT_EQ(stage_.last<gestures::Seek>().group, "billing");
    EXPECT_EQ(stage_.last<gestures::Seek>().offset, Offset(0));
    EXPECT_FALSE(stage_.view.dragged_bookmark);
}

TEST_F(StageControlsTest, ABookmarkStepsButNotPastWhatIsReadable) {
    const Control bookmark = stage_.show().control("bookmark/billing/orders-0");

    bookmark.step(1);
    EXPECT_TRUE(stage_.gestures.empty());

    bookmark.step(-1);
    EXPECT_EQ(stage_.last<gestures::Seek>().offset, Offset(1));
}

TEST_F(StageControlsTest, ShowsWhyAGestureIsRefused) {
    stage_.refusal_of = [](const Gesture& gesture) {
        const auto* const change = std::get_if<gestures::SetPartitions>(&gesture);
        return change != nullptr && change->count < 3 ? std::optional(phrase("Only more."))
                                                      : std::nullopt;
    };

    EXPECT_EQ(stage_.show().control("partitions/lower").refusal, "Only more.");
    EXPECT_EQ(stage_.control("partitions/higher").refusal, "");
}

TEST_F(StageControlsTest, TheScissorsReachEveryLinkOfALargeCluster) {
    stage_.model =
        cluster_of({.brokers = 6, .partitions = 24, .replicas = 3, .consumers = 8, .voters = 3});
    stage_.view.is_cutting = true;

    for (const Size room : {workshop_room, Size{1000, 632}, phone_room}) {
        stage_.room = room;
        for (const StageBroker& broker : stage_.model.brokers) {
            press("links/" + broker.node.name);
            const auto is_link = [](const Control& one) { return one.id.starts_with("link/"); };
            EXPECT_EQ(std::ranges::count_if(stage_.show().controls, is_link), 1 + 5 + 3 + 8)
                << broker.node.name << " at " << room.width;
        }
    }
    press("link/b2/b6");
    EXPECT_TRUE(stage_.last<gestures::SetLink>().is_cut);
}

TEST_F(StageControlsTest, ACutCanBeHealedWithoutTheScissors) {
    stage_.model.cuts = {{NodeId(3), NodeId(1)}};

    press("link/b1/b3");

    EXPECT_FALSE(stage_.last<gestures::SetLink>().is_cut);
}

TEST_F(StageControlsTest, EachLogHasOneTileAsATabStop) {
    const auto is_stop = [](const Control& one) {
        return one.id.starts_with("tile/") && one.is_tab_stop;
    };

    EXPECT_EQ(std::ranges::count_if(stage_.show().controls, is_stop), 9);
    EXPECT_TRUE(stage_.control("tile/b3/orders-2/5").is_tab_stop);
}

TEST_F(StageControlsTest, AClickOnAProducerOfTheStartSendsAndSelectsNothing) {
    ShownStage start(restaurant_model(), Tools::playful, start_room, Layer::records);

    start.show().control("send/producer-2").press();

    EXPECT_EQ(start.last<gestures::Send>().producer, "producer-2");
    EXPECT_FALSE(start.view.selected);
    EXPECT_TRUE(start.has("switch/b1"));
    EXPECT_FALSE(start.has("switch/shop"));
}

TEST_F(StageControlsTest, ARealClusterHasAFormOnlyForTheUserAndSwitchesOnlyOnServers) {
    stage_.model.producers.push_back({{NodeId(1002), "you"}, "orders"});
    stage_.view.tools = Tools::real;

    stage_.show();

    for (const char* id : {"send/you", "switch/b1", "switch/c1", "add-topic", "partitions/higher"})
        EXPECT_TRUE(stage_.has(id)) << id;
    for (const char* id :
         {"send/shop", "switch/shop", "switch/consumer-1", "add-broker", "rate/you"})
        EXPECT_FALSE(stage_.has(id)) << id;
}

}  // namespace
}  // namespace glasslog::gui
