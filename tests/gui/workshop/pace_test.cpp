#include "gui/workshop/limits.hpp"
#include "gui/workshop/text/rewrites.hpp"
#include "tests/gui/scenario_paths.hpp"
#include "tests/gui/workshop/bench.hpp"

#include <gmock/gmock.h>

namespace glasslog::gui {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

constexpr const char* short_lesson = R"(stage    records
cluster  brokers b1
topic    orders
load     shop produce orders rate 0/s keys ana, bia
at 1s    send shop
when     acked(shop) == 1
         say "One."
         beat "First" "Primeiro"
after 30s send shop
when     acked(shop) == 2
         say "Two."
after 1s crash b1
         say "Three."
try      "Restart it."
always   acked-records-kept
expect   acked(shop) == 2
end      at 40s
)";

TEST(WorkshopPace, AnIdleClusterAndAPauseNeedNoFrames) {
    Bench bench;
    bench.make(gestures::AddGroup{"orders"}).make(gestures::Send{"shop", "ana", ""}).settle();
    const std::uint64_t event_count = bench->run().world().event_count();

    const Progress at_rest = bench->advance(Duration::seconds(600));
    EXPECT_FALSE(at_rest.has_changed);
    EXPECT_EQ(at_rest.wait, Duration::max());
    EXPECT_EQ(bench->run().world().event_count(), event_count);

    bench.make(gestures::SetRate{"shop", 5}).play(Duration::seconds(1))->play(false);
    const Instant paused_at = bench->now();
    EXPECT_EQ(bench.play(Duration::seconds(1))->advance(bench_frame).wait, Duration::max());
    EXPECT_EQ(bench->now(), paused_at);
}

TEST(WorkshopPace, WhileOnlyTheClockRunsFramesAreRareAndSpeedScalesIt) {
    const std::pair<Speed, int> cases[] = {{Speed::slow, 40},
                                           {Speed::normal, 100},
                                           {Speed::fast, 300}};
    for (const auto& [speed, milliseconds] : cases) {
        Bench bench;
        bench->set_speed(speed);
        bench.play(Duration::milliseconds(80));
        const Instant before = bench->now();

        const Progress progress = bench->advance(Duration::milliseconds(100));

        EXPECT_EQ(bench->now() - before, Duration::milliseconds(milliseconds));
        EXPECT_GT(progress.wait, bench_frame);
    }
}

TEST(WorkshopPace, ARunThatFillsItsDisksStopsAndSaysSo) {
    Bench bench("cluster brokers b1\ntopic t\nload p produce t rate 100/s size 500000\n");

    ASSERT_TRUE(bench.play_until([&] { return bench->problem().has_value(); }));

    EXPECT_THAT(bench->problem()->text(), HasSubstr("reached its limit"));
    EXPECT_THAT(bench.settle().refusal(gestures::AddTopic{}), HasSubstr("reached its limit"));
    EXPECT_LT(bench->run().world().disk(NodeId(1)).used_bytes(),
              workshop::disk_bytes_max * 11 / 10);
    EXPECT_LE(bench.model().brokers.at(0).logs.at(0).tiles.size(), tiles_max);
}

TEST(WorkshopPace, AViolatedPropertyIsAProblem) {
    Bench bench(text_of_file(lesson_path("twins/poison-record")));
    bench->pass_stops();

    ASSERT_TRUE(bench.play_until([&] { return bench->problem().has_value(); }));
    EXPECT_THAT(bench->problem()->text(), HasSubstr("more often than the limit"));
}

TEST(WorkshopLesson, WaitsAtEachStopAndSkipsTheTimeBetween) {
    Bench bench(short_lesson);
    ASSERT_EQ(bench->beats().size(), 3U);
    EXPECT_EQ(bench->beats()[0].pt, "Primeiro");
    EXPECT_EQ(bench->narration(), nullptr);

    EXPECT_TRUE(bench.settle()->is_at_stop());
    EXPECT_EQ(bench->narration()->text.en, "One.");
    EXPECT_EQ(bench.keys_on("b1"), "ana");

    bench->go_on();
    EXPECT_TRUE(bench.play(Duration::seconds(8))->is_at_stop());
    EXPECT_EQ(bench.keys_on("b1"), "ana bia");
}

TEST(WorkshopLesson, GoesToAStopInEitherDirection) {
    Bench bench(short_lesson);

    for (const std::size_t stop : {1U, 2U, 0U, 0U, 2U}) {
        bench->go_to_stop(stop);

        ASSERT_TRUE(bench.catch_up().settle()->is_at_stop());
        EXPECT_EQ(bench->narration()->index, stop);
        EXPECT_EQ(bench.model().brokers.at(0).node.is_up(), stop < 2);
    }
}

TEST(WorkshopLesson, LeavingItDropsTheStepsThatHaveNotRunAndKeepsTheHash) {
    for (const std::size_t stop : {0U, 2U}) {
        Bench bench(short_lesson);
        bench->go_to_stop(stop);
        bench.settle();

        bench->leave_lesson();

        EXPECT_EQ(bench->catching_up().has_value(), stop == 0);
        EXPECT_EQ(bench->text().find("crash b1") == std::string::npos, stop == 0);
        EXPECT_THAT(bench->text(), Not(HasSubstr("expect")));
        bench.catch_up().make(gestures::Send{"shop", "gil", ""}).settle();
        EXPECT_EQ(bench.keys_on("b1"), stop == 0 ? "ana gil" : "ana bia");
        EXPECT_EQ(bench.difference_from_saved_run(), "");
    }
}

TEST(WorkshopLesson, EveryFileOfTheCourseCanBeLeftAfterEachBlock) {
    for (const std::string& name : course_file_names()) {
        SCOPED_TRACE(name);
        const auto whole = workshop::Script::read(text_of_file(lesson_path(name)));
        ASSERT_TRUE(whole);

        for (std::size_t count = 0; count <= whole->scenario().blocks.size(); ++count) {
            const auto rest = workshop::with_first_blocks(*whole, count);

            ASSERT_TRUE(rest) << rest.error().text();
            const sim::Scenario& left = rest->scenario();
            ASSERT_EQ(left.blocks.size(), count);
            ASSERT_TRUE(left.offers.empty() && left.homework.empty());
            ASSERT_EQ(left.task + left.twin_of + left.about + left.about_pt, "");
        }
    }
}

TEST(WorkshopLesson, GoesOnPastItsEnd) {
    Bench bench(short_lesson);
    bench->pass_stops();

    bench.settle().make(gestures::Switch{"b1", true}).make(gestures::Send{"shop", "gil", ""});

    EXPECT_EQ(bench.settle().keys_on("b1"), "ana bia gil");
    EXPECT_GT(bench->now(), Instant() + Duration::seconds(40));
    EXPECT_EQ(bench.difference_from_saved_run(), "");
}

TEST(WorkshopLesson, EveryLessonOpensAndTakesAGesture) {
    int opened_count = 0;
    for (const std::string& name : course_file_names()) {
        if (name.starts_with("twins/") || name.starts_with("exercises/")) continue;
        SCOPED_TRACE(name);
        Bench bench(text_of_file(lesson_path(name)));

        bench->go_to_stop(0);
        EXPECT_TRUE(bench.settle()->is_at_stop());
        bench->leave_lesson();
        EXPECT_EQ(bench->beats().size(), 1U);
        const bool has_brokers = !bench.catch_up()->model().brokers.empty();
        bench.make(has_brokers ? Gesture(gestures::SetSetting{{}, "message.max.bytes", "900000"})
                               : Gesture(gestures::Switch{"z1", false}));
        bench.play(Duration::milliseconds(200));

        EXPECT_THAT(bench.steps(), HasSubstr(has_brokers ? "set cluster" : "crash z1"));
        ++opened_count;
    }
    EXPECT_GE(opened_count, 40);
}

}  // namespace
}  // namespace glasslog::gui
