#pragma once

// Config: the settings of a node, from Kafka's server.properties, with the names and defaults of
// Apache Kafka 4.3. Settings that this broker does not use are kept for DescribeConfigs and for the
// defaults of topics.

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "core/base/ids.hpp"
#include "core/base/time.hpp"
#include "core/broker/cluster/lifecycle.hpp"
#include "core/broker/config/security_config.hpp"
#include "core/coordinator/group/machine/options.hpp"
#include "core/coordinator/transaction/machine/options.hpp"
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

// Settings of the quorum of the metadata log. Comments name the setting of Kafka; others begin with
// controller.quorum.
struct QuorumConfig {
    std::vector<ListenerAddress> listeners;  // with a name in controller.listener.names
    std::string listener_name;               // the first of these names, or empty
    std::vector<runtime::Endpoint> bootstrap_servers;
    std::vector<ConfiguredVoter> voters;  // empty: the log has the voters (KIP-853)
    raft::Timing timing;
    bool joins_by_itself = false;               // auto.join.enable
    std::int64_t fetch_bytes_max = 8 << 20;     // fetch.max.bytes
    std::int64_t snapshot_bytes_max = 8 << 20;  // fetch.snapshot.max.bytes
    std::int64_t snapshot_after_bytes = 20
                                        << 20;  // metadata.log.max.record.bytes.between.snapshots
    Duration snapshot_after = Duration::milliseconds(3'600'000);  // metadata.log.max.snapshot.…
    Duration idle_interval = Duration::milliseconds(500);         // metadata.max.idle.interval.ms
};

// Settings of ZooKeeper mode. They begin with zookeeper.
struct ZookeeperConfig {
    std::vector<runtime::Endpoint> servers;  // connect
    std::string chroot;
    Duration session_timeout = Duration::seconds(18);
    Duration connection_timeout = Duration::seconds(18);
};

struct Config {
    NodeId node_id{1};
    Roles roles;
    QuorumConfig quorum;
    std::optional<ZookeeperConfig> zookeeper;  // empty: KRaft
    LifeTiming life;
    coordinator::Options groups;
    coordinator::transaction::Options transactions;
    // glasslog.fast.fence: fence a stopped broker before its session times out (broker_watch.hpp).
    bool fences_fast = true;
    std::vector<ListenerAddress> listeners;
    SecurityConfig security;
    std::string log_directory = "/tmp/glasslog";       // the first; it has the metadata log
    std::vector<std::string> further_log_directories;  // the others of log.dirs
    std::int64_t reactor_count = 1;

    std::int64_t request_bytes_max = 104'857'600;         // socket.request.max.bytes
    std::int64_t connection_count_max = 10'000;           // max.connections
    std::int64_t connections_per_ip_max = INT32_MAX;      // max.connections.per.ip
    std::int64_t queued_request_bytes_max = 268'435'456;  // queued.max.request.bytes, per broker
    Duration connection_idle_max = Duration::milliseconds(600'000);  // connections.max.idle.ms

    std::optional<runtime::Endpoint> metrics_endpoint;  // glasslog.metrics.listener
    bool logs_json = false;                             // glasslog.log.json

    std::int64_t quota_window_count = 11;          // quota.window.num
    std::int64_t quota_window_seconds = 1;         // quota.window.size.seconds
    std::int64_t fetch_session_count_max = 1'000;  // max.incremental.fetch.session.cache.slots

    std::int64_t fetch_bytes_max = 57'671'680;     // fetch.max.bytes
    std::int64_t describe_partitions_max = 2'000;  // max.request.partition.size.limit
    std::int64_t default_partition_count = 1;      // num.partitions
    std::int64_t producer_id_expiration_ms = 86'400'000;
    bool auto_create_topics = true;  // auto.create.topics.enable
    bool delete_topics = true;       // delete.topic.enable

    // Replication: as follower (FetcherOptions), and as leader.
    std::string replication_listener;                            // inter.broker.listener.name
    std::int64_t replica_fetch_bytes_min = 1;                    // replica.fetch.min.bytes
    std::int64_t replica_fetch_bytes_max = 1'048'576;            // replica.fetch.max.bytes
    std::int64_t replica_fetch_response_bytes_max = 10'485'760;  // replica.fetch.response.max.bytes
    Duration replica_fetch_wait_max = Duration::milliseconds(500);   // replica.fetch.wait.max.ms
    Duration replica_fetch_backoff = Duration::milliseconds(1'000);  // replica.fetch.backoff.ms
    Duration replica_socket_timeout = Duration::seconds(30);         // replica.socket.timeout.ms
    bool selects_near_replicas = false;                              // replica.selector.class
    Duration replica_lag_max = Duration::milliseconds(30'000);       // replica.lag.time.max.ms

    std::size_t creating_logs_max = 1'000;  // new partitions at a time, for each reactor

    Duration retention_check_interval = Duration::milliseconds(300'000);
    Duration high_watermark_checkpoint_interval = Duration::milliseconds(5'000);
    Duration recovery_point_checkpoint_interval = Duration::milliseconds(60'000);
    Duration log_start_checkpoint_interval = Duration::milliseconds(60'000);

    Properties properties;  // all settings of the file in normal form, with the defaults of topics
};

// Settings in config.properties that neither Kafka nor Glasslog has, sorted.
std::vector<std::string> unknown_keys(const Config& config);

// Checks types, ranges and combinations. where: the file name, for errors. own_host: advertised for
// a listener without a host.
Expected<Config, InputError> config_from(Properties properties,
                                         const std::string& where,
                                         std::string_view own_host = "127.0.0.1");

// Reads the settings of ZooKeeper mode. Called by config_from, before read_quorum.
Expected<void, InputError> read_zookeeper(const std::string& where, Config& config);

// True for a setting that only ZooKeeper mode uses.
bool is_zookeeper_setting(std::string_view key);

// Reads process.roles and the settings of QuorumConfig. Called by config_from.
Expected<void, InputError> read_quorum(const std::string& where, Config& config);

// Reads the settings of groups and transactions. Called by config_from, after read_quorum.
Expected<void, InputError> read_groups(const std::string& where, Config& config);

// "HOST:PORT" or "NAME://HOST:PORT", with an IPv6 address in brackets. where: the flag or setting.
Expected<runtime::ListenerConfig, InputError> parse_listener(std::string_view text,
                                                             const std::string& where);

}  // namespace glasslog::broker
