#pragma once

// The paths and the data of Kafka's znodes, as Apache Kafka 3.9 writes them. Each parse function
// returns nullopt for data that it cannot use. Configurations: config_znodes.hpp.

#include "core/metadata/image/image.hpp"
#include "core/zookeeper/wire/messages.hpp"

#include <array>
#include <map>

namespace glasslog::zookeeper::kafka {

namespace paths {

inline constexpr const char* cluster_id = "/cluster/id";
inline constexpr const char* controller = "/controller";
inline constexpr const char* controller_epoch = "/controller_epoch";
inline constexpr const char* brokers = "/brokers/ids";
inline constexpr const char* trusted_epochs = "/brokers";
inline constexpr const char* broker_id_sequence = "/brokers/seqid";
inline constexpr const char* topics = "/brokers/topics";
inline constexpr const char* config_changes = "/config/changes";
inline constexpr const char* deletions = "/admin/delete_topics";
inline constexpr const char* reassignments = "/admin/reassign_partitions";
inline constexpr const char* elections = "/admin/preferred_replica_election";
inline constexpr const char* producer_ids = "/latest_producer_id_block";

std::string broker(NodeId id);
std::string topic(std::string_view name);
std::string partitions(std::string_view topic);
std::string partition(std::string_view topic, PartitionIndex index);
std::string state(std::string_view topic, PartitionIndex index);
std::string deletion(std::string_view topic);

}  // namespace paths

// The znode of a topic cannot list more partitions within ZooKeeper's limit of 1 MB.
inline constexpr std::int32_t partitions_per_topic_max = 100'000;

inline PartitionIndex index_at(std::size_t position) {
    return PartitionIndex(static_cast<std::int32_t>(position));
}

// The requests that create the persistent znodes of a new cluster, parents first.
std::vector<Request> first_znodes(const Uuid& cluster_id);

std::optional<std::string> parse_cluster_id(const Buffer& data);

std::string controller_text(NodeId id, WallTime now);

// The Broker::previous_epoch of a broker that has started without the folder of any partition.
inline constexpr BrokerEpoch epoch_without_replicas{-2};

std::string broker_text(const metadata::Broker& broker, WallTime now);

// The broker epoch is the czxid of the znode.
std::optional<metadata::Broker> parse_broker(NodeId id, const Reply& znode);

// The id of the topic, and the replicas of each partition, with those being added and removed.
std::string topic_text(const metadata::Topic& topic);

// Maps the name of a topic to its id, which is zero if it is not known.
using TopicIds = std::map<std::string, Uuid>;

TopicIds topic_ids_of(const metadata::Image& image);

// The partitions have no leader, and the leader epoch -1. Tools before Kafka 2.8 write no topic id.
// If one has overwritten the znode, the topic keeps its `earlier` id (KAFKA-14190). Otherwise the
// id is derived from the name and the czxid, so that all brokers get the same one.
std::optional<metadata::Topic> parse_topic(const std::string& name,
                                           const Reply& znode,
                                           const TopicIds& earlier = {});

// Whether the znode lacks the id of the parsed topic, and should get it. An id that was derived for
// an overwritten znode is only a guess: the logs of another broker may have the real one.
bool needs_topic_id(const metadata::Topic& topic, const Reply& znode);

// The data of a partition's `state`. Its znode version is the partition epoch.
struct StateZnode {
    std::int32_t controller_epoch = 0;
    NodeId leader = no_node;
    LeaderEpoch leader_epoch;
    std::vector<NodeId> isr;
    std::int8_t leader_recovery_state = 0;
    std::vector<NodeId> emptied = {};  // the replicas with emptied_directory; Kafka ignores them
};

// Stands for the directory of a replica whose broker has returned with an empty one, until that
// replica is in sync again. Kafka reserves this id, and does not use it.
inline constexpr Uuid emptied_directory{0, 99};

// Does nothing for a broker without a replica.
void mark_emptied(metadata::PartitionState& state, NodeId broker);

std::string state_text(const metadata::PartitionState& state, std::int32_t controller_epoch);
std::optional<StateZnode> parse_state(const Buffer& data);

// The data of /brokers, which Kafka leaves empty: the last registration of each broker that the
// controller knew when it last wrote the state of a partition.
struct KnownBroker {
    BrokerEpoch epoch;
    std::vector<Uuid> directories = {};  // Kafka's brokers name none

    friend bool operator==(const KnownBroker&, const KnownBroker&) = default;
};

using KnownBrokers = std::map<NodeId, KnownBroker>;

std::string known_brokers_text(const KnownBrokers& brokers);

// Skips invalid entries.
KnownBrokers parse_known_brokers(const Buffer& data);

// The block ends before `next`.
std::string producer_ids_text(NodeId broker, ProducerId next);

// The first id after the block; 0 if no block was allocated.
std::optional<ProducerId> parse_producer_ids(const Buffer& data);

// An entry of /admin/reassign_partitions or, without replicas, of the preferred replica election.
struct ListedPartition {
    std::string topic;
    PartitionIndex index;
    std::vector<NodeId> replicas;
};

// Skips invalid entries.
std::vector<ListedPartition> parse_partition_list(const Buffer& data);

}  // namespace glasslog::zookeeper::kafka
