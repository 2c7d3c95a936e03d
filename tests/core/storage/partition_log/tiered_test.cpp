// A log whose oldest records are only in the store.

#include "tests/core/storage/storage_lab.hpp"

namespace glasslog::storage::test {
namespace {

// Each batch of ten records gets a segment and an epoch of its own. Retention keeps nothing.
class TieredLab : public StorageLab {
public:
    TieredLab()
        : StorageLab({.segment_bytes = 400, .retention = {.size_bytes = 0}, .is_tiered = true}) {
        must_open();
        for (int i = 0; i < 4; ++i)
            append({.base = 10 * i, .count = 10, .epoch = i});
        sync();
    }

    void retain(int copied_end) {
        log().set_copied_end(Offset(copied_end));
        await<RetentionResult>([&](auto done) {
            log().apply_retention(WallTime::from_milliseconds(0), log().log_end(), std::move(done));
        });
    }
};

History history_to_100() {
    History history{.log_start = Offset(0), .end = Offset(100)};
    history.epochs.assign(LeaderEpoch(0), Offset(0));
    history.epochs.assign(LeaderEpoch(7), Offset(60));
    history.producers.push_back({ProducerId(5), ProducerEpoch(0), Sequence(9), Offset(99)});
    return history;
}

TEST(TieredLogTest, DeletesOnlyCopiedSegmentsAndKeepsTheLogStart) {
    TieredLab lab;

    lab.retain(25);

    EXPECT_EQ(lab.log().log_start(), Offset(0));
    EXPECT_EQ(lab.log().local_start(), Offset(20));
    EXPECT_EQ(lab.read_all(Offset(5)), "error");
}

// KAFKA-15272.
TEST(TieredLogTest, SealsAnExpiredActiveSegmentSoThatItCanBeCopied) {
    TieredLab lab;

    lab.retain(0);

    EXPECT_EQ(lab.log().segments().back().base, Offset(40));
    EXPECT_EQ(lab.log().local_start(), Offset(0));
}

// KAFKA-15351.
TEST(TieredLogTest, KeepsTheLogStartAndOldEpochsAfterAPowerLoss) {
    TieredLab lab;
    lab.retain(40);

    lab.crash(sim::CrashModel{});
    lab.must_open();

    EXPECT_EQ(lab.log().log_start(), Offset(0));
    EXPECT_EQ(lab.log().local_start(), Offset(40));
    EXPECT_EQ(lab.log().epochs().epoch_at(Offset(15)), LeaderEpoch(1));
}

TEST(TieredLogTest, RestartsAtTheLogStartIfATruncationGoesBelowTheLocalLog) {
    TieredLab lab;
    lab.retain(30);

    lab.await<void>([&](auto done) { lab.log().truncate_to(Offset(20), std::move(done)); });

    EXPECT_EQ(lab.log().log_start(), Offset(0));
    EXPECT_EQ(lab.log().log_end(), Offset(0));
}

TEST(TieredLogTest, KeepsNoEpochOfItsOldRecordsAfterAnyCrashInARestart) {
    for (const sim::CrashModel& model : {sim::CrashModel{}, sim::all_crash_models().back()}) {
        bool has_finished = false;
        for (std::uint64_t k = 0; !has_finished; ++k) {
            TieredLab lab;
            lab.lab().crash_at(lab.lab().boundaries() + k, model);
            const auto restart = [&](auto done) {
                lab.log().restart_at(Offset(100), std::move(done));
            };
            has_finished = lab.await<void>(restart).has_value();
            lab.crash(model);

            const Loaded loaded = lab.must_open();

            EXPECT_TRUE(loaded.log_end <= Offset(40) || !lab.log().epochs().latest()) << k;
        }
    }
}

TEST(TieredLogTest, HasItsOldRecordsOrItsNewStartAfterAnyCrashInARestart) {
    for (const sim::CrashModel& model : {sim::CrashModel{}, sim::all_crash_models().back()}) {
        bool has_finished = false;
        for (std::uint64_t k = 0; !has_finished; ++k) {
            TieredLab lab;
            lab.lab().crash_at(lab.lab().boundaries() + k, model);
            const auto restart = [&](auto done) {
                lab.log().restart_at(Offset(100), std::move(done));
            };
            has_finished = lab.await<void>(restart).has_value();
            lab.crash(model);

            const Loaded loaded = lab.must_open();

            const bool is_old = !has_finished && loaded.log_end == Offset(40);
            const Offset start(is_old ? 0 : 100);
            EXPECT_EQ(loaded.log_start, start) << k;
            EXPECT_TRUE(lab.append({.base = loaded.log_end.value(), .epoch = 5}) && lab.sync());
            lab.crash(model);
            EXPECT_EQ(lab.must_open().log_start, start) << "after a second crash, " << k;
        }
    }
}

TEST(TieredLogTest, KeepsItsRemotePartIfTheEpochsAreDamaged) {
    TieredLab lab;
    lab.retain(40);
    lab.crash(sim::CrashModel{});
    lab.put_file(std::string(log_folder) + "/leader-epoch-checkpoint", as_bytes("damaged"));

    EXPECT_EQ(lab.must_open().log_start, Offset(0));
    lab.crash(sim::CrashModel{});
    EXPECT_EQ(lab.must_open().log_start, Offset(0));
}

TEST(TieredLogTest, KnowsAnAbortOfRemoteRecordsIfItsOnlySnapshotIsDamaged) {
    TieredLab lab;
    lab.append({.base = 40, .count = 10, .epoch = 3, .producer = 7, .is_transactional = true});
    lab.retain(0);
    lab.sync();
    lab.retain(50);
    lab.append({.base = 50, .epoch = 3, .producer = 7, .is_abort = true});
    lab.sync();
    ASSERT_EQ(lab.log().local_start(), Offset(50));
    lab.put_file(std::string(log_folder) + "/00000000000000000050.snapshot", as_bytes("damaged"));

    for (int start = 0; start < 2; ++start) {
        lab.crash(std::nullopt);
        lab.must_open();

        const auto aborted = lab.log().find_aborted({Offset(40), Offset(51)}).found;
        ASSERT_EQ(aborted.size(), 1U);
        EXPECT_EQ(aborted.front().first_offset, Offset(40));
    }
}

TEST(TieredLogTest, AnEmptyLogWithoutARemotePartIgnoresEarlierEpochs) {
    StorageLab lab;
    lab.must_open();
    lab.await<void>([&](auto done) { lab.log().restart_at(Offset(100), std::move(done)); });
    lab.crash(sim::CrashModel{});
    lab.put_file(std::string(log_folder) + "/leader-epoch-checkpoint", as_bytes("0\n1\n1 0\n"));

    lab.must_open();

    EXPECT_EQ(lab.log().epochs().latest(), std::nullopt);
}

TEST(TieredLogTest, HasAllOfAHistoryOrNothingOfItAfterAnyCrash) {
    for (const sim::CrashModel& model : {sim::CrashModel{}, sim::all_crash_models().back()}) {
        bool has_finished = false;
        for (std::uint64_t k = 0; !has_finished; ++k) {
            TieredLab lab;
            lab.lab().crash_at(lab.lab().boundaries() + k, model);
            has_finished = lab.await<void>([&](auto done) {
                                  lab.log().restart_after(history_to_100(), std::move(done));
                              })
                               .has_value();
            lab.crash(model);

            const Loaded loaded = lab.must_open();

            const bool has_jumped = loaded.log_end == Offset(100);
            EXPECT_EQ(loaded.log_start, Offset(0)) << k;
            EXPECT_TRUE(has_jumped || (!has_finished && loaded.log_end <= Offset(40))) << k;
            EXPECT_EQ(lab.log().epochs() == history_to_100().epochs, has_jumped) << k;
            EXPECT_EQ(lab.log().producers().find(ProducerId(5)) != nullptr, has_jumped) << k;
        }
    }
}

}  // namespace
}  // namespace glasslog::storage::test
