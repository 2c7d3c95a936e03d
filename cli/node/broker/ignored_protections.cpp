#include "cli/node/broker/ignored_protections.hpp"

#include "core/base/text/parse.hpp"
#include "core/broker/config/security.hpp"
#include "core/broker/config/values.hpp"
#include "core/config/catalogue.hpp"
#include "core/config/settings/connections.hpp"
#include "core/config/settings/security.hpp"

#include <algorithm>

namespace glasslog::cli {
namespace {

// One file may serve nodes with different listeners.
bool is_in_protocol_map(const broker::Config& config, const std::string& name) {
    const auto map = config.properties.find(settings::listener_security_protocol_map.key);
    return map != config.properties.end() &&
           std::ranges::any_of(split_list(map->second, ','), [&name](std::string_view pair) {
               return broker::normal_name(pair.substr(0, pair.find(':'))) == name;
           });
}

// "TLS" or "SASL" if the setting demands that clients prove who they are, and none of these
// listeners has the protocol for it.
std::optional<std::string> lacking_protocol(
    std::string_view key,
    const std::string& value,
    const std::vector<broker::SecurityProtocol>& listeners) {
    if (value.empty() || listeners.empty()) return std::nullopt;
    const bool needs_tls =
        key == settings::ssl_client_auth.key && broker::normal_name(value) == "REQUIRED";
    if (needs_tls && std::ranges::none_of(listeners, broker::has_tls)) return "TLS";
    const bool needs_sasl = key.ends_with(settings::sasl_jaas_config.key) ||
                            (key == settings::sasl_enabled_mechanisms.key &&
                             value != settings::sasl_enabled_mechanisms.kafka_default);
    if (needs_sasl && std::ranges::none_of(listeners, broker::has_sasl)) return "SASL";
    return std::nullopt;
}

// Returns the protocol of the listener with this name. Without a name, returns those of a broker's
// listeners.
std::vector<broker::SecurityProtocol> protocols_of(const broker::Config& config,
                                                   const std::string& name) {
    std::vector<broker::SecurityProtocol> protocols;
    if (name.empty() && !config.roles.is_broker) return protocols;
    for (const auto* group : {&config.listeners, &config.quorum.listeners}) {
        for (const broker::ListenerAddress& listener : *group) {
            if (name.empty() || listener.bind.name == name)
                protocols.push_back(broker::protocol_of(config, listener.bind.name));
        }
    }
    return protocols;
}

}  // namespace

Expected<void, InputError> check_protections_apply(const broker::Config& config,
                                                   const std::string& where) {
    for (const auto& setting : config.properties) {
        const auto refuse = [&](const std::string& why, std::string hint) {
            return Unexpected{InputError{where,
                                         fmt::format("{} would be ignored: {}", setting.first, why),
                                         {},
                                         std::move(hint)}};
        };
        std::string key = setting.first;
        std::string name;
        if (key.starts_with(config::listener_prefix)) {
            if (key.find(".ssl.") == key.npos && key.find(".sasl.") == key.npos) continue;
            key.erase(0, config::listener_prefix.size());
            name = broker::normal_name(key.substr(0, key.find('.')));
            key.erase(0, key.find('.') + 1);
            const std::size_t after_mechanism = key.find(".sasl.") + 1;
            const bool is_known =
                config::find(config::Resource::broker, key.substr(after_mechanism)) != nullptr;
            const bool is_of_security =
                key.find("ssl.") != key.npos || key.find("sasl.") != key.npos;
            if (!is_known && (is_of_security || key == "client.auth"))
                return refuse(fmt::format("{} is not a setting", key),
                              "write listener.name.NAME., and then the whole key");
            if (protocols_of(config, name).empty() && !is_in_protocol_map(config, name))
                return refuse("there is no listener " + name, "correct its name");
        }
        if (const auto lacking =
                lacking_protocol(key, setting.second, protocols_of(config, name))) {
            return refuse(
                name.empty() ? "no listener has " + *lacking
                             : fmt::format("listener {} does not have {}", name, *lacking),
                "choose the protocol in listener.security.protocol.map, or remove the setting");
        }
    }
    return {};
}

}  // namespace glasslog::cli
