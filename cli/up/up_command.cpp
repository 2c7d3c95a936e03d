// glasslog up: runs a cluster on this machine, one process per node.

#include "cli/common/commands.hpp"
#include "cli/common/messages.hpp"
#include "cli/common/state_directory.hpp"
#include "cli/sim/explore/commands.hpp"
#include "cli/up/commands.hpp"
#include "cli/up/run.hpp"
#include "core/broker/config/config.hpp"
#include "core/config/defaults.hpp"
#include "core/config/settings/node.hpp"
#include "core/os/disk/locks.hpp"
#include "core/os/network/listening_sockets.hpp"
#include "core/os/os_node.hpp"
#include "core/os/process.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <memory>
#include <optional>
#include <string>
#include <unistd.h>
#include <utility>
#include <vector>

namespace glasslog::cli {
namespace {

constexpr std::size_t descriptors_needed = 256;  // for each node, and for this process

struct UpFlags {
    PlanWish wish;
    std::int64_t reactors = 0;  // 0: from the configuration files
    std::vector<std::string> properties;
    bool has_trace = false;
    bool is_json = false;
    std::int64_t start_timeout_s = 60;
    std::int64_t stop_timeout_s = 15;
    std::string program;
    std::string scenario;
    std::optional<std::uint64_t> seed;
    // Commands for a running cluster.
    bool wants_status = false;
    bool wants_stop = false;
    std::optional<std::int32_t> kill;
    std::optional<std::int32_t> pause;
    std::optional<std::int32_t> resume;
    std::optional<std::int32_t> restart;
};

constexpr const char* up_examples =
    "Examples:\n"
    "  glasslog up --nodes 3\n"
    "  glasslog up                                starts the existing cluster again\n"
    "  glasslog up --nodes 6 --zones 3 --data zones\n"
    "  glasslog up --controllers 3 --brokers 2 --data cluster --trace\n"
    "  glasslog up --zookeeper 3 --data zk        three ZooKeeper servers, three brokers\n"
    "  glasslog up --zookeeper 3 --brokers 0      an ensemble alone\n"
    "  glasslog up --temporary                    free ports, and nothing is left behind\n"
    "  glasslog up --scenario my.scenario         plays its faults on real processes\n"
    "From another terminal, with the same --data:\n"
    "  glasslog up --status\n"
    "  glasslog up --kill 2\n"
    "  glasslog up --restart 2\n"
    "  glasslog up --stop\n"
    "Node i listens for clients on PORT+i-1, and for the controller quorum on PORT+1000+i-1.\n"
    "ZooKeeper servers have the ids after the brokers; without --port, clients find them\n"
    "on the ports from 2181 on.\n"
    "A node that has ended stays down until you restart it.";

// Returns the settings that come before those of --set. They hold only for this start, so a
// scenario does not leave Kafka's defaults in the files of the cluster.
broker::Properties settings_of_start(const UpFlags& flags,
                                     const ClusterPlan& plan,
                                     const std::optional<LiveScenario>& live) {
    broker::Properties own;
    if (live) {
        own[settings::glasslog_defaults.key] = "kafka";
        for (const auto& [key, value] : live->scenario.broker_configs)
            own[key] = value;
    }
    auto all =
        broker::parse_properties(fmt::format("{}", fmt::join(flags.properties, "\n")), "--set");
    if (!all) return own;  // The nodes report the error.
    all->insert(own.begin(), own.end());
    if (!config::has_safe_defaults(*all)) own.merge(settings_for_few_brokers(plan));
    return own;
}

Launch launch_of(const UpFlags& flags, const broker::Properties& first_settings) {
    Launch launch{.program = flags.program, .arguments = {}, .has_trace = flags.has_trace};
    // The program file may be replaced before a restart; this link still refers to the old one.
    if (launch.program.empty()) launch.program = "/proc/self/exe";
    if (flags.reactors > 0) {
        launch.arguments.emplace_back("--reactors");
        launch.arguments.push_back(fmt::format("{}", flags.reactors));
    }
    for (const auto& [key, value] : first_settings)
        launch.arguments.insert(launch.arguments.end(), {"--set", key + "=" + value});
    for (const std::string& property : flags.properties) {
        launch.arguments.emplace_back("--set");
        launch.arguments.push_back(property);
    }
    return launch;
}

InputError unavailable(const NodePlan& node,
                       const runtime::Endpoint& endpoint,
                       const IoError& error) {
    const std::string what = error.code == IoCode::exists
                                 ? fmt::format("port {} is already in use", endpoint.port)
                                 : error.text();
    return {
        "--port",
        fmt::format("node {}: {}", node.id, what),
        {},
        "stop the program that uses it, or create a new cluster with another --port and --data"};
}

// Finds errors before a node starts, because the node could report them only in its log.
Expected<void, InputError> check_machine(const ClusterPlan& plan) {
    const std::size_t most = os::descriptors_max();
    if (most < descriptors_needed) {
        return Unexpected{
            InputError{"ulimit -n",
                       fmt::format("a process can open only {} files and sockets", most),
                       fmt::format("{} or more", descriptors_needed),
                       "raise the limit, for example with: ulimit -n 4096"}};
    }
    os::ListeningSockets sockets;
    std::vector<os::ListeningSockets::Opened> opened;
    for (const NodePlan& node : plan.nodes) {
        for (const auto& endpoint : {node.broker, node.controller, node.zookeeper, node.ensemble}) {
            if (!endpoint) continue;
            auto one = sockets.open(ReactorId(0), *endpoint);
            if (!one) return Unexpected{unavailable(node, *endpoint, one.error())};
            opened.push_back(std::move(*one));
        }
        for (const std::string& directory : {node.data, node.data + "/glasslog"}) {
            if (const auto unlocked = os::check_unlocked(directory); !unlocked)
                return Unexpected{InputError{"--data", unlocked.error().text(), {}, {}}};
        }
    }
    return {};
}

ExitCode refuse_second(const std::string& directory, const IoError& error) {
    if (error.code != IoCode::exists) {
        return complain("up",
                        InputError{"--data",
                                   error.text(),
                                   "a directory that this user can write",
                                   "choose another one with --data, or change its owner"});
    }
    const auto record = load_record(directory);
    fmt::print(stderr,
               "glasslog up: a cluster is already running in {0}{1}\n"
               "  show it with: glasslog up --status --data {0}\n"
               "  to start a second cluster, choose another --data and --port\n",
               directory,
               record ? fmt::format(", started by process {}", record->up.pid) : "");
    return ExitCode::failed;
}

Expected<LiveScenario, InputError> read_live_scenario(const UpFlags& flags) {
    sim::Scenario scenario = TRY(read_run(flags.scenario, "", flags.seed));
    return live_scenario(std::move(scenario), flags.scenario);
}

ExitCode run_cluster(UpFlags flags) {
    std::optional<LiveScenario> scenario;
    if (!flags.scenario.empty()) {
        auto live = read_live_scenario(flags);
        if (!live) return complain("up", live.error());
        scenario = std::move(*live);
        add_nodes(scenario->scenario, flags.wish);
        if (flags.reactors == 0) flags.reactors = scenario->scenario.reactors;
    } else if (flags.seed) {
        return complain("up", "--seed: needs --scenario");
    }
    const std::string& directory = flags.wish.directory;
    if (const auto unlocked = os::check_unlocked(directory); !unlocked)
        return complain("up", InputError{"--data", unlocked.error().text(), {}, {}});
    if (const auto made = create_directory(directory); !made) return complain("up", made.error());
    const auto lock = os::lock_file(lock_path(directory));
    if (!lock) return refuse_second(directory, lock.error());
    const auto cluster = prepare(flags.wish, &check_machine);
    if (!cluster) return complain("up", cluster.error());
    for (const NodeId node : cluster->replaced) {
        fmt::print(
            stderr,
            "glasslog up: the data directory of node {0} was empty and has been formatted with "
            "a new directory id. If the node is a controller, make it a voter again with: "
            "glasslog quorum remove {0}, then glasslog quorum add --config "
            "{1}/node-{0}/server.properties\n",
            node,
            directory);
    }
    Launch launch = launch_of(flags, settings_of_start(flags, cluster->plan, scenario));
    UpRun run(*cluster,
              {.launch = std::move(launch),
               .form = UpScreen::form_for(flags.is_json),
               .start_limit = Duration::seconds(flags.start_timeout_s),
               .stop_limit = Duration::seconds(flags.stop_timeout_s),
               .scenario = std::move(scenario),
               .is_temporary = flags.wish.is_temporary});
    return run.run();
}

// Returns the first port from the wished one on with which all nodes can listen. Without any, it
// returns the wished one, whose error is then reported.
std::optional<std::int32_t> free_port(const PlanWish& wish) {
    constexpr std::int32_t step = 10;
    constexpr std::int32_t tries_max = 90;
    PlanWish tried = wish;
    for (std::int32_t i = 1; i <= tries_max; ++i) {
        const auto plan = new_plan(tried);
        if (plan && check_machine(*plan)) return tried.port;
        tried.port = wish.port.value_or(default_port) + i * step;
    }
    return wish.port;
}

// It must outlive the program that has started it, in order to clean up. So it leaves the process
// group of that program, and goes on without a reader of its output. On a terminal it stays in the
// group, because Ctrl-C would not reach it otherwise.
ExitCode run_temporary(UpFlags flags) {
    if (::isatty(STDIN_FILENO) == 0)
        ignore(::setsid(), "a job of a shell leads its own group already");
    os::survive_closed_output();
    const auto directory = os::make_temporary_directory("glasslog-cluster");
    if (!directory) return complain("up", "--temporary: " + directory.error().text());
    flags.wish.directory = *directory;
    flags.wish.port = free_port(flags.wish);
    const ExitCode code = run_cluster(flags);
    const auto removed = os::remove_tree(*directory);
    return removed ? code : complain("up", removed.error().text());
}

std::optional<UpOrder> order_of(const UpFlags& flags) {
    UpOrder order{.directory = flags.wish.directory, .is_json = flags.is_json};
    const std::pair<UpCommand, std::optional<std::int32_t>> with_node[] = {
        {UpCommand::kill, flags.kill},
        {UpCommand::pause, flags.pause},
        {UpCommand::resume, flags.resume},
        {UpCommand::restart, flags.restart}};
    for (const auto& [command, node] : with_node) {
        if (!node) continue;
        order.command = command;
        order.node = node;
        return order;
    }
    if (!flags.wants_status && !flags.wants_stop) return std::nullopt;
    order.command = flags.wants_stop ? UpCommand::stop : UpCommand::status;
    return order;
}

ExitCode run(UpFlags flags) {
    if (flags.wish.directory.empty() && !flags.wish.is_temporary) {
        const auto usual = state_directory("cluster");
        if (!usual) return complain("up", usual.error());
        flags.wish.directory = *usual;
    }
    flags.wish.directory = os::absolute_path(flags.wish.directory);
    const auto order = order_of(flags);
    if (order && flags.wish.is_temporary)
        return complain("up", "--temporary starts a cluster; to control one, name it with --data");
    if (order) return carry_out(*order);
    return flags.wish.is_temporary ? run_temporary(flags) : run_cluster(flags);
}

void add_node_flags(CLI::App& command, UpFlags& flags) {
    auto* nodes =
        command
            .add_option("--nodes N",
                        flags.wish.nodes,
                        fmt::format("Number of nodes, each broker and controller (default: {})",
                                    default_node_count))
            ->check(CLI::Range(1, 100));
    auto* controllers =
        command
            .add_option("--controllers N",
                        flags.wish.controllers,
                        "Number of nodes that are only controllers; needs --brokers")
            ->check(CLI::Range(1, 100))
            ->excludes(nodes);
    command
        .add_option(
            "--zookeeper N",
            flags.wish.zookeeper_servers,
            fmt::format(
                "Number of ZooKeeper servers; the brokers (default: {}) run in ZooKeeper mode",
                default_node_count))
        ->check(CLI::Range(1, 9))
        ->excludes(nodes)
        ->excludes(controllers);
    command
        .add_option("--brokers N",
                    flags.wish.brokers,
                    "Number of nodes that are only brokers; needs --controllers or --zookeeper")
        ->check(CLI::Range(0, 100))
        ->excludes(nodes);
    command
        .add_option(
            "--zones N",
            flags.wish.zones,
            "Spread the brokers over the racks zone-1 to zone-N (broker.rack); the replicas "
            "of a partition are on different racks")
        ->check(CLI::Range(1, 100));
    command
        .add_flag("--tiered",
                  flags.wish.is_tiered,
                  "Enable tiered storage, with DIR/store as the store of all brokers")
        ->excludes("--zookeeper");
    command
        .add_option("--scenario FILE",
                    flags.scenario,
                    "Start the cluster and the topics of a scenario, and play its crashes, pauses, "
                    "cuts and slow links")
        ->excludes(nodes)
        ->excludes(controllers)
        ->excludes("--zookeeper")
        ->excludes("--brokers");
    command.add_option("--seed N", flags.seed, "Random seed of the scenario's chaos lines");
}

void add_start_flags(CLI::App& command, UpFlags& flags) {
    command.add_option("--data DIR",
                       flags.wish.directory,
                       "Directory of the cluster (default: $XDG_STATE_HOME/glasslog/cluster, which "
                       "is usually in ~/.local/state)");
    command
        .add_flag("--temporary",
                  flags.wish.is_temporary,
                  "Use a new directory and the next free ports; when the standard input ends, or "
                  "at Ctrl-C, kill the nodes and delete the directory")
        ->excludes("--data");
    command
        .add_option("--port PORT",
                    flags.wish.port,
                    fmt::format("Port of node 1 for clients (default: {})", default_port))
        ->check(CLI::Range(1, 65'535));
    command
        .add_option("--reactors N",
                    flags.reactors,
                    fmt::format("Threads of each node that serve requests (default: {})",
                                settings::glasslog_reactors.default_value))
        ->check(CLI::Range(1, 64));
    command.add_option("--set KEY=VALUE",
                       flags.properties,
                       "Setting for every node, as in server.properties; can be repeated");
    command.add_flag(
        "--trace",
        flags.has_trace,
        "Write all events of each node to DIR/node-N/trace; show them with glasslog-gui "
        "DIR");
    command
        .add_option("--start-timeout S",
                    flags.start_timeout_s,
                    "Time limit for the start of the whole cluster, in seconds")
        ->capture_default_str()
        ->check(CLI::Range(1, 3600));
    command
        .add_option("--stop-timeout S",
                    flags.stop_timeout_s,
                    "Time limit for a node to stop before it is killed, in seconds")
        ->capture_default_str()
        ->check(CLI::Range(1, 3600));
    command.add_option("--program PROGRAM",
                       flags.program,
                       "Start each node with PROGRAM instead of this program");
    command.add_flag("--json", flags.is_json, "Print changes and results as JSON objects");
}

// At most one of these can be used.
void add_order_flags(CLI::App& command, UpFlags& flags) {
    auto* orders = command.add_option_group("Commands for a running cluster");
    orders->require_option(0, 1);
    orders->add_flag("--status", flags.wants_status, "Show the state of all nodes");
    orders->add_option("--kill ID", flags.kill, "Kill a node (SIGKILL)")
        ->check(CLI::NonNegativeNumber);
    orders->add_option("--pause ID", flags.pause, "Pause a node (SIGSTOP)")
        ->check(CLI::NonNegativeNumber);
    orders->add_option("--resume ID", flags.resume, "Resume a paused node (SIGCONT)")
        ->check(CLI::NonNegativeNumber);
    orders->add_option("--restart ID", flags.restart, "Stop a node if it is running, then start it")
        ->check(CLI::NonNegativeNumber);
    orders->add_flag("--stop", flags.wants_stop, "Stop all nodes and `glasslog up`");
}

}  // namespace

void add_up_command(CLI::App& app, Action& action) {
    CLI::App* command =
        app.add_subcommand("up", "Run a cluster on this machine, one process per node");
    auto flags = std::make_shared<UpFlags>();
    add_node_flags(*command, *flags);
    add_start_flags(*command, *flags);
    add_order_flags(*command, *flags);
    command->footer(up_examples);
    command->callback([flags, &action] { action = [flags] { return run(*flags); }; });
}

}  // namespace glasslog::cli
