#include "core/client/operations/rolling_restart.hpp"

#include <algorithm>

namespace glasslog::client::operations {

namespace {

using actions::Wait;

// Returns why no node may stop now.
std::optional<Wait> find_weakness(const Inspection& now) {
    if (const auto missing = now.missing_brokers(); !missing.empty())
        return Wait{Wait::For::broker, *missing.begin()};
    if (const auto lagging = now.lagging_voters(); !lagging.empty())
        return Wait{Wait::For::voter, *lagging.begin()};
    // A broker that lags can still list a restarted one as in sync.
    if (!now.do_brokers_agree) return Wait{Wait::For::agreement};
    std::optional<Wait> wait;
    for (const TopicView& topic : now.topics) {
        for (const auto& entry : topic.partitions) {
            const PartitionView& partition = entry.second;
            const auto behind = std::ranges::find_if(partition.replicas, [&](NodeId id) {
                return partition.leader == no_node || std::ranges::count(partition.isr, id) == 0;
            });
            if (behind == partition.replicas.end()) continue;
            if (!wait) wait = Wait{Wait::For::in_sync, *behind, {topic.name, entry.first}};
            ++wait->count;
        }
    }
    return wait ? wait : find_hidden_replica(now);
}

}  // namespace

std::map<NodeId, std::string> hosts_of(const Inspection& now) {
    std::map<NodeId, std::string> hosts;
    for (const auto& [id, broker] : now.brokers)
        hosts[id] = broker.view.endpoint.host;
    if (!now.quorum) return hosts;
    for (const QuorumReplica& voter : now.quorum->voters) {
        const auto found = now.quorum->endpoints.find(voter.id);
        const bool is_known = found != now.quorum->endpoints.end() && !found->second.empty();
        hosts.emplace(voter.id, is_known ? found->second.front().host : "");
    }
    return hosts;
}

Action RollingRestart::next(const Inspection& now) {
    std::map<NodeId, std::string> hosts = hosts_of(now);
    if (!left_) {
        left_.emplace();
        for (const auto& [id, host] : hosts)
            left_->insert(id);
    }
    if (turn_ && !has_restarted(now)) return Wait{Wait::For::restart, turn_->node};
    if (turn_) left_->erase(std::exchange(turn_, std::nullopt)->node);
    if (const auto weakness = find_weakness(now)) return *weakness;
    if (left_->empty()) return has_elected_ ? Action(actions::Finish{}) : actions::ElectPreferred{};
    // With the active controller last, the quorum needs only one election.
    const NodeId node = std::ranges::min(*left_, {}, [&](NodeId id) {
        return now.quorum && now.quorum->leader == id;
    });
    turn_ = Turn{node};
    if (now.brokers.contains(node)) turn_->epoch = now.brokers.at(node).status.broker_epoch;
    return actions::Restart{node, hosts[node]};
}

void RollingRestart::confirm(const Action& action) {
    if (std::holds_alternative<actions::ElectPreferred>(action)) has_elected_ = true;
}

// A command can return before the old process has ended, and the cluster then still looks whole. A
// new broker epoch rules that out. For nodes without one, the command must wait.
bool RollingRestart::has_restarted(const Inspection& now) {
    if (const auto broker = now.brokers.find(turn_->node); broker != now.brokers.end())
        return broker->second.is_up() && (turn_->epoch == no_broker_epoch ||
                                          broker->second.status.broker_epoch != turn_->epoch);
    const QuorumReplica* const voter = now.quorum ? now.quorum->find_voter(turn_->node) : nullptr;
    const QuorumReplica* const leader =
        now.quorum ? now.quorum->find_voter(now.quorum->leader) : nullptr;
    if (voter == nullptr || leader == nullptr) return false;
    if (!turn_->ordered_at) turn_->ordered_at = leader->last_caught_up;
    return voter->last_caught_up > turn_->ordered_at;
}

}  // namespace glasslog::client::operations
