// Each planted mistake of partitions has a script in scenarios/exhibits/partitions: with the
// mistake, the script breaks the named property; without it, all properties hold. Random runs find
// each mistake, too.

#include "sim/direct/partitions/script.hpp"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <iterator>
#include <string>

namespace glasslog::sim::partitions {
namespace {

namespace fs = std::filesystem;

const fs::path exhibits = fs::path(GLASSLOG_SOURCE_DIR) / "scenarios/exhibits/partitions";

// The maximum number of random runs to find a mistake.
constexpr std::uint64_t partition_seeds_max = 3'000;

Script script_of_exhibit(const Mistake& mistake) {
    const fs::path path = exhibits / (std::string(mistake.name) + ".partitions");
    std::ifstream stream(path);
    const std::string text{std::istreambuf_iterator<char>(stream), {}};
    auto script = parse_script(text, path.filename().string());
    EXPECT_TRUE(script) << (script ? "" : script.error().text());
    return script ? *script : Script{};
}

class PartitionExhibitTest : public testing::TestWithParam<const Mistake*> {};

TEST_P(PartitionExhibitTest, BreaksItsPropertyWithTheMistake) {
    const Script script = script_of_exhibit(*GetParam());

    const Replay result = replay(script.world, script.commands);

    ASSERT_EQ(script.planted.size(), 1U);
    EXPECT_EQ(script.planted[0]->name, GetParam()->name);
    ASSERT_TRUE(result.finding);
    ASSERT_TRUE(script.expected);
    EXPECT_EQ(result.finding->property->name, (*script.expected)->name);
}

TEST_P(PartitionExhibitTest, HoldsWithoutTheMistake) {
    Script script = script_of_exhibit(*GetParam());
    script.world.rules = {};
    script.world.watched = {};
    script.commands.push_back({.verb = Verb::settle});

    const Replay result = replay(script.world, script.commands);

    EXPECT_FALSE(result.finding) << result.finding->text;
    EXPECT_GT(result.steps, 0U);
}

TEST_P(PartitionExhibitTest, IsFoundByRandomRuns) {
    ExploreOptions options;
    GetParam()->plant(options.rules);

    std::uint64_t seed = 1;
    while (seed <= partition_seeds_max && !explore(options, seed).finding)
        ++seed;

    EXPECT_LE(seed, partition_seeds_max);
}

INSTANTIATE_TEST_SUITE_P(AllMistakes,
                         PartitionExhibitTest,
                         testing::ValuesIn(mistakes_of(sim::Simulation::partitions)),
                         [](const auto& instance) {
                             std::string name;
                             for (const char c : instance.param->name) {
                                 if (c != '-') name += c;
                             }
                             return name;
                         });

// The catalogue has the second script of a mistake.
TEST(PartitionExhibitsTest, EveryScriptBelongsToAMistake) {
    std::size_t count = 0;
    for (const auto& entry : fs::directory_iterator(exhibits)) {
        if (entry.path().stem() == "hw-truncation-divergence") continue;
        ++count;
        EXPECT_TRUE(find_mistake(entry.path().stem().string(), sim::Simulation::partitions, ""))
            << entry.path();
    }
    EXPECT_EQ(count, mistakes_of(sim::Simulation::partitions).size());
}

}  // namespace
}  // namespace glasslog::sim::partitions
