// glasslog txn copy: copies a topic exactly once, with client::Processor.

#include "cli/client/consume/reading.hpp"
#include "cli/client/txn/flags.hpp"
#include "cli/common/commands.hpp"
#include "cli/common/json.hpp"
#include "core/client/admin/admin.hpp"
#include "core/client/transaction/processor.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <utility>

namespace glasslog::cli {
namespace {

using client::ClientError;
using Records = std::vector<client::ConsumedRecord>;

constexpr const char* copy_command = "txn copy";
constexpr std::uint64_t default_transaction_records = 1000;
constexpr Duration copy_poll_wait = Duration::milliseconds(200);
constexpr Duration join_notice_delay = Duration::seconds(5);
constexpr Duration failure_backoff = Duration::milliseconds(100);

// A rebalance or a timeout also causes errors that are not retriable, but not without progress
// in between.
constexpr int rejection_count_max = 10;
constexpr Duration rejection_memory = Duration::seconds(600);

struct CopyFlags {
    ReadFlags source;
    std::string target;
    TransactionFlags transaction;
    std::string compression = "none";
    bool is_json = false;
};

class Copy {
public:
    Copy(Session& session, const CopyFlags& flags, const client::ProcessorConfig& config)
        : session_(session),
          flags_(flags),
          config_(config),
          processor_(session.runtime(), session.config(), config) {}

    ExitCode run();

private:
    Expected<void, ClientError> prepare();
    Expected<void, ClientError> loop();
    Expected<void, ClientError> copy_once();
    Expected<void, ClientError> write(client::ConsumedRecord record);
    bool is_at_end() const;
    void explain_wait();
    void report_resets();
    void report() const;

    Instant now() const { return session_.runtime().clock.now(); }

    Session& session_;
    const CopyFlags& flags_;
    const client::ProcessorConfig& config_;
    client::Processor processor_;
    client::GroupOffsets ends_;  // for --exit-at-end
    bool keeps_partitions_ = false;
    Instant join_notice_at_;
    std::uint64_t record_count_ = 0;
    std::uint64_t transaction_count_ = 0;
    std::uint64_t reset_count_ = 0;
    TruncationNotice truncation_notice_;
    bool has_doubts_ = false;  // a failed commit may have succeeded
    bool is_interrupted_ = false;
};

Expected<void, ClientError> Copy::prepare() {
    client::Admin admin(session_.runtime(), session_.config());
    const auto describe = [&](const std::string& name) {
        return session_.wait<client::TopicView>(
            [&](auto done) { admin.describe_topic(name, std::move(done)); });
    };
    const auto source = TRY(describe(flags_.source.topic));
    const auto target = TRY(describe(flags_.target));
    keeps_partitions_ = source.partitions.size() == target.partitions.size();
    if (!flags_.source.stops_at_end) return {};
    std::vector<client::TopicPartition> partitions;
    for (const auto& [index, partition] : source.partitions)
        partitions.push_back({source.name, index});
    const auto ends = TRY(session_.wait<std::vector<client::ListedOffset>>(
        [&](auto done) { admin.list_stable_offsets(partitions, std::move(done)); }));
    lower_ends(ends_, ends);
    return {};
}

Expected<void, ClientError> Copy::write(client::ConsumedRecord record) {
    const auto has_room = [this] {
        return processor_.producer().buffered_bytes() < config_.producer.buffer_bytes_max / 2;
    };
    if (!has_room()) session_.node().run_until(has_room);
    client::NewRecord copy;
    copy.topic = flags_.target;
    if (keeps_partitions_) copy.partition = record.partition.partition;
    copy.key = std::move(record.key);
    copy.value = std::move(record.value);
    copy.headers = std::move(record.headers);
    if (record.timestamp.milliseconds() >= 0) copy.timestamp = record.timestamp;
    return processor_.produce(std::move(copy));
}

// Copies the records of one transaction.
Expected<void, ClientError> Copy::copy_once() {
    const auto records_max = static_cast<std::size_t>(
        flags_.transaction.records_max.value_or(default_transaction_records));
    Records records = TRY(session_.wait<Records>(
        [&](auto done) { processor_.poll(records_max, copy_poll_wait, std::move(done)); }));
    for (client::ConsumedRecord& record : records)
        TRY(write(std::move(record)));
    TRY(session_.wait<void>([&](auto done) { processor_.commit(std::move(done)); }));
    record_count_ += records.size();
    if (!records.empty()) ++transaction_count_;
    return {};
}

// Call this only after a commit, when the positions are the committed offsets.
bool Copy::is_at_end() const {
    const client::GroupConsumer& member = processor_.consumer();
    if (!flags_.source.stops_at_end || member.assignment().empty()) return false;
    return std::ranges::all_of(ends_, [&member](const auto& end) {
        return !member.assignment().contains(end.first) ||
               member.consumer().position(end.first).value_or(no_offset) >= end.second;
    });
}

void Copy::explain_wait() {
    if (!processor_.consumer().assignment().empty()) join_notice_at_ = Instant::never();
    if (now() < join_notice_at_) return;
    join_notice_at_ = Instant::never();
    fmt::print(stderr,
               "glasslog {0}: has no partitions yet\n"
               "  a crashed member keeps its partitions until its session expires "
               "(--session-timeout)\n  see: glasslog group describe {1}\n",
               copy_command,
               config_.group.group_id);
}

void Copy::report_resets() {
    if (truncation_notice_.check(copy_command, processor_.consumer().consumer()))
        ignore(prepare(), "the ends stay as they are");
    const std::uint64_t count = processor_.consumer().consumer().counters().reset_count;
    if (std::exchange(reset_count_, count) == count) return;
    fmt::print(stderr,
               "glasslog {}: the next records of {} were deleted, or the topic was created again; "
               "continuing at its earliest record\n",
               copy_command,
               flags_.source.topic);
}

Expected<void, ClientError> Copy::loop() {
    join_notice_at_ = now() + join_notice_delay;
    std::string last_failure;
    Instant rejected_at;
    for (int rejection_count = 0; !is_interrupted_;) {
        const std::uint64_t count_before = record_count_;
        const auto copied = copy_once();
        report_resets();
        if (copied && is_at_end()) break;
        explain_wait();
        if (record_count_ > count_before) {
            rejection_count = 0;
            last_failure.clear();
        }
        if (copied) continue;
        const client::TransactionState state = processor_.producer().transaction_state();
        has_doubts_ = has_doubts_ || state == client::TransactionState::in_doubt;
        if (!is_retriable(copied.error())) {
            const bool is_new = now() - rejected_at > rejection_memory;
            rejected_at = now();
            rejection_count = is_new ? 1 : rejection_count + 1;
        }
        const bool has_started = state != client::TransactionState::uninitialized;
        if (processor_.is_fenced() || rejection_count >= (has_started ? rejection_count_max : 1))
            return copied;
        const std::string failure = copied.error().text();
        if (std::exchange(last_failure, failure) != failure)
            fmt::print(stderr, "glasslog {}: {}; retrying\n", copy_command, failure);
        session_.pause(failure_backoff);
    }
    return {};
}

void Copy::report() const {
    if (flags_.is_json) {
        const Json json{{"records", record_count_},
                        {"transactions", transaction_count_},
                        {"is_lower_bound", has_doubts_}};
        return fmt::print("{}\n", to_text(json));
    }
    fmt::print("copied {}{} in {}\n",
               has_doubts_ ? "at least " : "",
               counted(record_count_, "record"),
               counted(transaction_count_, "transaction"));
}

ExitCode Copy::run() {
    if (const auto ready = prepare(); !ready)
        return fail(copy_command, ready.error(), flags_.source.client);
    session_.node().on_terminate([this] { is_interrupted_ = true; });
    const auto result = loop();
    ignore(session_.wait<void>([this](auto done) { processor_.close(std::move(done)); }),
           "the coordinator aborts a transaction that stays open");
    report();
    std::fflush(stdout);
    if (!result) return fail(copy_command, result.error(), flags_.source.client);
    return is_interrupted_ ? ExitCode::interrupted : ExitCode::done;
}

Expected<client::ProcessorConfig, InputError> processor_config(const CopyFlags& flags) {
    if (flags.source.topic == flags.target) {
        return Unexpected{
            InputError{"--to", "is the topic of --from", {}, "such a copy would never end"}};
    }
    client::ProcessorConfig config;
    config.subscription.topics.insert(flags.source.topic);
    config.group = TRY(member_config(flags.source));
    TRY(apply_transaction_flags(flags.transaction, config.producer));
    config.producer.compression = protocol::compression_named(flags.compression).value();
    config.producer.request_bytes_max = config.producer.buffer_bytes_max / 2;  // the topic decides
    return config;
}

ExitCode run_copy(const CopyFlags& flags) {
    auto cluster = cluster_config(flags.source.client);
    if (!cluster) return complain(copy_command, cluster.error());
    const auto config = processor_config(flags);
    if (!config) return complain(copy_command, config.error());
    // A member of a classic group finds new partitions only in the metadata.
    cluster->metadata_age_max = Duration::seconds(10);
    Session session(*cluster);
    return Copy(session, flags, *config).run();
}

}  // namespace

void add_copy_command(CLI::App& txn, Action& action) {
    CLI::App* command =
        txn.add_subcommand("copy", "Copy the committed records of a topic exactly once");
    auto flags = std::make_shared<CopyFlags>();
    flags->source.is_from_beginning = true;
    command->add_option("--from TOPIC", flags->source.topic, "The topic to read")->required();
    command
        ->add_option("--to TOPIC",
                     flags->target,
                     "The topic to write. If it has as many partitions, records keep theirs; "
                     "otherwise the key selects it")
        ->required();
    command
        ->add_option("--group,-g NAME",
                     flags->source.member.group,
                     "The consumer group that stores the progress; its members share the work, "
                     "each with its own transactional id")
        ->required();
    add_transaction_flags(*command,
                          flags->transaction,
                          fmt::format("The most records in one transaction (default: {})",
                                      default_transaction_records))
        ->required();
    command->add_flag("--exit-at-end,-e",
                      flags->source.stops_at_end,
                      "Exit after the records of the assigned partitions that were committed when "
                      "the command started");
    command
        ->add_option("--compression,-z CODEC",
                     flags->compression,
                     "Compression of the copies: none, gzip, snappy, lz4 or zstd")
        ->capture_default_str()
        ->check(CLI::IsMember({"none", "gzip", "snappy", "lz4", "zstd"}));
    add_protocol_flags(*command, flags->source.member);
    command->add_flag("--json", flags->is_json, "Print the summary as a JSON object");
    add_client_flags(*command, flags->source.client, {.produces = true, .consumes = true});
    command->footer(
        "Each transaction has the copies and the offsets of the group. After a crash, run\n"
        "the same command again. Read the copy with --isolation-level read_committed.\n"
        "Examples:\n"
        "  glasslog txn copy --from orders --to archive -g copy --transactional-id c1 -e");
    command->callback([flags, &action] { action = [flags] { return run_copy(*flags); }; });
}

}  // namespace glasslog::cli
