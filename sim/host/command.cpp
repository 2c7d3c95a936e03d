#include "sim/host/command.hpp"

#include "core/base/text/parse.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <map>

namespace glasslog::sim::host {
namespace {

constexpr const char* inherited_variables[]{"PATH",
                                            "HOME",
                                            "LD_LIBRARY_PATH",
                                            "VIRTUAL_ENV",
                                            "PYTHONPATH",
                                            "PYENV_VERSION",
                                            "JAVA_HOME",
                                            "CLASSPATH",
                                            "NODE_PATH"};

// The JVM would look at the counters of other JVMs in /tmp, and its second compiler costs more time
// than it saves in a short run.
constexpr std::pair<const char*, const char*> fixed_variables[]{
    {"TZ", "UTC"},
    {"LANG", "C.UTF-8"},
    {"TERM", "dumb"},
    {"PYTHONUNBUFFERED", "1"},
    {"JAVA_TOOL_OPTIONS", "-XX:-UsePerfData -XX:TieredStopAtLevel=1"}};

// True if the shell can replace itself by the command. The exit status is then the program's own,
// also after a signal.
bool is_one_program(std::string_view command) {
    const std::string_view first = command.substr(0, command.find(' '));
    constexpr std::array builtins{".",
                                  ":",
                                  "cd",
                                  "command",
                                  "eval",
                                  "exec",
                                  "exit",
                                  "export",
                                  "read",
                                  "set",
                                  "trap",
                                  "type",
                                  "ulimit",
                                  "umask",
                                  "unset",
                                  "wait"};
    if (first.find('=') != first.npos || std::ranges::count(builtins, first) > 0) return false;
    bool is_quoted = false;
    return std::ranges::none_of(command, [&is_quoted](char c) {
        if (c == '\'') is_quoted = !is_quoted;
        return !is_quoted && std::string_view(";&|()!").find(c) != std::string_view::npos;
    });
}

}  // namespace

Tracer::Command command_of(const GuestLaunch& launch) {
    std::map<std::string, std::string> variables(std::begin(fixed_variables),
                                                 std::end(fixed_variables));
    for (const char* const name : inherited_variables) {
        if (const std::string value = os::environment(name); !value.empty())
            variables[name] = value;
    }
    std::vector<std::string> brokers;
    for (const runtime::Endpoint& broker : launch.bootstrap)
        brokers.push_back(broker.text());
    variables["KAFKA_BOOTSTRAP_SERVERS"] = fmt::format("{}", fmt::join(brokers, ","));
    for (const auto& [name, value] : launch.guest.environment)
        variables[name] = name == "JAVA_TOOL_OPTIONS" ? variables[name] + " " + value : value;

    const std::string_view line = trim(launch.guest.command);
    Tracer::Command command{fmt::format("{}{}", is_one_program(line) ? "exec " : "", line), {}};
    for (const auto& [name, value] : variables)
        command.environment.push_back(name + "=" + value);
    return command;
}

}  // namespace glasslog::sim::host
