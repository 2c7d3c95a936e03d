#pragma once

// Config: the server.properties of a node, checked against the declarations in core/config. Read a
// setting with Config::get(). A member exists only for what takes more than that: an address that
// is parsed, a value that the start can change, or one that every request needs.

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "core/base/ids.hpp"
#include "core/base/time.hpp"
#include "core/broker/cluster/lifecycle.hpp"
#include "core/broker/config/security_config.hpp"
#include "core/config/settings/connections.hpp"
#include "core/config/settings/node.hpp"
#include "core/config/values.hpp"
#include "core/coordinator/group/machine/options.hpp"
#include "core/coordinator/transaction/machine/options.hpp"
#include "core/protocol/sasl.hpp"
#include "core/raft/options.hpp"
#include "core/runtime/transport.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace glasslog::broker {

// Key to value, as written.
using Properties = std::map<std::string, std::string>;

// Reads Java's properties format: `key=value` or `key: value`, comments after '#' and '!', a
// backslash at the end continues a line. where: the file name, for errors.
Expected<Properties, InputError> parse_properties(std::string_view text, const std::string& where);

struct ListenerAddress {
    runtime::ListenerConfig bind;
    runtime::Endpoint advertised;  // sent to clients in Metadata; port 0: the bound port
};

// process.roles. Without this setting a node is broker and controller, in a cluster of one node.
struct Roles {
    bool is_broker = true;
    bool is_controller = true;
};

// An entry of controller.quorum.voters: ID@HOST:PORT.
struct ConfiguredVoter {
    NodeId id;
    runtime::Endpoint endpoint;
};

// The addresses and times of the quorum of the metadata log.
struct QuorumConfig {
    std::vector<ListenerAddress> listeners;  // those in controller.listener.names
    std::string listener_name;               // the first of these names, or empty
    std::vector<runtime::Endpoint> bootstrap_servers;
    std::vector<ConfiguredVoter> voters;  // empty: the log has the voters (KIP-853)
    raft::Timing timing;
};

// Settings of ZooKeeper mode. They begin with zookeeper.
struct ZookeeperConfig {
    std::vector<runtime::Endpoint> servers;  // connect
    std::string chroot;
    Duration session_timeout;
    Duration connection_timeout;
    protocol::SaslLogin login = {};  // filled in by cli/node/broker/node_security
};

struct Config {
    // Returns the value in the file, or the default. Reactor::setting() also sees a change at run
    // time.
    template <typename T>
    config::Value<T> get(const config::Setting<T>& setting) const {
        return config::value_in(properties, setting);
    }

    // Returns the text in the file, or null if the file does not have the setting.
    template <typename T>
    const std::string* find(const config::Setting<T>& setting) const {
        const auto found = properties.find(setting.key);
        return found == properties.end() ? nullptr : &found->second;
    }

    // All settings of the file, in normal form. It is the first member, because others read it.
    Properties properties;

    NodeId node_id{1};
    Roles roles;
    QuorumConfig quorum;
    std::optional<ZookeeperConfig> zookeeper;  // empty: KRaft
    LifeTiming life;
    coordinator::Options groups;
    coordinator::transaction::Options transactions;
    std::vector<ListenerAddress> listeners;
    std::string replication_listener;  // inter.broker.listener.name
    std::optional<runtime::Endpoint> metrics_endpoint;
    SecurityConfig security;
    std::string log_directory = settings::log_dir.default_value;  // it has the metadata log
    std::vector<std::string> further_log_directories;             // the others of log.dirs
    bool is_metadata_apart = false;      // log_directory is not among log.dirs, and has no replicas
    bool selects_near_replicas = false;  // replica.selector.class

    // The start can change these, because of a flag or of the limit of open files.
    std::int64_t connection_count_max = get(settings::max_connections);
    bool logs_json = get(settings::glasslog_log_json);
    std::size_t creating_logs_max = 1'000;  // new partitions at a time, for each reactor

    // Requests need these, and must not search the file for them.
    std::int64_t reactor_count = get(settings::glasslog_reactors);
    std::int64_t fetch_bytes_max = get(settings::fetch_max_bytes);
    Duration connection_idle_max = get(settings::connections_max_idle);
    std::int64_t quota_window_seconds = get(settings::quota_window_size_seconds);
};

// Returns queued.max.request.bytes, where Kafka's -1 stands for the default.
std::int64_t queued_request_bytes_max(const Config& config);

// Settings in config.properties that neither Kafka nor Glasslog has, sorted.
std::vector<std::string> unknown_keys(const Config& config);

// Checks types, ranges and combinations. where: the file name, for errors. own_host: advertised for
// a listener without a host.
Expected<Config, InputError> config_from(Properties properties,
                                         const std::string& where,
                                         std::string_view own_host = "127.0.0.1");

// Reads the settings of ZooKeeper mode. Called by config_from, before read_quorum.
Expected<void, InputError> read_zookeeper(const std::string& where, Config& config);

// Reads process.roles, QuorumConfig and LifeTiming. Called by config_from.
Expected<void, InputError> read_quorum(const std::string& where, Config& config);

// Reads the settings of groups and transactions. Called by config_from, after read_quorum.
Expected<void, InputError> read_groups(const std::string& where, Config& config);

// "HOST:PORT" or "NAME://HOST:PORT", with an IPv6 address in brackets. where: the flag or setting.
Expected<runtime::ListenerConfig, InputError> parse_listener(std::string_view text,
                                                             const std::string& where);

}  // namespace glasslog::broker
