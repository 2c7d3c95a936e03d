// glasslog sim replay: repeats a recorded run, and reports where it departs from the recording.

#include "cli/common/json.hpp"
#include "cli/sim/explore/commands.hpp"
#include "cli/sim/scenario_file.hpp"
#include "core/os/trace/file_sink.hpp"
#include "core/timeline/query/diff.hpp"
#include "core/trace/file/reader.hpp"

#include <fmt/format.h>

#include <memory>

namespace glasslog::cli {
namespace {

struct ReplayFlags {
    std::string file;
    std::string trace;
    bool allows_guests = false;
    bool is_json = false;
    sim::Extensions extensions;
};

Expected<trace::TraceFile, InputError> open_recording(const std::string& path) {
    const char* const expected = "a file from glasslog sim run --trace";
    const auto bytes = os::read_file(path, trace_bytes_max);
    if (!bytes) return Unexpected{unreadable(bytes.error(), expected)};
    auto file = trace::read_trace(bytes->view());
    if (!file || file->error)
        return Unexpected{
            InputError{path, (file ? *file->error : file.error()).text(), expected, {}}};
    if (file->torn_bytes > 0)
        return Unexpected{InputError{path, "its end is missing", expected, {}}};
    return std::move(*file);
}

ExitCode run_replay(const ReplayFlags& flags) {
    const auto recording = open_recording(flags.file);
    if (!recording) return complain("sim replay", recording.error());
    const GuestPolicy policy = policy_of_flag(flags.allows_guests);
    const auto scenario = recorded_run(recording->header, flags.file, flags.extensions, policy);
    if (!scenario) return complain("sim replay", scenario.error());
    const auto apart = check_output("--trace", flags.trace, {flags.file});
    if (!apart) return complain("sim replay", apart.error());
    std::unique_ptr<os::FileSink> sink;
    if (!flags.trace.empty()) {
        auto created = os::FileSink::create(flags.trace);
        if (!created) return complain("sim replay", "--trace: " + created.error().text());
        sink = std::move(*created);
    }

    // One event more than the recording has is enough to show a difference.
    std::vector<trace::Event> events;
    sim::RunOptions options;
    options.sink = sink.get();
    options.observe = [&](const trace::Event& event) {
        if (events.size() <= recording->events.size()) events.push_back(event);
    };
    const sim::RunReport report = sim::run_scenario(*scenario, scenario->seed, std::move(options));
    const bool has_diverged = trace::first_divergence(recording->events, events).has_value();
    const std::string difference = has_diverged ? trace::diff_text(recording->events, events) : "";
    if (flags.is_json) {
        fmt::print("{}\n",
                   to_line({{"has_diverged", has_diverged},
                            {"difference", difference},
                            {"run", Json::parse(sim::report_json(report))}}));
    } else if (has_diverged) {
        fmt::print("{}the replay (right) departs from the recording (left):\n{}",
                   sim::report_text(report),
                   difference);
    } else {
        fmt::print("{}the replay equals the recording\n", sim::report_text(report));
    }
    return has_diverged ? ExitCode::nondeterminism : exit_of(report);
}

}  // namespace

void add_replay_command(CLI::App& sim, Action& action, const sim::Extensions& extensions) {
    CLI::App* command =
        sim.add_subcommand("replay", "Repeat a recorded run, and report its first difference");
    auto flags = std::make_shared<ReplayFlags>(ReplayFlags{.extensions = extensions});
    command->add_option("file", flags->file, "A trace, which has its scenario and seed")
        ->required();
    command->add_option("--trace FILE", flags->trace, "Write the events of the replay to FILE");
    add_allow_guests_flag(*command, flags->allows_guests);
    command->add_flag("--json", flags->is_json, "Print the result as JSON");
    command->footer(
        "Example:\n"
        "  glasslog sim run my.scenario --seed 7 --trace run.trace\n"
        "  glasslog sim replay run.trace\n"
        "Exit codes: those of glasslog sim run; 3 the replay differs, as with changed code.");
    command->callback([flags, &action] { action = [flags] { return run_replay(*flags); }; });
}

}  // namespace glasslog::cli
