// The variables with which Kafka's images set up TLS and SASL.

#include "core/config/settings/security.hpp"

#include "cli/kafka/container/environment.hpp"
#include "core/base/text/letter_case.hpp"
#include "core/base/text/parse.hpp"
#include "core/broker/config/values.hpp"
#include "core/config/settings/connections.hpp"
#include "core/config/settings/controllers.hpp"
#include "core/config/settings/replication.hpp"
#include "core/config/settings/zookeeper_mode.hpp"
#include "core/config/values.hpp"
#include "core/os/process.hpp"
#include "core/os/security/jaas.hpp"
#include "core/os/settings/java_options.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace glasslog::cli::container {
namespace {

constexpr const char* secrets_folder = "/etc/kafka/secrets/";
constexpr const char* bitnami_password = "bitnami";

// Returns an empty text if the file is in neither of Bitnami's folders.
std::string bitnami_file(const std::string& name) {
    for (const std::string folder : {"/bitnami/kafka/config/", "/opt/bitnami/kafka/config/"}) {
        if (os::path_exists(folder + name)) return folder + name;
    }
    return {};
}

// Returns the security protocol of each listener that this node has or connects to.
std::map<std::string, std::string> listener_protocols(const Plan& plan) {
    std::map<std::string, std::string> protocols;
    for (const auto& [name, address] : listeners_in(plan, settings::listeners.key))
        protocols[name] = name;
    for (const std::string& name : items_of(broker::normal_name(
             config::value_in(plan.settings, settings::controller_listener_names))))
        protocols[name] = name;
    for (const std::string& pair : items_of(broker::normal_name(
             config::value_in(plan.settings, settings::listener_security_protocol_map)))) {
        const auto found = protocols.find(pair.substr(0, pair.find(':')));
        if (found != protocols.end()) found->second = pair.substr(pair.find(':') + 1);
    }
    return protocols;
}

// The images of Apache and Confluent name files in one folder.
Expected<void, InputError> add_named_secrets(Environment& environment, Plan& plan) {
    for (const auto& [name, key] :
         {std::pair{"KAFKA_SSL_KEYSTORE_FILENAME", settings::ssl_keystore_location.key},
          {"KAFKA_SSL_TRUSTSTORE_FILENAME", settings::ssl_truststore_location.key}}) {
        if (const std::string file = environment.take({name}); !file.empty())
            plan.settings[key] = secrets_folder + file;
    }
    for (const auto& [name, key] :
         {std::pair{"KAFKA_SSL_KEYSTORE_CREDENTIALS", settings::ssl_keystore_password.key},
          {"KAFKA_SSL_KEY_CREDENTIALS", settings::ssl_key_password.key},
          {"KAFKA_SSL_TRUSTSTORE_CREDENTIALS", settings::ssl_truststore_password.key}}) {
        if (const std::string file = environment.take({name}); !file.empty())
            plan.settings[key] = TRY(read_secret(secrets_folder + file));
    }
    return {};
}

// These apply wherever the key store is, because ignoring them would admit any client.
void add_client_auth(Environment& environment, Plan& plan) {
    const auto set = [&](const std::string& key, const std::string& name) {
        if (const std::string demand = environment.take({name}); !demand.empty())
            plan.settings.try_emplace(key, demand);
    };
    set(settings::ssl_client_auth.key, "KAFKA_TLS_CLIENT_AUTH");
    for (const auto& [name, protocol] : listener_protocols(plan))
        set(fmt::format("listener.name.{}.ssl.client.auth", in_lower_case(name)),
            fmt::format("KAFKA_TLS_{}_CLIENT_AUTH", name));
}

// Bitnami's image finds its stores by their names, and by default demands certificates of clients.
Expected<void, InputError> add_bitnami_stores(Environment& environment, Plan& plan) {
    const std::string type =
        in_lower_case(environment.take({"KAFKA_TLS_TYPE"})) == "pem" ? "pem" : "jks";
    const std::string key_store = bitnami_file("certs/kafka.keystore." + type);
    if (key_store.empty()) return {};
    const std::string moved = environment.take({"KAFKA_TLS_TRUSTSTORE_FILE"});
    const std::string trust_store =
        moved.empty() ? bitnami_file("certs/kafka.truststore." + type) : moved;
    const std::string password = TRY(environment.take_secret("KAFKA_CERTIFICATE_PASSWORD"));
    const auto set = [&plan](const auto& setting, const std::string& value) {
        if (!value.empty()) plan.settings.try_emplace(setting.key, value);
    };
    if (!plan.settings.contains(settings::ssl_keystore_location.key))
        set(settings::ssl_client_auth, "required");
    if (type == "pem") {
        set(settings::ssl_keystore_certificate_chain, TRY(read_secret(key_store)));
        set(settings::ssl_keystore_key,
            TRY(read_secret(key_store.substr(0, key_store.size() - type.size()) + "key")));
    } else {
        set(settings::ssl_keystore_location, key_store);
        set(settings::ssl_keystore_password, password);
        set(settings::ssl_truststore_password, password);
    }
    set(settings::ssl_key_password, password);
    set(settings::ssl_truststore_location, trust_store);
    return {};
}

struct Login {
    std::string user;
    std::string password;
};

// The users of Bitnami's image.
struct Logins {
    std::vector<Login> of_clients;
    Login of_brokers;
    Login of_controllers;
};

Expected<Logins, InputError> take_logins(Environment& environment) {
    const auto take = [&](std::string_view name,
                          const std::string& otherwise) -> Expected<std::string, InputError> {
        const std::string value = TRY(environment.take_secret(name));
        return value.empty() ? otherwise : value;
    };
    const std::string older_user = TRY(take("KAFKA_BROKER_USER", "user"));
    const std::string older_password = TRY(take("KAFKA_BROKER_PASSWORD", bitnami_password));
    const Words users = items_of(TRY(take("KAFKA_CLIENT_USERS", older_user)));
    const Words passwords = items_of(TRY(take("KAFKA_CLIENT_PASSWORDS", older_password)));
    if (users.size() != passwords.size()) {
        return Unexpected{InputError{
            "KAFKA_CLIENT_PASSWORDS",
            fmt::format("it has {} passwords for {} users", passwords.size(), users.size()),
            "one for each",
            {}}};
    }
    Logins logins;
    for (std::size_t at = 0; at < users.size(); ++at)
        logins.of_clients.push_back({users[at], passwords[at]});
    logins.of_brokers.user = TRY(take("KAFKA_INTER_BROKER_USER", "user"));
    // A default must not replace the password that was chosen for a client with the same name.
    const auto same = std::ranges::find(logins.of_clients, logins.of_brokers.user, &Login::user);
    logins.of_brokers.password =
        TRY(take("KAFKA_INTER_BROKER_PASSWORD",
                 same == logins.of_clients.end() ? bitnami_password : same->password));
    logins.of_controllers.user = TRY(take("KAFKA_CONTROLLER_USER", "controller_user"));
    logins.of_controllers.password = TRY(take("KAFKA_CONTROLLER_PASSWORD", bitnami_password));
    return logins;
}

// A listener with a sasl.jaas.config has the users that it needs.
bool has_own_logins(const std::string& listener, const Plan& plan) {
    const std::string prefix = in_lower_case(fmt::format("listener.name.{}.", listener));
    return std::ranges::any_of(plan.settings, [&](const auto& one) {
        return one.first.starts_with(prefix) && one.first.ends_with(settings::sasl_jaas_config.key);
    });
}

// `own` is the login of this node at the listener, if it connects to it.
void add_listener_logins(const std::string& listener,
                         std::vector<Login> users,
                         const Login* own,
                         Plan& plan) {
    if (has_own_logins(listener, plan)) return;
    os::LoginModule module;
    if (own != nullptr) {
        module.options = {{"username", own->user}, {"password", own->password}};
        users.push_back(*own);
    }
    if (const auto known = std::ranges::find(users, bitnami_password, &Login::password);
        known != users.end())
        plan.notes.push_back(fmt::format(
            "listener {} admits '{}' with Bitnami's default password, which everybody knows; set "
            "KAFKA_CLIENT_PASSWORDS, KAFKA_INTER_BROKER_PASSWORD and KAFKA_CONTROLLER_PASSWORD",
            listener,
            known->user));
    for (const std::string& mechanism :
         items_of(plan.settings.at(settings::sasl_enabled_mechanisms.key))) {
        const bool is_plain = mechanism == "PLAIN";
        if (!is_plain && !mechanism.starts_with("SCRAM")) continue;
        os::LoginModule one = module;
        one.name = is_plain ? "org.apache.kafka.common.security.plain.PlainLoginModule"
                            : "org.apache.kafka.common.security.scram.ScramLoginModule";
        for (const auto& [user, password] : is_plain ? users : std::vector<Login>())
            one.options["user_" + user] = password;
        plan.settings[in_lower_case(
            fmt::format("listener.name.{}.{}.sasl.jaas.config", listener, mechanism))] = one.text();
    }
}

// `own` is the login with which this node connects to other brokers, if it comes from variables.
void add_scram_users(const std::vector<Login>& clients, const Login* own, Plan& plan) {
    const std::string of_brokers =
        config::value_in(plan.settings, settings::sasl_mechanism_inter_broker_protocol);
    for (const std::string& mechanism :
         items_of(plan.settings.at(settings::sasl_enabled_mechanisms.key))) {
        if (!mechanism.starts_with("SCRAM")) continue;
        std::map<std::string, std::string> passwords;
        for (const auto& [user, password] : clients)
            passwords[user] = password;
        if (own != nullptr && mechanism == of_brokers) passwords[own->user] = own->password;
        for (const auto& [user, password] : passwords)
            plan.scram_users.push_back({mechanism, user, Secret(password)});
    }
}

// Only Bitnami's image has users in variables. Beside a JAAS file, they only serve SCRAM. Its
// defaults are known to everybody, so one stray variable in a file for another image must not bring
// them in.
Expected<void, InputError> add_kafka_logins(Environment& environment, Plan& plan) {
    auto protocols = listener_protocols(plan);
    std::erase_if(protocols, [](const auto& one) { return !one.second.starts_with("SASL"); });
    const bool has_passwords = environment.has_secret("KAFKA_CLIENT_PASSWORDS");
    if (protocols.empty() || (!has_passwords && !environment.has("KAFKA_CFG_LISTENERS"))) return {};
    plan.settings.try_emplace(settings::sasl_enabled_mechanisms.key,
                              "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512");
    plan.jaas_file = bitnami_file("kafka_jaas.conf");
    const bool has_file = !plan.jaas_file.empty() || !os::jaas_file_path().empty();
    if (has_file && !has_passwords) return {};
    const Logins logins = TRY(take_logins(environment));
    const auto name_in = [&plan](const auto& setting) {
        return broker::normal_name(config::value_in(plan.settings, setting));
    };
    const std::string of_brokers = plan.settings.contains(settings::inter_broker_listener_name.key)
                                       ? name_in(settings::inter_broker_listener_name)
                                       : name_in(settings::security_inter_broker_protocol);
    if (has_file) protocols.clear();
    const bool needs_own = environment.has_secret("KAFKA_INTER_BROKER_PASSWORD") ||
                           (protocols.contains(of_brokers) && !has_own_logins(of_brokers, plan));
    bool needs_users = has_passwords;
    for (const auto& [name, protocol] : protocols) {
        if (std::ranges::count(items_of(name_in(settings::controller_listener_names)), name) == 0) {
            needs_users |= !has_own_logins(name, plan);
            add_listener_logins(name,
                                logins.of_clients,
                                name == of_brokers ? &logins.of_brokers : nullptr,
                                plan);
            continue;
        }
        // The users of SCRAM can log in at every listener that has it, so this one must not.
        plan.settings.try_emplace(
            fmt::format("listener.name.{}.sasl.enabled.mechanisms", in_lower_case(name)),
            "PLAIN");
        add_listener_logins(name, {}, &logins.of_controllers, plan);
    }
    if (needs_users)
        add_scram_users(logins.of_clients, needs_own ? &logins.of_brokers : nullptr, plan);
    return {};
}

// Bitnami's image prefers a mounted JAAS file to these variables.
Expected<void, InputError> add_zookeeper_login(Environment& environment, Plan& plan) {
    if (!plan.settings.contains(settings::zookeeper_connect.key)) return {};
    const std::string user = TRY(environment.take_secret("KAFKA_ZOOKEEPER_USER"));
    const std::string password = TRY(environment.take_secret("KAFKA_ZOOKEEPER_PASSWORD"));
    if (os::environment("KAFKA_ZOOKEEPER_PROTOCOL") != "SASL") return {};
    plan.jaas_file = bitnami_file("kafka_jaas.conf");
    if (!plan.jaas_file.empty() || !os::jaas_file_path().empty()) return {};
    if (user.empty() || password.empty()) {
        return Unexpected{InputError{"KAFKA_ZOOKEEPER_PROTOCOL",
                                     "SASL needs a login",
                                     {},
                                     "set KAFKA_ZOOKEEPER_USER and KAFKA_ZOOKEEPER_PASSWORD"}};
    }
    const os::LoginModule module{"org.apache.zookeeper.server.auth.DigestLoginModule",
                                 {{"username", user}, {"password", password}}};
    plan.jaas_file = "jaas.conf";
    plan.files[plan.jaas_file] = fmt::format("Client {{ {} }};\n", module.text());
    return {};
}

}  // namespace

Expected<void, InputError> add_stores(Environment& environment, Plan& plan) {
    const auto protocols = listener_protocols(plan);
    if (std::ranges::none_of(protocols,
                             [](const auto& one) { return one.second.ends_with("SSL"); }))
        return {};
    TRY(add_named_secrets(environment, plan));
    add_client_auth(environment, plan);
    return add_bitnami_stores(environment, plan);
}

Expected<void, InputError> add_logins(Environment& environment, Plan& plan) {
    TRY(add_kafka_logins(environment, plan));
    return add_zookeeper_login(environment, plan);
}

}  // namespace glasslog::cli::container
