#include "core/zookeeper_mode/znodes.hpp"

#include "core/base/random.hpp"
#include "core/base/text/json.hpp"
#include "core/base/text/parse.hpp"
#include "core/metadata/controller/requests.hpp"
#include "core/metadata/controller/topic_name.hpp"
#include "core/metadata/image/directories.hpp"
#include "core/metadata/image/node_sets.hpp"
#include "core/protocol/security_protocol.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::zookeeper::kafka {
namespace {

using Nodes = std::vector<NodeId>;

// The result has no members if the data is not a JSON object.
JsonMembers members_of(const Buffer& data) {
    return parse_json_object(data.value_or("")).value_or(JsonMembers{});
}

std::optional<std::int32_t> int32_of(const JsonMembers& object, const char* key, int low) {
    const auto number = object.integer(key);
    if (!number || *number < low || *number >= INT32_MAX) return std::nullopt;
    return static_cast<std::int32_t>(*number);
}

// Empty unless the member is an array of different broker ids.
Nodes nodes_of(const JsonMembers& object, const std::string& key) {
    const auto array = object.arrays_of_integers.find(key);
    if (array == object.arrays_of_integers.end()) return {};
    Nodes nodes;
    for (const std::int64_t id : array->second) {
        if (id < 0 || id > INT32_MAX) return {};
        nodes.emplace_back(static_cast<std::int32_t>(id));
    }
    return metadata::has_repeats(nodes) ? Nodes{} : nodes;
}

std::string nodes_text(const Nodes& nodes) {
    return json_array(nodes, [](NodeId node) { return std::to_string(node.value()); });
}

std::string directories_text(const std::vector<Uuid>& ids) {
    return json_array(ids, [](const Uuid& id) { return json_string(id.text()); });
}

std::vector<Uuid> directories_of(const JsonMembers& object, const std::string& key) {
    const auto array = object.arrays_of_strings.find(key);
    if (array == object.arrays_of_strings.end()) return {};
    std::vector<Uuid> ids;
    for (const std::string& text : array->second) {
        if (const auto id = Uuid::parse(text)) ids.push_back(*id);
    }
    return ids;
}

// {"0":[1,2],"1":[0]}, without the partitions whose list is empty.
std::string lists_text(const metadata::Topic& topic, Nodes metadata::PartitionState::* list) {
    JsonObject lists;
    for (std::size_t at = 0; at < topic.partitions.size(); ++at) {
        const Nodes& nodes = topic.partitions[at].*list;
        if (!nodes.empty()) lists.json(std::to_string(at), nodes_text(nodes));
    }
    return lists.done();
}

// NAME://HOST:PORT, with an IPv6 address in brackets.
std::optional<metadata::ListenerEndpoint> parse_endpoint(std::string_view text,
                                                         JsonMembers& protocols) {
    const std::size_t scheme = text.find("://");
    const std::size_t colon = text.rfind(':');
    if (scheme == std::string_view::npos || colon == scheme) return std::nullopt;
    const std::string name(text.substr(0, scheme));
    std::string_view host = text.substr(scheme + 3, colon - scheme - 3);
    if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
    const auto port = parse_digits<std::uint16_t>(text.substr(colon + 1));
    const std::string& mapped = protocols.strings.try_emplace(name, name).first->second;
    const auto known = protocol::parse_security_protocol(mapped);
    if (!port || !known) return std::nullopt;
    const auto number = static_cast<std::int16_t>(*known);
    return metadata::ListenerEndpoint{name, std::string(host), *port, number};
}

bool is_assignment_valid(const metadata::PartitionState& state) {
    const Nodes original = metadata::without(state.replicas, state.adding_replicas);
    const Nodes target = metadata::without(state.replicas, state.removing_replicas);
    return !original.empty() && !target.empty() &&
           metadata::contains_all(original, state.removing_replicas) &&
           metadata::contains_all(target, state.adding_replicas);
}

Uuid derived_id(const std::string& topic, const Reply& znode) {
    const auto created = static_cast<std::uint64_t>(znode.stat.czxid.value());
    return Uuid::version_4(StableHash().add(topic).value(), created);
}

Uuid omitted_id(const std::string& topic, const Reply& znode, const TopicIds& earlier) {
    const auto found = earlier.find(topic);
    const bool is_kept =
        znode.stat.version != 0 && found != earlier.end() && !found->second.is_zero();
    return is_kept ? found->second : derived_id(topic, znode);
}

}  // namespace

namespace paths {

std::string broker(NodeId id) {
    return fmt::format("{}/{}", brokers, id);
}

std::string topic(std::string_view name) {
    return fmt::format("{}/{}", topics, name);
}

std::string partitions(std::string_view topic) {
    return fmt::format("{}/{}/partitions", topics, topic);
}

std::string partition(std::string_view topic, PartitionIndex index) {
    return fmt::format("{}/{}", partitions(topic), index);
}

std::string state(std::string_view topic, PartitionIndex index) {
    return partition(topic, index) + "/state";
}

std::string deletion(std::string_view topic) {
    return fmt::format("{}/{}", deletions, topic);
}

}  // namespace paths

std::vector<Request> first_znodes(const Uuid& cluster_id) {
    std::vector<Request> requests;
    for (const char* path : {"/consumers",
                             "/brokers",
                             paths::brokers,
                             paths::topics,
                             "/config",
                             paths::config_changes,
                             "/admin",
                             paths::deletions,
                             paths::broker_id_sequence,
                             "/isr_change_notification",
                             paths::producer_ids,
                             "/log_dir_event_notification",
                             "/config/topics",
                             "/config/clients",
                             "/config/users",
                             "/config/brokers",
                             "/config/ips",
                             "/cluster"})
        requests.push_back(create(path, std::nullopt));
    requests.push_back(
        create(paths::cluster_id,
               JsonObject().text("version", "1").text("id", cluster_id.text()).done()));
    requests.push_back(create(paths::controller_epoch, "0"));
    requests.push_back(create("/feature", R"({"features":{},"version":2,"status":1})"));
    return requests;
}

std::optional<std::string> parse_cluster_id(const Buffer& data) {
    std::string id = members_of(data).strings["id"];
    const bool is_printable = std::ranges::all_of(id, [](char c) { return c > ' ' && c != '\\'; });
    if (id.empty() || !is_printable) return std::nullopt;
    return id;
}

std::string controller_text(NodeId id, WallTime now) {
    return JsonObject()
        .value("version", 2)
        .value("brokerid", id)
        .text("timestamp", fmt::format("{}", now))
        .value("kraftControllerEpoch", -1)
        .done();
}

std::string broker_text(const metadata::Broker& broker, WallTime now) {
    JsonObject protocols;
    std::vector<std::string> endpoints;
    for (const metadata::ListenerEndpoint& one : broker.endpoints) {
        const std::string_view protocol =
            protocol::security_protocol_names.at(static_cast<std::size_t>(one.security_protocol));
        protocols.text(one.name, protocol);
        const bool is_ipv6 = one.host.find(':') != std::string::npos;
        const std::string host = is_ipv6 ? fmt::format("[{}]", one.host) : one.host;
        endpoints.push_back(json_string(fmt::format("{}://{}:{}", one.name, host, one.port)));
    }
    const auto plain =
        std::ranges::find(broker.endpoints, 0, &metadata::ListenerEndpoint::security_protocol);
    const bool has_plain = plain != broker.endpoints.end();
    JsonObject object;
    object.json("features", "{}")
        .json("listener_security_protocol_map", protocols.done())
        .json("endpoints", json_array(endpoints));
    if (broker.rack) object.text("rack", *broker.rack);
    if (broker.previous_epoch) object.value("previous_epoch", *broker.previous_epoch);
    if (!broker.log_directories.empty())
        object.json("glasslog_directories", directories_text(broker.log_directories));
    return object.value("jmx_port", -1)
        .value("port", has_plain ? plain->port : -1)
        .json("host", has_plain ? json_string(plain->host) : "null")
        .value("version", 5)
        .text("timestamp", fmt::format("{}", now))
        .done();
}

std::optional<metadata::Broker> parse_broker(NodeId id, const Reply& znode) {
    // Control requests repeat the names, and their strings have a limit.
    constexpr std::int32_t bytes_max = 16 << 10;
    if (znode.stat.data_length > bytes_max) return std::nullopt;
    JsonMembers members = members_of(znode.data);
    metadata::Broker broker;
    broker.id = id;
    broker.epoch = BrokerEpoch(znode.stat.czxid.value());
    broker.is_fenced = false;
    for (const std::string& text : members.arrays_of_strings["endpoints"]) {
        auto endpoint = parse_endpoint(text, members.objects["listener_security_protocol_map"]);
        if (!endpoint) return std::nullopt;
        broker.endpoints.push_back(std::move(*endpoint));
    }
    if (members.strings.contains("rack")) broker.rack = members.strings["rack"];
    if (const auto epoch = members.integer("previous_epoch"))
        broker.previous_epoch = BrokerEpoch(*epoch);
    broker.log_directories = directories_of(members, "glasslog_directories");
    if (broker.endpoints.empty()) return std::nullopt;
    return broker;
}

std::string topic_text(const metadata::Topic& topic) {
    using metadata::PartitionState;
    return JsonObject()
        .json("partitions", lists_text(topic, &PartitionState::replicas))
        .text("topic_id", topic.id.text())
        .json("adding_replicas", lists_text(topic, &PartitionState::adding_replicas))
        .json("removing_replicas", lists_text(topic, &PartitionState::removing_replicas))
        .value("version", 3)
        .done();
}

TopicIds topic_ids_of(const metadata::Image& image) {
    TopicIds ids;
    image.topics.for_each(
        [&](const std::string& name, const metadata::TopicPtr& topic) { ids[name] = topic->id; });
    return ids;
}

std::optional<metadata::Topic> parse_topic(const std::string& name,
                                           const Reply& znode,
                                           const TopicIds& earlier) {
    JsonMembers members = members_of(znode.data);
    const auto id = members.strings.contains("topic_id") ? Uuid::parse(members.strings["topic_id"])
                                                         : omitted_id(name, znode, earlier);
    const std::size_t count = members.objects["partitions"].arrays_of_integers.size();
    if (!id || id->is_zero() || metadata::topic_name_complaint(name)) return std::nullopt;
    if (count == 0 || std::cmp_greater(count, partitions_per_topic_max)) return std::nullopt;
    metadata::Topic topic{name, *id, {}};
    for (std::size_t at = 0; at < count; ++at) {
        const std::string key = std::to_string(at);
        metadata::PartitionState& state = topic.partitions.emplace_back();
        state.replicas = nodes_of(members.objects["partitions"], key);
        state.adding_replicas = nodes_of(members.objects["adding_replicas"], key);
        state.removing_replicas = nodes_of(members.objects["removing_replicas"], key);
        state.leader_epoch = no_leader_epoch;
        if (!is_assignment_valid(state)) return std::nullopt;
    }
    return topic;
}

bool needs_topic_id(const metadata::Topic& topic, const Reply& znode) {
    if (znode.data->find(R"("topic_id")") != std::string::npos) return false;
    return znode.stat.version == 0 || topic.id != derived_id(topic.name, znode);
}

void mark_emptied(metadata::PartitionState& state, NodeId broker) {
    const auto at = std::ranges::find(state.replicas, broker);
    if (at == state.replicas.end()) return;
    state.directories.resize(state.replicas.size(), metadata::migrating_directory);
    state.directories[static_cast<std::size_t>(at - state.replicas.begin())] = emptied_directory;
}

std::string state_text(const metadata::PartitionState& state, std::int32_t controller_epoch) {
    Nodes emptied = state.replicas;
    std::erase_if(emptied, [&](NodeId id) {
        return metadata::directory_of(state, id) != emptied_directory;
    });
    JsonObject object;
    object.value("controller_epoch", controller_epoch).value("leader", state.leader);
    if (state.leader_recovery_state != 0) object.value("leader_recovery_state", 1);
    if (!emptied.empty()) object.json("glasslog_emptied", nodes_text(emptied));
    return object.value("version", 1)
        .value("leader_epoch", state.leader_epoch)
        .json("isr", nodes_text(state.isr))
        .done();
}

std::optional<StateZnode> parse_state(const Buffer& data) {
    const JsonMembers members = members_of(data);
    const auto controller_epoch = int32_of(members, "controller_epoch", 0);
    const auto leader = int32_of(members, "leader", -1);
    const auto leader_epoch = int32_of(members, "leader_epoch", 0);
    if (!controller_epoch || !leader || !leader_epoch) return std::nullopt;
    StateZnode state{*controller_epoch,
                     NodeId(*leader),
                     LeaderEpoch(*leader_epoch),
                     nodes_of(members, "isr")};
    if (members.integer("leader_recovery_state") == 1) state.leader_recovery_state = 1;
    state.emptied = nodes_of(members, "glasslog_emptied");
    if (state.leader != no_node && !metadata::contains(state.isr, state.leader))
        return std::nullopt;
    return state;
}

std::string known_brokers_text(const KnownBrokers& brokers) {
    JsonObject object;
    for (const auto& [id, broker] : brokers) {
        object.value(std::to_string(id.value()), broker.epoch);
        if (!broker.directories.empty())
            object.json(fmt::format("{}.directories", id), directories_text(broker.directories));
    }
    return object.done();
}

KnownBrokers parse_known_brokers(const Buffer& data) {
    const JsonMembers members = members_of(data);
    KnownBrokers brokers;
    for (const auto& [key, epoch] : members.integers) {
        if (const auto id = parse_digits<std::int32_t>(key))
            brokers[NodeId(*id)] = {BrokerEpoch(epoch),
                                    directories_of(members, key + ".directories")};
    }
    return brokers;
}

std::string producer_ids_text(NodeId broker, ProducerId next) {
    return JsonObject()
        .value("version", 1)
        .value("broker", broker)
        .text("block_start", std::to_string(next.value() - metadata::producer_id_block_size))
        .text("block_end", std::to_string(next.value() - 1))
        .done();
}

std::optional<ProducerId> parse_producer_ids(const Buffer& data) {
    if (!data || data->empty()) return ProducerId(0);
    const auto last = parse_digits<std::int64_t>(members_of(data).strings["block_end"]);
    if (!last || *last == INT64_MAX) return std::nullopt;
    return ProducerId(*last + 1);
}

std::vector<ListedPartition> parse_partition_list(const Buffer& data) {
    std::vector<ListedPartition> listed;
    JsonMembers members = members_of(data);
    for (JsonMembers& entry : members.arrays_of_objects["partitions"]) {
        const auto index = int32_of(entry, "partition", 0);
        if (!index) continue;
        listed.push_back(
            {entry.strings["topic"], PartitionIndex(*index), nodes_of(entry, "replicas")});
    }
    return listed;
}

}  // namespace glasslog::zookeeper::kafka
