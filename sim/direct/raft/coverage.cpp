#include "sim/direct/raft/coverage.hpp"

#include "core/base/check.hpp"

namespace glasslog::sim::kraft {
namespace {

constexpr std::array<std::string_view, fault_effect_count> fault_effect_names{{"drop",
                                                                               "failure",
                                                                               "duplicate",
                                                                               "reorder",
                                                                               "crash",
                                                                               "lost-unsynced",
                                                                               "restart",
                                                                               "cut",
                                                                               "pause",
                                                                               "wipe",
                                                                               "refused",
                                                                               "reset",
                                                                               "snapshot",
                                                                               "install",
                                                                               "voters-change",
                                                                               "upgrade",
                                                                               "resign"}};

constexpr std::array<std::string_view, visible_role_count> visible_role_names{{"unattached",
                                                                               "voted",
                                                                               "observer",
                                                                               "prospective",
                                                                               "candidate",
                                                                               "follower",
                                                                               "leader",
                                                                               "resigned"}};

VisibleRole visible_role(const raft::State& state) {
    switch (state.role) {
        case raft::Role::unattached:
            if (!state.is_voter()) return VisibleRole::observer;
            return state.voted.id == no_node ? VisibleRole::unattached : VisibleRole::voted;
        case raft::Role::prospective:
            return VisibleRole::prospective;
        case raft::Role::candidate:
            return VisibleRole::candidate;
        case raft::Role::follower:
            return state.is_voter() ? VisibleRole::follower : VisibleRole::observer;
        case raft::Role::leader:
            return VisibleRole::leader;
        case raft::Role::resigned:
            return VisibleRole::resigned;
    }
    UNREACHABLE("role {}", static_cast<int>(state.role));
}

}  // namespace

std::string_view name_of(FaultEffect effect) {
    return fault_effect_names.at(static_cast<std::size_t>(effect));
}

std::string_view name_of(VisibleRole look) {
    return visible_role_names.at(static_cast<std::size_t>(look));
}

VisibleState visible_state(const raft::State& state) {
    return {visible_role(state), state.epoch, state.leader != no_node};
}

}  // namespace glasslog::sim::kraft
