#pragma once

// Listeners, and the limits of connections and requests.

#include "core/config/checks.hpp"
#include "core/config/setting.hpp"

namespace glasslog::settings {

inline constexpr config::Prose connections_title = "Connections and requests";

inline constexpr Setting<Text> listeners{
    .key = "listeners",
    .type = Type::list,
    .default_value = "PLAINTEXT://127.0.0.1:9092",
    .kafka_default = "PLAINTEXT://:9092",
    .scope = Scope::per_broker,
    .effect = Effect::from_file,
    .about =
        "Lists the addresses to listen on, each as NAME://HOST:PORT. Without a host, the node "
        "advertises the name of the machine and listens on all addresses; outside containers, it "
        "listens only on loopback if advertised.listeners has such an address."};

inline constexpr Setting<Text> advertised_listeners{
    .key = "advertised.listeners",
    .type = Type::list,
    .about =
        "Clients and other nodes are given these addresses in place of those in listeners. You "
        "must set it for a listener on 0.0.0.0 or [::]."};

inline constexpr Setting<Text> listener_security_protocol_map{
    .key = "listener.security.protocol.map",
    .default_value = "",
    .kafka_default = "SASL_SSL:SASL_SSL,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT",
    .scope = Scope::per_broker,
    .effect = Effect::from_file,
    .about =
        "Gives each listener its protocol, as NAME:PROTOCOL with PLAINTEXT, SSL, SASL_PLAINTEXT or "
        "SASL_SSL. It must contain every listener that is not named after its protocol. A node "
        "with only PLAINTEXT and controller listeners needs no map."};

inline constexpr Setting<std::int32_t> max_connections{
    .key = "max.connections",
    .default_value = 10'000,
    .kafka_default = "2147483647",
    .bounds = at_least(0),
    .scope = Scope::cluster_wide,
    .about =
        "The broker closes connections beyond this number. A change at run time can only lower the "
        "limit."};

inline constexpr Setting<std::int32_t> max_connections_per_ip{
    .key = "max.connections.per.ip",
    .default_value = INT32_MAX,
    .bounds = at_least(0),
    .scope = Scope::cluster_wide,
    .about = "The broker closes connections from one address beyond this number."};

inline constexpr Setting<Text> max_connections_per_ip_overrides{
    .key = "max.connections.per.ip.overrides",
    .default_value = "",
    .scope = Scope::cluster_wide,
    .about = "Replaces max.connections.per.ip for some addresses, as a list of IP-ADDRESS:COUNT."};

inline constexpr Setting<std::int32_t> max_connection_creation_rate{
    .key = "max.connection.creation.rate",
    .default_value = INT32_MAX,
    .scope = Scope::per_broker,
    .about =
        "The broker accepts this many new connections per second, and further ones wait. Like "
        "max.connections, it can also be set for one listener."};

inline constexpr Setting<Duration> connections_max_idle{
    .key = "connections.max.idle.ms",
    .type = Type::int64,
    .default_value = Duration::seconds(600),
    .check = config::zero_complaint,
    .about =
        "The broker closes a connection that has no traffic for this long, or never with -1. No "
        "Fetch waits longer than this."};

inline constexpr Setting<std::int32_t> socket_request_max_bytes{
    .key = "socket.request.max.bytes",
    .default_value = 104'857'600,
    .bounds = at_least(1),
    .about = "A request that is larger than this closes its connection."};

inline constexpr Setting<std::int64_t> queued_max_request_bytes{
    .key = "queued.max.request.bytes",
    .default_value = 268'435'456,
    .kafka_default = "-1",
    .bounds = at_least(-1),
    .about =
        "Limits the memory for unanswered requests and unsent responses. At the limit, the broker "
        "stops reading requests. A value of -1 selects the default."};

inline constexpr Setting<std::int32_t> fetch_max_bytes{
    .key = "fetch.max.bytes",
    .default_value = 57'671'680,
    .bounds = at_least(1'024),
    .about =
        "A response to Fetch carries at most this many bytes of records, however many the client "
        "asks for."};

inline constexpr Setting<std::int32_t> max_incremental_fetch_session_cache_slots{
    .key = "max.incremental.fetch.session.cache.slots",
    .default_value = 1'000,
    .bounds = at_least(0),
    .about =
        "The broker keeps this many fetch sessions of consumers. A consumer without one must list "
        "all its partitions in each Fetch."};

inline constexpr Setting<std::int32_t> max_request_partition_size_limit{
    .key = "max.request.partition.size.limit",
    .default_value = 2'000,
    .bounds = at_least(1),
    .about =
        "A response to DescribeTopicPartitions lists at most this many partitions, and the client "
        "asks again for the rest."};

inline constexpr Setting<std::int32_t> quota_window_num{
    .key = "quota.window.num",
    .default_value = 11,
    .bounds = between(1, 10'000),
    .about =
        "A client that was idle may use the quota of this many windows, less one, in a burst."};

inline constexpr Setting<std::int32_t> quota_window_size_seconds{
    .key = "quota.window.size.seconds",
    .default_value = 1,
    .bounds = between(1, 86'400),
    .about =
        "Sets the length of the windows that quota.window.num counts. Longer windows allow larger "
        "bursts."};

}  // namespace glasslog::settings
