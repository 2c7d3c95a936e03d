// glasslog sim replay: repeats a recorded run, and reports where it departs from the recording.

#include "cli/common/json.hpp"
#include "cli/sim/explore/commands.hpp"
#include "cli/sim/scenario_file.hpp"
#include "core/os/trace/file_sink.hpp"
#include "sim/search/tape.hpp"

#include <fmt/format.h>

#include <memory>

namespace glasslog::cli {
namespace {

constexpr std::size_t tape_bytes_max = std::size_t{2} << 30;

struct ReplayFlags {
    std::string file;
    std::string scenario;
    std::string trace;
    bool is_onward = false;
    bool allows_guests = false;
    bool is_json = false;
    sim::Extensions extensions;
};

Expected<sim::Tape, InputError> open_tape(const std::string& path) {
    const char* const expected = "a file from glasslog sim run --tape or --trace";
    const auto bytes = os::read_file(path, tape_bytes_max);
    if (!bytes) return Unexpected{unreadable(bytes.error(), expected)};
    auto tape = sim::read_tape(bytes->view());
    if (!tape) return Unexpected{InputError{path, tape.error().text(), expected, {}}};
    return std::move(*tape);
}

void print_replayed(const sim::Tape& tape, const sim::Replayed& replayed) {
    if (replayed.report) fmt::print("{}", sim::report_text(*replayed.report));
    if (!replayed.has_diverged()) {
        return fmt::print("the replay equals the recording: {} choices, {} trace events\n",
                          tape.choices.size(),
                          tape.trace.events.size());
    }
    fmt::print("the replay (right) departs from the recording (left):\n");
    for (const std::string& text : {replayed.choice_divergence, replayed.event_divergence}) {
        if (!text.empty()) fmt::print("{}{}", text, text.ends_with('\n') ? "" : "\n");
    }
    if (!replayed.report) return fmt::print("to run to the verdict, add --onward\n");
    if (tape.choices.empty()) return;
    fmt::print("{} of {} choices were on the tape\n",
               replayed.choice_count - replayed.new_choice_count,
               replayed.choice_count);
}

Json json_of(const sim::Replayed& replayed) {
    return {{"has_diverged", replayed.has_diverged()},
            {"choice_divergence", replayed.choice_divergence},
            {"event_divergence", replayed.event_divergence},
            {"choices", replayed.choice_count},
            {"new_choices", replayed.new_choice_count},
            {"run", replayed.report ? Json::parse(sim::report_json(*replayed.report)) : Json()}};
}

ExitCode run_replay(const ReplayFlags& flags) {
    const auto tape = open_tape(flags.file);
    if (!tape) return complain("sim replay", tape.error());
    const trace::TraceHeader& header = tape->trace.header;
    const auto scenario =
        flags.scenario.empty()
            ? recorded_run(header,
                           flags.file,
                           flags.extensions,
                           policy_of_flag(flags.allows_guests))
            : read_run(flags.scenario,
                       "",
                       header.seed,
                       flags.extensions,
                       flags.allows_guests ? GuestPolicy::allowed : GuestPolicy::unless_link);
    if (!scenario) return complain("sim replay", scenario.error());
    const auto apart = check_output("--trace", flags.trace, {flags.file, flags.scenario});
    if (!apart) return complain("sim replay", apart.error());
    std::unique_ptr<os::FileSink> sink;
    if (!flags.trace.empty()) {
        auto created = os::FileSink::create(flags.trace);
        if (!created) return complain("sim replay", "--trace: " + created.error().text());
        sink = std::move(*created);
    }
    const auto mode = flags.is_onward ? sim::ReplayMode::onward : sim::ReplayMode::strict;
    const sim::Replayed replayed = sim::replay(*tape, *scenario, mode, sink.get());
    if (flags.is_json) {
        fmt::print("{}\n", to_line(json_of(replayed)));
    } else {
        print_replayed(*tape, replayed);
    }
    if (replayed.has_diverged() && !flags.is_onward) return ExitCode::nondeterminism;
    return exit_of(*replayed.report);
}

}  // namespace

void add_replay_command(CLI::App& sim, Action& action, const sim::Extensions& extensions) {
    CLI::App* command =
        sim.add_subcommand("replay", "Repeat a recorded run, and report its first difference");
    auto flags = std::make_shared<ReplayFlags>(ReplayFlags{.extensions = extensions});
    command
        ->add_option("file", flags->file, "A tape from sim run --tape; or a trace, with its seed")
        ->required();
    command->add_flag("--onward",
                      flags->is_onward,
                      "Continue after a difference, as needed for changed code");
    command->add_option(
        "--scenario FILE",
        flags->scenario,
        "Run this scenario with the recorded choices, in place of the recorded one");
    command->add_option("--trace FILE", flags->trace, "Write the events of the replay to FILE");
    add_allow_guests_flag(*command, flags->allows_guests);
    command->add_flag("--json", flags->is_json, "Print the result as JSON");
    command->footer(
        "Examples:\n"
        "  glasslog sim run my.scenario --seed 7 --tape run.tape\n"
        "  glasslog sim replay run.tape\n"
        "  glasslog sim replay run.tape --scenario mended.scenario --onward\n"
        "Exit codes: those of glasslog sim run; 3 the replay differs, unless --onward.");
    command->callback([flags, &action] { action = [flags] { return run_replay(*flags); }; });
}

}  // namespace glasslog::cli
