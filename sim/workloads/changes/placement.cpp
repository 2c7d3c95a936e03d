#include "sim/workloads/changes/placement.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <utility>

namespace glasslog::sim {
namespace {

bool has_broker(const std::vector<NodeId>& brokers, NodeId broker) {
    return std::ranges::find(brokers, broker) != brokers.end();
}

class Placer {
public:
    Placer(const Placement& current, const PlacementGoal& goal)
        : current_(current), goal_(goal), placed_(current.size()) {}

    Placement place() {
        keep(goal_.usable, goal_.is_even ? std::vector<NodeId>() : goal_.resting);
        for (std::size_t rank = 0; rank < goal_.replica_count; ++rank) {
            for (std::size_t i = 0; i < placed_.size(); ++i) {
                if (placed_[i].size() == rank) add_replica(i);
            }
        }
        if (!goal_.is_even) return std::move(placed_);
        while (move_replica()) {
        }
        for (std::size_t i = 0; i < placed_.size(); ++i) {
            const NodeId ideal = ideal_for(i);
            if (has_broker(placed_[i], ideal) && leaders_[placed_[i].front()] > leaders_[ideal] + 1)
                lead(i, ideal);
        }
        while (std::ranges::any_of(goal_.usable, [this](NodeId one) { return shed_leader(one); })) {
        }
        keep({}, goal_.resting);
        return std::move(placed_);
    }

private:
    NodeId ideal_for(std::size_t partition) const {
        return goal_.usable[partition % goal_.usable.size()];
    }

    void append(std::size_t partition, NodeId broker) {
        if (placed_[partition].empty()) ++leaders_[broker];
        ++replicas_[broker];
        placed_[partition].push_back(broker);
    }

    // Appends the current replicas that are on these brokers, as far as there is room.
    void keep(const std::vector<NodeId>& usable, const std::vector<NodeId>& resting) {
        for (std::size_t i = 0; i < current_.size(); ++i) {
            for (const NodeId broker : current_[i]) {
                const bool stays = has_broker(usable, broker) || has_broker(resting, broker);
                if (stays && placed_[i].size() < goal_.replica_count) append(i, broker);
            }
        }
    }

    // A leader goes to the broker with the fewest leaders, and a follower to the one with the
    // fewest replicas. Among equals, the brokers take turns.
    void add_replica(std::size_t partition) {
        const std::vector<NodeId>& replicas = placed_[partition];
        std::map<NodeId, int>& loads = replicas.empty() ? leaders_ : replicas_;
        std::optional<NodeId> best;
        for (std::size_t turn = 0; turn < goal_.usable.size(); ++turn) {
            const NodeId broker = ideal_for(partition + turn);
            if (!has_broker(replicas, broker) && (!best || loads[broker] < loads[*best]))
                best = broker;
        }
        if (best) append(partition, *best);
    }

    // Moves one replica from the fullest to the emptiest broker, unless they are even. The fullest
    // has more partitions, so the emptiest lacks one of them.
    bool move_replica() {
        const auto load = [this](NodeId broker) { return replicas_[broker]; };
        const NodeId full = std::ranges::max(goal_.usable, {}, load);
        const NodeId empty = std::ranges::min(goal_.usable, {}, load);
        if (load(full) <= load(empty) + 1) return false;
        std::pair<int, std::size_t> best{-1, 0};
        for (std::size_t i = 0; i < placed_.size(); ++i) {
            if (!has_broker(placed_[i], full) || has_broker(placed_[i], empty)) continue;
            const int merit =
                (has_broker(current_[i], empty) ? 8 : 0) + (has_broker(current_[i], full) ? 0 : 4) +
                (placed_[i].front() == full ? 0 : 2) + (ideal_for(i) == empty ? 1 : 0);
            best = std::max(best, std::pair{merit, i});
        }
        std::vector<NodeId>& replicas = placed_[best.second];
        replicas.push_back(empty);
        if (replicas.front() == full) lead(best.second, empty);
        std::erase(replicas, full);
        --replicas_[full];
        ++replicas_[empty];
        return true;
    }

    void lead(std::size_t partition, NodeId broker) {
        std::vector<NodeId>& replicas = placed_[partition];
        --leaders_[replicas.front()];
        ++leaders_[broker];
        const auto found = std::ranges::find(replicas, broker);
        std::rotate(replicas.begin(), found, found + 1);
    }

    // Passes one leadership from `source` along a shortest chain of partitions to a broker that has
    // at least two fewer. Returns false if there is no such chain.
    bool shed_leader(NodeId source) {
        std::map<NodeId, std::size_t> reached_by;
        std::vector<NodeId> queue{source};
        for (std::size_t at = 0; at < queue.size(); ++at) {
            if (leaders_[queue[at]] + 1 < leaders_[source]) {
                pass_leaders(source, queue[at], reached_by);
                return true;
            }
            for (std::size_t i = 0; i < placed_.size(); ++i) {
                if (placed_[i].front() == queue[at]) reach(i, queue, reached_by);
            }
        }
        return false;
    }

    void reach(std::size_t partition,
               std::vector<NodeId>& queue,
               std::map<NodeId, std::size_t>& reached_by) const {
        for (const NodeId broker : placed_[partition]) {
            if (has_broker(queue, broker)) continue;
            queue.push_back(broker);
            reached_by[broker] = partition;
        }
    }

    void pass_leaders(NodeId source, NodeId last, const std::map<NodeId, std::size_t>& reached_by) {
        for (NodeId broker = last; broker != source;) {
            const std::size_t partition = reached_by.at(broker);
            const NodeId before = placed_[partition].front();
            lead(partition, broker);
            broker = before;
        }
    }

    const Placement& current_;
    const PlacementGoal& goal_;
    Placement placed_;
    std::map<NodeId, int> replicas_;
    std::map<NodeId, int> leaders_;
};

}  // namespace

Placement place_replicas(const Placement& current, const PlacementGoal& goal) {
    return Placer(current, goal).place();
}

}  // namespace glasslog::sim
