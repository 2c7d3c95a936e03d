#include "core/os/settings/tls_settings.hpp"

#include "core/base/text/parse.hpp"
#include "core/broker/config/security.hpp"
#include "core/broker/config/values.hpp"
#include "core/config/catalogue.hpp"
#include "core/config/settings/controllers.hpp"
#include "core/config/settings/security.hpp"
#include "core/config/values.hpp"
#include "core/os/security/tls_connection.hpp"

#include <algorithm>
#include <filesystem>

namespace glasslog::os {
namespace {

// In a properties file, the line breaks of PEM become blanks or vanish.
std::string pem_lines(std::string_view text) {
    constexpr std::string_view dashes = "-----";
    std::string lines;
    for (bool is_label = false; !text.empty(); is_label = !is_label) {
        const std::string_view part = text.substr(0, text.find(dashes));
        text.remove_prefix(std::min(text.size(), part.size() + dashes.size()));
        std::string line(part);
        if (!is_label) std::erase_if(line, [](char c) { return c <= ' '; });
        if (!line.empty())
            lines += is_label ? fmt::format("{0}{1}{0}\n", dashes, line) : line + "\n";
    }
    return lines;
}

// The settings of one listener, or of a client.
class TlsSettings {
public:
    TlsSettings(broker::Properties of_client, std::string where)
        : where_(std::move(where)), values_(std::move(of_client)) {}

    // With SASL, only the listener's own ssl.client.auth counts (KIP-684).
    TlsSettings(const broker::Config& config, const std::string& listener, const std::string& where)
        : where_(where + ": listener " + listener), values_(config.properties) {
        if (has_sasl(broker::protocol_of(config, listener)))
            values_.erase(settings::ssl_client_auth.key);
        values_ = broker::listener_settings(std::move(values_), listener);
    }

    Expected<TlsContext, InputError> for_listening() const {
        TlsConfig config = TRY(common());
        if (!config.key_store) return error("TLS needs a key store", "set ssl.keystore.location");
        const std::string auth = broker::normal_name(text(settings::ssl_client_auth.key));
        if (auth == "REQUIRED") config.client_auth = ClientAuth::need;
        if (auth == "REQUESTED") config.client_auth = ClientAuth::want;
        const bool asks = config.client_auth != ClientAuth::none;
        if (!asks && !auth.empty() && auth != "NONE")
            return error("ssl.client.auth is not valid", "use required, requested or none");
        if (asks && !config.trust_store) {
            return error("the certificates of clients cannot be verified without a trust store",
                         "set ssl.truststore.location");
        }
        return TlsContext::create(config);
    }

    Expected<TlsContext, InputError> for_connecting() const {
        TlsConfig config = TRY(common());
        const std::string check = broker::normal_name(
            trim(config::value_in(values_, settings::ssl_endpoint_identification_algorithm)));
        if (!check.empty() && check != "HTTPS") {
            return error("ssl.endpoint.identification.algorithm is not valid",
                         "set it to https, or leave it empty to skip the check of host names");
        }
        config.checks_host_names = !check.empty();
        return TlsContext::create(config);
    }

    // A certificate for another subject or fewer names would lock out clients or other nodes.
    Expected<void, InputError> check_successor(const TlsContext& old_one,
                                               const TlsContext& new_one) const {
        // An old one that has expired, too, must not prevent the renewal of another listener.
        if (new_one.has_expired() && !old_one.has_expired())
            return error("the certificate has expired", "renew it");
        if (old_one.subject() != new_one.subject() &&
            !config::is_true(text(settings::ssl_allow_dn_changes.key)))
            return error("the new certificate has another subject",
                         "restart the node, or start it with ssl.allow.dn.changes=true");
        if (!std::ranges::includes(new_one.names(), old_one.names()) &&
            !config::is_true(text(settings::ssl_allow_san_changes.key)))
            return error("the new certificate lacks a host name of the old one",
                         "restart the node, or start it with ssl.allow.san.changes=true");
        return {};
    }

    Unexpected<InputError> error(std::string what, std::string hint) const {
        return Unexpected{InputError{where_, std::move(what), {}, std::move(hint)}};
    }

private:
    Expected<TlsConfig, InputError> common() const {
        if (!text(settings::ssl_engine_factory_class.key).empty())
            return error("ssl.engine.factory.class is not supported", "remove it");
        TlsConfig config{.protocols = list(settings::ssl_enabled_protocols.key),
                         .cipher_suites = list(settings::ssl_cipher_suites.key),
                         .crl_path = text(settings::ssl_crl_location.key)};
        config.key_store = TRY(
            store("ssl.keystore",
                  settings::ssl_keystore_location.key,
                  Secret(text(settings::ssl_keystore_password.key)),
                  {settings::ssl_keystore_key.key, settings::ssl_keystore_certificate_chain.key}));
        if (config.key_store)
            config.key_store->key_password = Secret(text(settings::ssl_key_password.key));
        config.trust_store = TRY(store("ssl.truststore",
                                       settings::ssl_truststore_location.key,
                                       Secret(text(settings::ssl_truststore_password.key)),
                                       {settings::ssl_truststore_certificates.key}));
        return config;
    }

    // parts: the settings that contain the store as PEM, in place of a file.
    Expected<std::optional<StoreFile>, InputError> store(
        const std::string& name,
        const char* location,
        const Secret& password,
        std::initializer_list<const char*> parts) const {
        std::string content;
        for (const char* part : parts)
            content += pem_lines(text(part));
        const std::string path = text(location);
        if (!path.empty() && !content.empty())
            return error(name + " is set both as a file and as text", "remove one of them");
        if (path.empty() && content.empty()) return {std::nullopt};
        return {StoreFile{path.empty() ? name : path, password, Secret(content)}};
    }

    std::string text(const std::string& key) const {
        const auto found = values_.find(key);
        return found == values_.end() ? "" : std::string(trim(found->second));
    }

    std::vector<std::string> list(const std::string& key) const {
        const std::string all = text(key);
        const std::vector<std::string_view> parts = split_list(all, ',');
        return {parts.begin(), parts.end()};
    }

    std::string where_;
    broker::Properties values_;
};

bool has_tls(const broker::Config& config, const std::string& listener) {
    return broker::has_tls(broker::protocol_of(config, listener));
}

// Other settings, such as ssl.client.auth, could open a listener.
bool is_store_setting(const std::string& key) {
    return key.starts_with(config::listener_prefix) &&
           (key.find(".ssl.keystore.") != key.npos || key.find(".ssl.truststore.") != key.npos);
}

// Even a single node connects to itself, for transactions. Others may know a controller by another
// name than it advertises.
Expected<void, InputError> check_own_listeners(const broker::Config& config,
                                               const NodeTls& tls,
                                               const std::string& where) {
    for (const auto* group : {&config.listeners, &config.quorum.listeners}) {
        for (const auto& [bind, advertised] : *group) {
            if (!tls.dialing().contains(bind.name)) continue;
            const std::string host = group == &config.listeners ? advertised.host : "";
            const auto shaken = try_handshake(tls.dialing().at(bind.name)->current(),
                                              tls.listening().at(bind.name)->current(),
                                              host);
            if (shaken) continue;
            return Unexpected{InputError{where,
                                         fmt::format("nodes could not connect to listener {}: {}",
                                                     bind.name,
                                                     shaken.error()),
                                         {},
                                         fmt::format("the certificate in ssl.keystore.location "
                                                     "must name {}, and ssl.truststore.location "
                                                     "must have its CA",
                                                     advertised.host)}};
        }
    }
    return {};
}

}  // namespace

std::vector<std::string> dialed_listeners(const broker::Config& config) {
    std::vector<std::string> names;
    if (!config.listeners.empty()) names.push_back(config.replication_listener);
    if (config.properties.contains(settings::controller_listener_names.key))
        names.push_back(config.quorum.listener_name);
    return names;
}

Expected<NodeTls, InputError> NodeTls::read(const broker::Config& config,
                                            const std::string& where) {
    NodeTls tls;
    tls.config_ = std::make_shared<const broker::Config>(config);
    for (const auto* group : {&config.listeners, &config.quorum.listeners}) {
        for (const broker::ListenerAddress& listener : *group) {
            const std::string& name = listener.bind.name;
            if (!has_tls(config, name)) continue;
            tls.listening_[name] = std::make_shared<RenewableTls>(
                TRY(TlsSettings(config, name, where).for_listening()));
        }
    }
    for (const std::string& name : dialed_listeners(config)) {
        if (!has_tls(config, name)) continue;
        tls.dialing_[name] =
            std::make_shared<RenewableTls>(TRY(TlsSettings(config, name, where).for_connecting()));
    }
    TRY(check_own_listeners(config, tls, where));
    return tls;
}

Expected<NodeTls, InputError> NodeTls::read_again(const metadata::ConfigValues& dynamic) const {
    broker::Config changed = *config_;
    for (const auto& [key, value] : dynamic) {
        if (!is_store_setting(key)) continue;
        // Reading a pipe would stop a reactor.
        std::error_code error;
        if (key.ends_with(".location") && !std::filesystem::is_regular_file(value, error))
            return Unexpected{InputError{key, "it is not a file on this node", {}, {}}};
        changed.properties[key] = value;
    }
    NodeTls next = TRY(read(changed, "TLS"));
    for (const auto& [name, context] : next.listening_) {
        TRY(TlsSettings(*config_, name, "TLS")
                .check_successor(listening_.at(name)->current(), context->current()));
    }
    return next;
}

std::optional<std::string> NodeTls::complaint(const metadata::ConfigValues& dynamic) const {
    for (const auto& [key, value] : dynamic) {
        if (!key.starts_with(config::listener_prefix) || key.find(".ssl.") == key.npos) continue;
        const std::string name = broker::normal_name(split_list(key, '.').at(2));
        if (!listening_.contains(name) && !dialing_.contains(name))
            return fmt::format("{:.200}: this node has no such listener with TLS", key);
        if (!is_store_setting(key))
            return fmt::format("{:.200} cannot change while the node runs; only stores can", key);
    }
    const auto next = read_again(dynamic);
    return next ? std::nullopt : std::optional(next.error().text());
}

Expected<void, InputError> NodeTls::renew(const metadata::ConfigValues& dynamic) const {
    const NodeTls next = TRY(read_again(dynamic));
    for (const auto& [name, context] : listening_)
        context->renew(next.listening_.at(name)->current());
    for (const auto& [name, context] : dialing_)
        context->renew(next.dialing_.at(name)->current());
    return {};
}

Expected<TlsContext, InputError> read_client_tls(const broker::Properties& settings,
                                                 const std::string& where) {
    return TlsSettings(settings, where).for_connecting();
}

}  // namespace glasslog::os
