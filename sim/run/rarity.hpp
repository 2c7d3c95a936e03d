#pragma once

// Rarity: tells how unusual each event is in its run, for `chaos on event rare`. It knows no list
// of transitions, so a new kind of event takes part as soon as it is in the catalogue.
//
// Two events are alike if they have the same node, kind, words and flags. An event is rare if few
// were like it, and none of them recently. So a heartbeat soon stops counting, and of the many
// events of one election only the first of each sort counts.

#include "core/trace/event.hpp"

#include <cstdint>
#include <map>

namespace glasslog::sim {

// The weight of the first event of its sort.
inline constexpr std::uint64_t rarity_weight_max = 10'000;

struct RatedEvent {
    std::uint64_t weight = 0;
    NodeId peer = no_node;  // the receiver, if the event is a sent message
};

class Rarity {
public:
    // Called with every event of the trace, in order.
    RatedEvent see(const trace::Event& event);

private:
    struct Sightings {
        std::int64_t count = 0;
        Instant last;
    };

    std::uint64_t weigh(std::uint64_t sort, Instant time);

    std::map<std::uint64_t, Sightings> sightings_;  // by a hash of what makes events alike
};

}  // namespace glasslog::sim
