// Transactional producers and processors against a real broker in a simulated world. Faults of
// whole clusters are in scenarios/regressions/transactions-swarm.scenario.

#include "core/client/admin/admin.hpp"
#include "core/client/transaction/processor.hpp"
#include "tests/core/client/nodes.hpp"

#include <gmock/gmock.h>

#include <list>

namespace glasslog::client {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

class TransactionTest : public testing::Test {
protected:
    using Result = Expected<void, ClientError>;
    using Values = std::vector<std::string>;

    TransactionTest() : world_({.seed = 5}) {
        broker_ = world_.add_node({.name = "broker"}, [](const auto& runtimes) {
            return std::make_unique<BrokerNode>(runtimes);
        });
        client_ = world_.add_node({.name = "client"}, [this](const auto& runtimes) {
            runtime_.emplace(runtimes.front());
            return std::make_unique<ClientNode>();
        });
        world_.start(broker_);
        world_.start(client_);
        world_.run_for(Duration::seconds(1));
        Admin admin(*runtime_, cluster_);
        for (const char* const topic : {"in", "out"}) {
            EXPECT_TRUE(result_of<CreatedTopic>([&](auto done) {
                admin.create_topic({.name = topic, .partition_count = 1}, std::move(done));
            }));
        }
    }

    template <typename T, typename Call>
    Expected<T, ClientError> result_of(Call start) {
        std::optional<Expected<T, ClientError>> result;
        start([&result](Expected<T, ClientError> given) { result.emplace(std::move(given)); });
        CHECK(world_.run_until([&result] { return result.has_value(); }, Duration::seconds(300)));
        return std::move(*result);
    }

    template <typename Client>
    Result call(Client& client, void (Client::*function)(ClientDone<void>)) {
        return result_of<void>([&](auto done) { (client.*function)(std::move(done)); });
    }

    Result commit(Producer& producer) { return call(producer, &Producer::commit_transaction); }

    Result abort(Producer& producer) { return call(producer, &Producer::abort_transaction); }

    Producer& start(const std::string& id = "shop") {
        config_.transactional_id = id;
        Producer& producer = producers_.emplace_back(*runtime_, cluster_, config_);
        EXPECT_TRUE(call(producer, &Producer::init_transactions));
        return producer;
    }

    static NewRecord record(const std::string& topic, std::string_view value) {
        return {.topic = topic, .value = Bytes::copy_of(as_bytes(value))};
    }

    // Waits until the record is stored.
    Expected<RecordPlace, ClientError> store(Producer& producer, const std::string& value) {
        return result_of<RecordPlace>([&](auto done) {
            EXPECT_TRUE(producer.produce(record("in", value), std::move(done)));
        });
    }

    Values poll(auto& consumer) {
        Values values;
        const auto records = result_of<std::vector<ConsumedRecord>>(
            [&](auto done) { consumer.poll(100, Duration::seconds(5), std::move(done)); });
        EXPECT_TRUE(records);
        for (const ConsumedRecord& one : *records)
            values.emplace_back(as_text(one.value->view()));
        return values;
    }

    Values read(const std::string& topic,
                ConsumerConfig config = {.isolation = Isolation::read_committed}) {
        Consumer consumer(*runtime_, cluster_, config);
        consumer.assign({{{topic, PartitionIndex(0)}, Earliest{}}});
        return poll(consumer);
    }

    // Replaces the topic "in" by one with the records "x" and "y", while the client is paused.
    void recreate_input() {
        std::optional<runtime::Runtime> other;
        world_.pause(client_);
        world_.start(world_.add_node({.name = "operator"}, [&other](const auto& runtimes) {
            other.emplace(runtimes.front());
            return std::make_unique<ClientNode>();
        }));
        world_.run_for(Duration::milliseconds(10));
        Admin admin(*other, cluster_);
        EXPECT_TRUE(result_of<void>([&](auto done) { admin.delete_topic("in", std::move(done)); }));
        EXPECT_TRUE(result_of<CreatedTopic>([&](auto done) {
            admin.create_topic({.name = "in", .partition_count = 1}, std::move(done));
        }));
        Producer producer(*other, cluster_, {});
        EXPECT_TRUE(store(producer, "x") && store(producer, "y"));
        world_.resume(client_);
    }

    ProcessorConfig processor_config() const {
        return {{.topics = {"in"}}, {.group_id = "billing"}, {.transactional_id = "copy"}};
    }

    sim::World world_;
    NodeId broker_;
    NodeId client_;
    std::optional<runtime::Runtime> runtime_;
    ClusterConfig cluster_{.bootstrap = {{"broker", 9092}},
                           .request_timeout = Duration::seconds(2)};
    ProducerConfig config_{.transaction_timeout = Duration::seconds(30),
                           .blocking_time_max = Duration::seconds(5)};
    std::list<Producer> producers_;
};

TEST_F(TransactionTest, ReadCommittedSkipsAbortedRecordsAndStopsAtOpenOnes) {
    Producer& first = start();
    Producer& second = start("other");
    EXPECT_TRUE(store(first, "aborted"));
    EXPECT_TRUE(store(second, "between"));
    EXPECT_TRUE(abort(first));
    EXPECT_TRUE(store(first, "committed"));
    EXPECT_TRUE(commit(second));
    EXPECT_TRUE(commit(first));
    EXPECT_TRUE(store(first, "open"));

    EXPECT_THAT(read("in"), ElementsAre("between", "committed"));
    EXPECT_THAT(read("in", {}), ElementsAre("aborted", "between", "committed", "open"));
}

TEST_F(TransactionTest, OnePollPassesManyFetchesWithoutVisibleRecords) {
    Producer& producer = start();
    for (int i = 0; i < 5; ++i)
        EXPECT_TRUE(store(producer, "aborted") && abort(producer));
    EXPECT_TRUE(store(producer, "committed") && commit(producer));

    const Values values =
        read("in", {.isolation = Isolation::read_committed, .partition_fetch_bytes_max = 1});

    EXPECT_THAT(values, ElementsAre("committed"));
}

TEST_F(TransactionTest, RejectsRecordsBeforeItIsInitialized) {
    Producer producer(*runtime_, cluster_, {.transactional_id = "shop"});

    const Result accepted = producer.produce(record("in", "a"), {});

    EXPECT_THAT(accepted.error().text(), testing::HasSubstr("call init_transactions first"));
}

TEST_F(TransactionTest, ARecordThatFailsPreventsTheCommit) {
    config_.delivery_timeout = Duration::seconds(3);
    Producer& producer = start();
    EXPECT_TRUE(store(producer, "a"));
    EXPECT_TRUE(producer.produce(record("missing", "b"), {}));

    EXPECT_FALSE(commit(producer));

    EXPECT_EQ(producer.transaction_state(), TransactionState::must_abort);
    EXPECT_TRUE(abort(producer) && store(producer, "c") && commit(producer));
    EXPECT_THAT(read("in"), ElementsAre("c"));
}

TEST_F(TransactionTest, AReplacedProducerIsFenced) {
    Producer& zombie = start();
    EXPECT_TRUE(store(zombie, "old"));
    Producer& successor = start();
    EXPECT_TRUE(store(successor, "new"));

    EXPECT_FALSE(commit(zombie));
    EXPECT_EQ(abort(zombie).error().code, protocol::WireError::producer_fenced);

    EXPECT_EQ(zombie.transaction_state(), TransactionState::fenced);
    EXPECT_TRUE(commit(successor));
    EXPECT_THAT(read("in"), ElementsAre("new"));
}

TEST_F(TransactionTest, ContinuesAfterATimeoutOfItsTransaction) {
    Producer& producer = start();
    EXPECT_TRUE(store(producer, "late"));
    world_.run_for(Duration::seconds(31));

    EXPECT_FALSE(commit(producer));

    EXPECT_TRUE(abort(producer) && store(producer, "next") && commit(producer));
    EXPECT_THAT(read("in"), ElementsAre("next"));
}

TEST_F(TransactionTest, ACommitWithoutAResponseCanOnlyBeRepeated) {
    Producer& producer = start();
    EXPECT_TRUE(store(producer, "a"));
    const sim::FaultId cut = world_.inject(sim::CutOneWay{broker_, client_});
    EXPECT_THAT(commit(producer).error().text(), testing::HasSubstr("may be committed"));
    world_.heal(cut);

    EXPECT_FALSE(abort(producer));
    EXPECT_FALSE(producer.produce(record("in", "b"), {}));

    world_.run_for(Duration::seconds(10));
    EXPECT_TRUE(commit(producer));
    EXPECT_THAT(read("in"), ElementsAre("a"));
}

TEST_F(TransactionTest, AProcessorRepeatsAPollThatWasNotCommitted) {
    ProcessorConfig config = processor_config();
    config.group.fetching.out_of_range = OutOfRange::latest;
    Processor processor(*runtime_, cluster_, config);
    EXPECT_THAT(poll(processor), IsEmpty());
    Producer plain(*runtime_, cluster_, {});
    EXPECT_TRUE(store(plain, "a"));
    EXPECT_THAT(poll(processor), ElementsAre("a"));
    EXPECT_TRUE(processor.produce(record("out", "first try")));
    world_.run_for(Duration::seconds(1));

    EXPECT_THAT(poll(processor), ElementsAre("a"));

    EXPECT_TRUE(processor.produce(record("out", "second try")));
    EXPECT_TRUE(call(processor, &Processor::commit));
    EXPECT_THAT(poll(processor), IsEmpty());
    EXPECT_THAT(read("out"), ElementsAre("second try"));
}

TEST_F(TransactionTest, AProcessorStartsAgainInATopicThatWasRecreated) {
    Processor processor(*runtime_, cluster_, processor_config());
    EXPECT_TRUE(store(producers_.emplace_back(*runtime_, cluster_, config_), "old"));
    EXPECT_THAT(poll(processor), ElementsAre("old"));
    EXPECT_TRUE(call(processor, &Processor::commit));
    Admin admin(*runtime_, cluster_);

    EXPECT_TRUE(result_of<void>([&](auto done) { admin.delete_topic("in", std::move(done)); }));
    EXPECT_TRUE(result_of<CreatedTopic>([&](auto done) {
        admin.create_topic({.name = "in", .partition_count = 1}, std::move(done));
    }));
    EXPECT_TRUE(store(producers_.emplace_back(*runtime_, cluster_, config_), "new"));

    EXPECT_THAT(poll(processor), ElementsAre("new"));
}

TEST_F(TransactionTest, RefusesAnOffsetOfADeletedTopicAlsoBesideOneWithoutAnId) {
    Processor processor(*runtime_, cluster_, processor_config());
    EXPECT_TRUE(store(producers_.emplace_back(*runtime_, cluster_, config_), "old"));
    EXPECT_THAT(poll(processor), ElementsAre("old"));
    GroupCommit late = *processor.consumer().prepare_commit(processor.consumer().positions());
    late.offsets[{"out", PartitionIndex(0)}] = {Offset(0)};
    Producer& producer = start();
    recreate_input();

    const Result sent =
        result_of<void>([&](auto done) { producer.send_offsets(late, std::move(done)); });

    ASSERT_FALSE(sent);
    EXPECT_EQ(sent.error().code, protocol::WireError::unknown_topic_id);
    EXPECT_FALSE(commit(producer));
}

TEST_F(TransactionTest, AFetchedOffsetOfADeletedTopicSkipsNothingInTheNewOne) {
    Processor first(*runtime_, cluster_, processor_config());
    EXPECT_TRUE(store(producers_.emplace_back(*runtime_, cluster_, config_), "old"));
    EXPECT_THAT(poll(first), ElementsAre("old"));
    EXPECT_TRUE(call(first, &Processor::commit) && call(first, &Processor::close));
    Processor second(*runtime_, cluster_, processor_config());
    const auto has_offset = [&second] { return !second.consumer().positions().empty(); };

    const auto records = result_of<std::vector<ConsumedRecord>>([&](auto done) {
        second.poll(100, Duration::seconds(20), std::move(done));
        EXPECT_TRUE(world_.run_until(has_offset, Duration::seconds(10)));
        recreate_input();
    });

    EXPECT_EQ(records->size(), 2U);
}

TEST_F(TransactionTest, AnAbortedPollOfADeletedTopicSkipsNothingInTheNewOne) {
    Processor processor(*runtime_, cluster_, processor_config());
    Producer plain(*runtime_, cluster_, {});
    EXPECT_TRUE(store(plain, "a"));
    EXPECT_THAT(poll(processor), ElementsAre("a"));
    EXPECT_TRUE(call(processor, &Processor::commit));
    EXPECT_TRUE(store(plain, "b"));
    EXPECT_THAT(poll(processor), ElementsAre("b"));

    recreate_input();
    world_.run_for(Duration::seconds(2));

    EXPECT_THAT(poll(processor), ElementsAre("x", "y"));
}

TEST_F(TransactionTest, AProcessorCannotCommitAfterARejectedResult) {
    Producer plain(*runtime_, cluster_, {});
    EXPECT_TRUE(store(plain, "a"));
    Processor processor(*runtime_, cluster_, processor_config());
    EXPECT_THAT(poll(processor), ElementsAre("a"));
    EXPECT_FALSE(processor.produce(record("out", std::string(2'000'000, 'x'))));

    EXPECT_EQ(call(processor, &Processor::commit).error().cause, Cause::too_large);

    EXPECT_THAT(poll(processor), ElementsAre("a"));
}

TEST_F(TransactionTest, AProcessorThatWasRemovedFromItsGroupCannotCommit) {
    Producer plain(*runtime_, cluster_, {});
    EXPECT_TRUE(store(plain, "a"));
    ProcessorConfig config = processor_config();
    config.group.poll_interval_max = Duration::seconds(7);
    Processor processor(*runtime_, cluster_, config);
    EXPECT_THAT(poll(processor), ElementsAre("a"));
    EXPECT_TRUE(processor.produce(record("out", "late")));
    world_.run_for(Duration::seconds(10));

    EXPECT_FALSE(call(processor, &Processor::commit));

    EXPECT_TRUE(call(processor, &Processor::close));
    EXPECT_THAT(read("out"), IsEmpty());
}

}  // namespace
}  // namespace glasslog::client
