#pragma once
// Rebalance evens out the replicas of a cluster, and drains brokers. See docs/how-to/resize.md.

#include "core/client/operations/operation.hpp"

namespace glasslog::client::operations {

struct RebalanceWish {
    std::set<NodeId> leaving = {};  // they are cordoned and drained
    bool unregisters = false;       // the leaving brokers, once they are empty
    std::int64_t throttle = 0;      // bytes per second for each broker; 0: no limit
};

// Returns the assignment that a Rebalance would reach from here.
Expected<Assignment, TooFewBrokers> plan_rebalance(const Inspection& now,
                                                   const std::set<NodeId>& leaving);

class Rebalance final : public Operation {
public:
    explicit Rebalance(RebalanceWish wish) : wish_(std::move(wish)) {}

    Action next(const Inspection& now) override;
    void confirm(const Action& action) override;

private:
    enum class Throttle : std::uint8_t { unknown, on, off };

    Action follow_moves(const Inspection& now);
    Action begin_moves(const Inspection& now, Assignment changes);
    Action conclude(const Inspection& now);
    ThrottleChanges set_throttle(const Inspection& now, const Assignment& changes);
    ThrottleChanges remove_throttle(const Inspection& now);

    RebalanceWish wish_;
    std::set<NodeId> cordoned_;
    std::optional<Assignment> settled_;  // the last one seen while no replica was moving
    Throttle throttle_ = Throttle::unknown;
    Throttle requested_throttle_ = Throttle::unknown;  // by the last Move
    bool has_elected_ = false;
};

// Lets brokers take new replicas again.
class Uncordon final : public Operation {
public:
    explicit Uncordon(std::set<NodeId> brokers) : brokers_(std::move(brokers)) {}

    Action next(const Inspection& now) override;
    void confirm(const Action& action) override;

private:
    std::set<NodeId> brokers_;
};

}  // namespace glasslog::client::operations
