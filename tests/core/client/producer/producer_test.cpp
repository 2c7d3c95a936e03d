#include "core/client/producer/producer.hpp"

#include "core/base/random.hpp"
#include "tests/core/client/rig.hpp"

#include <gmock/gmock.h>

#include <algorithm>
#include <optional>

namespace glasslog::client {
namespace {

using protocol::WireError;
using Fate = FakeBroker::Fate;

class ProducerTest : public ClientRoomTest {
protected:
    using Result = Expected<RecordPlace, ClientError>;

    void TearDown() override {
        producer_.reset();
        ClientRoomTest::TearDown();
    }

    void make(const ProducerConfig& config) {
        ClusterConfig cluster = cluster_config();
        if (request_timeout_) cluster.request_timeout = *request_timeout_;
        producer_ = std::make_unique<Producer>(runtime(), cluster, config);
    }

    // Fetches metadata and the producer id, so that later batches are sent as soon as they are
    // ready.
    void make_warm(const ProducerConfig& config) {
        make(config);
        results_.clear();
        ASSERT_TRUE(produce("warm"));
        ASSERT_TRUE(await_all());
        results_.clear();
        broker_.produced.clear();
    }

    // The batches after warm-up.
    std::vector<std::string> values() const {
        std::vector<std::string> all = broker_.values(0);
        if (!all.empty() && all.front() == "warm") all.erase(all.begin());
        return all;
    }

    static NewRecord record(const std::string& value) {
        NewRecord made;
        made.topic = "orders";
        made.value = Bytes::copy_of(as_bytes(value));
        return made;
    }

    bool produce(const std::string& value) {
        const std::size_t index = results_.size();
        results_.emplace_back();
        return producer_
            ->produce(record(value),
                      [this, index](Result result) { results_[index].emplace(std::move(result)); })
            .has_value();
    }

    // Pauses between the records, so that each gets its own batch.
    void produce_apart(int count) {
        for (int i = 0; i < count; ++i) {
            ASSERT_TRUE(produce(std::to_string(i)));
            world_.run_for(Duration::microseconds(200));
        }
    }

    bool await_all() {
        return run_until([this] {
            for (const auto& result : results_) {
                if (!result.has_value()) return false;
            }
            return true;
        });
    }

    static std::vector<std::string> numbers(int count) {
        std::vector<std::string> texts;
        for (int i = 0; i < count; ++i)
            texts.push_back(std::to_string(i));
        return texts;
    }

    std::optional<Duration> request_timeout_;
    std::unique_ptr<Producer> producer_;
    std::vector<std::optional<Result>> results_;
};

constexpr ProducerConfig eager{.linger = Duration{}};

TEST_F(ProducerTest, CollectsRecordsInOneBatch) {
    make({.linger = Duration::milliseconds(5)});

    for (int i = 0; i < 10; ++i)
        ASSERT_TRUE(produce(std::to_string(i)));

    ASSERT_TRUE(await_all());
    EXPECT_EQ(broker_.logs[0].batches.size(), 1U);
    EXPECT_EQ(broker_.values(0), numbers(10));
    for (std::size_t i = 0; i < 10; ++i)
        EXPECT_EQ((*results_[i])->offset, Offset{static_cast<std::int64_t>(i)});
}

TEST_F(ProducerTest, StartsANewBatchWhenOneIsFull) {
    make({.batch_bytes = 200, .linger = Duration::seconds(1)});

    for (int i = 0; i < 40; ++i)
        ASSERT_TRUE(produce(std::to_string(i)));

    ASSERT_TRUE(await_all());
    EXPECT_GT(broker_.logs[0].batches.size(), 2U);
    EXPECT_EQ(broker_.values(0), numbers(40));
}

TEST_F(ProducerTest, CompressesWithEveryCodec) {
    using protocol::Compression;
    for (const Compression codec :
         {Compression::gzip, Compression::snappy, Compression::lz4, Compression::zstd}) {
        make({.compression = codec});
        results_.clear();
        const std::string value(1000, 'v');

        ASSERT_TRUE(produce(value));

        ASSERT_TRUE(await_all());
        const Bytes& batch = broker_.logs[0].batches.back();
        EXPECT_EQ(protocol::BatchView::read(batch.view())->compression(), codec);
        EXPECT_EQ(broker_.values(0).back(), value);
    }
}

TEST_F(ProducerTest, KeepsTheOrderWhenABatchIsRetried) {
    for (const Idempotence idempotence : {Idempotence::on, Idempotence::off}) {
        broker_.logs[0] = {};
        make_warm({.idempotence = idempotence, .linger = Duration{}});
        broker_.orders = {{},
                          {Fate::refuse, WireError::not_leader_or_follower},
                          {},
                          {Fate::refuse, WireError::not_enough_replicas}};

        produce_apart(20);

        ASSERT_TRUE(await_all());
        EXPECT_EQ(values(), numbers(20));
        EXPECT_GT(producer_->counters().retry_count, 0U);
    }
}

TEST_F(ProducerTest, ExplainsATimeoutThatTheLeaderReports) {
    make_warm({.linger = Duration{}, .delivery_timeout = Duration::seconds(1)});
    broker_.orders = {{Fate::refuse, WireError::request_timed_out}};
    const sim::FaultId pause = world_.inject(sim::Pause{*world_.find_node("broker")});

    ASSERT_TRUE(produce("late"));
    world_.run_for(Duration::seconds(2));
    world_.heal(pause);

    ASSERT_TRUE(await_all());
    const std::string text = results_.back()->error().text();
    EXPECT_NE(text.find("waits for all in-sync replicas"), std::string::npos) << text;
}

TEST_F(ProducerTest, WritesNoDuplicatesWhenResponsesAreLost) {
    make_warm(eager);
    broker_.orders = {{}, {}, {Fate::drop, {}}, {}, {}, {Fate::drop, {}}};

    produce_apart(30);

    ASSERT_TRUE(await_all());
    EXPECT_EQ(values(), numbers(30));
    for (std::size_t i = 0; i < 30; ++i)
        EXPECT_EQ((*results_[i])->offset, Offset{static_cast<std::int64_t>(i) + 1});
}

TEST_F(ProducerTest, StartsANewProducerEpochAfterAFailedBatch) {
    make_warm(eager);
    broker_.orders = {{}, {Fate::refuse, WireError::message_too_large}};

    produce_apart(5);

    ASSERT_TRUE(await_all());
    EXPECT_EQ(producer_->counters().failed_count, 1U);
    EXPECT_EQ(results_[1]->error().code, WireError::message_too_large);
    EXPECT_EQ(values(), (std::vector<std::string>{"0", "2", "3", "4"}));
    const auto last = protocol::BatchView::read(broker_.logs[0].batches.back().view());
    EXPECT_EQ(last->producer_epoch(), ProducerEpoch{1});
}

// A batch that expires may be stored, and so may the next one: it must keep its sequence.
TEST_F(ProducerTest, StoresNothingTwiceAfterAnExpiredBatch) {
    request_timeout_ = Duration::seconds(3);
    make_warm({.linger = Duration{}, .delivery_timeout = Duration::seconds(8)});
    broker_.is_silent = true;
    ASSERT_TRUE(produce("A"));
    world_.run_for(Duration::milliseconds(2700));
    ASSERT_TRUE(produce("B"));
    ASSERT_TRUE(run_until([&] { return results_[0].has_value(); }));

    broker_.is_silent = false;
    ASSERT_TRUE(produce("C"));

    ASSERT_TRUE(await_all());
    EXPECT_EQ(values(), (std::vector<std::string>{"A", "B", "C"}));
    EXPECT_THAT(results_[0]->error().text(), testing::HasSubstr("may be in the log"));
    EXPECT_TRUE(results_[0]->error().may_be_stored);
    EXPECT_TRUE(results_[1]->has_value());
    EXPECT_TRUE(results_[2]->has_value());
}

TEST_F(ProducerTest, ReportsABatchThatTheBrokerDoesNotKnowAnyMore) {
    make_warm(eager);
    broker_.orders = {{Fate::drop, {}}, {Fate::refuse, WireError::out_of_order_sequence_number}};

    ASSERT_TRUE(produce("A"));
    ASSERT_TRUE(await_all());
    ASSERT_TRUE(produce("B"));
    ASSERT_TRUE(await_all());

    EXPECT_EQ(values(), (std::vector<std::string>{"A", "B"}));
    EXPECT_EQ(results_[0]->error().code, WireError::out_of_order_sequence_number);
    EXPECT_THAT(results_[0]->error().text(), testing::HasSubstr("may be in the log"));
}

// Otherwise the application sends the records again, and they are stored twice.
TEST_F(ProducerTest, ReportsThatABatchWithAnInvalidResponseMayBeStored) {
    make_warm(eager);
    broker_.orders = {{Fate::garble, {}}};

    ASSERT_TRUE(produce("A"));
    ASSERT_TRUE(await_all());
    ASSERT_TRUE(produce("B"));
    ASSERT_TRUE(await_all());

    EXPECT_EQ(values(), (std::vector<std::string>{"A", "B"}));
    ASSERT_FALSE(results_[0]->has_value());
    EXPECT_THAT(results_[0]->error().text(), testing::HasSubstr("may be in the log"));
    EXPECT_TRUE(results_[1]->has_value());
}

TEST_F(ProducerTest, ContinuesAfterAnUnknownProducerId) {
    make_warm(eager);
    produce_apart(3);
    ASSERT_TRUE(await_all());
    broker_.logs[0] = {};  // as after a power loss that took the log and what it knew

    broker_.logs[0].next_sequence[broker_.next_producer_id - 1] = 1;
    ASSERT_TRUE(produce("next"));
    ASSERT_TRUE(await_all());

    EXPECT_TRUE(results_[3]->has_value()) << "sent again in a new epoch";
    EXPECT_EQ(values(), std::vector<std::string>{"next"});
}

// The result of each record is right, whatever the broker does.
TEST_F(ProducerTest, StoresEachRecordOnceAndInOrderAfterRandomFailures) {
    const std::vector<FakeBroker::Order> fates{{},
                                               {},
                                               {},
                                               {Fate::drop, {}},
                                               {Fate::lose, {}},
                                               {Fate::garble, {}},
                                               {Fate::refuse, WireError::message_too_large},
                                               {Fate::refuse, WireError::not_enough_replicas},
                                               {Fate::refuse, WireError::not_leader_or_follower}};
    for (std::uint64_t run = 0; run < 300; ++run) {
        std::uint64_t draw = 0;
        const auto next = [&](std::uint64_t count) {
            return static_cast<std::size_t>(below(keyed_draw(run, "fate", "", draw++), count));
        };
        broker_.logs[0] = {};
        broker_.orders.clear();
        make_warm({.linger = Duration{}, .delivery_timeout = Duration::seconds(5)});
        for (std::size_t i = next(30); i > 0; --i)
            broker_.orders.push_back(fates[next(fates.size())]);

        for (int i = 100; i < 130; ++i) {
            ASSERT_TRUE(produce(std::to_string(i)));
            world_.run_for(Duration::microseconds(static_cast<std::int64_t>(next(1000))));
        }

        ASSERT_TRUE(await_all()) << run;
        const std::vector<std::string> stored = values();
        EXPECT_TRUE(std::ranges::is_sorted(stored, std::less_equal<>())) << run;
        for (std::size_t i = 0; i < results_.size(); ++i) {
            const bool is_stored = std::ranges::count(stored, std::to_string(100 + i)) == 1;
            const Result& result = *results_[i];
            const bool is_open =
                !result && result.error().text().find("may be in the log") != std::string::npos;
            EXPECT_TRUE(is_open || is_stored == result.has_value()) << run << ": " << i;
        }
    }
}

TEST_F(ProducerTest, RejectsARecordWhenTheBufferIsFull) {
    make({.linger = Duration::seconds(1), .buffer_bytes_max = 1000});
    while (produce(std::string(100, 'x'))) {
    }
    results_.pop_back();

    const Expected<void, ClientError> refused =
        producer_->produce(record(std::string(100, 'x')), {});

    EXPECT_EQ(refused.error().cause, Cause::full);
    EXPECT_LE(producer_->buffered_bytes(), 1000U);
    ASSERT_TRUE(await_all());
    EXPECT_EQ(producer_->buffered_bytes(), 0U);
    EXPECT_TRUE(produce("again"));
}

TEST_F(ProducerTest, RejectsARecordAboveTheRequestSize) {
    make({.request_bytes_max = 1000});

    const auto refused = producer_->produce(record(std::string(1000, 'x')), {});

    EXPECT_EQ(refused.error().cause, Cause::too_large);
}

TEST_F(ProducerTest, SplitsBatchesThatAreTooLargeForTheTopic) {
    using protocol::Compression;
    broker_.batch_bytes_max = 200;
    for (const Idempotence idempotence : {Idempotence::on, Idempotence::off}) {
        for (const Compression codec : {Compression::none, Compression::gzip}) {
            broker_.logs[0] = {};
            make_warm({.idempotence = idempotence, .compression = codec, .batch_bytes = 1000});

            for (const std::string& value : numbers(1000))
                ASSERT_TRUE(produce(value));

            ASSERT_TRUE(await_all());
            ASSERT_EQ(values(), numbers(1000));
            EXPECT_EQ((*results_.back())->offset, Offset{1000});
            EXPECT_EQ(producer_->buffered_bytes(), 0U);
            EXPECT_LT(broker_.produced.size(), broker_.logs[0].batches.size() + 20);
        }
    }
}

TEST_F(ProducerTest, FailsOnlyTheRecordThatIsTooLargeForTheTopic) {
    broker_.batch_bytes_max = 200;
    make_warm({});

    for (const std::string& value : std::vector<std::string>{"0", "1", std::string(300, 'x'), "2"})
        ASSERT_TRUE(produce(value));

    ASSERT_TRUE(await_all());
    EXPECT_EQ(values(), numbers(3));
    EXPECT_EQ(results_[2]->error().code, WireError::message_too_large);
}

TEST_F(ProducerTest, FailsARecordAfterTheDeliveryTimeout) {
    make({.linger = Duration{}, .delivery_timeout = Duration::seconds(3)});
    for (int i = 0; i < 1000; ++i)
        broker_.orders.push_back({Fate::refuse, WireError::not_leader_or_follower});
    const Instant before = world_.now();

    ASSERT_TRUE(produce("never"));

    ASSERT_TRUE(await_all());
    EXPECT_FALSE(results_[0]->has_value());
    EXPECT_LE(world_.now() - before, Duration::milliseconds(3500));
}

TEST_F(ProducerTest, StillBlamesTheDiskAfterAHandover) {
    make_warm({.linger = Duration{}, .delivery_timeout = Duration::seconds(1)});
    broker_.orders.assign(1000, {Fate::refuse, WireError::not_leader_or_follower});
    broker_.orders.front() = {Fate::refuse, WireError::kafka_storage_error};

    ASSERT_TRUE(produce("never"));

    ASSERT_TRUE(await_all());
    ASSERT_FALSE(results_.back()->has_value());
    EXPECT_EQ(results_.back()->error().code, WireError::kafka_storage_error);
}

TEST_F(ProducerTest, ReportsAnUnknownPartition) {
    make({.delivery_timeout = Duration::seconds(2)});
    NewRecord lost = record("x");
    lost.partition = PartitionIndex{5};
    results_.emplace_back();

    ASSERT_TRUE(producer_->produce(std::move(lost), [this](Result result) {
        results_[0].emplace(std::move(result));
    }));

    ASSERT_TRUE(await_all());
    EXPECT_EQ(results_[0]->error().code, WireError::unknown_topic_or_partition);
    EXPECT_NE(results_[0]->error().detail.find("1 partitions"), std::string::npos);
}

TEST_F(ProducerTest, SendsWithoutLingeringWhenFlushed) {
    make({.linger = Duration::seconds(100)});
    bool is_flushed = false;
    ASSERT_TRUE(produce("now"));

    producer_->flush([&] { is_flushed = true; });

    ASSERT_TRUE(world_.run_until([&] { return is_flushed; }, Duration::seconds(2)));
    EXPECT_TRUE(results_[0]->has_value());
}

TEST_F(ProducerTest, SendsNoSecondBatchBeforeTheFirstIsAcknowledged) {
    make(eager);
    broker_.is_silent = true;

    produce_apart(20);

    EXPECT_EQ(broker_.produced.size(), 1U);
}

TEST_F(ProducerTest, HasAtMostFiveBatchesPerPartitionInFlight) {
    make_warm(eager);
    broker_.is_silent = true;

    produce_apart(20);

    EXPECT_EQ(broker_.produced.size(), 5U);
    EXPECT_EQ(values().size(), 5U);
}

TEST_F(ProducerTest, DistributesRecordsWithoutKeysAndGroupsKeys) {
    for (int partition = 1; partition < 4; ++partition)
        broker_.logs[partition];
    make({.batch_bytes = 200, .linger = Duration::milliseconds(1)});

    for (int i = 0; i < 200; ++i)
        ASSERT_TRUE(produce(std::to_string(i)));
    for (int i = 0; i < 10; ++i) {
        NewRecord keyed = record("k");
        keyed.key = Bytes::copy_of(as_bytes("foobar"));
        ASSERT_TRUE(producer_->produce(std::move(keyed), {}));
    }
    bool is_flushed = false;
    producer_->flush([&] { is_flushed = true; });
    ASSERT_TRUE(run_until([&] { return is_flushed; }));

    int used = 0;
    for (int partition = 0; partition < 4; ++partition) {
        const auto values = broker_.values(partition);
        used += values.empty() ? 0 : 1;
        const auto keyed = std::count(values.begin(), values.end(), "k");
        // murmur2("foobar") without its sign is 1357151166, which is 2 modulo 4.
        EXPECT_EQ(keyed, partition == 2 ? 10 : 0);
    }
    EXPECT_GE(used, 3);
}

TEST_F(ProducerTest, SendsRecordsWithoutKeysToPartitionsThatHaveALeader) {
    broker_.logs[1].leader = no_node;
    make({.batch_bytes = 200});

    for (const std::string& value : numbers(40))
        ASSERT_TRUE(produce(value));

    ASSERT_TRUE(await_all());
    EXPECT_EQ(broker_.values(0), numbers(40));
}

TEST_F(ProducerTest, ReturnsToAPartitionThatHasALeaderAgain) {
    broker_.logs[1].leader = no_node;
    make_warm({.batch_bytes = 200});

    broker_.logs[1].leader = NodeId{1};

    for (const std::string& value : numbers(10)) {
        ASSERT_TRUE(produce(value));
        world_.run_for(Duration::milliseconds(100));
    }
    EXPECT_FALSE(broker_.values(1).empty());
}

TEST_F(ProducerTest, UsesAddedPartitionsAfterTheMaximumAgeOfMetadata) {
    make_warm({.batch_bytes = 200});

    broker_.logs[1];
    world_.run_for(cluster_config().metadata_age_max + Duration::seconds(1));

    produce_apart(10);
    ASSERT_TRUE(await_all());
    EXPECT_FALSE(broker_.values(1).empty());
}

TEST_F(ProducerTest, ReturnsNoOffsetWithAcksZero) {
    make({.acks = Acks::none, .linger = Duration{}});

    produce_apart(10);

    ASSERT_TRUE(await_all());
    ASSERT_TRUE(run_until([&] { return broker_.values(0).size() == 10; }));
    EXPECT_EQ(broker_.values(0), numbers(10));
    EXPECT_EQ((*results_[0])->offset, no_offset);
}

TEST_F(ProducerTest, KeepsItsRequestsInFlightWhileItIsThrottled) {
    request_timeout_ = Duration::seconds(1);
    make_warm(eager);
    broker_.throttle_time = Duration::seconds(5);

    produce_apart(10);

    ASSERT_TRUE(await_all());
    EXPECT_EQ(values(), numbers(10));
    EXPECT_EQ(producer_->counters().retry_count, 0U);
}

TEST_F(ProducerTest, SendsNothingWhileItIsThrottled) {
    broker_.throttle_time = Duration::seconds(5);
    make_warm(eager);

    ASSERT_TRUE(produce("A"));
    world_.run_for(Duration::seconds(4));

    EXPECT_EQ(producer_->counters().request_count, 1U);
    world_.run_for(Duration::seconds(2));
    EXPECT_EQ(values(), std::vector<std::string>{"A"});
}

}  // namespace
}  // namespace glasslog::client
