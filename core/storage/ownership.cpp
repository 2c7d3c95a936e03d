// Whether a node may use a directory: it must belong to this node, its cluster and its mode.

#include "core/storage/log_directory.hpp"

#include <fmt/format.h>

namespace glasslog::storage {

std::optional<std::string> ownership_complaint(const MetaProperties& meta,
                                               const OpenDirectory& how) {
    const bool wants_zookeeper = how.format && how.format->is_of_zookeeper_mode;
    if (meta.is_of_zookeeper_mode && how.format && !wants_zookeeper) {
        return "the directory belongs to a cluster with ZooKeeper; first migrate the cluster to "
               "KRaft with Apache Kafka 3.9, or set zookeeper.connect";
    }
    if (wants_zookeeper && !meta.is_of_zookeeper_mode) {
        return "the directory belongs to a KRaft cluster; remove zookeeper.connect, or use another "
               "directory";
    }
    if (how.owner.node_id != no_node && how.owner.node_id != meta.node_id) {
        if (wants_zookeeper) {
            return fmt::format(
                "the directory belongs to broker {0}, but broker.id is {1}; give each broker its "
                "own log.dirs, or set broker.id={0}",
                meta.node_id,
                how.owner.node_id);
        }
        return fmt::format(
            "the directory belongs to node {0}, but node.id is {1}; use another directory, or set "
            "node.id={0}",
            meta.node_id,
            how.owner.node_id);
    }
    if (!how.owner.cluster_id || *how.owner.cluster_id == meta.cluster_id) return std::nullopt;
    if (wants_zookeeper) {
        return fmt::format(
            "the directory belongs to cluster {}, but ZooKeeper has cluster {}; correct "
            "zookeeper.connect, or restore the data of ZooKeeper, or use another directory",
            meta.cluster_id,
            *how.owner.cluster_id);
    }
    return fmt::format(
        "the directory belongs to cluster {}, but this node is configured for cluster {}; use "
        "another directory",
        meta.cluster_id,
        *how.owner.cluster_id);
}

}  // namespace glasslog::storage
