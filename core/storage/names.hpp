#pragma once

// The files and directories in a data directory have the same names as in Kafka.

#include "core/base/ids.hpp"
#include "core/base/uuid.hpp"

#include <compare>
#include <optional>
#include <string>
#include <string_view>

namespace glasslog::storage {

struct PartitionName {
    std::string topic;
    PartitionIndex index;

    friend auto operator<=>(const PartitionName&, const PartitionName&) = default;
};

enum class SegmentFile : std::uint8_t { log, offset_index, time_index, txn_index, snapshot };

// Returns ".log", ".index", ".timeindex", ".txnindex" or ".snapshot".
std::string_view suffix(SegmentFile kind);

inline constexpr std::string_view meta_file_name = "meta.properties";
inline constexpr std::string_view partition_metadata_name = "partition.metadata";
inline constexpr std::string_view epoch_file_name = "leader-epoch-checkpoint";
inline constexpr std::string_view deleted_suffix = ".deleted";
inline constexpr std::string_view temporary_suffix = ".tmp";

// Returns a name such as "00000000000000000042.log".
std::string segment_file_name(Offset base, SegmentFile kind);

struct SegmentFileName {
    Offset base;
    SegmentFile kind = SegmentFile::log;
};

// Returns nothing if `name` is not a segment file, or has the suffix ".deleted".
std::optional<SegmentFileName> parse_segment_file_name(std::string_view name);

// Returns a name such as "orders-0".
std::string partition_directory_name(const PartitionName& name);

enum class DirectoryKind : std::uint8_t { partition, deleted, future, stray };

// Returns a name such as "orders-0.6e7d46ea27554a6ca8928ee07d8b0008-delete". A long topic name is
// truncated, so that the result has at most 255 bytes.
std::string deleted_directory_name(const PartitionName& name, const Uuid& unique);

// Returns such a name with "-future", for the copy of a partition that moves to this log directory.
std::string future_directory_name(const PartitionName& name, const Uuid& unique);

// Returns such a name with "-stray", for a partition whose topic is not in the metadata. An
// operator can remove it.
std::string stray_directory_name(const PartitionName& name, const Uuid& unique);

struct PartitionDirectoryName {
    PartitionName name;
    DirectoryKind kind = DirectoryKind::partition;
};

// Returns nothing if `name` is not the name of a partition directory.
std::optional<PartitionDirectoryName> parse_partition_directory_name(std::string_view name);

}  // namespace glasslog::storage
