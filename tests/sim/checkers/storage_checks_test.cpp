// Each property about storage and idempotence is violated by a small scenario, and holds after one
// correction. The exhibits of docs/explanation/trust.md are such scenarios.

#include "sim/checkers/parse.hpp"
#include "sim/run/run.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>
#include <iterator>
#include <string>

namespace glasslog::sim {
namespace {

struct Correction {
    std::string wrong;
    std::string right = {};
};

// The first property of the scenario is the one that must be violated.
void expect_violation_until(std::string text, const Correction& correction) {
    const auto wrong = parse_scenario(text, "wrong");
    ASSERT_TRUE(wrong.has_value()) << wrong.error().text();
    text.replace(text.rfind(correction.wrong), correction.wrong.size(), correction.right);
    const auto right = parse_scenario(text, "right");
    ASSERT_TRUE(right.has_value()) << right.error().text();

    const RunReport broken = run_scenario(*wrong, wrong->seed);
    const RunReport corrected = run_scenario(*right, right->seed);

    EXPECT_EQ(std::ranges::count(broken.violations, wrong->always.at(0).name, &Violation::name), 1)
        << report_text(broken);
    EXPECT_EQ(corrected.code, RunCode::holds) << report_text(corrected);
}

std::string exhibit(const std::string& name) {
    std::ifstream file(GLASSLOG_SOURCE_DIR "/scenarios/exhibits/full/storage/" + name +
                       ".scenario");
    return {std::istreambuf_iterator<char>(file), {}};
}

TEST(StorageChecksTest, EachExhibitOfAMistakeHoldsWithoutIt) {
    for (const char* const name : {"ack-before-fsync",
                                   "fsync-gate",
                                   "torn-write-no-crc",
                                   "corrupt-middle-truncate",
                                   "follower-misses-marker",
                                   "tombstone-dropped-early",
                                   "txn-marker-dropped-early"})
        expect_violation_until(exhibit(name), {"\nmistake", "\n#"});
}

TEST(StorageChecksTest, EachExhibitOfASettingHoldsWithItsCorrection) {
    expect_violation_until(exhibit("retry-duplicates"), {"acks=all", "idempotent"});
    expect_violation_until(exhibit("retry-reorders"), {"in-flight 5", "in-flight 1"});
    expect_violation_until(exhibit("retry-reorders"), {"in-flight 5", "in-flight 5 idempotent"});
    expect_violation_until(exhibit("pid-expiry-duplicate"), {"ms=1000", "ms=200000"});
}

TEST(StorageChecksTest, FindsASequenceNumberThatIsUsedTwice) {
    expect_violation_until("always sequence-contiguous\n" + exhibit("pid-expiry-duplicate"),
                           {"ms=1000", "ms=200000"});
}

const std::string compacting =
    "cluster brokers b1 log.cleaner.backoff.ms=100 log.cleaner.min.cleanable.ratio=0.01\n"
    "topic table cleanup.policy=compact segment.ms=200 delete.retention.ms=300 "
    "index.interval.bytes=100\n"
    "end at 2s\n";

TEST(StorageChecksTest, AForgetfulConsumerRebuildsItsTableFromTheCompactedLog) {
    const auto scenario =
        parse_scenario(compacting +
                           "load p1 produce table rate 20/s keys 4 delete-every 12 count 12\n"
                           "load p2 produce table rate 10/s key other\n"
                           "load c1 consume table forgetful\n"
                           "when acked(p1) == 11 and keys(c1) == 5 crash c1\n"
                           "at 1800ms restart c1\n"
                           "after 1us check keys(c1) == 0\n"
                           "expect keys(c1) == 4 and in-log(p1) == 3 and lost(p1) == 0\n"
                           "expect compactions(table-0) > 0 and compacted(table-0) > 9\n"
                           "always table-matches-log\nalways storage-sound\n",
                       "small");
    ASSERT_TRUE(scenario.has_value()) << scenario.error().text();

    const RunReport report = run_scenario(*scenario, 1);

    EXPECT_EQ(report.code, RunCode::holds) << report_text(report);
}

TEST(StorageChecksTest, FindsMistakesOfCompactionBeforeAClientDoes) {
    const std::string loads =
        "load p1 produce table rate 10/s key a idempotent count 3\n"
        "load p2 produce table rate 10/s key a\n";

    expect_violation_until(
        compacting + loads + "always synced-is-durable\nmistake swap-without-sync",
        {"mistake", "#"});
    expect_violation_until(
        compacting + loads + "always producer-state-kept\nmistake producer-batch-dropped",
        {"mistake", "#"});
}

// The checkers see through the damage of a fault, so here the bit changes as if by a bug.
TEST(StorageChecksTest, FindsAnIndexOrACheckpointWithAChangedBit) {
    const auto text_after = [](const std::string& path, std::uint64_t position, std::uint8_t bit) {
        const auto scenario =
            parse_scenario(compacting +
                               "load p1 produce table rate 50/s keyed\nat 1s stop b1 for 200ms\n"
                               "mistake trusts-disk\n",
                           "bit");
        sim::Run run(scenario.value(), 1, {});
        run.run_until(Instant() + Duration::milliseconds(1'100));
        DiskImage& disk = run.world().disk(NodeId(1));
        EXPECT_TRUE(disk.rot(disk.find(path).value(), position, bit));
        return report_text(run.finish());
    };

    EXPECT_THAT(text_after("data/table-0/00000000000000000000.timeindex", 7, 0),
                testing::HasSubstr("indexes-agree violated"));
    EXPECT_THAT(text_after("data/recovery-point-offset-checkpoint", 0, 6),
                testing::HasSubstr("checkpoints-complete violated"));
}

TEST(DamageChecksTest, WhatTheScrubberReportsMustBeRepaired) {
    expect_violation_until(
        "cluster brokers 2 controllers 1 glasslog.scrub.interval.ms=200\n"
        "topic t replicas 1 segment.ms=100\nload p produce t rate 20/s count 10\n"
        "at 1s let L = leader(t-0)\n crash {L} for 100ms\n"
        " zero-range {L} sealed-segment byte 70 length 20\nend at 3s\n"
        "always damage-repaired",
        {"replicas 1", "replicas 2"});
}

// Each case lies next to an exemption: an unfinished flush, a topic id that no start has read, and
// a snapshot that is merged or superseded.
TEST(DamageChecksTest, ACrashDoesNotExcuseSilenceAboutSyncedFiles) {
    for (const std::string damage : {"shorten-file b1 data/t-0/00000000000000000000.timeindex",
                                     "bit-rot b1 data/t-0/partition.metadata",
                                     "shorten-file b1 producer-snapshot",
                                     "lose-file b1 producer-snapshot"}) {
        SCOPED_TRACE(damage);
        const std::string crash =
            "cluster brokers b1 b2 controllers 1\n"
            "topic t replicas 2 segment.ms=100 flush.messages=1\n"
            "load p produce t rate 20/s count 10\nat 1s crash b1 for 100ms\n ";

        expect_violation_until(
            crash + damage + "\nend at 2s\nmistake trusts-disk\nalways damage-reported",
            {"mistake", "#"});
    }
}

TEST(DamageChecksTest, FindsALoneReplicaThatCutsItsLogAndLeads) {
    const std::string text =
        "cluster brokers b1\ntopic t flush.messages=1\nload p produce t count 10\n"
        "at 1s crash b1 for 100ms\n zero-range b1 segment byte 300 length 50\nend at 2s\n"
        "mistake trusts-disk\n";

    expect_violation_until(text + "always last-copy-kept", {"mistake", "#"});
    EXPECT_THAT(
        report_text(run_scenario(parse_scenario(text + "always strict", "lone").value(), 1)),
        testing::HasSubstr("damaged-replica-waits violated"));
}

// Retention ignores only jumps of more than a minute.
TEST(StorageChecksTest, FindsRecordsThatAJumpOfTheClockDeletes) {
    expect_violation_until(
        "cluster brokers b1 log.retention.check.interval.ms=100\n"
        "topic orders segment.ms=200 retention.ms=1000\n"
        "load p1 produce orders rate 20/s\n"
        "at 2s clock-jump b1 by 0s wall 30s\n"
        "always retention-legal\nexpect log-start(orders-0) > 0\nend at 3s\n",
        {"at 2s", "#"});
}

// A restored disk is older than the last block of producer ids.
TEST(StorageChecksTest, FindsTwoProducersWithOneId) {
    expect_violation_until(
        "cluster brokers b1 controllers 1\n"
        "topic a\ntopic b\n"
        "load p0 produce a rate 10/s\n"
        "load p1 produce a rate 10/s idempotent count 2 later\n"
        "load p2 produce b rate 10/s idempotent count 2 later\n"
        "when acked(p0) >= 1 backup c1\n restart p1\n"
        "when acked(p1) == 2 stop b1 for 500ms\n"
        "after 300ms restore c1 for 1ms\n"
        "after 3s restart p2\n"
        "always producer-id-unique\nend at 6s\n",
        {"restore", "crash"});
}

}  // namespace
}  // namespace glasslog::sim
