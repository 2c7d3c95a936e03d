// Balanced plans of `glasslog reassign`: see assignment.hpp.

#include "cli/admin/replicas/assignment.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <tuple>

namespace glasslog::cli {
namespace {

using client::TopicPartition;
using Replicas = std::vector<NodeId>;

bool contains(const Replicas& replicas, NodeId id) {
    return std::ranges::count(replicas, id) > 0;
}

class Balancer {
public:
    explicit Balancer(const std::vector<client::BrokerView>& brokers) {
        for (const client::BrokerView& broker : brokers)
            brokers_[broker.id].rack = broker.rack.value_or("");
    }

    // First keeps the replicas that can stay, so that the new ones go where few are.
    void place(const Assignment& current, std::optional<std::size_t> factor) {
        for (const auto& [partition, before] : current) {
            Replicas& replicas = plan_[partition];
            for (const NodeId id : before) {
                if (brokers_.contains(id)) add(partition, replicas, id);
            }
        }
        for (const auto& [partition, before] : current) {
            Replicas& replicas = plan_[partition];
            const std::size_t wanted = factor.value_or(before.size());
            while (replicas.size() > wanted)
                remove(partition, replicas, most_dispensable(replicas));
            while (replicas.size() < wanted)
                add(partition, replicas, best_addition(replicas));
        }
    }

    // Moves replicas from the brokers with the most to those with the fewest.
    void level_replicas() {
        while (move_one_replica()) {
        }
    }

    void level_leaders() {
        for (auto& [partition, replicas] : plan_)
            ++brokers_.at(replicas.front()).leader_count;
        while (move_one_leader()) {
        }
    }

    const Assignment& plan() const { return plan_; }

private:
    struct Load {
        std::string rack;
        std::set<TopicPartition> replicas;
        std::int64_t leader_count = 0;

        std::int64_t replica_count() const { return static_cast<std::int64_t>(replicas.size()); }
    };

    void add(const TopicPartition& partition, Replicas& replicas, NodeId id) {
        replicas.push_back(id);
        brokers_.at(id).replicas.insert(partition);
    }

    void remove(const TopicPartition& partition, Replicas& replicas, NodeId id) {
        std::erase(replicas, id);
        brokers_.at(id).replicas.erase(partition);
    }

    std::size_t rack_count(const Replicas& replicas) const {
        std::set<std::string> racks;
        for (const NodeId id : replicas)
            racks.insert(brokers_.at(id).rack);
        return racks.size();
    }

    bool shares_rack(const Replicas& replicas, NodeId id) const {
        return std::ranges::any_of(replicas, [&](NodeId other) {
            return other != id && brokers_.at(other).rack == brokers_.at(id).rack;
        });
    }

    // Prefers to keep the leader, which is first.
    NodeId most_dispensable(const Replicas& replicas) const {
        return *std::max_element(replicas.begin() + 1, replicas.end(), [&](NodeId a, NodeId b) {
            return std::tuple(shares_rack(replicas, a), brokers_.at(a).replica_count(), a) <
                   std::tuple(shares_rack(replicas, b), brokers_.at(b).replica_count(), b);
        });
    }

    NodeId best_addition(const Replicas& replicas) const {
        std::optional<std::tuple<bool, std::int64_t, NodeId>> best;
        for (const auto& [id, load] : brokers_) {
            if (contains(replicas, id)) continue;
            const std::tuple one(shares_rack(replicas, id), load.replica_count(), id);
            if (!best || one < *best) best = one;
        }
        CHECK(best.has_value(), "there are at least as many brokers as replicas");
        return std::get<NodeId>(*best);
    }

    std::vector<NodeId> by_replica_count() const {
        std::vector<NodeId> ids;
        for (const auto& [id, load] : brokers_)
            ids.push_back(id);
        std::ranges::stable_sort(ids, {}, [this](NodeId id) {
            return brokers_.at(id).replica_count();
        });
        return ids;
    }

    bool move_one_replica() {
        const std::vector<NodeId> ids = by_replica_count();
        for (auto full = ids.rbegin(); full != ids.rend(); ++full) {
            for (const NodeId spare : ids) {
                if (brokers_.at(*full).replica_count() - brokers_.at(spare).replica_count() < 2)
                    break;
                if (move_replica(*full, spare)) return true;
            }
        }
        return false;
    }

    // Moves a replica that leaves the partition on as many racks as before.
    bool move_replica(NodeId from, NodeId to) {
        for (const TopicPartition& partition : brokers_.at(from).replicas) {
            Replicas& replicas = plan_.at(partition);
            if (contains(replicas, to)) continue;
            Replicas moved = replicas;
            std::ranges::replace(moved, from, to);
            if (rack_count(moved) < rack_count(replicas)) continue;
            replicas = std::move(moved);
            brokers_.at(to).replicas.insert(partition);
            brokers_.at(from).replicas.erase(TopicPartition(partition));
            return true;
        }
        return false;
    }

    // Leadership can pass from a broker to another replica of a partition that it leads. Searches
    // the shortest chain of such steps from the broker with the most leaders to one with at least
    // two fewer.
    bool move_one_leader() {
        const auto busiest = std::ranges::max_element(brokers_, {}, [](const auto& one) {
            return one.second.leader_count;
        });
        std::map<NodeId, TopicPartition> reached_by;  // the partition that changes its leader
        std::vector<NodeId> queue{busiest->first};
        for (std::size_t next = 0; next < queue.size(); ++next) {
            const NodeId id = queue[next];
            if (brokers_.at(id).leader_count + 2 <= busiest->second.leader_count) {
                pass_leaders(busiest->first, id, reached_by);
                return true;
            }
            for (const TopicPartition& partition : brokers_.at(id).replicas)
                reach_others(id, partition, reached_by, queue);
        }
        return false;
    }

    // Adds the brokers that can take this partition over from its leader `id`.
    void reach_others(NodeId id,
                      const TopicPartition& partition,
                      std::map<NodeId, TopicPartition>& reached_by,
                      std::vector<NodeId>& queue) const {
        const Replicas& replicas = plan_.at(partition);
        if (replicas.front() != id) return;
        for (const NodeId other : replicas) {
            const bool is_new =
                other != queue.front() && reached_by.emplace(other, partition).second;
            if (is_new) queue.push_back(other);
        }
    }

    void pass_leaders(NodeId from, NodeId to, const std::map<NodeId, TopicPartition>& reached_by) {
        ++brokers_.at(to).leader_count;
        --brokers_.at(from).leader_count;
        for (NodeId id = to; id != from;) {
            Replicas& replicas = plan_.at(reached_by.at(id));
            const NodeId before = replicas.front();
            std::swap(replicas.front(), *std::ranges::find(replicas, id));
            id = before;
        }
    }

    std::map<NodeId, Load> brokers_;
    Assignment plan_;
};

}  // namespace

Expected<Assignment, InputError> balance(const BalanceWish& wish) {
    if (wish.current.empty()) return Assignment();
    std::size_t wanted = wish.replication_factor.value_or(0);
    for (const auto& [partition, replicas] : wish.current) {
        if (!wish.replication_factor) wanted = std::max(wanted, replicas.size());
    }
    if (wanted > wish.brokers.size()) {
        return Unexpected{InputError{wish.replication_factor ? "--replication-factor" : "--brokers",
                                     fmt::format("{} replicas need {} brokers, and there are {}",
                                                 wanted,
                                                 wanted,
                                                 wish.brokers.size()),
                                     "at least as many brokers as replicas",
                                     "name more brokers, or a lower replication factor"}};
    }
    Balancer balancer(wish.brokers);
    balancer.place(wish.current, wish.replication_factor);
    balancer.level_replicas();
    balancer.level_leaders();
    return balancer.plan();
}

}  // namespace glasslog::cli
