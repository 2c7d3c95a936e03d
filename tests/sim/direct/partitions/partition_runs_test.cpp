// Random runs of the correct protocol: all properties hold, runs are reproducible, and every
// command occurs.

#include "sim/direct/partitions/script.hpp"

#include <gtest/gtest.h>

#include <cstdlib>

namespace glasslog::sim::partitions {
namespace {

// GLASSLOG_DIRECT_SEEDS=N sets another number of runs.
std::uint64_t run_count(std::uint64_t usually) {
    const char* const wanted = std::getenv("GLASSLOG_DIRECT_SEEDS");
    return wanted == nullptr ? usually : std::strtoull(wanted, nullptr, 10);
}

TEST(PartitionRunsTest, RandomRunsHoldAndEveryCommandOccurs) {
    std::array<std::uint64_t, verb_count> applied{};
    for (std::uint64_t seed = 1; seed <= run_count(600); ++seed) {
        const RunReport report = explore({}, seed);
        ASSERT_FALSE(report.finding) << "seed " << seed << ": " << report.finding->text;
        for (std::size_t i = 0; i < verb_count; ++i)
            applied[i] += report.applied[i];
    }

    for (std::size_t i = 0; i < verb_count; ++i)
        EXPECT_GT(applied[i], 0U) << word(static_cast<Verb>(i)) << " never had an effect";
}

TEST(PartitionRunsTest, TheCommandsReproduceTheRun) {
    for (std::uint64_t seed = 1; seed <= 60; ++seed) {
        const RunReport report = explore({}, seed);

        const Replay again = replay(report.world, report.commands);

        EXPECT_EQ(again.digest, report.digest) << seed;
        EXPECT_EQ(again.steps, report.steps) << seed;
    }
}

}  // namespace
}  // namespace glasslog::sim::partitions
