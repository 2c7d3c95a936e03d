// The files in tests/golden/transactions are partitions of __transaction_state of Apache
// Kafka 4.3.1.

#include "core/coordinator/transaction/machine/log_format.hpp"

#include "core/protocol/batch/batch_builder.hpp"
#include "tests/core/coordinator/transaction/machine/transaction_lab.hpp"
#include "tests/support/golden.hpp"

namespace glasslog::coordinator::transaction {
namespace {

protocol::RecordView only_record(ByteView bytes) {
    const protocol::BatchView batch = *protocol::BatchView::read(bytes);
    protocol::RecordIterator records(batch.record_bytes(), batch.record_count());
    EXPECT_TRUE(records.next());
    return records.record();
}

Transactions loaded_from(ByteView log) {
    Transactions loaded;
    while (const auto batch = protocol::BatchView::read(log)) {
        EXPECT_TRUE(apply_batch(*batch, loaded));
        log = log.subspan(batch->size());
    }
    return loaded;
}

// Kafka lists topics in the order of a hash table, so with two topics only the size is compared.
TEST(TransactionLogFormatTest, WritesEachRecordWithTheBytesOfKafka) {
    const Bytes log = support::golden("transactions/state-1.log");
    int count = 0;
    for (ByteView rest = log.view(); const auto batch = protocol::BatchView::read(rest); ++count) {
        const ByteView theirs = rest.first(batch->size());
        rest = rest.subspan(batch->size());
        const Transaction stored = loaded_from(theirs).at("tx-alpha");

        const Bytes ours = encode_batch({"tx-alpha", stored}, 2, stored.updated);

        EXPECT_EQ(ours.size(), theirs.size());
        EXPECT_EQ(to_hex(*only_record(ours.view()).key), to_hex(*only_record(theirs).key));
        if (stored.partitions.size() > 1) continue;
        EXPECT_EQ(to_hex(*only_record(ours.view()).value), to_hex(*only_record(theirs).value));
    }
    EXPECT_EQ(count, 27);
}

TEST(TransactionLogFormatTest, LoadsAnOpenTransactionOfKafka) {
    const Transaction open =
        loaded_from(support::golden("transactions/state-0.log").view()).at("tx-open");

    EXPECT_EQ(open.producer, (Producer{ProducerId(2), ProducerEpoch(0)}));
    EXPECT_EQ(open.phase, Phase::ongoing);
    EXPECT_EQ(open.timeout_ms, 600'000);
    EXPECT_EQ(open.partitions, (Partitions{{"txn", {PartitionIndex(0)}}}));
}

TEST(TransactionLogFormatTest, WritesVersionZeroWithoutTheFeature) {
    const Transaction stored{.producer = {ProducerId(5), ProducerEpoch(1)},
                             .phase = Phase::ongoing,
                             .partitions = orders({1})};

    const Bytes batch = encode_batch({"t", stored}, 0, WallTime());

    EXPECT_EQ(to_hex(only_record(batch.view()).value->first(2)), "0000");
    EXPECT_EQ(loaded_from(batch.view()).at("t"), stored);
}

TEST(TransactionLogFormatTest, RejectsOrLoadsEachDamagedValue) {
    const Bytes log = support::golden("transactions/state-0.log");
    const protocol::RecordView record =
        only_record(log.view().subspan(protocol::BatchView::read(log.view())->size()));
    const auto load = [&](ByteView value) {
        const Bytes batch = protocol::single_record_batch({}, {-1, record.key, value});
        Transactions loaded;
        if (!apply_batch(*protocol::BatchView::read(batch.view()), loaded) || loaded.empty())
            return;
        Coordinator coordinator({});
        coordinator.load({"t", loaded.begin()->second},
                         Offset(0),
                         {Instant(), WallTime(), metadata::Image()});
        EXPECT_EQ(check_invariants(coordinator.state()), std::nullopt);
    };

    support::for_each_truncation(*record.value, load);
    support::for_each_bit_flip(*record.value, load);
}

}  // namespace
}  // namespace glasslog::coordinator::transaction
