// Runs every offer of every exercise with several seeds: one offer solves it, and the others fail
// for the reason that the exercise is about.
//
// Seeds: GLASSLOG_SEEDS; else 3.

#include "sim/checkers/parse.hpp"
#include "sim/run/run.hpp"
#include "tests/support/seeds.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <set>
#include <string>
#include <vector>

namespace glasslog::sim {
namespace {

namespace fs = std::filesystem;
using testing::AllOf;
using testing::Ge;
using testing::HasSubstr;
using testing::Le;

const fs::path directory = fs::path(GLASSLOG_SOURCE_DIR) / "scenarios/lessons/exercises";

struct Exercise {
    std::string name;
    std::string solution;
    std::string failure;  // a part of the verdict without the solution
};

// In the order of the course.
const std::vector<Exercise> exercises{
    {"one-copy", "orders replicas 3", "acked records of p1 are lost"},
    {"stalled-link", "p1 acks=all", "acked records of p1 are lost"},
    {"late-reader", "cashier from earliest", "at-least-once violated"},
    {"blackout", "orders flush.messages=1", "acked records of p1 are lost"},
    {"long-break", "orders retention.ms=60000", "at-least-once violated"},
    {"no-response", "p1 idempotent", "expected duplicated(p1) == 0"},
    {"half-done", "cashier commit after", "at-least-once violated"},
    {"leader-returns",
     "orders unclean.leader.election.enable=false",
     "acked records of p1 are lost"},
    {"two-faults", "orders min.insync.replicas=2", "acked records of p1 are lost"},
    {"slow-worker", "cashier-1 batch 1", "at-most-once violated"}};

Scenario parsed(const std::string& text) {
    auto scenario = parse_scenario(text, "exercise");
    EXPECT_TRUE(scenario.has_value()) << scenario.error().text();
    return *std::move(scenario);
}

Scenario load(const Exercise& exercise, const std::string& change = "") {
    std::ifstream stream(directory / (exercise.name + ".scenario"));
    const std::string text{std::istreambuf_iterator<char>(stream), {}};
    return parsed(change.empty() ? text : text + "change " + change);
}

// Also checks that the run is short enough for a phone, and that it reaches every stop.
std::vector<RunReport> runs_of(const Scenario& scenario) {
    std::vector<RunReport> reports;
    for (const std::uint64_t seed : support::chosen_seeds(3)) {
        reports.push_back(run_scenario(scenario, seed));
        EXPECT_LE(reports.back().event_count, 15'000U) << seed;
        for (const std::string& problem : reports.back().problems) {
            const bool is_final = problem.find(" violated at ") != std::string::npos ||
                                  problem.find(": expected ") != std::string::npos;
            EXPECT_TRUE(is_final) << seed << ": " << problem;
        }
    }
    return reports;
}

std::ptrdiff_t character_count(const std::string& utf8) {
    return std::ranges::count_if(utf8, [](char c) { return (c & 0xc0) != 0x80; });
}

class ExerciseTest : public testing::TestWithParam<Exercise> {};

TEST_P(ExerciseTest, TheSolutionIsOfferedAndHolds) {
    const Scenario scenario = load(GetParam(), GetParam().solution);

    EXPECT_EQ(std::ranges::count(scenario.offers, scenario.changes.front()), 1);
    for (const RunReport& report : runs_of(scenario))
        ASSERT_EQ(report.code, RunCode::holds) << report_text(report);
}

TEST_P(ExerciseTest, FailsUnchangedAndWithEveryOtherOffer) {
    std::set<std::string> changes{""};
    for (const Change& offer : load(GetParam()).offers)
        changes.insert(print(offer));
    changes.erase(GetParam().solution);

    for (const std::string& change : changes) {
        SCOPED_TRACE(change);
        for (const RunReport& report : runs_of(load(GetParam(), change)))
            ASSERT_THAT(report.verdict, HasSubstr(GetParam().failure)) << report_text(report);
    }
}

TEST_P(ExerciseTest, FailsIfNothingIsWritten) {
    Scenario scenario = load(GetParam(), load(GetParam()).loads.front().client + " count 0");
    for (Block& block : scenario.blocks)
        std::erase_if(block.steps,
                      [](const Step& step) { return std::holds_alternative<SendStep>(step); });

    EXPECT_EQ(run_scenario(scenario, 1).code, RunCode::violated);
}

// The window appends the change to the header of a trace.
TEST_P(ExerciseTest, ThePrintedExerciseHasTheSameRun) {
    const std::string solution = GetParam().solution;

    const Scenario again = parsed(print(load(GetParam())) + "change " + solution);

    EXPECT_EQ(run_scenario(again, 1).hash, run_scenario(load(GetParam(), solution), 1).hash);
}

TEST_P(ExerciseTest, HasATaskAndAnExplanationInBothLanguages) {
    const Scenario scenario = load(GetParam());

    for (const std::string& text : {scenario.task, scenario.task_pt})
        EXPECT_THAT(character_count(text), AllOf(Ge(1), Le(150))) << text;
    for (const std::string& text : {scenario.about, scenario.about_pt, scenario.focus})
        EXPECT_NE(text, "");
    EXPECT_THAT(std::ssize(scenario.offers), AllOf(Ge(4), Le(5)));
    EXPECT_LE(std::ssize(scenario.loads), 3);
}

TEST(ExercisesTest, EachFileIsListedAtItsPlaceInTheCourse) {
    std::int32_t position = 0;

    for (const Exercise& exercise : exercises)
        EXPECT_EQ(load(exercise).course.position, ++position) << exercise.name;

    EXPECT_EQ(std::distance(fs::directory_iterator(directory), {}), position);
}

std::string test_name(const testing::TestParamInfo<Exercise>& exercise) {
    std::string name = exercise.param.name;
    std::erase(name, '-');
    return name;
}

INSTANTIATE_TEST_SUITE_P(All, ExerciseTest, testing::ValuesIn(exercises), test_name);

}  // namespace
}  // namespace glasslog::sim
