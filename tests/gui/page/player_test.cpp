#include "gui/page/player.hpp"

#include "tests/gui/runs.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

namespace glasslog::page {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using Json = nlohmann::json;

constexpr gui::Size phone{360, 300};
constexpr Duration frame = Duration::milliseconds(100);

class PlayerTest : public ::testing::Test {
protected:
    // Runs the command, and frames until all runs have ended and the time stands still.
    Json run(const std::string& command) {
        player_.run(command);
        const auto is_busy = [this] {
            return !std::ranges::all_of(session().branches(), &gui::Branch::is_ended) ||
                   session().is_playing();
        };
        while (player_.tick(frame) || is_busy()) {
        }
        return Json::parse(player_.state());
    }

    const gui::Session& session() const { return player_.session(); }

    std::vector<std::string> prepared_;
    Player player_{gui::test_simulator(), [this](const std::string& scenario, Instant until) {
                       prepared_.push_back(
                           fmt::format("{}until {}", scenario, (until - Instant()).milliseconds()));
                   }};
};

TEST_F(PlayerTest, ALessonOpensAtItsFirstStopAndHidesItsAnswers) {
    Json state = run("open\nfrom leader-crash\n");
    EXPECT_EQ(state["stop"]["number"], 1);
    EXPECT_EQ(state["about"], "");

    run("next");
    state = run("press choice:3");
    EXPECT_EQ(state["question"]["prediction"], 3);
    EXPECT_FALSE(state["question"].contains("right"));

    EXPECT_EQ(run("reveal")["question"]["right"], 1);
}

TEST_F(PlayerTest, WhatWasDoneIsAFewLines) {
    run("open\nfrom acks\n");
    run("seek 3000000000");

    const Json state = run("act crash b2");

    EXPECT_EQ(state["text"], "from acks\nbranch   at 3001ms crash b2\n");
    EXPECT_EQ(state["can_undo"], true);
}

TEST_F(PlayerTest, SelectingANodePreparesItsBranch) {
    run("open\nfrom acks\nbranch at 1s pause c1\nbranch at 4s crash b2  # later\n");
    run("seek 3000500000");

    const Json state = run("press node:1");

    EXPECT_EQ(state["selection"]["actions"][0]["step"], "crash b1");
    EXPECT_THAT(prepared_, ElementsAre("from acks\nbranch   at 1000ms pause c1\nuntil 3000"));
}

TEST_F(PlayerTest, AVerdictHasItsReasonInBothLanguages) {
    run("open\nfrom exercises/blackout\n");

    EXPECT_THAT(run("finish")["verdict"]["reason"].get<std::string>(),
                HasSubstr("not yet on its disk"));
    EXPECT_THAT(run("language pt")["verdict"]["reason"].get<std::string>(), HasSubstr("no disco"));
}

TEST_F(PlayerTest, EachExerciseIsSolvedByOneOfItsOffersAndOnlyThenExplained) {
    for (const char* name : {"one-copy",
                             "stalled-link",
                             "late-reader",
                             "blackout",
                             "long-break",
                             "no-response",
                             "half-done",
                             "leader-returns",
                             "two-faults",
                             "slow-worker"}) {
        const std::size_t count =
            run(fmt::format("open\nfrom exercises/{}\n", name))["offers"].size();
        int solutions = 0;
        for (std::size_t i = 0; i < count; ++i) {
            const Json state = run(fmt::format("press offer:{}", i));
            const bool holds = state["offers"][i]["holds"];
            EXPECT_EQ(state["verdict"]["is_bad"], !holds) << name;
            EXPECT_EQ(state["about"] != "", holds) << name;
            solutions += holds ? 1 : 0;
        }
        EXPECT_EQ(solutions, 1) << name;
    }
}

TEST_F(PlayerTest, OffersHaveKafkasNamesAndTheOldValue) {
    const Json offers = run("open\nfrom exercises/slow-worker\n")["offers"];

    EXPECT_EQ(offers[3]["text"], "cashier-1: max.poll.records 3 → 1");
    EXPECT_EQ(offers[4]["text"], "cashier-1: commit after processing → automatic");
}

TEST_F(PlayerTest, OldBranchesAreDiscardedToBoundTheMemory) {
    run("open\nfrom acks\n");

    for (int i = 0; i < 20; ++i) {
        run(fmt::format("seek {}000000", 4'000 - 20 * i));
        ASSERT_THAT(run("act pause c1")["acts"].get<std::string>(),
                    HasSubstr(std::to_string(4'001 - 20 * i)));
    }

    EXPECT_LT(session().event_count(), kept_events_max * 11 / 10);
    while (run("undo")["can_undo"]) {
    }
    EXPECT_EQ(session().current(), 0U);
}

TEST_F(PlayerTest, AFollowerWaitsBeforeTheNextStopAndCannotChangeTheRun) {
    run("open\nfrom leader-crash\n");
    const Instant second = session().run().stops()[1].time;

    run(fmt::format("follow {} 1000", second.nanoseconds()));
    run("press stop:2");
    const Json state = run("press node:1");

    EXPECT_EQ(state["stop"]["number"], 2);
    EXPECT_GT(session().time(), second);
    EXPECT_TRUE(state["selection"]["actions"].empty());
}

TEST_F(PlayerTest, IgnoresInvalidCommands) {
    player_.run("play");
    EXPECT_EQ(player_.state(), "null");
    run("open\nfrom what-is-a-log\n");

    for (const char* command : {"",
                                "x",
                                "speed -1",
                                "speed 99",
                                "seek x",
                                "seek 9223372036854775807",
                                "press stop:99",
                                "press offer:0",
                                "press choice:9",
                                "press event:",
                                "press branch:-1",
                                "add",
                                "follow 9223372036854775807 9223372036854775807"})
        EXPECT_TRUE(run(command).is_object()) << command;
}

TEST_F(PlayerTest, DrawsOnlyWhatHasChanged) {
    run("open\nfrom acks\n");
    const auto count = [this](Canvas canvas) {
        const Drawing* const drawing = player_.draw(Pane::map, phone, canvas);
        return drawing == nullptr ? 0 : drawing->numbers.size();
    };
    const std::size_t all = count(Canvas::blank);
    EXPECT_EQ(count(Canvas::kept), 0U);

    std::size_t changed = 0;
    for (int ms = 0; ms < 500 && changed == 0; ++ms) {
        run(fmt::format("seek {}", session().time().nanoseconds() + 1'000'000));
        changed = count(Canvas::kept);
    }

    EXPECT_THAT(changed, ::testing::AllOf(::testing::Gt(0U), ::testing::Lt(all / 2)));
    EXPECT_GT(count(Canvas::blank), all / 2);
}

}  // namespace
}  // namespace glasslog::page
