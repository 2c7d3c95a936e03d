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

    // Called after the model has applied the transaction.
    void see_transaction(const zk::Transaction& transaction);

    // Called when a running broker has accepted a command with this epoch.
    void see_broker_epoch(NodeId broker, BrokerEpoch epoch);

    // Lists the registrations that no controller has answered with a command.
    void list_chores(std::vector<Chore>& into) const;

    // The clients that have written to Kafka's topics, brokers or settings.
    const std::set<NodeId>& writers() const { return writers_; }

private:
    // What one process of a broker has seen.
    struct Broker {
        std::int64_t obeyed = 0;  // the highest controller epoch
        std::set<std::int64_t> sessions;
    };

    // A registration, and the states of partitions that still trust the broker's former one.
    struct Registration {
        zk::Zxid zxid;
        std::set<std::string> outdated;
        bool is_commanded = false;
    };

    void see_registration(NodeId broker, zk::Zxid zxid);
    void see_candidates(const std::string& path, const std::string& state, bool is_new);
    void judge_registration(NodeId broker, zk::Zxid zxid);
    void see_write(const zk::Transaction& transaction, const zk::Request& write);
    void see_state(const zk::Request& write, NodeId writer, const std::string& before);

    const zk::TreeModel& model_;
    const EnsembleHistory& history_;
    Reporter report_;
    std::map<NodeId, Broker> brokers_;
    std::map<NodeId, Registration> registrations_;
    std::set<NodeId> writers_;
    std::set<std::string> states_;            // the paths of the partitions' states
    std::map<std::int64_t, NodeId> winners_;  // by controller epoch
    NodeId controller_ = no_node;             // the last broker to change /controller_epoch
};

}  // namespace glasslog::sim
