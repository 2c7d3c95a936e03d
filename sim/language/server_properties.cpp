#include "sim/language/server_properties.hpp"

#include "core/base/text/wording.hpp"
#include "core/config/settings/connections.hpp"
#include "core/config/settings/controllers.hpp"
#include "core/config/settings/groups.hpp"
#include "core/config/settings/logs.hpp"
#include "core/config/settings/node.hpp"
#include "core/config/settings/replication.hpp"
#include "core/config/settings/security.hpp"
#include "core/config/settings/share_groups.hpp"
#include "core/config/settings/tiered_storage.hpp"
#include "core/config/settings/transactions.hpp"
#include "core/config/settings/zookeeper_mode.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace glasslog::sim {
namespace {

// A scenario that was written for KRaft keeps the time after which a silent broker is gone.
void use_zookeeper(const Scenario& scenario, broker::Properties& properties) {
    properties[settings::zookeeper_connect.key] = connection_string(scenario.ensemble);
    properties.try_emplace(settings::zookeeper_connection_timeout.key, "86400000");
    const auto session = properties.find(settings::broker_session_timeout.key);
    properties.try_emplace(
        settings::zookeeper_session_timeout.key,
        session == properties.end()
            ? std::to_string(settings::broker_session_timeout.default_value.milliseconds())
            : session->second);
}

bool has_replication_listener(const Scenario& scenario) {
    return scenario.is_zookeeper_mode && (scenario.security.has_tls || scenario.security.has_sasl);
}

void add_security_properties(const Scenario& scenario, broker::Properties& properties) {
    const SecuritySpec& spec = scenario.security;
    if (!spec.is_given) return;
    const std::string protocol = security_protocol(spec);
    properties[settings::listener_security_protocol_map.key] =
        fmt::format("{0}:{0},CONTROLLER:{0}{1}",
                    protocol,
                    spec.plaintext.empty() ? "" : ",PLAINTEXT:PLAINTEXT");
    properties[settings::inter_broker_listener_name.key] = protocol;
    if (has_replication_listener(scenario)) {
        properties[settings::listener_security_protocol_map.key] +=
            fmt::format(",{}:PLAINTEXT", replication_listener);
        properties[settings::inter_broker_listener_name.key] = replication_listener;
    }
    if (!spec.has_acls) return;
    properties[settings::authorizer_class_name.key] =
        "org.apache.kafka.metadata.authorizer.StandardAuthorizer";
    properties[settings::super_users.key] = std::string("User:") + cluster_user;
    properties[settings::allow_everyone_if_no_acl_found.key] =
        spec.allows_without_acl ? "true" : "false";
}

void use_store(std::size_t replica_count, broker::Properties& properties) {
    properties[settings::remote_log_metadata_topic_num_partitions.key] = "1";
    properties[settings::remote_log_metadata_topic_replication_factor.key] =
        std::to_string(replica_count);
    properties[settings::remote_log_metadata_topic_min_isr.key] = replica_count == 3 ? "2" : "1";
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

std::pair<std::string, std::string> quorum_property(const Scenario& scenario) {
    const std::vector<std::string> names = server_names(scenario);
    std::string list;
    for (const std::string& one : scenario.controllers) {
        if (!list.empty()) list += ",";
        if (scenario.is_quorum_static)
            list += fmt::format("{}@", std::ranges::find(names, one) - names.begin() + 1);
        list += fmt::format("{}:{}", one, controller_port);
    }
    return {scenario.is_quorum_static ? settings::controller_quorum_voters.key
                                      : settings::controller_quorum_bootstrap_servers.key,
            list};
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
    if (has_replication_listener(scenario))
        clients += fmt::format(",{}://{}:{}", replication_listener, name, replication_port);
    const std::string quorum = fmt::format("CONTROLLER://{}:{}", name, controller_port);
    const auto offsets_replicas = std::min<std::size_t>(3, scenario.brokers.size());
    broker::Properties properties{
        {settings::node_id.key, std::to_string(number)},
        {settings::glasslog_defaults.key, "kafka"},
        {settings::listeners.key, clients},
        {settings::advertised_listeners.key, clients},
        {settings::log_dirs.key, "data"},
        {settings::auto_create_topics_enable.key, "false"},
        {settings::offsets_topic_num_partitions.key, "1"},
        {settings::offsets_topic_replication_factor.key, std::to_string(offsets_replicas)},
        {settings::transaction_state_log_num_partitions.key, "1"},
        {settings::transaction_state_log_replication_factor.key, std::to_string(offsets_replicas)},
        {settings::transaction_state_log_min_isr.key, offsets_replicas == 3 ? "2" : "1"},
        {settings::share_coordinator_state_topic_num_partitions.key, "1"},
        {settings::share_coordinator_state_topic_replication_factor.key,
         std::to_string(offsets_replicas)},
        {settings::share_coordinator_state_topic_min_isr.key, offsets_replicas == 3 ? "2" : "1"},
        {settings::glasslog_reactors.key, std::to_string(is_broker ? scenario.reactors : 1)}};
    for (std::int32_t i = 2; is_broker && i <= scenario.directories; ++i)
        properties[settings::log_dirs.key] += fmt::format(",data{}", i);
    if (!scenario.controllers.empty()) {
        properties[settings::process_roles.key] = "broker";
        properties[settings::controller_listener_names.key] = "CONTROLLER";
        properties.insert(quorum_property(scenario));
    }
    if (is_controller) {
        properties[settings::process_roles.key] = is_broker ? "broker,controller" : "controller";
        properties[settings::listeners.key] = is_broker ? clients + "," + quorum : quorum;
        properties[settings::advertised_listeners.key] = properties[settings::listeners.key];
    }
    if (has_store(scenario)) use_store(offsets_replicas, properties);
    add_security_properties(scenario, properties);
    for (const auto& [key, value] : scenario.broker_configs)
        properties[key] = value;
    if (const auto own = scenario.own_configs.find(name); own != scenario.own_configs.end()) {
        for (const auto& [key, value] : own->second)
            properties[key] = value;
    }
    if (scenario.is_zookeeper_mode) use_zookeeper(scenario, properties);
    return properties;
}

NodeId ensemble_node(const Scenario& scenario, const std::string& name) {
    const std::size_t before = server_names(scenario).size();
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
        return Unexpected{InputWording{
            Wording::with_gist(warning, phrase("ZooKeeper would ignore one of these settings")),
            phrase("a key of zoo.cfg, such as tickTime"),
            {}}.at(where)};
    return config;
}

}  // namespace glasslog::sim
