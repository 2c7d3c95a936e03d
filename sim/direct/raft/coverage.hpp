#pragma once

// Coverage of runs: how often each kind of fault had an effect, and which role transitions
// occurred.

#include "core/raft/machine/state.hpp"

#include <array>
#include <cstdint>
#include <string_view>

namespace glasslog::sim::kraft {

enum class FaultEffect : std::uint8_t {
    drop,
    failure,
    duplicate,
    reorder,
    crash,
    lost_unsynced,
    restart,
    cut,
    pause,
    wipe,
    refused,
    reset,
    snapshot,
    install,
    voters_change,
    upgrade,
    resign,
};

inline constexpr std::size_t fault_effect_count = 17;

// How often each kind of fault had an effect.
using FaultEffects = std::array<std::uint64_t, fault_effect_count>;

std::string_view name_of(FaultEffect effect);

// The roles that raft::role_name() distinguishes.
enum class VisibleRole : std::uint8_t {
    unattached,
    voted,
    observer,
    prospective,
    candidate,
    follower,
    leader,
    resigned,
};

inline constexpr std::size_t visible_role_count = 8;

std::string_view name_of(VisibleRole look);

struct VisibleState {
    VisibleRole role = VisibleRole::unattached;
    LeaderEpoch epoch;
    bool knows_leader = false;
};

VisibleState visible_state(const raft::State& state);

// A role transition. `is_epoch_higher` is true if it also began a new epoch, and `knows_leader` if
// the node knows the leader afterwards.
struct Move {
    VisibleRole from = VisibleRole::unattached;
    VisibleRole to = VisibleRole::unattached;
    bool is_epoch_higher = false;
    bool knows_leader = false;
};

// How often each role transition occurred.
class Coverage {
public:
    void add_move(const VisibleState& before, const VisibleState& after) {
        ++counts_[index({before.role, after.role, after.epoch > before.epoch, after.knows_leader})];
    }

    std::uint64_t count(const Move& move) const { return counts_[index(move)]; }

    void add(const Coverage& other) {
        for (std::size_t i = 0; i < counts_.size(); ++i)
            counts_[i] += other.counts_[i];
    }

private:
    static std::size_t index(const Move& move) {
        const std::size_t pair = static_cast<std::size_t>(move.from) * visible_role_count +
                                 static_cast<std::size_t>(move.to);
        return pair * 4 + (move.is_epoch_higher ? 2U : 0U) + (move.knows_leader ? 1U : 0U);
    }

    std::array<std::uint64_t, visible_role_count * visible_role_count * 4> counts_{};
};

}  // namespace glasslog::sim::kraft
