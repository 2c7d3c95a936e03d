// The stage stays true in runs and rooms for which no lesson was written.

#include "gui/stage/layout/stage_layout.hpp"
#include "tests/gui/stage/details/details_lab.hpp"

#include <gmock/gmock.h>

#include <algorithm>

namespace glasslog::gui {
namespace {

using testing::AllOf;
using testing::ContainsRegex;
using testing::HasSubstr;
using testing::Not;

Scene picture_of(const StageModel& model, Tools tools, Size room) {
    Easing easing;
    Surface surface{.tr = {}, .easing = easing};
    StageView view{.tools = tools, .layer = Layer::records};
    const Box box{0, 0, room.width, room.height};
    surface.scene.resize({room.width, lay_out_stage(surface, box, model, view, {})});
    return std::move(surface.scene);
}

std::string shown_words(const StageModel& model, Tools tools = Tools::none) {
    std::string words = picture_of(model, tools, {1366, 600}).words();
    std::ranges::replace(words, '\n', ' ');
    return words;
}

// Returns the stage after the last of these lines.
StageModel model_after(std::string_view lines) {
    return DetailsLab(fmt::format(R"(stage records
cluster brokers b1 controllers 1 group.initial.rebalance.delay.ms=0
topic orders
{}
  say "Look."
end at 20s
)",
                                  lines))
        .play_to(1);
}

TEST(UnscriptedTest, ARecordWhoseAnswerIsLostWasNotRefused) {
    const std::string words = shown_words(
        model_after(R"(load shop produce orders rate 0/s request-timeout 500ms delivery-timeout 1s
at 1s send shop key ana value tea
at 2s cut b1 -> shop
  send shop key bia value tea
at 4s draw values)"));

    EXPECT_THAT(words, AllOf(HasSubstr("outcome unknown"), Not(HasSubstr("refused"))));
    EXPECT_THAT(words, HasSubstr("gets no answers"));
}

TEST(UnscriptedTest, CountsAllWaitingRecords) {
    const std::string words =
        shown_words(model_after(R"(load shop produce orders rate 100/s count 50 later
at 1s crash b1
  restart shop
at 4s draw values)"));

    EXPECT_THAT(words, AllOf(HasSubstr("50 waiting"), Not(HasSubstr("sent"))));
}

TEST(UnscriptedTest, ANewTopicDoesNotInheritTheMarksOfADeletedOne) {
    const StageModel model = model_after(R"(load shop produce orders rate 0/s
load clerk consume orders group billing
at 1s send shop key ana value tea
at 2s stop clerk
at 2.5s recreate orders
at 4s send shop key bia value tea
  restart clerk
at 7s draw progress)");

    ASSERT_EQ(model.groups.at(0).consumers.at(0).processed_count, 2);
    EXPECT_THAT(shown_words(model), Not(ContainsRegex("repeated|skipped")));
}

TEST(UnscriptedTest, ARecordAtTheOffsetOfADeletedTombstoneIsNoTombstone) {
    const StageModel model = model_after(R"(load old produce orders count 2 keys 1 delete-every 2
load shop produce orders count 2 later
at 2s recreate orders
at 3s restart shop
at 5s draw segments)");

    EXPECT_THAT(shown_words(model), AllOf(HasSubstr("active"), Not(HasSubstr("tombstone"))));
}

TEST(UnscriptedTest, AReleasedZnodeDoesNotExpireWithItsSession) {
    DetailsLab lab(R"(stage records
cluster ensemble 1
load ana lock /lock hold 1s session 2s
load bia lock /lock hold 60s session 2s later
at 900ms restart bia
at 4s crash ana
at 9s say "Look."
end at 10s
)");

    EXPECT_THAT(shown_words(lab.play_to(1)),
                AllOf(HasSubstr("session expired"), HasSubstr("deleted by its owner")));
}

TEST(UnscriptedTest, ACardCountsTheTilesThatHaveGivenWay) {
    const StageModel model =
        model_after("load shop produce orders rate 50/s count 20\nat 2s draw quorum");

    EXPECT_THAT(shown_words(model), ContainsRegex("\\+1[0-9] "));
}

TEST(UnscriptedTest, ATileFliesInARoomThatIsNarrowerThanItself) {
    StageModel model = model_after("load shop produce orders count 1\nat 2s draw values");
    const StageBroker& broker = model.brokers.at(0);
    model.flights = {{FlightKind::produce,
                      model.producers.at(0).node.id,
                      broker.node.id,
                      0.5,
                      {broker.logs.at(0).partition, Offset(0), LeaderEpoch(0)}}};

    for (const Tools tools : {Tools::none, Tools::workshop})
        EXPECT_THAT(picture_of(model, tools, {40, 30}).words(), HasSubstr("shop"));
}

TEST(UnscriptedTest, TheTextbookFitsBesideASheet) {
    DetailsLab lab = DetailsLab::of_lesson("textbook");

    EXPECT_EQ(picture_of(lab.play_to(4), Tools::none, {1026, 466}).size().height, 466);
}

TEST(UnscriptedTest, TheWorkshopKeepsSpansBoundariesStatesAndWires) {
    const StageModel model = model_after(R"(load shop produce orders count 4
load clerk consume orders
at 2s draw disk watermark wire transactions)");

    EXPECT_THAT(shown_words(model, Tools::workshop),
                AllOf(HasSubstr("only in memory"),
                      HasSubstr("high watermark"),
                      HasSubstr("got 4 records"),
                      HasSubstr("no TLS")));
}

}  // namespace
}  // namespace glasslog::gui
