// The stage of a lesson: what it leaves out, and how it draws annotations.

#include "tests/gui/stage_layout/shown_stage.hpp"

#include <gmock/gmock.h>

namespace glasslog::gui {
namespace {

using testing::AllOf;
using testing::ContainsRegex;
using testing::HasSubstr;
using testing::Not;

// The log has the offsets 2 to 5, and every form of annotation is used.
StageModel annotated_model() {
    using enum TileMark::Form;
    StageModel model = cluster_of({.consumers = 2});
    StageLog& log = log_in(model, 1, 0);
    log.tiles.erase(log.tiles.begin(), log.tiles.begin() + 2);
    log.start = Offset(2);
    log.end = Offset(7);
    model.annotations.logs[{NodeId(1), log.partition}] = {
        {{Offset(0), {{faded}, {"old", "", true}}},
         {Offset(3), {{struck, {phrase("#3")}}}},
         {Offset(6), {{control, {phrase("abort")}}}}},
        {{Offset(0), Offset(4), {phrase("first span")}},
         {Offset(1), Offset(3), {phrase("inner span")}}},
        {{Offset(5), {phrase("boundary")}}}};
    const Tray tray{{phrase("tray")},
                    {{{"chip", "", true}}},
                    {{{phrase("left")}, {phrase("right")}}}};
    model.annotations.nodes[NodeId(1001)] = {phrase("kind"),
                                             {phrase("status")},
                                             {},
                                             {phrase("on the wire")}};
    model.annotations.nodes[NodeId(2001)].trays = {tray};
    model.annotations.boards = {{"spy",
                                 {phrase("Spy")},
                                 Board::Column::producers,
                                 {},
                                 {{NodeId(1001), Board::Tie::Kind::tap}}}};
    return model;
}

TEST(StoryTest, EveryIconThatAScenarioCanNameIsDrawn) {
    for (const char* name : trace::actor_icons)
        EXPECT_TRUE(icon_named(name)) << name;
}

TEST(StoryTest, DrawsAndDescribesEveryFormOfAnnotation) {
    for (const Size room : {lesson_room, Size{600, 800}}) {
        ShownStage stage(annotated_model(), Tools::none, room);

        std::string spoken;
        for (const Control& control : stage.show().controls)
            spoken += control.name + " " + control.value + " ";

        EXPECT_EQ(stage.flaws(), "");
        for (const char* text : {"old",
                                 "#3",
                                 "abort",
                                 "first span",
                                 "inner span",
                                 "boundary",
                                 "kind",
                                 "status",
                                 "on the wire",
                                 "tray",
                                 "chip",
                                 "right",
                                 "Spy"}) {
            EXPECT_THAT(stage.scene.words(), HasSubstr(text));
            EXPECT_THAT(spoken, HasSubstr(text));
        }
    }
}

TEST(StoryTest, TheWorkshopKeepsTheAnnotationsThatFit) {
    ShownStage stage(annotated_model(), Tools::workshop, workshop_room);

    EXPECT_THAT(stage.show().scene.words(),
                AllOf(HasSubstr("abort"), HasSubstr("Spy"), HasSubstr("chip")));
    EXPECT_EQ(stage.flaws(), "");
}

TEST(StoryTest, SaysOnlyWhatTheLessonHasDrawn) {
    using enum StageDetail;
    ShownStage stage(cluster_of({.brokers = 3, .replicas = 3, .consumers = 1}),
                     Tools::none,
                     lesson_room,
                     Layer::records);
    EXPECT_THAT(stage.show().scene.words(),
                AllOf(HasSubstr("orders"), Not(ContainsRegex("artition|leader"))));

    for (const auto& [detail, word] : {std::pair(values, "2 pizzas"),
                                       {groups, "group"},
                                       {replicas, "follower"},
                                       {controller, "Controller"},
                                       {confirmations, "acks=all"}}) {
        EXPECT_THAT(stage.show().scene.words(), Not(HasSubstr(word)));
        stage.model.details.insert(detail);
        EXPECT_THAT(stage.show().scene.words(), HasSubstr(word));
    }
}

TEST(StoryTest, TwelveTilesWithValuesFitUncut) {
    for (const int brokers : {1, 3}) {
        ShownStage stage(
            cluster_of({.brokers = brokers, .replicas = 3, .consumers = 1, .records = 12}),
            Tools::none,
            lesson_room);
        stage.model.details = {StageDetail::values};
        stage.model.cast.words["2 pizzas"] = {{"tomates", ""}, {}};

        EXPECT_THAT(stage.show().scene.words(), AllOf(HasSubstr("tomates"), Not(HasSubstr("…"))));
        EXPECT_TRUE(stage.has("tile/b1/orders-0/0"));
        EXPECT_EQ(stage.scene.size(), lesson_room);
    }
}

TEST(StoryTest, ALostRecordIsNamedAfterItsOffsetIsUsedAgain) {
    ShownStage stage(lost_records_model(), Tools::none, lesson_room);
    StageLog& log = log_in(stage.model, 2, 0);

    log.tiles.push_back({log.end, LeaderEpoch(1), {"gil", "", true}});
    log.tiles.back().stored = Instant() + Duration::seconds(1);
    ++log.end;
    stage.model.previous_stop = Instant();

    EXPECT_THAT(stage.show().scene.words(),
                AllOf(HasSubstr("in place of davi"), HasSubstr("3 were lost\ndavi")));
}

TEST(StoryTest, ACutIsNamedAtTheIsolatedBrokerAndMovesNoTile) {
    ShownStage stage(cluster_of({.brokers = 3, .replicas = 3, .consumers = 1}),
                     Tools::none,
                     lesson_room);
    const Box before = stage.show().control("tile/b2/orders-0/5").box;

    stage.model.cuts = {{NodeId(1), NodeId(2)}, {NodeId(1), NodeId(3)}};

    EXPECT_THAT(stage.show().control("node/b1").value, HasSubstr("cannot reach"));
    EXPECT_THAT(stage.control("node/b2").value, Not(HasSubstr("no answer")));
    EXPECT_EQ(stage.control("tile/b2/orders-0/5").box, before);
}

TEST(StoryTest, MarksWhatHappenedSinceThePreviousStop) {
    ShownStage stage(cluster_of({}), Tools::none, lesson_room);
    const Instant time = Instant() + Duration::seconds(2);
    log_in(stage.model, 1, 0).tiles.back().stored = time;
    stage.model.brokers[0].node.returned = time;

    stage.model.previous_stop = Instant();
    EXPECT_THAT(stage.show().scene.words(), AllOf(HasSubstr("1 new record"), HasSubstr("is back")));

    stage.model.previous_stop = time;
    EXPECT_THAT(stage.show().scene.words(), Not(ContainsRegex("new record|is back")));
}

}  // namespace
}  // namespace glasslog::gui
