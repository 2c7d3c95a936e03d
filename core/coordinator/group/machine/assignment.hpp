#pragma once

// Assignments in the consumer protocol. An assignor computes the target: the partitions that each
// member should have. reconcile() moves one member towards its target, so that a partition never
// has two owners. Source: KIP-848.

#include "core/base/ids.hpp"
#include "core/base/uuid.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <vector>

namespace glasslog::coordinator {

struct TopicIdPartition {
    Uuid topic;
    PartitionIndex index;

    friend auto operator<=>(const TopicIdPartition&, const TopicIdPartition&) = default;
};

using Partitions = std::set<TopicIdPartition>;

// The number of partitions of each topic.
using TopicSizes = std::map<Uuid, std::int32_t>;

// A member as the input of an assignor. All its topics must be in TopicSizes. `previous` is its
// last target.
struct Subscriber {
    std::set<Uuid> topics;
    Partitions previous;
};

// Both return the target of each member, in order. Every partition of a subscribed topic goes to
// one of its subscribers.
//
// With `uniform`, members with equal subscriptions differ by at most one partition, and as few
// partitions as possible move. With `range`, each member gets consecutive partitions of each topic,
// and the same numbers in topics of equal size and with equal subscribers.
std::vector<Partitions> assign_uniform(std::span<const Subscriber> members,
                                       const TopicSizes& sizes);
std::vector<Partitions> assign_range(std::span<const Subscriber> members, const TopicSizes& sizes);

// The assignor of share groups. It works like `uniform`, but members that would have nothing share
// a partition with others.
std::vector<Partitions> assign_simple(std::span<const Subscriber> members, const TopicSizes& sizes);

// The numbers are those in __consumer_offsets.
enum class MemberState : std::int8_t {
    stable = 0,
    unrevoked_partitions = 1,   // the member must confirm that it has stopped reading some
    unreleased_partitions = 2,  // other members still own a part of its target
};

// For each partition, the member epoch in which it was assigned (KIP-1251).
using PartitionEpochs = std::map<TopicIdPartition, std::int32_t>;

// What a member owns: `assigned` and `revoking`.
struct CurrentAssignment {
    std::int32_t epoch = 0;
    std::int32_t previous_epoch = -1;
    MemberState state = MemberState::stable;
    PartitionEpochs assigned;
    PartitionEpochs revoking;

    friend bool operator==(const CurrentAssignment&, const CurrentAssignment&) = default;
};

// The number of members that own a partition; absent if there are none.
using OwnerCounts = std::map<TopicIdPartition, std::int32_t>;

struct Target {
    std::int32_t epoch = 0;
    const Partitions& partitions;
};

// Returns the next assignment of a member, or nullopt if it stays as it is. `reported` has the
// partitions in its request, and is nullopt if they have not changed.
std::optional<CurrentAssignment> reconcile(const CurrentAssignment& current,
                                           const Target& target,
                                           const std::optional<Partitions>& reported,
                                           const OwnerCounts& owners);

Partitions partitions_of(const PartitionEpochs& epochs);

// Converts from and to the lists in messages, whose elements have `topic_id` and `partitions`.
template <typename Topic>
Partitions from_topic_list(const std::vector<Topic>& topics) {
    Partitions all;
    for (const Topic& topic : topics) {
        for (const PartitionIndex index : topic.partitions)
            all.insert({topic.topic_id, index});
    }
    return all;
}

template <typename Topic>
void to_topic_list(const Partitions& all, std::vector<Topic>& topics) {
    for (const TopicIdPartition& partition : all) {
        if (topics.empty() || topics.back().topic_id != partition.topic)
            topics.emplace_back().topic_id = partition.topic;
        topics.back().partitions.push_back(partition.index);
    }
}

}  // namespace glasslog::coordinator
