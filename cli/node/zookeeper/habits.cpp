#include "cli/node/zookeeper/habits.hpp"

#include "core/base/text/parse.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace glasslog::cli {
namespace {

// It applies if the line begins with one of `commands`, and has one of `words`. Both are separated
// by '|'; a '*' stands for the rest of a word.
struct Habit {
    std::string_view commands;
    std::string_view words;
    std::string_view advice;
};

constexpr Habit habits[] = {
    {"zookeeper",
     "start|start-foreground|stop|restart|status",
     "glasslog zookeeper zoo.cfg runs until Ctrl-C; to see its state: echo srvr | nc localhost "
     "2181"},
    {"zookeeper", "ls|get|create|delete", "to read and change znodes, use glasslog zk"},
    {"zk", "deleteall|rmr", "to delete a subtree: glasslog zk delete -R PATH"},
    {"zk", "getAcl", "to see an ACL: glasslog zk stat PATH"},
    {"zk", "reconfig|setAcl|setquota", "use ZooKeeper's zkCli.sh for this command"},
    {"zk", "-server|--zookeeper", "name the servers after the command: --server HOST:PORT"},
    {"zk", "-w|addWatch", "to watch a znode: glasslog zk watch PATH"},
    {"zk set|zk delete", "-v", "to require a version: --version N"},
    {"zk create", "-s /*|-s -*", "-s means --server here; for a sequential znode: --sequential"},
    {"zk get|zk ls", "-s /*", "-s means --server here; for the versions: glasslog zk stat PATH"},
    {"topic|produce|consume|group|config|reassign|elect",
     "--zookeeper|localhost:2181|127.0.0.1:2181",
     "this command connects to a broker, not to ZooKeeper: --bootstrap-server localhost:9092"},
    {"topic alter",
     "--config|--delete-config",
     "to change settings: glasslog config set --topic NAME KEY=VALUE"},
    {"topic alter",
     "--replication-factor|--replica-assignment",
     "to change replicas: glasslog reassign NAME"},
    {"sim run",
     "--zookeeper|--coordination",
     "add this line to the scenario: change cluster coordination zookeeper"},
    {"sim direct -*", "direct", "name the model first: glasslog sim direct raft [OPTIONS]"},
};

}  // namespace

std::string_view advice_for_habit(std::span<char* const> words) {
    const std::string line = fmt::format("{} ", fmt::join(words, " "));
    const auto begins = [&](std::string_view command) {
        const std::string wanted = fmt::format("{} ", command);
        return line.starts_with(wanted.substr(0, wanted.find('*')));
    };
    const auto has = [&](std::string_view word) {
        const std::string wanted = fmt::format(" {} ", word);
        return line.find(wanted.substr(0, wanted.find('*'))) != std::string::npos;
    };
    for (const Habit& habit : habits) {
        if (std::ranges::any_of(split_list(habit.commands, '|'), begins) &&
            std::ranges::any_of(split_list(habit.words, '|'), has))
            return habit.advice;
    }
    return {};
}

}  // namespace glasslog::cli
