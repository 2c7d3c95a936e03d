#include "sim/properties/server_files.hpp"

#include "core/metadata/image/image.hpp"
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

bool has_damaged_pair(const DiskImage& disk) {
    return has_open_wound(disk, [&disk](const std::string& path) {
        return has_open_wound(disk, path + std::string(storage::copy_suffix));
    });
}

bool holds_records(const DiskImage& disk, const std::string& path) {
    if (const FileKind* const kind = kind_of_file(disk, path)) return kind->use == FileUse::records;
    return place_of_folder(path).value_or(FilePlace::log_directory) != FilePlace::log_directory;
}

std::vector<Offset> bases_without_stand_ins(const DiskImage& disk, const std::string& folder) {
    std::vector<Offset> bases = bases_in(disk, folder, storage::SegmentFile::log);
    const auto is_old_seal = [&](const Wound& wound) {
        return wound.former_file &&
               wound.path == folder + "/" + std::string(storage::seal_file_name);
    };
    const auto has_bytes = [&](Offset base) {
        return !disk.contents(FileSegment{folder, base, ""}.path(storage::SegmentFile::log))
                    ->empty();
    };
    if (!bases.empty() && std::ranges::any_of(disk.wounds(), is_old_seal))
        bases.erase(bases.begin(), std::find_if(bases.begin(), bases.end() - 1, has_bytes));
    return bases;
}

}  // namespace glasslog::sim
