#include "sim/properties/server_files.hpp"

#include "core/metadata/image/image.hpp"
#include "core/protocol/batch/record_batch.hpp"
#include "core/storage/integrity/checked_copy.hpp"
#include "core/storage/integrity/seal.hpp"
#include "core/storage/names.hpp"
#include "sim/properties/log_files.hpp"

#include <algorithm>

namespace glasslog::sim {
namespace {

std::string last_name_of(const std::string& path) {
    return path.substr(path.rfind('/') + 1);
}

std::optional<FilePlace> place_of_folder(const std::string& folder) {
    const auto parsed = storage::parse_partition_directory_name(last_name_of(folder));
    if (!parsed) return FilePlace::log_directory;
    if (parsed->kind != storage::DirectoryKind::partition) return std::nullopt;
    return parsed->name.topic == metadata_topic ? FilePlace::quorum : FilePlace::partition;
}

}  // namespace

std::optional<client::TopicPartition> partition_in_path(const std::string& path) {
    for (const std::string& folder : {path.substr(0, path.rfind('/')), path}) {
        if (const auto parsed = storage::parse_partition_directory_name(last_name_of(folder)))
            return client::TopicPartition{parsed->name.topic, parsed->name.index};
    }
    return std::nullopt;
}

bool is_of_kind(const DiskImage& disk, const std::string& path, const FileKind& kind) {
    if (kind.place == FilePlace::anywhere) return kind_of_file(disk, path) != nullptr;
    const std::string folder = path.substr(0, path.rfind('/'));
    if (!path.ends_with(kind.ending) || place_of_folder(folder) != kind.place) return false;
    if (kind.age == SegmentAge::any) return true;
    const auto name = storage::parse_segment_file_name(last_name_of(path));
    const std::vector<Offset> bases = bases_in(disk, folder, storage::SegmentFile::log);
    const bool is_active = bases.empty() || (name && name->base >= bases.back());
    return is_active == (kind.age == SegmentAge::active);
}

const FileKind* kind_of_file(const DiskImage& disk, const std::string& path) {
    for (const FileKind& kind : file_kinds()) {
        if (!kind.is_group && is_of_kind(disk, path, kind)) return &kind;
    }
    return nullptr;
}

bool holds_records(const DiskImage& disk, const std::string& path) {
    if (const FileKind* const kind = kind_of_file(disk, path)) return kind->use == FileUse::records;
    return place_of_folder(path).value_or(FilePlace::log_directory) != FilePlace::log_directory;
}

std::optional<client::TopicPartition> log_that_needs(const DiskImage& disk,
                                                     const std::string& path) {
    const FileKind* const kind = kind_of_file(disk, path);
    const bool is_needed =
        holds_records(disk, path) || (kind != nullptr && kind->use == FileUse::evidence);
    return is_needed ? partition_in_path(path) : std::nullopt;
}

std::vector<FileSegment> intact_segments(const DiskImage& disk, const std::string& folder) {
    std::vector<FileSegment> segments;
    for (const Offset base : bases_in(disk, folder, storage::SegmentFile::log)) {
        segments.push_back({folder, base, ""});
        read_batches(disk, segments.back());
        if (!segments.back().fault.empty()) return {};
    }
    return segments;
}

std::deque<StoredBatch> batches_in(const DiskImage& disk, const std::string& folder, Offset end) {
    std::deque<StoredBatch> batches;
    for (const Offset base : bases_in(disk, folder, storage::SegmentFile::log)) {
        const Bytes bytes =
            *disk.contents(FileSegment{folder, base, ""}.path(storage::SegmentFile::log));
        ByteView rest = bytes.view();
        while (const auto batch = protocol::BatchView::read(rest)) {
            // What follows the end of an incomplete log may have any offset.
            if (!batches.empty() && batches.back().last + 1 >= end) return batches;
            rest = rest.subspan(batch->size());
            batches.push_back(
                {batch->base_offset(), batch->last_offset(), batch->leader_epoch(), batch->crc()});
        }
    }
    return batches;
}

}  // namespace glasslog::sim
