#pragma once

// DamageChecks: compares the wounds of the disks with what the servers report and repair. That
// damage costs no record and misleads no client is checked by the usual properties, because the
// PromiseModel does not excuse them.

#include "sim/checkers/checker.hpp"
#include "sim/checkers/promises/promise_model.hpp"
#include "sim/cluster/scenario_cluster.hpp"
#include "sim/faults/file_kinds.hpp"

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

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
        const FileKind* kind = nullptr;  // when it was damaged; null for a folder
        bool is_reported = false;
        bool precedes_start = false;         // a process has started with it
        bool is_opening = false;             // the running one has not opened its log yet
        bool is_only_listed = false;         // nor has it begun to recover the log
        bool is_unread_by_start = false;     // that log was opened without meeting it
        bool awaits_scrubber = false;        // or it had to list this snapshot, but not to read it
        std::uint64_t forgiven_effects = 0;  // processes that met it have ended before a report

        // The only copy of a log had synced the records below this; empty if there are others.
        std::optional<Offset> synced_end = {};
        std::optional<Uuid> topic_id = {};
    };

    void see_ensemble_log(NodeId node, const trace::AnyKind& kind);
    void see_strays(NodeId node);
    void see_wounds(NodeId node);
    void see_start(NodeId node);
    void see_found(NodeId node, const trace::kinds::DamageFound& found);
    void see_set_aside(NodeId node, const std::string& path);
    void see_repaired(NodeId node, const std::string& path);
    void see_opened(NodeId node, const TopicPartition& partition, Offset start);
    void see_recovery(NodeId node, const TopicPartition& partition, Offset from);
    void see_merged(NodeId node, const trace::kinds::SegmentsCompacted& swap);
    void see_expired(NodeId node, const trace::kinds::SegmentDeleted& deleted);
    void see_discarded(NodeId node, const TopicPartition& partition, Offset next);
    void see_end(NodeId node);
    void see_leader(NodeId node, const trace::kinds::LeaderChanged& change);
    const TrackedReplica* replica_of(NodeId node, const Wound& wound) const;
    std::uint64_t effects_of(NodeId node, const Wound& wound) const;
    bool is_scrubbed(NodeId node, const Wound& wound) const;
    bool is_report_due(NodeId node, const Wound& wound) const;
    bool is_repair_due(NodeId node, const Wound& wound) const;
    void check_last_copy(NodeId node, const Wound& wound);
    void note(const Property& property, NodeId node, const std::string& path, const char* fault);

    ScenarioCluster& cluster_;
    World& world_;
    const PromiseModel& model_;
    Reporter report_;
    std::map<NodeId, std::map<FaultId, Case>> cases_;
    std::map<NodeId, Offset> ensemble_synced_;
};

}  // namespace glasslog::sim
