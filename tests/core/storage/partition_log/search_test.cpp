// Reads of a PartitionLog from its tail and from the disk, and searches by time.

#include "tests/core/storage/filled_log.hpp"

#include <gmock/gmock.h>

namespace glasslog::storage::test {
namespace {

TEST(PartitionLogTest, ReadsItsTailFromMemory) {
    StorageLab lab;
    lab.must_open();
    const std::string text = fill(lab);
    const std::uint64_t events = lab.lab().boundaries();

    const auto result = lab.log().read_cached(
        {.from = Offset(5), .upto = Offset(20), .max_bytes = 1 << 20, .min_one_batch = true});

    ASSERT_TRUE(result.has_value());
    EXPECT_EQ(result->first, Offset(4));
    EXPECT_EQ(result->next, Offset(20));
    const Bytes read = result->batches.flatten();
    EXPECT_TRUE(text.ends_with(as_text(read.view())));
    EXPECT_EQ(lab.lab().boundaries(), events);
}

TEST(PartitionLogTest, SharesTheMemoryForItsTailWithOtherLogs) {
    const LogConfig config;
    config.tail_budget->bytes_max = 300;
    {
        StorageLab first(config);
        StorageLab second(config);
        for (StorageLab* lab : {&first, &second}) {
            lab->must_open();
            fill(*lab);
        }

        const ReadRequest last{.from = Offset(18), .upto = Offset(20), .max_bytes = 1 << 20};
        EXPECT_TRUE(first.log().read_cached(last));
        EXPECT_FALSE(second.log().read_cached(last));
    }
    EXPECT_EQ(config.tail_budget->used_bytes, 0U);
}

TEST(PartitionLogTest, LimitsTheTailInMemory) {
    LogConfig config;
    config.tail_batch_count_max = 3;
    StorageLab lab(config);
    lab.must_open();
    fill(lab);

    const auto cached = [&](int from) {
        return lab.log()
            .read_cached({.from = Offset(from), .upto = Offset(20), .max_bytes = 1 << 20})
            .has_value();
    };

    EXPECT_FALSE(cached(13));
    EXPECT_TRUE(cached(14));
}

TEST(PartitionLogTest, ReadsWholeBatchesFromTheDisk) {
    StorageLab lab(small_segments(1 << 20));
    lab.must_open();
    const std::string text = fill(lab);

    EXPECT_EQ(lab.read_all(Offset(0)), text);
    EXPECT_EQ(lab.read_all(Offset(0), 1), text) << "one batch at a time";
    EXPECT_EQ(lab.read_all(Offset(9)), text.substr(text.size() / 10 * 4));
}

TEST(PartitionLogTest, ReadsAcrossSegments) {
    StorageLab lab(small_segments());
    lab.must_open();
    const std::string text = fill(lab);

    EXPECT_GT(lab.log().segments().size(), 2U);
    EXPECT_EQ(lab.read_all(Offset(0)), text);
    EXPECT_EQ(lab.read_all(Offset(0), 150), text);
}

TEST(PartitionLogTest, ReturnsOnlyBatchesThatEndBelowTheLimit) {
    StorageLab lab(small_segments(1 << 20));
    lab.must_open();
    fill(lab);

    const auto result = lab.await<ReadResult>([&](auto done) {
        lab.log().read({.from = Offset(2), .upto = Offset(7), .max_bytes = 1 << 20},
                       std::move(done));
    });

    ASSERT_TRUE(result && *result);
    EXPECT_EQ((*result)->first, Offset(2));
    EXPECT_EQ((*result)->next, Offset(6));
}

TEST(PartitionLogTest, ReturnsAFirstBatchAboveMaxBytesOnlyOnRequest) {
    StorageLab lab(small_segments(1 << 20));
    lab.must_open();
    fill(lab);
    const auto read = [&](bool min_one_batch) {
        const auto result = lab.await<ReadResult>([&](auto done) {
            lab.log().read({.from = Offset(4),
                            .upto = Offset(20),
                            .max_bytes = 10,
                            .min_one_batch = min_one_batch},
                           std::move(done));
        });
        return result && *result ? (*result)->next : no_offset;
    };

    EXPECT_EQ(read(false), Offset(4));
    EXPECT_EQ(read(true), Offset(6));
}

TEST(PartitionLogTest, ReadsABatchLargerThanItsFirstChunk) {
    StorageLab lab(small_segments(1 << 26));
    lab.must_open();
    ASSERT_TRUE(lab.append({.base = 0, .count = 1}));
    const BatchSpec large{.base = 1, .count = 3, .value_bytes = 900'000};
    ASSERT_TRUE(lab.append(large));

    EXPECT_EQ(lab.read_all(Offset(1), 1), as_text(make_batch(large).view()));
}

TEST(PartitionLogTest, RejectsReadsOutsideTheLog) {
    StorageLab lab;
    lab.must_open();
    fill(lab);
    const auto result = lab.await<ReadResult>([&](auto done) {
        lab.log().read({.from = Offset(21), .upto = Offset(30), .max_bytes = 100}, std::move(done));
    });

    ASSERT_TRUE(result.has_value());
    ASSERT_FALSE(result->has_value());
    EXPECT_EQ(result->error().code, IoCode::not_found);
}

TEST(PartitionLogTest, FindsTheFirstRecordByTimestamp) {
    for (const std::uint64_t segment_bytes : {400U, 1U << 20U}) {
        LogConfig config = small_segments(segment_bytes);
        config.indexes.interval_bytes = 100;
        StorageLab lab(config);
        lab.must_open();
        fill(lab);  // offset 2i at t0 + 10i, offset 2i + 1 a millisecond later
        const auto find = [&](std::int64_t time) -> std::int64_t {
            const auto found = lab.await<std::optional<RecordPosition>>([&](auto done) {
                lab.log().offset_for_timestamp(WallTime::from_milliseconds(time), std::move(done));
            });
            if (!found || !*found) return -2;
            return (**found).has_value() ? (**found)->offset.value() : -1;
        };

        EXPECT_EQ(find(0), 0);
        EXPECT_EQ(find(t0), 0);
        EXPECT_EQ(find(t0 + 1), 1);
        EXPECT_EQ(find(t0 + 2), 2);
        EXPECT_EQ(find(t0 + 45), 10);
        EXPECT_EQ(find(t0 + 91), 19);
        EXPECT_EQ(find(t0 + 92), -1);
        lab.log().advance_log_start(Offset(7));
        EXPECT_EQ(find(0), 7);
        EXPECT_EQ(find(t0 + 91), 19);
    }
}

TEST(PartitionLogTest, FindsTheFirstRecordWithTheLargestTimestamp) {
    StorageLab lab(small_segments());
    lab.must_open();
    const std::vector<std::int64_t> times{10, 50, 20, 90, 30, 89, 88, 40};
    for (std::size_t i = 0; i < times.size(); ++i)
        ASSERT_TRUE(lab.append(
            {.base = static_cast<std::int64_t>(3 * i), .count = 3, .time = t0 + times[i]}));

    const auto found = lab.await<std::optional<RecordPosition>>(
        [&](auto done) { lab.log().offset_of_max_timestamp(std::move(done)); });

    ASSERT_TRUE(found && *found && (**found).has_value());
    EXPECT_EQ(***found,
              (RecordPosition{.offset = Offset(11),
                              .timestamp = WallTime::from_milliseconds(t0 + 92),
                              .leader_epoch = LeaderEpoch(0)}));
}

TEST(PartitionLogTest, FindsTheLargestTimestampAboveTheLogStart) {
    for (const std::uint64_t segment_bytes : {400U, 1U << 20U}) {
        StorageLab lab(small_segments(segment_bytes));
        lab.must_open();
        // The first record of each batch has its largest timestamp.
        const std::vector<std::int64_t> times{900, 500, 700, 300};
        for (std::size_t i = 0; i < times.size(); ++i)
            ASSERT_TRUE(lab.append({.base = static_cast<std::int64_t>(3 * i),
                                    .count = 3,
                                    .time = t0 + times[i],
                                    .step_ms = -50}));

        const std::vector<std::pair<std::int64_t, std::int64_t>>
            rows{{0, 0}, {1, 1}, {2, 2}, {3, 6}, {7, 7}, {9, 9}, {11, 11}, {12, -1}};
        for (const auto& [start, expected] : rows) {
            lab.log().advance_log_start(Offset(start));
            const auto found = lab.await<std::optional<RecordPosition>>(
                [&](auto done) { lab.log().offset_of_max_timestamp(std::move(done)); });
            ASSERT_TRUE(found && *found);
            const Offset offset = **found ? (***found).offset : no_offset;
            EXPECT_EQ(offset, Offset(expected)) << "log start " << start;
        }
    }
}

TEST(PartitionLogTest, ASearchThatRetentionOvertakesStartsAgain) {
    StorageLab lab(small_segments());
    lab.must_open();
    fill(lab);
    ASSERT_TRUE(lab.close());  // the search must open its segment first
    lab.must_open({.shutdown = Shutdown::clean, .recovery_point = Offset(20)});

    const auto found = lab.await<std::optional<RecordPosition>>([&](auto done) {
        const WallTime time = WallTime::from_milliseconds(t0);
        lab.log().offset_for_timestamp(time, std::move(done));
        lab.log().advance_log_start(Offset(18));
        lab.log().apply_retention(time, Offset(20), [](const auto&) {});
    });

    ASSERT_TRUE(found && *found && (**found).has_value());
    EXPECT_EQ((**found)->offset, Offset(18));
}

TEST(PartitionLogTest, HasNoLargestTimestampWithoutTimestamps) {
    StorageLab lab;
    lab.must_open();
    ASSERT_TRUE(lab.append({.base = 0, .count = 2, .time = -1}));

    const auto found = lab.await<std::optional<RecordPosition>>(
        [&](auto done) { lab.log().offset_of_max_timestamp(std::move(done)); });

    ASSERT_TRUE(found && *found);
    EXPECT_FALSE((**found).has_value());
}

// The index shortens such a read, and most small batches have no entry in it.
TEST(PartitionLogTest, ALargeReadReturnsEveryBatchThatFits) {
    constexpr std::size_t max_bytes = 70'000;
    StorageLab lab(small_segments(1 << 20));
    lab.must_open();
    std::vector<std::size_t> positions{0};
    for (int i = 0; i < 80; ++i) {
        const BatchSpec spec{.base = i, .value_bytes = i % 9 == 0 ? 40'000U : 700U};
        ASSERT_TRUE(lab.append(spec));
        positions.push_back(positions.back() + make_batch(spec).size());
    }

    for (Offset from(0); from < Offset(80);) {
        const auto read = lab.await<ReadResult>([&](auto done) {
            lab.log().read({.from = from, .upto = Offset(80), .max_bytes = max_bytes},
                           std::move(done));
        });

        const auto beyond =
            std::ranges::upper_bound(positions, positions.begin()[from.value()] + max_bytes);
        from = (*read)->next;
        ASSERT_EQ(from, Offset(beyond - positions.begin() - 1));
    }
}

}  // namespace
}  // namespace glasslog::storage::test
