#include "core/cli/broker/node_flags.hpp"

#include "core/cli/doctor/settings_table.hpp"
#include "core/cli/session.hpp"
#include "core/metadata/configs/configs.hpp"
#include "core/os/directory_work.hpp"
#include "core/os/process.hpp"
#include "sim/scenario/scenario_parser.hpp"

#include <algorithm>

namespace glasslog::cli {
namespace {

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

}  // namespace

void add_node_flags(options::App& verb, NodeFlags& flags) {
    verb.add_option("--config FILE",
                    flags.config_file,
                    "Configuration file, in the format of Kafka's server.properties");
    verb.add_option("--data DIR", flags.data, "Data directory (log.dirs); the node creates it");
    verb.add_option("--listen [NAME://]HOST:PORT",
                    flags.listen,
                    "Address for clients (listeners); port 0 chooses a free port (default: "
                    "127.0.0.1:9092)");
    verb.add_option("--reactors N", flags.reactors, "Threads that serve requests (default: 1)")
        ->check(CLI::Range(1, 64));
    verb.add_option("--metrics HOST:PORT",
                    flags.metrics,
                    "Address for /metrics and /health over HTTP (glasslog.metrics.listener)");
    verb.add_option("--set KEY=VALUE",
                    flags.properties,
                    "Setting, as in server.properties; can be repeated");
}

Expected<broker::Config, InputError> config_of(const NodeFlags& flags) {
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
    if (!flags.metrics.empty()) properties["glasslog.metrics.listener"] = flags.metrics;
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

Expected<void, InputError> check_node_directory(const broker::Config& config) {
    TRY(check_data_directory(config.log_directory));
    return check_cluster(config);
}

std::vector<std::string> unknown_setting_warnings(const broker::Config& config) {
    std::vector<std::string> known;
    for (const metadata::ConfigDefinition& definition : metadata::broker_config_table())
        known.emplace_back(definition.name);
    for (const DescribedSetting& setting : own_settings().settings)
        known.emplace_back(setting.key);
    std::vector<std::string> warnings;
    for (const std::string& key : broker::unknown_keys(config)) {
        const std::string nearest = sim::nearest_word(key, known);
        warnings.push_back(
            fmt::format("unknown broker setting '{}' is ignored{}",
                        key,
                        nearest.empty() ? "" : fmt::format("; did you mean '{}'?", nearest)));
    }
    return warnings;
}

}  // namespace glasslog::cli
