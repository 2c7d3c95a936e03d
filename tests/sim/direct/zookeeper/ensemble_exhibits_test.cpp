// Each planted mistake of ZooKeeper has a script in scenarios/exhibits/zookeeper-direct: with the
// mistake, the script breaks the named property; without it, all properties hold. Random runs find
// each mistake, too.

#include "sim/direct/zookeeper/script.hpp"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <iterator>

namespace glasslog::sim::zk {
namespace {

const std::filesystem::path exhibit_folder =
    std::filesystem::path(GLASSLOG_SOURCE_DIR) / "scenarios/exhibits/zookeeper-direct";

// The maximum number of random runs to find a mistake.
constexpr std::uint64_t finding_seeds_max = 500;

// This mistake fails a CHECK, which ends the process.
constexpr std::string_view aborting_exhibit = "zk-unappliable-write";
constexpr const char* abort_message = "has no TTL mode";

Script script_of_exhibit(const Mistake& mistake) {
    const std::string name = std::string(mistake.name) + ".zookeeper";
    std::ifstream stream(exhibit_folder / name);
    const std::string text{std::istreambuf_iterator<char>(stream), {}};
    auto script = direct::ScriptReader<Simulation>(name).read(text);
    EXPECT_TRUE(script) << (script ? "" : script.error().text());
    return script ? *script : Script{};
}

std::optional<Finding> finding_of(const Script& script) {
    return direct::replay_commands<Simulation>(script.world, script.commands).finding;
}

bool is_found(const Mistake& mistake) {
    ExploreOptions options;
    mistake.plant(options.rules);
    for (std::uint64_t seed = 1; seed <= finding_seeds_max; ++seed) {
        if (explore(options, seed).finding) return true;
    }
    return false;
}

class EnsembleExhibitTest : public testing::TestWithParam<const Mistake*> {};

TEST_P(EnsembleExhibitTest, BreaksItsPropertyWithTheMistake) {
    const Script script = script_of_exhibit(*GetParam());
    ASSERT_EQ(script.planted.size(), 1U);
    EXPECT_EQ(script.planted[0]->name, GetParam()->name);
    if (GetParam()->name == aborting_exhibit) {
        EXPECT_DEATH(finding_of(script), abort_message);
        return;
    }

    const std::optional<Finding> finding = finding_of(script);

    ASSERT_TRUE(finding);
    ASSERT_TRUE(script.expected);
    EXPECT_EQ(finding->property->name, (*script.expected)->name);
}

TEST_P(EnsembleExhibitTest, HoldsWithoutTheMistake) {
    Script script = script_of_exhibit(*GetParam());
    ASSERT_FALSE(script.commands.empty());
    script.world.rules = {};
    script.world.watched = {};
    script.commands.push_back({.verb = Verb::settle});

    const std::optional<Finding> finding = finding_of(script);

    EXPECT_FALSE(finding) << finding->text;
}

TEST_P(EnsembleExhibitTest, IsFoundByRandomRuns) {
    if (GetParam()->name == aborting_exhibit) {
        EXPECT_DEATH(is_found(*GetParam()), abort_message);
    } else {
        EXPECT_TRUE(is_found(*GetParam()));
    }
}

INSTANTIATE_TEST_SUITE_P(AllMistakes,
                         EnsembleExhibitTest,
                         testing::ValuesIn(mistakes_of(sim::Simulation::zookeeper)),
                         [](const auto& instance) {
                             std::string name(instance.param->name);
                             std::erase(name, '-');
                             return name;
                         });

TEST(EnsembleExhibitsTest, EveryScriptBelongsToAMistake) {
    const auto count = std::distance(std::filesystem::directory_iterator(exhibit_folder), {});

    EXPECT_EQ(count, std::ssize(mistakes_of(sim::Simulation::zookeeper)));
}

}  // namespace
}  // namespace glasslog::sim::zk
