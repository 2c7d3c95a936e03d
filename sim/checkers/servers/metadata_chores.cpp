// The chores that follow from the metadata: those of a broker, which must make its replicas and
// folders agree with it, and those of the controller and the quorum.

#include "core/broker/config/node_options.hpp"
#include "core/broker/reactor.hpp"
#include "core/config/settings/controllers.hpp"
#include "core/config/settings/replication.hpp"
#include "core/metadata/driver/service.hpp"
#include "core/metadata/image/directories.hpp"
#include "core/storage/names.hpp"
#include "sim/checkers/servers/chores.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace glasslog::sim::servers {
namespace {

// Returns nullptr unless the replica follows a running broker that leads in the same epoch.
const replication::State* leader_state_of(const KeptReplica& kept) {
    const replication::State& own = kept.state();
    World& world = kept.server.world;
    if (own.role != replication::Role::follower || own.leader == no_node) return nullptr;
    auto* const leader = dynamic_cast<BrokerProgram*>(world.program(own.leader));
    if (leader == nullptr || !leader->is_ready()) return nullptr;
    const replication::PartitionId& id = kept.mirror.replica().id();
    const ReactorId owner = replication::reactor_of(id, leader->reactor(0).runtime().reactor_count);
    const replication::State* const state =
        leader->reactor(static_cast<std::size_t>(owner.value())).replicas().find(id);
    return state != nullptr && state->leader_epoch == own.leader_epoch ? state : nullptr;
}

// With a wrong directory, the controller would keep the leader of a disk that has failed (KIP-858).
bool has_wrong_directory(const KeptReplica& kept) {
    const auto& [topic, index] = kept.mirror.replica().id();
    const metadata::Image& image = kept.layers.image;
    const auto listed =
        metadata::directory_of(*image.find_partition(topic, index), kept.config.node_id);
    if (kept.config.further_log_directories.empty() || !metadata::has_directory_ids(image) ||
        !listed || *listed == metadata::migrating_directory)
        return false;
    const std::string& folder = kept.log().directory();
    const auto file = kept.server.world.disk(kept.server.node)
                          .contents(folder.substr(0, folder.rfind('/')) + "/meta.properties");
    return file && as_text(file->view()).find(listed->text()) == std::string_view::npos;
}

bool is_assigned_to(NodeId broker,
                    const storage::PartitionName& name,
                    const metadata::Image& image) {
    if (name.topic == metadata_topic) return true;
    const metadata::Topic* const topic = image.find_topic(name.topic);
    const metadata::PartitionState* const state = topic ? topic->find(name.index) : nullptr;
    return state != nullptr && std::ranges::count(state->replicas, broker) > 0;
}

// A stray folder is left to the operator.
void list_obsolete_folders(const ServerView& server,
                           const std::string& directory,
                           std::vector<Chore>& into) {
    const broker::Reactor& reactor = server.program.reactor(0);
    const broker::Config& config = reactor.config();
    const auto entries = server.world.disk(server.node).list(directory);
    if (!entries) return;
    const Duration delay =
        chore_delay(metadata::topic_value({reactor.image(), config.properties, config.node_id},
                                          "",
                                          settings::file_delete_delay_ms));
    for (const runtime::DirectoryEntry& entry : *entries) {
        using enum storage::DirectoryKind;
        const auto folder = storage::parse_partition_directory_name(entry.name);
        if (!entry.is_directory || !folder || folder->kind == stray) continue;
        if (folder->kind == partition &&
            is_assigned_to(config.node_id, folder->name, reactor.image()))
            continue;
        into.push_back(server_chore(server,
                                    property::metadata_applied,
                                    folder->kind == deleted ? delay : Duration(),
                                    fmt::format("{}/{} is not removed", directory, entry.name)));
    }
}

void list_partition_chores(const ServerView& server,
                           const std::string& name,
                           const metadata::PartitionState& state,
                           std::vector<Chore>& into) {
    const broker::Config& config = server.program.reactor(0).config();
    const auto add = [&](Duration within, const char* what) {
        into.push_back(server_chore(server, property::metadata_tended, within, name + what));
    };
    if (state.leader == no_node || state.isr.size() < state.replicas.size()) return;
    if (state.leader_recovery_state != 0) add({}, " stays in the state RECOVERING");
    if (!state.adding_replicas.empty() || !state.removing_replicas.empty())
        add({}, " does not complete its reassignment");
    if (!config.get(settings::auto_leader_rebalance_enable)) return;
    const std::int64_t seconds = config.get(settings::leader_imbalance_check_interval_seconds);
    const Duration interval = Duration::seconds(std::min<std::int64_t>(seconds, INT32_MAX));
    if (state.leader != state.replicas.front()) {
        add(interval, " does not return to its preferred leader");
    } else if (state.replicas.size() > 1 && state.leader_epoch > LeaderEpoch(0)) {
        into.push_back(done_chore(property::metadata_tended, interval));
    }
}

// A snapshot that was put off is taken after the next batch, which an idle controller writes, too.
void list_snapshot(const ServerView& server, Offset log_start, std::vector<Chore>& into) {
    const broker::Config& config = server.program.reactor(0).config();
    const Duration idle = config.get(settings::metadata_max_idle_interval);
    if (idle == Duration() || config.quorum.listeners.empty() ||
        server.replayed.log_start != log_start)
        return;
    if (server.replayed.bytes < config.get(settings::metadata_log_max_bytes_between_snapshots)) {
        if (log_start > Offset(0)) into.push_back(done_chore(property::metadata_tended, idle));
        return;
    }
    into.push_back(server_chore(server,
                                property::metadata_tended,
                                idle,
                                fmt::format("no snapshot follows offset {}", log_start)));
}

}  // namespace

void list_assignment_chores(const KeptReplica& kept, std::vector<Chore>& into) {
    const replication::Replica& replica = kept.mirror.replica();
    const auto add = [&](Duration within, const std::string& what) {
        into.push_back(kept.chore(property::metadata_applied, within, what));
    };
    const metadata::ConfigResource own_settings{protocol::ConfigResourceType::topic,
                                                replica.name().topic};
    if (replica.settings() != kept.settings) {
        add({}, "the settings are not applied");
    } else if (!kept.layers.image.configs_of(own_settings).empty()) {
        into.push_back(kept.done(property::metadata_applied, {}));
    }
    if (replica.place().wanted != replica.place().directory) add({}, "the move does not end");
    if (has_wrong_directory(kept)) add({}, "the metadata has another directory");
    if (kept.state().proposed)
        add({}, fmt::format("the change of ISR {} does not end", kept.state().partition_epoch));
    const replication::State* const leader = leader_state_of(kept);
    if (leader == nullptr) return;
    const replication::State& own = kept.state();
    const Duration fetch = kept.config.get(settings::replica_fetch_wait_max);
    if (own.high_watermark < leader->high_watermark) {
        add(fetch, fmt::format("the high watermark stays at {}", own.high_watermark));
    } else if (own.high_watermark > Offset(0)) {
        into.push_back(kept.done(property::metadata_applied, fetch));
    }
    if (own.log_start < leader->log_start)
        add(fetch, fmt::format("the log start stays below the leader's, at {}", own.log_start));
}

void list_metadata_chores(const ServerView& server, std::vector<Chore>& into) {
    const broker::Config& config = server.program.reactor(0).config();
    // After an error of the disk, a folder may stay until the next start.
    if (config.roles.is_broker && !server.has_had_disk_error()) {
        for (const std::string& directory : broker::log_directories(config))
            list_obsolete_folders(server, directory, into);
    }
    metadata::Service* const service = server.program.metadata();
    if (service == nullptr) return;
    list_snapshot(server, service->log().state().log_start, into);
    if (!service->is_active()) return;
    const metadata::ImagePtr image = service->image();
    image->topics.for_each([&](const std::string& name, const metadata::TopicPtr& topic) {
        for (std::size_t i = 0; i < topic->partitions.size(); ++i)
            list_partition_chores(server,
                                  fmt::format("{}-{}", name, i),
                                  topic->partitions[i],
                                  into);
    });
}

}  // namespace glasslog::sim::servers
