#pragma once

// Probe: what the laboratory is doing right now. It has no pointers, so it can lie in memory that
// two processes share. The parent then shows the progress, and if a user's function crashes or does
// not return, it still knows which call that was.

#include "sim/lab/step.hpp"

#include <array>
#include <cstdint>

namespace glasslog::sim::lab {

// How much a search has covered.
struct Coverage {
    int depth = 0;                     // All runs of up to this many steps hold.
    std::uint64_t states = 0;          // different states that the exhaustive search has reached
    std::uint64_t runs = 0;            // random runs, or those of Experiment::search
    std::uint64_t elections = 0;       // choices of a leader, and requests for a vote
    std::uint64_t questions = 0;       // to the rule
    std::uint64_t deviations = 0;      // answers that differ from those of Kafka or Raft
    std::uint64_t waits = 0;           // those of them that are `nobody`
    bool has_too_many_states = false;  // The exhaustive search has stopped at Effort::states_max.
};

struct Probe {
    // `loading` runs the initializers of the file's variables.
    enum class Call : std::uint8_t { none, loading, search, choose_leader, grant_vote, property };

    Call call = Call::none;  // the user's code that runs
    std::uint64_t call_count = 0;

    Arena arena = Arena::partition;
    List<Step, steps_max> steps;  // what the present run has done
    Cluster before;               // the last step
    Cluster after;                // for Call::property
    std::array<char, 64> property_name{};
    Election election;  // for Call::choose_leader
    Vote vote;          // for Call::grant_vote

    Coverage coverage;
};

}  // namespace glasslog::sim::lab
