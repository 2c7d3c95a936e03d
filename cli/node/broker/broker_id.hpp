#pragma once

// The id of a broker in ZooKeeper mode whose settings have none. As in Kafka, it is the one in
// meta.properties, or else a new one above reserved.broker.max.id.

#include "core/broker/config/config.hpp"

namespace glasslog::cli {

// Checks broker.id.generation.enable and reserved.broker.max.id. Returns the latter if the broker
// needs a new id. stored: the id in meta.properties, or no_node. where: the file name, for errors.
Expected<std::optional<NodeId>, InputError> plan_broker_id(const broker::Config& config,
                                                           NodeId stored,
                                                           const std::string& where);

// Raises the version of /brokers/seqid, and returns the sum of that version and `reserved_max`.
// Blocks, and has its own session, because a node needs its id before it starts.
Expected<NodeId, IoError> generate_broker_id(const broker::Config& config, NodeId reserved_max);

}  // namespace glasslog::cli
