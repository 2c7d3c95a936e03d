// Whole runs in which groups, transactions and the operator meet what Kafka allows. Each must hold
// with all properties on and make real comparisons, unless it has a planted mistake.

#include "sim/run/run.hpp"
#include "tests/sim/scenario_text.hpp"

#include <gmock/gmock.h>

#include <algorithm>
#include <string>
#include <string_view>

namespace glasslog::sim {
namespace {

testing::AssertionResult holds_and_compares(const std::string& text, std::string_view name) {
    const RunReport report = test::run(text);
    if (report.code != RunCode::holds) return testing::AssertionFailure() << report_text(report);
    const auto result = std::ranges::find_if(report.properties, [name](const PropertyResult& one) {
        return one.property->name == name;
    });
    if (result != report.properties.end() && result->comparisons > 0)
        return testing::AssertionSuccess();
    return testing::AssertionFailure() << name << " has compared nothing";
}

const std::string quick_groups =
    " group.initial.rebalance.delay.ms=100 group.streams.initial.rebalance.delay.ms=100"
    " group.streams.min.heartbeat.interval.ms=500"
    " group.streams.heartbeat.interval.ms=500 group.consumer.min.heartbeat.interval.ms=500"
    " group.consumer.heartbeat.interval.ms=500 group.share.min.heartbeat.interval.ms=500"
    " group.share.heartbeat.interval.ms=500\n";

TEST(SettlingTest, FindsTwoStaticOwners) {
    const RunReport report =
        test::run("mistake assign-before-revocation\ncluster brokers 1" + quick_groups +
                  "topic t partitions 2\nload p produce t rate 200/s count 6 keyed\n"
                  "load a consume t group g protocol consumer work 1s static\n"
                  "load b consume t group g protocol consumer static later\n"
                  "when processed-by(a) == 1 restart b\nend at 4s\n");

    EXPECT_THAT(report.verdict, testing::HasSubstr("single-owner"));
}

TEST(SettlingTest, ALateGroupReadsACompactedTopic) {
    EXPECT_TRUE(holds_and_compares("cluster brokers 1 log.cleaner.backoff.ms=200" + quick_groups +
                                       "topic t cleanup.policy=compact segment.ms=200\n"
                                       "load p produce t rate 20/s keys 2\n"
                                       "load c consume t group g later\n"
                                       "when compacted(t-0) >= 10 restart c\n"
                                       "always at-least-once\nend at 3s\n",
                                   "resume-rule"));
}

TEST(SettlingTest, AConsumerWithoutAPermissionDoesNotExcuseAStuckQueue) {
    const RunReport report = test::run(
        "mistake share-no-delivery-limit\ncluster brokers 1 controllers 1\ntopic t\n"
        "load p produce t count 3\nload w consume t share q poison 1 work 500ms\n"
        "load thief consume t\nsecurity sasl acls allow-without-acl\nuser eve\n"
        "login p, w as cluster\nlogin thief as eve by plain\nacl deny eve read topic t\n"
        "end at 2s\n");

    EXPECT_THAT(report_text(report), testing::HasSubstr("queue-drains violated"));
}

TEST(SettlingTest, AGroupWithoutAPermissionExcusesOnlyItself) {
    const std::string lines =
        "cluster brokers 1 controllers 1\ntopic t\nload p produce t count 3\n"
        "load w consume t share q poison 1 work 500ms\nload thief consume t group g\n"
        "security sasl acls allow-without-acl\nuser eve\nlogin p, w as cluster\n"
        "login thief as eve by plain\nacl allow eve read topic t\nacl deny eve describe topic t\n"
        "end at 2s\n";

    EXPECT_TRUE(holds_and_compares(lines, "queue-drains"));
    EXPECT_THAT(report_text(test::run("mistake share-no-delivery-limit\n" + lines)),
                testing::HasSubstr("queue-drains violated"));
}

TEST(SettlingTest, TheAuditWaitsForRecordsThatAProducerHasNotBegunToSend) {
    EXPECT_TRUE(holds_and_compares(
        "cluster brokers 1 controllers 1\ntopic t\nload p produce t rate 0/s transaction 1 hold "
        "1s\n"
        "at 1s cut-off p from brokers\nat 2s send p\nat 2s send p\nat 2s send p\nend at 2100ms\n",
        "all-or-nothing"));
}

TEST(SettlingTest, TheOperatorGivesUpASeekThatNoMemberCanMake) {
    EXPECT_TRUE(holds_and_compares("cluster brokers 1 controllers 1" + quick_groups +
                                       "topic t\nload m consume t group g protocol streams\n"
                                       "at 2s grow t to 2\nat 3s seek g t-1 to 0\nend at 4s\n",
                                   "groups-converge"));
}

TEST(SettlingTest, RecreateWaitsForABrokerThatIsDown) {
    for (const std::string mode : {"controllers 1", "ensemble 1 coordination zookeeper"}) {
        EXPECT_TRUE(holds_and_compares("cluster brokers 2 " + mode +
                                           "\ntopic t\nload p produce t rate 5/s count 4\n"
                                           "at 2s stop leader(t-0)\nat 3s recreate t\n"
                                           "expect log-end(t-0) == 0\nend at 4s\n",
                                       "log-contiguous"))
            << mode;
    }
}

TEST(SettlingTest, GrowWaitsForEnoughBrokersAndEveryGroupReadsTheNewPartition) {
    EXPECT_TRUE(holds_and_compares("cluster brokers 2 controllers 1" + quick_groups +
                                       "topic t replicas 2\nload p produce t rate 5/s\n"
                                       "load c consume t group g\n"
                                       "load w consume t share q\n"
                                       "at 2s stop b2\nat 3s grow t to 2\n"
                                       "expect isr(t-1) == 2 and assigned(c) == 2\nend at 4s\n",
                                   "queue-drains"));
}

TEST(SettlingTest, AStreamsGroupStopsWhenItsTopicGrows) {
    EXPECT_TRUE(holds_and_compares("cluster brokers 1 controllers 1" + quick_groups +
                                       "topic t\nload p produce t rate 5/s idempotent\n"
                                       "load q produce t rate 5/s idempotent\n"
                                       "load s consume t group g protocol streams\n"
                                       "when processed(g) >= 10 grow t to 2\n"
                                       "expect stable(g) == 0\nend at 5s\n",
                                   "groups-converge"));
}

TEST(SettlingTest, EveryKindOfReaderSurvivesANewTopicWithTheSameName) {
    EXPECT_TRUE(holds_and_compares("cluster brokers 1 controllers 1" + quick_groups +
                                       "topic t\ntopic out\n"
                                       "load p produce t rate 10/s transaction 3\n"
                                       "load a consume t group g writes out\n"
                                       "load b consume t group h protocol consumer from latest\n"
                                       "load w consume t share q\n"
                                       "at 3s recreate t\nend at 5s\n",
                                   "all-or-nothing"));
}

TEST(SettlingTest, AMemberThatIsTooSlowForItsPollIntervalCatchesUp) {
    EXPECT_TRUE(holds_and_compares("cluster brokers 1" + quick_groups +
                                       "topic t\nload p produce t rate 100/s count 30\n"
                                       "load c consume t group g work 1s poll-interval 2s\n"
                                       "expect offsets(g) == 30\nend at 2s\n",
                                   "groups-converge"));
}

TEST(SettlingTest, TheEndWaitsForTheLongSessionOfADeadMember) {
    EXPECT_TRUE(holds_and_compares("cluster brokers 1" + quick_groups +
                                       "topic t\nload p produce t rate 2/s\n"
                                       "load a consume t group g session 4min fetch-wait 10s\n"
                                       "load b consume t group g session 4min fetch-wait 10s\n"
                                       "when stable(g) == 1 crash a\n"
                                       "expect members(g) == 1\nend at 2s\n",
                                   "groups-converge"));
}

}  // namespace
}  // namespace glasslog::sim
