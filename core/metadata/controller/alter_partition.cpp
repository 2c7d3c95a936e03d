// AlterPartition and AssignReplicasToDirs. Checks in the same order as Kafka. Sources: KIP-497,
// KIP-841, KIP-858, KIP-903.

#include "core/base/check.hpp"
#include "core/metadata/controller/controller.hpp"
#include "core/metadata/image/directories.hpp"
#include "core/metadata/image/image_delta.hpp"
#include "core/metadata/image/node_sets.hpp"

#include <algorithm>
#include <set>
#include <utility>

namespace glasslog::metadata {

namespace {

using protocol::AlterPartitionRequest;
using protocol::AlterPartitionResponse;
using protocol::AssignReplicasToDirsRequest;
using protocol::AssignReplicasToDirsResponse;
using protocol::WireError;

// Before version 3, the request has no broker epochs.
std::vector<AlterPartitionRequest::BrokerState> wanted_isr(
    const AlterPartitionRequest::Partition& wanted) {
    if (!wanted.new_isr_with_epochs.empty()) return wanted.new_isr_with_epochs;
    std::vector<AlterPartitionRequest::BrokerState> states;
    for (const NodeId id : wanted.new_isr) {
        states.emplace_back();
        states.back().broker_id = id;
        states.back().broker_epoch = no_broker_epoch;
    }
    return states;
}

std::vector<NodeId> ids_of(const std::vector<AlterPartitionRequest::BrokerState>& states) {
    std::vector<NodeId> ids;
    for (const auto& state : states)
        ids.push_back(state.broker_id);
    return ids;
}

// The leader names the process of each replica that it has seen in sync (KIP-903). Suppose that A
// asks to add B, and the request is delayed. Meanwhile B loses its disk and registers again. B is
// not in the ISR, so the partition epoch stays the same. Without the broker epoch, an empty B would
// join, and could be elected. Every restart gets a new epoch, so an equal one means that the
// process which A has seen is still the registered one. A broker that is fenced or stopping is
// refused, too (KIP-841): the leader would undo its removal, and commits would wait for it. A
// request before version 3 has the epoch -1, and lacks the first protection, as in Kafka. The
// invariant `replica-sets` checks both.
bool is_eligible(const Image& image, const AlterPartitionRequest::BrokerState& state) {
    const Broker* broker = image.find_broker(state.broker_id);
    if (broker == nullptr || !is_active(image, state.broker_id)) return false;
    return state.broker_epoch == no_broker_epoch || state.broker_epoch == broker->epoch;
}

// Compares the leader's view of the partition with the image.
WireError view_refusal(const PartitionState& partition,
                       const AlterPartitionRequest& request,
                       const AlterPartitionRequest::Partition& wanted,
                       PartitionEpochRule rule) {
    // The leader has newer metadata than this node, so this node is no longer the active
    // controller. NOT_CONTROLLER makes the leader ask the new one, and keep its proposal open.
    if (wanted.leader_epoch > partition.leader_epoch) return WireError::not_controller;
    if (wanted.partition_epoch > partition.partition_epoch) return WireError::not_controller;
    // Only the current leader knows who is in sync. If a deposed A could set the ISR to {A}, it
    // would be elected again without the records that its successor has committed. A new leader
    // also raises the partition epoch, so the check below would refuse A too, except for a
    // repetition in ZooKeeper mode; this error tells A that it is deposed. The next line refuses
    // what no epoch reveals: a sender with current metadata that is not the leader.
    // alter_partition() asserts both.
    if (wanted.leader_epoch < partition.leader_epoch) return WireError::fenced_leader_epoch;
    if (request.broker_id != partition.leader) return WireError::invalid_request;
    // The change is a compare-and-set on the partition epoch (KIP-497). Suppose that A adds C,
    // removes it again, and commits records without it. If a late duplicate of the first request
    // were accepted, C would be in the ISR without these records. Any rule but `must_match` is that
    // planted mistake.
    const bool is_old = wanted.partition_epoch < partition.partition_epoch;
    if (is_old && rule == PartitionEpochRule::must_match) return WireError::invalid_update_version;
    return WireError::none;
}

// Checks the requested ISR.
WireError isr_refusal(const Image& image,
                      const PartitionState& partition,
                      const AlterPartitionRequest::Partition& wanted,
                      IsrRule rule) {
    const auto states = wanted_isr(wanted);
    const std::vector<NodeId> isr = ids_of(states);
    // A repeated id, or a broker without a replica, would count towards min.insync.replicas without
    // being a copy. With a minimum of 2, the ISR {A, A} would clear the ELR, although only A has
    // the records. check_result asserts it.
    if (has_repeats(isr) || !contains_all(partition.replicas, isr)) {
        return WireError::invalid_request;
    }
    // The leader's log defines what is in sync. Outside the ISR, it would be deposed by its own
    // request.
    if (!contains(isr, partition.leader)) return WireError::invalid_request;
    const bool recovers = wanted.leader_recovery_state == leader_recovering;
    if (!recovers && wanted.leader_recovery_state != leader_recovered) {
        return WireError::invalid_request;
    }
    // After an unclean election, a leader may repair its log before it reports that it has
    // recovered (KIP-704), and no replica can be in sync with a log that still changes. This is
    // Kafka's rule, kept for compatibility: Glasslog's leaders have nothing to repair, and report
    // the end of the recovery in their first request. alter_partition() asserts it.
    if (recovers && isr.size() > 1) return WireError::invalid_request;
    // Only an unclean election starts a recovery; a leader can only end one.
    if (recovers && partition.leader_recovery_state == leader_recovered) {
        return WireError::invalid_request;
    }
    if (rule == IsrRule::any_replica) return WireError::none;  // planted mistake
    for (const auto& state : states) {
        if (!is_eligible(image, state)) return WireError::ineligible_replica;
        const bool joins = !contains(partition.isr, state.broker_id);
        // Suppose that A asks to add B, and B's disk fails before the request arrives. B keeps its
        // broker epoch and stays active, so is_eligible accepts it. It would count towards
        // min.insync.replicas without having a log, and commits would wait for it. The invariant
        // `replica-sets` checks it.
        if (joins && is_replica_offline(image, partition, state.broker_id))
            return WireError::ineligible_replica;
    }
    return WireError::none;
}

}  // namespace

AlterPartitionResponse::Partition Controller::alter_partition(
    const AlterPartitionRequest& request,
    const Topic& topic,
    const AlterPartitionRequest::Partition& wanted,
    Records& records) const {
    AlterPartitionResponse::Partition answer;
    answer.partition_index = wanted.partition_index;
    const PartitionState* before = topic.find(wanted.partition_index);
    if (before == nullptr) {
        answer.error_code = WireError::unknown_topic_or_partition;
        return answer;
    }
    const Rules& rules = options_.rules;
    const std::vector<NodeId> isr = ids_of(wanted_isr(wanted));
    // A leader repeats its request if the response was lost. In ZooKeeper mode, Kafka's brokers
    // take no newer state within a leader epoch except from this response, so the repetition must
    // succeed. It cannot restore an outdated ISR, because it asks for the present one.
    const bool is_current = wanted.partition_epoch == before->partition_epoch;
    const bool is_repetition = options_.accepts_repetitions && !is_current && isr == before->isr;
    const auto epoch_rule = is_repetition ? PartitionEpochRule::ignored : rules.partition_epoch;
    answer.error_code = view_refusal(*before, request, wanted, epoch_rule);
    if (answer.error_code != WireError::none) return answer;
    answer.error_code = isr_refusal(image_, *before, wanted, rules.isr);
    if (answer.error_code != WireError::none) return answer;

    CHECK(request.broker_id == before->leader, "only the leader changes the ISR");
    CHECK(wanted.leader_epoch == before->leader_epoch);
    CHECK(is_current || epoch_rule != PartitionEpochRule::must_match,
          "an ISR replaces the one that its leader has seen");
    const bool is_unclean = allows_unclean_election(topic);
    const ChangeScope scope =
        scope_of(topic, is_unclean ? ElectionKind::unclean : ElectionKind::online);
    const PartitionTarget target{.isr = isr, .leader_recovery_state = wanted.leader_recovery_state};
    PartitionState after = *before;
    auto change = change_partition({topic.id, wanted.partition_index}, *before, target, scope);
    // A leader asks for the present ISR to revoke an earlier request that may still be on its way
    // (Stepper::revoke_proposal). Even an empty record raises the partition epoch, so that
    // view_refusal rejects that request when it arrives. Otherwise it could add a follower after
    // the leader has stopped waiting for it. The test
    // `AskingForThePresentIsrRevokesADelayedRequest` checks it.
    if (!change && is_current) {
        change.emplace();
        change->topic_id = topic.id;
        change->partition_id = wanted.partition_index;
    }
    if (change) {
        apply_change(after, *change);
        CHECK(after.partition_epoch == before->partition_epoch + 1,
              "each record of a partition raises its epoch by one");
        CHECK(after.leader_epoch >= before->leader_epoch, "leader epochs never decrease");
        records.emplace_back(std::move(*change));
    }
    CHECK(after.leader_recovery_state == leader_recovered || after.isr.size() == 1,
          "a recovering leader is alone in the ISR");
    // The change has completed a reassignment that removes the leader.
    if (after.leader != request.broker_id) {
        answer.error_code = WireError::new_leader_elected;
        return answer;
    }
    answer.leader_id = after.leader;
    answer.leader_epoch = after.leader_epoch;
    answer.isr = after.isr;
    answer.leader_recovery_state = after.leader_recovery_state;
    answer.partition_epoch = after.partition_epoch;
    return answer;
}

template <>
Response Controller::decide(const AlterPartitionRequest& request,
                            const Moment& at,
                            Records& records) {
    AlterPartitionResponse response;
    const bool is_bare = request.topics.empty() && request.log_reports.empty();
    const bool is_handover = is_bare && (!request.handovers.empty() || request.hands_over_all);
    if (is_bare && !is_handover && request.links.avoided.empty()) {
        if (!is_stale(request.broker_id, request.broker_epoch))
            soft_.links.erase(request.broker_id);
        return response;
    }
    if (is_stale(request.broker_id, request.broker_epoch)) {
        response.error_code = WireError::stale_broker_epoch;
        return response;
    }
    std::set<PartitionRef> decided;
    response.has_read_reports = request.topics.empty();
    if (is_bare && !request.links.avoided.empty())
        note_links(request.broker_id, request.links, at.now);
    if (is_handover) hand_over(request, records);
    if (is_bare && !is_handover) replace_silent_leaders(request.broker_id, records);
    for (const protocol::LogReport& report : request.log_reports) {
        if (request.topics.empty() &&
            decided.insert({report.topic_id, report.partition_index}).second)
            take_report(request.broker_id, report, at.now, records);
    }
    for (const auto& asked : request.topics) {
        auto& answer = response.topics.emplace_back();
        answer.topic_id = asked.topic_id;
        const Topic* topic = image_.find_topic(asked.topic_id);
        for (const auto& wanted : asked.partitions) {
            // The image does not have the first change yet, so a second change of the same
            // partition would pass the check of the partition epoch, and overwrite it. The test
            // `RejectsASecondIsrForAPartitionInOneRequest` checks it.
            const bool is_first = decided.insert({asked.topic_id, wanted.partition_index}).second;
            if (topic != nullptr && is_first) {
                answer.partitions.push_back(alter_partition(request, *topic, wanted, records));
                continue;
            }
            auto& refused = answer.partitions.emplace_back();
            refused.partition_index = wanted.partition_index;
            refused.error_code =
                topic == nullptr ? WireError::unknown_topic_id : WireError::invalid_update_version;
        }
    }
    return response;
}

WireError Controller::assign_directory(const AssignReplicasToDirsRequest& request,
                                       const PartitionRef& which,
                                       const Uuid& directory,
                                       Records& records) const {
    const Topic* topic = image_.find_topic(which.topic);
    if (topic == nullptr) return WireError::unknown_topic_id;
    const PartitionState* before = topic->find(which.index);
    if (before == nullptr) return WireError::unknown_topic_or_partition;
    const NodeId id = request.broker_id;
    if (!contains(before->replicas, id)) return WireError::not_leader_or_follower;
    ChangeScope scope = scope_of(*topic, ElectionKind::online);
    PartitionTarget target{.directory = std::pair{id, directory}};
    const Broker& broker = *image_.find_broker(id);
    const bool was_lost = is_replica_offline(image_, *before, id);
    if (was_lost) {
        // The replica in the new directory starts empty. Suppose that B was eligible when its disk
        // failed, and gets a new one. If it stayed in the ISR or ELR, it could be elected now that
        // its directory is online, and the others would truncate to its empty log. check_result
        // asserts that it leaves. Without the ELR feature, the last member of an ISR stays even so
        // (keep_last_member).
        scope.presence.unclean = id;
        target.isr = without(before->isr, {id});
    } else if (!is_directory_online(broker, directory)) {
        // A replica in an offline directory can neither lead nor fetch, so commits would wait for
        // it.
        scope.presence.leaves = id;
        target.isr = without(before->isr, {id});
    }
    auto change = change_partition(which, *before, target, scope);
    if (!change) return WireError::none;
    PartitionState after = *before;
    apply_change(after, *change);
    records.emplace_back(std::move(*change));
    // The replica can be the last known leader, which can be elected only after that change.
    auto election = change_partition(which, after, {}, scope_of(*topic, ElectionKind::online));
    if (election) records.emplace_back(std::move(*election));
    return WireError::none;
}

template <>
Response Controller::decide(const AssignReplicasToDirsRequest& request,
                            const Moment& /*at*/,
                            Records& records) {
    AssignReplicasToDirsResponse response;
    if (is_stale(request.broker_id, request.broker_epoch)) {
        response.error_code = WireError::stale_broker_epoch;
        return response;
    }
    std::set<PartitionRef> decided;
    for (const auto& directory : request.directories) {
        auto& answer = response.directories.emplace_back();
        answer.id = directory.id;
        for (const auto& topic : directory.topics) {
            auto& answered = answer.topics.emplace_back();
            answered.topic_id = topic.topic_id;
            for (const auto& partition : topic.partitions) {
                const PartitionRef which{topic.topic_id, partition.partition_index};
                auto& one = answered.partitions.emplace_back();
                one.partition_index = partition.partition_index;
                // A partition that is listed twice is refused. Both changes would be based on one
                // state, so the second could restore an ISR that the first has reduced. The test
                // `RejectsASecondDirectoryForAPartitionInOneRequest` checks it.
                one.error_code = decided.insert(which).second
                                     ? assign_directory(request, which, directory.id, records)
                                     : WireError::invalid_request;
            }
        }
    }
    return response;
}

}  // namespace glasslog::metadata
