#include "cli/sim/machine_flags.hpp"

#include "cli/common/messages.hpp"

#include <fmt/format.h>

namespace glasslog::cli {

void add_machine_flags(CLI::App& verb, MachineFlags& flags, const MachineWords& words) {
    auto* seed =
        verb.add_option("--seed N", flags.seed, "Run one seed, and print its commands if it fails");
    verb.add_option("--seeds A..B", flags.seeds, "Run all seeds from A to B (default: 1..1000)")
        ->excludes(seed);
    verb.add_option("--jobs N", flags.jobs, "Parallel processes for --seeds (default: 2)")
        ->check(CLI::Range(1, 256));
    verb.add_option("--rule NAME=VALUE",
                    flags.rules,
                    "Add a known mistake to the protocol, to see which property fails; also "
                    "accepts the name of an exhibit in scenarios/exhibits/" +
                        words.verb);
    verb.add_option("--watch NAME",
                    flags.watched,
                    "Check only this property, for example " + words.property);
    verb.add_option("--strategy NAME",
                    flags.strategy,
                    "Choose faults only by this strategy (default: all)");
    verb.add_option("--replay FILE", flags.file, "Run the commands in FILE")->excludes(seed);
    verb.add_flag("--shrink",
                  flags.is_shrunk,
                  "Remove all commands that the violation does not need");
    verb.add_flag("--trace",
                  flags.is_traced,
                  "Print each command, and the state of the " + words.machines + " after it");
    verb.add_flag("--json", flags.is_json, "Print a JSON object for each run");
}

ExitCode run_seeds(const std::string& verb, const MachineFlags& flags, const RunSeed& run) {
    const auto seeds = parse_seeds(flags.seeds.empty() ? "1..1000" : flags.seeds);
    if (!seeds)
        return complain(verb,
                        fmt::format("--seeds: '{}' is not a range; expected A..B", flags.seeds));
    return run_campaign(run, *seeds, flags.jobs, flags.is_json ? Output::json : Output::text);
}

}  // namespace glasslog::cli
