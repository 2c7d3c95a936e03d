#pragma once

// MachineVerb: what `glasslog sim partitions` and `glasslog sim zookeeper` do with their flags:
// random runs, replays and shrinking. `Sim` is described in sim/direct/machine_script.hpp.

#include "cli/common/messages.hpp"
#include "cli/sim/machine_flags.hpp"
#include "core/os/process.hpp"
#include "sim/direct/machine_script.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

namespace glasslog::cli {

template <typename Sim>
class MachineVerb {
public:
    using PrintState = void (*)(const typename Sim::World&);

    // verb: "sim partitions". print_state: for --trace.
    MachineVerb(std::string verb, MachineFlags flags, PrintState print_state)
        : verb_(std::move(verb)), flags_(std::move(flags)), print_state_(print_state) {}

    ExitCode run() {
        if (!flags_.file.empty()) return replay_file();
        if (const auto read = read_options(); !read) return complain(verb_, read.error());
        if (flags_.seed) return run_one();
        const RunSeed run_seed = [this](std::uint64_t seed) {
            return row_of(explore(options_, seed)).dump();
        };
        return run_seeds(verb_, flags_, run_seed);
    }

private:
    using Script = sim::direct::MachineScript<Sim>;

    Expected<void, InputError> read_options() {
        for (const std::string& rule : flags_.rules) {
            planted_.push_back(TRY(sim::find_mistake(rule, Sim::site, "--rule")));
            planted_.back()->plant(options_.rules);
        }

        for (const std::string& name : flags_.watched) {
            const auto property = sim::find_property(name, Sim::simulation);
            if (!property)
                return Unexpected{InputError{"--watch",
                                             "unknown property '" + name + "'",
                                             "a name from docs/reference/properties.md",
                                             {}}};
            options_.watched.watch(*property);
        }
        if (flags_.strategy.empty()) return {};
        options_.strategy = Sim::find_strategy(flags_.strategy);
        if (options_.strategy) return {};
        return Unexpected{InputError{"--strategy",
                                     "unknown strategy '" + flags_.strategy + "'",
                                     Sim::strategy_list,
                                     {}}};
    }

    static std::string verdict_of(const std::optional<typename Sim::Finding>& finding) {
        if (!finding) return "holds";
        return fmt::format("{} at event {}: {}",
                           finding->property->name,
                           finding->event,
                           finding->text);
    }

    static nlohmann::ordered_json row_of(const typename Sim::RunReport& report) {
        nlohmann::ordered_json faults = nlohmann::ordered_json::array();
        for (std::size_t i = 0; i < report.applied.size(); ++i) {
            if ((report.requested >> i & 1U) == 0) continue;
            faults.push_back({{"fault", word(static_cast<typename Sim::Verb>(i))},
                              {"bites", report.applied.at(i)}});
        }
        return {{"seed", report.seed},
                {"strategy", name_of(report.strategy)},
                {"code", report.finding ? 1 : 0},
                {"verdict", verdict_of(report.finding)},
                {"events", report.steps},
                {"hash", fmt::format("{:016x}", report.digest)},
                {"faults", faults}};
    }

    void print_commands(const Script& script) const {
        typename Sim::World world(script.world);
        for (const auto& command : script.commands) {
            if (world.finding()) break;
            const bool has_applied = world.apply(command);
            fmt::print("{}{}\n", text(command), has_applied ? "" : "  (not applicable)");
            if (has_applied) print_state_(world);
        }
    }

    ExitCode shrink_and_print(const Script& script) const {
        if (!script.expected) {
            fmt::print(stderr,
                       "glasslog {}: the run violates no property, so there is nothing to shrink\n",
                       verb_);
            return ExitCode::failed;
        }
        const auto shrunk = sim::direct::ScriptShrinker<Sim>(script, replays_max).run();
        fmt::print("{}", script_text(shrunk.script));
        fmt::print(stderr,
                   "reduced {} commands to {} in {} replays{}\n",
                   script.commands.size(),
                   shrunk.script.commands.size(),
                   shrunk.replays,
                   shrunk.is_minimal ? "" : "; stopped at the limit of replays");
        return ExitCode::failed;
    }

    ExitCode replay_file() const {
        auto bytes = os::read_file(flags_.file, script_bytes_max);
        if (!bytes) return complain(verb_, fmt::format("--replay: {}", bytes.error().text()));
        auto script = sim::direct::ScriptReader<Sim>(flags_.file).read(as_text(bytes->view()));
        if (!script) return complain(verb_, script.error());
        if (flags_.is_traced) print_commands(*script);
        const auto result = sim::direct::replay_commands<Sim>(script->world, script->commands);
        const bool is_it =
            script->expected && result.finding && result.finding->property == *script->expected;
        if (flags_.is_shrunk) {
            script->is_expected = result.finding.has_value();
            script->expected.reset();
            if (result.finding) script->expected = result.finding->property;
            return shrink_and_print(*script);
        }
        fmt::print("{}{}\n", is_it ? "as expected: " : "", verdict_of(result.finding));
        const bool is_done = script->expected ? is_it : !result.finding;
        return is_done ? ExitCode::done : ExitCode::failed;
    }

    ExitCode run_one() const {
        const auto report = explore(options_, *flags_.seed);
        const Script script = sim::direct::script_of_run<Sim>(report, planted_);
        if (flags_.is_traced) print_commands(script);
        if (report.finding)
            fmt::print(stderr, "seed {}: {}\n", report.seed, verdict_of(report.finding));
        if (flags_.is_shrunk) return shrink_and_print(script);
        if (flags_.is_json) {
            fmt::print("{}\n", row_of(report).dump());
        } else if (report.finding) {
            fmt::print("{}", script_text(script));
        } else {
            fmt::print("seed {}: holds, {} events, hash {:016x}\n",
                       report.seed,
                       report.steps,
                       report.digest);
        }
        return report.finding ? ExitCode::failed : ExitCode::done;
    }

    std::string verb_;
    MachineFlags flags_;
    PrintState print_state_;
    typename Sim::ExploreOptions options_;
    std::vector<const sim::Mistake*> planted_;
};

}  // namespace glasslog::cli
