#pragma once

// Reads the segments of a partition from a simulated disk, without the broker's recovery.

#include "core/base/uuid.hpp"
#include "core/client/cluster_view.hpp"
#include "core/log/batch_facts.hpp"
#include "core/storage/names.hpp"
#include "sim/world/disk/disk_image.hpp"

#include <optional>
#include <span>
#include <string>
#include <vector>

namespace glasslog::sim {

struct FileRecord {
    Offset offset;
    std::uint64_t key_hash = 0;    // as hash_of()
    std::uint64_t value_hash = 0;  // as hash_of(); 0 for a tombstone
    std::uint64_t headers_hash = 0;
    std::int64_t timestamp_ms = 0;

    friend bool operator==(const FileRecord&, const FileRecord&) = default;
};

struct FileBatch {
    log::BatchFacts facts;
    std::uint64_t position = 0;
    Bytes bytes;
    std::vector<FileRecord> records;
    std::string writer;  // the load in the first value: see record_value()
};

struct FileSegment {
    std::string directory;
    Offset base;
    std::string ending;  // ".cleaned" before the swap of a compaction
    std::vector<FileBatch> batches = {};
    std::string fault = {};  // why the bytes after the batches are invalid; empty: there are none

    std::string path(storage::SegmentFile kind) const;
};

// The log.dirs of a simulated server: "data", "data2", and so on.
std::vector<std::string> log_directories_on(const DiskImage& disk);

// The folder of a partition, "data2/orders-0" for "orders-0", in whichever log directory has it. A
// failed directory can keep that of a deleted topic, so the youngest one counts.
std::string folder_of(const DiskImage& disk, const std::string& partition);

// Prefers the folder with this topic id. Two reactors can create the folders of two topics with one
// name in different log directories, and that of the deleted topic can be the younger one.
std::string folder_of(const DiskImage& disk, const std::string& partition, const Uuid& topic_id);

// The topic id in a folder, if it has a readable partition.metadata.
std::optional<Uuid> topic_id_in(const DiskImage& disk, const std::string& folder);

// Reads the offset from the file `kind`-offset-checkpoint beside the folder with this topic id.
// Returns 0 if the partition is not listed.
Offset saved_offset(const DiskImage& disk,
                    std::string_view kind,
                    const client::TopicPartition& partition,
                    const Uuid& topic_id);

// The base offsets of the files of this kind, ascending.
std::vector<Offset> bases_in(const DiskImage& disk,
                             const std::string& directory,
                             storage::SegmentFile kind);

// Sets `batches` and `fault`. position: of the first batch to read.
void read_batches(const DiskImage& disk, FileSegment& segment, std::uint64_t position = 0);

// nullptr if no batch begins at `base`.
const FileBatch* find_batch(std::span<const FileSegment> segments, Offset base);

// nullptr if the batch has no record at `offset`, or is nullptr.
const FileRecord* find_record(const FileBatch* batch, Offset offset);

}  // namespace glasslog::sim
