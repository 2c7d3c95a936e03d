#include "gui/stage/pace/plan/timeouts.hpp"

#include <algorithm>

namespace glasslog::gui::pace {
namespace {

// These are a little longer than Kafka's defaults for the timeouts.
constexpr Duration broker_session_wait = Duration::seconds(20);
constexpr Duration member_session_wait = Duration::seconds(50);
constexpr Duration quorum_election_wait = Duration::seconds(10);

Instant election_awaited_until(const Facts& facts) {
    int majority = 0;
    Instant changed;
    for (const NodeFacts& node : facts.nodes) {
        if (!node.is_voter || node.is_removed) continue;
        majority += node.is_up() ? 1 : -1;
        changed = std::max(changed, node.since);
    }
    return majority > 0 ? changed + quorum_election_wait : Instant();
}

Instant brokers_awaited_until(const Facts& facts) {
    Instant until;
    for (const NodeFacts& node : facts.nodes) {
        if (node.role == trace::NodeRole::broker && !node.is_up() && !node.fenced &&
            !node.is_removed)
            until = std::max(until, node.since + broker_session_wait);
    }
    return until;
}

// A rebalance can also wait for a member that finishes its work, and that is worth watching.
Instant group_awaited_until(const Facts& facts, const GroupFacts& group) {
    if (!facts.is_up(group.coordinator)) return {};
    Instant until;
    bool is_working = false;
    for (const auto& [id, member] : group.members) {
        const NodeFacts* const node = facts.node_named(member.client);
        if (node == nullptr) continue;
        const bool is_dead = !node->is_up() && node->node.state != trace::NodeState::paused;
        if (is_dead) until = std::max(until, node->since + member_session_wait);
        is_working = is_working || node->consumer.is_working();
    }
    if (group.is_rebalancing && !is_working)
        until = std::max(until, group.since + member_session_wait);
    return until;
}

}  // namespace

Instant awaited_until(const Facts& facts) {
    Instant until = facts.quorum_leader() == nullptr ? election_awaited_until(facts)
                                                     : brokers_awaited_until(facts);
    for (const auto& [name, group] : facts.groups)
        until = std::max(until, group_awaited_until(facts, group));
    return until;
}

}  // namespace glasslog::gui::pace
