#include "core/client/operations/throttle.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

namespace glasslog::client::operations {
namespace {

using protocol::ConfigOperation;
using protocol::ConfigResourceType;
using Change = ReplicaAdmin::ConfigChange;

Change change_of(ConfigResourceType type, const std::string& name) {
    Change change;
    change.resource_type = type;
    change.resource_name = name;
    return change;
}

void set(Change& change, const char* key, std::string value) {
    change.configs.push_back(
        {.name = key, .config_operation = ConfigOperation::set, .value = std::move(value)});
}

void remove(Change& change, const char* key) {
    change.configs.push_back(
        {.name = key, .config_operation = ConfigOperation::remove, .value = std::nullopt});
}

// "PARTITION:BROKER", in the order of the partitions.
struct ThrottledReplicas {
    std::vector<std::string> leaders;
    std::vector<std::string> followers;
};

}  // namespace

ThrottleChanges throttle(Assignment before,
                         Assignment after,
                         const Reassignments& ongoing,
                         std::int64_t rate) {
    // A partition that is moving is still copied from its original replicas.
    for (const auto& [partition, move] : ongoing) {
        after.try_emplace(partition, move.replicas);
        std::erase_if(before[partition] = move.replicas,
                      [&](NodeId id) { return std::ranges::count(move.adding, id) > 0; });
    }
    std::map<std::string, ThrottledReplicas> topics;
    std::set<NodeId> brokers;
    for (const auto& [partition, replicas] : after) {
        const auto found = before.find(partition);
        const std::vector<NodeId> sources =
            found == before.end() ? std::vector<NodeId>() : found->second;
        ThrottledReplicas& throttled = topics[partition.topic];
        for (const NodeId id : sources)
            throttled.leaders.push_back(fmt::format("{}:{}", partition.partition, id));
        for (const NodeId id : replicas) {
            if (std::ranges::count(sources, id) > 0) continue;
            throttled.followers.push_back(fmt::format("{}:{}", partition.partition, id));
        }
        brokers.insert(sources.begin(), sources.end());
        brokers.insert(replicas.begin(), replicas.end());
    }
    ThrottleChanges changes;
    for (const auto& [name, throttled] : topics) {
        Change& change = changes.topics.emplace_back(change_of(ConfigResourceType::topic, name));
        set(change, leader_replicas, fmt::format("{}", fmt::join(throttled.leaders, ",")));
        set(change, follower_replicas, fmt::format("{}", fmt::join(throttled.followers, ",")));
    }
    for (const NodeId id : brokers) {
        Change& change = changes.brokers[id] =
            change_of(ConfigResourceType::broker, fmt::format("{}", id));
        set(change, leader_rate, std::to_string(rate));
        set(change, follower_rate, std::to_string(rate));
    }
    return changes;
}

ThrottleChanges unthrottle(const std::vector<std::string>& topics,
                           const std::vector<BrokerView>& brokers) {
    ThrottleChanges changes;
    for (const std::string& name : topics) {
        Change& change = changes.topics.emplace_back(change_of(ConfigResourceType::topic, name));
        remove(change, leader_replicas);
        remove(change, follower_replicas);
    }
    for (const BrokerView& broker : brokers) {
        Change& change = changes.brokers[broker.id] =
            change_of(ConfigResourceType::broker, fmt::format("{}", broker.id));
        remove(change, leader_rate);
        remove(change, follower_rate);
    }
    return changes;
}

}  // namespace glasslog::client::operations
