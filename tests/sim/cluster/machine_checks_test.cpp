// A state machine that breaks one of its rules ends the run, whatever the scenario expects.

#include "sim/cluster/machine_checks.hpp"

#include "core/coordinator/share/machine/share_partition.hpp"
#include "core/coordinator/transaction/machine/coordinator.hpp"
#include "core/metadata/controller/invariants.hpp"
#include "core/raft/machine/raft.hpp"
#include "sim/checkers/parse.hpp"
#include "sim/history/promises.hpp"
#include "sim/run/run.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace glasslog::sim {
namespace {

using testing::HasSubstr;

const std::string small =
    "cluster brokers b1\ntopic orders\nload p1 produce orders rate 100/s\nend at 2s\n";

RunReport run_cluster(const std::string& text, RunOptions options = {}) {
    const auto parsed = parse_scenario(text, "small");
    EXPECT_TRUE(parsed.has_value()) << parsed.error().text();
    return run_scenario(*parsed, 7, std::move(options));
}

TEST(MachineChecksTest, ABrokenPartitionRuleEndsTheRun) {
    std::vector<std::string> events;
    RunOptions options;
    options.observe = [&events](const trace::Event& event) {
        const auto violated = trace::decode<trace::kinds::InvariantViolated>(event);
        if (violated) events.push_back(violated->name + ": " + violated->text);
    };

    const RunReport report =
        run_cluster("mistake high-watermark-ahead\n" + small, std::move(options));

    EXPECT_EQ(report.code, RunCode::violated);
    EXPECT_THAT(report.verdict, HasSubstr("partition-invariants violated at "));
    EXPECT_THAT(report.verdict, HasSubstr("partition orders-0 on b1: offsets are not in order"));
    EXPECT_THAT(report.verdict, HasSubstr("(seed 7, event "));
    EXPECT_LT(report.simulated, Duration::seconds(2));
    EXPECT_THAT(events,
                testing::ElementsAre(HasSubstr("partition-invariants: partition orders-0")));
}

TEST(MachineChecksTest, ABrokenPartitionRuleNamesItsPartition) {
    const RunReport report = run_cluster("mistake high-watermark-ahead\n" + small);

    ASSERT_FALSE(report.violations.empty());
    EXPECT_EQ(report.violations.back().event().affected.partition, "orders-0");
}

TEST(MachineChecksTest, ABrokenShareRuleNamesItsGroup) {
    std::string group;
    broker::BrokerRules rules;
    check_machines(rules, "b1", [&group](const BrokenRule& rule) { group = rule.affected.group; });

    rules.on_share_step({{"jobs", {}, {}}, {Offset(5), Offset(5), {}}, {Offset(4), Offset(4), {}}});

    EXPECT_EQ(group, "jobs");
}

TEST(MachineChecksTest, ABrokenControllerRuleEndsTheRun) {
    const RunReport report = run_cluster(
        "cluster brokers b1\nmistake producer-ids-not-logged\ntopic orders\n"
        "load p1 produce orders rate 100/s idempotent\nend at 2s\n");

    EXPECT_EQ(report.code, RunCode::violated);
    EXPECT_THAT(report.verdict, HasSubstr("controller-invariants violated at "));
    EXPECT_THAT(report.verdict, HasSubstr("controller on b1: producer-ids"));
}

TEST(MachineChecksTest, ARunWithoutAMistakeBreaksNoRule) {
    const RunReport report = run_cluster(small);

    EXPECT_EQ(report.code, RunCode::holds) << report_text(report);
    EXPECT_GE(report.simulated, Duration::seconds(2));
}

TEST(MachineChecksTest, ReportsABrokenRuleOfTheQuorumNode) {
    std::vector<BrokenRule> broken;
    broker::BrokerRules rules;
    check_machines(rules, "c1", [&broken](const BrokenRule& rule) { broken.push_back(rule); });
    raft::Mark before;
    before.epoch = LeaderEpoch(5);
    raft::State after;
    after.epoch = LeaderEpoch(4);

    rules.on_quorum_step(before, after);

    ASSERT_EQ(broken.size(), 1U);
    EXPECT_EQ(broken[0].invariants, "raft-invariants");
    EXPECT_EQ(broken[0].machine, "quorum node on c1");
    EXPECT_EQ(broken[0].text, "the epoch has decreased");
}

TEST(MachineChecksTest, ReportsABrokenRuleOfASharePartition) {
    std::vector<std::string> broken;
    broker::BrokerRules rules;
    check_machines(rules, "b1", [&broken](const BrokenRule& rule) {
        broken.push_back(rule.invariants + ": " + rule.text);
    });

    rules.on_share_step({{}, {Offset(5), Offset(5), {}}, {Offset(4), Offset(4), {}}});
    rules.on_share_step({{}, {Offset(5), Offset(5), {}}, {Offset(5), Offset(6), {}}});

    EXPECT_THAT(broken,
                testing::ElementsAre("share-invariants: offsets-monotonic",
                                     "share-invariants: records-consecutive"));
}

TEST(MachineChecksTest, OnlyARepeatedProducerIdCanBeBlamedOnTheController) {
    std::vector<BrokenRule> broken;
    broker::BrokerRules rules;
    check_machines(rules, "b1", [&broken](const BrokenRule& rule) { broken.push_back(rule); });
    coordinator::transaction::State state;
    state.entries = {{"a", {}}, {"b", {}}};

    rules.on_transaction_step(state);
    state.timers.set("a", Instant());
    state.timers.set("b", Instant());
    rules.on_transaction_step(state);

    ASSERT_EQ(broken.size(), 2U);
    EXPECT_EQ(broken[0].text, "EveryStateEnds");
    EXPECT_EQ(broken[0].premise, nullptr);
    EXPECT_EQ(broken[1].text, "ProducerIdUnique");
    ASSERT_NE(broken[1].premise, nullptr);
    EXPECT_EQ(Promises().why_not_promised(*broken[1].premise), std::nullopt);
}

TEST(MachineChecksTest, ReportsABrokenRuleOfTheController) {
    std::vector<BrokenRule> broken;
    broker::BrokerRules rules;
    check_machines(rules, "c1", [&broken](const BrokenRule& rule) { broken.push_back(rule); });
    metadata::Image before;
    before.next_producer_id = ProducerId(1'000);
    const metadata::Image after;

    rules.on_controller_step({before, after});

    ASSERT_EQ(broken.size(), 1U);
    EXPECT_EQ(broken[0].invariants, "controller-invariants");
    EXPECT_EQ(broken[0].machine, "controller on c1");
    EXPECT_THAT(broken[0].text, HasSubstr("producer-ids"));
}

}  // namespace
}  // namespace glasslog::sim
