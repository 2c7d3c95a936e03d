#include "core/storage/compaction/offset_map.hpp"
#include "core/storage/integrity/seal.hpp"
#include "tests/core/storage/compaction/compaction_lab.hpp"

#include <gmock/gmock.h>

namespace glasslog::storage::test {
namespace {

using testing::HasSubstr;
using testing::Not;
using Kind = log::EndMarker::Kind;

class CleanerTest : public testing::Test {
protected:
    // Each word is a batch.
    void segment(const std::vector<std::string>& words) {
        for (const std::string& word : words)
            lab_.write({.words = {word}});
        lab_.roll();
    }

    void compact_after(std::int64_t ms) {
        lab_.request.now = lab_.request.now + Duration::milliseconds(ms);
        lab_.compact();
        EXPECT_FALSE(lab_.error.has_value());
    }

    std::string file_names() { return testing::PrintToString(lab_.files()); }

    CompactionLab lab_;
};

// The first test vector of the reference implementation.
TEST(OffsetMapTest, HashesAsSipHashDoes) {
    const Hash128 secret{0x0706050403020100, 0x0f0e0d0c0b0a0908};

    EXPECT_EQ(sip_hash(secret, {}), (Hash128{0xe6a825ba047f81a3, 0x930255c71472f66d}));
}

TEST(OffsetMapTest, FillsItsMemoryAndThenOnlyUpdatesKeys) {
    OffsetMap map({.map_bytes_max = 3 << 20}, {1, 2});
    const std::size_t empty_bytes = map.memory_bytes();
    std::int64_t count = 0;

    while (map.put(as_bytes(std::to_string(count)), Offset(count)))
        ++count;

    EXPECT_LT(empty_bytes, 2000U);
    EXPECT_LE(map.memory_bytes(), 3U << 20);
    EXPECT_GT(count, (3 << 20) / 24 * 85 / 100);
    for (std::int64_t i = 0; i < count; ++i)
        ASSERT_EQ(map.find(as_bytes(std::to_string(i))), Offset(i));
    EXPECT_EQ(map.find(as_bytes(std::to_string(count))), no_offset);
    EXPECT_TRUE(map.put(as_bytes("0"), Offset(count)));
}

TEST_F(CleanerTest, KeepsTheLastValueOfEachKeyAndMergesSegments) {
    segment({"a=1", "b=1", "=keyless"});
    segment({"a=2", "c=1", "a=3"});
    lab_.write({.words = {"b=active"}});

    compact_after(0);

    EXPECT_EQ(lab_.text(), "(0) 1:b=1 4:c=1 5:a=3 6:b=active");
    EXPECT_EQ(lab_.log().segments().size(), 2U);
    EXPECT_EQ(lab_.log().clean_end(), Offset(6));
    EXPECT_THAT(file_names(), Not(HasSubstr("00003.")));
}

// Its later batch can be truncated, and a copy of the log must then still have its sequence.
TEST_F(CleanerTest, KeepsTheHeaderOfTheLastCommittedBatchOfAProducer) {
    lab_.write({.words = {"b=1"}});
    lab_.write({.words = {"a=1"}, .producer = 1});
    lab_.write({.words = {"a=2"}, .producer = 1});
    segment({"a=3"});
    lab_.write({.words = {"c=1"}, .producer = 1});
    lab_.high_watermark = Offset(4);

    compact_after(0);

    EXPECT_EQ(lab_.text(), "0:b=1 (2) 3:a=3 4:c=1");
}

TEST_F(CleanerTest, KeepsTheLastCommittedHeaderOfAProducerWhoseNewEpochIsNotCommitted) {
    lab_.write({.words = {"b=1"}});
    lab_.write({.words = {"a=1"}, .producer = 1});
    lab_.write({.words = {"a=2"}, .producer = 1});
    segment({"a=3"});
    lab_.write({.words = {"c=1"}, .producer = 1, .producer_epoch = 1});
    lab_.high_watermark = Offset(4);

    compact_after(0);

    EXPECT_EQ(lab_.text(), "0:b=1 (2) 3:a=3 4:c=1");
}

TEST_F(CleanerTest, KeepsTheLastHeaderOfAProducerUntilTheMarkerOfItsNewEpochIsCommitted) {
    lab_.write({.words = {"b=1"}});
    lab_.write({.words = {"a=1"}, .producer = 10});
    lab_.write({.words = {"a=2"}, .producer = 10});
    lab_.write({.producer = 10, .marker = Kind::commit});
    segment({"a=3"});
    lab_.write({.producer = 10, .marker = Kind::abort, .producer_epoch = 1});
    lab_.high_watermark = Offset(5);
    compact_after(0);
    EXPECT_EQ(lab_.text(), "0:b=1 (2) 3:commit 4:a=3 5:abort");

    segment({"a=4"});
    lab_.write({.words = {"c=1"}});
    lab_.high_watermark = Offset(7);
    compact_after(0);

    EXPECT_EQ(lab_.text(), "0:b=1 3:commit 5:abort 6:a=4 7:c=1");
}

// After the truncation, only that marker fences epoch 0 on a replica that copies the log.
TEST_F(CleanerTest, KeepsTheLastCommittedMarkerOfAProducerUntilALaterBatchIsCommitted) {
    lab_.write({.words = {"b=1"}});
    lab_.write({.words = {"a=1"}, .producer = 10});
    lab_.write({.producer = 10, .marker = Kind::abort, .producer_epoch = 1});
    segment({"a=2"});
    compact_after(0);
    segment({"a=3"});
    lab_.write({.words = {"c=1"}, .producer = 10, .producer_epoch = 2});
    lab_.high_watermark = Offset(5);
    compact_after(0);
    compact_after(1000);
    EXPECT_EQ(lab_.text(), "0:b=1 2:abort 4:a=3 5:c=1");

    lab_.write({.producer = 10, .marker = Kind::commit, .producer_epoch = 2});
    lab_.roll();
    lab_.write({.words = {"d=1"}, .producer = 10, .producer_epoch = 3});
    lab_.high_watermark = Offset(7);
    compact_after(0);
    lab_.high_watermark.reset();
    compact_after(1000);

    EXPECT_EQ(lab_.text(), "0:b=1 4:a=3 5:c=1 6:commit 7:d=1");
}

TEST_F(CleanerTest, RemovesATombstoneAtItsHorizonEvenIfNothingIsAppended) {
    segment({"a=1", "a", "b=1"});
    compact_after(5000);
    compact_after(999);
    EXPECT_EQ(lab_.text(), "(0) 1:a 2:b=1");

    compact_after(1);

    EXPECT_EQ(lab_.text(), "(0) 2:b=1");
    EXPECT_FALSE(lab_.log().compaction_need(lab_.request).has_value());
}

TEST_F(CleanerTest, RemovesAbortedRecordsAndLaterTheirMarker) {
    lab_.write({.words = {"a=1"}});
    lab_.write({.words = {"a=2"}, .producer = 10});
    lab_.write({.producer = 10, .marker = Kind::abort});
    lab_.write({.words = {"b=1"}, .producer = 10});
    lab_.write({.producer = 10, .marker = Kind::commit});
    lab_.roll();
    compact_after(0);
    EXPECT_EQ(lab_.text(), "0:a=1 2:abort 3:b=1 4:commit");
    EXPECT_EQ(lab_.contents(Offset(0), SegmentFile::txn_index).size(), 34U);

    compact_after(1000);

    EXPECT_EQ(lab_.text(), "0:a=1 3:b=1 4:commit");
    EXPECT_THAT(file_names(), Not(HasSubstr(".txnindex")));
}

// A consumer skips the batches of a listed producer until it meets the marker, so it would lose
// b=1.
TEST_F(CleanerTest, NeverListsAnAbortWhoseMarkerTheReadLacks) {
    const ReadRequest request{.from = Offset(2), .upto = Offset(5), .max_bytes = 1000};
    bool is_over = false;
    for (int event_count = 0; !is_over; ++event_count) {
        CompactionLab lab;
        lab.write({.words = {"a=1"}});
        lab.write({.words = {"a=2"}, .producer = 10});
        lab.write({.producer = 10, .marker = Kind::abort});
        lab.write({.words = {"b=1"}, .producer = 10});
        lab.write({.producer = 10, .marker = Kind::commit});
        lab.roll();
        lab.compact();
        lab.request.now = lab.request.now + Duration::milliseconds(1000);
        lab.begin_compaction();
        lab.lab().run_until([left = event_count]() mutable { return left-- <= 0; });
        is_over = !lab.is_compacting();

        const bool is_listed = !lab.log().find_aborted(request).found.empty();
        const auto read =
            lab.await<ReadResult>([&](auto done) { lab.log().read(request, std::move(done)); });

        ASSERT_TRUE(read && *read) << event_count;
        const bool has_marker = (*read)->first == Offset(2);
        ASSERT_TRUE(has_marker || !is_listed) << event_count;
        ASSERT_FALSE(has_marker && is_over);
    }
}

TEST_F(CleanerTest, NeverLeavesAMarkerWithoutItsRecord) {
    lab_.write({.words = {"a=1"}, .producer = 10});
    lab_.epoch = LeaderEpoch(1);
    lab_.write({.producer = 10, .marker = Kind::abort});
    lab_.write({.words = {"b=1"}, .producer = 10});
    lab_.write({.producer = 10, .marker = Kind::commit});
    lab_.roll();

    for (int pass = 0; pass < 3; ++pass)
        compact_after(1000);

    EXPECT_EQ(lab_.text(), "(0) 1:abort 2:b=1 3:commit");
}

TEST_F(CleanerTest, DoesNotMergeTheSegmentAtWhichRecoveryWouldBegin) {
    segment({"a=1"});
    segment({"b=1"});
    lab_.log().recovery_point_saved(Offset(1));

    compact_after(0);

    EXPECT_THAT(file_names(), HasSubstr("00000000000000000001.log"));
}

TEST_F(CleanerTest, StopsAtATransactionWhoseMarkerIsNotCommitted) {
    lab_.write({.words = {"a=1", "a=2"}});
    lab_.write({.words = {"a=3"}, .producer = 10});
    lab_.roll();
    lab_.write({.producer = 10, .marker = Kind::commit});
    lab_.roll();
    lab_.high_watermark = Offset(3);

    compact_after(0);
    compact_after(0);

    EXPECT_EQ(lab_.text(), "1:a=2 2:a=3 3:commit");
    EXPECT_FALSE(lab_.log().compaction_need(lab_.request).has_value());
}

TEST_F(CleanerTest, GoesOnWhenTheLogStartHasPassedTheTransactionThatStoppedIt) {
    lab_.write({.words = {"a=1"}, .producer = 10});
    lab_.roll();
    segment({"b=1", "b=2", "b=3"});
    lab_.write({.producer = 10, .marker = Kind::commit});
    compact_after(0);
    ASSERT_FALSE(lab_.log().compaction_need(lab_.request).has_value());

    lab_.log().advance_log_start(Offset(1));

    EXPECT_TRUE(lab_.log().compaction_need(lab_.request).has_value());
}

TEST_F(CleanerTest, GoesOnIfTheMarkerWasFlushedDuringABlockedPass) {
    lab_.write({.words = {"a=1", "a=2"}, .producer = 10});
    lab_.roll();
    lab_.write({.producer = 10, .marker = Kind::commit});
    lab_.request.limits.slice_bytes = 1;
    lab_.request.limits.bytes_per_second_max = 200;
    lab_.begin_compaction();
    lab_.roll();
    ASSERT_TRUE(lab_.is_compacting());
    compact_after(0);
    ASSERT_EQ(lab_.log().clean_end(), Offset(0));

    compact_after(0);

    EXPECT_EQ(lab_.text(), "1:a=2 2:commit");
}

TEST_F(CleanerTest, GoesOnIfTheMarkerHasReplacedTruncatedRecords) {
    lab_.write({.words = {"a=1", "a=2"}, .producer = 10});
    lab_.roll();
    segment({"b=1"});
    lab_.write({.producer = 10, .marker = Kind::commit});
    compact_after(0);
    lab_.truncate(Offset(2));
    lab_.write({.producer = 10, .marker = Kind::commit});
    lab_.roll();

    compact_after(0);

    EXPECT_EQ(lab_.text(), "1:a=2 2:commit");
}

TEST_F(CleanerTest, NeedsSeveralPassesIfTheKeysDoNotFitIntoTheMap) {
    lab_.write({.words = {"a=1", "b=1", "c=1", "a=2", "b=2", "c=2", "a=3"}});
    lab_.roll();
    lab_.request.limits.map_bytes_max = 72;
    int pass_count = 0;

    for (; lab_.log().clean_end() < Offset(7) && pass_count < 10; ++pass_count)
        compact_after(0);

    EXPECT_EQ(pass_count, 4);
    EXPECT_EQ(lab_.text(), "4:b=2 5:c=2 6:a=3");
}

TEST_F(CleanerTest, ListsAnAbortedTransactionThatAFullMapHasLeftInPart) {
    lab_.write({.words = {"a=aborted"}, .producer = 10});
    lab_.roll();
    lab_.write({.words = {"b=1", "c=1", "d=1"}});
    lab_.write({.words = {"e=aborted"}, .producer = 10});
    lab_.write({.producer = 10, .marker = Kind::abort});
    lab_.roll();
    lab_.log().recovery_point_saved(Offset(1));  // the segments are not merged
    lab_.request.limits.map_bytes_max = 72;

    compact_after(0);

    EXPECT_EQ(lab_.text(), "(0) 1:b=1 2:c=1 3:d=1 4:e=aborted 5:abort");
    EXPECT_EQ(lab_.finding(), "");
}

TEST_F(CleanerTest, WaitsForTheMinimumLagAndTheDirtyRatio) {
    lab_.request.policy.lag_ms_min = 100;
    lab_.request.policy.dirty_ratio_min = million / 2;
    segment({"a=1", "b=1", "c=1", "b=2"});
    compact_after(99);
    EXPECT_EQ(lab_.log().clean_end(), Offset(0));
    compact_after(1);
    segment({"c=2"});

    compact_after(100);

    EXPECT_EQ(lab_.text(), "0:a=1 2:c=1 3:b=2 4:c=2");
}

TEST_F(CleanerTest, RollsAndCompactsAfterTheMaximumLag) {
    lab_.request.policy.lag_ms_max = 100;
    lab_.request.policy.dirty_ratio_min = million;
    lab_.request.now = lab_.log().segments().back().largest_timestamp;  // its creation
    lab_.write({.words = {"a=1", "a=2"}});
    compact_after(100);
    EXPECT_FALSE(lab_.log().has_sealed_segment());

    compact_after(1);
    ASSERT_TRUE(lab_.sync());
    compact_after(0);

    EXPECT_EQ(lab_.text(), "1:a=2");
}

TEST_F(CleanerTest, TheMaximumLagDoesNotCompareTimestampsWithTheClock) {
    lab_.request.policy.lag_ms_max = 100;
    const WallTime now = sim::WorldConfig().wall_start;
    const auto write_and_check = [&](std::int64_t timestamp_ms) {
        lab_.request.now = WallTime::from_milliseconds(timestamp_ms);
        lab_.write({.words = {"a=1"}});
        lab_.request.now = now;
        compact_after(0);
    };

    write_and_check(5000);
    EXPECT_FALSE(lab_.log().has_sealed_segment());

    write_and_check(5101);
    EXPECT_TRUE(lab_.log().has_sealed_segment());
}

TEST_F(CleanerTest, DoesNotBringBackADeletedValueIfTheCheckpointIsTooHigh) {
    segment({"b=1", "a=1", "a"});
    segment({"c=1"});
    ASSERT_TRUE(lab_.close());
    lab_.checkpoints.clean_end = Offset(3);
    lab_.reopen(Shutdown::clean);

    for (int i = 0; i < 3; ++i)
        compact_after(1000);

    EXPECT_EQ(lab_.text(), "0:b=1 3:c=1");
}

TEST_F(CleanerTest, FindsTheLargestTimestampAmongTheRemainingRecords) {
    const WallTime now = lab_.request.now;
    lab_.request.now = now + Duration::seconds(5);
    lab_.write({.words = {"a=1"}});
    lab_.request.now = now;
    segment({"a=2", "b=1"});
    compact_after(0);

    const auto found = lab_.await<std::optional<RecordPosition>>(
        [&](auto done) { lab_.log().offset_of_max_timestamp(std::move(done)); });

    EXPECT_EQ(**found, (RecordPosition{Offset(1), now, LeaderEpoch(0)}));
}

TEST_F(CleanerTest, RetentionDeletesSegmentsAtAnyMomentOfAPass) {
    for (int event_count = 0; event_count < 120; ++event_count) {
        CompactionLab lab;
        for (const char* word : {"a=1", "a=2", "a=3"}) {
            lab.write({.words = {word}});
            lab.roll();
        }
        lab.begin_compaction();
        lab.lab().run_until([&, left = event_count]() mutable { return left-- == 0; });

        lab.log().advance_log_start(Offset(2));
        lab.log().apply_retention(lab.request.now, Offset(3), [](const auto&) {});
        lab.lab().run();

        ASSERT_FALSE(lab.is_compacting() || lab.error || lab.log().failure()) << event_count;
        ASSERT_EQ(lab.text(), "2:a=3") << event_count;
        ASSERT_THAT(testing::PrintToString(lab.files()), Not(HasSubstr(".cleaned")));
    }
}

// Otherwise a pass that takes longer than the interval of retention would never end.
TEST_F(CleanerTest, RetentionDoesNotCancelAPass) {
    for (const char* word : {"a=1", "b=1", "b=2"})
        segment({word});
    lab_.begin_compaction();

    lab_.log().advance_log_start(Offset(1));
    lab_.log().apply_retention(lab_.request.now, Offset(3), [](const auto&) {});
    lab_.lab().run();

    EXPECT_EQ(lab_.text(), "2:b=2");
}

// The first pass of compaction and that of retention both come soon after a start.
TEST_F(CleanerTest, RetentionSavesThePostponedEpochsDuringAPass) {
    segment({"a=1", "a=2"});
    lab_.epoch = LeaderEpoch(1);
    lab_.write({.words = {"a=3"}});
    lab_.crash(std::nullopt);
    ASSERT_TRUE(lab_.sync_folder());
    lab_.checkpoints.is_synced = true;
    lab_.reopen(Shutdown::unclean);
    ASSERT_EQ(lab_.log().recovery_point(), Offset(2));
    lab_.begin_compaction();

    lab_.log().apply_retention(lab_.request.now, Offset(3), [](const auto&) {});
    lab_.lab().run();

    EXPECT_EQ(lab_.log().recovery_point(), Offset(3));
}

TEST_F(CleanerTest, KeepsToTheRateLimit) {
    segment({"a=1", "b=1", "c=1", "d=1", "e=1", "f=1"});
    lab_.request.limits.bytes_per_second_max = 100;
    const Instant before = lab_.lab().runtime().clock.now();
    const auto bytes = static_cast<std::int64_t>(lab_.log().size_bytes());

    compact_after(0);

    EXPECT_GE(lab_.lab().runtime().clock.now() - before, Duration::milliseconds(3 * bytes * 10));
}

TEST_F(CleanerTest, LeavesACorruptLogAsItIs) {
    segment({"a=1", "a=2"});
    std::string bytes(as_text(lab_.contents(Offset(0), SegmentFile::log).view()));
    bytes.back() ^= 1;
    lab_.put_file(lab_.path(Offset(0), SegmentFile::log), as_bytes(bytes));

    compact_after(0);

    EXPECT_EQ(as_text(lab_.contents(Offset(0), SegmentFile::log).view()), bytes);
    EXPECT_FALSE(lab_.log().compaction_need(lab_.request).has_value());
    EXPECT_TRUE(lab_.log().damage().has_value());
    EXPECT_FALSE(lab_.log().failure().has_value());
}

// The swap has withdrawn the claim of segment 0, and the roll at 7 has not flushed segment 6.
TEST_F(CleanerTest, RemembersRemovedBatchesAfterACrashDuringASwapAndARoll) {
    for (const char* word : {"a=1", "a=2", "a=3"})
        lab_.write({.words = {word}, .producer = 1});
    lab_.write({.words = {"b=1"}, .producer = 10});
    lab_.write({.producer = 10, .marker = Kind::abort});
    segment({"c=1"});
    compact_after(0);
    segment({"d=1"});
    const log::ProducerState before = lab_.log().producers();
    lab_.crash(std::nullopt);
    const std::string seal_path = fmt::format("{}/{}", log_folder, seal_file_name);
    auto file = decode_seal(lab_.lab().image().contents(seal_path).value_or(Bytes()).view());
    ASSERT_TRUE(file.has_value());
    file->seal.withdraw(Offset(0));
    file->seal.withdraw(Offset(6));
    lab_.put_file(seal_path, as_bytes(encode_seal(file->seal, file->crc)));
    ASSERT_TRUE(lab_.lab().image().remove(lab_.path(Offset(7), SegmentFile::snapshot)).has_value());
    lab_.checkpoints.is_compacted = true;
    lab_.checkpoints.recovery_point = Offset(6);

    lab_.reopen(Shutdown::unclean);

    EXPECT_TRUE(lab_.log().producers() == before);
}

// The segments begin at 0, 3 and 5. A transaction is open in the snapshot at 3, and its marker is
// the first batch of that segment.
class ExpiredMarkerTest : public CleanerTest {
protected:
    void SetUp() override {
        lab_.write({.words = {"a=1"}});
        lab_.write({.words = {"a=2"}, .producer = 10});
        segment({"c=1"});
        lab_.write({.producer = 10, .marker = Kind::abort});
        segment({"b=1"});
        LogConfig config = lab_.log().config();
        config.segment_bytes = 100;  // the segments are not merged, so both snapshots stay
        lab_.log().set_config(config);
    }

    // Returns whether the marker is gone after its producer and its horizon have expired.
    bool compacts_marker() {
        lab_.log().expire_producers(WallTime::from_milliseconds(INT64_MAX / 2));
        compact_after(0);
        compact_after(1000);
        return lab_.text().find("abort") == std::string::npos;
    }

    void truncate_active_segment() {
        lab_.write({.words = {"d=1"}});
        lab_.truncate(Offset(5));
    }

    void delete_segments_below(Offset start) {
        lab_.log().advance_log_start(start);
        lab_.log().apply_retention(lab_.request.now, start, [](const auto&) {});
        lab_.lab().run();
    }

    std::optional<Offset> open_transaction_after_recovery_from(Offset recovery_point) {
        lab_.checkpoints.recovery_point = recovery_point;
        lab_.reopen(Shutdown::unclean);
        return lab_.log().producers().first_open_transaction();
    }
};

TEST_F(ExpiredMarkerTest, StaysAfterATruncationUntilTheCheckpointHasPassedIt) {
    lab_.log().recovery_point_saved(Offset(3));
    truncate_active_segment();
    EXPECT_FALSE(compacts_marker());

    lab_.log().recovery_point_saved(Offset(5));

    EXPECT_TRUE(compacts_marker());
}

TEST_F(ExpiredMarkerTest, EndsItsTransactionAfterATruncationAndACrash) {
    lab_.log().recovery_point_saved(Offset(3));
    truncate_active_segment();
    compacts_marker();

    lab_.crash(std::nullopt);

    EXPECT_EQ(open_transaction_after_recovery_from(Offset(3)), std::nullopt);
}

TEST_F(ExpiredMarkerTest, IsNotNeededIfTheNewestSnapshotIsDamaged) {
    ASSERT_TRUE(compacts_marker());
    lab_.crash(std::nullopt);

    lab_.put_file(lab_.path(Offset(5), SegmentFile::snapshot), as_bytes("damaged"));

    EXPECT_EQ(open_transaction_after_recovery_from(Offset(5)), std::nullopt);
}

TEST_F(ExpiredMarkerTest, IsNotNeededIfATransactionIndexIsDamaged) {
    ASSERT_TRUE(compacts_marker());
    lab_.crash(std::nullopt);

    lab_.put_file(lab_.path(Offset(3), SegmentFile::txn_index), as_bytes("damaged"));

    EXPECT_EQ(open_transaction_after_recovery_from(Offset(5)), std::nullopt);
}

// The scan begins in the first segment, which has a snapshot only after retention.
TEST_F(ExpiredMarkerTest, IsNotNeededIfTheEpochCheckpointIsDamaged) {
    ASSERT_TRUE(compacts_marker());
    delete_segments_below(Offset(3));
    lab_.crash(std::nullopt);

    lab_.put_file(std::string(log_folder) + "/leader-epoch-checkpoint", as_bytes("damaged"));

    EXPECT_EQ(open_transaction_after_recovery_from(Offset(5)), std::nullopt);
}

TEST_F(ExpiredMarkerTest, IsNotNeededIfTheNewestSnapshotIsDeleted) {
    ASSERT_TRUE(compacts_marker());
    lab_.crash(std::nullopt);
    lab_.checkpoints.is_compacted = true;

    ASSERT_TRUE(lab_.lab().image().remove(lab_.path(Offset(5), SegmentFile::snapshot)).has_value());

    EXPECT_EQ(open_transaction_after_recovery_from(Offset(5)), std::nullopt);
}

TEST_F(ExpiredMarkerTest, IsNotNeededIfTheRecoveryPointIsLostAfterRetention) {
    ASSERT_TRUE(compacts_marker());
    delete_segments_below(Offset(3));
    lab_.crash(std::nullopt);
    lab_.checkpoints.is_compacted = true;

    EXPECT_EQ(open_transaction_after_recovery_from(Offset(0)), std::nullopt);
}

TEST_F(ExpiredMarkerTest, AnOpenTransactionStaysOpenIfTheRecoveryPointIsLost) {
    lab_.write({.words = {"e=1"}, .producer = 11});
    lab_.roll();
    segment({"f=1"});
    delete_segments_below(Offset(6));
    lab_.crash(std::nullopt);
    lab_.checkpoints.is_compacted = true;

    EXPECT_EQ(open_transaction_after_recovery_from(Offset(0)), Offset(5));
}

// A tiered log is never compacted, and its first snapshot is all that it has of earlier batches.
TEST_F(ExpiredMarkerTest, ATieredLogTrustsItsFirstSnapshotAfterDamage) {
    lab_.write({.words = {"e=1"}, .producer = 11});
    lab_.roll();
    delete_segments_below(Offset(6));
    lab_.crash(std::nullopt);
    lab_.config().is_tiered = true;

    lab_.put_file(std::string(log_folder) + "/leader-epoch-checkpoint", as_bytes("damaged"));

    EXPECT_EQ(open_transaction_after_recovery_from(Offset(6)), Offset(5));
}

// Kafka renames the log before its indexes, and renames the old segments to `.deleted`. Its new
// segment can end before the last old one.
class SwapOfKafkaTest : public CleanerTest {
protected:
    void SetUp() override {
        segment({"a=1"});
        segment({"a=2"});
        segment({"=keyless"});
        cleaned_ = lab_.contents(Offset(1), SegmentFile::log);
        lab_.crash(std::nullopt);
        lab_.remove_seal();
        lab_.checkpoints.is_compacted = true;
        lab_.put_file(name(".log.swap"), cleaned_.view());
        lab_.put_file(name(".index.swap"), {});
    }

    static std::string name(const std::string& ending) {
        return std::string(log_folder) + "/00000000000000000000" + ending;
    }

    Bytes cleaned_;
};

TEST_F(SwapOfKafkaTest, IsUndoneIfACleanedFileIsLeft) {
    lab_.put_file(name(".timeindex.cleaned"), {});

    lab_.reopen(Shutdown::unclean);

    EXPECT_EQ(lab_.text(), "0:a=1 1:a=2 2:=keyless");
    EXPECT_THAT(file_names(), Not(HasSubstr(".swap")));
}

TEST_F(SwapOfKafkaTest, IsCompletedOtherwise) {
    lab_.put_file(name(".timeindex.swap"), {});
    ASSERT_TRUE(lab_.lab().image().rename(name(".log"), name(".log.deleted")).has_value());

    lab_.reopen(Shutdown::unclean);

    EXPECT_EQ(lab_.text(), "1:a=2 2:=keyless");
    EXPECT_THAT(file_names(), Not(HasSubstr(".swap")));
}

}  // namespace
}  // namespace glasslog::storage::test
