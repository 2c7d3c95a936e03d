#include "cli/node/zookeeper/security.hpp"

#include "core/base/text/letter_case.hpp"
#include "core/base/text/parse.hpp"
#include "core/os/process.hpp"
#include "core/os/security/digest_login.hpp"
#include "core/os/security/sha1.hpp"
#include "core/zookeeper/keys.hpp"

#include <algorithm>

namespace glasslog::cli {
namespace {

constexpr std::size_t secrets_bytes_max = 16U << 20;

namespace zoo_keys = zookeeper::keys;
using TextKey = config::Setting<config::Text>;

Expected<std::string, InputError> read_secrets(const std::string& path, const char* expected) {
    const auto bytes = os::read_file(path, secrets_bytes_max);
    if (!bytes) return Unexpected{InputError{path, bytes.error().detail, expected, {}}};
    return std::string(as_text(bytes->view()));
}

class SecuritySettings {
public:
    SecuritySettings(const zookeeper::Properties& properties, const std::string& where)
        : properties_(properties), where_(where) {}

    Expected<void, InputError> check_supported() const {
        for (const auto& [name, given] : properties_) {
            const zookeeper::Key* const key = zookeeper::find_key(name);
            if (key == nullptr || key->restriction.values.empty()) continue;
            const zookeeper::KeyRestriction& rule = key->restriction;
            const std::string value = in_lower_case(trim(given));
            if (value.empty() || std::ranges::count(split_list(rule.values, ' '), value) > 0)
                continue;
            return error(fmt::format("{}: {} is not supported", name, rule.lacking.text),
                         "remove this setting if you can do without that protection");
        }
        return {};
    }

    Expected<os::TlsContext, InputError> tls() const {
        os::TlsConfig config{.protocols = list(zoo_keys::ssl_enabled_protocols),
                             .cipher_suites = list(zoo_keys::ssl_cipher_suites)};
        if (config.protocols.empty() && text(zoo_keys::ssl_protocol) == "TLSv1.3")
            config.protocols = {"TLSv1.3"};
        config.client_auth = TRY(client_auth());
        config.key_store = TRY(store(zoo_keys::key_store_location,
                                     zoo_keys::key_store_password,
                                     zoo_keys::key_store_password_path));
        config.trust_store = TRY(store(zoo_keys::trust_store_location,
                                       zoo_keys::trust_store_password,
                                       zoo_keys::trust_store_password_path));
        if (!config.key_store)
            return error("secureClientPort needs a key store", "set ssl.keyStore.location");
        if (!config.trust_store && config.client_auth != os::ClientAuth::none) {
            return error("the certificates of clients cannot be verified without a trust store",
                         "set ssl.trustStore.location, or ssl.clientAuth=none");
        }
        return os::TlsContext::create(config);
    }

    // Empty if SASL is not configured.
    Expected<std::optional<os::Passwords>, InputError> sasl_users() const {
        std::optional<os::Passwords> users;
        const std::string path = text(zoo_keys::jaas_file);
        if (path.empty()) return users;
        const std::string content = TRY(read_secrets(path, "a JAAS file"));
        const os::JaasSections sections = TRY(os::parse_jaas(content, path));
        const std::string chosen = text(zoo_keys::jaas_section);
        const auto section =
            sections.find(chosen.empty() ? zoo_keys::jaas_section.default_value : chosen);
        if (section == sections.end() && chosen.empty()) return users;
        if (section == sections.end())
            return error(fmt::format("{} has no section {}", path, chosen),
                         "correct sasl.serverconfig");
        users.emplace();
        for (const os::LoginModule& login : section->second) {
            // ZooKeeper takes the users from modules of any class, and guides name those of Kafka.
            if (login.name.ends_with(".Krb5LoginModule")) {
                return Unexpected{InputError{path,
                                             login.name + " is not supported",
                                             "org.apache.zookeeper.server.auth.DigestLoginModule",
                                             "the only SASL mechanism is DIGEST-MD5"}};
            }
            users->merge(login.users());
        }
        return users;
    }

    Expected<bool, InputError> requires_sasl() const {
        const std::string enforced = word(zoo_keys::enforce_auth_enabled);
        if (enforced == "false") return !text(zoo_keys::require_client_auth_scheme).empty();
        if (!text(zoo_keys::enforce_auth_schemes).empty()) return true;
        return error("enforce.auth.enabled needs a scheme", "set enforce.auth.schemes=sasl");
    }

    Unexpected<InputError> error(std::string what, std::string hint) const {
        return {InputError{where_, std::move(what), {}, std::move(hint)}};
    }

private:
    // Returns "" if the key is not set, whatever its default.
    std::string text(const TextKey& key) const {
        const auto found = properties_.find(key.key);
        return found == properties_.end() ? "" : std::string(trim(found->second));
    }

    // Returns the value in lower case. The key must have a default.
    std::string word(const TextKey& key) const {
        const std::string given = text(key);
        return given.empty() ? key.default_value : in_lower_case(given);
    }

    std::vector<std::string> list(const TextKey& key) const {
        const std::string all = text(key);
        const std::vector<std::string_view> parts = split_list(all, ',');
        return {parts.begin(), parts.end()};
    }

    Expected<os::ClientAuth, InputError> client_auth() const {
        const std::string given = word(zoo_keys::ssl_client_auth);
        if (given == "need") return os::ClientAuth::need;
        if (given == "want") return os::ClientAuth::want;
        if (given == "none") return os::ClientAuth::none;
        return error(fmt::format("ssl.clientAuth={} is not valid", given),
                     "use need, want or none");
    }

    Expected<std::optional<os::StoreFile>, InputError> store(const TextKey& location,
                                                             const TextKey& password_key,
                                                             const TextKey& password_path) const {
        os::StoreFile file{text(location), Secret(text(password_key))};
        if (file.path.empty()) return {std::nullopt};
        if (const std::string path = text(password_path); !path.empty()) {
            std::string password = TRY(read_secrets(path, "a file with the password"));
            if (password.ends_with('\n')) password.pop_back();
            file.password = Secret(std::move(password));
        }
        return {file};
    }

    const zookeeper::Properties& properties_;
    const std::string& where_;
};

}  // namespace

Expected<ZooKeeperSecurity, InputError> load_security(zookeeper::Config& config,
                                                      const std::string& where) {
    const SecuritySettings settings(config.properties, where);
    TRY(settings.check_supported());
    ZooKeeperSecurity security;
    if (config.secure_endpoint) security.tls = TRY(settings.tls());
    zookeeper::Authentication& how = config.member.authentication;
    how.digest = os::sha1_base64;
    how.requires_sasl |= TRY(settings.requires_sasl());
    if (auto users = TRY(settings.sasl_users())) {
        security.sasl = std::make_unique<os::SaslServer>(
            os::SaslConfig{os::zookeeper_service, os::zookeeper_realm, std::move(*users)});
        how.begin_sasl = [&sasl = *security.sasl] {
            return sasl.begin(os::SaslMechanism::digest_md5);
        };
    }
    if (!how.requires_sasl || security.sasl) return security;
    return settings.error(
        "SASL is required, but has no users",
        "name a JAAS file with a section Server in java.security.auth.login.config");
}

}  // namespace glasslog::cli
