// glasslog broker: runs one node, broker or controller or both, until SIGTERM or SIGHUP.

#include "core/broker/broker.hpp"
#include "core/cli/broker/broker_trace.hpp"
#include "core/cli/broker/trace_output.hpp"
#include "core/cli/session.hpp"
#include "core/cli/verbs.hpp"
#include "core/metadata/configs/configs.hpp"
#include "core/os/directory_work.hpp"
#include "core/os/os_clock.hpp"
#include "core/os/os_node.hpp"
#include "core/os/process.hpp"
#include "sim/scenario/scenario_parser.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <memory>
#include <optional>
#include <string>
#include <unistd.h>
#include <utility>
#include <vector>

namespace glasslog::cli {
namespace {

struct BrokerFlags {
    std::string config_file;
    std::string data;
    std::string listen;
    std::int64_t reactors = 0;  // 0: from the configuration file
    std::string trace;
    std::vector<std::string> properties;  // key=value
    bool is_temporary = false;
};

constexpr const char* broker_examples =
    "Examples:\n"
    "  glasslog broker --data /tmp/glasslog --listen 127.0.0.1:9092\n"
    "  glasslog broker --config server.properties --reactors 2\n"
    "  glasslog broker --data /tmp/glasslog --listen 127.0.0.1:0 --trace broker.trace\n"
    "  glasslog broker --data /tmp/glasslog --listen :9092 --set num.partitions=3\n"
    "  glasslog broker --temporary\n"
    "SIGTERM, SIGHUP and Ctrl-C stop the broker cleanly; a second signal ends it immediately.";

// Options override the configuration file, which overrides the defaults.
Expected<broker::Config, InputError> config_of(const BrokerFlags& flags) {
    broker::Properties properties;
    if (!flags.config_file.empty()) {
        auto text = os::read_file(flags.config_file, 1 << 20);
        if (!text)
            return Unexpected{InputError{"--config", text.error().text(), "a readable file", {}}};
        properties = TRY(broker::parse_properties(as_text(text->view()), flags.config_file));
    }
    for (const std::string& property : flags.properties) {
        for (auto& [key, value] : TRY(broker::parse_properties(property, "--set")))
            properties[key] = value;
    }
    if (!flags.data.empty()) {
        properties.erase("log.dirs");
        properties["log.dir"] = flags.data;
    }
    if (!flags.listen.empty()) {
        const auto listener = TRY(broker::parse_listener(flags.listen, "--listen"));
        properties["listeners"] = fmt::format("{}://{}", listener.name, listener.endpoint.text());
        properties.erase("advertised.listeners");
    }
    if (flags.reactors > 0) properties["glasslog.reactors"] = fmt::format("{}", flags.reactors);
    const bool has_directory = properties.contains("log.dirs") || properties.contains("log.dir");
    if (!has_directory) {
        return Unexpected{InputError{"--data",
                                     "no data directory",
                                     "--data DIR, or log.dirs in --config FILE",
                                     {}}};
    }
    return broker::config_from(std::move(properties),
                               flags.config_file.empty() ? "command line" : flags.config_file);
}

constexpr const char* ring_needs_one =
    "--trace ring: supports one reactor only; use --trace FILE, or --reactors 1";

// Writes buffered events regularly, so that a program that follows the file sees the events of idle
// reactors, too.
class Flusher {
public:
    Flusher(const runtime::Runtime& runtime, BrokerTrace& trace)
        : runtime_(runtime), trace_(trace) {
        arm();
    }

private:
    static constexpr Duration interval = Duration::milliseconds(100);
    static constexpr Duration idle_interval = Duration::seconds(1);

    void arm() {
        const Duration wait = trace_.is_wanted() ? interval : idle_interval;
        timer_ = runtime_.executor.at(runtime_.clock.now() + wait, [this] {
            if (trace_.is_wanted()) trace_.flush();
            arm();
        });
    }

    runtime::Runtime runtime_;
    BrokerTrace& trace_;
    runtime::Timer timer_;
};

// Calls `on_end` when the parent process has ended. PR_SET_PDEATHSIG would already report the end
// of the thread that started this process, and test frameworks start it from short-lived threads.
class ParentWatch {
public:
    ParentWatch(const runtime::Runtime& runtime, int parent, runtime::Task on_end)
        : runtime_(runtime), parent_(parent), on_end_(std::move(on_end)) {
        arm();
    }

private:
    void arm() {
        timer_ = runtime_.executor.at(runtime_.clock.now() + Duration::milliseconds(200), [this] {
            if (::getppid() == parent_) return arm();
            on_end_();
        });
    }

    runtime::Runtime runtime_;
    int parent_;
    runtime::Task on_end_;
    runtime::Timer timer_;
};

// The name of this node in the trace: "broker 1" or "controller 1"; with both in process.roles it
// is "node 1", as in `glasslog up`.
trace::kinds::NodeStarted start_of(const broker::Config& config) {
    const char* const role = config.roles.is_broker ? "broker" : "controller";
    const bool is_both = config.roles.is_broker && config.roles.is_controller;
    const bool is_node = is_both && config.properties.contains("process.roles");
    return {.name = fmt::format("{} {}", is_node ? "node" : role, config.node_id),
            .role = role,
            .reactors = static_cast<std::int32_t>(config.reactor_count)};
}

// Unlike fmt::print, does nothing if the output is closed.
void print_line(const std::string& text) {
    std::fputs(fmt::format("glasslog broker: {}\n", text).c_str(), stderr);
}

void print_address(const broker::Started& started) {
    if (started.listening.empty()) return;
    std::puts(started.listening.front().text().c_str());
    std::fflush(stdout);
}

// Lets programs on this machine watch the broker. It runs without this, too.
void offer(const broker::Started& started, os::TraceFeed& feed) {
    std::vector<std::uint16_t> ports;
    for (const auto* endpoints : {&started.listening, &started.controllers_listening}) {
        for (const runtime::Endpoint& endpoint : *endpoints)
            ports.push_back(endpoint.port);
    }
    const auto opened = feed.open(ports);
    if (!opened) print_line(fmt::format("cannot be watched: {}", opened.error().text()));
}

// Partitions that are created at the same time have up to three open files each, which cannot be
// closed until they are synced.
std::size_t creating_logs_max(const broker::Config& config) {
    const std::size_t each = os::descriptors_max() / static_cast<std::size_t>(config.reactor_count);
    return std::clamp<std::size_t>(each / 16, 1, config.creating_logs_max);
}

// `parent` is the process that a temporary broker runs for.
ExitCode serve(broker::Config config, TraceOutput& output, std::optional<int> parent) {
    config.creating_logs_max = creating_logs_max(config);
    std::vector<BrokerTrace*> traces;
    const auto count = static_cast<std::int32_t>(config.reactor_count);
    os::OsNode node({.node = config.node_id,
                     .reactors = count,
                     // Syncs that run at the same time share one commit of the file system.
                     .worker_threads = 8,
                     .make_trace = [&](ReactorId reactor, const runtime::Clock& clock) {
                         auto made = std::make_unique<BrokerTrace>(
                             clock,
                             output.feed(),
                             trace::ReactorTrace::Options{.node = config.node_id,
                                                          .reactor = reactor,
                                                          .reactor_count = count});
                         traces.push_back(made.get());
                         return made;
                     }});
    trace::emit(*traces.front(), start_of(config));
    std::optional<IoError> failure;
    {
        std::vector<std::unique_ptr<Flusher>> flushers;
        for (const runtime::Runtime& runtime : node.runtimes()) {
            const auto index = static_cast<std::size_t>(runtime.reactor.value());
            flushers.push_back(std::make_unique<Flusher>(runtime, *traces.at(index)));
        }
        broker::Broker broker(node.runtimes(), config);
        broker.on_failure([&](IoError error) {
            failure = std::move(error);
            node.stop();
        });
        bool is_stopping = false;
        const auto stop_once = [&] {
            if (!std::exchange(is_stopping, true)) broker.stop([&] { node.stop(); });
        };
        node.on_terminate(stop_once);
        std::optional<ParentWatch> watch;
        if (parent) watch.emplace(node.runtimes().front(), *parent, stop_once);
        broker.start([&](const Expected<broker::Started, IoError>& started) {
            if (started && parent) print_address(*started);
            if (started) return offer(*started, output.feed());
            failure = started.error();
            node.stop();
        });
        node.run();
    }
    trace::emit(*traces.front(), trace::kinds::NodeStopped{});
    for (BrokerTrace* made : traces)
        made->flush();
    if (const auto written = output.finish(); !written) {
        print_line(fmt::format("the trace is incomplete: {}", written.error().text()));
        if (!failure) return ExitCode::failed;
    }
    if (!failure) return ExitCode::done;
    print_line(failure->text());
    return ExitCode::failed;
}

// Limits connections to half of the file descriptors: without a descriptor for a log file the
// broker would have to stop.
void limit_connections(broker::Config& config) {
    constexpr std::int64_t reserve = 64;
    const std::int64_t most = static_cast<std::int64_t>(os::descriptors_max() / 2) - reserve;
    if (config.connection_count_max <= most) return;
    config.connection_count_max = std::max<std::int64_t>(most, 1);
    if (most > 1000 && !config.properties.contains("max.connections")) return;
    fmt::print(stderr,
               "glasslog broker: max.connections is reduced to {}, because this process can open "
               "only {} files and sockets; raise the limit with ulimit -n\n",
               config.connection_count_max,
               os::descriptors_max());
}

void warn_of_unknown_settings(const broker::Config& config) {
    std::vector<std::string> known;
    for (const metadata::ConfigDefinition& definition : metadata::broker_config_table())
        known.emplace_back(definition.name);
    for (const std::string& key : broker::unknown_keys(config)) {
        const std::string nearest = sim::nearest_word(key, known);
        fmt::print(stderr,
                   "glasslog broker: unknown broker setting '{}' is ignored{}\n",
                   key,
                   nearest.empty() ? "" : fmt::format("; did you mean '{}'?", nearest));
    }
}

// Refuses a directory with foreign files. A directory without meta.properties is accepted if it is
// empty, or if an earlier broker has left its lock file there.
Expected<void, InputError> check_data_directory(const std::string& path) {
    if (!os::path_exists(path) || os::path_exists(path + "/meta.properties")) return {};
    const auto entries = os::list_directory(path);
    if (!entries) return Unexpected{unreadable(entries.error(), "a directory")};
    const bool is_usable = std::ranges::all_of(*entries, [](const runtime::DirectoryEntry& entry) {
        return entry.name == "lost+found";
    });
    if (is_usable || os::path_exists(path + "/.lock")) return {};
    return Unexpected{InputError{path,
                                 fmt::format("contains other files, such as {}, and no "
                                             "meta.properties",
                                             entries->front().name),
                                 "an empty directory, or the data directory of a broker",
                                 "choose another one with --data"}};
}

// `storage format` without a voter prepares a node of a cluster. Started without the settings for
// the quorum, it would form a cluster of its own with the same id.
Expected<void, InputError> check_cluster(const broker::Config& config) {
    const std::string& path = config.log_directory;
    const bool is_single = config.quorum.voters.empty() && config.quorum.bootstrap_servers.empty();
    const bool is_for_cluster = os::path_exists(path + "/bootstrap.checkpoint") &&
                                !os::path_exists(path + "/__cluster_metadata-0");
    if (!is_single || !is_for_cluster) return {};
    return Unexpected{InputError{path,
                                 "was formatted for a node of a cluster",
                                 {},
                                 "start it with its configuration file, --config FILE, which "
                                 "needs controller.quorum.bootstrap.servers or "
                                 "controller.quorum.voters"}};
}

ExitCode run(const BrokerFlags& flags, std::optional<int> parent) {
    // `glasslog broker … 2>&1 | head` closes its output.
    os::survive_closed_output();
    auto config = config_of(flags);
    if (!config) return complain("broker", config.error());
    if (const auto usable = check_data_directory(config->log_directory); !usable)
        return complain("broker", usable.error());
    if (const auto usable = check_cluster(*config); !usable)
        return complain("broker", usable.error());
    limit_connections(*config);
    warn_of_unknown_settings(*config);
    auto output = TraceOutput::open(flags.trace, *config, os::OsClock().origin());
    if (!output) return complain("broker", output.error());
    if ((*output)->is_ring() && config->reactor_count > 1)
        return complain("broker", ring_needs_one);
    return serve(*config, **output, parent);
}

// A broker for the tests of an application: docs/testing-your-application.md.
ExitCode run_temporary(BrokerFlags flags) {
    const int parent = ::getppid();
    if (!flags.data.empty() || !flags.config_file.empty())
        return complain("broker",
                        "--temporary has its own data directory and settings; remove --data and "
                        "--config, and use --set");
    const auto directory = os::make_temporary_directory("glasslog-temporary-");
    if (!directory) {
        print_line(directory.error().text());
        return ExitCode::failed;
    }
    flags.data = *directory;
    if (flags.listen.empty()) flags.listen = "127.0.0.1:0";
    // The first group starts sooner with these. Later settings override them.
    for (const char* setting :
         {"group.initial.rebalance.delay.ms=0", "offsets.topic.num.partitions=1"})
        flags.properties.emplace(flags.properties.begin(), setting);
    const ExitCode code = run(flags, parent);
    if (const auto removed = os::remove_tree(*directory); !removed)
        print_line(removed.error().text());
    return code;
}

}  // namespace

void add_broker_verb(CLI::App& app, Action& action) {
    CLI::App* verb =
        app.add_subcommand("broker", "Run a broker, a controller, or both in one process");
    auto flags = std::make_shared<BrokerFlags>();
    verb->add_option("--config FILE",
                     flags->config_file,
                     "Configuration file, in the format of Kafka's server.properties");
    verb->add_option("--data DIR", flags->data, "Data directory (log.dirs); created if missing");
    verb->add_option("--listen [NAME://]HOST:PORT",
                     flags->listen,
                     "Address for clients (listeners); port 0 chooses a free port (default: "
                     "127.0.0.1:9092)");
    verb->add_option("--reactors N", flags->reactors, "Threads that serve requests (default: 1)")
        ->check(CLI::Range(1, 64));
    verb->add_option("--trace FILE|ring:SIZE",
                     flags->trace,
                     "Write all events to FILE; or keep the newest in memory, for example "
                     "ring:64MiB, and write them to glasslog.trace at exit");
    verb->add_option("--set KEY=VALUE",
                     flags->properties,
                     "Setting, as in server.properties; can be repeated");
    verb->add_flag("--temporary",
                   flags->is_temporary,
                   "For tests: use a free port and print the address, stop when the parent process "
                   "ends, and delete the data at exit");
    verb->footer(broker_examples);
    verb->callback([flags, &action] {
        action = [flags] {
            return flags->is_temporary ? run_temporary(*flags) : run(*flags, std::nullopt);
        };
    });
}

}  // namespace glasslog::cli
