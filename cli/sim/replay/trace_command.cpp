// glasslog sim trace show|why|diff|export|import: read trace files.

#include "cli/common/messages.hpp"
#include "cli/sim/explore/commands.hpp"
#include "core/base/text/parse.hpp"
#include "core/os/process.hpp"
#include "core/os/trace/trace_files.hpp"
#include "core/timeline/fold/fold.hpp"
#include "core/timeline/query/diff.hpp"
#include "core/timeline/query/explanation.hpp"
#include "core/timeline/query/export.hpp"
#include "core/timeline/query/why.hpp"
#include "core/trace/file/merge.hpp"
#include "core/trace/kinds/lesson.hpp"
#include "sim/history/edn.hpp"
#include "sim/search/draft.hpp"
#include "sim/search/value_query.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <charconv>
#include <cstdio>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace glasslog::cli {
namespace {

struct TraceFlags {
    std::vector<std::string> files;  // or directories
    std::string file;
    std::string other;
    std::string event;  // an id, or a value
    std::string from;
    std::string to;
    std::string node;
    std::string kind;
    std::string partition;
    bool is_jepsen = false;
    bool shows_all = false;
    sim::Extensions extensions;
};

Expected<trace::TraceFile, InputError> open_trace(const std::string& path) {
    const auto bytes = os::read_file(path, trace_bytes_max);
    if (!bytes) return Unexpected{unreadable(bytes.error(), "a trace file")};
    auto file = trace::read_trace(bytes->view());
    if (!file) return Unexpected{InputError{path, file.error().text(), "a trace file", {}}};
    if (file->error.has_value()) {
        fmt::print(stderr, "glasslog sim trace: {}: {}\n", path, file->error->text());
    }
    if (file->torn_bytes > 0) {
        fmt::print(stderr,
                   "glasslog sim trace: {}: skipped {} bytes{}\n",
                   path,
                   file->torn_bytes,
                   file->error.has_value() ? " after that" : ": the last block is incomplete");
    }
    return std::move(*file);
}

// Replaces directories by the traces in them.
Expected<std::vector<std::string>, InputError> files_of(const std::vector<std::string>& paths) {
    std::vector<std::string> files;
    for (const std::string& path : paths) {
        if (!os::is_directory(path)) {
            files.push_back(path);
            continue;
        }
        const auto found = os::trace_files(path);
        if (!found) return Unexpected{unreadable(found.error(), "a directory of traces")};
        if (found->empty()) {
            return Unexpected{InputError{path,
                                         "no file 'trace' or 'trace.N' in this directory or its "
                                         "subdirectories",
                                         "the directory of glasslog up --trace",
                                         "for files with other names, list the files"}};
        }
        files.insert(files.end(), found->begin(), found->end());
    }
    return files;
}

// Joins the traces of several nodes.
Expected<trace::TraceFile, InputError> open_traces(const std::vector<std::string>& paths) {
    std::vector<trace::NamedTrace> traces;
    const std::vector<std::string> files = TRY(files_of(paths));
    for (const std::string& file : files) {
        auto opened = TRY(open_trace(file));
        traces.push_back({file, std::move(opened)});
    }
    return trace::merge_traces(std::move(traces));
}

// Damage is a failure. An incomplete last block is not: the file may still be growing.
ExitCode outcome_of(const trace::TraceFile& file) {
    return file.error.has_value() ? ExitCode::failed : ExitCode::done;
}

// Parses a time such as "3s", "250ms", "12us", "7ns" or "3.25s".
Expected<std::optional<Instant>, InputError> time_of(const std::string& flag,
                                                     const std::string& text) {
    if (text.empty()) return std::optional<Instant>();
    const auto wrong = [&] {
        return Unexpected{InputError{flag,
                                     fmt::format("'{}' is not a time", text),
                                     "a number and s, ms, us or ns",
                                     "for example 3.25s or 250ms"}};
    };
    const std::size_t unit_at = text.find_first_not_of("0123456789.");
    const std::string unit = unit_at == std::string::npos ? "s" : text.substr(unit_at);
    std::int64_t scale = 0;
    if (unit == "s") scale = 1'000'000'000;
    if (unit == "ms") scale = 1'000'000;
    if (unit == "us") scale = 1'000;
    if (unit == "ns") scale = 1;
    std::int64_t whole = 0;
    const char* const end = text.data() + std::min(unit_at, text.size());
    auto [at, error] = std::from_chars(text.data(), end, whole);
    if (scale == 0 || error != std::errc{} || whole > INT64_MAX / scale - 1) return wrong();
    std::int64_t nanoseconds = whole * scale;
    if (at != end && *at == '.') {
        for (++at; at != end && *at >= '0' && *at <= '9'; ++at) {
            scale /= 10;
            nanoseconds += (*at - '0') * scale;
        }
    }
    if (at != end) return wrong();
    return std::optional<Instant>(Instant::from_nanoseconds(nanoseconds));
}

// The kinds that contain the first letters of `word`; all kinds if none does.
std::string kinds_hint(const std::string& word) {
    constexpr std::size_t stem_bytes = 5;
    std::vector<std::string_view> all;
    std::vector<std::string_view> similar;
    for (const trace::KindType* type : trace::all_kinds()) {
        all.emplace_back(type->facts.name);
        if (all.back().find(word.substr(0, stem_bytes)) != std::string_view::npos)
            similar.push_back(all.back());
    }
    if (!similar.empty()) return fmt::format("did you mean {}?", fmt::join(similar, " or "));
    return fmt::format("the kinds are {}", fmt::join(all, ", "));
}

Expected<trace::Selection, InputError> selection_of(const TraceFlags& flags) {
    trace::Selection selection;
    selection.from = TRY(time_of("--from", flags.from));
    selection.to = TRY(time_of("--to", flags.to));
    if (!flags.partition.empty()) selection.partition = flags.partition;
    if (flags.kind.empty()) return selection;
    selection.kind = trace::kind_number(flags.kind);
    if (selection.kind.has_value()) return selection;
    return Unexpected{InputError{"--kind",
                                 fmt::format("'{}' is not a kind of event", flags.kind),
                                 {},
                                 kinds_hint(flags.kind)}};
}

// Finds a node by name or number.
Expected<std::optional<NodeId>, InputError> node_of(const std::string& text,
                                                    const trace::TraceFile& file) {
    if (text.empty()) return std::optional<NodeId>();
    if (const auto number = parse_number<std::int32_t>(text)) return std::optional(NodeId{*number});
    trace::Snapshot all;
    for (const trace::Event& event : file.events)
        apply(all, event);
    std::vector<std::string> names;
    for (const auto& [id, node] : *all.nodes) {
        names.push_back(all.node_name(id));
        if (names.back() == text) return std::optional(id);
    }
    return Unexpected{InputError{"--node",
                                 fmt::format("'{}' is not a node of this trace", text),
                                 fmt::format("a number or one of {}", fmt::join(names, ", ")),
                                 {}}};
}

void write_line(const std::string& text) {
    std::fwrite(text.data(), 1, text.size(), stdout);
    if (!text.empty() && text.back() != '\n') std::fputc('\n', stdout);
}

ExitCode show(const TraceFlags& flags) {
    auto selection = selection_of(flags);
    if (!selection) return complain("sim trace show", selection.error());
    const auto file = open_traces(flags.files);
    if (!file) return complain("sim trace show", file.error());
    const auto node = node_of(flags.node, *file);
    if (!node) return complain("sim trace show", node.error());
    selection->node = *node;
    write_line(trace::show_text(*file, *selection));
    return outcome_of(*file);
}

// A trace has no values of records, so its scenario runs again.
ExitCode export_history(const std::vector<std::string>& paths, const sim::Extensions& extensions) {
    const std::string command = "sim trace export";
    if (paths.size() > 1) return complain(command, "--jepsen: expected the trace of one scenario");
    const auto file = open_trace(paths.front());
    if (!file) return complain(command, file.error());
    const auto scenario = recorded_run(file->header, paths.front(), extensions);
    if (!scenario) return complain(command, scenario.error());
    std::string lines;
    std::int64_t index = 0;
    sim::RunOptions options;
    options.on_operation = [&](const sim::jepsen::Operation& operation) {
        lines += to_edn(operation, index++) + "\n";
    };
    trace::TraceHash recorded;
    for (const trace::Event& event : file->events)
        recorded.add(event.time, event.node, event.kind, event.payload.view());
    if (sim::run_scenario(*scenario, scenario->seed, std::move(options)).hash != recorded.value()) {
        complain(command,
                 "its scenario now runs differently; see how with: glasslog sim replay FILE");
        return ExitCode::nondeterminism;
    }
    write_line(lines);
    return ExitCode::done;
}

ExitCode export_events(const TraceFlags& flags) {
    if (flags.is_jepsen) return export_history(flags.files, flags.extensions);
    const auto file = open_traces(flags.files);
    if (!file) return complain("sim trace export", file.error());
    write_line(trace::to_jsonl(file->events));
    return outcome_of(*file);
}

ExitCode import_scenario(const TraceFlags& flags) {
    const auto file = open_traces(flags.files);
    if (!file) return complain("sim trace import", file.error());
    const std::optional<std::string> text = sim::draft_scenario(file->events);
    if (!text) {
        return complain("sim trace import",
                        "no broker starts in this trace; record one with glasslog up --trace");
    }
    write_line(*text);
    return outcome_of(*file);
}

// Returns the first violation, else the first failed expectation, else the verdict.
std::optional<trace::EventId> event_to_explain(const std::vector<trace::Event>& events) {
    std::optional<trace::EventId> failed;
    std::optional<trace::EventId> verdict;
    for (const trace::Event& event : events) {
        if (trace::decode<trace::kinds::InvariantViolated>(event)) return event.id;
        const auto expectation = trace::decode<trace::kinds::Expectation>(event);
        if (expectation && !expectation->is_met && !failed) failed = event.id;
        if (trace::decode<trace::kinds::Verdict>(event)) verdict = event.id;
    }
    return failed ? failed : verdict;
}

Expected<trace::EventId, InputError> chosen_event(const TraceFlags& flags,
                                                  const trace::Timeline& timeline) {
    const auto number = parse_number<std::uint64_t>(flags.event);
    if (!number && !flags.event.empty()) return sim::find_value_event(timeline, flags.event);
    const auto chosen = number ? trace::EventId{*number} : event_to_explain(timeline.events());
    if (chosen && timeline.find(*chosen).has_value()) return *chosen;
    const std::string missing =
        number ? "event " + flags.event : "violation, failed expectation or verdict";
    return Unexpected{InputError{"EVENT",
                                 fmt::format("no {} in {}", missing, flags.file),
                                 "an id from the output of `trace show`",
                                 {}}};
}

// The trace of an exhibit or of the laboratory has no scenario. Its run is already minimal, so its
// narration is the whole explanation. Other traces without a scenario have no narration.
std::string narration_in(const trace::TraceFile& file) {
    std::string text;
    for (const trace::Event& event : file.events) {
        if (const auto said = trace::decode<trace::kinds::Said>(event)) text += said->en + "\n";
    }
    return text;
}

ExitCode explain(const TraceFlags& flags) {
    auto file = open_traces({flags.file});
    if (!file) return complain("sim trace why", file.error());
    const bool is_told = !file->header.scenario && flags.event.empty() && !flags.shows_all;
    if (const std::string narration = is_told ? narration_in(*file) : ""; !narration.empty()) {
        write_line(narration);
        return outcome_of(*file);
    }
    trace::Timeline timeline;
    file->events.resize(std::min(file->events.size(), trace::Timeline::events_max));
    CHECK(timeline.append(std::move(file->events)));
    const auto chosen = chosen_event(flags, timeline);
    if (!chosen) return complain("sim trace why", chosen.error());
    const trace::EventId id = *chosen;
    write_line(flags.shows_all ? trace::why_text(timeline, id)
                               : trace::explanation_text(timeline, id));
    return outcome_of(*file);
}

ExitCode compare(const TraceFlags& flags) {
    const auto left = open_trace(flags.file);
    if (!left) return complain("sim trace diff", left.error());
    const auto right = open_trace(flags.other);
    if (!right) return complain("sim trace diff", right.error());
    write_line(trace::diff_text(left->events, right->events));
    const bool is_same = !trace::first_divergence(left->events, right->events).has_value();
    const bool is_whole = !left->error.has_value() && !right->error.has_value();
    return is_same && is_whole ? ExitCode::done : ExitCode::failed;
}

using SharedTraceFlags = std::shared_ptr<TraceFlags>;

CLI::App* add_reader(CLI::App& parent, const char* name, const char* about, TraceFlags& flags) {
    CLI::App* command = parent.add_subcommand(name, about);
    command
        ->add_option(
            "files",
            flags.files,
            "Trace files from sim run, broker or up; several files, or a directory, are joined")
        ->required();
    return command;
}

void add_show(CLI::App& trace, const SharedTraceFlags& flags, Action& action) {
    CLI::App* command = add_reader(trace, "show", "Print one line per event", *flags);
    command->add_option("--from TIME",
                        flags->from,
                        "Skip events before this time, for example 3s or 250ms");
    command->add_option("--to TIME", flags->to, "Skip events after this time");
    command->add_option("--node NODE", flags->node, "Only events of this node, by name or number");
    command->add_option("--kind KIND",
                        flags->kind,
                        "Only events of this kind, for example batch_appended");
    command->add_option("--partition TOPIC-N",
                        flags->partition,
                        "Only events of this partition, for example orders-0");
    command->footer(
        "Examples:\n"
        "  glasslog sim trace show run.trace --from 2s --to 2.5s\n"
        "  glasslog sim trace show run.trace --kind batch_appended --partition orders-0\n"
        "  glasslog sim trace show cluster --kind quorum_role_changed\n"
        "  glasslog sim trace show node-1/trace node-2/trace");
    command->callback([flags, &action] { action = [flags] { return show(*flags); }; });
}

void add_export(CLI::App& trace, const SharedTraceFlags& flags, Action& action) {
    CLI::App* command = add_reader(trace, "export", "Print each event as a line of JSON", *flags);
    command->add_flag("--jepsen",
                      flags->is_jepsen,
                      "Print the history of a scenario's clients instead, as Jepsen's history.edn");
    command->footer("Example: glasslog sim trace export run.trace | grep log_truncated");
    command->callback([flags, &action] { action = [flags] { return export_events(*flags); }; });
}

void add_why(CLI::App& trace, const SharedTraceFlags& flags, Action& action) {
    CLI::App* command =
        trace.add_subcommand("why", "Explain an event by the faults and changes before it");
    command->add_option("file", flags->file, "Trace file, or a directory of traces")->required();
    command->add_option(
        "event",
        flags->event,
        "Id of the event, from the output of `trace show`, or a value of hw, log-end, "
        "log-start, leader or isr (default: the first violation, else the failed "
        "expectation, else the verdict)");
    command->add_flag("--all",
                      flags->shows_all,
                      "Print the recorded chain of causes, with messages");
    command->footer(
        "Examples:\n"
        "  glasslog sim trace why run.trace\n"
        "  glasslog sim trace why run.trace 1234\n"
        "  glasslog sim trace why run.trace \"hw(orders-0) = 52 at 14.8s\"");
    command->callback([flags, &action] { action = [flags] { return explain(*flags); }; });
}

void add_diff(CLI::App& trace, const SharedTraceFlags& flags, Action& action) {
    CLI::App* command = trace.add_subcommand("diff", "Show where the events of two runs differ");
    command->add_option("file", flags->file, "Trace file")->required();
    command->add_option("other", flags->other, "Trace file to compare with")->required();
    command->footer(
        "Examples:\n"
        "  glasslog sim trace diff a.trace b.trace\n"
        "Exit codes: 0 equal, 1 different or damaged.");
    command->callback([flags, &action] { action = [flags] { return compare(*flags); }; });
}

void add_import(CLI::App& trace, const SharedTraceFlags& flags, Action& action) {
    CLI::App* command =
        add_reader(trace, "import", "Draft a scenario from the traces of a real cluster", *flags);
    command->footer(
        "Example:\n"
        "  glasslog up --trace --data cluster\n"
        "  glasslog sim trace import cluster >my.scenario");
    command->callback([flags, &action] { action = [flags] { return import_scenario(*flags); }; });
}

}  // namespace

void add_trace_command(CLI::App& sim, Action& action, const sim::Extensions& extensions) {
    CLI::App* trace = sim.add_subcommand("trace", "Read, explain and convert the events of a run");
    trace->require_subcommand(1);
    trace->footer(
        "Examples:\n"
        "  glasslog sim trace show run.trace --kind batch_appended\n"
        "  glasslog sim trace show cluster          all nodes of glasslog up --trace, joined\n"
        "  glasslog sim trace why run.trace 1234\n"
        "  glasslog sim trace diff a.trace b.trace\n"
        "Exit codes: 0 success, 1 the file is damaged (events before the damage are shown),\n"
        "2 not a trace file.");
    auto flags = std::make_shared<TraceFlags>(TraceFlags{.extensions = extensions});
    trace->begin_section("Read a trace");
    add_show(*trace, flags, action);
    add_why(*trace, flags, action);
    add_diff(*trace, flags, action);
    add_message_command(*trace, action, extensions);

    trace->begin_section("Learn from a real cluster");
    add_import(*trace, flags, action);
    add_history_command(*trace, action);

    trace->begin_section("Work with other programs");
    add_export(*trace, flags, action);
    add_serve_command(*trace, action, extensions);
}

}  // namespace glasslog::cli
