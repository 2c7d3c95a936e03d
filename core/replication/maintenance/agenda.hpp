#pragma once

// Agenda lists the replicas that a periodic pass must visit, and from when. A pass visits a replica
// after it has changed, or when time alone makes work due, so idle replicas cost nothing.

#include "core/base/deadlines.hpp"
#include "core/base/time.hpp"
#include "core/base/unique_function.hpp"
#include "core/replication/requests.hpp"

#include <set>

namespace glasslog::replication {

// A pass drops the entries of removed replicas.
using Agenda = Deadlines<PartitionId, WallTime>;

inline constexpr WallTime next_pass = WallTime::from_milliseconds(INT64_MIN);

// Removes and returns the entries that are due.
std::set<PartitionId> take_all_due(Agenda& agenda, WallTime now);

// Returns the first time from `now` on at which `is_due` is true, but at most a year later. It must
// stay true as time passes. The time is found by bisection, so that the rules of retention and
// compaction need no inverse.
WallTime first_due_time(WallTime now, UniqueFunction<bool(WallTime)> is_due);

}  // namespace glasslog::replication
