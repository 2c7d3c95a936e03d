// Calls that arrive while the files of a log change: during a roll, a truncation, retention.

#include "tests/core/storage/storage_lab.hpp"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace glasslog::storage::test {
namespace {

LogConfig tiny_segments(std::uint64_t bytes = 400) {
    LogConfig config;
    config.segment_bytes = bytes;
    config.tail_bytes_max = 0;  // every read goes to the disk
    return config;
}

// Appends without waiting, at the log end that the caller assumes. Returns the bytes.
std::string append_soon(StorageLab& lab, const BatchSpec& spec) {
    const Bytes batch = make_batch(spec);
    lab.log().append({batch, facts_of(batch)},
                     [](const auto& done) { EXPECT_TRUE(done.has_value()); });
    return std::string(as_text(batch.view()));
}

// Recovery does not read the epochs of records below the recovery point.
TEST(PartitionLogChangeTest, TheRecoveryPointNeverPassesAnEpochThatIsNotDurable) {
    sim::DiskConfig disk;  // one sync often takes longer than several others
    disk.sync = {Duration::microseconds(1), Duration::milliseconds(20), sim::Shape::exponential};
    disk.slots = 8;
    for (std::uint64_t seed = 1; seed <= 200; ++seed) {
        StorageLab lab({}, seed, disk);
        lab.must_open();
        ASSERT_TRUE(lab.append({.base = 0, .epoch = 0}));
        ASSERT_TRUE(lab.append({.base = 1, .epoch = 1}));
        lab.log().roll([](const auto&) {});
        lab.lab().run_until([&] { return lab.log().recovery_point() > Offset(1); });
        const Offset saved = lab.log().recovery_point();

        lab.crash(sim::CrashModel{});
        lab.must_open({.shutdown = Shutdown::unclean, .recovery_point = saved});

        ASSERT_EQ(lab.log().epochs().entries().size(), 2U) << seed;
    }
}

TEST(PartitionLogChangeTest, TheRecoveryPointAdvancesIfAnEpochBeginsWhileAnotherIsSaved) {
    StorageLab lab;
    lab.must_open();
    ASSERT_TRUE(lab.append({.base = 0, .epoch = 0}));
    ASSERT_TRUE(lab.sync());
    ASSERT_TRUE(lab.append({.base = 1, .epoch = 1}));
    lab.log().roll([](const auto&) {});
    lab.lab().run_until([&] { return lab.log().synced_end() == Offset(2); });

    lab.log().assign_epoch(LeaderEpoch(2), Offset(2));
    lab.lab().run_until([&] { return lab.log().recovery_point() == Offset(2); });

    EXPECT_EQ(lab.log().recovery_point(), Offset(2));
}

TEST(PartitionLogChangeTest, RecordsKeepTheirEpochWhenItContinuesAfterAnEmptyOne) {
    StorageLab lab;
    lab.must_open();
    ASSERT_TRUE(lab.append({.base = 0, .epoch = 4}));
    lab.log().assign_epoch(LeaderEpoch(5), Offset(1));

    ASSERT_TRUE(lab.append({.base = 1, .epoch = 4}));

    EXPECT_EQ(lab.log().epochs().epoch_at(Offset(0)), LeaderEpoch(4));
    EXPECT_EQ(lab.log().epochs().latest(), LeaderEpoch(4));
}

// The old batch 1 is as long as two new ones, so it ends where the new batch 3 begins.
TEST(PartitionLogChangeTest, AReadDoesNotUseAPositionFromBeforeATruncation) {
    StorageLab lab(tiny_segments(1000));
    lab.must_open();
    ASSERT_TRUE(lab.append({.base = 0}));
    ASSERT_TRUE(lab.append({.base = 1, .value_bytes = 106}));
    lab.read_all(Offset(0));

    lab.log().truncate_to(Offset(1), [](const auto&) {});
    append_soon(lab, {.base = 1});
    std::string expected = append_soon(lab, {.base = 2});
    expected += append_soon(lab, {.base = 3});
    ASSERT_TRUE(lab.sync());

    EXPECT_EQ(lab.read_all(Offset(2)), expected);
}

TEST(PartitionLogChangeTest, AReadThatOverlapsATruncationLeavesNoPosition) {
    sim::DiskConfig disk;
    disk.read = {Duration::milliseconds(10), Duration::milliseconds(10)};
    StorageLab lab(tiny_segments(1000), 1, disk);
    lab.must_open();
    ASSERT_TRUE(lab.append({.base = 0}));
    ASSERT_TRUE(lab.append({.base = 1, .value_bytes = 106}));
    lab.log().read({.from = Offset(0), .upto = Offset(2), .max_bytes = 1000}, [](const auto&) {});

    lab.log().truncate_to(Offset(1), [](const auto&) {});
    append_soon(lab, {.base = 1});
    std::string expected = append_soon(lab, {.base = 2});
    expected += append_soon(lab, {.base = 3});
    ASSERT_TRUE(lab.sync());

    EXPECT_EQ(lab.read_all(Offset(2)), expected);
}

// A sync that waits for another one begins while the roll has created the new file, but the last
// append to the old file is still running.
TEST(PartitionLogChangeTest, SyncDuringARollCoversTheOldSegment) {
    sim::DiskConfig disk;
    disk.append = {Duration::milliseconds(10), Duration::milliseconds(10)};
    disk.sync = {Duration::milliseconds(1), Duration::milliseconds(1)};
    StorageLab lab({}, 1, disk);
    lab.must_open();
    ASSERT_TRUE(lab.append({.base = 0}));
    lab.log().sync([](const auto&) {});
    append_soon(lab, {.base = 1});

    const auto synced = lab.await<Offset>([&](auto done) {
        lab.log().sync(std::move(done));
        lab.log().roll([](const auto&) {});
    });
    ASSERT_TRUE(synced && *synced);
    lab.crash(sim::CrashModel{});

    EXPECT_EQ(lab.must_open().log_end, Offset(2));
}

// The appends that wait for a truncation are executed after it. The first of them begins a segment,
// so the others wait for its file; later appends must not overtake them.
TEST(PartitionLogChangeTest, AppendsAfterATruncationKeepTheirOrderAcrossARoll) {
    StorageLab lab(tiny_segments());
    lab.must_open();
    std::string text;
    for (int i = 0; i < 10; ++i)
        text += append_soon(lab, {.base = i});
    std::int64_t end = 9;
    text.resize(text.size() / 10 * 9);
    lab.log().truncate_to(Offset(end), [](const auto&) {});
    for (int i = 0; i < 12; ++i)
        text += append_soon(lab, {.base = end++, .epoch = 1});

    lab.lab().run_until([&] {
        EXPECT_EQ(lab.log().log_end(), Offset(end));
        if (end < 200) text += append_soon(lab, {.base = end++, .epoch = 1});
        return end == 200 || testing::Test::HasFailure();
    });

    ASSERT_TRUE(lab.sync());
    EXPECT_EQ(lab.read_all(Offset(0)), text);
}

TEST(PartitionLogChangeTest, TruncatesAgainDuringATruncation) {
    StorageLab lab(tiny_segments());
    lab.must_open();
    std::string text;
    for (int i = 0; i < 10; ++i)
        text += append_soon(lab, {.base = i});
    text.resize(text.size() / 2);

    lab.log().truncate_to(Offset(8), [](const auto&) {});
    append_soon(lab, {.base = 8, .epoch = 1});
    append_soon(lab, {.base = 9, .epoch = 1});
    lab.log().truncate_to(Offset(5), [](const auto&) {});
    text += append_soon(lab, {.base = 5, .epoch = 2});
    std::int64_t end = 6;
    lab.lab().run_until([&] {
        EXPECT_EQ(lab.log().log_end(), Offset(end));
        if (end < 100) text += append_soon(lab, {.base = end++, .epoch = 2});
        return end == 100 || testing::Test::HasFailure();
    });

    ASSERT_TRUE(lab.sync());
    EXPECT_EQ(lab.read_all(Offset(0)), text);
}

// Starts a search, and retention after some events, which deletes the first segment. Most of the
// records of this segment were deleted before. The search must find offset 2, or return an error.
template <typename F>
void search_during_retention(const std::vector<int>& times, F search) {
    for (int delay = 0; delay < 40; ++delay) {
        LogConfig config;
        config.retention.size_bytes = 150;  // deletes the first segment, and keeps the others
        StorageLab lab(config);
        lab.must_open();
        for (const int time : times) {
            const std::int64_t base = lab.log().log_end().value();
            if (base >= 2) lab.log().roll([](const auto&) {});
            ASSERT_TRUE(lab.append({.base = base, .time = time}));
        }
        lab.log().advance_log_start(Offset(1));

        std::optional<Expected<std::optional<RecordPosition>, IoError>> found;
        search(lab.log(), [&](auto answer) { found = std::move(answer); });
        int event_count = 0;
        lab.lab().run_until([&] { return event_count++ == delay || found; });
        lab.log().apply_retention(WallTime::from_milliseconds(2000), Offset(4), [](const auto&) {});
        lab.lab().run_until([&] { return found.has_value(); });

        const bool is_right = !*found || (**found && (**found)->offset == Offset(2));
        EXPECT_TRUE(is_right) << delay;
    }
}

TEST(PartitionLogChangeTest, ASearchByTimeSkipsNoSegmentWhenRetentionDeletesOne) {
    search_during_retention({1000, 10, 500, 2000}, [](PartitionLog& log, auto done) {
        log.offset_for_timestamp(WallTime::from_milliseconds(400), std::move(done));
    });
}

TEST(PartitionLogChangeTest, ASearchForTheLargestTimeSkipsNoSegmentWhenRetentionDeletesOne) {
    search_during_retention({1000, 10, 900, 500}, [](PartitionLog& log, auto done) {
        log.offset_of_max_timestamp(std::move(done));
    });
}

// A sealed segment that waits for its sync keeps its indexes and the producers in memory.
TEST(PartitionLogChangeTest, AppendsWaitWhenManySegmentsAreNotSynced) {
    sim::DiskConfig disk;
    disk.sync = {Duration::seconds(1), Duration::seconds(1)};
    StorageLab lab(tiny_segments(1), 1, disk);  // each batch has its own segment
    lab.must_open();

    for (int i = 0; i < 200; ++i) {
        ASSERT_TRUE(lab.append({.base = i}));
        ASSERT_LE(lab.log().log_end() - lab.log().synced_end(), 70);
    }
}

// As after the compaction of a topic.
TEST(PartitionLogChangeTest, KeepsRecordsAfterALargeGapOfOffsets) {
    StorageLab lab;
    lab.must_open();
    const std::int64_t far = 3'000'000'000;
    ASSERT_TRUE(lab.append({.base = 0}));
    ASSERT_TRUE(lab.append({.base = far}));
    ASSERT_TRUE(lab.sync());

    lab.crash(sim::CrashModel{});

    EXPECT_EQ(lab.must_open().log_end, Offset(far + 1));
}

// The batch begins at an offset that a roll without a gap could have reached as well.
TEST(PartitionLogChangeTest, KeepsABatchThatEndsJustBeyondTheReachOfASegment) {
    StorageLab lab;
    lab.must_open();
    const std::int64_t far = std::int64_t{INT32_MAX} + 1;
    ASSERT_TRUE(lab.append({.base = 0}));
    ASSERT_TRUE(lab.append({.base = far, .count = 2}));
    ASSERT_TRUE(lab.sync());

    lab.crash(sim::CrashModel{});

    EXPECT_EQ(lab.must_open().log_end, Offset(far + 2));
}

// One append spans more than 2^30 offsets, and follows a gap that is narrower than that.
TEST(PartitionLogChangeTest, KeepsAWideAppendBehindANarrowGap) {
    StorageLab lab;
    lab.must_open();
    const std::int64_t far = std::int64_t{INT32_MAX} + 5;
    ASSERT_TRUE(lab.append({.base = 0}));
    std::string wide(as_text(make_batch({.base = 10}).view()));
    wide += as_text(make_batch({.base = far}).view());
    const Bytes batches = Bytes::copy_of(as_bytes(wide));
    lab.await<void>(
        [&](auto done) { lab.log().append({batches, facts_of(batches)}, std::move(done)); });
    ASSERT_TRUE(lab.sync());

    lab.crash(sim::CrashModel{});

    EXPECT_EQ(lab.must_open().log_end, Offset(far + 1));
    EXPECT_EQ(lab.read_all(Offset(1)), wide);
}

TEST(PartitionLogChangeTest, KeepsAWideAppendBehindAWideGap) {
    StorageLab lab;
    lab.must_open();
    const std::int64_t far = std::int64_t{INT32_MAX} + 5;
    ASSERT_TRUE(lab.append({.base = 0}));
    std::string wide(as_text(make_batch({.base = far}).view()));
    wide += as_text(make_batch({.base = 2 * far}).view());
    const Bytes batches = Bytes::copy_of(as_bytes(wide));
    lab.await<void>(
        [&](auto done) { lab.log().append({batches, facts_of(batches)}, std::move(done)); });
    ASSERT_TRUE(lab.sync());

    lab.crash(sim::CrashModel{});

    EXPECT_EQ(lab.must_open().log_end, Offset(2 * far + 1));
    EXPECT_EQ(lab.read_all(Offset(1)), wide);
}

// Restarts a log of [20, 50) at `start`, and crashes at boundary `k`. Returns false if the restart
// has finished before.
bool crash_in_restart(Offset start, std::optional<sim::CrashModel> model, std::uint64_t k) {
    StorageLab lab({.segment_bytes = 400}, k + 1);
    lab.must_open({.log_start = Offset(20)});
    for (int i = 0; i < 3; ++i)
        lab.append({.base = 20 + 10 * i, .count = 10, .producer = 7, .sequence = 10 * i});
    lab.sync();
    lab.lab().crash_at(lab.lab().boundaries() + k, model);
    const auto restart = [&](auto done) { lab.log().restart_at(start, std::move(done)); };
    const bool has_finished = lab.await<void>(restart).has_value();
    lab.crash(model);

    const Loaded loaded = lab.must_open();

    const bool is_old = !has_finished && loaded.log_start == Offset(20);
    EXPECT_EQ(loaded.log_start, is_old ? Offset(20) : start);
    EXPECT_EQ(loaded.log_end, is_old ? Offset(50) : start);
    EXPECT_EQ(lab.log().producers().find(ProducerId(7)) != nullptr, is_old);
    const Offset end = loaded.log_end;
    EXPECT_TRUE(lab.append({.base = end.value()}) && lab.sync());
    lab.crash(sim::CrashModel{});
    EXPECT_EQ(lab.must_open().log_end, end + 1) << "the restart is not repeated";
    return !has_finished;
}

TEST(PartitionLogChangeTest, HasItsOldRecordsOrItsNewStartAfterAnyCrashInARestart) {
    const std::vector<std::optional<sim::CrashModel>> models{
        std::nullopt,
        sim::CrashModel{},
        sim::CrashModel{sim::Unsynced::suffix_lost, sim::Unsynced::subset_lost, 512}};
    for (const int start : {5, 30, 50, 100}) {
        for (const auto& model : models) {
            for (std::uint64_t k = 0; crash_in_restart(Offset(start), model, k); ++k)
                ASSERT_FALSE(HasFailure()) << "start " << start << ", boundary " << k;
        }
    }
}

// The process must report the error and end, also when calls wait for the truncation.
TEST(PartitionLogChangeTest, AFailedTruncationFailsTheCallsThatWaitForIt) {
    StorageLab lab;
    lab.must_open();
    for (int i = 0; i < 5; ++i)
        append_soon(lab, {.base = i});
    ASSERT_TRUE(lab.sync());
    lab.lab().world().inject(sim::FailSync{.node = NodeId(1), .path = "data"});
    int failed_count = 0;
    const auto count = [&](const auto& done) { failed_count += done.has_value() ? 0 : 1; };

    lab.log().truncate_to(Offset(3), count);
    for (int i = 3; i < 6; ++i) {
        const Bytes batch = make_batch({.base = i, .epoch = 1});
        lab.log().append({batch, facts_of(batch)}, count);
    }
    lab.lab().run();

    EXPECT_EQ(failed_count, 4);
    EXPECT_TRUE(lab.log().failure().has_value());
}

TEST(PartitionLogChangeTest, AFreshRecordWithoutTimestampOutlivesAnOldOneWithTimestamp) {
    LogConfig config;
    config.retention.time = Duration::seconds(10);
    StorageLab lab(config);
    lab.must_open();
    const WallTime begin = lab.lab().runtime().clock.wall();
    ASSERT_TRUE(lab.append({.base = 0, .time = begin.milliseconds()}));
    lab.lab().world().run_for(Duration::seconds(9));
    ASSERT_TRUE(lab.append({.base = 1, .time = -1}));

    lab.log().apply_retention(begin + Duration::seconds(11), Offset(2), [](const auto&) {});

    EXPECT_EQ(lab.log().log_start(), Offset(1));
}

// Without recovery-point-offset-checkpoint, all segments are scanned.
TEST(PartitionLogChangeTest, KeepsTheSegmentsBehindOneThatKafkaHasCompacted) {
    StorageLab lab;
    lab.must_open();
    const std::string first = append_soon(lab, {.base = 0});
    append_soon(lab, {.base = 1});
    lab.log().roll([](const auto&) {});
    const std::string last = append_soon(lab, {.base = 2});
    ASSERT_TRUE(lab.close());
    lab.put_file(lab.path(Offset(0), SegmentFile::log), as_bytes(first));
    lab.remove_seal();

    lab.must_open({.is_compacted = true});

    EXPECT_EQ(lab.read_all(Offset(0)), first + last);
}

// Recovery does not scan the old segment, so it would not notice that its tail is lost.
TEST(PartitionLogChangeTest, ARollBelowTheSavedRecoveryPointSyncsTheOldSegmentFirst) {
    sim::DiskConfig disk;
    disk.sync = {Duration::milliseconds(100), Duration::milliseconds(100)};
    StorageLab lab({}, 1, disk);
    lab.must_open();
    ASSERT_TRUE(lab.append({.base = 0, .count = 5}));
    ASSERT_TRUE(lab.close());
    lab.must_open({.recovery_point = Offset(5)});
    lab.log().truncate_to(Offset(0), [](const auto&) {});
    const std::string kept = append_soon(lab, {.base = 0});
    lab.log().roll([](const auto&) {});
    ASSERT_TRUE(lab.append({.base = 1}));
    ASSERT_TRUE(lab.lab().image().sync_directory(log_folder));

    lab.crash(sim::CrashModel{});
    lab.must_open({.recovery_point = Offset(5)});

    EXPECT_EQ(lab.read_all(Offset(0)), kept);
}

TEST(PartitionLogTest, AnEpochWithoutRecordsAddsNoWorkToTheNextStart) {
    const auto work_of_start = [](bool is_elected) {
        StorageLab lab;
        lab.must_open();
        EXPECT_TRUE(lab.append({}));
        if (is_elected) lab.log().assign_epoch(LeaderEpoch(4), Offset(1));
        EXPECT_TRUE(lab.close());
        const std::uint64_t before = lab.lab().boundaries();
        lab.must_open({.shutdown = Shutdown::clean});
        EXPECT_EQ(lab.log().epochs().latest(), LeaderEpoch(0));
        return lab.lab().boundaries() - before;
    };

    EXPECT_EQ(work_of_start(true), work_of_start(false));
}

// Returns the new folder of the log.
std::string must_move(StorageLab& lab) {
    const MovePlan plan{.future = "other/orders-0.1-future",
                        .target = "other/orders-0",
                        .deleted = "data/orders-0.1-delete",
                        .topic_id = Uuid::version_4(1, 2)};
    EXPECT_TRUE(lab.lab().image().make_directory(plan.future));
    EXPECT_TRUE(
        lab.await<void>([&](auto done) { lab.log().move(plan, std::move(done)); })->has_value());
    return plan.target;
}

TEST(PartitionLogTest, AMoveTakesAlongWhatWasSetAside) {
    const std::string aside = "/00000000000000000000.log.1767225600000.aside";
    StorageLab lab;
    lab.must_open();
    ASSERT_TRUE(lab.append({}));
    lab.put_file(log_folder + aside, as_bytes("the last copy"));

    const std::string folder = must_move(lab);

    EXPECT_EQ(as_text(lab.lab().image().contents(folder + aside).value_or(Bytes()).view()),
              "the last copy");
}

TEST(PartitionLogTest, AMoveLeavesTheDamageOfTheSealAndTheEpochsBehind) {
    StorageLab lab;
    lab.must_open();
    ASSERT_TRUE(lab.append({.base = 0, .count = 1, .epoch = 3}));
    ASSERT_TRUE(lab.sync());
    for (const std::string_view name : {seal_file_name, epoch_file_name})
        lab.put_file(fmt::format("{}/{}", log_folder, name), as_bytes("garbage"));

    const std::string folder = must_move(lab);

    const auto content = [&](std::string_view name) {
        return *lab.lab().image().contents(fmt::format("{}/{}", folder, name));
    };
    const auto epochs = log::decode_epoch_checkpoint(content(epoch_file_name).view());
    ASSERT_TRUE(epochs);
    EXPECT_EQ(epochs->latest(), LeaderEpoch(3));
    const auto written = decode_seal(content(seal_file_name).view());
    ASSERT_TRUE(written);
    EXPECT_EQ(written->seal.epoch_file, sum_of(content(epoch_file_name).view()));

    ASSERT_TRUE(lab.append({.base = 1, .count = 1, .epoch = 4}));
    ASSERT_TRUE(lab.sync());

    const auto continued = decode_seal(content(seal_file_name).view());
    ASSERT_TRUE(continued);
    EXPECT_FALSE(continued->has_broken_end);
    EXPECT_EQ(continued->seal.epochs.latest(), LeaderEpoch(4));
}

}  // namespace
}  // namespace glasslog::storage::test
