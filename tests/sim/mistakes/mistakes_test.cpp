// The catalogue of planted mistakes is complete and unambiguous, and its errors help.

#include "sim/mistakes/mistakes.hpp"

#include "sim/checkers/parse.hpp"

#include <gtest/gtest.h>

namespace glasslog::sim {
namespace {

void expect_complete(const Mistake& mistake) {
    SCOPED_TRACE(mistake.name);
    EXPECT_TRUE(mistake.about.ends_with('.'));
    EXPECT_NE(mistake.plant, nullptr);
    EXPECT_EQ(mistake_named(mistake.name), &mistake);
}

TEST(MistakesTest, EachHasASentenceAndANameOfItsOwn) {
    for (const MistakeGroup& group : mistake_groups()) {
        for (const Mistake& mistake : group.mistakes)
            expect_complete(mistake);
    }
}

TEST(MistakesTest, SuggestsASimilarName) {
    const auto scenario = parse_scenario("mistake fsync-gat\ncluster brokers b1\n", "x");

    ASSERT_FALSE(scenario);
    EXPECT_EQ(scenario.error().where, "x");
    EXPECT_EQ(scenario.error().line, 1);
    EXPECT_EQ(scenario.error().column, 9);
    EXPECT_EQ(scenario.error().hint, "did you mean 'fsync-gate'?");
}

TEST(MistakesTest, SaysWhereAMistakeCanBePlanted) {
    const auto mistake = find_mistake("zombie-fetcher", Simulation::raft, "here");

    ASSERT_FALSE(mistake);
    EXPECT_EQ(mistake.error().hint, "it is for 'scenario, direct partitions'");
}

}  // namespace
}  // namespace glasslog::sim
