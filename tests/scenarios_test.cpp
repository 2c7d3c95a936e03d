// Runs every .scenario under scenarios/ with several seeds: lessons hold, their twins fail for the
// expected reason and hold without their mistake, and every fault has an effect.
//
//   scenarios_test [--gtest_filter=…]
//
// Seeds: GLASSLOG_SEEDS; else 2, with GLASSLOG_EXPLORE 10, and with GLASSLOG_FULL as well 1000.

#include "sim/checkers/parse.hpp"
#include "sim/run/run.hpp"
#include "tests/support/seeds.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <functional>
#include <iterator>
#include <map>
#include <ranges>
#include <set>
#include <string>
#include <vector>

namespace glasslog::sim {
namespace {

namespace fs = std::filesystem;
using testing::HasSubstr;

std::string read(const fs::path& path) {
    std::ifstream stream(path);
    return {std::istreambuf_iterator<char>(stream), {}};
}

// Relative to scenarios/, sorted.
std::vector<std::string> all_files() {
    const fs::path root = fs::path(GLASSLOG_SOURCE_DIR) / "scenarios";
    std::vector<std::string> files;
    for (const auto& entry : fs::recursive_directory_iterator(root)) {
        const std::string file = fs::relative(entry.path(), root).string();
        if (file.ends_with(".scenario")) files.push_back(file);
    }
    std::ranges::sort(files);
    return files;
}

bool is_exhibit(const std::string& file) {
    return file.starts_with("exhibits/");
}

// The exhibits have tests of their own.
std::vector<std::string> scenario_files() {
    std::vector<std::string> files = all_files();
    std::erase_if(files, is_exhibit);
    return files;
}

auto parse_file(const std::string& file) {
    return parse_scenario(read(fs::path(GLASSLOG_SOURCE_DIR) / "scenarios" / file), file);
}

Scenario load(const std::string& file) {
    auto scenario = parse_file(file);
    EXPECT_TRUE(scenario.has_value()) << scenario.error().text();
    return *std::move(scenario);
}

std::uint64_t default_seed_count() {
    if (std::getenv("GLASSLOG_EXPLORE") == nullptr) return 2;
    return std::getenv("GLASSLOG_FULL") == nullptr ? 10 : 1000;
}

// A part of the verdict with which each twin must fail.
const std::string& expected_failure(const std::string& file) {
    static const std::map<std::string, std::string> reasons{
        {"regressions/deleted-marker-twin.scenario", "last-stable(orders-0) == high-watermark"},
        {"regressions/share/early-letter-twin.scenario", "has a dead letter, but was accepted"},
        {"regressions/share/late-letters-twin.scenario", "archived without its dead letter"},
        {"regressions/share/first-start-twin.scenario", "no-record-passed violated"},
        {"regressions/share/unwritten-acceptance-twin.scenario", "accepted-stays"},
        {"regressions/tiered/aborted-in-store-twin.scenario", "no-aborted-read"},
        {"regressions/tiered/dead-store-twin.scenario", "neither on the disk nor in the store"},
        {"regressions/tiered/new-leader-twin.scenario", "tiers-complete violated"},
        {"regressions/tiered/total-retention-twin.scenario", "but retention.bytes is"},
        {"regressions/tiered/unclean-election-twin.scenario", "neither on the disk nor"},
        {"regressions/tiered/wiped-follower-twin.scenario", "no-aborted-read"},
        {"lessons/twins/the-bill.scenario", "expected consumed(accountant) == 7"},
        {"lessons/twins/queue-or-log.scenario", "worked-in-order violated"},
        {"lessons/twins/poison-record.scenario", "delivery-limit violated"},
        {"lessons/twins/lock-timeout.scenario", "worked-once violated"},
        {"lessons/twins/acks.scenario", "expected lost(shop) == 0"},
        {"lessons/twins/cut-off-leader.scenario", "no follower took over"},
        {"lessons/twins/leader-crash.scenario", "no follower took over"},
        {"lessons/twins/rolling-restart.scenario", "no follower took over"},
        {"lessons/twins/slow-follower.scenario", "expected failed(shop) == 0"},
        {"lessons/twins/unclean-election.scenario", "no follower took over"},
        {"lessons/twins/bit-flip.scenario", "cannot read the log"},
        {"lessons/twins/blackout.scenario", "expected lost(shop) == 0"},
        {"lessons/twins/controller-failover.scenario", "no controller took over"},
        {"lessons/twins/cut-off-controller.scenario", "epoch({F}) == EPOCH"},
        {"lessons/twins/quorum-power-loss.scenario", "acked-topics-kept violated"},
        {"lessons/twins/more-partitions.scenario", "expected log-end(orders-2) > 0"},
        {"lessons/twins/group-sharing.scenario", "expected processed-by(cook-2) == 0"},
        {"lessons/twins/member-crash.scenario", "no member took over"},
        {"lessons/twins/member-joins.scenario", "the whole group had to stop"},
        {"lessons/twins/retry-order.scenario", "expected failed(manager) == 0"},
        {"lessons/twins/slow-member.scenario", "orders-0 goes back from 6 to 3"},
        {"lessons/twins/commit-order.scenario", "expected processed-twice(billing) == 0"},
        {"lessons/twins/textbook.scenario", "no follower took over"},
        {"lessons/twins/restaurant.scenario", "expected processed-by(salad-chef) == 6"},
        {"lessons/twins/what-is-a-log.scenario", "expected consumed(kitchen) == 6"},
        {"lessons/twins/consumer-away.scenario", "expected processed-twice(billing) == 0"},
        {"lessons/twins/batch-or-stream.scenario", "the fraud was seen too late"},
        {"lessons/twins/online-shop.scenario", "expected total(dashboard) == 6"},
        {"lessons/twins/keys-and-order.scenario", "expected reordered(cashier) == 0"},
        {"lessons/twins/retention.scenario", "expected log-start(orders-0) > 0"},
        {"lessons/twins/fourth-broker.scenario", "expected in-sync-on(b4) > 0"},
        {"lessons/twins/idempotence.scenario", "acked-records-kept violated"},
        {"lessons/twins/transaction.scenario", "expected consumed(statement) == 6"},
        {"lessons/twins/zombie.scenario", "expected consumed(bank) == 3"},
        {"lessons/twins/read-committed.scenario", "no-aborted-read violated"},
        {"lessons/twins/compaction.scenario", "expected keys(till) == 2"},
        {"lessons/twins/connectors.scenario", "consumed(sink) == 4, but the left side was 7"},
        {"lessons/twins/stream-job.scenario", "total(display) == 6, but the left side was 2"},
        {"lessons/twins/schema-change.scenario", "consumed(cashier) == 4, but the left side was 3"},
        {"lessons/twins/znode-election.scenario", "no controller took over"},
        {"lessons/twins/two-controllers.scenario", "expected tokens-stale({F}) == 0"},
        {"lessons/twins/fencing-token.scenario", "lock-exclusion violated"},
        {"lessons/twins/watches.scenario", "copy(app) == 60, but the left side was 20"},
        {"lessons/twins/herd.scenario", "wake-ups(/herd) == 4, but the left side was 10"},
        {"lessons/twins/why-kraft.scenario", "the new controller took too long"},
        {"lessons/twins/tls.scenario", "expected overheard-records(market) == 0"},
        {"lessons/twins/scram.scenario", "expected overheard-passwords(app) == 0"},
        {"lessons/twins/acls.scenario", "expected consumed(intern) == 0"},
        {"lessons/twins/certificate.scenario", "the producer did not continue"},
        {"lessons/twins/power-loss.scenario", "has an incomplete or invalid batch"}};
    static const std::string unknown = "add the twin to expected_failure()";
    const auto found = reasons.find(file);
    return found == reasons.end() ? unknown : found->second;
}

bool is_in_course(const std::string& file) {
    return file.starts_with("lessons/");
}

// The verdicts of the exercises are tested by scenarios/exercises_test.cpp.
bool is_exercise(const std::string& file) {
    return file.starts_with("lessons/exercises/");
}

// The trace hash of seed 1, in hexadecimal. It is the same for every compiler and system, unless a
// version of a compression library packs the scenario's batches differently.
std::string recorded_hash(const std::string& file) {
    std::ifstream lines(GLASSLOG_SOURCE_DIR "/tests/golden/scenario_hashes.txt");
    for (std::string name, hash; lines >> name >> hash;) {
        if (name == file) return hash;
    }
    return "not recorded";
}

void expect_recorded_hash(const std::string& file, const RunReport& report) {
    EXPECT_EQ(fmt::format("{:016x}", report.hash), recorded_hash(file))
        << "if " << file << " is meant to change, run tests/golden/record_hashes.sh";
}

TEST(RecordedHashTest, ExercisesAndExhibitsHaveTheirs) {
    for (const std::string& file : all_files()) {
        // This exhibit shows a server that ends at a CHECK, so its run has no hash.
        if (file.ends_with("/zk-unappliable-write.scenario")) continue;
        if (is_exercise(file) || is_exhibit(file))
            expect_recorded_hash(file, run_scenario(load(file), 1));
    }
}

// Each suite gets the files that its tests apply to, and GoogleTest fails one that gets none.
class ScenarioFile : public testing::TestWithParam<std::string> {};

class ShrunkFailure : public ScenarioFile {};

class WrittenScenario : public ScenarioFile {};

class ScenarioWithMistake : public ScenarioFile {};

class LessonFile : public ScenarioFile {};

class FileOfTheCourse : public ScenarioFile {};

// These are failures of the fuzzer in their smallest form: faults of the broker, and false alarms.
bool is_shrunk(const std::string& file) {
    return file.starts_with("regressions/found/") || file.starts_with("regressions/allowed/");
}

// Only its own seed is sure to reach the situation. With another one, a fault may have no effect,
// or strike where it takes the only copy. So `always strict` binds only that seed and seed 1.
TEST_P(ShrunkFailure, HoldsWithItsOwnSeed) {
    Scenario scenario = load(GetParam());

    const RunReport own = run_scenario(scenario, scenario.seed);

    EXPECT_EQ(own.code, RunCode::holds) << report_text(own);
    const bool explores = std::getenv("GLASSLOG_EXPLORE") != nullptr;
    for (const std::uint64_t seed : support::chosen_seeds(explores ? default_seed_count() : 1)) {
        scenario.is_always_strict = scenario.is_always_strict && seed == 1;
        const RunReport report = seed == scenario.seed ? own : run_scenario(scenario, seed);
        ASSERT_NE(report.code, RunCode::violated) << report_text(report);
        if (seed == 1) expect_recorded_hash(GetParam(), report);
    }
}

bool is_written(const std::string& file) {
    return !is_exercise(file) && !is_shrunk(file);
}

TEST_P(WrittenScenario, HasTheExpectedVerdictWithEverySeed) {
    const Scenario scenario = load(GetParam());
    const bool is_twin = !scenario.twin_of.empty();
    // Lessons have few records, so that each one can be seen.
    const std::int64_t load_min = is_in_course(GetParam()) ? 5 : 100;
    std::map<std::string, bool> is_reached;  // by the text of a `sometimes` line

    // A `sometimes` line gets up to five seeds.
    const bool are_seeds_chosen = std::getenv("GLASSLOG_SEEDS") != nullptr;
    for (const std::uint64_t seed : support::chosen_seeds(std::max(default_seed_count(), 5UL))) {
        const bool are_all_reached =
            std::ranges::count(is_reached | std::views::values, false) == 0;
        if (!are_seeds_chosen && seed > default_seed_count() && are_all_reached) break;
        const RunReport report = run_scenario(scenario, seed);
        const RunCode expected = is_twin ? RunCode::violated : RunCode::holds;
        ASSERT_EQ(report.code, expected) << report_text(report);
        if (seed == 1) expect_recorded_hash(GetParam(), report);
        const std::int64_t kafka_load = report.acked + 30 * report.topics_acked;
        ASSERT_GT(scenario.brokers.empty() ? report.znode_changes : kafka_load, load_min)
            << report_text(report);
        for (const Mark& mark : report.marks)
            is_reached[mark.text] |= mark.is_reached;
        if (!is_twin) continue;
        ASSERT_THAT(report.verdict, HasSubstr(expected_failure(GetParam()))) << seed;
    }
    if (are_seeds_chosen) return;
    EXPECT_THAT(is_reached, testing::Each(testing::Pair(testing::_, true)));
}

bool has_mistake(const std::string& file) {
    const auto scenario = parse_file(file);
    return scenario && !scenario->mistake.empty();
}

// Otherwise the twin would fail for another reason than its mistake.
TEST_P(ScenarioWithMistake, HoldsWithoutIt) {
    Scenario scenario = load(GetParam());
    scenario.mistake.clear();

    for (const std::uint64_t seed : support::chosen_seeds(default_seed_count())) {
        const RunReport report = run_scenario(scenario, seed);
        ASSERT_EQ(report.code, RunCode::holds) << report_text(report);
    }
}

TEST_P(ScenarioFile, PrintsAsAScenarioThatParsesToTheSame) {
    const Scenario scenario = load(GetParam());
    const std::string printed = print(scenario);

    const auto again = parse_scenario(printed, "printed");

    ASSERT_TRUE(again.has_value()) << again.error().text() << "\n" << printed;
    EXPECT_EQ(print(*again), printed);
}

TEST_P(LessonFile, HasATwin) {
    const std::string twin = "lessons/twins/" + fs::path(GetParam()).filename().string();

    EXPECT_EQ(load(twin).twin_of, load(GetParam()).title);
}

template <typename T>
std::vector<T> steps_of(const Scenario& scenario) {
    std::vector<T> found;
    for (const Block& block : scenario.blocks) {
        for (const Step& step : block.steps) {
            if (const T* const one = std::get_if<T>(&step)) found.push_back(*one);
        }
    }
    return found;
}

template <typename T>
bool has_step(const Block& block) {
    return std::ranges::any_of(block.steps,
                               [](const Step& step) { return std::holds_alternative<T>(step); });
}

// A simulation cannot prove these figures. failover_layout_test.cpp checks them.
bool draws_measurements(const Block& block) {
    return std::ranges::any_of(block.steps, [](const Step& step) {
        const auto* const draw = std::get_if<DrawStep>(&step);
        return draw != nullptr &&
               std::ranges::count(draw->details, trace::StageDetail::failover) > 0;
    });
}

std::ptrdiff_t character_count(const std::string& utf8) {
    return std::ranges::count_if(utf8, [](char c) { return (c & 0xc0) != 0x80; });
}

bool is_lesson(const std::string& file) {
    return fs::path(file).parent_path() == "lessons";
}

TEST_P(FileOfTheCourse, HasShortSentencesInBothLanguages) {
    const Scenario scenario = load(GetParam());

    EXPECT_NE(scenario.title_pt, "");
    EXPECT_GE(std::ssize(steps_of<SayStep>(scenario)), is_lesson(GetParam()) ? 3 : 1);
    for (const SayStep& say : steps_of<SayStep>(scenario)) {
        EXPECT_NE(say.pt, "") << say.en;
        EXPECT_LE(character_count(say.en), 150) << say.en;
        EXPECT_LE(character_count(say.pt), 150) << say.pt;
    }
    for (const AskStep& ask : steps_of<AskStep>(scenario))
        EXPECT_NE(ask.pt.text, "") << ask.en.text;
    for (const TryStep& suggestion : steps_of<TryStep>(scenario)) {
        EXPECT_NE(suggestion.pt, "") << suggestion.en;
        // Lessons also play on phones.
        EXPECT_THAT(suggestion.en,
                    testing::Not(testing::ContainsRegex("[Pp]ress |[Cc]lick |drag ")));
    }
}

TEST_P(LessonFile, AsksAQuestionThatTheRunAnswers) {
    const Scenario scenario = load(GetParam());

    EXPECT_FALSE(steps_of<AskStep>(scenario).empty());
    EXPECT_EQ(steps_of<RevealStep>(scenario).size(), steps_of<AskStep>(scenario).size());
    for (const Block& block : scenario.blocks) {
        const bool is_proof = std::holds_alternative<When>(block.trigger) ||
                              has_step<CheckStep>(block) || draws_measurements(block);
        EXPECT_TRUE(is_proof || !has_step<RevealStep>(block)) << "line " << block.place.line;
    }
    EXPECT_FALSE(steps_of<HighlightStep>(scenario).empty());
    EXPECT_FALSE(steps_of<ShowStep>(scenario).empty());
    EXPECT_TRUE(has_step<TryStep>(scenario.blocks.back()));
}

// The GUI runs the printed scenario again, with branch lines.
TEST_P(LessonFile, HasTheSameRunWhenItIsPrinted) {
    const Scenario scenario = load(GetParam());

    const auto again = parse_scenario(print(scenario), "printed");

    EXPECT_EQ(run_scenario(*again, 1).hash, run_scenario(scenario, 1).hash);
}

TEST(CourseTest, EachLessonHasItsOwnPlaceAndADescription) {
    std::set<std::pair<std::int32_t, std::int32_t>> places;

    for (const std::string& file : scenario_files()) {
        if (!is_lesson(file)) continue;
        const Scenario lesson = load(file);
        EXPECT_GT(lesson.course.session, 0) << file;
        EXPECT_TRUE(places.emplace(lesson.course.session, lesson.course.position).second) << file;
        EXPECT_NE(lesson.about, "") << file;
        EXPECT_NE(lesson.about_pt, "") << file;
    }

    EXPECT_GE(places.size(), 20U);
}

std::string test_name(const testing::TestParamInfo<std::string>& file) {
    std::string name = file.param.substr(0, file.param.rfind('.'));
    std::erase_if(name, [](char c) { return !std::isalnum(static_cast<unsigned char>(c)); });
    return name;
}

auto files_where(bool (*applies)(const std::string&)) {
    std::vector<std::string> files = scenario_files();
    std::erase_if(files, std::not_fn(applies));
    return testing::ValuesIn(files);
}

INSTANTIATE_TEST_SUITE_P(All, ScenarioFile, testing::ValuesIn(scenario_files()), test_name);
INSTANTIATE_TEST_SUITE_P(All, ShrunkFailure, files_where(is_shrunk), test_name);
INSTANTIATE_TEST_SUITE_P(All, WrittenScenario, files_where(is_written), test_name);
INSTANTIATE_TEST_SUITE_P(All, ScenarioWithMistake, files_where(has_mistake), test_name);
INSTANTIATE_TEST_SUITE_P(All, LessonFile, files_where(is_lesson), test_name);
INSTANTIATE_TEST_SUITE_P(All, FileOfTheCourse, files_where(is_in_course), test_name);

}  // namespace
}  // namespace glasslog::sim
