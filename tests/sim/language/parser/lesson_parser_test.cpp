// The words of lessons and branches: how they are printed, and their errors.

#include "sim/checkers/parse.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

namespace glasslog::sim {
namespace {

using testing::HasSubstr;

// Five lines; the last one begins a block.
const std::string lesson_story =
    "cluster brokers 3 later b3 controllers 1\ntopic orders replicas 2\n"
    "load p1 produce orders every 2s key ana later\n"
    "load reader consume orders group billing fetch-wait 5s\nat 1s let L = leader(orders-0)\n";

// The printed scenario, or the error.
std::string reprinted(const std::string& text) {
    const auto parsed = parse_scenario(text, "x");
    return parsed ? print(*parsed) : parsed.error().text();
}

TEST(LessonParserTest, PrintsStepsAsTheyWereWritten) {
    for (const std::string step :
         {R"(ask "Who?" "b1" "* {L}" "b3")",
          "ask \"Who?\" \"* a\" \"b\"\n         ask.pt \"Quem?\" \"x\" \"y\"\n         reveal",
          "highlight b1 {L} followers(orders-0) orders-0 high-watermark(orders-0) billing",
          "highlight last-stable(orders-0)",
          "show map logs groups transactions quorum metrics values",
          "try \"this\"\n         try.pt \"isto\"",
          "note \"more\"\n         note.pt \"mais\"",
          "draw values last-stable\n         hide values",
          "set orders retention.ms=5 min.insync.replicas=2",
          "set p1 acks=0 rate=50/s",
          "reassign orders-0 to b3 {L}"}) {
        EXPECT_THAT(reprinted(lesson_story + " say \"now\"\n " + step),
                    HasSubstr("  " + step + "\n"));
    }
}

TEST(LessonParserTest, PrintsTheHeadAndTheOptionsOfLoads) {
    const std::string printed =
        reprinted("scenario.pt \"Aula\"\nabout.pt \"Sobre\" course 2.13\n" + lesson_story);

    for (const char* part : {"scenario.pt \"Aula\"",
                             "about.pt \"Sobre\"",
                             "course   2.13",
                             "later b3",
                             "every 2s key ana later",
                             "fetch-wait 5s"})
        EXPECT_THAT(printed, HasSubstr(part));
    EXPECT_EQ(reprinted(printed), printed);
}

TEST(LessonParserTest, PrintsWordsAndHomeworkAsTheyWereWritten) {
    for (const std::string lines : {R"(word     "tea" "chá")",
                                    R"(word     "fraud" icon mask)",
                                    R"(homework "Who?" "Ana"
homework "What?" "Tea"
homework.pt "O quê?" "Chá")"}) {
        EXPECT_THAT(reprinted(lesson_story + lines), HasSubstr("\n" + lines + "\n"));
    }
}

TEST(LessonParserTest, SortsBranchesFromAnywhereByTime) {
    const std::string printed = reprinted(
        "branch at 3s heal b1-b2\n" + lesson_story +
        "branch at 2000000001ns cut b1 | b2 as b1-b2\n say \"now\"\nbranch at 3s crash {L}\n");

    EXPECT_THAT(printed,
                HasSubstr("say \"now\"\nbranch   at 2000000001ns cut b1 | b2 as b1-b2\nbranch   at "
                          "3s heal b1-b2\nbranch   at 3s crash {L}\n"));
}

TEST(LessonParserTest, ReportsThePlaceOfAnErrorAndAHint) {
    struct Case {
        std::string line;
        std::string error;
        std::string hint;
    };

    const std::string ask = " ask \"q\" \"* a\" \"b\"\n";
    const std::string translation = "homework.pt \"p\" \"r\"\n";
    const std::vector<Case> cases{
        {R"( ask "q" "a" "b")", "x:7:10: 0 choices have a star", "begin the right choice"},
        {R"( ask "q" "* a" "* b")", "x:7:10: 2 choices have a star", "exactly one"},
        {R"( ask "q" "* a")", "x:7:10: the number of choices is 1", "2 to 4"},
        {ask + R"( ask.pt "p" "a" "b" "c")", "x:8:13: the number of choices is 3", "same order"},
        {ask + R"( ask.pt "p" "a" "* b")", "x:8:13: another choice", "same order"},
        {R"( ask.pt "p" "a" "b")", "x:7:2: ask.pt without an ask step", "directly before"},
        {R"( ask "q" "* a" "")", "x:7:16: an empty choice", "remove it"},
        {ask + " reveal\n" + ask, "x:9:2: ask after reveal in one block", "a new block"},
        {" reveal", "x:7:2: reveal without an open question", "the last ask"},
        {ask + " reveal\n reveal", "x:9:2: reveal without an open question", "the last ask"},
        {ask + "at 2s reveal", "x:8:7: reveal without a say step", "same block"},
        {"at 2s highlight b1", "x:7:7: highlight without a say step", "same block"},
        {" highlight b1 biling", "x:7:15: unexpected word 'biling'", "did you mean 'billing'?"},
        {" show map log", "x:7:11: unexpected word 'log'", "did you mean 'logs'?"},
        {" set orders retention.m=1", "x:7:13: ", "did you mean 'retention.ms'?"},
        {" set p1 rate=5", "x:7:9: unexpected word", "200/s"},
        {" set reader acks=1", "x:7:13: unexpected word", "work, batch"},
        {" draw values segmnts", "x:7:14: unexpected word", "did you mean 'segments'?"},
        {" hide", "x:7:6: ", "values"},
        {R"( note.pt "x")", "x:7:2: note.pt without a note step", "directly before"},
        {"word tea", "x:7:6: unexpected word", "quotes"},
        {R"(word "tea" icon msk)", "x:7:17: unexpected word", "did you mean 'mask'?"},
        {R"(homework "Who?")", "x:7:16: ", "quotes"},
        {translation, "x:7:1: homework.pt without a homework line", "before it"},
        {"homework \"q\" \"a\"\n" + translation + translation, "x:9:1: homework.pt", "before it"},
        {"course 2", "x:7:8: unexpected word '2'", "1.1"},
        {"branch at 1s crsh b1", "x:7:14: unexpected word", "did you mean 'crash'?"},
        {"branch at 1s say.pt \"x\"", "x:7:14: say.pt without a say step", "directly before"}};

    for (const Case& one : cases) {
        const std::string error = reprinted(lesson_story + " say \"now\"\n" + one.line);
        EXPECT_THAT(error, testing::StartsWith(one.error));
        EXPECT_THAT(error, HasSubstr(one.hint));
    }
}

}  // namespace
}  // namespace glasslog::sim
