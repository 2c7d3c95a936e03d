#pragma once

// Computes the options of a node's components from its configuration.

#include "core/broker/broker.hpp"
#include "core/broker/config/config.hpp"
#include "core/metadata/driver/service.hpp"
#include "core/replication/replica_manager.hpp"
#include "core/storage/log_directory.hpp"
#include "core/zookeeper_mode/options.hpp"

namespace glasslog::broker {

// True if the configuration names KRaft controllers. Otherwise the node formats its own directory.
bool is_part_of_cluster(const Config& config);

replication::ReplicaOptions replica_options(const Config& config, const BrokerRules& rules);

// config.quorum.listeners must have the bound ports.
metadata::ServiceOptions service_options(const Config& config,
                                         const storage::OpenedDirectory& opened,
                                         const BrokerRules& rules);

// Requires config.zookeeper.
zookeeper::kafka::ModeOptions zookeeper_options(const Config& config, const BrokerRules& rules);

// Returns the feature levels that this node supports, for its registration.
std::vector<protocol::RegisteredFeature> registered_features(const BrokerRules& rules);

// With eligible leader replicas, controllers and brokers must use the same min.insync.replicas
// (KIP-966). Empty unless the file of this broker has another value than the cluster.
std::optional<std::string> ignored_min_isr_warning(const Config& config,
                                                   const metadata::Image& image);

// Returns every directory in log.dirs.
std::vector<std::string> log_directories(const Config& config);

}  // namespace glasslog::broker
