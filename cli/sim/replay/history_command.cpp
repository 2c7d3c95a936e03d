// glasslog sim trace history: checks what the clients of a real cluster sent and received, by the
// same invariants as a simulated run, or by Jepsen's rules.

#include "cli/common/json.hpp"
#include "cli/common/messages.hpp"
#include "cli/sim/explore/commands.hpp"
#include "core/os/process.hpp"
#include "sim/checkers/history_reader.hpp"
#include "sim/history/edn.hpp"
#include "sim/properties/anomalies/checker.hpp"
#include "sim/properties/clients.hpp"
#include "sim/properties/transactions.hpp"
#include "sim/specification/clients.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstring>
#include <fstream>
#include <memory>
#include <string>
#include <string_view>

namespace glasslog::cli {
namespace {

constexpr std::size_t history_bytes_max = std::size_t{1} << 31;
constexpr std::size_t edn_line_bytes_max = 16 << 20;

struct HistoryFlags {
    std::string file;
    bool is_jepsen = false;
    bool infers_write_order = false;
    bool is_json = false;
};

// --- Jepsen's histories

namespace jepsen = sim::jepsen;

Expected<jepsen::Judgement, InputError> judge_edn(const HistoryFlags& flags) {
    const char* const expected = "Jepsen's history.edn of a Kafka workload";
    std::ifstream file(flags.file == "-" ? "/dev/stdin" : flags.file);
    if (!file) return Unexpected{InputError{flags.file, std::strerror(errno), expected, {}}};
    jepsen::Checker checker({.infers_write_order = flags.infers_write_order});
    std::vector<char> buffer(edn_line_bytes_max);
    std::int64_t number = 1;
    const auto invalid = [&](const std::string& what) {
        return Unexpected{InputError{fmt::format("{}:{}", flags.file, number), what, {}, {}}};
    };
    for (; file.getline(buffer.data(), std::ssize(buffer)); ++number) {
        const auto size = static_cast<std::size_t>(file.gcount()) - (file.eof() ? 0 : 1);
        const auto line = jepsen::parse_edn({buffer.data(), size});
        if (!line) return invalid(line.error());
        if (!line->operation) continue;
        const auto added = checker.add(*line->operation, line->index.value_or(number - 1));
        if (!added) return invalid(added.error());
    }
    if (!file.eof()) return invalid("the line is longer than 16 MiB, or cannot be read");
    auto judgement = checker.finish();
    if (!judgement) return invalid(judgement.error());
    if (judgement->statistics.operation_count > 0) return std::move(*judgement);
    return Unexpected{InputError{flags.file, "it has no operation of a client", expected, {}}};
}

bool is_inconclusive(const jepsen::Judgement& judgement) {
    return judgement.is_valid() && judgement.statistics.known_value_count == 0;
}

Json json_of(const jepsen::Judgement& judgement) {
    Json anomalies = Json::object();
    for (const auto& [kind, tally] : judgement.tallies) {
        anomalies[name_of(kind)] = {{"count", tally.count},
                                    {"is_allowed", tally.is_allowed},
                                    {"first", describe(tally.first)}};
    }
    const jepsen::Statistics& statistics = judgement.statistics;
    return {{"is_valid", is_inconclusive(judgement) ? Json() : Json(judgement.is_valid())},
            {"operations", statistics.operation_count},
            {"anomalies", anomalies},
            {"worst_realtime_lag_ms", statistics.worst_realtime_lag.milliseconds()},
            {"repeated_polls", statistics.repeated_poll_count},
            {"unseen_by_second", statistics.unseen_by_second},
            {"unknown_outcomes", statistics.unknown_outcomes}};
}

void print_judgement(const jepsen::Judgement& judgement) {
    for (const auto& [kind, tally] : judgement.tallies) {
        fmt::print("{}: {}{}; the first: {}\n",
                   name_of(kind),
                   tally.count,
                   tally.is_allowed ? ", allowed" : "",
                   describe(tally.first));
    }
    if (is_inconclusive(judgement)) return;
    fmt::print("{}: {} operations; a poll was at most {} behind\n",
               judgement.is_valid() ? "valid" : "invalid",
               judgement.statistics.operation_count,
               judgement.statistics.worst_realtime_lag);
}

ExitCode check_edn(const HistoryFlags& flags) {
    const auto judgement = judge_edn(flags);
    if (!judgement) return complain("sim trace history", judgement.error());
    if (flags.is_json) {
        fmt::print("{}\n", to_line(json_of(*judgement)));
    } else {
        print_judgement(*judgement);
    }
    if (!judgement->is_valid()) return ExitCode::failed;
    if (!is_inconclusive(*judgement)) return ExitCode::done;
    fmt::print(stderr, "inconclusive: no send or poll with a value is ok, so nothing was tested\n");
    return ExitCode::false_green;
}

// --- our own format

Expected<void, InputError> read_history(const std::string& path, sim::History& history) {
    const auto bytes = os::read_file(path, history_bytes_max);
    if (!bytes) return Unexpected{unreadable(bytes.error(), "a readable history file")};
    sim::HistoryReader reader(history, path);
    for (std::string_view text = as_text(bytes->view()); !text.empty();) {
        const std::size_t end = std::min(text.find('\n'), text.size());
        TRY(reader.line(text.substr(0, end)));
        text.remove_prefix(std::min(end + 1, text.size()));
    }
    return {};
}

void print_counts(const sim::History& history) {
    for (const auto& [name, producer] : history.producers()) {
        fmt::print("{}: {} records produced, {} acknowledged, {} failed\n",
                   name,
                   producer.records.size(),
                   producer.acked,
                   producer.failed);
    }
    for (const auto& [name, consumer] : history.consumers())
        fmt::print("{}: {} records consumed\n", name, consumer.consumed);
}

ExitCode check_history_file(const HistoryFlags& flags) {
    const std::string& path = flags.file;
    if (flags.is_jepsen || path.ends_with(".edn")) return check_edn(flags);
    if (flags.is_json || flags.infers_write_order)
        return complain("sim trace history", "--json and --write-order need a history of Jepsen");
    sim::History history;
    const auto read = read_history(path, history);
    if (!read) return complain("sim trace history", read.error());
    print_counts(history);
    ExitCode code = ExitCode::done;
    const sim::Reporter report(
        [&code](const sim::Property& property, const sim::Evidence& evidence) {
            fmt::print("{} violated: {}\n", property.name, evidence.text);
            code = ExitCode::failed;
        });
    report(sim::property::acked_records_kept, sim::acked_records_kept(history));
    report(sim::property::consumed_in_order, sim::consumed_in_order(history));
    report(sim::property::consumed_in_order, sim::consumed_is_in_log(history));
    sim::check_transactions(history, {}, report);
    return code;
}

}  // namespace

void add_history_command(CLI::App& trace, Action& action) {
    CLI::App* command =
        trace.add_subcommand("history", "Check the history of the clients of a real cluster");
    auto flags = std::make_shared<HistoryFlags>();
    command->add_option("file", flags->file, "History file")->required();
    command->add_flag(
        "--jepsen",
        flags->is_jepsen,
        "It is a history of Jepsen's Kafka workload, as is a file *.edn; - is standard input");
    command->add_flag("--write-order",
                      flags->infers_write_order,
                      "Also count cycles of writes, which Kafka allows");
    command->add_flag("--json", flags->is_json, "Print the anomalies and statistics as JSON");
    command->footer(
        "Example: glasslog sim trace history store/latest/history.edn\n"
        "Other files have one entry per line; a value begins with PRODUCER/NUMBER and\n"
        "a blank:\n"
        "  producer NAME COUNT idempotent|plain\n"
        "  acked NAME NUMBER TOPIC PARTITION OFFSET\n"
        "  failed NAME NUMBER\n"
        "  consumed NAME TOPIC PARTITION OFFSET VALUE\n"
        "  log TOPIC PARTITION OFFSET VALUE\n"
        "With transactions:\n"
        "  transaction NAME FIRST END committed|aborted|unknown   has the records FIRST to END-1\n"
        "  input NAME GROUP TOPIC PARTITION OFFSET   was processed by the last transaction of "
        "NAME\n"
        "  read-committed NAME                       before the first record of this consumer\n"
        "  visible TOPIC PARTITION OFFSET VALUE      like log, but read with read_committed\n"
        "Exit codes: 0 all properties hold, 1 one is violated, 2 invalid file,\n"
        "4 a history of Jepsen has no value that is ok.");
    command->callback(
        [flags, &action] { action = [flags] { return check_history_file(*flags); }; });
}

}  // namespace glasslog::cli
