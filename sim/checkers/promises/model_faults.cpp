// Follows the processes, and the faults of their disks; a part of PromiseModel.

#include "core/metadata/image/node_sets.hpp"
#include "core/storage/names.hpp"
#include "sim/checkers/promises/promise_model.hpp"
#include "sim/properties/server_files.hpp"

#include <algorithm>

namespace glasslog::sim {

std::int64_t PromiseModel::timestamp_lead_ms() const {
    Duration lead;
    for (const LoadSpec& load : cluster_.setup().loads)
        lead = std::max(lead, load.tuning.time_shift + load.tuning.time_jitter);
    return lead.milliseconds();
}

void PromiseModel::see_start(NodeId node) {
    const broker::Config* const config = cluster_.config_of(node);
    if (config == nullptr) return;
    Machine& machine = machine_of(node);
    machine.file = config->properties;
    machine.image = nullptr;
}

void PromiseModel::see_end(NodeId node, const trace::kinds::NodeCrashed* crash) {
    for (auto& [name, partition] : partitions_) {
        const auto replica = partition.replicas.find(node);
        if (replica != partition.replicas.end()) replica->second.log.is_open = false;
    }
    if (crash != nullptr && crash->how == trace::CrashSort::power)
        damage_all(node, LossReason::power_loss);
}

void PromiseModel::damage_all(NodeId machine, LossReason reason) {
    for (auto& [name, partition] : partitions_) {
        const auto replica = partition.replicas.find(machine);
        if (replica == partition.replicas.end()) continue;
        partition.damage(replica->second, reason);
        // `wipe` and `restore` begin with a power loss, which must not pass for the reason.
        if (reason != LossReason::power_loss) review(partition);
    }
}

void PromiseModel::see_failed_sync(NodeId node, const std::string& path) {
    const auto name = partition_in_path(path);
    if (!name || !find(node, name->topic, name->partition)) return;
    TrackedPartition& partition = partitions_.at(*name);
    TrackedReplica& replica = partition.replicas.at(node);
    partition.damage(replica, LossReason::failed_sync);
    const std::size_t slash = path.rfind('/');
    const auto file = storage::parse_segment_file_name(path.substr(slash + 1));
    if (!file || file->kind != storage::SegmentFile::log ||
        path.substr(0, slash) != folder_of(cluster_.world().disk(node), partition.text))
        return;
    replica.failed_segment = std::min(replica.failed_segment.value_or(file->base), file->base);
}

void PromiseModel::see_wounds(NodeId node) {
    if (node == no_node) return;
    const DiskImage& disk = cluster_.world().disk(node);
    const auto is_open = [&disk](const Wound& wound) { return disk.is_open(wound); };
    for (const Wound& wound : disk.wounds()) {
        if (!machine_of(node).wounds.insert(wound.fault).second) continue;
        if (std::ranges::count_if(disk.wounds(), is_open) > 1) make_wild(LossReason::bit_rot);
        const auto name = log_that_needs(disk, wound.path);
        if (!name) continue;
        if (name->topic == metadata_topic) harm_voter(node, LossReason::bit_rot);
        TrackedPartition* const partition = partition_of(name->topic, name->partition);
        if (partition == nullptr || cluster_.ensemble().has_server(node)) continue;
        partition->damage(replica_of(*partition, node), LossReason::bit_rot);
        review_until_whole(*name);
    }
}

void PromiseModel::see_new_disk(NodeId node, FaultOperation operation) {
    if (operation == FaultOperation::clone) return see_clone(node);
    const bool is_empty = operation == FaultOperation::wipe;
    const LossReason reason = is_empty ? LossReason::disk_replaced : LossReason::disk_restored;
    harm_voter(node, reason);
    if (is_empty) machine_of(node).is_wiped = true;
    for (auto& [name, partition] : partitions_) {
        // A backup can have a replica that the machine has deleted since.
        if (metadata::contains(partition.state.replicas, node)) replica_of(partition, node);
    }
    damage_all(node, reason);
}

void PromiseModel::see_clone(NodeId copy) {
    const NodeId original = cluster_.config_of(copy)->node_id;
    machine_of(copy).broker = original;
    harm_voter(original, LossReason::clone);
    make_wild(LossReason::clone);
    for (auto& [name, partition] : partitions_) {
        const auto found = partition.replicas.find(original);
        if (found == partition.replicas.end()) continue;
        TrackedReplica& replica = partition.replicas[copy] = found->second;
        replica.machine = copy;
        replica.log.is_open = false;
    }
    damage_all(copy, LossReason::clone);
}

}  // namespace glasslog::sim
