#pragma once

// What a new controller reads before it can decide anything: every broker, every topic, and the
// state of every partition. This cost grows with the cluster, and KRaft does not have it.

#include "core/metadata/controller/partition_change.hpp"
#include "core/zookeeper_mode/session.hpp"
#include "core/zookeeper_mode/znodes.hpp"

#include <map>
#include <set>

namespace glasslog::zookeeper::kafka {

using LiveBrokers = std::map<NodeId, metadata::Broker>;

struct StoredCluster {
    LiveBrokers brokers;
    KnownBrokers trusted;
    std::vector<metadata::Topic> topics;  // a partition without a state has the leader epoch -1
    std::map<metadata::PartitionRef, Zxid> written_at;  // when each state was written
    std::vector<Request> id_repairs;                    // put omitted ids into the znodes of topics
    std::set<std::string> unreadable_topics;
    std::optional<ProducerId> next_producer_id;  // nullopt: unreadable
};

// Sets the watch on /brokers/ids. Skips znodes that are not registrations.
void read_brokers(BrokerSession& session, UniqueFunction<void(LiveBrokers)> done);

// Also sets the watches on /brokers/topics and on each topic. Takes five round trips.
// earlier: for parse_topic.
void read_cluster(BrokerSession& session,
                  TopicIds earlier,
                  UniqueFunction<void(StoredCluster)> done);

using PathsDone = UniqueFunction<void(std::vector<std::string>)>;

// The roots and all znodes below them, level by level. Takes a round trip for each level.
void list_subtrees(BrokerSession& session, std::vector<std::string> roots, PathsDone done);

}  // namespace glasslog::zookeeper::kafka
