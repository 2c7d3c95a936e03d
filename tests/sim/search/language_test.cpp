// The forms of `chaos`, marks, and conditions with sets.

#include "sim/properties/replication.hpp"
#include "tests/sim/search/support.hpp"

#include <fmt/format.h>

namespace glasslog::sim::test {
namespace {

TEST(ScenarioLanguageTest, PrintsEachFormSoThatItParsesToTheSame) {
    const std::string head = three_brokers + "at 3s let L = leader(orders-0)\n";
    const std::vector<std::pair<std::string, std::string>> forms{
        {"chaos from 1s to 2s paired { fsync-stall 1/s } on brokers",
         "paired { stall-disk 1/s ..1s }"},
        {"chaos on event vote-granted chance 5% crash voter for 50ms..500ms",
         "chance 5% crash node for 50ms..500ms on servers at-most 1"},
        {"chaos on event rare chance 9% { crash 5ms..50ms, cut } from 1s to 2s on all",
         "rare chance 9% { crash 5ms..50ms, cut ..1s } from 1s to 2s on all at-most 1"},
        {"chaos at 1s half-open b1 -> others for 2s", "at 1s half-open b1 -> others for 2s"},
        {"when leader(orders-0) not in {none, L} crash L", "not in {none, L}"},
        {"when isr(orders-0) == {b1, L} and hw(orders-0) > 1", "{b1, L} and high-watermark("},
        {"at 4s say \"x\"\n highlight L offsets(orders-0) from hw(orders-0)\ntry \"y\"",
         "highlight {L} orders-0 high-watermark(orders-0)"},
        {"load c1 consume orders isolation=read_committed", "controllers k1"},
        {"always one leader per epoch of orders-0", "one leader per epoch of orders-0"},
        {"always committed prefix of orders-0 is immutable unless unclean-election",
         "is immutable unless unclean-election"},
        {"sometimes truncation on L\nsometimes isr(orders-0) < 2", "sometimes truncation on {L}"},
        {"eventually within 2s of 1s all replicas of orders-0 equal", "of 1s all replicas of"}};

    for (const auto& [line, expected] : forms) {
        const std::string text = print(parsed(head + line));
        EXPECT_THAT(text, HasSubstr(expected));
        EXPECT_EQ(print(parsed(text)), text);
    }
}

TEST(ScenarioLanguageTest, NamesWhatIsWrongWithALine) {
    const std::vector<std::pair<std::string, std::string>> mistakes{
        {"chaos on event vote-grantd", "did you mean 'vote-granted'?"},
        {"chaos on event truncation chance 0% crash node", "a chance from 1% to 100%"},
        {"chaos on event truncation chance 5% crash node for 2s..1s", "a range such as"},
        {"chaos on event rare chance 5% { crash 1/s }", "a range such as"},
        {"chaos at 1s crash b1", "does not end by itself"},
        {"chaos at 1s restart b1 for 1s", "a kind of random fault"},
        {"always one leader per epoch of order-0", "did you mean 'orders-0'?"},
        {"sometimes truncaton", "did you mean 'truncation'?"},
        {"expect leader(orders-0) in {}", "x:5:"}};

    for (const auto& [line, expected] : mistakes) {
        const auto scenario = parse_scenario(three_brokers + line, "x");
        EXPECT_THAT(scenario ? line : scenario.error().text(), HasSubstr(expected));
    }
}

TEST(ChaosTest, TheFaultsOfARunRepeatItWhenTheyAreWrittenDown) {
    const Scenario random =
        parsed(crashes + "chaos on event isr-changed chance 100% cut node on brokers\n");
    Scenario written = random;
    written.chaos.clear();
    written.timed_faults = random_faults(random);

    ASSERT_GT(written.timed_faults.size(), 1U);
    EXPECT_EQ(run(print(written)).hash, run(print(random)).hash);
}

TEST(ChaosTest, AnEventStrikesItsOwnNodeWithinTheBudget) {
    const auto faults =
        random_faults(parsed(
            three_brokers + "chaos on event batch-appended chance 100% crash node for 100ms..200ms "
                            "from 3s to 5s on brokers\nend at 6s"));

    ASSERT_THAT(faults, SizeIs(2));
    EXPECT_GE(*faults[0].step.lasting, Duration::milliseconds(100));
    EXPECT_GE(faults[1].time, faults[0].time + *faults[0].step.lasting + settling_time);
}

TEST(ChaosTest, TheFaultsAfterRareEventsRepeatTheirRunWhenTheyAreWrittenDown) {
    const Scenario random = parsed(
        three_brokers +
        "chaos on event rare chance 20% { crash-at ..90ms, hold-message ..90ms, reset ..1ms } "
        "from 1s to 4s on all at-most 2\nend at 4s\n");
    Scenario written = random;
    written.chaos.clear();
    written.timed_faults = random_faults(random);

    ASSERT_GT(written.timed_faults.size(), 5U);
    EXPECT_EQ(run(print(written)).hash, run(print(random)).hash);
}

TEST(ChaosTest, ALineOfRareEventsStrikesAgainAsSoonAsItsLastFaultHasEnded) {
    const auto faults = random_faults(parsed(
        three_brokers +
        "chaos on event rare chance 100% { crash ..50ms } from 2s to 3s on brokers\nend at 3s\n"));

    ASSERT_GT(faults.size(), 5U);
    for (std::size_t at = 1; at < faults.size(); ++at) {
        EXPECT_GE(faults[at].time, faults[at - 1].time + *faults[at - 1].step.lasting);
        EXPECT_THAT(faults[at].step.nodes.front(), testing::StartsWith("b"));
    }
}

TEST(ChaosTest, TheSecondFaultOfAPairBeginsWhileTheFirstLasts) {
    const auto faults = random_faults(parsed(
        three_brokers + "chaos from 1s to 9s paired { pause 0.3/s } on brokers at-most 2\n"));

    ASSERT_GE(faults.size(), 2U);
    EXPECT_NE(faults[0].step.nodes.front(), faults[1].step.nodes.front());
    EXPECT_LT(faults[1].time, faults[0].time + *faults[0].step.lasting);
}

TEST(ChaosTest, OnlyAScenarioThatDemandsSomethingIsSparedWhatReplicationCannotSurvive) {
    const std::string text =
        three_brokers + "chaos at 4s power-loss b1 for 1s\nchaos at 4.1s power-loss b2 for 1s\n";

    EXPECT_EQ(random_faults(parsed(text)).at(1).step.kind, &kind_of(PowerLoss{}));
    for (const char* const demand : {"always replicas-equal\n", "chaos strict\n"})
        EXPECT_EQ(random_faults(parsed(text + demand)).at(1).step.kind, &kind_of(Crash{}));
}

// The leader is alone in the ISR when it crashes, and a follower takes over.
const std::string unclean =
    "cluster brokers 3 controllers 1 replica.lag.time.max.ms=1000\n"
    "topic orders replicas 3 unclean.leader.election.enable=true\n"
    "load p1 produce orders rate 20/s\n"
    "when acked(p1) >= 5\n let L = leader(orders-0)\n cut L | followers(orders-0) as split\n"
    "when isr(orders-0) == {L}\nafter 1s crash L\n heal split\n"
    "when leader(orders-0) not in {none, L}\nafter 1s restart L\nend at 20s\n";

TEST(MarksTest, ReportsWhichMarksARunHasReached) {
    const RunReport report =
        run(unclean +
            "sometimes truncation on L\nsometimes truncation on p1\nsometimes unclean-election\n"
            "sometimes isr(orders-0) == 1\nsometimes isr(orders-0) == 4\nsometimes compaction");
    std::vector<bool> reached;
    for (const Mark& mark : report.marks)
        reached.push_back(mark.is_reached);

    EXPECT_EQ(report.code, RunCode::holds) << report.verdict;
    EXPECT_THAT(reached, ElementsAre(true, false, true, true, false, false));
}

TEST(MarksTest, APropertyCountsForItsPartitionUntilItsExcuse) {
    const auto code_with = [](const char* partition, const char* unless) {
        return run(fmt::format("{}topic other replicas 3\nload p2 produce other count 2 acks=all\n"
                               "always committed prefix of {} is immutable {}",
                               unclean,
                               partition,
                               unless))
            .code;
    };

    EXPECT_EQ(code_with("orders-0", ""), RunCode::violated);
    EXPECT_EQ(code_with("orders-0", "unless compaction"), RunCode::violated);
    EXPECT_EQ(code_with("orders-0", "unless unclean-election"), RunCode::holds);
    EXPECT_EQ(code_with("other-0", ""), RunCode::holds);
}

TEST(MarksTest, EventuallyWaitsBeyondTheEndButNotBeyondItsTime) {
    const std::string down = three_brokers + "at 4s crash follower(orders-0)\nend at 6s\n";

    EXPECT_EQ(run(down + "eventually within 30s of 5s all replicas of orders-0 equal").code,
              RunCode::holds);
    EXPECT_THAT(run(down + "eventually within 500ms of 5s all replicas of orders-0 equal").verdict,
                HasSubstr("but it never was so"));
    EXPECT_THAT(run(down + "eventually within 60s isr(orders-0) == 4").verdict,
                HasSubstr("but it never was so"));
}

TEST(OneLeaderPerEpochTest, RejectsASecondLeader) {
    OneLeaderPerEpoch property;

    EXPECT_FALSE(property.see(NodeId(1), LeaderEpoch(0)));
    EXPECT_FALSE(property.see(NodeId(1), LeaderEpoch(0)));
    EXPECT_FALSE(property.see(NodeId(2), LeaderEpoch(1)));
    EXPECT_TRUE(property.see(NodeId(2), LeaderEpoch(0)));
}

}  // namespace
}  // namespace glasslog::sim::test
