// glasslog sim direct elections: plots how long leader elections take, and how many epochs they
// need.

#include "cli/common/commands.hpp"
#include "cli/common/json.hpp"
#include "cli/sim/time_plot.hpp"
#include "sim/direct/raft/bench.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <memory>
#include <string>
#include <vector>

namespace glasslog::cli {
namespace {

using sim::kraft::Election;

using sim::kraft::ElectionOptions;
using sim::kraft::LeaderEnd;
using sim::kraft::LossyElections;

struct ElectionFlags {
    int count = 10'000;
    std::uint64_t seed = 1;
    int voters = 5;
    int loss_percent = 30;
    bool is_crash = false;
    bool is_json = false;
};

constexpr std::uint64_t elections_of_one_world = 100;  // keeps the log of a world small
constexpr std::array row_ends_ms{
    10, 50, 200, 500, 1'000, 1'500, 2'000, 2'500, 3'000, 4'000, 5'000, 10'000, 20'000};
constexpr std::int32_t epochs_max = 8;  // the last row counts this number and more

Expected<std::vector<Election>, std::string> hold(const ElectionFlags& flags) {
    std::vector<Election> elections;
    const auto wanted = static_cast<std::size_t>(flags.count);
    for (std::uint64_t seed = flags.seed; elections.size() < wanted; ++seed) {
        ElectionOptions options;
        options.seed = seed;
        options.voters = flags.voters;
        options.loss = {static_cast<std::uint32_t>(flags.loss_percent), 100};
        options.end = flags.is_crash ? LeaderEnd::crashes : LeaderEnd::resigns;
        LossyElections world(options);
        const Unexpected endless{fmt::format(
            "an election of seed {} has found no leader; lose fewer messages, with --loss",
            seed)};
        if (!world.next()) return endless;  // The election at the start is not counted.
        for (std::uint64_t i = 0; i < elections_of_one_world && elections.size() < wanted; ++i) {
            const auto election = world.next();
            if (!election) return endless;
            elections.push_back(*election);
        }
    }
    return elections;
}

void print_plot(const std::vector<Election>& elections) {
    std::vector<Duration> times;
    std::vector<std::size_t> by_epochs(epochs_max);
    for (const Election& election : elections) {
        times.push_back(election.time);
        ++by_epochs[static_cast<std::size_t>(std::clamp(election.epochs, 1, epochs_max) - 1)];
    }
    std::vector<Duration> row_ends;
    for (const int end : row_ends_ms)
        row_ends.push_back(Duration::milliseconds(end));
    std::string plot = time_plot(times, row_ends) + "\nepochs (terms in Raft) per election\n";
    for (std::int32_t epochs = 1; epochs <= epochs_max; ++epochs)
        plot += plot_row(fmt::format("{}{}", epochs, epochs == epochs_max ? " or more" : ""),
                         by_epochs[static_cast<std::size_t>(epochs - 1)],
                         elections.size());
    fmt::print("time from one leader to the next: {}\n{}", percentiles_text(times), plot);
}

ExitCode run_elections(const ElectionFlags& flags) {
    const auto held = hold(flags);
    if (!held) {
        fmt::print(stderr, "glasslog sim direct elections: {}\n", held.error());
        return ExitCode::failed;
    }
    const std::vector<Election>& elections = *held;
    if (flags.is_json) {
        for (const Election& election : elections)
            fmt::print(
                "{}\n",
                Json{{"time_ns", election.time.nanoseconds()}, {"epochs", election.epochs}}.dump());
        return ExitCode::done;
    }
    fmt::print(
        "{} elections with {} voters, {} % of the messages lost; each leader {} after its first "
        "commit\n",
        elections.size(),
        flags.voters,
        flags.loss_percent,
        flags.is_crash ? "crashes" : "resigns");
    print_plot(elections);
    return ExitCode::done;
}

}  // namespace

void add_elections_command(CLI::App& direct, Action& action) {
    CLI::App* command = direct.add_subcommand("elections", "Plot how long leader elections take");
    auto flags = std::make_shared<ElectionFlags>();
    command->add_option("--count N", flags->count, "Number of elections")
        ->capture_default_str()
        ->check(CLI::Range(1, 1'000'000));
    command->add_option("--voters N", flags->voters, "Number of voters")
        ->capture_default_str()
        ->check(CLI::Range(1, 9));
    command->add_option("--loss PERCENT", flags->loss_percent, "Messages that are lost")
        ->capture_default_str()
        ->check(CLI::Range(0, 80));
    command->add_option("--seed N", flags->seed, "Random seed")->capture_default_str();
    command->add_flag("--crash", flags->is_crash, "Let each leader crash instead of resigning");
    command->add_flag("--json", flags->is_json, "Print a JSON object for each election");
    command->footer(
        "Examples:\n"
        "  glasslog sim direct elections\n"
        "  glasslog sim direct elections --crash --voters 3 --loss 0\n"
        "  glasslog sim direct elections --json --count 100000 > elections.jsonl");
    command->callback([flags, &action] { action = [flags] { return run_elections(*flags); }; });
}

}  // namespace glasslog::cli
