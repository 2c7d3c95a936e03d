// ControllerChannel and IsrChanges with fake controllers, of which one leads.

#include "core/broker/cluster/controller_channel.hpp"

#include "core/broker/cluster/isr_changes.hpp"
#include "core/broker/config/config.hpp"
#include "core/broker/config/node_options.hpp"
#include "core/protocol/codec/codec.hpp"
#include "core/protocol/messages/api_versions.hpp"
#include "core/protocol/messages/cluster/envelope.hpp"
#include "core/protocol/messages/partitions/fetch.hpp"
#include "core/rpc/server.hpp"
#include "core/storage/log_directory.hpp"
#include "sim/world/world.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <utility>
#include <vector>

namespace glasslog::broker {
namespace {

using protocol::WireError;

class Host final : public sim::Program {
public:
    void start() override {}
};

const replication::PartitionId changed_partition{Uuid{0, 7}, PartitionIndex(0)};

// A controller that leads an empty log, responds to each Envelope with the same error, and refuses
// each change of an ISR.
class RefusingController final : public rpc::Handler {
public:
    void handle(const rpc::ConnectionFacts&, rpc::Request request) override {
        const protocol::Version version = request.header.request_api_version;
        switch (request.header.request_api_key) {
            case protocol::ApiVersionsRequest::key:
                return request.responder.respond(protocol::encode(versions(), version));
            case protocol::FetchRequest::key:
                fetches_.push_back(std::move(request));
                if (fetches_.size() == 1) answer_fetch();
                return;
            case protocol::EnvelopeRequest::key:
                ++envelope_count;
                if (is_slow) return envelopes_.push_back(std::move(request));
                return request.responder.respond(
                    protocol::encode(protocol::EnvelopeResponse{std::nullopt, error}, version));
            case protocol::AlterPartitionRequest::key:
                if (std::exchange(drops_next_change, false))
                    return request.responder.close_connection();
                return request.responder.respond(protocol::encode(ineligible(), version));
            default:
                request.responder.close_connection();
        }
    }

    // The last Fetch stays unanswered, like a long poll.
    void answer_fetch() {
        rpc::Request& request = fetches_.back();
        protocol::FetchResponse response;
        auto& partition = response.responses.emplace_back().partitions.emplace_back();
        partition.high_watermark = Offset(0);
        partition.current_leader = {NodeId(2), LeaderEpoch(1)};
        response.responses[0].topic_id = Uuid{0, 1};
        response.node_endpoints.push_back({NodeId(2), "controller", 9093, std::nullopt});
        request.responder.respond(protocol::encode(response, request.header.request_api_version));
    }

    WireError error = WireError::none;
    bool is_slow = false;  // Envelopes stay unanswered
    bool drops_next_change = false;
    int envelope_count = 0;

private:
    static protocol::AlterPartitionResponse ineligible() {
        protocol::AlterPartitionResponse response;
        auto& topic = response.topics.emplace_back();
        topic.topic_id = changed_partition.topic;
        auto& partition = topic.partitions.emplace_back();
        partition.partition_index = changed_partition.index;
        partition.error_code = WireError::ineligible_replica;
        return response;
    }

    static protocol::ApiVersionsResponse versions() {
        protocol::ApiVersionsResponse response;
        for (const protocol::Api& api : protocol::apis())
            response.api_keys.push_back({api.key, api.versions.first, api.versions.last});
        return response;
    }

    std::vector<rpc::Request> fetches_;
    std::vector<rpc::Request> envelopes_;
};

class ControllerChannelTest : public testing::Test {
protected:
    ControllerChannelTest() : world_({.seed = 3}) {
        add_node("broker", broker_runtimes_);
        add_node("controller", controller_runtimes_);
        world_.run_for(Duration::milliseconds(1));
        server_ = std::make_unique<rpc::Server>(controller_runtimes_.front(),
                                                rpc::ServerLimits{},
                                                controller_);
        EXPECT_TRUE(
            server_
                ->listen({.name = "CONTROLLER", .endpoint = {.host = "controller", .port = 9093}})
                .has_value());
        auto config = config_from({{"process.roles", "broker"},
                                   {"node.id", "1"},
                                   {"listeners", "PLAINTEXT://broker:9092"},
                                   {"controller.listener.names", "CONTROLLER"},
                                   {"controller.quorum.bootstrap.servers", "controller:9093"},
                                   {"log.dirs", "data"}},
                                  "test");
        EXPECT_TRUE(config.has_value());
        config_ = *std::move(config);
        start_channel();
    }

    // Must be destroyed before the world.
    void TearDown() override {
        channel_.reset();
        apis_.reset();
        service_.reset();
        directory_.reset();
        server_.reset();
    }

    void add_node(const std::string& name, std::vector<runtime::Runtime>& into) {
        sim::NodeConfig config;
        config.name = name;
        world_.start(world_.add_node(config, [&into](std::vector<runtime::Runtime> given) {
            for (const runtime::Runtime& one : given)
                into.push_back(one);
            return std::make_unique<Host>();
        }));
    }

    void start_channel() {
        const runtime::Runtime& runtime = broker_runtimes_.front();
        directory_ = std::make_unique<storage::LogDirectory>(runtime, "data");
        std::optional<storage::OpenedDirectory> opened;
        storage::OpenDirectory how;
        how.format = storage::MetaProperties{"cluster", NodeId(1), {3, 3}};
        directory_->open(std::move(how), [&](Expected<storage::OpenedDirectory, IoError> got) {
            opened = *std::move(got);
        });
        world_.run_until([&] { return opened.has_value(); }, Duration::seconds(5));
        service_ = std::make_unique<metadata::Service>(runtime,
                                                       *directory_,
                                                       service_options(config_, *opened, {}));
        apis_ = std::make_unique<ControllerApis>(runtime, *service_, config_, "cluster");
        channel_ = std::make_unique<ControllerChannel>(runtime, *service_, *apis_, config_);
        service_->start(
            [](const Expected<void, IoError>& started) { EXPECT_TRUE(started.has_value()); });
        EXPECT_TRUE(world_.run_until([&] { return channel_->controller_endpoint().has_value(); },
                                     Duration::seconds(5)));
    }

    // The response to CreateTopics, and its duration.
    std::pair<WireError, Duration> create_topic() {
        protocol::CreateTopicsRequest request;
        request.topics.emplace_back().name = "orders";
        std::optional<WireError> got;
        const Instant begin = world_.now();
        channel_->forward(std::move(request),
                          protocol::Version(7),
                          {},
                          [&](const protocol::CreateTopicsResponse& response) {
                              got = response.topics.at(0).error_code;
                          });
        EXPECT_TRUE(world_.run_until([&] { return got.has_value(); }, Duration::seconds(60)));
        return {got.value_or(WireError::none), world_.now() - begin};
    }

    sim::World world_;
    std::vector<runtime::Runtime> broker_runtimes_;
    std::vector<runtime::Runtime> controller_runtimes_;
    RefusingController controller_;
    std::unique_ptr<rpc::Server> server_;
    Config config_;
    std::unique_ptr<storage::LogDirectory> directory_;
    std::unique_ptr<metadata::Service> service_;
    std::unique_ptr<ControllerApis> apis_;
    std::unique_ptr<ControllerChannel> channel_;
};

TEST_F(ControllerChannelTest, DoesNotRetryARejectedEnvelope) {
    controller_.error = WireError::cluster_authorization_failed;

    const auto [error, time] = create_topic();

    EXPECT_EQ(error, WireError::request_timed_out);
    EXPECT_LT(time, Duration::seconds(1));
    EXPECT_EQ(controller_.envelope_count, 1) << "it would refuse again";
}

TEST_F(ControllerChannelTest, RetriesAnInactiveControllerUntilTheTimeout) {
    controller_.error = WireError::not_controller;

    const auto [error, time] = create_topic();

    EXPECT_EQ(error, WireError::request_timed_out);
    EXPECT_GE(time, Duration::seconds(30));
    EXPECT_GT(controller_.envelope_count, 100);
}

// The host name of the controller leads to another node for a second, as with an old DNS entry.
TEST_F(ControllerChannelTest, LeavesAConnectionToAWrongNode) {
    std::vector<runtime::Runtime> runtimes;
    add_node("other", runtimes);
    world_.run_for(Duration::milliseconds(1));
    RefusingController other;
    other.error = WireError::not_controller;
    rpc::Server server(runtimes.front(), rpc::ServerLimits{}, other);
    ASSERT_TRUE(server.listen({.name = "CONTROLLER", .endpoint = {.host = "other", .port = 9093}})
                    .has_value());
    controller_.error = WireError::cluster_authorization_failed;
    const sim::FaultId wrong = world_.inject(sim::WrongHost{NodeId(2), NodeId(3)});
    world_.at(world_.now() + Duration::seconds(1), [&] { world_.heal(wrong); });

    EXPECT_LT(create_topic().second, Duration::seconds(5));

    EXPECT_GT(other.envelope_count, 0);
    EXPECT_EQ(controller_.envelope_count, 1);
}

TEST_F(ControllerChannelTest, ASlowForwardedRequestDoesNotDelayThoseOfTheBroker) {
    controller_.is_slow = true;
    channel_->forward(protocol::CreateTopicsRequest(), protocol::Version(7), {}, [](const auto&) {
    });
    bool is_answered = false;

    channel_->ask(protocol::ApiVersionsRequest(),
                  [&](const auto& result) { is_answered = result.has_value(); });
    world_.run_for(Duration::seconds(1));

    EXPECT_EQ(controller_.envelope_count, 1);
    EXPECT_TRUE(is_answered);
}

TEST_F(ControllerChannelTest, OnlyARepeatedIsrChangeIsReportedAsARetry) {
    const BrokerEpoch epoch(5);
    std::vector<bool> are_retries;
    IsrChanges changes(broker_runtimes_.front(),
                       *channel_,
                       epoch,
                       NodeId(1),
                       [&](const replication::PartitionId&, const replication::IsrAltered& answer) {
                           EXPECT_EQ(answer.error, WireError::ineligible_replica);
                           are_retries.push_back(answer.is_retry);
                       });

    for (const bool is_dropped : {false, true, false}) {
        controller_.drops_next_change = is_dropped;
        changes.ask(changed_partition, {LeaderEpoch(0), 0, {{NodeId(1), epoch}}});
        world_.run_for(Duration::seconds(10));
    }

    EXPECT_THAT(are_retries, testing::ElementsAre(false, true, false));
}

}  // namespace
}  // namespace glasslog::broker
