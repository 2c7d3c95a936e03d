// glasslog config describe|set|unset: settings of topics, brokers and groups, and client quotas.

#include "cli/admin/group/report.hpp"
#include "cli/common/commands.hpp"
#include "cli/common/kafka_format.hpp"
#include "cli/common/key_values.hpp"
#include "cli/common/session.hpp"
#include "cli/common/table.hpp"
#include "cli/common/topic_pattern.hpp"
#include "core/client/admin/admin.hpp"
#include "core/client/admin/quorum.hpp"
#include "core/client/admin/quotas.hpp"
#include "core/config/advice.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <bit>
#include <cmath>
#include <cstdlib>
#include <map>
#include <memory>
#include <set>
#include <string_view>
#include <utility>

namespace glasslog::cli {
namespace {

using client::ClientError;
using protocol::ConfigResourceType;
using protocol::ConfigSource;

struct SettingsFlags {
    ClientFlags client;
    std::string controllers;  // --bootstrap-controller; empty: use brokers
    std::optional<std::string> topic;
    std::optional<std::int32_t> broker;
    bool is_for_all_brokers = false;
    std::optional<std::string> group;
    std::optional<std::string> client_id;
    bool is_for_all_clients = false;
    std::optional<std::string> user;
    bool is_for_all_users = false;
    std::string each;  // a type of subject
    bool is_kafka_format = false;
    std::vector<std::string> settings;  // KEY, or KEY=VALUE
    std::vector<std::string> unset_keys;
    bool shows_defaults = false;
    bool is_json = false;
};

struct ShownSetting {
    std::optional<std::string> value;
    std::string source;
};

using ShownSettings = std::map<std::string, ShownSetting>;
using SettingChanges = std::map<std::string, std::optional<std::string>>;

constexpr std::array<std::string_view, 4> client_quota_keys{
    "producer_byte_rate", "consumer_byte_rate", "request_percentage", "controller_mutation_rate"};

const char* source_name(ConfigSource source) {
    switch (source) {
        case ConfigSource::dynamic_topic:
            return "topic";
        case ConfigSource::dynamic_broker:
            return "broker";
        case ConfigSource::dynamic_default_broker:
            return "all-brokers";
        case ConfigSource::dynamic_group:
            return "group";
        case ConfigSource::static_broker:
            return "start-up";
        case ConfigSource::default_value:
            return "default";
        case ConfigSource::absent:
        case ConfigSource::unknown:
        case ConfigSource::dynamic_broker_logger:
        case ConfigSource::dynamic_client_metrics:
            break;
    }
    return "unknown";
}

std::optional<protocol::Float64> parse_quota(const std::string& text) {
    char* end = nullptr;
    const double number = std::strtod(text.c_str(), &end);
    if (*end != '\0' || !std::isfinite(number) || number <= 0) return std::nullopt;
    return protocol::Float64(std::bit_cast<std::uint64_t>(number));
}

Expected<void, InputError> check_quotas(const SettingChanges& changes) {
    for (const auto& [key, value] : changes) {
        if (key == "connection_creation_rate") {
            return Unexpected{
                InputError{key,
                           "a quota of IP addresses, not of clients",
                           {},
                           "set it with Apache's own kafka-configs --entity-type ips"}};
        }
        if (std::ranges::count(client_quota_keys, std::string_view(key)) == 0) {
            const std::string known = fmt::format("one of {}", fmt::join(client_quota_keys, ", "));
            return Unexpected{InputError{key, "unknown quota", known, {}}};
        }
        if (!value || parse_quota(*value)) continue;
        return Unexpected{
            InputError{key, fmt::format("'{}' is not a quota", *value), "a positive number", {}}};
    }
    return {};
}

// Kafka's names, in the order of the numbers of ConfigSource.
std::string_view kafka_source_name(ConfigSource source) {
    constexpr std::array names{"UNKNOWN",
                               "DYNAMIC_TOPIC_CONFIG",
                               "DYNAMIC_BROKER_CONFIG",
                               "DYNAMIC_DEFAULT_BROKER_CONFIG",
                               "STATIC_BROKER_CONFIG",
                               "DEFAULT_CONFIG",
                               "DYNAMIC_BROKER_LOGGER_CONFIG",
                               "DYNAMIC_CLIENT_METRICS_CONFIG",
                               "DYNAMIC_GROUP_CONFIG"};
    const auto index = static_cast<std::size_t>(source);
    return names[index < names.size() ? index : 0];
}

std::string kafka_config_line(const client::ConfigEntry& entry) {
    std::vector<std::string> synonyms;
    for (const auto& [name, value, source] : entry.synonyms)
        synonyms.push_back(
            fmt::format("{}:{}={}", kafka_source_name(source), name, value.value_or("null")));
    return fmt::format("  {}={} sensitive={} synonyms={{{}}}",
                       entry.name,
                       entry.value.value_or("null"),
                       entry.is_sensitive,
                       fmt::join(synonyms, ", "));
}

std::string kafka_quota_line(const client::QuotaEntity& entity, const client::Quotas& quotas) {
    std::vector<std::string> owners;
    for (const auto& [type, name] : entity) {
        const std::string kind = type == "user" ? "user-principal" : type;
        owners.insert(owners.begin(),
                      name ? fmt::format("{} '{}'", kind, *name) : "the default " + kind);
    }
    std::vector<std::string> values;
    for (const auto& [key, bits] : quotas)
        values.push_back(key + '=' + java_double_text(std::bit_cast<double>(bits.value())));
    return fmt::format("Quota configs for {} are {}",
                       fmt::join(owners, ", "),
                       fmt::join(values, ", "));
}

class SettingsCommand {
public:
    SettingsCommand(std::string command, SettingsFlags flags, SessionConfig config)
        : command_(std::move(command)),
          flags_(std::move(flags)),
          session_(std::move(config)),
          admin_(session_.runtime(), session_.config()),
          retries_(admin_.cluster()) {}

    ExitCode describe() {
        const auto described = flags_.each.empty() ? describe_one() : describe_each();
        return described ? ExitCode::done : fail(command_, described.error(), flags_.client);
    }

    Expected<void, ClientError> describe_one() {
        if (flags_.is_kafka_format)
            return is_quota() ? print_kafka_quotas() : print_kafka_configs();
        const ShownSettings settings = TRY(read_settings());
        if (!flags_.each.empty()) fmt::print("{}\n", subject_text());
        Json json = Json::array();
        TextRows rows{{"KEY", "SOURCE", "VALUE"}};
        for (const auto& [key, shown] : settings) {
            if (shown.source == "default" && !flags_.shows_defaults) continue;
            rows.push_back({key, shown.source, shown.value.value_or("")});
            json.push_back({{"key", key},
                            {"source", shown.source},
                            {"value", shown.value ? Json(*shown.value) : Json()}});
        }
        fmt::print("{}", flags_.is_json ? to_text(json) + '\n' : aligned_text(rows));
        return {};
    }

    ExitCode set() {
        const auto values = parse_key_values(flags_.settings, "settings");
        if (!values) return complain(command_, values.error());
        SettingChanges changes(values->begin(), values->end());
        for (const std::string& key : flags_.unset_keys) {
            if (changes[key]) return complain(command_, key + " cannot be both set and unset");
        }
        return change(changes);
    }

    ExitCode unset() {
        SettingChanges changes;
        for (const std::string& key : flags_.settings)
            changes.try_emplace(key);
        return change(changes);
    }

private:
    // Brokers accept the removal of any key, so a mistyped name shows only in what was set before.
    // A controller does not describe settings.
    ExitCode change(const SettingChanges& changes) {
        std::map<std::string, std::string> values;
        for (const auto& [key, value] : changes) {
            if (value) values.emplace(key, *value);
        }
        const bool knows_own = flags_.controllers.empty();
        if (values.size() < changes.size() && knows_own) {
            const auto before = read_settings();
            if (!before) return fail_to_change(before.error(), changes);
            // Scripts rely on Kafka's tool to succeed for a key that is not set.
            for (const auto& [key, value] : changes) {
                if (!value && !check_was_set(key, *before) && !flags_.is_kafka_format)
                    return ExitCode::failed;
            }
        }
        if (const ExitCode code = apply(changes); code != ExitCode::done) return code;
        if (!is_quota()) warn_of_ignored(command_, resource_type(), values);
        suggest_keys(changes);
        if (flags_.is_kafka_format) return ExitCode::done;
        for (const auto& [key, value] : changes) {
            fmt::print("{} {}{}\n",
                       value ? "set" : "unset",
                       key,
                       value || knows_own ? "" : ", if it was set");
        }
        return ExitCode::done;
    }

    // A topic refuses an unknown key, but a broker stores it.
    void suggest_keys(const SettingChanges& changes) const {
        for (const auto& [key, value] : changes) {
            if (is_quota() || !value || config::find(resource_type(), key) != nullptr) continue;
            const std::string nearest = config::nearest_key(resource_type(), key);
            if (!nearest.empty())
                fmt::print(stderr, "  for '{}', did you mean '{}'?\n", key, nearest);
        }
    }

    bool check_was_set(const std::string& key, const ShownSettings& before) const {
        std::set<std::string> own;
        for (const auto& [name, shown] : before) {
            if (shown.source == own_source()) own.insert(name);
        }
        if (own.contains(key)) return true;
        fmt::print(stderr,
                   "glasslog {}: {} was not set for {}; {}{}\n",
                   command_,
                   key,
                   subject_text(),
                   own.empty() ? "nothing was set" : "these were: ",
                   fmt::join(own, ", "));
        return false;
    }

    // Describes every subject of one type.
    Expected<void, ClientError> describe_each() {
        if (flags_.each == "user" || flags_.each == "client") return describe_each_quota();
        const auto topics = TRY(matching_topics(session_, admin_, ".*"));
        if (flags_.each == "topic") {
            for (const client::TopicView& topic : topics) {
                flags_.topic = topic.name;
                TRY(describe_one());
            }
            return {};
        }
        for (const auto& [id, endpoint] : std::map(admin_.cluster().view().brokers())) {
            flags_.broker = id.value();
            TRY(describe_one());
        }
        flags_.broker.reset();
        return describe_one();
    }

    Expected<void, ClientError> describe_each_quota() {
        const auto all = TRY(session_.wait<client::QuotasByEntity>([this](auto done) {
            client::list_quotas(retries_,
                                flags_.each == "user" ? "user" : "client-id",
                                std::move(done));
        }));
        for (const auto& [owner, quotas] : all) {
            flags_.user = owner.contains("user") ? owner.at("user") : std::nullopt;
            flags_.client_id = owner.contains("client-id") ? owner.at("client-id") : std::nullopt;
            flags_.is_for_all_users = owner.contains("user") && !flags_.user;
            flags_.is_for_all_clients = owner.contains("client-id") && !flags_.client_id;
            TRY(describe_one());
        }
        return {};
    }

    Expected<void, ClientError> print_kafka_configs() {
        client::ConfigResource subject = TRY(resource());
        subject.wants_synonyms = true;
        const auto entries = TRY(session_.wait<std::vector<client::ConfigEntry>>(
            [&](auto done) { admin_.describe_configs(subject, std::move(done)); }));
        if (subject.name.empty()) {
            fmt::print("Default configs for brokers in the cluster are:\n");
        } else {
            fmt::print("{} configs for {} are:\n",
                       flags_.shows_defaults ? "All" : "Dynamic",
                       subject_text());
        }
        for (const client::ConfigEntry& entry : entries) {
            if (flags_.shows_defaults ||
                std::string_view(own_source()) == source_name(entry.source))
                fmt::print("{}\n", kafka_config_line(entry));
        }
        return {};
    }

    Expected<void, ClientError> print_kafka_quotas() {
        const client::QuotaEntity owner = entity(quota_name());
        const auto quotas = TRY(session_.wait<client::Quotas>(
            [&](auto done) { client::describe_quotas(retries_, owner, std::move(done)); }));
        if (!quotas.empty()) fmt::print("{}\n", kafka_quota_line(owner, quotas));
        return {};
    }

    bool is_of_clients() const { return flags_.client_id || flags_.is_for_all_clients; }

    bool is_of_users() const { return flags_.user || flags_.is_for_all_users; }

    bool is_quota() const { return is_of_clients() || is_of_users(); }

    // The client id or the user; empty for the defaults.
    const std::optional<std::string>& quota_name() const {
        return is_of_users() ? flags_.user : flags_.client_id;
    }

    const char* quota_source(const std::optional<std::string>& name) const {
        if (is_of_users()) return name ? "user" : "all-users";
        return name ? "client" : "all-clients";
    }

    // The source of the settings that this command changes.
    const char* own_source() const {
        if (is_quota()) return quota_source(quota_name());
        if (flags_.topic) return "topic";
        if (flags_.group) return "group";
        return flags_.broker ? "broker" : "all-brokers";
    }

    std::string subject_text() const {
        const std::string client = flags_.client_id ? "client " + *flags_.client_id : "all clients";
        const std::string user = flags_.user ? "user " + *flags_.user : "all users";
        if (is_of_users()) return is_of_clients() ? fmt::format("{} of {}", client, user) : user;
        if (is_of_clients()) return client;
        if (flags_.topic) return fmt::format("topic {}", *flags_.topic);
        if (flags_.group) return fmt::format("group {}", *flags_.group);
        if (flags_.broker) return fmt::format("broker {}", *flags_.broker);
        return "all brokers";
    }

    ConfigResourceType resource_type() const {
        if (flags_.topic) return ConfigResourceType::topic;
        return flags_.group ? ConfigResourceType::group : ConfigResourceType::broker;
    }

    client::QuotaEntity entity(const std::optional<std::string>& name) const {
        client::QuotaEntity owner{{is_of_users() ? "user" : "client-id", name}};
        if (is_of_clients()) owner.try_emplace("client-id", flags_.client_id);
        return owner;
    }

    Expected<client::ConfigResource, ClientError> resource() {
        using client::ConfigResource;
        if (flags_.topic) return ConfigResource{*flags_.topic, ConfigResourceType::topic};
        if (flags_.group) return ConfigResource{*flags_.group, ConfigResourceType::group};
        if (!flags_.broker) return ConfigResource{"", ConfigResourceType::broker};
        const NodeId node(*flags_.broker);
        const ConfigResource own{std::to_string(node.value()), ConfigResourceType::broker, node};
        if (!flags_.controllers.empty()) return own;
        TRY(session_.wait<void>([this](auto done) { admin_.cluster().refresh(std::move(done)); }));
        if (admin_.cluster().view().find_broker(node) != nullptr) return own;
        return Unexpected{client::refused(
            protocol::WireError::broker_not_available,
            fmt::format("node {} is not a running broker; see: glasslog quorum describe", node))};
    }

    Expected<ShownSettings, ClientError> read_configs() {
        const auto subject = TRY(resource());
        const auto entries = TRY(session_.wait<std::vector<client::ConfigEntry>>(
            [&](auto done) { admin_.describe_configs(subject, std::move(done)); }));
        ShownSettings settings;
        for (const client::ConfigEntry& entry : entries)
            settings[entry.name] = {entry.value, source_name(entry.source)};
        return settings;
    }

    // Returns the quotas of a client id or a user, or without `id` the defaults for all of them.
    Expected<ShownSettings, ClientError> read_quotas(const std::optional<std::string>& id) {
        const client::QuotaEntity owner = entity(id);
        const auto quotas = TRY(session_.wait<client::Quotas>(
            [&](auto done) { client::describe_quotas(retries_, owner, std::move(done)); }));
        ShownSettings settings;
        for (const auto& [key, bits] : quotas) {
            settings[key] = {fmt::format("{}", std::bit_cast<double>(bits.value())),
                             quota_source(id)};
        }
        return settings;
    }

    Expected<ShownSettings, ClientError> read_settings() {
        if (!is_quota()) return read_configs();
        auto settings = TRY(read_quotas(quota_name()));
        if (quota_name()) settings.merge(TRY(read_quotas(std::nullopt)));
        for (const std::string_view key : client_quota_keys)
            settings.try_emplace(std::string(key), ShownSetting{std::nullopt, "default"});
        return settings;
    }

    Expected<void, ClientError> write_configs(const SettingChanges& changes) {
        const auto subject = TRY(resource());
        if (flags_.controllers.empty()) {
            return session_.wait<void>(
                [&](auto done) { admin_.alter_configs(subject, changes, std::move(done)); });
        }
        client::QuorumAdmin quorum(session_.runtime(),
                                   session_.config(),
                                   client::BootstrapKind::controllers);
        return session_.wait<void>([&](auto done) {
            quorum.alter_configs(client::alter_configs_request(subject, changes), std::move(done));
        });
    }

    Expected<void, ClientError> write_quotas(const SettingChanges& changes) {
        std::map<std::string, std::optional<protocol::Float64>> numbers;
        for (const auto& [key, value] : changes)
            numbers[key] = value ? parse_quota(*value) : std::nullopt;
        return session_.wait<void>([&](auto done) {
            client::alter_quotas(retries_, entity(quota_name()), numbers, std::move(done));
        });
    }

    ExitCode apply(const SettingChanges& changes) {
        if (is_quota()) {
            if (!flags_.controllers.empty())
                return complain(command_,
                                "quotas need --bootstrap-server, not --bootstrap-controller");
            if (const auto valid = check_quotas(changes); !valid)
                return complain(command_, valid.error());
        }
        const auto written = is_quota() ? write_quotas(changes) : write_configs(changes);
        return written ? ExitCode::done : fail_to_change(written.error(), changes);
    }

    // A setting can lock everybody out of a broker, or keep it from starting.
    ExitCode fail_to_change(const ClientError& error, const SettingChanges& changes) const {
        const ExitCode code = fail(command_, error, flags_.client);
        if (error.code == protocol::WireError::invalid_config) {
            suggest_keys(changes);
            fmt::print(stderr, "  see all keys and their values with: describe --all\n");
        }
        const bool is_out_of_reach =
            error.code == protocol::WireError::broker_not_available ||
            (error.cause != client::Cause::refused && code != ExitCode::interrupted);
        if (is_out_of_reach && flags_.broker && flags_.controllers.empty()) {
            fmt::print(stderr,
                       "  in KRaft, --bootstrap-controller HOST:PORT changes the settings of a "
                       "node that is "
                       "out of reach; glasslog quorum describe shows the controllers' addresses\n");
        }
        return code;
    }

    std::string command_;
    SettingsFlags flags_;
    Session session_;
    client::Admin admin_;
    client::Retries retries_;
};

// Only a user and a client can be combined.
bool has_one_subject(const SettingsFlags& flags) {
    const int user_count = int{flags.user.has_value()} + int{flags.is_for_all_users};
    const int client_count = int{flags.client_id.has_value()} + int{flags.is_for_all_clients};
    return std::max(user_count, client_count) + int{flags.topic.has_value()} +
               int{flags.broker.has_value()} + int{flags.is_for_all_brokers} +
               int{flags.group.has_value()} + int{!flags.each.empty()} ==
           1;
}

// Adds the common options, and connects the command to its function.
void finish_config_command(CLI::App& command,
                           const std::shared_ptr<SettingsFlags>& flags,
                           ExitCode (SettingsCommand::*work)(),
                           Action& action) {
    CLI::App* subject = command.add_option_group("Subject")->require_option(1, 2);
    subject->add_option("--topic NAME", flags->topic, "A topic");
    subject->add_option("--broker ID", flags->broker, "A broker")->check(CLI::NonNegativeNumber);
    subject->add_flag("--all-brokers", flags->is_for_all_brokers, "The defaults for all brokers");
    subject->add_option("--group NAME", flags->group, "A consumer group");
    subject->add_option(
        "--client ID",
        flags->client_id,
        "The quotas of a client id, such as producer_byte_rate and consumer_byte_rate");
    subject->add_flag("--all-clients",
                      flags->is_for_all_clients,
                      "The default quotas of each client id");
    subject->add_option("--user NAME",
                        flags->user,
                        "The quotas of a user; with --client, of one of its clients");
    subject->add_flag("--all-users", flags->is_for_all_users, "The default quotas of each user");
    if (work == &SettingsCommand::describe) {
        subject->add_option("--each TYPE", flags->each, "Every topic, broker, client or user")
            ->check(CLI::IsMember({"topic", "broker", "client", "user"}));
    }
    add_kafka_format_flag(command, flags->is_kafka_format, "kafka-configs");
    add_client_flags(command, flags->client);
    if (work != &SettingsCommand::describe) {
        command
            .add_option(
                "--bootstrap-controller HOST:PORT,...",
                flags->controllers,
                "Connect to controllers, as needed for a node that is down or only a controller")
            ->excludes("--bootstrap-server");
    }
    const Action chosen = [flags, work, path = fmt::format("config {}", command.get_name())] {
        if (!has_one_subject(*flags))
            return complain(path, "use only one subject; only a user and a client can be combined");
        if (flags->is_json && !flags->each.empty())
            return complain(path, "--each cannot be used with --json");
        if (!flags->controllers.empty()) flags->client.bootstrap = flags->controllers;
        auto config = cluster_config(flags->client);
        if (!config) return complain(path, config.error());
        SettingsCommand runner(path, *flags, std::move(*config));
        return (runner.*work)();
    };
    command.callback([chosen, &action] { action = chosen; });
}

}  // namespace

void add_config_command(CLI::App& app, Action& action) {
    CLI::App* config = app.add_subcommand("config", "Show and change settings and client quotas");
    config->require_subcommand(1);
    config->footer(
        "Examples:\n"
        "  glasslog config describe --topic orders --all\n"
        "  glasslog config set --topic orders retention.ms=60000\n"
        "  glasslog config unset --topic orders retention.ms");
    auto flags = std::make_shared<SettingsFlags>();

    CLI::App* command =
        config->add_subcommand("describe", "Show settings, and where they were set");
    command->add_flag("--all", flags->shows_defaults, "Include settings that have their default");
    command->add_flag("--json", flags->is_json, "Print a JSON array");
    finish_config_command(*command, flags, &SettingsCommand::describe, action);
    command->footer("Examples:\n  glasslog config describe --broker 1 --all");

    command = config->add_subcommand("set", "Change settings while the cluster runs");
    command->add_option("settings", flags->settings, "KEY=VALUE; all are set, or none")->required();
    command
        ->add_option("--unset KEY",
                     flags->unset_keys,
                     "Unset this in the same change; can be repeated")
        ->one_value_each();
    finish_config_command(*command, flags, &SettingsCommand::set, action);
    command->footer(
        "Examples:\n"
        "  glasslog config set --all-brokers log.retention.ms=86400000\n"
        "  glasslog config set --group billing consumer.session.timeout.ms=50000\n"
        "  glasslog config set --client importer producer_byte_rate=1048576");

    command = config->add_subcommand("unset", "Return settings to their defaults");
    command
        ->add_option("keys",
                     flags->settings,
                     "Names of the settings; if one is not set, nothing changes")
        ->required();
    finish_config_command(*command, flags, &SettingsCommand::unset, action);
    command->footer(
        "Examples:\n"
        "  glasslog config unset --client importer producer_byte_rate\n"
        "  glasslog config unset --broker 2 max.connections --bootstrap-controller "
        "127.0.0.1:10092");
}

}  // namespace glasslog::cli
