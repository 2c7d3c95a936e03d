#include "core/replication/fetch/fetched_batches.hpp"

#include "core/protocol/batch/batch_builder.hpp"
#include "core/replication/assigned_append.hpp"

#include <gtest/gtest.h>

namespace glasslog::replication {
namespace {

Bytes batch_of_size(std::size_t value_bytes) {
    const std::vector<std::uint8_t> value(value_bytes, 'v');
    return protocol::single_record_batch({}, {.timestamp = 5, .value = value});
}

TEST(AssignedAppendTest, SharesOnlyALargeBatchThatFillsItsRequest) {
    const Bytes batch = batch_of_size(100'000);

    EXPECT_EQ(assigned_append(batch, {}, 100'200).batches.data(), batch.data());
    EXPECT_NE(assigned_append(batch, {}, 200'000).batches.data(), batch.data());
    EXPECT_NE(assigned_append(batch, {}, 0).batches.data(), batch.data());
}

TEST(AssignedAppendTest, CopiesABatchThatMayShareTheBufferOfARead) {
    const Bytes batch = batch_of_size(8'300);

    EXPECT_NE(assigned_append(batch, {}, 8'500).batches.data(), batch.data());
}

TEST(FetchedBatchesTest, AHeaderCanBeApartFromItsRecords) {
    const Bytes batch = batch_of_size(100);
    const protocol::BatchView view = *protocol::BatchView::read(batch.view());
    Payload records(batch);
    for (const std::int64_t offset : {1, 2}) {
        records.append(
            protocol::assigned_header(view, {.base_offset = Offset(offset), .max_timestamp = 77}));
        records.append(Bytes::copy_of(view.record_bytes()));
    }

    const Payload two = batches_within(records, records.size() - 1);

    EXPECT_EQ(next_fetch_offset(records, Offset(0)), Offset(3));
    EXPECT_EQ(next_fetch_offset(two, Offset(0)), Offset(2));
    EXPECT_EQ(two.size(), 2 * batch.size());
    EXPECT_TRUE(protocol::BatchView::read(two.flatten().view().last(batch.size()))->is_crc_right());
}

}  // namespace
}  // namespace glasslog::replication
