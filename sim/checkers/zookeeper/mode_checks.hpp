#pragma once

// ModeChecks: the properties about a controller in ZooKeeper mode. They read the trace and the
// model of the tree, and share no code with the brokers.

#include "core/trace/kinds.hpp"
#include "sim/checkers/checker.hpp"
#include "sim/history/ensemble_history.hpp"
#include "sim/properties/zookeeper/tree_model.hpp"

#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace glasslog::sim {

class ModeChecks {
public:
    ModeChecks(const zk::TreeModel& model, const EnsembleHistory& history, Reporter report)
        : model_(model), history_(history), report_(std::move(report)) {}

    void see(NodeId node, const trace::AnyKind& kind);

    // The model has just applied it.
    void see_transaction(const zk::Transaction& transaction);

    // The epoch with which a running broker has accepted a command.
    void see_broker_epoch(NodeId broker, BrokerEpoch epoch);

private:
    // What one process of a broker has seen.
    struct Broker {
        std::int64_t obeyed = 0;  // the highest controller epoch
        std::set<std::int64_t> sessions;
    };

    void see_write(const zk::Transaction& transaction, const zk::Request& write);
    void see_state(const zk::Request& write, NodeId writer, const std::string& before);

    const zk::TreeModel& model_;
    const EnsembleHistory& history_;
    Reporter report_;
    std::map<NodeId, Broker> brokers_;
    std::map<std::int64_t, NodeId> winners_;  // by controller epoch
    NodeId controller_ = no_node;             // has last changed /controller_epoch
};

}  // namespace glasslog::sim
