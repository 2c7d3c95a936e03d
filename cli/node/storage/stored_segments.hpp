#pragma once
// Describes the segments in the store of tiered storage by their objects alone.

#include "core/os/store/blocking_store.hpp"
#include "core/replication/tiered/metadata_records.hpp"

namespace glasslog::cli {

// Returns what replication::stored_segments() finds in the folder of the partition.
Expected<std::vector<replication::RemoteSegment>, IoError> list_stored_segments(
    os::BlockingStore& store, const replication::RemoteSegmentId::Partition& partition);

// Completes a listed segment from its indexes and its last batches. Fails with IoCode::damaged if
// these contradict each other.
Expected<void, IoError> describe_stored_segment(os::BlockingStore& store,
                                                replication::RemoteSegment& segment);

}  // namespace glasslog::cli
