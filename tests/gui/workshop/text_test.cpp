#include "tests/gui/workshop/bench.hpp"

#include <gmock/gmock.h>

namespace glasslog::gui {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

TEST(WorkshopText, KeepsTheUsersLinesAndCommentsAndPutsTheGesturesInOrder) {
    Bench bench(R"(# Mine.
cluster brokers b1   controllers 1
# Later.
branch at 2s restart b1   # again
topic t
branch at 1000500us crash b1
load p produce t rate 0/s
# The end.
end at 3s # enough
always acked-records-kept
)");

    bench.make(gestures::Send{"p", "a#b", "c, d"});

    EXPECT_EQ(bench->text(), R"(# Mine.
stage    replicas
cluster brokers b1   controllers 1
topic t
load p produce t rate 0/s

branch at 1000500us crash b1
# Later.
branch at 2s restart b1   # again
branch   at 2.001s send p key "a#b" value "c, d"
# The end.
end at 2.001s # enough
always acked-records-kept
)");
    EXPECT_EQ(bench.difference_from_saved_run(), "");
}

TEST(WorkshopText, RandomFaultsDoNotDependOnWhenTheTextIsSaved) {
    Bench bench(
        "cluster brokers 2 controllers 1\ntopic t replicas 2\nload p produce t rate 2/s\n"
        "chaos from 1s to 9s { crash 1/s } on brokers\nchaos at 20s crash b1 for 1s\n"
        "end at 2s\n");

    bench->rewind(bench.play(Duration::seconds(12))->now());

    EXPECT_EQ(bench.catch_up().difference_from_saved_run(), "");
}

TEST(WorkshopText, ChangingTheQuorumAlsoChangesTheLinesThatChangeTheCluster) {
    Bench bench(
        "cluster brokers 2 ensemble za zb zc tickTime=400 num.partitions=2 coordination "
        "zookeeper\nchange cluster coordination zookeeper\ntopic t\nload p produce t\n");

    bench.make(gestures::SetQuorum{false, 3});

    EXPECT_THAT(bench->text(),
                HasSubstr("cluster brokers 2   controllers 3 num.partitions=2\ntopic"));
}

TEST(WorkshopText, AClaimStaysBelowTheBranchThatAddsItsSubject) {
    Bench bench(
        "cluster brokers b1\ntopic t\nbranch at 1s add load c consume t group g\n"
        "expect processed(g) == 0\nend at 2s\n");

    EXPECT_FALSE(Workshop::error_in(bench->text())) << bench->text();
}

TEST(WorkshopText, AGestureDoesNotMoveTheEndAwayFromAGoal) {
    Bench bench(
        "cluster brokers b1\ntopic t\nload p produce t rate 0/s\n"
        "eventually within 5s of 100s acked(p) == 1\nend at 100s\n");

    bench.make(gestures::Send{"p", "ana", ""});

    EXPECT_FALSE(Workshop::error_in(bench->text())) << bench->text();
}

TEST(WorkshopText, TheQuorumCanChangeAlthoughAnActorIsAddedByABranch) {
    Bench bench(
        "cluster brokers b1 controllers 1\ntopic t\nactor p \"Farm\"\n"
        "branch at 1s add load p produce t rate 0/s\n");

    bench.make(gestures::SetQuorum{false, 3});

    EXPECT_THAT(bench->text(), HasSubstr("controllers 3"));
}

TEST(WorkshopText, AGestureThatFitsOnlyAfterAStepOfABlockIsRefused) {
    Bench bench(
        "cluster brokers b1 controllers 1\ntopic t\nload c consume t group g\n"
        "at 1s set cluster group.min.session.timeout.ms=1000\n"
        "branch at 2s set c batch=1\n");
    const std::string steps = bench.steps();

    EXPECT_THAT(bench.refusal(gestures::SetSetting{{Part::Kind::consumer, "c"}, "session", "4s"}),
                HasSubstr("could not be saved"));
    EXPECT_EQ(bench.steps(), steps);

    bench.make(
        gestures::SetSetting{{Part::Kind::cluster, ""}, "group.min.session.timeout.ms", "2000"});
    bench.make(gestures::SetSetting{{Part::Kind::consumer, "c"}, "session", "4s"});
    EXPECT_EQ(bench.difference_from_saved_run(), "");
}

TEST(WorkshopText, WhatCannotBeStagedIsAnErrorAtItsLine) {
    const std::tuple<const char*, int, const char*> cases[] = {
        {"cluster brokers b1\n\nuse something\n", 3, "no extensions"},
        {"cluster brokers b1\nbranch at 100000s crash b1\n", 2, "later than"},
        {"cluster brokers b1\ntopic t partitions many\n", 2, "many"},
        {"", 1, "no cluster line"}};

    for (const auto& [text, line, words] : cases) {
        const std::optional<InputError> error = Workshop::error_in(text);

        ASSERT_TRUE(error) << text;
        EXPECT_EQ(error->line, line);
        EXPECT_THAT(error->message(), HasSubstr(words));
        EXPECT_FALSE(Workshop::open(text));
    }
}

TEST(WorkshopText, ConsentCoversOnlyTheCommandsOfItsFile) {
    const auto with = [](const std::string& guest) {
        return "cluster brokers b1\nguest " + guest + "\n";
    };
    const GuestConsent consent(with("g \"./shop\""), "/shop", nullptr);

    EXPECT_TRUE(Workshop::error_in(with("g \"./shop\"")));
    EXPECT_FALSE(Workshop::error_in(with("renamed \"./shop\" retries 1s"), consent));
    for (const char* other :
         {"g \"./evil\"", "g \"./shop\" in \"..\"", "g \"./shop\" env LD_PRELOAD=evil"})
        EXPECT_TRUE(Workshop::error_in(with(other), consent)) << other;
    EXPECT_FALSE(consent.covers(with("g \"./shop\""), "/downloads"));
}

TEST(WorkshopText, ColorsKeywordsNumbersTextsAndComments) {
    EXPECT_THAT(scenario_colors(R"(branch at 2s send p key "a#" # why)"),
                ElementsAre(ColoredSpan{0, 6, Color::accent},
                            ColoredSpan{10, 12, Color::warning},
                            ColoredSpan{13, 17, Color::accent},
                            ColoredSpan{24, 28, Color::good},
                            ColoredSpan{29, 34, Color::text_soft}));
    EXPECT_THAT(scenario_colors(R"(  set t a=b c= "open)"),
                ElementsAre(ColoredSpan{2, 5, Color::accent},
                            ColoredSpan{10, 11, Color::warning},
                            ColoredSpan{15, 20, Color::good}));
}

}  // namespace
}  // namespace glasslog::gui
