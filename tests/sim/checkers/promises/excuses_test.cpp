// Each row is a run that holds because a checker excuses something, and the smallest change after
// which that checker must object.

#include "sim/checkers/parse.hpp"
#include "sim/run/run.hpp"

#include <gmock/gmock.h>

#include <fstream>
#include <iterator>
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
    std::ifstream file(GLASSLOG_SOURCE_DIR "/scenarios/regressions/allowed/" + name + ".scenario");
    return {std::istreambuf_iterator<char>(file), {}};
}

RunReport run_excused(const std::string& text) {
    const auto scenario = parse_scenario(text, "excuses");
    CHECK(scenario.has_value(), "{}", scenario.error().text());
    return run_scenario(*scenario, scenario->seed);
}

const std::string quick_sessions =
    " broker.session.timeout.ms=1000 broker.heartbeat.interval.ms=200 "
    "replica.lag.time.max.ms=1000 ";

const std::string quick_store =
    " remote.log.storage.system.enable=true remote.log.manager.task.interval.ms=100 "
    "log.retention.check.interval.ms=100\n";

// The partition gone-0 stays without a leader, because its last guardian has a new disk.
const std::string one_outage = "cluster brokers 3 controllers 1" + quick_sessions + quick_store +
                               "topic gone replicas 2\ntopic t replicas 3\n"
                               "load p0 produce gone rate 20/s count 10\nload c0 consume gone\n"
                               "load m0 consume gone group g\nload p produce t count 3\n"
                               "load w consume t share q poison 1 work 500ms\n"
                               "at 1s let L = leader(gone-0)\n stop follower(gone-0) for 2s\n"
                               "at 1500ms wipe {L} for 100ms\n"
                               "expect leader(gone-0) < 0\nend at 5s\n";

const Excuse excuses[]{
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
         "at 0s dead-store for 2s\nat 350ms delete-records t-0 before -3\nend at 2s\n",
     "mistake tier-counts-started\n",
     "neither on the disk nor in the store"},
    {"AnExpiryDuringAPause",
     "cluster ensemble 3\nload w1 present /workers session 1s\n"
     "load w2 present /workers session 1s\nload w3 present /workers session 1s\n"
     "at 500ms pause w1 for 2s\n pause w2 for 2s\n pause w3 for 2s\n"
     "at 8s crash ensemble-leader for 1s\nend at 10s\n",
     "mistake zk-timeouts-not-renewed\n",
     "sessions-kept violated"},
    {"AnOutageOfAnotherTopic",
     one_outage,
     "mistake share-no-delivery-limit\n",
     "queue-drains violated"},
    {"AnOutageDuringTheAudit",
     one_outage + "load d produce t rate 20/s count 10 idempotent\n"
                  "branch at 300ms cut leader(t-0) -> d for 200ms\n"
                  "branch at 450ms reset leader(t-0) | d\n",
     "mistake retry-stored-twice\n",
     "acked-records-kept violated"},
    {"LostMetadata",
     "cluster brokers 1 controllers 1\ntopic t\n"
     "load p produce t rate 0/s transaction 1 hold 500ms\nload c consume t read-committed\n"
     "at 1s wipe c1 for 100ms\nat 1200ms send p\nend at 2s\n",
     "mistake read-past-lso\n",
     "fetch-matches-log violated"},
};

class ExcusesTest : public testing::TestWithParam<Excuse> {};

TEST_P(ExcusesTest, CoversItsCaseButNotTheNearestMistake) {
    const RunReport allowed = run_excused(GetParam().allowed);
    const RunReport mistaken = run_excused(GetParam().mistake + GetParam().allowed);

    EXPECT_EQ(allowed.code, RunCode::holds) << report_text(allowed);
    EXPECT_THAT(report_text(mistaken), testing::HasSubstr(GetParam().complaint));
}

INSTANTIATE_TEST_SUITE_P(,
                         ExcusesTest,
                         testing::ValuesIn(excuses),
                         testing::PrintToStringParamName());

TEST(EndOfAServerTest, ADamagedFileExcusesItOnlyIfThatFileCanBeTheCause) {
    const auto with_rot = [](const std::string& path, const std::string& steps) {
        return run_excused("cluster brokers b1 controllers c1" + quick_sessions +
                           "initial.broker.registration.timeout.ms=3000\n"
                           "topic t\nload p produce t count 3\nat 1s crash b1\n bit-rot b1 " +
                           path + " byte 70 bit 3\n restart b1\n" + steps + "end at 9s\n");
    };

    const RunReport without_identity = with_rot("data/meta.properties", "");
    const RunReport without_controller = with_rot("data/t-0/00000000000000000000.log",
                                                  "at 4s crash c1 for 4s\n crash b1 for 100ms\n");

    EXPECT_EQ(without_identity.code, RunCode::holds) << report_text(without_identity);
    EXPECT_THAT(report_text(without_controller), testing::HasSubstr("b1 could not start"));
}

TEST(EndOfAServerTest, ACopyExcusesOnlyTheRejectionOfItsOwnNodeId) {
    const std::string text =
        "cluster brokers b1 b2 controllers c1 initial.broker.registration.timeout.ms=2000" +
        quick_sessions + "\nat 1s crash b1\n clone b1\nat 3s restart b1\nend at 7s\n";

    EXPECT_EQ(run_excused(text).code, RunCode::holds);
    EXPECT_THAT(report_text(run_excused(text + "branch at 3s cut b2 | c1 for 3s\n"
                                               "branch at 3s crash b2 for 100ms\n")),
                testing::HasSubstr("b2 could not start"));
}

}  // namespace
}  // namespace glasslog::sim
