// glasslog sim exhibits list|run|check|matrix: the collection of known bugs.

#include "cli/common/commands.hpp"
#include "cli/common/json.hpp"
#include "cli/common/messages.hpp"
#include "cli/sim/campaign.hpp"
#include "cli/sim/exhibits/matrix.hpp"
#include "cli/sim/explore/results.hpp"
#include "cli/sim/workers.hpp"
#include "core/os/process.hpp"
#include "core/os/trace/file_sink.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <memory>
#include <optional>

namespace glasslog::cli {
namespace {

struct ExhibitFlags {
    std::string directory;
    std::vector<std::string> names;
    std::string name;
    std::string printed;
    std::string trace;
    std::string out;
    std::string seeds = "0";
    int job_count = 2;
    int seconds = 60;
    bool is_corrected = false;
    bool has_window = false;
    bool is_json = false;
};

using Outcome = Expected<ExitCode, InputError>;

Outcome list_exhibits(const ExhibitFlags& flags, const std::vector<Exhibit>& exhibits) {
    std::string area;
    for (const Exhibit& one : exhibits) {
        if (flags.is_json) {
            fmt::print("{}\n",
                       to_line({{"name", one.name},
                                {"area", one.area},
                                {"kind", one.kind},
                                {"source", one.source},
                                {"file", flags.directory + "/" + one.file},
                                {"detector", one.detector},
                                {"wrong", one.wrong},
                                {"right", one.right},
                                {"explanation", one.explanation}}));
            continue;
        }
        if (std::exchange(area, one.area) != one.area) fmt::print("{}\n", area);
        fmt::print("  {:<33} {:<12} {}\n", one.name, one.kind, one.source);
    }
    if (!flags.is_json) fmt::print("see one with: glasslog sim exhibits run NAME\n");
    return ExitCode::done;
}

Expected<void, IoError> write_trace_file(const Specimen& specimen, const std::string& path) {
    const auto sink = TRY(os::FileSink::create(path));
    return specimen.write_trace(*sink);
}

// The window can branch from a scenario, but only play the trace of a script.
Expected<void, IoError> open_window(const Specimen& specimen, const std::string& path) {
    namespace fs = std::filesystem;
    TRY(specimen.depth == "full" ? os::write_file(path, as_bytes(specimen.narrated))
                                 : write_trace_file(specimen, path));
    const fs::path beside = fs::path(os::executable_path()).replace_filename("glasslog-gui");
    const std::string program = os::path_exists(beside) ? beside : beside.filename();
    os::Spawned window = TRY(os::spawn({program, {path}}));
    const os::ExitStatus status = TRY(window.child.wait());
    if (status.is_success()) return {};
    return Unexpected{IoError{.subject = program, .detail = status.text()}};
}

Expected<void, IoError> play(const Exhibit& exhibit, const Specimen& specimen) {
    const std::string directory = TRY(os::make_temporary_directory("glasslog-exhibit"));
    const char* const ending = specimen.depth == "full" ? ".scenario" : ".trace";
    auto played = open_window(specimen, directory + "/" + exhibit.name + ending);
    TRY(os::remove_tree(directory));
    return played;
}

void print_showing(const Exhibit& exhibit, const Specimen& specimen, const Showing& showing) {
    fmt::print("{} ({})\n\n{}\n",
               exhibit.name,
               exhibit.source,
               specimen.depth == "full" ? specimen.text : specimen.narrated);
    for (const std::string& line : showing.story)
        fmt::print("{}\n", line);
    if (showing.story.empty())
        fmt::print("{}: {}\n", showing.holds ? "holds" : "violated", showing.verdict);
    if (showing.holds) return;
    fmt::print("\nThe cause is '{}'. Run it with --corrected, or watch it with --window.\n",
               exhibit.wrong);
}

Outcome run_exhibit(const ExhibitFlags& flags, const std::vector<Exhibit>& exhibits) {
    const Exhibit& exhibit = exhibits.front();
    const Variant variant = flags.is_corrected ? Variant::corrected : Variant::wrong;
    const Specimen specimen = TRY(specimen_of(exhibit, variant));
    if (flags.printed == "search" && specimen.search.empty()) {
        return Unexpected{
            InputError{"--print",
                       "the search of a direct simulation is not a scenario",
                       {},
                       fmt::format("run glasslog sim direct {} --mistake {}",
                                   specimen.depth,
                                   exhibit.wrong.substr(exhibit.wrong.find(' ') + 1))}};
    }
    if (!flags.printed.empty()) {
        fmt::print("{}", flags.printed == "search" ? specimen.search : specimen.text);
        return ExitCode::done;
    }
    Expected<void, IoError> written;
    if (!flags.trace.empty()) written = write_trace_file(specimen, flags.trace);
    if (written && flags.has_window) written = play(exhibit, specimen);
    if (!written) return Unexpected{InputError{exhibit.name, written.error().text(), {}, {}}};
    if (flags.has_window) return ExitCode::done;
    const Showing showing = specimen.show();
    if (flags.is_json) {
        fmt::print("{}\n",
                   to_line({{"name", exhibit.name},
                            {"holds", showing.holds},
                            {"verdict", showing.verdict},
                            {"story", showing.story}}));
    } else {
        print_showing(exhibit, specimen, showing);
    }
    return showing.holds == flags.is_corrected ? ExitCode::done : ExitCode::failed;
}

// Returns "" if the exhibit is in order.
std::string problem_of(const Exhibit& exhibit, const std::optional<sim::SeedRange>& seeds) {
    const auto wrong = specimen_of(exhibit, Variant::wrong);
    const auto corrected = specimen_of(exhibit, Variant::corrected);
    if (!wrong || !corrected) return (wrong ? corrected : wrong).error().text();
    if (const Showing bug = wrong->show(); std::ranges::count(bug.detectors, exhibit.detector) == 0)
        return fmt::format("{} is not violated: {}", exhibit.detector, bug.verdict);
    if (const Showing mended = corrected->show(); !mended.holds)
        return "it also fails when it is corrected: " + mended.verdict;
    if (!seeds) return {};
    for (std::uint64_t seed = seeds->first;; ++seed) {
        if (const auto violation = corrected->attempt({"portfolio", seed}))
            return fmt::format("seed {} of its corrected search fails: {}", seed, *violation);
        if (seed == seeds->last) return {};
    }
}

Outcome check_exhibits(const ExhibitFlags& flags, const std::vector<Exhibit>& exhibits) {
    std::optional<sim::SeedRange> seeds;
    if (flags.seeds != "0") seeds = TRY(sim::parse_seeds(flags.seeds));
    std::size_t good_count = 0;
    const auto run = [&](std::uint64_t job) {
        std::string problem = problem_of(exhibits[job], seeds);
        std::ranges::replace(problem, '\n', ' ');
        return problem;
    };
    const auto take = [&](const JobResult& result) {
        const std::string& name = exhibits[result.job].name;
        const std::string problem = result.line.value_or("its process " + result.status);
        good_count += problem.empty() ? 1U : 0U;
        fmt::print(stderr, "{}", result.errors);
        if (flags.is_json)
            return fmt::print("{}\n", to_line({{"name", name}, {"problem", problem}}));
        fmt::print("{:<33} {}\n", name, problem.empty() ? "ok" : problem);
    };
    const auto ran = run_jobs({0, exhibits.size() - 1, flags.job_count, run, take});
    if (!ran) return Unexpected{InputError{"check", ran.error().text(), {}, {}}};
    if (!flags.is_json) fmt::print("{} of {} exhibits are ok\n", good_count, exhibits.size());
    return good_count == exhibits.size() ? ExitCode::done : ExitCode::failed;
}

Outcome measure_exhibits(const ExhibitFlags& flags, const std::vector<Exhibit>& exhibits) {
    const auto print_cell = [](const Cell& cell) {
        fmt::print("{:<33} {:<16} {}\n", cell.exhibit, cell.strategy, cell_text(cell));
        std::fflush(stdout);
    };
    const MatrixOptions options{flags.out,
                                flags.job_count,
                                Duration::seconds(flags.seconds),
                                print_cell};
    const Matrix matrix = TRY(measure_matrix(exhibits, options));
    const auto found_count = std::ranges::count_if(exhibits, [&](const Exhibit& exhibit) {
        return matrix.at({exhibit.name, "portfolio"}).is_found();
    });
    const auto other_count = std::ranges::count_if(matrix, [build = build_name()](const auto& one) {
        return one.second.build != build;
    });
    if (other_count > 0)
        fmt::print("{} cells are from other builds; remove them to measure again\n", other_count);
    fmt::print("the portfolio finds {} of {} exhibits\n", found_count, exhibits.size());
    return found_count == std::ssize(exhibits) ? ExitCode::done : ExitCode::failed;
}

using SharedExhibitFlags = std::shared_ptr<ExhibitFlags>;
using ExhibitCommand = Outcome (*)(const ExhibitFlags&, const std::vector<Exhibit>&);

Outcome perform(ExhibitFlags flags, ExhibitCommand command) {
    if (flags.directory.empty()) flags.directory = exhibits_directory();
    if (!flags.name.empty()) flags.names = {flags.name};
    std::vector<Exhibit> exhibits = TRY(read_exhibits(flags.directory));
    exhibits = TRY(choose_exhibits(std::move(exhibits), flags.names));
    if (!exhibits.empty()) return command(flags, exhibits);
    return Unexpected{InputError{flags.directory, "the catalogue is empty", {}, {}}};
}

CLI::App* add_command(CLI::App* command,
                      const SharedExhibitFlags& flags,
                      Action& action,
                      ExhibitCommand call) {
    command->add_option("--exhibits DIR",
                        flags->directory,
                        "Another directory with a catalogue.json");
    return command->callback([=, &action] {
        action = [=] {
            const Outcome outcome = perform(*flags, call);
            return outcome ? *outcome : complain("sim exhibits", outcome.error());
        };
    });
}

void add_exhibit_run(CLI::App& exhibits, const SharedExhibitFlags& flags, Action& action) {
    CLI::App* command =
        exhibits.add_subcommand("run", "Show the steps of an exhibit, and what breaks");
    command->add_option("name", flags->name, "From glasslog sim exhibits list")->required();
    command->add_flag("--corrected", flags->is_corrected, "Run the same steps without the bug");
    command->add_flag("--window", flags->has_window, "Play it in glasslog-gui");
    command->add_option("--trace FILE", flags->trace, "Write its events to FILE");
    command
        ->add_option("--print WHAT",
                     flags->printed,
                     "Only print its file, or its search: the scenario with random faults")
        ->check(CLI::IsMember({"file", "search"}));
    command->add_flag("--json", flags->is_json, "Print the result as JSON");
    add_command(command, flags, action, run_exhibit)
        ->footer(
            "Examples:\n"
            "  glasslog sim exhibits run raft-figure-8 --window\n"
            "  glasslog sim exhibits run acks1-loss --print search >my.scenario\n"
            "Exit codes: 0 the bug shows, or with --corrected does not; 1 otherwise.");
}

}  // namespace

void add_exhibits_command(CLI::App& sim, Action& action) {
    CLI::App* exhibits = sim.add_subcommand("exhibits", "List, run and search for known bugs");
    exhibits->require_subcommand(1)->footer(
        "Examples:\n"
        "  glasslog sim exhibits list\n"
        "  glasslog sim exhibits run unclean-election\n"
        "  glasslog sim exhibits check");
    auto flags = std::make_shared<ExhibitFlags>();

    CLI::App* command = exhibits->add_subcommand("list", "Print the names of all exhibits");
    command->add_flag("--json", flags->is_json, "Print a JSON object for each exhibit");
    add_command(command, flags, action, list_exhibits)
        ->footer("Example: glasslog sim exhibits list --json");

    add_exhibit_run(*exhibits, flags, action);

    command = exhibits->add_subcommand("check", "Check that each fails with its bug, and only so");
    command->add_option("names", flags->names, "Exhibits (default: all)");
    command->add_option("--seeds N|A..B", flags->seeds, "Random runs of each without its bug");
    command->add_option("--jobs N", flags->job_count, "Parallel processes (default: 2)")
        ->check(CLI::Range(1, 256));
    command->add_flag("--json", flags->is_json, "Print a JSON object for each exhibit");
    add_command(command, flags, action, check_exhibits)
        ->footer("Example: glasslog sim exhibits check --seeds 20");

    command =
        exhibits->add_subcommand("matrix", "Measure how fast each strategy finds each exhibit");
    command->add_option("names", flags->names, "Exhibits (default: all)");
    command
        ->add_option("--out FILE", flags->out, "Has a JSON line for each cell; these are skipped")
        ->required();
    command->add_option("--seconds S", flags->seconds, "CPU time of a cell at most (default: 60)")
        ->check(CLI::Range(1, 1'000));
    command->add_option("--jobs N", flags->job_count, "Parallel processes (default: 2)")
        ->check(CLI::Range(1, 256));
    add_command(command, flags, action, measure_exhibits)
        ->footer(
            "Example: glasslog sim exhibits matrix --out matrix.jsonl\n"
            "A cell shows the medians of three searches: seeds / CPU seconds / shrunk length.");
}

}  // namespace glasslog::cli
