#pragma once

// Plan: the few choices on which all parts of a generated scenario agree. They are its features,
// its pace and its size.
//
// A run costs about as much as it has events, however long it lasts. So all times are multiples of
// the patience or fractions of the end, and the number of batches is a budget.

#include "sim/fuzz/feature.hpp"
#include "sim/fuzz/subjects.hpp"
#include "sim/search/dice.hpp"

#include <initializer_list>
#include <optional>
#include <string_view>
#include <vector>

namespace glasslog::sim::fuzz {

// The znodes of all loads begin with this, and those of brokers do not.
inline constexpr std::string_view load_znode_prefix = "/app-";

struct Phase {
    Duration from;
    Duration to;

    Duration length() const { return to - from; }
};

struct Plan {
    Features features;
    std::optional<Feature> subject;  // only a dense scenario has one
    bool is_strict = true;           // otherwise faults and steps may leave Kafka's promises
    bool is_frozen = false;          // it ends with the frozen phase
    bool has_brokers = true;         // otherwise the cluster is only a ZooKeeper ensemble
    bool has_safe_defaults = false;  // then no flush setting weakens the durable acknowledgements
    Duration patience;               // about how long a node waits before it gives up on another
    std::vector<Phase> busy;  // steps and faults happen in these; between two, producers rest
    Duration gap;             // about the time between two batches while the cluster is busy

    bool has(Feature feature) const { return features.contains(feature); }

    bool has_any(std::initializer_list<Feature> some) const;

    Duration end() const { return busy.back().to; }

    // Makes room for a slow start of the cluster. A phase that begins at once still does so.
    void delay_by(Duration delay);

    // Few faults last longer than this.
    Duration fault_time_max() const { return patience * 3; }

    // An operator repeats a step for at most this long. Every busy phase is as long.
    Duration routine_time_max() const { return patience * 2; }

    // Returns a time after which something is given up. A healthy cluster stays well within it.
    Duration draw_timeout(Dice& dice) const;

    // Returns the interval of something that repeats throughout the run, at most 200 times. Few
    // intervals are that short, because each repetition costs time.
    Duration draw_period(Dice& dice) const;

    // Returns a time in one of the busy phases.
    Duration draw_moment(Dice& dice) const;

    // Returns a time in the second half of the last one, when the logs have a history.
    Duration draw_late_moment(Dice& dice) const;

    bool has_groups() const;

    // True if something removes records from the local logs.
    bool has_cleanup() const;
};

// The plan has the focus of the turn, and fewer other features than usual.
Plan draw_plan(Turn turn, Dice& dice);

}  // namespace glasslog::sim::fuzz
