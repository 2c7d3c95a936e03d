// Each loss that Kafka allows makes a run wild, and the nearest real mistake makes it red. The
// scenarios have no `always` line, so only the model of the promises decides.

#include "sim/checkers/basic_checks.hpp"
#include "sim/checkers/promises/guardians.hpp"
#include "sim/checkers/promises/tracked_partition.hpp"
#include "sim/history/promises.hpp"
#include "sim/run/run.hpp"
#include "sim/specification/catalogue.hpp"
#include "tests/sim/scenario_text.hpp"

#include <gmock/gmock.h>

#include <algorithm>
#include <memory>
#include <optional>
#include <string>

namespace glasslog::sim {
namespace {

testing::AssertionResult is_green(const std::string& text) {
    const RunReport report = test::run(text);
    return testing::AssertionResult(report.code == RunCode::holds) << report_text(report);
}

testing::AssertionResult breaks(const std::string& text, const Property& property) {
    const RunReport report = test::run(text);
    const bool is_found =
        std::ranges::count(report.violations, property.name, &Violation::property) > 0;
    return testing::AssertionResult(report.code == RunCode::violated && is_found)
           << report_text(report);
}

// The run holds, although acknowledged records are lost.
testing::AssertionResult loses_by(const std::string& text, LossReason reason) {
    const RunReport report = test::run(text);
    const auto kept = std::ranges::find(report.properties,
                                        &property::acked_records_kept,
                                        &PropertyResult::property);
    const bool is_excused =
        kept != report.properties.end() && kept->reason.starts_with(excuse_for(reason));
    return testing::AssertionResult(report.code == RunCode::holds && is_excused)
           << report_text(report);
}

const std::string quick_cluster =
    "cluster brokers 3 controllers 1 broker.session.timeout.ms=1000 "
    "broker.heartbeat.interval.ms=200 replica.lag.time.max.ms=1000 "
    "log.retention.check.interval.ms=200 log.cleaner.backoff.ms=200\n";

TEST(PromiseModelTest, ALossWithAcksOneIsNoticedAlsoInATopicWithRetention) {
    const std::string text = quick_cluster +
                             "topic orders replicas 3 retention.ms=3600000\n"
                             "load p1 produce orders rate 20/s acks=1\n"
                             "load t1 produce orders rate 1/s transaction 1\n"
                             "at 1s slow-link leader(orders-0) | followers(orders-0) by 300ms\n"
                             "after 400ms crash leader(orders-0)\nend at 3s\n";

    EXPECT_TRUE(loses_by(text, LossReason::uncommitted));
    EXPECT_TRUE(breaks(text + "always acked-records-kept\n", property::acked_records_kept));
}

TEST(PromiseModelTest, OnlyTheSettingAllowsAnUncleanElection) {
    const std::string rest =
        "load p1 produce orders rate 20/s idempotent\nload c1 consume orders\n"
        "when acked(p1) >= 5 let L = leader(orders-0)\n crash followers(orders-0) for 2s\n"
        "after 1900ms crash {L} for 3s\nend at 6s\n";
    const std::string topic = quick_cluster + "topic orders replicas 3";

    EXPECT_TRUE(loses_by(topic + " unclean.leader.election.enable=true\n" + rest,
                         LossReason::unclean_election));
    EXPECT_TRUE(
        breaks("mistake unclean-election\n" + topic + "\n" + rest, property::acked_records_kept));
}

// The checker has found this log complete before the power loss, and must not rely on that.
TEST(PromiseModelTest, APowerLossExcusesNothingWhileAnotherGuardianIsLeft) {
    const std::string text = quick_cluster +
                             "topic orders replicas 2 min.insync.replicas=2\n"
                             "load p1 produce orders rate 50/s count 20\n"
                             "when acked(p1) == 20 let L = leader(orders-0)\n"
                             " stop followers(orders-0) for 4s\n"
                             "after 500ms power-loss {L} for 200ms\nend at 6s\n";

    EXPECT_TRUE(is_green(text + "expect lost(p1) == 0\n"));
    EXPECT_TRUE(
        breaks("mistake unclean-restart-eligible\n" + text, property::leader_candidate_complete));
    EXPECT_TRUE(breaks("mistake last-replica-standing\n" + text, property::acked_records_kept));
}

TEST(PromiseModelTest, APowerLossExcusesOnlyWhatNoReplicaHasKept) {
    const auto with = [](const std::string& fault_of_followers) {
        return quick_cluster +
               "disk crash-model lose-unsynced\ntopic orders replicas 3 min.insync.replicas=2\n"
               "load p1 produce orders rate 50/s count 20\nload c1 consume orders\n"
               "when acked(p1) == 20 let L = leader(orders-0)\n " +
               fault_of_followers +
               " followers(orders-0) for 3s\nafter 1500ms power-loss {L} for 500ms\nend at 6s\n";
    };

    EXPECT_TRUE(loses_by(with("power-loss"), LossReason::power_loss));
    EXPECT_TRUE(is_green(with("crash") + "expect lost(p1) == 0\n"));
    EXPECT_TRUE(breaks("mistake last-leader-without-comparison\n" + with("crash"),
                       property::leader_candidate_complete));
}

TEST(PromiseModelTest, FlushMessagesLimitsWhatAPowerLossMayTake) {
    const auto with = [](const std::string& setting) {
        return "cluster brokers b1\ntopic orders " + setting +
               "\nload p1 produce orders rate 50/s count 25\n"
               "when acked(p1) == 25 power-loss b1 for 100ms\nend at 2s\n";
    };

    EXPECT_TRUE(loses_by(with("flush.messages=10"), LossReason::power_loss));
    EXPECT_TRUE(breaks("mistake sync-answers-unwritten\n" + with("flush.messages=10"),
                       property::acked_records_kept));
}

TEST(PromiseModelTest, AnEmptyOrOldDiskOfOneServerBreaksNothing) {
    for (const char* const steps : {"wipe b2 for 100ms\n",
                                    "backup b2\nafter 1s restore b2 for 100ms\n",
                                    "wipe c1 for 100ms\n"}) {
        EXPECT_TRUE(is_green(
            "cluster brokers 3 controllers 3 broker.session.timeout.ms=1000 "
            "broker.heartbeat.interval.ms=200\n"
            "topic orders replicas 3 min.insync.replicas=2 segment.ms=300\n"
            "load p1 produce orders rate 10/s idempotent\nwhen acked(p1) >= 5 " +
            std::string(steps) +
            "always storage-sound\nalways acked-records-kept\nalways quorum-backed\nend at 5s\n"));
    }
}

TEST(PromiseModelTest, ATopicThatIsCreatedAgainBeginsANewLog) {
    EXPECT_TRUE(is_green(quick_cluster +
                         "topic orders partitions 2 replicas 2 segment.ms=300\n"
                         "load p1 produce orders rate 20/s idempotent\nload c1 consume orders\n"
                         "at 1s recreate orders\nat 2s grow orders to 3\n"
                         "always acked-records-kept\nalways storage-sound\nend at 3s\n"));
}

TEST(PromiseModelTest, ARecordMayGoByCompactionAndByRetention) {
    const std::string text =
        quick_cluster +
        "topic table replicas 2 cleanup.policy=compact,delete segment.ms=200 "
        "retention.ms=1000 min.cleanable.dirty.ratio=0.01\n"
        "load p1 produce table rate 20/s keys 5 idempotent\n"
        "load c1 consume table\nat 300ms crash c1 for 2700ms\nat 1s crash p1 for 1500ms\n"
        "expect log-start(table-0) > 0 and compacted(table-0) > 0\nend at 3500ms\n";

    EXPECT_TRUE(is_green(text + "always acked-records-kept\nalways consumed-in-order\n"
                                "always retention-legal\nalways compaction-keeps-latest\n"));
}

TEST(PromiseModelTest, AnOldImageOfAStartingControllerNamesNoCandidates) {
    EXPECT_TRUE(
        is_green("cluster brokers 3 controllers 1 "
                 "metadata.log.max.record.bytes.between.snapshots=1200\n"
                 "topic orders replicas 2\nload p1 produce orders rate 10/s\n"
                 "load m1 reassign orders every 200ms\n"
                 "chaos from 1s to 4s { crash 3/s ..100ms } on controllers\n"
                 "always leader-candidate-complete\nend at 4s\n"));
}

const std::string zookeeper_cluster =
    "cluster brokers 3 ensemble 1 coordination zookeeper replica.lag.time.max.ms=600 "
    "replica.fetch.wait.max.ms=200\n"
    "topic orders partitions 3 replicas 3\nload p1 produce orders rate 20/s keyed\n";

TEST(PromiseModelTest, TheLeaderMayActOnAZnodeBeforeAnyBrokerHasANewImage) {
    EXPECT_TRUE(is_green(zookeeper_cluster + "at 1s pause follower for 1500ms\n"
                                             "always leader-candidate-complete\nend at 3s\n"));
    EXPECT_TRUE(is_green(zookeeper_cluster + "branch at 1s remove topic orders\nend at 1200ms\n"));
}

TEST(PromiseModelTest, AProducerMayGiveUpItsFirstBatch) {
    const std::string text =
        "cluster brokers b1\ntopic orders\n"
        "load p1 produce orders rate 10/s idempotent request-timeout 300ms delivery-timeout 400ms\n"
        "at 0s hold-message p1 -> b1 Produce request 1 for 900ms\n"
        "always sequence-contiguous\nexpect failed(p1) > 0\nend at 2s\n";

    EXPECT_TRUE(is_green(text));
}

TEST(PromiseModelTest, ATombstoneThatExpiresWhileAFollowerIsAwayExcusesNothing) {
    const std::string text =
        quick_cluster +
        "topic table replicas 2 cleanup.policy=compact segment.ms=100 delete.retention.ms=0 "
        "min.cleanable.dirty.ratio=0\n"
        "load p1 produce table rate 20/s keys 7 delete-every 3 idempotent\n"
        "at 1s stop follower(table-0) for 1500ms\n"
        "always compaction-keeps-latest\nend at 3s\n";
    const std::string brief_producer =
        "load p2 produce table rate 20/s keys 7 count 2 idempotent\n";

    EXPECT_TRUE(is_green(text));
    EXPECT_TRUE(breaks("mistake producer-batch-dropped\n" + text + brief_producer,
                       property::producer_state_kept));
}

// --- the gate

// Returns the report of a strict scenario in which a producer writes to the topic of these lines.
RunReport strict_run(const std::string& cluster, const std::string& lines) {
    return test::run("cluster " + cluster +
                     " broker.session.timeout.ms=1000 broker.heartbeat.interval.ms=200\n" + lines +
                     "load p1 produce orders rate 20/s keyed\nchaos strict\nend at 3s\n");
}

std::ptrdiff_t count_of(const RunReport& report, const FaultKind& kind) {
    return std::ranges::count_if(report.faults, [&](const FaultReport& one) {
        return &kind_of(one.fault) == &kind;
    });
}

TEST(GateTest, APowerLossThatCouldTakeCommittedRecordsBecomesACrash) {
    const std::string both =
        "chaos at 2s power-loss b1 for 1s\nchaos at 2100ms power-loss b2 for 1s\n";
    const auto power_losses = [&](const std::string& settings, const std::string& topic) {
        const RunReport report = strict_run("brokers 2 controllers 1" + settings, topic + both);
        EXPECT_EQ(report.code, RunCode::holds) << report_text(report);
        EXPECT_FALSE(report.breach.has_value());
        EXPECT_EQ(count_of(report, kind_of(PowerLoss{})) + count_of(report, kind_of(Crash{})), 2);
        return count_of(report, kind_of(PowerLoss{}));
    };

    EXPECT_EQ(power_losses("", "topic orders partitions 2 replicas 1\n"), 0);
    EXPECT_EQ(power_losses("", "topic orders replicas 2\n"), 1);
    EXPECT_EQ(power_losses(" glasslog.defaults=safe", "topic orders partitions 2 replicas 1\n"), 2);
}

TEST(GateTest, OnlyOneOfThreeVotersLosesItsDiskAndNoneGetsAnOldOne) {
    const RunReport report = strict_run(
        "brokers 1 controllers 3",
        "topic orders\nchaos at 1s backup c3 for 1ms\nchaos at 1500ms restore c3 for 1s\n"
        "chaos at 1600ms clone c3 for 1s\nchaos at 2s wipe c1 for 100ms\nchaos at 2500ms wipe c2 "
        "for 100ms\n");

    EXPECT_FALSE(report.breach.has_value());
    for (const char* const kind : {"restore", "clone", "wipe"})
        EXPECT_EQ(report.chaos.skipped.at(kind).at(Skip::data_budget), 1) << kind;
}

TEST(GateTest, AWipedFollowerThatHasCaughtUpIsWholeWithoutANewLeader) {
    const RunReport report = strict_run("brokers 3 controllers 1",
                                        "topic orders replicas 3\n"
                                        "at 500ms wipe follower(orders-0) for 100ms\n"
                                        "at 2800ms wipe leader(orders-0) for 100ms\n");

    EXPECT_FALSE(report.breach.has_value()) << report_text(report);
}

TEST(FrozenPhaseTest, WithoutAcknowledgementsNoLoadCountsAsServed) {
    const RunReport report = test::run(
        "cluster brokers 2 controllers 1\ntopic t replicas 2\nload p produce t acks=0\n"
        "chaos frozen pause b1 for 1s\nalways loads-served\nend at 1s\n");

    EXPECT_THAT(report.verdict, testing::HasSubstr("loads-served was never exercised"));
}

TEST(FrozenPhaseTest, APartitionThatIsCreatedMeanwhileExcusesNothing) {
    const RunReport report = test::run(
        "cluster brokers 3 controllers 1 transaction.state.log.replication.factor=3 "
        "transaction.state.log.min.isr=3\ntopic t replicas 3 min.insync.replicas=2\n"
        "load p1 produce t rate 5/s request-timeout 1s\n"
        "load p2 produce t rate 5/s transaction 2 later\n"
        "chaos frozen cut-off leader(t-0) from clients for 2s\nend at 1s\n");

    EXPECT_THAT(report.verdict, testing::HasSubstr("loads-served violated"));
}

TEST(FrozenPhaseTest, AShortFaultLastsLongEnoughForAnElection) {
    const RunReport report = test::run(
        "cluster brokers 1 controllers 3\nmistake disruptive-rejoin\n"
        "chaos frozen cut follower | controller for 100ms\nend at 1s\n");

    EXPECT_THAT(report.verdict, testing::HasSubstr("leader-stays violated"));
}

TEST(FrozenPhaseTest, OnlyAFaultOfAServerThatTakesNoDataCanBeFrozen) {
    const auto is_valid = [](const std::string& fault) {
        return parse_scenario(
                   "cluster brokers 2 controllers 1\ntopic t\nload p produce t\nchaos frozen " +
                       fault + " for 1s\nend at 1s\n",
                   "frozen")
            .has_value();
    };

    EXPECT_TRUE(is_valid("stall-disk b1"));
    for (const char* const fault :
         {"crash p", "clone b1", "power-loss b1", "bit-rot b1 segment", "rare-path some every 2"})
        EXPECT_FALSE(is_valid(fault)) << fault;
}

TEST(GateTest, AStepPassesItAndTheReportSaysWhenTheRunHasBecomeWild) {
    const RunReport report =
        strict_run("brokers 1 controllers 1", "topic orders\nat 2s power-loss b1 for 100ms\n");

    EXPECT_EQ(report.code, RunCode::holds);
    EXPECT_EQ(report.breach.value().reason, LossReason::power_loss);
    EXPECT_THAT(report_text(report), testing::HasSubstr("wild: little was promised after 2"));
}

// --- the answers, for facts that are set by hand

class PromisesTest : public testing::Test {
protected:
    std::optional<LossReason> why_gone(std::int64_t offset, Instant sent_at = {}) const {
        return promises_.why_gone({orders_, Offset(offset), sent_at});
    }

    const TopicPartition orders_{"orders", PartitionIndex(0)};
    Promises promises_;
    PartitionFate& fate_ = promises_.edit(orders_);
};

TEST_F(PromisesTest, ALossDoesNotCoverTheRecordThatGetsTheSameOffsetLater) {
    const Instant at = Instant() + Duration::seconds(1);
    fate_.losses.push_back({LossReason::power_loss, Offset(5), Offset(9), at});

    EXPECT_EQ(why_gone(5, at), LossReason::power_loss);
    EXPECT_EQ(why_gone(5, at + Duration::nanoseconds(1)), std::nullopt);
    EXPECT_EQ(why_gone(4), std::nullopt);
    EXPECT_EQ(why_gone(9), std::nullopt);
}

TEST_F(PromisesTest, OnlyDeletedAndObsoleteRecordsMayBeSkipped) {
    fate_.log_start = Offset(1);
    fate_.compacted_end = Offset(3);
    fate_.offsets = {{}, {.is_obsolete = true}, {}, {.is_obsolete = true}};

    EXPECT_EQ(why_gone(0), LossReason::below_log_start);
    EXPECT_EQ(why_gone(1), LossReason::compaction);
    EXPECT_EQ(why_gone(2), std::nullopt);
    EXPECT_EQ(why_gone(3), std::nullopt);
    EXPECT_EQ(promises_.first_due(orders_, Offset(0), Offset(4), false), Offset(2));
}

TEST_F(PromisesTest, AChangeOfTheLeaderTakesOnlyUncommittedRecords) {
    fate_.terms = {{LeaderEpoch(0), Offset(0), Offset(9), Offset(0)},
                   {LeaderEpoch(1), Offset(4), Offset(12), Offset(6)}};
    const auto with_acks_one = [&](std::int64_t offset) {
        return promises_.why_gone({orders_, Offset(offset), Instant(), false});
    };

    EXPECT_EQ(with_acks_one(6), LossReason::uncommitted);
    EXPECT_EQ(why_gone(6), std::nullopt);
    EXPECT_EQ(with_acks_one(5), std::nullopt);
    EXPECT_EQ(with_acks_one(9), std::nullopt);
}

TEST_F(PromisesTest, LostMetadataDoesNotExcuseWhatOneServerKeepsByItself) {
    EXPECT_EQ(promises_.why_not_promised(property::replicas_equal), std::nullopt);

    promises_.make_wild(LossReason::metadata_lost);

    EXPECT_EQ(promises_.why_not_promised(property::replicas_equal), LossReason::metadata_lost);
    EXPECT_EQ(promises_.why_not_promised(property::log_contiguous), std::nullopt);
    EXPECT_EQ(promises_.why_not_promised(property::fetch_matches_log), std::nullopt);
}

TEST_F(PromisesTest, LostMetadataExcusesAGapOnlyInTheMetadataLog) {
    const auto is_gap_excused = [&](const std::string& topic) {
        std::optional<bool> is_excused;
        const auto checks =
            make_basic_log_checks(promises_, Reporter([&](const Property&, const Evidence& gap) {
                                      is_excused = !gap.excuse.empty();
                                  }));
        for (const Offset at : {Offset(0), Offset(2)})
            checks->see(NodeId(1),
                        trace::kinds::BatchAppended{.topic = topic, .base = at, .last = at});
        return is_excused;
    };
    EXPECT_EQ(is_gap_excused("__cluster_metadata"), false);

    promises_.make_wild(LossReason::metadata_lost);

    EXPECT_EQ(is_gap_excused("__cluster_metadata"), true);
    EXPECT_EQ(is_gap_excused("orders"), false);
}

TEST(GuardiansTest, OnlyAnInSyncBrokerThatNoRecordHasChangedIsASteadyCandidate) {
    const auto with_first_broker = [](bool is_fenced) {
        metadata::Broker broker;
        broker.id = NodeId(1);
        broker.is_fenced = is_fenced;
        metadata::Image image;
        image.brokers = image.brokers.with(broker.id, std::make_shared<metadata::Broker>(broker));
        return image;
    };
    metadata::PartitionState before;
    before.replicas = {NodeId(1), NodeId(2)};
    before.directories.resize(2);
    before.isr = {NodeId(1)};
    metadata::PartitionState after = before;
    after.isr = {NodeId(2)};
    after.partition_epoch = before.partition_epoch + 1;
    const auto is_steady = [&](const metadata::Image& first, const metadata::Image& second) {
        return has_steady_candidate({first, second, "orders", before, after, &first});
    };
    const metadata::Image active = with_first_broker(false);
    const metadata::Image fenced = with_first_broker(true);

    EXPECT_TRUE(is_steady(active, active));
    EXPECT_FALSE(is_steady(fenced, fenced));
    EXPECT_FALSE(is_steady(active, with_first_broker(false)));
}

}  // namespace
}  // namespace glasslog::sim
