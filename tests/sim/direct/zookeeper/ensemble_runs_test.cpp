// Random runs of the world of ZooKeeper, and their scripts.

#include "sim/direct/zookeeper/script.hpp"

#include <gtest/gtest.h>

namespace glasslog::sim::zk {
namespace {

TEST(EnsembleRunsTest, HoldAllPropertiesAndUseEveryCommand) {
    std::array<std::uint64_t, verb_count> applied{};

    for (std::uint64_t seed = 1; seed <= 40; ++seed) {
        const RunReport report = explore({}, seed);
        ASSERT_FALSE(report.finding) << "seed " << seed << ": " << report.finding->text;
        for (std::size_t i = 0; i < verb_count; ++i)
            applied.at(i) += report.applied.at(i);
    }

    for (std::size_t i = 0; i < verb_count; ++i)
        EXPECT_GT(applied.at(i), 0U) << word(static_cast<Verb>(i));
}

TEST(EnsembleRunsTest, TheTextOfARunReplaysTheSameFrames) {
    const RunReport report = explore({}, 5);
    const std::string written = script_text(direct::script_of_run<Simulation>(report, {}));

    const auto script = direct::ScriptReader<Simulation>("run").read(written);

    ASSERT_TRUE(script) << script.error().text();
    const auto result = direct::replay_commands<Simulation>(script->world, script->commands);
    EXPECT_EQ(result.applied, report.commands);
    EXPECT_EQ(result.digest, report.digest);
    EXPECT_NE(result.digest, explore({}, 6).digest);
}

TEST(EnsembleRunsTest, AViolationShrinksToAFewCommands) {
    ExploreOptions options;
    options.rules.ensemble.expiry = zookeeper::ExpiryRule::each_server;
    const RunReport report = explore(options, 1);
    ASSERT_TRUE(report.finding);

    const auto shrunk =
        direct::ScriptShrinker<Simulation>(direct::script_of_run<Simulation>(report, {}), 2'000)
            .run();

    EXPECT_TRUE(shrunk.is_minimal);
    EXPECT_LT(shrunk.script.commands.size() * 4, report.commands.size());
}

TEST(EnsembleRunsTest, RejectsInvalidCommands) {
    for (const char* line : {"fly 1", "get 1", "get 1 /c", "take", "take 300", "wait 1 2"})
        EXPECT_FALSE(parse_command(line, "here")) << line;

    EXPECT_NE(parse_command("get 1 /c", "here").error().text().find("get 1 /a 1"),
              std::string::npos);
}

}  // namespace
}  // namespace glasslog::sim::zk
