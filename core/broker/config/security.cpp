#include "core/broker/config/security.hpp"

#include "core/base/text/parse.hpp"
#include "core/broker/config/values.hpp"
#include "core/config/defaults.hpp"
#include "core/config/settings/connections.hpp"
#include "core/config/settings/controllers.hpp"
#include "core/config/settings/security.hpp"

#include <algorithm>

namespace glasslog::broker {
namespace {

constexpr std::string_view standard_authorizer =
    "org.apache.kafka.metadata.authorizer.StandardAuthorizer";

// The second is its name before Kafka 2.4.
constexpr std::string_view zookeeper_authorizers[] = {"kafka.security.authorizer.AclAuthorizer",
                                                      "kafka.security.auth.SimpleAclAuthorizer"};

std::string_view usual_authorizer(const Config& config) {
    return config.zookeeper ? zookeeper_authorizers[0] : standard_authorizer;
}

// A misspelt name such as SASL_TLS counts, too, so that it is refused.
bool is_named_secure(std::string_view listener) {
    return listener == "SSL" || listener.starts_with("SASL");
}

// As in Kafka, a controller listener needs no map while no listener is named after a secure
// protocol.
bool is_plaintext_by_default(const Config& config, const std::string& name) {
    const std::string controllers = normal_name(config.get(settings::controller_listener_names));
    std::vector<std::string_view> names = split_list(controllers, ',');
    if (name != config.quorum.listener_name && std::ranges::count(names, name) == 0) return false;
    for (const ListenerAddress& listener : config.listeners)
        names.emplace_back(listener.bind.name);
    return std::ranges::none_of(names, is_named_secure);
}

// A name that the map lacks may be meant as a secure listener.
Expected<SecurityProtocol, InputError> read_protocol(const std::string& where,
                                                     const Config& config,
                                                     const std::string& name) {
    const auto refuse = [&](const std::string& what, std::string hint) {
        return Unexpected{
            InputError{where, fmt::format("listener {} {}", name, what), {}, std::move(hint)}};
    };
    const std::string text = config.get(settings::listener_security_protocol_map);
    const auto map = split_list(text, ',');
    std::optional<std::string> protocol;
    for (const std::string_view pair : map) {
        const std::size_t colon = pair.find(':');
        if (colon == std::string_view::npos || normal_name(pair.substr(0, colon)) != name) continue;
        const std::string given = normal_name(pair.substr(colon + 1));
        if (protocol.value_or(given) != given)
            return refuse("has two security protocols",
                          "remove one from listener.security.protocol.map");
        protocol = given;
    }
    const bool is_protocol = name == "PLAINTEXT" || is_named_secure(name);
    if (!protocol && is_protocol) protocol = name;
    if (!protocol && !(map.empty() && is_plaintext_by_default(config, name))) {
        return refuse(
            "has no security protocol",
            fmt::format("add {0}:PLAINTEXT or {0}:SSL to listener.security.protocol.map", name));
    }
    if (!protocol) return SecurityProtocol::plaintext;
    if (const auto known = protocol::parse_security_protocol(*protocol)) return *known;
    return refuse("has the security protocol " + *protocol,
                  fmt::format("use {}", protocol::security_protocol_choices));
}

Expected<void, InputError> read_authorizer(const std::string& where, Config& config) {
    const auto refuse = [&](std::string what, std::string hint) {
        return Unexpected{InputError{where, std::move(what), {}, std::move(hint)}};
    };
    const std::string name = config.get(settings::authorizer_class_name);
    const std::string_view usual = usual_authorizer(config);
    for (const auto& [key, value] : config.properties) {
        const bool is_of_acls =
            key == settings::super_users.key || normal_name(key).starts_with("AUTHORI");
        if (!name.empty() || !is_of_acls || trim(value).empty()) continue;
        return refuse(key + " would be ignored, and every client could do everything",
                      fmt::format("set authorizer.class.name={}, or remove it", usual));
    }
    if (name.empty()) return {};
    if (name != standard_authorizer &&
        !(config.zookeeper && std::ranges::count(zookeeper_authorizers, name) > 0)) {
        return refuse(fmt::format("authorizer.class.name={} is not supported", name),
                      fmt::format("use {}", usual));
    }
    metadata::AuthorizerOptions& options = config.security.authorizer.emplace();
    const std::string super_users = config.get(settings::super_users);
    for (const auto user : split_list(super_users, ';')) {
        if (!user.starts_with("User:") || user.find(",User:") != user.npos) {
            return refuse(fmt::format("'{}' in super.users is not a principal", user),
                          "write User:NAME, with semicolons between several");
        }
        options.super_users.emplace(user);
    }
    options.allows_without_acl = config.get(settings::allow_everyone_if_no_acl_found);
    return {};
}

Expected<void, InputError> read_tokens(const std::string& where, Config& config) {
    metadata::TokenOptions& tokens = config.security.tokens;
    const auto positive = [&](const auto& setting) {
        return std::max<std::int64_t>(config.get(setting), 1);
    };
    tokens.key = Secret(std::string(trim(config.get(settings::delegation_token_secret_key))));
    tokens.expiry_ms = positive(settings::delegation_token_expiry_time_ms);
    tokens.lifetime_ms_max = positive(settings::delegation_token_max_lifetime_ms);
    // The limit is capped, because larger requests would leave room for too few connections that
    // have yet to log in.
    config.security.login_bytes_max =
        std::min<std::int64_t>(positive(settings::sasl_server_max_receive_size), 1 << 19);
    if (tokens.key.empty() || !config.zookeeper) return {};
    return Unexpected{InputError{where,
                                 "ZooKeeper mode has no delegation tokens",
                                 {},
                                 "use KRaft, or remove delegation.token.secret.key"}};
}

}  // namespace

Expected<void, InputError> read_security(const std::string& where, Config& config) {
    for (const auto* group : {&config.listeners, &config.quorum.listeners}) {
        for (const ListenerAddress& listener : *group)
            TRY(read_protocol(where, config, listener.bind.name));
    }
    if (config.properties.contains(settings::controller_listener_names.key))
        TRY(read_protocol(where, config, config.quorum.listener_name));
    TRY(read_authorizer(where, config));
    return read_tokens(where, config);
}

bool is_authorizer_undecided(const Config& config) {
    return !config.security.authorizer && config.find(settings::authorizer_class_name) == nullptr &&
           config::has_safe_defaults(config.properties);
}

bool would_ignore_acls(const Config& config, const metadata::Image& image) {
    return !image.security.access_rules.empty() && is_authorizer_undecided(config);
}

IoError ignored_acls_error(const Config& config) {
    return {
        .subject = settings::authorizer_class_name.key,
        .detail = fmt::format(
            "the cluster has ACLs, and this node does not serve without the setting; to enforce "
            "them, set authorizer.class.name={} and super.users as on the other nodes; to let "
            "every client do everything, write authorizer.class.name= without a value",
            usual_authorizer(config))};
}

bool lacks_authorizer(const Config& config, std::string_view key) {
    return (key == settings::super_users.key ||
            key == settings::allow_everyone_if_no_acl_found.key) &&
           config.get(settings::authorizer_class_name).empty();
}

SecurityProtocol protocol_of(const Config& config, const std::string& listener) {
    const auto protocol = read_protocol({}, config, listener);
    CHECK(protocol.has_value(), "{}", protocol.error().text());
    return *protocol;
}

Properties listener_settings(Properties all, const std::string& listener) {
    const std::string prefix = normal_name("listener.name." + listener + ".");
    Properties own;
    for (const auto& [key, value] : all) {
        if (normal_name(key).starts_with(prefix)) own[key.substr(prefix.size())] = value;
    }
    own.merge(all);
    return own;
}

}  // namespace glasslog::broker
