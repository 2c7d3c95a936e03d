#include "sim/cluster/scenario_ensemble.hpp"

#include "core/base/overloaded.hpp"
#include "core/base/text/parse.hpp"
#include "core/zookeeper_mode/znodes.hpp"
#include "sim/cluster/observed_transport.hpp"
#include "sim/workloads/zookeeper/lock_program.hpp"
#include "sim/workloads/zookeeper/recipe_programs.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::sim {
namespace {

class ZooKeeperProgram final : public ServerProgram {
public:
    ZooKeeperProgram(const runtime::Runtime& runtime,
                     zookeeper::Config config,
                     zookeeper::ServerRules rules,
                     ScenarioEnsemble::Ended ended)
        : server_(runtime, std::move(config), std::move(rules)), ended_(std::move(ended)) {}

    void start() override {
        server_.on_failure([this](const IoError& error) { ended_(true, error); });
        server_.start([this](const Expected<zookeeper::Listening, IoError>& started) {
            if (!started) ended_(false, started.error());
        });
    }

    bool is_ready() const override {
        return server_.member().state().role >= zookeeper::Role::follower;
    }

    void stop(UniqueFunction<void()> done) override { server_.stop(std::move(done)); }

    const zookeeper::Server& server() const { return server_; }

private:
    zookeeper::Server server_;
    ScenarioEnsemble::Ended ended_;
};

zookeeper::Reply read_znode(const zookeeper::Tree& tree, const std::string& path) {
    return tree.read(zookeeper::get_data(path), {});
}

std::optional<metadata::Topic> stored_topic(const zookeeper::Tree& tree, const std::string& name) {
    namespace kafka = zookeeper::kafka;
    auto topic = kafka::parse_topic(name, read_znode(tree, kafka::paths::topic(name)));
    for (std::size_t i = 0; topic && i < topic->partitions.size(); ++i) {
        const auto state = kafka::parse_state(
            read_znode(tree, kafka::paths::state(name, kafka::index_at(i))).data);
        if (!state) continue;
        topic->partitions[i].leader = state->leader;
        topic->partitions[i].leader_epoch = state->leader_epoch;
        topic->partitions[i].isr = state->isr;
    }
    return topic;
}

metadata::Image image_of(const zookeeper::Tree& tree) {
    namespace kafka = zookeeper::kafka;
    metadata::Image image;
    for (const std::string& name : tree.state().znodes.children_of(kafka::paths::brokers)) {
        metadata::Broker broker;
        broker.id = NodeId(parse_number<std::int32_t>(name).value_or(-1));
        broker.is_fenced = false;
        image.brokers = image.brokers.with(broker.id, std::make_shared<metadata::Broker>(broker));
    }
    for (const std::string& name : tree.state().znodes.children_of(kafka::paths::topics)) {
        if (auto topic = stored_topic(tree, name))
            image.topics =
                image.topics.with(name, std::make_shared<metadata::Topic>(*std::move(topic)));
    }
    return image;
}

}  // namespace

ScenarioEnsemble::ScenarioEnsemble(const Scenario& scenario, World& world, EnsembleHistory& history)
    : scenario_(scenario), world_(world), history_(history) {
    for (const std::string& name : scenario.ensemble)
        servers_.insert(ensemble_node(scenario, name));
}

runtime::Runtime ScenarioEnsemble::observed(const runtime::Runtime& runtime) const {
    if (!observers_.wrap_transport) return runtime;
    return runtime.with(observers_.wrap_transport(runtime.transport));
}

std::unique_ptr<Program> ScenarioEnsemble::server_program(const std::string& name,
                                                          const runtime::Runtime& runtime,
                                                          const PlantedRules& planted,
                                                          raft::StepObserver on_quorum_step,
                                                          Ended ended) {
    auto config = ensemble_config(scenario_, name, name);
    CHECK(config.has_value(), "the parser has checked it");
    config->member.rules = planted.ensemble;
    zookeeper::ServerRules rules{planted.ensemble_quorum, std::move(on_quorum_step)};
    if (observers_.on_applied) {
        rules.on_applied = [this](const auto& command, const auto& stamp, const auto& member) {
            observers_.on_applied(member.options().id, command, stamp, member.tree());
        };
    }
    return std::make_unique<ZooKeeperProgram>(runtime,
                                              *std::move(config),
                                              std::move(rules),
                                              std::move(ended));
}

std::unique_ptr<LoadProgram> ScenarioEnsemble::load_program(const LoadSpec& load,
                                                            const runtime::Runtime& runtime,
                                                            const PlantedRules& rules) {
    const NodeId node = *world_.find_node(load.client);
    if (const auto* const resource = std::get_if<ResourceLoad>(&load.work)) {
        const ResourceLoad work{resource->is_fenced && !rules.ignores_lock_tokens};
        return std::make_unique<ResourceProgram>(runtime,
                                                 load.client,
                                                 work,
                                                 history_.client(node).newest_token);
    }
    const SessionLoad& session = std::get<SessionLoad>(load.work);
    SessionSetup setup{
        .runtime = observed(runtime),
        .name = load.client,
        .node = node,
        .load = session,
        .ensemble = {},
        .on_copy = [this, node](std::int64_t value) { history_.set_copy(node, value); },
        .on_granted = observers_.on_granted};
    const std::string& first = scenario_.ensemble.front();
    const auto policy = ensemble_config(scenario_, first, first)->member.policy;
    setup.may_reconfigure = policy.allows_reconfig && policy.skips_acl;
    for (const std::string& name : session.servers.empty() ? scenario_.ensemble : session.servers)
        setup.ensemble.servers.push_back({name, ensemble_port});
    using Made = std::unique_ptr<LoadProgram>;
    return std::visit(overloaded{[&](const PlainWork&) -> Made {
                                     return std::make_unique<SessionProgram>(setup);
                                 },
                                 [&](LockWork work) -> Made {
                                     work.is_herd = work.is_herd || rules.wakes_all_waiters;
                                     return std::make_unique<LockProgram>(setup, work);
                                 },
                                 [&](const WatchWork& work) -> Made {
                                     return std::make_unique<WatchProgram>(setup, work);
                                 },
                                 [&](const PresenceWork& work) -> Made {
                                     return std::make_unique<PresenceProgram>(setup, work);
                                 },
                                 [&](const RandomWork& work) -> Made {
                                     return std::make_unique<RandomProgram>(setup, work);
                                 }},
                      session.work);
}

void ScenarioEnsemble::perform(const ZnodeStep& step) {
    dynamic_cast<SessionProgram&>(*world_.program(*world_.find_node(step.client))).perform(step);
}

const zookeeper::Server* ScenarioEnsemble::server(NodeId node) {
    const auto* const program = dynamic_cast<ZooKeeperProgram*>(world_.program(node));
    return program == nullptr ? nullptr : &program->server();
}

std::optional<NodeId> ScenarioEnsemble::leader() {
    std::optional<NodeId> found;
    LeaderEpoch newest = no_leader_epoch;
    for (const NodeId node : servers_) {
        const zookeeper::Server* const one = server(node);
        if (one == nullptr || one->member().state().role != zookeeper::Role::leader) continue;
        if (one->log()->state().epoch > newest) found = node;
        newest = std::max(newest, one->log()->state().epoch);
    }
    return found;
}

std::optional<NodeId> ScenarioEnsemble::follower() {
    const auto leading = leader();
    for (const NodeId node : servers_) {
        if (leading && node != *leading && world_.is_running(node)) return node;
    }
    return std::nullopt;
}

metadata::ImagePtr ScenarioEnsemble::stored_image() {
    for (const NodeId node : servers_) {
        const zookeeper::Server* const one = server(node);
        if (one == nullptr || one->member().tree().state().zxid <= image_zxid_) continue;
        image_zxid_ = one->member().tree().state().zxid;
        image_ = std::make_shared<metadata::Image>(image_of(one->member().tree()));
    }
    return image_;
}

}  // namespace glasslog::sim
