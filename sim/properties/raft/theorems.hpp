#pragma once

// The theorems of sim/properties that are checked in a direct world, and the first violation. All
// checks are incremental.

#include "sim/properties/metadata/epoch_offset_unique.hpp"
#include "sim/properties/metadata/never_two_leaders_in_same_epoch.hpp"
#include "sim/properties/raft/committed_prefix.hpp"
#include "sim/properties/raft/election_safety.hpp"
#include "sim/properties/raft/log_matching.hpp"
#include "sim/properties/raft/vote_once.hpp"
#include "sim/properties/theorem_name.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace glasslog::sim::direct {

// Named like their files in sim/properties; docs/explanation/simulation.md lists their ids.
enum class Theorem : std::uint8_t {
    election_safety,
    leader_append_only,
    log_matching,
    leader_completeness,
    state_machine_safety,
    vote_once,
    commit_monotonic,
    quorum_backed,
    no_committed_truncation,
    config_overlap,
    linearizable_read,
    snapshot_prefix,
    replica_determinism,
    local_sanity,
    vote_durable,
    voter_caught_up,
    removed_leader_resigns,
    lone_voter_durable,
    never_two_leaders_in_same_epoch,
    epoch_offset_unique,
    snapshot_at_log_start,
    only_committed_visible,
    ready_at_epoch_start,
    eventual_leader,
    no_disruption,
    progress,
    reconfig_not_stuck,
};

inline constexpr std::size_t theorem_count = 27;

TheoremName name_of(Theorem theorem);

// Finds a theorem by its id or name; ignores upper and lower case.
std::optional<Theorem> find_theorem(std::string_view text);

// A set of theorems: bit i is Theorem i.
using TheoremSet = std::uint32_t;
inline constexpr TheoremSet all_theorems = (1U << theorem_count) - 1;

constexpr TheoremSet set_of(Theorem theorem) {
    return 1U << static_cast<unsigned>(theorem);
}

// A violated theorem, and the step in which it was violated.
struct Finding {
    Theorem theorem = Theorem::election_safety;
    std::string text;
    std::uint64_t event = 0;
};

// The state of all checks in one run.
struct Theorems {
    TheoremSet watched = all_theorems;
    std::optional<Finding> first;

    CommittedPrefix committed;
    ElectionSafety elections;
    NeverTwoLeadersInSameEpoch beliefs;
    VoteOnce votes;
    LogMatching logs;
    EpochOffsetUnique sent;

    // Records the first violation of a watched theorem.
    void note(Theorem theorem, std::optional<std::string> breach, std::uint64_t event) {
        if (!breach || first || (watched & set_of(theorem)) == 0) return;
        first = Finding{theorem, std::move(*breach), event};
    }
};

}  // namespace glasslog::sim::direct
