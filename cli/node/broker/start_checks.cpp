#include "cli/node/broker/start_checks.hpp"

#include "cli/common/messages.hpp"
#include "cli/node/broker/stored_voters.hpp"
#include "cli/node/verify/read_directory.hpp"
#include "core/base/internal_topics.hpp"
#include "core/broker/config/node_options.hpp"
#include "core/config/settings/node.hpp"
#include "core/metadata/driver/bootstrap.hpp"
#include "core/os/disk/directory_work.hpp"
#include "core/os/disk/locks.hpp"
#include "core/os/network/listening_sockets.hpp"
#include "core/os/process.hpp"
#include "core/raft/quorum_state.hpp"
#include "core/raft/snapshot_file.hpp"
#include "core/storage/log_directory.hpp"

#include <algorithm>
#include <cerrno>

namespace glasslog::cli {
namespace {

using DirectoryEntries = std::vector<runtime::DirectoryEntry>;

Unexpected<InputError> wrong_directory(const broker::Config& config, std::string text) {
    return Unexpected{InputError{config.log_directory, std::move(text), {}, {}}};
}

bool has_entry(const DirectoryEntries& entries, std::string_view file) {
    return std::ranges::count(entries, file, &runtime::DirectoryEntry::name) > 0;
}

Expected<DirectoryEntries, InputError> list_node_directory(const broker::Config& config) {
    if (!os::path_exists(config.log_directory)) return DirectoryEntries();
    auto entries = os::list_directory(config.log_directory);
    if (entries) return std::move(*entries);
    if (entries.error().errno_value == ENOTDIR)
        return wrong_directory(config,
                               "is a file, not a directory; choose another one with --data");
    return Unexpected{unreadable(entries.error(), "a directory")};
}

Unexpected<InputError> other_files(const std::string& directory,
                                   const runtime::DirectoryEntry& example,
                                   std::string_view setting) {
    return Unexpected{InputError{
        directory,
        fmt::format("contains other files, such as {}, and no meta.properties", example.name),
        "an empty directory, or the data directory of a broker",
        fmt::format("choose another one with {}", setting)}};
}

// File systems and tools leave such entries in a directory that is otherwise empty.
bool is_ignorable(const runtime::DirectoryEntry& entry) {
    return entry.name == "lost+found" || entry.name.starts_with('.');
}

// Returns the name of the file that `name` is a temporary version or a checked copy of.
std::string_view original_name(std::string_view name) {
    for (const std::string_view suffix : {storage::temporary_suffix, storage::copy_suffix}) {
        if (name.ends_with(suffix)) name.remove_suffix(suffix.size());
    }
    return name;
}

bool is_written_by_node(const std::string& directory, const runtime::DirectoryEntry& entry) {
    if (entry.is_directory) {
        return entry.name == metadata_partition_name ||
               os::path_exists(fmt::format("{}/{}/{}",
                                           directory,
                                           entry.name,
                                           storage::partition_metadata_name));
    }
    const std::string_view file = original_name(entry.name);
    return file == storage::meta_file_name || file == metadata::bootstrap_file_name ||
           file.ends_with("-offset-checkpoint");
}

bool has_new_metadata_log(const broker::Config& config) {
    const std::string folder = fmt::format("{}/{}", config.log_directory, metadata_partition_name);
    if (!os::path_exists(folder)) return true;
    const auto entries = os::list_directory(folder);
    const std::string first = raft::snapshot_file_name({raft::bootstrap_snapshot, {}});
    return entries && entries->size() == (has_entry(*entries, first) ? 1U : 0U);
}

// A directory without meta.properties may only have what an interrupted first start leaves.
Expected<void, InputError> check_unformatted(const broker::Config& config,
                                             const DirectoryEntries& entries) {
    if (broker::is_part_of_cluster(config)) {
        TRY(check_foreign_files(config.log_directory));
        return wrong_directory(config,
                               "the directory is not formatted; correct log.dirs, or for a new "
                               "node run glasslog storage format --config FILE --cluster-id ID, "
                               "and add -N if it replaces a controller that has lost its disk");
    }
    if (has_entry(entries, metadata_partition_name)) {
        return wrong_directory(config,
                               "contains logs, but no meta.properties; restore that file, or "
                               "choose another directory with --data");
    }
    for (const runtime::DirectoryEntry& entry : entries) {
        const bool is_unfinished = entry.name.ends_with(storage::temporary_suffix) &&
                                   original_name(entry.name) == storage::meta_file_name;
        if (is_ignorable(entry) || is_unfinished) continue;
        return other_files(config.log_directory, entry, "--data");
    }
    return {};
}

Expected<storage::MetaProperties, InputError> read_own_meta(const broker::Config& config) {
    const auto text = read_meta_text(config.log_directory);
    if (!text) return Unexpected{unreadable(text.error(), "a readable file")};
    const auto meta = storage::decode_meta_properties(text->view());
    if (!meta) {
        return wrong_directory(
            config,
            fmt::format("{}; restore that file, or use another directory", meta.error().what));
    }
    storage::OpenDirectory how;
    how.owner.node_id = config.node_id;
    if (!broker::is_part_of_cluster(config)) how.format = *meta;
    if (how.format) how.format->is_of_zookeeper_mode = config.zookeeper.has_value();
    if (const auto sentence = storage::ownership_complaint(*meta, how))
        return wrong_directory(config, *sentence);
    if (meta->directory_id.is_zero() && config.roles.is_broker && !config.zookeeper) {
        return wrong_directory(
            config,
            "meta.properties has no directory.id; restore that line, or for a directory from "
            "before Kafka 3.7 add it with an id from glasslog storage random-uuid");
    }
    return *meta;
}

// A controller other than this node that its metadata log or its file quorum-state names.
std::optional<NodeId> other_controller(const broker::Config& config) {
    const raft::VoterSet voters = stored_voters(config.log_directory);
    for (const raft::Voter& voter : voters.all()) {
        if (voter.voter_id != config.node_id) return voter.voter_id;
    }
    // A flipped bit in a node id of the file would make a single node look like one of a cluster.
    const auto pair = read_pair_of(fmt::format("{}/{}/{}",
                                               config.log_directory,
                                               metadata_partition_name,
                                               raft::quorum_state_file_name));
    if (!pair) return std::nullopt;
    const auto text = judge_pair(*pair, !authorship_of(config.log_directory).has_seal).content;
    if (!text) return std::nullopt;
    const auto state = raft::decode_quorum_state(as_text(text->view()));
    if (!state) return std::nullopt;
    std::vector<NodeId> ids = raft::voters_in_quorum_state(as_text(text->view()));
    ids.push_back(state->leader);
    ids.push_back(state->voted.id);
    for (const NodeId id : ids) {
        if (id != no_node && id != config.node_id) return id;
    }
    return std::nullopt;
}

// Started without the settings for its quorum, the node of a cluster would form a second cluster
// with the same id. Without its metadata log, a single node would rename all partitions as stray.
Expected<void, InputError> check_single_node(const broker::Config& config,
                                             const DirectoryEntries& entries) {
    constexpr const char* remedy =
        "start it with its configuration file, --config FILE, which needs "
        "controller.quorum.bootstrap.servers or controller.quorum.voters";
    if (const auto other = other_controller(config)) {
        return wrong_directory(
            config,
            fmt::format("this node belongs to a quorum with controller {}; {}", *other, remedy));
    }
    if (has_entry(entries, metadata_partition_name)) return {};
    if (has_entry(entries, metadata::bootstrap_file_name))
        return wrong_directory(config,
                               fmt::format("was formatted for a node of a cluster; {}", remedy));
    for (const runtime::DirectoryEntry& entry : entries) {
        if (!entry.is_directory || !storage::parse_partition_directory_name(entry.name)) continue;
        return wrong_directory(config,
                               fmt::format("contains the partition {}, but no metadata log; move "
                                           "the folder {} there, or use another directory",
                                           entry.name,
                                           metadata_partition_name));
    }
    return {};
}

// This runs before any directory is opened, because opening removes its marker of a clean shutdown.
Expected<void, InputError> check_further_are_formatted(const broker::Config& config,
                                                       const std::string& cluster_id) {
    for (const std::string& further : config.further_log_directories) {
        if (is_formatted_directory(further)) continue;
        const std::string text = fmt::format(
            "the directory is not formatted; mount its disk, remove it from log.dirs, or for a new "
            "disk run glasslog storage format --ignore-formatted --config FILE --cluster-id {}",
            cluster_id);
        return Unexpected{InputError{further, text, {}, {}}};
    }
    return {};
}

}  // namespace

Expected<void, InputError> check_foreign_files(const std::string& directory) {
    const auto entries = os::list_directory(directory);
    if (!entries) return {};  // it is created, or the first write reports the error
    for (const runtime::DirectoryEntry& entry : *entries) {
        if (is_ignorable(entry)) continue;
        if (!is_written_by_node(directory, entry))
            return other_files(directory, entry, settings::log_dirs.key);
    }
    return {};
}

Expected<NodeDirectory, InputError> check_node_directory(const broker::Config& config) {
    for (const std::string& further : config.further_log_directories) {
        if (!is_formatted_directory(further)) TRY(check_foreign_files(further));
    }
    const DirectoryEntries entries = TRY(list_node_directory(config));
    if (!is_formatted_directory(config.log_directory)) {
        TRY(check_unformatted(config, entries));
        return NodeDirectory();
    }
    const storage::MetaProperties meta = TRY(read_own_meta(config));
    if (!broker::is_part_of_cluster(config) && !config.zookeeper)
        TRY(check_single_node(config, entries));
    if (broker::is_part_of_cluster(config) || has_entry(entries, metadata_partition_name))
        TRY(check_further_are_formatted(config, meta.cluster_id));
    return NodeDirectory{meta.cluster_id,
                         meta.directory_id,
                         has_new_metadata_log(config),
                         meta.node_id};
}

Expected<void, IoError> check_lock(const broker::Config& config) {
    for (const std::string& further : config.further_log_directories)
        TRY(os::check_unlocked(further));
    // The node cannot do without the first directory, so any error of its lock counts.
    const std::string path = config.log_directory + "/.lock";
    if (!os::path_exists(path)) return {};
    const auto lock = os::lock_file(path);
    if (!lock) return Unexpected{lock.error()};
    return {};
}

// All ports stay bound until the end, so that two listeners with the same port are found.
std::vector<TriedPort> try_ports(const broker::Config& config) {
    std::vector<TriedPort> ports;
    for (const auto* group : {&config.listeners, &config.quorum.listeners}) {
        for (const broker::ListenerAddress& listener : *group)
            ports.push_back({listener.bind, std::nullopt});
    }
    if (config.metrics_endpoint) {
        const runtime::ListenerConfig http{"HTTP", *config.metrics_endpoint};
        ports.push_back({http, std::nullopt});
    }
    os::ListeningSockets sockets;
    std::vector<os::ListeningSockets::Opened> bound;
    for (TriedPort& port : ports) {
        auto opened = sockets.open(ReactorId(0), port.listener.endpoint);
        if (opened) {
            bound.push_back(std::move(*opened));
        } else {
            port.error = opened.error();
        }
    }
    return ports;
}

}  // namespace glasslog::cli
