// The checks of servers stay silent in a healthy cluster, and each of them objects when one field
// of a response, or one file, is falsified. tests/planted/tables/servers.py plants real mistakes.

#include "sim/checkers/servers/server_checks.hpp"

#include "core/protocol/api_list.hpp"
#include "core/protocol/codec/codec.hpp"
#include "core/protocol/frame.hpp"
#include "core/protocol/messages/control/control.hpp"
#include "core/raft/driver/replicated_log.hpp"
#include "sim/checkers/parse.hpp"
#include "sim/checkers/servers/api_table.hpp"
#include "sim/checkers/zookeeper/mode_chores.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <bit>
#include <functional>
#include <map>
#include <set>
#include <string>

namespace glasslog::sim {
namespace {

using protocol::ApiKey;
using protocol::FetchResponse;
using protocol::ProduceResponse;
using protocol::RequestHeader;
using protocol::Version;
using protocol::WireError;
using testing::ElementsAre;
using testing::IsEmpty;

constexpr auto busy_cluster =
    "cluster brokers 1 controllers 1 offsets.topic.num.partitions=1 "
    "transaction.state.log.num.partitions=1 group.initial.rebalance.delay.ms=0"
    R"(
topic orders partitions 1 replicas 1
load p1 produce orders rate 20/s idempotent
load p2 produce orders rate 20/s transaction 2 abort-every 2
load r1 consume orders read-committed
load m1 consume orders group old session 6s heartbeat 200ms
load m2 consume orders group new protocol consumer
load w1 consume orders share jobs
end at 10s
)";

// The coordinator of the transactions has a follower.
constexpr auto replicated_cluster =
    "cluster brokers 2 controllers 1 transaction.state.log.num.partitions=1 "
    "transaction.state.log.replication.factor=2 transaction.state.log.min.isr=1 "
    "broker.session.timeout.ms=1000 broker.heartbeat.interval.ms=200"
    R"(
topic orders partitions 1 replicas 2
load p1 produce orders rate 10/s transaction 1 request-timeout 500ms
end at 10s
)";

// The store has records of `archive`, which no consumer reads.
constexpr auto tiered_cluster =
    "cluster brokers 1 controllers 1 remote.log.storage.system.enable=true "
    "remote.log.manager.task.interval.ms=100 log.retention.check.interval.ms=100"
    R"(
topic archive remote.storage.enable=true segment.ms=50 local.retention.ms=50
topic orders
load p1 produce archive rate 20/s
load p2 produce orders rate 20/s
load r1 consume orders
end at 10s
)";

// Replaces the body of each response to an API.
struct Forgery {
    ApiKey key{-1};
    std::function<Payload(const Bytes& body, Version)> body = {};
    bool drops_appends = false;  // those of the transaction coordinator after its first
    std::function<void(const replication::Replica&)> sees_opened = {};
    bool loads_other_image = false;
    const char* further_lines = "";
    ApiKey unanswered{-1};  // a connection falls silent at the first response to this API
    const char* cluster = busy_cluster;
    bool empties_followers = false;  // each Fetch claims that the log of its sender is empty

    // A batch of the transaction log cannot be decoded if this is true for its replica.
    std::function<bool(const replication::Replica&)> garbles = {};
};

template <typename Request>
Forgery forged(std::function<void(typename Request::Response&)> change) {
    return {Request::key, [change](const Bytes& body, Version version) {
                auto response = *protocol::decode<typename Request::Response>(body, version);
                change(response);
                return protocol::encode(response, version);
            }};
}

Bytes from_empty_log(const Bytes& frame) {
    const auto [header, body] = *protocol::decode_request_frame(frame);
    auto request = *protocol::decode<protocol::FetchRequest>(body, header.request_api_version);
    for (auto& topic : request.topics) {
        for (auto& partition : topic.partitions) {
            partition.last_fetched_epoch = no_leader_epoch;
            partition.log_start_offset = partition.fetch_offset;
        }
    }
    const Bytes other =
        protocol::encode_request_frame(header,
                                       protocol::encode(request, header.request_api_version))
            .flatten();
    return other.slice(protocol::length_prefix_size, other.size() - protocol::length_prefix_size);
}

// The first record gets the length -1.
Bytes garbled(const Bytes& batches) {
    constexpr std::size_t first_record = 61;
    std::string text(as_text(batches.view()));
    text.at(first_record) = 1;
    return Bytes::copy_of(as_bytes(text));
}

// Shows the checks something else than the server does.
class Forger final : public ServerObserver {
public:
    Forger(std::unique_ptr<ServerObserver> checks, const Forgery& forgery)
        : checks_(std::move(checks)), forgery_(forgery) {}

    void on_request(const ServerLine& line, const Bytes& frame) override {
        const RequestHeader header = protocol::decode_request_frame(frame)->header;
        headers_[{line.id, header.correlation_id}] = header;
        const bool is_changed =
            forgery_.empties_followers && header.request_api_key == protocol::FetchRequest::key;
        checks_->on_request(line, is_changed ? from_empty_log(frame) : frame);
    }

    void on_response(const ServerLine& line, const Bytes& frame) override {
        const RequestHeader& to =
            headers_.at({line.id, *protocol::peek_response_correlation_id(frame.view())});
        if (to.request_api_key == forgery_.unanswered) silent_.insert(line.id);
        if (silent_.contains(line.id)) return;
        if (to.request_api_key != forgery_.key) return checks_->on_response(line, frame);
        const Version version = to.request_api_version;
        const Bytes body = protocol::decode_response_frame(forgery_.key, version, frame)->body;
        const Bytes other =
            protocol::encode_response_frame({forgery_.key, version, to.correlation_id},
                                            forgery_.body(body, version))
                .flatten();
        checks_->on_response(
            line,
            other.slice(protocol::length_prefix_size, other.size() - protocol::length_prefix_size));
    }

    void on_closed(const ServerLine& line) override { checks_->on_closed(line); }

    void on_fold(const metadata::Image& image, const raft::CommittedBatch* batch) override {
        checks_->on_fold(image, batch);
        if (!forgery_.loads_other_image) return;
        metadata::Image loaded = image;
        loaded.brokers = {};
        checks_->on_fold(loaded, nullptr);
        checks_->on_fold(image, nullptr);
    }

    void on_recovered(const replication::Replica& one) override {
        if (forgery_.sees_opened) forgery_.sees_opened(one);
        checks_->on_recovered(one);
    }

    void on_step(const replication::Replica& one) override { checks_->on_step(one); }

    void on_append(const replication::Replica& one, const Bytes& batches) override {
        const bool is_dropped = forgery_.drops_appends &&
                                one.name().topic == "__transaction_state" &&
                                one.state()->log_end > Offset(1);
        const bool is_garbled =
            forgery_.garbles && one.name().topic == "__transaction_state" && forgery_.garbles(one);
        if (!is_dropped) checks_->on_append(one, is_garbled ? garbled(batches) : batches);
    }

    void on_copies(const replication::Replica& one, const replication::Chain& chain) override {
        checks_->on_copies(one, chain);
    }

    void on_gone(const replication::Replica& one) override { checks_->on_gone(one); }

private:
    std::unique_ptr<ServerObserver> checks_;
    const Forgery& forgery_;
    std::map<std::pair<std::uint64_t, CorrelationId>, RequestHeader> headers_;
    std::set<std::uint64_t> silent_;
};

class WatchedCluster {
public:
    explicit WatchedCluster(Forgery forgery = {})
        : forgery_(std::move(forgery)),
          scenario_(
              *parse_scenario(forgery_.cluster + std::string(forgery_.further_lines), "busy")),
          cluster_(scenario_, 1, history_, sessions_),
          checks_(cluster_,
                  Reporter(
                      [this](const Property& one, const Evidence& evidence) {
                          violated.emplace(one.name);
                          complaints.insert(evidence.affected.partition + ": " + evidence.text);
                      },
                      [this](const Property& one, std::int64_t, std::string_view) {
                          compared.emplace(one.name);
                      })) {
        cluster_.on_broken_rule([](const BrokenRule& rule) { ADD_FAILURE() << rule.text; });
        cluster_.watch_servers([this](NodeId node, BrokerProgram& program) {
            return std::make_unique<Forger>(checks_.watch(node, program), forgery_);
        });
        cluster_.begin();
        cluster_.world().run_for(Duration::seconds(3));
    }

    // Stops the broker cleanly, so that its next start trusts the files as `change` leaves them.
    // The checks do not know of a `hidden` change when the process begins.
    void restart_with(const std::function<void(DiskImage&)>& change,
                      const std::function<void(DiskImage&)>& hidden = {}) {
        World& world = cluster_.world();
        const NodeId broker = *world.find_node("b1");
        cluster_.stop(broker);
        ASSERT_TRUE(
            world.run_until([&] { return !world.is_running(broker); }, Duration::seconds(60)));
        change(world.disk(broker));
        world.restart(broker);
        if (hidden) hidden(world.disk(broker));
        world.run_for(Duration::seconds(2));
    }

    // Sets the quota of all client ids.
    void set_default_quota(const std::string& key) {
        protocol::AlterClientQuotasRequest request;
        auto& entry = request.entries.emplace_back();
        entry.entity.push_back({"client-id", std::nullopt});
        entry.ops.push_back({key, protocol::Float64(std::bit_cast<std::uint64_t>(1e6)), false});
        cluster_.metadata(*cluster_.controller())->ask(request, [](const metadata::Response&) {});
        cluster_.world().run_for(Duration::seconds(1));
    }

    // Drops the responses to this API from now on, until they are overdue.
    void leave_unanswered(ApiKey key) {
        forgery_.unanswered = key;
        cluster_.world().run_for(Duration::seconds(4));
    }

    // The others go on without the broker, which then returns with what it has in memory.
    void depose(NodeId broker) {
        World& world = cluster_.world();
        const FaultId pause = world.inject(Pause{broker});
        world.run_for(Duration::seconds(2));
        world.heal(pause);
        world.run_for(Duration::seconds(2));
    }

    std::set<std::string> violated;
    std::set<std::string> complaints;  // each begins with its partition
    std::set<std::string> compared;

private:
    Forgery forgery_;
    Scenario scenario_;
    History history_;
    EnsembleHistory sessions_;
    ScenarioCluster cluster_;
    ServerChecks checks_;
};

std::set<std::string> violated_by(Forgery forgery) {
    return WatchedCluster(std::move(forgery)).violated;
}

Forgery forged_fetch(const std::function<void(FetchResponse::Partition&)>& change) {
    return forged<protocol::FetchRequest>([change](FetchResponse& response) {
        for (FetchResponse::Topic& topic : response.responses)
            std::ranges::for_each(topic.partitions, change);
    });
}

Forgery forged_produce(const std::function<void(ProduceResponse::Partition&)>& change) {
    return forged<protocol::ProduceRequest>([change](ProduceResponse& response) {
        change(response.responses.at(0).partition_responses.at(0));
    });
}

TEST(ServerChecksTest, AHealthyClusterExercisesThePropertiesAndBreaksNone) {
    WatchedCluster cluster;

    cluster.restart_with([](DiskImage&) {});

    EXPECT_THAT(cluster.violated, IsEmpty());
    for (const Property* const one : server_subject.properties) {
        const bool has_parts =
            std::ranges::count(server_subject.properties, one, &Property::part_of) > 0;
        // In a healthy cluster, no server gives up on another.
        const bool is_due =
            !has_parts && one->needs != Need::tiers && one != &property::timeouts_respected;
        EXPECT_EQ(cluster.compared.contains(std::string(one->name)), is_due) << one->name;
    }
}

TEST(ServerChecksTest, EachApiHasRules) {
    for (const protocol::Api& api : protocol::apis())
        EXPECT_NE(servers::find_rules(api.key), nullptr) << api.name;
    EXPECT_NE(servers::find_rules(protocol::LeaderAndIsrRequest::key), nullptr);
}

TEST(ServerChecksTest, AnErrorIsLegalOnlyFromTheVersionThatHasIntroducedIt) {
    const servers::ApiRules& rules = *servers::find_rules(protocol::EndTxnRequest::key);

    EXPECT_FALSE(rules.allows(WireError::producer_fenced, Version(1)));
    EXPECT_TRUE(rules.allows(WireError::producer_fenced, Version(2)));
}

TEST(ServerChecksTest, ObjectsToAResponseThatDoesNotFitItsRequest) {
    const auto shortened = [](const Bytes& body, Version) {
        return body.slice(0, body.size() - 1);
    };
    const auto without_topics = [](auto& response) { response.topics.clear(); };
    const auto twice = [](auto& response) {
        response.responses.push_back(response.responses.at(0));
    };

    for (const Forgery& forgery : {Forgery{protocol::HeartbeatRequest::key, shortened},
                                   forged<protocol::OffsetCommitRequest>(without_topics),
                                   forged<protocol::ProduceRequest>(twice)})
        EXPECT_THAT(violated_by(forgery), ElementsAre("responses-well-formed"));
}

TEST(ServerChecksTest, ObjectsToAResponseThatNeverComes) {
    for (const ApiKey key : {protocol::ProduceRequest::key,
                             protocol::FetchRequest::key,
                             protocol::EndTxnRequest::key,
                             protocol::OffsetCommitRequest::key})
        EXPECT_THAT(violated_by({.unanswered = key}), ElementsAre("responses-timely"));
}

// Matches the complaints if a broker, and not only the controller, owes a response to this API.
auto has_overdue(ApiKey key) {
    return testing::Contains(testing::ContainsRegex(
        fmt::format("b[0-9]: a response has been due .*; {} version", protocol::api_name(key))));
}

TEST(ServerChecksTest, AQuotaExcusesOnlyTheWaitsOfRequestsThatCountForIt) {
    const auto may_wait = [](const std::string& quota, ApiKey key) {
        WatchedCluster cluster(
            {.further_lines = "load p2 produce orders rate 10/s\n", .cluster = replicated_cluster});
        cluster.set_default_quota(quota);
        cluster.leave_unanswered(key);
        return !testing::Value(cluster.complaints, has_overdue(key));
    };

    EXPECT_TRUE(may_wait("producer_byte_rate", protocol::ProduceRequest::key));
    EXPECT_TRUE(may_wait("request_percentage", protocol::ProduceRequest::key));
    EXPECT_FALSE(may_wait("consumer_byte_rate", protocol::ProduceRequest::key));
    // Only followers fetch from the brokers of this cluster.
    EXPECT_FALSE(may_wait("consumer_byte_rate", protocol::FetchRequest::key));
    EXPECT_FALSE(may_wait("request_percentage", protocol::FetchRequest::key));
}

TEST(ServerChecksTest, ATieredTopicDoesNotExcuseTheWaitsForAnotherOne) {
    WatchedCluster fetched({.cluster = tiered_cluster});
    const WatchedCluster listed(
        {.unanswered = protocol::ListOffsetsRequest::key, .cluster = tiered_cluster});

    fetched.leave_unanswered(protocol::FetchRequest::key);

    EXPECT_THAT(fetched.complaints, has_overdue(protocol::FetchRequest::key));
    EXPECT_THAT(listed.complaints, has_overdue(protocol::ListOffsetsRequest::key));
}

TEST(ServerChecksTest, ObjectsToAnErrorOfAnotherApi) {
    const auto change = [](auto& response) {
        response.error_code = WireError::not_leader_or_follower;
    };

    EXPECT_THAT(violated_by(forged<protocol::EndTxnRequest>(change)), ElementsAre("errors-legal"));
}

TEST(ServerChecksTest, ObjectsToAnUnknownErrorForAPlainRequest) {
    const auto change = [](protocol::MetadataResponse& response) {
        for (protocol::MetadataResponse::Topic& topic : response.topics)
            topic.error_code = WireError::unknown_server_error;
    };

    EXPECT_THAT(violated_by(forged<protocol::MetadataRequest>(change)),
                ElementsAre("errors-legal"));
}

// A compacted topic refuses the records of p3, because they have no key.
TEST(ServerChecksTest, ObjectsIfASmallBatchIsRefusedAsTooLarge) {
    Forgery forgery = forged_produce([](auto& one) {
        if (one.error_code == WireError::invalid_record)
            one.error_code = WireError::message_too_large;
    });
    forgery.further_lines = "topic table cleanup.policy=compact\nload p3 produce table rate 5/s\n";

    EXPECT_THAT(violated_by(forgery), ElementsAre("produce-matches-log"));
}

TEST(ServerChecksTest, ObjectsIfAReplicaForgetsAProducerThatHasNotExpired) {
    const replication::Replica* orders = nullptr;
    WatchedCluster cluster({.sees_opened = [&](const replication::Replica& one) {
        if (one.name().topic == "orders") orders = &one;
    }});
    const WallTime last_append = orders->state()->producers.producers().begin()->second.last_append;

    const_cast<replication::Replica*>(orders)->expire_producers(last_append +
                                                                Duration::seconds(100'000));

    EXPECT_THAT(cluster.violated, ElementsAre("recovery-matches-files"));
}

TEST(ServerChecksTest, ObjectsToEachWrongFieldOfAProduce) {
    for (const Forgery& forgery :
         {forged_produce([](auto& one) { one.base_offset = Offset(0); }),
          forged_produce([](auto& one) { one.log_start_offset = Offset(1); }),
          forged_produce([](auto& one) { one.log_append_time_ms = 7; }),
          forged_produce([](auto& one) { one.error_code = WireError::invalid_txn_state; }),
          forged_produce([](auto& one) { one.error_code = WireError::not_leader_or_follower; })})
        EXPECT_THAT(violated_by(forgery), ElementsAre("produce-matches-log"));
}

TEST(ServerChecksTest, ObjectsToEachWrongFieldOfAFetch) {
    for (const Forgery& forgery :
         {forged_fetch([](auto& one) { one.last_stable_offset = one.high_watermark; }),
          forged_fetch([](auto& one) { one.aborted_transactions.reset(); }),
          forged_fetch([](auto& one) { one.records = Payload(); }),
          forged_fetch([](auto& one) { one.diverging_epoch = {LeaderEpoch(0), Offset(0)}; }),
          forged_fetch([](auto& one) { one.error_code = WireError::offset_out_of_range; })})
        EXPECT_THAT(violated_by(forgery), ElementsAre("fetch-matches-log"));
}

TEST(ServerChecksTest, ObjectsToAWrongOffsetOrAddress) {
    const auto later = [](auto& response) { ++response.topics.at(0).partitions.at(0).offset; };
    const auto without_isr = [](protocol::MetadataResponse& response) {
        for (protocol::MetadataResponse::Topic& topic : response.topics) {
            for (protocol::MetadataResponse::Partition& partition : topic.partitions)
                partition.isr_nodes.clear();
        }
    };
    const auto elsewhere = [](auto& response) { ++response.coordinators.at(0).port; };

    EXPECT_THAT(violated_by(forged<protocol::ListOffsetsRequest>(later)),
                ElementsAre("offsets-match-log"));
    for (const Forgery& forgery : {forged<protocol::MetadataRequest>(without_isr),
                                   forged<protocol::FindCoordinatorRequest>(elsewhere)})
        EXPECT_THAT(violated_by(forgery), ElementsAre("metadata-matches-image"));
}

std::set<std::string> violated_under_inspection(Forgery forgery) {
    forgery.further_lines = "load i1 inspect every 5ms\n";
    return violated_by(std::move(forgery));
}

TEST(ServerChecksTest, ObjectsToAWrongDescription) {
    const auto without_cursor = [](auto& response) { response.next_cursor.reset(); };
    const auto without_brokers = [](auto& response) { response.brokers.clear(); };
    const auto as_own = [](auto& response) {
        for (auto& setting : response.results.at(0).configs)
            setting.config_source = protocol::ConfigSource::dynamic_topic;
    };
    const auto deserted = [](auto& response) { response.groups.at(0).members.clear(); };

    EXPECT_THAT(violated_under_inspection({}), IsEmpty());
    for (const Forgery& forgery : {forged<protocol::DescribeTopicPartitionsRequest>(without_cursor),
                                   forged<protocol::DescribeClusterRequest>(without_brokers),
                                   forged<protocol::DescribeConfigsRequest>(as_own)})
        EXPECT_THAT(violated_under_inspection(forgery), ElementsAre("metadata-matches-image"));
    EXPECT_THAT(violated_under_inspection(forged<protocol::ConsumerGroupDescribeRequest>(deserted)),
                ElementsAre("group-answers-committed"));
}

TEST(ServerChecksTest, ObjectsToWhatACoordinatorOrControllerHasNotStored) {
    const auto next_epoch = [](auto& response) { response.member_epoch += 100; };
    const auto unassigned = [](auto& response) { response.assignment = {}; };
    const auto expelled = [](auto& response) {
        response.error_code = WireError::unknown_member_id;
    };
    const auto other_epoch = [](auto& response) { ++response.producer_epoch; };
    const auto longer = [](auto& response) { ++response.producer_id_len; };
    const auto without_records = [](protocol::ShareFetchResponse& response) {
        for (protocol::ShareFetchResponse::Topic& topic : response.responses)
            topic.partitions.at(0).records = {};
    };

    for (const Forgery& forgery : {forged<protocol::ConsumerGroupHeartbeatRequest>(next_epoch),
                                   forged<protocol::SyncGroupRequest>(unassigned),
                                   forged<protocol::HeartbeatRequest>(expelled)})
        EXPECT_THAT(violated_by(forgery), ElementsAre("group-answers-committed"));
    EXPECT_THAT(violated_by(forged<protocol::InitProducerIdRequest>(other_epoch)),
                ElementsAre("transaction-answers-committed"));
    EXPECT_THAT(violated_by(forged<protocol::AllocateProducerIdsRequest>(longer)),
                ElementsAre("controller-answers-committed"));
    EXPECT_THAT(violated_by(forged<protocol::ShareFetchRequest>(without_records)),
                ElementsAre("share-answers-stored"));
}

TEST(ServerChecksTest, ObjectsToAStateThatDiffersFromItsLog) {
    EXPECT_THAT(violated_by({.drops_appends = true}), testing::Contains("coordinator-matches-log"));
    EXPECT_THAT(violated_by({.loads_other_image = true}), ElementsAre("snapshot-restores-state"));
}

TEST(ServerChecksTest, JudgesTheRecordsOfACoordinatorOnlyWhileItLeads) {
    const auto wrong_batch = testing::Contains(testing::ContainsRegex("the batch at .* is wrong"));
    const auto leads = [](const replication::Replica& one) {
        return one.state()->role == replication::Role::leader;
    };
    NodeId first = no_node;
    int garbled_count = 0;
    const auto has_led = [&](const replication::Replica& one) {
        if (first == no_node && leads(one)) first = one.state()->leader;
        const bool is_former = !leads(one) && first != no_node && one.state()->leader != first;
        garbled_count += is_former ? 1 : 0;
        return is_former;
    };
    WatchedCluster former({.cluster = replicated_cluster, .garbles = has_led});
    const WatchedCluster present({.cluster = replicated_cluster, .garbles = leads});

    former.depose(first);

    EXPECT_GT(garbled_count, 0);
    EXPECT_THAT(former.complaints, testing::Not(wrong_batch));
    EXPECT_THAT(present.complaints, wrong_batch);
}

// The scenario empty-after-unclean-election has a follower outside the ISR that is sent back.
TEST(ServerChecksTest, ObjectsIfAnEmptyMemberOfTheIsrIsSentBack) {
    const auto wrong_epoch =
        testing::Contains(testing::ContainsRegex("^orders-0: .*another diverging epoch"));
    Forgery sent_back = forged_fetch([](auto& one) {
        if (one.high_watermark < Offset(2)) return;
        one.diverging_epoch = {LeaderEpoch(0), Offset(0)};
        one.records = Payload();
    });
    sent_back.cluster = replicated_cluster;
    sent_back.empties_followers = true;

    EXPECT_THAT(
        WatchedCluster({.cluster = replicated_cluster, .empties_followers = true}).complaints,
        testing::Not(wrong_epoch));
    EXPECT_THAT(WatchedCluster(sent_back).complaints, wrong_epoch);
}

TEST(ServerChecksTest, OnlyAnInterruptedRestartMayLowerTheSavedLogStart) {
    const auto restart_at = [](int start) {
        return [start](DiskImage& disk) {
            disk.put(fmt::format("data/idle-0/{:020}.restart.deleted", start), Bytes());
        };
    };
    WatchedCluster cluster({.further_lines = "topic idle partitions 1 replicas 1\n"});
    cluster.restart_with(restart_at(30));
    cluster.violated.clear();

    cluster.restart_with(restart_at(20));
    EXPECT_THAT(cluster.violated, IsEmpty());

    cluster.restart_with([](DiskImage&) {}, restart_at(10));
    EXPECT_THAT(cluster.violated, ElementsAre("recovery-matches-files"));
}

TEST(ServerChecksTest, ObjectsToARecoveryThatTrustsAWrongFile) {
    const auto replaced = [](std::string_view ending, const Bytes& content) {
        return std::function<void(DiskImage&)>([=](DiskImage& disk) {
            for (const std::string& path : disk.files()) {
                if (!path.starts_with("data/orders-0/") || !path.ends_with(ending)) continue;
                ASSERT_TRUE(disk.remove(path).has_value());
                disk.put(path, content);
            }
        });
    };
    const auto violated_after = [](const auto& change, const char* mistake) {
        WatchedCluster cluster({.further_lines = mistake});
        cluster.restart_with(change);
        return cluster.violated;
    };
    const auto objection = testing::Contains("recovery-matches-files");

    // The seal reveals these changes, so only the planted mistake trusts them.
    for (const auto& change :
         {replaced("leader-epoch-checkpoint", Bytes::copy_of(as_bytes("0\n1\n0 5\n"))),
          replaced(".txnindex", Bytes())}) {
        EXPECT_THAT(violated_after(change, "mistake trusts-disk\n"), objection);
        EXPECT_THAT(violated_after(change, ""), IsEmpty());
    }
    // A snapshot has only its own checksum, which is right in this forgery.
    const Bytes empty_snapshot = log::encode_snapshot(log::ProducerState());
    EXPECT_THAT(violated_after(replaced(".snapshot", empty_snapshot), ""), objection);
}

TEST(ModeChoresTest, ListsWhatAPausedBrokerHasMissed) {
    const Scenario scenario = *parse_scenario(
        "cluster brokers 2 ensemble 1 tickTime=100 coordination zookeeper "
        "zookeeper.session.timeout.ms=500\ntopic orders partitions 1 replicas 2\nend at 10s\n",
        "paused");
    History history;
    EnsembleHistory sessions;
    ScenarioCluster cluster(scenario, 1, history, sessions);
    World& world = cluster.world();
    const auto chores_later = [&] {
        world.run_for(Duration::seconds(2));
        ScenarioEnsemble& ensemble = cluster.ensemble();
        std::vector<Chore> chores;
        list_mode_chores(cluster, ensemble.server(*ensemble.leader())->member().tree(), chores);
        return chores;
    };
    const auto chore = [](const char* text) { return testing::Field(&Chore::text, text); };
    cluster.begin();
    EXPECT_THAT(chores_later(), IsEmpty());

    const FaultId pause = world.inject(Pause{*world.find_node("b2")});
    EXPECT_THAT(chores_later(),
                testing::IsSupersetOf(
                    {chore("b2 does not agree with /brokers/ids/2"),
                     chore("b2 does not agree with /brokers/topics/orders/partitions/0/state"),
                     chore("b2 does not watch /config/changes")}));

    world.heal(pause);
    EXPECT_THAT(chores_later(), IsEmpty());
}

TEST(RecentTest, KeepsTheValuesThatAnOpenRequestMayHaveSeen) {
    servers::Ticks ticks;
    servers::Recent<int> recent;
    recent.set(ticks.next(), 1, ticks);
    recent.set(ticks.next(), 2, ticks);
    const servers::Tick arrival = ticks.open_request();

    for (int value = 3; value < 100; ++value)
        recent.set(ticks.next(), value, ticks);

    EXPECT_FALSE(recent.ever(arrival, [](int value) { return value == 1; }));
    EXPECT_TRUE(recent.ever(arrival, [](int value) { return value == 2; }));
    EXPECT_TRUE(recent.always(arrival, [](int value) { return value >= 2; }));
    EXPECT_EQ(recent.since(arrival).size(), 98U);
}

}  // namespace
}  // namespace glasslog::sim
