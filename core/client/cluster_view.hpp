#pragma once

// Brokers, topics and leaders from Metadata responses. A value; Cluster refreshes it.

#include "core/base/ids.hpp"
#include "core/base/uuid.hpp"
#include "core/protocol/messages/topics/metadata.hpp"
#include "core/runtime/transport.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace glasslog::client {

// A partition of a topic. Ordered by name, then index.
struct TopicPartition {
    std::string topic;
    PartitionIndex partition;

    std::string text() const;  // "orders-0"

    friend auto operator<=>(const TopicPartition&, const TopicPartition&) = default;
};

struct PartitionView {
    protocol::WireError error = protocol::WireError::none;
    NodeId leader = no_node;
    LeaderEpoch leader_epoch = no_leader_epoch;
    std::vector<NodeId> replicas;
    std::vector<NodeId> isr;
    std::int32_t older_count = 0;  // responses in a row that have had a lower leader epoch
};

struct TopicView {
    std::string name;
    Uuid id;  // zero before Metadata 10
    bool is_internal = false;
    protocol::WireError error = protocol::WireError::none;
    std::map<PartitionIndex, PartitionView> partitions;
};

class ClusterView {
public:
    // Replaces all brokers, and the topics in the response. Ignores a partition whose leader epoch
    // is older than the known one. Otherwise a broker with outdated metadata would lead the client
    // back to a deposed leader.
    void apply(const protocol::MetadataResponse& response);

    void forget(const std::string& topic);

    // Called before apply() for a response that lists all topics.
    void forget_topics();

    const TopicView* find_topic(std::string_view name) const;
    const TopicView* find_topic(const Uuid& id) const;
    const PartitionView* find_partition(const TopicPartition& partition) const;

    // Empty if the partition is unknown or has no available leader.
    std::optional<NodeId> leader_of(const TopicPartition& partition) const;

    // "orders-1 has no leader; its replicas are on node 1, which is not available"
    std::string missing_leader_text(const TopicPartition& partition) const;

    // "orders-1 is on node 1 (127.0.0.1:9092), which does not respond". For a known leader.
    std::string silent_leader_text(const TopicPartition& partition) const;
    const runtime::Endpoint* find_broker(NodeId node) const;

    const std::map<NodeId, runtime::Endpoint>& brokers() const { return brokers_; }

    const std::map<std::string, TopicView, std::less<>>& topics() const { return topics_; }

    const std::string& cluster_id() const { return cluster_id_; }

    NodeId controller() const { return controller_; }

private:
    std::map<NodeId, runtime::Endpoint> brokers_;
    std::map<std::string, TopicView, std::less<>> topics_;
    std::string cluster_id_;
    NodeId controller_ = no_node;
};

}  // namespace glasslog::client
