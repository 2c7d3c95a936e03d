#pragma once

// A cluster of real processes on the stage. Neither function waits: state() and status() say how
// far the cluster is, and why it has failed.

#include "gui/stage/staged_cluster.hpp"
#include "gui/window/sources/cluster_access.hpp"

#include <memory>
#include <string>

namespace glasslog::gui {

// Starts three brokers and a controller with the topic `orders`, on the first free ports from
// `port` on. `program` is the glasslog command. The processes and their data go with the cluster,
// or with this process if it is killed.
std::unique_ptr<RealCluster> start_local_cluster(const std::string& program, int port = 9092);

// Shows any Kafka cluster, and changes nothing while `access` is locked. Its nodes and topics can
// be changed only if `glasslog up` runs it on this computer.
std::unique_ptr<RealCluster> attach_cluster(const ClusterAccess& access);

}  // namespace glasslog::gui
