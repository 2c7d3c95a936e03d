// Reassignment: moves replicas to other brokers while the partition stays available. The replicas
// are first the target followed by the remaining old ones; the old ones are removed when the added
// ones are in sync (complete_reassignment in partition_change.cpp). Source: KIP-455, KIP-860.

#include "core/base/check.hpp"
#include "core/metadata/controller/controller.hpp"
#include "core/metadata/image/directories.hpp"
#include "core/metadata/image/node_sets.hpp"

#include <fmt/format.h>

#include <map>
#include <set>
#include <string_view>
#include <utility>

namespace glasslog::metadata {

namespace {

using protocol::AlterPartitionReassignmentsRequest;
using protocol::AlterPartitionReassignmentsResponse;
using protocol::ListPartitionReassignmentsRequest;
using protocol::ListPartitionReassignmentsResponse;
using protocol::WireError;

using Wanted = AlterPartitionReassignmentsRequest::Partition;

std::optional<std::string> target_complaint(const Image& image,
                                            const PartitionState& before,
                                            const std::vector<NodeId>& target) {
    if (target.empty()) return "the replica list is empty";
    if (has_repeats(target)) return "the replica list has a duplicate broker";
    for (const NodeId id : target) {
        if (image.find_broker(id) == nullptr) {
            return fmt::format("broker {} in the replica list is not registered", id);
        }
        if (!contains(before.replicas, id) && is_cordoned(image, id))
            return fmt::format("broker {} is cordoned, so it takes no new replicas", id);
    }
    return std::nullopt;
}

// The first change of a reassignment to `target`, which can replace another reassignment.
PartitionTarget towards(const PartitionState& before, const std::vector<NodeId>& target) {
    const auto original = without(before.replicas, before.adding_replicas);
    const auto removing = without(before.replicas, target);
    std::vector<NodeId> replicas = target;
    replicas.insert(replicas.end(), removing.begin(), removing.end());
    CHECK(contains_all(replicas, before.replicas),
          "a replica is only removed when the new ones are in sync");
    CHECK(!has_repeats(replicas));
    return {.replicas = std::move(replicas),
            .adding = without(target, original),
            .removing = removing};
}

// Returns true if a clean election is possible only with the adding replicas. A cancellation would
// then delete the only replicas that are known to have all committed records: if a move from [1] to
// [2, 3] has the ISR {2}, only the outdated 1 would remain. While the ISR is empty, both an
// eligible replica and the last leader must remain: an eligible one may return without its unsynced
// records, and only the last leader can be elected then. cancel_reassignment() asserts the case of
// the ISR.
bool needs_adding_replicas(const PartitionState& partition) {
    const auto loses_all = [&](const std::vector<NodeId>& nodes) {
        return !nodes.empty() && without(nodes, partition.adding_replicas).empty();
    };
    if (!partition.isr.empty()) return loses_all(partition.isr);
    return loses_all(partition.eligible_leader_replicas) || loses_all(partition.last_known_elr);
}

}  // namespace

// Restores the original replicas. If none of them can be elected, this needs an unclean election,
// which the topic must allow.
Controller::Outcome Controller::cancel_reassignment(const Topic& topic,
                                                    PartitionIndex index,
                                                    Records& records) const {
    const PartitionState& before = *topic.find(index);
    if (!is_reassigning(before)) return {WireError::no_reassignment_in_progress, std::nullopt};
    PartitionTarget target;
    target.replicas = without(before.replicas, before.adding_replicas);
    CHECK(!target.replicas->empty(), "a reassignment keeps its original replicas");
    target.isr = without(before.isr, before.adding_replicas);
    target.adding.emplace();
    target.removing.emplace();
    const bool is_unclean = allows_unclean_election(topic);
    if (needs_adding_replicas(before) && !is_unclean) {
        return {WireError::invalid_replica_assignment,
                "cannot cancel the reassignment: no original replica is in sync or eligible as "
                "leader, and unclean.leader.election.enable is false"};
    }
    CHECK(is_unclean || before.isr.empty() || !target.isr->empty(),
          "a cancellation keeps a replica that is in sync");
    auto change = change_partition(
        {topic.id, index},
        before,
        target,
        scope_of(topic, is_unclean ? ElectionKind::unclean : ElectionKind::online));
    if (change) records.emplace_back(std::move(*change));
    return {};
}

Controller::Outcome Controller::reassign(const AlterPartitionReassignmentsRequest& request,
                                         const std::string& name,
                                         const Wanted& wanted,
                                         Records& records) const {
    const Topic* topic = image_.find_topic(name);
    // The message omits the name, because a request can have one long name and a million
    // partitions.
    if (topic == nullptr) return {WireError::unknown_topic_or_partition, "unknown topic"};
    const PartitionState* before = topic->find(wanted.partition_index);
    if (before == nullptr) return {WireError::unknown_topic_or_partition, "unknown partition"};
    if (!wanted.replicas) return cancel_reassignment(*topic, wanted.partition_index, records);
    if (auto complaint = target_complaint(image_, *before, *wanted.replicas)) {
        return {WireError::invalid_replica_assignment, std::move(complaint)};
    }
    const std::size_t factor = before->replicas.size() - before->adding_replicas.size();
    const std::size_t wanted_factor = wanted.replicas->size();
    if (!request.allow_replication_factor_change && wanted_factor != factor) {
        return {WireError::invalid_replication_factor,
                fmt::format("the request does not allow a change of the replication factor, which "
                            "is {} and would be {}",
                            factor,
                            wanted_factor)};
    }
    auto change = change_partition({topic->id, wanted.partition_index},
                                   *before,
                                   towards(*before, *wanted.replicas),
                                   scope_of(*topic, ElectionKind::online));
    if (change) records.emplace_back(std::move(*change));
    return {};
}

template <>
Response Controller::decide(const AlterPartitionReassignmentsRequest& request,
                            const Moment& /*at*/,
                            Records& records) {
    AlterPartitionReassignmentsResponse response;
    response.allow_replication_factor_change = request.allow_replication_factor_change;
    std::map<std::string_view, std::set<PartitionIndex>> decided;
    for (const auto& topic : request.topics) {
        auto& answer = response.responses.emplace_back();
        answer.name = topic.name;
        std::set<PartitionIndex>& decided_here = decided[topic.name];
        for (const Wanted& wanted : topic.partitions) {
            // Both changes would be based on the same state. A record has only the fields that
            // differ from it, so the second could set the replicas, and leave the first one's list
            // of added replicas. The test `RejectsASecondTargetForAPartitionInOneRequest` checks
            // it.
            const bool is_first = decided_here.insert(wanted.partition_index).second;
            auto [error, message] =
                is_first ? reassign(request, topic.name, wanted, records)
                         : Outcome{WireError::invalid_request, "duplicate partition"};
            auto& one = answer.partitions.emplace_back();
            one.partition_index = wanted.partition_index;
            one.error_code = error;
            one.error_message = std::move(message);
        }
    }
    return response;
}

namespace {

void add_ongoing(const Topic& topic,
                 PartitionIndex index,
                 ListPartitionReassignmentsResponse::Topic& answer) {
    const PartitionState* state = topic.find(index);
    if (state == nullptr || !is_reassigning(*state)) return;
    auto& ongoing = answer.partitions.emplace_back();
    ongoing.partition_index = index;
    ongoing.replicas = state->replicas;
    ongoing.adding_replicas = state->adding_replicas;
    ongoing.removing_replicas = state->removing_replicas;
}

}  // namespace

template <>
Response Controller::decide(const ListPartitionReassignmentsRequest& request,
                            const Moment& /*at*/,
                            Records& /*records*/) {
    ListPartitionReassignmentsResponse response;
    const auto add = [&](const Topic& topic, const std::vector<PartitionIndex>& indexes) {
        ListPartitionReassignmentsResponse::Topic answer;
        answer.name = topic.name;
        for (const PartitionIndex index : indexes)
            add_ongoing(topic, index, answer);
        if (!answer.partitions.empty()) response.topics.push_back(std::move(answer));
    };
    if (request.topics) {
        for (const auto& asked : *request.topics) {
            const Topic* topic = image_.find_topic(asked.name);
            if (topic != nullptr) add(*topic, asked.partition_indexes);
        }
        return response;
    }
    image_.topics.for_each([&](const std::string& /*name*/, const TopicPtr& topic) {
        std::vector<PartitionIndex> all;
        for (std::size_t at = 0; at < topic->partitions.size(); ++at)
            all.emplace_back(static_cast<std::int32_t>(at));
        add(*topic, all);
    });
    return response;
}

}  // namespace glasslog::metadata
