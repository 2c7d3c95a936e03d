#include "sim/search/strategy.hpp"

#include "sim/language/parser/chaos_parser.hpp"
#include "tests/sim/search/support.hpp"

#include <set>

namespace glasslog::sim::test {
namespace {

TEST(StrategyTest, EachOneOfThePortfolioGivesAnotherValidScenario) {
    std::set<std::string> texts;
    std::set<Strategy> used;

    for (std::uint64_t seed = 1; seed <= 50; ++seed) {
        const Strategy strategy = strategy_of(Strategy::portfolio, seed);
        const std::string text = print(*vary(parsed(crashes), Strategy::portfolio, seed));
        EXPECT_EQ(print(parsed(text)), text);
        EXPECT_EQ(print(*vary(parsed(crashes), *find_strategy(name_of(strategy)), seed)), text);
        used.insert(strategy);
        texts.insert(print(*vary(parsed(crashes), strategy, 7)));
    }

    EXPECT_THAT(used, SizeIs(6));
    EXPECT_THAT(texts, SizeIs(6));
}

TEST(StrategyTest, ExhaustiveHasEachFaultAndEachPairWithinTheBudgetOnce) {
    const Scenario scenario =
        parsed(three_brokers + "chaos from 1s to 9s { crash 1/s } on brokers");
    const std::uint64_t single_count = 3 * 8 * 2;  // brokers, times, durations
    std::set<std::string> schedules;
    std::size_t run_count = 0;

    for (std::uint64_t seed = 1; seed <= last_seed(scenario, Strategy::exhaustive) + 1; ++seed) {
        const auto varied = vary(scenario, Strategy::exhaustive, seed);
        if (!varied) continue;
        const std::vector<TimedFault>& faults = varied->timed_faults;
        ASSERT_THAT(faults, SizeIs(seed <= single_count ? 1 : 2));
        schedules.insert(print(faults.front()) + print(faults.back()));
        ++run_count;
    }

    // Each time has six faults, and those of a pair are at least two of the eight times apart.
    EXPECT_EQ(run_count, single_count + 21 * 6 * 6);
    EXPECT_THAT(schedules, SizeIs(run_count));
}

}  // namespace
}  // namespace glasslog::sim::test
