// glasslog consume: prints the records of a topic, one per line.

#include "cli/client/consume/reading.hpp"
#include "cli/client/consume/working.hpp"
#include "cli/client/schema/decoding.hpp"
#include "cli/common/commands.hpp"
#include "cli/common/json.hpp"
#include "cli/common/kafka_format.hpp"
#include "cli/common/session.hpp"
#include "core/os/process.hpp"

#include <fmt/format.h>

#include <bit>
#include <cstdio>
#include <memory>
#include <optional>
#include <string>
#include <unistd.h>
#include <vector>

namespace glasslog::cli {
namespace {

struct ConsumeFlags {
    ReadFlags read;
    ShareFlags share;
    bool is_json = false;
    bool is_kafka_format = false;
    std::optional<std::string> key_separator;
    std::string key_type = "text";
    std::string value_type = "text";
    bool prints_key = false;
    bool hides_value = false;
    bool prints_partition = false;
    bool prints_timestamp = false;
    bool prints_offset = false;
    bool prints_headers = false;
    bool prints_schema_ids = false;
    std::optional<std::string> registry;
};

std::string text_of(const std::optional<Bytes>& bytes) {
    return bytes.has_value() ? std::string(as_text(bytes->view())) : "null";
}

const char* timestamp_type_name(const client::ConsumedRecord& record) {
    return record.timestamp_type == protocol::TimestampType::create_time ? "CreateTime"
                                                                         : "LogAppendTime";
}

// Reads a big-endian number, as Kafka's serializers write it. Empty if the size does not fit the
// type.
std::optional<std::string> number_text(ByteView bytes, std::string_view type) {
    if (type == "int16" && bytes.size() == 2)
        return std::to_string(load_be<std::int16_t>(bytes.data()));
    if (type == "int32" && bytes.size() == 4)
        return std::to_string(load_be<std::int32_t>(bytes.data()));
    if (bytes.size() != 8) return std::nullopt;
    const auto bits = load_be<std::int64_t>(bytes.data());
    if (type == "int64") return std::to_string(bits);
    if (type == "float64") return java_double_text(std::bit_cast<double>(bits));
    return std::nullopt;
}

schema::Result<std::string> part_text(const client::ConsumedRecord& record,
                                      RecordPart part,
                                      const ConsumeFlags& flags,
                                      RecordDecoder& decoder) {
    const bool is_key = part == RecordPart::key;
    if (const std::optional<Bytes>& bytes = is_key ? record.key : record.value) {
        if (auto number = number_text(bytes->view(), is_key ? flags.key_type : flags.value_type))
            return std::move(*number);
    }
    return decoder.text(record,
                        part,
                        flags.prints_schema_ids ? TextStyle::labelled : TextStyle::plain);
}

std::string headers_text(const client::ConsumedRecord& record, char sign) {
    std::string text;
    for (const client::Header& header : record.headers)
        text += fmt::format("{}{}{}{}",
                            text.empty() ? "" : ",",
                            header.key,
                            sign,
                            text_of(header.value));
    return text;
}

// The fields before the key.
std::vector<std::string> leading_fields(const client::ConsumedRecord& record,
                                        const ConsumeFlags& flags) {
    std::vector<std::string> fields;
    const auto add = [&](bool is_wanted, std::string own, std::string of_kafka) {
        if (is_wanted) fields.push_back(std::move(flags.is_kafka_format ? of_kafka : own));
    };
    if (!flags.prints_timestamp && !flags.prints_partition && !flags.prints_offset &&
        !flags.prints_headers)
        return fields;
    const PartitionIndex partition = record.partition.partition;
    add(flags.prints_timestamp,
        fmt::format("{}", record.timestamp),
        fmt::format("{}:{}", timestamp_type_name(record), record.timestamp.milliseconds()));
    add(flags.prints_partition,
        fmt::format("{}", partition),
        fmt::format("Partition:{}", partition));
    add(flags.prints_offset,
        fmt::format("{}:{}", partition, record.offset),
        fmt::format("Offset:{}", record.offset));
    add(flags.prints_headers,
        headers_text(record, '='),
        record.headers.empty() ? "NO_HEADERS" : headers_text(record, ':'));
    return fields;
}

// Appends one record as one line. Kafka's tool puts the separator of the key between all fields.
schema::Result<void> put_text(const client::ConsumedRecord& record,
                              const ConsumeFlags& flags,
                              RecordDecoder& decoder,
                              std::string& out) {
    std::string_view separator;
    const auto put = [&](const std::string& field, bool is_key) {
        out.append(separator).append(field);
        const bool is_chosen = flags.key_separator && (is_key || flags.is_kafka_format);
        separator = is_chosen ? std::string_view(*flags.key_separator) : "\t";
    };
    for (const std::string& field : leading_fields(record, flags))
        put(field, false);
    if (flags.prints_key) put(TRY(part_text(record, RecordPart::key, flags, decoder)), true);
    if (!flags.hides_value) put(TRY(part_text(record, RecordPart::value, flags, decoder)), false);
    out += '\n';
    return {};
}

schema::Result<void> put_json(const client::ConsumedRecord& record,
                              std::optional<std::int16_t> delivery_count,
                              RecordDecoder& decoder,
                              std::string& out) {
    Json json;
    json["topic"] = record.partition.topic;
    json["partition"] = record.partition.partition.value();
    json["offset"] = record.offset.value();
    if (delivery_count) json["delivery_count"] = *delivery_count;
    json["timestamp"] = record.timestamp.milliseconds();
    json["timestamp_type"] = timestamp_type_name(record);
    const std::string key = TRY(decoder.members(record, RecordPart::key));
    const std::string value = TRY(decoder.members(record, RecordPart::value));
    Json headers = Json::array();
    for (const client::Header& header : record.headers) {
        Json one;
        one["key"] = header.key;
        one["value"] = cli::json_of(header.value);
        headers.push_back(std::move(one));
    }
    out += to_line(json);
    out.pop_back();  // the closing brace
    out += fmt::format(",{},{},\"headers\":{}}}\n", key, value, to_line(headers));
    return {};
}

// Prints nothing if the registry fails, because a group then reads these records again.
// delivery_counts: one for each record, or empty without a share group.
bool print_consumed(const std::vector<client::ConsumedRecord>& records,
                    const std::vector<std::int16_t>& delivery_counts,
                    const ConsumeFlags& flags,
                    RecordDecoder& decoder) {
    std::string out;
    for (std::size_t i = 0; i < records.size(); ++i) {
        std::optional<std::int16_t> count;
        if (!delivery_counts.empty()) count = delivery_counts[i];
        const auto put = flags.is_json ? put_json(records[i], count, decoder, out)
                                       : put_text(records[i], flags, decoder, out);
        if (put) continue;
        print_schema_error("consume", "reading has stopped", put.error());
        return false;
    }
    const bool is_written =
        std::fwrite(out.data(), 1, out.size(), stdout) == out.size() && std::fflush(stdout) == 0;
    if (!is_written) print_notice("glasslog: cannot write to standard output\n");
    return is_written;
}

ExitCode run(ConsumeFlags flags) {
    flags.read.accepts_fewer = flags.is_kafka_format;
    if (!flags.is_kafka_format) {
        flags.prints_schema_ids |= ::isatty(STDOUT_FILENO) != 0;
        flags.prints_key |= flags.key_separator.has_value();
    }
    // A member whose pipe is closed must still leave its group.
    const bool is_shared = flags.share.group || flags.share.acknowledge;
    if (flags.read.member.group || is_shared) os::survive_closed_output();
    if (!flags.read.isolation && !flags.is_kafka_format && !is_shared)
        flags.read.isolation = "read_committed";
    std::optional<schema::RegistryConfig> registry;
    if (flags.registry) {
        registry = {*flags.registry, Duration::milliseconds(flags.read.client.timeout_ms)};
        // One record can take seconds, and a few bytes can become megabytes of JSON.
        flags.read.poll_records_max = 1;
    }
    RecordDecoder decoder(registry);
    std::size_t count = 0;
    const RecordSink print = [&](const auto& records, Duration) {
        count += records.size();
        return print_consumed(records, {}, flags, decoder);
    };
    const SharedSink print_shared = [&](const auto& records, const auto& delivery_counts) {
        return print_consumed(records, delivery_counts, flags, decoder);
    };
    const ExitCode code = is_shared ? work_on_records(flags.read, flags.share, print_shared)
                                    : read_records("consume", flags.read, print);
    if (flags.is_kafka_format) print_notice("Processed a total of {} messages\n", count);
    return decoder.finish(code);
}

void add_output_flags(CLI::App& command, ConsumeFlags& flags) {
    command.add_flag("--json",
                     flags.is_json,
                     "Print each record with all its fields as a JSON object");
    command.add_flag("--print-key", flags.prints_key, "Print the key before the value");
    command.add_option("--key-separator TEXT",
                       flags.key_separator,
                       "Text between key and value (default: tab); implies --print-key");
    command.add_flag("--no-value", flags.hides_value, "Do not print the value");
    const CLI::Check types = CLI::IsMember({"text", "int16", "int32", "int64", "float64"});
    command
        .add_option(
            "--key-type TYPE",
            flags.key_type,
            "Print keys as text, int16, int32, int64 or float64; those of another size as text")
        ->check(types);
    command.add_option("--value-type TYPE", flags.value_type, "The same for values")->check(types);
    command.add_flag("--print-partition", flags.prints_partition, "Print the partition");
    command.add_flag("--print-timestamp",
                     flags.prints_timestamp,
                     "Print the timestamp, in milliseconds since 1970 UTC");
    command.add_flag("--print-offset", flags.prints_offset, "Print PARTITION:OFFSET");
    command.add_flag("--print-headers",
                     flags.prints_headers,
                     "Print the headers as NAME=VALUE,...");
    command.add_flag(
        "--print-schema-ids",
        flags.prints_schema_ids,
        "Print [schema ID] before keys and values that have one (default on a terminal)");
    command.add_option(
        "--schema-registry URL",
        flags.registry,
        "Print keys and values that have a schema id as JSON, with the Avro, JSON or "
        "Protobuf schemas of this registry");
    add_kafka_format_flag(command, flags.is_kafka_format, "kafka-console-consumer");
}

}  // namespace

void add_consume_command(CLI::App& app, Action& action) {
    CLI::App* command = app.add_subcommand("consume", "Print the records of a topic");
    auto flags = std::make_shared<ConsumeFlags>();
    command->add_option("topic,--topic", flags->read.topic, "Name of the topic (or --topic NAME)")
        ->required();
    command
        ->add_option("--partition N",
                     flags->read.partitions,
                     "Only this partition; can be repeated")
        ->check(CLI::NonNegativeNumber);
    auto* begin = command->add_flag("--from-beginning",
                                    flags->read.is_from_beginning,
                                    "Start at the first record (default: only new records); with "
                                    "--group, only where the group has no committed offset");
    auto* offset =
        command
            ->add_option("--offset N|earliest|latest", flags->read.offset, "Start at this offset")
            ->excludes(begin);
    command
        ->add_option("--from-time MS",
                     flags->read.from_time_ms,
                     "Start at the first record at or after this time, in milliseconds since 1970 "
                     "UTC")
        ->excludes(begin)
        ->excludes(offset);
    command->add_option("--max-messages,-n N", flags->read.messages_max, "Exit after N records")
        ->check(CLI::PositiveNumber);
    command
        ->add_option("--timeout MS",
                     flags->read.timeout_ms,
                     "Exit after this many milliseconds without a new record; with --max-messages, "
                     "fail if fewer records arrived")
        ->check(CLI::PositiveNumber);
    command->add_flag("--exit-at-end,-e",
                      flags->read.stops_at_end,
                      "Exit after the last record that existed when the command started; with "
                      "--group, of the assigned partitions");
    command
        ->add_option("--isolation-level LEVEL",
                     flags->read.isolation,
                     "read_committed (default): skip aborted records, and stop at the first open "
                     "transaction. read_uncommitted (default with --kafka-format): all records")
        ->check(CLI::IsMember({"read_uncommitted", "read_committed"}));
    command->add_flag("--create-topic",
                      flags->read.creates_topic,
                      "Let the brokers create a missing topic (auto.create.topics.enable)");
    add_member_flags(*command, flags->read.member);
    add_share_flags(*command, flags->share);
    add_output_flags(*command, *flags);
    add_client_flags(*command, flags->read.client, {.consumes = true});
    command->footer(
        "Examples:\n"
        "  glasslog consume orders --from-beginning --exit-at-end\n"
        "  glasslog consume orders --partition 0 --offset 100 --max-messages 10 --json\n"
        "  glasslog consume orders --group billing --from-beginning --print-rebalances\n"
        "  glasslog consume 'orders.*' --regex --group audit --group-protocol consumer\n"
        "  glasslog consume jobs --share workers\n"
        "  glasslog consume orders --from-beginning --isolation-level read_uncommitted\n"
        "  glasslog consume orders --schema-registry http://localhost:8081\n"
        "  glasslog consume orders --print-timestamp --key-separator :");
    command->callback([flags, &action] { action = [flags] { return run(*flags); }; });
}

}  // namespace glasslog::cli
