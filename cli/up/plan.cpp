#include "cli/up/plan.hpp"

#include "core/base/text/parse.hpp"
#include "core/broker/config/config.hpp"
#include "core/config/settings/groups.hpp"
#include "core/config/settings/logs.hpp"
#include "core/config/settings/node.hpp"
#include "core/config/settings/share_groups.hpp"
#include "core/config/settings/tiered_storage.hpp"
#include "core/config/settings/transactions.hpp"
#include "core/zookeeper/server/config.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace glasslog::cli {
namespace {

constexpr const char* host = "127.0.0.1";
constexpr const char* broker_listener = "PLAINTEXT";

constexpr std::int32_t controller_port_distance = 1000;  // also the maximum number of nodes
constexpr std::int64_t internal_replica_count = 3;
constexpr std::string_view directory_prefix = "node.";
constexpr std::string_view directory_suffix = ".directory.id";
constexpr std::string_view node_count_key = "zookeeper.mode.nodes";

// In server.properties, a single backslash begins an escape.
std::string with_doubled_backslashes(std::string_view path) {
    std::string text;
    for (const char c : path)
        text.append(c == '\\' ? 2 : 1, c);
    return text;
}

runtime::Endpoint endpoint_at(std::int32_t port) {
    return {.host = host, .port = static_cast<std::uint16_t>(port)};
}

enum class Roles : std::uint8_t { broker, controller, both };

NodePlan make_node(const PlanWish& wish, std::int32_t number, Roles roles) {
    const std::int32_t port = wish.port.value_or(default_port) + number - 1;
    NodePlan node;
    node.id = NodeId(number);
    node.directory = fmt::format("{}/node-{}", wish.directory, number);
    node.data = node.directory + "/data";
    node.is_tiered = wish.is_tiered;
    if (roles != Roles::controller) node.broker = endpoint_at(port);
    if (roles != Roles::broker) node.controller = endpoint_at(port + controller_port_distance);
    if (node.broker && wish.zones)
        node.rack = fmt::format("zone-{}", (number - 1) % *wish.zones + 1);
    return node;
}

NodePlan make_zookeeper_node(const PlanWish& wish, std::int32_t number, std::int32_t index) {
    NodePlan node = make_node(wish, number, Roles::controller);
    node.ensemble = std::exchange(node.controller, std::nullopt);
    node.zookeeper =
        endpoint_at(wish.port ? *wish.port + number - 1 : default_zookeeper_port + index);
    if (wish.zookeeper_servers == 1) node.ensemble.reset();
    return node;
}

template <typename Member>
std::string list_of(const ClusterPlan& plan, Member member) {
    std::vector<std::string> texts;
    for (const NodePlan& node : plan.nodes) {
        if (node.*member) texts.push_back((node.*member)->text());
    }
    return fmt::format("{}", fmt::join(texts, ","));
}

std::int64_t broker_count_of(const ClusterPlan& plan) {
    return std::ranges::count_if(plan.nodes,
                                 [](const NodePlan& one) { return one.broker.has_value(); });
}

InputError contradiction(const std::string& directory,
                         const std::string& flag,
                         const std::string& what) {
    return {flag,
            fmt::format("{} contains {}", directory, what),
            "the same value, or no such option",
            "to create another cluster, choose another directory with --data"};
}

// The intervals are shorter than Kafka's, so that a class sees segments move within seconds.
std::string tiered_text(const ClusterPlan& plan) {
    return fmt::format(
        "remote.log.storage.system.enable=true\n"
        "rsm.config.dir={}\n"
        "rlmm.config.remote.log.metadata.topic.num.partitions=3\n"
        "remote.log.manager.task.interval.ms=1000\n"
        "log.retention.check.interval.ms=1000\n",
        with_doubled_backslashes(plan.store_directory()));
}

std::string heading(const ClusterPlan& plan, const NodePlan& node) {
    return fmt::format(
        "# Node {} of the cluster in {}. Created by `glasslog up`; your changes are kept.\n",
        node.id,
        plan.directory);
}

std::string zoo_cfg_text(const ClusterPlan& plan, const NodePlan& node) {
    std::string text = fmt::format(
        "tickTime=2000\n"
        "initLimit=10\n"
        "syncLimit=5\n"
        "dataDir={}\n"
        "clientPortAddress={}\n"
        "clientPort={}\n"
        "maxClientCnxns=0\n"
        "4lw.commands.whitelist=*\n"
        "extendedTypesEnabled=true\n",
        with_doubled_backslashes(node.data),
        node.zookeeper->host,
        node.zookeeper->port);
    for (const NodePlan& server : plan.nodes) {
        if (!server.ensemble) continue;
        text += fmt::format("server.{}={}:{}\n",
                            server.id,
                            server.ensemble->text(),
                            server.ensemble->port + controller_port_distance);
    }
    return text;
}

// The session is shorter than Kafka's 18 s, so that a class sees the effect of a kill sooner.
std::string zookeeper_mode_text(const ClusterPlan& plan, const NodePlan& node) {
    return fmt::format(
        "broker.id={0}\n"
        "listeners={1}://{2}\n"
        "advertised.listeners={1}://{2}\n"
        "zookeeper.connect={3}\n"
        "zookeeper.session.timeout.ms=6000\n"
        "zookeeper.connection.timeout.ms=60000\n",
        node.id,
        broker_listener,
        node.broker->text(),
        zookeeper_list(plan));
}

std::string kraft_text(const ClusterPlan& plan, const NodePlan& node) {
    std::vector<std::string> listeners;
    if (node.broker)
        listeners.push_back(fmt::format("{}://{}", broker_listener, node.broker->text()));
    if (node.controller)
        listeners.push_back(
            fmt::format("{}://{}", controller_listener_name, node.controller->text()));
    std::string text = fmt::format(
        "process.roles={1}\n"
        "node.id={0}\n"
        "listeners={2}\n"
        "advertised.listeners={2}\n"
        "controller.listener.names={3}\n"
        "listener.security.protocol.map={3}:PLAINTEXT,{4}:PLAINTEXT\n",
        node.id,
        node.roles(),
        fmt::join(listeners, ","),
        controller_listener_name,
        broker_listener);
    if (node.broker) text += fmt::format("inter.broker.listener.name={}\n", broker_listener);
    return text + fmt::format("controller.quorum.bootstrap.servers={}\n", controller_list(plan));
}

Expected<void, InputError> check_roles(const PlanWish& wish) {
    if (wish.zookeeper_servers) return {};
    if (wish.controllers.has_value() != wish.brokers.has_value()) {
        return Unexpected{InputError{wish.brokers ? "--brokers" : "--controllers",
                                     "a cluster needs controllers and brokers",
                                     "--controllers N and --brokers M together",
                                     "or use --nodes N for nodes with both roles"}};
    }
    if (wish.brokers != 0) return {};
    return Unexpected{
        InputError{"--brokers", "0 is allowed only with --zookeeper", "1 or more", {}}};
}

}  // namespace

bool ClusterPlan::has_zookeeper() const {
    return std::ranges::any_of(nodes,
                               [](const NodePlan& node) { return node.zookeeper.has_value(); });
}

std::string NodePlan::roles() const {
    if (zookeeper) return "zookeeper";
    if (broker && controller) return "broker,controller";
    return broker ? "broker" : "controller";
}

Expected<ClusterPlan, InputError> new_plan(const PlanWish& wish) {
    TRY(check_roles(wish));
    ClusterPlan plan{.directory = wish.directory, .nodes = {}, .is_temporary = wish.is_temporary};
    const std::int32_t brokers = wish.brokers.value_or(wish.nodes.value_or(default_node_count));
    if (wish.zones.value_or(0) > brokers) {
        return Unexpected{InputError{"--zones",
                                     fmt::format("{} zones for {} brokers", *wish.zones, brokers),
                                     "at most one zone per broker",
                                     {}}};
    }
    const Roles roles = wish.brokers || wish.zookeeper_servers ? Roles::broker : Roles::both;
    for (std::int32_t i = 1; i <= brokers; ++i)
        plan.nodes.push_back(make_node(wish, i, roles));
    for (std::int32_t i = 0; i < wish.zookeeper_servers.value_or(0); ++i)
        plan.nodes.push_back(make_zookeeper_node(wish, brokers + i + 1, i));
    for (std::int32_t i = 1; i <= wish.controllers.value_or(0); ++i)
        plan.nodes.push_back(make_node(wish, brokers + i, Roles::controller));
    const auto count = static_cast<std::int32_t>(plan.nodes.size());
    // zoo.cfg also names a port for elections.
    const std::int32_t distance = (wish.zookeeper_servers ? 2 : 1) * controller_port_distance;
    const std::int32_t last = wish.port.value_or(default_port) + distance + count;
    if (count <= controller_port_distance && last <= 65'536) return plan;
    return Unexpected{InputError{"--port",
                                 fmt::format("the ports of {} nodes from {} on exceed 65535",
                                             count,
                                             wish.port.value_or(default_port)),
                                 "a lower port; the quorum uses the ports from PORT+1000 on",
                                 {}}};
}

std::string properties_text(const ClusterPlan& plan, const NodePlan& node) {
    std::string text = heading(plan, node);
    if (node.zookeeper) return text + zoo_cfg_text(plan, node);
    text += plan.has_zookeeper() ? zookeeper_mode_text(plan, node) : kraft_text(plan, node);
    if (!node.rack.empty()) text += fmt::format("broker.rack={}\n", node.rack);
    text += fmt::format("log.dirs={}\n", with_doubled_backslashes(node.data));
    if (plan.is_temporary) text += fmt::format("{}=false\n", settings::glasslog_durable_acks.key);
    return node.is_tiered ? text + tiered_text(plan) : text;
}

std::map<std::string, std::string> settings_for_few_brokers(const ClusterPlan& plan) {
    if (broker_count_of(plan) >= internal_replica_count) return {};
    const std::string count = std::to_string(broker_count_of(plan));
    std::map<std::string, std::string> needed{
        {settings::offsets_topic_replication_factor.key, count},
        {settings::transaction_state_log_replication_factor.key, count},
        {settings::transaction_state_log_min_isr.key, "1"},
        {settings::share_coordinator_state_topic_replication_factor.key, count},
        {settings::share_coordinator_state_topic_min_isr.key, "1"}};
    if (std::ranges::none_of(plan.nodes, &NodePlan::is_tiered)) return needed;
    needed[settings::remote_log_metadata_topic_replication_factor.key] = count;
    needed[settings::remote_log_metadata_topic_min_isr.key] = "1";
    return needed;
}

Expected<NodePlan, InputError> read_node(std::string_view text,
                                         const std::string& where,
                                         const std::string& directory) {
    auto properties = TRY(broker::parse_properties(text, where));
    const broker::Config config = TRY(broker::config_from(std::move(properties), where));
    NodePlan node{.id = config.node_id, .directory = directory, .data = config.log_directory};
    if (config.roles.is_broker && !config.listeners.empty())
        node.broker = config.listeners.front().advertised;
    if (config.roles.is_controller && !config.quorum.listeners.empty())
        node.controller = config.quorum.listeners.front().advertised;
    node.rack = config.get(settings::broker_rack);
    node.is_tiered = config.get(settings::remote_log_storage_system_enable);
    return node;
}

Expected<NodePlan, InputError> read_zookeeper_node(std::string_view text,
                                                   NodeId id,
                                                   const std::string& directory) {
    const std::string where = directory + "/zoo.cfg";
    auto properties = TRY(broker::parse_properties(text, where));
    const auto config = TRY(zookeeper::config_from(std::move(properties), id, where));
    if (!config.client_endpoint) {
        return Unexpected{InputError{where,
                                     "clientPort is not set",
                                     "a port without TLS, for `glasslog up`",
                                     {}}};
    }
    NodePlan node{.id = id, .directory = directory, .data = config.directory};
    node.zookeeper = config.client_endpoint;
    if (const auto own = config.servers.find(id); own != config.servers.end())
        node.ensemble = {own->second.host, own->second.quorum_port};
    return node;
}

Expected<void, InputError> check_wish(const ClusterPlan& existing, const PlanWish& wish) {
    if (wish.is_tiered && !std::ranges::all_of(existing.nodes, &NodePlan::is_tiered)) {
        return Unexpected{
            contradiction(existing.directory, "--tiered", "a cluster without tiered storage")};
    }
    std::int32_t both = 0;
    std::int32_t brokers = 0;
    std::int32_t controllers = 0;
    std::int32_t servers = 0;
    for (const NodePlan& node : existing.nodes) {
        if (node.zookeeper) ++servers;
        if (node.broker && node.controller) ++both;
        if (node.broker && !node.controller) ++brokers;
        if (node.controller && !node.broker) ++controllers;
    }
    std::string what =
        brokers + controllers == 0
            ? fmt::format("a cluster of {} node{}", both, both == 1 ? "" : "s")
            : fmt::format("a cluster of {} controllers and {} brokers", controllers, brokers);
    if (servers > 0) what = fmt::format("{} ZooKeeper servers and {} brokers", servers, brokers);
    if (wish.zookeeper_servers.value_or(servers) != servers)
        return Unexpected{contradiction(existing.directory, "--zookeeper", what)};
    const bool is_other_count = wish.nodes && (*wish.nodes != both || brokers + controllers > 0);
    if (is_other_count) return Unexpected{contradiction(existing.directory, "--nodes", what)};
    if (wish.controllers.value_or(controllers) != controllers)
        return Unexpected{contradiction(existing.directory, "--controllers", what)};
    if (wish.brokers.value_or(brokers) != brokers)
        return Unexpected{contradiction(existing.directory, "--brokers", what)};
    std::set<std::string> racks;
    for (const NodePlan& node : existing.nodes) {
        if (!node.rack.empty()) racks.insert(node.rack);
    }
    if (wish.zones && std::ssize(racks) != *wish.zones) {
        return Unexpected{contradiction(existing.directory,
                                        "--zones",
                                        fmt::format("a cluster with {} zones", racks.size()))};
    }
    for (const NodePlan& node : existing.nodes) {
        const auto& clients = node.zookeeper ? node.zookeeper : node.broker;
        if (!wish.port || !clients) continue;
        const std::int32_t first = clients->port - node.id.value() + 1;
        if (first == *wish.port) return {};
        return Unexpected{contradiction(existing.directory,
                                        "--port",
                                        fmt::format("a cluster on port {}", first))};
    }
    return {};
}

std::string broker_list(const ClusterPlan& plan) {
    return list_of(plan, &NodePlan::broker);
}

std::string controller_list(const ClusterPlan& plan) {
    return list_of(plan, &NodePlan::controller);
}

std::string zookeeper_list(const ClusterPlan& plan) {
    return list_of(plan, &NodePlan::zookeeper);
}

std::string identities_text(const Identities& identities) {
    if (identities.zookeeper_mode_node_count > 0) {
        return fmt::format(
            "# `glasslog up` needs this file to start the cluster again.\n"
            "{}={}\n"
            "formatted={}\n",
            node_count_key,
            identities.zookeeper_mode_node_count,
            identities.is_complete);
    }
    std::string text = fmt::format(
        "# Ids of this cluster and of its data directories. `glasslog up` needs this file to start "
        "the cluster again.\n"
        "cluster.id={}\n"
        "formatted={}\n",
        identities.cluster_id,
        identities.is_complete);
    for (const auto& [node, id] : identities.directory_ids)
        text += fmt::format("{}{}{}={}\n", directory_prefix, node, directory_suffix, id);
    return text;
}

Expected<Identities, InputError> read_identities(std::string_view text, const std::string& where) {
    const auto properties = TRY(broker::parse_properties(text, where));
    Identities identities;
    for (const auto& [key, value] : properties) {
        if (key == "cluster.id") identities.cluster_id = value;
        if (key == node_count_key)
            identities.zookeeper_mode_node_count = parse_digits<std::int16_t>(value).value_or(0);
        if (key == "formatted") identities.is_complete = value == "true";
        if (!key.starts_with(directory_prefix) || !key.ends_with(directory_suffix)) continue;
        std::string_view number = key;
        number.remove_prefix(directory_prefix.size());
        number.remove_suffix(directory_suffix.size());
        const auto node = parse_digits<std::int32_t>(number);
        const auto id = Uuid::parse(value);
        if (!node || !id) {
            return Unexpected{InputError{where,
                                         fmt::format("{}={}", key, value),
                                         "node.N.directory.id= and 22 characters of base64",
                                         {}}};
        }
        identities.directory_ids[NodeId(*node)] = *id;
    }
    if (!identities.cluster_id.empty() || identities.zookeeper_mode_node_count > 0)
        return identities;
    return Unexpected{InputError{where, "cluster.id is missing", "cluster.id=…", {}}};
}

}  // namespace glasslog::cli
