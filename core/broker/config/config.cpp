#include "core/broker/config/config.hpp"

#include "core/base/text/parse.hpp"
#include "core/broker/config/security.hpp"
#include "core/broker/config/values.hpp"
#include "core/broker/disks/cordons.hpp"
#include "core/config/modes.hpp"
#include "core/config/protections.hpp"
#include "core/config/settings/connections.hpp"
#include "core/config/settings/controllers.hpp"
#include "core/config/settings/node.hpp"
#include "core/config/settings/replication.hpp"
#include "core/config/settings/security.hpp"
#include "core/config/settings/zookeeper_mode.hpp"
#include "core/config/values.hpp"

#include <algorithm>
#include <optional>

namespace glasslog::broker {
namespace {

Expected<std::int64_t, InputError> number_in(const std::string& where,
                                             const std::string& key,
                                             const std::string& value,
                                             const config::Bounds& bounds) {
    const auto number = parse_number<std::int64_t>(value);
    if (number && *number >= bounds.first && *number <= bounds.last) return *number;
    return Unexpected{InputError{where,
                                 fmt::format("{}={} is not valid", key, value),
                                 fmt::format("a number from {} to {}", bounds.first, bounds.last),
                                 "remove the setting to use its default"}};
}

Expected<void, InputError> check_file_value(const std::string& where,
                                            const config::Definition& definition,
                                            const std::string& value) {
    using enum config::Type;
    const std::string key(definition.key);
    // Files from the time of ZooKeeper often have such keys without a value. In a key of ours, an
    // empty value is more likely a variable that a template has not set.
    const bool may_be_empty =
        definition.scope == config::Scope::file_only && !key.starts_with("glasslog.");
    if (value.empty() && may_be_empty) return {};
    if (definition.type == int16 || definition.type == int32 || definition.type == int64)
        TRY(number_in(where, key, value, config::integer_bounds(definition)));
    const auto complaint = config::complaint(definition, value);
    if (!complaint) return {};
    const std::string what = fmt::format("{}={} is not valid", key, value);
    if (definition.type == boolean) return Unexpected{InputError{where, what, "true or false", {}}};
    return Unexpected{
        InputError{where, what + ": " + *complaint, {}, "remove the setting to use its default"}};
}

const config::Definition* find_declared(const Properties& file, const std::string& key) {
    const auto* const listed = config::find(config::Resource::broker, key, config::mode_of(file));
    return listed == nullptr ? config::find_in_file(key) : listed;
}

// Checks all declared settings, including defaults of topics: an invalid default must not be
// reported only when a topic uses it.
Expected<void, InputError> check_known_keys(const std::string& where, const Properties& file) {
    if (config::value_in(file, settings::max_connections_per_ip) == 0 &&
        config::value_in(file, settings::max_connections_per_ip_overrides).empty()) {
        return Unexpected{InputError{where,
                                     "max.connections.per.ip=0 admits nobody",
                                     {},
                                     "list the addresses in max.connections.per.ip.overrides"}};
    }
    for (const auto& [key, value] : file) {
        if (const auto refusal = config::placeholder_complaint(file, key))
            return Unexpected{InputError{where, *refusal, {}, {}}};
        if (const auto refusal = config::protection_complaint(key, value))
            return Unexpected{InputError{where, *refusal, {}, {}}};
        if (const config::Definition* definition = find_declared(file, key))
            TRY(check_file_value(where, *definition, value));
    }
    return {};
}

void normalize_values(Properties& properties) {
    for (auto& [key, value] : properties) {
        if (const config::Definition* definition = config::find_in_file(key))
            value = config::normal_form(*definition, value);
    }
}

// A node without log.dirs keeps everything in the directory of its metadata log.
void put_metadata_first(std::string path, Config& config) {
    if (path.empty() || is_same_directory(path, config.log_directory)) return;
    std::vector<std::string>& further = config.further_log_directories;
    if (config.find(settings::log_dirs) != nullptr || config.find(settings::log_dir) != nullptr) {
        further.insert(further.begin(), config.log_directory);
        const auto listed = std::ranges::find_if(further, [&](const std::string& directory) {
            return is_same_directory(directory, path);
        });
        config.is_metadata_apart = listed == further.end();
        if (!config.is_metadata_apart) {
            path = *listed;  // Other settings name it as log.dirs does.
            further.erase(listed);
        }
    }
    config.log_directory = std::move(path);
}

Expected<void, InputError> read_identity(const std::string& where, Config& config) {
    for (const auto* setting : {&settings::broker_id, &settings::node_id}) {
        const std::string* text = config.find(*setting);
        if (text == nullptr) continue;
        const auto number = TRY(number_in(where, setting->key, *text, {0, INT32_MAX}));
        config.node_id = NodeId(static_cast<std::int32_t>(number));
    }
    for (const auto* setting : {&settings::log_dir, &settings::log_dirs}) {
        const std::string* text = config.find(*setting);
        if (text == nullptr) continue;
        const auto directories = directories_in(*text);
        const bool has_zookeeper = config.find(settings::zookeeper_connect) != nullptr;
        if (directories.empty() || (has_zookeeper && directories.size() > 1)) {
            return Unexpected{InputError{where,
                                         fmt::format("{}={} is not valid", setting->key, *text),
                                         has_zookeeper ? "one directory in ZooKeeper mode"
                                                       : "directories, separated by commas",
                                         {}}};
        }
        config.log_directory = directories.front();
        config.further_log_directories = {directories.begin() + 1, directories.end()};
    }
    const std::string* metadata = config.find(settings::metadata_log_dir);
    if (metadata != nullptr && config.find(settings::zookeeper_connect) == nullptr)
        put_metadata_first(*metadata, config);
    return {};
}

ListenerAddress* find_listener(Config& config, const std::string& name) {
    for (auto* group : {&config.listeners, &config.quorum.listeners}) {
        for (ListenerAddress& listener : *group) {
            if (listener.bind.name == name) return &listener;
        }
    }
    return nullptr;
}

Expected<void, InputError> read_advertised(const std::string& where, Config& config) {
    const std::string* text = config.find(settings::advertised_listeners);
    if (text == nullptr) return {};
    for (const std::string_view part : split_list(*text, ',')) {
        const auto parsed =
            TRY(parse_listener(part, place_of_key(where, settings::advertised_listeners.key)));
        if (ListenerAddress* listener = find_listener(config, parsed.name)) {
            listener->advertised = parsed.endpoint;
        } else if (config.roles.is_broker && parsed.name != config.quorum.listener_name) {
            return Unexpected{
                InputError{where,
                           fmt::format("advertised.listeners contains {}, but listeners does not",
                                       parsed.name),
                           {},
                           "use the same names in both"}};
        }
    }
    return {};
}

// Every listener must be advertised with a host that others can connect to.
Expected<void, InputError> complete_advertised(const std::string& where,
                                               std::string_view own_host,
                                               Config& config) {
    const auto voter =
        std::ranges::find(config.quorum.voters, config.node_id, &ConfiguredVoter::id);
    for (ListenerAddress& listener : config.quorum.listeners) {
        if (voter != config.quorum.voters.end() && is_wildcard_host(listener.advertised.host))
            listener.advertised.host = voter->endpoint.host;
    }
    for (auto* group : {&config.listeners, &config.quorum.listeners}) {
        for (auto& [bind, advertised] : *group) {
            if (advertised.host.empty()) advertised.host = own_host;
            if (!is_wildcard_host(advertised.host)) continue;
            return Unexpected{InputError{
                where,
                fmt::format("listener {} would be advertised as {}, to which nobody can connect",
                            bind.name,
                            advertised.text()),
                {},
                fmt::format(
                    "set advertised.listeners={}://HOST:{} with a name or address of this machine",
                    bind.name,
                    advertised.port)}};
        }
    }
    return {};
}

// Accepts Kafka's class names. Any other selector is code that this broker cannot load.
Expected<void, InputError> read_selector(const std::string& where, Config& config) {
    const std::string* name = config.find(settings::replica_selector_class);
    if (name == nullptr || name->empty() || name->ends_with(".LeaderSelector")) return {};
    config.selects_near_replicas = name->ends_with(".RackAwareReplicaSelector");
    if (config.selects_near_replicas) return {};
    return Unexpected{InputError{where,
                                 fmt::format("replica.selector.class={} is not supported", *name),
                                 "org.apache.kafka.common.replica.RackAwareReplicaSelector",
                                 "or remove the setting: consumers then read from leaders"}};
}

// The listener that other brokers use to replicate from this one; by default the first.
Expected<void, InputError> choose_replication_listener(const std::string& where, Config& config) {
    if (config.listeners.empty()) return {};
    config.replication_listener = config.listeners.front().bind.name;
    const std::string* name = config.find(settings::inter_broker_listener_name);
    const std::string* protocol = config.find(settings::security_inter_broker_protocol);
    // The older setting names the listener by its protocol.
    if (protocol != nullptr && !protocol->empty() && normal_name(*protocol) != "PLAINTEXT") {
        if (name != nullptr) {
            return Unexpected{InputError{
                where,
                "both inter.broker.listener.name and security.inter.broker.protocol are set",
                {},
                "remove one of them"}};
        }
        name = protocol;
    }
    if (name == nullptr) return {};
    config.replication_listener = normal_name(*name);
    const bool is_known = std::ranges::any_of(config.listeners, [&](const ListenerAddress& one) {
        return one.bind.name == config.replication_listener;
    });
    if (is_known) return {};
    return Unexpected{InputError{where,
                                 fmt::format("listeners does not contain {}", *name),
                                 {},
                                 "inter.broker.listener.name must be the name of a listener for "
                                 "clients"}};
}

Expected<void, InputError> read_listeners(const std::string& where, Config& config) {
    const std::string* text = config.find(settings::listeners);
    const char* fallback =
        config.roles.is_broker ? settings::listeners.default_value : "CONTROLLER://127.0.0.1:9093";
    const std::string value = text == nullptr ? fallback : *text;
    const std::string normal_names = normal_name(config.get(settings::controller_listener_names));
    const auto controller_names = split_list(normal_names, ',');
    for (const std::string_view part : split_list(value, ',')) {
        const auto bind = TRY(parse_listener(part, place_of_key(where, settings::listeners.key)));
        const bool is_controllers = std::ranges::count(controller_names, bind.name) > 0;
        auto& group = is_controllers ? config.quorum.listeners : config.listeners;
        if (find_listener(config, bind.name) != nullptr) {
            return Unexpected{InputError{where,
                                         fmt::format("two listeners have the name {}", bind.name),
                                         {},
                                         "give each its own: NAME://HOST:PORT"}};
        }
        group.push_back({bind, bind.endpoint});
    }
    if (config.listeners.empty() && config.roles.is_broker) {
        return Unexpected{InputError{where,
                                     fmt::format("listeners={} has no listener for clients", value),
                                     "NAME://HOST:PORT",
                                     "for example listeners=PLAINTEXT://127.0.0.1:9092"}};
    }
    if (const std::string* metrics = config.find(settings::glasslog_metrics_listener)) {
        const auto bind = TRY(
            parse_listener(*metrics, place_of_key(where, settings::glasslog_metrics_listener.key)));
        config.metrics_endpoint = bind.endpoint;
    }
    TRY(choose_replication_listener(where, config));
    return read_selector(where, config);
}

// A controller needs its own listener, unless the node is a cluster by itself.
Expected<void, InputError> check_roles(const std::string& where, const Config& config) {
    const auto refuse = [&](std::string what, std::string hint) {
        return Unexpected{InputError{where, std::move(what), {}, std::move(hint)}};
    };
    if (config.find(settings::process_roles) == nullptr) return {};
    if (config.quorum.listener_name.empty()) {
        return refuse("process.roles requires controller.listener.names",
                      "add controller.listener.names=CONTROLLER");
    }
    if (config.roles.is_controller && config.quorum.listeners.empty()) {
        return refuse(fmt::format("listeners does not contain {}", config.quorum.listener_name),
                      "a controller needs the listener of controller.listener.names; for example, "
                      "add CONTROLLER://127.0.0.1:9093 to listeners");
    }
    if (!config.roles.is_controller && !config.quorum.listeners.empty()) {
        return refuse(
            fmt::format("listener {} is for controllers, but process.roles has only broker",
                        config.quorum.listener_name),
            "remove it from listeners, or add controller to process.roles");
    }
    if (!config.roles.is_broker && !config.listeners.empty()) {
        return refuse(
            fmt::format("listener {} is for brokers, but process.roles has only controller",
                        config.listeners.front().bind.name),
            "remove it from listeners, or add broker to process.roles");
    }
    const bool has_quorum =
        !config.quorum.bootstrap_servers.empty() || !config.quorum.voters.empty();
    // Otherwise a controller would form a second cluster with the same id.
    if (!has_quorum) {
        return refuse("the address of the controllers is missing",
                      "set controller.quorum.bootstrap.servers=HOST:PORT,… or, with kraft.version "
                      "0, controller.quorum.voters; a single node needs no process.roles");
    }
    return {};
}

}  // namespace

Expected<runtime::ListenerConfig, InputError> parse_listener(std::string_view text,
                                                             const std::string& where) {
    runtime::ListenerConfig listener;
    std::string_view rest = trim(text);
    const std::size_t scheme = rest.find("://");
    listener.name =
        scheme == std::string_view::npos ? "PLAINTEXT" : normal_name(rest.substr(0, scheme));
    if (scheme != std::string_view::npos) rest.remove_prefix(scheme + 3);
    const std::size_t colon = rest.rfind(':');
    const auto port = colon == std::string_view::npos
                          ? std::nullopt
                          : parse_number<std::int64_t>(rest.substr(colon + 1));
    if (!port || *port < 0 || *port > 65535) {
        return Unexpected{InputError{where,
                                     fmt::format("'{}' is not a listener", text),
                                     "HOST:PORT or NAME://HOST:PORT",
                                     "for example 127.0.0.1:9092; port 0 selects a free port"}};
    }
    std::string_view host = rest.substr(0, colon);
    if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
    listener.endpoint = {std::string(host), static_cast<std::uint16_t>(*port)};
    return listener;
}

std::int64_t queued_request_bytes_max(const Config& config) {
    const std::int64_t bytes = config.get(settings::queued_max_request_bytes);
    return bytes < 0 ? settings::queued_max_request_bytes.default_value : bytes;
}

std::vector<std::string> unknown_keys(const Config& config) {
    std::vector<std::string> unknown;
    for (const auto& [key, value] : config.properties) {
        const bool is_declared = find_declared(config.properties, key) != nullptr ||
                                 key.starts_with(config::listener_prefix);
        if (!is_declared || lacks_authorizer(config, key)) unknown.push_back(key);
    }
    return unknown;
}

Expected<Config, InputError> config_from(Properties properties,
                                         const std::string& where,
                                         std::string_view own_host) {
    normalize_values(properties);
    TRY(check_known_keys(where, properties));
    Config config{.properties = std::move(properties)};
    TRY(read_identity(where, config));
    TRY(read_zookeeper(where, config));
    TRY(read_quorum(where, config));
    TRY(read_groups(where, config));
    TRY(read_listeners(where, config));
    TRY(check_roles(where, config));
    TRY(read_security(where, config));
    TRY(read_advertised(where, config));
    TRY(complete_advertised(where, own_host, config));
    if (auto complaint = cordon_complaint(config, config.get(settings::cordoned_log_dirs)))
        return Unexpected{InputError{where, std::move(*complaint), {}, {}}};
    return config;
}

}  // namespace glasslog::broker
