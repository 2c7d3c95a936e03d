#include "tests/core/broker/zookeeper_mode/cluster_lab.hpp"

#include "core/broker/reactor.hpp"
#include "core/protocol/batch/batch_builder.hpp"
#include "core/protocol/messages/partitions/produce.hpp"
#include "core/trace/kinds/zookeeper.hpp"
#include "core/zookeeper/server/server.hpp"
#include "core/zookeeper_mode/znodes.hpp"

namespace glasslog::broker::test {
namespace {

class BrokerProgram final : public sim::Program {
public:
    BrokerProgram(std::vector<runtime::Runtime> runtimes, Config config, const BrokerRules& rules)
        : broker(std::move(runtimes), std::move(config), rules) {}

    void start() override {
        broker.start(
            [this](const auto& started) { outcome = started ? "" : started.error().text(); });
    }

    Broker broker;
    std::optional<std::string> outcome;
};

class ServerProgram final : public sim::Program {
public:
    explicit ServerProgram(const runtime::Runtime& runtime)
        : runtime_(runtime),
          server_(runtime_,
                  zookeeper::config_from({{"dataDir", "data"},
                                          {"clientPort", "2181"},
                                          {"clientPortAddress", "zoo"},
                                          {"tickTime", "200"}},
                                         std::nullopt,
                                         "zoo.cfg")
                      .value()) {}

    void start() override {
        server_.start([](const auto& listening) { EXPECT_TRUE(listening.has_value()); });
    }

private:
    runtime::Runtime runtime_;
    zookeeper::Server server_;
};

class ClientProgram final : public sim::Program {
public:
    void start() override {}
};

}  // namespace

ClusterLab::ClusterLab(int broker_count, zookeeper::kafka::Rules rules, Properties properties)
    : world({.seed = 5}), settings(std::move(properties)) {
    settings.insert({{"zookeeper.connect", "zoo:2181/apps/kafka"},
                     {"zookeeper.session.timeout.ms", "2000"},
                     {"auto.leader.rebalance.enable", "false"},
                     {"glasslog.defaults", "kafka"},
                     {"log.dirs", "data"}});
    for (int id = 1; id <= broker_count; ++id) {
        world.add_node({.name = fmt::format("b{}", id), .reactors = 1 + id % 2},
                       [this, id, rules](std::vector<runtime::Runtime> runtimes) {
                           Properties own = settings;
                           own.insert({{"broker.id", std::to_string(id)},
                                       {"listeners", fmt::format("PLAINTEXT://b{}:9092", id)},
                                       {"glasslog.reactors", std::to_string(runtimes.size())}});
                           return std::make_unique<BrokerProgram>(
                               std::move(runtimes),
                               config_from(own, "lab").value(),
                               BrokerRules{.zookeeper_mode = rules});
                       });
    }
    world.start(world.add_node({.name = "zoo"}, [](const std::vector<runtime::Runtime>& runtimes) {
        return std::make_unique<ServerProgram>(runtimes.front());
    }));
    world.start(world.add_node({.name = "client"}, [this](std::vector<runtime::Runtime> runtimes) {
        clients_ = std::move(runtimes);
        return std::make_unique<ClientProgram>();
    }));
    world.observe([this](const trace::Event& event) { observe(event); });
    for (int id = 1; id <= broker_count; ++id)
        EXPECT_EQ(start(id), "");
    session_ = std::make_unique<zookeeper::Client>(
        clients_.front(),
        zookeeper::ClientOptions{.ensemble = {{{"zoo", 2181}}, "/apps/kafka"}},
        zookeeper::ClientListener{[](auto) {}, [](const auto&) {}});
    settle();
}

ClusterLab::~ClusterLab() {
    session_.reset();
    for (int node = 1; node <= world.node_count(); ++node)
        world.crash(NodeId(node));
}

void ClusterLab::observe(const trace::Event& event) {
    if (const auto role = trace::decode<trace::kinds::RoleClaimed>(event))
        events.push_back(fmt::format("b{} {} {}", event.node, role->state, role->token));
    const auto check = trace::decode<trace::kinds::TokenChecked>(event);
    if (check && check->token < check->newest_token)
        events.push_back(fmt::format("b{} {} {} {}",
                                     event.node,
                                     check->is_accepted ? "obeyed" : "rejected",
                                     check->what,
                                     check->token));
    const auto rejected = trace::decode<trace::kinds::ZnodeWriteRejected>(event);
    if (rejected) events.push_back(fmt::format("{} {}", rejected->error, rejected->path));
}

std::string ClusterLab::start(int id) {
    world.start(NodeId(id));
    const auto outcome = [&] {
        const auto* const program = static_cast<BrokerProgram*>(world.program(NodeId(id)));
        return program == nullptr ? std::nullopt : program->outcome;
    };
    world.run_until([&] { return outcome().has_value(); }, Duration::seconds(90));
    return outcome().value_or("still starting");
}

void ClusterLab::stop(int id) {
    bool is_stopped = false;
    broker(id).reactor(0).runtime().executor.post(
        [&] { broker(id).stop([&] { is_stopped = true; }); });
    EXPECT_TRUE(world.run_until([&] { return is_stopped; }, Duration::seconds(1)));
    world.stop(NodeId(id));
}

protocol::WireError ClusterLab::create(const std::string& topic, const std::vector<int>& replicas) {
    protocol::CreateTopicsRequest request;
    request.topics.push_back({.name = topic, .num_partitions = -1, .replication_factor = -1});
    auto& assigned = request.topics.back().assignments.emplace_back();
    for (const int id : replicas)
        assigned.broker_ids.emplace_back(id);
    const auto response = ask(replicas.front(), request);
    settle();
    return response.topics.at(0).error_code;
}

std::int64_t ClusterLab::produce(int id, const std::string& topic) {
    protocol::BatchBuilder builder({.base_offset = Offset(0)});
    builder.append({.timestamp = 1000, .value = as_bytes("paid")});
    protocol::ProduceRequest request;
    request.acks = -1;
    request.timeout_ms = 1000;
    request.topic_data.push_back(
        {.name = topic, .topic_id = broker(id).image()->find_topic(topic)->id});
    request.topic_data.back().partition_data.push_back(
        {.index = PartitionIndex(0), .records = builder.build()});
    const auto result = ask(id, std::move(request)).responses.at(0).partition_responses.at(0);
    return result.error_code == protocol::WireError::none ? result.base_offset.value() : -1;
}

zookeeper::Reply ClusterLab::znode(zookeeper::Request request) {
    std::optional<zookeeper::Reply> reply;
    session_->send(std::move(request), [&](zookeeper::Reply one) { reply = std::move(one); });
    EXPECT_TRUE(world.run_until([&] { return reply.has_value(); }, Duration::seconds(60)));
    return reply.value();
}

std::string ClusterLab::state(const std::string& topic) {
    const std::string path = zookeeper::kafka::paths::state(topic, PartitionIndex(0));
    const auto state = zookeeper::kafka::parse_state(znode(zookeeper::get_data(path)).data);
    if (!state) return "none";
    return fmt::format("leader {}, epoch {}, isr {}",
                       state->leader,
                       state->leader_epoch,
                       fmt::join(state->isr, " "));
}

std::size_t ClusterLab::replica_count(int id) {
    std::size_t count = 0;
    for (int reactor = 0; reactor < 1 + id % 2; ++reactor)
        count += broker(id).reactor(static_cast<std::size_t>(reactor)).replicas().partition_count();
    return count;
}

Broker& ClusterLab::broker(int id) {
    return static_cast<BrokerProgram*>(world.program(NodeId(id)))->broker;
}

}  // namespace glasslog::broker::test
