#pragma once

// Admin client: topics, partitions, offsets and configurations.

#include "core/base/expected.hpp"
#include "core/client/client_error.hpp"
#include "core/client/cluster.hpp"
#include "core/client/retries.hpp"
#include "core/protocol/config_enums.hpp"
#include "core/protocol/isolation_level.hpp"
#include "core/protocol/messages/configs/incremental_alter_configs.hpp"
#include "core/protocol/messages/partitions/special_timestamps.hpp"
#include "core/runtime/gate.hpp"
#include "core/runtime/runtime.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::client {

struct NewTopic {
    std::string name;
    std::int32_t partition_count = -1;     // -1: the broker's default
    std::int16_t replication_factor = -1;  // likewise
    // The replicas of each partition, in place of both numbers; empty: the controller chooses.
    std::vector<std::vector<NodeId>> assignment;
    std::map<std::string, std::string> configs;
};

struct CreatedTopic {
    std::string name;
    Uuid id;
    std::int32_t partition_count = -1;  // -1: not in the response
    std::int16_t replication_factor = -1;
};

using protocol::earliest_timestamp;
using protocol::latest_timestamp;
using protocol::max_timestamp;

// offset: -1 if no record has this timestamp or a later one.
struct ListedOffset {
    TopicPartition partition;
    Offset offset = no_offset;
    WallTime timestamp;
    LeaderEpoch leader_epoch = no_leader_epoch;
};

// A resource with settings, by default a topic. A broker's name is its id, or empty for the
// defaults of all brokers.
struct ConfigResource {
    std::string name;
    protocol::ConfigResourceType type = protocol::ConfigResourceType::topic;
    // The broker that must receive the request. It must be in the cluster's view.
    NodeId broker = no_node;
    bool wants_synonyms = false;
};

// A value that a setting has in one layer, such as the topic, the broker's file or the default.
struct ConfigSynonym {
    std::string name;
    std::optional<std::string> value;
    protocol::ConfigSource source = protocol::ConfigSource::unknown;
};

struct ConfigEntry {
    std::string name;
    std::optional<std::string> value;
    protocol::ConfigSource source = protocol::ConfigSource::unknown;
    bool is_read_only = false;
    bool is_sensitive = false;
    std::vector<ConfigSynonym> synonyms = {};  // highest precedence first (KIP-226)
};

// A setting without a value is reset to its default. All changes are made, or none.
protocol::IncrementalAlterConfigsRequest alter_configs_request(
    const ConfigResource& subject,
    const std::map<std::string, std::optional<std::string>>& changes);

// Every call retries retriable errors until ClusterConfig::request_timeout, then fails with the
// last error.
class Admin {
public:
    Admin(const runtime::Runtime& runtime, const ClusterConfig& cluster);
    ~Admin();
    Admin(const Admin&) = delete;
    Admin& operator=(const Admin&) = delete;

    void create_topic(NewTopic topic, ClientDone<CreatedTopic> done);
    void delete_topic(const std::string& name, ClientDone<void> done);
    void create_partitions(const std::string& topic, std::int32_t total, ClientDone<void> done);

    // Sorted by name; includes internal topics.
    void list_topics(ClientDone<std::vector<TopicView>> done);
    void describe_topic(const std::string& name, ClientDone<TopicView> done);

    // timestamp: milliseconds since 1970, or one of the constants above. Results are in the order
    // of `partitions`.
    void list_offsets(const std::vector<TopicPartition>& partitions,
                      std::int64_t timestamp,
                      ClientDone<std::vector<ListedOffset>> done);

    // The last stable offsets, at which a consumer with read_committed stops.
    void list_stable_offsets(const std::vector<TopicPartition>& partitions,
                             ClientDone<std::vector<ListedOffset>> done);

    // before: -1 for the high watermark. Returns the new log start offset.
    void delete_records(const TopicPartition& partition, Offset before, ClientDone<Offset> done);

    void describe_configs(const ConfigResource& subject, ClientDone<std::vector<ConfigEntry>> done);

    // A setting without a value is reset to its default.
    void alter_configs(const ConfigResource& subject,
                       const std::map<std::string, std::optional<std::string>>& changes,
                       ClientDone<void> done);

    // Finalizes these feature levels, all or none. invalid_update_version: a node does not support
    // one of them. Source: KIP-584.
    void upgrade_features(const std::map<std::string, std::int16_t>& levels, ClientDone<void> done);

    Cluster& cluster() { return cluster_; }

private:
    struct Offsets;

    struct OffsetQuery {
        std::int64_t timestamp = latest_timestamp;
        protocol::IsolationLevel isolation = protocol::IsolationLevel::read_uncommitted;
    };

    void query_offsets(const std::vector<TopicPartition>& partitions,
                       OffsetQuery query,
                       ClientDone<std::vector<ListedOffset>> done);
    void ask_offsets(const std::vector<TopicPartition>& partitions,
                     OffsetQuery query,
                     ClientDone<std::vector<ListedOffset>> done);
    void delete_at_leader(const TopicPartition& partition, Offset before, ClientDone<Offset> done);
    Expected<NodeId, ClientError> leader_of(const TopicPartition& partition) const;

    Cluster cluster_;
    Retries retries_;
    std::map<std::uint64_t, Offsets> offsets_;
    std::uint64_t last_offsets_ = 0;
    runtime::Gate gate_;
};

}  // namespace glasslog::client
