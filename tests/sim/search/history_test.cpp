#include "core/client/producer/producer.hpp"
#include "sim/properties/anomalies/checker.hpp"
#include "sim/run/testbed.hpp"
#include "tests/sim/search/support.hpp"

#include <set>

namespace glasslog::sim::test {
namespace {

const std::string lost_tail = three_brokers +
                              "load p2 produce orders rate 1/s later\n"
                              "at 3s slow-link leader(orders-0) | followers(orders-0) by 300ms\n"
                              "after 500ms crash leader(orders-0)\nend at 6s\n";

TEST(HistoryLineTest, ALostRecordBreaksTheHistory) {
    const RunReport report = run(lost_tail + "history kafka");

    EXPECT_THAT(report.verdict,
                testing::ContainsRegex("^history violated .* lost-write: p1: nobody"));
    EXPECT_EQ(run(lost_tail + "history kafka\nchange p1 acks=all idempotent").code, RunCode::holds);
}

TEST(HistoryLineTest, AnExpectedAnomalyMustBeOfItsLoad) {
    const std::string text = lost_tail + "history kafka\nexpect violation lost-write of ";

    EXPECT_EQ(run(text + "p1").code, RunCode::holds);
    EXPECT_EQ(run(text + "p2").verdict,
              "expected a violation of lost-write of p2, but there was none");
}

TEST(HistoryLineTest, SingleAnomaliesCanBeForbidden) {
    const std::string careful = "load p3 produce orders rate 5/s acks=all idempotent\n";

    EXPECT_EQ(run(lost_tail + careful + "always no lost-write of p3\nalways no never-sent").code,
              RunCode::holds);
    EXPECT_EQ(run(lost_tail + "always no unseen").code, RunCode::violated);
}

std::string replaced(std::string text, const std::string& old_words, const std::string& words) {
    return text.replace(text.find(old_words), old_words.size(), words);
}

TEST(HistoryLineTest, RetentionHidesNoLoss) {
    for (const char* limit : {"-1", "604800000"}) {
        const std::string text =
            replaced(lost_tail, "replicas 3", std::string("replicas 3 retention.ms=") + limit);

        EXPECT_THAT(run(text + "history kafka").verdict, HasSubstr("lost-write")) << limit;
    }
}

TEST(HistoryLineTest, WhatTheClusterRemovesIsNotLost) {
    const std::string rest =
        " log.roll.ms=200\ntopic orders\nload p1 produce orders rate 50/s keys 3 idempotent\n"
        "history kafka\nend at 6s";

    EXPECT_EQ(
        run("cluster brokers 1 log.retention.ms=500 log.retention.check.interval.ms=200" + rest)
            .code,
        RunCode::holds);
    EXPECT_EQ(
        run("cluster brokers 1 log.cleanup.policy=compact log.cleaner.backoff.ms=200" + rest).code,
        RunCode::holds);
}

TEST(HistoryLineTest, AFirstStartExcusesNothing) {
    const RunReport report = run(
        replaced(three_brokers, "controllers 1", "controllers 1 broker.session.timeout.ms=2500") +
        "at 3s let L = leader(orders-0)\n cut {L} | followers(orders-0) for 5s\n cut {L} | c1 for "
        "5s\n"
        "always acked-records-kept unless recovery\nend at 10s");

    EXPECT_THAT(report.verdict, HasSubstr("acked-records-kept violated"));
}

TEST(HistoryLineTest, ItsLinesArePrinted) {
    const std::string lines =
        "history  kafka unless unclean-election\nalways   no duplicate of p1\n"
        "expect   violation lost-write of p1\n";

    EXPECT_THAT(print(parsed(three_brokers + lines)), HasSubstr(lines));
}

TEST(HistoryLineTest, FindsAReadOfAnAbortedTransaction) {
    const RunReport report =
        run("mistake read-past-lso\ncluster brokers 1\ntopic orders\n"
            "load p1 produce orders rate 10/s count 2 transaction 2 hold 500ms abort-every 1\n"
            "load c1 consume orders read-committed\nhistory kafka\nend at 3s");

    EXPECT_THAT(report.verdict, HasSubstr("G1a: c1: a poll has returned p1/0 from orders-0"));
}

std::set<jepsen::AnomalyKind> kinds_in(const std::vector<jepsen::Operation>& history) {
    jepsen::Checker checker;
    for (const jepsen::Operation& operation : history)
        EXPECT_TRUE(checker.add(operation));
    std::set<jepsen::AnomalyKind> kinds;
    EXPECT_TRUE(checker.finish([&](const jepsen::Anomaly& one, bool) { kinds.insert(one.kind); }));
    return kinds;
}

// An anomaly that disappears when all outcomes are known would be a bug of the checker.
TEST(HistoryLineTest, KnownOutcomesHideNoAnomaly) {
    const Scenario scenario = parsed(
        lost_tail +
        "load p3 produce orders rate 20/s acks=0\nload p4 produce orders rate 20/s transaction 3\n"
        "chaos from 2s to 5s { crash 2/s ..100ms } on clients");
    std::vector<jepsen::Operation> history;
    std::set<jepsen::Value> polled;
    RunOptions options;
    options.on_operation = [&](const jepsen::Operation& operation) {
        history.push_back(operation);
        for (const jepsen::MicroOperation& part : operation.parts) {
            const auto* const poll = std::get_if<jepsen::Poll>(&part);
            for (const jepsen::Polled& record : poll != nullptr ? *poll : jepsen::Poll())
                polled.insert(record.value);
        }
    };
    run_scenario(scenario, 1, std::move(options));
    const auto blind = kinds_in(history);

    std::size_t resolved_count = 0;
    for (jepsen::Operation& operation : history) {
        if (operation.type != jepsen::Type::info) continue;
        const bool is_stored = polled.contains(std::get<jepsen::Send>(operation.parts[0]).value);
        operation.type = is_stored ? jepsen::Type::ok : jepsen::Type::fail;
        ++resolved_count;
    }

    EXPECT_GT(resolved_count, 0U);
    EXPECT_THAT(blind, testing::Contains(jepsen::AnomalyKind::lost_write));
    EXPECT_THAT(kinds_in(history), testing::IsSupersetOf(blind));
}

TEST(ExtensionTest, IsCalledAtTheEndAndCanFailTheRun) {
    Scenario scenario = parsed(three_brokers + "use few-records 5\nend at 3s");
    Instant ended_at;
    const auto attach = [&](Testbed& testbed) {
        testbed.at_end([&] { ended_at = testbed.world().now(); });
        testbed.at_verdict([&] {
            const std::size_t count = testbed.history().log().begin()->second.size();
            if (count > std::stoul(testbed.words()[0])) testbed.violate("too many");
        });
    };

    EXPECT_THAT(run_scenario(scenario, 1).verdict,
                HasSubstr("expected an extension of this program"));
    scenario.extensions = {{"few-records", "", attach}};
    EXPECT_THAT(run_scenario(scenario, 1).verdict,
                testing::MatchesRegex("few-records violated .*: too many"));
    EXPECT_EQ(ended_at, Instant() + Duration::seconds(3));
}

// Sends the same record twenty times in two seconds.
class Repeater final : public Program {
public:
    Repeater(const runtime::Runtime& runtime, const client::ClusterConfig& cluster)
        : runtime_(runtime), producer_(runtime, cluster, {}) {}

    void start() override {
        const Bytes text = Bytes::copy_of(as_bytes("same"));
        ignore(producer_.produce({.topic = "t", .value = text, .headers = {{"kind", text}}}, {}),
               "the buffer is large enough");
        if (producer_.counters().record_count == 20) return;
        timer_ = runtime_.executor.at(runtime_.clock.now() + Duration::milliseconds(100),
                                      [this] { start(); });
    }

private:
    runtime::Runtime runtime_;
    client::Producer producer_;
    runtime::Timer timer_;
};

TEST(ExtensionTest, AWorkloadMaySendEqualRecordsButNoRetryMayBeStored) {
    const auto attach = [](Testbed& testbed) {
        testbed.add_client("repeater", [](const auto& runtime, const auto& cluster) {
            return std::make_unique<Repeater>(runtime, cluster);
        });
    };
    const auto run_with = [&](const std::string& mistake) {
        Scenario scenario =
            parsed("cluster brokers b1\ntopic t\nuse repeater\n" + mistake + "end at 4s");
        scenario.extensions = {{"repeater", "", attach}};
        sim::Run repeated(scenario, 1, {});
        World& world = repeated.world();
        const NodeId broker = *world.find_node("b1");
        const NodeId client = *world.find_node("repeater");
        repeated.run_until(Instant() + Duration::milliseconds(1'500));
        const FaultId cut = world.inject(CutOneWay{broker, client});
        repeated.run_until(Instant() + Duration::milliseconds(1'800));
        world.inject(Reset{broker, client});
        world.heal(cut);
        return repeated.finish();
    };

    const RunReport correct = run_with("");

    EXPECT_EQ(correct.code, RunCode::holds) << report_text(correct);
    EXPECT_THAT(report_text(run_with("mistake retry-stored-twice\n")),
                HasSubstr("no-duplicate-in-log violated"));
}

TEST(LanguageLimitsTest, RejectsWhatWouldBeSkippedOrEndless) {
    const auto error_of = [](const std::string& line) {
        return parse_scenario(three_brokers + line, "x").error().text();
    };

    EXPECT_THAT(error_of("chaos at 1s cut b1 | followers(orders-0) for 1s"),
                HasSubstr("several nodes"));
    EXPECT_THAT(error_of("eventually within 1s of 99999s acked(p1) > 0"),
                HasSubstr("after the end"));
    EXPECT_THAT(error_of("load c2 consume orders group g session 2s heartbeat 500ms"),
                HasSubstr("the brokers refuse the session timeout"));
    EXPECT_THAT(error_of("load auditor produce orders"), HasSubstr("a node of the simulator"));
    EXPECT_THAT(error_of("load r consume orders\nalways no lost-write of r"),
                HasSubstr("a producer"));
}

}  // namespace
}  // namespace glasslog::sim::test
