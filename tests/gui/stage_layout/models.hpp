#pragma once

// Hand-made and random contents for the stage.

#include "gui/stage/model/stage_model.hpp"

#include <random>

namespace glasslog::gui {

struct ClusterSize {
    int brokers = 1;
    int partitions = 1;  // each topic has this many
    int replicas = 1;
    int consumers = 0;  // shared out among the groups
    int groups = 1;
    int producers = 1;
    int topics = 1;
    int voters = 1;
    int records = 6;  // in each partition
};

// Returns a healthy cluster. The brokers b1, b2, … have the ids 1, 2, …, and lead in turn. The
// first producer is "shop", the first topic "orders", and the first group "billing".
StageModel cluster_of(const ClusterSize& size);

// The log must exist.
StageLog& log_in(StageModel& model, int broker, int partition);

// Three brokers, partitions and replicas, and four consumers. A record and a copy are in flight.
StageModel textbook_model();

// A farm and a dairy deliver to one broker, from which two chefs read.
StageModel restaurant_model();

// b1 has crashed with three records that b2, the new leader, never got.
StageModel lost_records_model();

// Returns a cluster of any size in any state, with names and keys of any length.
StageModel random_model(std::mt19937& random);

}  // namespace glasslog::gui
