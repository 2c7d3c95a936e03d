// The settings of a broker or controller, from the variables of Kafka's images. One translation
// serves all four families: where they disagree, their variables differ too.

#include "core/config/settings/node.hpp"

#include "cli/kafka/container/environment.hpp"
#include "cli/node/broker/node_flags.hpp"
#include "cli/node/verify/read_directory.hpp"
#include "core/base/text/letter_case.hpp"
#include "core/base/text/parse.hpp"
#include "core/broker/config/values.hpp"
#include "core/config/advice.hpp"
#include "core/config/modes.hpp"
#include "core/config/settings/connections.hpp"
#include "core/config/settings/controllers.hpp"
#include "core/config/settings/groups.hpp"
#include "core/config/settings/replication.hpp"
#include "core/config/settings/security.hpp"
#include "core/config/settings/share_groups.hpp"
#include "core/config/settings/transactions.hpp"
#include "core/config/settings/zookeeper_mode.hpp"
#include "core/os/disk/directory_work.hpp"
#include "core/os/machine.hpp"
#include "core/os/process.hpp"
#include "core/storage/checkpoints.hpp"
#include "core/storage/names.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace glasslog::cli::container {
namespace {

// Bitnami's older names.
constexpr std::pair<std::string_view, const char*> renamed_variables[] = {
    {"KAFKA_LOGS_DIRS", "log.dirs"},
    {"KAFKA_SEGMENT_BYTES", "log.segment.bytes"},
    {"KAFKA_MAX_MESSAGE_BYTES", "message.max.bytes"},
    {"KAFKA_ZOOKEEPER_CONNECT_TIMEOUT_MS", "zookeeper.connection.timeout.ms"}};

constexpr std::string_view java_prefixes[] = {
    "KAFKA_HEAP_", "KAFKA_JMX_", "KAFKA_JVM_", "KAFKA_GC_", "KAFKA_LOG4J_", "KAFKA_TOOLS_"};

std::string replaced_in(std::string text, const std::string& part, const std::string& by) {
    for (std::size_t at = text.find(part); at != text.npos; at = text.find(part, at + by.size()))
        text.replace(at, part.size(), by);
    return text;
}

std::string with_dots(std::string name) {
    std::ranges::replace_if(name, [](char c) { return c == '_' || c == '-'; }, '.');
    return name;
}

std::string port_in(std::string_view address) {
    return std::string(address.substr(address.rfind(':') + 1));
}

class NodePlanner {
public:
    explicit NodePlanner(Environment environment) : environment_(std::move(environment)) {}

    Expected<Plan, InputError> plan() {
        TRY(read_mounted_file());
        TRY(check_zookeeper_protocol());
        TRY(read_commands());
        read_topics();
        plan_.cluster_id =
            environment_.take({"CLUSTER_ID", "KAFKA_KRAFT_CLUSTER_ID", "KAFKA_CLUSTER_ID"});
        const std::string initial = environment_.take({"KAFKA_INITIAL_CONTROLLERS"});
        // These only confirm what the rest says.
        environment_.take({"KAFKA_HOME", "KAFKA_ENABLE_KRAFT", "KAFKA_KRAFT_MODE"});
        read_settings();
        TRY(check_misspellings());
        choose_mode();
        complete_listeners();
        if (!has(settings::zookeeper_connect)) complete_quorum(initial);
        TRY(add_stores(environment_, plan_));
        TRY(add_logins(environment_, plan_));
        choose_directory();
        complete_defaults();
        report_the_rest();
        return std::move(plan_);
    }

private:
    bool has(const auto& setting) const { return plan_.settings.contains(setting.key); }

    std::string text(const auto& setting) const {
        return has(setting) ? plan_.settings.at(setting.key) : "";
    }

    void set_default(const auto& setting, std::string value) {
        plan_.settings.try_emplace(setting.key, std::move(value));
    }

    void drop(const std::string& key, std::string_view why) {
        if (plan_.settings.erase(key) == 0) return;
        const std::string& name = plan_.sources.contains(key) ? plan_.sources.at(key) : key;
        plan_.notes.push_back(fmt::format("{} has no effect{}", name, why));
    }

    Expected<void, InputError> read_mounted_file() {
        for (const char* file : {"/mnt/shared/config/server.properties",
                                 "/bitnami/kafka/config/server.properties",
                                 "/opt/bitnami/kafka/config/server.properties",
                                 "/opt/kafka/config/server.properties"}) {
            TRY(add_mounted_file(file, plan_));
        }
        return {};
    }

    Expected<void, InputError> check_zookeeper_protocol() {
        const std::string protocol = environment_.take({"KAFKA_ZOOKEEPER_PROTOCOL"});
        if (protocol.empty() || protocol == "PLAINTEXT" || protocol == "SASL") return {};
        return Unexpected{
            InputError{"KAFKA_ZOOKEEPER_PROTOCOL",
                       "this protection is not supported",
                       {},
                       "remove the variable, and let only the brokers reach ZooKeeper"}};
    }

    // wurstmeister's and Bitnami's images get some values from shell commands.
    Expected<void, InputError> read_commands() {
        host_output_ = TRY(environment_.take_output({"HOSTNAME_COMMAND"}, &plan_.notes));
        port_output_ = TRY(environment_.take_output({"PORT_COMMAND"}, &plan_.notes));
        const auto set = [this](const auto& setting, const std::string& value) {
            if (!value.empty()) plan_.settings[setting.key] = value;
        };
        set(settings::broker_id,
            TRY(environment_.take_output({"BROKER_ID_COMMAND", "KAFKA_BROKER_ID_COMMAND"})));
        set(settings::node_id, TRY(environment_.take_output({"KAFKA_NODE_ID_COMMAND"})));
        set(settings::broker_rack, TRY(environment_.take_output({"RACK_COMMAND"}, &plan_.notes)));
        set(settings::controller_quorum_voters,
            TRY(environment_.take_output({"KAFKA_CONTROLLER_QUORUM_VOTERS_COMMAND"})));
        return {};
    }

    // In wurstmeister's image, each character of the separator separates, and the broker starts
    // whatever the entries are.
    void read_topics() {
        std::string separators =
            replaced_in(environment_.take({"KAFKA_CREATE_TOPICS_SEPARATOR"}), "\\n", "\n");
        if (separators.empty()) separators = ",";
        separators += "\"'";
        std::string list = environment_.take({"KAFKA_CREATE_TOPICS"});
        std::ranges::replace_if(
            list,
            [&](char c) { return separators.find(c) != separators.npos; },
            '\n');
        for (const std::string_view entry : split_list(list, '\n')) {
            if (auto topic = first_topic(entry)) {
                plan_.topics.push_back(std::move(*topic));
                continue;
            }
            plan_.notes.push_back(
                fmt::format("'{}' in KAFKA_CREATE_TOPICS has no effect; write "
                            "NAME:PARTITIONS:REPLICAS[:POLICY]",
                            entry));
        }
    }

    // wurstmeister's script passes the policy to kafka-topics without quotes, so people append
    // further settings to it: "orders:1:1:compact --config=retention.ms=1000".
    static std::optional<FirstTopic> first_topic(std::string_view entry) {
        const std::size_t options_at = std::min(entry.find(" --"), entry.size());
        const auto parts = split_list(entry.substr(0, options_at), ':');
        if (parts.size() < 3 || parts.size() > 4) return std::nullopt;
        const auto replica_count = parse_digits<std::int16_t>(parts[2]);
        if (!replica_count) return std::nullopt;
        FirstTopic topic{std::string(parts[0]), std::string(parts[1]), *replica_count};
        if (parts.size() == 4) topic.settings.push_back(fmt::format("cleanup.policy={}", parts[3]));
        for (std::string_view word : split_list(entry.substr(options_at), ' ')) {
            if (word == "--config") continue;
            if (word.starts_with("--config=")) word.remove_prefix(word.find('=') + 1);
            if (word.starts_with('-')) return std::nullopt;
            topic.settings.emplace_back(word);
        }
        return topic;
    }

    // Takes the variables that name a setting. As in Bitnami's image, KAFKA_X overrides
    // KAFKA_CFG_X.
    void read_settings() {
        for (const std::string_view prefix : {"KAFKA_CFG_", "KAFKA_"}) {
            for (const auto& [name, value] : Environment(environment_).take_all(prefix)) {
                const auto* const renamed =
                    std::ranges::find(renamed_variables, name, [](const auto& one) {
                        return one.first;
                    });
                const std::string key = renamed == std::end(renamed_variables)
                                            ? *key_of_variable(name)
                                            : renamed->second;
                if (!is_setting(key)) continue;
                environment_.take({name});
                if (value.empty() && key != settings::authorizer_class_name.key &&
                    !key.ends_with(settings::ssl_endpoint_identification_algorithm.key))
                    continue;
                plan_.settings[key] =
                    replaced_in(replaced_in(value, "_{HOSTNAME_COMMAND}", host_output_),
                                "_{PORT_COMMAND}",
                                port_output_);
                plan_.sources[key] = name;
            }
        }
        mend_listener_keys();
    }

    static bool is_setting(const std::string& key) {
        return key.starts_with(config::listener_prefix) || config::find_in_file(key) != nullptr ||
               config::find(config::Resource::broker, key, config::Mode::zookeeper) != nullptr;
    }

    // Few people write two underscores for the one in SASL_SSL, or three for a dash.
    void mend_listener_keys() {
        Words names{"scram-sha-256", "scram-sha-512"};
        for (const char* list : {settings::listeners.key, settings::advertised_listeners.key}) {
            for (const auto& [name, address] : listeners_in(plan_, list))
                names.push_back(in_lower_case(name));
        }
        std::ranges::sort(names, std::greater());  // "sasl_ssl_host" comes before "sasl_ssl"
        for (const auto& [given, value] : broker::Properties(plan_.settings)) {
            if (!given.starts_with(config::listener_prefix)) continue;
            std::string key = given;
            for (const std::string& name : names) {
                const std::string before =
                    name.starts_with("scram-sha") ? "." : std::string(config::listener_prefix);
                key = replaced_in(key, before + with_dots(name) + '.', before + name + '.');
            }
            plan_.settings.erase(given);
            plan_.settings[key] = value;
        }
    }

    // Without its authorizer a node would admit everybody, and without the address of its cluster
    // it would found one of its own.
    Expected<void, InputError> check_misspellings() const {
        const Words of_cluster{settings::zookeeper_connect.key,
                               settings::controller_quorum_voters.key,
                               settings::controller_quorum_bootstrap_servers.key};
        const bool has_cluster = std::ranges::any_of(of_cluster, [this](const std::string& key) {
            return plan_.settings.contains(key);
        });
        for (const auto& [name, value] : Environment(environment_).take_all("KAFKA_")) {
            const std::string key = *key_of_variable(name);
            TRY(check_misspelled_protections({{key, value}}, name));
            const auto near = std::ranges::find_if(of_cluster, [&key](const std::string& one) {
                return is_misspelling(key, one);
            });
            std::string meant = has_cluster || near == of_cluster.end() ? "" : *near;
            if ((key.starts_with("authorizer") || key.starts_with("authoriser")) &&
                !has(settings::authorizer_class_name))
                meant = settings::authorizer_class_name.key;
            if (meant.empty() || value.empty()) continue;
            return Unexpected{InputError{name,
                                         "it is probably misspelled, and would be ignored",
                                         {},
                                         fmt::format("did you mean '{}'?", meant)}};
        }
        return {};
    }

    // Kafka 3 goes by process.roles, and ignores the settings of the other mode.
    void choose_mode() {
        if (has(settings::process_roles))
            drop(settings::zookeeper_connect.key, ", because process.roles selects KRaft");
        if (has(settings::zookeeper_connect)) {
            for (const char* key :
                 {settings::controller_quorum_voters.key, settings::controller_listener_names.key})
                drop(key, " in ZooKeeper mode");
            return;
        }
        for (const config::Definition& one : config::settings_of_kafka_3()) {
            if (one.resource == config::Resource::broker &&
                config::find_in_file(one.key) == nullptr)
                drop(std::string(one.key), " in KRaft mode");
        }
        set_default(settings::process_roles, "broker,controller");
        set_default(settings::node_id, has(settings::broker_id) ? text(settings::broker_id) : "1");
        set_default(settings::controller_listener_names, "CONTROLLER");
    }

    bool has_role(std::string_view role) const {
        return has(settings::zookeeper_connect)
                   ? role == "broker"
                   : text(settings::process_roles).find(role) != std::string::npos;
    }

    // In a container, every listener must take connections from outside.
    void complete_listeners() {
        if (!has_role("broker")) return;
        if (has(settings::zookeeper_connect) && !host_output_.empty() &&
            !has(settings::advertised_listeners))
            set_default(settings::advertised_host_name, host_output_);
        const std::string port = has(settings::port) ? text(settings::port) : "9092";
        if (!has(settings::listeners) && !has(settings::advertised_listeners)) {
            const bool is_for_host =
                !has(settings::zookeeper_connect) && !is_of_bitnami(environment_);
            std::string host = text(settings::advertised_host_name);
            if (host.empty()) host = host_output_;
            if (host.empty() && is_for_host) host = "localhost";
            set_default(settings::listeners, "PLAINTEXT://:" + port);
            set_default(settings::advertised_listeners,
                        fmt::format("PLAINTEXT://{}:{}",
                                    host,
                                    has(settings::advertised_port) ? text(settings::advertised_port)
                                                                   : port));
        }
        Words bound;
        const std::string advertised = text(settings::advertised_listeners);
        for (const std::string_view one : split_list(advertised, ','))
            bound.push_back(fmt::format("{}://:{}", one.substr(0, one.find("://")), port_in(one)));
        set_default(settings::listeners, fmt::format("{}", fmt::join(bound, ",")));
        const auto listeners = listeners_in(plan_, settings::listeners.key);
        for (const char* usual : {"PLAINTEXT", "INTERNAL"}) {
            if (listeners.contains(usual) && !has(settings::security_inter_broker_protocol))
                set_default(settings::inter_broker_listener_name, usual);
        }
    }

    // A controller without a listener gets one. In a file with security it is only for this
    // machine, and a name that the map lacks stays an error: it may be a misspelled secure
    // listener.
    void complete_controller_listener(const std::string& name) {
        const std::string map = broker::normal_name(text(settings::listener_security_protocol_map));
        const std::string voters = text(settings::controller_quorum_voters);
        const std::string listeners = text(settings::listeners);
        const std::string all = broker::normal_name(map + listeners + name);
        const bool is_open = all.find("SSL") == all.npos && all.find("SASL") == all.npos;
        const bool is_missing =
            has_role("controller") && !listeners_in(plan_, settings::listeners.key).contains(name);
        const bool is_local =
            is_missing && voters.empty() && !has(settings::controller_quorum_bootstrap_servers);
        if (!is_open && !is_local) return;
        const auto maps_it = [&](const std::string& pair) { return pair.starts_with(name + ':'); };
        const bool needs_entry =
            !map.empty() || (!is_open && name != "SSL" && !name.starts_with("SASL"));
        if (needs_entry && std::ranges::none_of(items_of(map), maps_it))
            plan_.settings[settings::listener_security_protocol_map.key] +=
                fmt::format("{}{}:PLAINTEXT", map.empty() ? "" : ",", name);
        if (!is_missing) return;
        const std::string free_port = listeners.find(":9093") == listeners.npos ? "9093" : "29093";
        plan_.settings[settings::listeners.key] +=
            fmt::format("{}{}://{}:{}",
                        listeners.empty() ? "" : ",",
                        name,
                        is_local ? "localhost" : "",
                        voters.empty() ? free_port : port_in(voters));
    }

    // A node that names no other controllers is a cluster by itself.
    void complete_quorum(const std::string& initial_controllers) {
        const std::string names = broker::normal_name(text(settings::controller_listener_names));
        const std::string name = names.substr(0, names.find(','));
        complete_controller_listener(name);
        if (!has_role("controller")) return;
        const std::string port = port_in(listeners_in(plan_, settings::listeners.key)[name]);
        if (has(settings::controller_quorum_voters)) {
            // Linux takes a connection to 0.0.0.0 for one to this machine, which some files rely
            // on.
            std::string& voters = plan_.settings[settings::controller_quorum_voters.key];
            voters = replaced_in(voters, "@0.0.0.0:", "@localhost:");
            return;
        }
        const std::string servers = text(settings::controller_quorum_bootstrap_servers);
        if (!initial_controllers.empty()) {
            plan_.format_options = {"--initial-controllers", initial_controllers};
        } else if (!servers.empty()) {
            plan_.format_options = {is_only_this_node(servers, port) ? "--standalone"
                                                                     : "--no-initial-controllers"};
        } else {
            set_default(settings::controller_quorum_voters,
                        fmt::format("{}@localhost:{}", text(settings::node_id), port));
        }
    }

    // A controller that took another one's address for its own would found a second cluster.
    bool is_only_this_node(const std::string& servers, const std::string& port) const {
        const std::string host = servers.substr(0, servers.rfind(':'));
        return port_in(servers) == port &&
               (host == "localhost" || host == "127.0.0.1" || host == os::host_name() ||
                text(settings::advertised_listeners).find("://" + servers) != std::string::npos);
    }

    // wurstmeister's brokers, which all have ZooKeeper, can share one volume, and name their
    // directories after their hosts. A recreated container has a new host name, and would start
    // empty beside its data.
    // Returns the directory, and a note for the case that it is chosen.
    std::pair<std::string, std::string> wurstmeister_directory() const {
        if (!has(settings::zookeeper_connect)) return {"/kafka/kafka-logs", ""};
        const std::string own = "/kafka/kafka-logs-" + os::host_name();
        const auto entries = os::list_directory("/kafka");
        if (!entries || os::path_exists(own)) return {own, ""};
        const auto id = parse_digits<std::int32_t>(
            has(settings::broker_id) ? text(settings::broker_id) : text(settings::node_id));
        Words earlier;
        for (const runtime::DirectoryEntry& entry : *entries) {
            if (!entry.name.starts_with("kafka-logs-")) continue;
            const auto meta_text = read_meta_text("/kafka/" + entry.name);
            if (!meta_text) continue;
            const auto meta = storage::decode_meta_properties(meta_text->view());
            if (meta && (!id || meta->node_id == NodeId(*id)))
                earlier.push_back("/kafka/" + entry.name);
        }
        if (earlier.empty()) return {own, ""};
        if (id && earlier.size() == 1)
            return {earlier.front(),
                    fmt::format("broker {} continues with its data in {}", *id, earlier.front())};
        std::ranges::sort(earlier);
        return {
            own,
            fmt::format(
                "this broker starts empty in {}; if its data is in {}, name that in KAFKA_LOG_DIRS",
                own,
                fmt::join(earlier, " or "))};
    }

    // Most images ignore log.dir, so a file can set it and yet keep its data on a usual volume. For
    // Bitnami, the variable names the folder of Java's log.
    void choose_directory() {
        if (is_of_bitnami(environment_) && environment_.has("KAFKA_LOG_DIR") &&
            !os::path_exists(
                fmt::format("{}/{}", text(settings::log_dir), storage::meta_file_name)))
            drop(settings::log_dir.key, "");
        if (has(settings::log_dirs)) return;
        const auto [of_wurstmeister, note] = wurstmeister_directory();
        // The last one lies on the image's own volume, so it is the choice without any other.
        Words candidates{"/bitnami/kafka/data",
                         "/tmp/kafka-logs",
                         "/tmp/kraft-combined-logs",
                         of_wurstmeister,
                         "/var/lib/kafka/data"};
        if (has(settings::log_dir)) {
            candidates.insert(candidates.begin(), text(settings::log_dir));
            candidates.push_back(text(settings::log_dir));
        }
        const std::string chosen =
            directory_on_volume(candidates, std::string(storage::meta_file_name));
        if (chosen == of_wurstmeister && !note.empty()) plan_.notes.push_back(note);
        if (chosen == text(settings::log_dir)) return;
        drop(settings::log_dir.key, ", because the data goes to the volume of " + chosen);
        set_default(settings::log_dirs, chosen);
    }

    void complete_defaults() {
        // The other images wait for ZooKeeper before they start the broker.
        if (has(settings::zookeeper_connect))
            set_default(settings::zookeeper_connection_timeout, "60000");
    }

    void report_the_rest() {
        // The broker reads the rest of this variable itself.
        if (environment_.take({"KAFKA_OPTS"}).find("-javaagent") != std::string::npos)
            plan_.notes.emplace_back(
                "-javaagent in KAFKA_OPTS has no effect, because there is no JVM");
        for (const auto& [name, value] : environment_.take_all("KAFKA_")) {
            const std::string key = *key_of_variable(name);
            const bool is_of_java = std::ranges::any_of(
                java_prefixes,
                [&](std::string_view prefix) { return name.starts_with(prefix); });
            const std::string nearest = config::nearest_key(config::Resource::broker, key);
            plan_.notes.push_back(fmt::format(
                "{} has no effect{}",
                name,
                is_of_java        ? ", because there is no JVM"
                : nearest.empty() ? ""
                                  : fmt::format("; did you mean the setting {}?", nearest)));
        }
        for (const auto& [name, value] : environment_.take_all("CONFLUENT_"))
            plan_.notes.push_back(name + " has no effect");
        for (const char* name : {"CUSTOM_INIT_SCRIPT", "JMX_PORT"}) {
            if (environment_.has(name))
                plan_.notes.push_back(fmt::format("{} has no effect", name));
        }
    }

    Environment environment_;
    Plan plan_;
    std::string host_output_;
    std::string port_output_;
};

}  // namespace

Expected<Plan, InputError> plan_node(Environment environment) {
    return NodePlanner(std::move(environment)).plan();
}

}  // namespace glasslog::cli::container
