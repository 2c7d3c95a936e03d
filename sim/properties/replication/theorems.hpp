#pragma once

// The theorems of sim/properties that are checked in a world of partitions, and the first
// violation.

#include "sim/properties/theorem_name.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace glasslog::sim::partitions {

// Named like their files in sim/properties; docs/explanation/simulation.md lists their ids.
enum class Theorem : std::uint8_t {
    acked_record_not_lost,
    leader_candidate_complete,
    replication_quorum_superset,
    committed_records,
    prefix_after_reconcile,
    end_offset_monotonic,
    consumed_stable,
    unclean_exclusion,
    min_isr_respected,
    epoch_offset_unique,
    stale_leader_fenced,
    partition_sanity,
    controller_sanity,
    isr_heals,
    no_duplicate_in_log,
    sequence_contiguous,
    producer_state_is_a_fold,
};

inline constexpr std::size_t theorem_count = 17;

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
    Theorem theorem = Theorem::acked_record_not_lost;
    std::string text;
    std::uint64_t event = 0;
};

}  // namespace glasslog::sim::partitions
