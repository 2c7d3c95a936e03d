#include "cli/node/zookeeper/security.hpp"

#include "core/base/text/parse.hpp"
#include "core/os/process.hpp"
#include "core/os/security/sha1.hpp"

#include <algorithm>
#include <cctype>

namespace glasslog::cli {
namespace {

constexpr std::size_t secrets_bytes_max = 16U << 20;

// A key that ends in a dot stands for all that begin with it. The first rule for a key counts.
struct SecurityRule {
    std::string_view key;
    // The values that Glasslog supports, in lower case. Empty means all.
    std::string_view values;
    std::string_view lacking;
};

constexpr SecurityRule security_rules[] = {
    {"sslQuorum", "false", "TLS between servers"},
    {"portUnification", "false", "TLS between servers"},
    {"quorum.auth.enableSasl", "false", "SASL between servers"},
    {"quorum.auth.learnerRequireSasl", "false", "SASL between servers"},
    {"quorum.auth.serverRequireSasl", "false", "SASL between servers"},
    {"client.portUnification", "false", "TLS on the clientPort"},
    {"audit.enable", "false", "an audit log"},
    {"fips-mode", "false", "FIPS mode"},
    {"enforce.auth.schemes", "sasl", "requiring a scheme other than sasl"},
    {"requireClientAuthScheme", "sasl", "requiring a scheme other than sasl"},
    {"DigestAuthenticationProvider.enabled", "true", "disabling the digest scheme"},
    {"DigestAuthenticationProvider.digestAlg", "sha1 sha-1", "a digest other than SHA-1"},
    {"authProvider.",
     "org.apache.zookeeper.server.auth.saslauthenticationprovider "
     "org.apache.zookeeper.server.auth.x509authenticationprovider "
     "org.apache.zookeeper.server.auth.digestauthenticationprovider "
     "org.apache.zookeeper.server.auth.ipauthenticationprovider",
     "this provider"},
    {"ssl.authProvider", "x509", "this provider"},
    {"ssl.keyStore.type", "pem pkcs12 jks", "a format other than PEM, PKCS12 and JKS"},
    {"ssl.trustStore.type", "pem pkcs12 jks", "a format other than PEM, PKCS12 and JKS"},
    {"ssl.keyStore."},
    {"ssl.trustStore."},
    {"ssl.clientAuth"},
    {"ssl.protocol"},
    {"ssl.enabledProtocols"},
    {"ssl.ciphersuites"},
    {"ssl.hostnameVerification"},  // ZooKeeper applies it only to the certificates of servers
    {"ssl.handshakeDetectionTimeoutMillis"},
    {"ssl.sslProvider"},
    {"ssl.quorum."},  // without effect unless sslQuorum is set
    {"ssl.", "false", "this option of TLS"}};

std::string in_lower_case(std::string text) {
    for (char& c : text)
        c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
    return text;
}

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
        for (const auto& entry : properties_) {
            const std::string& key = entry.first;
            const auto* rule = std::ranges::find_if(security_rules, [&key](const auto& one) {
                return one.key.ends_with('.') ? key.starts_with(one.key) : key == one.key;
            });
            if (rule == std::end(security_rules) || rule->values.empty()) continue;
            const std::string value = in_lower_case(text(key));
            if (value.empty() || std::ranges::count(split_list(rule->values, ' '), value) > 0)
                continue;
            return error(fmt::format("{}: {} is not supported", key, rule->lacking),
                         "remove this setting if you can do without that protection");
        }
        return {};
    }

    Expected<os::TlsContext, InputError> tls() const {
        os::TlsConfig config{.protocols = list("ssl.enabledProtocols"),
                             .cipher_suites = list("ssl.ciphersuites")};
        if (config.protocols.empty() && text("ssl.protocol") == "TLSv1.3")
            config.protocols = {"TLSv1.3"};
        config.client_auth = TRY(client_auth());
        config.key_store = TRY(store("ssl.keyStore"));
        config.trust_store = TRY(store("ssl.trustStore"));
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
        const std::string path = text("java.security.auth.login.config");
        if (path.empty()) return users;
        const std::string content = TRY(read_secrets(path, "a JAAS file"));
        const os::JaasSections sections = TRY(os::parse_jaas(content, path));
        const std::string chosen = text("sasl.serverconfig");
        const auto section = sections.find(chosen.empty() ? "Server" : chosen);
        if (section == sections.end() && chosen.empty()) return users;
        if (section == sections.end())
            return error(fmt::format("{} has no section {}", path, chosen),
                         "correct sasl.serverconfig");
        users.emplace();
        for (const os::LoginModule& login : section->second) {
            // ZooKeeper also takes the users from the module of Kafka that many guides name.
            if (!login.name.ends_with(".DigestLoginModule") &&
                !login.name.ends_with(".PlainLoginModule")) {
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
        const std::string enforced = in_lower_case(text("enforce.auth.enabled"));
        if (enforced.empty() || enforced == "false")
            return !text("requireClientAuthScheme").empty();
        if (!text("enforce.auth.schemes").empty()) return true;
        return error("enforce.auth.enabled needs a scheme", "set enforce.auth.schemes=sasl");
    }

    Unexpected<InputError> error(std::string what, std::string hint) const {
        return {InputError{where_, std::move(what), {}, std::move(hint)}};
    }

private:
    std::string text(const std::string& key) const {
        const auto found = properties_.find(key);
        return found == properties_.end() ? "" : std::string(trim(found->second));
    }

    std::vector<std::string> list(const std::string& key) const {
        const std::string all = text(key);
        const std::vector<std::string_view> parts = split_list(all, ',');
        return {parts.begin(), parts.end()};
    }

    Expected<os::ClientAuth, InputError> client_auth() const {
        const std::string given = in_lower_case(text("ssl.clientAuth"));
        if (given.empty() || given == "need") return os::ClientAuth::need;
        if (given == "want") return os::ClientAuth::want;
        if (given == "none") return os::ClientAuth::none;
        return error(fmt::format("ssl.clientAuth={} is not valid", given),
                     "use need, want or none");
    }

    Expected<std::optional<os::StoreFile>, InputError> store(const std::string& prefix) const {
        os::StoreFile file{text(prefix + ".location"), Secret(text(prefix + ".password"))};
        if (file.path.empty()) return {std::nullopt};
        if (const std::string path = text(prefix + ".passwordPath"); !path.empty()) {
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
        // All of ZooKeeper's clients use these two names.
        security.sasl = std::make_unique<os::SaslServer>(
            os::SaslConfig{"zookeeper", "zk-sasl-md5", std::move(*users)});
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
