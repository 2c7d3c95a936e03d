#include "core/broker/cluster/directory_assignments.hpp"

#include "core/broker/config/node_directories.hpp"
#include "core/config/defaults.hpp"
#include "core/metadata/image/directories.hpp"
#include "core/protocol/messages/cluster/assign_replicas_to_dirs.hpp"
#include "core/storage/integrity/directory_check.hpp"
#include "core/storage/integrity/report.hpp"
#include "core/trace/log.hpp"

#include <algorithm>
#include <iterator>
#include <optional>
#include <utility>

namespace glasslog::broker {
namespace {

using metadata::PartitionState;
using protocol::AssignReplicasToDirsRequest;

std::optional<Uuid> listed_directory(const metadata::Image& image,
                                     const replication::PartitionId& id,
                                     NodeId self) {
    const PartitionState* const state = image.find_partition(id.topic, id.index);
    return state == nullptr ? std::nullopt : metadata::directory_of(*state, self);
}

// Without its seal, such a folder passes for that of a deleted topic, and an empty one replaces it.
bool has_damaged_topic_id(const storage::FoundPartition& found, const metadata::Image& image) {
    const metadata::Topic* const topic = image.find_topic(found.name.topic);
    if (topic == nullptr || found.topic_id.value_or(topic->id) == topic->id) return false;
    return storage::resembles(*found.topic_id, topic->id);
}

// The replicas of this broker that a checkpoint lists, but that no directory has.
std::vector<storage::PartitionName> missing_folders(const storage::OpenedDirectory& opened,
                                                    const metadata::Image& image) {
    if (!opened.failures.empty()) return {};
    storage::OffsetCheckpoint listed =
        opened.checkpoints.at(static_cast<std::size_t>(storage::CheckpointKind::recovery_point));
    for (const storage::FoundPartition& found : opened.partitions) {
        if (!has_damaged_topic_id(found, image)) listed.erase(found.name);
    }
    std::vector<storage::PartitionName> missing;
    for (const auto& [name, offset] : listed) {
        const metadata::Topic* const topic = image.find_topic(name.topic);
        const PartitionState* const state = topic == nullptr ? nullptr : topic->find(name.index);
        if (state != nullptr && std::ranges::count(state->replicas, opened.meta.node_id) > 0)
            missing.push_back(name);
    }
    return missing;
}

// Returns true if this broker could be elected in preference to another replica. Returns false if
// the controller does not know about directories.
bool may_be_elected(const metadata::Image& image, const PartitionState& partition, NodeId self) {
    const auto has_self = [self](const auto& nodes) { return std::ranges::count(nodes, self) > 0; };
    const metadata::Broker* const broker = image.find_broker(self);
    if (broker == nullptr || metadata::is_directory_online(*broker, storage::unknown_directory))
        return false;
    if (partition.replicas.size() == 1 || metadata::is_replica_offline(image, partition, self))
        return false;
    return has_self(partition.isr) || has_self(partition.eligible_leader_replicas) ||
           has_self(partition.last_known_elr);
}

// If all replicas are on new disks, a leader would give the offsets of the lost records to others,
// and groups would skip these. That needs the consent of an operator, who may still have a disk.
bool needs_consent(const metadata::ConfigLayers& layers,
                   const replication::PartitionId& id,
                   const PartitionState& partition) {
    return partition.leader == no_node && metadata::has_lost_all_disks(layers.image, partition) &&
           config::has_safe_defaults(layers.file) &&
           !metadata::topic_value(layers,
                                  layers.image.find_topic(id.topic)->name,
                                  settings::unclean_leader_election_enable);
}

// A replica on a new disk is empty. If a controller that compares no logs elected it as the last
// known leader, the others would delete their records. So it stays offline until one of them leads.
bool must_stay_offline(const metadata::ConfigLayers& layers, const replication::PartitionId& id) {
    const PartitionState& partition = *layers.image.find_partition(id.topic, id.index);
    if (partition.leader != no_node ||
        !metadata::has_lost_disk(layers.image, partition, layers.broker))
        return false;
    return !metadata::has_lost_all_disks(layers.image, partition) ||
           needs_consent(layers, id, partition);
}

void add_assignment(AssignReplicasToDirsRequest& request,
                    const replication::PartitionId& id,
                    const Uuid& directory) {
    auto& all = request.directories;
    auto at = std::ranges::find(all, directory, &AssignReplicasToDirsRequest::Directory::id);
    if (at == all.end()) at = all.insert(at, {directory, {}});
    if (at->topics.empty() || at->topics.back().topic_id != id.topic)
        at->topics.push_back({id.topic, {}});
    at->topics.back().partitions.push_back({id.index});
}

}  // namespace

std::vector<storage::PartitionName> report_missing_folders(const storage::OpenedDirectory& opened,
                                                           const metadata::Image& image,
                                                           runtime::Trace& sink) {
    const std::vector<storage::PartitionName> names = missing_folders(opened, image);
    if (names.empty()) return names;
    const std::string folder = storage::partition_directory_name(names.front());
    storage::report_damage(
        sink,
        folder,
        fmt::format("no log directory has the folder of {} (replicas without one: {})",
                    folder,
                    names.size()),
        "they are copied from other replicas, if there are any");
    return names;
}

BrokerEpoch epoch_of_complete_logs(const storage::OpenedDirectory& opened, runtime::Trace& sink) {
    if (!opened.clean_shutdown) return no_broker_epoch;
    // After a clean shutdown the recovery points are the log ends.
    const storage::OffsetCheckpoint& ends =
        opened.checkpoints.at(static_cast<std::size_t>(storage::CheckpointKind::recovery_point));
    storage::OffsetCheckpoint missing = ends;
    std::erase_if(missing, [](const auto& entry) { return entry.second == Offset(0); });
    for (const storage::FoundPartition& found : opened.partitions) {
        if (!found.topic_id) continue;
        missing.erase(found.name);
        // Without its line, a log that has lost its seal and its last segments would look whole.
        if (!ends.contains(found.name) && found.name.topic != metadata_topic)
            missing.emplace(found.name, Offset(0));
    }
    if (missing.empty()) return *opened.clean_shutdown;
    trace::log(sink,
               trace::LogLevel::warning,
               "broker",
               fmt::format("files of partition {} were removed since the last shutdown; "
                           "registering as after a crash, so that complete replicas lead first",
                           storage::partition_directory_name(missing.begin()->first)));
    return no_broker_epoch;
}

DirectoryAssignments::DirectoryAssignments(const runtime::Runtime& runtime,
                                           ControllerChannel& channel,
                                           const Registrar& registrar,
                                           const metadata::Service& service,
                                           const storage::LogDirectories& directories,
                                           const metadata::StaticConfigs& file)
    : runtime_(runtime),
      channel_(channel),
      registrar_(registrar),
      service_(service),
      file_(file),
      own_(directories.opened(0).meta),
      has_one_directory_(directories.size() == 1) {}

void DirectoryAssignments::report_missing(const storage::OpenedDirectory& opened,
                                          UniqueFunction<void()> done) {
    const metadata::ImagePtr image = service_.image();
    const std::vector<storage::PartitionName> missing =
        report_missing_folders(opened, *image, runtime_.trace);
    for (const storage::PartitionName& name : missing) {
        const metadata::Topic& topic = *image->find_topic(name.topic);
        const PartitionState& state = *topic.find(name.index);
        if (may_be_elected(*image, state, own_.node_id))
            wanted_[{topic.id, name.index}] = storage::unknown_directory;
    }
    if (has_never_run(opened) && config::has_safe_defaults(file_)) report_former_replicas(*image);
    missing_reported_ = std::move(done);
    wanted_.empty() ? report_all() : send();
}

// A container that has lost its volume formats the new one with the directory id of its list of
// initial controllers. The controller would take its empty replicas for the old ones.
void DirectoryAssignments::report_former_replicas(const metadata::Image& image) {
    image.topics_by_id.for_each([&](const Uuid& id, const metadata::TopicPtr& topic) {
        PartitionIndex index(0);
        for (const PartitionState& partition : topic->partitions) {
            if (partition.leader == no_node &&
                metadata::directory_of(partition, own_.node_id) == own_.directory_id)
                wanted_[{id, index}] = storage::unknown_directory;
            index = PartitionIndex(index.value() + 1);
        }
    });
}

// With several directories, the DirectorySet reports each replica when it is placed.
void DirectoryAssignments::report_all() {
    const metadata::ImagePtr image = service_.image();
    auto done = std::exchange(missing_reported_, {});
    image->topics_by_id.for_each([&](const Uuid& id, const metadata::TopicPtr& topic) {
        PartitionIndex index(0);
        for (const PartitionState& partition : topic->partitions) {
            if (has_one_directory_ && metadata::is_replica_offline(*image, partition, own_.node_id))
                wanted_[{id, index}] = own_.directory_id;
            index = PartitionIndex(index.value() + 1);
        }
    });
    send();
    done();
}

void DirectoryAssignments::note_intact(const std::vector<replication::PartitionId>& partitions) {
    for (const replication::PartitionId& id : partitions) {
        if (wanted_.contains(id)) intact_.insert(id);
    }
}

void DirectoryAssignments::report(const replication::PartitionId& partition,
                                  const Uuid& directory) {
    if (!lost_.contains(partition)) want(partition, directory);
}

// The report is sent in a later task, so that the replicas of a new topic share one request.
void DirectoryAssignments::want(const replication::PartitionId& partition, const Uuid& directory) {
    if (!metadata::has_directory_ids(*service_.image())) return;
    note_move(partition, directory);
    const auto [at, is_new] = wanted_.try_emplace(partition, directory);
    if (std::exchange(at->second, directory) != directory) corrected_.insert(partition);
    if (is_new && wanted_.size() == 1) runtime_.executor.post(gate_.wrap([this] { send(); }));
}

void DirectoryAssignments::report_lost(const replication::PartitionId& partition) {
    const metadata::ImagePtr image = service_.image();
    const PartitionState* const state = image->find_partition(partition.topic, partition.index);
    if (state == nullptr || state->replicas.size() == 1) return;
    lost_.insert(partition);
    want(partition, metadata::lost_directory);
}

void DirectoryAssignments::report_back(const replication::PartitionId& partition) {
    if (lost_.erase(partition) > 0 && has_one_directory_) want(partition, own_.directory_id);
}

void DirectoryAssignments::note_move(const replication::PartitionId& partition,
                                     const Uuid& directory) {
    const auto listed = listed_directory(*service_.image(), partition, own_.node_id);
    const auto pending = wanted_.find(partition);
    const bool has_had_another =
        (listed && *listed != directory && *listed != metadata::unassigned_directory) ||
        (pending != wanted_.end() && pending->second != directory);
    if (has_had_another || moved_.contains(partition)) moved_[partition] = directory;
}

void DirectoryAssignments::await_moves(runtime::Task done) {
    const auto is_pending = [this](const auto& move) { return wanted_.contains(move.first); };
    if (std::ranges::none_of(moved_, is_pending)) return done();
    waits_.push_back(std::move(done));
    send();
}

void DirectoryAssignments::end_waits(std::size_t count) {
    for (; count > 0; --count) {
        runtime::Task done = std::move(waits_.front());
        waits_.pop_front();
        done();
    }
}

// Suppose that a replica moves from A to B and back, and the controller resigns before the report
// of B is committed. The image still shows A, so nothing seems to be left to report. The next
// controller commits B, and would then keep this leader when A fails.
void DirectoryAssignments::follow_image() {
    const metadata::ImagePtr image = service_.image();
    if (!std::exchange(has_warned_, true)) warn_of_lost_disks(*image);
    for (auto at = moved_.begin(); at != moved_.end();) {
        const auto& [id, directory] = *at;
        const auto listed = listed_directory(*image, id, own_.node_id);
        if (listed && *listed != directory && !wanted_.contains(id)) want(id, directory);
        at = listed ? std::next(at) : moved_.erase(at);
    }
    std::erase_if(lost_,
                  [&](const auto& id) { return !listed_directory(*image, id, own_.node_id); });
    // These were lost before an upgrade of metadata.version made such a report possible.
    for (const replication::PartitionId& id : lost_) {
        const bool is_reported =
            wanted_.contains(id) ||
            listed_directory(*image, id, own_.node_id) == metadata::lost_directory;
        if (!is_reported) want(id, metadata::lost_directory);
    }
}

void DirectoryAssignments::warn_of_lost_disks(const metadata::Image& image) {
    std::vector<std::string> names;
    for (const auto& [id, directory] : wanted_) {
        const PartitionState* const state = image.find_partition(id.topic, id.index);
        if (state != nullptr && !intact_.contains(id) &&
            needs_consent({image, file_, own_.node_id}, id, *state))
            names.push_back(fmt::format("{}-{}", image.find_topic(id.topic)->name, id.index));
    }
    if (names.empty()) return;
    trace::log(
        runtime_.trace,
        trace::LogLevel::error,
        "broker",
        fmt::format("{} stays offline, because all its replicas were in log directories that "
                    "are gone (such partitions: {}); bring a directory back, or give up the "
                    "records with: glasslog elect TOPIC --unclean",
                    names.front(),
                    names.size()));
}

void DirectoryAssignments::send() {
    if (is_asking_ || wanted_.empty()) return;
    const metadata::ImagePtr image = service_.image();
    AssignReplicasToDirsRequest request{own_.node_id, registrar_.epoch(), {}};
    std::erase_if(wanted_, [&](const auto& entry) {
        const auto& [id, wanted] = entry;
        const PartitionState* const state = image->find_partition(id.topic, id.index);
        if (state != nullptr && corrected_.contains(id)) return false;
        return state == nullptr ||
               metadata::directory_of(*state, own_.node_id).value_or(wanted) == wanted;
    });
    std::erase_if(intact_, [this](const auto& id) { return !wanted_.contains(id); });
    if (missing_reported_ && wanted_.empty()) return report_all();
    std::size_t count = 0;
    for (const auto& [id, directory] : wanted_) {
        if (!intact_.contains(id) && must_stay_offline({*image, file_, own_.node_id}, id)) continue;
        add_assignment(request, id, directory);
        corrected_.erase(id);
        if (++count == replicas_per_request_max) break;
    }
    if (count == 0) return answered(true, waits_.size());
    is_asking_ = true;
    auto done = [this, covered_count = waits_.size()](const auto& response) {
        answered(response && response->error_code == protocol::WireError::none, covered_count);
    };
    channel_.ask(std::move(request), gate_.wrap(std::move(done)));
}

// A request ends only the waits that began before it. The image shows what it has assigned.
void DirectoryAssignments::answered(bool is_accepted, std::size_t covered_count) {
    is_asking_ = false;
    if (is_accepted) end_waits(covered_count);
    is_accepted && !waits_.empty() ? send() : send_later();
}

void DirectoryAssignments::send_later() {
    retry_timer_ =
        runtime_.executor.at(runtime_.clock.now() + retry_interval, gate_.wrap([this] { send(); }));
}

}  // namespace glasslog::broker
