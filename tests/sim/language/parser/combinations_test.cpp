// The language accepts every combination that Kafka and our broker accept, and says why it refuses
// any other.

#include "sim/specification/transactions.hpp"
#include "tests/sim/workloads/admin/watched_run.hpp"

#include <gmock/gmock.h>

#include <algorithm>
#include <ostream>
#include <string>

namespace glasslog::sim {
namespace {

struct Combination {
    std::string name;
    std::string text;
};

void PrintTo(const Combination& combination, std::ostream* out) {
    *out << combination.name;
}

const std::string twenty_orders =
    "cluster brokers 1 controllers 1 group.initial.rebalance.delay.ms=0 "
    "group.streams.initial.rebalance.delay.ms=0\n"
    "topic orders\ntopic invoices\nload r consume invoices read-committed\n"
    "load p produce orders count 20\n";

const std::string priced_orders =
    "cluster brokers 1 controllers 1 group.initial.rebalance.delay.ms=0 "
    "group.streams.initial.rebalance.delay.ms=0\n"
    "topic orders\ntopic invoices\ntopic schemas\nload reg registry schemas\n"
    "load p produce orders count 20 fields id, price registry reg\n";

// Each scenario expects an effect that only the combination can have.
const Combination legal_combinations[]{
    {"ManyBatchesInFlight",
     "cluster brokers 1\nnet latency 20ms\ntopic orders\n"
     "load p produce orders rate 1000/s count 300 acks=1 in-flight 20 batch-bytes=1\n"
     "when acked(p) > 0\nwhen acked(p) == 300 within 1200ms\nend at 4s"},
    {"ResultsWithAutomaticCommits",
     twenty_orders +
         "load m consume orders group g commit auto writes invoices abort-every 2 batch 5\n"
         "expect consumed(r) == 20 and aborts(m) > 0 and offsets(g) == 20\nend at 5s"},
    {"ResultsWithoutCommitsAreRepeated",
     twenty_orders + "load m consume orders group g commit never writes invoices\n"
                     "when consumed(r) == 20\n stop m for 100ms\n"
                     "expect consumed(r) == 40\nend at 6s"},
    {"ResultsAfterTheirCommitsAreLost",
     twenty_orders + "load m consume orders group g commit before writes invoices hold 1s "
                     "session 6s\nwhen processed(g) > 0\n crash m for 100ms\n"
                     "expect consumed(r) < 20 and offsets(g) == 20\nend at 12s"},
    {"StreamsWithResults",
     twenty_orders + "load m consume orders group g protocol streams batch 5 writes invoices "
                     "abort-every 3 compression=lz4\n"
                     "expect consumed(r) == 20 and aborts(m) > 0\nend at 15s"},
    {"SeekOfAMemberThatWrites",
     twenty_orders + "load m consume orders group g writes invoices\n"
                     "when consumed(r) == 20\n seek g orders-0 to 15\n"
                     "expect consumed(r) == 25\nend at 6s"},
    {"SeekOfAStreamsGroup",
     twenty_orders + "load m consume orders group g protocol streams\n"
                     "when processed(g) == 40\n seek g orders-0 to 15\n"
                     "expect processed-twice(g) == 5\nend at 15s"},
    {"GroupsThatNeedAWrittenField",
     priced_orders + "load m consume orders group g needs price registry reg\n"
                     "load t consume orders group h writes invoices needs price registry reg\n"
                     "load s consume orders group i protocol streams needs price registry reg\n"
                     "load w consume orders share q needs price registry reg\n"
                     "expect processed(g) == 20 and processed(h) == 20 and processed(i) == 40\n"
                     "expect accepted(q) == 20\nend at 15s"},
    {"GroupsThatNeedAMissingField",
     priced_orders + "load m consume orders group g needs tax registry reg\n"
                     "load t consume orders group h writes invoices needs tax registry reg\n"
                     "load s consume orders group i protocol streams needs tax registry reg\n"
                     "load w consume orders share q needs tax registry reg\n"
                     "expect running(m) == 0 and running(t) == 0 and running(s) == 0\n"
                     "expect running(w) == 0 and processed(g) == 0\nend at 15s"},
    {"AMemberWhoseRegistryIsDown",
     priced_orders + "load m consume orders group g later needs price registry reg\n"
                     "when acked(p) == 20\n crash reg\n restart m\n"
                     "expect running(m) == 1 and processed(g) == 0\nend at 4s"},
    {"ModelsOnSeveralPartitions",
     "cluster brokers 1\ntopic rows partitions 3\ntopic positions partitions 2\n"
     "topic totals partitions 2\nload r consume totals\n"
     "load s source rows positions positions rows a, b, c, d, e, f every 100ms store-every 1\n"
     "load j count rows writes totals store-every 1\n"
     "at 2s stop s for 100ms\n stop j for 100ms\n"
     "expect stored-position(j) == 6 and consumed(r) == 6 and total(r) == 6\nend at 4s"},
    {"ASourceWithItsPositionsAmongItsRows",
     "cluster brokers 1\ntopic rows\n"
     "load s source rows positions rows rows a, b every 100ms\nat 1s stop s for 100ms\n"
     "expect log-end(rows-0) == 3\nend at 3s"},
    {"AddedClientsOfZooKeeper",
     "cluster ensemble 3\nat 2s add load f resource\n add load k lock /lock writes f servers z1\n"
     " add load w watch / children\n"
     "expect turns(k) > 0 and tokens-accepted(f) > 0 and copy(w) == 2\nend at 6s"},
    {"RemovingAClientOfAnEnsembleWithoutBrokers",
     "cluster ensemble 1\nload k present /workers\nat 2s remove k\n"
     "expect children(/workers) == 0\nend at 4s"},
    {"TlsAndSaslInZooKeeperMode",
     "cluster brokers 2 coordination zookeeper\ntopic orders replicas 2\n"
     "load p produce orders count 20 transaction 5\nload r consume orders read-committed\n"
     "load thief consume orders\nload k present /workers\nsecurity tls sasl\nuser ana\n"
     "login p, r as ana\nlogin thief as ana password guess\n"
     "expect consumed(r) == 20 and logins(p) > 0 and consumed(thief) == 0\n"
     "expect isr(orders-0) == 2 and children(/workers) == 1\nend at 6s"},
    {"AnAddedLoadLogsInAtASingleBroker",
     "cluster brokers 1\ntopic orders\nsecurity sasl\nuser ana\nlogin * as ana by plain\n"
     "at 1s add load p produce orders count 5\nexpect acked(p) == 5\nend at 3s"},
    {"RemovingACombinedNode",
     "cluster brokers 3 controllers combined\ntopic orders partitions 3 replicas 2\n"
     "load p produce orders rate 10/s\nat 3s remove b3\n"
     "expect running(b3) == 0 and led-by(b3) == 0\nend at 8s"},
    {"RemovingAllControllersButOne",
     "cluster brokers 1 controllers 3\nload v voters\nat 3s remove c1\n remove c2\n"
     "expect running(c1) == 0 and running(c2) == 0 and controller == c3\nend at 8s"},
};

class LegalCombinationTest : public testing::TestWithParam<Combination> {};

TEST_P(LegalCombinationTest, PrintsAsItParsesAndHolds) {
    const WatchedRun run(GetParam().text);
}

INSTANTIATE_TEST_SUITE_P(All,
                         LegalCombinationTest,
                         testing::ValuesIn(legal_combinations),
                         testing::PrintToStringParamName());

TEST(RemovedControllerTest, AnEarlierStepDoesNotAddItToTheVotersAgain) {
    const WatchedRun run(
        "cluster brokers 1 controllers 2\nat 2s remove-voter c2\n add-voter c2\n remove c2\n"
        "expect running(c2) == 0 and controller == c1\nend at 6s");

    EXPECT_THAT(run.operator_lines,
                testing::Contains("add-voter c2: it is not a controller that stays"));
}

TEST(LiveCombinationTest, ChecksTheFirstTransactionsThatACommandAdds) {
    const auto scenario = parse_scenario("cluster brokers 1\ntopic orders\nend at 3s", "x");
    sim::Run run(*scenario, 1, {});
    run.run_until(Instant() + Duration::seconds(1));

    run.add_branch(*run.parse_step("add load t produce orders count 6 transaction 2"));
    const RunReport report = run.finish();

    EXPECT_THAT(report.problems, testing::IsEmpty());
    EXPECT_EQ(report.acked, 6);
    const auto checked = std::ranges::find(report.properties,
                                           &property::last_stable_offset_exact,
                                           &PropertyResult::property);
    ASSERT_NE(checked, report.properties.end());
    EXPECT_GT(checked->comparisons, 0);
}

TEST(RefusedCombinationTest, NamesItsReason) {
    const std::string kraft = "cluster brokers 2 controllers 1\ntopic t\ntopic two partitions 2\n";
    const std::string zookeeper = "cluster brokers 1 coordination zookeeper\ntopic t\n";
    const std::string member = kraft + "load m consume t group g ";

    const struct {
        std::string text;
        const char* reason;
    } cases[]{
        {kraft + "load p produce t idempotent acks=1", "Kafka rejects"},
        {kraft + "load p produce t idempotent in-flight 6", "remembers only 5"},
        {kraft + "load p produce t transaction 2 in-flight 6", "remembers only 5"},
        {kraft + "load p produce t in-flight 6\nat 1s set p idempotent=true", "remembers only 5"},
        {kraft + "load p produce t transaction 2\nat 1s set p acks=1", "need acks=all"},
        {member + "protocol consumer session 9s", "the broker sets the timeouts"},
        {member + "protocol streams assignor range", "the broker assigns the tasks"},
        {member + "protocol streams commit auto", "decides itself"},
        {member + "protocol streams subscribe=pattern", "refuses a topology with a pattern"},
        {member + "process one", "only a streams group"},
        {member + "burst=3", "only a producer makes up records"},
        {kraft + "load r registry two", "the order of one log"},
        {kraft + "load w consume t share q\nat 1s seek q t-0 to 0", "have no position"},
        {kraft + "topic three replicas 3", "a broker of its own"},
        {kraft + "at 1s remove c1", "the last controller"},
        {kraft + "security acls", "no ACL can tell a server from a client"},
        {kraft + "security tls session 2s", "only a login by SASL"},
        {"cluster brokers 1 controllers 3 quorum static\nat 1s remove c1", "a static quorum"},
        {zookeeper + "load w consume t share q", "only KRaft has share groups"},
        {zookeeper + "security sasl acls", "simulated ZooKeeper mode has no ACLs"},
        {zookeeper + "security sasl\nuser ana\nlogin * as ana by scram", "has no SCRAM"},
        {zookeeper + "at 1s remove z1", "no step can reconfigure"},
        {zookeeper + "load k lock /", "takes all its children as its own"},
        {zookeeper + "load k client\nat 1s zk k get /a and get /b", "only writes and checks"},
    };

    for (const auto& [text, reason] : cases) {
        const auto scenario = parse_scenario(text, "x");
        EXPECT_THAT(scenario ? "accepted" : scenario.error().text(), testing::HasSubstr(reason))
            << text;
    }
}

}  // namespace
}  // namespace glasslog::sim
