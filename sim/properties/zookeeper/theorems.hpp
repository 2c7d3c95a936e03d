#pragma once

// The theorems of an ensemble and its clients. Z1 and Z3 are theorems of Raft here: vote_durable
// and quorum_backed.

#include "sim/properties/theorem_name.hpp"

#include <array>
#include <cstdint>
#include <string>

namespace glasslog::sim::zk {

// Named like their files; docs/explanation/simulation.md describes them.
enum class Theorem : std::uint8_t {
    history_contiguous,
    ephemeral_iff_session,
    session_monotonic,
    watch_before_value,
    lock_exclusion,
    replies_match_model,
    no_early_expiry,
    ensemble_serves,
    controller_fencing,
    controller_exclusion,
};

inline constexpr std::size_t theorem_count = 10;

inline constexpr std::array<TheoremName, theorem_count> theorem_names{
    {{"Z2", "history_contiguous"},
     {"Z4", "ephemeral_iff_session"},
     {"Z5", "session_monotonic"},
     {"Z6", "watch_before_value"},
     {"Z7", "lock_exclusion"},
     {"Z8", "replies_match_model"},
     {"Z9", "no_early_expiry"},
     {"Z-L1", "ensemble_serves"},
     {"M9", "controller_fencing"},
     {"M13", "controller_exclusion"}}};

constexpr TheoremName name_of(Theorem theorem) {
    return theorem_names.at(static_cast<std::size_t>(theorem));
}

// A set of theorems: bit i is Theorem i.
using TheoremSet = std::uint32_t;
inline constexpr TheoremSet all_theorems = (1U << theorem_count) - 1;

constexpr TheoremSet set_of(Theorem theorem) {
    return 1U << static_cast<unsigned>(theorem);
}

// A violated theorem. event: the step of a direct simulation.
struct Finding {
    Theorem theorem = Theorem::history_contiguous;
    std::string text;
    std::uint64_t event = 0;
};

}  // namespace glasslog::sim::zk
