// glasslog offsets: first, last stable and next offset of each partition of a topic.

#include "cli/common/commands.hpp"
#include "cli/common/json.hpp"
#include "cli/common/kafka_format.hpp"
#include "cli/common/leaders.hpp"
#include "cli/common/session.hpp"
#include "cli/common/topic_pattern.hpp"
#include "core/client/admin/admin.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::cli {
namespace {

struct OffsetsFlags {
    ClientFlags client;
    std::string topic;
    std::vector<std::int32_t> partitions;
    std::optional<std::int64_t> time_ms;
    bool is_regex = false;
    bool excludes_internal = false;
    bool is_json = false;
    bool is_kafka_format = false;
};

using Listed = std::vector<client::ListedOffset>;

struct Columns {
    Listed earliest;
    Listed last_stable;
    Listed latest;
    Listed at_time;  // empty without --time
};

class Listing {
public:
    explicit Listing(const OffsetsFlags& flags, SessionConfig config)
        : flags_(flags),
          session_(std::move(config)),
          admin_(session_.runtime(), session_.config()) {}

    ExitCode run() {
        const auto printed = print_all();
        return printed ? ExitCode::done : fail("offsets", printed.error(), flags_.client);
    }

private:
    Expected<std::vector<client::TopicView>, client::ClientError> find_topics() {
        if (!flags_.is_regex) {
            return std::vector{TRY(session_.wait<client::TopicView>(
                [&](auto done) { admin_.describe_topic(flags_.topic, std::move(done)); }))};
        }
        auto topics = TRY(matching_topics(session_, admin_, flags_.topic));
        if (flags_.excludes_internal)
            std::erase_if(topics, [](const auto& one) { return one.is_internal; });
        if (!topics.empty()) return topics;
        return Unexpected{client::refused(protocol::WireError::unknown_topic_or_partition,
                                          fmt::format("no topic matches '{}'", flags_.topic))};
    }

    Expected<void, client::ClientError> print_all() {
        Json json = Json::array();
        const auto topics = TRY(find_topics());
        std::set<client::TopicPartition> all;
        for (const client::TopicView& topic : topics)
            all.merge(TRY(chosen_partitions(topic)));
        const auto offline =
            TRY(without_leader(session_, admin_, std::move(all), flags_.is_kafka_format));
        for (const client::TopicView& topic : topics) {
            auto partitions = TRY(chosen_partitions(topic));
            std::erase_if(partitions, [&](const auto& one) { return offline.contains(one); });
            const Columns columns = TRY(ask({partitions.begin(), partitions.end()}));
            if (flags_.is_json) {
                add_json(columns, json);
            } else if (flags_.is_kafka_format) {
                print_like_kafka(columns.at_time.empty() ? columns.latest : columns.at_time);
            } else {
                if (flags_.is_regex) fmt::print("{}\n", topic.name);
                print_text(columns);
            }
        }
        if (flags_.is_json) fmt::print("{}\n", to_text(json));
        std::fflush(stdout);
        if (offline.empty()) return {};
        return Unexpected{no_leader_error(offline)};
    }

    static void print_like_kafka(const Listed& offsets) {
        for (const client::ListedOffset& one : offsets) {
            if (one.offset != no_offset)
                fmt::print("{}:{}:{}\n", one.partition.topic, one.partition.partition, one.offset);
        }
    }

    Expected<std::set<client::TopicPartition>, client::ClientError> chosen_partitions(
        const client::TopicView& topic) const {
        std::set<client::TopicPartition> partitions;
        for (const auto& [index, view] : topic.partitions) {
            if (flags_.partitions.empty() ||
                std::ranges::count(flags_.partitions, index.value()) > 0)
                partitions.insert({topic.name, index});
        }
        if (!partitions.empty() || flags_.is_regex) return partitions;
        return Unexpected{client::refused(
            protocol::WireError::unknown_topic_or_partition,
            fmt::format("{} has {}", flags_.topic, counted(topic.partitions.size(), "partition")))};
    }

    Expected<Columns, client::ClientError> ask(
        const std::vector<client::TopicPartition>& partitions) {
        Columns columns;
        if (partitions.empty()) return columns;
        columns.earliest = TRY(list(partitions, client::earliest_timestamp));
        columns.last_stable = TRY(session_.wait<Listed>(
            [&](auto done) { admin_.list_stable_offsets(partitions, std::move(done)); }));
        columns.latest = TRY(list(partitions, client::latest_timestamp));
        if (flags_.time_ms.has_value()) columns.at_time = TRY(list(partitions, *flags_.time_ms));
        return columns;
    }

    Expected<Listed, client::ClientError> list(
        const std::vector<client::TopicPartition>& partitions, std::int64_t timestamp) {
        return session_.wait<Listed>(
            [&](auto done) { admin_.list_offsets(partitions, timestamp, std::move(done)); });
    }

    static void print_text(const Columns& columns) {
        const bool has_time = !columns.at_time.empty();
        fmt::print("{:>9} {:>12} {:>12} {:>12}{}\n",
                   "PARTITION",
                   "EARLIEST",
                   "LAST STABLE",
                   "LATEST",
                   has_time ? fmt::format(" {:>12}", "AT TIME") : "");
        for (std::size_t i = 0; i < columns.latest.size(); ++i) {
            fmt::print("{:>9} {:>12} {:>12} {:>12}{}\n",
                       columns.latest[i].partition.partition,
                       columns.earliest[i].offset,
                       columns.last_stable[i].offset,
                       columns.latest[i].offset,
                       has_time ? fmt::format(" {:>12}", columns.at_time[i].offset) : "");
        }
    }

    static void add_json(const Columns& columns, Json& all) {
        for (std::size_t i = 0; i < columns.latest.size(); ++i) {
            Json one;
            one["topic"] = columns.latest[i].partition.topic;
            one["partition"] = columns.latest[i].partition.partition.value();
            one["earliest"] = columns.earliest[i].offset.value();
            one["last_stable"] = columns.last_stable[i].offset.value();
            one["latest"] = columns.latest[i].offset.value();
            if (!columns.at_time.empty()) one["at_time"] = columns.at_time[i].offset.value();
            all.push_back(std::move(one));
        }
    }

    const OffsetsFlags& flags_;
    Session session_;
    client::Admin admin_;
};

ExitCode run(const OffsetsFlags& flags) {
    auto config = cluster_config(flags.client);
    if (!config) return complain("offsets", config.error());
    return Listing(flags, std::move(*config)).run();
}

}  // namespace

void add_offsets_command(CLI::App& app, Action& action) {
    CLI::App* command =
        app.add_subcommand("offsets", "Show the first and the next offset of each partition");
    auto flags = std::make_shared<OffsetsFlags>();
    command->add_option("topic,--topic", flags->topic, "Name of the topic (or --topic NAME)")
        ->required();
    command->add_option("--partition N", flags->partitions, "Only this partition; can be repeated")
        ->one_value_each()
        ->check(CLI::NonNegativeNumber);
    command
        ->add_option("--time MS",
                     flags->time_ms,
                     "Also show the offset of the first record at or after this time, in "
                     "milliseconds since 1970 UTC; -1 if no record is that recent. As MS, -1 means "
                     "the end, -2 the start and -3 the record with the highest timestamp")
        ->check(CLI::Range(client::max_timestamp, INT64_MAX));
    add_regex_flag(*command, flags->is_regex);
    command->add_flag("--exclude-internal",
                      flags->excludes_internal,
                      "With --regex, leave out internal topics");
    add_kafka_format_flag(*command, flags->is_kafka_format, "kafka-get-offsets");
    command->add_flag("--json", flags->is_json, "Print a JSON array");
    add_client_flags(*command, flags->client);
    command->footer(
        "LAST STABLE is where read_committed stops: the start of the first open\n"
        "transaction, or else LATEST. LATEST minus EARLIEST can exceed the number of\n"
        "records: markers of transactions have offsets, and compaction leaves gaps.\n"
        "Examples:\n"
        "  glasslog offsets orders\n"
        "  glasslog offsets orders --time 1767225600000 --json");
    command->callback([flags, &action] { action = [flags] { return run(*flags); }; });
}

}  // namespace glasslog::cli
