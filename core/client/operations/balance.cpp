#include "core/client/operations/balance.hpp"

#include <algorithm>
#include <array>
#include <numeric>
#include <tuple>

namespace glasslog::client::operations {

namespace {

// Brokers are named by their position in BalanceWish::brokers.
using Holders = std::vector<std::size_t>;

bool is_among(const Holders& holders, std::size_t broker) {
    return std::ranges::find(holders, broker) != holders.end();
}

// The replicas of one partition, or its leadership.
struct Duty {
    std::size_t topic = 0;
    Holders before = {};
    Holders holders = {};
    Holders eligible = {};  // empty: all brokers
};

// Evens out duties, which is a minimum-cost flow. A step from broker A to B hands over one duty. It
// costs 1 if it adds a copy, -1 if it undoes one, and otherwise 0. Racks can forbid a direct step,
// so load travels along paths. Each path is a cheapest one, which keeps the plan the cheapest for
// its loads (successive shortest paths).
class Leveller {
public:
    struct Broker {
        std::string rack = {};
        bool is_cordoned = false;
        std::set<std::size_t> duties = {};
        std::map<std::size_t, std::int64_t> topics = {};  // numbers of duties
        std::size_t next_duty = 0;                        // where the search for one continues
    };

    explicit Leveller(std::vector<Broker> brokers)
        : brokers_(std::move(brokers)),
          steps_(brokers_.size(), std::vector<StepCounts>(brokers_.size())) {}

    // Gives the duty `count` holders, or as many as there are. Returns their number.
    std::size_t add(Duty duty, std::size_t count) {
        while (duty.holders.size() < count) {
            const auto next = next_holder(duty);
            if (!next) break;
            duty.holders.push_back(*next);
        }
        duties_.push_back(std::move(duty));
        account(duties_.size() - 1, 1);
        return duties_.back().holders.size();
    }

    // This ends, because each path makes the loads more even, or else the plan cheaper.
    void level() {
        Holders order(brokers_.size());
        std::iota(order.begin(), order.end(), std::size_t{0});
        do {
            std::ranges::stable_sort(order, std::greater(), [this](std::size_t one) {
                return load(one);
            });
        } while (std::ranges::any_of(order, [this](std::size_t one) { return relieve(one); }));
    }

    const Duty& duty(std::size_t index) const { return duties_[index]; }

private:
    using StepCounts = std::array<int, 3>;  // counts the steps that cost -1, 0 and 1

    // Among equally cheap paths, the one with the fewest steps has none that exclude each other.
    struct Path {
        int cost = 0;
        int step_count = 0;
        std::size_t previous = 0;

        auto length() const { return std::pair(cost, step_count); }
    };

    std::int64_t load(std::size_t broker) const { return std::ssize(brokers_[broker].duties); }

    std::ptrdiff_t in_rack_of(std::size_t broker, const Duty& duty) const {
        return std::ranges::count_if(duty.holders, [&](std::size_t one) {
            return brokers_[one].rack == brokers_[broker].rack;
        });
    }

    std::optional<std::size_t> next_holder(const Duty& duty) {
        Holders free;
        for (std::size_t one = 0; one < brokers_.size(); ++one) {
            if (!is_among(duty.holders, one) &&
                (!brokers_[one].is_cordoned || is_among(duty.before, one)))
                free.push_back(one);
        }
        if (free.empty()) return std::nullopt;
        return std::ranges::min(free, {}, [&](std::size_t one) {
            return std::tuple(!brokers_[one].is_cordoned,
                              in_rack_of(one, duty),
                              std::ranges::find(duty.before, one) - duty.before.begin(),
                              brokers_[one].topics[duty.topic],
                              load(one));
        });
    }

    // Returns nothing if the step is not allowed.
    std::optional<int> cost_of(const Duty& duty, std::size_t from, std::size_t to) const {
        if (brokers_[from].is_cordoned || brokers_[to].is_cordoned || is_among(duty.holders, to))
            return std::nullopt;
        if (!duty.eligible.empty() && !is_among(duty.eligible, to)) return std::nullopt;
        if (brokers_[from].rack != brokers_[to].rack &&
            in_rack_of(to, duty) >= in_rack_of(from, duty))
            return std::nullopt;
        return int{is_among(duty.before, from)} - int{is_among(duty.before, to)};
    }

    // Enters a duty in all counts with `sign` 1, or removes it with -1.
    void account(std::size_t index, int sign) {
        const Duty& duty = duties_[index];
        for (const std::size_t from : duty.holders) {
            if (sign > 0) brokers_[from].duties.insert(index);
            if (sign < 0) brokers_[from].duties.erase(index);
            brokers_[from].topics[duty.topic] += sign;
            for (std::size_t to = 0; to < brokers_.size(); ++to) {
                if (const auto cost = cost_of(duty, from, to))
                    *(steps_[from][to].begin() + (*cost + 1)) += sign;
            }
        }
    }

    std::optional<int> cheapest_step(std::size_t from, std::size_t to) const {
        int cost = -1;
        for (const int count : steps_[from][to]) {
            if (count > 0) return cost;
            ++cost;
        }
        return std::nullopt;
    }

    // This is the algorithm of Bellman and Ford.
    std::map<std::size_t, Path> paths_from(std::size_t source) const {
        std::map<std::size_t, Path> paths{{source, {}}};
        for (std::set<std::size_t> changed{source}; !changed.empty();) {
            const std::size_t from = changed.extract(changed.begin()).value();
            for (std::size_t to = 0; to < brokers_.size(); ++to) {
                const auto cost = cheapest_step(from, to);
                if (!cost) continue;
                const Path path{paths[from].cost + *cost, paths[from].step_count + 1, from};
                if (paths.contains(to) && paths[to].length() <= path.length()) continue;
                CHECK(path.step_count < std::ssize(brokers_), "no cycle of steps saves a copy");
                paths[to] = path;
                changed.insert(to);
            }
        }
        return paths;
    }

    std::size_t duty_for_step(std::size_t from, std::size_t to) {
        constexpr std::size_t candidate_count_max = 256;
        Broker& giver = brokers_[from];
        std::vector<std::size_t> candidates;
        const std::optional<int> cost = cheapest_step(from, to);
        auto at = giver.duties.lower_bound(giver.next_duty);
        for (std::size_t left = giver.duties.size();
             left > 0 && candidates.size() < candidate_count_max;
             --left, ++at) {
            if (at == giver.duties.end()) at = giver.duties.begin();
            if (cost_of(duties_[*at], from, to) == cost) candidates.push_back(*at);
        }
        giver.next_duty = candidates.back() + 1;
        return std::ranges::max(candidates, {}, [&](std::size_t one) {
            return giver.topics[duties_[one].topic] - brokers_[to].topics[duties_[one].topic];
        });
    }

    // Passes one duty's worth of load to another broker. Returns false if that gains nothing.
    bool relieve(std::size_t source) {
        const std::map<std::size_t, Path> paths = paths_from(source);
        const auto gain = [&](const auto& end) {
            return std::pair(load(source) - load(end.first) - 1, -end.second.cost);
        };
        const auto best = std::ranges::max_element(paths, {}, gain);
        if (gain(*best) <= std::pair<std::int64_t, int>()) return false;
        std::map<std::size_t, std::size_t> received;  // the duty of each broker on the path
        for (std::size_t to = best->first; to != source; to = paths.at(to).previous)
            received[to] = duty_for_step(paths.at(to).previous, to);
        for (const auto& [to, index] : received) {
            account(index, -1);
            std::ranges::replace(duties_[index].holders, paths.at(to).previous, to);
            account(index, 1);
        }
        return true;
    }

    std::vector<Broker> brokers_;
    std::vector<Duty> duties_;
    std::vector<std::vector<StepCounts>> steps_;  // from, to
};

// The replicas that stay come first, in their old order.
Holders in_old_order(const Duty& duty) {
    Holders holders = duty.holders;
    std::ranges::stable_sort(holders, {}, [&](std::size_t one) {
        return std::ranges::find(duty.before, one) - duty.before.begin();
    });
    return holders;
}

Expected<Leveller, TooFewBrokers> level_replicas(const BalanceWish& wish) {
    std::vector<Leveller::Broker> brokers;
    std::map<NodeId, std::size_t> positions;
    for (const BrokerView& broker : wish.brokers) {
        positions[broker.id] = brokers.size();
        brokers.push_back({broker.rack.value_or(""), wish.cordoned.contains(broker.id)});
    }
    Leveller leveller(std::move(brokers));
    std::map<std::string, std::size_t> topics;
    for (const auto& [partition, replicas] : wish.current) {
        Duty duty{topics.emplace(partition.topic, topics.size()).first->second};
        for (const NodeId id : replicas) {
            if (positions.contains(id)) duty.before.push_back(positions.at(id));
        }
        const std::size_t wanted = wish.replication_factor.value_or(replicas.size());
        const std::size_t placed = leveller.add(std::move(duty), wanted);
        if (placed < wanted || placed == 0)
            return Unexpected{TooFewBrokers{partition, wanted, placed}};
    }
    leveller.level();
    return leveller;
}

}  // namespace

Expected<Assignment, TooFewBrokers> balance(const BalanceWish& wish) {
    const Leveller replicas = TRY(level_replicas(wish));
    Leveller leaders{std::vector<Leveller::Broker>(wish.brokers.size())};
    for (std::size_t i = 0; i < wish.current.size(); ++i) {
        const Holders holders = in_old_order(replicas.duty(i));
        leaders.add({replicas.duty(i).topic, {holders.front()}, {holders.front()}, holders}, 1);
    }
    leaders.level();
    Assignment plan;
    for (const auto& [partition, before] : wish.current) {
        const Duty& lead = leaders.duty(plan.size());
        Holders holders = lead.eligible;
        std::iter_swap(holders.begin(), std::ranges::find(holders, lead.holders.front()));
        for (const std::size_t one : holders)
            plan[partition].push_back(wish.brokers[one].id);
    }
    return plan;
}

}  // namespace glasslog::client::operations
