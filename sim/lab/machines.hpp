#pragma once

// Machines: a world of sim/direct that takes the steps of the laboratory. Each step becomes the
// commands of that world, so all that follows from an election is decided by the real machines.
// When a step ends, no message is in flight and no write is pending.

#include "core/base/random.hpp"
#include "sim/lab/step.hpp"
#include "sim/specification/catalogue.hpp"

#include <memory>
#include <optional>
#include <string_view>

namespace glasslog::metadata {
class LeaderChooser;
}

namespace glasslog::raft {
class VoteJudge;
}

namespace glasslog::sim {
class Stage;
}

namespace glasslog::sim::lab {

class Machines {
public:
    virtual ~Machines() = default;

    virtual std::unique_ptr<Machines> clone() const = 0;

    // Says why the step is impossible now, or would change nothing. Empty if it can be taken.
    virtual std::string_view obstacle_to(const Step& step) const = 0;

    virtual void take(const Step& step) = 0;

    // Sets the replicas and the leader, and the epoch if there is a leader.
    virtual void look(Cluster& cluster) const = 0;

    // Adds all that look() does not show, but on which the result of a later step depends.
    virtual void add_hidden_state(StableHash& hash) const = 0;

    // Adds the times of the nodes, which matter only to a rule with a clock.
    virtual void add_clocks(StableHash& /*hash*/) const {}

    // A broken invariant of a machine.
    virtual const std::optional<Finding>& finding() const = 0;

    // Shows the present state, and from then on every command. The stage must outlive the steps.
    virtual void show_on(Stage& stage) = 0;
};

// Both begin with node 1 as the leader, and all nodes in sync with it.
std::unique_ptr<Machines> partition_machines(const Setup& setup, metadata::LeaderChooser& chooser);
std::unique_ptr<Machines> quorum_machines(const Setup& setup, raft::VoteJudge& judge);

// Adds small numbers and flags, which may be negative, to a hash.
inline void add_numbers(StableHash& hash, std::initializer_list<std::int64_t> numbers) {
    for (const std::int64_t number : numbers)
        hash.add(static_cast<std::uint64_t>(number));
}

}  // namespace glasslog::sim::lab
