#pragma once

// The options of a world of partitions, and the planted mistakes in it.

#include "sim/mistakes/planted_rules.hpp"
#include "sim/specification/catalogue.hpp"

namespace glasslog::sim::partitions {

inline constexpr int brokers_max = 5;
inline constexpr int partitions_max = 2;

// The replicas of each partition are at first on brokers 1 to `replicas`.
struct WorldOptions {
    int brokers = 3;
    int replicas = 3;
    int partitions = 1;
    int min_isr = 2;
    int flush = 0;                   // flush.messages; 0: the logs are not synced
    int batch_count = 2;             // batches in a response to a follower
    bool has_larger_batches = true;  // false: each batch has one record
    bool reports_logs = false;       // false: the brokers are Kafka's, whose logs nobody compares
    PlantedRules rules;
    PropertySet watched;
};

}  // namespace glasslog::sim::partitions
