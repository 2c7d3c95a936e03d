#include "core/storage/integrity/seal.hpp"
#include "tests/core/storage/compaction/compaction_lab.hpp"

namespace glasslog::storage::test {
namespace {

constexpr std::size_t abort_entry_bytes = 34;

// The second segment has the markers of three aborts. Two of them began in the first segment.
class InterruptedSwap : public CompactionLab {
public:
    static constexpr Offset second_base{4};

    InterruptedSwap() {
        using enum log::EndMarker::Kind;
        checkpoints.is_compacted = true;
        write({.words = {"a=1"}, .producer = 10});
        write({.producer = 10, .marker = commit});
        write({.words = {"b=1"}, .producer = 11});
        write({.words = {"c=1"}, .producer = 10});
        roll();
        write({.producer = 10, .marker = abort});
        write({.words = {"d=1"}, .producer = 10});
        write({.producer = 10, .marker = commit});
        write({.words = {"e=1"}, .producer = 10});
        write({.producer = 10, .marker = abort});
        write({.producer = 11, .marker = abort});
        roll();
    }

    // Returns false if the pass ends before it has changed the disk so often.
    bool compact_and_crash(std::uint64_t change_count, bool merges) {
        LogConfig config = log().config();
        config.segment_bytes = merges ? 10'000 : 100;
        log().set_config(config);
        lab().crash_at(lab().boundaries() + change_count, std::nullopt);
        compact();
        lab().run();
        if (!lab().has_crashed()) return false;
        crash(std::nullopt);
        return true;
    }

    // Leaves the folder as a crash does just before the first rename of a swap.
    void crash_with_seal(auto change) {
        crash(std::nullopt);
        const std::string name = fmt::format("{}/{}", log_folder, seal_file_name);
        auto file = decode_seal(lab().image().contents(name).value_or(Bytes()).view());
        ASSERT_TRUE(file.has_value());
        file->seal.withdraw(second_base);
        change(file->seal);
        put_file(name, as_bytes(encode_seal(file->seal, file->crc)));
    }

    void crash_without_claim() {
        crash_with_seal([](Seal&) {});
    }

    // Changes the .txnindex under each name that it has during a swap.
    void flip(std::size_t byte, std::uint8_t mask) {
        for (const std::string& name : lab().image().files()) {
            if (name.find(".txnindex") == std::string::npos) continue;
            const Bytes old = lab().image().contents(name).value_or(Bytes());
            std::vector<std::uint8_t> bytes(old.view().begin(), old.view().end());
            if (byte >= bytes.size()) continue;
            bytes[byte] ^= mask;
            put_file(name, bytes);
            ++flip_count;
        }
    }

    void remove(SegmentFile kind) {
        EXPECT_TRUE(lab().image().remove(path(second_base, kind)).has_value());
    }

    std::string saved_aborts() {
        const Bytes bytes = contents(second_base, SegmentFile::txn_index);
        return testing::PrintToString(as_text(bytes.view()));
    }

    // Empty if a consumer skips exactly the aborted records, even if it fetches one at a time.
    std::string wrong_outcome() {
        struct Record {
            std::int64_t offset;
            std::int64_t producer;
            std::int64_t abort_at;  // -1 if it is committed
        };

        const std::string all = text();
        for (const Record record :
             {Record{0, 10, -1}, {2, 11, 9}, {3, 10, 4}, {5, 10, -1}, {7, 10, 8}}) {
            if (all.find(fmt::format("{}:", record.offset)) == std::string::npos) continue;
            const Offset offset(record.offset);
            std::int64_t listed_at = -1;
            for (const auto& one : log().find_aborted({offset, offset + 1}).found) {
                if (one.producer_id == ProducerId(record.producer))
                    listed_at = one.last_offset.value();
            }
            if (listed_at != record.abort_at)
                return fmt::format("the record at {} is aborted at {}", offset, listed_at);
        }
        return finding();
    }

    int flip_count = 0;
};

// Flips bits in the last byte of each field, because most other changes make the file invalid.
void try_changed_entries(auto interrupt) {
    for (std::size_t entry = 0; entry < 3; ++entry) {
        for (const std::size_t byte : {9U, 17U, 25U, 33U}) {
            for (const std::uint8_t mask : std::array<std::uint8_t, 2>{2, 4}) {
                InterruptedSwap swap;
                interrupt(swap);
                swap.flip(entry * abort_entry_bytes + byte, mask);

                swap.reopen(Shutdown::unclean);

                ASSERT_GT(swap.flip_count, 0);
                ASSERT_EQ(swap.wrong_outcome(), "")
                    << "entry " << entry << ", byte " << byte << ", mask " << int{mask};
            }
        }
    }
}

TEST(InterruptedSwapTest, RepairsAChangedAbortAfterAnyCrash) {
    for (const bool merges : {true, false}) {
        std::uint64_t count = 0;
        for (; InterruptedSwap().compact_and_crash(count, merges); ++count) {
            SCOPED_TRACE(fmt::format("merges {}, crash after {} changes", merges, count));
            ASSERT_NO_FATAL_FAILURE(try_changed_entries(
                [&](InterruptedSwap& swap) { swap.compact_and_crash(count, merges); }));
        }
        EXPECT_GT(count, 20U);
    }
}

// The swap of a segment of Kafka's that ends in a gap withdraws the whole seal.
TEST(InterruptedSwapTest, RepairsAChangedAbortIfTheSealIsWithdrawn) {
    try_changed_entries([](InterruptedSwap& swap) {
        swap.crash_with_seal([](Seal& seal) { seal.first_base = withdrawn_base; });
    });
}

TEST(InterruptedSwapTest, RestoresTheAbortsThatBeganInAnEarlierSegment) {
    InterruptedSwap swap;
    const std::string intact = swap.saved_aborts();
    swap.crash_without_claim();
    swap.remove(SegmentFile::txn_index);

    swap.reopen(Shutdown::unclean);

    EXPECT_EQ(swap.saved_aborts(), intact);
    EXPECT_EQ(swap.wrong_outcome(), "");
}

TEST(InterruptedSwapTest, KeepsAnIntactIndexIfTheSnapshotIsDamaged) {
    InterruptedSwap swap;
    const std::string intact = swap.saved_aborts();
    swap.crash_without_claim();
    swap.put_file(swap.path(InterruptedSwap::second_base, SegmentFile::snapshot), as_bytes("bad"));

    swap.checkpoints.shutdown = Shutdown::unclean;
    const Loaded loaded = swap.must_open(swap.checkpoints);

    EXPECT_EQ(swap.saved_aborts(), intact);
    EXPECT_EQ(loaded.recovery.scanned_segment_count, 1U);
}

TEST(InterruptedSwapTest, RestoresEarlierAbortsEvenIfTheSnapshotIsDamaged) {
    InterruptedSwap swap;
    const std::string intact = swap.saved_aborts();
    swap.crash_without_claim();
    swap.put_file(swap.path(InterruptedSwap::second_base, SegmentFile::snapshot), as_bytes("bad"));
    swap.flip(abort_entry_bytes + 9, 4);

    swap.reopen(Shutdown::unclean);

    EXPECT_EQ(swap.saved_aborts(), intact);
    EXPECT_EQ(swap.wrong_outcome(), "");
}

// After a clean stop, a damaged active segment makes recovery go through all segments again.
TEST(InterruptedSwapTest, KeepsTheRestoredAbortsIfRecoveryBeginsAgain) {
    InterruptedSwap swap;
    swap.write({.words = {"f=1"}});
    ASSERT_TRUE(swap.close());
    swap.crash_without_claim();
    swap.remove(SegmentFile::txn_index);
    swap.put_file(swap.path(Offset(10), SegmentFile::offset_index), as_bytes("bad"));

    swap.reopen(Shutdown::clean);

    EXPECT_EQ(swap.wrong_outcome(), "");
}

}  // namespace
}  // namespace glasslog::storage::test
