#include "core/os/settings/java_options.hpp"

#include "core/base/text/letter_case.hpp"
#include "core/base/text/parse.hpp"
#include "core/broker/config/security.hpp"
#include "core/broker/config/values.hpp"
#include "core/config/settings/controllers.hpp"
#include "core/config/settings/security.hpp"
#include "core/os/process.hpp"
#include "core/os/security/jaas.hpp"

#include <algorithm>

namespace glasslog::os {
namespace {

constexpr std::size_t jaas_bytes_max = 1U << 20;

using LoginModules = std::vector<LoginModule>;

// Empty if no file is named.
Expected<JaasSections, InputError> read_jaas_file() {
    const std::string path = java_properties({"KAFKA_OPTS", "EXTRA_ARGS"})[jaas_file_property];
    if (path.empty()) return JaasSections();
    const auto bytes = read_file(path, jaas_bytes_max);
    if (bytes) return parse_jaas(as_text(bytes->view()), path);
    return Unexpected{InputError{path,
                                 bytes.error().reason(),
                                 "a JAAS file",
                                 "correct java.security.auth.login.config in KAFKA_OPTS"}};
}

// Returns null if no module has the class that the mechanism needs.
const LoginModule* module_for(const LoginModules& modules, std::string_view mechanism) {
    const std::string_view wanted = mechanism.starts_with("SCRAM") ? ".ScramLoginModule"
                                    : mechanism == "PLAIN"         ? ".PlainLoginModule"
                                                                   : ".OAuthBearerLoginModule";
    const auto found = std::ranges::find_if(modules, [wanted](const LoginModule& one) {
        return one.name.ends_with(wanted);
    });
    return found == modules.end() ? nullptr : &*found;
}

// Kafka logs in with the first name and password of a section, whichever module has them. Many
// files rely on that, and give them only once.
LoginModule with_first_login(LoginModule module, const LoginModules& all) {
    for (const LoginModule& other : all) {
        for (const char* key : {"username", "password"}) {
            if (other.options.contains(key)) module.options.try_emplace(key, other.options.at(key));
        }
    }
    return module;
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
        const LoginModule* const module = module_for(modules, mechanism);
        if (module == nullptr || own.contains(key)) continue;
        config.properties
            [fmt::format("{}{}.{}", config::listener_prefix, in_lower_case(listener), key)] =
            with_first_login(*module, modules).text();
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

}  // namespace glasslog::os
