// Nodes, the links between them, and their roles in the control of the cluster.

#include "gui/stage/pace/facts/fold.hpp"

#include <algorithm>

namespace glasslog::gui::pace {
namespace {

using trace::NodeRole;
using trace::NodeState;

constexpr std::size_t client_plans_max = 1'024;
constexpr std::size_t cut_directions_max = 4'096;

// The simulator starts this consumer after the end of a scenario, to check the logs.
constexpr std::string_view auditor_name = "auditor";

bool has_place_on_stage(const Facts& facts, const kinds::NodeStarted& k) {
    if (facts.timing == Timing::simulated && k.name == auditor_name) return false;
    return trace::is_server(k.role) || k.role.is_one_of(NodeRole::producer,
                                                        NodeRole::consumer,
                                                        NodeRole::connector,
                                                        NodeRole::job,
                                                        NodeRole::registry,
                                                        NodeRole::guest);
}

void follow_plan(NodeFacts& node, const ClientPlan& plan) {
    node.topic = plan.topic;
    node.consumer.group = plan.group;
}

// A removed node is kept for its name, until its place is needed.
NodeFacts* add_node(Facts& facts, NodeId id, const kinds::NodeStarted& k) {
    std::erase_if(facts.nodes, [id](const NodeFacts& node) { return node.node.id == id; });
    if (facts.nodes.size() == nodes_max) {
        const auto removed = std::ranges::find(facts.nodes, true, &NodeFacts::is_removed);
        if (removed == facts.nodes.end()) return nullptr;
        facts.nodes.erase(removed);
    }
    NodeFacts& node = facts.nodes.emplace_back();
    node.node = {.id = id, .name = k.name};
    node.role = k.role.value().value_or(NodeRole::client);
    node.node.is_guest = node.role == NodeRole::guest;
    if (const auto plan = facts.plans.find(k.name); plan != facts.plans.end())
        follow_plan(node, plan->second);
    return &node;
}

bool enter_state(Facts& facts, Origin at, NodeState state) {
    NodeFacts* const node = facts.node(at.node);
    if (node == nullptr || node->is_removed || node->node.state == state) return false;
    node->node.state = state;
    node->since = at.time;
    if (state == NodeState::up) {
        node->node.returned = at.time;
        node->node.outcome = GuestOutcome::none;
    }
    if (state == NodeState::up || state == NodeState::paused) return true;

    // The process has ended, with all that it had in memory.
    node->quorum = {};
    node->producer.offers.clear();
    node->producer.waiting_count = 0;
    // A consumer without a group stores its own positions.
    if (!node->consumer.group.empty()) node->consumer.readings.clear();
    if (facts.zookeeper_mode_controller == at.node) facts.zookeeper_mode_controller = no_node;
    return true;
}

}  // namespace

void introduce(Facts& facts, const std::string& client, const ClientPlan& plan) {
    if (facts.plans.size() == client_plans_max) facts.plans.erase(facts.plans.begin());
    facts.plans[client] = plan;
    if (NodeFacts* const node = facts.node_named(client)) follow_plan(*node, plan);
}

bool fold(Facts& facts, Origin at, const kinds::NodeStarted& k) {
    if (at.node == no_node || !has_place_on_stage(facts, k)) return false;
    const NodeFacts* const known = facts.node(at.node);
    if (known != nullptr && !known->is_removed) return enter_state(facts, at, NodeState::up);
    NodeFacts* const node = add_node(facts, at.node, k);
    if (node != nullptr) node->since = node->node.started = at.time;
    return node != nullptr;
}

bool fold(Facts& facts, Origin at, const kinds::NodeCrashed& k) {
    const bool is_power = k.how == trace::CrashSort::power;
    return enter_state(facts, at, is_power ? NodeState::lost_power : NodeState::crashed);
}

bool fold(Facts& facts, Origin at, const kinds::NodeStopped& /*k*/) {
    return enter_state(facts, at, NodeState::stopped);
}

bool fold(Facts& facts, Origin at, const kinds::NodePaused& /*k*/) {
    return enter_state(facts, at, NodeState::paused);
}

bool fold(Facts& facts, Origin at, const kinds::NodeResumed& /*k*/) {
    return enter_state(facts, at, NodeState::up);
}

bool fold(Facts& facts, Origin at, const kinds::NodeRemoved& /*k*/) {
    NodeFacts* const node = facts.node(at.node);
    if (node == nullptr || node->is_removed) return false;
    enter_state(facts, at, NodeState::stopped);
    node->is_removed = true;
    for (auto& [name, partition] : facts.partitions) {
        if (partition.logs.erase(at.node) > 0) partition.revision = ++facts.revision;
    }
    std::erase_if(facts.cuts, [&](const auto& cut) {
        return cut.first.first == at.node || cut.first.second == at.node;
    });
    return true;
}

// A guest is hidden until its requests show its role. One that both reads and writes stands among
// the consumers, as a job does.
bool fold(Facts& facts, Origin at, const kinds::GuestRecognized& k) {
    NodeFacts* const node = facts.node(at.node);
    if (node == nullptr || !node->node.is_guest) return false;
    if (k.role == NodeRole::consumer && node->role != NodeRole::consumer) node->topic.clear();
    if (k.role == NodeRole::consumer) node->role = NodeRole::consumer;
    if (k.role == NodeRole::producer && node->role == NodeRole::guest)
        node->role = NodeRole::producer;
    if (k.group.empty()) return true;
    node->consumer.group = k.group;
    node->consumer.guest_member = k.member;
    const auto group = facts.groups.find(k.group);
    if (group != facts.groups.end() && group->second.members.contains(k.member))
        group->second.members[k.member].client = node->node.name;
    return true;
}

bool fold(Facts& facts, Origin at, const kinds::GuestExited& k) {
    NodeFacts* const node = facts.node(at.node);
    if (node == nullptr || k.cause != trace::GuestEnd::own) return false;
    const bool is_success = k.code == 0 && k.signal == 0;
    node->node.outcome = is_success ? GuestOutcome::finished : GuestOutcome::failed;
    return true;
}

bool fold(Facts& facts, Origin at, const kinds::LinkChanged& k) {
    if (!k.state.is_one_of(trace::LinkState::cut, trace::LinkState::clogged))
        return facts.cuts.erase({k.from, k.to}) > 0;
    return facts.cuts.size() < cut_directions_max &&
           facts.cuts.try_emplace({k.from, k.to}, at.time).second;
}

bool fold(Facts& facts, Origin at, const kinds::BrokerFenced& k) {
    NodeFacts* const node = facts.node(k.broker);
    if (node == nullptr || node->is_removed || node->fenced.has_value() == k.is_fenced)
        return false;
    node->fenced = k.is_fenced ? std::optional(at.time) : std::nullopt;
    return true;
}

bool fold(Facts& facts, Origin at, const kinds::RoleClaimed& k) {
    if (!trace::is_controller_path(k.path) || facts.node(at.node) == nullptr) return false;
    NodeId& controller = facts.zookeeper_mode_controller;
    if (k.state.is_one_of(trace::ClaimState::won, trace::ClaimState::found))
        return std::exchange(controller, at.node) != at.node;
    if (k.state != trace::ClaimState::resigned || controller != at.node) return false;
    controller = no_node;
    return true;
}

bool fold(Facts& facts, Origin at, const kinds::QuorumRoleChanged& k) {
    NodeFacts* const node = facts.node(at.node);
    if (node == nullptr || (k.role == trace::QuorumRole::observer && !node->is_voter)) return false;
    node->is_voter = k.role != trace::QuorumRole::observer;
    node->quorum.role = k.role;
    node->quorum.epoch = k.epoch;
    node->quorum.leader = k.leader;
    node->quorum.voted = k.voted;
    node->quorum_since = at.time;
    return true;
}

bool fold(Facts& facts, Origin at, const kinds::QuorumVoteAnswered& k) {
    NodeFacts* const node = facts.node(at.node);
    if (node == nullptr) return false;
    node->quorum.answer =
        trace::VotePicture{k.candidate, k.epoch, k.is_pre_vote, k.is_granted, at.time, {}};
    return true;
}

}  // namespace glasslog::gui::pace
