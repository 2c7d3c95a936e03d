#pragma once

// Property: one thing that must hold in a simulation, in words. The other headers of this folder
// declare all of them, and sim/properties has the code that decides whether they hold.

#include "core/base/text/phrase.hpp"

#include <cstdint>
#include <span>
#include <string_view>

namespace glasslog::sim {

// A scenario runs whole servers. The others are the direct simulations, which run machines alone.
enum class Simulation : std::uint8_t { scenario, raft, partitions, zookeeper };

// A set of simulations, with one bit for each.
using Simulations = unsigned;

constexpr Simulations only(Simulation simulation) {
    return 1U << static_cast<unsigned>(simulation);
}

inline constexpr Simulations in_scenarios = only(Simulation::scenario);
inline constexpr Simulations in_raft = only(Simulation::raft);
inline constexpr Simulations in_partitions = only(Simulation::partitions);
inline constexpr Simulations in_zookeeper = only(Simulation::zookeeper);

// What a scenario must have, or a property cannot apply to it. sim/language/applicability.cpp
// decides each need, and has the words for its absence.
enum class Need : std::uint8_t {
    nothing,
    brokers,
    several_brokers,
    quorum,       // controllers, or ZooKeeper in their place
    controllers,  // those of KRaft
    zookeeper_mode,
    ensemble,
    tiers,
    acls,
    producers,
    consumers,
    groups,
    streams,
    queues,
    dead_letters,
    transactions,
    topic_creators,
    locks,
    watchers,
    guests,
    last_guests,
};

// Each property is a constant in the namespace `property`, and its address identifies it.
struct Property {
    std::string_view name;  // in scenarios, scripts and reports: "acked-records-kept"

    Simulations checked_in = in_scenarios;

    // A name such as replication-sound that demands this property together with others.
    const Property* part_of = nullptr;

    // A part also needs what its whole needs.
    Need needs = Need::nothing;

    // Why Kafka never promises this property; empty if it does. Only a scenario that names such a
    // property checks it.
    const char* not_promised = "";

    // What must hold, for the reference page. May contain Markdown.
    const char* statement = "";

    // What has gone wrong, in a few words that a student understands. The window translates it.
    // A property that only stands for others leaves it empty.
    const char* violated = "";

    const char* source = "";  // a KIP, a thesis or an issue; may be empty

    // The property that this one repeats under another name, for the ZooKeeper ensemble.
    const Property* original = nullptr;

    constexpr bool is_checked_in(Simulation simulation) const {
        return (checked_in & only(simulation)) != 0;
    }
};

// The properties of one part of the system: a section of the reference page.
struct PropertySubject {
    const char* title;
    const char* introduction;
    std::span<const Property* const> properties;
};

}  // namespace glasslog::sim
