// Runs of clusters with replicated topics: exhibits, liveness under cuts, upgrades, and failures
// that need the drivers of several brokers.

#include "core/trace/event.hpp"
#include "core/trace/kinds/node.hpp"
#include "sim/checkers/parse.hpp"
#include "sim/run/run.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>
#include <iterator>
#include <string>
#include <utility>
#include <vector>

namespace glasslog::sim {
namespace {

using testing::HasSubstr;

RunReport run(const std::string& text, std::uint64_t seed = 1) {
    const auto parsed = parse_scenario(text, "small");
    EXPECT_TRUE(parsed.has_value()) << parsed.error().text();
    return run_scenario(*parsed, seed);
}

testing::AssertionResult holds(const std::string& text, std::uint64_t seed = 1) {
    const RunReport report = run(text, seed);
    return testing::AssertionResult(report.code == RunCode::holds) << report_text(report);
}

TEST(ReplicaRunTest, ARecordAboveTheHighWatermarkAtTheEndIsNotLost) {
    EXPECT_TRUE(holds(R"(
cluster brokers 3 controllers 3
topic   orders partitions 1 replicas 3
load    p1 produce orders rate 50/s acks=1
when    acked(p1) >= 10
        cut leader(orders-0) | followers(orders-0)
always  acked-records-kept
end     at 4s
)"));
}

TEST(ReplicaRunTest, EachExhibitFailsAndHoldsWithItsCorrection) {
    struct Exhibit {
        std::string name;
        std::string wrong;
        std::string right;
    };

    for (const auto& [name, wrong, right] :
         {Exhibit{"acks1-loss", "acks=1", "acks=all"},
          Exhibit{"gc-pause-leader", "acks=1", "acks=all"},
          Exhibit{"min-isr-1-loss", "replicas=1", "replicas=2"},
          Exhibit{"zombie-commit", "mistake  zombie-commit", ""},
          Exhibit{"assign-before-revocation", "mistake  assign-before-revocation", ""},
          Exhibit{"commit-before-process", "commit before", "commit after"},
          Exhibit{"process-before-commit", "commit after", "commit before"},
          Exhibit{"reset-latest-skips-new-partition", "from latest", "from earliest"},
          Exhibit{"delete-recreate-same-name", "mistake  topic-identity-by-name", ""}}) {
        std::ifstream file(GLASSLOG_SOURCE_DIR "/scenarios/exhibits/full/replication/" + name +
                           ".scenario");
        std::string text(std::istreambuf_iterator<char>(file), {});
        const Scenario scenario = *parse_scenario(text, name);

        EXPECT_THAT(run(text, scenario.seed).verdict,
                    HasSubstr(scenario.always.at(0).name + " violated"));
        EXPECT_TRUE(holds(text.replace(text.rfind(wrong), wrong.size(), right), scenario.seed));
    }
}

// The follower leaves the ISR and becomes an eligible leader replica. It is not fenced.
TEST(ReplicaRunTest, FindsAnEligibleReplicaWithoutTheCommittedRecords) {
    const std::string text =
        "cluster brokers 2 controllers 1 replica.lag.time.max.ms=1000\n"
        "topic t replicas 2 min.insync.replicas=2\n"
        "load p produce t rate 5/s acks=1\n"
        "when acked(p) >= 1 cut b1 | b2\n"
        "always leader-candidate-complete\nend at 4s\n";

    EXPECT_TRUE(holds(text));
    EXPECT_THAT(run("mistake commit-below-min-isr\n" + text).verdict,
                HasSubstr("leader-candidate-complete violated"));
}

TEST(ReplicaRunTest, ANewMaximumLagStartsTheCompactionOfAnIdleLog) {
    EXPECT_TRUE(
        holds("cluster brokers b1 log.cleaner.backoff.ms=100\n"
              "topic orders cleanup.policy=compact\n"
              "load p1 produce orders keys 1 count 3\n"
              "at 1s set orders max.compaction.lag.ms=100\n"
              "when compacted(orders-0) == 2 within 2s\nend at 4s\n"));
}

TEST(ReplicaRunTest, AGroupContinuesAtANewCoordinator) {
    EXPECT_TRUE(
        holds("cluster brokers 3 controllers 1\n"
              "topic orders replicas 3\n"
              "load p1 produce orders rate 10/s\n"
              "load m1 consume orders group billing protocol consumer\n"
              "when offsets(billing) >= 5 let OLD = coordinator(billing)\n"
              "     stop coordinator(billing)\n"
              "when offsets(billing) >= 30 and coordinator(billing) != OLD\n"
              "always groups-sound\nalways at-most-once\nend at 8s\n"));
}

const std::string impatient =
    "cluster brokers 3 controllers 3 replica.lag.time.max.ms=2000 replica.socket.timeout.ms=2000 "
    "broker.session.timeout.ms=3000 metadata.max.idle.interval.ms=0\n"
    "topic orders replicas 3 min.insync.replicas=2\n"
    "load p1 produce orders rate 1/s\n"
    "always quorum-available\nalways partitions-available\n"
    "end at 32s\n";

// The brokers still reach the old controller, so they stay with it unless it resigns.
TEST(ReplicaRunTest, FindsAClusterThatIsUnavailableOnlyWhileLinksAreCut) {
    const std::string cut = impatient +
                            "when acked(p1) >= 1 let OLD = controller\n"
                            "     cut {OLD} | follower\n"
                            "     crash follower for 1ms\n"
                            "     cut {OLD} | follower\n";

    EXPECT_TRUE(holds(cut));
    EXPECT_THAT(run("mistake leader-without-checkquorum\n" + cut).verdict,
                HasSubstr("partitions-available violated"));
}

// The limit of the listener stands for a broker that rejects followers although it has room.
TEST(ReplicaRunTest, AHogExcusesNoFollowerWhileTheLeaderHasRoom) {
    const RunReport report =
        run("cluster brokers 2 controllers 1 listener.name.plaintext.max.connections=40 "
            "replica.lag.time.max.ms=1000 replica.socket.timeout.ms=1000\n"
            "topic t partitions 2 replicas 2\n"
            "load h1 hog connections 60 size 0 every 60s\n"
            "always partitions-available\n"
            "at 3s reset b1 | b2\n"
            "end at 30s\n");

    EXPECT_THAT(report.verdict, HasSubstr("but not in sync"));
}

// The limit of the listener again stands for a leader that rejects its follower.
TEST(ReplicaRunTest, FindsAFollowerThatStaysOutOfSyncInZooKeeperMode) {
    const RunReport report =
        run("cluster brokers 2 ensemble 1 coordination zookeeper zookeeper.session.timeout.ms=1000 "
            "listener.name.plaintext.max.connections=40 "
            "replica.lag.time.max.ms=1000 replica.socket.timeout.ms=1000\n"
            "topic t partitions 2 replicas 2\n"
            "load p1 produce t rate 2/s\n"
            "load h1 hog connections 60 size 0 every 60s\n"
            "at 3s crash b2 for 2s\n"
            "end at 30s\n");

    EXPECT_THAT(report.verdict, HasSubstr("partitions-available violated"));
}

// As above, b1 rejects b2 for good. The crash of b3 makes the controller send b2 a command.
TEST(ReplicaRunTest, AHalfOpenConnectionExcusesAFollowerOnlyWhileACommandWaitsOnIt) {
    const std::string start =
        "cluster brokers 3 ensemble 1 coordination zookeeper zookeeper.session.timeout.ms=1000 "
        "listener.name.plaintext.max.connections=40 "
        "replica.lag.time.max.ms=1000 replica.socket.timeout.ms=1000\n"
        "topic t partitions 2 replicas 2\n"
        "load p1 produce t rate 2/s\n"
        "load h1 hog connections 60 size 0 every 60s\n"
        "at 1s crash b3 for 2s\n"
        "at 3500ms crash b2 for 2s\n"
        "at 8s half-open b2 -> b1\n";

    EXPECT_THAT(run(start + "end at 30s\n").verdict, HasSubstr("(since 8."));
    EXPECT_THAT(run(start + "at 9s crash b3\nend at 60s\n").verdict, HasSubstr("(since 40."));
}

// A restart at the end would hide whatever keeps a broker with working directories from recovering.
TEST(ReplicaRunTest, TheOperatorRestartsOnlyABrokerWhoseDirectoryHasFailed) {
    const auto scenario = parse_scenario(
        "cluster brokers 3 controllers 1 directories 2\n"
        "topic t replicas 3 flush.messages=1\n"
        "load p1 produce t rate 50/s idempotent\n"
        "at 500ms move-replica t-0 on b2 to data2\n"
        "at 1s fail-sync b2 data2\n"
        "at 1500ms dead-disk b3 for 1s\n"
        "at 3s restart b3\n"
        "end at 5s\n",
        "small");
    ASSERT_TRUE(scenario.has_value());
    std::vector<NodeId> stopped;
    RunOptions options;
    options.observe = [&](const trace::Event& event) {
        if (trace::decode<trace::kinds::NodeStopped>(event)) stopped.push_back(event.node);
    };

    const RunReport report = run_scenario(*scenario, 1, std::move(options));

    EXPECT_EQ(report.code, RunCode::holds) << report_text(report);
    EXPECT_THAT(stopped, testing::Contains(NodeId(2)));
    EXPECT_THAT(stopped, testing::Not(testing::Contains(NodeId(3))));
}

TEST(ReplicaRunTest, ARequestExcusesAtMostOneUncleanElection) {
    const std::string start =
        "cluster brokers 2 controllers 1 broker.session.timeout.ms=1000 "
        "broker.heartbeat.interval.ms=200\n"
        "topic t replicas 2\nload p1 produce t rate 20/s\n"
        "at 1s let A = leader(t-0)\n let B = follower(t-0)\n elect-unclean t-0\n"
        "at 2s stop B\nat 4s stop A\nat 5s restart B\n";

    EXPECT_TRUE(holds(start + "at 7s elect-unclean t-0\nend at 9s\n"));
    EXPECT_THAT(run("mistake unclean-election\n" + start + "end at 9s\n").verdict,
                HasSubstr("leader-candidate-complete violated"));
}

TEST(ReplicaRunTest, AThrottleExcusesNoFollowerWhileItsRateIsNotExceeded) {
    const RunReport report =
        run("cluster brokers 2 controllers 1 listener.name.plaintext.max.connections=40 "
            "replica.lag.time.max.ms=1000 replica.socket.timeout.ms=1000\n"
            "topic t partitions 2 replicas 2\n"
            "load h1 hog connections 60 size 0 every 60s\n"
            "always partitions-available\n"
            "at 1s throttle-replicas t to 100\n"
            "at 3s reset b1 | b2\n"
            "end at 30s\n");

    EXPECT_THAT(report.verdict, HasSubstr("but not in sync"));
}

TEST(ReplicaRunTest, DemandsNothingWithoutALinkedMajorityOfVoters) {
    const RunReport report =
        run(impatient + "when acked(p1) >= 1 cut c1 | c2\n crash c3\n crash leader(orders-0)\n");

    EXPECT_THAT(report.verdict, HasSubstr("quorum-available was never exercised"));
}

TEST(ReplicaRunTest, AControllerWithTooOldAReleaseStops) {
    EXPECT_TRUE(
        holds("cluster brokers b1 controllers 3\n"
              "at 4s upgrade c2 to 4.0\n"
              "at 9s check running(c2) == 0\n"));
}

TEST(ReplicaRunTest, AnUpgradeRemovesTheMistakeFromItsNode) {
    const std::string lost_response =
        "mistake retry-stored-twice\ncluster brokers b1\ntopic orders\n"
        "load p1 produce orders rate 100/s acks=all idempotent\n"
        "always acked-records-kept\nend at 3s\n";
    const std::string fault = "at 2s cut b1 -> p1 for 200ms\nafter 100ms reset b1 | p1\n";

    EXPECT_FALSE(holds(lost_response + fault));
    EXPECT_TRUE(holds(lost_response + "at 500ms upgrade b1\n" + fault));
}

TEST(ReplicaRunTest, ABrokerWithANewDiskCanLeadAgain) {
    EXPECT_TRUE(
        holds("cluster brokers 2 controllers 1\n"
              "topic t replicas 2\n"
              "load p produce t rate 5/s\n"
              "always acked-records-kept\n"
              "when acked(p) >= 2 let F = follower(t-0)\n"
              "  stop {F}\n"
              "after 500ms wipe {F} for 1ms\n"
              "when isr(t-0) == 2 stop leader(t-0)\n"
              "when leader(t-0) == F within 1s\n"
              "end at 4s\n"));
}

TEST(ReplicaRunTest, AnEmptyDiskDoesNotLeadWhileAnotherReplicaHasRecords) {
    EXPECT_TRUE(
        holds("cluster brokers 2 controllers 1\n"
              "topic t replicas 2\n"
              "load p produce t rate 5/s count 2\n"
              "always acked-records-kept\n"
              "when acked(p) == 2 let L = leader(t-0)\n"
              "  let F = follower(t-0)\n"
              "  stop {F}\n"
              "after 500ms stop {L}\n"
              "after 500ms wipe {L} for 1ms\n"
              "after 3s check leader(t-0) == -1\n"
              "  restart {F}\n"
              "when leader(t-0) == F and isr(t-0) == 2 within 3s\n"
              "  check high-watermark(t-0) == 2\n"
              "end at 8s\n"));
}

TEST(ReplicaRunTest, ConditionsFollowATopicThatIsCreatedAgain) {
    EXPECT_TRUE(
        holds("cluster brokers 2 controllers 1\n"
              "topic t replicas 2\n"
              "when isr(t-0) == 2 let L = leader(t-0)\n"
              "  stop {L} for 100ms\n"
              "after 3s check leader(t-0) != L and isr(t-0) == 2\n"
              "  recreate t\n"
              "when leader(t-0) == L within 1s\n"
              "end at 6s\n"));
}

TEST(ReplicaRunTest, ABrokerIsNoFollowerAfterItsReplicaHasMoved) {
    EXPECT_TRUE(
        holds("cluster brokers 3 controllers 1\n"
              "topic t replicas 3\n"
              "when isr(t-0) == 3 reassign t-0 to b2 b3\n"
              "after 1s check follower(t-0) != b1\n"
              "end at 3s\n"));
}

TEST(ReplicaRunTest, ATopicIsCreatedAgainWhileOneOfItsPartitionsMoves) {
    EXPECT_TRUE(
        holds("cluster brokers 3 controllers 1\n"
              "topic t partitions 2\n"
              "load p produce t rate 10/s count 4\n"
              "when acked(p) == 4 stop b3\n"
              "  reassign t-0 to b1 b2 b3\n"
              "after 1s recreate t\n"
              "after 1s check log-end(t-0) == 0\n"
              "end at 4s\n"));
}

// Topics with two replicas that get small batches all the time.
std::string busy_topics(int count, const std::string& load) {
    std::string text;
    for (int i = 0; i < count; ++i)
        text += fmt::format(
            "topic h{0} replicas 2\nload q{0} produce h{0} {1} size 50 acks=1 linger 0ms\n",
            i,
            load);
    return text;
}

// The follower must be out of the ISR, or the leader would hand over to it after the first error.
TEST(ReplicaRunTest, AFollowerRetriesAfterAnErrorWhileItWritesOtherPartitions) {
    EXPECT_TRUE(
        holds("cluster brokers 2 controllers 1 replica.lag.time.max.ms=500\n"
              "disk append 15ms..25ms\n" +
              busy_topics(4, "rate 100/s count 400") +
              "topic t replicas 2\n"
              "load p produce t rate 40/s size 100000 acks=1 count 40\n"
              "when acked(p) >= 5\n"
              "  let F = follower(t-0)\n"
              "  cut {F} | leader(t-0) as C\n"
              "when high-watermark(t-0) == 40 and isr(t-0) == 1\n"
              "  fail-read leader(t-0) data/t-0/ for 1s\n"
              "  heal C\n"
              "  reset b1 | b2\n"
              "when isr(t-0) == 2 within 4s\n"
              "  check leader(t-0) != F and high-watermark(t-0) == 40\n"
              "end at 7s\n"));
}

TEST(ReplicaRunTest, ALargeBatchIsReplicatedBesideBusyPartitions) {
    EXPECT_TRUE(holds("cluster brokers 2 controllers 1 replica.fetch.max.bytes=10000\n" +
                      busy_topics(2, "rate 200/s") +
                      "topic big replicas 2 min.insync.replicas=2\n"
                      "load p produce big rate 2/s size 20000 acks=all\n"
                      "at 1s slow-link b1 | b2 by 10ms\n"
                      "at 3s check acked(p) >= 5\n"
                      "end at 3s\n"));
}

TEST(ReplicaRunTest, AFollowerLeadsWhenTheLogOfTheLeaderHasFailed) {
    EXPECT_TRUE(
        holds("cluster brokers 3 controllers 1 metadata.max.idle.interval.ms=0\n"
              "topic t replicas 3 min.insync.replicas=2 segment.bytes=1048576\n"
              "load p produce t rate 4/s size 200000 count 10\n"
              "always acked-records-kept\n"
              "when acked(p) >= 2 let L = leader(t-0)\n"
              "  no-descriptors {L} for 1500ms\n"
              "when leader(t-0) != L and acked(p) == 10 within 3s stop {L} for 1ms\n"
              "when isr(t-0) == 3 within 3s\n"
              "end at 5s\n"));
}

TEST(ReplicaRunTest, FollowersOfIdlePartitionsReturnToTheIsr) {
    for (std::uint64_t seed = 1; seed <= 6; ++seed) {
        EXPECT_TRUE(
            holds("cluster brokers 3 controllers 1 reactors 2\n"
                  "net latency 200us..2ms exp\n"
                  "disk fsync 1ms..4ms exp\n"
                  "topic t partitions 6 replicas 3\n"
                  "at 3s bounce b1\n"
                  "  busy b2 for 1s\n"
                  "end at 5s\n",
                  seed));
    }
}

TEST(ReplicaRunTest, ReplicatesWithAMetadataVersionWithoutDirectories) {
    EXPECT_TRUE(
        holds("cluster brokers 2 controllers 1 release 3.3\ntopic t replicas 2\n"
              "at 1s stop b2\n"
              "at 2s wipe b2 for 1ms\n"
              "when isr(t-0) == 2 within 3s bounce c1\n"
              "end at 6s\n"));
}

TEST(ReplicaRunTest, RandomFaultsDoNotTakeThePowerOfASecondReplicaWhileTheFirstSeemsInSync) {
    EXPECT_TRUE(
        holds("cluster brokers 2 controllers 1\ntopic t replicas 2 min.insync.replicas=2\n"
              "load p produce t rate 10/s\nalways acked-records-kept\n"
              "chaos from 1s to 8s { power-loss 5/s ..100ms } on brokers\n"));
}

}  // namespace
}  // namespace glasslog::sim
