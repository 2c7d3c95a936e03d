#include "sim/language/server_properties.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace glasslog::sim {
namespace {

// A scenario that was written for KRaft keeps the time after which a silent broker is gone.
void use_zookeeper(const Scenario& scenario, broker::Properties& properties) {
    properties["zookeeper.connect"] = connection_string(scenario.ensemble);
    properties.try_emplace("zookeeper.connection.timeout.ms", "86400000");
    const auto session = properties.find("broker.session.timeout.ms");
    properties.try_emplace("zookeeper.session.timeout.ms",
                           session == properties.end() ? "9000" : session->second);
}

void add_security_properties(const SecuritySpec& spec, broker::Properties& properties) {
    if (!spec.is_given) return;
    const std::string protocol = security_protocol(spec);
    properties["listener.security.protocol.map"] =
        fmt::format("{0}:{0},CONTROLLER:{0}{1}",
                    protocol,
                    spec.plaintext.empty() ? "" : ",PLAINTEXT:PLAINTEXT");
    properties["inter.broker.listener.name"] = protocol;
    if (!spec.has_acls) return;
    properties["authorizer.class.name"] = "org.apache.kafka.metadata.authorizer.StandardAuthorizer";
    properties["super.users"] = std::string("User:") + cluster_user;
    properties["allow.everyone.if.no.acl.found"] = spec.allows_without_acl ? "true" : "false";
}

void use_store(std::size_t replica_count, broker::Properties& properties) {
    const std::string topic = "rlmm.config.remote.log.metadata.topic.";
    properties[topic + "num.partitions"] = "1";
    properties[topic + "replication.factor"] = std::to_string(replica_count);
    properties[topic + "min.isr"] = replica_count == 3 ? "2" : "1";
}

}  // namespace

std::string security_protocol(const SecuritySpec& spec) {
    return std::string(spec.has_sasl ? "SASL_" : "") + (spec.has_tls ? "SSL" : "PLAINTEXT");
}

std::string connection_string(const std::vector<std::string>& servers) {
    std::string text;
    for (const std::string& name : servers)
        text += fmt::format("{}{}:{}", text.empty() ? "" : ",", name, ensemble_port);
    return text;
}

broker::Properties server_properties(const Scenario& scenario, const std::string& name) {
    const auto names = server_names(scenario);
    const auto number = std::ranges::find(names, name) - names.begin() + 1;
    const bool is_broker = std::ranges::count(scenario.brokers, name) > 0;
    const bool is_controller = std::ranges::count(scenario.controllers, name) > 0;
    std::string clients =
        fmt::format("{}://{}:{}", security_protocol(scenario.security), name, broker_port);
    if (!scenario.security.plaintext.empty())
        clients += fmt::format(",PLAINTEXT://{}:{}", name, plaintext_port);
    const std::string quorum = fmt::format("CONTROLLER://{}:{}", name, controller_port);
    const auto offsets_replicas = std::min<std::size_t>(3, scenario.brokers.size());
    broker::Properties properties{
        {"node.id", std::to_string(number)},
        {"listeners", clients},
        {"advertised.listeners", clients},
        {"log.dirs", "data"},
        {"auto.create.topics.enable", "false"},
        {"offsets.topic.num.partitions", "1"},
        {"offsets.topic.replication.factor", std::to_string(offsets_replicas)},
        {"transaction.state.log.num.partitions", "1"},
        {"transaction.state.log.replication.factor", std::to_string(offsets_replicas)},
        {"transaction.state.log.min.isr", offsets_replicas == 3 ? "2" : "1"},
        {"share.coordinator.state.topic.num.partitions", "1"},
        {"share.coordinator.state.topic.replication.factor", std::to_string(offsets_replicas)},
        {"share.coordinator.state.topic.min.isr", offsets_replicas == 3 ? "2" : "1"},
        {"glasslog.reactors", std::to_string(is_broker ? scenario.reactors : 1)}};
    for (std::int32_t i = 2; is_broker && i <= scenario.directories; ++i)
        properties["log.dirs"] += fmt::format(",data{}", i);
    if (!scenario.controllers.empty()) {
        properties["process.roles"] = "broker";
        properties["controller.listener.names"] = "CONTROLLER";
        std::string servers;
        for (const std::string& one : scenario.controllers)
            servers += fmt::format("{}{}:{}", servers.empty() ? "" : ",", one, controller_port);
        properties["controller.quorum.bootstrap.servers"] = servers;
    }
    if (is_controller) {
        properties["process.roles"] = is_broker ? "broker,controller" : "controller";
        properties["listeners"] = is_broker ? clients + "," + quorum : quorum;
        properties["advertised.listeners"] = properties["listeners"];
    }
    if (has_store(scenario)) use_store(offsets_replicas, properties);
    add_security_properties(scenario.security, properties);
    for (const auto& [key, value] : scenario.broker_configs)
        properties[key] = value;
    if (scenario.is_zookeeper_mode) use_zookeeper(scenario, properties);
    return properties;
}

NodeId ensemble_node(const Scenario& scenario, const std::string& name) {
    const std::size_t before =
        scenario.brokers.size() + (scenario.is_combined ? 0 : scenario.controllers.size());
    const auto index = std::ranges::find(scenario.ensemble, name) - scenario.ensemble.begin();
    return NodeId(static_cast<std::int32_t>(before) + static_cast<std::int32_t>(index) + 1);
}

Expected<zookeeper::Config, InputError> ensemble_config(const Scenario& scenario,
                                                        const std::string& name,
                                                        const std::string& where) {
    zookeeper::Properties properties{{"tickTime", "500"}, {"maxSessionTimeout", "3600000"}};
    for (const auto& [key, value] : scenario.ensemble_configs)
        properties[key] = value;
    properties["dataDir"] = "data";
    properties["clientPortAddress"] = name;
    properties["clientPort"] = std::to_string(ensemble_port);
    for (const std::string& one : scenario.ensemble)
        properties[fmt::format("server.{}", ensemble_node(scenario, one))] = one + ":2888:3888";
    auto config = TRY(zookeeper::config_from(properties, ensemble_node(scenario, name), where));
    for (const std::string& warning : zookeeper::config_warnings(config))
        return Unexpected{InputError{where, warning, "a key of zoo.cfg, such as tickTime", {}}};
    return config;
}

}  // namespace glasslog::sim
