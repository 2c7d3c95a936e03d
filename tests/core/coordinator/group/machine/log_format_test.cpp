// The files in tests/golden/groups are partitions of __consumer_offsets of Apache Kafka 4.3.1.

#include "core/coordinator/group/machine/log_format.hpp"

#include "core/protocol/batch/batch_builder.hpp"
#include "tests/support/golden.hpp"

namespace glasslog::coordinator {
namespace {

std::vector<protocol::BatchView> batches_in(ByteView log) {
    std::vector<protocol::BatchView> batches;
    while (const auto batch = protocol::BatchView::read(log)) {
        batches.push_back(*batch);
        log = log.subspan(batch->size());
    }
    return batches;
}

std::vector<protocol::RecordView> records_in(ByteView log) {
    std::vector<protocol::RecordView> all;
    for (const protocol::BatchView& batch : batches_in(log)) {
        for (protocol::RecordIterator next(batch.record_bytes(), batch.record_count());
             next.next();)
            all.push_back(next.record());
    }
    return all;
}

StoredGroups replayed(const std::vector<protocol::BatchView>& batches) {
    LogReplay replay;
    for (const protocol::BatchView& batch : batches)
        EXPECT_TRUE(replay.add(batch));
    return replay.take_groups();
}

// The group must consist of one record.
Record only_record(const StoredGroup& group) {
    const auto row = []<typename Key, typename Value>(const std::map<Key, Value>& table) {
        return Record(Row<Key, Value>{table.begin()->first, table.begin()->second});
    };
    if (!group.offsets.empty()) return row(group.offsets);
    if (!group.members.empty()) return row(group.members);
    if (!group.targets.empty()) return row(group.targets);
    if (!group.assignments.empty()) return row(group.assignments);
    if (group.classic) return ClassicRecord{group.classic};
    if (group.epoch) return GroupEpochRecord{group.epoch};
    return TargetEpochRecord{group.target_epoch};
}

TEST(GroupLogFormatTest, WritesEachRecordWithTheBytesOfKafka) {
    for (const char* file : {"groups/mixed.log", "groups/offsets-0.log"}) {
        const Bytes log = support::golden(file);
        for (const protocol::RecordView& record : records_in(log.view())) {
            if (!record.value) continue;
            const Bytes theirs = protocol::single_record_batch({}, {-1, record.key, record.value});
            const StoredGroups groups = replayed(batches_in(theirs.view()));
            ASSERT_EQ(groups.size(), 1U);

            const std::vector records{only_record(groups.begin()->second)};
            const Bytes ours = *encode_batch(groups.begin()->first, records, WallTime());

            EXPECT_EQ(to_hex(ours.view()), to_hex(theirs.view()));
        }
    }
}

TEST(GroupLogFormatTest, ReadsTheRecordsOfAShareGroup) {
    const StoredGroups groups =
        replayed(batches_in(support::golden("groups/offsets-2.log").view()));

    EXPECT_TRUE(groups.contains("new-regex"));
    EXPECT_TRUE(groups.at("share-group").share.epoch.has_value());
    EXPECT_EQ(groups.at("share-group").share.topics->initialized_topics.size(), 1U);
}

// The log has two transactions, each with one offset and its marker.
TEST(GroupLogFormatTest, AppliesTheOffsetsOfATransactionAtItsMarker) {
    const Bytes log = support::golden("groups/offsets-1.log");
    const auto all = batches_in(log.view());
    const auto offset_after = [](const std::vector<protocol::BatchView>& batches) {
        return replayed(batches).at("tx-group").offsets.begin()->second.offset;
    };
    const std::vector<Record> plain{
        OffsetRecord{{"plain", PartitionIndex(0)}, CommittedOffset{Offset(9)}}};
    const Bytes encoded = *encode_batch("tx-group", plain, WallTime());
    const Bytes later = protocol::assigned_copy(batches_in(encoded.view())[0], {Offset(3)});

    EXPECT_EQ(replayed({all[0]}).at("tx-group").pending.size(), 1U);
    EXPECT_EQ(offset_after({all[0], all[1], all[2]}), Offset(0));
    EXPECT_EQ(offset_after(all), Offset(2));
    EXPECT_EQ(offset_after({all[2], batches_in(later.view())[0], all[3]}), Offset(9));
}

TEST(GroupLogFormatTest, RejectsTruncatedValuesAndSurvivesFlippedBits) {
    const Bytes log = support::golden("groups/mixed.log");
    for (const protocol::RecordView& record : records_in(log.view())) {
        const auto is_accepted = [&](ByteView value) {
            const Bytes batch = protocol::single_record_batch({}, {-1, record.key, value});
            return LogReplay().add(batches_in(batch.view())[0]).has_value();
        };
        const ByteView whole = record.value.value_or(ByteView());
        support::for_each_truncation(whole, [&](ByteView cut) { EXPECT_FALSE(is_accepted(cut)); });
        support::for_each_bit_flip(whole, is_accepted);
    }
}

}  // namespace
}  // namespace glasslog::coordinator
