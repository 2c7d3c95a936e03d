// glasslog storage: formats the directories of a node, and shows how they are formatted. Has the
// options of kafka-storage.

#include "cli/common/commands.hpp"
#include "cli/common/messages.hpp"
#include "cli/node/broker/node_flags.hpp"
#include "cli/node/broker/start_checks.hpp"
#include "cli/node/storage/config.hpp"
#include "cli/node/storage/info.hpp"
#include "cli/node/verify/read_directory.hpp"
#include "core/config/settings/zookeeper_mode.hpp"
#include "core/metadata/access/scram.hpp"
#include "core/metadata/driver/bootstrap.hpp"
#include "core/metadata/image/features.hpp"
#include "core/metadata/image/releases.hpp"
#include "core/os/disk/locks.hpp"
#include "core/os/os_node.hpp"
#include "core/os/process.hpp"
#include "core/storage/atomic_file.hpp"
#include "core/storage/checkpoints.hpp"
#include "core/storage/job.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <iterator>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace glasslog::cli {
namespace {

constexpr const char* command_name = "storage";
constexpr std::size_t config_bytes_max = 1U << 20;

struct StorageFlags {
    std::string config_file;
    std::string cluster_id;
    std::string release;
    std::vector<std::string> features;
    std::vector<std::string> scram;
    std::string initial_controllers;
    bool is_standalone = false;
    bool has_no_controllers = false;
    bool ignores_formatted = false;
    bool is_json = false;
};

Expected<StorageConfig, InputError> read_config(const StorageFlags& flags) {
    const auto text = os::read_file(flags.config_file, config_bytes_max);
    if (!text) {
        return Unexpected{InputError{"--config", text.error().text(), "a readable file", {}}};
    }
    const auto properties = TRY(broker::parse_properties(as_text(text->view()), flags.config_file));
    TRY(check_identity(properties, flags.config_file));
    if (properties.contains(settings::zookeeper_connect.key) &&
        !properties.at(settings::zookeeper_connect.key).empty()) {
        return Unexpected{
            InputError{flags.config_file,
                       "zookeeper.connect is set, and this command is for KRaft",
                       {},
                       "a broker in ZooKeeper mode formats its directory when it starts"}};
    }
    return storage_config_from(properties, flags.config_file);
}

// Runs disk jobs on the calling thread, and draws random ids.
class Formatter {
public:
    Formatter() : node_({}), runner_(runtime().executor, runtime().disk) {}

    runtime::Runtime runtime() { return node_.runtimes().front(); }

    Uuid draw_id() { return runtime().random.draw_uuid("format", "id"); }

    Bytes draw_salt() {
        const Uuid first = draw_id();
        const Uuid second = draw_id();
        std::vector<std::uint8_t> salt;
        for (const std::uint64_t word : {first.high, first.low, second.high, second.low})
            append_be(salt, word);
        return Bytes::from(std::move(salt));
    }

    std::int64_t now() { return runtime().clock.wall().milliseconds(); }

    Expected<void, IoError> run(std::vector<storage::DiskOp> operations) {
        std::optional<Expected<void, IoError>> outcome;
        runner_.run(storage::run_in_order(std::move(operations)),
                    [&](Expected<void, IoError> done) { outcome = std::move(done); });
        const bool is_done = node_.run_until([&] { return outcome.has_value(); });
        if (is_done) return *std::move(outcome);
        return Unexpected{
            IoError{.code = IoCode::closed, .subject = "format", .detail = "interrupted"}};
    }

private:
    os::OsNode node_;
    storage::JobRunner runner_;
};

// ------------------------------------------------------------------------------------------ format

// How the node finds its first quorum.
enum class Quorum : std::uint8_t { configured, standalone, initial, none };

Expected<Quorum, InputError> quorum_of(const StorageFlags& flags, const StorageConfig& config) {
    const bool has_initial = !flags.initial_controllers.empty();
    const int count = int{flags.is_standalone} + int{has_initial} + int{flags.has_no_controllers};
    const std::string flag = flags.is_standalone ? "--standalone"
                             : has_initial       ? "--initial-controllers"
                                                 : "--no-initial-controllers";
    const std::string choice = "--standalone, --initial-controllers or --no-initial-controllers";
    if (count > 1) {
        return Unexpected{InputError{flag, "cannot be combined", "only one of " + choice, {}}};
    }
    if (count == 0 && (config.has_configured_voters || !config.is_controller)) {
        return Quorum::configured;
    }
    const bool is_formatted = is_formatted_directory(config.metadata);
    if (count == 0 && is_formatted && flags.ignores_formatted) return Quorum::none;
    if (count == 0) {
        return Unexpected{InputError{flags.config_file,
                                     "the first voters of the quorum are missing",
                                     choice + ", or controller.quorum.voters in the file",
                                     "to join a running cluster, also after a lost disk, use "
                                     "--no-initial-controllers; the others begin a new one"}};
    }
    if (config.has_configured_voters) {
        return Unexpected{
            InputError{flag,
                       "cannot be used with controller.quorum.voters",
                       "only one of the two",
                       "for a quorum whose voters can change, replace controller.quorum.voters by "
                       "controller.quorum.bootstrap.servers"}};
    }
    if (flags.has_no_controllers) return Quorum::none;
    if (!config.is_controller) {
        return Unexpected{InputError{flag,
                                     "the node is not a controller (process.roles)",
                                     "the configuration file of a controller",
                                     "format a broker without this option"}};
    }
    if (has_initial) return Quorum::initial;
    // The address of the first voter is stored, and nodes that join later connect to it.
    if (config.controller_endpoint) return Quorum::standalone;
    return Unexpected{InputError{flags.config_file,
                                 "the controller has no listener",
                                 "controller.listener.names, and a listener of that name",
                                 "for example CONTROLLER, and CONTROLLER://127.0.0.1:9093"}};
}

// kraft.version follows from the quorum. --feature kraft.version is accepted if it agrees.
Expected<void, InputError> take_kraft_version(metadata::FeatureLevels& wanted, Quorum quorum) {
    const auto found = wanted.find(metadata::kraft_version);
    if (found == wanted.end()) return {};
    const std::int16_t level = quorum == Quorum::configured ? 0 : 1;
    if (found->second != level) {
        return Unexpected{InputError{
            "--feature",
            fmt::format("kraft.version={} cannot be used with this quorum", found->second),
            fmt::format("kraft.version={}", level),
            level == 0 ? "kraft.version 1 needs --standalone or --initial-controllers"
                       : "kraft.version 0 needs controller.quorum.voters"}};
    }
    wanted.erase(found);
    return {};
}

bool is_cluster_id(const std::string& text) {
    return !text.empty() && std::ranges::all_of(text, [](char c) {
        return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') ||
               c == '-' || c == '_' || c == '.' || c == '=';
    });
}

// The validated options.
struct Plan {
    StorageConfig config;
    Quorum quorum = Quorum::configured;
    metadata::FeatureLevels levels;
    std::optional<protocol::VotersRecord> voters;
    std::vector<metadata::Record> records;
    Uuid metadata_directory_id;
};

Expected<void, InputError> add_credentials(const StorageFlags& flags,
                                           Formatter& formatter,
                                           Plan& plan) {
    if (flags.scram.empty()) return {};
    if (plan.levels.find(metadata::metadata_version)->second < metadata::first_level_with_scram) {
        return Unexpected{
            InputError{"--add-scram",
                       "this release does not store SCRAM credentials in its metadata",
                       "--release-version 3.5-IV2 or later",
                       {}}};
    }
    for (const std::string& text : flags.scram) {
        plan.records.emplace_back(TRY(metadata::scram_credential(text, formatter.draw_salt())));
    }
    return {};
}

Expected<void, InputError> choose_voters(const StorageFlags& flags, Plan& plan) {
    if (plan.quorum == Quorum::standalone) {
        plan.voters.emplace().voters.push_back({plan.config.node,
                                                plan.metadata_directory_id,
                                                {*plan.config.controller_endpoint},
                                                {0, 1}});
    }
    if (plan.quorum != Quorum::initial) return {};
    plan.voters =
        TRY(parse_initial_controllers(flags.initial_controllers, plan.config.controller_listener));
    for (const auto& voter : plan.voters->voters) {
        // The other controllers expect the directory id from --initial-controllers.
        if (voter.voter_id == plan.config.node)
            plan.metadata_directory_id = voter.voter_directory_id;
    }
    return {};
}

Expected<Plan, InputError> plan_of(const StorageFlags& flags, Formatter& formatter) {
    if (!is_cluster_id(flags.cluster_id)) {
        return Unexpected{InputError{"--cluster-id",
                                     fmt::format("'{}' is not a cluster id", flags.cluster_id),
                                     "letters, digits, '-', '_', '.' and '='",
                                     "`glasslog storage random-uuid` creates one"}};
    }
    Plan plan;
    plan.config = TRY(read_config(flags));
    plan.quorum = TRY(quorum_of(flags, plan.config));
    std::optional<metadata::Release> release;
    if (!flags.release.empty()) {
        const metadata::Release* found = metadata::find_release(flags.release);
        if (found == nullptr) {
            std::vector<std::string_view> names;
            for (const metadata::Release& one : metadata::releases())
                names.push_back(one.name);
            return Unexpected{InputError{"--release-version",
                                         fmt::format("unknown release '{}'", flags.release),
                                         fmt::format("one of {}", fmt::join(names, ", ")),
                                         {}}};
        }
        release = *found;
    }
    auto wanted = TRY(parse_features(flags.features));
    TRY(take_kraft_version(wanted, plan.quorum));
    plan.levels = TRY(metadata::initial_levels(release, wanted));
    plan.records = metadata::level_records(plan.levels);
    TRY(add_credentials(flags, formatter, plan));
    plan.metadata_directory_id = formatter.draw_id();
    TRY(choose_voters(flags, plan));
    return plan;
}

const char* kind_of(const Plan& plan, const std::string& directory) {
    if (directory != plan.config.metadata) return "data directory";
    if (!plan.voters) return "metadata directory";
    const bool is_voter = std::ranges::count(plan.voters->voters,
                                             plan.config.node,
                                             &protocol::VotersRecord::Voter::voter_id);
    return is_voter ? "dynamic metadata voter directory" : "dynamic metadata directory";
}

std::vector<storage::DiskOp> operations_of(const std::string& directory,
                                           const std::vector<metadata::FormattedFile>& files) {
    std::vector<storage::DiskOp> operations;
    operations.emplace_back(storage::SyncDirectory{storage::parent_of(directory)});
    for (const metadata::FormattedFile& file : files) {
        const std::string path = fmt::format("{}/{}", directory, file.name);
        const std::string folder = storage::parent_of(path);
        if (folder != directory) {
            operations.emplace_back(storage::MakeDirectory{folder});
            operations.emplace_back(storage::SyncDirectory{directory});
        }
        const bool has_copy = file.name == storage::meta_file_name;
        std::ranges::move(has_copy ? storage::write_pair(path, file.content)
                                   : storage::write_atomically(path, file.content),
                          std::back_inserter(operations));
    }
    return operations;
}

ExitCode fail_format(const std::string& text) {
    fmt::print(stderr, "glasslog storage format: {}\n", text);
    return ExitCode::failed;
}

Expected<void, IoError> format_directory(const Plan& plan,
                                         const std::string& cluster_id,
                                         const std::string& directory,
                                         Formatter& formatter) {
    const bool is_metadata = directory == plan.config.metadata;
    const Uuid id = is_metadata ? plan.metadata_directory_id : formatter.draw_id();
    const auto files =
        metadata::formatted_files({.meta = {cluster_id, plan.config.node, id},
                                   .records = plan.records,
                                   .voters = is_metadata ? plan.voters : std::nullopt,
                                   .now = formatter.now()});
    return formatter.run(operations_of(directory, files));
}

// Why a formatted directory does not match the options; empty if it does.
std::string contradiction(const std::string& directory, const Plan& plan, const std::string& id) {
    const auto text = read_meta_text(directory);
    if (!text) return text.error().text();
    const auto meta = storage::decode_meta_properties(text->view());
    if (!meta) return fmt::format("{}: {}", directory, meta.error().text());
    if (meta->cluster_id != id) {
        return fmt::format(
            "{} belongs to cluster {}, not to {}; use --cluster-id {} or another directory",
            directory,
            meta->cluster_id,
            id,
            meta->cluster_id);
    }
    if (meta->node_id == plan.config.node) return {};
    return fmt::format("{} belongs to node {}, not to {}; set node.id={}, or use another directory",
                       directory,
                       meta->node_id,
                       plan.config.node,
                       meta->node_id);
}

using DirectoryLocks = std::vector<std::unique_ptr<runtime::DirectoryLock>>;

// Creates and locks the directories to format. A node that runs in any of the others would not
// expect them.
Expected<DirectoryLocks, IoError> lock_fresh(const Plan& plan,
                                             const std::vector<std::string>& fresh,
                                             Formatter& formatter) {
    DirectoryLocks locks;
    if (fresh.empty()) return locks;
    for (const std::string& directory : plan.config.directories())
        TRY(os::check_unlocked(directory));
    for (const std::string& directory : fresh) {
        TRY(formatter.run({storage::MakeDirectory{directory}}));
        locks.push_back(TRY(os::lock_directory(directory)));
        if (!is_formatted_directory(directory)) continue;
        return Unexpected{IoError{.code = IoCode::exists,
                                  .subject = directory,
                                  .detail = "another process has just formatted it"}};
    }
    return locks;
}

ExitCode format(const StorageFlags& flags) {
    Formatter formatter;
    const auto plan = plan_of(flags, formatter);
    if (!plan) return complain("storage format", plan.error());
    std::vector<std::string> fresh;
    for (const std::string& directory : plan->config.directories()) {
        if (!is_formatted_directory(directory)) {
            if (const auto usable = check_foreign_files(directory); !usable)
                return complain("storage format", usable.error());
            fresh.push_back(directory);
            continue;
        }
        if (!flags.ignores_formatted) {
            return fail_format(
                fmt::format("{} is already formatted; use --ignore-formatted to format only the "
                            "other directories",
                            directory));
        }
        const std::string reason = contradiction(directory, *plan, flags.cluster_id);
        if (!reason.empty()) return fail_format(reason);
    }
    const auto locks = lock_fresh(*plan, fresh, formatter);
    if (!locks) return fail_format(locks.error().text());
    if (fresh.empty()) fmt::print("All of the log directories are already formatted.\n");
    const metadata::Release* release =
        metadata::find_release(plan->levels.find(metadata::metadata_version)->second);
    // Formats the metadata directory last: after it, the node can be started.
    std::ranges::reverse(fresh);
    for (const std::string& directory : fresh) {
        const auto done = format_directory(*plan, flags.cluster_id, directory, formatter);
        if (!done) return fail_format(done.error().text());
        fmt::print("Formatting {} {} with metadata.version {}.\n",
                   kind_of(*plan, directory),
                   directory,
                   release->name);
    }
    return ExitCode::done;
}

ExitCode info(const StorageFlags& flags) {
    const auto config = read_config(flags);
    if (!config) return complain("storage info", config.error());
    return print_storage(*config, flags.is_json ? StorageForm::json : StorageForm::text);
}

ExitCode random_uuid() {
    Formatter formatter;
    fmt::print("{}\n", formatter.draw_id());
    return ExitCode::done;
}

// ------------------------------------------------------------------------------------ command line

void add_config(CLI::App& command, StorageFlags& flags) {
    command
        .add_option("-c,--config FILE", flags.config_file, "Configuration file (server.properties)")
        ->required();
}

void add_format(CLI::App& storage, const std::shared_ptr<StorageFlags>& flags, Action& action) {
    CLI::App* command = storage.add_subcommand("format", "Format the data directories (log.dirs)");
    add_config(*command, *flags);
    command
        ->add_option("-t,--cluster-id ID",
                     flags->cluster_id,
                     "Cluster id; the same for every node of a cluster")
        ->required();
    command->add_flag("-s,--standalone",
                      flags->is_standalone,
                      "Create a quorum of this controller alone; others can be added later");
    command->add_option(
        "-I,--initial-controllers LIST",
        flags->initial_controllers,
        "First voters: ID@HOST:PORT:DIRECTORY-ID,...; the same for every controller");
    command->add_flag("-N,--no-initial-controllers",
                      flags->has_no_controllers,
                      "Join an existing quorum without being a first voter");
    command->add_flag("-g,--ignore-formatted",
                      flags->ignores_formatted,
                      "Skip directories that are already formatted");
    command->add_option(
        "-r,--release-version VERSION",
        flags->release,
        fmt::format("Metadata version, {} to {}, or a release such as 4.1 (default: {})",
                    metadata::releases().front().name,
                    metadata::releases().back().name,
                    metadata::find_release(metadata::default_metadata_version)->name));
    command->add_option("-f,--feature NAME=LEVEL",
                        flags->features,
                        "Initial level of a feature; can be repeated");
    command->add_option("-S,--add-scram CREDENTIAL",
                        flags->scram,
                        "SCRAM credential: MECHANISM=[name=USER,password=SECRET]; can be repeated");
    command->footer(
        "Examples:\n"
        "  glasslog storage format -c server.properties -t $(glasslog storage random-uuid) "
        "--standalone\n"
        "  glasslog storage format -c broker.properties -t MkU3OEVBNTcwNTJENDM2Qg\n"
        "  glasslog storage format -c controller.properties -t MkU3OEVBNTcwNTJENDM2Qg \\\n"
        "      --initial-controllers 1@127.0.0.1:9093:JEXY6aqzQY-32P5TStzaFg\n"
        "Exit codes: 0 success, 1 a directory is already formatted or cannot be written,\n"
        "2 invalid options.");
    command->callback([flags, &action] { action = [flags] { return format(*flags); }; });
}

}  // namespace

void add_storage_command(CLI::App& app, Action& action) {
    CLI::App* storage =
        app.add_subcommand(command_name, "Format the data directories of a node, and inspect them");
    storage->require_subcommand(1);
    storage->footer(
        "Examples:\n"
        "  glasslog storage format -c server.properties -t MkU3OEVBNTcwNTJENDM2Qg --standalone\n"
        "  glasslog storage info -c server.properties\n"
        "  glasslog storage random-uuid");
    auto flags = std::make_shared<StorageFlags>();
    add_format(*storage, flags, action);
    add_rebuild_command(*storage, action);

    CLI::App* command =
        storage->add_subcommand("info",
                                "Show the ids, voters and problems of the data directories");
    add_config(*command, *flags);
    command->add_flag("--json", flags->is_json, "Print a JSON object");
    command->footer(
        "Examples:\n"
        "  glasslog storage info -c server.properties\n"
        "  glasslog storage info -c server.properties --json\n"
        "Exit codes: 0 no problem found, 1 a problem was found, 2 invalid options.");
    command->callback([flags, &action] { action = [flags] { return info(*flags); }; });

    command =
        storage->add_subcommand("random-uuid", "Create a random id for a cluster or a directory");
    command->footer("Examples:\n  glasslog storage random-uuid");
    command->callback([&action] { action = [] { return random_uuid(); }; });
}

}  // namespace glasslog::cli
