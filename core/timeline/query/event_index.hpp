#pragma once

// Finds events by node, partition, kind and cause.

#include "core/timeline/snapshot/timeline.hpp"
#include "core/trace/kinds.hpp"

#include <map>
#include <string>
#include <vector>

namespace glasslog::trace {

// Positions are indexes into the events of one Timeline, ascending.
class EventIndex {
public:
    using Positions = std::vector<std::size_t>;

    // Adds the events that were appended since the last call. After Timeline::append has inserted
    // events before the end, a new index is needed.
    void update(const Timeline& timeline);

    const Positions& of_node(NodeId node) const;
    const Positions& of_partition(const PartitionName& name) const;
    const Positions& of_kind(std::uint16_t number) const;

    // The events whose first or second cause is `cause`.
    const Positions& effects_of(EventId cause) const;

private:
    std::size_t seen_ = 0;
    std::map<NodeId, Positions> nodes_;
    std::map<PartitionName, Positions> partitions_;
    std::map<std::uint16_t, Positions> kinds_;
    std::map<EventId, Positions> effects_;
};

// The partition that an event is about, if any.
std::optional<PartitionName> partition_of(const Event& event);

// What a violation, an expectation or a verdict is about; empty for other events.
kinds::Affected affected_by(const AnyKind& kind);

}  // namespace glasslog::trace
