// The `glasslog` command.

#include "cli/common/commands.hpp"
#include "cli/common/optimization.hpp"
#include "cli/kafka/tools/running.hpp"
#include "cli/node/zookeeper/habits.hpp"
#include "cli/sim/aborts.hpp"
#include "cli/sim/explore/results.hpp"
#include "core/base/text/nearest_word.hpp"
#include "core/os/arguments.hpp"
#include "core/protocol/software.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <csignal>
#include <cstdio>
#include <exception>
#include <span>
#include <string>
#include <unistd.h>
#include <vector>

namespace {

using glasslog::cli::ExitCode;
using glasslog::cli::Words;
using glasslog::options::App;

constexpr const char* overview =
    "Glasslog, a Kafka-compatible log: runs brokers, clusters and clients, and runs the same\n"
    "brokers in a deterministic simulator.";

constexpr const char* main_examples =
    "Examples:\n"
    "  glasslog up --nodes 3\n"
    "  glasslog topic create orders --partitions 3\n"
    "  seq 1000 | glasslog produce orders\n"
    "  glasslog consume orders --from-beginning --exit-at-end\n"
    "  glasslog sim run power-loss --seed 7\n"
    "Run 'glasslog COMMAND --help' for the options of a command.\n"
    "Kafka's tools work too, as in: glasslog kafka-topics --list\n"
    "\n"
    "Exit codes: 0 success, 1 failure or violation, 2 invalid input, 3 nondeterministic run,\n"
    "4 a requested fault had no effect, 70 internal error, 130 interrupted.";

static_assert(std::string_view(GLASSLOG_VERSION).starts_with(glasslog::protocol::software_version));

// Returns "trace why" for "why": a command of this name that is one level further down. Else empty.
std::string command_below(const App& app, const std::string& word) {
    for (const App* command : app.commands()) {
        for (const App* below : command->commands()) {
            if (below->get_name() == word) return command->get_name() + " " + word;
        }
    }
    return {};
}

// Suggests the command that was probably meant.
void explain_unknown_command(const App& app, const std::string& path, const std::string& word) {
    std::vector<std::string> commands;
    for (const App* command : app.commands())
        commands.push_back(command->get_name());
    std::string nearest = command_below(app, word);
    if (nearest.empty()) nearest = glasslog::nearest_word(word, commands);
    fmt::print(stderr,
               "{0}: unknown command '{1}'{2}\nRun '{0} --help' for the list of commands.\n",
               path,
               word,
               nearest.empty() ? "" : fmt::format("; did you mean '{}'?", nearest));
}

// Checks the words up to the first option. This runs before the command line is parsed, because
// `glasslog nonsense --help` would print the general help and hide the wrong command.
bool are_commands_known(const App& app, const Words& words) {
    const App* at = &app;
    std::string path = app.get_name();
    for (const std::string& word : words) {
        const auto commands = at->commands();
        if (commands.empty() || word.starts_with('-')) return true;
        const auto found = std::ranges::find(commands, word, [](const App* command) {
            return command->get_name();
        });
        if (found == commands.end()) {
            explain_unknown_command(*at, path, word);
            return false;
        }
        at = *found;
        path += " " + word;
    }
    return true;
}

// Standard error can be the same closed pipe, for which fmt::print would throw.
ExitCode report_unwritable_output() {
    std::fputs("glasslog: cannot write to standard output\n", stderr);
    return ExitCode::failed;
}

ExitCode run_command(const Words& given);

void add_commands(App& app, glasslog::cli::Action& action) {
    namespace cli = glasslog::cli;
    app.begin_section("Start servers");
    cli::add_up_command(app, action);
    cli::add_broker_command(app, action);
    cli::add_zookeeper_command(app, action);
    cli::add_container_command(app, action, run_command);

    app.begin_section("Write and read records");
    cli::add_produce_command(app, action);
    cli::add_consume_command(app, action);
    cli::add_offsets_command(app, action);
    cli::add_perf_command(app, action);

    app.begin_section("Manage topics, groups and access");
    cli::add_topic_command(app, action);
    cli::add_group_command(app, action);
    cli::add_txn_command(app, action);
    cli::add_config_command(app, action);
    cli::add_user_command(app, action);
    cli::add_acl_command(app, action);
    cli::add_zk_command(app, action);

    app.begin_section("Operate a cluster");
    cli::add_status_command(app, action);
    cli::add_cluster_command(app, action);
    cli::add_quorum_command(app, action);
    cli::add_elect_command(app, action);
    cli::add_reassign_command(app, action);
    cli::add_rebalance_command(app, action);
    cli::add_decommission_command(app, action);
    cli::add_restart_command(app, action);
    cli::add_backup_command(app, action);
    cli::add_restore_command(app, action);

    app.begin_section("Check and repair a node");
    cli::add_doctor_command(app, action);
    cli::add_verify_command(app, action);
    cli::add_storage_command(app, action);
    cli::add_dump_command(app, action);

    app.begin_section("Simulate, teach and look things up");
    cli::add_sim_command(app, action);
    cli::add_wire_command(app, action);
    cli::add_reference_command(app, action);
    cli::add_completion_command(app, action);
}

ExitCode run_command(const Words& given) {
    App app(overview, "glasslog");
    app.require_subcommand(1);
    app.footer(main_examples);
    // The name of the build takes a reading of the whole program, which other commands are spared.
    const bool asks_version = !given.empty() && given.front() == "--version";
    const std::string version = asks_version ? glasslog::cli::build_name() : GLASSLOG_VERSION;
    app.set_version_flag("--version", glasslog::cli::version_text(version));
    glasslog::cli::Action action;
    add_commands(app, action);
    Words words = given;
    if (!words.empty() && words.front() == "help") {  // means: glasslog COMMAND --help
        words.erase(words.begin());
        words.emplace_back("--help");
    }
    if (!are_commands_known(app, words)) return ExitCode::unusable;
    std::string program = app.get_name();
    std::vector<char*> arguments{program.data()};
    for (std::string& word : words)
        arguments.push_back(word.data());
    const auto [is_parsed, exit_code] =
        app.parse(static_cast<int>(arguments.size()), arguments.data());
    if (!is_parsed) return exit_code == 0 ? ExitCode::done : ExitCode::unusable;
    if (words.front() == "sim") glasslog::cli::exit_on_abort();
    return action();
}

// The program is one of Kafka's tools if it has that name, or if its first argument is one.
ExitCode run_program(std::span<char* const> arguments) {
    namespace kafka = glasslog::cli::kafka;
    for (const std::size_t at : {0U, 1U}) {
        if (at >= arguments.size()) break;
        const std::string_view path = arguments[at];
        if (const kafka::Tool* const tool = kafka::find_tool(path.substr(path.rfind('/') + 1))) {
            const auto rest = arguments.subspan(at + 1);
            return kafka::run_tool(*tool, {rest.begin(), rest.end()}, run_command);
        }
    }
    const auto rest = arguments.subspan(arguments.empty() ? 0 : 1);
    const Words words(rest.begin(), rest.end());
    const ExitCode code = run_command(words);
    if (code != ExitCode::failed && code != ExitCode::unusable) return code;
    std::string advice(glasslog::cli::advice_for_habit(rest));
    if (advice.empty() && code == ExitCode::unusable) advice = kafka::hint_for_spelling(words);
    if (!advice.empty()) std::fputs(fmt::format("  {}\n", advice).c_str(), stderr);
    return code;
}

// Linux drops a signal for the first process of a container, unless that has a handler.
void end_at_signals_as_first_process() {
    if (::getpid() != 1) return;
    for (const int ending : {SIGTERM, SIGINT})
        std::signal(ending, [](int number) { ::_exit(128 + number); });
}

}  // namespace

int main(int argc, char** argv) {
    end_at_signals_as_first_process();
    try {
        Words words = glasslog::os::take_arguments({argv, argv + argc});
        std::vector<char*> arguments;
        for (std::string& word : words)
            arguments.push_back(word.data());
        const ExitCode code = run_program(arguments);
        const bool is_written = std::fflush(stdout) == 0 && std::ferror(stdout) == 0;
        return static_cast<int>(is_written || code != ExitCode::done ? code
                                                                     : report_unwritable_output());
    } catch (const std::exception& error) {
        // fmt::print throws when a write fails.
        if (std::ferror(stdout) != 0) return static_cast<int>(report_unwritable_output());
        if (std::ferror(stderr) != 0) return static_cast<int>(ExitCode::failed);
        fmt::print(stderr, "glasslog: internal error: {}\n", error.what());
        return static_cast<int>(ExitCode::internal);
    }
}
