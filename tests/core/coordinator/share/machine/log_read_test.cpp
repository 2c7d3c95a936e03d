#include "core/coordinator/share/machine/log_read.hpp"

#include "core/protocol/batch/batch_builder.hpp"

#include <gmock/gmock.h>

namespace glasslog::coordinator::share {
namespace {

// A batch with one record.
Bytes batch_at(std::int64_t offset, protocol::BatchOptions options = {}) {
    options.base_offset = Offset(offset);
    return protocol::single_record_batch(options, {});
}

Bytes with_byte(const Bytes& batch, std::size_t at, std::uint8_t value) {
    std::vector<std::uint8_t> copy(batch.view().begin(), batch.view().end());
    copy.at(at) = value;
    return Bytes::from(std::move(copy));
}

// Lists the offsets in a read at offset 3 of a log with ten records: "3 (4) 5" has a hidden batch.
std::string offsets_in(const std::vector<Bytes>& parts,
                       const log::AbortedTransactions& aborted = {}) {
    Payload records;
    for (const Bytes& part : parts)
        records.append(part);
    std::string text;
    for (const LogBatch& batch : split_read(records, aborted, {Offset(3), Offset(9)}).batches) {
        const std::string offset = std::to_string(batch.range.first.value());
        text += (text.empty() ? "" : " ") + (batch.is_hidden ? "(" + offset + ")" : offset);
    }
    return text;
}

TEST(LogReadTest, HidesMarkersAndTheBatchesOfAbortedTransactions) {
    const protocol::BatchOptions own{.is_transactional = true, .producer_id = ProducerId(7)};
    const protocol::BatchOptions other{.is_transactional = true, .producer_id = ProducerId(8)};
    const std::vector<Bytes> parts{batch_at(3, own),
                                   batch_at(4, other),
                                   batch_at(5, {.is_control = true}),
                                   batch_at(7, own)};

    EXPECT_EQ(offsets_in(parts, {{ProducerId(7), Offset(3), Offset(5), Offset(4)}}), "(3) 4 (5) 7");
}

TEST(LogReadTest, EndsBeforeADamagedBatch) {
    const std::vector<Bytes> damaged{with_byte(batch_at(4), 16, 9),     // magic
                                     with_byte(batch_at(4), 8, 0x7f),   // length
                                     with_byte(batch_at(4), 0, 0x80),   // negative base offset
                                     with_byte(batch_at(4), 23, 0xff),  // negative delta
                                     with_byte(batch_at(4), 26, 6),     // ends beyond the log
                                     with_byte(batch_at(4), 22, 0x20),  // seems to be a marker
                                     batch_at(INT64_MAX),
                                     batch_at(2)};

    for (const Bytes& batch : damaged) {
        EXPECT_EQ(offsets_in({batch_at(3), batch, batch_at(5)}), "3");
        EXPECT_EQ(offsets_in({batch, batch_at(5)}), "");
    }
}

TEST(LogReadTest, DoesNotTakeAJumpOfTheBaseOffsetForCompaction) {
    EXPECT_EQ(offsets_in({batch_at(3), batch_at(8), batch_at(5)}), "3");
}

TEST(LogReadTest, ANewGroupStartsAtTheEndIfNoRecordIsLateEnough) {
    EXPECT_EQ(chosen_start({.found = Offset(2), .readable_end = Offset(9)}), Offset(2));
    EXPECT_EQ(chosen_start({.readable_end = Offset(9)}), Offset(9));
    EXPECT_EQ(chosen_start({protocol::WireError::offset_not_available, no_offset, Offset(9)}),
              std::nullopt);
}

}  // namespace
}  // namespace glasslog::coordinator::share
