#pragma once

// What `glasslog group` prints, and where `glasslog group reset` moves an offset.

#include "cli/common/json.hpp"
#include "cli/common/table.hpp"
#include "core/client/admin/group_admin.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::cli {

// "orders:0,1 payments:2"
std::string partition_set_text(const client::PartitionSet& partitions);

// A partition that is assigned, or has a committed offset.
struct PartitionProgress {
    client::TopicPartition partition;
    std::optional<Offset> committed;
    std::optional<Offset> end;  // empty if the leader is not available
    // In a share group, which assigns a partition to several members, this is one of them.
    std::string member_id;
    std::optional<std::int64_t> unfinished = {};  // the lag in a share group
};

// Empty if the committed offset or the end is unknown.
std::optional<Offset> consumer_lag(const PartitionProgress& progress);

// Returns the group's partitions in sorted order, with their `end` left empty.
std::vector<PartitionProgress> progress_of(const client::GroupDescription& group,
                                           const client::CommittedOffsets& offsets);

std::string group_text(const client::GroupDescription& group,
                       const std::vector<PartitionProgress>& progress);
Json group_json(const client::GroupDescription& group,
                const std::vector<PartitionProgress>& progress);
Json group_json(const client::GroupSummary& group);

// An unknown offset is "" in a table, and null in JSON.
std::string offset_cell(std::optional<Offset> offset);
Json offset_json(std::optional<Offset> offset);

// The first and the next offset of a partition.
struct LogBounds {
    Offset start;
    Offset end;
};

// base + shift, limited to the log. `base` is not negative.
Offset shifted_within(const LogBounds& log, Offset base, std::int64_t shift);

}  // namespace glasslog::cli
