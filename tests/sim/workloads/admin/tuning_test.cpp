// Shows the effect of the options of loads, and runs combinations that are odd but legal.

#include "tests/sim/workloads/admin/watched_run.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>

#include <algorithm>

namespace glasslog::sim {
namespace {

using testing::ElementsAre;

constexpr const char* lone_broker =
    "cluster brokers 1 group.initial.rebalance.delay.ms=0\ntopic orders\ntopic invoices\n";

WatchedRun run_loads(const std::string& lines) {
    return WatchedRun(lone_broker + lines);
}

TEST(SettingValuesTest, AValueMayHaveCommasInEveryKindOfLine) {
    const auto scenario = parse_scenario(
        "cluster brokers 1 log.cleanup.policy=compact,delete\n"
        "topic a cleanup.policy=compact,delete\ntopic b\nload p1 produce b\n"
        "change b cleanup.policy=\"compact, delete\"\nchange p1 keys x, \"y z\"\n"
        "at 1s set a leader.replication.throttled.replicas=0:1,0:2",
        "x");

    ASSERT_TRUE(scenario) << scenario.error().text();
    EXPECT_EQ(scenario->topics[0].configs.at(0).second, "compact,delete");
    EXPECT_EQ(scenario->topics[1].configs.at(0).second, "compact, delete");
    EXPECT_THAT(std::get<ProduceLoad>(scenario->loads[0].work).keys, ElementsAre("x", "y z"));
    EXPECT_EQ(print(*parse_scenario(print(*scenario), "x")), print(*scenario));
}

TEST(SettingValuesTest, ATopicIsCompactedAndLosesItsOldSegments) {
    const WatchedRun run(
        "cluster brokers 1 log.cleaner.backoff.ms=300 log.retention.check.interval.ms=300\n"
        "topic table cleanup.policy=compact,delete segment.ms=300 retention.ms=1500\n"
        "load p1 produce table rate 20/s keys 5 idempotent count 40\n"
        "expect compacted(table-0) > 0 and log-start(table-0) > 0\nend at 5s");
}

TEST(TuningTest, EveryCodecShrinksTheBatches) {
    for (const std::string codec : {"gzip", "snappy", "lz4", "zstd"}) {
        const WatchedRun run =
            run_loads("load p1 produce orders count 1 size 9000 compression=" + codec +
                      "\nload c1 consume orders\nend at 1s");

        EXPECT_LT(run.batches.at("orders").at(0).bytes, 8000) << codec;
    }
}

TEST(TuningTest, BurstsAndSizesShapeTheBatches) {
    const WatchedRun run = run_loads(
        "load p1 produce orders count 30 burst=10\n"
        "load p2 produce invoices count 30 burst=10 batch-bytes=1 size-max=2000\nend at 1s");

    std::set<std::int64_t> sizes;
    for (const auto& batch : run.batches.at("invoices"))
        sizes.insert(batch.bytes);
    EXPECT_EQ(run.batches.at("orders").size(), 3U);
    EXPECT_EQ(run.batches.at("invoices").size(), 30U);
    EXPECT_GT(sizes.size(), 20U);
}

TEST(TuningTest, TheBrokerRefusesTheRecordsThatJitterPutsTooFarAhead) {
    const WatchedRun run(
        "cluster brokers 1\ntopic orders message.timestamp.after.max.ms=1000\n"
        "load p1 produce orders rate 20/s count 20 time-jitter=10s\n"
        "expect acked(p1) > 3 and failed(p1) > 3\nend at 2s");
}

TEST(TuningTest, LoadsRestDuringTheirPausesAndCatchUpAtTheEnd) {
    run_loads(
        "load p1 produce orders rate 10/s active=1s pause=2s\n"
        "load c1 consume orders active=2s pause=10min\n"
        "load m1 consume orders group g active=2s pause=10min\n"
        "at 2.9s check produced(p1) == 10\n"
        "at 4.9s check produced(p1) == 20 and consumed(c1) < 12 and processed(g) < 12\n"
        "expect consumed(c1) == 20 and processed(g) == 20\nend at 5s");
}

TEST(TuningTest, AConsumerWaitsForItsMinimumOfBytes) {
    run_loads(
        "load p1 produce orders rate 0/s\n"
        "load m1 consume orders group g fetch-wait 5s\n"
        "load m2 consume orders group h fetch-wait 5s fetch-min-bytes=5000 fetch-bytes=9000\n"
        "at 1s send p1\nat 2s check processed(g) == 1 and processed(h) == 0\nend at 7s");
}

TEST(TuningTest, AMemberSubscribesByAPattern) {
    run_loads(
        "load p1 produce orders count 5\nload p2 produce invoices count 7\n"
        "load m1 consume orders group g subscribe=pattern\n"
        "load m2 consume orders group h protocol consumer subscribe=pattern\n"
        "expect processed(g) == 5 and processed(h) == 5\nend at 8s");
}

TEST(TuningTest, ASetStepRestartsALoadWithItsNewOptions) {
    const WatchedRun run = run_loads(
        "load t1 produce orders rate 10/s transaction 2\nload c1 consume orders\n"
        "at 1s set t1 abort-every=1\n set c1 versions=2.1\n"
        "at 2s let N = commits(t1)\n"
        "expect commits(t1) == N and N > 0 and aborts(t1) > 2\nend at 3s");

    EXPECT_EQ(*run.versions.at("c1").at("Fetch").begin(), 10);
}

TEST(OlderVersionsTest, ClientsSendTheRequestsOfTheirRelease) {
    const WatchedRun run = run_loads(
        "change cluster clients 2.1\n"
        "load t1 produce orders rate 10/s count 10 transaction 2\n"
        "load m1 consume orders group g read-committed\n"
        "load m2 consume orders group h static\n"
        "load c1 consume orders versions=3.3\n"
        "expect processed(g) == 10 and processed(h) == 10\nend at 3s");

    EXPECT_THAT(run.versions.at("t1").at("Produce"), ElementsAre(7));
    EXPECT_THAT(run.versions.at("t1").at("EndTxn"), ElementsAre(1));
    EXPECT_THAT(run.versions.at("m1").at("JoinGroup"), ElementsAre(3));
    EXPECT_THAT(run.versions.at("m2").at("JoinGroup"), ElementsAre(5));
    EXPECT_THAT(run.versions.at("c1").at("Fetch"), ElementsAre(13));
}

TEST(OlderVersionsTest, AllLoadsWorkWithTheVersionsOfAnySeed) {
    std::set<int> fetch_versions;
    for (int seed = 1; seed <= 6; ++seed) {
        const WatchedRun run = run_loads(
            fmt::format("seed {}\nchange cluster clients random\n"
                        "load t1 produce orders rate 10/s count 6 transaction 2\n"
                        "load m1 consume orders group g writes invoices\n"
                        "load m2 consume invoices group h protocol consumer read-committed\n"
                        "load m3 consume invoices group i read-committed\n"
                        "expect processed(h) == 6 and processed(i) == 6\nend at 2s",
                        seed));
        fetch_versions.insert(*run.versions.at("m3").at("Fetch").begin());
    }

    EXPECT_GT(fetch_versions.size(), 2U);
}

TEST(InspectTest, AsksEveryQuestionThatChangesNothing) {
    const WatchedRun run(
        "cluster brokers 2 controllers 1 offsets.topic.num.partitions=3 "
        "transaction.state.log.num.partitions=3 share.coordinator.state.topic.num.partitions=3\n"
        "topic orders partitions 2 replicas 2\n"
        "load t1 produce orders rate 5/s transaction 2 time-jitter=1s\n"
        "load m1 consume orders group g\nload w1 consume orders share q\n"
        "load i1 inspect every 1ms\nload i2 inspect every 1ms\nend at 8s");

    for (const protocol::Api& api : protocol::apis()) {
        const bool only_reads = api.name.find("Describe") != std::string_view::npos ||
                                api.name.starts_with("List") || api.name.ends_with("Fetch") ||
                                api.name == "OffsetForLeaderEpoch";
        if (!only_reads || !api.served_on.broker || api.name == "ShareFetch") continue;
        const std::string name(api.name);
        EXPECT_TRUE(run.versions.at("i1").contains(name) || run.versions.at("i2").contains(name))
            << name;
    }
    EXPECT_GT(run.versions.at("i1").at("ListOffsets").size(), 5U);
}

TEST(MisfitTest, ControllersRefuseItsRequestsOfEveryKind) {
    const WatchedRun run(
        "cluster brokers 2 controllers 3\ntopic orders replicas 2\n"
        "load x1 misfit every 1ms\nend at 3s");

    for (const char* const api : {"Vote", "AlterPartition", "BrokerRegistration", "CreateTopics"})
        EXPECT_TRUE(run.versions.at("x1").contains(api)) << api;
}

TEST(LegalCombinationsTest, AMemberMayReadItsOwnResults) {
    run_loads(
        "load p1 produce orders count 1\nload m1 consume orders group g writes orders work 50ms\n"
        "expect processed(g) > 10\nend at 2s");
}

TEST(LegalCombinationsTest, AMemberMayAbortEveryTransaction) {
    run_loads(
        "load p1 produce orders count 2\n"
        "load m1 consume orders group g work 50ms writes invoices abort-every 1\n"
        "at 1.9s check commits(m1) == 0 and aborts(m1) > 2\nexpect lag(g) == 0\nend at 2s");
}

TEST(LegalCombinationsTest, OnlySomeMembersOfAGroupMayWrite) {
    const WatchedRun run(
        "cluster brokers 1\ntopic orders partitions 2\ntopic invoices\n"
        "load p1 produce orders keyed count 20\n"
        "load m1 consume orders group g writes invoices\nload m2 consume orders group g\n"
        "expect processed(g) == 20 and commits(m1) > 0 and processed-by(m2) > 0\nend at 8s");
}

TEST(LegalCombinationsTest, AStepMayAddAnyLoadOfKafka) {
    run_loads(
        "at 1s add load t1 produce orders count 4 transaction 2\n"
        " add load m1 consume orders group g writes invoices\n"
        " add load m2 consume invoices group s protocol streams\n"
        " add load w1 consume orders share q\n add load i1 inspect\n"
        "expect commits(t1) == 2 and processed(g) == 4 and processed(s) == 8 and accepted(q) == 4\n"
        "end at 12s");
}

TEST(LegalCombinationsTest, ASentRecordWaitsForTheRegistry) {
    run_loads(
        "load r1 registry invoices\nload p1 produce orders rate 0/s fields id registry r1\n"
        "load c1 consume orders needs id registry r1\n"
        "at 0.5s crash r1 for 1s\n crash p1 for 100ms\n"
        "at 1s send p1\nat 1.4s check produced(p1) == 0\nexpect consumed(c1) == 1\nend at 4s");
}

TEST(LegalCombinationsTest, AStreamsMemberMayBeginAtTheEndAndSkipAbortedRecords) {
    run_loads(
        "load t1 produce orders rate 0/s transaction 1 abort-every 2\n"
        "load m1 consume orders group s protocol streams from latest read-committed\n"
        "at 1s send t1\nat 12s send t1\n send t1\nexpect processed(s) == 2\nend at 14s");
}

TEST(LegalCombinationsTest, TheTasksOfAStaticStreamsMemberWaitForIt) {
    const WatchedRun run(
        "cluster brokers 1\ntopic orders partitions 2\nload p1 produce orders keyed rate 5/s\n"
        "load m1 consume orders group s protocol streams static\n"
        "load m2 consume orders group s protocol streams\n"
        "at 16s check assigned(m2) == 2\n stop m1 for 12s\n"
        "at 27s check assigned(m2) == 2\nat 29s check assigned(m1) == 2\nend at 30s");
}

TEST(LegalCombinationsTest, TransactionsTakeSentRecordsAndFields) {
    run_loads(
        "load t1 produce orders rate 0/s transaction 2\n"
        "load t2 produce invoices count 4 fields id, price transaction 2\n"
        "load c1 consume invoices read-committed needs price\n"
        "at 1s send t1 key a\nat 1.5s check commits(t1) == 0\n send t1\n send t1\n"
        "at 1.9s check commits(t1) == 1 and acked(t1) == 3\n"
        "expect commits(t1) == 2 and consumed(c1) == 4\nend at 2s");
}

}  // namespace
}  // namespace glasslog::sim
