// What a green run means: docs/reference/verdicts.md.

#include "sim/checkers/expectations.hpp"
#include "sim/checkers/parse.hpp"
#include "sim/run/run.hpp"
#include "tests/sim/scenario_text.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <vector>

namespace glasslog::sim {
namespace {

using test::parsed;
using test::run;
using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;
using testing::Pair;

const std::string one_broker = "cluster brokers 1\ntopic orders\n";
const std::string one_producer = one_broker + "load p1 produce orders rate 20/s\nend at 1s\n";

std::string error_of(const std::string& text) {
    const auto scenario = parse_scenario(text, "x");
    return scenario ? "" : scenario.error().text();
}

PropertyResult result_of(const RunReport& report, const Property& property) {
    const auto found = std::ranges::find(report.properties, &property, &PropertyResult::property);
    CHECK(found != report.properties.end(), "{}", property.name);
    return *found;
}

TEST(VerdictTest, ChecksAPropertyThatNoLineNames) {
    const RunReport report = run(one_producer + "mistake high-watermark-ahead");

    EXPECT_EQ(report.code, RunCode::violated);
    EXPECT_EQ(result_of(report, property::high_watermark_sound).standing, Standing::violated);
}

TEST(VerdictTest, ARestartedConsumerReadsInOrderOnlyIfItKeepsItsPosition) {
    const auto run_with = [](const std::string& load) {
        return run(one_producer + load +
                   "\nwhen consumed(c1) >= 5 crash c1 for 100ms\nalways consumed-in-order");
    };

    EXPECT_EQ(run_with("load c1 consume orders").code, RunCode::holds);
    EXPECT_THAT(run_with("load c1 consume orders forgetful").verdict,
                HasSubstr("consumed-in-order violated"));
}

TEST(VerdictTest, SaysWhatWasBrokenAsKafkaAllows) {
    const RunReport report = run(one_broker +
                                 "disk crash-model lose-unsynced\n"
                                 "load p1 produce orders rate 20/s\n"
                                 "at 1s power-loss b1 for 200ms\nend at 3s");

    EXPECT_EQ(report.code, RunCode::holds);
    EXPECT_THAT(report.verdict, HasSubstr("lost, as Kafka allows"));
}

TEST(VerdictTest, TellsHeldFromNeverExercisedAndNotApplicable) {
    const RunReport report = run(one_producer + "topic idle\nload c1 consume idle\n");

    EXPECT_EQ(report.code, RunCode::holds);
    EXPECT_EQ(result_of(report, property::log_contiguous).standing, Standing::held);
    EXPECT_GT(result_of(report, property::log_contiguous).comparisons, 10);
    EXPECT_EQ(result_of(report, property::consumed_in_order).standing, Standing::never_exercised);
    EXPECT_EQ(result_of(report, property::single_owner).standing, Standing::not_applicable);
    EXPECT_THAT(report_text(report), Not(HasSubstr("single-owner")));
    EXPECT_THAT(report_text(report, Detail::full),
                HasSubstr("single-owner: not applicable: no load is in a consumer group"));
}

TEST(VerdictTest, ANamedPropertyThatIsNeverExercisedIsInconclusive) {
    const RunReport report =
        run(one_producer + "topic idle\nload c1 consume idle\nalways consumed-in-order");

    EXPECT_EQ(report.code, RunCode::false_green);
    EXPECT_THAT(report.verdict, HasSubstr("consumed-in-order was never exercised"));
}

TEST(VerdictTest, RecordsThatTheBrokerRefusesExerciseNoAnomaly) {
    const RunReport report =
        run("cluster brokers 1\ntopic orders max.message.bytes=100\n"
            "load p1 produce orders rate 20/s size 500\nload c1 consume orders\n"
            "always no lost-write\nend at 1s");

    EXPECT_EQ(report.code, RunCode::false_green);
    for (const Property* const anomaly : anomaly_subject.properties) {
        if (anomaly == &property::history) continue;
        EXPECT_EQ(result_of(report, *anomaly).comparisons, 0) << anomaly->name;
    }
}

TEST(VerdictTest, EachAnomalyCountsItsOwnComparisons) {
    const std::string text = one_broker +
                             "topic idle\nalways no poll-skip\nalways no G1a\nend at 2s\n"
                             "load p1 produce orders rate 20/s transaction 2";

    const RunReport unread = run(text + "\nload c1 consume idle read-committed");
    const RunReport read = run(text + " abort-every 3\nload c1 consume orders read-committed");

    EXPECT_EQ(unread.code, RunCode::false_green);
    EXPECT_EQ(result_of(unread, property::lost_write).standing, Standing::held);
    for (const Property* const idle : {&property::poll_skip,
                                       &property::int_poll_skip,
                                       &property::g1a,
                                       &property::precommitted_read})
        EXPECT_EQ(result_of(unread, *idle).standing, Standing::never_exercised) << idle->name;
    EXPECT_EQ(read.code, RunCode::holds) << read.verdict;
}

TEST(VerdictTest, OtherSubjectsDoNotExerciseTheOneThatALineNames) {
    const std::string text =
        "cluster brokers 2 controllers 1\ntopic orders replicas 2\ntopic empty replicas 2\n"
        "load p1 produce orders rate 10/s\nload busy consume orders\nload idle consume empty\n"
        "always committed prefix of orders-0 is immutable\nalways no poll-skip of busy\nend at "
        "3s\n";

    EXPECT_EQ(run(text).code, RunCode::holds);
    EXPECT_THAT(run(text + "always committed prefix of empty-0 is immutable").verdict,
                HasSubstr("committed-records-same of empty-0 was never exercised"));
    EXPECT_THAT(run(text + "always no poll-skip of idle").verdict,
                HasSubstr("poll-skip of idle was never exercised"));
}

Standing standing_in(const std::string& text, const Property& property) {
    return result_of(run(text), property).standing;
}

// With one replica, no follower leaves an ISR, so each comparison is that of a fencing.
TEST(VerdictTest, AFencingIsJudgedUnlessTheBrokerHasRefusedConnections) {
    const std::string text =
        "cluster brokers 2 controllers 1 broker.session.timeout.ms=1000 "
        "broker.heartbeat.interval.ms=200\ntopic t replicas 1\nload p1 produce t rate 10/s\n"
        "at 300ms slow-link p1 | b1 by 1ms for 400ms\nat 500ms clock-jump c1 by 10ms\nend at 3s\n";

    EXPECT_EQ(standing_in(text + "at 1s pause b2 for 1500ms", property::timeouts_respected),
              Standing::held);
    EXPECT_EQ(standing_in(text + "at 1s refuse-connects b2 for 500ms\n reset b2 | c1",
                          property::timeouts_respected),
              Standing::never_exercised);
}

TEST(VerdictTest, ACommittedRecordMayNotBeInTheLogTwice) {
    EXPECT_EQ(
        standing_in(one_broker +
                        "mistake retry-stored-twice\n"
                        "load p1 produce orders rate 50/s transaction 5 request-timeout 300ms\n"
                        "at 1s hold-message b1 -> p1 Produce response 1 for 2s\nend at 4s",
                    property::no_duplicate_in_log),
        Standing::violated);
}

TEST(VerdictTest, ThePipelineLoadWritesNoRecordTwice) {
    const RunReport report = run(one_broker +
                                 "load q pipeline orders every 200ms\nat 1s bounce q\n"
                                 "always no-duplicate-in-log\nend at 3s");

    EXPECT_EQ(report.code, RunCode::holds) << report.verdict;
}

TEST(VerdictTest, AnAcceptanceFromBeforeAResetDoesNotCountAsStored) {
    const std::string text =
        one_broker +
        "load p1 produce orders rate 500/s count 60\n"
        "load w1 consume orders share workers batch 10 from latest later\n"
        "at 500ms restart w1\nat 3s stop w1\nat 3500ms reset-offsets workers orders to earliest\n"
        "at 4s restart w1\nend at 8s\n";

    EXPECT_EQ(standing_in(text, property::share_answers_stored), Standing::held);
    EXPECT_EQ(standing_in(text + "mistake share-reply-unwritten", property::share_answers_stored),
              Standing::violated);
}

TEST(VerdictTest, AHarmlessFaultLeavesTheChoresChecked) {
    const RunReport report =
        run("cluster brokers 1 log.cleaner.backoff.ms=2900 log.retention.check.interval.ms=2900\n"
            "topic t cleanup.policy=compact segment.ms=200 min.cleanable.dirty.ratio=0.01\n"
            "topic u retention.ms=100 segment.ms=200\nload p1 produce t keys 3\nload p2 produce u\n"
            "at 300ms slow-disk b1 x2 for 50ms\n clock-skew b1 by 1ms for 50ms\nend at 2s");

    EXPECT_EQ(result_of(report, property::compaction_runs).standing, Standing::held);
    EXPECT_EQ(result_of(report, property::retention_runs).standing, Standing::held);
}

TEST(VerdictTest, AChoreThatIsAlreadyDoneCountsAndOneThatWasNeverDueDoesNot) {
    const std::string kept =
        "cluster brokers 1 log.retention.check.interval.ms=100\n"
        "topic u segment.ms=200 file.delete.delay.ms=100";
    const std::string deleted = kept + " retention.ms=100";
    const std::string rest = "\nload p1 produce u count 100\nalways retention-runs\nend at 3s\n";

    EXPECT_EQ(run(deleted + rest).code, RunCode::holds);
    EXPECT_EQ(run(deleted + rest + "expect acked(p1) == 100").code, RunCode::holds);
    EXPECT_EQ(run(kept + rest).code, RunCode::false_green);
}

TEST(VerdictTest, AnEmptyLogAndAnUnjudgedRefusalExerciseNothing) {
    const RunReport report = run(one_broker +
                                 "load c1 consume orders\ntopic table cleanup.policy=compact\n"
                                 "load p1 produce table rate 10/s\nend at 2s");

    EXPECT_EQ(result_of(report, property::fetch_matches_log).comparisons, 0);
    EXPECT_EQ(result_of(report, property::produce_matches_log).comparisons, 0);
}

TEST(VerdictTest, OnlyAnAbortedRecordExercisesNoAbortedRead) {
    const std::string text = one_broker +
                             "load c1 consume orders read-committed\nalways no-aborted-read\n"
                             "end at 2s\nload p1 produce orders rate 50/s transaction 5";

    EXPECT_EQ(run(text).code, RunCode::false_green);
    EXPECT_EQ(run(text + " abort-every 2").code, RunCode::holds);
}

TEST(VerdictTest, AQuotaExcusesOnlyTheLateResponsesToItsOwnClient) {
    const std::string text = one_broker +
                             "load p1 produce orders rate 2/s\nload p2 produce orders count 1\n"
                             "load c1 consume orders\nend at 5s\n";
    const auto count_with = [&](const std::string& line) {
        return result_of(run(text + line), property::responses_timely).comparisons;
    };

    const std::int64_t of_other = count_with("at 300ms quota p2 producer_byte_rate to 100000000");
    const std::int64_t of_own = count_with("at 300ms quota c1 consumer_byte_rate to 100000000");

    EXPECT_GT(of_other, of_own + 4);
}

TEST(VerdictTest, AFlippedBitExcusesOnlyItsOwnPartition) {
    const std::string text =
        one_broker +
        "mistake read-past-lso\ntopic other\nload p0 produce other count 5\n"
        "load p1 produce orders rate 50/s transaction 5 hold 100ms\n"
        "load c1 consume orders read-committed\nend at 2s\n"
        "at 300ms bit-rot b1 data/other-0/00000000000000000000.log byte 100 bit 3";

    EXPECT_EQ(standing_in(text, property::fetch_matches_log), Standing::violated);
}

TEST(VerdictTest, RefusesALineWhosePropertyCannotApply) {
    for (const char* line :
         {"always groups-sound", "expect violation single-owner", "waive at-least-once \"why\""}) {
        EXPECT_THAT(error_of(one_broker + line), HasSubstr("x:3:"));
        EXPECT_THAT(error_of(one_broker + line), HasSubstr("no load is in a consumer group"));
    }
}

TEST(VerdictTest, APropertyAppliesToWhatALaterStepOrBranchAdds) {
    const std::string text = one_broker + "always groups-sound\n";

    EXPECT_EQ(error_of(text + "at 1s add load m1 consume orders group g"), "");
    EXPECT_EQ(error_of(text + "branch at 1s add load m1 consume orders group g"), "");
}

TEST(VerdictTest, PrintsAWaiverWithItsReason) {
    const std::string text = one_producer + "waive log-contiguous \"it is slow\"\n";

    const RunReport report = run(print(parsed(text)));

    EXPECT_THAT(report.verdict, HasSubstr("log-contiguous is waived: it is slow"));
    EXPECT_EQ(result_of(report, property::log_contiguous).standing, Standing::waived);
    EXPECT_THAT(error_of(text + "always log-contiguous"), HasSubstr("is waived"));
    EXPECT_THAT(error_of(one_producer + "waive log-contiguous"), HasSubstr("needs a reason"));
    EXPECT_THAT(error_of(one_producer + "waive log-contiguous \" \""), HasSubstr("needs a reason"));
}

TEST(VerdictTest, CountsSkippedFaultsByKindAndReason) {
    const RunReport report =
        run(one_producer + "chaos at 500ms crash b1 for 200ms\nchaos at 600ms pause b1 for 1ms");

    EXPECT_THAT(report.chaos.injected,
                ElementsAre(Pair(HasSubstr("crash"), 1), Pair(HasSubstr("pause"), 0)));
    EXPECT_THAT(report.chaos.skipped,
                ElementsAre(Pair("pause", ElementsAre(Pair(Skip::not_running, 1)))));
    EXPECT_THAT(report_text(report), HasSubstr("1 because the node was not running"));
}

TEST(VerdictTest, TheCheckersThatAWorkshopOmitsDoNotChangeTheRun) {
    const std::string text =
        "cluster brokers 2 controllers 1\ntopic orders replicas 2\nload p1 produce orders\n"
        "when acked(p1) >= 20\n crash b2 for 250ms\nend at 3s";

    const auto events_of = [&](bool checks_only_named) {
        std::vector<trace::Event> events;
        const auto note = [&](const trace::Event& event) { events.push_back(event); };
        run(text, {.observe = note, .checks_only_named = checks_only_named});
        return events;
    };

    const std::vector<trace::Event> named = events_of(true);
    const std::vector<trace::Event> all = events_of(false);

    // The last event is the verdict. It comes later if the run waits for the chores of its servers.
    ASSERT_GT(named.size(), 1000U);
    EXPECT_LE(named.end() - std::ranges::mismatch(named, all).in1, 1);
}

TEST(VerdictTest, OneRunThatExercisesAPropertyIsEnoughForACampaign) {
    const PropertyResult idle{&property::vote_once, Standing::never_exercised, 0, "", true};
    const PropertyResult busy{&property::vote_once, Standing::held, 7, "", true};
    std::vector<PropertyResult> sums;

    add_results(sums, {&idle, 1});
    EXPECT_TRUE(sums.at(0).is_untested());

    add_results(sums, std::vector{busy, idle, busy});
    EXPECT_FALSE(sums.at(0).is_untested());
    EXPECT_EQ(sums.at(0).comparisons, 14);
}

TEST(VerdictTest, ACampaignCountsItsRunsForEachStanding) {
    std::vector<PropertyResult> sums;
    const auto add = [&](std::uint64_t seed, Standing standing, const char* reason) {
        std::vector<PropertyResult> results{{&property::vote_once, standing, 7, reason}};
        count_as_run(results, seed);
        add_results(sums, results);
    };

    add(9, Standing::allowed, "a clone");
    add(1, Standing::held, "");
    add(5, Standing::allowed, "a wiped disk");
    add(2, Standing::held, "");

    EXPECT_EQ(
        properties_text(sums, Detail::brief),
        "  properties: 1 held in 28 comparisons, 1 broken as Kafka allows in some runs\n"
        "    vote-once: held in 2 runs, broken as Kafka allows in 2 runs (first with seed 5), "
        "28 comparisons: a wiped disk\n");
}

struct Breach {
    const Property& property;
    std::string partition;
    std::string excuse = {};
};

// Returns the properties that fail a run with these lines and these findings of its checkers.
std::vector<std::string> failures(const std::string& lines, const std::vector<Breach>& breaches) {
    const Scenario scenario = parsed(one_producer + lines);
    Expectations expectations(scenario);
    expectations.on_now([] { return Instant(); });
    expectations.on_violation([](const Violation&) {});
    for (const auto& [property, partition, excuse] : breaches)
        expectations.report(property, {"text", {.partition = partition}, {}, excuse});
    History history;
    expectations.conclude({}, ConditionEvaluator(history));
    std::vector<std::string> names;
    for (const Problem& problem : expectations.problems())
        names.push_back(problem.property.empty() ? problem.name : problem.property);
    return names;
}

TEST(ExpectationsTest, WhatKafkaAllowsFailsOnlyAScenarioThatNamesTheProperty) {
    const Breach allowed{property::acked_records_kept, "orders-0", "acks=1"};
    const Breach forbidden{property::acked_records_kept, "orders-1"};

    EXPECT_THAT(failures("", {allowed}), IsEmpty());
    EXPECT_THAT(failures("expect violation acked-records-kept", {allowed}), IsEmpty());
    EXPECT_THAT(failures("always acked-records-kept", {allowed}),
                ElementsAre("acked-records-kept"));
    EXPECT_THAT(failures("", {allowed, forbidden}), ElementsAre("acked-records-kept"));
}

TEST(ExpectationsTest, AnExpectedLossExplainsOnlyOtherSignsOfItInTheSamePartition) {
    const std::string line = "expect violation acked-records-kept";
    const Breach loss{property::acked_records_kept, "orders-0"};
    const Breach sign{property::committed_records_same, "orders-0"};
    const Breach elsewhere{property::committed_records_same, "orders-1"};
    const Breach unrelated{property::one_leader_per_epoch, "orders-0"};

    EXPECT_THAT(failures(line, {sign, loss}), IsEmpty());
    EXPECT_THAT(failures(line, {sign}), Contains("committed-records-same"));
    EXPECT_THAT(failures(line, {sign, elsewhere, loss}), ElementsAre("committed-records-same"));
    EXPECT_THAT(failures(line, {unrelated, loss}), ElementsAre("one-leader-per-epoch"));
}

TEST(ExpectationsTest, AWaiverCoversOnlyItsPropertyAndTheParts) {
    const std::vector<Breach> breaches{{property::committed_records_same, ""},
                                       {property::one_leader_per_epoch, ""}};

    EXPECT_THAT(failures("waive replication-sound \"why\"", breaches), IsEmpty());
    EXPECT_THAT(
        failures("always replication-sound\nwaive committed-records-same \"why\"", breaches),
        ElementsAre("one-leader-per-epoch"));
}

}  // namespace
}  // namespace glasslog::sim
