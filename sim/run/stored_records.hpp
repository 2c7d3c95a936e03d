#pragma once

// Reads records from the files of simulated brokers, for the stage and for tests.

#include "core/trace/kinds.hpp"
#include "core/trace/kinds/partition.hpp"
#include "sim/history/guest_history.hpp"
#include "sim/world/world.hpp"

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <vector>

namespace glasslog::sim {

// A missing key or value is empty. `producer` and `number` name the record of a load, if it is one.
struct StoredRecord {
    Offset offset;
    LeaderEpoch leader_epoch;
    std::string key;
    std::string value;
    std::string producer;
    std::int64_t number = -1;
    Sequence sequence = no_sequence;
    bool is_tombstone = false;
};

// Returns the records in the segments of a partition, such as "orders-0", except the markers.
std::vector<StoredRecord> read_records(const DiskImage& disk, const std::string& partition);

// Emits a RecordStored for each record that a leader appends to a topic that is not internal, and a
// BatchDamaged for each of their batches that a fault changes.
class StoredRecordReporter {
public:
    StoredRecordReporter(World& world, const GuestHistory& guests)
        : world_(world), guests_(guests) {}

    // Called as the last thing that an observer does with an event, so that the records directly
    // follow their BatchAppended.
    void see(NodeId node, const trace::AnyKind& kind);

private:
    // The last epochs in which a broker has led a partition without a break, and how far they are
    // reported.
    struct Leadership {
        LeaderEpoch first_epoch = no_leader_epoch;
        LeaderEpoch last_epoch = no_leader_epoch;
        bool has_ended = true;
        Offset end{0};
        InodeId file{0};
        std::uint64_t position = 0;  // where the next batch is expected
    };

    void see_leader(NodeId node, const trace::kinds::LeaderChanged& change);
    void see_batch(NodeId node, const trace::kinds::BatchAppended& batch);
    void see_disk_fault(NodeId node);

    World& world_;
    const GuestHistory& guests_;
    std::map<std::tuple<NodeId, std::string, PartitionIndex>, Leadership> leaderships_;
    std::set<FaultId> reported_faults_;
};

}  // namespace glasslog::sim
