// glasslog sim selfcheck: searches for leaks of nondeterminism into a simulated run.

#include "cli/common/json.hpp"
#include "cli/sim/explore/commands.hpp"
#include "cli/sim/replay/selfcheck.hpp"
#include "cli/sim/scenario_file.hpp"
#include "core/base/text/parse.hpp"
#include "sim/checkers/parse.hpp"

#include <fmt/format.h>

#include <array>
#include <memory>

namespace glasslog::cli {
namespace {

// This scenario has replication, a quorum, groups, transactions, compaction, and faults of
// processes, links and disks.
constexpr const char* broad_scenario = R"(
scenario "Everything at once"
cluster  brokers 3 controllers 3 reactors 2 log.cleaner.backoff.ms=500
topic    orders partitions 2 replicas 3 min.insync.replicas=2
topic    totals replicas 3 cleanup.policy=compact segment.ms=500
load     p1 produce orders rate 50/s keys 20 idempotent
load     t1 consume orders group billing writes totals timeout 3s
load     c1 consume orders group audit protocol consumer
chaos    from 3s to 8s { crash 0.5/s, power-loss 0.3/s, cut 0.5/s, slow-disk 0.5/s } on servers
history  kafka
always   replication-sound
end      at 9s
)";

struct SelfcheckFlags {
    std::string file;
    std::optional<std::uint64_t> seed;
    std::vector<std::string> other_builds;
    bool is_json = false;
    sim::Extensions extensions;
};

Expected<sim::Scenario, InputError> checked_run(const SelfcheckFlags& flags) {
    if (!flags.file.empty()) return read_run(flags.file, "", flags.seed, flags.extensions);
    sim::Scenario scenario = TRY(sim::parse_scenario(broad_scenario, "selfcheck"));
    scenario.seed = flags.seed.value_or(scenario.seed);
    return scenario;
}

void print_detection(const Detection& detection, bool is_json) {
    constexpr std::array words{"same", "leak", "unavailable"};
    const char* const word = words.at(static_cast<std::size_t>(detection.result));
    if (is_json) {
        Json json{{"detector", detection.detector}, {"result", word}, {"text", detection.text}};
        json["event"] = detection.result == Detected::leak ? Json(detection.event) : Json();
        return fmt::print("{}\n", to_line(json));
    }
    fmt::print("{:<12} {:<5} {}\n", detection.detector, word, detection.about);
    for (const std::string_view line : split_list(detection.text, '\n'))
        fmt::print("    {}\n", line);
}

ExitCode run_selfcheck(const SelfcheckFlags& flags) {
    const auto scenario = checked_run(flags);
    if (!scenario) return complain("sim selfcheck", scenario.error());
    bool has_leak = false;
    bool is_complete = true;
    const auto checked =
        check_for_leaks(*scenario, flags.other_builds, [&](const Detection& detection) {
            has_leak |= detection.result == Detected::leak;
            is_complete &= detection.result != Detected::unavailable;
            print_detection(detection, flags.is_json);
        });
    if (!checked) return complain("sim selfcheck", checked.error().text());
    if (has_leak) return ExitCode::nondeterminism;
    return is_complete ? ExitCode::done : ExitCode::false_green;
}

}  // namespace

void add_selfcheck_command(CLI::App& sim, Action& action, const sim::Extensions& extensions) {
    CLI::App* command =
        sim.add_subcommand("selfcheck", "Check that only the seed determines a run");
    auto flags = std::make_shared<SelfcheckFlags>(SelfcheckFlags{.extensions = extensions});
    command->add_option("scenario",
                        flags->file,
                        "Scenario file, or the name of a lesson (default: one with most features)");
    command->add_option("--seed N", flags->seed, "Random seed (default: the one in the scenario)");
    command
        ->add_option("--against PROGRAM",
                     flags->other_builds,
                     "Also compare with another build of this program; can be repeated")
        ->one_value_each();
    command->add_flag("--json", flags->is_json, "Print a JSON object for each detector");
    command->footer(
        "Examples:\n"
        "  glasslog sim selfcheck\n"
        "  glasslog sim selfcheck my.scenario --seed 7 --against build/clang/bin/glasslog\n"
        "Exit codes: 0 no leak, 2 invalid input, 3 a leak, 4 a detector could not run.");
    command->callback([flags, &action] { action = [flags] { return run_selfcheck(*flags); }; });
}

}  // namespace glasslog::cli
