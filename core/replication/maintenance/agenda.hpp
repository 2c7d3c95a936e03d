#pragma once

// Agenda lists the replicas that a periodic pass must visit, and from when. A pass visits a replica
// after it has changed, or when time alone makes work due, so idle replicas cost nothing.

#include "core/base/time.hpp"
#include "core/base/unique_function.hpp"
#include "core/replication/requests.hpp"

#include <map>
#include <set>
#include <utility>

namespace glasslog::replication {

// Has at most one entry for each partition; a pass drops those of removed replicas.
class Agenda {
public:
    // Adds the partition for the next pass.
    void add(const PartitionId& id) { add_at(id, WallTime::from_milliseconds(INT64_MIN)); }

    // Adds the partition for the first pass from `when` on. An earlier entry of the partition
    // stays.
    void add_at(const PartitionId& id, WallTime when);

    // Removes and returns the entries that are due.
    std::set<PartitionId> take_due(WallTime now);

    bool has_due(WallTime now) const { return !empty() && by_time_.begin()->first <= now; }

    bool contains(const PartitionId& id) const { return by_id_.contains(id); }

    bool empty() const { return by_id_.empty(); }

private:
    std::map<PartitionId, WallTime> by_id_;
    std::set<std::pair<WallTime, PartitionId>> by_time_;
};

// Returns the first time from `now` on at which `is_due` is true, but at most a year later. It must
// stay true as time passes. The time is found by bisection, so that the rules of retention and
// compaction need no inverse.
WallTime first_due_time(WallTime now, UniqueFunction<bool(WallTime)> is_due);

}  // namespace glasslog::replication
