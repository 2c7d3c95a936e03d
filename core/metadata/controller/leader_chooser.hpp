#pragma once

// LeaderChooser: an election rule that takes the place of choose_leader(). The election laboratory
// (sim/lab) uses it to try the rules of its users on the real controller.

#include "core/metadata/controller/partition_change.hpp"

namespace glasslog::metadata {

class LeaderChooser {
public:
    struct Occasion {
        PartitionRef partition;
        LeaderEpoch epoch;  // before the change
        std::int64_t min_isr = 1;
    };

    virtual ~LeaderChooser() = default;

    // The controller calls this for every change of a partition. The leader must be acceptable, and
    // belong to the replicas that `from` names. `own` is the result of choose_leader().
    virtual Election choose(const Occasion& occasion,
                            const Ballot& ballot,
                            const Election& own) = 0;
};

}  // namespace glasslog::metadata
