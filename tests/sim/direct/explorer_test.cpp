// What the explorer and the shrinker do for every model: random runs of the correct protocols hold,
// each can be reproduced from its seed and from its text, and a violation shrinks.

#include "sim/direct/explorer.hpp"

#include "sim/direct/partitions/model.hpp"
#include "sim/direct/raft/model.hpp"
#include "sim/direct/shrink.hpp"
#include "sim/direct/zookeeper/model.hpp"

#include <gtest/gtest.h>

#include <cstdlib>
#include <map>

namespace glasslog::sim::direct {
namespace {

// For each model: how many runs the tests can afford, and a mistake whose runs shrink quickly.
struct OfRaft {
    using M = kraft::Model;
    static constexpr std::uint64_t run_count = 1'200;
    static constexpr std::uint64_t replay_count = 60;

    static ExploreOptions failing() {
        return {{mistake_named("stale-leader-read")}, {&property::linearizable_read}};
    }
};

struct OfPartitions {
    using M = partitions::Model;
    static constexpr std::uint64_t run_count = 600;
    static constexpr std::uint64_t replay_count = 60;

    static ExploreOptions failing() { return {{mistake_named("min-not-maximal-isr")}}; }
};

struct OfZooKeeper {
    using M = zk::Model;
    static constexpr std::uint64_t run_count = 40;
    static constexpr std::uint64_t replay_count = 10;

    static ExploreOptions failing() { return {{mistake_named("zk-local-expiry")}}; }
};

template <typename>
class DirectExplorerTest : public testing::Test {};

using AllModels = testing::Types<OfRaft, OfPartitions, OfZooKeeper>;
TYPED_TEST_SUITE(DirectExplorerTest, AllModels);

// GLASSLOG_DIRECT_SEEDS=N sets another number of runs.
std::uint64_t seed_count(std::uint64_t usually) {
    const char* const wanted = std::getenv("GLASSLOG_DIRECT_SEEDS");
    return wanted == nullptr ? usually : std::strtoull(wanted, nullptr, 10);
}

TYPED_TEST(DirectExplorerTest, RandomRunsHoldAndEverythingHasAnEffect) {
    std::map<std::string_view, std::uint64_t> counts;

    for (std::uint64_t seed = 1; seed <= seed_count(TypeParam::run_count); ++seed) {
        const auto run = explore<typename TypeParam::M>({}, seed);
        ASSERT_FALSE(run.finding) << "seed " << seed << ": " << run.finding->text;
        for (const EffectCount& effect : run.effects)
            counts[effect.name] += effect.count;
    }

    EXPECT_FALSE(counts.empty());
    for (const auto& [name, count] : counts)
        EXPECT_GT(count, 0U) << name << " never had an effect";
}

TYPED_TEST(DirectExplorerTest, ASeedReproducesItsRun) {
    using M = typename TypeParam::M;

    for (std::uint64_t seed = 1; seed <= TypeParam::replay_count / 2; ++seed)
        EXPECT_EQ(explore<M>({}, seed).digest, explore<M>({}, seed).digest) << seed;

    EXPECT_NE(explore<M>({}, 5).digest, explore<M>({}, 6).digest);
}

TYPED_TEST(DirectExplorerTest, TheTextOfARunReproducesIt) {
    using M = typename TypeParam::M;
    for (std::uint64_t seed = 1; seed <= TypeParam::replay_count; ++seed) {
        const RandomRun<M> run = explore<M>({}, seed);
        const auto script = parse_script<M>(text(run.script), "run");
        ASSERT_TRUE(script) << script.error().text();

        const Outcome<M> again = replay(*script);

        EXPECT_EQ(text(again.script), text(run.script)) << seed;
        EXPECT_EQ(again.digest, run.digest) << seed;
        EXPECT_EQ(again.steps, run.steps) << seed;
    }
}

TYPED_TEST(DirectExplorerTest, AShrunkRunNeedsAllItsCommands) {
    using M = typename TypeParam::M;
    const RandomRun<M> run = explore<M>(TypeParam::failing(), 1);
    ASSERT_TRUE(run.finding) << "the examples of --help also rely on this seed";

    const Shrunk<M> shrunk = shrink(run.script);

    ASSERT_TRUE(shrunk.is_minimal);
    EXPECT_LT(shrunk.script.commands.size(), 40U);
    EXPECT_LT(shrunk.script.commands.size() * 4, run.script.commands.size());
    const auto script = parse_script<M>(text(shrunk.script), "shrunk");
    ASSERT_TRUE(script);
    EXPECT_EQ(text(*script), text(shrunk.script));
    EXPECT_EQ(replay(*script).script.expected, run.finding->property);
    for (std::size_t at = 0; at < script->commands.size(); ++at) {
        Script<M> fewer = *script;
        fewer.commands.erase(fewer.commands.begin() + static_cast<std::ptrdiff_t>(at));
        EXPECT_NE(replay(fewer).script.expected, run.finding->property) << "command " << at + 1;
    }
}

}  // namespace
}  // namespace glasslog::sim::direct
