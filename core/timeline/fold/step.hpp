#pragma once

// Functions that rules of several families use to change a snapshot.

#include "core/timeline/snapshot/snapshot.hpp"

#include <cstdint>
#include <string>

namespace glasslog::trace {

// An event and the snapshot that it changes. Parts of the snapshot that do not exist are created.
struct Step {
    Snapshot& snapshot;
    const Event& event;

    // The node of the event.
    NodePicture& node() const;

    // Returns node() after it has set the node's state.
    NodePicture& enter(NodeState state) const;

    // The replica of a partition on the node of the event.
    ReplicaPicture& replica(const std::string& topic, PartitionIndex partition) const;

    // Closes a connection. Both ends may report this, so it may already be closed. An external
    // client whose last connection was closed is shown as stopped.
    void close_connection(std::int64_t id) const;
};

}  // namespace glasslog::trace
