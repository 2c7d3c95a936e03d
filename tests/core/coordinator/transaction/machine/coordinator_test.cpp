#include "tests/core/coordinator/transaction/machine/transaction_lab.hpp"

#include <gtest/gtest.h>

namespace glasslog::coordinator::transaction {
namespace {

constexpr std::int32_t timeout_ms = 60'000;

class TransactionCoordinatorTest : public testing::Test {
protected:
    void TearDown() override { EXPECT_EQ(lab.violation(), ""); }

    static WireError error_of(const Response& response) {
        const WireError* error = std::get_if<WireError>(&response);
        return error == nullptr ? WireError::none : *error;
    }

    static Producer bumped(Producer producer) { return {producer.id, producer.epoch + 1}; }

    Response init(std::optional<Producer> current = {}, const std::string& id = "t") {
        return lab.ask({id, InitProducer{timeout_ms, current}});
    }

    Response add(Producer producer, Partitions partitions, Addition how = Addition::by_producer) {
        return lab.ask({"t", AddPartitions{producer, std::move(partitions), how}});
    }

    Response end(const EndTransaction& request) { return lab.ask({"t", request}); }

    // A producer with an open transaction in two partitions.
    Producer begin() {
        const Producer producer = std::get<Producer>(init());
        EXPECT_EQ(error_of(add(producer, orders({0, 1}))), WireError::none);
        lab.commit();
        return producer;
    }

    // Begins a transaction with the last epoch of the producer id.
    Producer begin_exhausted() {
        lab.preload("t", {.producer = {ProducerId(7), epoch_max - 1}});
        return begin();
    }

    Transaction described() { return std::get<Transaction>(lab.ask({"t", Describe{}})); }

    TransactionLab lab;
};

TEST_F(TransactionCoordinatorTest, RejectsInvalidIdsAndTimeouts) {
    EXPECT_EQ(error_of(init({}, "")), WireError::invalid_request);
    EXPECT_EQ(error_of(init({}, std::string(32'768, 'x'))), WireError::invalid_request);
    for (const std::int32_t ms : {-1, 0, 900'001})
        EXPECT_EQ(error_of(lab.ask({"t", InitProducer{ms}})),
                  WireError::invalid_transaction_timeout);
    EXPECT_EQ(lab.log_size(), 0U);
}

TEST_F(TransactionCoordinatorTest, ANewProducerAbortsTheTransactionOfTheOldOne) {
    const Producer zombie = begin();

    EXPECT_EQ(error_of(init()), WireError::concurrent_transactions);
    lab.commit();
    EXPECT_EQ(lab.due_markers().at(0).producer, bumped(zombie));
    EXPECT_FALSE(lab.due_markers().at(0).commits);
    lab.settle();

    EXPECT_EQ(std::get<Producer>(init()), bumped(bumped(zombie)));
    EXPECT_EQ(error_of(add(zombie, orders({2}))), WireError::producer_fenced);
    EXPECT_EQ(error_of(end({zombie, true})), WireError::producer_fenced);
    EXPECT_EQ(error_of(init(zombie)), WireError::producer_fenced);
}

TEST_F(TransactionCoordinatorTest, AZombieCannotAbortTheTransactionOfItsSuccessor) {
    const Producer zombie = std::get<Producer>(init());
    begin();

    EXPECT_EQ(error_of(init(zombie)), WireError::producer_fenced);
    EXPECT_EQ(described().phase, Phase::ongoing);
}

TEST_F(TransactionCoordinatorTest, ARepeatedRequestForAnEpochReturnsTheSameOne) {
    const Producer first = std::get<Producer>(init());

    EXPECT_EQ(std::get<Producer>(init(first)), bumped(first));
    EXPECT_EQ(std::get<Producer>(init(first)), bumped(first));
}

TEST_F(TransactionCoordinatorTest, WritesNothingForPartitionsThatAreAlreadyAdded) {
    const Producer producer = begin();

    EXPECT_EQ(error_of(add(producer, orders({1}))), WireError::none);
    EXPECT_EQ(lab.log_size(), 2U);
}

TEST_F(TransactionCoordinatorTest, AddsNoPartitionIfOneIsUnknown) {
    const auto errors = std::get<PartitionErrors>(add(begin(), orders({2, 3}))).at("orders");

    EXPECT_EQ(errors.at(PartitionIndex(2)), WireError::operation_not_attempted);
    EXPECT_EQ(errors.at(PartitionIndex(3)), WireError::unknown_topic_or_partition);
    EXPECT_EQ(described().partitions, orders({0, 1}));
}

TEST_F(TransactionCoordinatorTest, AddsAPartitionForOffsetsOnlyWhenItIsKnown) {
    const Producer producer = begin();

    EXPECT_EQ(error_of(add(producer, orders({3}), Addition::for_offsets)),
              WireError::coordinator_load_in_progress);
    EXPECT_EQ(error_of(add(bumped(producer), orders({3}), Addition::for_offsets)),
              WireError::producer_fenced);
    EXPECT_EQ(error_of(add(producer, orders({2}), Addition::for_offsets)), WireError::none);
    EXPECT_EQ(described().partitions, orders({0, 1, 2}));
}

TEST_F(TransactionCoordinatorTest, VerifiesEachPartitionWithoutAddingIt) {
    const Response response = add(begin(), orders({1, 2}), Addition::verify_only);

    const auto errors = std::get<PartitionErrors>(response).at("orders");
    EXPECT_EQ(errors.at(PartitionIndex(1)), WireError::none);
    EXPECT_EQ(errors.at(PartitionIndex(2)), WireError::transaction_abortable);
    EXPECT_EQ(described().partitions, orders({0, 1}));
}

TEST_F(TransactionCoordinatorTest, SendsMarkersAfterTheCommitAndCompletesAfterTheLast) {
    const Producer producer = begin();

    EXPECT_EQ(std::get<Producer>(end({producer, true})), producer);
    EXPECT_TRUE(lab.due_markers().empty());
    lab.commit();
    lab.mark(0);
    lab.pass(Duration::seconds(3600));
    EXPECT_EQ(described().phase, Phase::prepare_commit);
    EXPECT_EQ(described().partitions, orders({1}));
    EXPECT_EQ(error_of(add(producer, orders({2}))), WireError::concurrent_transactions);
    lab.settle();

    EXPECT_EQ(described().phase, Phase::complete_commit);
    EXPECT_EQ(error_of(end({producer, true})), WireError::none);
    EXPECT_EQ(error_of(end({producer, false})), WireError::invalid_txn_state);
}

TEST_F(TransactionCoordinatorTest, ALateEndDoesNotEndTheNextTransaction) {
    const EndTransaction first{begin(), true, true};
    const Producer next = std::get<Producer>(end(first));
    lab.settle();
    lab.fail_over(0);
    EXPECT_EQ(std::get<Producer>(end(first)), next);
    EXPECT_EQ(error_of(end({first.producer, false, true})), WireError::invalid_txn_state);

    add(next, orders({0}), Addition::by_leader);

    EXPECT_EQ(error_of(end(first)), WireError::producer_fenced);
}

TEST_F(TransactionCoordinatorTest, AnEndFromBeforeTheLastTransactionIsNotARetry) {
    const EndTransaction first{begin(), true, true};
    const Producer next = std::get<Producer>(end(first));
    lab.settle();
    add(next, orders({0}), Addition::by_leader);
    end({next, true, true});
    lab.settle();
    ASSERT_EQ(described().phase, Phase::complete_commit);

    EXPECT_EQ(error_of(end(first)), WireError::producer_fenced);
}

TEST_F(TransactionCoordinatorTest, TheEndOfAnOlderClientIsNotTakenForThatOfAReplacedProducer) {
    const Producer zombie = std::get<Producer>(init());
    const Producer replacement = begin();
    end({replacement, false, false});
    lab.settle();
    ASSERT_EQ(described().producer, bumped(zombie));

    EXPECT_EQ(error_of(end({zombie, false, true})), WireError::producer_fenced);
}

TEST_F(TransactionCoordinatorTest, OnlyVersionFiveCanAbortWithoutATransaction) {
    const Producer producer = std::get<Producer>(init());

    EXPECT_EQ(error_of(end({producer, false})), WireError::invalid_txn_state);
    EXPECT_EQ(error_of(end({producer, true, true})), WireError::invalid_txn_state);
    EXPECT_EQ(std::get<Producer>(end({producer, false, true})), bumped(producer));
    lab.settle();
    EXPECT_EQ(described().phase, Phase::complete_abort);
}

TEST_F(TransactionCoordinatorTest, ChangesTheProducerIdAfterTheLastEpoch) {
    const Producer last = begin_exhausted();

    const Producer next = std::get<Producer>(end({last, true, true}));
    lab.commit();
    lab.fail_over(0);
    EXPECT_EQ(lab.due_markers().at(0).producer, bumped(last));
    EXPECT_EQ(error_of(add(next, orders({0}))), WireError::concurrent_transactions);
    lab.settle();

    EXPECT_NE(next.id, last.id);
    EXPECT_EQ(next.epoch, ProducerEpoch(0));
    EXPECT_EQ(std::get<Producer>(end({last, true, true})), next);
    EXPECT_EQ(error_of(add(next, orders({0}))), WireError::none);
}

TEST_F(TransactionCoordinatorTest, NeverGivesAProducerTheEpochThatFences) {
    const Producer last = begin_exhausted();
    lab.pass(Duration::milliseconds(timeout_ms));
    lab.settle();

    EXPECT_EQ(error_of(end({last, true, true})), WireError::invalid_txn_state);
    EXPECT_EQ(error_of(add(bumped(last), orders({0}))), WireError::producer_fenced);
    const Producer next = std::get<Producer>(init(last));
    EXPECT_EQ(next.epoch, ProducerEpoch(0));
    EXPECT_EQ(std::get<Producer>(init(last)), next);
}

TEST_F(TransactionCoordinatorTest, AReplacedProducerCannotTakeTheEpochThatFencesIt) {
    const Producer zombie = begin();
    EXPECT_EQ(error_of(init()), WireError::concurrent_transactions);
    lab.settle();

    EXPECT_EQ(error_of(end({zombie, false, true})), WireError::producer_fenced);
}

TEST_F(TransactionCoordinatorTest, AnAbortAfterATimeoutAtTheLastEpochGivesANewId) {
    const Producer last = begin_exhausted();
    lab.pass(Duration::milliseconds(timeout_ms));
    lab.settle();

    const Producer next = std::get<Producer>(end({last, false, true}));
    lab.settle();

    EXPECT_NE(next.id, last.id);
    EXPECT_EQ(std::get<Producer>(end({last, false, true})), next);
    EXPECT_EQ(error_of(add(next, orders({0}))), WireError::none);
}

TEST_F(TransactionCoordinatorTest, TheTimeoutCountsFromTheFirstPartitionAcrossAFailOver) {
    const Producer producer = begin();
    lab.pass(Duration::seconds(30));
    add(producer, orders({2}));
    lab.fail_over(1);

    lab.pass(Duration::milliseconds(29'999));
    EXPECT_EQ(described().phase, Phase::ongoing);
    lab.pass(Duration::milliseconds(1));
    lab.settle();

    EXPECT_EQ(described().phase, Phase::complete_abort);
    EXPECT_EQ(error_of(end({producer, true})), WireError::producer_fenced);
}

TEST_F(TransactionCoordinatorTest, RetriesATimeoutThatTheLogHasRefused) {
    begin();
    lab.refuses_appends = true;
    lab.pass(Duration::milliseconds(timeout_ms));
    lab.refuses_appends = false;

    lab.pass(Duration::seconds(1));

    EXPECT_EQ(described().phase, Phase::prepare_abort);
}

TEST_F(TransactionCoordinatorTest, AnUnusedIdExpiresAndFreesItsMemory) {
    lab = TransactionLab({.memory_bytes_max = 1});
    const Producer producer = std::get<Producer>(init());
    EXPECT_EQ(error_of(init({}, "other")), WireError::coordinator_not_available);

    lab.pass(Options().id_expiration);
    lab.fail_over(2);

    EXPECT_EQ(error_of(add(producer, orders({0}))), WireError::invalid_producer_id_mapping);
    EXPECT_EQ(error_of(init({}, "other")), WireError::none);
}

class FullTransactionCoordinatorTest : public TransactionCoordinatorTest {
protected:
    FullTransactionCoordinatorTest() { lab = TransactionLab({.memory_bytes_max = 20'000}); }

    Response start(const std::string& tenant, const std::string& id) {
        lab.pass(Duration::milliseconds(1));
        return lab.ask({.id = id, .body = InitProducer{timeout_ms}, .tenant = tenant});
    }

    // Takes as many ids as it gets, and then adds as many partitions.
    void open_wide_transactions(const std::string& tenant) {
        std::vector<Producer> producers;
        while (producers.size() < 200) {
            const Response started = start(tenant, std::to_string(producers.size()));
            if (error_of(started) != WireError::none) break;
            producers.push_back(std::get<Producer>(started));
        }
        for (std::size_t i = 0; i < producers.size(); ++i) {
            const AddPartitions wide{producers[i], orders({0, 1, 2}), Addition::by_leader};
            lab.ask({std::to_string(i), wide});
        }
    }

    bool is_kept(const std::string& id) const { return lab.state().entries.contains(id); }
};

TEST_F(FullTransactionCoordinatorTest, TheOldestIdleIdsOfTheHeaviestTenantMakeRoom) {
    start("shop", "till");

    for (int i = 0; i < 200; ++i) {
        lab.pass(Duration::seconds(10));
        ASSERT_EQ(error_of(start("flink", std::to_string(i))), WireError::none);
    }
    lab.pass(Duration::milliseconds(1));

    EXPECT_TRUE(is_kept("till"));
    EXPECT_FALSE(is_kept("0"));
    EXPECT_TRUE(is_kept("199"));
    EXPECT_LT(lab.state().memory.total(), 21'000);
}

TEST_F(FullTransactionCoordinatorTest, AnIdWhoseProducerMayStillRetryIsNotEvicted) {
    int count = 0;
    while (count < 200 && error_of(start("flink", std::to_string(count))) == WireError::none)
        ++count;

    EXPECT_LT(count, 50);
    EXPECT_TRUE(is_kept("0"));
}

TEST_F(FullTransactionCoordinatorTest, IdsWithoutATenantAreNotEvicted) {
    for (int i = 0; i < 30; ++i)
        start("", "from-kafka-" + std::to_string(i));

    for (int i = 0; i < 50; ++i) {
        lab.pass(Duration::seconds(600));
        ASSERT_EQ(error_of(start("flink", std::to_string(i))), WireError::none);
    }

    EXPECT_TRUE(is_kept("from-kafka-0"));
    EXPECT_EQ(error_of(start("shop", "till")), WireError::none);
}

TEST_F(FullTransactionCoordinatorTest, AFloodOfUnusedIdsMakesRoomAtOnce) {
    lab = TransactionLab({.memory_bytes_max = 2 << 20});
    start("shop", "till");

    for (int i = 0; i < 200; ++i)
        ASSERT_EQ(error_of(start("flink", std::to_string(i) + std::string(5'000, 'x'))),
                  WireError::none);

    EXPECT_TRUE(is_kept("till"));
    EXPECT_LT(lab.state().entries.size(), 110U);
}

TEST_F(FullTransactionCoordinatorTest, OpenTransactionsStopOnlyTheirOwnTenant) {
    start("shop", "till");
    open_wide_transactions("eve");

    EXPECT_EQ(error_of(start("eve", "more")), WireError::coordinator_not_available);
    EXPECT_EQ(error_of(start("shop", "scales")), WireError::none);
    lab.pass(Duration::milliseconds(1));
    EXPECT_TRUE(is_kept("till") && is_kept("scales") && is_kept("0"));
}

TEST_F(FullTransactionCoordinatorTest, AFailOverAboveTheLimitEvictsNothing) {
    start("shop", "till");
    lab.pass(Duration::seconds(600));
    open_wide_transactions("eve");
    lab.commit();

    lab.fail_over(0);
    lab.pass(Duration::seconds(1));

    EXPECT_GT(lab.state().memory.total(), 20'000);
    EXPECT_TRUE(is_kept("till"));
}

}  // namespace
}  // namespace glasslog::coordinator::transaction
