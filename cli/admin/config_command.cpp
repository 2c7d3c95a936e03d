// glasslog config describe|set|unset: settings of topics, brokers and groups, and client quotas.

#include "cli/admin/group/report.hpp"
#include "cli/common/commands.hpp"
#include "cli/common/key_values.hpp"
#include "cli/common/session.hpp"
#include "cli/common/table.hpp"
#include "core/client/admin/admin.hpp"
#include "core/client/admin/quotas.hpp"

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
    std::optional<std::string> topic;
    std::optional<std::int32_t> broker;
    bool is_for_all_brokers = false;
    std::optional<std::string> group;
    std::optional<std::string> client_id;
    bool is_for_all_clients = false;
    std::optional<std::string> user;
    bool is_for_all_users = false;
    std::vector<std::string> settings;  // KEY, or KEY=VALUE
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
            return Unexpected{InputError{key,
                                         "a quota of IP addresses, not of clients",
                                         {},
                                         "set it with: kafka-configs --entity-type ips"}};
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

class SettingsCommand {
public:
    SettingsCommand(std::string command, const SettingsFlags& flags, SessionConfig config)
        : command_(std::move(command)),
          flags_(flags),
          session_(std::move(config)),
          admin_(session_.runtime(), session_.config()),
          retries_(admin_.cluster()) {}

    ExitCode describe() {
        const auto settings = read_settings();
        if (!settings) return fail(command_, settings.error(), flags_.client);
        Json json = Json::array();
        TextRows rows{{"KEY", "SOURCE", "VALUE"}};
        for (const auto& [key, shown] : *settings) {
            if (shown.source == "default" && !flags_.shows_defaults) continue;
            rows.push_back({key, shown.source, shown.value.value_or("")});
            json.push_back({{"key", key},
                            {"source", shown.source},
                            {"value", shown.value ? Json(*shown.value) : Json()}});
        }
        fmt::print("{}", flags_.is_json ? to_text(json) + '\n' : aligned_text(rows));
        return ExitCode::done;
    }

    ExitCode set() {
        const auto values = parse_key_values(flags_.settings, "settings");
        if (!values) return complain(command_, values.error());
        const SettingChanges changes(values->begin(), values->end());
        if (const ExitCode code = apply(changes); code != ExitCode::done) return code;
        if (!is_quota()) warn_of_ignored(command_, resource_type(), *values);
        for (const auto& [key, value] : changes)
            fmt::print("set {}\n", key);
        return ExitCode::done;
    }

    // Brokers accept the removal of any key, so a mistyped name shows only in what was set before.
    ExitCode unset() {
        const auto before = read_settings();
        if (!before) return fail(command_, before.error(), flags_.client);
        SettingChanges changes;
        for (const std::string& key : flags_.settings)
            changes.try_emplace(key);
        ExitCode code = apply(changes);
        if (code != ExitCode::done) return code;
        std::set<std::string> own;
        for (const auto& [key, shown] : *before) {
            if (shown.source == own_source()) own.insert(key);
        }
        for (const auto& [key, value] : changes) {
            if (own.contains(key)) {
                fmt::print("unset {}\n", key);
                continue;
            }
            fmt::print(stderr,
                       "glasslog {}: {} was not set for {}; {}{}\n",
                       command_,
                       key,
                       subject_text(),
                       own.empty() ? "nothing was set" : "these were: ",
                       fmt::join(own, ", "));
            code = ExitCode::failed;
        }
        return code;
    }

private:
    bool is_of_users() const { return flags_.user || flags_.is_for_all_users; }

    bool is_quota() const { return flags_.client_id || flags_.is_for_all_clients || is_of_users(); }

    // The client id or the user; empty for the defaults.
    const std::optional<std::string>& quota_name() const {
        return flags_.user ? flags_.user : flags_.client_id;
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
        if (flags_.client_id) return fmt::format("client {}", *flags_.client_id);
        if (is_of_users()) return flags_.user ? "user " + *flags_.user : "all users";
        if (flags_.topic) return fmt::format("topic {}", *flags_.topic);
        if (flags_.group) return fmt::format("group {}", *flags_.group);
        if (flags_.broker) return fmt::format("broker {}", *flags_.broker);
        return flags_.is_for_all_clients ? "all clients" : "all brokers";
    }

    ConfigResourceType resource_type() const {
        if (flags_.topic) return ConfigResourceType::topic;
        return flags_.group ? ConfigResourceType::group : ConfigResourceType::broker;
    }

    client::QuotaEntity entity(const std::optional<std::string>& name) const {
        return {{is_of_users() ? "user" : "client-id", name}};
    }

    Expected<client::ConfigResource, ClientError> resource() {
        using client::ConfigResource;
        if (flags_.topic) return ConfigResource{*flags_.topic, ConfigResourceType::topic};
        if (flags_.group) return ConfigResource{*flags_.group, ConfigResourceType::group};
        if (!flags_.broker) return ConfigResource{"", ConfigResourceType::broker};
        TRY(session_.wait<void>([this](auto done) { admin_.cluster().refresh(std::move(done)); }));
        const NodeId node(*flags_.broker);
        if (admin_.cluster().view().find_broker(node) != nullptr)
            return ConfigResource{std::to_string(node.value()), ConfigResourceType::broker, node};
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
        return session_.wait<void>(
            [&](auto done) { admin_.alter_configs(subject, changes, std::move(done)); });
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
            if (const auto valid = check_quotas(changes); !valid)
                return complain(command_, valid.error());
        }
        const auto written = is_quota() ? write_quotas(changes) : write_configs(changes);
        if (written) return ExitCode::done;
        const ExitCode code = fail(command_, written.error(), flags_.client);
        if (written.error().code == protocol::WireError::invalid_config)
            fmt::print(stderr, "  see all keys and their values with: describe --all\n");
        return code;
    }

    std::string command_;
    const SettingsFlags& flags_;
    Session session_;
    client::Admin admin_;
    client::Retries retries_;
};

// Adds the common options, and connects the command to its function.
void finish_config_command(CLI::App& command,
                           const std::shared_ptr<SettingsFlags>& flags,
                           ExitCode (SettingsCommand::*work)(),
                           Action& action) {
    CLI::App* subject = command.add_option_group("Subject")->require_option(1, 1);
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
    subject->add_option("--user NAME", flags->user, "The quotas of a user");
    subject->add_flag("--all-users", flags->is_for_all_users, "The default quotas of each user");
    add_client_flags(command, flags->client);
    const Action chosen = [flags, work, path = fmt::format("config {}", command.get_name())] {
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
                     "Names of the settings; exit code 1 if one was not set")
        ->required();
    finish_config_command(*command, flags, &SettingsCommand::unset, action);
    command->footer("Examples:\n  glasslog config unset --client importer producer_byte_rate");
}

}  // namespace glasslog::cli
