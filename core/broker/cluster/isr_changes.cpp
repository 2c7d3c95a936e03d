#include "core/broker/cluster/isr_changes.hpp"

#include "core/runtime/rare_paths.hpp"

#include <utility>

namespace glasslog::broker {

using protocol::AlterPartitionRequest;
using protocol::AlterPartitionResponse;
using protocol::WireError;
using replication::PartitionId;

IsrChanges::IsrChanges(const runtime::Runtime& runtime,
                       ControllerChannel& channel,
                       const BrokerEpoch& epoch,
                       NodeId broker,
                       Answered answered)
    : runtime_(runtime),
      channel_(channel),
      epoch_(epoch),
      broker_(broker),
      answered_(std::move(answered)) {}

void IsrChanges::ask(const PartitionId& partition, replication::AlterIsr change) {
    const bool is_planned = !waiting_.empty() || is_asking_;
    waiting_.insert_or_assign(partition, Change{std::move(change)});
    // The request is sent in a later task, so that the changes of many partitions go together.
    if (!is_planned) runtime_.executor.post(gate_.wrap([this] { send(); }));
}

void IsrChanges::send() {
    if (is_asking_ || waiting_.empty()) return;
    Changes changes;
    while (!waiting_.empty() && changes.size() < changes_per_request_max)
        changes.insert(waiting_.extract(waiting_.begin()));
    is_asking_ = true;
    AlterPartitionRequest request = request_for(changes);
    channel_.ask(std::move(request),
                 gate_.wrap([this, changes = std::move(changes)](
                                Expected<AlterPartitionResponse, std::string> answer) mutable {
                     is_asking_ = false;
                     take(std::move(changes), std::move(answer));
                 }));
}

AlterPartitionRequest IsrChanges::request_for(const Changes& changes) const {
    AlterPartitionRequest request;
    request.broker_id = broker_;
    request.broker_epoch = epoch_;
    for (const auto& [id, change] : changes) {
        if (request.topics.empty() || request.topics.back().topic_id != id.topic) {
            request.topics.push_back({.topic_id = id.topic, .partitions = {}});
        }
        auto& partition = request.topics.back().partitions.emplace_back();
        partition.partition_index = id.index;
        partition.leader_epoch = change.leader_epoch;
        partition.partition_epoch = change.partition_epoch;
        for (const replication::IsrMember& member : change.isr) {
            const BrokerEpoch epoch = member.node == broker_ ? epoch_ : member.epoch;
            partition.new_isr.push_back(member.node);
            partition.new_isr_with_epochs.push_back({member.node, epoch});
        }
    }
    return request;
}

void IsrChanges::take(Changes sent, Expected<AlterPartitionResponse, std::string> answer) {
    if (!answer || answer->error_code != WireError::none) return retry(std::move(sent));
    if (is_forced(runtime_, runtime::RarePath::repeated_isr_change)) return retry(std::move(sent));
    Changes again;
    for (const AlterPartitionResponse::Topic& topic : answer->topics) {
        for (const AlterPartitionResponse::Partition& partition : topic.partitions) {
            const PartitionId id{topic.topic_id, partition.partition_index};
            auto change = sent.extract(id);
            if (change.empty()) continue;
            // This node has newer metadata than the controller that answered.
            if (partition.error_code == WireError::not_controller) {
                again.insert(std::move(change));
                continue;
            }
            answered_(id,
                      {.error = partition.error_code,
                       .leader_epoch = change.mapped().leader_epoch,
                       .partition_epoch = partition.partition_epoch,
                       .isr = partition.isr,
                       .based_on = change.mapped().partition_epoch,
                       .is_retry = change.mapped().is_retry});
        }
    }
    if (!again.empty()) return retry(std::move(again));
    send();
}

// Retries until a controller answers. A newer change of the same partition replaces the old one.
void IsrChanges::retry(Changes changes) {
    for (auto& [id, change] : changes)
        change.is_retry = true;
    waiting_.merge(changes);
    retry_timer_ =
        runtime_.executor.at(runtime_.clock.now() + retry_interval, gate_.wrap([this] { send(); }));
}

}  // namespace glasslog::broker
