// Shows the effect of each admin step on the real broker.

#include "core/base/random.hpp"
#include "sim/language/drawing.hpp"
#include "tests/sim/workloads/admin/watched_run.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>

namespace glasslog::sim {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;

// It has something for every kind of step and option.
constexpr const char* rich_setup =
    "cluster brokers 3 controllers 3 directories 2\n"
    "topic orders partitions 2 replicas 2\ntopic invoices\n"
    "load p1 produce orders rate 20/s idempotent\n"
    "load t1 produce invoices rate 10/s transaction 3\n"
    "load m1 consume orders group billing static\n"
    "load w1 consume orders share kitchen\n";

std::string printed_or_error(const std::string& text) {
    const auto scenario = parse_scenario(text, "x");
    return scenario ? print(*scenario) : scenario.error().text();
}

TEST(AdminCatalogueTest, EveryExampleIsOfItsKindAndPrintsAsItIsWritten) {
    for (const AdminKind& kind : admin_kinds()) {
        const std::string line = fmt::format("branch   at 1s {}\n", kind.example);

        EXPECT_TRUE(kind.example.starts_with(kind.name)) << kind.name;
        EXPECT_THAT(printed_or_error(rich_setup + line), HasSubstr(line));
    }
}

TEST(AdminCatalogueTest, WhatIsDrawnCanBeWrittenDown) {
    Scenario scenario = *parse_scenario(rich_setup, "x");
    std::uint64_t count = 0;
    const Draw draw = [&count] { return keyed_draw(1, "test", "", count++); };

    for (int round = 0; round < 8; ++round) {
        scenario.branches.clear();
        for (const AdminKind& kind : admin_kinds()) {
            const std::vector<Branch> episode = draw_admin_episode(kind, scenario, draw);
            ASSERT_FALSE(episode.empty()) << kind.name;
            for (const Branch& branch : episode)
                scenario.branches.push_back({Duration::seconds(1), branch.step});
        }
        for (LoadSpec& load : scenario.loads) {
            for (const TuningOption& option : tuning_options())
                draw_tuning(option, load, draw);
        }

        EXPECT_EQ(printed_or_error(print(scenario)), print(scenario));
    }
}

TEST(AdminCatalogueTest, NamesWhatIsWrongWithALine) {
    const std::vector<std::pair<std::string, std::string>> cases{
        {"at 1s delete-records orders-2", "a partition"},
        {"at 1s reset-offsets billing orders to erliest", "did you mean 'earliest'?"},
        {"at 1s remove-member w1", "a static member of a group: m1"},
        {"at 1s set-group billing consumer.session.timeout=1", "did you mean"},
        {"at 1s quota p1 connection_creation_rate to 3", "only with each other"},
        {"at 1s move-replica orders-0 on b1 to data3", "a log directory: data, data2"},
        {"at 1s add-voter b1", "a controller"},
        {"at 1s remove topic orders\n throttle-replicas orders", "orders has been removed"},
        {"load p2 produce orders compresion=lz4", "did you mean 'compression'?"},
        {"load p2 produce orders compression=zip", "one of none, gzip"},
        {"load c9 consume orders burst=3", "has no option burst"}};

    for (const auto& [lines, error] : cases)
        EXPECT_THAT(printed_or_error(rich_setup + lines), HasSubstr(error));
}

TEST(AdminStepsTest, DeleteRecordsMovesTheLogStart) {
    const WatchedRun run(
        "cluster brokers 1\ntopic orders\nload p1 produce orders count 30\n"
        "at 1s delete-records orders-0 before 12\n"
        "at 1.2s check log-start(orders-0) == 12\n delete-records orders-0 before -5\n"
        "at 1.4s check log-start(orders-0) == 25\n delete-records orders-0 before 99\n"
        " delete-records orders-0\n"
        "expect log-start(orders-0) == 30\nend at 2s");

    EXPECT_THAT(run.operator_lines, Contains(HasSubstr("before 99: OFFSET_OUT_OF_RANGE")));
}

TEST(AdminStepsTest, AStepWaitsForABrokerThatReturnsAndGivesUpOnOneThatDoesNot) {
    const WatchedRun run(
        "cluster brokers 2 controllers 1\ntopic orders\nload p1 produce orders count 30\n"
        "at 2s let L = leader(orders-0)\n crash L for 2s\n delete-records orders-0 before 5\n"
        "when log-start(orders-0) == 5\n"
        "after 1s stop L\nwhen running({L}) == 0 delete-records orders-0 before 9\n"
        "expect log-start(orders-0) == 5\nend at 30s");

    EXPECT_THAT(run.operator_lines,
                ElementsAre(HasSubstr("5: done"), testing::Not(HasSubstr("done"))));
}

// The member has processed 20 records, and is away while the step runs.
std::string with_absent_member(const std::string& how, const std::string& step) {
    return fmt::format(
        "cluster brokers 1 group.initial.rebalance.delay.ms=0 "
        "group.share.min.heartbeat.interval.ms=200 group.share.heartbeat.interval.ms=200\n"
        "topic orders\nload p1 produce orders rate 10/s count 20\nload m1 consume orders {}\n"
        "at 3s stop m1 for 2s\n {}\nend at 8s\n",
        how,
        step);
}

TEST(AdminStepsTest, AGroupReadsAgainWhatItsNewOffsetsSay) {
    for (const auto& [step, count] : {std::pair{"delete-group g", 20},
                                      std::pair{"delete-offsets g orders", 20},
                                      std::pair{"reset-offsets g orders to earliest", 20},
                                      std::pair{"reset-offsets g orders to latest", 0}}) {
        const WatchedRun run(with_absent_member("group g", step) +
                             fmt::format("expect processed-by(m1) == {}", 20 + count));

        EXPECT_THAT(run.operator_lines, ElementsAre(std::string(step) + ": done"));
    }
}

TEST(AdminStepsTest, ASearchByTimeFindsTheFirstRecordOfThatAge) {
    const WatchedRun run(
        "cluster brokers 1\ntopic orders\nload m1 consume orders group g later\n"
        "load p1 produce orders count 10 time-shift=-60min\n"
        "load p2 produce orders count 10 time-shift=-10min later\n"
        "load p3 produce orders count 10 time-shift=-50min later\n"
        "at 1s restart p2\nat 2s restart p3\n"
        "at 3s reset-offsets g orders to 30min\n"
        "at 4s restart m1\n"
        "expect processed-by(m1) == 20\nend at 9s");
}

TEST(AdminStepsTest, AShareGroupDeliversAgainWhatItsNewOffsetsSay) {
    for (const std::string step :
         {"delete-group g", "delete-offsets g orders", "reset-offsets g orders to earliest"}) {
        const WatchedRun run(with_absent_member("share g", step) + "expect deliveries(g) == 40");

        EXPECT_THAT(run.operator_lines, ElementsAre(step + ": done"));
    }
}

TEST(AdminStepsTest, TheBrokersKeepAGroupThatHasMembers) {
    const WatchedRun run(
        "cluster brokers 1\ntopic orders\nload p1 produce orders count 20\n"
        "load m1 consume orders group g\nat 5s delete-group g\n"
        "expect processed-by(m1) == 20\nend at 6s");

    EXPECT_THAT(run.operator_lines, ElementsAre(HasSubstr("NON_EMPTY_GROUP")));
}

TEST(AdminStepsTest, AStaticMemberThatIsRemovedDoesNotKeepItsPlace) {
    const WatchedRun run(
        "cluster brokers 1\ntopic orders\nload m1 consume orders group g static\n"
        "when assigned(m1) == 1\n crash m1\n remove-member m1\n"
        "when members(g) == 0 within 1s\nend at 6s");
}

TEST(AdminStepsTest, AGroupGetsItsOwnSessionTimeout) {
    const WatchedRun run(
        "cluster brokers 1 group.consumer.min.session.timeout.ms=6000\ntopic orders\n"
        "load m1 consume orders group g protocol consumer\n"
        "at 1s set-group g consumer.session.timeout.ms=6000\n"
        "at 7s check members(g) == 1\n crash m1\n"
        "when members(g) == 0 within 7s\nend at 15s");
}

TEST(AdminStepsTest, FencingAbortsTheOpenTransaction) {
    const WatchedRun run(
        "cluster brokers 1\ntopic orders\nload t1 produce orders count 2 transaction 2 hold 3s\n"
        "when acked(t1) == 2\n fence t1\n"
        "when markers(orders-0) == 1 within 1s\n"
        "expect commits(t1) == 0 and fenced(t1) == 1\nend at 6s");
}

TEST(AdminStepsTest, ABranchAboutALoadThatIsAddedLaterIsSkipped) {
    const WatchedRun run(
        "cluster brokers 1\ntopic orders\n"
        "at 2s add load t1 produce orders count 2 transaction 2\n"
        " add load m1 consume orders group g static\n"
        "branch at 1s fence t1\nbranch at 1s remove-member m1\n"
        "branch at 1s quota t1 producer_byte_rate to 1\nend at 3s");

    EXPECT_THAT(run.log, HasSubstr("m1 is not added yet"));
    EXPECT_THAT(run.operator_lines, testing::Each(testing::Not(HasSubstr("t1"))));
}

TEST(AdminStepsTest, OnlyAHangingTransactionIsAborted) {
    const WatchedRun hanging(
        "cluster brokers b1 release 3.9 transaction.partition.verification.enable=false\n"
        "topic orders\n"
        "load p1 produce orders rate 10/s count 2 request-timeout 1s transaction 2 hold 50ms "
        "abort-every 1 timeout 3s\n"
        "when acked(p1) == 1\n stall-connections p1 | b1 as late\n"
        "when markers(orders-0) == 1\n heal late\n"
        "at 8s check last-stable(orders-0) < log-end(orders-0)\n abort-hanging orders-0\n"
        "when last-stable(orders-0) == log-end(orders-0) within 1s\n"
        "waive added-before-data \"The broker does not verify partitions.\"\nend at 10s");
    const WatchedRun sound(
        "cluster brokers 1\ntopic orders\n"
        "load p1 produce orders count 2 transaction 2 hold 2s time-shift=-10min\n"
        "when acked(p1) == 2\n abort-hanging orders-0\n"
        "expect commits(p1) == 1 and markers(orders-0) == 1\nend at 4s");
}

TEST(AdminStepsTest, AQuotaSlowsAProducerDownUntilTheEnd) {
    const WatchedRun run(
        "cluster brokers 1 quota.window.num=2\ntopic orders\n"
        "load p1 produce orders rate 20/s size 1000 idempotent\n"
        "load p2 produce orders rate 20/s size 1000 idempotent\n"
        "at 0.5s quota p1 producer_byte_rate to 4000\n"
        "at 6s check acked(p2) > 110 and acked(p1) < 80\n"
        "expect acked(p1) == produced(p1)\nend at 6.1s");

    EXPECT_THAT(run.operator_lines, Contains("quota p1 producer_byte_rate: done"));
}

TEST(AdminStepsTest, AThrottledReassignmentCanBeCancelledHalfWay) {
    const WatchedRun run(
        "cluster brokers 2 controllers 1 replica.fetch.max.bytes=2000\ntopic orders\n"
        "load p1 produce orders size 1000 count 100 linger 0s\n"
        "at 0.6s reassign orders-0 to b1\n"
        "at 2s throttle-replicas orders to 1000\n"
        "at 2.5s reassign orders-0 to b2\n"
        "at 5s check isr(orders-0) == {b1}\n cancel-reassignment orders-0\n"
        "at 5.5s throttle-replicas orders\n"
        "expect isr(orders-0) == {b1}\nend at 8s");

    EXPECT_THAT(run.operator_lines, Contains("cancel-reassignment orders-0: done"));
}

TEST(AdminStepsTest, AReplicaMovesToAnotherDirectory) {
    const auto scenario = parse_scenario(
        "cluster brokers 1 directories 3\ntopic orders\nload p1 produce orders count 10\n"
        "at 1s move-replica orders-0 on leader(orders-0) to data3",
        "x");
    glasslog::sim::Run run(*scenario, 1, {});
    const auto is_moved = [&] {
        return run.world().disk(NodeId(1)).list("data3/orders-0").has_value();
    };

    run.run_until(Instant() + Duration::milliseconds(900));
    EXPECT_FALSE(is_moved());
    run.run_until(Instant() + Duration::seconds(3));
    EXPECT_TRUE(is_moved());
}

TEST(AdminStepsTest, ElectionsMoveTheLeader) {
    const WatchedRun run(
        "cluster brokers 2 controllers 1\ntopic orders replicas 2\n"
        "at 2s let A = leader(orders-0)\n let B = follower(orders-0)\n stop A for 1s\n"
        "when leader(orders-0) == B and isr(orders-0) == 1\n"
        "when isr(orders-0) == 2\n elect-preferred\n"
        "when leader(orders-0) == A within 1s\n stop B\n"
        "after 1s stop A\n"
        "after 1s restart B\n"
        "after 3s check leader(orders-0) != B\n elect-unclean orders-0\n"
        "when leader(orders-0) == B within 1s\nend at 15s");
}

TEST(AdminStepsTest, ARemovedVoterIsNotNeededForAMajority) {
    const WatchedRun run(
        "cluster brokers 1 controllers 2\nload a topics rate 2/s\n"
        "at 3s let F = follower\n remove-voter F\n"
        "at 4s crash F for 3s\n"
        "at 4.1s let BEFORE = topics-acked(a)\n"
        "at 6s check topics-acked(a) > BEFORE\n"
        "at 8s add-voter F\nend at 10s");

    EXPECT_THAT(run.operator_lines, ElementsAre(HasSubstr("done"), HasSubstr("done")));
    EXPECT_THAT(run.versions.at("operator"), Contains(testing::Key("AddRaftVoter")));
}

TEST(AdminStepsTest, AStaticQuorumCanChangeItsVotersOnlyAfterAnUpgrade) {
    const WatchedRun run(
        "cluster brokers 2 controllers b1 c1 c2 quorum static\ntopic orders replicas 2\n"
        "load p1 produce orders rate 5/s\n"
        "at 3s remove-voter c2\nat 4s feature kraft.version to 1\nat 6s remove-voter c2\nend at "
        "8s");

    EXPECT_THAT(run.operator_lines,
                ElementsAre(HasSubstr("UNSUPPORTED_VERSION"),
                            "feature kraft.version to 1: done",
                            "remove-voter c2: done"));
}

TEST(AdminStepsTest, ADowngradeChangesTheProtocolAndIsUndoneAtTheEnd) {
    const WatchedRun run(
        "cluster brokers 1\ntopic orders\nload t1 produce orders rate 10/s transaction 2 later\n"
        "at 1s feature transaction.version to 1\nat 2s restart t1\nend at 3s");

    EXPECT_THAT(run.versions.at("t1").at("EndTxn"), ElementsAre(4));
    EXPECT_THAT(run.operator_lines, Contains("feature transaction.version to 2: done"));
}

TEST(AdminStepsTest, AUserCanLogInOnlyWhileItExists) {
    const WatchedRun run(
        "cluster brokers b1 controllers combined delegation.token.secret.key=sesame\n"
        "topic orders\nload p1 produce orders rate 5/s later\n"
        "security sasl\nuser ana\nlogin p1 as ana\n"
        "at 1s remove-user ana\n issue-token for 1s\nat 2s restart p1\n"
        "at 3s check logins(p1) == 0 and rejected-logins(p1) > 0\n add-user ana\n"
        "when logins(p1) > 0 within 3s\nend at 7s");

    EXPECT_THAT(run.operator_lines, Contains("issue-token for 1s: done"));
}

TEST(AdminStepsTest, AnInterruptedDrainIsFinishedByAnotherAndUndoneByARebalance) {
    const WatchedRun run(
        "cluster brokers 3 controllers 1\ntopic orders partitions 3 replicas 2\n"
        "load p1 produce orders rate 20/s idempotent\n"
        "at 2s drain b3 for 400ms\nat 3s drain b3\n"
        "at 6s uncordon b3\nat 8s rebalance\nend at 12s");

    EXPECT_THAT(run.operator_lines,
                ElementsAre(HasSubstr("interrupted"),
                            "drain b3: done",
                            "uncordon b3: done",
                            "rebalance: done",
                            "uncordon b3: done"));
}

TEST(AdminStepsTest, ARollingRestartWaitsForABrokerThatIsDown) {
    const WatchedRun run(
        "cluster brokers 3 controllers 3\ntopic orders replicas 3\n"
        "load p1 produce orders rate 20/s idempotent\n"
        "at 2s crash b3 for 4s\nat 3s rolling-restart\n"
        "at 5.9s check running(b1) == 1\n check running(b2) == 1\nend at 40s");

    EXPECT_THAT(run.operator_lines, ElementsAre("rolling-restart: done"));
}

}  // namespace
}  // namespace glasslog::sim
