// A ReplicaManager on the simulated disk.

#include "core/metadata/image/image_delta.hpp"
#include "core/protocol/batch/record_batch.hpp"
#include "tests/core/replication/replica_lab.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>

namespace glasslog::replication::test {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

// The base offsets of the batches in `result`.
std::vector<std::int64_t> bases(const ReadResult& result) {
    std::vector<std::int64_t> all;
    const Bytes bytes = result.records.flatten();
    for (ByteView left = bytes.view(); !left.empty();) {
        const auto batch = protocol::BatchView::read(left);
        EXPECT_TRUE(batch.has_value() && batch->is_crc_right());
        if (!batch) break;
        all.push_back(batch->base_offset().value());
        left = left.subspan(batch->size());
    }
    return all;
}

class ReplicaManagerTest : public testing::Test {
protected:
    void start_with(const std::string& topic, Configs configs = {}) {
        ASSERT_TRUE(lab.start());
        lab.create(topic, 1, std::move(configs));
        orders = lab.id(topic);
    }

    // Does not wait for the answer.
    void append_unawaited() {
        lab.manager().append({.partition = orders,
                              .records = make_batch({}),
                              .acks = 1,
                              .timeout = Duration::seconds(1),
                              .version = protocol::Version(12)},
                             [](AppendResult) {});
    }

    ReplicaLab lab;
    PartitionId orders;
};

TEST_F(ReplicaManagerTest, ReturnsAcknowledgedRecords) {
    start_with("orders");

    const auto first = lab.append(orders, {.count = 2});
    const auto second = lab.append(orders, {.count = 3}, 1);

    ASSERT_TRUE(first && second);
    EXPECT_EQ(first->error, WireError::none);
    EXPECT_EQ(first->base_offset, Offset(0));
    EXPECT_EQ(first->log_append_time, WallTime());
    EXPECT_EQ(second->base_offset, Offset(2));
    const ReadResult read = lab.read(orders, 0);
    EXPECT_THAT(bases(read), ElementsAre(0, 2));
    EXPECT_EQ(read.high_watermark, Offset(5));
    EXPECT_EQ(read.log_start, Offset(0));
}

TEST_F(ReplicaManagerTest, RequestsWaitUntilTheLogIsOpen) {
    ASSERT_TRUE(lab.start());
    lab.create("orders");

    ASSERT_EQ(lab.manager().find(lab.id("orders")), nullptr) << "its folder is being created";

    const auto stored = lab.append(lab.id("orders"), {});

    ASSERT_TRUE(stored.has_value());
    EXPECT_EQ(stored->error, WireError::none);
}

TEST_F(ReplicaManagerTest, ADuplicateReturnsTheOffsetOfTheStoredBatch) {
    start_with("orders");
    lab.append(orders, {.count = 2, .producer = 7, .sequence = 0});
    lab.append(orders, {.count = 1, .producer = 7, .sequence = 2});

    const auto again = lab.append(orders, {.count = 2, .producer = 7, .sequence = 0});
    const auto gap = lab.append(orders, {.count = 1, .producer = 7, .sequence = 9});

    EXPECT_EQ(again->error, WireError::none);
    EXPECT_EQ(again->base_offset, Offset(0));
    EXPECT_EQ(gap->error, WireError::out_of_order_sequence_number);
    EXPECT_EQ(gap->base_offset, no_offset);
    EXPECT_EQ(gap->log_start, Offset(0));
    EXPECT_EQ(lab.read(orders, 0).high_watermark, Offset(3));
}

TEST_F(ReplicaManagerTest, RejectsBytesThatAreNotABatch) {
    start_with("orders", {{"max.message.bytes", "600"}});

    const auto garbage = lab.append_bytes(orders, Bytes::copy_of(as_bytes("garbage")));
    const auto large = lab.append(orders, {.value_bytes = 700});
    const auto acks = lab.append(orders, {}, 2);

    EXPECT_EQ(garbage->error, WireError::invalid_record);
    EXPECT_EQ(garbage->log_start, no_offset);
    EXPECT_EQ(large->error, WireError::message_too_large);
    EXPECT_EQ(acks->error, WireError::invalid_required_acks);
}

TEST_F(ReplicaManagerTest, RejectsABatchThatIsTooLargeAfterRecompression) {
    start_with("orders",
               {{"max.message.bytes", "5000000"},
                {"segment.bytes", "1048576"},
                {"compression.type", "uncompressed"}});
    const auto compressed = [](std::size_t bytes) {
        protocol::BatchBuilder builder(
            {.base_offset = Offset(0), .compression = protocol::Compression::zstd});
        const std::string value(bytes, 'x');
        builder.append({.timestamp = 1000, .value = as_bytes(value)});
        return Payload(builder.build());
    };

    EXPECT_EQ(lab.append_bytes(orders, compressed(500'000))->error, WireError::none);
    EXPECT_EQ(lab.append_bytes(orders, compressed(2'000'000))->error,
              WireError::record_list_too_large);
    EXPECT_EQ(lab.append_bytes(orders, compressed(6'000'000))->error, WireError::message_too_large);
}

TEST_F(ReplicaManagerTest, LogAppendTimeSetsTheTimestampOfTheBroker) {
    start_with("logtime", {{"message.timestamp.type", "LogAppendTime"}});

    const auto stored = lab.append(orders, {.time = 5});

    EXPECT_GE(stored->log_append_time.milliseconds(), 0);
    const ReadResult read = lab.read(orders, 0);
    const Bytes bytes = read.records.flatten();
    const auto batch = protocol::BatchView::read(bytes.view());
    EXPECT_EQ(batch->timestamp_type(), protocol::TimestampType::log_append_time);
    EXPECT_EQ(batch->max_timestamp(), stored->log_append_time.milliseconds());
    EXPECT_TRUE(batch->is_crc_right());
}

// ------------------------------------------------------------------------------------------- reads

TEST_F(ReplicaManagerTest, ALimitedFetchReturnsCompleteBatchesAndAtLeastOne) {
    start_with("orders");
    for (int i = 0; i < 5; ++i)
        lab.append(orders, {.value_bytes = 100});
    const auto size = static_cast<std::int32_t>(lab.read(orders, 0).records.size() / 5);

    EXPECT_THAT(bases(lab.read(orders, 0, 0)), ElementsAre(0));
    EXPECT_THAT(bases(lab.read(orders, 1, 2 * size)), ElementsAre(1, 2));
    EXPECT_THAT(bases(lab.read(orders, 5)), ElementsAre());
    EXPECT_EQ(lab.read(orders, 6).error, WireError::offset_out_of_range);
}

class FetchWaitTest : public ReplicaManagerTest {
protected:
    void start_with(const std::string& topic) {
        ReplicaManagerTest::start_with(topic);
        lab.append(orders, {});
        size = make_batch({}).size();
    }

    void wait(std::uint64_t id, const Seen& seen, std::uint64_t bytes) {
        WaitRequest request{.id = WaitId(id), .bytes = bytes, .max_wait = Duration::seconds(30)};
        request.partitions.push_back({orders, seen});
        lab.manager().wait(std::move(request), [this](WaitEnd how) { ends.push_back(how); });
    }

    void settle() {
        lab.lab().run_until([] { return false; }, Duration::milliseconds(100));
    }

    std::vector<WaitEnd> ends;
    std::uint64_t size = 0;
};

TEST_F(FetchWaitTest, EndsWhenEnoughBytesWereCommitted) {
    start_with("orders");
    wait(1, lab.read(orders, 1).seen, 2 * size);

    lab.append(orders, {});
    settle();
    EXPECT_THAT(ends, ElementsAre());
    EXPECT_EQ(lab.manager().parked_fetch_count(), 1U);
    lab.append(orders, {});
    settle();

    EXPECT_THAT(ends, ElementsAre(WaitEnd::enough_bytes));
    EXPECT_EQ(lab.manager().parked_fetch_count(), 0U);
    EXPECT_TRUE(lab.manager().find(orders)->watchers.empty());
}

TEST_F(FetchWaitTest, CountsBytesThatWereCommittedBetweenReadAndWait) {
    start_with("orders");
    const Seen seen = lab.read(orders, 1).seen;
    lab.append(orders, {});

    wait(1, seen, size + 1);
    wait(2, seen, size);
    settle();

    EXPECT_THAT(ends, ElementsAre(WaitEnd::enough_bytes));
    EXPECT_EQ(lab.manager().parked_fetch_count(), 1U);
}

TEST_F(FetchWaitTest, EndsAfterMaxWait) {
    start_with("orders");
    const Instant before = lab.lab().runtime().clock.now();

    wait(1, lab.read(orders, 1).seen, 1);
    lab.lab().run_until([&] { return !ends.empty(); });

    EXPECT_THAT(ends, ElementsAre(WaitEnd::read_again));
    EXPECT_GE(lab.lab().runtime().clock.now() - before, Duration::seconds(30));
}

TEST_F(FetchWaitTest, ACancelledWaitIsNotAnswered) {
    start_with("orders");
    wait(1, lab.read(orders, 1).seen, 1);

    lab.manager().cancel_wait(WaitId(1));
    lab.append(orders, {});
    settle();

    EXPECT_THAT(ends, ElementsAre());
    EXPECT_EQ(lab.manager().parked_fetch_count(), 0U);
    EXPECT_TRUE(lab.manager().find(orders)->watchers.empty());
}

TEST_F(FetchWaitTest, ReadsAgainAtOnceAboveTheLimitOfWaits) {
    lab.options.parked_fetches_max = 2;
    start_with("orders");

    for (std::uint64_t id = 1; id <= 3; ++id)
        wait(id, lab.read(orders, 1).seen, 1);
    settle();

    EXPECT_THAT(ends, ElementsAre(WaitEnd::read_again));
    EXPECT_EQ(lab.manager().parked_fetch_count(), 2U);
}

TEST_F(FetchWaitTest, AStopEndsEveryWait) {
    start_with("orders");
    wait(1, lab.read(orders, 1).seen, 1);
    wait(2, lab.read(orders, 1).seen, 1);

    lab.manager().end_waits();

    EXPECT_THAT(ends, ElementsAre(WaitEnd::stopping, WaitEnd::stopping));
}

TEST_F(FetchWaitTest, ADeletedTopicEndsTheWait) {
    start_with("orders");
    wait(1, lab.read(orders, 1).seen, 1 << 20);

    lab.remove("orders");
    settle();

    EXPECT_THAT(ends, ElementsAre(WaitEnd::read_again));
}

TEST_F(ReplicaManagerTest, FindsOffsetsByTimestamp) {
    start_with("orders");
    lab.append(orders, {.count = 4, .time = 1'000'000});

    EXPECT_EQ(lab.list_offset(orders, -1)->offset, Offset(4));
    EXPECT_EQ(lab.list_offset(orders, -2)->offset, Offset(0));
    EXPECT_EQ(lab.list_offset(orders, -3)->offset, Offset(3));
    EXPECT_EQ(lab.list_offset(orders, -3)->timestamp, 1'000'003);
    EXPECT_EQ(lab.list_offset(orders, 1'000'002)->offset, Offset(2));
    EXPECT_EQ(lab.list_offset(orders, 1'000'004)->offset, no_offset);
    EXPECT_EQ(lab.list_offset(orders, -7)->error, WireError::unsupported_version);
}

// ----------------------------------------------------------------------------------------- changes

TEST_F(ReplicaManagerTest, DeletesTheFolderOfATopicAndANewTopicOfThatNameIsEmpty) {
    start_with("orders");
    lab.append(orders, {.count = 2});

    lab.remove("orders");
    lab.create("orders");
    lab.lab().run_until([&] { return lab.manager().find(lab.id("orders")) != nullptr; });

    EXPECT_EQ(lab.append(orders, {})->error, WireError::unknown_topic_or_partition);
    EXPECT_EQ(lab.append(lab.id("orders"), {})->base_offset, Offset(0));
    lab.lab().run_until([] { return false; }, Duration::seconds(120));
    EXPECT_THAT(lab.lab().image().files(), Not(Contains(HasSubstr("-delete"))));
}

// The first "orders" takes long to close its log; the second is deleted before its folder is
// created, because the folders of "busy" come first. Neither may delete the folder of the third.
TEST_F(ReplicaManagerTest, ADeletedTopicDoesNotDeleteTheFolderOfANewOne) {
    start_with("orders", {{"segment.bytes", "1048576"}});
    for (int i = 0; i < 60; ++i)
        lab.append(orders, {.value_bytes = 600'000}, 1);
    lab.remove("orders");
    lab.create("busy", 20);
    lab.create("orders");
    lab.remove("orders");
    lab.create("orders");
    const PartitionId last = lab.id("orders");

    EXPECT_EQ(lab.append(last, {.count = 3})->error, WireError::none);
    lab.lab().run_until([] { return false; }, Duration::seconds(30));

    EXPECT_THAT(lab.lab().image().files(), Contains("data/orders-0/00000000000000000000.log"));
    ASSERT_TRUE(lab.stop());
    ASSERT_TRUE(lab.start());
    EXPECT_THAT(bases(lab.read(last, 0)), ElementsAre(0));
}

// The metadata with one partition of "moved", on these brokers. Its leader is the first one.
metadata::ImagePtr image_with_replicas(std::vector<NodeId> replicas) {
    metadata::ImageDelta delta({});
    delta.apply(protocol::TopicRecord{"moved", Uuid{7, 7}});
    delta.apply(protocol::PartitionRecord{.partition_id = PartitionIndex(0),
                                          .topic_id = Uuid{7, 7},
                                          .replicas = replicas,
                                          .isr = {replicas.front()},
                                          .leader = replicas.front(),
                                          .leader_epoch = LeaderEpoch(1)});
    return std::make_shared<const metadata::Image>(delta.finish());
}

// The metadata with one partition on brokers 1 and 2. Its leader is the first one in sync.
metadata::ImagePtr image_with_isr(std::vector<NodeId> isr, int min_isr, int epoch) {
    metadata::ImageDelta delta({});
    delta.apply(protocol::TopicRecord{"safe", Uuid{7, 7}});
    delta.apply(protocol::ConfigRecord{metadata::ConfigResourceType::topic,
                                       "safe",
                                       "min.insync.replicas",
                                       std::to_string(min_isr)});
    delta.apply(protocol::PartitionRecord{.partition_id = PartitionIndex(0),
                                          .topic_id = Uuid{7, 7},
                                          .replicas = {NodeId(1), NodeId(2)},
                                          .isr = isr,
                                          .leader = isr.front(),
                                          .leader_epoch = LeaderEpoch(isr.front().value()),
                                          .partition_epoch = epoch});
    return std::make_shared<const metadata::Image>(delta.finish());
}

TEST_F(ReplicaManagerTest, CommitsNothingBetweenANewIsrAndANewMinimumOfOneImage) {
    ASSERT_TRUE(lab.start());
    const PartitionId safe{Uuid{7, 7}, PartitionIndex(0)};
    lab.manager().apply(image_with_isr({NodeId(1), NodeId(2)}, 1, 0));
    ASSERT_EQ(lab.append(safe, {}, 1)->error, WireError::none);

    lab.manager().apply(image_with_isr({NodeId(1)}, 2, 2));
    EXPECT_EQ(lab.manager().find(safe)->high_watermark, Offset(0)) << "broker 2 is eligible";

    lab.manager().apply(image_with_isr({NodeId(2)}, 1, 3));
    EXPECT_EQ(lab.manager().find(safe)->high_watermark, Offset(0)) << "broker 2 leads";
}

// A reassignment that is cancelled and started again, before the first folder is created, and
// before the first log is closed.
TEST_F(ReplicaManagerTest, APartitionCanLeaveAndReturnBeforeItsFolderIsDeleted) {
    ASSERT_TRUE(lab.start());
    int reports = 0;
    lab.manager().on_failure([&](const IoError&) { ++reports; });
    const PartitionId moved{Uuid{7, 7}, PartitionIndex(0)};
    const auto leave_and_return = [&] {
        lab.manager().apply(image_with_replicas({NodeId(2)}));
        lab.manager().apply(image_with_replicas({NodeId(1)}));
    };

    lab.manager().apply(image_with_replicas({NodeId(1)}));
    leave_and_return();
    lab.lab().run_until([&] { return lab.manager().find(moved) != nullptr; });
    EXPECT_EQ(lab.append(moved, {.count = 2})->error, WireError::none);
    leave_and_return();
    lab.lab().run_until([&] { return lab.manager().find(moved) != nullptr; });
    const auto stored = lab.append(moved, {.count = 3});
    lab.lab().run_until([] { return false; }, Duration::seconds(30));

    EXPECT_EQ(stored->base_offset, Offset(0)) << "the earlier log is deleted";
    EXPECT_THAT(lab.lab().image().files(), Contains("data/moved-0/00000000000000000000.log"));
    EXPECT_EQ(reports, 0);
    EXPECT_EQ(lab.close_logs(), true);
}

TEST_F(ReplicaManagerTest, APartitionCanLeaveAndReturnWhileOtherLogsAreCreated) {
    lab.options.creating_logs_max = 1;
    ASSERT_TRUE(lab.start());
    const PartitionId moved{Uuid{7, 7}, PartitionIndex(0)};
    lab.lab().world().inject(sim::SlowDisk{NodeId(1), 1000});
    lab.create("first");

    for (const int broker : {1, 2, 1})
        lab.manager().apply(image_with_replicas({NodeId(broker)}));
    lab.lab().run_until([] { return false; }, Duration::seconds(60));

    EXPECT_EQ(lab.append(moved, {}, 1)->error, WireError::none);
}

TEST_F(ReplicaManagerTest, ANewTopicDoesNotGetAFolderThatCouldNotBeDeleted) {
    start_with("orders");
    lab.append(orders, {});
    const sim::FaultId dead = lab.lab().world().inject(sim::DeadDisk{NodeId(1)});
    lab.remove("orders");
    lab.lab().run_until([] { return false; }, Duration::seconds(1));
    lab.lab().world().heal(dead);

    lab.create("orders");
    const ReadResult before_restart = lab.read(lab.id("orders"), 0);
    lab.crash(std::nullopt);
    ASSERT_TRUE(lab.start());

    EXPECT_EQ(before_restart.error, WireError::kafka_storage_error);
    EXPECT_EQ(lab.append(lab.id("orders"), {})->base_offset, Offset(0));
}

TEST_F(ReplicaManagerTest, AppliesConfigurationChangesImmediately) {
    start_with("orders");
    lab.append(orders, {.value_bytes = 700});

    lab.configure("orders", {{"max.message.bytes", "600"}});
    lab.lab().run(Duration::seconds(1));

    EXPECT_EQ(lab.append(orders, {.value_bytes = 700})->error, WireError::message_too_large);
}

TEST_F(ReplicaManagerTest, DeletedRecordsStayDeletedAfterARestart) {
    start_with("orders");
    lab.append(orders, {.count = 10});
    EXPECT_EQ(lab.delete_records(orders, 4)->low_watermark, Offset(4));
    EXPECT_EQ(lab.delete_records(orders, 11)->error, WireError::offset_out_of_range);

    ASSERT_TRUE(lab.stop());
    ASSERT_TRUE(lab.start());

    EXPECT_EQ(lab.read(orders, 3).error, WireError::offset_out_of_range);
    EXPECT_EQ(lab.read(orders, 4).log_start, Offset(4));
    EXPECT_EQ(lab.read(orders, 4).high_watermark, Offset(10));
}

TEST_F(ReplicaManagerTest, ACleanStopKeepsProducerStateAndEpochs) {
    start_with("orders");
    lab.append(orders, {.producer = 7, .sequence = 0});

    ASSERT_TRUE(lab.stop());
    ASSERT_TRUE(lab.start());

    EXPECT_EQ(lab.append(orders, {.producer = 7, .sequence = 0})->base_offset, Offset(0));
    EXPECT_EQ(lab.append(orders, {.producer = 7, .sequence = 1})->base_offset, Offset(1));
}

TEST_F(ReplicaManagerTest, RetentionDeletesWholeSegments) {
    start_with("orders",
               {{"segment.bytes", "1048576"}, {"retention.bytes", "1"}, {"retention.ms", "-1"}});
    for (int i = 0; i < 4; ++i)
        lab.append(orders, {.value_bytes = 600'000});

    lab.lab().run_until([] { return false; }, Duration::seconds(301));

    EXPECT_EQ(lab.manager().find(orders)->log_start, Offset(3));
    EXPECT_EQ(lab.read(orders, 0).error, WireError::offset_out_of_range);
    EXPECT_THAT(bases(lab.read(orders, 3)), ElementsAre(3));
}

TEST_F(ReplicaManagerTest, CheckpointsContainEveryPartition) {
    start_with("orders");
    lab.append(orders, {.count = 10});
    lab.delete_records(orders, 4);

    lab.lab().run_until([] { return false; }, Duration::seconds(61));

    const auto contents = [&](const std::string& file) {
        const Bytes bytes = lab.lab().image().contents("data/" + file).value_or(Bytes());
        return std::string(as_text(bytes.view()));
    };
    EXPECT_EQ(contents("replication-offset-checkpoint"), "0\n1\norders 0 10\n");
    EXPECT_EQ(contents("log-start-offset-checkpoint"), "0\n1\norders 0 4\n");
}

TEST_F(ReplicaManagerTest, AFailedSyncIsReportedOnceAndLaterAppendsFail) {
    start_with("orders", {{"flush.messages", "1"}});
    lab.append(orders, {});
    int reports = 0;
    lab.manager().on_failure([&](const IoError&) { ++reports; });

    lab.lab().world().inject(sim::FailSync{NodeId(1), "data/orders-0/"});
    const auto refused = lab.append(orders, {});

    EXPECT_EQ(refused->error, WireError::kafka_storage_error);
    EXPECT_EQ(lab.append(orders, {})->error, WireError::kafka_storage_error);
    EXPECT_EQ(reports, 1);
}

TEST_F(ReplicaManagerTest, AFullDiskStopsOnlyThePartitionThatNeedsSpace) {
    start_with("orders");
    lab.create("payments");
    lab.lab().run_until([&] { return lab.manager().find(lab.id("payments")) != nullptr; });
    const PartitionId payments = lab.id("payments");
    int reports = 0;
    lab.manager().on_failure([&](const IoError&) { ++reports; });

    const sim::FaultId full = lab.lab().world().inject(sim::FullDisk{NodeId(1), 0});
    const auto refused = lab.append(orders, {});
    lab.lab().world().heal(full);

    EXPECT_EQ(refused->error, WireError::kafka_storage_error);
    EXPECT_EQ(lab.append(orders, {})->error, WireError::kafka_storage_error);
    EXPECT_EQ(lab.append(payments, {})->error, WireError::none);
    EXPECT_EQ(reports, 0);
    EXPECT_EQ(lab.close_logs(), false) << "the next start recovers the log";
}

TEST_F(ReplicaManagerTest, ALogThatFoundNoSpaceGoesOnWhenThereIsRoom) {
    start_with("orders");
    lab.append(orders, {.count = 10});
    lab.delete_records(orders, 4);
    std::vector<bool> is_online;
    lab.manager().on_failure([](const IoError& error) { ADD_FAILURE() << error.text(); });
    lab.manager().on_offline([&](const PartitionId&) { is_online.push_back(false); });
    lab.manager().on_online([&](const PartitionId&) { is_online.push_back(true); });
    const sim::FaultId full = lab.lab().world().inject(sim::FullDisk{NodeId(1), 20});
    ASSERT_EQ(lab.append(orders, {})->error, WireError::kafka_storage_error);

    lab.lab().run_until([] { return false; }, Duration::seconds(70));  // checkpoints are due
    lab.lab().world().heal(full);
    lab.lab().run_until([] { return false; }, Duration::seconds(10));

    EXPECT_THAT(is_online, ElementsAre(false, true));
    EXPECT_EQ(lab.append(orders, {})->base_offset, Offset(10));
    EXPECT_EQ(lab.read(orders, 4).log_start, Offset(4));
    EXPECT_EQ(lab.close_logs(), true);
}

TEST_F(ReplicaManagerTest, AnUnreadablePartitionIsOfflineUntilItCanBeRead) {
    lab.create("payments");
    start_with("orders");
    lab.append(orders, {.count = 10});
    lab.delete_records(orders, 4);
    lab.lab().run_until([] { return false; }, Duration::seconds(61));  // checkpoints
    lab.crash(std::nullopt);
    const sim::FaultId fault = lab.lab().world().inject(sim::FailRead{NodeId(1), "data/orders-0/"});

    ASSERT_TRUE(lab.start()) << lab.open_error;
    lab.manager().on_failure([](const IoError& error) { ADD_FAILURE() << error.text(); });
    lab.lab().run_until([] { return false; }, Duration::seconds(70));

    EXPECT_EQ(lab.manager().unopened_count(), 1U);
    EXPECT_NE(lab.append(orders, {})->error, WireError::none);
    EXPECT_EQ(lab.append(lab.id("payments"), {})->error, WireError::none);

    lab.lab().world().heal(fault);
    lab.lab().run_until([] { return false; }, Duration::seconds(10));

    EXPECT_EQ(lab.append(orders, {})->base_offset, Offset(10));
    EXPECT_EQ(lab.read(orders, 4).log_start, Offset(4));
}

TEST_F(ReplicaManagerTest, RefusesProducersBeforeTheReserveIsUsed) {
    lab.options.reserve_bytes_max = 10'000;
    start_with("orders");
    lab.lab().world().inject(sim::FullDisk{NodeId(1), 20'000});
    lab.lab().runtime(0).disk.space("data", [](const auto&) {});
    lab.lab().run_until([] { return false; }, Duration::milliseconds(10));

    int accepted = 0;
    while (accepted < 20 && lab.append(orders, {.value_bytes = 1'000})->error == WireError::none)
        ++accepted;

    EXPECT_THAT(accepted, testing::AllOf(testing::Ge(8), testing::Le(10)));
    const auto refused = lab.append(orders, {});
    EXPECT_EQ(refused->error, WireError::kafka_storage_error);
    EXPECT_THAT(refused->message.value_or(""), testing::HasSubstr("is full"));
    EXPECT_EQ(lab.read(orders, 0).high_watermark, Offset(accepted));
}

TEST_F(ReplicaManagerTest, AFailedLogIsNotClosedCleanly) {
    start_with("orders", {{"flush.messages", "1"}});
    lab.append(orders, {});
    lab.lab().world().inject(sim::FailSync{NodeId(1), "data/orders-0/"});
    lab.append(orders, {});

    EXPECT_EQ(lab.close_logs(), false);
}

TEST_F(ReplicaManagerTest, AnUnopenedLogIsNotClosedCleanly) {
    ASSERT_TRUE(lab.start());
    lab.create("orders", 3);

    EXPECT_EQ(lab.close_logs(), false) << "their logs were not recovered";
}

TEST_F(ReplicaManagerTest, ReportsAFailedWriteOfACheckpoint) {
    start_with("orders");
    int reports = 0;
    lab.manager().on_failure([&](const IoError&) { ++reports; });

    lab.lab().world().inject(sim::FailSync{NodeId(1), "data/log-start-offset-checkpoint"});
    lab.lab().run_until([] { return false; }, Duration::seconds(61));

    EXPECT_EQ(reports, 1);
}

// The checkpoint contains the log start of the deleted "orders" until the next one is written.
TEST_F(ReplicaManagerTest, ANewTopicDoesNotInheritTheLogStartOfADeletedOne) {
    start_with("orders");
    lab.append(orders, {.count = 10});
    lab.delete_records(orders, 10);
    lab.lab().run_until([] { return false; }, Duration::seconds(61));  // checkpoints
    lab.remove("orders");
    lab.create("orders");
    lab.lab().run_until([&] { return lab.manager().find(lab.id("orders")) != nullptr; });
    EXPECT_EQ(lab.append(lab.id("orders"), {.count = 3})->base_offset, Offset(0));

    lab.crash(std::nullopt);
    ASSERT_TRUE(lab.start());

    EXPECT_THAT(bases(lab.read(lab.id("orders"), 0)), ElementsAre(0));
    EXPECT_EQ(lab.read(lab.id("orders"), 0).log_start, Offset(0));
}

TEST_F(ReplicaManagerTest, AFolderWithoutATopicIsRenamedToStray) {
    start_with("orders");
    lab.append(orders, {.count = 2});
    ASSERT_TRUE(lab.stop());
    lab.lose_metadata();
    ASSERT_TRUE(lab.start());

    lab.lab().run_until([] { return false; }, Duration::seconds(120));

    EXPECT_THAT(lab.lab().image().files(), Contains(HasSubstr("-stray/00000000000000000000.log")));
}

// The machine requests its next sync when the running one ends; by then the log is closing.
TEST_F(ReplicaManagerTest, ATopicCanBeDeletedDuringASync) {
    start_with("orders", {{"flush.messages", "1"}});
    for (int i = 0; i < 3; ++i)
        append_unawaited();
    lab.remove("orders");

    lab.lab().run(Duration::seconds(120));
    EXPECT_EQ(lab.append(orders, {})->error, WireError::unknown_topic_or_partition);
}

TEST_F(ReplicaManagerTest, AStopWaitsUntilDeletedFoldersAreRenamed) {
    start_with("orders");
    lab.append(orders, {.count = 2});
    lab.remove("orders");

    EXPECT_EQ(lab.close_logs(), true);

    EXPECT_THAT(lab.lab().image().files(), Not(Contains(HasSubstr("data/orders-0/"))));
    EXPECT_THAT(lab.lab().image().files(), Contains(HasSubstr("-delete/")));
}

TEST_F(ReplicaManagerTest, AFlushTimerDuringACloseHasNoEffect) {
    start_with("orders", {{"flush.ms", "1"}});
    lab.append(orders, {});
    append_unawaited();

    EXPECT_EQ(lab.close_logs(), true);
    EXPECT_TRUE(lab.lab().run(Duration::seconds(10)));
}

TEST_F(ReplicaManagerTest, AFailedLogSetsNoFlushTimer) {
    start_with("orders", {{"flush.ms", "5"}});
    lab.append(orders, {});
    lab.lab().run_until([] { return false; }, Duration::milliseconds(50));
    lab.lab().world().inject(sim::FailSync{NodeId(1), "data/orders-0/"});
    lab.append(orders, {});

    lab.lab().run_until([] { return false; }, Duration::milliseconds(50));
    EXPECT_EQ(lab.append(orders, {})->error, WireError::kafka_storage_error);
}

}  // namespace
}  // namespace glasslog::replication::test
