// Rare paths, triggers, cuts between roles, held messages, and the chaos lines that use them.

#include "core/runtime/rare_paths.hpp"
#include "core/trace/log.hpp"
#include "sim/language/parser/fault_parser.hpp"
#include "sim/language/timeouts.hpp"
#include "sim/run/chaos.hpp"
#include "sim/run/run.hpp"
#include "tests/sim/scenario_text.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <set>

namespace glasslog::sim {
namespace {

namespace kinds = trace::kinds;

constexpr std::int16_t produce_key = 0;

struct Observed {
    RunReport report;
    std::vector<trace::Event> events;
    std::vector<TimedFault> random_faults;
};

Observed observe_run(const std::string& text, std::uint64_t seed = 1) {
    Observed run;
    RunOptions options;
    options.observe = [&run](const trace::Event& event) { run.events.push_back(event); };
    options.on_random_fault = [&run](const TimedFault& one) { run.random_faults.push_back(one); };
    run.report = run_scenario(test::parsed(text), seed, std::move(options));
    return run;
}

void expect_to_hold(const std::string& text) {
    const RunReport report = test::run(text);
    EXPECT_EQ(report.code, RunCode::holds) << report.verdict << "\n" << text;
}

std::set<std::string> rare_paths_in(const Observed& run) {
    std::set<std::string> names;
    for (const trace::Event& event : run.events) {
        const auto line = trace::decode<kinds::LogLine>(event);
        if (line && line->room == "rare-path") names.insert(line->text);
    }
    return names;
}

// Counts the events of this kind at b1 from the first second until its first crash.
template <typename Kind>
int count_before_crash(const Observed& run) {
    int count = 0;
    for (const trace::Event& event : run.events) {
        if (event.node != NodeId(1) || event.time < Instant() + Duration::seconds(1)) continue;
        if (trace::decode<kinds::NodeCrashed>(event)) return count;
        if (trace::decode<Kind>(event)) ++count;
    }
    return -1;
}

const std::string one_quiet_broker =
    "cluster brokers b1\ntopic orders flush.messages=1\nload p1 produce orders rate 10/s\nend at "
    "3s\n";

TEST(RarePathTest, TheRegressionScenariosTakeEveryPathAndHold) {
    std::set<std::string> taken;
    for (const char* const name : {"rare-paths", "rare-paths-zookeeper", "rare-paths-clients"}) {
        const std::string text = test::scenario_text(fmt::format("regressions/harsh/{}", name));
        for (std::uint64_t seed = 1; seed <= 3; ++seed) {
            const Observed run = observe_run(text, seed);
            EXPECT_EQ(run.report.code, RunCode::holds) << name << ": " << run.report.verdict;
            taken.merge(rare_paths_in(run));
        }
    }

    for (const runtime::RarePathKind& kind : runtime::rare_paths())
        EXPECT_TRUE(taken.contains(std::string(kind.name))) << kind.name;
}

TEST(RarePathTest, OnlyTheNamedPathIsTakenAndOnlyWhileItIsOn) {
    const Observed run =
        observe_run(one_quiet_broker + "at 1s rare-path early-segment-roll every 1 for 1s\n");

    EXPECT_EQ(rare_paths_in(run), std::set<std::string>{"early-segment-roll"});
    int roll_count = 0;
    for (const trace::Event& event : run.events) {
        if (!trace::decode<kinds::SegmentRolled>(event)) continue;
        ++roll_count;
        EXPECT_EQ((event.time - Instant()).milliseconds() / 1000, 1);
    }
    EXPECT_GT(roll_count, 0);
}

TEST(TriggerTest, ACrashFollowsExactlyTheNthMessage) {
    const Observed sent =
        observe_run(one_quiet_broker + "at 1s crash-at b1 sent-message 3 for 1s\n");
    const Observed received =
        observe_run(one_quiet_broker + "at 1s crash-at b1 received-message 4 for 1s\n");

    EXPECT_EQ(count_before_crash<kinds::MessageSent>(sent), 3);
    EXPECT_EQ(count_before_crash<kinds::MessageDelivered>(received), 4);
    EXPECT_EQ(sent.report.code, RunCode::holds) << sent.report.verdict;
}

// Each record takes two changes: its write and its sync.
TEST(TriggerTest, APowerLossReplacesTheNthChangeOfTheDisk) {
    for (int number = 1; number <= 5; ++number) {
        const Observed run =
            observe_run(one_quiet_broker +
                        fmt::format("at 1s power-loss-at b1 disk-change {} for 1s\n", number));

        EXPECT_EQ(count_before_crash<kinds::DiskSynced>(run), (number - 1) / 2) << number;
        EXPECT_EQ(run.report.code, RunCode::holds) << run.report.verdict;
    }
}

TEST(TriggerTest, TheEndOfATriggerStartsTheNodeAgain) {
    expect_to_hold(one_quiet_broker +
                   "at 1s crash-at b1 disk-change 1 for 1s\n"
                   "at 1.9s check running(b1) == 0\nat 2.1s check running(b1) == 1\n");
}

TEST(TriggerTest, ATriggerThatEndsBeforeItFiresHasTestedNothing) {
    const Observed run =
        observe_run(one_quiet_broker + "at 1s crash-at b1 sent-message 5 for 100ms\n");

    EXPECT_EQ(count_before_crash<kinds::MessageSent>(run), -1);
    EXPECT_EQ(run.report.code, RunCode::false_green);
}

// Returns the pairs of sender and receiver whose messages were lost.
std::set<std::string> links_that_lose(const std::string& cluster, const std::string& cut) {
    const Scenario scenario =
        test::parsed(fmt::format("cluster brokers 2 {}\ntopic orders partitions 2 replicas "
                                 "2\nload p1 produce orders rate 20/s keyed\n"
                                 "at 1s {} for 700ms\nend at 2s\n",
                                 cluster,
                                 cut));
    std::map<std::pair<NodeId, std::int64_t>, NodeId> receivers;
    std::set<std::pair<NodeId, NodeId>> links;
    RunOptions options;
    options.observe = [&](const trace::Event& event) {
        if (const auto sent = trace::decode<kinds::MessageSent>(event))
            receivers[{event.node, sent->connection}] = sent->to;
        if (const auto lost = trace::decode<kinds::MessageDropped>(event))
            links.emplace(event.node, receivers.at({event.node, lost->connection}));
    };
    sim::Run run(scenario, 1, std::move(options));
    run.run_until(Instant() + Duration::milliseconds(1'700));
    std::set<std::string> names;
    for (const auto& [from, to] : links)
        names.insert(run.world().name_of(from) + ">" + run.world().name_of(to));
    return names;
}

TEST(CutOffTest, LosesOnlyTheMessagesOfOneRoleAndDirection) {
    using Links = std::set<std::string>;
    const std::string apart = "controllers 1";

    EXPECT_EQ(links_that_lose(apart, "cut-off b1 from controllers inbound"), Links{"c1>b1"});
    EXPECT_EQ(links_that_lose(apart, "cut-off b1 from controllers outbound"), Links{"b1>c1"});
    EXPECT_EQ(links_that_lose(apart, "cut-off b1 from clients"), Links{"p1>b1"});
    EXPECT_EQ(links_that_lose(apart, "cut-off b1 from brokers"), (Links{"b1>b2", "b2>b1"}));
    EXPECT_EQ(links_that_lose(apart, "cut-off c1 from clients"), Links{});
}

TEST(CutOffTest, CombinedNodesReplicateWhileTheirControllersAreCutOff) {
    const std::string head =
        "cluster brokers 2 controllers combined\ntopic orders replicas 2\nload p1 produce orders "
        "rate 20/s\nend at 4s\n";
    const std::string tail = " for 1s\nat 2.1s let BEFORE = acked(p1)\nat 2.9s check acked(p1) ";

    expect_to_hold(head + "at 2s cut-off b1 from controllers" + tail + "> BEFORE\n");
    expect_to_hold(head + "at 2s cut-off b1 from brokers" + tail + "== BEFORE\n");
}

TEST(HoldMessageTest, TheNthRequestOfTheApiArrivesOnlyAtTheEnd) {
    const Observed run =
        observe_run(one_quiet_broker + "at 1s hold-message p1 -> b1 Produce request 3 for 1s\n");

    std::vector<Instant> arrivals;
    for (const trace::Event& event : run.events) {
        const auto request = trace::decode<kinds::RequestReceived>(event);
        if (request && request->api_key == produce_key &&
            event.time >= Instant() + Duration::seconds(1))
            arrivals.push_back(event.time);
    }
    ASSERT_GE(arrivals.size(), 3U);
    EXPECT_LT(arrivals[1], Instant() + Duration::milliseconds(1'300));
    EXPECT_GE(arrivals[2], Instant() + Duration::seconds(2));
}

TEST(HoldMessageTest, AnApiThatIsNeverSentHoldsNothing) {
    const Observed run =
        observe_run(one_quiet_broker + "at 1s hold-message p1 -> b1 EndTxn request 1 for 1s\n");

    EXPECT_EQ(run.report.code, RunCode::false_green);
}

TEST(HarshChaosTest, TogetherStrikesAsManyNodesAsTheLineAllowsAtOneInstant) {
    const Observed run = observe_run(
        "cluster brokers 3 controllers 1\nchaos from 1s to 2s together { pause 5/s ..100ms } on "
        "brokers at-most 2\nend at 2s\n");

    ASSERT_EQ(run.random_faults.size(), 2U);
    EXPECT_EQ(run.random_faults[0].time, run.random_faults[1].time);
    EXPECT_NE(run.random_faults[0].step.nodes, run.random_faults[1].step.nodes);
}

TEST(HarshChaosTest, PastTimeoutOutlastsEachTimeoutThatFitsTheRun) {
    const std::string text =
        "cluster brokers b1 replica.lag.time.max.ms=4000\n"
        "chaos from 1s to 100s { clock-skew 1/s past-timeout } on brokers\nend at 200s\n";
    const std::vector<Duration> timeouts = timeouts_of(test::parsed(text));

    std::set<std::int64_t> outlasted_ms;
    for (std::uint64_t seed = 1; seed <= 3; ++seed) {
        for (const TimedFault& fault : observe_run(text, seed).random_faults) {
            const auto next = std::ranges::lower_bound(timeouts, *fault.step.lasting);
            ASSERT_NE(next, timeouts.begin());
            outlasted_ms.insert(std::prev(next)->milliseconds());
        }
    }

    EXPECT_EQ(outlasted_ms, (std::set<std::int64_t>{2'000, 4'000, 9'000, 30'000}));
}

TEST(HarshChaosTest, ARestoreIsSkippedWithoutABackupAndAWipeOnAClient) {
    const Observed run = observe_run(one_quiet_broker +
                                     "chaos from 1s to 2s { restore 20/s } on brokers\nchaos from "
                                     "1s to 2s { wipe 20/s } on clients\n");

    EXPECT_TRUE(run.random_faults.empty());
    EXPECT_TRUE(run.report.problems.empty()) << run.report.verdict;
}

TEST(HarshChaosTest, ALinePrintsAllItsModifiers) {
    const std::string line = "from 1s to 2s paired together varied { crash 1/s past-timeout }";

    EXPECT_NE(print(test::parsed("cluster brokers b1\nchaos " + line + " on brokers\n")).find(line),
              std::string::npos);
}

TEST(HarshChaosTest, AVariedLineCutsALoadFromServersInsteadOfOtherLoads) {
    const Scenario scenario = test::parsed(
        "cluster brokers 2 controllers 1\ntopic t\nload p1 produce t count 1\n"
        "load r1 consume t\nchaos from 1s to 9s varied { cut 20/s ..10ms } on clients\n");
    std::set<std::string> peers;
    RunOptions options;
    options.on_random_fault = [&](const TimedFault& one) { peers.insert(one.step.nodes.back()); };

    run_scenario(scenario, scenario.seed, std::move(options));

    EXPECT_FALSE(peers.contains("p1") || peers.contains("r1"));
    EXPECT_TRUE(peers.contains("b1") || peers.contains("b2"));
}

TEST(HarshChaosTest, DrawnArgumentsAreLegalAndDiffer) {
    for (const FaultKind& kind : fault_kinds()) {
        if (kind.in_chaos == nullptr || kind.part == FaultPart::security) continue;
        std::set<std::string> texts;
        for (std::uint64_t random = 0; random < 20; ++random) {
            FaultStep step = random_fault(kind, "b1", Duration::seconds(1));
            if (kind.has_two_nodes()) step.nodes.back() = "b2";
            step.values = drawn_values(kind, random);
            const std::string text = print_fault(step);

            const Scenario read =
                test::parsed("cluster brokers 2 controllers 1\nchaos at 1s " + text);

            EXPECT_EQ(print_fault(read.timed_faults.at(0).step), text);
            texts.insert(text);
        }
        const bool has_range = kind.is_always_varied() || kind.parameters.front().drawn_high > 0;
        EXPECT_EQ(texts.size() > 1, has_range) << kind.name;
    }
}

// The stop comes a little later in each round, so that it meets every step of the start.
TEST(StopDuringStartTest, EveryKindOfServerEndsWithoutBeginningAnythingElse) {
    const std::pair<const char*, const char*> servers[]{
        {"controllers 1", "b1"},
        {"controllers 1", "c1"},
        {"controllers combined", "b1"},
        {"ensemble 1 coordination zookeeper", "b1"},
        {"ensemble 1 coordination zookeeper", "z1"}};
    for (const auto& [mode, node] : servers) {
        std::string text = fmt::format(
            "cluster brokers 1 {} reactors 2 broker.session.timeout.ms=3000\ntopic orders\nload p1 "
            "produce orders count 5\nat 1s crash {}\n",
            mode,
            node);
        for (int delay_us = 1; delay_us < 60'000; delay_us += 1 + delay_us / 4) {
            text += fmt::format(
                "after 1ms restart {0}\nafter {1}us stop {0}\nwhen running({0}) == 0 within 15s\n",
                node,
                delay_us);
        }
        const Observed run = observe_run(text + "end at 100s\n");

        EXPECT_EQ(run.report.code, RunCode::holds) << mode << ": " << run.report.verdict;
    }
}

}  // namespace
}  // namespace glasslog::sim
