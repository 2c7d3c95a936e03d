#pragma once

// Checker: watches one run, and reports each comparison that it makes. The checkers of this
// folder report to a Reporter, and those of an extension to its Testbed.
//
// A property that needs no checker of its own belongs into basic_checks.cpp.

#include "core/base/ids.hpp"
#include "core/base/time.hpp"
#include "core/trace/event.hpp"
#include "core/trace/kinds.hpp"
#include "sim/specification/catalogue.hpp"
#include "sim/specification/evidence.hpp"

#include <string>
#include <vector>

namespace glasslog::sim {

// Work that a server owes although no client waits for it, such as deleting an old segment.
struct Chore {
    const Property* property = nullptr;

    // Says what is left to do. The chore is done as soon as no checker lists this text.
    std::string text;
    Duration within;  // the settings let the server wait this long before it begins
    std::string partition = {};

    // The server has had such work, and has done it. This entry only counts as a comparison.
    bool is_done = false;
};

// The calls come in the middle of a node's code. So a checker may change the world, or read the
// state of a node, only in an event of its own (World::at).
class Checker {
public:
    Checker() = default;
    Checker(const Checker&) = delete;
    Checker& operator=(const Checker&) = delete;
    virtual ~Checker() = default;

    // Receives all events of the levels `log` and `state`, before the conditions see them.
    virtual void see(NodeId /*node*/, const trace::AnyKind& /*kind*/) {}

    // Receives every event, without the cost of decoding it. trace::decode<Kind> selects one kind.
    virtual void see_event(const trace::Event& /*event*/) {}

    // Called after each change of the History.
    virtual void see_history() {}

    // Called between two events, after all faults are healed. Adds the chores that are due.
    virtual void list_chores(std::vector<Chore>& /*into*/) {}

    // Called once, after all faults are healed, the nodes are idle, and the logs are read.
    virtual void conclude() {}

    // ZooKeeper's servers report their logs with the same kinds of events as Kafka's controllers,
    // so see() receives their events only if this is true.
    virtual bool watches_ensemble() const { return false; }
};

}  // namespace glasslog::sim
