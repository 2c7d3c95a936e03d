#include "cli/node/broker/node_flags.hpp"

#include "cli/common/messages.hpp"
#include "cli/common/state_directory.hpp"
#include "cli/node/broker/ignored_protections.hpp"
#include "cli/node/broker/local_listeners.hpp"
#include "core/base/text/parse.hpp"
#include "core/config/advice.hpp"
#include "core/config/protections.hpp"
#include "core/config/settings/connections.hpp"
#include "core/config/settings/controllers.hpp"
#include "core/config/settings/node.hpp"
#include "core/config/settings/security.hpp"
#include "core/config/settings/zookeeper_mode.hpp"
#include "core/os/machine.hpp"
#include "core/os/process.hpp"

#include <algorithm>
#include <cctype>
#include <utility>

namespace glasslog::cli {
namespace {

// The defaults of these settings are no substitute for a misspelled line.
constexpr std::string_view identity_keys[] = {settings::node_id.key,
                                              settings::broker_id.key,
                                              settings::process_roles.key,
                                              settings::log_dirs.key,
                                              settings::listeners.key,
                                              settings::controller_listener_names.key,
                                              settings::controller_quorum_bootstrap_servers.key,
                                              settings::controller_quorum_voters.key,
                                              settings::zookeeper_connect.key};

// Empty if no setting has a similar name.
std::string nearest_setting(const std::string& key) {
    const std::string nearest = config::nearest_key(config::Resource::broker, key);
    return nearest == settings::log_dir.key ? settings::log_dirs.key : nearest;
}

// True if at most `edit_count` inserted, removed or replaced characters make the texts equal.
bool is_within_edits(std::string_view left, std::string_view right, int edit_count) {
    const auto common =
        static_cast<std::size_t>(std::ranges::mismatch(left, right).in1 - left.begin());
    left.remove_prefix(common);
    right.remove_prefix(common);
    if (left.empty() || right.empty())
        return std::cmp_less_equal(left.size() + right.size(), edit_count);
    return edit_count > 0 && (is_within_edits(left.substr(1), right, edit_count - 1) ||
                              is_within_edits(left, right.substr(1), edit_count - 1) ||
                              is_within_edits(left.substr(1), right.substr(1), edit_count - 1));
}

// In ZooKeeper mode, an id of -1 is the same as none. Returns true if no id is left.
bool drop_unset_broker_id(broker::Properties& properties) {
    const auto ensemble = properties.find(settings::zookeeper_connect.key);
    if (ensemble == properties.end() || trim(ensemble->second).empty()) return false;
    for (const char* key : {settings::broker_id.key, settings::node_id.key}) {
        if (properties.contains(key) && trim(properties.at(key)) == "-1") properties.erase(key);
    }
    return !properties.contains(settings::broker_id.key) &&
           !properties.contains(settings::node_id.key);
}

Expected<void, InputError> check_has_directory(const broker::Properties& properties,
                                               const std::string& where) {
    if (properties.contains(settings::log_dirs.key) || properties.contains(settings::log_dir.key))
        return {};
    if (properties.contains("dataDir")) {
        return Unexpected{InputError{where,
                                     "these are the settings of a ZooKeeper server",
                                     "server.properties",
                                     "start that server with: glasslog zookeeper " + where}};
    }
    return Unexpected{
        InputError{"--data", "no data directory", "--data DIR, or log.dirs in --config FILE", {}}};
}

}  // namespace

void add_node_flags(options::App& command, NodeFlags& flags) {
    auto* file = command.add_option("file", flags.config_file, "The same as --config FILE");
    command
        .add_option("--config FILE",
                    flags.config_file,
                    "Configuration file, in the format of Kafka's server.properties")
        ->excludes(file);
    command.add_option("--data DIR", flags.data, "Data directory (log.dirs); the node creates it");
    command.add_option(
        "--listen [NAME://]HOST:PORT",
        flags.listen,
        fmt::format("Address for clients (listeners); port 0 chooses a free port (default: {})",
                    settings::listeners.default_value));
    command
        .add_option("--reactors N",
                    flags.reactors,
                    fmt::format("Threads that serve requests (default: {})",
                                settings::glasslog_reactors.default_value))
        ->check(CLI::Range(1, 64));
    command.add_option("--metrics HOST:PORT",
                       flags.metrics,
                       "Address for /metrics and /health over HTTP (glasslog.metrics.listener)");
    command.add_option("--set,--override KEY=VALUE",
                       flags.properties,
                       "Setting, as in server.properties; can be repeated. glasslog reference "
                       "settings lists all keys");
}

Expected<broker::Config, InputError> config_of(const NodeFlags& flags) {
    broker::Properties properties;
    if (!flags.config_file.empty()) {
        auto text = os::read_file(flags.config_file, 1 << 20);
        if (!text)
            return Unexpected{InputError{"--config", text.error().text(), "a readable file", {}}};
        properties = TRY(broker::parse_properties(as_text(text->view()), flags.config_file));
    }
    if (!flags.listen.empty()) properties.erase(settings::advertised_listeners.key);
    for (const std::string& property : flags.properties) {
        for (auto& [key, value] : TRY(broker::parse_properties(property, "--set")))
            properties[key] = value;
    }
    if (!flags.data.empty()) {
        properties.erase(settings::log_dirs.key);
        properties[settings::log_dir.key] = flags.data;
    }
    if (!flags.listen.empty()) {
        const auto listener = TRY(broker::parse_listener(flags.listen, "--listen"));
        properties[settings::listeners.key] =
            fmt::format("{}://{}", listener.name, listener.endpoint.text());
    }
    if (!flags.metrics.empty()) properties[settings::glasslog_metrics_listener.key] = flags.metrics;
    if (flags.reactors > 0)
        properties[settings::glasslog_reactors.key] = fmt::format("{}", flags.reactors);
    return config_of(std::move(properties), flags.where());
}

Expected<broker::Config, InputError> config_of(broker::Properties properties,
                                               const std::string& where) {
    const bool lacks_id = drop_unset_broker_id(properties);
    TRY(check_identity(properties, where));
    TRY(check_misspelled_protections(properties, where));
    TRY(check_has_directory(properties, where));
    TRY(expand_state_home(properties));
    broker::Config config = TRY(broker::config_from(std::move(properties), where, os::host_name()));
    TRY(check_protections_apply(config, where));
    keep_listeners_local(config);
    if (lacks_id) config.node_id = no_node;
    return config;
}

// Stricter than nearest_setting(), because plugins have their own keys, such as audit.class.name.
bool is_misspelling(std::string typed, std::string_view key) {
    constexpr int edit_count_max = 3;
    for (char& c : typed)
        c = c == '_' || c == '-' ? '.'
                                 : static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
    return is_within_edits(typed, key, edit_count_max);
}

Expected<void, InputError> check_misspelled_protections(const broker::Properties& properties,
                                                        const std::string& where) {
    // A misspelled max.connections matters only for a listener: the whole broker has a default.
    std::vector<std::string_view> protective{settings::authorizer_class_name.key,
                                             settings::max_connection_creation_rate.key,
                                             settings::max_connections_per_ip_overrides.key,
                                             settings::security_inter_broker_protocol.key,
                                             settings::max_connections.key};
    for (const config::Protection& protection : config::unsupported_protections())
        protective.push_back(protection.key);
    for (const auto& [key, value] : properties) {
        const std::size_t begin = key.size() - config::without_listener(key).size();
        const std::string typed = key.substr(begin);
        if (config::find(config::Resource::broker, typed) != nullptr) continue;
        for (const std::string_view candidate : protective) {
            if (!is_misspelling(typed, candidate) || value.empty() ||
                (candidate == settings::max_connections.key && begin == 0))
                continue;
            if (config::text_of(config::find_in_file(candidate)->default_value) == value) continue;
            return Unexpected{
                InputError{where,
                           fmt::format("'{}' is probably misspelled, and would be ignored", key),
                           {},
                           fmt::format("did you mean '{}{}'?", key.substr(0, begin), candidate)}};
        }
    }
    return {};
}

Expected<void, InputError> check_identity(const broker::Properties& properties,
                                          const std::string& where) {
    const auto reject = [&](std::string what, std::string hint) {
        return Unexpected{InputError{where, std::move(what), {}, std::move(hint)}};
    };
    const auto has = [&](const std::string& key) {
        return properties.contains(key) && !properties.at(key).empty();
    };
    for (const std::string& key : broker::unknown_keys({.properties = properties})) {
        const std::string nearest = nearest_setting(key);
        const bool is_set = has(nearest) ||
                            (nearest == settings::log_dirs.key && has(settings::log_dir.key)) ||
                            (nearest == settings::broker_id.key && has(settings::node_id.key));
        if (is_set || std::ranges::count(identity_keys, std::string_view(nearest)) == 0) continue;
        return reject(fmt::format("unknown broker setting '{}'", key),
                      fmt::format("did you mean '{}'?", nearest));
    }
    if (has(settings::node_id.key) && has(settings::broker_id.key) &&
        properties.at(settings::node_id.key) != properties.at(settings::broker_id.key))
        return reject("node.id and its older name broker.id differ", "remove one of them");
    if (has(settings::process_roles.key) && !has(settings::node_id.key) &&
        !has(settings::broker_id.key))
        return reject("node.id is missing", "add it, with a number that no other node has");
    const bool names_controllers = has(settings::controller_quorum_voters.key) ||
                                   has(settings::controller_quorum_bootstrap_servers.key);
    if (names_controllers && !has(settings::process_roles.key) &&
        !has(settings::zookeeper_connect.key))
        return reject("process.roles is missing",
                      "set it to broker, controller or broker,controller");
    return {};
}

std::vector<std::string> unknown_setting_warnings(const broker::Config& config) {
    std::vector<std::string> warnings;
    for (const std::string& key : broker::unknown_keys(config)) {
        const std::string nearest = nearest_setting(key);
        std::string hint = nearest.empty() ? "" : fmt::format("; did you mean '{}'?", nearest);
        if (const auto of_topics = config::topic_setting_warning(key))
            hint = fmt::format(": {}", *of_topics);
        warnings.push_back(fmt::format("unknown broker setting '{}' is ignored{}", key, hint));
    }
    return warnings;
}

}  // namespace glasslog::cli
