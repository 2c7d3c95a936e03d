// Commands and scripts of partitions as text, and the shrinker.

#include "sim/direct/partitions/script.hpp"

#include <gtest/gtest.h>

namespace glasslog::sim::partitions {
namespace {

TEST(PartitionScriptTest, RoundTripsCommands) {
    for (const char* const line : {"produce 1 0 1",
                                   "fetch 2",
                                   "fetch 2 1",
                                   "learn 3",
                                   "learn 3 1",
                                   "move 0 243",
                                   "power 1 2",
                                   "settle"}) {
        const auto command = parse_command(line, "x");

        ASSERT_TRUE(command) << line;
        EXPECT_EQ(text(*command), line);
    }
}

TEST(PartitionScriptTest, ReportsTheLineOfAMistake) {
    const auto script = parse_script("brokers 3\nfetch 2\nfetsch 2\n", "x.partitions");

    ASSERT_FALSE(script);
    EXPECT_EQ(script.error().where, "x.partitions:3");
    EXPECT_EQ(script.error().what, "unknown command 'fetsch'");
    EXPECT_FALSE(parse_script("brokers 30\n", "x"));
    EXPECT_FALSE(parse_script("rule commit=never\n", "x"));
    EXPECT_FALSE(parse_script("expect K99\n", "x"));
    EXPECT_FALSE(parse_script("fetch 1 2 3 4\n", "x"));
    EXPECT_FALSE(parse_script("fetch one\n", "x"));
}

TEST(PartitionScriptTest, AShrunkRunNeedsAllItsCommands) {
    const Mistake* const mistake = mistake_named("min-not-maximal-isr");
    ExploreOptions options;
    mistake->plant(options.rules);
    RunReport report = explore(options, 1);
    for (std::uint64_t seed = 2; !report.finding; ++seed)
        report = explore(options, seed);

    const Shrunk shrunk = shrink(script_of(report, {mistake}), 20'000);

    ASSERT_TRUE(shrunk.is_minimal);
    const auto again = parse_script(text(shrunk.script), "x");
    ASSERT_TRUE(again);
    EXPECT_EQ(text(*again), text(shrunk.script));
    EXPECT_TRUE(replay(again->world, again->commands).finding);
    for (std::size_t i = 0; i < again->commands.size(); ++i) {
        std::vector<Command> fewer = again->commands;
        fewer.erase(fewer.begin() + static_cast<std::ptrdiff_t>(i));
        const Replay result = replay(again->world, fewer);
        const bool is_same = result.finding && result.finding->property == *again->expected;
        EXPECT_FALSE(is_same) << "command " << i + 1 << " is not needed";
    }
}

}  // namespace
}  // namespace glasslog::sim::partitions
