#include "core/replication/tiered/remote_log.hpp"

#include "tests/core/replication/tiered/kafka_segments.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

namespace glasslog::replication::test {
namespace {

using Epochs = std::vector<std::pair<int, int>>;  // epoch, start

Lineage lineage_of(const Epochs& epochs, int log_start = 0, int log_end = 100) {
    Lineage lineage{{}, Offset(log_start), Offset(log_end)};
    for (const auto& [epoch, start] : epochs)
        lineage.epochs.assign(LeaderEpoch(epoch), Offset(start));
    return lineage;
}

class RemoteLogTest : public testing::Test {
protected:
    // Ten bytes for each offset.
    RemoteSegmentId begin_copy(int last, const Epochs& epochs) {
        RemoteSegment segment{.id = {{}, {0, ++count_}},
                              .base = Offset(epochs.front().second),
                              .last = Offset(last)};
        segment.size_bytes = static_cast<std::int32_t>(10 * (segment.end() - segment.base));
        for (const auto& [epoch, start] : epochs)
            segment.epochs.push_back({LeaderEpoch(epoch), Offset(start)});
        log_.replay(segment);
        return segment.id;
    }

    RemoteSegmentId copy(int last, const Epochs& epochs) {
        const RemoteSegmentId id = begin_copy(last, epochs);
        update(id, RemoteState::copied);
        return id;
    }

    void update(const RemoteSegmentId& id, RemoteState state, std::string_view custom = {}) {
        log_.replay(RemoteSegmentUpdate{.id = id,
                                        .custom_metadata = Bytes::copy_of(as_bytes(custom)),
                                        .state = state});
    }

    std::string spans(const Lineage& lineage) {
        std::string text;
        const ChainPtr chain = log_.chain(lineage);
        for (const RemoteSpan& span : chain->spans)
            text += fmt::format("[{},{}) ", span.from, span.upto);
        return text + fmt::format("whole {}", chain->whole_end);
    }

    RemoteLog log_;
    std::uint64_t count_ = 0;
};

TEST(MetadataRecordsTest, EncodesKafkasRecordsByteForByte) {
    const std::vector<Bytes> values = kafka_values();

    ASSERT_EQ(values.size(), 20U);
    for (const Bytes& value : values) {
        const auto record = decode_remote_record(value.view());
        ASSERT_TRUE(record.has_value()) << record.error().text();
        EXPECT_EQ(encode_remote_record(*record), value);
    }
}

TEST(MetadataRecordsTest, SurvivesDamagedRecords) {
    const Bytes value = kafka_values().front();

    support::for_each_truncation(value.view(), [](ByteView cut) {
        EXPECT_FALSE(decode_remote_record(cut).has_value());
    });
    support::for_each_bit_flip(value.view(), [](ByteView flipped) {
        const auto record = decode_remote_record(flipped);
        if (!record || record->index() != 0) return;
        RemoteLog log;
        log.replay(*record);
        const auto chain = log.chain(lineage_of({{0, 0}}), TieringRule::counts_started);
        const storage::SegmentSummary local{Offset(100), Offset(100)};
        EXPECT_LE(chain->with_local({&local, 1}).size(), 2U);
    });
}

TEST_F(RemoteLogTest, FollowsKafkasCopiesAndDeletions) {
    log_ = kafka_log(8);
    EXPECT_EQ(spans(lineage_of({{0, 0}})), "[0,5) [5,10) [10,15) [15,23) whole 23");

    EXPECT_TRUE(kafka_log(20).segments().empty());
}

TEST_F(RemoteLogTest, IgnoresAnUnfinishedCopy) {
    copy(9, {{0, 0}});
    begin_copy(19, {{0, 10}});

    EXPECT_EQ(spans(lineage_of({{0, 0}})), "[0,10) whole 10");
}

TEST_F(RemoteLogTest, TheFirstOfAFinishAndAnAbortWins) {
    const RemoteSegmentId finished = copy(9, {{0, 0}});
    const RemoteSegmentId aborted = begin_copy(19, {{0, 10}});

    update(finished, RemoteState::deleting, only_if_copying);
    update(aborted, RemoteState::deleting, only_if_copying);
    update(aborted, RemoteState::copied);

    EXPECT_EQ(log_.state_of(finished.id), RemoteState::copied);
    EXPECT_EQ(log_.state_of(aborted.id), RemoteState::deleting);
}

TEST_F(RemoteLogTest, PrefersTheLongerOfOverlappingSegments) {
    copy(9, {{0, 0}});
    copy(14, {{0, 0}});
    copy(19, {{0, 7}});

    EXPECT_EQ(spans(lineage_of({{0, 0}})), "[0,15) [15,20) whole 20");
    EXPECT_EQ(spans(lineage_of({{0, 8}}, 8)), "[8,20) whole 20");
}

TEST_F(RemoteLogTest, UsesOnlyWhatAnUncleanElectionHasKept) {
    copy(9, {{0, 0}});
    copy(19, {{0, 10}, {1, 16}});
    copy(29, {{1, 20}});

    EXPECT_EQ(spans(lineage_of({{0, 0}, {1, 16}})), "[0,10) [10,20) [20,30) whole 30");
    EXPECT_EQ(spans(lineage_of({{0, 0}, {2, 14}})), "[0,10) [10,14) whole 10");
    EXPECT_EQ(spans(lineage_of({{0, 0}, {2, 18}})), "[0,10) [10,16) whole 10");
    EXPECT_EQ(spans(lineage_of({{0, 0}}, 0, 12)), "[0,10) [10,12) whole 10");
}

// The log started at 8 when the segment was copied.
TEST_F(RemoteLogTest, UsesOffsetsWithoutAnEpochOnlyIfALaterOneMatches) {
    RemoteSegment segment{.base = Offset(0), .last = Offset(9), .state = RemoteState::copied};
    segment.epochs.push_back({LeaderEpoch(1), Offset(8)});

    EXPECT_EQ(matching_end(segment, lineage_of({{1, 0}})), Offset(10));
    EXPECT_EQ(matching_end(segment, lineage_of({{5, 0}})), Offset(0));
    EXPECT_EQ(matching_end(segment, lineage_of({{5, 0}}, 0, 4)), Offset(0));
}

TEST_F(RemoteLogTest, CoversOnlyUpToAHole) {
    copy(9, {{0, 0}});
    copy(29, {{0, 20}});

    const ChainPtr chain = log_.chain(lineage_of({{0, 0}}));

    EXPECT_EQ(chain->covered_from(Offset(3)), Offset(10));
    EXPECT_EQ(chain->covered_from(Offset(15)), Offset(15));
    EXPECT_EQ(chain->covered_from(Offset(20)), Offset(30));
}

TEST(CopyLagTest, EndsAfterItsTimeOrItsBytesOrTheLocalRetention) {
    const auto is_due = [](CopyLag lag, storage::RetentionPolicy local = {}, int now_ms = 1'500) {
        const std::vector<storage::SegmentSummary> segments{
            {Offset(0), Offset(5), 70, WallTime::from_milliseconds(1'000)},
            {Offset(5), Offset(9), 30}};
        return is_copy_due(lag, local, segments, WallTime::from_milliseconds(now_ms));
    };

    EXPECT_TRUE(is_due({}));
    EXPECT_TRUE(is_due({500, -1}));
    EXPECT_FALSE(is_due({501, 31}));
    EXPECT_TRUE(is_due({501, 30}));
    EXPECT_FALSE(is_due({-1, -1}));
    EXPECT_TRUE(is_due({-1, -1}, {.time = Duration::milliseconds(500)}));
    EXPECT_TRUE(is_due({501, 31}, {.size_bytes = 30}));
    EXPECT_TRUE(is_due({501, 31}, {}, 999));
}

// KAFKA-20732, KAFKA-17062, KAFKA-15479.
TEST_F(RemoteLogTest, CountsEachRecordOnceForRetention) {
    copy(9, {{0, 0}, {1, 5}});
    begin_copy(19, {{1, 10}});
    copy(24, {{1, 5}});
    const std::vector<storage::SegmentSummary> local{{Offset(20), Offset(30), 100}};

    std::uint64_t bytes = 0;
    for (const auto& segment : log_.chain(lineage_of({{0, 0}, {1, 5}}))->with_local(local))
        bytes += segment.size_bytes;

    EXPECT_EQ(bytes, 300U);
}

}  // namespace
}  // namespace glasslog::replication::test
