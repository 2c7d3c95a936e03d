// A fault excuses only what it can have caused.

#include "core/broker/reactor.hpp"
#include "core/client/client_error.hpp"
#include "core/storage/checkpoints.hpp"
#include "core/storage/names.hpp"
#include "core/trace/kinds/security.hpp"
#include "sim/checkers/history_check.hpp"
#include "sim/checkers/history_reader.hpp"
#include "sim/checkers/parse.hpp"
#include "sim/checkers/promises/clock_errors.hpp"
#include "sim/checkers/promises/guardians.hpp"
#include "sim/checkers/promises/tracked_partition.hpp"
#include "sim/checkers/zookeeper/zookeeper_checks.hpp"
#include "sim/cluster/scenario_cluster.hpp"
#include "sim/properties/clients.hpp"
#include "sim/run/run.hpp"
#include "sim/world/sim_store.hpp"
#include "tests/sim/scenario_text.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>

#include <algorithm>
#include <functional>
#include <initializer_list>
#include <map>
#include <string>

namespace glasslog::sim {
namespace {

using testing::HasSubstr;
namespace kinds = trace::kinds;

std::string stored_twice(const std::string& controllers, const std::string& fault) {
    return "cluster brokers 3 controllers " + controllers +
           "\nsecurity none\ntopic orders replicas 3\ntopic other replicas 3\n"
           "mistake retry-stored-twice\n"
           "load p1 produce orders rate 20/s idempotent\nload p2 produce other rate 10/s\n" +
           fault +
           "\nat 3s cut leader(orders-0) -> p1 for 400ms\n"
           "after 300ms reset leader(orders-0) | p1\nend at 5s\n";
}

TEST(LimitsOfExcusesTest, ACopyOfOneVoterDoesNotExcuseTheOthers) {
    const RunReport report = test::run(
        "cluster brokers 1 controllers 5\nmistake kraft-no-flush\nload a1 topics rate 10/s\n"
        "at 100ms clone c5 for 1ms\nalways strict\nend at 2s\n");

    EXPECT_THAT(report_text(report), HasSubstr("quorum-backed violated"));
}

TEST(LimitsOfExcusesTest, ARunThatLosesItsMetadataSaysSo) {
    const RunReport report = test::run(stored_twice("1", "at 1s clone c1 for 100ms"));

    EXPECT_EQ(report.code, RunCode::false_green);
    EXPECT_EQ(report.breach.value().reason, LossReason::metadata_lost);
    EXPECT_THAT(report.verdict, HasSubstr("little was promised after 1"));
    EXPECT_THAT(report_text(report), testing::Not(HasSubstr("the producer had expired")));
}

TEST(LimitsOfExcusesTest, OnlyAnEmptyReplicaThatCannotBeElectedOwesNoLogEnd) {
    const auto owed_by = [](Offset log_start, std::vector<NodeId> guardians) {
        PartitionFate fate;
        TrackedPartition partition({"t", PartitionIndex(0)}, fate, false);
        partition.guardians = std::move(guardians);
        TrackedReplica replica{.machine = NodeId(1), .broker = NodeId(1), .log_start = log_start};
        replica.log.end = replica.log.high_watermark = Offset(10);
        partition.reopen(replica, {}, Offset(0));
        return replica.recovery.committed_end;
    };

    EXPECT_EQ(owed_by(Offset(10), {NodeId(2)}), Offset(0));
    EXPECT_EQ(owed_by(Offset(9), {NodeId(2)}), Offset(10));
    EXPECT_EQ(owed_by(Offset(10), {NodeId(1), NodeId(2)}), Offset(10));
}

TEST(LimitsOfExcusesTest, OnlyARecordWithoutADefiniteAnswerMayFailAndBeStored) {
    const auto evidence_after = [](const client::ClientError& error) {
        History history;
        history.failed("p", history.produced("p"), error);
        history.audited({.partition = {"t", PartitionIndex(0)}, .value = record_value("p", 0, 0)});
        return acked_records_kept(history);
    };

    EXPECT_FALSE(evidence_after({.may_be_stored = true}).has_value());
    EXPECT_THAT(evidence_after({}).value().text, HasSubstr("record 0 of p has certainly failed"));
    EXPECT_EQ(evidence_after({}).value().excuse, "");
}

std::string violations_in(const Scenario& scenario, History& history) {
    history.audit_is_complete();
    Expectations expectations(scenario);
    expectations.on_now([] { return Instant(); });
    expectations.on_violation([](const Violation&) {});
    HistoryChecks(scenario, history, expectations, {}).conclude();
    std::string text;
    for (const Violation& violation : expectations.violations())
        text += violation.property + " ";
    return text;
}

// The consumer `all` receives the records 0 to 2, each from its own transaction, and `some` skips
// record 1. Returns the violations.
std::string judge_skip(const std::string& excuse, bool is_visible) {
    const Scenario scenario = *parse_scenario(
        "cluster brokers 1\ntopic t\nload p produce t transaction 1\n"
        "load all consume t read-committed\nload some consume t read-committed\nend at 1s\n",
        "skip");
    History history;
    history.journal().begin([] { return Instant(); });
    HistoryReader reader(history, "skip");
    const auto read = [&](const std::string& line) { EXPECT_TRUE(reader.line(line)) << line; };
    for (const char* const line :
         {"producer p 3 idempotent", "read-committed all", "read-committed some"})
        read(line);
    for (const int number : {0, 1, 2}) {
        const std::string record = fmt::format(" t 0 {0} p/{0} ", number);
        history.set_key("p", number, {.topic = "t", .value = Bytes()});
        read(fmt::format("acked p {0} t 0 {0}", number));
        read(fmt::format("transaction p {} {} committed", number, number + 1));
        read("log" + record);
        if (number != 1 || is_visible) read("visible" + record);
        read("consumed all" + record);
    }
    read("consumed some t 0 0 p/0 ");
    read("consumed some t 0 2 p/2 ");
    history.transactions().client("p").excuse = excuse;
    return violations_in(scenario, history);
}

TEST(LimitsOfExcusesTest, AConsumerMaySkipOnlyACommitThatHasLostItsAtomicityAndIsHidden) {
    const std::string excuse = "an operator has aborted a transaction";

    EXPECT_EQ(judge_skip(excuse, false), "");
    EXPECT_THAT(judge_skip(excuse, true), HasSubstr("poll-skip"));
    EXPECT_THAT(judge_skip("", false), HasSubstr("poll-skip"));
}

// Runs a producer that an ACL denies when it resumes, and calls `mistake` after that denial.
RunReport run_with_denial(const std::function<void(World&, NodeId, kinds::AccessDenied)>& mistake) {
    const Scenario scenario = *parse_scenario(
        "cluster brokers b1\ntopic t\ntopic other\nload p produce t rate 0/s\n"
        "load q produce other rate 0/s linger 500ms\nsecurity sasl acls\n"
        "user ana password ana-secret\nlogin * as ana\n"
        "acl allow * all topic *\nacl allow * all cluster\n"
        "at 500ms add-acl deny ana write topic t\nend at 1s resume\n",
        "denial");
    World* world = nullptr;
    RunOptions options;
    options.observe = [&](const trace::Event& event) {
        const auto denial = trace::decode<kinds::AccessDenied>(event);
        if (!denial || denial->resource != "Topic:t" || world == nullptr) return;
        World& own = *std::exchange(world, nullptr);
        own.at(own.now(),
               [&own, &mistake, denial] { mistake(own, *own.find_node("b1"), *denial); });
    };
    sim::Run run(scenario, 1, std::move(options));
    world = &run.world();
    return run.finish();
}

TEST(LimitsOfExcusesTest, AResumedProducerMayStayUnservedOnlyIfAnAclDeniesIt) {
    const auto deny_wrongly = [](World& world, NodeId broker, kinds::AccessDenied denial) {
        denial.resource = "Topic:other";
        world.emit(broker, denial);
    };
    const auto ignore_the_other = [](World& world, NodeId broker, const auto& /*denial*/) {
        world.inject(Cut{broker, *world.find_node("q")});
    };

    const RunReport rightly_denied = run_with_denial([](const auto&...) {});

    EXPECT_EQ(rightly_denied.code, RunCode::holds) << report_text(rightly_denied);
    EXPECT_THAT(report_text(run_with_denial(deny_wrongly)), HasSubstr("which the ACLs allow"));
    EXPECT_THAT(report_text(run_with_denial(ignore_the_other)),
                HasSubstr("does not serve a client"));
}

// Calls `mistake` at that time of the run, and returns the report.
std::string report_with(const std::string& text,
                        std::int64_t at_ms,
                        const std::function<void(World&)>& mistake) {
    const Scenario scenario = test::parsed(text);
    sim::Run run(scenario, scenario.seed, {});
    run.run_until(Instant() + Duration::milliseconds(at_ms));
    mistake(run.world());
    return report_text(run.finish());
}

void put_file(World& world,
              const std::string& node,
              const std::string& path,
              const std::string& text) {
    DiskImage& disk = world.disk(*world.find_node(node));
    ignore(disk.remove(path), "the file need not exist");
    disk.put(path, Bytes::copy_of(as_bytes(text)));
}

TEST(LimitsOfExcusesTest, ALogWithoutALeaderStillNeedsTheStoreFromTheLogStartOn) {
    const auto empty_the_store = [](World& world) {
        const_cast<std::map<std::string, Bytes>&>(world.store().objects()).clear();
    };

    EXPECT_THAT(report_with(test::scenario_text(
                                "regressions/allowed/storage/old-log-start-without-a-leader"),
                            4800,
                            empty_the_store),
                HasSubstr("neither on the disk nor in the store"));
}

// The leak must exceed the frame of the auditor's waiting Fetch, which counts as unanswered.
TEST(LimitsOfExcusesTest, HalfARequestDoesNotHideASmallerLeak) {
    const auto leak = [](World& world) {
        auto& program = dynamic_cast<BrokerProgram&>(*world.program(*world.find_node("b1")));
        rpc::Responder unanswerable;
        program.reactor(0).server().charge(unanswerable, 100);
    };

    EXPECT_THAT(report_with(test::scenario_text(
                                "regressions/allowed/clients/half-a-request-of-a-vanished-client"),
                            1500,
                            leak),
                HasSubstr("answered requests count for queued.max.request.bytes"));
}

TEST(LimitsOfExcusesTest, ARefusedConnectionExcusesAFencingOnlyUntilTheNextHeartbeat) {
    const std::string scenario =
        "cluster brokers 1 controllers 1 broker.heartbeat.interval.ms=200\ntopic t\n"
        "at 1s refuse-connects b1 for 300ms\nat 1010ms reset b1 | c1\nend at 4s\n";
    const auto fence = [](World& world) {
        auto& program = dynamic_cast<BrokerProgram&>(*world.program(*world.find_node("c1")));
        metadata::Service& service = *program.metadata();
        const NodeId broker = *world.find_node("b1");
        service.ask(metadata::FenceBroker{broker, service.image()->find_broker(broker)->epoch},
                    [](const metadata::Response&) {});
    };
    const auto objects = HasSubstr("is fenced after a silence");

    EXPECT_THAT(report_with(scenario, 1020, fence), testing::Not(objects));
    EXPECT_THAT(report_with(scenario, 3000, fence), objects);
}

TEST(LimitsOfExcusesTest, AnErrorOfTheDiskExcusesChoresOnlyUntilTheNextStart) {
    const auto leave_file = [](World& world) {
        put_file(world, "b1", "data/t-0/00000000000000000000.index.deleted", "");
    };

    EXPECT_THAT(report_with("cluster brokers 1 controllers 1\ntopic t file.delete.delay.ms=100\n"
                            "load p produce t rate 20/s\nat 1s full-disk b1 after 0 for 1s\n"
                            "at 2s crash b1 for 1s\nend at 4s\n",
                            3500,
                            leave_file),
                HasSubstr(".index.deleted is not removed"));
}

TEST(LimitsOfExcusesTest, OnlySeveralStepsThatEndWithARecoveringLeaderHideAnUncleanElection) {
    const auto hides = [](std::int32_t step_count, std::int32_t leader_epoch, bool recovers) {
        const metadata::Image image;
        metadata::PartitionState before;
        before.leader_epoch = LeaderEpoch(0);
        metadata::PartitionState after = before;
        after.partition_epoch = before.partition_epoch + step_count;
        after.leader_epoch = LeaderEpoch(leader_epoch);
        after.leader_recovery_state = recovers ? 1 : 0;
        return hides_unclean_election({image, image, "t", before, after});
    };

    EXPECT_TRUE(hides(2, 2, true));
    EXPECT_FALSE(hides(2, 2, false));
    EXPECT_FALSE(hides(2, 0, true));
    EXPECT_FALSE(hides(1, 1, true));
}

// A truncation has lowered the start of the replica from 10 to 3.
TEST(LimitsOfExcusesTest, ARecoveryDeletesNothingOnlyAtExactlyTheFormerStart) {
    const auto deleted_below = [](Offset recovered_start) {
        PartitionFate fate;
        TrackedPartition partition({"t", PartitionIndex(0)}, fate, false);
        TrackedReplica replica{.log_start = Offset(3), .former_start = Offset(10)};
        partition.reopen(replica, {}, recovered_start);
        return fate.log_start;
    };

    EXPECT_EQ(deleted_below(Offset(10)), Offset(0));
    EXPECT_EQ(deleted_below(Offset(9)), Offset(9));
    EXPECT_EQ(deleted_below(Offset(11)), Offset(11));
}

// A cluster without steps and without checkers.
struct BareCluster {
    explicit BareCluster(const std::string& text) : scenario(*parse_scenario(text, "bare")) {}

    Scenario scenario;
    History history;
    EnsembleHistory sessions;
    ScenarioCluster cluster{scenario, 1, history, sessions};
    World& world = cluster.world();
};

// The records need more than one poll, so the audit learns of the open transaction before its end.
TEST(LimitsOfExcusesTest, TheAuditReadsEveryRecordBeforeAnOpenTransaction) {
    BareCluster bare(
        "cluster brokers 1 controllers 1\ntopic t\n"
        "load p produce t rate 2000/s linger 100ms count 1001\n"
        "load x produce t count 1 transaction 1 hold 50s timeout 60s later\nend at 9s\n");
    const TopicPartition partition{"t", PartitionIndex(0)};
    bare.cluster.begin();
    bare.world.run_for(Duration::seconds(2));
    bare.world.restart(*bare.world.find_node("x"));
    bare.world.run_for(Duration::seconds(2));

    bare.cluster.audit([](const std::optional<std::string>&) {});
    bare.world.run_for(Duration::seconds(2));

    ASSERT_TRUE(bare.history.is_audited());
    EXPECT_EQ(bare.history.log().at(partition).size(), 1002U);
    EXPECT_EQ(bare.history.visible_log().at(partition).size(), 1001U);
}

// Gives a stopped broker a checkpoint whose recovery point lies beyond its log.
std::string report_of_wrong_point(
    const std::string& topic, const std::function<void(World&)>& also = [](World&) {}) {
    const std::string text =
        "cluster brokers b1 controllers c1 directories 2\ntopic t\n"
        "load p produce t rate 10/s count 3\nat 1s stop b1 for 500ms\nend at 2s\n";
    return report_with(text, 1400, [&](World& world) {
        put_file(world,
                 "b1",
                 "data/recovery-point-offset-checkpoint",
                 "0\n1\n" + topic + " 0 999\n");
        also(world);
    });
}

TEST(LimitsOfExcusesTest, OnlyTheRecoveryPointOfADeletedTopicIsNotJudged) {
    const auto deleted_topic_in = [](const std::string& root) {
        return [root](World& world) {
            const std::string other = "version: 0\ntopic_id: b3RoZXItdG9waWMtaWQhIQ";
            put_file(world, "b1", root + "/t-0/partition.metadata", other);
        };
    };
    const auto objects = HasSubstr("the saved recovery point is 999");

    EXPECT_THAT(report_of_wrong_point("t", deleted_topic_in("data")), testing::Not(objects));
    EXPECT_THAT(report_of_wrong_point("t"), objects);
    EXPECT_THAT(report_of_wrong_point("t", deleted_topic_in("data2")), objects);
    EXPECT_THAT(report_of_wrong_point("__cluster_metadata"), objects);
}

// Both records were sent before their topic was deleted, and are stored in its successor.
TEST(LimitsOfExcusesTest, DelayedRecordsMayBeReadAgainOnlyOnceForEachDeletion) {
    const auto violations_after = [](int reading_count) {
        const Scenario scenario = *parse_scenario(
            "cluster brokers 1\ntopic t\nload p produce t\nload c consume t\nend at 1s\n",
            "again");
        History history;
        history.journal().begin([] { return Instant(); });
        history.promises().edit({"t", PartitionIndex(0)}).losses = {{LossReason::topic_deleted}};
        history.consumer("c").fetches_by_name = true;
        HistoryReader reader(history, "again");
        EXPECT_TRUE(reader.line("producer p 2 idempotent"));
        for (const int number : {0, 1}) {
            history.set_key("p", number, {.topic = "t", .value = Bytes()});
            EXPECT_TRUE(reader.line(fmt::format("acked p {0} t 0 {0}", number)));
            EXPECT_TRUE(reader.line(fmt::format("log t 0 {0} p/{0} ", number)));
        }
        for (int i = 0; i < 2 * reading_count; ++i)
            EXPECT_TRUE(reader.line(fmt::format("consumed c t 0 {0} p/{0} ", i % 2)));
        return violations_in(scenario, history);
    };

    EXPECT_EQ(violations_after(2), "");
    EXPECT_THAT(violations_after(3), HasSubstr("nonmonotonic-poll"));
}

TEST(LimitsOfExcusesTest, OnlyAFaultThatCanReachTheEnsembleExcusesAnExpiry) {
    const auto report_during = [](const std::string& fault) {
        return report_text(test::run(
            "mistake zk-timeouts-not-renewed\ncluster brokers 1 controllers 1 ensemble 3 "
            "remote.log.storage.system.enable=true remote.log.manager.task.interval.ms=100\n"
            "topic t remote.storage.enable=true segment.ms=500\nload p produce t rate 2/s\n"
            "load w1 present /workers session 1s\nload w2 present /workers session 1s\n"
            "load w3 present /workers session 1s\nchaos at 0s " +
            fault + " for 5s\nat 3s crash ensemble-leader for 1s\nend at 5s\n"));
    };
    const auto objects = HasSubstr("sessions-kept violated");

    EXPECT_THAT(report_during("rare-path slow-apply every 1"), testing::Not(objects));
    EXPECT_THAT(report_during("rare-path slow-apply every 1000"), objects);
    EXPECT_THAT(report_during("rare-path early-retention every 1"), objects);
    EXPECT_THAT(report_during("rare-path evicted-tail every 1"), objects);
    EXPECT_THAT(report_during("rare-path short-socket-read every 1"), objects);
    EXPECT_THAT(report_during("dead-store"), objects);
}

TEST(LimitsOfExcusesTest, OnlyALeaderWhoseClockIsBehindMayKeepAnExpiredZnode) {
    BareCluster bare(
        "cluster ensemble 3 extendedTypesEnabled=true\n"
        "load x random /shop every 10ms varied\nend at 9s\n");
    const auto ignore_all = [](const auto&...) {};
    ZooKeeperChecks checks(bare.scenario,
                           bare.cluster,
                           bare.history,
                           bare.sessions,
                           Reporter(ignore_all, ignore_all));
    bare.world.observe([&](const trace::Event& event) {
        if (const auto jump = trace::decode<kinds::ClockJumped>(event))
            checks.see(event.node, *jump);
    });
    const auto is_due_after_jump = [&](NodeId server, std::int64_t seconds) {
        bare.world.inject(ClockJump{server, {}, Duration::seconds(seconds)});
        std::vector<Chore> chores;
        checks.list_chores(chores);
        return std::ranges::count(chores,
                                  "the ensemble does not delete /shop/brief",
                                  &Chore::text) > 0;
    };
    bare.cluster.begin();
    bare.world.run_for(Duration::seconds(2));
    bare.cluster.finish_loads();
    bare.world.run_for(Duration::seconds(2));
    const NodeId leader = bare.cluster.ensemble().leader().value();

    EXPECT_TRUE(is_due_after_jump(bare.cluster.ensemble().follower().value(), -60));
    EXPECT_FALSE(is_due_after_jump(leader, -60));
    EXPECT_TRUE(is_due_after_jump(leader, 120));
}

// The topic id decides whether the folder becomes a stray, so the start does read that file.
TEST(LimitsOfExcusesTest, AStrayFolderDoesNotExcuseSilenceAboutItsTopicId) {
    const RunReport report = test::run(
        "cluster brokers b1 b2 b3 controllers c1\nmistake trusts-disk\n"
        "topic orders replicas 3 flush.messages=1\nload p produce orders rate 10/s count 15\n"
        "at 2s stop b1\nat 2500ms recreate orders\n"
        "at 3s bit-rot b1 data/orders-0/partition.metadata byte 26 bit 1\n"
        "at 4s restart b1\nalways damage-reported\nend at 7s\n");

    EXPECT_THAT(report_text(report), HasSubstr("damage-reported violated"));
}

// The controller is cut off from both followers, and does not notice it.
std::string deaf_controller(const std::string& cluster,
                            const std::string& topics,
                            const std::string& time) {
    return fmt::format(
        "mistake leader-without-checkquorum\ncluster {} "
        "broker.session.timeout.ms=3000 replica.lag.time.max.ms=2000 "
        "replica.socket.timeout.ms=2000 metadata.max.idle.interval.ms=0\n"
        "{}{} let OLD = controller\n"
        " cut {{OLD}} | follower\n crash follower for 1ms\n cut {{OLD}} | follower\n",
        cluster,
        topics,
        time);
}

TEST(LimitsOfExcusesTest, AVoterThatCannotStartAgainCountsWhileItRuns) {
    std::string text =
        deaf_controller("brokers 3 controllers 3",
                        "topic t replicas 3 min.insync.replicas=2\nload p produce t rate 1/s\n",
                        "when acked(p) >= 1");
    for (const std::string voter : {"c1", "c2"}) {
        text += "branch at 5s zero-file " + voter + " data/meta.properties\n" +
                "branch at 5s zero-file " + voter + " data/meta.properties.checked\n";
    }

    EXPECT_THAT(report_text(test::run(text + "always strict\nend at 32s\n")),
                HasSubstr("partitions-available violated"));
}

TEST(LimitsOfExcusesTest, AMarkersCopyThatReturnsAfterAFinishedRemovalMustBeReported) {
    const std::string text =
        "cluster brokers b1 controllers c1\ntopic t\nload p produce t rate 10/s count 5\n"
        "at 1s stop b1 for 200ms\n"
        "at 2s crash b1\n outdate-file b1 data/.kafka_cleanshutdown.checked\n"
        "at 3s restart b1\nalways damage-reported\nend at 4s\n";

    EXPECT_EQ(test::run(text).code, RunCode::holds);
    EXPECT_THAT(report_text(test::run("mistake trusts-disk\n" + text)),
                HasSubstr("cleanshutdown.checked on b1 is damaged, but that is not reported"));
}

TEST(LimitsOfExcusesTest, AShortIndexMustBeReportedIfTheOldSealListsAllSealedSegments) {
    const auto with_seal_older_by = [](int versions) {
        return fmt::format(
            "cluster brokers b1 controllers c1\ntopic t segment.ms=500 index.interval.bytes=1\n"
            "load p produce t rate 10/s count 20\nat 2500ms bounce b1\n"
            "at 3s crash b1\n shorten-file b1 data/t-0/00000000000000000000.index to 8\n"
            " outdate-file b1 seal(t-0) by {}\nat 4s restart b1\nalways damage-reported\nend at "
            "5s\n",
            versions);
    };

    EXPECT_EQ(test::run(with_seal_older_by(1)).code, RunCode::holds);
    EXPECT_THAT(report_text(test::run("mistake trusts-disk\n" + with_seal_older_by(1))),
                HasSubstr(".index on b1 is damaged, but that is not reported"));
}

TEST(LimitsOfExcusesTest, DeletedRecordsDoNotExcuseAStartBeforeTheCommittedOffset) {
    const RunReport report = test::run(
        "mistake unclean-election\ncluster brokers b1 b2 controllers c1 "
        "broker.heartbeat.interval.ms=200 group.initial.rebalance.delay.ms=0\n"
        "topic t replicas 2 unclean.leader.election.enable=true\n"
        "load p produce t rate 20/s count 80\n"
        "load m consume t group g session 6s batch 1 work 100ms later\n"
        "at 300ms stop b2 for 2700ms\nat 2800ms delete-records t-0 before 50\n"
        "at 2900ms stop b1 for 500ms\nat 4s restart m\nat 5500ms stop b1 for 1s\n"
        "at 6s stop m for 1s\nat 6400ms stop b2 for 2s\nalways strict\nend at 8s\n");

    EXPECT_THAT(report_text(report), HasSubstr("resume-rule violated"));
}

TEST(LimitsOfExcusesTest, ALostDecisionDoesNotExcuseOffsetsThatAMarkerHasCommitted) {
    const RunReport report = test::run(
        "mistake unclean-election\ncluster brokers b1 b2 b3 controllers c1 "
        "offsets.topic.replication.factor=2 broker.session.timeout.ms=1000 "
        "broker.heartbeat.interval.ms=200 group.initial.rebalance.delay.ms=0\n"
        "topic t replicas 3\ntopic out replicas 3\ntopic __transaction_state replicas 1\n"
        "load p produce t rate 100/s count 40\n"
        "load m consume t group g session 6s batch 1 work 100ms writes out timeout 2s\n"
        "at 500ms reassign __transaction_state-0 to b3\nat 1s stop b2 for 3500ms\nat 2s stop m\n"
        "at 2500ms power-loss b3 for 100ms\nat 4400ms stop b1 for 1s\nalways strict\nend at 7s\n");

    EXPECT_THAT(report_text(report), HasSubstr("offsets-survive-failover violated"));
}

Instant at_second(std::int64_t second) {
    return Instant() + Duration::seconds(second);
}

TEST(ClockErrorsTest, AHealedSkewDoesNotAgeLaterRecords) {
    const std::int64_t skew_ns = Duration::seconds(30).nanoseconds();
    ClockErrors clocks;
    clocks.see(NodeId(1), {skew_ns, 0}, at_second(1));
    clocks.see(NodeId(1), {-skew_ns, 0}, at_second(2));

    EXPECT_EQ(clocks.lead_ms(NodeId(1), at_second(0), at_second(4)), 28'001);
    EXPECT_EQ(clocks.lead_ms(NodeId(1), at_second(3), at_second(4)), 0);
    EXPECT_EQ(clocks.lead_ms(NodeId(2), at_second(0), at_second(4)), 0);
}

TEST(ClockErrorsTest, ASlowClockHasNoLeadAndItsErrorStopsGrowingWhenItIsHealed) {
    ClockErrors clocks;
    clocks.see(NodeId(1), {0, -100'000}, at_second(1));
    clocks.see(NodeId(1), {0, 0}, at_second(2));

    EXPECT_EQ(clocks.lead_ms(NodeId(1), at_second(0), at_second(9)), 0);
    EXPECT_EQ(clocks.spread_ms(at_second(9)), 101);
}

}  // namespace
}  // namespace glasslog::sim
