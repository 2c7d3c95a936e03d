#pragma once

// What the space-time diagram shows besides messages: turning points, and times of trouble.

#include "core/timeline/snapshot/snapshot.hpp"

#include <map>
#include <set>
#include <span>
#include <vector>

namespace glasslog::gui {

// Where labels compete for room, an earlier sort wins.
enum class LandmarkSort : std::uint8_t {
    violation,
    crash,
    loss,  // a log is truncated
    fault,
    leader,
    cure,
    candidacy,
    change
};

// An event that has a mark on the lane of its node, or across all lanes if it has no node.
struct Landmark {
    Instant time;
    trace::EventId event;
    NodeId node = no_node;
    LandmarkSort sort = LandmarkSort::change;
};

enum class OutageSort : std::uint8_t { down, paused, link };

// A time in which a node does not run, or its link to `peer` is cut or clogged.
struct Outage {
    Instant begin;
    Instant end = Instant::never();
    OutageSort sort = OutageSort::down;
    NodeId node = no_node;
    NodeId peer = no_node;
};

// True for a violation, and for the verdict of a run that has failed.
bool is_failure(const trace::Event& event);

// Collects both from the events of a run, in their order.
class Landmarks {
public:
    void note(const trace::Event& event);

    // Returns those from `begin` up to `end`, exclusive, in order.
    std::span<const Landmark> between(Instant begin, Instant end) const;

    // Only the first outages_max are kept, because each frame looks at all of them.
    const std::vector<Outage>& outages() const { return outages_; }

    static constexpr std::size_t outages_max = 20'000;

private:
    void add(const trace::Event& event, LandmarkSort sort);
    void note_process(const trace::Event& event, const trace::AnyKind& kind);
    void note_protocol(const trace::Event& event, const trace::AnyKind& kind);
    void begin_outage(const Outage& outage);
    bool end_outage(NodeId node, NodeId peer, Instant time);

    std::vector<Landmark> landmarks_;
    std::vector<Outage> outages_;
    std::map<std::pair<NodeId, NodeId>, std::size_t> lasting_;  // by node and peer
    std::map<trace::PartitionName, NodeId> leaders_;
    std::set<NodeId> fenced_;
};

}  // namespace glasslog::gui
