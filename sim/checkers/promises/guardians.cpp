#include "sim/checkers/promises/guardians.hpp"

#include "core/metadata/configs/configs.hpp"
#include "core/metadata/image/directories.hpp"
#include "core/metadata/image/features.hpp"
#include "core/metadata/image/node_sets.hpp"

#include <algorithm>

namespace glasslog::sim {
namespace {

// An ISR below the minimum commits nothing, so the replicas that leave it stay complete. Between
// two images, the ISR may have been larger, or the minimum lower: then the controller knows better.
bool keeps_leavers_eligible(const PartitionChange& change) {
    const std::string feature(metadata::elr_version);
    return change.image_before.features.contains(feature) &&
           change.image_after.features.contains(feature) &&
           change.after.partition_epoch == change.before.partition_epoch + 1 &&
           std::ssize(change.after.isr) <
               min_isr_in(change.image_after, change.topic, change.after) &&
           !has_new_settings(change.image_before, change.image_after);
}

// An eligible broker that runs without the directory of its replica can report a new log instead.
bool runs_without_directory(const PartitionChange& change, NodeId node) {
    return change.before.isr.empty() && change.after.isr.empty() &&
           metadata::is_active(change.image_before, node) &&
           metadata::is_replica_offline(change.image_before, change.before, node);
}

}  // namespace

// Older metadata does not show a failed directory. Without transactions, it can also show an
// election before the fencing that has caused it.
bool has_steady_candidate(const PartitionChange& change) {
    const metadata::PartitionState& after = change.after;
    if (change.ancestor == nullptr || !metadata::has_directory_ids(change.image_after) ||
        after.partition_epoch != change.before.partition_epoch + 1)
        return false;
    for (std::size_t at = 0; at < after.replicas.size(); ++at) {
        const NodeId node = after.replicas[at];
        const metadata::Broker* const broker = change.image_after.find_broker(node);
        if (metadata::contains(change.before.isr, node) &&
            metadata::is_active(change.image_after, node) &&
            broker == change.ancestor->find_broker(node) &&
            metadata::is_directory_online(*broker, after.directories[at]))
            return true;
    }
    return false;
}

bool hides_unclean_election(const PartitionChange& change) {
    return change.after.leader_recovery_state != 0 &&
           change.after.leader_epoch != change.before.leader_epoch &&
           change.after.partition_epoch > change.before.partition_epoch + 1;
}

std::vector<NodeId> next_guardians(const std::vector<NodeId>& guardians,
                                   const PartitionChange& change) {
    std::vector<NodeId> next = change.after.isr;
    const std::vector<NodeId>& eligible = change.after.eligible_leader_replicas;
    next.insert(next.end(), eligible.begin(), eligible.end());
    if (!keeps_leavers_eligible(change)) return next;
    for (const NodeId node : metadata::without(guardians, next)) {
        const bool has_withdrawn =
            metadata::directory_of(change.before, node) == metadata::lost_directory;
        if (metadata::contains(change.after.replicas, node) && !has_withdrawn &&
            !runs_without_directory(change, node) &&
            !has_new_registration(change.image_before, change.image_after, node))
            next.push_back(node);
    }
    return next;
}

std::int64_t min_isr_in(const metadata::Image& image,
                        const std::string& topic,
                        const metadata::PartitionState& state) {
    const metadata::StaticConfigs no_file;
    const std::int64_t wanted =
        metadata::topic_value({image, no_file, no_node}, topic, settings::min_insync_replicas);
    return std::min<std::int64_t>(wanted, std::ssize(state.replicas));
}

bool has_new_registration(const metadata::Image& before,
                          const metadata::Image& after,
                          NodeId node) {
    const metadata::Broker* const former = before.find_broker(node);
    const metadata::Broker* const present = after.find_broker(node);
    return former == nullptr || present == nullptr || former->epoch != present->epoch;
}

bool has_new_settings(const metadata::Image& before, const metadata::Image& after) {
    bool has_changed = false;
    decltype(before.configs)::for_each_change(before.configs, after.configs, [&](const auto&...) {
        has_changed = true;
    });
    return has_changed;
}

}  // namespace glasslog::sim
