#pragma once

// Decides for guests the properties that compare what clients have sent and received with the
// committed logs. Each function reports its comparisons, and its worst violation for each guest.

#include "sim/history/history.hpp"
#include "sim/properties/uncompacted_log.hpp"
#include "sim/specification/evidence.hpp"

#include <map>

namespace glasslog::sim {

// The committed logs of the partitions that exist at the end of a run.
using CommittedLogs = std::map<TopicPartition, const UncompactedLog*>;

// Checks acked-records-kept and written-once.
void check_guest_writes(const History& history, const CommittedLogs& logs, const Reporter& report);

// Checks consumed-in-order. A library chooses its own positions, so only the records are compared.
void check_guest_reads(const History& history, const CommittedLogs& logs, const Reporter& report);

// Checks at-least-once for a group whose members are all guests: they have fetched each record
// between the position at which they began and their highest commit.
void check_guest_commits(const History& history, const std::string& group, const Reporter& report);

}  // namespace glasslog::sim
