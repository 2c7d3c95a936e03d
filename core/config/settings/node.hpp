#pragma once

// The identity, roles, directories and threads of a node.

#include "core/config/setting.hpp"

namespace glasslog::settings {

inline constexpr config::Prose node_title = "Node";

inline constexpr Setting<Text> node_id{
    .key = "node.id",
    .type = Type::int32,
    .default_note = "1",
    .about = "Identifies this node. No other node of the cluster may have the same id."};

inline constexpr Setting<Text> broker_id{
    .key = "broker.id",
    .type = Type::int32,
    .default_value = "-1",
    .default_note = "none",
    .about = "This is the older name of node.id. In ZooKeeper mode a broker can generate it."};

inline constexpr Setting<Text> process_roles{
    .key = "process.roles",
    .type = Type::list,
    .about =
        "Makes the node a broker, a controller, or both (broker,controller). Without this setting "
        "the node is a cluster by itself."};

inline constexpr std::string_view sets_of_defaults[] = {"safe", "kafka"};
inline constexpr Setting<Text> glasslog_defaults{
    .key = "glasslog.defaults",
    .default_value = "safe",
    .bounds = one_of(sets_of_defaults),
    .scope = Scope::file_only,
    .about =
        "Chooses the values of settings that nobody has written. With kafka they are Apache "
        "Kafka's, with which a power loss or a lost disk can take acknowledged records."};

inline constexpr Setting<Text> broker_rack{
    .key = "broker.rack",
    .about =
        "Names the rack of this broker. The replicas of a partition are placed on different racks, "
        "so that it survives the loss of one."};

inline constexpr Setting<Text> log_dirs{
    .key = "log.dirs",
    .type = Type::list,
    .about =
        "Lists the data directories, separated by commas. The "
        "first one also holds the metadata log, unless metadata.log.dir is set."};

inline constexpr Setting<Text> log_dir{.key = "log.dir",
                                       .type = Type::list,
                                       .default_value = "/tmp/glasslog",
                                       .kafka_default = "/tmp/kafka-logs",
                                       .default_note = "none",
                                       .about = "Names the data directory if log.dirs is not set."};

inline constexpr Setting<Text> metadata_log_dir{
    .key = "metadata.log.dir",
    .about =
        "Names the directory of the metadata log. Unless log.dirs lists it too, it gets no "
        "partitions."};

inline constexpr Setting<std::int32_t> glasslog_reactors{
    .key = "glasslog.reactors",
    .default_value = 1,
    .bounds = between(1, 64),
    .scope = Scope::file_only,
    .about =
        "This many threads serve requests. Each of them owns a share of the partitions and "
        "connections."};

inline constexpr Setting<Text> glasslog_metrics_listener{
    .key = "glasslog.metrics.listener",
    .scope = Scope::file_only,
    .about = "The node serves /metrics and /health over HTTP at this HOST:PORT."};

inline constexpr Setting<bool> glasslog_log_json{
    .key = "glasslog.log.json",
    .default_value = false,
    .scope = Scope::file_only,
    .about = "Prints each log line as a JSON object, for programs that collect logs."};

inline constexpr Setting<Text> config_providers{
    .key = "config.providers",
    .type = Type::list,
    .default_value = "",
    .scope = Scope::cluster_wide,
    .effect = Effect::none,
    .about =
        "Kafka replaces placeholders such as ${file:…} with the help of these classes. Glasslog "
        "does not start with such a placeholder."};

inline constexpr Setting<std::int32_t> background_threads{
    .key = "background.threads",
    .default_value = 10,
    .bounds = at_least(1),
    .scope = Scope::cluster_wide,
    .effect = Effect::none,
    .about = "Kafka runs its periodic tasks on this many threads."};

inline constexpr Setting<std::int32_t> num_io_threads{
    .key = "num.io.threads",
    .default_value = 8,
    .bounds = at_least(1),
    .scope = Scope::cluster_wide,
    .effect = Effect::none,
    .about = "Kafka handles requests on this many threads. Use glasslog.reactors instead."};

inline constexpr Setting<std::int32_t> num_network_threads{
    .key = "num.network.threads",
    .default_value = 3,
    .bounds = at_least(1),
    .scope = Scope::cluster_wide,
    .effect = Effect::none,
    .about =
        "Kafka serves the sockets of a listener on this many threads. Use glasslog.reactors "
        "instead."};

inline constexpr Setting<std::int32_t> num_recovery_threads_per_data_dir{
    .key = "num.recovery.threads.per.data.dir",
    .default_value = 2,
    .bounds = at_least(1),
    .scope = Scope::cluster_wide,
    .effect = Effect::none,
    .about = "Kafka recovers the logs of a data directory on this many threads."};

inline constexpr Setting<std::int32_t> num_replica_fetchers{
    .key = "num.replica.fetchers",
    .default_value = 1,
    .bounds = at_least(1),
    .scope = Scope::cluster_wide,
    .effect = Effect::none,
    .about = "Kafka replicates from each other broker on this many threads."};

}  // namespace glasslog::settings
