// Each excuse of the properties of storage covers its case, but not the nearest real mistake.

#include "sim/properties/storage.hpp"

#include <gtest/gtest.h>

#include <initializer_list>
#include <utility>

namespace glasslog::sim {
namespace {

enum class Judgement : std::uint8_t { holds, is_excused, is_violated };

Judgement judgement_of(const std::optional<Evidence>& evidence) {
    if (!evidence) return Judgement::holds;
    return evidence->excuse.empty() ? Judgement::is_violated : Judgement::is_excused;
}

// A log with one producer and one key. Each batch has one record.
class StoragePropertiesTest : public testing::Test {
protected:
    static constexpr std::int64_t expiration_ms = 1000;
    static constexpr std::uint64_t key = 1;
    static constexpr std::uint64_t tombstone = 0;

    void commit(FileBatch batch) {
        batch.facts.base_offset = batch.facts.last_offset = log_.end();
        batch.facts.producer_id = producer_;
        batch.facts.max_timestamp = WallTime::from_milliseconds(wall_ms(now_));
        log_.add(std::move(batch), {now_, expiration_ms});
    }

    void write(std::int32_t sequence, std::uint64_t value, bool is_transactional = false) {
        commit({.facts = {.producer_epoch = epoch_,
                          .base_sequence = Sequence(sequence),
                          .is_transactional = is_transactional},
                .records = {{log_.end(), key, value}}});
    }

    void write_marker() {
        commit({.facts = {.is_transactional = true,
                          .is_control = true,
                          .marker = log::EndMarker{log::EndMarker::Kind::commit, 0}}});
    }

    void wait(std::int64_t ms) { now_ = now_ + Duration::milliseconds(ms); }

    // The replica has these committed batches, and has removed all others.
    ReplicaFiles files_with(std::initializer_list<std::size_t> offsets = {}) const {
        FileSegment segment{"", Offset(0), ""};
        for (const std::size_t offset : offsets)
            segment.batches.push_back(log_.batches()[offset]);
        return {log_, {segment}, log_.end(), log_.end(), now_};
    }

    bool may_lack_batches() const {
        return may_be_known_by_marker(files_with(), producer_, log_.end(), expiration_ms);
    }

    const ProducerId producer_{7};
    ProducerEpoch epoch_{0};
    Instant now_;
    ContentCounts sent_;
    PartitionFate fate_;
    UncompactedLog log_{fate_, false};
};

TEST_F(StoragePropertiesTest, OnlyAnUnfinishedCopyMayHaveAnIncompleteCheckpoint) {
    const auto holds = [](const std::string& folder, bool is_finished) {
        DiskImage disk;
        const auto create = [&](const std::string& name) {
            return disk.open(folder + name, runtime::OpenMode::create_or_append).value();
        };
        EXPECT_TRUE(disk.make_directory(folder));
        create("/leader-epoch-checkpoint");
        if (is_finished) create("/partition.metadata");
        return !checkpoints_complete(disk).has_value();
    };
    const std::string copy = "t-0.2e51179c435e418782db5483443253ce";

    EXPECT_TRUE(holds(copy + "-future", false));
    EXPECT_TRUE(holds(copy + "-delete", false));
    EXPECT_FALSE(holds(copy + "-future", true));
    EXPECT_FALSE(holds("t-0", false));
}

TEST_F(StoragePropertiesTest, OnlyTheFirstEpochOfAProducerMayBeginWithAnyNumber) {
    write(5, 10);
    EXPECT_EQ(judgement_of(sequences_contiguous(log_)), Judgement::holds);

    epoch_ = ProducerEpoch(1);
    write(6, 11);

    EXPECT_EQ(judgement_of(sequences_contiguous(log_)), Judgement::is_violated);
}

TEST_F(StoragePropertiesTest, SequencesMaySkipOnlyAsManyNumbersAsOffsetsWereCompacted) {
    const auto after_two_compacted = [&](std::int32_t sequence) {
        log_.cut_to(Offset(0));
        write(0, 10);
        log_.add({.facts = {.base_offset = Offset(3), .last_offset = Offset(3)}}, {now_});
        write(sequence, 11);
        return judgement_of(sequences_contiguous(log_));
    };

    EXPECT_EQ(after_two_compacted(0), Judgement::is_violated);
    EXPECT_EQ(after_two_compacted(4), Judgement::is_violated);
    EXPECT_EQ(after_two_compacted(3), Judgement::holds);

    write(5, 12);

    EXPECT_EQ(judgement_of(sequences_contiguous(log_)), Judgement::is_violated);
}

TEST_F(StoragePropertiesTest, ASnapshotMayHaveAnUnknownProducerOnlyAfterUnseenOffsets) {
    log::ProducerState saved;
    saved.apply(
        {.producer_id = ProducerId(8), .producer_epoch = epoch_, .base_sequence = Sequence(0)});
    DiskImage disk;
    const FileSegment at{"data", Offset(2), ""};
    disk.put(at.path(storage::SegmentFile::snapshot), log::encode_snapshot(saved));
    const auto holds = [&] {
        return !snapshot_is_a_fold({log_, {at}, log_.end(), log_.end(), now_}, disk, expiration_ms);
    };
    write(0, 10);
    write(1, 11);
    EXPECT_FALSE(holds());

    log_.cut_to(Offset(0));
    log_.add({.facts = {.base_offset = Offset(1), .last_offset = Offset(1)}}, {now_});

    EXPECT_TRUE(holds());
}

TEST_F(StoragePropertiesTest, ATableMayKeepAKeyOnlyUntilItsConsumerHasPassedTheTombstone) {
    write(0, 10);
    write(1, tombstone);
    const auto judgement_at = [&](Offset next) {
        const KeyTable table = after_unread_tombstones({{key, 10}}, log_, next);
        return judgement_of(table_matches_log(table, log_, fate_, now_));
    };

    EXPECT_EQ(judgement_at(Offset(1)), Judgement::holds);
    EXPECT_EQ(judgement_at(Offset(2)), Judgement::is_violated);
}

TEST_F(StoragePropertiesTest, ATableMayHaveAnOpenRecordOnlyIfAReplicaHasItsCommitMarker) {
    write(0, 10);
    write(1, 11, true);
    const auto judgement_with = [&](std::uint64_t value) {
        const KeyTable table = before_early_commits({{key, value}}, log_, log_.end());
        return judgement_of(table_matches_log(table, log_, fate_, now_));
    };
    EXPECT_EQ(judgement_with(11), Judgement::is_violated);

    log_.see_early_commit(Offset(1));

    EXPECT_EQ(judgement_with(11), Judgement::holds);
    EXPECT_EQ(judgement_with(12), Judgement::is_violated);
}

TEST_F(StoragePropertiesTest, ARetryMayBeStoredAgainOnlyAfterItsProducerHasExpired) {
    write(0, 10);
    wait(expiration_ms);
    write(0, 10);
    EXPECT_EQ(judgement_of(no_duplicate_record(log_, sent_)), Judgement::is_excused);

    write(1, 11);
    wait(expiration_ms - 1);
    write(1, 11);

    EXPECT_EQ(judgement_of(no_duplicate_record(log_, sent_)), Judgement::is_violated);
}

TEST_F(StoragePropertiesTest, EqualRecordsMayBeStoredAsOftenAsTheyWereSent) {
    write(0, 10);
    write(1, 10);
    sent_[{10, 0}] = 2;
    EXPECT_EQ(judgement_of(no_duplicate_record(log_, sent_)), Judgement::holds);

    epoch_ = ProducerEpoch(1);
    write(0, 10);
    sent_[{10, 0}] = 2;

    EXPECT_EQ(judgement_of(no_duplicate_record(log_, sent_)), Judgement::is_violated);
}

TEST_F(StoragePropertiesTest, ThePartitionsOfATopicShareTheCountOfEqualRecords) {
    write(0, 10);
    write(1, 10);
    sent_[{10, 0}] = 3;

    EXPECT_EQ(judgement_of(no_duplicate_record(log_, sent_)), Judgement::holds);
    EXPECT_EQ(judgement_of(no_duplicate_record(log_, sent_)), Judgement::is_violated);
}

TEST_F(StoragePropertiesTest, AProducerAgesFromTheAppendOfItsBatchAndNoEarlier) {
    const auto age_of_late_commit = [&](LeaderEpoch appended_in) {
        log_.see_append(log_.end(), appended_in, now_);
        wait(300);
        commit({.facts = {.leader_epoch = LeaderEpoch(2)}});
        return log_.batches().back().age_ms(now_);
    };

    EXPECT_EQ(age_of_late_commit(LeaderEpoch(2)), 300);
    EXPECT_EQ(age_of_late_commit(LeaderEpoch(1)), 0);
}

// A search of the batches for each entry would exceed the time limit of the test.
TEST_F(StoragePropertiesTest, ALargeTimeIndexIsCheckedInOnePass) {
    constexpr std::int32_t count = 400'000;
    ReplicaFiles files = files_with();
    FileSegment& segment = files.segments.front();
    segment.directory = "data";
    std::string entries;
    for (std::int32_t i = 0; i < count; ++i) {
        segment.batches.push_back({.facts = {.base_offset = Offset(i),
                                             .last_offset = Offset(i),
                                             .max_timestamp = WallTime::from_milliseconds(i + 1)}});
        entries.append(4, 0);
        for (const std::int32_t number : {i + 1, i}) {
            for (const int shift : {24, 16, 8, 0})
                entries.push_back(static_cast<char>(number >> shift));
        }
    }
    DiskImage disk;
    disk.put(segment.path(storage::SegmentFile::time_index), Bytes::copy_of(as_bytes(entries)));
    EXPECT_FALSE(indexes_agree(files, disk));

    segment.batches.back().facts.max_timestamp = WallTime();

    EXPECT_TRUE(indexes_agree(files, disk));
}

TEST_F(StoragePropertiesTest, ACleanLogMayHaveAKeyTwiceOnlyBelowTheLogStart) {
    write(0, 10);
    write(1, 11);

    EXPECT_FALSE(clean_keys_unique(files_with({0, 1}), Offset(2), log_.end()));
    EXPECT_TRUE(clean_keys_unique(files_with({0, 1}), Offset(1), log_.end()));
}

TEST_F(StoragePropertiesTest, ATableMayMissOnlyATombstoneThatHasExpired) {
    write(0, 10);
    wait(100);
    write(1, tombstone);
    fate_.compacted_end = log_.end();
    const auto judge = [&](Instant expired_before) {
        return judgement_of(table_matches_log({{key, 10}}, log_, fate_, expired_before));
    };

    EXPECT_EQ(judge(now_), Judgement::is_excused);
    EXPECT_EQ(judge(now_ - Duration::milliseconds(1)), Judgement::is_violated);
}

TEST_F(StoragePropertiesTest, AValueMayOutliveItsTombstoneOnlyBelowTheLogStart) {
    write(0, 10);
    write(1, tombstone);

    EXPECT_FALSE(compaction_keeps_latest(files_with({0}), Offset(2)));
    EXPECT_TRUE(compaction_keeps_latest(files_with({0}), Offset(1)));
}

TEST_F(StoragePropertiesTest, AProducerMayLackBatchesOnlyIfAMarkerHasFollowedItsExpiry) {
    write(0, 10, true);
    write_marker();
    wait(expiration_ms);
    EXPECT_FALSE(may_lack_batches());

    write_marker();
    EXPECT_TRUE(may_lack_batches());

    write(1, 11, true);
    write_marker();

    EXPECT_FALSE(may_lack_batches());
}

}  // namespace
}  // namespace glasslog::sim
