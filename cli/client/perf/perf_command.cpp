// glasslog perf produce|consume: throughput and latency of one client.

#include "cli/client/consume/reading.hpp"
#include "cli/client/perf/latencies.hpp"
#include "cli/common/commands.hpp"
#include "cli/common/json.hpp"
#include "cli/common/optimization.hpp"
#include "core/client/admin/admin.hpp"
#include "core/client/producer/producer.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <utility>

namespace glasslog::cli {
namespace {

struct LoadFlags {
    ClientFlags client;
    std::string topic;
    std::int64_t record_count = 100'000;
    std::size_t record_bytes = 1024;
    std::optional<std::int64_t> rate;
    std::string acks = "all";
    std::string compression = "none";
    std::size_t batch_bytes = 16 * 1024;
    std::int64_t linger_ms = 5;
    bool is_json = false;
};

struct DrainFlags {
    ReadFlags read{.is_from_beginning = true};
    bool is_json = false;
};

struct Throughput {
    std::uint64_t record_count = 0;
    std::uint64_t bytes = 0;  // the size of keys and values
    Duration elapsed;

    double seconds() const { return static_cast<double>(elapsed.nanoseconds()) / 1e9; }

    double per_second(std::uint64_t count) const {
        return elapsed > Duration() ? static_cast<double>(count) / seconds() : 0;
    }

    std::string text() const {
        return fmt::format("{} in {:.3f} s: {:.0f} records/s, {:.2f} MB/s",
                           counted(record_count, "record"),
                           seconds(),
                           per_second(record_count),
                           per_second(bytes) / 1e6);
    }

    Json json() const {
        return {{"records", record_count},
                {"bytes", bytes},
                {"seconds", seconds()},
                {"records_per_second", per_second(record_count)},
                {"bytes_per_second", per_second(bytes)}};
    }
};

// Values are slices of a pool that is larger than a batch, so that codecs find no repetitions.
constexpr std::size_t letter_pool_bytes = 2 * 1024 * 1024;

Bytes random_letters(runtime::Random& random) {
    std::vector<std::uint8_t> letters;
    while (letters.size() < letter_pool_bytes) {
        for (std::uint64_t bits = random.draw("perf", "letters"); bits >= 26; bits /= 26)
            letters.push_back(static_cast<std::uint8_t>('A' + bits % 26));
    }
    return Bytes::from(std::move(letters));
}

client::ProducerConfig load_config(const LoadFlags& flags) {
    client::ProducerConfig config;
    if (flags.acks == "0") config.acks = client::Acks::none;
    if (flags.acks == "1") config.acks = client::Acks::leader;
    if (config.acks != client::Acks::all) config.idempotence = client::Idempotence::off;
    config.compression = protocol::compression_named(flags.compression).value();
    config.batch_bytes = flags.batch_bytes;
    config.linger = Duration::milliseconds(flags.linger_ms);
    return config;
}

class ProduceLoad {
public:
    ProduceLoad(Session& session, const LoadFlags& flags)
        : session_(session),
          runtime_(session.runtime()),
          flags_(flags),
          letters_(random_letters(runtime_.random)),
          producer_(runtime_, session.config(), load_config(flags)) {}

    ExitCode run() {
        session_.node().on_terminate([this] { is_interrupted_ = true; });
        started_at_ = runtime_.clock.now();
        send_some();
        ignore(
            session_.node().run_until([this] { return is_flushed_ || is_interrupted_ || error_; }),
            "it has no time limit");
        throttle_notice_.check("perf produce", producer_.cluster());
        print();
        if (error_) return fail("perf produce", *error_, flags_.client);
        return is_interrupted_ ? ExitCode::interrupted : ExitCode::done;
    }

private:
    // Returns to the event loop after this many records, so that batches are sent meanwhile.
    static constexpr int burst_count = 256;

    void send_some() {
        throttle_notice_.check("perf produce", producer_.cluster());
        const Instant now = runtime_.clock.now();
        for (int i = 0; i < burst_count; ++i) {
            if (sent_count_ == flags_.record_count)
                return producer_.flush([this] { is_flushed_ = true; });
            const Instant due =
                flags_.rate ? started_at_ + Duration::seconds(sent_count_) / *flags_.rate : now;
            if (due > now) return continue_at(due);
            if (!send(due)) return continue_at(now + Duration::milliseconds(1));
        }
        continue_at(now);
    }

    void continue_at(Instant when) {
        timer_ = runtime_.executor.at(when, [this] { send_some(); });
    }

    // The latency counts from `due`, so a stall also counts for the records that it has delayed.
    bool send(Instant due) {
        const std::size_t size = flags_.record_bytes;
        const std::size_t begin =
            static_cast<std::size_t>(sent_count_) * size % (letters_.size() - size);
        const auto accepted = producer_.produce(
            {.topic = flags_.topic, .value = letters_.slice(begin, size)},
            [this, due](const Expected<client::RecordPlace, client::ClientError>& place) {
                if (place) return count_acknowledged(due);
                error_ = place.error();
            });
        if (accepted) ++sent_count_;
        if (!accepted && accepted.error().cause != client::Cause::full) error_ = accepted.error();
        return accepted.has_value();
    }

    void count_acknowledged(Instant due) {
        const Instant now = runtime_.clock.now();
        latencies_.add(now - due);
        ++total_.record_count;
        total_.bytes += flags_.record_bytes;
        total_.elapsed = now - started_at_;
    }

    void print() const {
        Json json = total_.json();
        std::string text = total_.text() + "\nlatency in ms:";
        const std::pair<const char*, std::uint64_t> marks[] = {{"p50", 500},
                                                               {"p95", 950},
                                                               {"p99", 990},
                                                               {"p99.9", 999},
                                                               {"max", 1000}};
        for (const auto& [label, permille] : marks) {
            const double ms =
                static_cast<double>(latencies_.at_permille(permille).nanoseconds()) / 1e6;
            json["latency_ms"][label] = ms;
            text += fmt::format("  {} {:.2f}", label, ms);
        }
        fmt::print("{}\n", flags_.is_json ? to_text(json) : text);
    }

    Session& session_;
    runtime::Runtime runtime_;
    const LoadFlags& flags_;
    Bytes letters_;
    client::Producer producer_;
    Instant started_at_;
    std::int64_t sent_count_ = 0;
    Throughput total_;
    Latencies latencies_;
    ThrottleNotice throttle_notice_;
    std::optional<client::ClientError> error_;
    bool is_flushed_ = false;
    bool is_interrupted_ = false;
    runtime::Timer timer_;
};

void warn_if_not_optimized() {
    if (const auto warning = optimization_warning())
        fmt::print(stderr, "glasslog perf: {}\n", *warning);
}

ExitCode measure_producer(const LoadFlags& flags) {
    warn_if_not_optimized();
    auto cluster = cluster_config(flags.client);
    if (!cluster) return complain("perf produce", cluster.error());
    cluster->client_id = flags.client.client_id.value_or("perf-producer");
    Session session(*cluster);
    client::Admin admin(session.runtime(), session.config());
    const auto topic = session.wait<client::TopicView>(
        [&](auto done) { admin.describe_topic(flags.topic, std::move(done)); });
    if (!topic) return fail("perf produce", topic.error(), flags.client);
    return ProduceLoad(session, flags).run();
}

ExitCode measure_consumer(DrainFlags flags) {
    warn_if_not_optimized();
    flags.read.stops_at_end = !flags.read.messages_max && !flags.read.timeout_ms;
    Throughput total;
    const auto count = [&total](const auto& records, Duration elapsed) {
        for (const client::ConsumedRecord& record : records) {
            if (record.key) total.bytes += record.key->size();
            if (record.value) total.bytes += record.value->size();
        }
        total.record_count += records.size();
        total.elapsed = elapsed;
        return true;
    };
    const ExitCode code = read_records("perf consume", flags.read, count);
    if (code == ExitCode::done || total.record_count > 0)
        fmt::print("{}\n", flags.is_json ? to_text(total.json()) : total.text());
    return code;
}

void add_perf_produce(CLI::App& perf, Action& action) {
    CLI::App* command = perf.add_subcommand("produce", "Send records of random letters");
    auto flags = std::make_shared<LoadFlags>();
    command->add_option("topic,--topic", flags->topic, "Name of the topic (or --topic NAME)")
        ->required();
    command->add_option("--records,-n N", flags->record_count, "Number of records")
        ->capture_default_str()
        ->check(CLI::Range(1, 9'000'000'000));
    command->add_option("--record-bytes N", flags->record_bytes, "Size of each value")
        ->capture_default_str()
        ->check(CLI::Range(1, 1'000'000));
    command
        ->add_option("--rate N",
                     flags->rate,
                     "Records per second (default: as many as possible; the latency is then mostly "
                     "time in the client's buffer)")
        ->check(CLI::PositiveNumber);
    command->add_option("--acks all|1|0", flags->acks, "Acknowledgement to wait for")
        ->capture_default_str()
        ->check(CLI::IsMember({"all", "-1", "1", "0"}));
    command
        ->add_option("--compression,-z CODEC",
                     flags->compression,
                     "none, gzip, snappy, lz4 or zstd")
        ->capture_default_str()
        ->check(CLI::IsMember({"none", "gzip", "snappy", "lz4", "zstd"}));
    command->add_option("--batch-bytes N", flags->batch_bytes, "Largest batch, before compression")
        ->capture_default_str()
        ->check(CLI::Range(1, 1'000'000));
    command->add_option("--linger MS", flags->linger_ms, "Time that a batch waits for more records")
        ->capture_default_str()
        ->check(CLI::Range(0, 60'000));
    command->add_flag("--json", flags->is_json, "Print a JSON object");
    add_client_flags(*command, flags->client, {.produces = true});
    command->footer(
        "Examples:\n"
        "  glasslog perf produce orders --records 1000000 --batch-bytes 262144\n"
        "  glasslog perf produce orders --rate 5000 --linger 0 --json");
    command->callback([flags, &action] { action = [flags] { return measure_producer(*flags); }; });
}

void add_perf_consume(CLI::App& perf, Action& action) {
    CLI::App* command =
        perf.add_subcommand("consume", "Read a topic from its beginning to its end");
    auto flags = std::make_shared<DrainFlags>();
    command->add_option("topic,--topic", flags->read.topic, "Name of the topic (or --topic NAME)")
        ->required();
    command
        ->add_option("--records,--max-messages,-n N",
                     flags->read.messages_max,
                     "Read N records, and wait for them if necessary")
        ->check(CLI::PositiveNumber);
    command
        ->add_option("--timeout MS",
                     flags->read.timeout_ms,
                     "Read until no record has arrived for this many milliseconds")
        ->check(CLI::PositiveNumber);
    add_member_flags(*command, flags->read.member);
    command->add_flag("--json", flags->is_json, "Print a JSON object");
    add_client_flags(*command, flags->read.client, {.consumes = true});
    command->footer(
        "Examples:\n"
        "  glasslog perf consume orders\n"
        "  glasslog perf consume orders --group load --records 1000000 --json");
    command->callback([flags, &action] { action = [flags] { return measure_consumer(*flags); }; });
}

}  // namespace

void add_perf_command(CLI::App& app, Action& action) {
    CLI::App* perf = app.add_subcommand("perf", "Measure throughput and latency of a cluster");
    perf->require_subcommand(1);
    perf->footer(
        "Examples:\n"
        "  glasslog perf produce orders --records 1000000\n"
        "  glasslog perf consume orders");
    add_perf_produce(*perf, action);
    add_perf_consume(*perf, action);
}

}  // namespace glasslog::cli
