#pragma once

// Admin client for replicas: brokers, replicas of partitions, elections, reassignments (KIP-455,
// KIP-460, KIP-966).

#include "core/base/expected.hpp"
#include "core/client/client_error.hpp"
#include "core/client/cluster.hpp"
#include "core/client/retries.hpp"
#include "core/protocol/messages/configs/incremental_alter_configs.hpp"
#include "core/protocol/messages/topics/describe_topic_partitions.hpp"
#include "core/protocol/messages/topics/elect_leaders.hpp"
#include "core/runtime/runtime.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::protocol {
struct DescribeClusterResponse;
struct ListPartitionReassignmentsResponse;
}  // namespace glasslog::protocol

namespace glasslog::client {

struct BrokerView {
    NodeId id = no_node;
    runtime::Endpoint endpoint;
    std::optional<std::string> rack;
    bool is_fenced = false;  // always false from brokers before Kafka 4.0

    friend bool operator==(const BrokerView&, const BrokerView&) = default;
};

// What Metadata does not contain. elr: eligible leader replicas, which are not in the ISR but have
// all committed records.
struct ReplicaSets {
    std::vector<NodeId> elr;
    std::vector<NodeId> last_known_elr;
    std::vector<NodeId> offline;
};

// A replica on one broker.
struct ReplicaLog {
    std::optional<std::int64_t> size_bytes;
    std::optional<Offset> log_end;
    bool is_damaged = false;  // found and not yet repaired; Kafka's brokers do not report it

    friend bool operator==(const ReplicaLog&, const ReplicaLog&) = default;
};

struct Reassignment {
    std::vector<NodeId> replicas;  // the new ones first, then those that are removed at the end
    std::vector<NodeId> adding;
    std::vector<NodeId> removing;

    friend bool operator==(const Reassignment&, const Reassignment&) = default;
};

// The result of an election or reassignment.
struct PartitionResult {
    protocol::WireError error = protocol::WireError::none;
    std::string message;

    friend bool operator==(const PartitionResult&, const PartitionResult&) = default;
};

using PartitionResults = std::map<TopicPartition, PartitionResult>;
using Reassignments = std::map<TopicPartition, Reassignment>;
using ReplicaLogs = std::map<TopicPartition, ReplicaLog>;

Expected<std::vector<BrokerView>, ClientError> brokers_of(
    const protocol::DescribeClusterResponse& response);
Expected<Reassignments, ClientError> reassignments_of(
    const protocol::ListPartitionReassignmentsResponse& response);

// With `stays`, the controller refuses a target with another number of replicas (KIP-860).
enum class ReplicaCount : std::uint8_t { may_change, stays };

// Calls are retried as by Admin.
class ReplicaAdmin {
public:
    ReplicaAdmin(const runtime::Runtime& runtime, const ClusterConfig& cluster);

    // Returns the brokers in the order of their ids, including fenced ones.
    void describe_brokers(ClientDone<std::vector<BrokerView>> done);

    // Fails with Cause::unsupported if the broker is older than Kafka 3.8.
    void describe_replicas(const std::vector<std::string>& topics,
                           ClientDone<std::map<TopicPartition, ReplicaSets>> done);

    // partitions: nullopt for all; the results then omit those that need no election.
    void elect_leaders(protocol::ElectionType type,
                       const std::optional<std::vector<TopicPartition>>& partitions,
                       ClientDone<PartitionResults> done);

    // The new replicas of each partition, the preferred leader first; nullopt cancels the current
    // reassignment.
    void reassign(const std::map<TopicPartition, std::optional<std::vector<NodeId>>>& targets,
                  ClientDone<PartitionResults> done,
                  ReplicaCount count = ReplicaCount::may_change);

    void list_reassignments(ClientDone<Reassignments> done);

    // The replicas on one broker. Asked only once; what the broker does not answer is missing.
    void describe_logs(NodeId broker,
                       const std::vector<TopicPartition>& partitions,
                       ClientDone<ReplicaLogs> done);

    // Fails with the first error. The settings of a broker can only be changed by that broker.
    using ConfigChange = protocol::IncrementalAlterConfigsRequest::Resource;
    void alter_topics(const std::vector<ConfigChange>& changes, ClientDone<void> done);
    void alter_broker(NodeId broker, const ConfigChange& change, ClientDone<void> done);

    // Begins a move between the log directories of a broker, which must be in the view of
    // cluster().
    void move_to_directory(NodeId broker,
                           const TopicPartition& partition,
                           const std::string& path,
                           ClientDone<void> done);

    void unregister_broker(NodeId broker, ClientDone<void> done);

    Cluster& cluster() { return cluster_; }

private:
    struct Logs;

    void ask_replicas(protocol::DescribeTopicPartitionsRequest request,
                      std::map<TopicPartition, ReplicaSets> found,
                      ClientDone<std::map<TopicPartition, ReplicaSets>> done);
    void ask_logs(NodeId broker,
                  const std::vector<TopicPartition>& partitions,
                  ClientDone<ReplicaLogs> done);

    Cluster cluster_;
    Retries retries_;
    runtime::Gate gate_;
};

}  // namespace glasslog::client
