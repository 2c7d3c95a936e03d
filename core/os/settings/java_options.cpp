#include "core/os/settings/java_options.hpp"

#include "core/base/text/letter_case.hpp"
#include "core/base/text/parse.hpp"
#include "core/broker/config/security.hpp"
#include "core/broker/config/values.hpp"
#include "core/broker/security/mechanisms.hpp"
#include "core/config/settings/controllers.hpp"
#include "core/config/settings/security.hpp"
#include "core/os/process.hpp"
#include "core/os/security/digest_login.hpp"
#include "core/os/security/jaas.hpp"

#include <algorithm>

namespace glasslog::os {
namespace {

constexpr std::size_t jaas_bytes_max = 1U << 20;

using LoginModules = std::vector<LoginModule>;

// Empty if no file is named.
Expected<JaasSections, InputError> read_jaas_file(const std::string& path = jaas_file_path()) {
    if (path.empty()) return JaasSections();
    const auto bytes = read_file(path, jaas_bytes_max);
    if (bytes) return parse_jaas(as_text(bytes->view()), path);
    return Unexpected{InputError{path,
                                 bytes.error().reason(),
                                 "a JAAS file",
                                 "correct java.security.auth.login.config in KAFKA_OPTS"}};
}

// Returns one module with the options of all that have the class of this mechanism, because Kafka
// looks for a user in each of them. Many files give the node's own name and password only once, so
// these can come from a module of any class.
LoginModule module_for(const LoginModules& modules, std::string_view mechanism) {
    const std::string_view wanted = mechanism.starts_with("SCRAM") ? "scram.ScramLoginModule"
                                    : mechanism == "PLAIN"         ? "plain.PlainLoginModule"
                                                           : "oauthbearer.OAuthBearerLoginModule";
    LoginModule merged{.name = fmt::format("org.apache.kafka.common.security.{}", wanted),
                       .options = {}};
    for (const LoginModule& one : modules) {
        if (one.name.ends_with(wanted.substr(wanted.find('.'))))
            merged.options.insert(one.options.begin(), one.options.end());
    }
    for (const LoginModule& one : modules) {
        for (const char* key : {"username", "password"}) {
            if (one.options.contains(key)) merged.options.try_emplace(key, one.options.at(key));
        }
    }
    return merged;
}

void add_section(const LoginModules& modules, const std::string& listener, broker::Config& config) {
    broker::Properties own = broker::listener_settings(config.properties, listener);
    const std::string mechanisms =
        fmt::format("{},{},{}",
                    own[settings::sasl_enabled_mechanisms.key],
                    own[settings::sasl_mechanism_inter_broker_protocol.key],
                    own[settings::sasl_mechanism_controller_protocol.key]);
    for (const std::string_view mechanism : split_list(mechanisms, ',')) {
        const std::string key =
            fmt::format("{}.{}", in_lower_case(mechanism), settings::sasl_jaas_config.key);
        if (modules.empty() || !broker::is_supported_mechanism(mechanism) || own.contains(key))
            continue;
        config.properties
            [fmt::format("{}{}.{}", config::listener_prefix, in_lower_case(listener), key)] =
            module_for(modules, mechanism).text();
    }
}

}  // namespace

broker::Properties java_properties(std::initializer_list<const char*> variables) {
    broker::Properties properties;
    for (const char* const variable : variables) {
        std::string words = environment(variable);
        std::ranges::replace_if(words, [](char c) { return c == '\n' || c == '\t'; }, ' ');
        // Compose files often have quotes that no shell has removed.
        std::erase_if(words, [](char c) { return c == '"' || c == '\''; });
        for (const std::string_view word : split_list(words, ' ')) {
            const std::size_t equals = word.find('=');
            if (word.starts_with("-D") && equals != word.npos)
                properties[std::string(word.substr(2, equals - 2))] = word.substr(equals + 1);
        }
    }
    return properties;
}

std::string jaas_file_path() {
    return java_properties({"KAFKA_OPTS", "EXTRA_ARGS"})[jaas_file_property];
}

Expected<void, InputError> add_jaas_file_to_node(broker::Config& config) {
    std::vector<std::string> listeners;
    for (const broker::ListenerAddress& listener : config.listeners)
        listeners.push_back(listener.bind.name);
    for (const broker::ListenerAddress& listener : config.quorum.listeners)
        listeners.push_back(listener.bind.name);
    if (config.find(settings::controller_listener_names) != nullptr && !config.zookeeper)
        listeners.push_back(config.quorum.listener_name);
    std::erase_if(listeners, [&config](const std::string& name) {
        return !has_sasl(broker::protocol_of(config, name));
    });
    if (listeners.empty()) return {};
    JaasSections sections = TRY(read_jaas_file());
    for (const std::string& name : listeners) {
        const std::string own = in_lower_case(name) + ".KafkaServer";
        add_section(sections[sections.contains(own) ? own : "KafkaServer"], name, config);
    }
    return {};
}

Expected<void, InputError> add_jaas_file_to_client(broker::Properties& settings) {
    if (settings.contains(settings::sasl_jaas_config.key)) return {};
    JaasSections sections = TRY(read_jaas_file());
    const LoginModules& modules = sections["KafkaClient"];
    if (!modules.empty()) settings[settings::sasl_jaas_config.key] = modules.front().text();
    return {};
}

// The first two variables are those of zkCli.sh.
Expected<protocol::SaslLogin, InputError> read_zookeeper_login() {
    broker::Properties java =
        java_properties({"JVMFLAGS", "CLIENT_JVMFLAGS", "KAFKA_OPTS", "EXTRA_ARGS"});
    if (in_lower_case(java["zookeeper.sasl.client"]) == "false") return protocol::SaslLogin();
    const std::string path = java[jaas_file_property];
    const std::string chosen = java["zookeeper.sasl.clientconfig"];
    const std::string name = chosen.empty() ? "Client" : chosen;
    JaasSections sections = TRY(read_jaas_file(path));
    if (sections[name].empty() && chosen.empty()) return protocol::SaslLogin();
    // ZooKeeper takes them from a module of any class.
    for (LoginModule& one : sections[name]) {
        if (one.options.contains("username") && one.options.contains("password"))
            return zookeeper_digest_login(one.options["username"], Secret(one.options["password"]));
    }
    return Unexpected{
        InputError{path.empty() ? "zookeeper.sasl.clientconfig" : path,
                   fmt::format("the section {} has no username and password for ZooKeeper", name),
                   {},
                   "the only mechanism is DIGEST-MD5; to connect without a login, add "
                   "-Dzookeeper.sasl.client=false to KAFKA_OPTS"}};
}

}  // namespace glasslog::os
