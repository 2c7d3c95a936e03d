#include "cli/node/broker/node_security.hpp"

#include "cli/common/name_rules.hpp"
#include "cli/node/broker/local_listeners.hpp"
#include "core/base/text/letter_case.hpp"
#include "core/base/text/parse.hpp"
#include "core/broker/config/security.hpp"
#include "core/broker/config/values.hpp"
#include "core/config/catalogue.hpp"
#include "core/config/settings/security.hpp"
#include "core/config/settings/zookeeper_mode.hpp"
#include "core/metadata/access/scram.hpp"
#include "core/os/machine.hpp"
#include "core/os/settings/java_options.hpp"
#include "core/trace/log.hpp"

#include <algorithm>

namespace glasslog::cli {
namespace {

Expected<broker::ListenerSecurity, InputError> read_listener_security(const broker::Config& config,
                                                                      const std::string& name,
                                                                      const std::string& where) {
    broker::Properties file = broker::listener_settings(config.properties, name);
    if (has_sasl(broker::protocol_of(config, name))) return os::read_sasl_listener(file, where);
    auto rules = parse_name_rules(file[settings::ssl_principal_mapping_rules.key]);
    if (!rules)
        return Unexpected{
            InputError{where + ": ssl.principal.mapping.rules", rules.error(), {}, {}}};
    return broker::ListenerSecurity{.user_of_subject = std::move(*rules)};
}

// A node must be able to log in at its own listener: the others have the same settings.
Expected<void, InputError> check_own_login(const broker::ListenerSecurity& listener,
                                           const runtime::Credentials& own,
                                           const std::string& where) {
    const auto refuse = [&](std::string what, std::string hint) {
        return Unexpected{InputError{where, std::move(what), {}, std::move(hint)}};
    };
    if (std::ranges::count(listener.mechanisms, own.mechanism) == 0)
        return refuse("the listener does not have " + own.mechanism,
                      "add it to sasl.enabled.mechanisms");
    const auto known = listener.passwords.find(own.user);
    if (own.mechanism != "PLAIN" ||
        (known != listener.passwords.end() && known->second.reveal() == own.password.reveal()))
        return {};
    return refuse("the listener would reject the username and password of this node",
                  "repeat them in the same sasl.jaas.config as user_NAME=\"PASSWORD\"");
}

// mechanism_key: the setting with the mechanism for this listener.
Expected<os::Dialing, InputError> read_dialing(const broker::Config& config,
                                               const os::NodeTls& tls,
                                               const std::string& name,
                                               const std::string& mechanism_key) {
    os::Dialing dialing;
    if (tls.dialing().contains(name)) dialing.tls = tls.dialing().at(name);
    if (!has_sasl(broker::protocol_of(config, name))) return dialing;
    const std::string where = fmt::format("listener {}: {}", name, mechanism_key);
    broker::Properties file = broker::listener_settings(config.properties, name);
    const std::string mechanism = file["sasl.mechanism"] = file[mechanism_key];
    if (name == config.quorum.listener_name && mechanism.starts_with("SCRAM")) {
        return Unexpected{InputError{
            where,
            "the users of SCRAM are in the metadata log, which needs the controllers first",
            {},
            "use PLAIN, OAUTHBEARER or certificates"}};
    }
    const std::string own_key = in_lower_case(mechanism) + ".sasl.jaas.config";
    if (file.contains(own_key)) file[settings::sasl_jaas_config.key] = file[own_key];
    dialing.credentials = TRY(os::read_credentials(file, where));
    const auto own = config.security.listeners.find(name);
    if (own != config.security.listeners.end())
        TRY(check_own_login(own->second, dialing.credentials(), where));
    return dialing;
}

Expected<void, InputError> add_zookeeper_login(broker::Config& config, const std::string& where) {
    config.zookeeper->login = TRY(os::read_zookeeper_login());
    if (config.zookeeper->login) os::forbid_core_dumps();
    if (config.zookeeper->login || !config.get(settings::zookeeper_set_acl)) return {};
    return Unexpected{
        InputError{where,
                   "zookeeper.set.acl needs a login, or the znodes would have no owner",
                   {},
                   "name a JAAS file with a section Client in KAFKA_OPTS: "
                   "-Djava.security.auth.login.config=FILE"}};
}

bool needs_login(const broker::Config& config, const std::string& listener) {
    const broker::SecurityProtocol protocol = broker::protocol_of(config, listener);
    broker::Properties file = broker::listener_settings(config.properties, listener);
    if (has_sasl(protocol)) return !os::accepts_unsigned_tokens(file);
    return has_tls(protocol) &&
           broker::normal_name(trim(file[settings::ssl_client_auth.key])) == "REQUIRED";
}

bool has_credential(const metadata::Image& image, const runtime::Credentials& own) {
    const bool is_short = own.mechanism.ends_with("256");
    const auto* const stored = image.security.scram_credentials.find(
        metadata::ScramName{own.user, static_cast<std::int8_t>(is_short ? 1 : 2)});
    if (stored == nullptr) return false;
    auto derived = **stored;
    metadata::derive_scram_keys(pbkdf2(is_short ? Sha2::sha256 : Sha2::sha512,
                                       {as_bytes(own.password.reveal()),
                                        derived.salt.view(),
                                        std::max(derived.iterations, 1)}),
                                derived);
    return derived == **stored;
}

}  // namespace

Expected<NodeSecurity, InputError> read_node_security(broker::Config& config,
                                                      const std::string& where) {
    TRY(os::add_jaas_file_to_node(config));
    if (config.zookeeper) TRY(add_zookeeper_login(config, where));
    NodeSecurity node{TRY(os::NodeTls::read(config, where))};
    for (const auto* group : {&config.listeners, &config.quorum.listeners}) {
        for (const broker::ListenerAddress& listener : *group) {
            const std::string& name = listener.bind.name;
            if (broker::protocol_of(config, name) == broker::SecurityProtocol::plaintext) continue;
            config.security.listeners[name] =
                TRY(read_listener_security(config, name, where + ": listener " + name));
        }
    }
    for (const std::string& name : os::dialed_listeners(config)) {
        const bool is_of_brokers = name == config.replication_listener;
        const char* const key = is_of_brokers ? settings::sasl_mechanism_inter_broker_protocol.key
                                              : settings::sasl_mechanism_controller_protocol.key;
        (is_of_brokers ? node.to_brokers : node.to_controllers) =
            TRY(read_dialing(config, node.tls, name, key));
    }
    config.security.tls_complaint = [tls = node.tls](const auto& values) {
        return tls.complaint(values);
    };
    config.security.certificate_expiries = [tls = node.tls] {
        std::map<std::string, std::int64_t> expiries;
        for (const auto& [listener, context] : tls.listening())
            expiries[listener] = context->current().expiry_seconds();
        return expiries;
    };
    for (auto& [key, value] : config.properties) {
        if (config::is_secret(key)) value = "[hidden]";
    }
    if (!config.security.listeners.empty() || !config.security.tokens.key.empty())
        os::forbid_core_dumps();
    return node;
}

Expected<void, InputError> check_requires_logins(const broker::Config& config,
                                                 const std::string& where) {
    const auto setting = config.properties.find(settings::glasslog_anonymous_listeners.key);
    const std::string names =
        setting == config.properties.end() ? "" : broker::normal_name(setting->second);
    for (const auto* group : {&config.listeners, &config.quorum.listeners}) {
        for (const broker::ListenerAddress& listener : *group) {
            const auto& [name, endpoint] = listener.bind;
            if (is_loopback_host(endpoint.host) || needs_login(config, name) ||
                std::ranges::count(split_list(names, ','), name) > 0)
                continue;
            return Unexpected{InputError{
                where,
                fmt::format("listener {} at {} would let other machines in without a login",
                            name,
                            endpoint.text()),
                {},
                fmt::format("use SASL_SSL, or SSL with ssl.client.auth=required "
                            "(docs/how-to/secure.md); if all "
                            "who can reach it are trusted, set glasslog.anonymous.listeners={}",
                            name)}};
        }
    }
    return {};
}

metadata::MetadataFeed certificate_watch(os::NodeTls tls, NodeId node, runtime::Trace& sink) {
    const metadata::ConfigResource own{metadata::ConfigResourceType::broker,
                                       fmt::format("{}", node)};
    return [tls = std::move(tls), own, &sink, seen = metadata::ConfigValuesPtr(), had_tls = false](
               const metadata::ImagePtr& image) mutable {
        const metadata::ConfigValuesPtr* const found = image->configs.find(own);
        const metadata::ConfigValuesPtr now = found == nullptr ? nullptr : *found;
        if (std::exchange(seen, now) == now || tls.listening().size() + tls.dialing().size() == 0)
            return;
        const metadata::ConfigValues& values = image->configs_of(own);
        const bool has_tls = std::ranges::any_of(values, [](const auto& one) {
            return one.first.find(".ssl.") != one.first.npos;
        });
        if (!std::exchange(had_tls, has_tls) && !has_tls) return;
        const auto renewed = tls.renew(values);
        trace::log(sink,
                   renewed ? trace::LogLevel::info : trace::LogLevel::error,
                   "broker",
                   renewed ? "read the key stores and trust stores again"
                           : "keeping the old certificates: " + renewed.error().text());
    };
}

metadata::MetadataFeed security_warnings(const broker::Config& config,
                                         const NodeSecurity& security,
                                         runtime::Trace& sink) {
    std::optional<runtime::Credentials> own;
    if (security.to_brokers.credentials) own = security.to_brokers.credentials();
    if (own && (!own->mechanism.starts_with("SCRAM") || own->is_delegation_token)) own.reset();
    for (const auto& [listener, tls] : security.tls.dialing()) {
        if (tls->current().checks_host_names()) continue;
        trace::log(sink,
                   trace::LogLevel::warning,
                   "broker",
                   fmt::format("host names are not checked at listener {}, so every owner of a "
                               "trusted certificate can pose as a node; to prevent that, remove "
                               "ssl.endpoint.identification.algorithm",
                               listener));
    }
    bool ignores_acls = !config.security.authorizer && !broker::is_authorizer_undecided(config);
    return [own, &sink, ignores_acls](const metadata::ImagePtr& image) mutable {
        const auto warn = [&sink](std::string text) {
            trace::log(sink, trace::LogLevel::warning, "broker", std::move(text));
        };
        if (!image->security.access_rules.empty() && std::exchange(ignores_acls, false))
            warn(
                "the cluster has ACLs, but this node lets every client do everything; set "
                "authorizer.class.name and super.users");
        if (own && !has_credential(*image, *own)) {
            warn(
                fmt::format("this broker cannot log in at others, because {} has no user {} with "
                            "the password of its sasl.jaas.config; correct that, or add the user: "
                            "glasslog storage format --add-scram, or glasslog user add",
                            own->mechanism,
                            own->user));
        }
        own.reset();
    };
}

}  // namespace glasslog::cli
