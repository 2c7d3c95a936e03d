#pragma once

// Checks the state machines of a simulated server after every step: check_step and check_invariants
// of each partition (core/replication), of the quorum node (core/raft), of the active controller
// (core/metadata) and of each share partition (core/coordinator). A server outside the simulator
// has no such checks.

#include "core/broker/broker.hpp"
#include "sim/specification/evidence.hpp"
#include "sim/specification/property.hpp"

#include <functional>
#include <string>

namespace glasslog::sim {

// An invariant that a state machine has violated in its last step.
struct BrokenRule {
    std::string invariants;  // the name of the violation: "partition-invariants"
    std::string machine;     // "partition orders-0 on b1"
    std::string text;        // the violation: "the high watermark has decreased"
    Affected affected = {};  // the partition or the group, if the machine has one

    // The machine can keep the rule only while its cluster keeps this property.
    const Property* premise = nullptr;
};

// Sets the step observers in `rules` for the server `name`. `report` is called for each step that
// violates an invariant, while the server's code is running.
void check_machines(broker::BrokerRules& rules,
                    const std::string& name,
                    const std::function<void(const BrokenRule&)>& report);

// Returns an observer that checks only the quorum node, for a ZooKeeper server.
raft::StepObserver quorum_observer(const std::string& name,
                                   const std::function<void(const BrokenRule&)>& report);

}  // namespace glasslog::sim
