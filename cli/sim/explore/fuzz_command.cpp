// glasslog sim fuzz: runs generated scenarios, and shrinks each kind of failure to a file.

#include "cli/common/messages.hpp"
#include "cli/sim/explore/commands.hpp"
#include "cli/sim/explore/failure_files.hpp"
#include "core/base/text/parse.hpp"
#include "core/os/process.hpp"
#include "sim/fuzz/subjects.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <memory>

namespace glasslog::cli {
namespace {

constexpr const char* default_failures_directory = "fuzz-failures";
constexpr std::size_t listing_chunk_bytes = 64 * 1024;

struct FuzzFlags {
    SearchFlags search{.run_seconds = 30};
    FuzzOptions options;
    std::optional<std::string> changed_since;
    std::optional<std::uint64_t> printed_seed;
    int shrink_seconds = 60;
    bool must_be_complete = false;
};

ExitCode print_generated(sim::fuzz::Recipe recipe, std::uint64_t seed) {
    recipe.seed = seed;
    const auto scenario = sim::fuzz::generate(recipe);
    if (scenario) {
        fmt::print("{}", print(*scenario));
        return ExitCode::done;
    }
    fmt::print(stderr, "glasslog sim fuzz: the generator has a bug: {}\n", scenario.error().text());
    return ExitCode::internal;
}

// Returns the names of the files, each with a zero byte after it.
Expected<std::string, IoError> difference_from(const std::string& commit) {
    os::Spawned git =
        TRY(os::spawn({.program = "git",
                       .arguments = {"diff", "--name-only", "-z", "--end-of-options", commit, "--"},
                       .has_pipes = true}));
    std::string names;
    while (true) {
        const Bytes bytes = TRY(os::read_some(git.output.get(), listing_chunk_bytes));
        if (bytes.empty()) break;
        names += as_text(bytes.view());
    }
    const os::ExitStatus status = TRY(git.child.wait());
    if (status.is_success()) return names;
    return Unexpected{IoError{.subject = "git diff", .detail = status.text()}};
}

// Returns the value of --focus for the files of the work tree that differ from the commit.
Expected<std::string, InputError> focus_on_changes(const std::string& commit) {
    const auto listed = difference_from(commit);
    if (!listed) {
        return Unexpected{
            InputError{"--changed", listed.error().text(), "a commit, in a clone of Glasslog", {}}};
    }
    std::vector<std::string> files;
    for (const std::string_view file : split_list(*listed, '\0'))
        files.emplace_back(file);
    std::vector<std::string_view> names;
    for (const sim::fuzz::Feature feature : sim::fuzz::subjects_of(files))
        names.push_back(kind_of(feature).name);
    const std::string focus = fmt::format("{}", fmt::join(names, ","));
    fmt::print(stderr,
               "the changes since {} choose {}\n",
               commit,
               focus.empty() ? "all subjects" : "--focus " + focus);
    return focus;
}

ExitCode run_fuzz(FuzzFlags flags) {
    if (flags.changed_since) {
        const auto focus = focus_on_changes(*flags.changed_since);
        if (!focus) return complain("sim fuzz", focus.error());
        flags.options.focus = *focus;
    }
    const auto exploration = exploration_of(flags.options, GuestPolicy::unless_link);
    if (!exploration) return complain("sim fuzz", exploration.error());
    if (flags.printed_seed) return print_generated(*exploration->recipe, *flags.printed_seed);
    Summary summary;
    HeldSignals signals;
    std::optional<ExitCode> stop =
        run_search("sim fuzz", flags.search, *exploration, signals, summary);
    if (stop == ExitCode::unusable) return *stop;
    const auto generate = [recipe = *exploration->recipe](const RunResult& run) mutable {
        recipe.seed = run.key.seed;
        return sim::fuzz::generate(recipe);
    };
    // Many parts would each shrink the same failure, so they leave that to `sim report`.
    const SearchFlags& search = flags.search;
    if (!stop && (search.part == SearchFlags().part || search.out.empty())) {
        write_failures(search.out.empty() ? default_failures_directory : search.out,
                       generate,
                       {flags.shrink_seconds, search.job_count, search.run_seconds},
                       signals,
                       summary);
    }
    if (signals.has_arrived()) stop = ExitCode::interrupted;
    ExitCode code = print_summary(summary, search.summary);
    if (code == ExitCode::done && flags.must_be_complete && !summary.is_complete())
        code = ExitCode::false_green;
    return stop.value_or(code);
}

}  // namespace

void add_fuzz_command(CLI::App& sim, Action& action) {
    CLI::App* command =
        sim.add_subcommand("fuzz", "Search for failures in scenarios that each seed invents");
    auto flags = std::make_shared<FuzzFlags>();
    add_search_options(*command,
                       flags->search,
                       "Seeds, one for each scenario (default: 1000; no limit with --minutes)");
    command->add_option("--focus SUBJECT",
                        flags->options.focus,
                        "Search only this subject, or several with commas between them");
    command
        ->add_option("--changed COMMIT",
                     flags->changed_since,
                     "Search the subjects of the files that differ from this commit, such as main")
        ->excludes("--focus");
    command->add_option("--mistake NAME",
                        flags->options.mistake,
                        "Plant this mistake, to see whether the search finds it");
    command->add_option("--guests FILE",
                        flags->options.guests,
                        "Add the guests and topics of this scenario to every run");
    command->add_option("--print SEED", flags->printed_seed, "Only print the scenario of this seed")
        ->check(CLI::Range(1, INT64_MAX));
    add_shrink_seconds_option(*command, flags->shrink_seconds);
    // Guests rule out the feature `security`, and a focus can rule out KRaft or ZooKeeper.
    command
        ->add_flag("--complete",
                   flags->must_be_complete,
                   "Exit with 4 if a pair, fault, event, rare path or property was not reached")
        ->excludes("--guests")
        ->excludes("--focus")
        ->excludes("--changed");
    command->footer(
        "Each kind of failure is shrunk to a scenario file in --out, or else in fuzz-failures.\n"
        "With --part and --out, glasslog sim report does that. For a failure of a direct\n"
        "simulation, the summary has the command that shrinks it.\n\n"
        "Examples:\n"
        "  glasslog sim fuzz --minutes 5\n"
        "  glasslog sim fuzz --focus transactions --seeds 500\n"
        "  glasslog sim fuzz --changed main --minutes 5\n"
        "  glasslog sim fuzz --seeds 100000 --part 2/5 --out results\n"
        "  glasslog sim fuzz --print 7 >seven.scenario\n"
        "Exit codes: 0 no failure, 1 a failure, 2 invalid input, 4 no run, or see --complete,\n"
        "5 a guest cannot be simulated, 130 interrupted.\n\nSubjects:" +
        word_list("", sim::fuzz::feature_names()));
    command->callback([flags, &action] { action = [flags] { return run_fuzz(*flags); }; });
}

}  // namespace glasslog::cli
