// Runs of many seeds in forked processes.

#include "cli/sim/campaign.hpp"

#include "cli/sim/aborts.hpp"
#include "cli/sim/workers.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <set>
#include <string>
#include <vector>

namespace glasslog::cli {
namespace {

using testing::HasSubstr;

std::string report_of(std::uint64_t seed) {
    return fmt::format(R"({{"code":0,"verdict":"","hash":"{:x}","events":1,"faults":[]}})", seed);
}

std::string summary(const RunSeed& run, sim::SeedRange seeds, ExitCode expected) {
    testing::internal::CaptureStdout();
    const ExitCode code = run_campaign(run, seeds, 2, Output::text);
    EXPECT_EQ(code, expected);
    return testing::internal::GetCapturedStdout();
}

TEST(CampaignTest, SeedsAreACountOrARange) {
    EXPECT_THAT(sim::parse_seeds("20").value(), testing::FieldsAre(1U, 20U));
    EXPECT_THAT(sim::parse_seeds("7..9").value(), testing::FieldsAre(7U, 9U));
    for (const char* const text : {"", "0", "-1", "9..1", "1..", "many", "18446744073709551616"})
        EXPECT_FALSE(sim::parse_seeds(text).has_value()) << text;
}

TEST(CampaignTest, RunsEverySeedOnce) {
    EXPECT_THAT(summary(report_of, {3, 11}, static_cast<ExitCode>(0)),
                HasSubstr("9 seeds, 9 different hashes, 9 events, 0 findings"));
}

TEST(CampaignTest, ReportsAnAbortAndRunsTheOtherSeeds) {
    const RunSeed run = [](std::uint64_t seed) {
        if (seed == 3 || seed == 5 || seed == 10) std::abort();
        return report_of(seed);
    };

    const std::string text = summary(run, {1, 10}, static_cast<ExitCode>(1));

    EXPECT_THAT(text, HasSubstr("7 seeds, 7 different hashes, 7 events, 3 findings"));
    EXPECT_THAT(text, HasSubstr("seed 3: the simulator process killed by signal 6"));
    EXPECT_THAT(text, HasSubstr("seed 10: "));
}

TEST(CampaignTest, AnAbortOutsideOfAWorkerEndsWithTheCodeOfAnInternalError) {
    const auto abort_everywhere = [] {
        exit_on_abort();
        const RunSeed run = [](std::uint64_t) -> std::string { std::abort(); };
        if (summary(run, {1, 1}, ExitCode::failed).find("signal 6") != std::string::npos)
            std::abort();
    };

    EXPECT_EXIT(abort_everywhere(), testing::ExitedWithCode(70), "");
}

std::string failure_of(std::uint64_t seed) {
    return fmt::format(
        R"({{"seed":{0},"code":1,"verdict":"bad {0}","hash":"{0:x}","events":1,"faults":[]}})",
        seed);
}

// One of the two workers is slow.
std::string slow_failure_of(std::uint64_t seed) {
    std::set<std::uint64_t> busy;
    while (seed % 2 == 1 && busy.size() < 50'000)
        busy.insert(busy.size() * seed);
    if (seed == 4) std::abort();
    return failure_of(seed);
}

TEST(CampaignTest, PrintsTheFirstFindingsInTheOrderOfSeeds) {
    const std::string text = summary(slow_failure_of, {1, 13}, static_cast<ExitCode>(1));

    EXPECT_THAT(text,
                HasSubstr("  seed 1: bad 1\n  seed 2: bad 2\n  seed 3: bad 3\n  seed 4: the"));
    EXPECT_THAT(text, HasSubstr("  seed 10: bad 10\n  … and 3 more\n"));
}

TEST(CampaignTest, PrintsJsonInTheOrderOfSeeds) {
    testing::internal::CaptureStdout();
    EXPECT_EQ(run_campaign(slow_failure_of, {1, 5}, 2, Output::json), static_cast<ExitCode>(1));
    const std::string text = testing::internal::GetCapturedStdout();

    EXPECT_EQ(
        text,
        failure_of(1) + "\n" + failure_of(2) + "\n" + failure_of(3) + "\n" + failure_of(5) + "\n");
}

TEST(CampaignTest, ReportsSeedsWithoutAReport) {
    const RunSeed run = [](std::uint64_t seed) {
        if (seed == 2) std::_Exit(0);  // as if all were well
        return report_of(seed);
    };

    EXPECT_THAT(summary(run, {1, 10}, static_cast<ExitCode>(1)),
                HasSubstr("5 of 10 seeds returned no report"));
}

TEST(WorkersTest, EndsAJobThatHangsAndRunsTheOthers) {
    const auto run = [](std::uint64_t job) {
        for (volatile bool hangs = job == 2; hangs;) {
        }
        return std::string("done");
    };
    std::vector<std::string> results;
    const auto take = [&](const JobResult& ended) {
        results.push_back(ended.is_overdue ? "overdue" : ended.line.value_or(""));
    };

    ASSERT_TRUE(
        run_jobs({.last = 3, .run = run, .take = take, .cpu_time_max = Duration::seconds(1)}));

    EXPECT_THAT(results, testing::ElementsAre("done", "overdue", "done"));
}

}  // namespace
}  // namespace glasslog::cli
