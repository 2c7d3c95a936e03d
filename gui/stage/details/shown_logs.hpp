#pragma once

// What the annotators that mark the logs of brokers have in common.

#include "gui/stage/pace/facts/fold.hpp"

#include <map>
#include <utility>
#include <vector>

namespace glasslog::gui::pace {

using ReplicaName = std::pair<NodeId, PartitionName>;

// A log on the stage. It refers to the model and to the facts.
struct ShownLog {
    ReplicaName name() const { return {broker.id, log.partition}; }

    // Adds a bracket, unless the range is empty.
    void add_span(Offset first, Offset end, const Caption& caption) const;

    // Gives a faded tile to the newest records in this range that the log has had.
    void add_faded(Offset first, Offset end, const Caption& badge) const;

    const StageNode& broker;
    const StageLog& log;
    const PartitionFacts& partition;
    LogAnnotation& annotation;
};

std::vector<ShownLog> shown_logs(const Facts& facts, StageModel& model);

// Returns what an annotator keeps about the replica that an event describes, or null if that is not
// on the stage. The states of deleted partitions make way for new ones.
template <typename State, typename Kind>
State* replica_state(std::map<ReplicaName, State>& states,
                     const Facts& facts,
                     Origin at,
                     const Kind& k) {
    if (facts.partition(partition_in(k)) == nullptr || facts.node(at.node) == nullptr)
        return nullptr;
    const auto [entry, is_new] = states.try_emplace({at.node, partition_in(k)});
    if (is_new) {
        std::erase_if(states, [&](const auto& one) { return !facts.partition(one.first.second); });
    }
    return &entry->second;
}

// Removes the entries from `end` on, because other records will take their offsets. A log ends
// earlier than before after a truncation, after a power loss, and if its topic is created again.
template <typename ByOffset>
void forget_from(ByOffset& entries, const typename ByOffset::key_type& end) {
    entries.erase(entries.lower_bound(end), entries.end());
}

// Limits a set or a map that is ordered by offset to as many entries as a log has tiles.
template <typename ByOffset>
void keep_newest_tiles(ByOffset& entries) {
    while (entries.size() > tiles_max)
        entries.erase(entries.begin());
}

}  // namespace glasslog::gui::pace
