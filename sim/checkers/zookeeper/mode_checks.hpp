#pragma once

// ModeChecks: the theorems about a controller in ZooKeeper mode. They read the trace and the model
// of the tree, and share no code with the brokers.
//
//   M8   broker-epochs           a broker's epoch is the czxid of a znode that its process created
//   M9   controller-fencing      a broker obeys no controller after it has obeyed a later one
//   M10  partition-epoch-cas     every change of a partition's state names the version it replaces
//   M11  leader-epoch-monotonic  leader epochs never decrease, and a new leader has a higher one
//   M13  controller-exclusion    an epoch has one controller; only the latest writes a state
//   M14  producer-ids-disjoint   each block of producer ids begins after the previous one

#include "core/trace/kinds.hpp"
#include "sim/history/ensemble_history.hpp"
#include "sim/properties/zookeeper/tree_model.hpp"

#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace glasslog::sim {

using ReportViolation = std::function<void(const std::string& promise, const std::string& text)>;

// The names of all checks.
const std::vector<std::string>& zookeeper_mode_promises();

class ModeChecks {
public:
    ModeChecks(const zk::TreeModel& model, const EnsembleHistory& history, ReportViolation broken)
        : model_(model), history_(history), broken_(std::move(broken)) {}

    void see(NodeId node, const trace::AnyKind& kind);

    // The model has just applied it.
    void see_transaction(const zk::Transaction& transaction);

    // The epoch with which a running broker has accepted a command.
    void see_broker_epoch(NodeId broker, BrokerEpoch epoch);

private:
    // Of one process.
    struct Broker {
        std::int64_t obeyed = 0;  // the highest controller epoch
        std::set<std::int64_t> sessions;
    };

    void see_write(const zk::Transaction& transaction, const zk::Request& write);
    void see_state(const zk::Request& write, NodeId writer, const std::string& before);

    const zk::TreeModel& model_;
    const EnsembleHistory& history_;
    ReportViolation broken_;
    std::map<NodeId, Broker> brokers_;
    std::map<std::int64_t, NodeId> winners_;  // by controller epoch
    NodeId controller_ = no_node;             // has last changed /controller_epoch
};

}  // namespace glasslog::sim
