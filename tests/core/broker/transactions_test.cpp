// The transaction coordinator in a simulated cluster of three brokers, with a producer that sends
// single requests and retries them.

#include "core/broker/handlers/coordinator_wait.hpp"
#include "core/coordinator/transaction/driver/transaction_topic.hpp"
#include "core/protocol/batch/batch_builder.hpp"
#include "core/protocol/messages/groups/find_coordinator.hpp"
#include "core/protocol/messages/topics/delete_topics.hpp"
#include "core/protocol/messages/transactions/add_offsets_to_txn.hpp"
#include "core/protocol/messages/transactions/add_partitions_to_txn.hpp"
#include "core/protocol/messages/transactions/describe_transactions.hpp"
#include "core/protocol/messages/transactions/end_txn.hpp"
#include "core/protocol/messages/transactions/init_producer_id.hpp"
#include "core/protocol/messages/transactions/list_transactions.hpp"
#include "core/protocol/messages/transactions/txn_offset_commit.hpp"
#include "core/trace/kinds/transaction.hpp"
#include "sim/checkers/parse.hpp"
#include "sim/cluster/scenario_cluster.hpp"
#include "tests/core/broker/broker_lab.hpp"

namespace glasslog::broker::test {
namespace {

using protocol::Version;
using protocol::WireError;

class TransactionCluster {
public:
    static constexpr std::int32_t partition_count = 3;

    explicit TransactionCluster(std::uint64_t seed = 1)
        : cluster_(*sim::parse_scenario("cluster brokers 3 controllers 1 reactors 2\n"
                                        "topic orders partitions 3 replicas 3",
                                        ""),
                   seed,
                   history_,
                   sessions_) {
        cluster_.begin();
        world.start(world.add_node({.name = "client"}, [this](auto reactors) {
            runtime_.emplace(reactors.front());
            return std::make_unique<Idle>();
        }));
        world.run_for(Duration::seconds(2));
        send(NodeId(1), protocol::FindCoordinatorRequest{.key_type = 1, .coordinator_keys = {"t"}});
        world.run_for(Duration::seconds(1));
    }

    // One attempt. Empty without a response.
    template <typename Request>
    std::optional<typename Request::Response> send(NodeId broker,
                                                   const Request& request,
                                                   Version version = Version(12),
                                                   Duration timeout = Duration::seconds(1)) {
        std::optional<typename Request::Response> response;
        if (broker == no_node) return response;
        rpc::Client client(*runtime_, {world.name_of(broker), 9092}, {});
        bool is_over = false;
        client.send<typename Request::Response>(request,
                                                {.timeout = timeout, .version_max = version},
                                                [&](auto reply) {
                                                    is_over = true;
                                                    if (reply)
                                                        response = std::move(reply->response);
                                                });
        EXPECT_TRUE(world.run_until([&] { return is_over; }, timeout + Duration::seconds(1)));
        return response;
    }

    // Repeats `attempt` until it returns true, for at most a minute.
    void retry(const auto& attempt) {
        const Instant deadline = world.now() + Duration::seconds(60);
        while (!attempt()) {
            ASSERT_LT(world.now(), deadline);
            world.run_for(Duration::milliseconds(200));
        }
    }

    void init(std::int32_t timeout_ms = 120'000) {
        retry([&] {
            return adopt(
                send(coordinator(), protocol::InitProducerIdRequest{"t", timeout_ms}, Version(5)));
        });
    }

    // One record to each partition. Before transaction.version 2 the producer adds them itself.
    void produce() {
        protocol::AddPartitionsToTxnRequest add{{}, "t", id, epoch, {{"orders"}}};
        for (std::int32_t i = 0; i < partition_count; ++i)
            add.v3_and_below_topics[0].partitions.emplace_back(i);
        retry([&] {
            if (bumps_epoch) return true;
            const auto added = send(coordinator(), add, Version(3));
            return added && added->results_by_topic_v3_and_below.at(0)
                                    .results_by_partition.at(0)
                                    .partition_error_code == WireError::none;
        });
        for (std::int32_t i = 0; i < partition_count; ++i)
            retry([&] { return produce_to(PartitionIndex(i)); });
    }

    // One attempt to commit an offset of the group g. Version 5 needs no AddOffsetsToTxn.
    WireError commit_offset(NodeId broker) {
        const protocol::TxnOffsetCommitRequest request{
            .transactional_id = "t",
            .group_id = "g",
            .producer_id = id,
            .producer_epoch = epoch,
            .topics = {{.name = "orders", .partitions = {{PartitionIndex(0), Offset(0)}}}}};
        const auto committed = send(broker, request, Version(5), Duration::seconds(5));
        return committed.value().topics.at(0).partitions.at(0).error_code;
    }

    void end(bool commits) {
        retry([&] {
            const auto ended = send(coordinator(),
                                    protocol::EndTxnRequest{"t", id, epoch, commits},
                                    Version(bumps_epoch ? 5 : 4));
            return bumps_epoch ? adopt(ended) : ended && ended->error_code == WireError::none;
        });
    }

    void await_state(const std::string& state) {
        retry([&] {
            const auto described =
                send(coordinator(), protocol::DescribeTransactionsRequest{{"t"}});
            return described && described->transaction_states.at(0).transaction_state == state;
        });
    }

    // Each partition has a record and a marker, and no open transaction.
    void expect_outcome(bool commits) {
        await_state(commits ? "CompleteCommit" : "CompleteAbort");
        for (std::int32_t i = 0; i < partition_count; ++i) {
            auto fetch = fetch_request({.topic = "orders", .partitions = {i}, .max_wait_ms = 0});
            fetch.isolation_level = protocol::IsolationLevel::read_committed;
            retry([&] {
                const auto fetched = send(leader(PartitionIndex(i)), fetch);
                if (!fetched) return false;
                const auto& read = fetched->responses.at(0).partitions.at(0);
                if (read.error_code != WireError::none || read.high_watermark < Offset(2))
                    return false;
                EXPECT_EQ(read.last_stable_offset, read.high_watermark);
                EXPECT_EQ(read.aborted_transactions.value().size(), commits ? 0U : 1U);
                return true;
            });
        }
    }

    // The coordinator crashes `delay` after it has first appended this state.
    void crash_in(const std::string& state, Duration delay) {
        world.observe([this, state, delay](const trace::Event& event) {
            const auto changed = trace::decode<trace::kinds::TransactionChanged>(event);
            if (!changed || changed->state.text() != state || crashed != no_node) return;
            crashed = event.node;
            world.at(world.now() + delay, [this] { world.crash(crashed); });
        });
    }

    void stop(NodeId broker) { cluster_.stop(broker); }

    NodeId coordinator() {
        return coordinator::find_transaction_home(*cluster_.latest_image(), "t").value().leader;
    }

    NodeId leader(PartitionIndex index) {
        return cluster_.latest_image()->find_topic("orders")->find(index)->leader;
    }

private:
    struct Idle final : sim::Program {
        void start() override {}
    };

    bool adopt(const auto& response) {
        if (!response || response->error_code != WireError::none) return false;
        id = response->producer_id;
        epoch = response->producer_epoch;
        return true;
    }

    bool produce_to(PartitionIndex index) {
        protocol::ProduceRequest request{.transactional_id = "t", .acks = -1, .timeout_ms = 900};
        const Bytes batch = protocol::single_record_batch({.is_transactional = true,
                                                           .producer_id = id,
                                                           .producer_epoch = epoch,
                                                           .base_sequence = Sequence(0)},
                                                          {.value = as_bytes("paid")});
        request.topic_data.push_back({.name = "orders", .partition_data = {{index, batch}}});
        const auto produced = send(leader(index), request, Version(bumps_epoch ? 12 : 11));
        return produced &&
               produced->responses.at(0).partition_responses.at(0).error_code == WireError::none;
    }

    sim::History history_;
    sim::EnsembleHistory sessions_;
    sim::ScenarioCluster cluster_;
    std::optional<runtime::Runtime> runtime_;

public:
    sim::World& world = cluster_.world();
    bool bumps_epoch = true;
    ProducerId id;
    ProducerEpoch epoch;
    NodeId crashed = no_node;
};

class TransactionFailOverTest : public testing::TestWithParam<const char*> {};

// The delays are before, during and after the replication of the record and the markers.
TEST_P(TransactionFailOverTest, TheNextCoordinatorFinishesTheTransaction) {
    const std::string state = GetParam();
    const bool commits = !state.ends_with("Abort");
    std::uint64_t seed = 0;
    for (const std::int64_t delay_us : {0, 300, 1'000, 2'000, 4'000, 8'000}) {
        for (const bool bumps_epoch : {false, true}) {
            SCOPED_TRACE(fmt::format("after {} us, bumps_epoch {}", delay_us, bumps_epoch));
            TransactionCluster cluster(++seed);
            cluster.bumps_epoch = bumps_epoch;
            cluster.crash_in(state, Duration::microseconds(delay_us));

            cluster.init();
            cluster.produce();
            cluster.end(commits);
            cluster.world.run_for(Duration::milliseconds(100));

            cluster.expect_outcome(commits);
            EXPECT_NE(cluster.crashed, no_node);
            EXPECT_NE(cluster.coordinator(), cluster.crashed);
        }
    }
}

INSTANTIATE_TEST_SUITE_P(EachState,
                         TransactionFailOverTest,
                         testing::Values("Empty",
                                         "Ongoing",
                                         "PrepareCommit",
                                         "PrepareAbort",
                                         "CompleteCommit",
                                         "CompleteAbort"));

TEST(TransactionClusterTest, TheNextCoordinatorAbortsAfterTheTimeout) {
    TransactionCluster cluster;
    cluster.init(20'000);
    cluster.produce();

    cluster.world.crash(cluster.coordinator());

    cluster.expect_outcome(false);
    const protocol::EndTxnRequest late{"t", cluster.id, cluster.epoch, true};
    EXPECT_EQ(cluster.send(cluster.coordinator(), late, Version(4)).value().error_code,
              WireError::producer_fenced);
    EXPECT_EQ(cluster.send(cluster.coordinator(), late, Version(1)).value().error_code,
              WireError::invalid_producer_epoch);
}

TEST(TransactionClusterTest, MarkersFollowThePartitionsOfALeaderThatHangs) {
    TransactionCluster cluster;
    cluster.init();
    cluster.produce();
    const Instant start = cluster.world.now();

    cluster.world.pause(NodeId(cluster.coordinator().value() % 3 + 1));
    cluster.end(true);

    cluster.expect_outcome(true);
    EXPECT_LT(cluster.world.now() - start, Duration::seconds(20)) << "waited for the timeout";
}

TEST(TransactionClusterTest, CompletesATransactionWhoseTopicWasDeleted) {
    TransactionCluster cluster;
    cluster.init();
    cluster.produce();

    cluster.send(NodeId(1),
                 protocol::DeleteTopicsRequest{.topics = {{"orders"}}, .timeout_ms = 900});
    cluster.end(true);

    cluster.await_state("CompleteCommit");
}

// KafkaJS does not repeat this request.
TEST(TransactionClusterTest, TheFirstAddOffsetsToTxnOfAClusterSucceeds) {
    TransactionCluster cluster;
    cluster.init();

    const auto added =
        cluster.send(cluster.coordinator(),
                     protocol::AddOffsetsToTxnRequest{"t", cluster.id, cluster.epoch, "g"});

    ASSERT_TRUE(added);
    EXPECT_EQ(added->error_code, WireError::none);
}

// Nor does it repeat this one, which reaches a coordinator that has only just got its partition.
TEST(TransactionClusterTest, TheFirstTxnOffsetCommitOfAClusterSucceeds) {
    for (std::uint64_t seed = 1; seed <= 5; ++seed) {
        SCOPED_TRACE(fmt::format("seed {}", seed));
        TransactionCluster cluster(seed);
        cluster.init();
        NodeId coordinator = no_node;
        for (int attempt = 0; attempt < 1'000 && coordinator == no_node; ++attempt) {
            const protocol::FindCoordinatorRequest find{.coordinator_keys = {"g"}};
            coordinator = cluster.send(NodeId(1), find).value().coordinators.at(0).node_id;
        }

        EXPECT_EQ(cluster.commit_offset(coordinator), WireError::none);
    }
}

TEST(TransactionClusterTest, ATxnOffsetCommitGivesUpIfNoCoordinatorStarts) {
    TransactionCluster cluster;
    cluster.init();
    const Instant sent = cluster.world.now();

    EXPECT_EQ(cluster.commit_offset(NodeId(1)), WireError::not_coordinator);
    EXPECT_GE(cluster.world.now() - sent, coordinator_wait_max);
}

TEST(TransactionClusterTest, ABrokerThatStopsLetsNoTxnOffsetCommitWait) {
    TransactionCluster cluster;
    cluster.init();
    const Instant sent = cluster.world.now();
    cluster.world.at(sent + Duration::milliseconds(100), [&] { cluster.stop(NodeId(1)); });

    EXPECT_EQ(cluster.commit_offset(NodeId(1)), WireError::not_coordinator);
    EXPECT_LT(cluster.world.now() - sent, coordinator_wait_max);
}

TEST(TransactionClusterTest, ListsTheIdsThatPassAllFilters) {
    TransactionCluster cluster;
    cluster.init();
    cluster.produce();
    cluster.world.run_for(Duration::seconds(5));
    const auto count = [&](const protocol::ListTransactionsRequest& request) {
        return cluster.send(cluster.coordinator(), request).value().transaction_states.size();
    };

    EXPECT_EQ(count({{"Ongoing"}, {cluster.id}, 4'000, "t.*"}), 1U);
    EXPECT_EQ(count({.state_filters = {"Empty", "unknown"}}), 0U);
    EXPECT_EQ(count({.producer_id_filters = {cluster.id + 1}}), 0U);
    EXPECT_EQ(count({.duration_filter = 9'000}), 0U);
    EXPECT_EQ(count({.transactional_id_pattern = "t.+"}), 0U);
}

}  // namespace
}  // namespace glasslog::broker::test
