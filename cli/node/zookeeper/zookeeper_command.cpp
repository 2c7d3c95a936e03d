// glasslog zookeeper: runs one ZooKeeper server until SIGTERM or SIGHUP.

#include "cli/common/commands.hpp"
#include "cli/common/messages.hpp"
#include "cli/common/state_directory.hpp"
#include "cli/node/broker/trace_flusher.hpp"
#include "cli/node/broker/trace_output.hpp"
#include "cli/node/doctor/checks.hpp"
#include "cli/node/zookeeper/local_ports.hpp"
#include "cli/node/zookeeper/security.hpp"
#include "core/base/text/parse.hpp"
#include "core/os/disk/locks.hpp"
#include "core/os/heap.hpp"
#include "core/os/os_clock.hpp"
#include "core/os/os_node.hpp"
#include "core/os/process.hpp"
#include "core/os/security/tls_transport.hpp"
#include "core/os/settings/java_options.hpp"
#include "core/trace/log.hpp"
#include "core/zookeeper/keys.hpp"
#include "core/zookeeper/server/server.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <filesystem>
#include <utility>

namespace glasslog::cli {
namespace {

struct ZooKeeperFlags {
    std::string file;
    std::vector<std::string> properties;
    std::string trace;
    bool logs_json = false;

    // Where the settings are, for errors.
    std::string where() const { return file.empty() ? "-D" : file; }
};

constexpr const char* zookeeper_examples =
    "Examples:\n"
    "  glasslog zookeeper config/zookeeper.properties\n"
    "  glasslog zookeeper zoo.cfg -Dzookeeper.4lw.commands.whitelist='*'\n"
    "  glasslog zookeeper -DdataDir=zookeeper -DclientPort=2181\n"
    "The file has the keys of Apache ZooKeeper. A server of an ensemble also needs\n"
    "the lines server.N=HOST:PORT:PORT, and its own N in the file myid in dataDir.";

// Lists the keys that have an effect, in a paragraph for each subject.
std::string zoo_cfg_help() {
    std::string help = "\n\nKeys and their defaults (`glasslog reference settings` explains them):";
    for (const zookeeper::KeySection& section : zookeeper::key_sections()) {
        std::vector<std::string> entries;
        for (const zookeeper::Key& key : section.keys) {
            std::string entry = fmt::format("{}{}", key.name, key.is_prefix() ? "N" : "");
            if (const std::string value = key.written_default(); !value.empty())
                entry += '=' + value;
            entries.push_back(std::move(entry));
        }
        help += word_list(section.title.text, entries);
    }
    return help;
}

constexpr std::size_t zoo_cfg_bytes_max = 1U << 20;

Expected<zookeeper::Properties, InputError> read_zoo_cfg(const std::string& path) {
    const auto text = os::read_file(path, zoo_cfg_bytes_max);
    if (!text) return Unexpected{unreadable(text.error(), "a file such as zoo.cfg")};
    const auto properties = TRY(broker::parse_properties(as_text(text->view()), path));
    return zookeeper::Properties(properties.begin(), properties.end());
}

// These variables also have properties for Java itself, and for its logging.
void add_java_properties(zookeeper::Properties& properties) {
    constexpr std::string_view prefix = "zookeeper.";
    for (const auto& [name, value] :
         os::java_properties({"JVMFLAGS", "SERVER_JVMFLAGS", "KAFKA_OPTS", "EXTRA_ARGS"})) {
        const bool has_prefix = name.starts_with(prefix);
        if (has_prefix || zookeeper::find_key(name) != nullptr)
            properties[name.substr(has_prefix ? prefix.size() : 0)] = value;
    }
}

Expected<zookeeper::Properties, InputError> properties_of(const ZooKeeperFlags& flags) {
    zookeeper::Properties properties;
    if (!flags.file.empty()) properties = TRY(read_zoo_cfg(flags.file));
    add_java_properties(properties);
    for (std::string_view setting : flags.properties) {
        if (setting.starts_with("zookeeper.")) setting.remove_prefix(setting.find('.') + 1);
        const std::size_t equals = setting.find('=');
        if (equals == std::string_view::npos)
            return Unexpected{
                InputError{"-D", fmt::format("'{}' has no value", setting), "-Dname=value", ""}};
        properties[std::string(setting.substr(0, equals))] = setting.substr(equals + 1);
    }
    if (const auto servers = properties.find(zookeeper::keys::dynamic_config_file.key);
        servers != properties.end()) {
        zookeeper::Properties more = TRY(read_zoo_cfg(servers->second));
        more.erase("version");
        properties.merge(more);
    }
    TRY(expand_state_home(properties));
    return properties;
}

// Empty if the file myid does not exist.
Expected<std::optional<NodeId>, InputError> read_my_id(const std::string& directory) {
    const std::string path = directory + "/myid";
    const auto text = os::read_file(path, 1024);
    if (!text && text.error().code == IoCode::not_found) return std::optional<NodeId>();
    if (!text) return Unexpected{unreadable(text.error(), "a readable file")};
    const auto id = parse_digits<std::int32_t>(trim(as_text(text->view())));
    if (id) return std::optional(NodeId(*id));
    return Unexpected{InputError{path, "no server id", "the N of a line server.N", ""}};
}

// An empty tree in place of the old one would look like a loss of all data to the clients.
Expected<void, InputError> check_no_apache_data(const std::string& directory) {
    std::error_code ignored;
    if (std::filesystem::exists(directory + "/glasslog", ignored)) return {};
    const bool is_empty = std::filesystem::is_empty(directory + "/version-2", ignored);
    if (is_empty || ignored) return {};
    return Unexpected{
        InputError{directory,
                   "version-2 has the data of Apache ZooKeeper, which cannot be read",
                   "",
                   "use another dataDir, or delete that folder to begin with an empty tree"}};
}

Expected<zookeeper::Config, InputError> config_of(const ZooKeeperFlags& flags) {
    zookeeper::Properties properties = TRY(properties_of(flags));
    if (properties.empty() && flags.file.empty()) {
        return Unexpected{InputError{"FILE",
                                     "missing",
                                     "zoo.cfg or zookeeper.properties",
                                     "without a file: -DdataDir=zookeeper -DclientPort=2181"}};
    }
    if (properties.contains("log.dirs") && !properties.contains(zookeeper::keys::data_dir.key)) {
        return Unexpected{InputError{flags.where(),
                                     "these are the settings of a broker",
                                     "zoo.cfg or zookeeper.properties",
                                     "start that broker with: glasslog broker " + flags.file}};
    }
    std::optional<NodeId> my_id;
    const auto directory = properties.find(zookeeper::keys::data_dir.key);
    if (directory != properties.end())
        my_id = TRY(read_my_id(std::string(trim(directory->second))));
    zookeeper::Config config =
        TRY(zookeeper::config_from(std::move(properties), my_id, flags.where()));
    TRY(check_no_apache_data(config.directory));
    const auto most = static_cast<std::size_t>(connections_within(os::descriptors_max()));
    config.connection_count_max = std::min(config.connection_count_max, most);
    return config;
}

// Logs the endpoints, and lets programs on this machine watch the server.
void announce(const zookeeper::Listening& listening, runtime::Trace& trace, os::TraceFeed& feed) {
    std::vector<std::uint16_t> ports;
    const auto add = [&](const std::optional<runtime::Endpoint>& endpoint, const char* whom) {
        if (!endpoint) return;
        ports.push_back(endpoint->port);
        trace::log(trace,
                   trace::LogLevel::info,
                   "zookeeper",
                   fmt::format("listening on {} for {}", endpoint->text(), whom));
    };
    add(listening.client, "clients");
    add(listening.secure, "clients with TLS");
    add(listening.quorum, "the other servers");
    ignore(feed.open(ports), "the server runs without it, too");
}

// Otherwise the first server of an ensemble would log nothing while it rejects all clients.
void announce_ensemble(const zookeeper::Config& config, runtime::Trace& trace) {
    std::vector<std::string> participants;
    for (const auto& [id, server] : config.servers) {
        if (!server.is_observer)
            participants.push_back(runtime::Endpoint{server.host, server.quorum_port}.text());
    }
    if (participants.size() < 2) return;
    trace::log(trace,
               trace::LogLevel::info,
               "zookeeper",
               fmt::format("waiting for a majority of the servers {} (server.N)",
                           fmt::join(participants, ", ")));
}

// Returns why the server has failed, if it has.
std::optional<IoError> serve(zookeeper::Config config,
                             const ZooKeeperSecurity& security,
                             TraceOutput& output,
                             LogFormat format) {
    const NodeId id = config.member.id;
    BrokerTrace* trace = nullptr;
    os::OsNode node({.node = id, .make_trace = [&](ReactorId reactor, const runtime::Clock& clock) {
                         auto made = std::make_unique<BrokerTrace>(
                             clock,
                             output.feed(),
                             trace::ReactorTrace::Options{.node = id, .reactor = reactor},
                             format);
                         trace = made.get();
                         return made;
                     }});
    trace::emit(
        *trace,
        trace::kinds::NodeStarted{fmt::format("zookeeper {}", id), trace::NodeRole::zookeeper, 1});
    for (const std::string& warning : zookeeper::config_warnings(config))
        trace::log(*trace, trace::LogLevel::warning, "zookeeper", warning);
    const auto notes = keep_ports_local(config);
    if (!notes) return notes.error();
    for (const std::string& note : *notes)
        trace::log(*trace, trace::LogLevel::info, "zookeeper", note);
    std::optional<IoError> failure;
    {
        const runtime::Runtime runtime = node.runtimes().front();
        const TraceFlusher flusher(runtime, *trace);
        os::HeapTrimmer trimmer(runtime, 0);
        std::optional<os::TlsTransport> tls;
        if (security.tls) tls.emplace(runtime, *security.tls);
        zookeeper::Server server(runtime, config, {}, tls ? &*tls : nullptr);
        const auto abandon = [&](IoError error) {
            failure = std::move(error);
            node.stop();
        };
        server.on_failure(abandon);
        node.on_terminate([&] { server.stop([&] { node.stop(); }); });
        server.start([&](const Expected<zookeeper::Listening, IoError>& listening) {
            if (!listening) return abandon(listening.error());
            announce(*listening, *trace, output.feed());
            announce_ensemble(config, *trace);
        });
        node.run();
    }
    trace::emit(*trace, trace::kinds::NodeStopped{});
    trace->flush();
    return failure;
}

ExitCode run(const ZooKeeperFlags& flags) {
    os::survive_closed_output();
    auto config = config_of(flags);
    if (!config) return complain("zookeeper", config.error());
    const auto security = load_security(*config, flags.where());
    if (!security) return complain("zookeeper", security.error());
    // This comes before the trace is created, which may be that of the running server.
    for (const std::string& directory : {config->directory, config->directory + "/glasslog"}) {
        const auto unlocked = os::check_unlocked(directory);
        if (unlocked) continue;
        fmt::print(stderr, "glasslog zookeeper: {}\n", unlocked.error().text());
        return ExitCode::failed;
    }
    // The trace has no settings, because some are passwords.
    auto output = TraceOutput::open(flags.trace, {}, os::OsClock().origin());
    if (!output) return complain("zookeeper", output.error());
    auto failure =
        serve(*config, *security, **output, flags.logs_json ? LogFormat::json : LogFormat::text);
    if (const auto written = (*output)->finish(); !written && !failure) failure = written.error();
    if (!failure) return ExitCode::done;
    std::fputs(fmt::format("glasslog zookeeper: {}\n", failure->text()).c_str(), stderr);
    return ExitCode::failed;
}

}  // namespace

void add_zookeeper_command(CLI::App& app, Action& action) {
    CLI::App* command =
        app.add_subcommand("zookeeper", "Run a ZooKeeper server, alone or in an ensemble");
    auto flags = std::make_shared<ZooKeeperFlags>();
    auto* file =
        command->add_option("file", flags->file, "The settings: zoo.cfg or zookeeper.properties");
    command->add_option("--config FILE", flags->file, "The same as the argument FILE")
        ->excludes(file);
    command
        ->add_option("--set,-D KEY=VALUE",
                     flags->properties,
                     "A setting, or a Java system property; overrides the file")
        ->one_value_each();
    command->add_flag("--log-json", flags->logs_json, "Print each log line as a JSON object");
    command->add_option("--trace FILE|ring:SIZE",
                        flags->trace,
                        "Write all events to FILE; or keep the newest in memory, and write them to "
                        "glasslog.trace at exit");
    command->footer(zookeeper_examples + zoo_cfg_help());
    command->callback([flags, &action] { action = [flags] { return run(*flags); }; });
}

}  // namespace glasslog::cli
