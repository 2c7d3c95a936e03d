#include "core/client/consumer/consumer.hpp"

#include "core/protocol/batch/batch_builder.hpp"
#include "tests/core/client/rig.hpp"

#include <optional>

namespace glasslog::client {
namespace {

using protocol::WireError;

class ConsumerTest : public ClientRoomTest {
protected:
    using Records = std::vector<ConsumedRecord>;
    using Result = Expected<Records, ClientError>;

    void TearDown() override {
        consumer_.reset();
        ClientRoomTest::TearDown();
    }

    void make(const ConsumerConfig& config) {
        consumer_ = std::make_unique<Consumer>(runtime(), cluster_config(), config);
    }

    // One batch with the values first, first + 1, …
    static Bytes batch_of(int first,
                          int count,
                          protocol::Compression codec = protocol::Compression::none) {
        protocol::BatchBuilder builder({.compression = codec});
        for (int i = first; i < first + count; ++i) {
            const std::string value = std::to_string(i);
            builder.append({.timestamp = 1000 + i, .value = as_bytes(value)});
        }
        return builder.build();
    }

    Result poll(std::size_t max = 1000, Duration timeout = Duration::seconds(5)) {
        std::optional<Result> result;
        consumer_->poll(max, timeout, [&](Result given) { result.emplace(std::move(given)); });
        EXPECT_TRUE(run_until([&] { return result.has_value(); }));
        return std::move(*result);
    }

    // Polls until `count` records have arrived; returns their values.
    std::vector<std::string> take(std::size_t count) {
        std::vector<std::string> values;
        while (values.size() < count) {
            const Result records = poll();
            if (!records || records->empty()) break;
            for (const ConsumedRecord& record : *records)
                values.emplace_back(as_text(record.value->view()));
        }
        return values;
    }

    static std::vector<std::string> numbers(int first, int end) {
        std::vector<std::string> texts;
        for (int i = first; i < end; ++i)
            texts.push_back(std::to_string(i));
        return texts;
    }

    const TopicPartition partition_{"orders", PartitionIndex{0}};
    std::unique_ptr<Consumer> consumer_;
};

TEST_F(ConsumerTest, GoesBackToItsOwnEndOfTheLastSharedEpoch) {
    broker_.append(0, batch_of(0, 3));
    const FakeBroker::Log shared = broker_.logs[0];
    broker_.logs[0].leader_epoch = LeaderEpoch{1};
    broker_.append(0, batch_of(100, 5));
    make({.detects_truncation = true});
    consumer_->assign({{partition_, Earliest{}}});
    ASSERT_EQ(take(8).size(), 8U);

    // The next leader has more records of epoch 0, and none of epoch 1.
    broker_.logs[0] = shared;
    broker_.append(0, batch_of(3, 2));
    broker_.logs[0].leader_epoch = LeaderEpoch{2};
    broker_.append(0, batch_of(5, 5));

    EXPECT_EQ(take(7), numbers(3, 10));
    EXPECT_EQ(consumer_->counters().last_truncations.at(partition_),
              (Truncation{Offset{3}, Offset{8}}));
}

TEST_F(ConsumerTest, KeepsAnOffsetWhoseEpochNoLeaderHasHad) {
    broker_.append(0, batch_of(0, 5));
    make({.out_of_range = OutOfRange::latest, .detects_truncation = true});

    consumer_->assign({{partition_, Offset{2}, LeaderEpoch{9}}});

    EXPECT_EQ(take(3), numbers(2, 5));
    EXPECT_TRUE(consumer_->counters().last_truncations.empty());
}

TEST_F(ConsumerTest, ReadsEveryCodecFromTheBeginning) {
    using protocol::Compression;
    int next = 0;
    for (const Compression codec : {Compression::none,
                                    Compression::gzip,
                                    Compression::snappy,
                                    Compression::lz4,
                                    Compression::zstd}) {
        broker_.append(0, batch_of(next, 10, codec));
        next += 10;
    }
    make({});

    consumer_->assign({{partition_, Earliest{}}});

    EXPECT_EQ(take(50), numbers(0, 50));
    EXPECT_EQ(consumer_->position(partition_), Offset{50});
    EXPECT_EQ(consumer_->high_watermark(partition_), Offset{50});
}

TEST_F(ConsumerTest, DiscardsTheFetchedRecordsOfARemovedPartition) {
    broker_.append(0, batch_of(0, 10));
    make({});
    consumer_->add({partition_, Earliest{}});
    ASSERT_EQ(poll(3)->size(), 3U);

    consumer_->remove(partition_);

    EXPECT_TRUE(poll()->empty());
}

TEST_F(ConsumerTest, KeepsItsPlaceIfOutdatedMetadataShowsADeletedTopic) {
    broker_.append(0, batch_of(0, 10));
    make({.out_of_range = OutOfRange::earliest});
    consumer_->add({partition_, Earliest{}});
    ASSERT_EQ(take(10), numbers(0, 10));

    const Uuid present_id = std::exchange(broker_.orders_id, Uuid{6, 6});
    broker_.fetch_errors.assign(1000, WireError::unknown_topic_id);
    ASSERT_TRUE(run_until(
        [&] { return broker_.fetched.back().topics.front().topic_id == broker_.orders_id; }));
    broker_.orders_id = present_id;
    broker_.fetch_errors.assign(1, WireError::unknown_topic_id);
    broker_.append(0, batch_of(10, 5));

    EXPECT_EQ(take(5), numbers(10, 15));
}

// Node 1 has the offsets 0 to 9, and the client takes its metadata from there.
class TwoBrokersTest : public ConsumerTest {
protected:
    TwoBrokersTest() {
        broker_.append(0, batch_of(0, 10));
        broker_.brokers = {{NodeId{1}, {.host = "broker", .port = 9092}}, {NodeId{2}, second_at_}};
        second_.brokers = broker_.brokers;
        second_.logs[0];
        second_server_.emplace(broker_runtimes_.front(), rpc::ServerLimits{}, second_);
        EXPECT_TRUE(second_server_->listen({.name = "PLAINTEXT", .endpoint = second_at_}));
    }

    // Metadata below version 7 has no leader epochs.
    void hide_epochs() {
        broker_.logs[0].leader_epoch = second_.logs[0].leader_epoch = no_leader_epoch;
    }

    void expect_to_stay_at_20() {
        EXPECT_TRUE(poll(1000, Duration::seconds(10))->empty());
        EXPECT_FALSE(broker_.fetched.empty());
        EXPECT_EQ(consumer_->position(partition_), Offset{20});
    }

    const runtime::Endpoint second_at_{.host = "broker", .port = 9093};
    FakeBroker second_{second_at_};
    std::optional<rpc::Server> second_server_;
};

TEST_F(TwoBrokersTest, KeepsItsPositionIfAnOutdatedLeaderLacksIt) {
    second_.logs[0].leader_epoch = LeaderEpoch{1};
    make({});

    consumer_->add({partition_, Offset{20}, LeaderEpoch{1}});

    expect_to_stay_at_20();
}

TEST_F(TwoBrokersTest, KeepsAPositionWithoutAnEpochIfAnOutdatedLeaderLacksIt) {
    second_.logs[0].leader_epoch = LeaderEpoch{1};
    make({.out_of_range = OutOfRange::earliest});

    consumer_->add({partition_, Offset{20}});

    expect_to_stay_at_20();
}

TEST_F(TwoBrokersTest, KeepsItsPositionIfALeaderIsOlderThanTheRecordsThatItHasRead) {
    const FakeBroker::Log outdated = broker_.logs[0];
    broker_.logs[0].leader_epoch = second_.logs[0].leader_epoch = LeaderEpoch{1};
    broker_.append(0, batch_of(10, 10));
    broker_.logs[0].leader_epoch = LeaderEpoch{0};
    make({.out_of_range = OutOfRange::earliest});
    consumer_->add({partition_, Earliest{}});
    ASSERT_EQ(take(20), numbers(0, 20));

    broker_.logs[0] = outdated;

    expect_to_stay_at_20();
}

TEST_F(TwoBrokersTest, KeepsItsPositionIfAnOutdatedLeaderIsNewerThanItsLastRecord) {
    broker_.logs[0].leader_epoch = LeaderEpoch{1};
    second_.logs[0].leader_epoch = LeaderEpoch{2};
    make({.out_of_range = OutOfRange::earliest});

    consumer_->add({partition_, Offset{20}, LeaderEpoch{0}});

    expect_to_stay_at_20();
}

TEST_F(TwoBrokersTest, KeepsItsPositionWithoutEpochsIfABrokerNamesAnotherLeader) {
    hide_epochs();
    second_.logs[0].leader = NodeId{2};
    make({});

    consumer_->add({partition_, Offset{20}, LeaderEpoch{1}});

    expect_to_stay_at_20();
}

TEST_F(TwoBrokersTest, KeepsItsPositionWhileABrokerCannotConfirmTheLeader) {
    second_server_.reset();
    make({});

    consumer_->add({partition_, Offset{20}, LeaderEpoch{1}});

    expect_to_stay_at_20();
}

TEST_F(TwoBrokersTest, ResetsADeletedOffsetWhileAnotherBrokerIsUnreachable) {
    second_server_.reset();
    broker_.logs[0].start = 5;
    make({.out_of_range = OutOfRange::earliest});

    consumer_->add({partition_, Offset{3}});

    EXPECT_EQ(take(5), numbers(5, 10));
}

TEST_F(TwoBrokersTest, ResetsADeletedOffsetWithoutEpochs) {
    hide_epochs();
    broker_.logs[0].start = 5;
    make({.out_of_range = OutOfRange::earliest});

    consumer_->add({partition_, Offset{3}, LeaderEpoch{0}});

    EXPECT_EQ(take(5), numbers(5, 10));
}

TEST_F(TwoBrokersTest, ResetsAnOffsetWhoseEpochIsFromADeletedTopic) {
    make({.out_of_range = OutOfRange::earliest});

    consumer_->add({partition_, Offset{20}, LeaderEpoch{4}});

    EXPECT_EQ(take(10), numbers(0, 10));
}

TEST_F(TwoBrokersTest, DoesNotGoBackWithoutEpochsIfTheNextLeaderStillHasItsOffset) {
    hide_epochs();
    second_.append(0, batch_of(0, 10));
    broker_.logs[0].start = 8;
    make({.out_of_range = OutOfRange::earliest});
    consumer_->add({partition_, Offset{5}});
    ASSERT_TRUE(run_until([&] { return broker_.fetched.size() == 2; }));

    broker_.logs[0].leader = second_.logs[0].leader = NodeId{2};

    EXPECT_EQ(take(5), numbers(5, 10));
}

TEST_F(ConsumerTest, DoesNotGoBackIfItsLeaderRestartsWithAnEarlierLogStart) {
    broker_.append(0, batch_of(0, 10));
    broker_.logs[0].start = 8;
    make({.out_of_range = OutOfRange::earliest});
    consumer_->add({partition_, Offset{5}, LeaderEpoch{0}});
    ASSERT_TRUE(run_until([&] { return broker_.fetched.size() == 2; }));

    broker_.logs[0].start = 0;
    broker_.logs[0].leader_epoch = LeaderEpoch{2};

    EXPECT_EQ(take(5), numbers(5, 10));
}

TEST_F(ConsumerTest, HasNoLeaderEpochToCommitUntilItReadsFromAnOffsetWithoutOne) {
    broker_.append(0, batch_of(0, 5));
    make({.out_of_range = OutOfRange::earliest});

    consumer_->add({partition_, Offset{5}, no_leader_epoch});

    EXPECT_TRUE(poll(1000, Duration::milliseconds(100))->empty());
    EXPECT_EQ(consumer_->leader_epoch(partition_), no_leader_epoch);
    broker_.append(0, batch_of(5, 5));
    EXPECT_EQ(take(5), numbers(5, 10));
    EXPECT_EQ(consumer_->leader_epoch(partition_), LeaderEpoch{0});
}

TEST_F(TwoBrokersTest, KeepsTheEpochOfItsLastRecordWhileItDoubtsALeader) {
    make({.out_of_range = OutOfRange::earliest});
    consumer_->add({partition_, Offset{0}, no_leader_epoch});
    ASSERT_EQ(poll(3)->size(), 3U);
    // Node 2 lacks the records. The brokers disagree on its epoch, so its refusal stays in doubt.
    broker_.logs[0].leader = second_.logs[0].leader = NodeId{2};
    broker_.logs[0].leader_epoch = LeaderEpoch{1};
    second_.logs[0].leader_epoch = LeaderEpoch{2};
    broker_.fetch_errors.assign(1000, WireError::not_leader_or_follower);
    ASSERT_TRUE(run_until([&] { return second_.fetched.size() == 2; }));

    ASSERT_EQ(take(7), numbers(3, 10));

    EXPECT_EQ(consumer_->position(partition_), Offset{10});
    EXPECT_EQ(consumer_->leader_epoch(partition_), LeaderEpoch{0});
}

TEST_F(ConsumerTest, TakesTheLeaderEpochOfAMarkerThatItHasPassed) {
    broker_.append(0, batch_of(0, 2));
    broker_.logs[0].leader_epoch = LeaderEpoch{3};
    protocol::BatchBuilder marker({.is_control = true});
    marker.append({});
    broker_.append(0, marker.build());
    make({});
    consumer_->add({partition_, Earliest{}});

    ASSERT_EQ(take(2), numbers(0, 2));

    EXPECT_EQ(consumer_->position(partition_), Offset{3});
    EXPECT_EQ(consumer_->leader_epoch(partition_), LeaderEpoch{3});
}

TEST_F(ConsumerTest, StartsInTheMiddleOfABatch) {
    broker_.append(0, batch_of(0, 10));
    make({});

    consumer_->assign({{partition_, Offset{7}}});

    EXPECT_EQ(take(3), numbers(7, 10));
}

TEST_F(ConsumerTest, ReturnsAtMostTheRequestedRecordsAndSkipsNone) {
    broker_.append(0, batch_of(0, 10));
    make({});
    consumer_->assign({{partition_, Offset{0}}});

    const Result first = poll(3);
    const Offset position = *consumer_->position(partition_);
    const Result second = poll(100);

    EXPECT_EQ(first->size(), 3U);
    EXPECT_EQ(position, Offset{3});
    EXPECT_EQ(second->size(), 7U);
    EXPECT_EQ(second->front().offset, Offset{3});
}

TEST_F(ConsumerTest, WaitsForRecordsFromTheEnd) {
    broker_.append(0, batch_of(0, 10));
    make({});
    consumer_->assign({{partition_, Latest{}}});

    EXPECT_TRUE(poll(10, Duration::milliseconds(50))->empty());
    broker_.append(0, batch_of(10, 2));

    EXPECT_EQ(take(2), numbers(10, 12));
}

TEST_F(ConsumerTest, PrefetchesWithoutGapsOrDuplicates) {
    for (int i = 0; i < 100; ++i)
        broker_.append(0, batch_of(i * 10, 10));
    make({.partition_fetch_bytes_max = 500});

    consumer_->assign({{partition_, Offset{0}}});

    EXPECT_EQ(take(1000), numbers(0, 1000));
    EXPECT_GT(consumer_->counters().fetch_count, 10U);
}

TEST_F(ConsumerTest, RetriesRetriableErrors) {
    broker_.append(0, batch_of(0, 10));
    broker_.fetch_errors = {WireError::not_leader_or_follower,
                            WireError::unknown_topic_or_partition,
                            WireError::offset_not_available};
    make({});

    consumer_->assign({{partition_, Offset{0}}});

    EXPECT_EQ(take(10), numbers(0, 10));
    EXPECT_GE(broker_.metadata_count, 3);
}

TEST_F(ConsumerTest, BacksOffWhileTheSameLeaderReturnsAnError) {
    broker_.fetch_errors.assign(1'000, WireError::kafka_storage_error);
    make({});
    consumer_->assign({{partition_, Offset{0}}});

    ignore(poll(1, Duration::milliseconds(300)), "it has no records");

    EXPECT_LE(broker_.fetched.size(), 20U);
}

TEST_F(ConsumerTest, ReturnsOtherErrors) {
    broker_.fetch_errors = {WireError::topic_authorization_failed};
    make({});
    consumer_->assign({{partition_, Offset{0}}});

    const Result result = poll();

    ASSERT_FALSE(result.has_value());
    EXPECT_EQ(result.error().code, WireError::topic_authorization_failed);
}

TEST_F(ConsumerTest, ResetsAnOffsetOutOfRange) {
    broker_.append(0, batch_of(0, 10));
    broker_.append(0, batch_of(10, 10));
    broker_.logs[0].start = 10;
    make({.out_of_range = OutOfRange::earliest});

    consumer_->assign({{partition_, Offset{3}}});

    EXPECT_EQ(take(10), numbers(10, 20));
    EXPECT_EQ(consumer_->counters().reset_count, 1U);
}

TEST_F(ConsumerTest, ReturnsOutOfRangeWithoutAResetPolicy) {
    make({.out_of_range = OutOfRange::fail});
    consumer_->assign({{partition_, Offset{3}}});

    const Result result = poll();

    ASSERT_FALSE(result.has_value());
    EXPECT_EQ(result.error().cause, Cause::out_of_range);
}

TEST_F(ConsumerTest, RejectsABatchWithAWrongChecksum) {
    broker_.append(0, batch_of(0, 2));
    broker_.append(0, batch_of(2, 2));
    std::vector<std::uint8_t> damaged(broker_.logs[0].batches[1].view().begin(),
                                      broker_.logs[0].batches[1].view().end());
    damaged.back() ^= 1;
    broker_.logs[0].batches[1] = Bytes::from(std::move(damaged));
    make({});
    consumer_->assign({{partition_, Offset{0}}});

    EXPECT_EQ(take(2), numbers(0, 2));
    const Result result = poll();

    ASSERT_FALSE(result.has_value());
    EXPECT_EQ(result.error().cause, Cause::corrupt);
    EXPECT_NE(result.error().detail.find("offset 2"), std::string::npos) << result.error().detail;
}

TEST_F(ConsumerTest, SkipsControlBatches) {
    broker_.append(0, batch_of(0, 1));
    broker_.append(0,
                   protocol::single_record_batch({.is_transactional = true,
                                                  .is_control = true,
                                                  .producer_id = ProducerId{1},
                                                  .producer_epoch = ProducerEpoch{0}},
                                                 {.key = as_bytes("\0\0\0\1")}));
    broker_.append(0, batch_of(2, 1));
    make({});

    consumer_->assign({{partition_, Offset{0}}});

    EXPECT_EQ(take(2), (std::vector<std::string>{"0", "2"}));
    EXPECT_EQ(consumer_->position(partition_), Offset{3});
}

TEST_F(ConsumerTest, SeekDiscardsFetchedRecords) {
    broker_.append(0, batch_of(0, 10));
    make({});
    consumer_->assign({{partition_, Offset{0}}});
    ASSERT_EQ(poll(2)->size(), 2U);

    consumer_->seek(partition_, Offset{5});

    EXPECT_EQ(take(5), numbers(5, 10));
}

TEST_F(ConsumerTest, ReturnsRecordsOfAllPartitions) {
    broker_.append(0, batch_of(0, 10));
    broker_.append(1, batch_of(100, 10));
    make({});
    const TopicPartition other{"orders", PartitionIndex{1}};

    consumer_->assign({{partition_, Offset{0}}, {other, Offset{0}}});

    EXPECT_EQ(take(20).size(), 20U);
    EXPECT_EQ(consumer_->position(partition_), Offset{10});
    EXPECT_EQ(consumer_->position(other), Offset{10});
}

TEST_F(ConsumerTest, FetchesPartitionsInTurnIfTheyDoNotFitIntoOneResponse) {
    make({.fetch_bytes_max = 1, .partition_fetch_bytes_max = 1});
    for (std::int32_t partition = 0; partition < 4; ++partition) {
        for (int i = 0; i < 10; ++i)
            broker_.append(partition, batch_of(partition, 1));
        consumer_->add({{"orders", PartitionIndex{partition}}, Offset{0}});
    }

    const std::vector<std::string> values = take(8);

    EXPECT_EQ(values, (std::vector<std::string>{"0", "1", "2", "3", "0", "1", "2", "3"}));
}

TEST_F(ConsumerTest, FetchesNothingWhileItIsThrottled) {
    broker_.throttle_time = Duration::seconds(60);
    make({});

    consumer_->assign({{partition_, Earliest{}}});
    world_.run_for(Duration::seconds(59));

    EXPECT_EQ(consumer_->counters().fetch_count, 1U);
    world_.run_for(Duration::seconds(2));
    EXPECT_EQ(broker_.fetched.size(), 2U);
}

}  // namespace
}  // namespace glasslog::client
