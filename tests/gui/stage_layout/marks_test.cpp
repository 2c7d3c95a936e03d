// What the stage says on its things, and how they move.

#include "tests/gui/stage_layout/shown_stage.hpp"

#include <gmock/gmock.h>

#include <algorithm>

namespace glasslog::gui {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

TEST(StageMarksTest, LabelsStandOnTheThings) {
    ShownStage textbook(textbook_model(), Tools::workshop, workshop_room);
    ShownStage lesson(lost_records_model(), Tools::none, lesson_room);

    EXPECT_THAT(textbook.show().scene.words(),
                AllOf(HasSubstr("not readable yet: Broker 3 has no copy"),
                      HasSubstr("fetched from Broker 1"),
                      HasSubstr("idle: no partition is left")));
    EXPECT_THAT(lesson.show().scene.words(),
                AllOf(HasSubstr("crashed"),
                      HasSubstr("existed only here"),
                      HasSubstr("new leader"),
                      HasSubstr("never arrived"),
                      HasSubstr("3 were lost"),
                      HasSubstr("chose Broker 2")));
}

TEST(StageMarksTest, TheFirstLayerHasNoWordsOfReplication) {
    ShownStage start(restaurant_model(), Tools::playful, start_room, Layer::records);
    ShownStage textbook(textbook_model(), Tools::workshop, workshop_room, Layer::records);

    EXPECT_THAT(start.show().scene.words(),
                AllOf(HasSubstr("tomatoes"),
                      HasSubstr("Pizza chef is here"),
                      Not(HasSubstr("artition")),
                      Not(HasSubstr("leader"))));
    EXPECT_THAT(textbook.show().scene.words(), Not(HasSubstr("follow")));
}

TEST(StageMarksTest, APartitionWithoutALeaderStaysOnTheStage) {
    ShownStage stage(textbook_model(), Tools::workshop, workshop_room, Layer::records);
    stage.model.topics[0].partitions[1].leader = no_node;
    log_in(stage.model, 2, 1).role = ReplicaRole::follower;

    EXPECT_THAT(stage.show().scene.words(), HasSubstr("no leader"));
}

TEST(StageMarksTest, AConsumerWaitsForAPartitionWhoseLeaderIsOff) {
    ShownStage stage(cluster_of({.brokers = 3, .partitions = 3, .consumers = 1}),
                     Tools::workshop,
                     workshop_room);
    EXPECT_THAT(stage.show().scene.words(), Not(HasSubstr("waits")));

    stage.model.brokers[1].node.state = trace::NodeState::crashed;

    EXPECT_THAT(stage.show().scene.words(),
                AllOf(HasSubstr("waits for partition 1"), Not(HasSubstr("reads"))));
}

TEST(StageMarksTest, TilesWidenForALongKeyWhileTheyAllFit) {
    const auto with_records = [](int count) {
        StageModel model =
            cluster_of({.brokers = 3, .partitions = 3, .replicas = 3, .records = count});
        log_in(model, 1, 0).tiles.back().content.key = "student42";
        return ShownStage(model, Tools::workshop, workshop_room);
    };
    ShownStage few = with_records(2);
    ShownStage many = with_records(6);

    EXPECT_THAT(few.show().scene.words(), HasSubstr("student42"));
    EXPECT_GT(few.control("tile/b2/orders-0/1").box.x,
              few.control("tile/b2/orders-1/1").box.x + 20);
    EXPECT_EQ(few.flaws(), "");
    EXPECT_THAT(many.show().scene.words(), Not(HasSubstr("student42")));
    EXPECT_TRUE(many.has("tile/b1/orders-0/0"));
}

TEST(StageMarksTest, AFullRowMakesRoomToSayWhyItsLeaderWaits) {
    ShownStage stage(cluster_of({.brokers = 3, .partitions = 3, .replicas = 3, .records = 40}),
                     Tools::workshop,
                     workshop_room);
    stage.model.brokers[2].node.state = trace::NodeState::crashed;
    log_in(stage.model, 1, 0).tiles.back().state = TileState::unreadable;
    log_in(stage.model, 1, 0).lacking = {NodeId(3)};

    EXPECT_THAT(stage.show().scene.words(), HasSubstr("Broker 3 has no copy"));
}

TEST(StageMarksTest, ASelectedRecordStaysInViewInAllReplicas) {
    const auto with_records = [](int count) {
        return cluster_of({.brokers = 3, .partitions = 3, .replicas = 3, .records = count});
    };
    ShownStage stage(with_records(6), Tools::workshop, workshop_room);
    stage.show().control("tile/b1/orders-0/2").press();

    stage.model = with_records(30);
    stage.show();

    EXPECT_FALSE(stage.has("tile/b2/orders-1/2"));
    EXPECT_TRUE(stage.has("tile/b2/orders-1/29"));
    EXPECT_TRUE(stage.control("tile/b2/orders-0/2").is_on);
    EXPECT_EQ(stage.control("tile/b2/orders-0/2").box.x, stage.control("tile/b1/orders-0/2").box.x);
}

TEST(StageMarksTest, ARowCountsTheRecordsThatItHides) {
    ShownStage stage(cluster_of({.brokers = 3, .partitions = 3, .replicas = 3, .records = 20}),
                     Tools::workshop,
                     workshop_room);

    EXPECT_THAT(stage.show().scene.words(), HasSubstr("+13"));
    EXPECT_TRUE(stage.has("tile/b1/orders-0/13"));
    EXPECT_FALSE(stage.has("tile/b1/orders-0/12"));
}

TEST(StageMarksTest, ConsumersStandInTheOrderOfTheirLogs) {
    ShownStage stage(textbook_model(), Tools::workshop, workshop_room);
    std::vector<StageConsumer>& consumers = stage.model.groups[0].consumers;
    std::swap(consumers[0].partitions, consumers[2].partitions);

    stage.show();

    EXPECT_LT(stage.control("node/consumer-3").box.y, stage.control("node/consumer-1").box.y);
}

TEST(StageMarksTest, AFlightLandsExactlyOnItsPlace) {
    for (const Size room : {workshop_room, phone_room}) {
        for (const auto& [kind, from, to] :
             {std::tuple(FlightKind::produce, 1001, 3), std::tuple(FlightKind::replicate, 3, 1)}) {
            ShownStage stage(textbook_model(), Tools::workshop, room);
            const RecordId record{stage.model.topics[0].partitions[2].name, Offset(5), {}};
            stage.model.flights = {{kind, NodeId(from), NodeId(to), 1, record, {"gil", "", true}}};

            const Box flight = stage.show().scene.box_of("flight").value();

            const Box place = stage.control("tile/b" + std::to_string(to) + "/orders-2/5").box;
            EXPECT_NEAR(flight.right(), place.right(), 0.01);
            EXPECT_NEAR(flight.y, place.y, 0.01);
            EXPECT_EQ(stage.scene.drawables().back().id, "flight");
        }
    }
}

TEST(StageMarksTest, NothingFliesWithReducedMotion) {
    ShownStage stage(textbook_model(), Tools::workshop, workshop_room);
    stage.easing.is_reduced = true;

    EXPECT_FALSE(stage.show().scene.box_of("flight"));
}

TEST(StageMarksTest, CardsGlideToTheirNewPlacesAndThenRest) {
    ShownStage stage(cluster_of({.brokers = 2, .partitions = 2}), Tools::workshop, workshop_room);
    const double before = stage.show().control("node/b2").box.y;

    stage.model = cluster_of({.brokers = 4, .partitions = 4});
    const double between =
        stage.show_after({}).show_after(Easing::glide / 4).control("node/b2").box.y;
    const double after = stage.show().control("node/b2").box.y;

    EXPECT_LT(between, before - 10);
    EXPECT_GT(between, after + 10);
    EXPECT_FALSE(stage.easing.is_moving());
}

TEST(StageMarksTest, TheFirstFrameIsComplete) {
    ShownStage stage(textbook_model(), Tools::none, lesson_room);

    const Scene first = stage.show_after({}).scene;

    EXPECT_TRUE(first == stage.show().scene);
}

}  // namespace
}  // namespace glasslog::gui
