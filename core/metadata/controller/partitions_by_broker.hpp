#pragma once

// PartitionsByBroker: the topics with replicas on each broker, and how many partitions it leads.
// When a broker changes, the controller looks only at its topics. Computed from the image, so it is
// not part of the logged state.

#include "core/base/ids.hpp"
#include "core/base/uuid.hpp"
#include "core/metadata/image/image.hpp"

#include <cstdint>
#include <map>
#include <vector>

namespace glasslog::metadata {

class PartitionsByBroker {
public:
    using Topics = PersistentMap<Uuid, TopicPtr>;
    // By topic id: how often its partitions name the broker, as replica, in the ISR or in the ELR.
    using Mentions = std::map<Uuid, std::int64_t>;

    // before: the topics of the previous call; at first none. Takes time proportional to the
    // partitions of the topics that differ.
    void update(const Topics& before, const Topics& after);

    // Empty if the broker has no replicas.
    const Mentions& topics_of(NodeId broker) const;

    // Those that have replicas.
    std::vector<NodeId> brokers() const;

    bool leads_anything(NodeId broker) const;

    // By topic id: how many partitions are not led by their first replica. The periodic elections
    // look only at these topics.
    const Mentions& without_preferred_leader() const { return without_preferred_leader_; }

    friend bool operator==(const PartitionsByBroker&, const PartitionsByBroker&) = default;

private:
    struct Count {
        std::int64_t mentions = 0;
        std::int64_t leaders = 0;
    };

    struct Share {
        Mentions topics;
        std::int64_t leader_count = 0;

        friend bool operator==(const Share&, const Share&) = default;
    };

    // Changes of one topic.
    using Counts = std::map<NodeId, Count>;

    static void count(const PartitionState& partition, std::int64_t weight, Counts& counts);
    void add(const Uuid& topic, const Counts& counts);

    std::map<NodeId, Share> brokers_;
    Mentions without_preferred_leader_;
};

}  // namespace glasslog::metadata
