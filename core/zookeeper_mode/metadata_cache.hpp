#pragma once

// MetadataCache: what a broker has received from controllers, as a metadata image. It does no I/O.
// A request never changes what it does not name, so a log is only deleted when a controller has
// sent the end of its topic or of its replica.

#include "core/metadata/image/image.hpp"
#include "core/protocol/messages/control/control.hpp"

#include <map>
#include <set>

namespace glasslog::zookeeper::kafka {

// Topics that have come and gone since the last call of MetadataCache::take_news().
struct TopicNews {
    std::vector<Uuid> added;  // in no image before configured() is called
    std::vector<std::string> removed;
};

class MetadataCache {
public:
    // assigned: the topics in ZooKeeper at the start, with their replicas.
    MetadataCache(metadata::Broker self, std::vector<metadata::Topic> assigned);

    // The caller has checked the controller epoch and the broker epoch.
    protocol::LeaderAndIsrResponse take(const protocol::LeaderAndIsrRequest& request);
    protocol::StopReplicaResponse take(const protocol::StopReplicaRequest& request);
    protocol::UpdateMetadataResponse take(const protocol::UpdateMetadataRequest& request);

    void set_own_epoch(BrokerEpoch epoch);

    // The configuration of a new topic was read.
    void configured(const Uuid& topic);

    // The deletion of the topic had begun before the start, so an earlier process may have
    // confirmed it. Its logs are deleted when it ends, even without a request.
    void note_deletion(const std::string& topic);

    // The topic is not in ZooKeeper. Replicas of it on this broker are stopped, but kept.
    void drop_unless_hosted(const Uuid& topic);

    TopicNews take_news();

    // Null if the topic is unknown.
    const std::string* find_name(const Uuid& topic) const;

    // Brokers, topics and the controller. The cost is proportional to the topics that have changed.
    const metadata::Image& image();

private:
    // StopReplica has stopped or deleted the replica, until the next LeaderAndIsr.
    enum class Stop : std::uint8_t { no, stopped, deleted };

    struct Local {
        LeaderEpoch commanded = no_leader_epoch;  // by LeaderAndIsr
        Stop stop = Stop::no;
    };

    struct Known {
        metadata::Topic topic;
        std::map<PartitionIndex, Local> replicas;
        // LeaderAndIsr has only the partitions of this broker, and clients must not see that count.
        bool is_complete = false;
        bool is_configured = false;
        bool is_being_deleted = false;
    };

    Known* find_or_add(const std::string& name, const Uuid& id);
    protocol::WireError update(Known& known, PartitionIndex index, metadata::PartitionState state);
    protocol::WireError command(Known& known, const protocol::LeaderAndIsrRequest::Partition& sent);
    protocol::WireError stop(Known& known, const protocol::StopReplicaRequest::Partition& sent);
    void update_topic(const protocol::UpdateMetadataRequest::Topic& sent);
    void update_brokers(const std::vector<protocol::UpdateMetadataRequest::Broker>& live);
    void put(metadata::Broker broker);
    void drop(std::string name);
    void drop_or_stop(Known& known);
    bool is_hosted(const Known& known) const;
    metadata::Topic shown(const Known& known) const;

    NodeId self_;
    std::map<std::string, Known> topics_;
    std::map<Uuid, std::string> names_;
    std::size_t partition_count_ = 0;
    std::set<std::string> changed_;  // since the last image()
    TopicNews news_;
    metadata::Image image_;
};

}  // namespace glasslog::zookeeper::kafka
