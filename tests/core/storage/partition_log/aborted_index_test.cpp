// The aborted transactions of a log: after a close, a truncation, retention, a damaged file, and a
// crash at every change of the disk.

#include "tests/core/storage/storage_lab.hpp"

#include <gtest/gtest.h>

namespace glasslog::storage::test {
namespace {

using log::AbortedTransactions;

LogConfig short_retention() {
    LogConfig config;
    config.segment_bytes = 450;
    config.retention.size_bytes = 1'500;
    config.file_delete_delay = Duration::milliseconds(1);
    return config;
}

AbortedTransactions aborted_of(StorageLab& lab) {
    return lab.log().find_aborted({.from = Offset(0), .upto = Offset(INT64_MAX)}).found;
}

// Three producers take turns; each ends its transaction with every third batch. In another leader
// epoch, other transactions are aborted.
BatchSpec batch_at(std::int64_t offset, int epoch) {
    const std::int64_t producer = offset % 3;
    const bool ends = (offset / 3 + producer) % 3 == 2;
    const bool aborts = (offset + epoch) % 2 == 0;
    return {.base = offset,
            .epoch = epoch,
            .producer = producer,
            .is_transactional = true,
            .is_commit = ends && !aborts,
            .is_abort = ends && aborts};
}

bool append_upto(StorageLab& lab, Offset end, int epoch) {
    while (lab.log().log_end() < end) {
        if (!lab.append(batch_at(lab.log().log_end().value(), epoch))) return false;
    }
    return true;
}

template <typename T>
bool succeeds(const std::optional<Expected<T, IoError>>& result) {
    return result.has_value() && result->has_value();
}

// From the files of the batches. Deleted batches are those of epoch 0.
AbortedTransactions scanned(StorageLab& lab) {
    const auto segments = lab.log().segments();
    log::ProducerState producers;
    for (std::int64_t offset = 0; offset < segments.front().base.value(); ++offset)
        producers.apply(facts_of(make_batch(batch_at(offset, 0))).front());
    AbortedTransactions all;
    for (const SegmentSummary& segment : segments) {
        for (const log::BatchFacts& facts :
             facts_of(lab.contents(segment.base, SegmentFile::log))) {
            if (const auto aborted = producers.apply(facts)) all.push_back(*aborted);
        }
    }
    return all;
}

AbortedTransactions in_files(StorageLab& lab) {
    AbortedTransactions all;
    for (const SegmentSummary& segment : lab.log().segments()) {
        const Bytes file = lab.contents(segment.base, SegmentFile::txn_index);
        const auto entries = log::decode_transaction_index(file.view(), segment.base);
        EXPECT_TRUE(entries.has_value());
        if (entries) all.insert(all.end(), entries->begin(), entries->end());
    }
    return all;
}

// Returns false at a crash. saved: the recovery point in the checkpoint.
bool work(StorageLab& lab, Offset& saved) {
    const auto save = [&] {
        saved = lab.log().recovery_point();
        lab.log().recovery_point_saved(saved);
    };
    if (!succeeds(lab.open({}))) return false;
    if (!append_upto(lab, Offset(30), 0) || !lab.sync()) return false;
    save();
    const auto truncate = [&](auto done) { lab.log().truncate_to(Offset(21), std::move(done)); };
    if (!succeeds(lab.await<void>(truncate)) || !append_upto(lab, Offset(33), 1)) return false;
    const auto retain = [&](auto done) {
        lab.log().apply_retention(WallTime(), Offset(20), std::move(done));
    };
    if (!succeeds(lab.await<RetentionResult>(retain)) || !lab.close()) return false;
    saved = Offset(33);
    return succeeds(lab.open({.shutdown = Shutdown::clean, .recovery_point = saved})) &&
           append_upto(lab, Offset(42), 1) && lab.sync();
}

TEST(AbortedIndexTest, ReturnsTheTransactionsThatOverlapARead) {
    StorageLab lab(short_retention());
    lab.must_open();
    append_upto(lab, Offset(20), 0);

    const auto search = lab.log().find_aborted({.from = Offset(3), .upto = Offset(5)});

    const AbortedTransactions expected{{ProducerId(1), Offset(1), Offset(4), Offset(0)},
                                       {ProducerId(0), Offset(0), Offset(6), Offset(5)}};
    EXPECT_EQ(search.found, expected);
}

TEST(AbortedIndexTest, FollowsTruncationRetentionAndRestarts) {
    StorageLab lab(short_retention());
    Offset saved;

    ASSERT_TRUE(work(lab, saved));

    EXPECT_GT(lab.log().log_start(), Offset(0));
    EXPECT_GT(aborted_of(lab).size(), 3U);
    EXPECT_EQ(aborted_of(lab), scanned(lab));
}

TEST(AbortedIndexTest, RebuildsAnInvalidFileAfterACleanShutdown) {
    StorageLab lab(short_retention());
    lab.must_open();
    append_upto(lab, Offset(20), 0);
    const AbortedTransactions before = aborted_of(lab);
    lab.close();
    lab.put_file(lab.path(Offset(0), SegmentFile::txn_index), as_bytes("torn"));

    lab.must_open({.shutdown = Shutdown::clean, .recovery_point = Offset(20)});

    EXPECT_EQ(aborted_of(lab), before);
    EXPECT_EQ(in_files(lab), before);
}

// Returns false if the work has ended before this boundary.
bool crash_and_check(std::optional<sim::CrashModel> model, std::uint64_t boundary) {
    StorageLab lab(short_retention(), boundary + 1);
    lab.lab().crash_at(lab.lab().boundaries() + boundary, model);
    Offset saved;
    if (work(lab, saved)) return false;
    lab.crash(model);

    lab.must_open({.shutdown = Shutdown::unclean, .recovery_point = saved});

    EXPECT_EQ(aborted_of(lab), scanned(lab)) << "boundary " << boundary;
    EXPECT_EQ(in_files(lab), scanned(lab)) << "boundary " << boundary;
    return !testing::Test::HasFailure();
}

TEST(AbortedIndexTest, SurvivesACrashAtEveryBoundary) {
    using sim::Unsynced;
    const std::vector<std::optional<sim::CrashModel>> models{
        std::nullopt,
        sim::CrashModel{Unsynced::subset_lost, Unsynced::kept, 0},
        sim::CrashModel{Unsynced::suffix_lost, Unsynced::subset_lost, 512}};
    for (const auto& model : models) {
        std::uint64_t boundary = 0;
        while (crash_and_check(model, boundary))
            ++boundary;
        EXPECT_GT(boundary, 100U);
    }
}

}  // namespace
}  // namespace glasslog::storage::test
