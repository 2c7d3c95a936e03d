// The settings of ZooKeeper mode, and others that Kafka 4 has removed with it.

#include "core/base/text/ip_address.hpp"
#include "core/base/text/parse.hpp"
#include "core/broker/config/config.hpp"
#include "core/broker/config/values.hpp"
#include "core/config/settings/connections.hpp"
#include "core/config/settings/controllers.hpp"
#include "core/config/settings/node.hpp"
#include "core/config/settings/zookeeper_mode.hpp"
#include "core/zookeeper/client/client.hpp"

#include <algorithm>

namespace glasslog::broker {
namespace {

std::string value_or(const Config& config, const std::string& key, std::string fallback = {}) {
    const auto found = config.properties.find(key);
    return found == config.properties.end() || found->second.empty() ? fallback : found->second;
}

Expected<void, InputError> check_combination(const std::string& where, const Config& config) {
    for (const char* key : {settings::process_roles.key,
                            settings::controller_listener_names.key,
                            settings::controller_quorum_voters.key,
                            settings::controller_quorum_bootstrap_servers.key}) {
        if (value_or(config, key).empty()) continue;
        return Unexpected{InputError{
            where,
            fmt::format("zookeeper.connect chooses ZooKeeper mode, but {} is for KRaft", key),
            {},
            "remove one of them; to move a cluster to KRaft, see docs/explanation/zookeeper.md"}};
    }
    if (normal_name(value_or(config, "zookeeper.ssl.client.enable")) != "TRUE") return {};
    return Unexpected{InputError{
        where,
        "zookeeper.ssl.client.enable is not supported, so the connections would not be encrypted",
        {},
        "remove the setting, and keep brokers and ZooKeeper in a private network"}};
}

bool is_this_machine(const std::string& host) {
    return host == "localhost" || is_same_address(host, "::1") ||
           is_in_address_range(host, "127.0.0.0/8");
}

// Kafka listens on all addresses by default. Glasslog does so only if the file shows that other
// machines are meant to connect, because the port is not protected.
std::string default_host(const Config& config) {
    const auto listener = parse_listener(value_or(config, settings::advertised_listeners.key), {});
    const std::string host =
        listener ? listener->endpoint.host
                 : value_or(config, settings::advertised_host_name.key, "localhost");
    if (!is_this_machine(host)) return "0.0.0.0";
    return host == "localhost" ? "127.0.0.1" : host;
}

// Before `listeners`, one address had four settings. Kafka 2 also applies the advertised two to a
// single listener PLAINTEXT.
void translate_old_address(Config& config) {
    std::string host = value_or(config, settings::host_name.key, default_host(config));
    std::string port = value_or(config, settings::port.key, settings::port.default_value);
    const auto [listeners, is_new] =
        config.properties.try_emplace(settings::listeners.key,
                                      fmt::format("PLAINTEXT://{}:{}", host, port));
    if (!is_new) {
        constexpr std::string_view scheme = "PLAINTEXT://";
        const std::string& text = listeners->second;
        const bool has_old_keys = config.properties.contains(settings::advertised_host_name.key) ||
                                  config.properties.contains(settings::advertised_port.key);
        if (!has_old_keys || !text.starts_with(scheme) || text.find(',') != text.npos) return;
        host = text.substr(scheme.size(), text.rfind(':') - scheme.size());
        port = text.substr(text.rfind(':') + 1);
    }
    const std::string advertised =
        fmt::format("PLAINTEXT://{}:{}",
                    value_or(config, settings::advertised_host_name.key, host),
                    value_or(config, settings::advertised_port.key, port));
    config.properties.try_emplace(settings::advertised_listeners.key, advertised);
}

}  // namespace

Expected<void, InputError> read_zookeeper(const std::string& where, Config& config) {
    ZookeeperConfig mode;
    const std::string connect = config.get(settings::zookeeper_connect);
    if (connect.empty()) return {};
    auto ensemble = zookeeper::parse_ensemble(connect);
    if (!ensemble) {
        InputError error = std::move(ensemble).error();
        error.where = place_of_key(where, settings::zookeeper_connect.key);
        return Unexpected{std::move(error)};
    }
    TRY(check_combination(where, config));
    mode.servers = std::move(ensemble->servers);
    mode.chroot = std::move(ensemble->chroot);
    mode.session_timeout = config.get(settings::zookeeper_session_timeout);
    mode.connection_timeout = value_or(config, settings::zookeeper_connection_timeout.key).empty()
                                  ? mode.session_timeout
                                  : config.get(settings::zookeeper_connection_timeout);
    config.zookeeper = std::move(mode);
    config.properties.erase(
        settings::process_roles.key);  // Kafka's files for this mode may have it empty
    translate_old_address(config);
    return {};
}

}  // namespace glasslog::broker
