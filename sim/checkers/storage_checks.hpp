#pragma once

// StorageChecks: checks the properties of files, compaction and idempotence. The files of a replica
// are compared with the uncompacted log when it is opened, before each swap of a compaction, and at
// the end.

#include "core/trace/kinds.hpp"
#include "core/trace/kinds/partition.hpp"
#include "sim/checkers/checker.hpp"
#include "sim/history/history.hpp"
#include "sim/language/scenario.hpp"
#include "sim/properties/uncompacted_log.hpp"
#include "sim/world/world.hpp"

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::sim {

class StorageChecks final : public Checker {
public:
    StorageChecks(const Scenario& scenario, World& world, const History& history, Reporter report)
        : scenario_(scenario), world_(world), history_(history), report_(std::move(report)) {}

    void see(NodeId node, const trace::AnyKind& kind) override;

    void conclude() override;

private:
    struct Replica {
        bool is_open = false;
        Offset high_watermark{0};
        Offset synced{0};
        Offset synced_max{0};          // no truncation lowers it
        std::optional<Offset> failed;  // the segment whose sync has failed in this process
        Offset local_start{0};         // from its last LocalStartMoved
        Offset log_start{0};
    };

    struct Partition {
        storage::PartitionName name;
        UncompactedLog log;
        Offset compacted_end{0};
        Offset log_start{0};  // the highest of all replicas
        NodeId leader = no_node;
        LeaderEpoch leader_epoch = no_leader_epoch;
        std::map<Offset, std::int64_t> appended_bytes;  // by base offset, committed or not
        std::map<NodeId, Replica> replicas;
    };

    // Where a violation is found.
    struct Place {
        std::string text;  // "orders-0 on b1"
        Affected affected = {};
    };

    Partition& partition(const storage::PartitionName& name);
    void see_start(NodeId node);
    void see_opened(NodeId node, Partition& where, Offset log_end);
    void see_appended(Partition& where, const trace::kinds::BatchAppended& batch);
    void see_synced(NodeId node, Partition& where, Offset upto);
    void see_log_start(NodeId node, Partition& where, Offset start);
    void see_tiers(NodeId node, const trace::AnyKind& kind);
    void check_store(const Partition& where, Offset start);
    void check_tiered_retention(NodeId node, const Partition& where, Offset before);
    void see_failure(NodeId node, const trace::kinds::DiskFailed& failure);
    void see_swap(NodeId node, Partition& where, const trace::kinds::SegmentsCompacted& swap);
    std::vector<FileSegment> segments_below(NodeId node, const Partition& where, Offset end);
    Offset inspect(NodeId node,
                   const Partition& where,
                   std::vector<FileSegment> segments,
                   Offset end);
    void conclude_producers();
    void conclude_tables();
    void note(const Property& property, const Place& where, const std::optional<std::string>& text);
    std::string folder(NodeId node, const Partition& where) const;
    Place place(NodeId node, const Partition& where) const;

    const Scenario& scenario_;
    World& world_;
    const History& history_;
    Reporter report_;
    std::map<storage::PartitionName, Partition> partitions_;
};

}  // namespace glasslog::sim
