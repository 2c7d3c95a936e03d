#pragma once

// A CompactionPlan has all that one pass of compaction needs from its log. It is a copy, made when
// the pass begins.

#include "core/base/ids.hpp"
#include "core/storage/compaction/offset_map.hpp"
#include "core/storage/compaction/policy.hpp"
#include "core/storage/compaction/rule.hpp"
#include "core/storage/integrity/seal.hpp"
#include "core/storage/segment/segment.hpp"

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::storage {

// The batch from which a replica that copies the log gets the state of a producer.
struct LastBatch {
    ProducerEpoch epoch;
    Offset last_offset = no_offset;  // no_offset: this epoch has only markers
    // The last sequence below the high watermark, if batches above it can still be truncated.
    std::optional<Sequence> committed = {};
    // All batches that the state remembers, or the marker that has begun the epoch, may be
    // truncated. The last committed batch can then belong to an earlier epoch.
    bool is_committed_unknown = false;
};

struct CompactionPlan {
    std::string directory;
    std::vector<SegmentSummary> segments;  // sealed and durable, from the first one on
    CompactionRequest request;
    Offset log_start;
    DirtyRange dirty;
    bool has_expired_horizon = false;  // the pass is useful even if no record is dirty
    bool keeps_expired = false;        // for a follower; see CompactionRequest::copied_from
    // The base of the segment that holds the lowest recovery point that the checkpoint file can
    // contain. After a crash, recovery loads the producer snapshot at this offset or a later one,
    // and replays the log from there, so the markers from here on are kept.
    Offset replay_start;
    std::map<ProducerId, LastBatch> producers;
    std::uint64_t segment_bytes = 0;
    IndexLimits indexes;
    Hash128 secret{};
    CompactionRule rule = CompactionRule::correct;

    // A segment with a claim is verified against it and the epochs, because the claim of the new
    // segment would cover up its damage.
    std::map<Offset, SegmentClaim> claims;
    log::EpochCache epochs;
};

}  // namespace glasslog::storage
