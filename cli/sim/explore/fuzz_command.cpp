// glasslog sim fuzz: runs generated scenarios, and shrinks each kind of failure to a file.

#include "cli/common/messages.hpp"
#include "cli/sim/explore/commands.hpp"
#include "cli/sim/explore/search.hpp"
#include "cli/sim/explore/shrinking.hpp"
#include "cli/sim/scenario_file.hpp"
#include "core/base/text/nearest_word.hpp"
#include "core/os/os_clock.hpp"
#include "core/os/process.hpp"
#include "sim/language/parser/guest_parser.hpp"
#include "sim/mistakes/mistakes.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cctype>
#include <map>
#include <memory>

namespace glasslog::cli {
namespace {

constexpr const char* default_failures_directory = "fuzz-failures";
constexpr std::size_t failure_name_bytes_max = 60;

struct FuzzFlags {
    SearchFlags search{.run_seconds = 30};
    std::string focus;
    std::string mistake;
    std::string guests;  // a scenario file
    std::optional<std::uint64_t> printed_seed;
    int shrink_seconds = 60;
    bool must_be_complete = false;
};

std::vector<std::string> feature_names() {
    std::vector<std::string> names;
    for (const sim::fuzz::FeatureKind& kind : sim::fuzz::feature_kinds())
        names.emplace_back(kind.name);
    return names;
}

Expected<sim::fuzz::Recipe, InputError> recipe_of(const FuzzFlags& flags) {
    sim::fuzz::Recipe recipe;
    if (!flags.mistake.empty())
        recipe.mistake =
            TRY(sim::find_mistake(flags.mistake, sim::Simulation::scenario, "--mistake"))->name;
    if (!flags.guests.empty()) {
        sim::Scenario guests = TRY(read_scenario(flags.guests, GuestPolicy::unless_link));
        if (!sim::has_guests(guests))
            return Unexpected{InputError{"--guests",
                                         flags.guests + " has no guests",
                                         "a scenario with a guest line",
                                         {}}};
        recipe.guests = std::make_shared<sim::Scenario>(std::move(guests));
    }
    if (flags.focus.empty()) return recipe;
    if (const sim::fuzz::FeatureKind* const kind = sim::fuzz::find_feature(flags.focus)) {
        recipe.focus = kind->feature;
        return recipe;
    }
    const std::string meant = nearest_word(flags.focus, feature_names());
    return Unexpected{InputError{"--focus",
                                 fmt::format("there is no subject '{}'", flags.focus),
                                 fmt::format("one of {}", fmt::join(feature_names(), ", ")),
                                 meant.empty() ? "" : fmt::format("did you mean '{}'?", meant)}};
}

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

// Returns a name such as "the-assertion-at-log-cpp-12-seed-7.scenario".
std::string failure_file_name(const RunResult& run) {
    std::string name;
    for (const char c : run.failure->name.substr(0, failure_name_bytes_max) + " ") {
        if (std::isalnum(static_cast<unsigned char>(c)) != 0) {
            name += c;
        } else if (!name.empty() && name.back() != '-') {
            name += '-';
        }
    }
    return fmt::format("{}seed-{}.scenario", name, run.key.seed);
}

// Returns the whole scenario if there is no time to shrink it.
std::string failure_file_text(const FuzzFlags& flags,
                              const sim::Scenario& scenario,
                              const sim::Failure& failure,
                              const std::string& path) {
    const os::OsClock clock;
    const Instant deadline = clock.now() + Duration::seconds(flags.shrink_seconds);
    const auto has_time = [&] { return clock.now() < deadline; };
    const Duration cpu_time_max = Duration::seconds(flags.search.run_seconds);
    const auto file = has_time() ? shrink_apart(scenario, has_time, cpu_time_max) : std::nullopt;
    if (file && file->shrunk.is_minimal) return file->text_for(path);
    const std::string note =
        "# The time was too short; `glasslog sim shrink` can make this smaller.\n";
    return note +
           (file ? file->text_for(path) : fmt::format("# {}\n\n{}", failure.name, print(scenario)));
}

using FailureFiles = std::map<std::string, std::string>;  // paths, by the names of failures

// The kinds of failures are shrunk in parallel.
Expected<FailureFiles, IoError> write_failures(const FuzzFlags& flags,
                                               const sim::fuzz::Recipe& recipe,
                                               const std::vector<RunResult>& runs,
                                               HeldSignals& signals) {
    FailureFiles files;
    if (runs.empty()) return files;
    const std::string directory =
        flags.search.out.empty() ? default_failures_directory : flags.search.out;
    TRY(os::make_directories(directory));
    if (flags.shrink_seconds > 0)
        fmt::print(stderr,
                   "shrinking each kind of failure for at most {} s\n",
                   flags.shrink_seconds);
    const auto path_of = [&](std::uint64_t job) {
        return directory + "/" + failure_file_name(runs[job]);
    };
    const auto shrink = [&](std::uint64_t job) {
        sim::fuzz::Recipe own = recipe;
        own.seed = runs[job].key.seed;
        const auto scenario = sim::fuzz::generate(own);
        return to_line(
            scenario ? Json(failure_file_text(flags, *scenario, *runs[job].failure, path_of(job)))
                     : Json());
    };
    Expected<void, IoError> written;
    const auto write = [&](const JobResult& ended) {
        const Json text = Json::parse(ended.line.value_or("null"));
        if (!text.is_string() || !written) return;
        const std::string path = path_of(ended.job);
        written = os::write_file(path, as_bytes(text.get_ref<const std::string&>()));
        files[runs[ended.job].failure->name] = path;
        fmt::print(stderr, "{} of {}: {}\n", files.size(), runs.size(), path);
    };
    TRY(run_jobs({.first = 0,
                  .last = runs.size() - 1,
                  .worker_count = flags.search.job_count,
                  .run = shrink,
                  .take = write,
                  .may_continue = [&] { return written && !signals.has_arrived(); }}));
    TRY(written);
    return files;
}

ExitCode run_fuzz(const FuzzFlags& flags) {
    const auto recipe = recipe_of(flags);
    if (!recipe) return complain("sim fuzz", recipe.error());
    if (flags.printed_seed) return print_generated(*recipe, *flags.printed_seed);
    Exploration exploration;
    exploration.recipe = *recipe;
    exploration.guests_path = flags.guests;
    Summary summary;
    HeldSignals signals;
    std::optional<ExitCode> stop =
        run_search("sim fuzz", flags.search, exploration, signals, summary);
    if (stop == ExitCode::unusable) return *stop;
    const auto files =
        stop ? FailureFiles() : write_failures(flags, *recipe, summary.first_failures(), signals);
    if (!files) fmt::print(stderr, "glasslog sim fuzz: {}\n", files.error().text());
    for (const auto& [failure, path] : files ? *files : FailureFiles())
        summary.set_file(failure, path);
    if (signals.has_arrived()) stop = ExitCode::interrupted;
    ExitCode code = print_summary(summary, flags.search.summary);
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
    command->add_option("--focus SUBJECT", flags->focus, "Give every scenario this feature");
    command->add_option("--mistake NAME",
                        flags->mistake,
                        "Plant this mistake, to see whether the search finds it");
    command->add_option("--guests FILE",
                        flags->guests,
                        "Add the guests and topics of this scenario to every run");
    command->add_option("--print SEED", flags->printed_seed, "Only print the scenario of this seed")
        ->check(CLI::Range(1, INT64_MAX));
    command
        ->add_option("--shrink-seconds S",
                     flags->shrink_seconds,
                     "Time for each kind of failure (default: 60)")
        ->check(CLI::Range(0, 3'000));
    // Guests rule out the feature `security`, and a focus can rule out KRaft or ZooKeeper.
    command
        ->add_flag("--complete",
                   flags->must_be_complete,
                   "Exit with 4 if a pair, fault, event, rare path or property was not reached")
        ->excludes("--guests")
        ->excludes("--focus");
    command->footer(
        "Each kind of failure is shrunk to a scenario file in --out, or else in fuzz-failures.\n\n"
        "Examples:\n"
        "  glasslog sim fuzz --minutes 5\n"
        "  glasslog sim fuzz --focus transactions --seeds 500\n"
        "  glasslog sim fuzz --seeds 100000 --part 2/5 --out results\n"
        "  glasslog sim fuzz --print 7 >seven.scenario\n"
        "Exit codes: 0 no failure, 1 a failure, 2 invalid input, 4 no run, or see --complete,\n"
        "5 a guest cannot be simulated, 130 interrupted.\n\nSubjects:" +
        word_list("", feature_names()));
    command->callback([flags, &action] { action = [flags] { return run_fuzz(*flags); }; });
}

}  // namespace glasslog::cli
