// glasslog topic create|list|describe|alter|delete.

#include "cli/admin/replicas/selection.hpp"
#include "cli/admin/topic/describe.hpp"
#include "cli/admin/topic/kafka_text.hpp"
#include "cli/common/commands.hpp"
#include "cli/common/json.hpp"
#include "cli/common/kafka_format.hpp"
#include "cli/common/key_values.hpp"
#include "cli/common/session.hpp"
#include "cli/common/topic_pattern.hpp"
#include "core/base/text/parse.hpp"
#include "core/broker/config/config.hpp"
#include "core/client/admin/admin.hpp"
#include "core/metadata/controller/topic_name.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace glasslog::cli {
namespace {

using client::CreatedTopic;
using client::TopicView;

// Scripts and the pictures of courses have this line.
constexpr const char* kafka_collision_warning =
    "WARNING: Due to limitations in metric names, topics with a period ('.') or underscore ('_') "
    "could collide. To avoid issues it is best to use either, but not both.";

struct TopicFlags {
    ClientFlags client;
    std::string topic;
    std::int32_t partitions = -1;
    std::int16_t replication_factor = -1;
    std::string assignment;            // --replica-assignment
    std::vector<std::string> configs;  // key=value
    bool is_json = false;
    bool is_tolerant = false;  // --if-exists, --if-not-exists
    bool shows_internal = false;
    bool is_regex = false;
    bool is_kafka_format = false;
};

// Connects to the cluster, and runs `work`.
template <typename Work>
ExitCode with_admin(const std::string& command, const TopicFlags& flags, Work work) {
    auto config = cluster_config(flags.client);
    if (!config) return complain(command, config.error());
    Session session(*config);
    client::Admin admin(session.runtime(), session.config());
    return work(session, admin);
}

// "1:2,2:3": the replicas of partition 0, then those of partition 1, as kafka-topics.
Expected<std::vector<std::vector<NodeId>>, InputError> parse_assignment(const std::string& text) {
    std::vector<std::vector<NodeId>> partitions;
    for (const std::string_view part : split_list(text, ',')) {
        std::string nodes(part);
        std::ranges::replace(nodes, ':', ',');
        partitions.push_back(TRY(parse_nodes(nodes, "--replica-assignment")));
        if (partitions.back().size() == partitions.front().size()) continue;
        return Unexpected{InputError{"--replica-assignment",
                                     "partitions have different numbers of replicas",
                                     "the same number for all, for example 1:2,2:3,3:1",
                                     {}}};
    }
    return partitions;
}

// A change that timed out may still be made.
ExitCode fail_change(const std::string& command,
                     const client::ClientError& error,
                     const TopicFlags& flags) {
    if (flags.is_kafka_format) print_kafka_topic_error(error, flags.topic);
    const ExitCode code = fail(command, error, flags.client);
    if (error.code != protocol::WireError::request_timed_out) return code;
    fmt::print(stderr,
               "  {0} may still be {1}: check with glasslog topic list; is a majority of the "
               "controllers running? see glasslog quorum describe\n",
               flags.topic,
               command == "topic alter" ? "altered" : command.substr(command.find(' ') + 1) + 'd');
    return code;
}

ExitCode create(const TopicFlags& flags) {
    const auto configs = parse_key_values(flags.configs, "--config");
    if (!configs) return complain("topic create", configs.error());
    const auto assignment = parse_assignment(flags.assignment);
    if (!assignment) return complain("topic create", assignment.error());
    if (flags.is_kafka_format && flags.topic.find_first_of("._") != std::string::npos)
        std::puts(kafka_collision_warning);
    return with_admin("topic create", flags, [&](Session& session, client::Admin& admin) {
        const auto created = session.wait<CreatedTopic>([&](auto done) {
            admin.create_topic({.name = flags.topic,
                                .partition_count = flags.partitions,
                                .replication_factor = flags.replication_factor,
                                .assignment = *assignment,
                                .configs = *configs},
                               std::move(done));
        });
        const bool is_there =
            !created && created.error().code == protocol::WireError::topic_already_exists;
        if (is_there && flags.is_tolerant) {
            if (!flags.is_kafka_format) fmt::print("topic {} already exists\n", flags.topic);
            return ExitCode::done;
        }
        if (!created) return fail_change("topic create", created.error(), flags);
        warn_of_ignored("topic create", protocol::ConfigResourceType::topic, *configs);
        if (flags.is_kafka_format) {
            fmt::print("Created topic {}.\n", created->name);
            return ExitCode::done;
        }
        fmt::print("created topic {}: {}, replication factor {}, id {}\n",
                   created->name,
                   counted(static_cast<std::uint64_t>(created->partition_count), "partition"),
                   created->replication_factor,
                   created->id);
        return ExitCode::done;
    });
}

constexpr const char* name_is_no_pattern = ", and a valid name such as a.b means only itself";

// The name of the flags, or with --regex those that match. Unlike with Kafka's tool, a valid name
// is never an expression: deleting "a.b" must not delete "a-b".
Expected<std::vector<std::string>, client::ClientError> chosen_topics(const TopicFlags& flags,
                                                                      Session& session,
                                                                      client::Admin& admin) {
    std::vector<std::string> names;
    if (flags.is_regex && metadata::topic_name_complaint(flags.topic)) {
        for (const TopicView& topic : TRY(matching_topics(session, admin, flags.topic))) {
            if (!topic.is_internal) names.push_back(topic.name);
        }
    }
    if (names.empty()) names = {flags.topic};
    return names;
}

// Calls `change` with each chosen topic. It returns what has happened, as a line for the user.
template <typename Change>
ExitCode change_topics(const std::string& command, const TopicFlags& flags, Change change) {
    return with_admin(command, flags, [&](Session& session, client::Admin& admin) {
        const auto names = chosen_topics(flags, session, admin);
        if (!names) return fail(command, names.error(), flags.client);
        for (const std::string& name : *names) {
            const Expected<std::string, client::ClientError> line = change(session, admin, name);
            const bool is_excused =
                !line && flags.is_tolerant &&
                line.error().code == protocol::WireError::unknown_topic_or_partition;
            if (!line && !is_excused) return fail_change(command, line.error(), flags);
            if (flags.is_kafka_format) continue;
            fmt::print("{}\n", line ? *line : fmt::format("topic {} does not exist", name));
        }
        return ExitCode::done;
    });
}

ExitCode remove(const TopicFlags& flags) {
    const auto remove_one = [](Session& session, client::Admin& admin, const std::string& name)
        -> Expected<std::string, client::ClientError> {
        TRY(session.wait<void>([&](auto done) { admin.delete_topic(name, std::move(done)); }));
        return "deleted topic " + name;
    };
    return change_topics("topic delete", flags, remove_one);
}

ExitCode alter(const TopicFlags& flags) {
    const auto grow = [&flags](Session& session, client::Admin& admin, const std::string& name)
        -> Expected<std::string, client::ClientError> {
        TRY(session.wait<void>(
            [&](auto done) { admin.create_partitions(name, flags.partitions, std::move(done)); }));
        return fmt::format(
            "topic {} has {}; a key may now go to another partition than its older records",
            name,
            counted(static_cast<std::uint64_t>(flags.partitions), "partition"));
    };
    return change_topics("topic alter", flags, grow);
}

Json view_json(const TopicView& topic) {
    Json partitions = Json::array();
    for (const auto& [index, partition] : topic.partitions) {
        Json one;
        one["partition"] = index.value();
        one["leader"] = partition.leader.value();
        one["leader_epoch"] = partition.leader_epoch.value();
        one["replicas"] = Json::array();
        for (const NodeId replica : partition.replicas)
            one["replicas"].push_back(replica.value());
        one["isr"] = Json::array();
        for (const NodeId replica : partition.isr)
            one["isr"].push_back(replica.value());
        partitions.push_back(std::move(one));
    }
    Json json;
    json["name"] = topic.name;
    json["id"] = topic.id.text();
    json["is_internal"] = topic.is_internal;
    json["partitions"] = std::move(partitions);
    return json;
}

ExitCode list(const TopicFlags& flags) {
    return with_admin("topic list", flags, [&](Session& session, client::Admin& admin) {
        const auto topics =
            matching_topics(session, admin, flags.topic.empty() ? ".*" : flags.topic);
        if (!topics) return fail("topic list", topics.error(), flags.client);
        Json all = Json::array();
        for (const TopicView& topic : *topics) {
            if (topic.is_internal && !flags.shows_internal) continue;
            all.push_back(view_json(topic));
            if (!flags.is_json) fmt::print("{}\n", topic.name);
        }
        if (flags.is_json) fmt::print("{}\n", to_text(all));
        if (flags.is_kafka_format && all.empty()) fmt::print("\n");
        return ExitCode::done;
    });
}

void add_topic_name(CLI::App& command, TopicFlags& flags) {
    command.add_option("topic,--topic", flags.topic, "Name of the topic (or --topic NAME)")
        ->required();
}

void add_common_flags(CLI::App& command, TopicFlags& flags) {
    add_kafka_format_flag(command, flags.is_kafka_format, "kafka-topics");
    add_client_flags(command, flags.client);
}

void add_alter(CLI::App& topic, const std::shared_ptr<TopicFlags>& flags, Action& action) {
    CLI::App* command = topic.add_subcommand("alter", "Add partitions to a topic");
    add_topic_name(*command, *flags);
    command->add_option("--partitions N", flags->partitions, "The new number of partitions")
        ->required()
        ->check(CLI::Range(1, 100'000));
    command->add_flag("--if-exists", flags->is_tolerant, "Succeed if the topic does not exist");
    add_regex_flag(*command, flags->is_regex, name_is_no_pattern);
    add_common_flags(*command, *flags);
    command->footer(
        "Records stay where they are, and partitions cannot be removed. To change settings, use\n"
        "'glasslog config'; to change replicas, 'glasslog reassign'.\n"
        "Examples:\n"
        "  glasslog topic alter orders --partitions 6");
    command->callback([flags, &action] { action = [flags] { return alter(*flags); }; });
}

void add_create(CLI::App& topic, const std::shared_ptr<TopicFlags>& flags, Action& action) {
    CLI::App* command = topic.add_subcommand("create", "Create a topic");
    add_topic_name(*command, *flags);
    auto* partitions =
        command
            ->add_option("--partitions N",
                         flags->partitions,
                         "Number of partitions (default: num.partitions of the brokers)")
            ->check(CLI::Range(1, 100'000));
    auto* factor = command
                       ->add_option("--replication-factor N",
                                    flags->replication_factor,
                                    "Replicas of each partition (default: "
                                    "default.replication.factor of the brokers)")
                       ->check(CLI::Range(1, 32'767));
    command
        ->add_option("--replica-assignment ID:ID,...",
                     flags->assignment,
                     "The brokers of each partition, the preferred leader first")
        ->excludes(partitions)
        ->excludes(factor);
    command->add_option("--config KEY=VALUE",
                        flags->configs,
                        "Topic setting, for example retention.ms=60000; can be repeated");
    command->add_flag("--if-not-exists", flags->is_tolerant, "Succeed if the topic already exists");
    add_common_flags(*command, *flags);
    command->footer(
        "Examples:\n"
        "  glasslog topic create orders --partitions 3\n"
        "  glasslog topic create events --config retention.ms=60000 --if-not-exists\n"
        "  glasslog topic create payments --replica-assignment 1:2:3,2:3:1");
    command->callback([flags, &action] { action = [flags] { return create(*flags); }; });
}

}  // namespace

void add_topic_command(CLI::App& app, Action& action) {
    CLI::App* topic =
        app.add_subcommand("topic", "Create, list, describe, alter and delete topics");
    topic->require_subcommand(1);
    topic->footer(
        "Examples:\n"
        "  glasslog topic create orders --partitions 3\n"
        "  glasslog topic list\n"
        "  glasslog topic describe orders --json");
    auto flags = std::make_shared<TopicFlags>();

    add_create(*topic, flags, action);

    CLI::App* command = topic->add_subcommand("list", "List topics");
    command->add_option("--topic REGEX", flags->topic, "List only topics whose whole name matches");
    command->add_flag("--internal", flags->shows_internal, "Include internal topics");
    command->add_flag("--json", flags->is_json, "Print a JSON array");
    add_common_flags(*command, *flags);
    command->footer("Examples:\n  glasslog topic list --bootstrap-server 127.0.0.1:9092");
    command->callback([flags, &action] { action = [flags] { return list(*flags); }; });

    auto describe_flags = std::make_shared<DescribeFlags>();
    command = topic->add_subcommand("describe", "Show partitions, leaders, replicas and settings");
    add_describe_flags(*command, *describe_flags);
    command->callback([describe_flags, &action] {
        action = [describe_flags] { return describe_topics(*describe_flags); };
    });

    add_alter(*topic, flags, action);

    command = topic->add_subcommand("delete", "Delete a topic and its records");
    add_topic_name(*command, *flags);
    add_regex_flag(*command, flags->is_regex, name_is_no_pattern);
    command->add_flag("--if-exists", flags->is_tolerant, "Succeed if the topic does not exist");
    add_common_flags(*command, *flags);
    command->footer("Examples:\n  glasslog topic delete orders");
    command->callback([flags, &action] { action = [flags] { return remove(*flags); }; });
}

}  // namespace glasslog::cli
