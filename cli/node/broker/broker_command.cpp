// glasslog broker: runs one node, broker or controller or both, until SIGTERM or SIGHUP.

#include "cli/common/commands.hpp"
#include "cli/common/messages.hpp"
#include "cli/common/optimization.hpp"
#include "cli/node/broker/broker_id.hpp"
#include "cli/node/broker/broker_trace.hpp"
#include "cli/node/broker/cluster_check.hpp"
#include "cli/node/broker/local_listeners.hpp"
#include "cli/node/broker/log_line.hpp"
#include "cli/node/broker/monitor.hpp"
#include "cli/node/broker/node_flags.hpp"
#include "cli/node/broker/node_transport.hpp"
#include "cli/node/broker/setting_warnings.hpp"
#include "cli/node/broker/start_checks.hpp"
#include "cli/node/broker/store_settings.hpp"
#include "cli/node/broker/trace_flusher.hpp"
#include "cli/node/broker/trace_output.hpp"
#include "cli/node/doctor/checks.hpp"
#include "core/broker/broker.hpp"
#include "core/broker/config/node_options.hpp"
#include "core/broker/reactor.hpp"
#include "core/config/settings/connections.hpp"
#include "core/config/settings/node.hpp"
#include "core/config/settings/topics.hpp"
#include "core/metadata/driver/service.hpp"
#include "core/os/disk/kafka_guard.hpp"
#include "core/os/heap.hpp"
#include "core/os/os_clock.hpp"
#include "core/os/os_node.hpp"
#include "core/os/process.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <list>
#include <memory>
#include <optional>
#include <string>
#include <unistd.h>
#include <utility>
#include <vector>

namespace glasslog::cli {
namespace {

struct BrokerFlags {
    NodeFlags node;
    std::string trace;
    bool is_temporary = false;
    bool logs_json = false;
    bool requires_logins = false;
    bool is_kafka_format = false;
};

constexpr const char* broker_examples =
    "Examples:\n"
    "  glasslog broker --data kafka-data --listen 127.0.0.1:9092\n"
    "  glasslog broker --config server.properties --reactors 2\n"
    "  glasslog broker config/server.properties --override broker.id=1\n"
    "  glasslog broker --data kafka-data --listen 127.0.0.1:0 --trace broker.trace\n"
    "  glasslog broker --data kafka-data --listen :9092 --set num.partitions=3\n"
    "  glasslog broker --temporary\n"
    "  glasslog broker --data kafka-data --metrics 127.0.0.1:9404 --log-json\n"
    "SIGTERM, SIGHUP and Ctrl-C stop the broker cleanly; a second signal ends it immediately.";

constexpr const char* ring_needs_one =
    "--trace ring: supports one reactor only; use --trace FILE, or --reactors 1";

std::vector<std::unique_ptr<TraceFlusher>> flushers_of(os::OsNode& node,
                                                       const std::vector<BrokerTrace*>& traces) {
    std::vector<std::unique_ptr<TraceFlusher>> flushers;
    for (const runtime::Runtime& runtime : node.runtimes()) {
        const auto index = static_cast<std::size_t>(runtime.reactor.value());
        flushers.push_back(std::make_unique<TraceFlusher>(runtime, *traces.at(index)));
    }
    return flushers;
}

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
    const auto role =
        config.roles.is_broker ? trace::NodeRole::broker : trace::NodeRole::controller;
    const bool is_both = config.roles.is_broker && config.roles.is_controller;
    const bool is_node = is_both && config.properties.contains(settings::process_roles.key);
    return {.name = fmt::format("{} {}", is_node ? "node" : trace::spelling(role), config.node_id),
            .role = role,
            .reactors = static_cast<std::int32_t>(config.reactor_count)};
}

// Prints a message from outside the reactors. Unlike fmt::print, does nothing if the output is
// closed.
void print_line(const broker::Config& config, trace::LogLevel level, const std::string& text) {
    const LogEntry entry{.level = level, .component = "broker", .text = text};
    const std::string line = config.logs_json
                                 ? json_log_line(entry, os::OsClock().wall(), config.node_id)
                                 : fmt::format("glasslog broker: {}\n", text);
    std::fputs(line.c_str(), stderr);
}

void print_address(const broker::Started& started) {
    if (started.listening.empty()) return;
    std::puts(started.listening.front().text().c_str());
    std::fflush(stdout);
}

// The modules of Testcontainers, and many scripts, wait for one of these.
void print_kafka_start_lines(NodeId id) {
    const std::string lines = fmt::format(
        "[BrokerLifecycleManager id={0}] Transitioning from RECOVERY to RUNNING\n"
        "[KafkaRaftServer nodeId={0}] Kafka Server started\n"
        "[KafkaServer id={0}] started (kafka.server.KafkaServer)\n",
        id);
    std::fputs(lines.c_str(), stdout);
    std::fflush(stdout);
}

// Lets programs on this machine watch the broker. It runs without this, too.
void offer(const broker::Started& started, os::TraceFeed& feed, runtime::Trace& sink) {
    std::vector<std::uint16_t> ports;
    for (const auto* endpoints : {&started.listening, &started.controllers_listening}) {
        for (const runtime::Endpoint& endpoint : *endpoints)
            ports.push_back(endpoint.port);
    }
    const auto opened = feed.open(ports);
    if (opened) return;
    const std::string why = opened.error().errno_value == EADDRINUSE
                                ? "another node on this machine has the same port number"
                                : opened.error().text();
    trace::log(sink,
               trace::LogLevel::info,
               "trace",
               "glasslog-gui cannot watch this node, which works as usual: " + why);
}

// Partitions that are created at the same time have up to three open files each, which cannot be
// closed until they are synced.
std::size_t creating_logs_max(const broker::Config& config) {
    const std::size_t each = os::descriptors_max() / static_cast<std::size_t>(config.reactor_count);
    return std::clamp<std::size_t>(each / 16, 1, config.creating_logs_max);
}

// Closes the trace, and reports why the node has failed, if it has.
ExitCode conclude(const broker::Config& config,
                  TraceOutput& output,
                  const std::optional<IoError>& failure) {
    if (const auto written = output.finish(); !written) {
        print_line(config,
                   trace::LogLevel::error,
                   fmt::format("the trace is incomplete: {}", written.error().text()));
        if (!failure) return ExitCode::failed;
    }
    if (!failure) return ExitCode::done;
    print_line(config, trace::LogLevel::error, failure->text());
    return ExitCode::failed;
}

bool has_quorum_leader(broker::Broker& node) {
    metadata::Service* const service = node.metadata();
    return service != nullptr && service->log().state().has_live_leader();
}

// traces: gets the trace of each reactor.
os::OsNodeConfig node_config(const broker::Config& config,
                             TraceOutput& output,
                             std::vector<BrokerTrace*>& traces) {
    const auto count = static_cast<std::int32_t>(config.reactor_count);
    return {.node = config.node_id,
            .reactors = count,
            .log_directories = broker::log_directories(config),
            // Syncs that run at the same time share one commit of the file system.
            .directory_threads = 8,
            .make_trace = [&, count](ReactorId reactor, const runtime::Clock& clock) {
                auto made = std::make_unique<BrokerTrace>(
                    clock,
                    output.feed(),
                    trace::ReactorTrace::Options{.node = config.node_id,
                                                 .reactor = reactor,
                                                 .reactor_count = count},
                    config.logs_json ? LogFormat::json : LogFormat::text);
                traces.push_back(made.get());
                return made;
            }};
}

// What was read and checked before the node starts.
struct NodeSetup {
    const NodeDirectory& directory;
    const NodeSecurity& security;
    std::shared_ptr<os::BlockingStore> store;  // null without tiered storage
    os::StoreThreadOptions store_threads;
    bool is_kafka_format = false;
};

// Wrong credentials would otherwise show only at the first copy, perhaps a week later. A store that
// is down must not keep the broker from serving its local records, so this only warns.
void probe_store(const runtime::Runtime& here) {
    here.store->list("probe", [here](const Expected<runtime::ObjectNames, IoError>& listed) {
        if (listed) return;
        runtime::count(here, runtime::Counter::remote_task_errors);
        trace::log(here.trace,
                   trace::LogLevel::warning,
                   "tiered",
                   "cannot use the store: " + listed.error().text());
    });
}

// For a broker without a store: warns if the cluster has a tiered topic when the broker starts.
metadata::MetadataFeed missing_store_warning(runtime::Trace& sink) {
    return [&sink, is_first = true](const metadata::ImagePtr& image) mutable {
        if (!std::exchange(is_first, false)) return;
        std::string tiered;
        image->configs.for_each([&](const auto& resource, const auto& values) {
            const auto found = values->find(settings::remote_storage_enable.key);
            if (found != values->end() && found->second == "true") tiered = resource.name;
        });
        if (tiered.empty()) return;
        trace::log(
            sink,
            trace::LogLevel::warning,
            "tiered",
            fmt::format("topic {} is tiered, but this broker has no store, so it cannot copy "
                        "segments or read old records; restart it with "
                        "remote.log.storage.system.enable=true",
                        tiered));
    };
}

// `parent` is the process that a temporary broker runs for.
ExitCode serve(broker::Config config,
               const NodeSetup& setup,
               TraceOutput& output,
               std::optional<int> parent) {
    const NodeSecurity& security = setup.security;
    config.creating_logs_max = creating_logs_max(config);
    os::KafkaGuard guard(config.log_directory, is_in_container());
    std::vector<BrokerTrace*> traces;
    os::OsNode node(node_config(config, output, traces));
    os::HeapTrimmer trimmer(node.runtimes().front(), 16 << 20);
    trace::emit(*traces.front(), start_of(config));
    std::optional<IoError> failure;
    {
        const auto flushers = flushers_of(node, traces);
        std::list<NodeTransport> transports;
        std::vector<runtime::Runtime> runtimes;
        std::optional<os::StoreThreads> store;
        if (setup.store) store.emplace(node, setup.store, setup.store_threads);
        for (runtime::Runtime& plain : node.runtimes()) {
            if (store) plain.store = &store->of(plain.reactor);
            runtimes.push_back(transports.emplace_back(plain, security).runtime());
        }
        broker::Broker broker(runtimes, config);
        const auto abandon = [&](IoError error) {
            failure = std::move(error);
            node.stop();
        };
        broker.on_failure(abandon);
        bool is_stopping = false;
        const auto stop_once = [&] {
            if (!std::exchange(is_stopping, true)) broker.stop([&] { node.stop(); });
        };
        node.on_terminate(stop_once);
        std::optional<ParentWatch> watch;
        if (parent) watch.emplace(node.runtimes().front(), *parent, stop_once);
        Monitor monitor(node, broker);
        if (config.metrics_endpoint) {
            const auto listening = monitor.listen(*config.metrics_endpoint);
            if (!listening) return conclude(config, output, listening.error());
        }
        const auto on_started = [&](const Expected<broker::Started, IoError>& started) {
            if (!started) return abandon(started.error());
            guard.place();  // A first start has only now made the folder.
            if (parent) print_address(*started);
            if (setup.is_kafka_format) print_kafka_start_lines(config.node_id);
            offer(*started, output.feed(), *traces.front());
            broker.subscribe(dynamic_setting_watch(*traces.front()));
            broker.subscribe(certificate_watch(security.tls, config.node_id, *traces.front()));
            broker.subscribe(security_warnings(config, security, *traces.front()));
            if (setup.store) probe_store(broker.reactor(0).runtime());
            if (!setup.store && config.roles.is_broker)
                broker.subscribe(missing_store_warning(*traces.front()));
        };
        ClusterCheck cluster_check(runtimes[0].with(transports.front().to_controllers()),
                                   config,
                                   setup.directory);
        cluster_check.start([&](const Expected<void, IoError>& passed) {
            if (!passed) return abandon(passed.error());
            if (is_stopping) return;
            broker.start(on_started);
            cluster_check.watch([&] { return has_quorum_leader(broker); },
                                [&](const auto& failed) { abandon(failed.error()); });
        });
        node.run();
    }
    trace::emit(*traces.front(), trace::kinds::NodeStopped{});
    for (BrokerTrace* made : traces)
        made->flush();
    return conclude(config, output, failure);
}

void limit_connections(broker::Config& config) {
    const std::int64_t most = connections_within(os::descriptors_max());
    if (config.connection_count_max <= most) return;
    config.connection_count_max = most;
    if (most > 1000 && !config.properties.contains(settings::max_connections.key)) return;
    print_line(config,
               trace::LogLevel::warning,
               fmt::format("max.connections is reduced to {}, because this process can open "
                           "only {} files and sockets; raise the limit with ulimit -n",
                           config.connection_count_max,
                           os::descriptors_max()));
}

Expected<void, IoError> check_lock_and_ports(const broker::Config& config) {
    TRY(check_lock(config));
    for (const TriedPort& port : try_ports(config)) {
        if (port.error) return Unexpected{*port.error};
    }
    return {};
}

// For a broker without a configured id. reserved_max: from plan_broker_id().
Expected<void, IoError> complete_id(broker::Config& config,
                                    NodeId stored,
                                    std::optional<NodeId> reserved_max) {
    if (config.node_id != no_node) return {};
    config.node_id = stored;
    if (reserved_max) {
        config.node_id = TRY(generate_broker_id(config, *reserved_max));
        print_line(config,
                   trace::LogLevel::info,
                   fmt::format("broker.id is not set; generated the id {}", config.node_id));
    }
    config.properties[settings::broker_id.key] = fmt::format("{}", config.node_id);
    return {};
}

ExitCode run(const BrokerFlags& flags, std::optional<int> parent) {
    // `glasslog broker … 2>&1 | head` closes its output.
    os::survive_closed_output();
    auto config = config_of(flags.node);
    if (!config) return complain("broker", config.error());
    if (flags.requires_logins) {
        const auto guarded = check_requires_logins(*config, flags.node.where());
        if (!guarded) return complain("broker", guarded.error());
    }
    const auto security = read_node_security(*config, flags.node.where());
    if (!security) return complain("broker", security.error());
    const auto store_settings = read_store_settings(*config, flags.node.where());
    if (!store_settings) return complain("broker", store_settings.error());
    const auto directory = check_node_directory(*config);
    if (!directory) return complain("broker", directory.error());
    const auto reserved_max = plan_broker_id(*config, directory->node_id, flags.node.where());
    if (!reserved_max) return complain("broker", reserved_max.error());
    if (flags.logs_json) config->logs_json = true;
    if (const auto warning = optimization_warning())
        print_line(*config, trace::LogLevel::warning, *warning);
    auto ready = check_lock_and_ports(*config);
    if (ready) ready = complete_id(*config, directory->node_id, *reserved_max);
    if (!ready) {
        print_line(*config, trace::LogLevel::error, ready.error().text());
        return ExitCode::failed;
    }
    limit_connections(*config);
    for (const std::string& warning : static_setting_warnings(*config, flags.is_temporary))
        print_line(*config, trace::LogLevel::warning, warning);
    for (const std::string& note : local_listener_notes(*config))
        print_line(*config, trace::LogLevel::info, note);
    auto output = TraceOutput::open(flags.trace, config->properties, os::OsClock().origin());
    if (!output) return complain("broker", output.error());
    if ((*output)->is_ring() && config->reactor_count > 1)
        return complain("broker", ring_needs_one);
    NodeSetup setup{.directory = *directory,
                    .security = *security,
                    .is_kafka_format = flags.is_kafka_format};
    if (const std::optional<StoreSettings>& settings = *store_settings) {
        const auto store = open_store(*settings);
        if (!store) return complain("broker", store.error());
        setup.store = *store;
        setup.store_threads = settings->threads;
        print_line(*config,
                   trace::LogLevel::info,
                   "the store of tiered storage is " +
                       (settings->s3 ? settings->s3->bucket_url + settings->s3->prefix
                                     : settings->directory));
    }
    return serve(*config, setup, **output, parent);
}

// A broker for the tests of an application: docs/how-to/test-your-application.md.
ExitCode run_temporary(BrokerFlags flags) {
    const int parent = ::getppid();
    if (!flags.node.data.empty() || !flags.node.config_file.empty())
        return complain("broker",
                        "--temporary has its own data directory and settings; remove --data and "
                        "--config, and use --set");
    const auto directory = os::make_temporary_directory("glasslog-temporary-");
    if (!directory) {
        print_line({.logs_json = flags.logs_json},
                   trace::LogLevel::error,
                   directory.error().text());
        return ExitCode::failed;
    }
    flags.node.data = *directory;
    if (flags.node.listen.empty()) flags.node.listen = "127.0.0.1:0";
    // The first group starts sooner with these, and data that is deleted need not be synced. Later
    // settings override them.
    for (const char* setting : {"group.initial.rebalance.delay.ms=0",
                                "offsets.topic.num.partitions=1",
                                "glasslog.durable.acks=false"})
        flags.node.properties.emplace(flags.node.properties.begin(), setting);
    const ExitCode code = run(flags, parent);
    for (const std::string& path : {*directory, default_store_directory(*directory)}) {
        if (const auto removed = os::remove_tree(path); !removed)
            print_line({.logs_json = flags.logs_json},
                       trace::LogLevel::warning,
                       removed.error().text());
    }
    return code;
}

}  // namespace

void add_broker_command(CLI::App& app, Action& action) {
    CLI::App* command =
        app.add_subcommand("broker", "Run a broker, a controller, or both in one process");
    auto flags = std::make_shared<BrokerFlags>();
    add_node_flags(*command, flags->node);
    command->add_flag("--log-json",
                      flags->logs_json,
                      "Print each log line as a JSON object (glasslog.log.json)");
    command->add_option("--trace FILE|ring:SIZE",
                        flags->trace,
                        "Write all events to FILE; or keep the newest in memory, for example "
                        "ring:64MiB, and write them to glasslog.trace at exit");
    command->add_flag(
        "--temporary",
        flags->is_temporary,
        "For tests: use a free port and print the address, stop when the parent process "
        "ends, and delete the data at exit");
    command->add_flag("--require-logins",
                      flags->requires_logins,
                      "Do not start if other machines could use a listener without a login, unless "
                      "glasslog.anonymous.listeners names it");
    command->add_flag("--kafka-format",
                      flags->is_kafka_format,
                      "After the start, print the lines of Kafka's log that scripts wait for");
    command->footer(broker_examples);
    command->callback([flags, &action] {
        action = [flags] {
            return flags->is_temporary ? run_temporary(*flags) : run(*flags, std::nullopt);
        };
    });
}

}  // namespace glasslog::cli
