#include "cli/kafka/tools/running.hpp"

#include "cli/admin/zk/kafka_znodes.hpp"
#include "cli/common/messages.hpp"
#include "cli/common/table.hpp"
#include "core/os/process.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <iomanip>
#include <iostream>
#include <sstream>

namespace glasslog::cli::kafka {
namespace {

bool has_word(const Words& words, std::string_view word) {
    return std::ranges::count(words, word) > 0;
}

ExitCode reject_call(const InputError& error) {
    fmt::print(stderr, "{}\n", error.text());
    return ExitCode::failed;
}

void print_spellings(const std::string& title, std::span<const Spelling> spellings) {
    fmt::print("\n{}\n", title);
    for (const std::string& line : aligned_lines(spelling_rows(spellings)))
        fmt::print("  {}\n", line);
}

ExitCode print_tool_help(const Tool& tool) {
    fmt::print(
        "{} is a name of Glasslog. It takes the options on the left, and runs the command\n"
        "with those on the right. For their meaning, run that command with --help.\n",
        tool.name);
    for (const Form& form : tool.forms) {
        const std::string_view chosen_by = form.chosen_by.substr(0, form.chosen_by.find(' '));
        print_spellings(fmt::format("{}{}{}: glasslog {}",
                                    tool.name,
                                    chosen_by.empty() ? "" : " ",
                                    chosen_by,
                                    form.command),
                        form.spellings);
    }
    if (!tool.spellings.empty()) print_spellings("For connecting:", tool.spellings);
    return ExitCode::done;
}

// The tools of Kafka 2 wrote to ZooKeeper themselves. Ours ask a broker that is registered there,
// so that the controller checks the change. Only a password can be stored before any broker runs.
zk::Result<void> replace_zookeeper(Words& line) {
    const auto option = std::ranges::find(line, "--zookeeper");
    if (option == line.end() || (line[0] == "user" && line[1] == "add")) return {};
    zk::ConnectionFlags flags{.servers = option[1], .timeout_ms = 3'000};
    if (const auto first = zk::Session(flags).connect(); !first) {
        if (first.error().what.empty() || first.error().code != ExitCode::failed) return first;
        fmt::print(stderr, "glasslog: {}; trying again\n", first.error().what);
    }
    flags.timeout_ms = 30'000;
    zk::Session session(flags);
    TRY(session.connect());
    const std::string brokers = TRY(zk::find_brokers(session));
    if (brokers.empty()) {
        return Unexpected{
            zk::Failure{.what = fmt::format("no broker is registered at {}", flags.servers),
                        .advice = "start one, or correct its zookeeper.connect"}};
    }
    option[0] = "--bootstrap-server";
    option[1] = brokers;
    return {};
}

// Starts the command in the background. Its output goes where Kafka's scripts put theirs.
ExitCode start_daemon(const Words& line) {
    const std::string chosen = os::environment("LOG_DIR");
    const std::string folder = chosen.empty() ? "logs" : chosen;
    const std::string log =
        fmt::format("{}/{}.out", folder, line.front() == "broker" ? "kafkaServer" : line.front());
    ignore(os::make_directories(folder), "the start reports that it cannot write there");
    const auto spawned = os::spawn({.program = os::executable_path(),
                                    .arguments = line,
                                    .output_file = log,
                                    .dies_with_parent = false,
                                    .has_own_group = true});
    if (!spawned)
        return reject_call(
            {"-daemon", spawned.error().text(), {}, "choose another folder with LOG_DIR"});
    fmt::print(stderr,
               "{1} shows whether the server has started; to stop it: kill {0}\n",
               spawned->child.pid(),
               log);
    return ExitCode::done;
}

// Kafka's tools have only the exit codes 0 and 1, apart from that of a signal.
ExitCode run_call(const Tool& tool, const Words& words, const Words& suffix, RunCommand run) {
    auto translation = translate(tool, words);
    if (!translation) return reject_call(translation.error());
    for (const std::string& key : translation->ignored)
        fmt::print(stderr, "{}: {} has no effect\n", tool.name, key);
    for (Words& line : translation->commands) {
        line.insert(line.end(), suffix.begin(), suffix.end());
        if (const auto replaced = replace_zookeeper(line); !replaced)
            return zk::report(std::string(tool.name), replaced.error());
        const ExitCode code = translation->is_daemon ? start_daemon(line) : run(line);
        if (code != ExitCode::done) return code == ExitCode::unusable ? ExitCode::failed : code;
    }
    if (!translation->closing.empty()) fmt::print("{}\n", translation->closing);
    return ExitCode::done;
}

Words shell_words(const std::string& line) {
    std::istringstream rest(line);
    Words words;
    for (std::string word; rest >> std::ws && !rest.eof(); words.push_back(word))
        rest >> std::quoted(word, rest.peek() == '\'' ? '\'' : '"', '\0');
    return words;
}

// words: the servers, and then a command. Without one, each line of standard input is a command.
ExitCode run_zookeeper_shell(const Tool& tool, Words words, RunCommand run) {
    const Words servers{"--server", words.front()};
    words.erase(words.begin());
    fmt::print("Connecting to {}\n", servers.back());
    if (words.empty()) fmt::print("Welcome to ZooKeeper!\nJLine support is disabled\n");
    const zk::ConnectionFlags flags{.servers = servers.back()};
    if (const auto connected = zk::Session(flags).connect(); !connected)
        return zk::report(std::string(tool.name), connected.error());
    fmt::print("\nWATCHER::\n\nWatchedEvent state:SyncConnected type:None path:null\n");
    if (!words.empty()) return run_call(tool, words, servers, run);
    ExitCode code = ExitCode::done;
    for (std::string line; std::fflush(stdout) == 0 && std::getline(std::cin, line);) {
        words = shell_words(line);
        if (words.empty()) continue;
        if (words.front() == "quit") break;
        code =
            words.front() == "help" ? print_tool_help(tool) : run_call(tool, words, servers, run);
    }
    return code;
}

}  // namespace

ExitCode run_tool(const Tool& tool, const Words& words, RunCommand run) {
    if (tool.forms.empty())
        return reject_call({std::string(tool.name),
                            "Glasslog does not imitate this tool",
                            {},
                            fmt::format("use: {}", tool.replacement)});
    if (words == Words{"--version"}) return run(words);
    const bool has_own_help =
        tool.forms.front().chosen_by.empty() && tool.forms.front().takes_other_words;
    if (!has_own_help && (words.empty() || has_word(words, "--help"))) {
        print_tool_help(tool);
        return words.empty() ? ExitCode::failed : ExitCode::done;
    }
    if (&tool == find_tool("zookeeper-shell")) return run_zookeeper_shell(tool, words, run);
    return run_call(tool, words, {}, run);
}

std::string hint_for_spelling(const Words& words) {
    for (const Tool& tool : all_tools()) {
        if (tool.forms.empty()) continue;
        const Form& form = tool.forms.front();
        if (words.empty() || form.takes_other_words ||
            words_of(form.command).front() != words.front())
            continue;
        const std::string line = meant_line(tool, {words.begin() + 1, words.end()});
        if (!line.empty())
            return fmt::format("these are options of {}; here, write: {}", tool.name, line);
    }
    return {};
}

std::vector<std::vector<std::string>> spelling_rows(std::span<const Spelling> spellings) {
    TextRows rows;
    for (const Spelling& spelling : spellings) {
        const char* const value = spelling.takes == Takes::nothing    ? ""
                                  : spelling.takes == Takes::property ? "KEY=VALUE"
                                  : spelling.takes == Takes::file     ? "FILE"
                                                                      : "VALUE";
        Words ours = words_of(spelling.ours);
        std::ranges::replace(ours, std::string("{}"), std::string(value));
        for (const std::string& name : words_of(spelling.names)) {
            const char* const separator = *value == '\0' ? "" : name.starts_with('-') ? " " : "=";
            rows.push_back({name + separator + value, fmt::format("{}", fmt::join(ours, " "))});
        }
    }
    return rows;
}

}  // namespace glasslog::cli::kafka
