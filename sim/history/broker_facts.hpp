#pragma once

// BrokerFacts: what the checks of groups and transactions must know about the brokers, and cannot
// see in their events.

#include "core/base/ids.hpp"
#include "core/base/time.hpp"

#include <cstdint>
#include <string>

namespace glasslog::sim {

// The settings that a broker applies to one group, with the overrides of that group.
struct GroupLimits {
    Duration offsets_retention = Duration::max();
    Duration session_timeout = {};  // the longest of the protocols in which the broker sets it
    Duration lock_duration = {};
    std::int64_t delivery_count_max = INT64_MAX;
    std::int64_t standby_count = 0;
    std::int64_t classic_member_count_max = INT64_MAX;
    std::int64_t consumer_member_count_max = INT64_MAX;
    std::int64_t streams_member_count_max = INT64_MAX;
    bool may_migrate = true;  // a classic group with members may become a consumer group
};

// What a broker applies to a share group. Its reactors learn of a change one after the other, so a
// flag is true only if all of them have it.
struct QueueRules {
    std::int64_t delivery_count_min = INT64_MAX;  // the lowest limit among the reactors
    bool is_read_committed = true;
    bool is_read_uncommitted = true;
    bool writes_letters = true;         // the group has a dead-letter topic that it may use
    bool accepts_any_timestamp = true;  // that topic does not refuse the letters of a wrong clock
};

class BrokerFacts {
public:
    virtual ~BrokerFacts() = default;

    // Events name a topic, but lack its id. This is true if the events of a running broker may be
    // about a deleted topic with this name. With no_node, it asks about all brokers.
    virtual bool has_former_topic(NodeId broker, const std::string& topic) = 0;

    // Returns the defaults of GroupLimits if the broker is not running.
    virtual GroupLimits group_limits(NodeId broker, const std::string& group) = 0;

    // The broker must be leading a share partition.
    virtual QueueRules queue_rules(NodeId broker, const std::string& group) = 0;

    // False if transaction.partition.verification.enable is false on the broker at this moment. The
    // broker must be leading a partition.
    virtual bool verifies_transactions(NodeId broker) = 0;
};

}  // namespace glasslog::sim
