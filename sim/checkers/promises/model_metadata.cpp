// Follows the topics, their settings and their elections; a part of PromiseModel.

#include "core/config/settings/logs.hpp"
#include "core/metadata/image/features.hpp"
#include "core/metadata/image/node_sets.hpp"
#include "core/zookeeper_mode/coordination.hpp"
#include "sim/checkers/promises/promise_model.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::sim {

// A leader can learn of a new ISR, and a client of a deletion, before any broker has a new image.
void PromiseModel::see_znode(const std::string& path) {
    if (!cluster_.setup().is_zookeeper_mode || !path.starts_with("/brokers/")) return;
    const metadata::ImagePtr latest = cluster_.latest_image();
    if (latest != nullptr && latest != image_) adopt(latest, nullptr);
}

// The event is emitted when the node has the new image, before any of its replicas acts on it.
void PromiseModel::see_metadata(NodeId node) {
    metadata::ImagePtr own;
    if (auto* const service = cluster_.metadata(node)) own = service->image();
    if (auto* const mode = cluster_.zookeeper_mode(node)) own = mode->image();
    if (own == nullptr) return;
    const metadata::ImagePtr former = std::exchange(machine_of(node).image, own);
    if (!cluster_.setup().is_zookeeper_mode && own->offset > image_->offset)
        adopt(own, former.get());
    if (former == nullptr || former == own) return;
    if (cluster_.setup().is_zookeeper_mode) see_begun_deletions(node, *former, *own);
    if (!has_new_settings(*former, *own)) return;
    for (auto& [name, partition] : partitions_) {
        if (name.topic != metadata_topic && find(node, name.topic, name.partition))
            read_limits(partition, partition.replicas.at(node));
    }
}

// In ZooKeeper mode, a topic keeps its znodes until all brokers have deleted their replicas. A
// broker that restarts meanwhile opens an empty log, for which it gets no leader.
void PromiseModel::see_begun_deletions(NodeId node,
                                       const metadata::Image& former,
                                       const metadata::Image& own) {
    for (auto& [name, partition] : partitions_) {
        const auto replica = partition.replicas.find(node);
        if (replica != partition.replicas.end() && promises_.of_topic(name.topic).may_be_deleted &&
            former.find_topic(partition.topic_id) != nullptr &&
            own.find_topic(partition.topic_id) == nullptr)
            replica->second.is_unassigned = true;
    }
}

void PromiseModel::read_limits(TrackedPartition& partition, TrackedReplica& replica) {
    const Machine& machine = machine_of(replica.machine);
    const metadata::ConfigLayers layers{machine.image == nullptr ? *image_ : *machine.image,
                                        machine.file,
                                        machine.broker};
    const TopicLimits limits = limits_of(layers, partition.name.topic);
    if (partition.loosest.is_tiered && !limits.is_tiered)
        partition.untiered_end = partition.committed.end();
    replica.limits.change(limits);
    replica.flush_messages = std::max(replica.flush_messages, limits.flush_messages);
    partition.loosest.loosen(limits);
    if (limits.is_compacting) promises_.edit_topic(partition.name.topic).has_compacted = true;
    const Duration expiration = metadata::broker_value(layers, settings::producer_id_expiration);
    producer_expiration_ms_ = std::min(producer_expiration_ms_, expiration.milliseconds());
}

void PromiseModel::adopt(metadata::ImagePtr image, const metadata::Image* ancestor) {
    const metadata::ImagePtr before = std::exchange(image_, std::move(image));
    using TopicChange = const metadata::TopicPtr*;
    decltype(before->topics)::for_each_change(
        before->topics,
        image_->topics,
        [&](const std::string& /*name*/, TopicChange former, TopicChange present) {
            if (former != nullptr && (present == nullptr || (*present)->id != (*former)->id))
                end_topic(**former);
            if (present != nullptr) change_topic(*before, ancestor, **present);
        });
    for (auto& [node, machine] : machines_) {
        if (has_new_registration(*before, *image_, node)) machine.is_wiped = false;
    }
}

// A topic that vanishes although no step has deleted it has no excuse.
void PromiseModel::end_topic(const metadata::Topic& topic) {
    TopicFate& whole = promises_.edit_topic(topic.name);
    for (std::int32_t i = 0; i < whole.partition_count; ++i) {
        const TopicPartition name{topic.name, PartitionIndex(i)};
        partitions_.erase(name);
        PartitionFate& fate = promises_.edit(name);
        Loss deletion{.reason = LossReason::topic_deleted, .at = cluster_.world().now()};
        for (const LeaderTerm& term : fate.terms)
            deletion.to = std::max(deletion.to, term.end);
        std::vector<Loss> losses = std::move(fate.losses);
        if (whole.may_be_deleted) losses.push_back(deletion);
        fate = {};
        fate.losses = std::move(losses);
    }
    ++whole.incarnation;
    whole.partition_count = 0;
}

void PromiseModel::change_topic(const metadata::Image& before,
                                const metadata::Image* ancestor,
                                const metadata::Topic& topic) {
    TopicFate& whole = promises_.edit_topic(topic.name);
    for (std::int32_t i = 0; i < std::ssize(topic.partitions); ++i) {
        const TopicPartition name{topic.name, PartitionIndex(i)};
        TrackedPartition& partition =
            i < whole.partition_count ? partitions_.at(name) : add_partition(name, topic.id);
        const metadata::PartitionState& state = *topic.find(name.partition);
        if (state == partition.state) continue;
        const metadata::PartitionState former = std::exchange(partition.state, state);
        change_partition(partition, {before, *image_, topic.name, former, state, ancestor});
    }
    whole.partition_count =
        std::max(whole.partition_count, static_cast<std::int32_t>(topic.partitions.size()));
}

void PromiseModel::change_partition(TrackedPartition& partition, const PartitionChange& change) {
    const metadata::PartitionState& state = change.after;
    const bool may_be_unclean = allows_unclean_election(partition, change);
    const bool is_requested = history_.operations().may_elect_uncleanly(partition.name);
    // A partition that has lost its leader before the upgrade to the ELR keeps its last member.
    const bool has_elr = image_->features.contains(std::string(metadata::elr_version)) &&
                         (state.leader != no_node || state.isr.empty());
    partition.compares_logs =
        (has_elr || partition.is_zookeeper_mode) && !may_be_unclean && !is_requested;
    // One image can show an election together with the end of its winner, which stays eligible.
    const std::vector<NodeId>& chosen =
        state.isr.empty() ? state.eligible_leader_replicas : state.isr;
    const bool has_outsiders_only =
        !chosen.empty() && metadata::without(chosen, partition.guardians) == chosen;
    if ((has_outsiders_only || hides_unclean_election(change)) && !change.before.replicas.empty() &&
        !has_steady_candidate(change) && (may_be_unclean || is_requested)) {
        if (!may_be_unclean) history_.operations().end_election_request(partition.name);
        partition.guardians.clear();
        partition.exposure = LossReason::unclean_election;
        make_wild(LossReason::unclean_election);
    }
    partition.guardians = next_guardians(partition.guardians, change);
    for (auto& [machine, replica] : partition.replicas) {
        if (!metadata::contains(state.replicas, replica.broker)) replica.is_unassigned = true;
    }
    // The controller places a new replica on the disk that it knows, although that is gone.
    for (const auto& [node, machine] : machines_) {
        if (machine.is_wiped && metadata::contains(state.replicas, node) &&
            !metadata::contains(change.before.replicas, node))
            partition.damage(replica_of(partition, node), LossReason::disk_replaced);
    }
    review(partition);
}

// In ZooKeeper mode, the controller may not have read a change of the setting yet.
bool PromiseModel::allows_unclean_election(const TrackedPartition& partition,
                                           const PartitionChange& change) const {
    if (partition.is_zookeeper_mode && partition.loosest.allows_unclean_election) return true;
    const auto allows = [&](const metadata::Image& image, const Machine& machine) {
        return metadata::topic_value({image, machine.file, machine.broker},
                                     change.topic,
                                     settings::unclean_leader_election_enable);
    };
    return std::ranges::any_of(machines_, [&](const auto& entry) {
        const Machine& machine = entry.second;
        if (partition.is_zookeeper_mode) return machine.image && allows(*machine.image, machine);
        return allows(change.image_before, machine) || allows(change.image_after, machine);
    });
}

}  // namespace glasslog::sim
