// glasslog produce: sends each line of standard input as a record.

#include "cli/admin/replicas/selection.hpp"
#include "cli/client/schema/encoding.hpp"
#include "cli/client/txn/flags.hpp"
#include "cli/common/commands.hpp"
#include "cli/common/json.hpp"
#include "cli/common/kafka_format.hpp"
#include "cli/common/session.hpp"
#include "core/base/text/parse.hpp"
#include "core/client/producer/producer.hpp"
#include "core/os/process.hpp"

#include <fmt/format.h>

#include <cstdio>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <unistd.h>
#include <utility>
#include <vector>

namespace glasslog::cli {
namespace {

struct ProduceFlags {
    ClientFlags client;
    std::string topic;
    std::string key_separator;
    std::string headers_end = "\t";
    std::string header_separator = ",";
    std::string header_sign = ":";
    std::optional<std::string> null_marker;
    std::vector<std::string> headers;  // name=value
    std::optional<std::int32_t> partition;
    std::string acks = "all";
    std::string compression = "none";
    bool is_plain = false;  // --no-idempotent
    std::size_t batch_bytes = 16 * 1024;
    std::int64_t linger_ms = 5;
    std::int64_t delivery_timeout_ms = 120'000;
    TransactionFlags transaction;
    SchemaFlags schemas;
    bool aborts = false;
    bool is_json = false;
    bool is_quiet = false;
    bool parses_headers = false;
    bool is_strict = false;
    bool is_round_robin = false;
    bool creates_topic = false;
    bool is_kafka_format = false;
};

constexpr std::size_t read_bytes = 64 * 1024;
constexpr std::size_t line_bytes_max = 16 * 1024 * 1024;
constexpr Duration idle_wait = Duration::milliseconds(20);
constexpr Duration last_flush_time_max = Duration::seconds(3);
constexpr Duration stall_check_interval = Duration::seconds(1);

Expected<void, InputError> check_transaction_flags(const ProduceFlags& flags) {
    const TransactionFlags& transaction = flags.transaction;
    if (!transaction.id && (transaction.timeout_ms || transaction.records_max || flags.aborts)) {
        return Unexpected{InputError{"--transactional-id",
                                     "missing, but another option needs it",
                                     {},
                                     "add --transactional-id ID"}};
    }
    if (transaction.id && (flags.is_plain || flags.acks == "0" || flags.acks == "1")) {
        return Unexpected{InputError{"--transactional-id",
                                     "needs idempotence and --acks all",
                                     {},
                                     "remove --no-idempotent and --acks"}};
    }
    return {};
}

Expected<client::ProducerConfig, InputError> producer_config(const ProduceFlags& flags) {
    client::ProducerConfig config;
    TRY(check_transaction_flags(flags));
    TRY(apply_transaction_flags(flags.transaction, config));
    if (flags.acks == "0") config.acks = client::Acks::none;
    if (flags.acks == "1") config.acks = client::Acks::leader;
    for (const std::string& header : flags.headers) {
        if (header.find('=') != std::string::npos) continue;
        return Unexpected{InputError{"--header",
                                     fmt::format("'{}' has no value", header),
                                     "name=value, for example source=shell",
                                     {}}};
    }
    if (flags.is_plain) config.idempotence = client::Idempotence::off;
    config.compression = protocol::compression_named(flags.compression).value();
    config.batch_bytes = flags.batch_bytes;
    config.linger = Duration::milliseconds(flags.linger_ms);
    config.delivery_timeout = Duration::milliseconds(flags.delivery_timeout_ms);
    config.blocking_time_max = std::min(config.blocking_time_max, config.delivery_timeout);
    config.request_bytes_max = std::max(config.request_bytes_max, flags.batch_bytes * 2);
    return config;
}

// Removes and returns the text before the separator, if the line has one.
std::optional<std::string_view> take_field(std::string_view& line, std::string_view separator) {
    const std::size_t end = separator.empty() ? line.npos : line.find(separator);
    if (end == line.npos) return std::nullopt;
    return std::exchange(line, line.substr(end + separator.size())).substr(0, end);
}

std::optional<Bytes> unless_null(std::string_view text, const ProduceFlags& flags) {
    if (text == flags.null_marker) return std::nullopt;
    return Bytes::copy_of(as_bytes(text));
}

// text: "NAME:VALUE,NAME:VALUE" (KIP-798). The error says what is wrong with a header.
Expected<std::vector<client::Header>, std::string> headers_in(std::string_view text,
                                                              const ProduceFlags& flags) {
    std::vector<client::Header> headers;
    if (text == flags.null_marker) return headers;
    while (!text.empty()) {
        const auto first = take_field(text, flags.header_separator);
        std::string_view pair = first ? *first : std::exchange(text, {});
        const auto name = take_field(pair, flags.header_sign);
        if (!name && flags.is_strict)
            return Unexpected{
                fmt::format("has a header without the separator '{}'", flags.header_sign)};
        if (name.value_or(pair) == flags.null_marker)
            return Unexpected{std::string("has a header whose name is null")};
        headers.push_back(
            {std::string(name.value_or(pair)), name ? unless_null(pair, flags) : std::nullopt});
    }
    return headers;
}

// Splits standard input into lines.
class LineReader {
public:
    // Reads available input, waiting at most `patience`. Returns false at the end of input, on an
    // error, and when a line is longer than line_bytes_max.
    bool read(Duration patience) {
        if (!os::wait_readable({STDIN_FILENO}, patience).has_value()) return true;
        const auto chunk = os::read_some(STDIN_FILENO, read_bytes);
        if (!chunk) error_ = chunk.error();
        if (!chunk || chunk->empty()) return false;
        text_.erase(0, at_);
        at_ = 0;
        text_ += as_text(chunk->view());
        if (text_.size() <= line_bytes_max) return true;
        error_ = IoError{IoCode::full,
                         "standard input",
                         0,
                         fmt::format("a line has more than {} bytes", line_bytes_max)};
        text_.clear();
        return false;
    }

    // The next complete line; at the end of input, also a last line without a newline.
    std::optional<std::string_view> next(bool is_at_end) {
        const std::size_t newline = text_.find('\n', at_);
        if (newline == std::string::npos && (!is_at_end || at_ == text_.size())) return {};
        const std::size_t end = std::min(newline, text_.size());
        const std::string_view line = std::string_view(text_).substr(at_, end - at_);
        at_ = std::min(end + 1, text_.size());
        return line;
    }

    const std::optional<IoError>& error() const { return error_; }

private:
    std::optional<IoError> error_;
    std::string text_;
    std::size_t at_ = 0;
};

class Production {
public:
    Production(Session& session,
               const ProduceFlags& flags,
               const client::ProducerConfig& config,
               RecordEncoder& encoder)
        : session_(session),
          flags_(flags),
          config_(config),
          encoder_(encoder),
          producer_(session.runtime(), session.config(), config) {}

    ExitCode run() {
        const auto ready = find_topic();
        if (!ready) return fail("produce", ready.error(), flags_.client);
        if (!encoder_.resolve(flags_.topic)) return ExitCode::failed;
        if (!flags_.is_quiet) fmt::print(stderr, "{}", encoder_.summary());
        if (const auto begun = init_transactions(); !begun)
            return fail("produce", begun.error(), flags_.client);
        session_.node().on_terminate([this] { is_interrupted_ = true; });
        check_for_stall_later();
        prompt();
        for (bool has_more = true; has_more && may_continue();) {
            has_more = reader_.read(idle_wait);
            // Ctrl-C also ends the input of a pipe. Taken for its end, it would commit a part.
            if (!has_more && session_.node().is_terminating()) is_interrupted_ = true;
            while (const auto line = reader_.next(!has_more)) {
                if (!may_continue() || !produce(*line)) break;
                prompt();
                if (line_count_ - ended_count_ == flags_.transaction.records_max) end_transaction();
            }
            pump();
        }
        is_transactional() ? end_transaction() : finish();
        throttle_notice_.check("produce", producer_.cluster());
        if (is_transactional()) report_transactions();
        return report();
    }

private:
    Instant now() const { return session_.runtime().clock.now(); }

    bool is_transactional() const { return config_.transactional_id.has_value(); }

    // A transaction that is interrupted waits for its records, and is then aborted.
    bool is_cut_short() const { return is_interrupted_ && !is_transactional(); }

    void prompt() const {
        if (!flags_.is_kafka_format || !is_at_terminal_) return;
        std::fputs(">", stdout);
        std::fflush(stdout);
    }

    bool may_continue() const {
        return !error_ && !is_interrupted_ && !reader_.error() && !has_invalid_line_;
    }

    Expected<void, client::ClientError> init_transactions() {
        if (!is_transactional()) return {};
        TRY(session_.wait<void>([&](auto done) { producer_.init_transactions(std::move(done)); }));
        return {};
    }

    // Commits the open transaction, if all input so far was read and delivered.
    void end_transaction() {
        if (line_count_ == ended_count_) return;
        if (may_continue()) finish();
        ended_count_ = line_count_;
        if (!may_continue() || flags_.aborts) return abort_transaction();
        const auto committed =
            session_.wait<void>([&](auto done) { producer_.commit_transaction(std::move(done)); });
        if (committed) {
            committed_count_ = line_count_;
            ++commit_count_;
            return;
        }
        error_ = committed.error();
        if (!is_in_doubt()) abort_transaction();
    }

    // Brokers return the same errors after a timeout and after fencing.
    void abort_transaction() {
        using protocol::WireError;
        const bool is_rejected = error_ && (error_->code == WireError::producer_fenced ||
                                            error_->code == WireError::invalid_producer_epoch ||
                                            error_->code == WireError::invalid_txn_state);
        const bool has_error = error_.has_value();
        const auto aborted =
            session_.wait<void>([&](auto done) { producer_.abort_transaction(std::move(done)); });
        // The records that the abort has discarded report an error, which is expected.
        if (!has_error) error_.reset();
        if (!aborted && (is_rejected || !has_error)) error_ = aborted.error();
        const bool is_late = now() - opened_at_ >= config_.transaction_timeout;
        if (!is_rejected || !is_late) return;
        error_ = client::refused(WireError::invalid_producer_epoch,
                                 fmt::format("the coordinator has aborted the transaction, which "
                                             "was open for more than {}",
                                             config_.transaction_timeout));
    }

    bool is_in_doubt() const {
        return producer_.transaction_state() == client::TransactionState::in_doubt;
    }

    void report_transactions() const {
        if (flags_.is_quiet && may_continue()) return;
        std::string rest;
        if (const std::uint64_t count = line_count_ - committed_count_; count > 0)
            rest = fmt::format(", {} {}",
                               counted(count, "record"),
                               is_in_doubt() ? "in doubt" : "aborted");
        fmt::print(stderr,
                   "{} committed in {}{}\n",
                   counted(committed_count_, "record"),
                   counted(commit_count_, "transaction"),
                   rest);
    }

    Expected<void, client::ClientError> find_topic() {
        if (flags_.creates_topic) TRY(session_.request_topic(flags_.topic));
        producer_.cluster().watch(flags_.topic);
        const auto known =
            session_.wait<void>([&](auto done) { producer_.cluster().refresh(std::move(done)); });
        if (!known) return known;
        const client::TopicView* const topic = producer_.cluster().view().find_topic(flags_.topic);
        using protocol::WireError;
        const WireError error =
            topic == nullptr ? WireError::unknown_topic_or_partition : topic->error;
        if (error != WireError::none) return Unexpected{client::refused(error, flags_.topic)};
        partition_count_ = std::max<std::size_t>(topic->partitions.size(), 1);
        const bool has_partition = !flags_.partition.has_value() ||
                                   topic->partitions.contains(PartitionIndex{*flags_.partition});
        if (has_partition) {
            warn_of_outages(*topic, partitions_in_outage());
            return {};
        }
        return Unexpected{
            client::refused(WireError::unknown_topic_or_partition,
                            fmt::format("{} has {}",
                                        flags_.topic,
                                        counted(topic->partitions.size(), "partition")))};
    }

    std::set<PartitionIndex> partitions_in_outage() {
        std::set<PartitionIndex> found;
        const client::TopicView* const topic = producer_.cluster().view().find_topic(flags_.topic);
        if (topic == nullptr) return found;
        for (const auto& [index, partition] : topic->partitions) {
            if (producer_.cluster().outage_of({topic->name, index})) found.insert(index);
        }
        return found;
    }

    // Records wait for a leader until the delivery timeout, which is long.
    void warn_of_outages(const client::TopicView& topic, const std::set<PartitionIndex>& suspects) {
        for (const PartitionIndex index : suspects) {
            const bool is_used = !flags_.partition || PartitionIndex{*flags_.partition} == index;
            const auto outage = producer_.cluster().outage_of({topic.name, index});
            if (!is_used || !outage || !warned_.insert(index).second) continue;
            fmt::print(stderr,
                       "glasslog produce: {}; records for this partition wait at most {} ms\n"
                       "  restart the nodes that are down; if none is, see: glasslog status\n",
                       *outage,
                       flags_.delivery_timeout_ms);
        }
    }

    // The producer retries silently. If records wait for a whole interval and no record is
    // acknowledged, this prints the likely reason. An outage must last as long, because a request
    // that times out also closes the connection to a leader that only waits for its followers.
    void check_for_stall_later() {
        const runtime::Runtime runtime = session_.runtime();
        const auto check = [this, before = producer_.counters(), earlier = partitions_in_outage()] {
            throttle_notice_.check("produce", producer_.cluster());
            const bool was_waiting = before.record_count > before.acked_count + before.failed_count;
            std::set<PartitionIndex> suspects = partitions_in_outage();
            std::erase_if(suspects, [&](PartitionIndex one) { return !earlier.contains(one); });
            if (was_waiting && producer_.counters().acked_count == before.acked_count)
                producer_.cluster().refresh(
                    [this, suspects](const auto&) { explain_stall(suspects); });
            check_for_stall_later();
        };
        stall_timer_ =
            runtime.executor.at(runtime.clock.now() + config_.linger + stall_check_interval, check);
    }

    void explain_stall(const std::set<PartitionIndex>& suspects) {
        const client::TopicView* const topic = producer_.cluster().view().find_topic(flags_.topic);
        if (topic == nullptr) return;
        warn_of_outages(*topic, suspects);
        if (config_.acks != client::Acks::all) return;
        for (const auto& [index, partition] : topic->partitions) {
            const bool is_used = !flags_.partition || PartitionIndex{*flags_.partition} == index;
            const bool is_complete = partition.isr.size() == partition.replicas.size();
            if (!is_used || is_complete || !warned_.insert(index).second) continue;
            fmt::print(
                stderr,
                "glasslog produce: records are waiting, at most {} ms; {}-{} has replicas {}, in "
                "sync: {}\n"
                "  acks=all needs min.insync.replicas in sync; see: glasslog topic describe {}\n",
                flags_.delivery_timeout_ms,
                topic->name,
                index,
                nodes_text(partition.replicas),
                nodes_text(partition.isr),
                topic->name);
        }
    }

    std::optional<client::NewRecord> record_of(std::string_view line) const {
        client::NewRecord record;
        record.topic = flags_.topic;
        if (flags_.partition.has_value()) record.partition = PartitionIndex{*flags_.partition};
        if (flags_.is_round_robin)
            record.partition =
                PartitionIndex(static_cast<std::int32_t>(line_count_ % partition_count_));
        if (flags_.is_kafka_format && line.ends_with('\r')) line.remove_suffix(1);
        if (flags_.parses_headers) {
            const auto headers = take_field(line, flags_.headers_end);
            if (!headers && flags_.is_strict)
                return reject_line(lacking("headers", flags_.headers_end));
            auto parsed = headers_in(headers.value_or(""), flags_);
            if (!parsed) return reject_line(parsed.error());
            record.headers = std::move(*parsed);
        }
        if (!flags_.key_separator.empty()) {
            const auto key = take_field(line, flags_.key_separator);
            if (!key && flags_.is_strict) return reject_line(lacking("key", flags_.key_separator));
            if (key) record.key = unless_null(*key, flags_);
        }
        record.value = unless_null(line, flags_);
        for (const std::string& header : flags_.headers) {
            const std::size_t equals = std::min(header.find('='), header.size());
            client::Header added{.key = header.substr(0, equals), .value = {}};
            if (equals < header.size())
                added.value = Bytes::copy_of(as_bytes(std::string_view(header).substr(equals + 1)));
            record.headers.push_back(std::move(added));
        }
        return record;
    }

    static std::string lacking(std::string_view part, std::string_view separator) {
        return fmt::format("has no {}, because it lacks the separator '{}'", part, separator);
    }

    std::nullopt_t reject_line(const std::string& problem) const {
        fmt::print(stderr, "glasslog produce: line {} {}\n", line_count_ + 1, problem);
        return std::nullopt;
    }

    bool produce(std::string_view line) {
        for (;;) {
            std::optional<client::NewRecord> record = record_of(line);
            has_invalid_line_ = !record || !encoder_.encode(*record, line_count_ + 1);
            if (has_invalid_line_) return false;
            const auto taken = producer_.produce(
                std::move(*record),
                [this, number = line_count_ + 1](
                    const Expected<client::RecordPlace, client::ClientError>& at) {
                    if (!at && !error_.has_value()) error_ = at.error();
                    if (at && flags_.is_json) print(number, *at);
                });
            if (taken) {
                if (line_count_ == ended_count_) opened_at_ = now();
                ++line_count_;
                return true;
            }
            if (taken.error().cause != client::Cause::full) {
                error_ = taken.error();
                return false;
            }
            // Waits until half of the buffer is free.
            session_.node().run_until([this] {
                return producer_.buffered_bytes() < config_.buffer_bytes_max / 2 ||
                       error_.has_value() || is_cut_short();
            });
            if (error_.has_value() || is_cut_short()) return false;
        }
    }

    void print(std::uint64_t number, const client::RecordPlace& at) const {
        Json json;
        json["line"] = number;
        json["partition"] = at.partition.partition.value();
        json["offset"] = at.offset.value();
        if (const auto id = encoder_.id_of(RecordPart::key)) json["key_schema_id"] = id->value();
        if (const auto id = encoder_.id_of(RecordPart::value))
            json["value_schema_id"] = id->value();
        fmt::print("{}\n", to_line(json));
        std::fflush(stdout);
    }

    // Runs ready events, or waits up to a millisecond for the next one.
    void pump() {
        bool has_run = false;
        ignore(session_.node().run_until([&has_run] { return std::exchange(has_run, true); },
                                         Duration::milliseconds(1)),
               "time is its end");
    }

    // Records that wait in a batch are still sent after Ctrl-C, but not for long.
    void finish() {
        is_flushed_ = false;
        producer_.flush([this] { is_flushed_ = true; });
        ignore(session_.node().run_until([this] { return is_flushed_ || is_cut_short(); }),
               "only a signal ends it");
        if (!is_flushed_)
            ignore(session_.node().run_until([this] { return is_flushed_; }, last_flush_time_max),
                   "report() counts what is left");
    }

    ExitCode report() const {
        const client::ProducerCounters& counters = producer_.counters();
        if (reader_.error()) {
            fmt::print(stderr,
                       "glasslog produce: cannot read the input: {}\n",
                       reader_.error()->text());
            return ExitCode::failed;
        }
        if (is_transactional()) {
            if (error_.has_value()) return fail("produce", *error_, flags_.client);
            if (has_invalid_line_) return ExitCode::failed;
            return is_interrupted_ ? ExitCode::interrupted : ExitCode::done;
        }
        if (error_.has_value()) {
            fmt::print(stderr,
                       "glasslog produce: {} acknowledged, {} failed\n",
                       counted(counters.acked_count, "record"),
                       counters.failed_count);
            return fail("produce", *error_, flags_.client);
        }
        if (!flags_.is_quiet || has_invalid_line_) {
            fmt::print(stderr,
                       "{} {} in {}, {} bytes\n",
                       counted(counters.acked_count, "record"),
                       config_.acks == client::Acks::none ? "sent" : "acknowledged",
                       counted(counters.batch_count, "batch"),
                       counters.batch_bytes);
        }
        if (!is_flushed_)
            fmt::print(stderr,
                       "glasslog produce: interrupted; {} may not have arrived\n",
                       counted(line_count_ - counters.acked_count, "record"));
        if (is_interrupted_) return ExitCode::interrupted;
        return has_invalid_line_ ? ExitCode::failed : ExitCode::done;
    }

    Session& session_;
    const ProduceFlags& flags_;
    client::ProducerConfig config_;
    RecordEncoder& encoder_;
    client::Producer producer_;
    std::optional<client::ClientError> error_;
    LineReader reader_;
    std::uint64_t line_count_ = 0;
    std::uint64_t ended_count_ = 0;      // lines before the open transaction
    std::uint64_t committed_count_ = 0;  // lines
    std::uint64_t commit_count_ = 0;
    std::size_t partition_count_ = 1;
    Instant opened_at_;
    bool is_at_terminal_ = ::isatty(STDIN_FILENO) != 0 && ::isatty(STDOUT_FILENO) != 0;
    bool is_interrupted_ = false;
    bool is_flushed_ = false;
    bool has_invalid_line_ = false;    // it does not fit its schema
    std::set<PartitionIndex> warned_;  // each partition is reported once
    ThrottleNotice throttle_notice_;
    runtime::Timer stall_timer_;
};

ExitCode run(const ProduceFlags& flags) {
    auto cluster = cluster_config(flags.client);
    if (!cluster) return complain("produce", cluster.error());
    const auto config = producer_config(flags);
    if (!config) return complain("produce", config.error());
    RecordEncoder encoder;
    if (const auto valid = encoder.configure(flags.schemas, cluster->request_timeout); !valid)
        return complain("produce", valid.error());
    cluster->client_id = flags.client.client_id.value_or("console-producer");
    cluster->metadata_age_max = Duration::seconds(10);
    Session session(*cluster);
    Production production(session, flags, *config, encoder);
    return production.run();
}

void add_transactional_flags(CLI::App& command, ProduceFlags& flags) {
    add_transaction_flags(command,
                          flags.transaction,
                          "Commit after every N records (default: only at the end of input). An "
                          "error or Ctrl-C aborts the open transaction");
    command.add_flag("--abort", flags.aborts, "Abort each transaction after writing its records");
}

constexpr const char* produce_examples =
    "Examples:\n"
    "  seq 1000 | glasslog produce orders\n"
    "  glasslog produce orders --key-separator : --compression zstd < orders.txt\n"
    "  echo 'a record' | glasslog produce orders --partition 2 --header source=shell\n"
    "  glasslog produce orders --transactional-id import < orders.txt\n"
    "  echo '{\"id\": 7}' | glasslog produce orders --value-schema order.avsc \\\n"
    "      --schema-registry http://localhost:8081";

void add_console_flags(CLI::App& command, ProduceFlags& flags) {
    command.add_flag("--strict",
                     flags.is_strict,
                     "Stop at a line that lacks a separator of its headers or its key");
    command.add_flag("--parse-headers",
                     flags.parses_headers,
                     "A line begins with headers, as NAME:VALUE,..., and a tab");
    command.add_option("--headers-end TEXT", flags.headers_end, "Replaces that tab");
    command.add_option("--header-separator TEXT", flags.header_separator, "Replaces that comma");
    command.add_option("--header-sign TEXT", flags.header_sign, "Replaces that colon");
    command
        .add_flag("--round-robin",
                  flags.is_round_robin,
                  "Send each record to the next partition, whatever its key")
        ->excludes("--partition");
    command.add_flag("--create-topic",
                     flags.creates_topic,
                     "Let the brokers create a missing topic (auto.create.topics.enable)");
    add_kafka_format_flag(command, flags.is_kafka_format, "kafka-console-producer");
}

void add_batching_flags(CLI::App& command, ProduceFlags& flags) {
    command
        .add_option("--batch-bytes N",
                    flags.batch_bytes,
                    "Largest batch in bytes, before compression")
        ->capture_default_str()
        ->check(CLI::Range(1, 64 * 1024 * 1024));
    command
        .add_option("--linger MS",
                    flags.linger_ms,
                    "Time that a batch waits for more records, in milliseconds")
        ->capture_default_str()
        ->check(CLI::Range(0, 60'000));
    command
        .add_option("--delivery-timeout MS",
                    flags.delivery_timeout_ms,
                    "Time limit to deliver a record, including retries, in milliseconds")
        ->capture_default_str()
        ->check(CLI::Range(1, 86'400'000));
}

}  // namespace

void add_produce_command(CLI::App& app, Action& action) {
    CLI::App* command =
        app.add_subcommand("produce", "Send each line of standard input as a record");
    auto flags = std::make_shared<ProduceFlags>();
    command->add_option("topic,--topic", flags->topic, "Name of the topic (or --topic NAME)")
        ->required();
    command->add_option("--key-separator TEXT",
                        flags->key_separator,
                        "Separates key and value in a line; without it records have no key");
    command->add_option("--null-marker TEXT",
                        flags->null_marker,
                        "A key, value or header with this text is sent as null. In a compacted "
                        "topic, a null value deletes its key");
    command->add_option("--header NAME=VALUE",
                        flags->headers,
                        "Header added to every record; can be repeated");
    command
        ->add_option(
            "--partition N",
            flags->partition,
            "Partition for all records (default: chosen by key, as in Kafka's Java client)")
        ->check(CLI::NonNegativeNumber);
    command
        ->add_option("--acks all|1|0",
                     flags->acks,
                     "Acknowledgement to wait for: all in-sync replicas, only the leader, or none")
        ->capture_default_str()
        ->check(CLI::IsMember({"all", "-1", "1", "0"}));
    command
        ->add_option("--compression,-z CODEC",
                     flags->compression,
                     "Compression of batches: none, gzip, snappy, lz4 or zstd")
        ->capture_default_str()
        ->check(CLI::IsMember({"none", "gzip", "snappy", "lz4", "zstd"}));
    command->add_flag("--no-idempotent",
                      flags->is_plain,
                      "Send without producer id and sequence numbers, as with --acks 0 or 1");
    add_batching_flags(*command, *flags);
    add_console_flags(*command, *flags);
    add_transactional_flags(*command, *flags);
    add_schema_flags(*command, flags->schemas);
    command->add_flag(
        "--json",
        flags->is_json,
        "Print line number, partition and offset of each acknowledged record as a JSON "
        "object");
    command->add_flag("--quiet,-q", flags->is_quiet, "Do not print a summary");
    add_client_flags(*command, flags->client, {.produces = true});
    command->footer(produce_examples);
    command->callback([flags, &action] { action = [flags] { return run(*flags); }; });
}

}  // namespace glasslog::cli
