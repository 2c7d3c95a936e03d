#pragma once

// Sorts the files on the disk of a server into the kinds of sim/faults/file_kinds.hpp.

#include "core/client/cluster_view.hpp"
#include "sim/faults/file_kinds.hpp"
#include "sim/world/disk/disk_image.hpp"

#include <algorithm>
#include <concepts>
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

inline bool has_open_wound(const DiskImage& disk, const std::string& path) {
    return has_open_wound(disk, [&path](const std::string& other) { return other == path; });
}

// True if both a file and its checked copy are damaged, so that the server may refuse to start.
bool has_damaged_pair(const DiskImage& disk);

// True for a segment, a snapshot of the metadata, and the whole folder of a log.
bool holds_records(const DiskImage& disk, const std::string& path);

// The base offsets of the segments, ascending. The empty files are left out that stand in for
// deleted segments which an outdated seal lists.
std::vector<Offset> bases_without_stand_ins(const DiskImage& disk, const std::string& folder);

}  // namespace glasslog::sim
