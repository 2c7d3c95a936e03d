#include "gui/scene/lesson_layout.hpp"

#include "core/trace/kinds/lesson.hpp"
#include "gui/scene/page_layout.hpp"
#include "gui/scene/time_layout.hpp"
#include "tests/core/trace/sample.hpp"
#include "tests/gui/describe.hpp"

#include <gmock/gmock.h>

namespace glasslog::gui {
namespace {

// A question at 100 ms, a crash at 200 ms, the answer at 300 ms, and a last stop at 400 ms.
class LessonLayoutTest : public ::testing::Test {
protected:
    LessonLayoutTest() {
        trace::EventScript script;
        script.add(0, trace::broker, trace::kinds::NodeStarted{"b1", "broker", 1});
        script.add(100, no_node, trace::kinds::Said{"b1 will crash.", "b1 vai cair."});
        script.add(100,
                   no_node,
                   trace::kinds::Asked{"Lost?", "Perdido?", "Yes\nNo", "Sim\nNão", 1});
        script.add(200, no_node, trace::kinds::FaultInjected{"crash b1"});
        script.add(300, no_node, trace::kinds::Said{"The page cache is kept.", ""});
        script.add(300, no_node, trace::kinds::Revealed{});
        script.add(400, no_node, trace::kinds::Said{"That is all.", ""});
        CHECK(run_.append(script.events()));
    }

    std::string words_at(std::int64_t ms, Language language = Language::english) const {
        const Scene scene = layout_lesson({.head = run_.head(),
                                           .state = lesson_at(run_, at_ms(ms)),
                                           .answers = {.prediction = 0, .votes = {17, 13}},
                                           .size = {320, 500},
                                           .tr = language});
        return join(split(scene.words(), '\n'), " | ");
    }

    TimeView time_view(Instant known) const {
        return {.rows = {{.run = &run_, .known = known}}, .end = at_ms(400), .size = {900, 80}};
    }

    gui::Run run_;
};

TEST_F(LessonLayoutTest, HidesAnswerAndVotesUntilTheRunHasAnswered) {
    EXPECT_EQ(words_at(299),
              "Stop 1 of 3 | b1 will crash. | Lost? | Yes | A | ● | No | B | Votes counted: 30 | "
              "Votes (V) | Reveal (R)");
    EXPECT_EQ(
        words_at(300),
        "Stop 2 of 3 | The page cache is kept. | Lost? | Yes | A | ✕ | 17 | No | B | ✓ | 13 | "
        "Votes counted: 30 | Continue (Space)");
    EXPECT_EQ(words_at(400), "Stop 3 of 3 | That is all. | Continue (Space)");
}

TEST_F(LessonLayoutTest, TheButtonSkipsNoStopBetweenAQuestionAndItsAnswer) {
    trace::EventScript script;
    script.add(100, no_node, trace::kinds::Asked{"Lost?", "", "Yes\nNo", "", 1});
    script.add(200, no_node, trace::kinds::Said{"b1 is down.", ""});
    script.add(300, no_node, trace::kinds::Revealed{});
    gui::Run run;
    ASSERT_TRUE(run.append(script.events()));

    const auto words = [&](std::int64_t ms) {
        return layout_lesson(
                   {.head = run.head(), .state = lesson_at(run, at_ms(ms)), .size = {320, 500}})
            .words();
    };

    EXPECT_THAT(words(100), ::testing::EndsWith("Votes (V)\nContinue (Space)"));
    EXPECT_THAT(words(200), ::testing::EndsWith("Votes (V)\nReveal (R)"));
}

TEST_F(LessonLayoutTest, ShowsTheQuestionInPortuguese) {
    EXPECT_THAT(words_at(100, Language::portuguese),
                ::testing::StartsWith("Passo 1 de 3 | b1 vai cair. | Perdido? | Sim | A"));
}

TEST_F(LessonLayoutTest, TheTimelineHidesWhatTheClassHasNotSeen) {
    EXPECT_EQ(lines_with(layout_time(time_view(at_ms(100))), "crash"), "");
    EXPECT_EQ(lines_with(layout_time(time_view(at_ms(200))), "crash"), "text 'crash b1'");
}

TEST_F(LessonLayoutTest, PixelsAndTimesOfTheAxisAreInverse) {
    const TimeAxis axis(time_view({}));

    for (std::int64_t ms = 0; ms <= 400; ms += 50)
        EXPECT_LT(std::abs((axis.time_at(axis.x_of(at_ms(ms))) - at_ms(ms)).nanoseconds()), 1000);
    EXPECT_EQ(axis.time_at(-50), Instant());
    EXPECT_EQ(axis.time_at(5000), at_ms(400));
}

TEST(LettersTest, WrapsAtSpacesThenAtHyphensThenAnywhere) {
    const Letters letters = Letters::small(Color::ink);

    EXPECT_EQ(join(letters.wrap("one two three", 50), "|"), "one two|three");
    EXPECT_EQ(join(letters.wrap("console-producer", 70), "|"), "console-|producer");
    EXPECT_EQ(join(letters.wrap("ããã", 1), "|"), "ã|ã|ã");
    EXPECT_EQ(letters.elide("partição", letters.width("partiç…")), "parti…");
    EXPECT_EQ(letters.wrap("\xF0\xFF", 100).size(), 1U);
}

}  // namespace
}  // namespace glasslog::gui
