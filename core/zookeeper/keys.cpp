#include "core/zookeeper/keys.hpp"

#include "core/config/settings/node.hpp"

#include <type_traits>

namespace glasslog::zookeeper {
namespace {

template <typename T>
constexpr Key key_row(const config::Setting<T>& setting, KeyRestriction restriction = {}) {
    Key key{.name = setting.key,
            .type = setting.type,
            .default_note = setting.default_note,
            .bounds = setting.bounds,
            .restriction = restriction,
            .about = setting.about};
    if constexpr (std::is_same_v<T, config::Text>) {
        key.default_text = setting.default_value;
    } else if constexpr (std::is_same_v<T, Duration>) {
        key.default_number = setting.default_value.milliseconds();
    } else {
        key.default_number = setting.default_value;
    }
    return key;
}

constexpr KeyRestriction only_sasl{"sasl", "requiring a scheme other than sasl"};
constexpr KeyRestriction no_quorum_tls{"false", "TLS between servers"};
constexpr KeyRestriction no_quorum_sasl{"false", "SASL between servers"};
constexpr KeyRestriction known_store_formats{"pem pkcs12 jks",
                                             "a format other than PEM, PKCS12 and JKS"};
constexpr KeyRestriction built_in_providers{
    "org.apache.zookeeper.server.auth.saslauthenticationprovider "
    "org.apache.zookeeper.server.auth.x509authenticationprovider "
    "org.apache.zookeeper.server.auth.digestauthenticationprovider "
    "org.apache.zookeeper.server.auth.ipauthenticationprovider",
    "this provider"};

constexpr Key server_key_rows[]{
    key_row(keys::data_dir),
    key_row(keys::client_port),
    key_row(keys::client_port_address),
    {.name = settings::glasslog_defaults.key,
     .default_text = settings::glasslog_defaults.default_value,
     .about = "With kafka, a client port without an address is always opened on all addresses."},
    key_row(keys::tick_time),
    key_row(keys::min_session_timeout),
    key_row(keys::max_session_timeout),
    key_row(keys::container_check_interval),
    key_row(keys::extended_types_enabled),
    key_row(keys::four_letter_words),
    key_row(keys::snap_count),
    key_row(keys::snap_size_limit),
};

constexpr Key ensemble_key_rows[]{
    key_row(keys::server),
    key_row(keys::dynamic_config_file),
    key_row(keys::reconfig_enabled),
    key_row(keys::sync_limit),
    key_row(keys::init_limit),
    key_row(keys::quorum_listen_on_all_ips),
    key_row(keys::read_only_mode_enabled),
};

constexpr Key limit_key_rows[]{
    key_row(keys::max_client_connections),
    key_row(keys::max_connections),
    key_row(keys::global_outstanding_limit),
    key_row(keys::jute_max_buffer),
    key_row(keys::max_tree_bytes),
    key_row(keys::enforce_quota),
};

constexpr Key authentication_key_rows[]{
    key_row(keys::skip_acl),
    key_row(keys::super_digest),
    key_row(keys::super_user),
    key_row(keys::jaas_file),
    key_row(keys::jaas_section),
    key_row(keys::session_requires_sasl),
    key_row(keys::require_client_auth_scheme, only_sasl),
    key_row(keys::enforce_auth_enabled),
    key_row(keys::enforce_auth_schemes, only_sasl),
};

constexpr Key tls_key_rows[]{
    key_row(keys::secure_client_port),
    key_row(keys::secure_client_port_address),
    key_row(keys::key_store_location),
    key_row(keys::key_store_password),
    key_row(keys::key_store_password_path),
    key_row(keys::trust_store_location),
    key_row(keys::trust_store_password),
    key_row(keys::trust_store_password_path),
    key_row(keys::ssl_client_auth),
    key_row(keys::ssl_enabled_protocols),
    key_row(keys::ssl_protocol),
    key_row(keys::ssl_cipher_suites),
};

constexpr KeySection key_section_rows[]{
    {"Server", server_key_rows},
    {"Ensemble", ensemble_key_rows},
    {"Limits", limit_key_rows},
    {"Authentication", authentication_key_rows},
    {"TLS", tls_key_rows},
};

constexpr Key restricted_key_rows[]{
    key_row(keys::group),
    key_row(keys::weight),
    {.name = "sslQuorum",
     .restriction = no_quorum_tls,
     .about = "Encrypts the connections between servers."},
    {.name = "portUnification",
     .restriction = no_quorum_tls,
     .about = "Accepts other servers with and without TLS."},
    {.name = "quorum.auth.enableSasl",
     .restriction = no_quorum_sasl,
     .about = "Lets servers log in to each other."},
    {.name = "quorum.auth.learnerRequireSasl",
     .restriction = no_quorum_sasl,
     .about = "Makes a server log in to the others."},
    {.name = "quorum.auth.serverRequireSasl",
     .restriction = no_quorum_sasl,
     .about = "Refuses servers that have not logged in."},
    {.name = "client.portUnification",
     .restriction = {"false", "TLS on the clientPort"},
     .about = "Accepts TLS on the clientPort, too."},
    {.name = "audit.enable",
     .restriction = {"false", "an audit log"},
     .about = "Records who has changed which znode."},
    {.name = "fips-mode",
     .restriction = {"false", "FIPS mode"},
     .about = "Restricts TLS to what FIPS allows."},
    {.name = "DigestAuthenticationProvider.enabled",
     .restriction = {"true", "disabling the digest scheme"},
     .about = "Offers the scheme digest."},
    {.name = "DigestAuthenticationProvider.digestAlg",
     .restriction = {"sha1 sha-1", "a digest other than SHA-1"},
     .about = "Chooses the hash of the scheme digest."},
    {.name = "authProvider.",
     .restriction = built_in_providers,
     .about = "Adds a Java class that authenticates clients."},
    {.name = "ssl.authProvider",
     .restriction = {"x509", "this provider"},
     .about = "Chooses what authenticates the clients with TLS."},
    {.name = "ssl.keyStore.type",
     .restriction = known_store_formats,
     .about = "Names the format of the key store."},
    {.name = "ssl.trustStore.type",
     .restriction = known_store_formats,
     .about = "Names the format of the trust store."},
    {.name = "ssl.",
     .restriction = {"false", "this option of TLS"},
     .about = "Stands for all other options of TLS, such as revocation lists."},
};

constexpr Key ignored_key_rows[]{
    key_row(keys::data_log_dir),
    key_row(keys::force_sync),
    {.name = "admin.enableServer", .about = "There is no AdminServer."},
    {.name = "admin.serverPort", .about = "There is no AdminServer."},
    {.name = "autopurge.", .about = "Old snapshots and records are deleted automatically."},
    {.name = "clientPortListenBacklog", .about = "The backlog of the client port is fixed."},
    {.name = "cnxTimeout", .about = "The timeouts between servers follow from syncLimit."},
    {.name = "electionAlg", .about = "Raft elects the leader."},
    {.name = "leaderServes", .about = "The leader always serves clients."},
    {.name = "localSessionsEnabled", .about = "Sessions are opened through the log."},
    {.name = "localSessionsUpgradingEnabled", .about = "Sessions are opened through the log."},
    {.name = "peerType", .about = "The line server.N says whether a server is an observer."},
    {.name = "preAllocSize", .about = "The log does not use ZooKeeper's files."},
    {.name = "standaloneEnabled", .about = "A server is standalone if there is no line server.N."},
    {.name = "serverCnxnFactory", .about = "This names a Java class."},
    {.name = "java.", .about = "Other properties of Java do not apply."},
    {.name = "log.", .about = "This configures Java's logging."},
    {.name = "log4j.", .about = "This configures Java's logging."},
    {.name = "root.logger", .about = "This configures Java's logging."},
    {.name = "jaasLoginRenew", .about = "There are no Kerberos tickets to renew."},
    {.name = "sasl.", .about = "Other options of SASL do not apply."},
    {.name = "enforce.auth.", .about = "Other keys with this prefix have no meaning."},
    {.name = "DigestAuthenticationProvider.",
     .about = "Other keys with this prefix have no meaning."},
    {.name = "quorum.auth.", .about = "These apply only to SASL between servers."},
    {.name = "ssl.quorum.", .about = "These apply only to TLS between servers."},
    {.name = "ssl.hostnameVerification",
     .about = "ZooKeeper applies it only to the certificates of servers."},
    {.name = "ssl.handshakeDetectionTimeoutMillis",
     .about = "No port accepts clients both with and without TLS."},
    {.name = "ssl.sslProvider", .about = "TLS always uses OpenSSL."},
    {.name = "ssl.keyStore.", .about = "Other options of the store do not apply."},
    {.name = "ssl.trustStore.", .about = "Other options of the store do not apply."},
};

}  // namespace

std::string Key::written_default() const {
    if (!default_note.text.empty()) return "";
    if (type == config::Type::string) return default_text == nullptr ? "" : default_text;
    if (type == config::Type::boolean) return default_number != 0 ? "true" : "false";
    return std::to_string(default_number);
}

std::span<const KeySection> key_sections() {
    return key_section_rows;
}

std::span<const Key> restricted_keys() {
    return restricted_key_rows;
}

std::span<const Key> ignored_keys() {
    return ignored_key_rows;
}

const Key* find_key(std::string_view name) {
    const Key* best = nullptr;
    const auto search = [&](std::span<const Key> rows) {
        for (const Key& key : rows) {
            const bool matches = key.is_prefix() ? name.starts_with(key.name) : name == key.name;
            if (matches && (best == nullptr || key.name.size() > best->name.size())) best = &key;
        }
    };
    for (const KeySection& section : key_sections())
        search(section.keys);
    search(restricted_keys());
    search(ignored_keys());
    return best;
}

}  // namespace glasslog::zookeeper
