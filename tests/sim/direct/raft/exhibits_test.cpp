// Each planted mistake has a script in scenarios/exhibits/direct: with the mistake, the script
// breaks the named property; without it, all properties hold. Random runs find each mistake, too.

#include "sim/direct/raft/script.hpp"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <iterator>
#include <string>

namespace glasslog::sim::direct {
namespace {

namespace fs = std::filesystem;

// The maximum number of random runs to find a mistake.
constexpr std::uint64_t seeds_max = 600;

Script exhibit(const Mistake& mistake) {
    const fs::path path = fs::path(GLASSLOG_SOURCE_DIR) / "scenarios/exhibits/direct" /
                          (std::string(mistake.name) + ".direct");
    std::ifstream stream(path);
    const std::string text{std::istreambuf_iterator<char>(stream), {}};
    auto script = parse_script(text, path.filename().string());
    EXPECT_TRUE(script) << (script ? "" : script.error().text());
    return script ? *script : Script{};
}

class ExhibitTest : public testing::TestWithParam<const Mistake*> {};

TEST_P(ExhibitTest, BreaksItsPropertyWithTheMistake) {
    const Script script = exhibit(*GetParam());

    const Replay result = replay(script.world, script.pace, script.commands);

    ASSERT_EQ(script.planted.size(), 1U);
    EXPECT_EQ(script.planted[0]->name, GetParam()->name);
    ASSERT_TRUE(result.finding);
    ASSERT_TRUE(script.expected);
    EXPECT_EQ(result.finding->property->name, (*script.expected)->name);
}

TEST_P(ExhibitTest, HoldsWithoutTheMistake) {
    Script script = exhibit(*GetParam());
    script.world.rules = {};
    script.world.watched = {};

    const Replay result = replay(script.world, script.pace, script.commands);

    EXPECT_FALSE(result.finding) << result.finding->text;
    EXPECT_GT(result.steps, 0U);
}

TEST_P(ExhibitTest, IsFoundByRandomRuns) {
    ExploreOptions options;
    GetParam()->plant(options.rules);
    // The loss in figure 8 is rare, but the commit that leads to it is not.
    const bool is_rare = GetParam()->name == "raft-figure-8";
    options.watched = {is_rare ? &property::ready_at_epoch_start : *exhibit(*GetParam()).expected};

    std::uint64_t seed = 1;
    while (seed <= seeds_max && !explore(options, seed).finding)
        ++seed;

    EXPECT_LE(seed, seeds_max);
}

INSTANTIATE_TEST_SUITE_P(AllMistakes,
                         ExhibitTest,
                         testing::ValuesIn(mistakes_of(sim::Simulation::raft)),
                         [](const auto& instance) {
                             std::string name;
                             for (const char c : instance.param->name) {
                                 if (c != '-') name += c;
                             }
                             return name;
                         });

TEST(ExhibitsTest, EveryScriptBelongsToAMistake) {
    std::size_t count = 0;
    const fs::path folder = fs::path(GLASSLOG_SOURCE_DIR) / "scenarios/exhibits/direct";
    for (const auto& entry : fs::directory_iterator(folder)) {
        if (entry.path().extension() != ".direct") continue;
        ++count;
        EXPECT_TRUE(find_mistake(entry.path().stem().string(), sim::Simulation::raft, ""))
            << entry.path();
    }
    EXPECT_EQ(count, mistakes_of(sim::Simulation::raft).size());
}

}  // namespace
}  // namespace glasslog::sim::direct
