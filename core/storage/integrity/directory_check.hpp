#pragma once

// The rules by which the small files of a data directory are judged. They do no I/O, so that a
// starting node and `glasslog verify` share them.

#include "core/base/uuid.hpp"
#include "core/runtime/disk.hpp"
#include "core/storage/checkpoints.hpp"
#include "core/storage/integrity/checked_copy.hpp"
#include "core/storage/names.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace glasslog::storage {

inline constexpr std::string_view clean_file_name = ".kafka_cleanshutdown";

// This empty file exists while the logs of another program get their first seals. After a crash in
// that time, the logs that have none yet are not damaged.
inline constexpr std::string_view adoption_file_name = "adoption.pending";

// A log start that is too high deletes records, and one that is too low brings deleted ones back.
// If the checkpoint and its copy differ, this third file says which is right. It is written after
// them, has its own copy, and exists only once a log has had a start above 0.
inline constexpr std::string_view spare_log_starts_name = "spare-log-start-offset-checkpoint";

// A node with many partitions lists a new one here, and so need not rewrite all recovery points.
// A start adds these lines to the recovery points, and the next write of those empties this file.
inline constexpr std::string_view new_partitions_name = "new-partition-checkpoint";

enum class CheckpointKind : std::uint8_t { recovery_point, log_start, high_watermark, clean_end };

inline constexpr std::size_t checkpoint_kind_count = 4;

std::string_view checkpoint_file_name(CheckpointKind kind);

// The programs that can write to a directory.
enum class Writers : std::uint8_t {
    also_kafka,
    only_glasslog,  // so a missing seal is damage even if it was the only one
    unchecked,      // the planted mistake IntegrityRule::trusts_disk: copies are never believed
};

// Says who has last written to a data directory, from the listings of its partition folders.
struct Authorship {
    bool has_seal = false;
    bool has_unsealed_records = false;

    void add_folder(const std::vector<runtime::DirectoryEntry>& entries);

    // `entries` are those of the data directory. Kafka changes no meta.properties of an empty
    // directory, so its copy counts before there is a log.
    bool is_meta_foreign(const std::vector<runtime::DirectoryEntry>& entries) const;
};

bool has_entry_named(const std::vector<runtime::DirectoryEntry>& entries, std::string_view name);

// Returns the offsets of a checkpoint whose file differs from its copy. Either can be the outdated
// one, and a lower offset never deletes or hides a record, so each line gets the lower of the two.
// For log starts, a `spare` that equals one of the two decides.
OffsetCheckpoint safe_offsets(const Bytes& copied,
                              const Bytes& rival,
                              const std::optional<Bytes>& spare);

// True if the topic ids are equal, or differ no more than one damaged character can explain.
bool resembles(const Uuid& one, const Uuid& other);

struct TopicIdVerdict {
    std::optional<Uuid> topic_id;  // no value: only the cluster's metadata can tell
    std::string damage = {};       // what is wrong with partition.metadata, if anything
};

// `file` is the content of partition.metadata, and `sealed` the id in the seal or zero.
TopicIdVerdict judge_topic_id(const std::optional<Bytes>& file, const Uuid& sealed);

}  // namespace glasslog::storage
