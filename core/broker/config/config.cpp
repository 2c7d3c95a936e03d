#include "core/broker/config/config.hpp"

#include "core/base/text/parse.hpp"
#include "core/broker/config/security.hpp"
#include "core/broker/config/values.hpp"
#include "core/metadata/configs/configs.hpp"
#include "core/metadata/configs/protections.hpp"
#include "core/metadata/configs/values.hpp"

#include <algorithm>
#include <array>
#include <optional>

namespace glasslog::broker {
namespace {

struct NumberOption {
    std::string_view key;
    std::int64_t Config::*member;  // null: only checked
    std::int64_t low;
    std::int64_t high;
};

struct DurationOption {
    std::string_view key;
    Duration& (*member)(Config&);
    std::int64_t low_ms = 1;
    bool is_never_if_negative = false;
};

struct FlagOption {
    std::string_view key;
    bool Config::*member;
};

constexpr std::array numbers{
    NumberOption{"socket.request.max.bytes", &Config::request_bytes_max, 1, INT32_MAX},
    NumberOption{"max.connections.per.ip", &Config::connections_per_ip_max, 0, INT32_MAX},
    NumberOption{"max.connections", &Config::connection_count_max, 0, INT32_MAX},
    NumberOption{"queued.max.request.bytes", &Config::queued_request_bytes_max, -1, INT64_MAX},
    NumberOption{"quota.window.num", &Config::quota_window_count, 1, 10'000},
    NumberOption{"quota.window.size.seconds", &Config::quota_window_seconds, 1, 86'400},
    NumberOption{"max.incremental.fetch.session.cache.slots",
                 &Config::fetch_session_count_max,
                 0,
                 INT32_MAX},
    NumberOption{"num.partitions", &Config::default_partition_count, 1, INT32_MAX},
    NumberOption{"default.replication.factor", nullptr, 1, INT16_MAX},
    NumberOption{"fetch.max.bytes", &Config::fetch_bytes_max, 1024, INT32_MAX},
    NumberOption{
        "max.request.partition.size.limit", &Config::describe_partitions_max, 1, INT32_MAX},
    NumberOption{"producer.id.expiration.ms", &Config::producer_id_expiration_ms, 1, INT32_MAX},
    NumberOption{"replica.fetch.min.bytes", &Config::replica_fetch_bytes_min, 0, INT32_MAX},
    NumberOption{"replica.fetch.max.bytes", &Config::replica_fetch_bytes_max, 0, INT32_MAX},
    NumberOption{"replica.fetch.response.max.bytes",
                 &Config::replica_fetch_response_bytes_max,
                 0,
                 INT32_MAX},
    NumberOption{"glasslog.groups.memory.bytes", nullptr, 1, INT64_MAX},
    NumberOption{"glasslog.transactions.memory.bytes", nullptr, 1, INT64_MAX},
    NumberOption{"glasslog.reactors", &Config::reactor_count, 1, 64},
};

// 0 if Kafka, or the description of the setting, permits 0 to disable it.
constexpr std::array durations{
    DurationOption{"connections.max.idle.ms",
                   [](Config& config) -> Duration& { return config.connection_idle_max; },
                   1,
                   true},
    DurationOption{"log.retention.check.interval.ms",
                   [](Config& config) -> Duration& { return config.retention_check_interval; }},
    DurationOption{
        "replica.high.watermark.checkpoint.interval.ms",
        [](Config& config) -> Duration& { return config.high_watermark_checkpoint_interval; }},
    DurationOption{
        "log.flush.offset.checkpoint.interval.ms",
        [](Config& config) -> Duration& { return config.recovery_point_checkpoint_interval; }},
    DurationOption{
        "log.flush.start.offset.checkpoint.interval.ms",
        [](Config& config) -> Duration& { return config.log_start_checkpoint_interval; }},
    DurationOption{"replica.fetch.wait.max.ms",
                   [](Config& config) -> Duration& { return config.replica_fetch_wait_max; }},
    DurationOption{"replica.fetch.backoff.ms",
                   [](Config& config) -> Duration& { return config.replica_fetch_backoff; },
                   0},
    DurationOption{"replica.socket.timeout.ms",
                   [](Config& config) -> Duration& { return config.replica_socket_timeout; }},
    DurationOption{"replica.lag.time.max.ms",
                   [](Config& config) -> Duration& { return config.replica_lag_max; }},
    DurationOption{"broker.heartbeat.interval.ms",
                   [](Config& config) -> Duration& { return config.life.heartbeat_interval; }},
    DurationOption{"broker.session.timeout.ms",
                   [](Config& config) -> Duration& { return config.life.session_timeout; }},
    DurationOption{"initial.broker.registration.timeout.ms",
                   [](Config& config) -> Duration& { return config.life.registration_timeout; }},
    DurationOption{
        "controller.quorum.election.timeout.ms",
        [](Config& config) -> Duration& { return config.quorum.timing.election_timeout; }},
    DurationOption{"controller.quorum.fetch.timeout.ms",
                   [](Config& config) -> Duration& { return config.quorum.timing.fetch_timeout; }},
    DurationOption{
        "controller.quorum.request.timeout.ms",
        [](Config& config) -> Duration& { return config.quorum.timing.request_timeout; }},
    DurationOption{"controller.quorum.retry.backoff.ms",
                   [](Config& config) -> Duration& { return config.quorum.timing.retry_backoff; }},
    DurationOption{
        "controller.quorum.election.backoff.max.ms",
        [](Config& config) -> Duration& { return config.quorum.timing.election_backoff_max; }},
    DurationOption{
        "glasslog.quorum.fast.election.ms",
        [](Config& config) -> Duration& { return config.quorum.timing.fast_election_delay_max; },
        0},
    DurationOption{"metadata.log.max.snapshot.interval.ms",
                   [](Config& config) -> Duration& { return config.quorum.snapshot_after; },
                   0},
    DurationOption{"metadata.max.idle.interval.ms",
                   [](Config& config) -> Duration& { return config.quorum.idle_interval; },
                   0},
};

constexpr std::array flags{
    FlagOption{"auto.create.topics.enable", &Config::auto_create_topics},
    FlagOption{"delete.topic.enable", &Config::delete_topics},
    FlagOption{"glasslog.fast.fence", &Config::fences_fast},
    FlagOption{"glasslog.log.json", &Config::logs_json},
};

// In Kafka these belong to plug-ins, so its table of settings does not have them.
constexpr std::string_view tiered_keys[] = {
    "rsm.config.dir",
    "rsm.config.timeout.ms",
    "rsm.config.s3.bucket",
    "rsm.config.s3.endpoint",
    "rsm.config.s3.region",
    "rsm.config.s3.prefix",
    "rsm.config.s3.addressing",
    "rsm.config.s3.access.key.id",
    "rsm.config.s3.secret.access.key",
    "rsm.config.s3.ca.file",
    "rlmm.config.remote.log.metadata.topic.num.partitions",
    "rlmm.config.remote.log.metadata.topic.replication.factor",
    "rlmm.config.remote.log.metadata.topic.min.isr",
};

constexpr const char* metrics_listener_key = "glasslog.metrics.listener";

Expected<std::int64_t, InputError> number_in(const std::string& where,
                                             const std::string& key,
                                             const std::string& value,
                                             std::pair<std::int64_t, std::int64_t> bounds) {
    const auto number = parse_number<std::int64_t>(value);
    if (number && *number >= bounds.first && *number <= bounds.second) return *number;
    return Unexpected{InputError{where,
                                 fmt::format("{}={} is not valid", key, value),
                                 fmt::format("a number from {} to {}", bounds.first, bounds.second),
                                 "remove the setting to use its default"}};
}

// Checks all settings of Kafka, including defaults of topics: an invalid default must not be
// reported only when a topic uses it.
Expected<void, InputError> check_known_keys(const std::string& where, const Config& config) {
    const auto overrides = config.properties.find("max.connections.per.ip.overrides");
    const bool has_overrides = overrides != config.properties.end() && !overrides->second.empty();
    if (config.connections_per_ip_max == 0 && !has_overrides) {
        return Unexpected{InputError{where,
                                     "max.connections.per.ip=0 admits nobody",
                                     {},
                                     "list the addresses in max.connections.per.ip.overrides"}};
    }
    for (const auto& [key, value] : config.properties) {
        if (const auto refusal = metadata::placeholder_complaint(config.properties, key))
            return Unexpected{InputError{where, *refusal, {}, {}}};
        if (const auto refusal = metadata::protection_complaint(key, value))
            return Unexpected{InputError{where, *refusal, {}, {}}};
        const metadata::ConfigDefinition* definition = metadata::find_broker_config(key);
        if (definition == nullptr) continue;
        if (const auto complaint = metadata::complaint(*definition, value)) {
            return Unexpected{
                InputError{where,
                           fmt::format("{}={} is not valid: {}", key, value, *complaint),
                           {},
                           "remove the setting to use its default"}};
        }
    }
    return {};
}

void normalize_values(Properties& properties) {
    metadata::ConfigDefinition own_flag;
    own_flag.type = metadata::ConfigType::boolean;
    for (auto& [key, value] : properties) {
        const bool is_flag = std::ranges::count(flags, std::string_view(key), &FlagOption::key) > 0;
        const auto* definition = is_flag ? &own_flag : metadata::find_broker_config(key);
        if (definition != nullptr) value = metadata::normal_form(*definition, value);
    }
}

Expected<void, InputError> read_plain_options(const std::string& where, Config& config) {
    for (const auto& [key, value] : config.properties) {
        for (const NumberOption& option : numbers) {
            if (option.key != key) continue;
            const auto number = TRY(number_in(where, key, value, {option.low, option.high}));
            if (option.member != nullptr) config.*option.member = number;
        }
        for (const DurationOption& option : durations) {
            if (option.key != key) continue;
            std::int64_t ms = parse_number<std::int64_t>(value).value_or(0);
            if (ms >= 0 || !option.is_never_if_negative)
                ms = TRY(number_in(where, key, value, {option.low_ms, milliseconds_max(key)}));
            option.member(config) = configured_time(ms);
        }
        for (const FlagOption& option : flags) {
            if (option.key != key) continue;
            if (value != "true" && value != "false") {
                return Unexpected{InputError{where,
                                             fmt::format("{}={} is not valid", key, value),
                                             "true or false",
                                             {}}};
            }
            config.*option.member = value == "true";
        }
    }
    TRY(check_known_keys(where, config));
    if (config.queued_request_bytes_max < 0) {
        config.queued_request_bytes_max = Config().queued_request_bytes_max;
    }
    return {};
}

const std::string* find(const Properties& properties, const std::string& key) {
    const auto found = properties.find(key);
    return found == properties.end() ? nullptr : &found->second;
}

Expected<void, InputError> read_identity(const std::string& where, Config& config) {
    for (const char* key : {"broker.id", "node.id"}) {
        const std::string* text = find(config.properties, key);
        if (text == nullptr) continue;
        const auto number = TRY(number_in(where, key, *text, {0, INT32_MAX}));
        config.node_id = NodeId(static_cast<std::int32_t>(number));
    }
    for (const char* key : {"log.dir", "log.dirs"}) {
        const std::string* text = find(config.properties, key);
        if (text == nullptr) continue;
        const auto directories = split_list(*text, ',');
        const bool has_zookeeper = find(config.properties, "zookeeper.connect") != nullptr;
        if (directories.empty() || (has_zookeeper && directories.size() > 1)) {
            return Unexpected{InputError{where,
                                         fmt::format("{}={} is not valid", key, *text),
                                         has_zookeeper ? "one directory in ZooKeeper mode"
                                                       : "directories, separated by commas",
                                         {}}};
        }
        config.log_directory = std::string(directories.front());
        config.further_log_directories = {directories.begin() + 1, directories.end()};
    }
    const std::string* metadata = find(config.properties, "metadata.log.dir");
    if (metadata != nullptr && *metadata != config.log_directory) {
        return Unexpected{InputError{
            where,
            fmt::format("metadata.log.dir={} is not the first of log.dirs", *metadata),
            {},
            "a separate directory for the metadata log is not supported yet; move its folder "
            "__cluster_metadata-0 there, and remove the setting"}};
    }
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
    const std::string* text = find(config.properties, "advertised.listeners");
    if (text == nullptr) return {};
    for (const std::string_view part : split_list(*text, ',')) {
        const auto parsed = TRY(parse_listener(part, where + ": advertised.listeners"));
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

bool is_wildcard_host(std::string_view host) {
    return host.empty() || host == "0.0.0.0" || host == "::";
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

// Kafka's class names; other selectors are code that this broker cannot load.
Expected<void, InputError> read_selector(const std::string& where, Config& config) {
    const std::string* name = find(config.properties, "replica.selector.class");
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
    const std::string* name = find(config.properties, "inter.broker.listener.name");
    const std::string* protocol = find(config.properties, "security.inter.broker.protocol");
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
    const std::string* text = find(config.properties, "listeners");
    const char* fallback =
        config.roles.is_broker ? "PLAINTEXT://127.0.0.1:9092" : "CONTROLLER://127.0.0.1:9093";
    const std::string value = text == nullptr ? fallback : *text;
    const std::string* names = find(config.properties, "controller.listener.names");
    const std::string normal_names = normal_name(names == nullptr ? std::string_view() : *names);
    const auto controller_names = split_list(normal_names, ',');
    for (const std::string_view part : split_list(value, ',')) {
        const auto bind = TRY(parse_listener(part, where + ": listeners"));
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
    if (const std::string* metrics = find(config.properties, metrics_listener_key)) {
        const auto bind = TRY(parse_listener(*metrics, where + ": " + metrics_listener_key));
        config.metrics_endpoint = bind.endpoint;
    }
    TRY(choose_replication_listener(where, config));
    TRY(read_selector(where, config));
    return read_security(where, config);
}

// A controller needs its own listener, unless the node is a cluster by itself.
Expected<void, InputError> check_roles(const std::string& where, const Config& config) {
    const auto refuse = [&](std::string what, std::string hint) {
        return Unexpected{InputError{where, std::move(what), {}, std::move(hint)}};
    };
    if (find(config.properties, "process.roles") == nullptr) return {};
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

std::vector<std::string> unknown_keys(const Config& config) {
    const auto is_of = [](const std::string& key, const auto& options) {
        return std::any_of(options.begin(), options.end(), [&](const auto& option) {
            return option.key == key;
        });
    };
    std::vector<std::string> unknown;
    for (const auto& [key, value] : config.properties) {
        const bool is_known =
            metadata::find_broker_config(key) != nullptr || is_of(key, numbers) ||
            is_of(key, durations) || is_of(key, flags) || key == metrics_listener_key ||
            key == "glasslog.anonymous.listeners" || is_zookeeper_setting(key) ||
            is_authorizer_setting(config.properties, key) || key.starts_with("listener.name.") ||
            std::ranges::count(tiered_keys, std::string_view(key)) > 0;
        if (!is_known) unknown.push_back(key);
    }
    return unknown;
}

Expected<Config, InputError> config_from(Properties properties,
                                         const std::string& where,
                                         std::string_view own_host) {
    Config config;
    config.properties = std::move(properties);
    normalize_values(config.properties);
    TRY(read_plain_options(where, config));
    TRY(read_identity(where, config));
    TRY(read_zookeeper(where, config));
    TRY(read_quorum(where, config));
    TRY(read_groups(where, config));
    TRY(read_listeners(where, config));
    TRY(check_roles(where, config));
    TRY(read_advertised(where, config));
    TRY(complete_advertised(where, own_host, config));
    return config;
}

}  // namespace glasslog::broker
