#pragma once

// Checkers: chooses the checkers that a scenario needs, and passes the run on to all of them.

#include "sim/checkers/access_checks.hpp"
#include "sim/checkers/group_checks.hpp"
#include "sim/checkers/history_check.hpp"
#include "sim/checkers/liveness_checks.hpp"
#include "sim/checkers/promises/damage_checks.hpp"
#include "sim/checkers/promises/promise_model.hpp"
#include "sim/checkers/quorum_checks.hpp"
#include "sim/checkers/replica_checks.hpp"
#include "sim/checkers/transaction_checks.hpp"
#include "sim/checkers/zookeeper/zookeeper_checks.hpp"

#include <memory>
#include <vector>

namespace glasslog::sim {

class Checkers {
public:
    struct Context {
        const Scenario& scenario;
        ScenarioCluster& cluster;
        History& history;
        ConditionEvaluator& conditions;  // must already have the groups of the scenario
        Expectations& expectations;
        HistoryChecks::OnOperation on_operation;
    };

    explicit Checkers(Context context);

    // Starts the checks that look at the cluster periodically. Called once, before the first event.
    void start_timers();

    // Begins to check the groups and the transactions, if there are any. Called again when a step
    // adds a load.
    void watch_loads();

    // Adds the checker of an extension, which must exist until the end of the run.
    void add(Checker& checker) { all_.push_back(&checker); }

    // Each of these calls the same function of all checkers.
    void see(NodeId node, const trace::AnyKind& kind);
    void see_event(const trace::Event& event);
    void see_history();
    std::vector<Chore> list_chores();
    void conclude();

    PromiseModel* promises = nullptr;  // never null

    // The end of a run asks these checkers what it has to wait for. Each is null unless the
    // scenario needs it.
    AccessChecks* access = nullptr;
    DamageChecks* damage = nullptr;
    ZooKeeperChecks* zookeeper = nullptr;
    QuorumChecks* quorum = nullptr;
    ReplicaChecks* replicas = nullptr;
    TransactionChecks* transactions = nullptr;
    GroupChecks* groups = nullptr;
    LivenessChecks* liveness = nullptr;
    HistoryChecks* anomalies = nullptr;

private:
    template <typename Checks, typename... Arguments>
    Checks* make(Arguments&&... arguments);

    Context context_;
    TransactionChecks* transaction_checks_ = nullptr;  // it follows the replicas from the start
    std::vector<std::unique_ptr<Checker>> owned_;
    std::vector<Checker*> all_;
};

}  // namespace glasslog::sim
