#include "core/client/operations/rebalance.hpp"

#include <algorithm>

namespace glasslog::client::operations {

namespace {

using actions::Wait;

// A controller limits the records that one request may cause.
constexpr std::size_t moving_count_max = 1'000;

bool is_running(const Inspection& now, NodeId id) {
    return now.brokers.contains(id) && now.brokers.at(id).is_up();
}

std::int64_t bytes_to_copy(const Inspection& now) {
    std::int64_t bytes = 0;
    for (const auto& [partition, move] : now.ongoing) {
        for (const NodeId id : move.adding) {
            bytes += now.size_of(partition);
            if (is_running(now, id) && now.brokers.at(id).sizes.contains(partition))
                bytes -= now.brokers.at(id).sizes.at(partition);
        }
    }
    return bytes;
}

}  // namespace

Expected<Assignment, TooFewBrokers> plan_rebalance(const Inspection& now,
                                                   const std::set<NodeId>& leaving) {
    BalanceWish wish{current_assignment(now.topics, now.ongoing), {}};
    for (const auto& [id, broker] : now.brokers) {
        if (!leaving.contains(id)) wish.brokers.push_back(broker.view);
        if (broker.is_cordoned()) wish.cordoned.insert(id);
    }
    return balance(wish);
}

Action Rebalance::next(const Inspection& now) {
    const std::optional<Assignment> previous = std::exchange(settled_, std::nullopt);
    for (const NodeId id : now.missing_brokers()) {
        if (!wish_.leaving.contains(id)) return Wait{Wait::For::broker, id};
    }
    // A broker that is only cordoned in its file would register again after its removal.
    for (const NodeId id : wish_.leaving) {
        if (now.quorum && now.brokers.contains(id) && !cordoned_.contains(id))
            return actions::Cordon{id, true, !is_running(now, id)};
    }
    if (!now.ongoing.empty()) return follow_moves(now);
    // Suppose that a move ends after the brokers were asked, and before the controller is. Its old
    // and new replicas together would then pass for the partition's own, so we look twice.
    if (now.do_brokers_agree) settled_ = current_assignment(now.topics, {});
    if (!settled_ || settled_ != previous) return Wait{Wait::For::agreement};
    if (const auto hidden = find_hidden_replica(now)) return *hidden;
    const auto plan = plan_rebalance(now, wish_.leaving);
    if (!plan) return plan.error();
    Assignment changes = changed_part(*settled_, *plan);
    return changes.empty() ? conclude(now) : begin_moves(now, std::move(changes));
}

void Rebalance::confirm(const Action& action) {
    if (const auto* const cordon = std::get_if<actions::Cordon>(&action))
        cordoned_.insert(cordon->broker);
    if (std::holds_alternative<actions::Move>(action)) throttle_ = requested_throttle_;
    if (std::holds_alternative<actions::ElectPreferred>(action)) has_elected_ = true;
}

// A move to a leaving broker is useless, and never ends if that broker is dead.
Action Rebalance::follow_moves(const Inspection& now) {
    actions::Move cancelling;
    for (const auto& [partition, move] : now.ongoing) {
        const bool is_useless = std::ranges::any_of(move.adding, [this](NodeId id) {
            return wish_.leaving.contains(id);
        });
        if (is_useless && cancelling.targets.size() < moving_count_max)
            cancelling.targets[partition] = std::nullopt;
    }
    if (throttle_ != Throttle::on) return actions::Move{set_throttle(now, {})};
    if (!cancelling.targets.empty()) return cancelling;
    return Wait{Wait::For::copies,
                no_node,
                now.ongoing.begin()->first,
                now.ongoing.size(),
                bytes_to_copy(now)};
}

Action Rebalance::begin_moves(const Inspection& now, Assignment changes) {
    while (changes.size() > moving_count_max)
        changes.erase(std::prev(changes.end()));
    has_elected_ = false;
    settled_.reset();
    return actions::Move{set_throttle(now, changes), {changes.begin(), changes.end()}};
}

Action Rebalance::conclude(const Inspection& now) {
    if (throttle_ != Throttle::off) return actions::Move{remove_throttle(now)};
    if (!has_elected_) return actions::ElectPreferred{};
    for (const NodeId id : wish_.leaving) {
        if (wish_.unregisters && now.quorum && now.brokers.contains(id))
            return actions::Unregister{id};
    }
    return actions::Finish{};
}

// Without a limit, this lifts the one that an interrupted run may have left.
ThrottleChanges Rebalance::set_throttle(const Inspection& now, const Assignment& changes) {
    ThrottleChanges settings = wish_.throttle == 0
                                   ? remove_throttle(now)
                                   : throttle(current_assignment(now.topics, now.ongoing),
                                              changes,
                                              now.ongoing,
                                              wish_.throttle);
    std::erase_if(settings.brokers, [&](const auto& one) { return !is_running(now, one.first); });
    throttle_ = Throttle::unknown;
    requested_throttle_ = Throttle::on;
    return settings;
}

ThrottleChanges Rebalance::remove_throttle(const Inspection& now) {
    std::vector<std::string> topics;
    for (const TopicView& topic : now.topics)
        topics.push_back(topic.name);
    std::vector<BrokerView> brokers;
    for (const auto& [id, broker] : now.brokers) {
        if (broker.is_up()) brokers.push_back(broker.view);
    }
    throttle_ = Throttle::unknown;
    requested_throttle_ = Throttle::off;
    return unthrottle(topics, brokers);
}

Action Uncordon::next(const Inspection& now) {
    if (brokers_.empty() || !now.quorum) return actions::Finish{};
    const NodeId id = *brokers_.begin();
    return actions::Cordon{id, false, !is_running(now, id)};
}

void Uncordon::confirm(const Action& action) {
    if (const auto* const cordon = std::get_if<actions::Cordon>(&action))
        brokers_.erase(cordon->broker);
}

}  // namespace glasslog::client::operations
