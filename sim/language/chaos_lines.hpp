#pragma once

// The `chaos` lines of a parsed scenario. The grammar: docs/reference/scenario-language.md, "Random
// faults".

#include "sim/language/steps.hpp"

#include <array>

namespace glasslog::sim {

// After a random fault has ended, its node counts as faulty for this long.
inline constexpr Duration settling_time = Duration::seconds(1);

// After `chaos on`, these words stand for the sending of a message of one API.
inline constexpr std::string_view request_word = "request";
inline constexpr std::string_view response_word = "response";

// One kind of random fault: `crash 0.2/s ..2s`.
struct ChaosKind {
    const FaultKind* fault = nullptr;
    std::int64_t per_thousand_seconds = 0;  // 0 in a line with an event
    Duration lasting_min;
    Duration lasting_max = Duration::seconds(1);
    bool is_past_timeout = false;  // it outlasts one of timeouts_of(), whatever the two above say
};

// The nodes that a line strikes.
enum class ChaosTargets : std::uint8_t {
    controllers,
    ensemble,
    brokers,
    servers,
    clients,
    members,
    guests,
    all
};

constexpr auto spellings(ChaosTargets) {
    return std::array{"controllers",
                      "ensemble",
                      "brokers",
                      "servers",
                      "clients",
                      "members",
                      "guests",
                      "all"};
}

constexpr bool are_loads(ChaosTargets targets) {
    return targets == ChaosTargets::clients || targets == ChaosTargets::members;
}

// Faults from `from` to `to`: at random times, or at nodes that have just had an event.
struct Chaos {
    Duration from;
    Duration to = Duration::max();  // without a limit: until the end of the scenario
    bool is_swarm = false;          // each seed omits some kinds; on messages, the whole line
    bool is_paired = false;         // a fault is often followed by the same one on another node
    bool is_together = false;       // each strike hits `at_most` targets at the same instant
    bool is_varied = false;         // the arguments of each fault are drawn
    std::string event;              // one of event_words(); empty: at random times
    std::int16_t api_key = -1;      // is used if `event` is request_word or response_word
    bool is_once = false;           // a line on messages causes at most one fault
    std::int64_t percent = 0;       // the share of these events that cause a fault
    std::vector<ChaosKind> kinds;
    ChaosTargets targets = ChaosTargets::servers;
    std::int64_t at_most = 1;  // targets that may be faulty at a time: the fault budget
};

// `chaos at 3.2s crash b1 for 1s`: a random fault, written down. Unlike a step, it is skipped if
// its node is down, or if it would exceed the fault budget.
struct TimedFault {
    Duration time;
    FaultStep step;
};

}  // namespace glasslog::sim
