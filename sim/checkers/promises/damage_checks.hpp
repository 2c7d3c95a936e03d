#pragma once

// DamageChecks: compares the wounds of the disks with what the servers report, and with what is
// left of them at the end. It judges outcomes, and knows nothing of how recovery works. That damage
// costs no record and misleads no client is checked by the usual properties.

#include "sim/checkers/checker.hpp"
#include "sim/checkers/promises/promise_model.hpp"
#include "sim/cluster/scenario_cluster.hpp"

#include <map>
#include <string>
#include <utility>

namespace glasslog::sim {

class DamageChecks final : public Checker {
public:
    DamageChecks(ScenarioCluster& cluster, const PromiseModel& model, Reporter report)
        : cluster_(cluster), world_(cluster.world()), model_(model), report_(std::move(report)) {}

    void see(NodeId node, const trace::AnyKind& kind) override;
    void conclude() override;

    bool watches_ensemble() const override { return true; }

    // The end of a run waits for this.
    bool are_repairs_done() const;

private:
    // What is known about one wound on one machine.
    struct Case {
        bool is_noticed = false;  // the server has reported a file of the same log
        bool is_named = false;    // it has reported this file as damaged
        Offset owed_end{0};       // if it has the only copy of the log: what it had synced
    };

    bool note_report(NodeId node, const std::string& path);
    void see_wounds(NodeId node);
    void see_found(NodeId node, const trace::kinds::DamageFound& found);
    void see_leader(NodeId node, const trace::kinds::LeaderChanged& change);
    PromiseModel::Found replica_of(NodeId node, const Wound& wound) const;
    bool is_repair_due(NodeId node, const Wound& wound) const;
    void check_last_copy(NodeId node, const Wound& wound);
    void note(const Property& property, NodeId node, const std::string& path, const char* fault);

    ScenarioCluster& cluster_;
    World& world_;
    const PromiseModel& model_;
    Reporter report_;
    std::map<NodeId, std::map<FaultId, Case>> cases_;
};

}  // namespace glasslog::sim
