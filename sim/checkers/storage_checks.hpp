#pragma once

// StorageChecks: checks the properties of files, compaction and idempotence. The files of a replica
// are compared with the uncompacted log of the PromiseModel when it is opened, before the swap of a
// compaction, and at the end.

#include "core/trace/kinds.hpp"
#include "core/trace/kinds/partition.hpp"
#include "sim/checkers/checker.hpp"
#include "sim/checkers/promises/promise_model.hpp"
#include "sim/cluster/scenario_cluster.hpp"
#include "sim/history/history.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace glasslog::sim {

class StorageChecks final : public Checker {
public:
    StorageChecks(ScenarioCluster& cluster,
                  const History& history,
                  const PromiseModel& model,
                  Reporter report)
        : cluster_(cluster),
          world_(cluster.world()),
          history_(history),
          model_(model),
          report_(std::move(report)) {}

    void see(NodeId node, const trace::AnyKind& kind) override;

    void conclude() override;

private:
    using Found = PromiseModel::Found;

    void see_start(NodeId node, bool is_clean);
    void see_opened(Found found);
    void see_synced(Found found);
    void see_swap(Found found, const trace::kinds::SegmentsCompacted& swap);
    bool is_inspection_due(Found found);
    std::vector<FileSegment> segments_below(Found found, Offset end);
    Offset inspect(Found found, std::vector<FileSegment> segments, Offset end);
    void inspect_compaction(Found found, ReplicaFiles files);
    void conclude_producers();
    void conclude_table(const LoadSpec& load, const TrackedPartition& partition);
    std::string folder(Found found) const;
    void note(const Property& property, Found found, const std::optional<std::string>& text);
    void note(const Property& property,
              const TrackedPartition& partition,
              std::optional<Evidence> evidence);

    ScenarioCluster& cluster_;
    World& world_;
    const History& history_;
    const PromiseModel& model_;
    Reporter report_;

    // The committed batches at the last inspected swap, by the serial of a partition and a machine.
    std::map<std::pair<std::int64_t, NodeId>, std::size_t> inspected_counts_;
};

}  // namespace glasslog::sim
