#include "core/client/group/assignors.hpp"

#include <algorithm>
#include <iterator>
#include <tuple>
#include <utility>

namespace glasslog::client {
namespace {

// The position of a member in the sorted list.
using Rank = std::size_t;

using Owners = std::map<TopicPartition, Rank>;

// A topic with at least one subscriber.
struct SharedTopic {
    std::vector<TopicPartition> partitions;
    std::vector<Rank> subscribers;  // ascending
};

// The members that claim a partition with the latest generation. More than one is a conflict.
using Claims = std::map<TopicPartition, std::vector<Rank>>;

std::vector<SharedTopic> shared_topics(const std::vector<Subscriber>& members,
                                       const PartitionCounts& counts) {
    std::vector<SharedTopic> topics;
    for (const auto& [topic, count] : counts) {
        SharedTopic shared;
        for (Rank rank = 0; rank < members.size(); ++rank) {
            if (members[rank].topics.contains(topic)) shared.subscribers.push_back(rank);
        }
        if (shared.subscribers.empty()) continue;
        for (std::size_t i = 0; i < count; ++i)
            shared.partitions.push_back({topic, PartitionIndex(static_cast<std::int32_t>(i))});
        topics.push_back(std::move(shared));
    }
    return topics;
}

Owners assign_ranges(const std::vector<SharedTopic>& topics) {
    Owners owners;
    for (const auto& [partitions, subscribers] : topics) {
        const std::size_t share = partitions.size() / subscribers.size();
        const std::size_t rest = partitions.size() % subscribers.size();
        auto next = partitions.begin();
        for (std::size_t i = 0; i < subscribers.size(); ++i) {
            for (std::size_t left = i < rest ? share + 1 : share; left > 0; --left)
                owners.emplace(*next++, subscribers[i]);
        }
    }
    return owners;
}

Owners assign_in_turn(const std::vector<SharedTopic>& topics) {
    Owners owners;
    Rank turn = 0;
    for (const auto& [partitions, subscribers] : topics) {
        for (const TopicPartition& partition : partitions) {
            const auto next = std::ranges::lower_bound(subscribers, turn);
            turn = next == subscribers.end() ? subscribers.front() : *next;
            owners.emplace(partition, turn++);
        }
    }
    return owners;
}

Claims latest_claims(const std::vector<Subscriber>& members) {
    Claims claims;
    for (Rank rank = 0; rank < members.size(); ++rank) {
        const std::int32_t generation = members[rank].generation;
        for (const TopicPartition& partition : members[rank].claimed) {
            std::vector<Rank>& claimants = claims[partition];
            const std::int32_t best =
                claimants.empty() ? generation : members[claimants.front()].generation;
            if (generation > best) claimants.clear();
            if (generation >= best) claimants.push_back(rank);
        }
    }
    return claims;
}

// The partitions of each member while the sticky assignor runs.
class Shares {
public:
    explicit Shares(const std::vector<Subscriber>& members)
        : members_(members), held_(members.size()) {
        for (Rank rank = 0; rank < members.size(); ++rank)
            by_load_.emplace(0, rank);
    }

    void give(Rank rank, const TopicPartition& partition) {
        by_load_.erase(load_of(rank));
        held_[rank].push_back(partition);
        by_load_.insert(load_of(rank));
    }

    // The topic must have a subscriber.
    Rank least_loaded(const std::string& topic) const {
        for (const auto& [load, rank] : by_load_) {
            if (members_[rank].topics.contains(topic)) return rank;
        }
        UNREACHABLE();
    }

    // Moves partitions, always from the most loaded member that can give one. Returns false if
    // nothing has moved. Each move lowers the sum of the squared loads, so repeated calls end.
    bool level() {
        bool has_moved = false;
        std::set<Load> givers = by_load_;
        while (!givers.empty()) {
            const Rank giver = givers.rbegin()->second;
            givers.erase(std::prev(givers.end()));
            if (!move_one_from(giver)) continue;
            has_moved = true;
            givers.insert(load_of(giver));
        }
        return has_moved;
    }

    Owners owners() const {
        Owners all;
        for (Rank rank = 0; rank < held_.size(); ++rank) {
            for (const TopicPartition& partition : held_[rank])
                all.emplace(partition, rank);
        }
        return all;
    }

private:
    using Load = std::pair<std::size_t, Rank>;

    Load load_of(Rank rank) const { return {held_[rank].size(), rank}; }

    // Prefers the partition that was given last, because claimed partitions were given first.
    bool move_one_from(Rank giver) {
        std::vector<TopicPartition>& held = held_[giver];
        for (auto partition = held.rbegin(); partition != held.rend(); ++partition) {
            const Rank taker = least_loaded(partition->topic);
            if (held_[taker].size() + 2 > held.size()) continue;
            give(taker, *partition);
            by_load_.erase(load_of(giver));
            held.erase(std::next(partition).base());
            by_load_.insert(load_of(giver));
            return true;
        }
        return false;
    }

    const std::vector<Subscriber>& members_;
    std::vector<std::vector<TopicPartition>> held_;
    std::set<Load> by_load_;
};

Owners assign_sticky(const std::vector<Subscriber>& members,
                     std::vector<SharedTopic> topics,
                     const Claims& claims) {
    // Topics with few subscribers leave little choice, so they go first.
    std::ranges::stable_sort(topics, {}, [](const SharedTopic& topic) {
        return topic.subscribers.size();
    });
    Shares shares(members);
    std::vector<TopicPartition> unclaimed;
    for (const SharedTopic& topic : topics) {
        for (const TopicPartition& partition : topic.partitions) {
            const auto claim = claims.find(partition);
            const bool stays = claim != claims.end() && claim->second.size() == 1 &&
                               members[claim->second.front()].topics.contains(partition.topic);
            stays ? shares.give(claim->second.front(), partition) : unclaimed.push_back(partition);
        }
    }
    for (const TopicPartition& partition : unclaimed)
        shares.give(shares.least_loaded(partition.topic), partition);
    for (bool has_moved = true; has_moved;)
        has_moved = shares.level();
    return shares.owners();
}

Owners assign_cooperatively(const std::vector<Subscriber>& members,
                            const std::vector<SharedTopic>& topics) {
    const Claims claims = latest_claims(members);
    Owners owners = assign_sticky(members, topics, claims);
    for (const auto& [partition, claimants] : claims) {
        const auto owner = owners.find(partition);
        if (owner == owners.end()) continue;
        if (claimants.size() > 1 || claimants.front() != owner->second) owners.erase(owner);
    }
    return owners;
}

Owners choose_owners(Assignor assignor,
                     const std::vector<Subscriber>& members,
                     const std::vector<SharedTopic>& topics) {
    switch (assignor) {
        case Assignor::range:
            return assign_ranges(topics);
        case Assignor::round_robin:
            return assign_in_turn(topics);
        case Assignor::sticky:
            return assign_sticky(members, topics, latest_claims(members));
        case Assignor::cooperative_sticky:
            return assign_cooperatively(members, topics);
    }
    UNREACHABLE();
}

}  // namespace

std::string_view protocol_name(Assignor assignor) {
    switch (assignor) {
        case Assignor::range:
            return "range";
        case Assignor::round_robin:
            return "roundrobin";
        case Assignor::sticky:
            return "sticky";
        case Assignor::cooperative_sticky:
            return "cooperative-sticky";
    }
    UNREACHABLE();
}

std::optional<Assignor> assignor_named(std::string_view text) {
    for (const Assignor assignor :
         {Assignor::range, Assignor::round_robin, Assignor::sticky, Assignor::cooperative_sticky}) {
        if (protocol_name(assignor) == text) return assignor;
    }
    return std::nullopt;
}

GroupAssignment assign_partitions(Assignor assignor,
                                  std::vector<Subscriber> members,
                                  const PartitionCounts& counts) {
    std::ranges::sort(members, [](const Subscriber& a, const Subscriber& b) {
        if (a.instance_id.has_value() != b.instance_id.has_value())
            return a.instance_id.has_value();
        return std::tie(a.instance_id, a.member_id) < std::tie(b.instance_id, b.member_id);
    });
    GroupAssignment assignment;
    for (const Subscriber& member : members)
        assignment.try_emplace(member.member_id);
    const Owners owners = choose_owners(assignor, members, shared_topics(members, counts));
    for (const auto& [partition, rank] : owners)
        assignment[members[rank].member_id].insert(partition);
    return assignment;
}

}  // namespace glasslog::client
