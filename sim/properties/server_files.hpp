#pragma once

// Sorts the files on the disk of a server into the kinds of sim/faults/file_kinds.hpp.

#include "core/client/cluster_view.hpp"
#include "sim/faults/file_kinds.hpp"
#include "sim/properties/log_files.hpp"
#include "sim/properties/replica_log.hpp"
#include "sim/world/disk/disk_image.hpp"

#include <algorithm>
#include <concepts>
#include <deque>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::sim {

// Returns the log of "data/orders-0/00000000000000000000.log", or of "data/orders-0". The folder
// can also be a copy, or wait for its deletion.
std::optional<client::TopicPartition> partition_in_path(const std::string& path);

// The file need not exist. One in a folder that no server uses has no kind.
bool is_of_kind(const DiskImage& disk, const std::string& path, const FileKind& kind);

// Returns the kind that is no group, or null.
const FileKind* kind_of_file(const DiskImage& disk, const std::string& path);

// True while a fault has left its damage in a file whose path passes the test.
bool has_open_wound(const DiskImage& disk, const std::predicate<std::string> auto& is_wanted) {
    return std::ranges::any_of(disk.wounds(), [&](const Wound& wound) {
        return is_wanted(wound.path) && disk.is_open(wound);
    });
}

// True for a segment, a snapshot of the metadata, and the whole folder of a log.
bool holds_records(const DiskImage& disk, const std::string& path);

// Returns the log that needs another replica if this file is damaged. For any other file, a server
// has a copy of its own, or can rebuild it.
std::optional<client::TopicPartition> log_that_needs(const DiskImage& disk,
                                                     const std::string& path);

// Returns nothing if a file is damaged, which the property log-intact reports.
std::vector<FileSegment> intact_segments(const DiskImage& disk, const std::string& folder);

// Returns the whole batches in the segments of the folder, up to the one that reaches `end`.
std::deque<StoredBatch> batches_in(const DiskImage& disk, const std::string& folder, Offset end);

}  // namespace glasslog::sim
