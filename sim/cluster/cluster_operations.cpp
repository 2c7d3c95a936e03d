// The steps of an operator; declared in scenario_cluster.hpp.

#include "core/broker/reactor.hpp"
#include "sim/cluster/scenario_cluster.hpp"
#include "sim/language/parser/security_parser.hpp"
#include "sim/language/setup.hpp"

namespace glasslog::sim {

OperatorProgram& ScenarioCluster::operator_client() {
    if (!world_.find_node("operator")) {
        const auto program = [this](std::vector<runtime::Runtime> reactors) {
            return std::make_unique<OperatorProgram>(
                security_.secured("operator", reactors.front()),
                client_config_,
                static_cast<Machines&>(*this),
                AdminContext{scenario_, history_.operations()});
        };
        NodeConfig config;
        config.name = "operator";
        config.role = trace::NodeRole::admin;
        world_.start(world_.add_node(config, program));
    }
    return dynamic_cast<OperatorProgram&>(*world_.program(*world_.find_node("operator")));
}

void ScenarioCluster::move_replicas(NodeId node) {
    auto* const program = dynamic_cast<BrokerProgram*>(world_.program(node));
    if (program == nullptr || !program->is_ready() || !program->reactor(0).is_ready()) return;
    const auto count = static_cast<std::size_t>(scenario_.directories);
    for (std::int32_t i = 0; i < scenario_.reactors; ++i) {
        program->reactor(0).tell(ReactorId(i), [count](broker::Reactor& there) {
            for (const replication::LogSize& log : there.replicas().log_sizes())
                there.replicas().move(log.partition, (log.wanted + 1) % count);
        });
    }
}

void ScenarioCluster::recreate(const TopicSpec& topic) {
    history_.promises().edit_topic(topic.name).may_be_deleted = true;
    operator_client().topics().recreate(topic);
}

void ScenarioCluster::change_acl(const AclStep& step) {
    const std::string user = step.acl.principal.substr(step.acl.principal.find(':') + 1);
    world_.emit(no_node,
                trace::kinds::FaultInjected{.text = print_acl_step(step),
                                            .name = step.is_added ? "add-acl" : "remove-acl",
                                            .targets = std::vector{user, step.acl.resource},
                                            .sort = FaultSort::adjustment});
    operator_client().change_acl(step);
}

// Outside a workshop the controller places the partitions, and the set-up follows when they exist.
void ScenarioCluster::grow_at_once(const GrowStep& step) {
    operator_client().topics().grow(step, [this, step] { extend_setup(scenario_, step); });
}

}  // namespace glasslog::sim
