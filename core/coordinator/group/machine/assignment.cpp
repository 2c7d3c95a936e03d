#include "core/coordinator/group/machine/assignment.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

namespace glasslog::coordinator {
namespace {

using MemberIndexes = std::vector<std::size_t>;

std::map<Uuid, MemberIndexes> subscribers_by_topic(std::span<const Subscriber> members) {
    std::map<Uuid, MemberIndexes> subscribers;
    for (std::size_t member = 0; member < members.size(); ++member) {
        for (const Uuid& topic : members[member].topics)
            subscribers[topic].push_back(member);
    }
    return subscribers;
}

// Keeps the previous targets, gives each free partition to the subscriber with the fewest, and then
// moves partitions while that reduces a difference.
class UniformAssignor {
public:
    UniformAssignor(std::span<const Subscriber> members, const TopicSizes& sizes)
        : loads_(members.size()) {
        make_pools(members, sizes);
        for (std::size_t member = 0; member < members.size(); ++member)
            keep_previous(member, members[member]);
    }

    std::vector<Partitions> assign() {
        for (Pool& pool : pools_)
            distribute_free(pool);
        // One pass is enough for one pool. Moves in one pool can allow further moves in another.
        bool has_moved = true;
        for (int pass = 0; has_moved && pass < pass_count_max; ++pass) {
            has_moved = false;
            for (Pool& pool : pools_)
                has_moved = balance(pool) || has_moved;
        }
        std::vector<Partitions> targets(loads_.size());
        for (const Pool& pool : pools_) {
            for (const auto& [member, held] : pool.held)
                targets[member].insert(held.begin(), held.end());
        }
        return targets;
    }

private:
    static constexpr int pass_count_max = 16;

    // A member gives away its highest partitions first, so that it keeps some of each topic.
    struct ByIndex {
        bool operator()(const TopicIdPartition& a, const TopicIdPartition& b) const {
            return std::tie(a.index, a.topic) < std::tie(b.index, b.topic);
        }
    };

    // The partitions of all topics that have the same subscribers.
    struct Pool {
        MemberIndexes members;
        Partitions free;
        std::map<std::size_t, std::set<TopicIdPartition, ByIndex>> held;
    };

    using ByLoad = std::set<std::pair<std::size_t, std::size_t>>;  // load and member

    // Pools with few subscribers come first, because they leave the least choice.
    void make_pools(std::span<const Subscriber> members, const TopicSizes& sizes) {
        std::map<std::pair<std::size_t, MemberIndexes>, std::vector<Uuid>> topics;
        for (const auto& [topic, subscribers] : subscribers_by_topic(members))
            topics[{subscribers.size(), subscribers}].push_back(topic);
        for (const auto& [subscribers, ids] : topics) {
            pools_.push_back({.members = subscribers.second});
            for (const Uuid& topic : ids) {
                pool_of_[topic] = pools_.size() - 1;
                for (std::int32_t index = 0; index < sizes.at(topic); ++index)
                    pools_.back().free.insert({topic, PartitionIndex(index)});
            }
        }
    }

    void keep_previous(std::size_t member, const Subscriber& subscriber) {
        for (const TopicIdPartition& partition : subscriber.previous) {
            if (!subscriber.topics.contains(partition.topic)) continue;
            Pool& pool = pools_[pool_of_.at(partition.topic)];
            if (pool.free.erase(partition) == 0) continue;
            pool.held[member].insert(partition);
            ++loads_[member];
        }
    }

    ByLoad by_load(const Pool& pool) const {
        ByLoad sorted;
        for (const std::size_t member : pool.members)
            sorted.emplace(loads_[member], member);
        return sorted;
    }

    void give_to_lightest(const TopicIdPartition& partition, Pool& pool, ByLoad& sorted) {
        const std::size_t member = sorted.extract(sorted.begin()).value().second;
        pool.held[member].insert(partition);
        sorted.emplace(++loads_[member], member);
    }

    void distribute_free(Pool& pool) {
        if (pool.free.empty()) return;
        ByLoad sorted = by_load(pool);
        for (const TopicIdPartition& partition : pool.free)
            give_to_lightest(partition, pool, sorted);
    }

    // Returns true if it has moved a partition.
    bool balance(Pool& pool) {
        bool has_moved = false;
        ByLoad sorted = by_load(pool);
        while (sorted.rbegin()->first > sorted.begin()->first + 1) {
            const std::size_t heaviest = sorted.extract(std::prev(sorted.end())).value().second;
            auto& held = pool.held[heaviest];
            if (held.empty()) continue;  // its load comes from other pools
            give_to_lightest(held.extract(std::prev(held.end())).value(), pool, sorted);
            sorted.emplace(--loads_[heaviest], heaviest);
            has_moved = true;
        }
        return has_moved;
    }

    std::vector<Pool> pools_;
    std::map<Uuid, std::size_t> pool_of_;
    std::vector<std::size_t> loads_;  // the number of partitions of each member
};

// A heartbeat without a list means that nothing has changed, so it confirms no revocation. If it
// counted as an empty list, the partitions would move while the member still reads them.
// check_release() asserts it.
bool may_still_read(const std::optional<Partitions>& reported, const PartitionEpochs& partitions) {
    return std::ranges::any_of(partitions, [&](const auto& entry) {
        return !reported || reported->contains(entry.first);
    });
}

}  // namespace

std::vector<Partitions> assign_uniform(std::span<const Subscriber> members,
                                       const TopicSizes& sizes) {
    return UniformAssignor(members, sizes).assign();
}

std::vector<Partitions> assign_range(std::span<const Subscriber> members, const TopicSizes& sizes) {
    std::vector<Partitions> targets(members.size());
    for (const auto& [topic, subscribers] : subscribers_by_topic(members)) {
        const auto size = static_cast<std::size_t>(sizes.at(topic));
        std::int32_t next = 0;
        for (std::size_t place = 0; place < subscribers.size(); ++place) {
            const std::size_t extra = place < size % subscribers.size() ? 1 : 0;
            for (std::size_t left = size / subscribers.size() + extra; left > 0; --left)
                targets[subscribers[place]].insert({topic, PartitionIndex(next++)});
        }
    }
    return targets;
}

std::vector<Partitions> assign_simple(std::span<const Subscriber> members,
                                      const TopicSizes& sizes) {
    std::vector<Partitions> targets = assign_uniform(members, sizes);
    OwnerCounts sharers;
    for (const Partitions& target : targets) {
        for (const TopicIdPartition& partition : target)
            sharers[partition] = 1;
    }
    // Each round adds at most one member to a partition, and prefers those that had it before.
    const auto share = [&](std::size_t member, const Partitions& choices, std::int32_t count) {
        for (const TopicIdPartition& partition : choices) {
            if (!targets[member].empty()) return;
            const auto found = sharers.find(partition);
            if (found == sharers.end() || found->second >= count ||
                !members[member].topics.contains(partition.topic))
                continue;
            ++found->second;
            targets[member].insert(partition);
        }
    };
    std::map<std::size_t, Partitions> waiting;  // with the partitions of their topics
    for (std::size_t member = 0; member < members.size(); ++member) {
        for (const Uuid& topic : members[member].topics) {
            for (std::int32_t index = 0; targets[member].empty() && index < sizes.at(topic);
                 ++index)
                waiting[member].insert({topic, PartitionIndex(index)});
        }
    }
    for (std::int32_t count = 2; !waiting.empty(); ++count) {
        for (const auto& [member, choices] : waiting)
            share(member, members[member].previous, count);
        for (const auto& [member, choices] : waiting)
            share(member, choices, count);
        std::erase_if(waiting, [&](const auto& entry) { return !targets[entry.first].empty(); });
    }
    return targets;
}

std::optional<CurrentAssignment> reconcile(const CurrentAssignment& current,
                                           const Target& target,
                                           const std::optional<Partitions>& reported,
                                           const OwnerCounts& owners) {
    // A target can lose partitions within its epoch, when the member unsubscribes from a topic.
    const auto is_in_target = [&](const auto& entry) {
        return target.partitions.contains(entry.first);
    };
    if (current.state == MemberState::stable && current.epoch == target.epoch &&
        std::ranges::all_of(current.assigned, is_in_target))
        return std::nullopt;
    // Being asked to revoke is not enough. The member may still be processing records of the
    // partition, and a new owner would start from an offset that it has yet to commit.
    // check_release() asserts it.
    if (may_still_read(reported, current.revoking)) return std::nullopt;

    // A member that must revoke something stays in its epoch, and gains nothing until it has. It
    // remains the owner of what it revokes, so no other member gets that meanwhile. The previous
    // epoch is overwritten, so that a heartbeat from that epoch cannot confirm the revocation
    // (check_member_epoch).
    CurrentAssignment next{.epoch = current.epoch, .previous_epoch = current.epoch};
    for (const auto& entry : current.assigned)
        (target.partitions.contains(entry.first) ? next.assigned : next.revoking).insert(entry);
    if (may_still_read(reported, next.revoking)) {
        next.state = MemberState::unrevoked_partitions;
        return next;
    }

    next.epoch = target.epoch;
    next.revoking.clear();
    // Suppose that the target moves partition 1 from A to B, and B's heartbeat comes first. B must
    // wait, because A is still reading. What this member was revoking itself is free by now.
    // check_handover() asserts it.
    for (const TopicIdPartition& partition : target.partitions) {
        const bool is_free = !owners.contains(partition) || current.revoking.contains(partition);
        if (is_free) next.assigned.emplace(partition, target.epoch);
    }
    if (next.assigned.size() < target.partitions.size())
        next.state = MemberState::unreleased_partitions;
    const bool is_same = next.epoch == current.epoch && next.state == current.state &&
                         next.assigned == current.assigned;
    if (is_same) return std::nullopt;
    return next;
}

Partitions partitions_of(const PartitionEpochs& epochs) {
    Partitions all;
    for (const auto& [partition, epoch] : epochs)
        all.insert(all.end(), partition);
    return all;
}

}  // namespace glasslog::coordinator
