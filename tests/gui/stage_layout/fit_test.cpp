// Whatever the stage shows, it fits its room and stays readable.

#include "tests/gui/stage_layout/shown_stage.hpp"

#include <gmock/gmock.h>

namespace glasslog::gui {
namespace {

TEST(StageFitTest, RandomClustersHaveNoFlawsInAnyRoom) {
    constexpr Size rooms[] = {workshop_room,
                              start_room,
                              lesson_room,
                              phone_room,
                              {1600, 764},
                              {1000, 632},
                              {860, 560},
                              {780, 420},
                              {768, 900},
                              {360, 560},
                              {430, 740}};
    for (unsigned seed = 0; seed < 500; ++seed) {
        std::mt19937 random(seed);
        ShownStage stage(random_model(random), Tools(seed % 4), rooms[seed % std::size(rooms)]);
        stage.tr = random() % 2 == 0 ? Language::english : Language::portuguese;
        stage.view.layer = Layer(random() % 3);
        stage.view.is_cutting = stage.view.tools == Tools::workshop && random() % 3 == 0;
        stage.view.is_unfolded = random() % 8 == 0;
        if (random() % 4 == 0)
            stage.view.drafts["shop"] = {"WWWWWWWWWWWWWWWWWWWWWWWW",
                                         "a value that is too long for its field"};

        EXPECT_EQ(stage.show_after({}).flaws(), "") << "seed " << seed;
    }
}

TEST(StageFitTest, ShowsAllOfSixBrokersAndTwentyFourPartitionsWithoutScrolling) {
    for (int brokers = 1; brokers <= 6; ++brokers) {
        for (const int groups : {1, 2, 4, 8}) {
            ShownStage stage(cluster_of({.brokers = brokers,
                                         .partitions = 24,
                                         .replicas = 3,
                                         .consumers = 8,
                                         .groups = groups}),
                             Tools::workshop,
                             workshop_room);

            stage.show_after({});

            EXPECT_EQ(stage.scene.size(), workshop_room)
                << brokers << " brokers, " << groups << " groups";
            EXPECT_THAT(stage.scene.words(), testing::Not(testing::HasSubstr(" more")));
            EXPECT_TRUE(stage.has("tile/b" + std::to_string(23 % brokers + 1) + "/orders-23/5"));
            EXPECT_TRUE(stage.has("switch/consumer-8"));
        }
    }
}

TEST(StageFitTest, FoldsALargerClusterAndGrowsWhenItIsUnfolded) {
    ShownStage stage(cluster_of({.brokers = 6, .partitions = 120, .consumers = 30}),
                     Tools::workshop,
                     workshop_room);

    stage.show();
    EXPECT_EQ(stage.scene.size(), workshop_room);
    EXPECT_FALSE(stage.has("replica/b6/orders-119"));
    EXPECT_FALSE(stage.has("node/consumer-30"));

    stage.control("more/b6").press();
    stage.show();
    EXPECT_GT(stage.scene.size().height, workshop_room.height);
    EXPECT_TRUE(stage.has("replica/b6/orders-119"));
    EXPECT_TRUE(stage.has("node/consumer-30"));
}

TEST(StageFitTest, StacksProducersBrokersAndConsumersOnAPhone) {
    ShownStage stage(textbook_model(), Tools::workshop, phone_room);

    stage.show();

    EXPECT_LT(stage.control("send/shop").box.bottom(), stage.control("node/b1").box.y);
    EXPECT_LT(stage.control("node/b3").box.bottom(), stage.control("node/consumer-1").box.y);
    for (const char* id : {"send/shop", "add-broker", "partitions/higher", "acks/shop/0"})
        EXPECT_GE(stage.control(id).box.height, 38) << id;
}

}  // namespace
}  // namespace glasslog::gui
