// Transactions in partitions and groups, on a whole broker with two reactors.

#include "core/protocol/batch/batch_builder.hpp"
#include "core/protocol/messages/groups/find_coordinator.hpp"
#include "core/protocol/messages/groups/offset_fetch.hpp"
#include "core/protocol/messages/partitions/describe_producers.hpp"
#include "core/protocol/messages/transactions/add_partitions_to_txn.hpp"
#include "core/protocol/messages/transactions/end_txn.hpp"
#include "core/protocol/messages/transactions/init_producer_id.hpp"
#include "core/protocol/messages/transactions/txn_offset_commit.hpp"
#include "core/protocol/messages/transactions/write_txn_markers.hpp"
#include "tests/core/broker/broker_lab.hpp"

#include <gtest/gtest.h>

namespace glasslog::broker::test {
namespace {

using protocol::Version;
using protocol::WireError;

class MarkersTest : public testing::Test {
protected:
    static constexpr PartitionIndex first{0};
    static constexpr Version verified{11};  // a version of Produce
    static constexpr Version implicit{12};

    void SetUp() override {
        lab.create(client, "orders", 1);
        for (const std::int8_t type : {std::int8_t{0}, std::int8_t{1}})
            ask(protocol::FindCoordinatorRequest{.key_type = type, .coordinator_keys = {"x"}});
        lab.run_for(Duration::seconds(2));
        const auto given = ask(protocol::InitProducerIdRequest{.transactional_id = "payments",
                                                               .transaction_timeout_ms = 60'000});
        ASSERT_EQ(given.error_code, WireError::none);
        id = given.producer_id;
        epoch = given.producer_epoch;
    }

    template <typename Request>
    typename Request::Response ask(Request request,
                                   Version version = Version(Request::versions.last)) {
        return lab.ask<typename Request::Response>(client, std::move(request), version).value();
    }

    protocol::ProduceRequest batch(std::int32_t sequence) const {
        protocol::ProduceRequest request{.transactional_id = "payments",
                                         .acks = -1,
                                         .timeout_ms = 1000};
        request.topic_data.push_back({.name = "orders"});
        request.topic_data[0].partition_data.push_back(
            {.index = first,
             .records = protocol::single_record_batch({.is_transactional = true,
                                                       .producer_id = id,
                                                       .producer_epoch = epoch,
                                                       .base_sequence = Sequence(sequence)},
                                                      {.value = as_bytes("paid")})});
        return request;
    }

    static WireError error_of(const protocol::ProduceResponse& response) {
        return response.responses.at(0).partition_responses.at(0).error_code;
    }

    WireError produce(std::int32_t sequence, Version version = implicit) {
        return error_of(ask(batch(sequence), version));
    }

    // With transaction.version 2. Does not wait for the markers.
    void end(bool commits) {
        const auto ended = ask(protocol::EndTxnRequest{"payments", id, epoch, commits});
        ASSERT_EQ(ended.error_code, WireError::none);
        epoch = ended.producer_epoch;
    }

    static protocol::FetchRequest committed_fetch(std::int32_t max_wait_ms) {
        auto fetch =
            fetch_request({.topic = "orders", .partitions = {0}, .max_wait_ms = max_wait_ms});
        fetch.isolation_level = protocol::IsolationLevel::read_committed;
        return fetch;
    }

    protocol::FetchResponse::Partition read_committed() {
        return ask(committed_fetch(0), BrokerLab::by_name).responses.at(0).partitions.at(0);
    }

    WireError write_abort(const std::string& topic, std::int32_t coordinator_epoch) {
        protocol::WriteTxnMarkersRequest request;
        request.markers.push_back({id, epoch, false, {{topic, {first}}}, coordinator_epoch});
        return ask(request).markers.at(0).topics.at(0).partitions.at(0).error_code;
    }

    WireError commit_offset(Offset offset, Version version) {
        protocol::TxnOffsetCommitRequest request{"payments", "g", id, epoch};
        request.topics.push_back({.name = "orders", .partitions = {{first, offset}}});
        return ask(request, version).topics.at(0).partitions.at(0).error_code;
    }

    protocol::OffsetFetchResponse::GroupPartition stable_offset() {
        protocol::OffsetFetchRequest request{.require_stable = true};
        request.groups.push_back({.group_id = "g"});
        request.groups[0].topics.emplace().push_back({"orders", {}, {first}});
        return ask(request, Version(8)).groups.at(0).topics.at(0).partitions.at(0);
    }

    BrokerLab lab{2,
                  {{"offsets.topic.num.partitions", "1"},
                   {"offsets.topic.replication.factor", "1"},
                   {"transaction.state.log.num.partitions", "1"},
                   {"transaction.state.log.replication.factor", "1"},
                   {"transaction.state.log.min.isr", "1"}}};
    rpc::Client& client = lab.connect();
    ProducerId id;
    ProducerEpoch epoch;
};

TEST_F(MarkersTest, AcceptsABatchOnlyForAPartitionOfTheTransaction) {
    EXPECT_EQ(produce(0, verified), WireError::transaction_abortable);
    EXPECT_EQ(produce(0, Version(10)), WireError::invalid_txn_state);

    ask(protocol::AddPartitionsToTxnRequest{{}, "payments", id, epoch, {{"orders", {first}}}},
        Version(3));

    EXPECT_EQ(produce(0, verified), WireError::none);
}

TEST_F(MarkersTest, KeepsTheOrderOfBatchesThatWaitForThePreviousTransaction) {
    produce(0);
    end(true);

    std::vector<std::shared_ptr<BrokerLab::Answer<protocol::ProduceResponse>>> answers;
    for (std::int32_t sequence = 0; sequence < 5; ++sequence)
        answers.push_back(lab.begin<protocol::ProduceResponse>(client, batch(sequence)));
    lab.run_until([&] { return answers.back()->is_over; });

    for (const auto& answer : answers)
        EXPECT_EQ(error_of(answer->response.value()), WireError::none);
    EXPECT_EQ(read_committed().high_watermark, Offset(7));
    EXPECT_EQ(read_committed().last_stable_offset, Offset(2));
}

TEST_F(MarkersTest, RejectsALateBatchOfAnEndedTransaction) {
    const protocol::ProduceRequest late = batch(0);
    commit_offset(Offset(1), Version(5));
    end(false);

    EXPECT_EQ(error_of(ask(late, implicit)), WireError::invalid_producer_epoch);
    EXPECT_EQ(read_committed().high_watermark, Offset(0));
}

TEST_F(MarkersTest, AWaitingFetchEndsWithTheMarkerAndListsTheAbortedTransaction) {
    const auto fetched = lab.begin<protocol::FetchResponse>(lab.connect(), committed_fetch(60'000));
    produce(0);
    lab.run_for(Duration::seconds(1));
    EXPECT_FALSE(fetched->is_over);

    end(false);
    lab.run_for(Duration::seconds(1));

    const auto& partition = fetched->response.value().responses.at(0).partitions.at(0);
    EXPECT_EQ(partition.last_stable_offset, Offset(2));
    ASSERT_EQ(partition.aborted_transactions.value().size(), 1U);
    EXPECT_EQ(partition.aborted_transactions->front().producer_id, id);
}

TEST_F(MarkersTest, AnOperatorCanFindAndAbortAnOpenTransaction) {
    produce(0);
    const auto described = ask(protocol::DescribeProducersRequest{{{"orders", {first, first}}}});
    ASSERT_EQ(described.topics.at(0).partitions.size(), 1U);
    EXPECT_EQ(described.topics[0].partitions[0].active_producers.at(0).current_txn_start_offset,
              Offset(0));

    EXPECT_EQ(write_abort("orders", 4), WireError::none);

    EXPECT_EQ(read_committed().last_stable_offset, Offset(2));
    EXPECT_EQ(write_abort("orders", 3), WireError::transaction_coordinator_fenced);
    EXPECT_EQ(write_abort("unknown", 4), WireError::unknown_topic_or_partition);
}

TEST_F(MarkersTest, AnOffsetIsUnstableUntilItsTransactionEnds) {
    EXPECT_EQ(commit_offset(Offset(8), Version(4)), WireError::transaction_abortable);
    EXPECT_EQ(commit_offset(Offset(9), Version(5)), WireError::none);
    EXPECT_EQ(stable_offset().error_code, WireError::unstable_offset_commit);

    end(true);
    lab.run_for(Duration::seconds(1));

    EXPECT_EQ(stable_offset().committed_offset, Offset(9));
    EXPECT_EQ(write_abort("__consumer_offsets", -1), WireError::transaction_coordinator_fenced);
}

}  // namespace
}  // namespace glasslog::broker::test
