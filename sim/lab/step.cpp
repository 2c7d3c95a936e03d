#include "sim/lab/step.hpp"

#include <algorithm>
#include <bit>

namespace glasslog::sim::lab {
namespace {

constexpr bool is_indexed_by_action() {
    std::size_t at = 0;
    return std::ranges::all_of(action_kinds, [&](const ActionKind& kind) {
        return static_cast<std::size_t>(kind.action) == at++;
    });
}

static_assert(is_indexed_by_action());

void add_steps(const ActionKind& kind, int node_count, std::vector<Step>& steps) {
    if (kind.parties == Parties::all) return steps.push_back({.action = kind.action});
    int peer_count = kind.parties == Parties::pair ? 1 : 0;
    if (kind.parties == Parties::majority) peer_count = node_count / 2;
    const bool has_node = kind.parties != Parties::survivors;
    if (!has_node) peer_count = node_count / 2 + 1;
    for (int id = has_node ? 1 : 0; id <= (has_node ? node_count : 0); ++id) {
        // No node has the id 0, so the sets are the even numbers.
        for (unsigned peers = 0; peers < only_node(node_count + 1); peers += 2) {
            if ((peers & only_node(id)) != 0 || std::popcount(peers) != peer_count) continue;
            steps.push_back(
                {kind.action, static_cast<std::uint8_t>(id), static_cast<NodeSet>(peers)});
        }
    }
}

}  // namespace

std::vector<int> ids_in(NodeSet nodes) {
    std::vector<int> ids;
    for (int id = 1; id <= nodes_max; ++id) {
        if ((nodes & only_node(id)) != 0) ids.push_back(id);
    }
    return ids;
}

std::string name_of(const Step& step) {
    std::string name(kind_of(step.action).name);
    if (step.node != 0) name += ":" + std::to_string(step.node);
    for (const int peer : ids_in(step.peers))
        name += ":" + std::to_string(peer);
    return name;
}

Arena arena_of(const Experiment& experiment) {
    return experiment.grant_vote ? Arena::quorum : Arena::partition;
}

bool has_state(const Experiment& experiment) {
    return experiment.choose_leader.has_state() || experiment.grant_vote.has_state();
}

std::vector<Step> all_steps(const Experiment& experiment, const Setup& setup) {
    const Arena arena = arena_of(experiment);
    std::vector<Step> steps;
    for (const ActionKind& kind : action_kinds) {
        if (kind.action == Action::wait && !has_state(experiment)) continue;
        if (kind.is_in(arena) && std::ranges::count(setup.without, kind.action) == 0)
            add_steps(kind, setup.nodes, steps);
    }
    return steps;
}

}  // namespace glasslog::sim::lab
