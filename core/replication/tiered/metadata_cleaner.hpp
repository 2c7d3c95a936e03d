#pragma once

// MetadataCleaner keeps __remote_log_metadata in proportion to the segments that exist. Compaction
// cannot do that, because the order of a segment's records decides its state.
//
// The leader of each partition moves its log start to the first record of the oldest segment that
// is not deleted. Readers ignore the later records of the others. If old segments hold up much that
// could go, it first describes them again at the end:
//
//   A  b c  b c  d  d            A exists, and b, c and d are deleted
//   A  b c  b c  d  d  A
//                      A

#include "core/replication/replica_set.hpp"
#include "core/replication/tiered/metadata_topic.hpp"

namespace glasslog::replication {

class MetadataCleaner {
public:
    MetadataCleaner(const runtime::Runtime& runtime, ReplicaSet& replicas)
        : runtime_(runtime), replicas_(replicas) {}

    // Has no effect without runtime.store.
    void start();
    void stop();

private:
    void begin_round();
    void visit_next();
    bool clean(Replica& replica);
    MetadataTopic::Done then_clean();

    const runtime::Runtime& runtime_;
    ReplicaSet& replicas_;
    std::vector<std::pair<PartitionId, LeaderEpoch>> due_;  // the last one is being cleaned
    std::optional<MetadataTopic> reader_;
    int repeats_left_ = 0;
    runtime::Timer timer_;
};

}  // namespace glasslog::replication
