// Each row is a run that holds because a checker excuses something, and the smallest change after
// which that checker must object.

#include "sim/checkers/servers/chores.hpp"
#include "sim/history/history.hpp"
#include "sim/run/run.hpp"
#include "tests/sim/scenario_text.hpp"

#include <gmock/gmock.h>

#include <ostream>
#include <string>

namespace glasslog::sim {
namespace {

struct Excuse {
    std::string name;
    std::string allowed;
    std::string mistake;    // the lines that are put before the others
    std::string complaint;  // a part of the report
};

void PrintTo(const Excuse& excuse, std::ostream* out) {
    *out << excuse.name;
}

std::string regression(const std::string& name) {
    return test::scenario_text("regressions/allowed/" + name);
}

const std::string quick_sessions =
    " broker.session.timeout.ms=1000 broker.heartbeat.interval.ms=200 "
    "replica.lag.time.max.ms=1000 ";

const std::string quick_store =
    " remote.log.storage.system.enable=true remote.log.manager.task.interval.ms=100 "
    "log.retention.check.interval.ms=100\n";

// The leader of t-0 is its only replica in sync, and then ends, while a follower returns.
const std::string lagging_follower =
    "at 4s let L = leader(t-0)\n crash followers(t-0) for 2s\n"
    "after 1900ms crash {L} for 3s\n";

const std::string two_brokers = "cluster brokers 2 controllers 1" + quick_sessions;

const Excuse excuse_cases[]{
    {"AnAbortAboveTheHighWatermark",
     regression("abort-above-high-watermark"),
     "mistake read-past-lso\n",
     "no-aborted-read violated"},
    {"ALeaderThatStartsFromTheStore",
     regression("idle-leader-from-store"),
     "mistake tier-forgets-start\n",
     "tiers-complete violated"},
    {"AVoteThatIsRepeatedAfterARestart",
     regression("vote-repeated-after-restart"),
     "mistake vote-not-persisted\n",
     "a vote is granted before its file is synced"},
    {"AnEpochThatTheOnlyVoterRepeats",
     regression("quorum/only-voter-repeats-an-epoch"),
     "mistake kraft-no-flush\n",
     "log-matching violated"},
    {"ATimestampInTheFuture",
     "cluster brokers 1" + quick_store +
         "topic t remote.storage.enable=true segment.ms=100 retention.bytes=3000\n"
         "load p produce t rate 20/s count 40 time-shift=32ms\nend at 3s\n",
     "mistake tier-counts-twice\n",
     "retention-legal violated"},
    {"ALocalStartInsideABatch",
     "cluster brokers 1" + quick_store +
         "topic t remote.storage.enable=true segment.ms=50 local.retention.ms=500\n"
         "load p produce t rate 100/s linger 100ms count 80\n"
         "at 0s dead-store for 2s\nwhen high-watermark(t-0) > 11 delete-records t-0 before -3\n"
         "end at 2s\n",
     "mistake tier-counts-started\n",
     "neither on the disk nor in the store"},
    {"AnExpiryDuringAPause",
     "cluster ensemble 3\nload w1 present /workers session 1s\n"
     "load w2 present /workers session 1s\nload w3 present /workers session 1s\n"
     "at 500ms pause w1 for 2s\n pause w2 for 2s\n pause w3 for 2s\n"
     "at 8s crash ensemble-leader for 1s\nend at 10s\n",
     "mistake zk-timeouts-not-renewed\n",
     "sessions-kept violated"},
    {"LostMetadata",
     "cluster brokers 1 controllers 1\ntopic t\n"
     "load p produce t rate 0/s transaction 1 hold 500ms\nload c consume t read-committed\n"
     "at 1s wipe c1 for 100ms\nat 1200ms send p\nalways fetch-matches-log\nend at 2s\n",
     "mistake read-past-lso\n",
     "fetch-matches-log violated"},
    {"ARegistryThatIsDown",
     "cluster brokers 1 controllers 1\ntopic t\ntopic u\ntopic _schemas cleanup.policy=compact\n"
     "load r registry _schemas\nload s produce u rate 5/s count 2 fields price registry r\n"
     "load c consume u needs price registry r\n"
     "load p produce t count 3\nload w consume t share q poison 1 work 500ms\n"
     "at 1s stop r\n crash c for 100ms\n send s\nend at 2s\n",
     "mistake share-no-delivery-limit\n",
     "queue-drains violated"},
    {"ASnapshotOfABusyLog",
     "cluster ensemble 1\ndisk fsync 4ms..8ms\nload x random /shop every 10ms\n"
     "chaos at 0s rare-path early-snapshot every 1 for 500ms\n"
     "chaos at 0s rare-path early-segment-roll every 1 for 500ms\n"
     "at 700ms power-loss z1 for 100ms\nend at 1s\n",
     "mistake kraft-no-flush\n",
     "ensemble-log-matching violated"},
    {"ANewProducerIdInARecordOfVersionZero",
     "cluster brokers 1 controllers 1\ntopic t\nload p produce t rate 10/s count 5 transaction 1\n"
     "chaos at 0s rare-path last-epochs every 1 for 2s\n"
     "branch at 150ms feature transaction.version to 0\n"
     "when markers(t-0) == 5 crash b1 for 100ms\nend at 2s\n",
     "mistake markers-not-resumed\n",
     "no-hanging-transaction violated"},
    {"AReplicaThatIsPlacedOnAWipedDisk",
     two_brokers +
         "\ntopic old\nat 500ms wipe b2 for 100ms\n add topic t replicas 2\n"
         " add load p produce t rate 20/s idempotent\n" +
         lagging_follower + "always strict\nend at 8s\n",
     "mistake unclean-election\n",
     "leader-candidate-complete violated"},
    {"ALogStartThatMovesAfterALoss",
     two_brokers + quick_store +
         "topic t replicas 2 unclean.leader.election.enable=true remote.storage.enable=true "
         "segment.ms=100 retention.bytes=6000\nload p produce t rate 10/s\n"
         "at 300ms let L = leader(t-0)\n crash followers(t-0) for 2s\n"
         "after 1900ms crash {L} for 2s\nalways strict\nend at 9s\n",
     "mistake tier-counts-twice\n",
     "retention-legal violated"},
    {"AQueueThatAnUncleanElectionHasEmptied",
     regression("groups/unclean-election-empties-a-queue") +
         "load p produce t count 3 later\n"
         "load w consume t share q from earliest poison 1 work 500ms later\n"
         "branch at 14100ms restart p\nbranch at 14100ms restart w\n",
     "mistake share-no-delivery-limit\n",
     "queue-drains violated"},
    {"AQueueThatIsLoadedForADeletedTopic",
     "cluster brokers b1 controllers c1\ntopic t\ntopic u\nload p produce t count 3 later\n"
     "load w0 consume u share h from earliest\n"
     "load w consume t share g from earliest poison 1 work 500ms later\n"
     "at 1s hold-message c1 -> b1 Fetch response 1 for 2s\nat 1050ms recreate t\n"
     "at 1100ms restart w\nat 1150ms crash c1 for 1s\nat 4500ms restart p\nend at 9s\n",
     "mistake share-no-delivery-limit\n",
     "delivery-limit violated"},
};

class ExcusesTest : public testing::TestWithParam<Excuse> {};

TEST_P(ExcusesTest, CoversItsCaseButNotTheNearestMistake) {
    const RunReport allowed = test::run(GetParam().allowed);
    const RunReport mistaken = test::run(GetParam().mistake + GetParam().allowed);

    EXPECT_EQ(allowed.code, RunCode::holds) << report_text(allowed);
    EXPECT_THAT(report_text(mistaken), testing::HasSubstr(GetParam().complaint));
}

INSTANTIATE_TEST_SUITE_P(,
                         ExcusesTest,
                         testing::ValuesIn(excuse_cases),
                         testing::PrintToStringParamName());

TEST(UncleanElectionTest, OnlyTheSettingExcusesAWinnerThatLeavesOrRecordsThatReturn) {
    const std::string setting = "unclean.leader.election.enable=true";
    const std::string winner_leaves =
        two_brokers + "\ntopic t replicas 2 " + setting +
        "\nload p produce t rate 20/s idempotent\n" + lagging_follower +
        "when leader(t-0) != {L} and leader(t-0) >= 0 stop leader(t-0) for 100ms\nend at 9s\n";

    for (std::string text : {winner_leaves,
                             regression("replication/log-start-repeated"),
                             regression("replication/unclean-election-in-one-commit")}) {
        EXPECT_EQ(test::run(text).code, RunCode::holds) << text;

        text.erase(text.find(setting), setting.size());

        EXPECT_THAT(report_text(test::run("mistake unclean-election\n" + text)),
                    testing::HasSubstr("leader-candidate-complete violated"));
    }
}

TEST(RecreatedTopicTest, OnlyAConsumerThatFetchesByNameMayStartOver) {
    const TopicPartition partition{"t", PartitionIndex(0)};
    History history;
    history.promises().edit(partition).losses.push_back(
        {.reason = LossReason::topic_deleted, .at = Instant() - Duration::seconds(1)});
    history.consumer("by-name").fetches_by_name = true;

    for (const char* const name : {"by-name", "by-id"}) {
        for (const int offset : {0, 1, 0})
            history.consumed(name, {.partition = partition, .offset = Offset(offset)});
    }

    EXPECT_EQ(history.consumer("by-name").misstep.value().excuse, "the topic was deleted");
    EXPECT_EQ(history.consumer("by-id").misstep.value().excuse, "");
}

TEST(RetentionTest, MaySpareOnlyTheLastSegmentOfAFollowerThatNoLeaderHasCompared) {
    replication::State waiting;
    waiting.role = replication::Role::follower;
    waiting.leader_log_start = no_offset;
    waiting.log_start = Offset(0);
    waiting.log_end = Offset(9);
    replication::State compared = waiting;
    compared.leader_log_start = Offset(0);
    replication::State leading = waiting;
    leading.role = replication::Role::leader;

    EXPECT_TRUE(servers::has_uncompared_record(waiting, Offset(9)));
    EXPECT_FALSE(servers::has_uncompared_record(waiting, Offset(8)));
    EXPECT_FALSE(servers::has_uncompared_record(compared, Offset(9)));
    EXPECT_FALSE(servers::has_uncompared_record(leading, Offset(9)));
}

TEST(EndOfAServerTest, ADamagedFileExcusesItOnlyIfThatFileCanBeTheCause) {
    const auto with_damage = [](const std::string& faults, const std::string& steps) {
        return test::run("cluster brokers b1 controllers c1" + quick_sessions +
                         "initial.broker.registration.timeout.ms=3000\n"
                         "topic t\nload p produce t count 3\nat 1s crash b1\n" +
                         faults + " restart b1\n" + steps + "end at 9s\n");
    };

    const RunReport without_identity = with_damage(
        " zero-file b1 data/meta.properties\n zero-file b1 data/meta.properties.checked\n",
        "");
    const RunReport without_controller =
        with_damage(" bit-rot b1 segment byte 70 bit 3\n",
                    "at 4s crash c1 for 4s\n crash b1 for 100ms\nalways strict\n");

    EXPECT_EQ(without_identity.code, RunCode::holds) << report_text(without_identity);
    EXPECT_THAT(report_text(without_controller), testing::HasSubstr("b1 could not start"));
}

TEST(EndOfAServerTest, ACopyExcusesOnlyTheRejectionOfItsOwnNodeId) {
    const std::string text =
        "cluster brokers b1 b2 controllers c1 initial.broker.registration.timeout.ms=2000" +
        quick_sessions + "\nat 1s crash b1\n clone b1\nat 3s restart b1\nend at 7s\n";

    EXPECT_EQ(test::run(text).code, RunCode::holds);
    EXPECT_THAT(report_text(test::run(text + "branch at 3s cut b2 | c1 for 3s\n"
                                             "branch at 3s crash b2 for 100ms\nalways strict\n")),
                testing::HasSubstr("b2 could not start"));
}

}  // namespace
}  // namespace glasslog::sim
