#include "core/broker/quotas/connection_limits.hpp"

#include "core/base/random.hpp"
#include "core/base/text/ip_address.hpp"
#include "core/broker/quotas/client_quotas.hpp"
#include "core/config/protections.hpp"
#include "core/config/settings/connections.hpp"
#include "core/config/values.hpp"

#include <algorithm>

namespace glasslog::broker {
namespace {

// The dynamic value of this broker, else that of all brokers, else that of the file.
std::string_view connection_setting(const Reactor& reactor, const std::string& key) {
    const std::string node = std::to_string(reactor.config().node_id.value());
    for (const std::string& name : {node, std::string()}) {
        const auto& values =
            reactor.image().configs_of({metadata::ConfigResourceType::broker, name});
        if (const auto found = values.find(key); found != values.end()) return found->second;
    }
    const auto found = reactor.config().properties.find(key);
    return found == reactor.config().properties.end() ? std::string_view() : found->second;
}

// The limit is at least 1, because an operator needs a connection to change it again.
std::int64_t connection_limit(const Reactor& reactor, const std::string& key) {
    const auto limit = config::parse_integer(connection_setting(reactor, key));
    return std::clamp<std::int64_t>(limit.value_or(INT32_MAX), 1, INT32_MAX);
}

std::string key_of_listener(std::string listener, std::string_view key) {
    for (char& c : listener)
        c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
    return fmt::format("listener.name.{}.{}", listener, key);
}

std::optional<std::string> exceeded_by_host(const Reactor& reactor, const std::string& host) {
    const std::string key = settings::max_connections_per_ip.key;
    const std::string overrides_key = settings::max_connections_per_ip_overrides.key;
    const auto overrides =
        config::parse_connection_overrides(connection_setting(reactor, overrides_key))
            .value_or(config::ConnectionOverrides());
    const auto address = parse_ip_address(host);
    const auto own = overrides.find(address ? ip_address_text(*address) : host);
    const std::int64_t count = reactor.connection_count_from(host);
    if (own != overrides.end())
        return count >= own->second ? std::optional(overrides_key) : std::nullopt;
    // A limit of 0 with overrides is Kafka's way to admit only the listed addresses.
    const bool admits_nobody = !overrides.empty() && connection_setting(reactor, key) == "0";
    return admits_nobody || count >= connection_limit(reactor, key) ? std::optional(key)
                                                                    : std::nullopt;
}

}  // namespace

std::size_t share_of_reactor(const Config& config, std::int64_t whole) {
    return static_cast<std::size_t>((whole + config.reactor_count - 1) / config.reactor_count);
}

std::size_t current_connections_max(const Reactor& reactor) {
    return share_of_reactor(reactor.config(),
                            connection_limit(reactor, settings::max_connections.key));
}

std::optional<std::string> admit_within_limits(Reactor& reactor, const rpc::ConnectionFacts& from) {
    const rpc::Server& server = reactor.server();
    const auto has_reached = [&](std::size_t count, const std::string& key) {
        return count >= share_of_reactor(reactor.config(), connection_limit(reactor, key));
    };
    const std::string of_listener = key_of_listener(from.listener, settings::max_connections.key);
    if (has_reached(server.member_count_at(from.listener), of_listener)) return of_listener;
    if (auto exceeded = exceeded_by_host(reactor, from.peer.host)) return exceeded;
    if (reactor.quotas().delay(QuotaKind::connections, {from.peer.host}) > Duration())
        return "its quota connection_creation_rate";
    reactor.quotas().charge(QuotaKind::connections, {from.peer.host}, 1);
    return std::nullopt;
}

Duration charge_accepted(Reactor& reactor, const std::string& listener) {
    const auto charge = [&reactor](const std::string& key) {
        const std::int64_t rate = connection_limit(reactor, key);
        if (rate == INT32_MAX) return Duration();
        const std::uint64_t owner = StableHash().add(std::string_view(key)).value();
        return reactor.quotas().charge({QuotaKind::connections, rate * 1'000, owner}, 1);
    };
    const std::string key = settings::max_connection_creation_rate.key;
    const Duration of_listener = charge(key_of_listener(listener, key));
    return reactor.server().is_protected(listener) ? of_listener
                                                   : std::max(of_listener, charge(key));
}

}  // namespace glasslog::broker
