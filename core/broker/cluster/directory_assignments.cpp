#include "core/broker/cluster/directory_assignments.hpp"

#include "core/metadata/image/directories.hpp"
#include "core/protocol/messages/cluster/assign_replicas_to_dirs.hpp"
#include "core/trace/log.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::broker {
namespace {

using metadata::PartitionState;
using protocol::AssignReplicasToDirsRequest;

// A replica on a new disk is empty. If it were elected as the last known leader, the other replicas
// would delete their records. So it stays offline until one of them leads.
bool must_stay_offline(const metadata::Image& image, const PartitionState& partition, NodeId self) {
    const auto has_old_disk = [&](NodeId node) {
        return metadata::directory_of(partition, node) == metadata::lost_directory ||
               !metadata::is_replica_offline(image, partition, node);
    };
    return partition.leader == no_node && !has_old_disk(self) &&
           std::ranges::any_of(partition.replicas, has_old_disk);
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

BrokerEpoch epoch_of_complete_logs(const storage::OpenedDirectory& opened, runtime::Trace& sink) {
    if (!opened.clean_shutdown) return BrokerEpoch(-1);
    // After a clean shutdown the recovery points are the log ends.
    storage::OffsetCheckpoint missing =
        opened.checkpoints.at(static_cast<std::size_t>(storage::CheckpointKind::recovery_point));
    std::erase_if(missing, [](const auto& entry) { return entry.second == Offset(0); });
    for (const storage::FoundPartition& found : opened.partitions) {
        if (found.topic_id) missing.erase(found.name);
    }
    if (missing.empty()) return *opened.clean_shutdown;
    trace::log(sink,
               trace::LogLevel::warning,
               "broker",
               fmt::format("files of partition {} were removed since the last shutdown; "
                           "registering as after a crash, so that complete replicas lead first",
                           storage::partition_directory_name(missing.begin()->first)));
    return BrokerEpoch(-1);
}

DirectoryAssignments::DirectoryAssignments(const runtime::Runtime& runtime,
                                           ControllerChannel& channel,
                                           const Registrar& registrar,
                                           const metadata::Service& service,
                                           const storage::LogDirectories& directories)
    : runtime_(runtime),
      channel_(channel),
      registrar_(registrar),
      service_(service),
      own_(directories.opened(0).meta) {
    if (directories.size() > 1) return;
    const metadata::ImagePtr image = service_.image();
    image->topics_by_id.for_each([&](const Uuid& id, const metadata::TopicPtr& topic) {
        PartitionIndex index(0);
        for (const PartitionState& partition : topic->partitions) {
            if (metadata::is_replica_offline(*image, partition, own_.node_id))
                wanted_[{id, index}] = own_.directory_id;
            index = PartitionIndex(index.value() + 1);
        }
    });
    send();
}

// In a later task, so that the replicas of a new topic share one request.
void DirectoryAssignments::report(const replication::PartitionId& partition,
                                  const Uuid& directory) {
    if (!metadata::has_directory_ids(*service_.image())) return;
    const auto [at, is_new] = wanted_.try_emplace(partition, directory);
    if (std::exchange(at->second, directory) != directory) corrected_.insert(partition);
    if (is_new && wanted_.size() == 1) runtime_.executor.post(gate_.wrap([this] { send(); }));
}

void DirectoryAssignments::report_lost(const replication::PartitionId& partition) {
    const metadata::ImagePtr image = service_.image();
    const PartitionState* const state = image->find_partition(partition.topic, partition.index);
    if (state == nullptr || state->replicas.size() == 1 || !metadata::has_directory_ids(*image))
        return;
    wanted_[partition] = metadata::lost_directory;
    send();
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
    std::size_t count = 0;
    for (const auto& [id, directory] : wanted_) {
        if (must_stay_offline(*image, *image->find_partition(id.topic, id.index), own_.node_id))
            continue;
        add_assignment(request, id, directory);
        corrected_.erase(id);
        if (++count == replicas_per_request_max) break;
    }
    if (count == 0) return send_later();
    is_asking_ = true;
    // The response is ignored: the image shows what was assigned.
    channel_.ask(std::move(request), gate_.wrap([this](const auto& /*response*/) {
        is_asking_ = false;
        send_later();
    }));
}

void DirectoryAssignments::send_later() {
    retry_timer_ =
        runtime_.executor.at(runtime_.clock.now() + retry_interval, gate_.wrap([this] { send(); }));
}

}  // namespace glasslog::broker
