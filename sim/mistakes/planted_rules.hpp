#pragma once

// PlantedRules: all the switches that a planted mistake can set.

#include "core/coordinator/group/machine/rules.hpp"
#include "core/coordinator/transaction/machine/options.hpp"
#include "core/metadata/controller/rules.hpp"
#include "core/raft/rules.hpp"
#include "core/replication/partition/rules.hpp"
#include "core/storage/partition_log/partition_log.hpp"
#include "core/zookeeper/rules.hpp"
#include "core/zookeeper_mode/rules.hpp"

namespace glasslog::sim {

// The defaults are the correct protocols. Each simulation passes on the members for the machines
// that it runs. A real broker has no way to change them.
struct PlantedRules {
    storage::StorageRules storage = {};
    replication::Rules replication = {};
    raft::Rules quorum = {};  // among KRaft's controllers
    metadata::Rules controller = {};
    coordinator::Rules groups = {};
    coordinator::transaction::Rules transactions = {};
    zookeeper::kafka::Rules zookeeper_mode = {};
    zookeeper::Rules ensemble = {};
    raft::Rules ensemble_quorum = {};  // among ZooKeeper's servers

    // These two are mistakes of the simulated clients of ZooKeeper.
    bool ignores_lock_tokens = false;
    bool wakes_all_waiters = false;
};

}  // namespace glasslog::sim
