// DiskImage, continued: changes that no process has made, and whether a process has met them.

#include "sim/world/disk/disk_image.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::sim {
namespace {

constexpr std::size_t version_count_max = 4;
constexpr std::size_t remembered_bytes_max = 64 << 10;
constexpr std::size_t remembered_paths_max = 4096;

// The first version stays, because it differs most from the present one.
template <typename T>
void add_version(std::vector<T>& versions, T version) {
    if (!versions.empty() && versions.back() == version) return;
    if (versions.size() == version_count_max) versions.erase(versions.begin() + 1);
    versions.push_back(std::move(version));
}

}  // namespace

bool DiskImage::rot(InodeId id, std::uint64_t position, std::uint8_t bit) {
    File& f = file(id);
    if (position >= f.bytes.size()) return false;
    std::uint8_t& byte = f.bytes[static_cast<std::size_t>(position)];
    byte = static_cast<std::uint8_t>(byte ^ (1U << (bit & 7U)));
    return true;
}

void DiskImage::zero(InodeId id, std::uint64_t begin, std::uint64_t end) {
    File& f = file(id);
    for (std::uint64_t at = begin; at < std::min<std::uint64_t>(end, f.bytes.size()); ++at)
        f.bytes[static_cast<std::size_t>(at)] = 0;
}

void DiskImage::cut(InodeId id, std::uint64_t size) {
    truncate(id, size, modified_at(id));
    sync_upto(id, changes(id));
}

bool DiskImage::lose(const std::string& path) {
    const auto place = locate(path);
    if (!place || place->inode == nothing || place->name.empty()) return false;
    Directory& directory = directories_.at(place->directory);
    directory.cached.erase(place->name);
    directory.durable.erase(place->name);
    for (NameChange& change : unsynced_names_) {
        for (Edit& edit : change) {
            if (edit.directory == place->directory && edit.name == place->name)
                edit.inode = nothing;
        }
    }
    return true;
}

void DiskImage::append_hole(InodeId id, std::uint64_t bytes) {
    File& f = file(id);
    f.bytes.resize(f.bytes.size() + static_cast<std::size_t>(bytes));
    used_bytes_ += bytes;
    for (Wound& wound : wounds_) {
        if (wound.file != id || wound.sort != Wound::Sort::cut) continue;
        wound.sort = Wound::Sort::changed;
        wound.end = f.bytes.size();
    }
}

// --- earlier contents ---------------------------------------------------------------------------

void DiskImage::remember(const std::string& path, InodeId id) {
    const auto found = files_.find(id);
    if (found == files_.end() || found->second.bytes.size() > remembered_bytes_max) return;
    if (replaced_.size() >= remembered_paths_max && !replaced_.contains(path)) return;
    const std::uint64_t unsynced = std::min(size(id), unsynced_bytes(id));
    add_version(replaced_[path], read(id, 0, static_cast<std::size_t>(size(id) - unsynced)));
}

void DiskImage::note_synced_size(File& f, std::uint64_t size) {
    add_version(f.synced_sizes, size);
}

std::vector<Bytes> DiskImage::former_contents(const std::string& path) const {
    const auto replaced = replaced_.find(path);
    std::vector<Bytes> all = replaced == replaced_.end() ? std::vector<Bytes>() : replaced->second;
    if (const auto id = find(path)) {
        for (const std::uint64_t synced : file(*id).synced_sizes)
            all.push_back(read(*id, 0, static_cast<std::size_t>(synced)));
        std::erase(all, *contents(path));
    }
    std::ranges::reverse(all);
    return all;
}

std::vector<std::string> DiskImage::former_files() const {
    std::vector<std::string> gone;
    for (const auto& [path, versions] : replaced_) {
        const auto place = locate(path);
        if (place && place->inode == nothing) gone.push_back(path);
    }
    return gone;
}

// --- wounds -------------------------------------------------------------------------------------

void DiskImage::overwrite_wounds(InodeId id, Wound::Sort sort, std::uint64_t from) {
    for (Wound& wound : wounds_) {
        if (wound.file == id && wound.sort == sort && wound.begin >= from)
            wound.is_overwritten = true;
    }
}

bool DiskImage::is_open(const Wound& wound) const {
    const auto place = locate(wound.path);
    if (!place || wound.is_overwritten) return false;
    return place->inode == (wound.sort == Wound::Sort::missing ? nothing : wound.file);
}

std::vector<FaultId> DiskImage::meet_bytes(InodeId id, std::uint64_t begin, std::uint64_t count) {
    std::vector<FaultId> met;
    for (Wound& wound : wounds_) {
        const bool overlaps =
            begin < wound.end && (begin >= wound.begin || wound.begin - begin < count);
        if (wound.file != id || wound.is_overwritten || !overlaps) continue;
        wound.is_met = true;
        met.push_back(wound.fault);
    }
    return met;
}

std::vector<FaultId> DiskImage::meet_name(const std::string& path) {
    std::vector<FaultId> met;
    for (Wound& wound : wounds_) {
        if (wound.sort == Wound::Sort::changed || !is_open(wound)) continue;
        if (wound.path != path && wound.path.substr(0, wound.path.rfind('/')) != path) continue;
        wound.is_met = true;
        met.push_back(wound.fault);
    }
    return met;
}

}  // namespace glasslog::sim
