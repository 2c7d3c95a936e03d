#include "cli/node/doctor/stored_image.hpp"

#include "core/base/internal_topics.hpp"
#include "core/metadata/image/image_records.hpp"
#include "core/metadata/image/log_entries.hpp"
#include "core/os/disk/directory_work.hpp"
#include "core/raft/snapshot_file.hpp"
#include "core/storage/names.hpp"

#include <fmt/format.h>

namespace glasslog::cli {
namespace {

std::optional<metadata::Image> image_in_snapshot(const std::string& path, raft::SnapshotId id) {
    const auto file = os::read_file(path);
    if (!file) return std::nullopt;
    const auto snapshot = raft::decode_snapshot(*file, id.epoch);
    if (!snapshot) return std::nullopt;
    auto image = metadata::image_of_snapshot(snapshot->records, {id.end, id.epoch});
    return image ? std::optional(std::move(*image)) : std::nullopt;
}

// Applies the batches that continue at `next`, and returns the offset after them.
Offset apply_segment(const std::string& path, Offset next, metadata::ImageFold& fold) {
    const auto file = os::read_file(path);
    ByteView rest = file ? file->view() : ByteView();
    while (const auto batch = protocol::BatchView::read(rest)) {
        rest = rest.subspan(batch->size());
        if (batch->base_offset() != next) continue;
        const auto entries = metadata::read_entries(*batch);
        if (!entries) break;
        for (const metadata::LogEntry& entry : *entries) {
            if (const auto* const data = std::get_if<metadata::ReplayedBatch>(&entry))
                fold.apply(data->records, data->base, data->epoch);
        }
        next = batch->last_offset() + 1;
    }
    return next;
}

}  // namespace

metadata::Image stored_image(const std::string& log_directory) {
    const std::string folder = fmt::format("{}/{}/", log_directory, metadata_partition_name);
    const auto entries = os::list_directory(folder);
    if (!entries) return {};
    std::optional<metadata::Image> start;
    for (auto entry = entries->rbegin(); entry != entries->rend() && !start; ++entry) {
        const auto name = raft::parse_snapshot_file_name(entry->name);
        if (name && name->kind == raft::SnapshotFileKind::whole && name->id.end > Offset(0))
            start = image_in_snapshot(folder + entry->name, name->id);
    }
    Offset next = start ? start->offset + 1 : Offset(0);
    metadata::ImageFold fold(std::move(start).value_or(metadata::Image()));
    for (const runtime::DirectoryEntry& entry : *entries) {
        const auto name = storage::parse_segment_file_name(entry.name);
        if (name && name->kind == storage::SegmentFile::log)
            next = apply_segment(folder + entry.name, next, fold);
    }
    return fold.image();
}

}  // namespace glasslog::cli
