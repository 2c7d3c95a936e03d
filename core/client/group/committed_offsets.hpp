#pragma once

// One attempt of OffsetCommit or OffsetFetch, for members and for the admin client.

#include "core/client/group/coordinator_link.hpp"
#include "core/client/group/group_config.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>

namespace glasslog::client {

struct CommittedOffset {
    Offset offset;
    LeaderEpoch leader_epoch = no_leader_epoch;  // of the record before `offset`
};

using CommittedOffsets = std::map<TopicPartition, CommittedOffset>;

// Who commits. The default is a tool, whose commits only a group without members accepts.
struct Committer {
    std::string member_id;
    std::optional<std::string> instance_id;
    std::int32_t generation = -1;
};

// Returns the error of the first partition that has one; other partitions may be committed.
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

}  // namespace glasslog::client
