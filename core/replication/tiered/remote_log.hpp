#pragma once

// RemoteLog holds the segments of one partition in the store, as __remote_log_metadata describes
// them. It does no I/O. Segments can overlap, because each replica rolls at its own offsets, and
// after an unclean election some have records that the leader has replaced. A Chain selects the
// parts that belong to one replica's history:
//
//   segments   |0 ..... 9|        |15 ......... 29|
//                    |7 ...... 19|
//   chain      |0 ..... 9|10 . 19|20 .. 24|             the replica has another epoch from 25 on

#include "core/log/epoch_cache.hpp"
#include "core/replication/partition/rules.hpp"
#include "core/replication/tiered/metadata_records.hpp"
#include "core/storage/retention.hpp"

#include <map>
#include <memory>

namespace glasslog::replication {

// The history of a replica. Offsets below its first epoch match every segment.
struct Lineage {
    log::EpochCache epochs;
    Offset log_start;
    Offset log_end;
};

// Returns the offset at which a segment leaves the lineage, or its end if it does not.
Offset matching_end(const RemoteSegment& segment, const Lineage& lineage);

// The records [from, upto) are read from this segment.
struct RemoteSpan {
    Offset from;
    Offset upto;
    RemoteSegment segment;
};

struct Chain {
    std::vector<RemoteSpan> spans;  // by offset, without overlaps; there can be holes
    Offset whole_end{0};            // where the last segment that wholly matches the lineage ends

    // Returns the index of the first span that ends above `offset`.
    std::size_t span_from(Offset offset) const;

    // The store has all records from `offset` up to the result.
    Offset covered_from(Offset offset) const;

    // Returns what retention judges: the spans below the local segments, then these. Each record
    // counts once, so a span gets its share of the bytes of its segment. If a copied segment
    // counted on both tiers, retention.bytes would delete too early (KAFKA-20732). The property
    // `tiers-complete` checks it.
    std::vector<storage::SegmentSummary> with_local(
        std::span<const storage::SegmentSummary> local) const;
};

// Holds remote.copy.lag.ms and remote.copy.lag.bytes. 0 means no lag, and -1 as much as local
// retention allows.
struct CopyLag {
    std::int64_t ms = 0;
    std::int64_t bytes = -1;
};

// True if the first of these local segments is old enough, or followed by enough bytes, to be
// copied. No lag is longer than the local retention. A timestamp in the future causes none.
bool is_copy_due(const CopyLag& lag,
                 const storage::RetentionPolicy& local,
                 std::span<const storage::SegmentSummary> segments,
                 WallTime now);

// A chain is immutable, so a read can keep it while the metadata changes.
using ChainPtr = std::shared_ptr<const Chain>;

class RemoteLog {
public:
    // Ignores a repeated record, and an update that does not lead to the segment's next state.
    void replay(RemoteRecord record);

    // The chain has only segments whose copy has finished. Otherwise a replica could delete its
    // local segment during an upload that then fails. The result is cached.
    ChainPtr chain(const Lineage& lineage, TieringRule rule = TieringRule::correct);

    // Returns the segments that are not deleted, by their id.
    const std::map<Uuid, RemoteSegment>& segments() const { return segments_; }

    RemoteState state_of(const Uuid& segment) const;

private:
    std::map<Uuid, RemoteSegment> segments_;
    ChainPtr chain_;
    Lineage lineage_;  // for which chain_ was computed
    Offset end_{0};    // no segment ends above it
};

}  // namespace glasslog::replication
