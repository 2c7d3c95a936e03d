// glasslog consume: prints the records of a topic, one per line.

#include "cli/client/consume/reading.hpp"
#include "cli/client/consume/working.hpp"
#include "cli/client/schema/decoding.hpp"
#include "cli/common/commands.hpp"
#include "cli/common/json.hpp"
#include "cli/common/session.hpp"
#include "core/os/process.hpp"

#include <fmt/format.h>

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
    std::string key_separator = "\t";
    bool prints_key = false;
    bool prints_timestamp = false;
    bool prints_offset = false;
    bool prints_headers = false;
    bool prints_schema_ids = false;
    std::optional<std::string> registry;
};

std::string text_of(const std::optional<Bytes>& bytes) {
    return bytes.has_value() ? std::string(as_text(bytes->view())) : "null";
}

// Appends one record as one line.
schema::Result<void> put_text(const client::ConsumedRecord& record,
                              const ConsumeFlags& flags,
                              RecordDecoder& decoder,
                              std::string& out) {
    const TextStyle style = flags.prints_schema_ids ? TextStyle::labelled : TextStyle::plain;
    if (flags.prints_timestamp) out += fmt::format("{}\t", record.timestamp);
    if (flags.prints_offset)
        out += fmt::format("{}:{}\t", record.partition.partition, record.offset);
    if (flags.prints_headers) {
        std::string separator;
        for (const client::Header& header : record.headers) {
            out += fmt::format("{}{}={}", separator, header.key, text_of(header.value));
            separator = ",";
        }
        out += '\t';
    }
    if (flags.prints_key) {
        out += TRY(decoder.text(record, RecordPart::key, style));
        out += flags.key_separator;
    }
    out += TRY(decoder.text(record, RecordPart::value, style));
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
    json["timestamp_type"] = record.timestamp_type == protocol::TimestampType::create_time
                                 ? "CreateTime"
                                 : "LogAppendTime";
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
    if (!is_written) fmt::print(stderr, "glasslog: cannot write to standard output\n");
    return is_written;
}

ExitCode run(ConsumeFlags flags) {
    if (::isatty(STDOUT_FILENO) != 0) flags.prints_schema_ids = true;
    // A member whose pipe is closed must still leave its group.
    const bool is_shared = flags.share.group || flags.share.acknowledge;
    if (flags.read.member.group || is_shared) os::survive_closed_output();
    std::optional<schema::RegistryConfig> registry;
    if (flags.registry) {
        registry = {*flags.registry, Duration::milliseconds(flags.read.client.timeout_ms)};
        // One record can take seconds, and a few bytes can become megabytes of JSON.
        flags.read.poll_records_max = 1;
    }
    RecordDecoder decoder(registry);
    const RecordSink print = [&](const auto& records, Duration) {
        return print_consumed(records, {}, flags, decoder);
    };
    const SharedSink print_shared = [&](const auto& records, const auto& delivery_counts) {
        return print_consumed(records, delivery_counts, flags, decoder);
    };
    return decoder.finish(is_shared ? work_on_records(flags.read, flags.share, print_shared)
                                    : read_records("consume", flags.read, print));
}

void add_output_flags(CLI::App& command, ConsumeFlags& flags) {
    command.add_flag("--json",
                     flags.is_json,
                     "Print each record with all its fields as a JSON object");
    command.add_flag("--print-key", flags.prints_key, "Print the key before the value");
    command.add_text(
        "--key-separator TEXT",
        [&flags](const std::string& text) {
            flags.key_separator = text;
            flags.prints_key = true;
        },
        "Text between key and value (default: tab); implies --print-key");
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
        ->add_option("--timeout,--timeout-ms MS",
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
                     "read_uncommitted: all records. read_committed: skip aborted records, and "
                     "stop at the first open transaction")
        ->capture_default_str()
        ->check(CLI::IsMember({"read_uncommitted", "read_committed"}));
    add_member_flags(*command, flags->read.member);
    add_share_flags(*command, flags->share);
    add_output_flags(*command, *flags);
    add_client_flags(*command, flags->read.client);
    command->footer(
        "Examples:\n"
        "  glasslog consume orders --from-beginning --exit-at-end\n"
        "  glasslog consume orders --partition 0 --offset 100 --max-messages 10 --json\n"
        "  glasslog consume orders --group billing --from-beginning --print-rebalances\n"
        "  glasslog consume 'orders.*' --regex --group audit --group-protocol consumer\n"
        "  glasslog consume jobs --share workers\n"
        "  glasslog consume orders --from-beginning --isolation-level read_committed\n"
        "  glasslog consume orders --schema-registry http://localhost:8081\n"
        "  glasslog consume orders --print-timestamp --key-separator :");
    command->callback([flags, &action] { action = [flags] { return run(*flags); }; });
}

}  // namespace glasslog::cli
