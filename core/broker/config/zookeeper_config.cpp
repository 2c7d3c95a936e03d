// The settings of ZooKeeper mode, and others that Kafka 4 has removed with it.

#include "core/base/text/ip_address.hpp"
#include "core/base/text/parse.hpp"
#include "core/broker/config/config.hpp"
#include "core/broker/config/values.hpp"
#include "core/zookeeper/client/client.hpp"

#include <algorithm>

namespace glasslog::broker {
namespace {

// Before `listeners`, one address had four settings.
constexpr std::string_view old_address_keys[] = {
    "host.name", "port", "advertised.host.name", "advertised.port"};

std::string value_or(const Config& config, const std::string& key, std::string fallback = {}) {
    const auto found = config.properties.find(key);
    return found == config.properties.end() || found->second.empty() ? fallback : found->second;
}

Expected<Duration, InputError> timeout_from(const std::string& where,
                                            const Config& config,
                                            const std::string& key,
                                            Duration fallback) {
    const std::string text = value_or(config, key);
    if (text.empty()) return fallback;
    if (const auto ms = parse_number<std::int32_t>(text); ms > 0) return configured_time(*ms);
    return Unexpected{InputError{where,
                                 fmt::format("{}={} is not valid", key, text),
                                 fmt::format("a number from 1 to {}", INT32_MAX),
                                 "remove the setting to use its default"}};
}

Expected<void, InputError> check_combination(const std::string& where, const Config& config) {
    for (const char* key : {"process.roles",
                            "controller.listener.names",
                            "controller.quorum.voters",
                            "controller.quorum.bootstrap.servers"}) {
        if (value_or(config, key).empty()) continue;
        return Unexpected{InputError{
            where,
            fmt::format("zookeeper.connect chooses ZooKeeper mode, but {} is for KRaft", key),
            {},
            "remove one of them; to move a cluster to KRaft, see docs/explanation/zookeeper.md"}};
    }
    for (const char* key : {"zookeeper.set.acl", "zookeeper.ssl.client.enable"}) {
        if (normal_name(value_or(config, key)) != "TRUE") continue;
        return Unexpected{InputError{
            where,
            fmt::format("{} is not supported, so the znodes would not be protected", key),
            {},
            "remove the setting, and admit only brokers to ZooKeeper with a firewall"}};
    }
    return {};
}

bool is_this_machine(const std::string& host) {
    return host == "localhost" || is_same_address(host, "::1") ||
           is_in_address_range(host, "127.0.0.0/8");
}

// Kafka listens on all addresses by default. Glasslog does so only if the file shows that other
// machines are meant to connect, because the port is not protected.
std::string default_host(const Config& config) {
    const auto listener = parse_listener(value_or(config, "advertised.listeners"), {});
    const std::string host =
        listener ? listener->endpoint.host : value_or(config, "advertised.host.name", "localhost");
    if (!is_this_machine(host)) return "0.0.0.0";
    return host == "localhost" ? "127.0.0.1" : host;
}

void translate_old_address(Config& config) {
    const std::string host = value_or(config, "host.name", default_host(config));
    const std::string port = value_or(config, "port", "9092");
    if (!config.properties.try_emplace("listeners", fmt::format("PLAINTEXT://{}:{}", host, port))
             .second)
        return;
    const std::string advertised = fmt::format("PLAINTEXT://{}:{}",
                                               value_or(config, "advertised.host.name", host),
                                               value_or(config, "advertised.port", port));
    config.properties.try_emplace("advertised.listeners", advertised);
}

}  // namespace

bool is_zookeeper_setting(std::string_view key) {
    return key == "zookeeper.connect" || key == "zookeeper.session.timeout.ms" ||
           key == "zookeeper.connection.timeout.ms" || key == "broker.id.generation.enable" ||
           key == "reserved.broker.max.id" || std::ranges::count(old_address_keys, key) > 0;
}

Expected<void, InputError> read_zookeeper(const std::string& where, Config& config) {
    ZookeeperConfig mode;
    const std::string connect = value_or(config, "zookeeper.connect");
    if (connect.empty()) return {};
    auto ensemble = zookeeper::parse_ensemble(connect);
    if (!ensemble) {
        InputError error = std::move(ensemble).error();
        error.where = where + ": zookeeper.connect";
        return Unexpected{std::move(error)};
    }
    TRY(check_combination(where, config));
    mode.servers = std::move(ensemble->servers);
    mode.chroot = std::move(ensemble->chroot);
    mode.session_timeout =
        TRY(timeout_from(where, config, "zookeeper.session.timeout.ms", mode.session_timeout));
    mode.connection_timeout =
        TRY(timeout_from(where, config, "zookeeper.connection.timeout.ms", mode.session_timeout));
    config.zookeeper = std::move(mode);
    config.properties.erase("process.roles");  // Kafka's files for this mode may have it empty
    translate_old_address(config);
    return {};
}

}  // namespace glasslog::broker
