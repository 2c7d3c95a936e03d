// Transactions, compaction and the contents of records in snapshots.

#include "core/trace/kinds/group.hpp"
#include "tests/core/trace/transaction_sample.hpp"

#include <gtest/gtest.h>

namespace glasslog::trace {
namespace {

class TransactionFoldTest : public ::testing::Test {
protected:
    ReplicaPicture log(NodeId node = broker) const {
        return *orders_.snapshot().replicas->at({name_, node});
    }

    // A letter for each offset: open, committed, aborted; capital for a marker; '_' for a gap.
    std::string letters(NodeId node = broker) const {
        const ReplicaPicture replica = log(node);
        std::string text;
        for (Offset at{0}; at < replica.log_end; ++at) {
            const TransactionalPicture* const batch = replica.transactional_at(at);
            const char* const names = batch != nullptr && batch->is_marker() ? "OCA" : "oca";
            const char letter = batch == nullptr ? '.' : names[int(replica.outcome_of(*batch))];
            text += replica.is_removed(at, at) ? '_' : letter;
        }
        return text;
    }

    void append(int count) {
        for (int i = 0; i < count; ++i)
            orders_.append();
    }

    TransactionPicture shop() const { return *orders_.snapshot().transactions->at("shop"); }

    TablePicture table() const { return *orders_.snapshot().clients->at({name_, consumer})->table; }

    static constexpr NodeId follower{2};
    const PartitionName name_{"orders", OrdersScript::index};
    OrdersScript orders_{2};
};

TEST_F(TransactionFoldTest, AMarkerEndsOnlyTheOpenBatchesOfItsProducer) {
    orders_.append_transactional(7);
    orders_.append_transactional(8);
    orders_.append();
    orders_.append_marker(7, "commit");
    orders_.append_transactional(7);
    orders_.append_marker(7, "abort");

    EXPECT_EQ(letters(), "co.CaA");
}

TEST_F(TransactionFoldTest, ATransactionIsOpenAgainWhenItsMarkerIsTruncated) {
    orders_.append_transactional(7);
    orders_.append_marker(7, "commit");

    orders_.add(follower, kinds::LogTruncated{"orders", name_.partition, Offset(1)});
    orders_.add(follower, kinds::BatchAppended{"orders", name_.partition, Offset(1), Offset(1)});

    EXPECT_EQ(letters(follower), "o.");
    EXPECT_EQ(letters(), "cC");
}

TEST_F(TransactionFoldTest, TheLastStableOffsetFollowsTheHighWatermarkUnlessItIsHeld) {
    append(3);
    EXPECT_EQ(log().last_stable(), Offset(3));

    orders_.hold_at(1);
    EXPECT_EQ(log().last_stable(), Offset(1));

    orders_.add(broker, kinds::LastStableOffsetMoved{"orders", name_.partition, Offset(3), false});
    append(1);
    EXPECT_EQ(log().last_stable(), Offset(4));
}

TEST_F(TransactionFoldTest, AFormerCoordinatorChangesNothing) {
    orders_.change(broker, "Ongoing");
    orders_.change(follower, "Ongoing", "loaded");

    orders_.change(broker, "PrepareAbort");
    orders_.add(broker, kinds::TransactionRefused{"shop", {}, {}, 90});

    EXPECT_EQ(shop().coordinator, follower);
    EXPECT_EQ(shop().state, "Ongoing");
    EXPECT_FALSE(shop().rejection);
}

TEST_F(TransactionFoldTest, AGroupSkipsNoMarkerAbortedRecordOrGap) {
    orders_.append_transactional(7);
    orders_.append_marker(7, "abort");
    append(3);
    orders_.compact("2");

    orders_.add(consumer, kinds::RecordProcessed{"billing", "orders", name_.partition, Offset(4)});

    EXPECT_EQ(orders_.snapshot().groups->at("billing")->processing.skipped, 1);
}

TEST_F(TransactionFoldTest, AnExpiredIdIsRemoved) {
    orders_.change(broker, "Empty");

    orders_.change(broker, "Dead");

    EXPECT_TRUE(orders_.snapshot().transactions->empty());
}

TEST_F(TransactionFoldTest, GapsAreJoinedAndInvalidRangesSkipped) {
    append(8);

    orders_.compact("0-1,5");
    orders_.compact("2,x,-3,3-,7-4,6-99,4");

    EXPECT_EQ(letters(), "___.__..");
    EXPECT_EQ(log().gaps.size(), 2U);
}

TEST_F(TransactionFoldTest, AFollowerCopiesTheGapsOfItsLeader) {
    append(4);
    orders_.compact("0,2");
    orders_.add(follower, kinds::LogOpened{"orders", name_.partition, Offset(0), Offset(0)});
    EXPECT_TRUE(log(follower).gaps.empty());

    orders_.add(follower,
                kinds::BatchAppended{"orders", name_.partition, Offset(1), Offset(1), {}, 1, 1});

    EXPECT_EQ(letters(follower), "_.");
}

TEST_F(TransactionFoldTest, ATableHasTheLastValueOfEachKeyUntilItsProcessEnds) {
    orders_.read(0, "a", "0");
    orders_.read(1, "b", "1");
    orders_.read(2, "a", "2");
    orders_.read(3, "b", "");
    EXPECT_EQ(table().values, (std::map<std::string, std::string>{{"a", "2"}}));

    orders_.add(consumer, kinds::NodeCrashed{"process"});

    EXPECT_TRUE(table().values.empty());
}

TEST_F(TransactionFoldTest, OnlyTheLaterCopyOfARecordIsADuplicate) {
    orders_.read(3, "", "1");
    orders_.read(1, "", "1");
    orders_.read(1, "", "1");

    const RecordPictures records = *orders_.snapshot().records->at(name_);

    EXPECT_FALSE(records.at(Offset(1)).is_repeated);
    EXPECT_TRUE(records.at(Offset(3)).is_repeated);
}

TEST_F(TransactionFoldTest, KeepsOnlyTheNewestBatchesGapsAndRecords) {
    for (int i = 0; i < 300; i += 2) {
        orders_.append_transactional(7);
        orders_.append_value(std::to_string(i), "v");
        orders_.read(i + 1, std::to_string(i), "v");
        orders_.compact(OffsetList::from_text(std::to_string(i)));
    }

    EXPECT_EQ(log().transactional.size(), pictured_records_max);
    EXPECT_EQ(log().gaps.size(), pictured_records_max);
    EXPECT_EQ(orders_.snapshot().records->at(name_)->size(), pictured_records_max);
    EXPECT_EQ(table().values.size(), table_keys_max);
}

}  // namespace
}  // namespace glasslog::trace
