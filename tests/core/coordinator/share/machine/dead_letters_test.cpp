#include "core/coordinator/share/machine/dead_letters.hpp"

#include "core/protocol/batch/batch_builder.hpp"

#include <gmock/gmock.h>

namespace glasslog::coordinator::share {
namespace {

class DeadLettersTest : public testing::Test {
protected:
    void add_original(std::int64_t base, const std::vector<std::string>& values) {
        protocol::BatchBuilder batch(
            {.base_offset = Offset(base), .compression = protocol::Compression::zstd});
        for (const std::string& value : values)
            batch.append({.value = as_bytes(value)});
        originals.batches.push_back({{Offset(base), Offset(base) + (std::ssize(values) - 1)}});
        originals.contents.push_back(batch.build());
    }

    // The values of the letters for the offsets [first, last]; "-" for none.
    std::string values_for(std::int64_t first, std::int64_t last) {
        const std::vector<DeadLetters> due{{{Offset(first), Offset(last)}, 1, true}};
        const LetterBatch letters = letter_batch(head, due, originals);
        const auto batch = protocol::BatchView::read(letters.bytes.view());
        EXPECT_EQ(batch->record_count(), letters.covered.at(0).count());
        const auto section = protocol::RecordSection::open(*batch, SIZE_MAX);
        std::string text;
        for (protocol::RecordIterator records = section->records(); records.next();)
            text += records.record().value ? as_text(*records.record().value).substr(0, 1) : "-";
        return text;
    }

    LetterHead head{"workers", "jobs", PartitionIndex(0), {}, 1 << 20};
    LogRead originals;
};

TEST_F(DeadLettersTest, CopiesTheOriginalsThatTheReadHasAndEndsWithIt) {
    add_original(0, {"a", "b", "c"});
    add_original(5, {"f", "g"});

    EXPECT_EQ(values_for(1, 100), "bc--fg");
}

TEST_F(DeadLettersTest, ALargeOriginalWaitsForABatchOfItsOwnOrIsLeftOut) {
    head.batch_bytes_max = 10'000;
    add_original(0,
                 {std::string(6000, 'a'), std::string(6000, 'b'), std::string(20'000, 'c'), "d"});

    EXPECT_EQ(values_for(0, 3), "a");
    EXPECT_EQ(values_for(1, 3), "b");
    EXPECT_EQ(values_for(2, 3), "-d");
}

TEST_F(DeadLettersTest, DecompressesOnlyOneHugeBatchInARound) {
    add_original(0, {std::string(17 << 20, 'a'), "b"});
    add_original(2, {"c"});

    EXPECT_EQ(values_for(0, 2), "--");
    EXPECT_EQ(values_for(2, 2), "c");
}

TEST_F(DeadLettersTest, AHugeRangeFillsOneBatch) {
    head.batch_bytes_max = 10'000;

    EXPECT_THAT(values_for(0, INT64_MAX / 2).size(),
                testing::AllOf(testing::Gt(9U), testing::Lt(99U)));
}

}  // namespace
}  // namespace glasslog::coordinator::share
