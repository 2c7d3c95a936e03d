#pragma once

// ReplicaGrowth: keeps a cluster that began with fewer than three brokers from staying as weak as
// it began. It is a machine without I/O. Every broker has one, and the leader of a topic's first
// partition acts for that topic, with the requests that an operator would send:
//
//   a broker joins ──> an internal topic without a written replication factor gets replicas on it
//   a topic reaches three replicas ──> it gets min.insync.replicas=2, unless somebody wrote a value
//
// Both follow a change, and not a state, so they do not at once undo what an operator does. No
// replica is removed, and no topic of users gets one.

#include "core/broker/config/config.hpp"
#include "core/metadata/image/image.hpp"
#include "core/protocol/messages/configs/incremental_alter_configs.hpp"
#include "core/protocol/messages/topics/alter_partition_reassignments.hpp"

#include <set>
#include <string>
#include <vector>

namespace glasslog::broker {

class ReplicaGrowth {
public:
    explicit ReplicaGrowth(const Config& config) : config_(config) {}

    void see(metadata::ImagePtr image);

    // These return what is still to be asked for, until an image shows it.
    protocol::AlterPartitionReassignmentsRequest additions() const;
    protocol::IncrementalAlterConfigsRequest minimums() const;

private:
    void note_brokers();
    void note_topic(const metadata::Topic* before, const metadata::Topic& after);
    bool acts_for(const metadata::Topic& topic) const;
    bool lacks_replicas(const std::string& name) const;
    bool lacks_minimum(const std::string& name) const;

    const Config& config_;
    metadata::ImagePtr image_ = std::make_shared<const metadata::Image>();
    std::vector<NodeId> with_room_;  // the brokers that run, and are not cordoned
    std::set<std::string> growing_;  // internal topics that lack replicas
    std::set<std::string> grown_;  // topics that have reached three replicas, and lack the minimum
};

}  // namespace glasslog::broker
