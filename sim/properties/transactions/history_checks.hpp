#pragma once

// The promises of transactions that need only the History, after the audit. So they also apply to
// real clusters. The anomalies are those of Jepsen's Kafka workload.

#include "sim/history/history.hpp"

#include <string>
#include <vector>

namespace glasslog::sim {

// The first violation of a promise.
struct BrokenPromise {
    std::string promise;
    std::string text;
};

// committed: the offsets of each group at the end, as far as they are known.
using GroupPositions = std::map<std::pair<std::string, TopicPartition>, Offset>;
std::vector<BrokenPromise> check_transactions(const History& history,
                                              const GroupPositions& committed);

}  // namespace glasslog::sim
