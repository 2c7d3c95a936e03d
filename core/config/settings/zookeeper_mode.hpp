#pragma once

// The settings of ZooKeeper mode, and others that Kafka 4 has removed with it.

#include "core/config/setting.hpp"

namespace glasslog::settings {

inline constexpr config::Prose zookeeper_mode_title = "ZooKeeper mode";

inline constexpr Setting<Text> zookeeper_connect{
    .key = "zookeeper.connect",
    .scope = Scope::file_only,
    .about =
        "Selects ZooKeeper mode. It lists the servers of the ensemble as HOST:PORT, optionally "
        "followed by /CHROOT."};

inline constexpr Setting<Duration> zookeeper_session_timeout{
    .key = "zookeeper.session.timeout.ms",
    .default_value = Duration::seconds(18),
    .bounds = at_least(1),
    .scope = Scope::file_only,
    .about =
        "A broker that sends nothing to ZooKeeper for this long is taken for dead, and its "
        "partitions get other leaders."};

inline constexpr Setting<Duration> zookeeper_connection_timeout{
    .key = "zookeeper.connection.timeout.ms",
    .default_value = zookeeper_session_timeout.default_value,
    .default_note = "zookeeper.session.timeout.ms",
    .bounds = at_least(1),
    .scope = Scope::file_only,
    .about = "The broker does not start if no server of the ensemble responds within this time."};

inline constexpr Setting<bool> zookeeper_set_acl{
    .key = "zookeeper.set.acl",
    .default_note = "true if the broker has a login",
    .scope = Scope::file_only,
    .about =
        "Protects the cluster's znodes, also existing ones: only the broker's user may change "
        "them, "
        "or read those with passwords. All brokers need the same login, in the section Client of "
        "their JAAS file."};

inline constexpr Setting<bool> broker_id_generation_enable{
    .key = "broker.id.generation.enable",
    .default_value = true,
    .scope = Scope::file_only,
    .about =
        "Lets a broker with a new data directory generate its id if broker.id is missing or -1."};

inline constexpr Setting<std::int32_t> reserved_broker_max_id{
    .key = "reserved.broker.max.id",
    .default_value = 1'000,
    .bounds = at_least(0),
    .scope = Scope::file_only,
    .about = "Generated ids are greater than this number, so configured ids must not be."};

inline constexpr Setting<Text> host_name{
    .key = "host.name",
    .default_note = "127.0.0.1",
    .scope = Scope::file_only,
    .about =
        "The broker listens on this host if listeners is not set. If the advertised host is not a "
        "loopback address, the default is all addresses."};

inline constexpr Setting<Text> port{
    .key = "port",
    .default_value = "9092",
    .scope = Scope::file_only,
    .about = "The broker listens on this port if listeners is not set."};

inline constexpr Setting<Text> advertised_host_name{
    .key = "advertised.host.name",
    .default_note = "host.name",
    .scope = Scope::file_only,
    .about = "Clients are given this host if listeners is not set."};

inline constexpr Setting<Text> advertised_port{
    .key = "advertised.port",
    .default_note = "port",
    .scope = Scope::file_only,
    .about = "Clients are given this port if listeners is not set."};

}  // namespace glasslog::settings
