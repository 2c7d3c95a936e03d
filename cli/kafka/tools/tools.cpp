// The options of Kafka's tools from version 2 to 4.3, and what each means in our commands. Source:
// their --help, and KIP-499, KIP-629 and KIP-1147 for the names that have changed.

#include "cli/kafka/tools/tools.hpp"

#include "cli/kafka/tools/values.hpp"
#include "core/base/text/parse.hpp"
#include "core/config/values.hpp"
#include "core/os/os_random.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace glasslog::cli::kafka {
namespace {

using enum Takes;

constexpr std::string_view patient_with_patterns = "--regex --kafka-format --request-timeout 60000";

Expected<Translation, InputError> produce_lines(Call call) {
    if (config::is_true(call.properties["parse.key"])) {
        call.properties.try_emplace("key.separator", "\t");
    } else {
        call.properties.erase("key.separator");
    }
    if (!config::is_true(call.properties["ignore.error"]) && !call.is_hint)
        call.other_words = {"--strict"};
    if (call.has("--sync")) {
        std::erase_if(call.options, [](const Call::Option& one) {
            return one.spelling->ours.starts_with("--linger");
        });
        call.properties["linger.ms"] = "0";
    }
    return by_table(call);
}

// Only a group can follow a pattern. Like Kafka's, one that nobody has named commits nothing.
Expected<Translation, InputError> consume_records(Call call) {
    if (call.has("--offset") && !call.has("--partition") && !call.is_hint)
        return Unexpected{InputError{"--offset", "no partition is named", "--partition N", {}}};
    if (call.has("--include") && !call.has("--group") && !call.properties.contains("group.id"))
        call.other_words = {"--group",
                            fmt::format("console-consumer-{}",
                                        os::OsRandom().draw("consumer", "group") % 1'000'000'000),
                            "--no-commit"};
    return by_table(call);
}

// --topic-partitions has entries such as "orders", "orders:1" and "orders:0-3", without
// partition 3.
Expected<Translation, InputError> get_offsets(Call call) {
    constexpr std::int32_t range_size_max = 10'000;
    const auto of = [](const Call& all, const char* name) {
        return all.has(name) ? all.values(name).back() : "";
    };
    const std::string entries = of(call, "--topic-partitions");
    const std::string topic = call.has("--topic") ? of(call, "--topic") : ".*";
    std::vector<std::pair<std::string, std::string>> selections;
    if (entries.empty()) selections.emplace_back(topic, of(call, "--partitions"));
    for (const std::string_view entry : split_list(entries, ',')) {
        const std::size_t colon = std::min(entry.find(':'), entry.size());
        selections.emplace_back(colon == 0 ? ".*" : entry.substr(0, colon),
                                entry.substr(std::min(colon + 1, entry.size())));
    }
    Translation all = TRY(by_table(call));
    const Words common = std::exchange(all.commands, {}).front();
    for (const auto& [pattern, partitions] : selections) {
        Words& line = all.commands.emplace_back(common);
        line.insert(line.end(), {"--topic", pattern});
        for (const std::string_view range : split_list(partitions, ',')) {
            const std::size_t dash = range.find('-');
            const bool is_range = std::ranges::count(range, '-') == 1 &&
                                  range.find_first_not_of("0123456789-") == range.npos;
            if (!is_range) {
                line.insert(line.end(), {"--partition", std::string(range)});
                continue;
            }
            // No topic has this partition, so that an empty range does not stand for all.
            line.insert(line.end(), {"--partition", std::to_string(INT32_MAX)});
            const std::int32_t end =
                parse_digits<std::int32_t>(range.substr(dash + 1)).value_or(range_size_max);
            for (auto at = parse_digits<std::int32_t>(range.substr(0, dash)).value_or(0);
                 at < std::min(end, range_size_max);
                 ++at)
                line.insert(line.end(), {"--partition", std::to_string(at)});
        }
    }
    return all;
}

Expected<Translation, InputError> describe_groups(Call call) {
    const char* const table = call.has("--state")      ? "state"
                              : !call.has("--members") ? "offsets"
                              : call.has("--verbose")  ? "assignments"
                                                       : "members";
    if (!call.is_hint) call.other_words = {"--kafka-table", table};
    return by_table(call);
}

Expected<Translation, InputError> list_groups(Call call) {
    if (call.has("--state") && !call.is_hint) call.other_words = {"--kafka-table", "state"};
    return by_table(call);
}

// Without this check, the whole group would be deleted.
Expected<Translation, InputError> delete_offsets(Call call) {
    if (call.has("--topic")) return by_table(call);
    return Unexpected{InputError{"--delete-offsets", "no topic is named", "--topic NAME", {}}};
}

// Both actions of Confluent's cub end in a number of seconds.
Expected<Translation, InputError> await_servers(Call call) {
    Words& words = call.other_words;
    const auto seconds =
        words.size() == 2 ? parse_digits<std::int32_t>(words.back()) : std::nullopt;
    if (!seconds)
        return Unexpected{
            InputError{"cub",
                       "wrong arguments",
                       "kafka-ready -b BROKERS COUNT SECONDS, or zk-ready SERVERS SECONDS",
                       {}}};
    const std::string limit = std::to_string(std::int64_t{*seconds} * 1'000);
    words = call.form->chosen_by == "zk-ready"
                ? Words{"--server", words.front(), "--timeout", limit}
                : Words{"--wait-for", words.front(), "--request-timeout", limit};
    return by_table(call);
}

Expected<Translation, InputError> read_znode(Call call) {
    Translation all = TRY(by_table(call));
    if (!call.has("-s")) return all;
    Words& stat = all.commands.emplace_back(Words(all.commands.front()));
    stat[1] = "stat";
    std::erase(stat, "--recursive");
    return all;
}

Converted no_ephemeral_znode(const std::string& /*value*/) {
    return Unexpected{InputError{"create -e",
                                 "each line of this shell has its own session",
                                 {},
                                 "use: glasslog zk create --ephemeral PATH"}};
}

// clang-format off
constexpr Spelling connecting[] = {
    {"--bootstrap-server --broker-list -b", value, "--bootstrap-server {}"},
    {"--zookeeper -z", value, "--zookeeper {}"},
    {"--command-config --producer.config --consumer.config -c", file, "--command-config {}"},
    {"--command-property --producer-property --consumer-property", property},
};

constexpr Spelling of_create[] = {
    {"--topic", value, "--topic {}"},
    {"--partitions", value, "--partitions {}", unless_unset},
    {"--replication-factor", value, "--replication-factor {}", unless_unset},
    {"--replica-assignment", value, "--replica-assignment {}"},
    {"--config", value, "--config {}", without_brackets},
    {"--if-not-exists", nothing, "--if-not-exists"},
    {"--force --disable-rack-aware"},
};
constexpr Spelling of_list[] = {
    {"--topic", value, "--topic {}"},
    {"--exclude-internal"},
};
constexpr Spelling of_describe[] = {
    {"--topic", value, "--topic {}"},
    {"--under-replicated-partitions", nothing, "--under-replicated"},
    {"--unavailable-partitions", nothing, "--offline"},
    {"--under-min-isr-partitions", nothing, "--under-min-isr"},
    {"--at-min-isr-partitions", nothing, "--at-min-isr"},
    {"--topics-with-overrides", nothing, "--with-settings"},
    {"--exclude-internal", nothing, "--exclude-internal"},
    {"--if-exists", nothing, "--if-exists"},
    {"--partition-size-limit-per-response", value},
};
constexpr Spelling of_alter[] = {
    {"--topic", value, "--topic {}"},
    {"--partitions", value, "--partitions {}"},
    {"--config", value},
    {"--delete-config", value},
    {"--if-exists", nothing, "--if-exists"},
};
constexpr Spelling of_delete[] = {
    {"--topic", value, "--topic {}"},
    {"--if-exists", nothing, "--if-exists"},
    {"--force"},
};

constexpr Spelling of_producer[] = {
    {"--topic", value, "--topic {}"},
    {"--reader-property --property", property},
    {"--reader-config", file},
    {"--line-reader", value, "", default_class_only},
    {"parse.key", value},
    {"key.separator", value, "--key-separator {}"},
    {"parse.headers=true", nothing, "--parse-headers"},
    {"headers.delimiter", value, "--headers-end {}"},
    {"headers.separator", value, "--header-separator {}", without_backslashes},
    {"headers.key.separator", value, "--header-sign {}"},
    {"null.marker", value, "--null-marker {}"},
    {"ignore.error", value},
    {"--request-required-acks", value, "--acks {}"},
    {"--compression-codec", optional_value, "--compression {}", gzip_by_default},
    {"--batch-size --max-partition-memory-bytes", value, "--batch-bytes {}", at_least_one},
    {"--timeout", value, "--linger {}"},
    {"--sync"},
    {"--max-block-ms", value, no_effect},
    {"--max-memory-bytes", value, no_effect},
    {"--message-send-max-retries", value, no_effect},
    {"--metadata-expiry-ms", value, no_effect},
    {"--request-timeout-ms", value, no_effect},
    {"--retry-backoff-ms", value, no_effect},
    {"--socket-buffer-size", value, no_effect},
};
constexpr Spelling of_consumer[] = {
    {"--topic", value, "--topic {}"},
    {"--include --whitelist", value, "--topic {} --regex", pattern_of_list},
    {"--partition", value, "--partition {}"},
    {"--offset", value, "--offset {}"},
    {"--from-beginning", nothing, "--from-beginning"},
    {"--max-messages", value, "--max-messages {}", unless_unset},
    {"--timeout-ms", value, "--timeout {}", unless_unset},
    {"--isolation-level", value, "--isolation-level {}"},
    {"--group", value, "--group {}"},
    {"--formatter-property --property", property},
    {"--formatter-config", file},
    {"--formatter", value, "", default_class_only},
    {"print.key=true", nothing, "--print-key"},
    {"print.value=false", nothing, "--no-value"},
    {"print.timestamp=true", nothing, "--print-timestamp"},
    {"print.partition=true", nothing, "--print-partition"},
    {"print.offset=true", nothing, "--print-offset"},
    {"print.headers=true", nothing, "--print-headers"},
    {"key.separator", value, "--key-separator {}"},
    {"--key-deserializer key.deserializer", value, "--key-type {}", type_of_deserializer},
    {"--value-deserializer value.deserializer", value, "--value-type {}", type_of_deserializer},
    {"--new-consumer --skip-message-on-error"},
};

constexpr Spelling of_group_list[] = {
    {"--state", optional_value, "--state {}"},
    {"--timeout", value, no_effect},
    {"--new-consumer --all-groups"},
};
constexpr Spelling of_group_describe[] = {
    {"--group", value, "--group {}"},
    {"--all-groups", nothing, "--all-groups"},
    {"--members"},
    {"--state"},
    {"--verbose"},
    {"--timeout", value, no_effect},
    {"--offsets --new-consumer"},
};
constexpr Spelling of_group_reset[] = {
    {"--group", value, "--group {}"},
    {"--all-groups", nothing, "--all-groups"},
    {"--topic", value, "--topic {}"},
    {"--to-earliest", nothing, "--to-earliest"},
    {"--to-latest", nothing, "--to-latest"},
    {"--to-current", nothing, "--shift-by 0"},
    {"--to-offset", value, "--to-offset {}"},
    {"--to-datetime", value, "--to-time {}", time_of_date},
    {"--by-duration", value, "--to-time {}", time_before_now},
    {"--shift-by", value, "--shift-by {}"},
    {"--execute", nothing, "--execute"},
    {"--dry-run"},
    {"--timeout", value, no_effect},
    {"--all-topics"},
};
constexpr Spelling of_group_delete[] = {
    {"--group", value, "--group {}"},
    {"--all-groups", nothing, "--all-groups"},
    {"--timeout", value, no_effect},
};
constexpr Spelling of_offsets_delete[] = {
    {"--group", value, "--group {}"},
    {"--topic", value, "--topic {}"},
};

constexpr Spelling of_configs[] = {
    {"--bootstrap-controller", value, "--bootstrap-controller {}"},
    {"--entity-type", value},
    {"--entity-name", value},
    {"--entity-default"},
    {"--topic", value},
    {"--broker", value},
    {"--broker-defaults"},
    {"--client", value},
    {"--client-defaults"},
    {"--user", value},
    {"--user-defaults"},
    {"--group", value},
    {"--add-config", value},
    {"--add-config-file", value},
    {"--delete-config", value},
    {"--all"},
    {"--force"},
};
constexpr Spelling of_offsets[] = {
    {"--topic", value},
    {"--partitions", value},
    {"--topic-partitions", value},
    {"--time", value, "--time {}", special_time},
    {"--exclude-internal-topics", nothing, "--exclude-internal"},
    {"--offsets --max-wait-ms", value},
};
constexpr Spelling of_server[] = {{"--daemon"}};

constexpr Spelling of_ls[] = {{"-R", nothing, "--recursive"}, {"-s"}, {"-w", nothing, no_effect}};
constexpr Spelling of_get[] = {{"-s"}, {"-w", nothing, no_effect}};
constexpr Spelling of_znode_change[] = {{"-v", value, "--version {}"}, {"-s", nothing, no_effect}};
constexpr Spelling of_znode_creation[] = {
    {"-s", nothing, "--sequential"},
    {"-c", nothing, "--container"},
    {"-t", value, "--ttl {}"},
    {"-e", nothing, "(refused)", no_ephemeral_znode},
};
// clang-format on

// Ours lists internal topics only if it is asked to.
Expected<Translation, InputError> list_topics(Call call) {
    if (!call.has("--exclude-internal") && !call.is_hint) call.other_words = {"--internal"};
    return by_table(call);
}

// Kafka's tool refuses both lines, and ours would move more offsets than were meant.
Expected<Translation, InputError> reset_offsets(Call call) {
    if (!call.has("--topic") && !call.has("--all-topics") && !call.is_hint)
        return Unexpected{
            InputError{"--reset-offsets", "no topic is named", "--topic NAME or --all-topics", {}}};
    if (!call.has("--dry-run") || !call.has("--execute")) return by_table(call);
    return Unexpected{InputError{"--dry-run", "cannot be used with --execute", {}, {}}};
}

// clang-format off
constexpr Form topics_forms[] = {
    {"--create", "topic create", of_create, patient},
    {"--list", "topic list", of_list, patient, false, list_topics},
    {"--describe", "topic describe", of_describe, patient_with_patterns},
    {"--alter", "topic alter", of_alter, patient_with_patterns, false, alter_topic},
    {"--delete", "topic delete", of_delete, patient_with_patterns},
};
constexpr Form producer_forms[] = {
    {"", "produce", of_producer, "--create-topic --quiet --kafka-format --request-timeout 60000",
     false, produce_lines},
};
constexpr Form consumer_forms[] = {
    {"", "consume", of_consumer, "--create-topic --kafka-format --request-timeout 60000",
     false, consume_records},
};
constexpr Form groups_forms[] = {
    {"--list", "group list", of_group_list, patient, false, list_groups},
    {"--describe", "group describe", of_group_describe, patient, false, describe_groups},
    {"--reset-offsets", "group reset", of_group_reset, patient, false, reset_offsets},
    {"--delete", "group delete", of_group_delete, patient},
    {"--delete-offsets", "group delete", of_offsets_delete, patient, false, delete_offsets},
};
constexpr Form configs_forms[] = {
    {"--describe", "config describe", of_configs, patient, false, describe_entity},
    {"--alter", "config set", of_configs, patient, false, alter_entity},
};
constexpr Form offsets_forms[] = {
    {"", "offsets", of_offsets, patient_with_patterns, false, get_offsets},
};
constexpr Form class_forms[] = {
    {"kafka.tools.GetOffsetShell org.apache.kafka.tools.GetOffsetShell", "offsets", of_offsets,
     patient_with_patterns, false, get_offsets},
};
constexpr Form versions_forms[] = {{"", "cluster --apis", {}, ""}};
constexpr Form cluster_forms[] = {{"cluster-id", "cluster", {}, "--request-timeout 60000"}};
constexpr Form quorum_forms[] = {{"describe", "quorum describe", {}, "", true}};
constexpr Form storage_forms[] = {{"", "storage", {}, "", true}};
constexpr Form server_forms[] = {{"", "broker", of_server, "--kafka-format", true}};
constexpr Form zookeeper_forms[] = {{"", "zookeeper", of_server, "", true}};
constexpr Form cub_forms[] = {
    {"kafka-ready", "cluster", {}, "", true, await_servers},
    {"zk-ready", "zk ls /", {}, "", true, await_servers},
};
constexpr Form shell_forms[] = {
    {"ls", "zk ls", of_ls, "--kafka-format", true, read_znode},
    {"get", "zk get", of_get, "--kafka-format", true, read_znode},
    {"stat", "zk stat", {}, "--kafka-format", true},
    {"set", "zk set", of_znode_change, "--kafka-format", true},
    {"create", "zk create", of_znode_creation, "--kafka-format", true},
    {"delete", "zk delete", of_znode_change, "--kafka-format", true},
    {"deleteall rmr", "zk delete --recursive", {}, "--kafka-format", true},
};

constexpr Tool known_tools[] = {
    {"kafka-topics", topics_forms, connecting},
    {"kafka-console-producer", producer_forms, connecting},
    {"kafka-console-consumer", consumer_forms, connecting},
    {"kafka-consumer-groups", groups_forms, connecting},
    {"kafka-configs", configs_forms, connecting},
    {"kafka-get-offsets", offsets_forms, connecting},
    {"kafka-run-class", class_forms, connecting},
    {"kafka-broker-api-versions", versions_forms, connecting},
    {"kafka-cluster", cluster_forms, connecting},
    {"kafka-metadata-quorum", quorum_forms},
    {"kafka-storage", storage_forms},
    {"kafka-server-start", server_forms},
    {"zookeeper-server-start", zookeeper_forms},
    {"zookeeper-shell", shell_forms},
    {"cub", cub_forms, connecting},
    {"kafka-acls", {}, {}, "glasslog acl"},
    {"kafka-consumer-perf-test", {}, {}, "glasslog perf"},
    {"kafka-dump-log", {}, {}, "glasslog dump"},
    {"kafka-leader-election", {}, {}, "glasslog elect"},
    {"kafka-producer-perf-test", {}, {}, "glasslog perf"},
    {"kafka-reassign-partitions", {}, {}, "glasslog reassign"},
    {"kafka-server-stop", {}, {}, "kill PID"},
    {"kafka-transactions", {}, {}, "glasslog txn"},
    {"zookeeper-server-stop", {}, {}, "kill PID"},
};
// clang-format on

}  // namespace

std::span<const Tool> all_tools() {
    return known_tools;
}

const Tool* find_tool(std::string_view name) {
    if (name.ends_with(".sh")) name.remove_suffix(3);
    const auto* const found = std::ranges::find(known_tools, name, &Tool::name);
    return found == std::end(known_tools) ? nullptr : found;
}

}  // namespace glasslog::cli::kafka
