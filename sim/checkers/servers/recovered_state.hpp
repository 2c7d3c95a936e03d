#pragma once

// Compares what a replica has derived from its files with these files, for the property
// recovery-matches-files; and the segments that it expects in the store with their records, for
// copies-match-log.

#include "core/replication/tiered/remote_log.hpp"
#include "sim/checkers/servers/replica_mirror.hpp"

#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace glasslog::sim::servers {

// What any replica of a partition has ever reached. A disk can return to an earlier state, or be
// copied to another machine, so the past of one replica would not be enough.
struct PartitionPast {
    Offset high_watermark{0};
    Offset log_start{0};
    std::set<ProducerId> expired_producers;
};

// True while a fault has left its damage in a file with records of this partition.
bool has_damaged_records(const DiskImage& disk, const std::string& partition);

// The mirror must have loaded these segments, and must not be trimmed yet.
Complaint judge_recovery(const ReplicaMirror& mirror,
                         std::span<const FileSegment> segments,
                         const PartitionPast& past,
                         const DiskImage& disk);

// Like the function in log_files.hpp, for the partition of this replica.
Offset saved_offset(const DiskImage& disk,
                    std::string_view kind,
                    const replication::Replica& replica);

// Returns the paths of the files that mark an interrupted restart of a log.
std::vector<std::string> restart_markers(const DiskImage& disk);

// Judges the log start and the high watermark of a replica that was just opened. `markers` are the
// restart_markers() from the start of its process.
Complaint judge_checkpoints(const replication::Replica& replica,
                            const PartitionPast& past,
                            std::span<const std::string> markers,
                            const DiskImage& disk);

// CopiedSegments: each segment that __remote_log_metadata has ever listed as copied. A replica may
// lag behind that topic, so a deletion does not count.
class CopiedSegments {
public:
    // Takes each batch that a leader of the topic appends.
    void add(const protocol::BatchView& batch);

    Complaint judge(const replication::RemoteSpan& span, const ReplicaMirror& mirror) const;

    const std::map<Uuid, replication::RemoteSegment>& segments() const { return segments_; }

    // True if a leader has aborted this copy, which may have continued unaware.
    bool is_abandoned(const Uuid& segment) const { return abandoned_.contains(segment); }

    // True if a leader has reported that the objects are removed.
    bool is_deleted(const Uuid& segment) const { return deleted_.contains(segment); }

private:
    std::map<Uuid, replication::RemoteSegment> segments_;
    std::set<Uuid> abandoned_;
    std::set<Uuid> deleted_;
};

}  // namespace glasslog::sim::servers
