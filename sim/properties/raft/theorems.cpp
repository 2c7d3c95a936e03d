#include "sim/properties/raft/theorems.hpp"

#include <array>

namespace glasslog::sim::direct {
namespace {

constexpr std::array<TheoremName, theorem_count> theorem_names{
    {{"R1", "election_safety"},
     {"R2", "leader_append_only"},
     {"R3", "log_matching"},
     {"R4", "leader_completeness"},
     {"R5", "state_machine_safety"},
     {"R6", "vote_once"},
     {"R7", "commit_monotonic"},
     {"R8", "quorum_backed"},
     {"R9", "no_committed_truncation"},
     {"R10", "config_overlap"},
     {"R11", "linearizable_read"},
     {"R12", "snapshot_prefix"},
     {"R13", "replica_determinism"},
     {"R14", "local_sanity"},
     {"R15", "vote_durable"},
     {"R16", "voter_caught_up"},
     {"R17", "removed_leader_resigns"},
     {"R18", "lone_voter_durable"},
     {"M1", "never_two_leaders_in_same_epoch"},
     {"M2", "epoch_offset_unique"},
     {"M3", "snapshot_at_log_start"},
     {"M6", "only_committed_visible"},
     {"M7", "ready_at_epoch_start"},
     {"R-L1", "eventual_leader"},
     {"R-L2", "no_disruption"},
     {"R-L3", "progress"},
     {"R-L4", "reconfig_not_stuck"}}};

}  // namespace

TheoremName name_of(Theorem theorem) {
    return theorem_names.at(static_cast<std::size_t>(theorem));
}

std::optional<Theorem> find_theorem(std::string_view text) {
    const auto found = find_theorem_name(theorem_names, text);
    if (!found) return std::nullopt;
    return static_cast<Theorem>(*found);
}

}  // namespace glasslog::sim::direct
