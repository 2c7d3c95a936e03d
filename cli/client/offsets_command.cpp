// glasslog offsets: first, last stable and next offset of each partition of a topic.

#include "cli/common/commands.hpp"
#include "cli/common/json.hpp"
#include "cli/common/session.hpp"
#include "core/client/admin/admin.hpp"

#include <fmt/format.h>

#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::cli {
namespace {

struct OffsetsFlags {
    ClientFlags client;
    std::string topic;
    std::optional<std::int32_t> partition;
    std::optional<std::int64_t> time_ms;
    bool is_json = false;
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
        const auto columns = ask();
        if (!columns) return fail("offsets", columns.error(), flags_.client);
        flags_.is_json ? print_json(*columns) : print_text(*columns);
        return ExitCode::done;
    }

private:
    Expected<Columns, client::ClientError> ask() {
        const auto topic = TRY(session_.wait<client::TopicView>(
            [&](auto done) { admin_.describe_topic(flags_.topic, std::move(done)); }));
        std::vector<client::TopicPartition> partitions;
        for (const auto& [index, view] : topic.partitions) {
            if (flags_.partition.value_or(index.value()) == index.value())
                partitions.push_back({flags_.topic, index});
        }
        if (partitions.empty()) {
            return Unexpected{
                client::refused(protocol::WireError::unknown_topic_or_partition,
                                fmt::format("{} has {}",
                                            flags_.topic,
                                            counted(topic.partitions.size(), "partition")))};
        }
        Columns columns;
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

    static void print_json(const Columns& columns) {
        Json all = Json::array();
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
        fmt::print("{}\n", to_text(all));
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
    command->add_option("--partition N", flags->partition, "Only this partition")
        ->check(CLI::NonNegativeNumber);
    command
        ->add_option("--time MS",
                     flags->time_ms,
                     "Also show the offset of the first record at or after this time, in "
                     "milliseconds since 1970 UTC; -1 if no record is that recent")
        ->check(CLI::NonNegativeNumber);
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
