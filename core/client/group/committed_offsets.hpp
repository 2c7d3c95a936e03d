#pragma once

// One attempt of OffsetCommit or OffsetFetch, for members and for the admin client.

#include "core/client/group/coordinator_link.hpp"
#include "core/client/group/group_config.hpp"

namespace glasslog::client {

// Returns the error of one partition that has one; other partitions may be committed.
void commit_offsets(CoordinatorLink& link,
                    const Committer& committer,
                    const CommittedOffsets& offsets,
                    Duration timeout,
                    ClientDone<void> done);

// With an empty set: all offsets of the group. Partitions without an offset are not in the result.
void fetch_offsets(CoordinatorLink& link,
                   const PartitionSet& partitions,
                   Duration timeout,
                   ClientDone<CommittedOffsets> done);

// This overload names each topic by the id that `view` has for it, if any. The offsets have that id
// if the coordinator supports it. UNKNOWN_TOPIC_ID: either side has outdated metadata.
void fetch_offsets(CoordinatorLink& link,
                   const ClusterView& view,
                   const PartitionSet& partitions,
                   Duration timeout,
                   ClientDone<CommittedOffsets> done);

}  // namespace glasslog::client
