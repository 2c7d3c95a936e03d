#include "core/storage/integrity/seal.hpp"
#include "core/storage/partition_log/partition_log.hpp"
#include "tests/core/storage/filled_log.hpp"
#include "tests/core/storage/storage_lab.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <functional>
#include <string>
#include <vector>

namespace glasslog::storage::test {
namespace {

using testing::Contains;
using testing::EndsWith;
using testing::Not;

using Content = std::vector<std::uint8_t>;

// Three segments with two epochs, an aborted transaction and an index entry for most batches.
std::vector<BatchSpec> mixed_batches(int gap = 0) {
    std::vector<BatchSpec> all;
    for (int i = 0; i < 9; ++i) {
        all.push_back(
            {.base = (2 + gap) * i, .count = 2, .time = t0 + 10 * i, .epoch = i < 5 ? 1 : 4});
    }
    all[1].producer = all[2].producer = 7;
    all[1].is_transactional = all[2].is_abort = true;
    for (std::size_t i = 3; i < all.size(); ++i)
        --all[i].base;  // the marker has one record
    return all;
}

LogConfig indexed_segments() {
    LogConfig config = small_segments();
    config.indexes.interval_bytes = 120;
    return config;
}

// One replica of the log of mixed_batches(), which is synced.
class Copy : public StorageLab {
public:
    explicit Copy(int gap = 0) : StorageLab(indexed_segments()), specs(mixed_batches(gap)) {
        must_open({.shutdown = Shutdown::clean});
        for (const BatchSpec& spec : specs) {
            EXPECT_TRUE(append(spec));
            text += as_text(make_batch(spec).view());
        }
        EXPECT_TRUE(sync());
        lab().run_until([&] { return false; });
        end = log().log_end();
        epochs = log().epochs();
    }

    // Returns how the next start opens the log.
    OpenLog stop(Shutdown how) {
        const Offset point = how == Shutdown::clean ? end : log().recovery_point();
        if (how == Shutdown::clean) {
            EXPECT_TRUE(close());
        }
        crash(std::nullopt);
        return {.shutdown = how, .recovery_point = point, .is_foreign = false};
    }

    Content content_of(const std::string& name) {
        const Bytes bytes = lab().image().contents(std::string(log_folder) + "/" + name).value();
        return {bytes.view().begin(), bytes.view().end()};
    }

    void change(const std::string& name, const std::function<void(Content&)>& edit) {
        Content content = content_of(name);
        edit(content);
        put_file(std::string(log_folder) + "/" + name, content);
    }

    void lose(const std::string& name) {
        ASSERT_TRUE(lab().image().remove(std::string(log_folder) + "/" + name).has_value());
    }

    Seal seal() { return decode_seal(content_of(std::string(seal_file_name))).value().seal; }

    // Flips a bit in the value of the batch with this number.
    void rot_batch(std::size_t number) {
        const Bytes batch = make_batch(specs[number]);
        for (const std::string& name : files()) {
            if (!name.ends_with(".log")) continue;
            change(name, [&](Content& content) {
                const auto found = std::ranges::search(content, batch.view());
                if (!found.empty()) *(found.end() - 3) ^= 1;
            });
        }
    }

    void scrub_all() {
        for (Offset from(0); from != no_offset;)
            from = await<Scrubbed>([&](auto done) { log().scrub(from, 200, std::move(done)); })
                       ->value()
                       .next;
    }

    // Returns true if the damage that was selected is gone.
    bool repair_from(StorageLab& other) {
        const auto source = [&](Offset from, std::uint32_t attempt, runtime::IoDone<Bytes> done) {
            const auto read = other.await<ReadResult>([&](auto then) {
                other.log().read({from, Offset(1000), 1 << 20, true}, std::move(then));
            });
            Expected<Bytes, IoError> result = Unexpected{IoError{IoCode::damaged}};
            if (attempt == 0 && *read) result = (*read)->batches.flatten();
            lab().runtime().executor.post(
                [result, done = std::move(done)]() mutable { done(result); });
        };
        return await<void>([&](auto done) { log().repair(source, std::move(done)); })->has_value();
    }

    const runtime::DamageCounters& counters() { return lab().runtime().trace.damage_counters(); }

    std::vector<BatchSpec> specs;
    std::string text;
    Offset end;
    log::EpochCache epochs;
};

// The rule: no wrong data, a report, and a complete log after the repair.
void expect_rule(Copy& copy, Copy& healthy, const OpenLog& how, bool must_report) {
    copy.must_open(how);
    if (!copy.log().is_incomplete()) {
        ASSERT_EQ(copy.log().log_end(), copy.end);
        std::string read = copy.read_all(Offset(0), 1);
        if (read.ends_with("error")) read.resize(read.size() - 5);
        ASSERT_TRUE(copy.text.starts_with(read));
    }
    for (int round = 0; round < 3; ++round) {
        copy.scrub_all();
        if (copy.log().damage()) {
            ASSERT_TRUE(copy.repair_from(healthy)) << copy.log().damage()->reason;
        }
    }

    ASSERT_FALSE(copy.log().damage());
    ASSERT_EQ(copy.read_all(Offset(0)), copy.text);
    ASSERT_EQ(copy.log().epochs(), copy.epochs);
    ASSERT_EQ(copy.log().find_aborted({Offset(0), copy.end}).found.size(), 1U);
    const runtime::DamageCounters& counted = copy.counters();
    ASSERT_TRUE(!must_report ||
                counted.found_count + counted.torn_count + counted.unsealed_count > 0);
}

// Recovery rebuilds these without reading them.
bool is_rebuilt_anyway(const std::string& name, Shutdown how, Offset active_base) {
    const auto file = parse_segment_file_name(name);
    if (how == Shutdown::clean || !file) return false;
    return file->base == active_base && file->kind != SegmentFile::log;
}

struct Setting {
    Shutdown how;
    int gap;
};

class EveryFile : public testing::TestWithParam<Setting> {
protected:
    using Harm = std::function<bool(Copy&, const std::string& name, std::size_t number)>;

    // Calls `harm` for each file with the numbers from 0 on, until it returns false.
    void sweep(const Harm& harm, bool may_pass_for_crash) {
        const auto [how, gap] = GetParam();
        Copy healthy(gap);
        Copy sample(gap);
        const Offset active_base = sample.log().segments().back().base;
        sample.stop(how);
        ASSERT_THAT(sample.files(), Contains(std::string(seal_file_name)));
        for (const std::string& name : sample.files()) {
            for (std::size_t number = 0;; ++number) {
                Copy copy(gap);
                const OpenLog open = copy.stop(how);
                if (!harm(copy, name, number)) break;
                SCOPED_TRACE(fmt::format("{}, case {}", name, number));
                const bool is_silent =
                    is_rebuilt_anyway(name, how, active_base) ||
                    (may_pass_for_crash && how == Shutdown::unclean && name == seal_file_name);
                ASSERT_NO_FATAL_FAILURE(expect_rule(copy, healthy, open, !is_silent));
            }
        }
    }
};

TEST_P(EveryFile, SurvivesAFlippedBit) {
    sweep(
        [](Copy& copy, const std::string& name, std::size_t number) {
            // In a segment, every byte before the CRC of each batch is tried, and some others.
            std::vector<std::size_t> positions;
            const Content content = copy.content_of(name);
            for (std::size_t at = 0; name.ends_with(".log") && at < content.size();) {
                for (const std::size_t field :
                     {0U, 4U, 7U, 8U, 11U, 12U, 15U, 16U, 18U, 26U, 40U, 65U})
                    positions.push_back(at + field);
                at += protocol::BatchView::read(ByteView(content).subspan(at))->size();
            }
            for (std::size_t at = 3; !name.ends_with(".log") && at < content.size();
                 at += content.size() / 4 + 1)
                positions.push_back(at);
            if (number >= positions.size()) return false;
            copy.change(name, [&](Content& bytes) {
                bytes[positions[number]] ^= static_cast<std::uint8_t>(1U << (number % 5));
            });
            return true;
        },
        false);
}

TEST_P(EveryFile, SurvivesBeingMissingShortenedOrZeroed) {
    sweep(
        [](Copy& copy, const std::string& name, std::size_t number) {
            const Content content = copy.content_of(name);
            if (number > 4 || content.empty()) return false;
            const auto first = protocol::BatchView::read(content);
            const std::size_t boundary =
                first && first->size() < content.size() ? first->size() : 0;
            const std::array<std::size_t, 3> sizes{0, content.size() - 1, boundary};
            if (number < 3) copy.change(name, [&](Content& bytes) { bytes.resize(sizes[number]); });
            if (number == 3) copy.change(name, [](Content& bytes) { std::ranges::fill(bytes, 0); });
            if (number == 4) copy.lose(name);
            return true;
        },
        true);
}

INSTANTIATE_TEST_SUITE_P(LogDamage,
                         EveryFile,
                         testing::Values(Setting{Shutdown::clean, 0},
                                         Setting{Shutdown::unclean, 0},
                                         Setting{Shutdown::clean, 4}));

TEST(LogDamage, IsNotReportedForAnIntactLog) {
    for (const Shutdown how : {Shutdown::clean, Shutdown::unclean}) {
        Copy copy(4);
        copy.must_open(copy.stop(how));
        copy.scrub_all();

        EXPECT_EQ(copy.read_all(Offset(0)), copy.text);
        EXPECT_EQ(copy.counters().found_count + copy.counters().unsealed_count, 0);
    }
}

TEST(LogDamage, BelowTheSyncedEndLeavesAllFilesAsTheyAre) {
    Copy copy;
    const OpenLog how = copy.stop(Shutdown::unclean);
    copy.rot_batch(7);
    const std::string last = segment_file_name(Offset(copy.specs[6].base), SegmentFile::log);
    const Content before = copy.content_of(last);

    copy.must_open(how);

    ASSERT_TRUE(copy.log().is_incomplete());
    EXPECT_EQ(copy.log().damage()->offset, Offset(copy.specs[7].base));
    EXPECT_EQ(copy.log().damage()->end, copy.end);
    EXPECT_FALSE(copy.append({.base = copy.specs[7].base, .epoch = 4}));
    copy.must_open(copy.stop(Shutdown::clean));
    EXPECT_TRUE(copy.log().is_incomplete());
    EXPECT_EQ(copy.content_of(last), before);
}

TEST(LogDamage, AtTheEndOfASegmentWithoutASealIsNoGap) {
    Copy copy;
    const OpenLog how = copy.stop(Shutdown::clean);
    const std::size_t last_bytes = make_batch(copy.specs[5]).size();
    copy.lose("seal.deleted");
    copy.change(segment_file_name(Offset(copy.specs[3].base), SegmentFile::log),
                [&](Content& content) { content.resize(content.size() - last_bytes); });
    copy.must_open(how);

    const auto read = copy.await<ReadResult>([&](auto done) {
        copy.log().read({Offset(copy.specs[5].base), copy.end, 1 << 20, true}, std::move(done));
    });

    ASSERT_FALSE(read->has_value());
    EXPECT_EQ(read->error().code, IoCode::damaged);
}

TEST(LogDamage, OfTheLastBaseOffsetWithoutASealIsNoGap) {
    Copy copy;
    OpenLog how = copy.stop(Shutdown::unclean);
    how.topic_id = Uuid::version_4(1, 2);
    const std::size_t last_bytes = make_batch(copy.specs[8]).size();
    copy.lose("seal.deleted");
    copy.change(segment_file_name(Offset(copy.specs[6].base), SegmentFile::log),
                [&](Content& content) { content[content.size() - last_bytes + 7] ^= 64; });

    copy.must_open(how);

    EXPECT_EQ(copy.log().log_end(), Offset(copy.specs[8].base));
}

// Returns where the log ends after a crash, and a flipped bit in the base offset of the first batch
// of the segment `active`.
Offset end_after_moving_batch(Copy& copy, Offset active) {
    const OpenLog how = copy.stop(Shutdown::unclean);
    copy.change(segment_file_name(active, SegmentFile::log),
                [](Content& content) { content[6] ^= 1; });
    copy.must_open(how);
    return copy.log().log_end();
}

TEST(LogDamage, OfTheLastBaseOffsetIsNoGapAfterASegmentWithGaps) {
    for (const bool is_deleted : {false, true}) {
        SCOPED_TRACE(is_deleted);
        Copy copy;
        const BatchSpec after_gap{.base = copy.end.value() + 3, .epoch = 4};
        const BatchSpec last{.base = after_gap.base + 1, .epoch = 4};
        const Offset active(last.base);
        ASSERT_TRUE(copy.append(after_gap));
        copy.await<void>([&](auto done) { copy.log().roll(std::move(done)); });
        copy.lab().run();
        if (is_deleted) {
            copy.log().advance_log_start(active);
            copy.log().apply_retention(WallTime::from_milliseconds(t0), active, [](const auto&) {});
            copy.lab().run();
        }
        ASSERT_TRUE(copy.append(last));

        EXPECT_EQ(end_after_moving_batch(copy, active), active);
    }
}

TEST(LogDamage, OfTheLastBaseOffsetIsNoGapAfterRetentionOfAnUnflushedSegmentWithGaps) {
    Copy copy;
    ASSERT_TRUE(copy.append({.base = copy.end.value() + 3, .epoch = 4}));
    const Offset active = copy.log().log_end();
    copy.log().roll([](const auto&) {});
    copy.log().advance_log_start(active);
    copy.log().apply_retention(WallTime::from_milliseconds(t0), active, [](const auto&) {});
    copy.lab().run();
    ASSERT_TRUE(copy.append({.base = active.value(), .epoch = 4}));

    EXPECT_EQ(end_after_moving_batch(copy, active), active);
}

TEST(LogDamage, OfTheLastBaseOffsetIsNoGapWhileASegmentWithGapsAwaitsItsFlush) {
    Copy copy;
    ASSERT_TRUE(copy.append({.base = copy.end.value() + 3, .epoch = 4}));
    const Offset with_gaps = copy.log().segments().back().base;
    const Offset active = copy.log().log_end();
    copy.log().roll([](const auto&) {});
    ASSERT_TRUE(copy.append({.base = active.value(), .epoch = 4}));
    ASSERT_FALSE(copy.seal().segments.contains(with_gaps));

    EXPECT_EQ(end_after_moving_batch(copy, active), active);
}

TEST(LogDamage, OfTheLastBaseOffsetIsNoGapDuringASwap) {
    Copy copy;
    copy.log().roll([](const auto&) {});
    ASSERT_TRUE(copy.append({.base = copy.end.value(), .epoch = 4}));
    copy.lab().run();
    copy.log().compact({WallTime::from_milliseconds(t0 + 1000), copy.end}, [](const auto&) {});
    copy.lab().run_until([&] { return !copy.seal().segments.contains(Offset(0)); });
    ASSERT_FALSE(copy.seal().segments.contains(Offset(0)));

    EXPECT_EQ(end_after_moving_batch(copy, copy.end), copy.end);
}

TEST(LogDamage, InASegmentWhoseDeletionWasInterruptedIsSetAside) {
    Copy copy;
    copy.config().is_tiered = true;
    copy.config().retention.size_bytes = 0;
    copy.log().set_config(copy.config());
    copy.log().set_copied_end(Offset(copy.specs[3].base));
    copy.log().apply_retention(WallTime::from_milliseconds(t0), copy.end, [](const auto&) {});
    copy.lab().run_until([&] { return copy.seal().first_base > Offset(0); });
    ASSERT_GT(copy.seal().first_base, Offset(0));
    const Offset first = copy.seal().first_base;
    const OpenLog how = copy.stop(Shutdown::unclean);
    copy.change(segment_file_name(Offset(0), SegmentFile::log),
                [](Content& content) { std::fill_n(content.begin(), 100, 0); });

    copy.must_open(how);

    EXPECT_FALSE(copy.log().damage());
    EXPECT_EQ(copy.log().log_start(), Offset(0));
    EXPECT_EQ(copy.log().local_start(), first);
    EXPECT_EQ(copy.log().log_end(), copy.end);
    EXPECT_THAT(copy.files(), Contains(EndsWith(".aside")));
}

TEST(LogDamage, AboveTheSyncedEndIsATornTailThatIsSetAside) {
    Copy copy;
    copy.config().segment_bytes = 1 << 20;
    copy.log().set_config(copy.config());
    copy.specs.push_back({.base = copy.end.value(), .epoch = 4});
    ASSERT_TRUE(copy.append(copy.specs.back()));
    const OpenLog how = copy.stop(Shutdown::unclean);
    copy.rot_batch(9);

    copy.must_open(how);

    EXPECT_FALSE(copy.log().damage());
    EXPECT_EQ(copy.log().log_end(), copy.end);
    EXPECT_EQ(copy.counters().found_count, 0);
    EXPECT_EQ(copy.counters().set_aside_bytes, make_batch(copy.specs.back()).size());
    EXPECT_THAT(copy.files(), Contains(EndsWith(".aside")));
}

TEST(LogDamage, InDifferentPlacesIsRepairedByTheReplicasInTurn) {
    Copy a;
    Copy b;
    const OpenLog how = a.stop(Shutdown::unclean);
    b.stop(Shutdown::unclean);
    a.rot_batch(6);
    a.rot_batch(8);
    b.rot_batch(7);
    a.must_open(how);
    b.must_open(how);

    a.repair_from(b);
    EXPECT_EQ(a.log().log_end(), Offset(a.specs[8].base));
    EXPECT_TRUE(b.repair_from(a));
    EXPECT_TRUE(a.repair_from(b));

    EXPECT_EQ(a.read_all(Offset(0)), a.text);
    EXPECT_EQ(b.read_all(Offset(0)), a.text);
}

TEST(LogDamage, IsNotRepairedWithRecordsOfAnotherEpoch) {
    Copy copy;
    StorageLab other;
    other.must_open();
    for (BatchSpec spec : copy.specs) {
        spec.epoch = 0;
        ASSERT_TRUE(other.append(spec));
    }
    copy.rot_batch(3);
    copy.scrub_all();

    EXPECT_FALSE(copy.repair_from(other));

    EXPECT_EQ(copy.log().damage()->offset, Offset(copy.specs[3].base));
}

TEST(LogDamage, ThatIsAbandonedIsSetAsideWithAllThatFollows) {
    Copy copy;
    copy.rot_batch(4);
    copy.scrub_all();

    ASSERT_TRUE(copy.await<void>([&](auto done) { copy.log().abandon_damage(std::move(done)); })
                    ->has_value());

    const Offset cut(copy.specs[4].base);
    EXPECT_FALSE(copy.log().damage());
    EXPECT_EQ(copy.log().log_end(), cut);
    EXPECT_EQ(
        copy.read_all(Offset(0)).size() + static_cast<std::size_t>(copy.counters().set_aside_bytes),
        copy.text.size());
    copy.must_open(copy.stop(Shutdown::unclean));
    EXPECT_FALSE(copy.log().damage());
}

TEST(LogDamage, BelowTheCleanEndCostsTheWholeLogAlsoIfItWasOpenedAsTheOnlyReplica) {
    Copy copy;
    OpenLog how = copy.stop(Shutdown::clean);
    how.clean_end = Offset(copy.specs[6].base);
    copy.must_open(how);
    copy.rot_batch(4);
    copy.scrub_all();

    ASSERT_TRUE(copy.await<void>([&](auto done) { copy.log().abandon_damage(std::move(done)); })
                    ->has_value());

    EXPECT_EQ(copy.log().log_end(), Offset(0));
}

TEST(LogDamage, BeforeTheEndOfATruncationDoesNotShortenTheLogSilently) {
    Copy copy;
    copy.rot_batch(6);

    copy.await<void>(
        [&](auto done) { copy.log().truncate_to(Offset(copy.specs[8].base), std::move(done)); });

    EXPECT_TRUE(copy.log().is_incomplete());
    EXPECT_THAT(copy.files(), Not(Contains(EndsWith(".aside"))));
}

TEST(LogDamage, IsNotReportedAfterACrashAtAnyStepOfRetentionWithGaps) {
    bool has_finished = false;
    for (std::uint64_t steps = 0; !has_finished; ++steps) {
        Copy copy(4);
        copy.log().advance_log_start(copy.log().segments().back().base);
        copy.log().apply_retention(WallTime::from_milliseconds(t0), copy.end, [](const auto&) {});
        has_finished = !copy.lab().run_until([left = steps]() mutable { return left-- == 0; });
        ASSERT_TRUE(!has_finished || copy.log().segments().size() == 1) << steps;
        copy.crash(std::nullopt);

        copy.must_open({.is_foreign = false});

        EXPECT_EQ(copy.log().log_end(), copy.end) << steps;
        EXPECT_EQ(copy.counters().found_count, 0) << steps;
    }
}

TEST(LogDamage, IsNotReportedAfterACrashAtAnyStepOfACompaction) {
    for (const int gap : {0, 4}) {
        bool has_finished = false;
        for (std::uint64_t k = 0; !has_finished; ++k) {
            Copy copy(gap);
            copy.config().segment_bytes = 1 << 20;  // the pass merges the segments
            copy.log().set_config(copy.config());
            copy.lab().crash_at(copy.lab().boundaries() + k, sim::CrashModel{});
            const CompactionRequest request{WallTime::from_milliseconds(t0 + 1000), copy.end};
            const auto compact = [&](auto done) { copy.log().compact(request, std::move(done)); };
            has_finished = copy.await<void>(compact).has_value();
            ASSERT_TRUE(!has_finished || copy.log().segments().size() == 2);
            copy.crash(sim::CrashModel{});

            copy.must_open({.is_foreign = false});

            ASSERT_EQ(copy.log().log_end(), copy.end) << gap << " " << k;
            ASSERT_EQ(copy.counters().found_count, 0) << gap << " " << k;
        }
    }
}

TEST(LogDamage, InASegmentBelowTheLogStartDoesNotAbortRecovery) {
    Copy copy;
    copy.await<void>([&](auto done) { copy.log().roll(std::move(done)); });
    copy.lab().run();
    const std::vector<SegmentSummary> segments = copy.log().segments();
    copy.crash(std::nullopt);
    copy.lose(segment_file_name(segments[1].base, SegmentFile::log));

    copy.must_open({.log_start = segments[2].base, .is_foreign = false});

    EXPECT_GT(copy.counters().found_count, 0);
}

// Neither batches nor the recovery point show what the file must say about its last epoch.
TEST(LogDamage, OfAnEpochIsRepairedAlthoughTheSealIsLost) {
    constexpr std::size_t lowest_byte_of_epoch = 15;
    Copy healthy;
    Copy copy;
    const OpenLog how = copy.stop(Shutdown::clean);
    copy.lose(std::string(seal_file_name));
    copy.change("00000000000000000000.log",
                [](Content& bytes) { bytes[lowest_byte_of_epoch] ^= 128; });

    expect_rule(copy, healthy, how, true);
}

TEST(LogDamage, OfAnEpochWithoutRecordsIsReported) {
    for (const Shutdown how : {Shutdown::clean, Shutdown::unclean}) {
        Copy copy;
        copy.log().assign_epoch(LeaderEpoch(6), copy.end);
        OpenLog open = copy.stop(Shutdown::clean);
        open.shutdown = how;
        copy.change(std::string(epoch_file_name), [](Content& text) { *(text.end() - 3) ^= 2; });

        copy.must_open(open);

        EXPECT_EQ(how == Shutdown::clean ? copy.counters().found_count : copy.counters().torn_count,
                  1);
        EXPECT_EQ(copy.log().epochs(), copy.epochs);
    }
}

TEST(LogDamage, OfTheOnlySegmentsCompanionsIsReportedOnceAfterACrash) {
    for (const bool is_snapshot : {false, true}) {
        Copy copy;
        const Offset first = copy.log().segments().back().base;
        copy.log().advance_log_start(first);
        copy.log().apply_retention(WallTime::from_milliseconds(t0), copy.end, [](const auto&) {});
        copy.lab().run();
        const OpenLog how = copy.stop(Shutdown::unclean);
        copy.lose(is_snapshot ? segment_file_name(first, SegmentFile::snapshot)
                              : std::string(epoch_file_name));

        copy.must_open(how);
        EXPECT_EQ(copy.counters().found_count, 1) << is_snapshot;
        copy.must_open(copy.stop(Shutdown::unclean));

        EXPECT_EQ(copy.counters().found_count + copy.counters().torn_count, 0) << is_snapshot;
        EXPECT_EQ(copy.log().log_end(), copy.end);
    }
}

TEST(LogDamage, BelowTheLogStartIsFoundBeforeARecoveryStopsAtIt) {
    Copy copy;
    copy.log().advance_log_start(copy.end);
    copy.rot_batch(6);

    copy.scrub_all();

    EXPECT_TRUE(copy.log().damage());
}

TEST(LogDamage, OfFilesThatRecoveryDoesNotNeedIsReportedAfterACrash) {
    Copy copy;
    const Offset active = copy.log().segments().back().base;
    copy.must_open(copy.stop(Shutdown::clean));
    const OpenLog how = copy.stop(Shutdown::unclean);
    copy.lose(segment_file_name(active, SegmentFile::time_index));
    copy.change(segment_file_name(copy.end, SegmentFile::snapshot),
                [](Content& bytes) { bytes.back() ^= 1; });

    copy.must_open(how);

    EXPECT_EQ(copy.counters().found_count, 2);
}

TEST(LogDamage, ByASegmentThatComesBackInsideACompactedOneIsSetAside) {
    Copy copy(4);
    const OpenLog how = copy.stop(Shutdown::clean);
    const std::string name = segment_file_name(Offset(copy.specs[1].base), SegmentFile::log);
    const Bytes batch = make_batch(copy.specs[1]);
    copy.put_file(std::string(log_folder) + "/" + name,
                  Content(batch.view().begin(), batch.view().end()));

    copy.must_open(how);

    EXPECT_THAT(copy.files(), Not(Contains(name)));
    EXPECT_EQ(copy.counters().found_count, 1);
    EXPECT_EQ(copy.read_all(Offset(0)), copy.text);
}

TEST(LogDamage, ThatTakesAllFilesIsStillKnownAfterAnyCrashOfItsRecovery) {
    bool has_crashed = true;
    for (std::uint64_t k = 0; has_crashed; ++k) {
        Copy copy;
        OpenLog how = copy.stop(Shutdown::unclean);
        how.former_end = copy.end;
        for (const std::string& name : copy.files())
            copy.lose(name);

        copy.lab().crash_at(copy.lab().boundaries() + k, std::nullopt);
        has_crashed = !copy.open(how);
        copy.crash(std::nullopt);
        copy.must_open(how);

        ASSERT_TRUE(copy.log().is_incomplete()) << k;
        ASSERT_EQ(copy.log().damage()->end, copy.end) << k;
    }
}

TEST(LogDamage, OfTheEpochOfADeletedBatchDoesNotReachLaterOnes) {
    constexpr std::size_t highest_byte_of_epoch = 12;
    Copy copy;
    OpenLog how = copy.stop(Shutdown::unclean);
    how.log_start = Offset(copy.specs[7].base);
    copy.change(segment_file_name(Offset(copy.specs[6].base), SegmentFile::log),
                [](Content& bytes) { bytes[highest_byte_of_epoch] ^= 16; });

    copy.must_open(how);

    EXPECT_EQ(copy.log().epochs().latest(), LeaderEpoch(4));
}

TEST(LogDamage, ThatTakesAllFilesOfTheFirstSegmentsOfATieredLogIsNoRetention) {
    Copy copy;
    copy.await<void>([&](auto done) { copy.log().roll(std::move(done)); });
    copy.lab().run();
    copy.crash(std::nullopt);
    for (const std::string& name : copy.files()) {
        const auto file = parse_segment_file_name(name);
        if (file && file->base < copy.end) copy.lose(name);
    }
    copy.config().is_tiered = true;

    copy.must_open({.is_foreign = false});

    EXPECT_TRUE(copy.log().damage());
}

TEST(Truncation, SetsAsideOnlyWhatWasCommitted) {
    Copy copy;
    const auto truncate = [&](std::size_t number) {
        const Offset end(copy.specs[number].base);
        copy.await<void>([&](auto done) { copy.log().truncate_to(end, std::move(done)); });
    };
    copy.log().set_committed_end(Offset(copy.specs[8].base));

    truncate(8);
    EXPECT_EQ(copy.counters().set_aside_bytes, 0);
    truncate(4);

    EXPECT_EQ(copy.counters().set_aside_bytes, 4 * make_batch(copy.specs[4]).size());
}

TEST(Truncation, ALogThatBeginsAgainAtItsStartSetsItsCommittedRecordsAside) {
    Copy copy;
    const Offset start = copy.log().log_start();
    copy.log().set_committed_end(copy.log().log_end());

    copy.await<void>([&](auto done) { copy.log().restart_at(start, std::move(done)); });

    EXPECT_GT(copy.counters().set_aside_bytes, 0);
}

}  // namespace
}  // namespace glasslog::storage::test
