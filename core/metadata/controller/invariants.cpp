#include "core/metadata/controller/invariants.hpp"

#include "core/metadata/image/directories.hpp"
#include "core/metadata/image/node_sets.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

namespace glasslog::metadata {

namespace {

using Finding = std::optional<std::string>;

Finding shape_finding(const PartitionState& one) {
    if (one.replicas.empty() || has_repeats(one.replicas))
        return "replica-sets: the replica list is empty or has duplicates";
    if (has_repeats(one.isr)) return "replica-sets: the ISR has duplicates";
    if (!contains_all(one.replicas, one.isr))
        return "replica-sets: the ISR is not a subset of the replicas";
    if (one.leader != no_node && !contains(one.isr, one.leader)) {
        return "replica-sets: the leader is not in the ISR";
    }
    if (!contains_all(one.replicas, one.eligible_leader_replicas)) {
        return "replica-sets: the ELR is not a subset of the replicas";
    }
    for (const NodeId node : one.eligible_leader_replicas) {
        if (contains(one.isr, node)) return "replica-sets: a replica is in the ISR and in the ELR";
    }
    if (!contains_all(one.replicas, one.adding_replicas) ||
        !contains_all(one.replicas, one.removing_replicas)) {
        return "replica-sets: a reassignment has a broker that is not a replica";
    }
    for (const NodeId node : one.removing_replicas) {
        if (contains(one.adding_replicas, node))
            return "replica-sets: a replica is both added and removed";
    }
    if (one.directories.size() != one.replicas.size()) {
        return "replica-sets: the number of directories is not that of the replicas";
    }
    return std::nullopt;
}

// Returns true if everything but the partition epoch is equal.
bool is_same_content(PartitionState before, const PartitionState& after) {
    before.partition_epoch = after.partition_epoch;
    return before == after;
}

// Giving up a replica that was still being added does not count.
bool lowers_replication_factor(const PartitionState& before, const PartitionState& after) {
    return contains_all(after.replicas, before.adding_replicas) &&
           after.replicas.size() + before.adding_replicas.size() < before.replicas.size();
}

Finding partition_finding(const PartitionState& before,
                          const PartitionState& after,
                          const Image& image) {
    const std::int32_t rise = after.partition_epoch - before.partition_epoch;
    if (rise < 0) return "partition-epochs: the partition epoch has decreased";
    if (rise == 0 && !is_same_content(before, after)) {
        return "partition-epochs: a change did not raise the partition epoch";
    }
    if (after.leader_epoch < before.leader_epoch)
        return "leader-epochs: the leader epoch has decreased";
    if (after.leader != before.leader && after.leader_epoch == before.leader_epoch) {
        return "leader-epochs: the leader changed without a new leader epoch";
    }
    const bool lost_replica = !contains_all(after.replicas, before.replicas);
    if (lost_replica && after.leader_epoch == before.leader_epoch) {
        return "leader-epochs: a replica was removed without a new leader epoch";
    }
    // A cancellation removes the added replicas, and an unclean election replaces the ISR.
    if (lost_replica && after.leader_recovery_state == leader_recovered &&
        !contains_all(after.isr,
                      without(before.adding_replicas, without(before.replicas, after.replicas)))) {
        return "replica-sets: a replica was removed before the added ones were in sync";
    }
    if (lost_replica && after.leader_recovery_state == leader_recovered &&
        lowers_replication_factor(before, after) && after.isr.size() < after.replicas.size()) {
        return "replica-sets: the replication factor fell before the rest was in sync";
    }
    for (const NodeId node : after.isr) {
        const bool has_joined = !contains(before.isr, node) && after.leader != no_node;
        if (has_joined && !is_active(image, node)) {
            return fmt::format("replica-sets: broker {} joined an ISR, but is not active", node);
        }
    }
    return std::nullopt;
}

Finding topic_finding(const Topic& before, const Topic& after, const Image& image) {
    if (before.name != after.name) return "topic-ids: the topic of an id has changed";
    if (after.partitions.size() < before.partitions.size()) {
        return fmt::format("topic-ids: topic {} lost a partition", before.name);
    }
    for (std::size_t at = 0; at < before.partitions.size(); ++at) {
        auto finding = partition_finding(before.partitions[at], after.partitions[at], image);
        if (finding) return fmt::format("{} ({}-{})", *finding, before.name, at);
    }
    return std::nullopt;
}

Finding broker_finding(const Image& before, const Broker* old_broker, const Broker& broker) {
    if (old_broker != nullptr && old_broker->epoch == broker.epoch) {
        const bool is_same = old_broker->incarnation_id == broker.incarnation_id;
        if (is_same) return std::nullopt;
        return fmt::format("broker-epochs: two incarnations of broker {} have the same epoch",
                           broker.id);
    }
    Finding finding;
    before.brokers.for_each([&](NodeId id, const BrokerPtr& other) {
        if (other->epoch < broker.epoch) return;
        finding = fmt::format(
            "broker-epochs: the epoch of broker {} is not greater than that of broker {}",
            broker.id,
            id);
    });
    return finding;
}

// The broker that sent the request, if the request names it.
std::optional<std::pair<NodeId, BrokerEpoch>> sender_of(const Request& request) {
    if (const auto* one = std::get_if<protocol::AlterPartitionRequest>(&request)) {
        return std::pair{one->broker_id, one->broker_epoch};
    }
    if (const auto* one = std::get_if<protocol::BrokerHeartbeatRequest>(&request)) {
        return std::pair{one->broker_id, one->broker_epoch};
    }
    if (const auto* one = std::get_if<protocol::AssignReplicasToDirsRequest>(&request)) {
        return std::pair{one->broker_id, one->broker_epoch};
    }
    if (const auto* one = std::get_if<protocol::AllocateProducerIdsRequest>(&request)) {
        return std::pair{one->broker_id, one->broker_epoch};
    }
    if (const auto* one = std::get_if<FenceBroker>(&request)) return std::pair{one->id, one->epoch};
    return std::nullopt;
}

using protocol::AlterPartitionRequest;
using protocol::AlterPartitionResponse;

Finding accepted_finding(const Image& before,
                         const Uuid& topic,
                         const AlterPartitionRequest::Partition& wanted) {
    const PartitionState* known = before.find_partition(topic, wanted.partition_index);
    if (known == nullptr) return "topic-ids: the ISR of an unknown partition was replaced";
    if (wanted.partition_epoch != known->partition_epoch) {
        return "partition-epochs: an ISR was replaced by a leader with outdated metadata";
    }
    for (const auto& state : wanted.new_isr_with_epochs) {
        const Broker* broker = before.find_broker(state.broker_id);
        const bool is_meant = broker != nullptr && (state.broker_epoch == no_broker_epoch ||
                                                    state.broker_epoch == broker->epoch);
        if (!is_meant) return "replica-sets: another incarnation joined an ISR";
        const bool joins = !contains(known->isr, state.broker_id);
        if (joins && is_replica_offline(before, *known, state.broker_id))
            return "replica-sets: a replica in an offline directory joined an ISR";
    }
    return std::nullopt;
}

Finding alter_partition_finding(const Image& before,
                                const AlterPartitionRequest& request,
                                const AlterPartitionResponse& response) {
    if (response.error_code != protocol::WireError::none) return std::nullopt;
    for (std::size_t at = 0; at < response.topics.size(); ++at) {
        const auto& answered = response.topics[at].partitions;
        for (std::size_t index = 0; index < answered.size(); ++index) {
            if (answered[index].error_code != protocol::WireError::none) continue;
            const auto& asked = request.topics.at(at);
            auto finding = accepted_finding(before, asked.topic_id, asked.partitions.at(index));
            if (finding) return finding;
        }
    }
    return std::nullopt;
}

Finding producer_id_finding(const Image& before,
                            const protocol::AllocateProducerIdsResponse& response,
                            const Decision& decision) {
    if (response.error_code != protocol::WireError::none) return std::nullopt;
    if (response.producer_id_start < before.next_producer_id) {
        return "producer-ids: producer ids were allocated twice";
    }
    const ProducerId end = response.producer_id_start + response.producer_id_len;
    for (const Record& record : decision.records) {
        const auto* block = std::get_if<protocol::ProducerIdsRecord>(&record);
        if (block != nullptr && block->next_producer_id >= end) return std::nullopt;
    }
    return "producer-ids: a block of producer ids was allocated without a record";
}

Finding records_finding(const Decision& decision) {
    std::set<PartitionRef> changed;
    bool has_fenced = false;
    for (const Record& record : decision.records) {
        const auto* broker = std::get_if<protocol::BrokerRegistrationChangeRecord>(&record);
        if (broker != nullptr && broker->fenced > 0) has_fenced = true;
        const auto* change = std::get_if<protocol::PartitionChangeRecord>(&record);
        if (change == nullptr) continue;
        if (has_fenced) return "fence-order: a broker is fenced before its partitions are changed";
        const bool sets_leader = change->leader != protocol::PartitionChangeRecord{}.leader;
        if (!change->isr && !change->replicas && !sets_leader) continue;
        if (!changed.insert({change->topic_id, change->partition_id}).second)
            return "one-change: a decision changes a partition twice";
    }
    return std::nullopt;
}

Finding sessions_finding(const Image& image, const SoftState& soft, Instant wake_at) {
    Finding finding;
    image.brokers.for_each([&](NodeId id, const BrokerPtr& broker) {
        const auto session = soft.sessions.find(id);
        const bool ends = session != soft.sessions.end() && wake_at <= session->second.deadline;
        if (!broker->is_fenced && !ends)
            finding = fmt::format("sessions-end: no timer will fence broker {}", id);
    });
    return finding;
}

}  // namespace

Finding check_invariants(const Image& image) {
    Finding finding;
    image.topics_by_id.for_each([&](const Uuid& id, const TopicPtr& topic) {
        const Topic* named = image.find_topic(topic->name);
        if (topic->id != id || named == nullptr || named->id != id) {
            finding = fmt::format("topic-ids: topic {} is not found by its id", topic->name);
        }
        for (std::size_t at = 0; at < topic->partitions.size(); ++at) {
            const Finding shape = shape_finding(topic->partitions[at]);
            if (shape) finding = fmt::format("{} ({}-{})", *shape, topic->name, at);
        }
    });
    if (image.topics.size() != image.topics_by_id.size())
        finding = "topic-ids: a topic is only found by its name or its id";
    std::set<BrokerEpoch> epochs;
    image.brokers.for_each([&](NodeId id, const BrokerPtr& broker) {
        if (broker->id != id)
            finding = fmt::format("broker-epochs: broker {} is registered as {}", broker->id, id);
        if (!epochs.insert(broker->epoch).second)
            finding = "broker-epochs: two brokers have the same epoch";
    });
    return finding;
}

Finding check_step(const Image& before, const Image& after) {
    Finding finding;
    if (after.next_producer_id < before.next_producer_id)
        finding = "producer-ids: the next producer id has decreased";
    PersistentMap<Uuid, TopicPtr>::for_each_change(
        before.topics_by_id,
        after.topics_by_id,
        [&](const Uuid& /*id*/, const TopicPtr* old_topic, const TopicPtr* new_topic) {
            if (old_topic == nullptr || new_topic == nullptr || finding) return;
            finding = topic_finding(**old_topic, **new_topic, after);
        });
    PersistentMap<NodeId, BrokerPtr>::for_each_change(
        before.brokers,
        after.brokers,
        [&](NodeId /*id*/, const BrokerPtr* old_broker, const BrokerPtr* new_broker) {
            if (new_broker == nullptr || finding) return;
            const Broker* known = old_broker == nullptr ? nullptr : old_broker->get();
            finding = broker_finding(before, known, **new_broker);
        });
    return finding;
}

Finding check_decision(const Image& before, const Request& request, const Decision& decision) {
    if (const auto sender = sender_of(request)) {
        const Broker* broker = before.find_broker(sender->first);
        const bool is_current = broker != nullptr && broker->epoch == sender->second;
        if (!is_current && !decision.records.empty()) {
            return fmt::format(
                "broker-epochs: a request of an earlier incarnation of broker {} had an effect",
                sender->first);
        }
    }
    for (const Reply& reply : decision.replies) {
        const auto* altered = std::get_if<AlterPartitionResponse>(&reply.response);
        if (altered != nullptr) {
            const auto& asked = std::get<AlterPartitionRequest>(request);
            if (auto finding = alter_partition_finding(before, asked, *altered)) return finding;
        }
        const auto* block = std::get_if<protocol::AllocateProducerIdsResponse>(&reply.response);
        if (block == nullptr) continue;
        if (auto finding = producer_id_finding(before, *block, decision)) return finding;
    }
    // assign_directory() bases its second record on the first.
    if (std::holds_alternative<protocol::AssignReplicasToDirsRequest>(request)) return std::nullopt;
    return records_finding(decision);
}

Finding check(const ControllerStep& step) {
    // A decision with records can end a session before the image shows the fencing.
    if (step.soft != nullptr && step.decision->records.empty()) {
        if (auto finding = sessions_finding(step.before, *step.soft, step.decision->wake_at))
            return finding;
    }
    if (step.request != nullptr) return check_decision(step.before, *step.request, *step.decision);
    if (step.decision != nullptr) return records_finding(*step.decision);
    if (auto finding = check_step(step.before, step.after)) return finding;
    return check_invariants(step.after);
}

}  // namespace glasslog::metadata
