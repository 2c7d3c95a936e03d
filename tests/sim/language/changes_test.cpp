// The lines `change`, `offer` and `task`: their meaning, how they are printed, and their errors.

#include "sim/checkers/parse.hpp"
#include "sim/language/head.hpp"
#include "sim/run/run.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

namespace glasslog::sim {
namespace {

using testing::HasSubstr;
using testing::StartsWith;

// Six lines.
const std::string changed_story =
    "cluster brokers 3 controllers k1 replica.lag.time.max.ms=900\n"
    "topic orders min.insync.replicas=1   # a comment\n"
    "load p1 produce orders every 1s acks=1\n"
    "load c1 consume orders group billing commit before\n"
    "at 1s say \"now\"\n"
    "end at 3s\n";

Scenario parsed(const std::string& text) {
    auto scenario = parse_scenario(text, "x");
    EXPECT_TRUE(scenario.has_value()) << scenario.error().text();
    return scenario ? *std::move(scenario) : Scenario{};
}

std::string validity_of(const std::string& text) {
    const auto scenario = parse_scenario(text, "x");
    return scenario ? "valid" : scenario.error().text();
}

TEST(ChangesTest, TheHeadHasTheValuesBeforeTheChanges) {
    const trace::ScenarioHead head =
        head_of(parsed(changed_story + "offer p1 acks=all\noffer p1 keyed\nchange p1 acks=0\n"));

    using Changes = std::vector<trace::SettingChange>;
    EXPECT_EQ(head.offers,
              (Changes{{"p1 acks=all", "p1", "acks", "all", "1"}, {"p1 keyed", "p1", "keyed"}}));
    EXPECT_EQ(head.changes, (Changes{{"p1 acks=0", "p1", "acks", "0", "1"}}));
    EXPECT_TRUE(head.has_narration);
    EXPECT_FALSE(head.has_question);
}

TEST(ChangesTest, TheLastValueWins) {
    const std::vector<std::pair<std::string, std::string>> cases{
        {"change p1 acks=0\nchange p1 acks=all", "acks=all"},
        {"change p1 idempotent\nchange p1 acks=all", "idempotent"},
        {"change p1 rate 7/s", "rate 7/s size 100 acks=1 linger 5ms\n"},
        {"change c1 commit after", "commit after"},
        {"change orders replicas 3 min.insync.replicas=2", "replicas 3 min.insync.replicas=2\n"},
        {"change cluster replica.lag.time.max.ms=500", "1 replica.lag.time.max.ms=500\n"}};

    for (const auto& [change, part] : cases) {
        EXPECT_THAT(print_setup(parsed(changed_story + change)), HasSubstr(part));
        EXPECT_THAT(print_setup(parsed(change + "\n" + changed_story)), HasSubstr(part));
    }
}

TEST(ChangesTest, StepsCanUseWhatAChangeAdds) {
    EXPECT_EQ(
        validity_of(changed_story + "expect log-end(orders-1) > 0\nchange orders partitions 2"),
        "valid");
}

TEST(ChangesTest, PrintsTheUnchangedLinesAndTheChanges) {
    const std::string printed = print(parsed(
        changed_story + "task \"Do\" task.pt \"Faça\"\noffer p1  acks=0\nchange c1 commit  after"));

    for (const char* part : {"\ntask     \"Do\"\n",
                             "\ntask.pt  \"Faça\"\n",
                             "\noffer    p1 acks=0\n",
                             "commit before",
                             "\nchange   c1 commit after\n"})
        EXPECT_THAT(printed, HasSubstr(part));
    EXPECT_EQ(print(parsed(printed)), printed);
}

TEST(ChangesTest, AChangeOfThePrintedScenarioGivesTheSameRun) {
    const std::string change = "change orders replicas 3\n";

    const RunReport report = run_scenario(parsed(print(parsed(changed_story)) + change), 1);

    EXPECT_EQ(report.hash, run_scenario(parsed(changed_story + change), 1).hash);
    EXPECT_NE(report.hash, run_scenario(parsed(changed_story), 1).hash);
}

TEST(ChangesTest, AnErrorHasThePositionOfTheChangeOrOffer) {
    const std::vector<std::pair<std::string, std::string>> cases{
        {"change p2 acks=all", "x:7:8: unexpected word 'p2'"},
        {"change p1", "x:7:10: unexpected end"},
        {"change p1 acks=al", "x:7:11: unexpected word 'acks=al'"},
        {"change p1 idempotent\nchange p1 size 5", "x:7:21: an idempotent producer"},
        {"change p1 size 5\nchange orders replicas 4", "x:8:24: unexpected word '4'"},
        {"change cluster log.dirz=a\nchange p1 size 5", "x:7:8: unknown broker setting"},
        {"offer orders retention=5", "x:7:14: "},
        {"change p1 acks=all\noffer p1 idempotent", "x:8:20: an idempotent producer"},
        {"from acks", "x:7:1: from is not allowed here"}};

    for (const auto& [lines, start] : cases)
        EXPECT_THAT(validity_of(changed_story + lines), StartsWith(start));
}

TEST(ChangesTest, AnErrorInAnotherLineKeepsItsPosition) {
    EXPECT_THAT(validity_of("clustr brokers 1\nchange cluster reactors 2"), StartsWith("x:1:1: "));
    EXPECT_THAT(validity_of(changed_story + "topic a b\nchange p1 acks=0"), StartsWith("x:7:9: "));
}

TEST(ChangesTest, RejectsTooManyChanges) {
    std::string text = changed_story;
    for (int i = 0; i <= 100; ++i)
        text += "change p1 acks=0\n";

    EXPECT_THAT(validity_of(text), HasSubstr("at most 100"));
}

}  // namespace
}  // namespace glasslog::sim
