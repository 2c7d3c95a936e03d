#pragma once

// The commands of `glasslog sim` that test a scenario, which a program with extensions has, too
// (cli/sim/program.hpp).

#include "cli/common/commands.hpp"
#include "cli/sim/guests/admission.hpp"
#include "core/trace/file/writer.hpp"
#include "sim/run/run.hpp"

#include <optional>
#include <string>

namespace glasslog::cli {

inline constexpr std::size_t trace_bytes_max = std::size_t{4} << 30;

// Adds all the commands that are declared below.
void add_testing_commands(CLI::App& sim, Action& action, const sim::Extensions& extensions);

void add_run_command(CLI::App& sim, Action& action, const sim::Extensions& extensions);
void add_explore_command(CLI::App& sim, Action& action, const sim::Extensions& extensions);
void add_test_command(CLI::App& sim, Action& action);
void add_fuzz_command(CLI::App& sim, Action& action);
void add_report_command(CLI::App& sim, Action& action, const sim::Extensions& extensions);
void add_shrink_command(CLI::App& sim, Action& action, const sim::Extensions& extensions);
void add_replay_command(CLI::App& sim, Action& action, const sim::Extensions& extensions);
void add_trace_command(CLI::App& sim, Action& action, const sim::Extensions& extensions);

// Commands of `glasslog sim trace`.
void add_message_command(CLI::App& trace, Action& action, const sim::Extensions& extensions);
void add_history_command(CLI::App& trace, Action& action);
void add_serve_command(CLI::App& trace, Action& action, const sim::Extensions& extensions);

CLI::Option* add_strategy_option(CLI::App& command,
                                 std::string& strategy,
                                 const std::string& about);

// Fails if a `use` line names no extension of these.
Expected<sim::Scenario, InputError> with_extensions(sim::Scenario scenario,
                                                    const sim::Extensions& extensions,
                                                    const std::string& where);

// Reads a scenario as read_scenario() does, and returns it as the strategy varies it for this seed.
// Without a seed, that of the file counts. Without a strategy, nothing is varied.
Expected<sim::Scenario, InputError> read_run(const std::string& file,
                                             const std::string& strategy,
                                             std::optional<std::uint64_t> seed,
                                             const sim::Extensions& extensions = {},
                                             GuestPolicy policy = GuestPolicy::refused);

// Returns the scenario and the seed in the header of a simulated run.
Expected<sim::Scenario, InputError> recorded_run(const trace::TraceHeader& header,
                                                 const std::string& path,
                                                 const sim::Extensions& extensions = {},
                                                 GuestPolicy policy = GuestPolicy::refused);

// Fails if the output is the same file as one of the inputs. `option` is its flag, as in "--trace".
Expected<void, InputError> check_output(const std::string& option,
                                        const std::string& output,
                                        const std::vector<std::string>& inputs);

// A run that holds also fails if its trace is incomplete.
ExitCode exit_of(const sim::RunReport& report);

// Adds --lang. As in the window, its default is the language in LANG.
void add_language_option(CLI::App& command, std::string& language);

// Adds --properties, which asks for the standing of every property.
void add_properties_flag(CLI::App& command, bool& is_set);

}  // namespace glasslog::cli
