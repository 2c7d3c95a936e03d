// DiskImage, continued: changes that no process has made, and whether a process has met them.

#include "sim/world/disk/disk_image.hpp"

#include <fmt/format.h>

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

// True if the segment `name` takes the offset of the first batch that `cut` has removed. A process
// that rolls at a later offset still claims these batches.
bool takes_place_of(const Wound& cut, const std::string& name) {
    if (!name.ends_with(".log")) return true;
    const ByteView lost = cut.former_bytes.view();
    return lost.size() >= sizeof(std::int64_t) &&
           name == fmt::format("{:020}.log", load_be<std::int64_t>(lost.data()));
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

std::optional<InodeId> DiskImage::lose(const std::string& path) {
    const auto place = locate(path);
    if (!place || place->inode == nothing || place->name.empty()) return std::nullopt;
    Directory& directory = directories_.at(place->directory);
    directory.cached.erase(place->name);
    directory.durable.erase(place->name);
    for (NameChange& change : unsynced_names_) {
        std::erase_if(change, [&](const Edit& edit) {
            return edit.directory == place->directory && edit.name == place->name;
        });
    }
    std::erase_if(unsynced_names_, [](const NameChange& change) { return change.empty(); });
    return place->inode;
}

InodeId DiskImage::plant(const std::string& path, const Bytes& content) {
    const Place place = *locate(path);
    const InodeId id(++last_inode_);
    files_[id].bytes.assign(content.view().begin(), content.view().end());
    used_bytes_ += content.size();
    Directory& directory = directories_.at(place.directory);
    directory.cached[place.name] = directory.durable[place.name] = id;
    return id;
}

void DiskImage::append_hole(InodeId id, std::uint64_t bytes) {
    File& f = file(id);
    f.bytes.resize(f.bytes.size() + static_cast<std::size_t>(bytes));
    used_bytes_ += bytes;
    for (Wound& wound : wounds_) {
        if (wound.file != id || wound.sort != Wound::Sort::cut || wound.is_overwritten) continue;
        wound.sort = Wound::Sort::changed;
        wound.end = wound.begin + wound.former_bytes.size();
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

void DiskImage::add_wound(Wound wound) {
    wound.folder = locate(wound.path)->directory;
    wounds_.push_back(std::move(wound));
}

void DiskImage::overwrite_wounds(InodeId id, Wound::Sort sort, std::uint64_t from) {
    for (Wound& wound : wounds_) {
        if (wound.file != id || wound.sort != sort) continue;
        if (wound.begin >= from) wound.is_overwritten = true;
        if (sort == Wound::Sort::changed) wound.end = std::min(wound.end, from);
    }
}

// The files of a log are named by their offsets. The log has gone on without a lost one once it
// deletes that file or a later one, or writes an earlier one. It has accepted the end of a short
// one once it has looked at it, and then creates its successor. An empty file that it creates
// under the name of a lost one only keeps its place.
void DiskImage::pass_lost_files(const Place& changed, bool is_append) {
    constexpr std::size_t digit_count = 20;
    const bool is_new = is_append && changed.inode == nothing;
    const bool is_stand_in =
        is_new && std::ranges::any_of(wounds_, [&](const Wound& wound) {
            return wound.sort == Wound::Sort::missing && !wound.is_overwritten &&
                   wound.folder == changed.directory && wound.path.ends_with(changed.name);
        });
    for (Wound& wound : wounds_) {
        const std::string name = wound.path.substr(wound.path.rfind('/') + 1);
        if (wound.folder != changed.directory || name.size() <= digit_count || name.front() != '0')
            continue;
        const std::string ending = name.substr(digit_count);
        if (wound.is_overwritten || !changed.name.ends_with(ending)) continue;
        if (is_stand_in && changed.name != name) continue;
        const bool is_last = std::ranges::none_of(
            directories_.at(wound.folder).cached,
            [&](const auto& entry) { return entry.first > name && entry.first.ends_with(ending); });
        if (wound.sort == Wound::Sort::cut)
            wound.is_overwritten =
                is_new && wound.is_met && is_last && takes_place_of(wound, changed.name);
        if (wound.sort != Wound::Sort::missing) continue;
        wound.is_overwritten = is_append == (changed.name < name);
        const bool was_needed = (!is_last || wound.was_synced) && size(*wound.former_file) > 0;
        if (!is_new || changed.name != name || !was_needed) continue;
        wound.sort = Wound::Sort::changed;
        wound.file = InodeId(last_inode_);
    }
}

// The folder `copy` is about to replace that of a replica in another directory, under the name
// `path`. It takes over the wounds of the files that it has copied as they were.
void DiskImage::follow_copy(InodeId copy, const std::string& path) {
    for (Wound& wound : wounds_) {
        const std::size_t slash = wound.path.rfind('/');
        const std::string name = wound.path.substr(slash + 1);
        if (wound.is_overwritten || !is_directory(wound.folder) ||
            !wound.path.substr(0, slash).ends_with(path.substr(path.rfind('/'))))
            continue;
        const auto file_in = [&](InodeId folder) {
            const Entries& entries = directories_.at(folder).cached;
            return entries.contains(name) ? entries.at(name) : nothing;
        };
        const InodeId original = file_in(wound.folder);
        const InodeId copied = file_in(copy);
        const bool is_copied = wound.sort == Wound::Sort::missing
                                   ? original == nothing && copied == nothing
                                   : original == wound.file && copied != nothing &&
                                         file(copied).bytes == file(original).bytes;
        if (!is_copied) continue;
        wound.path = path + "/" + name;
        wound.folder = copy;
        wound.file = copied;
    }
}

void DiskImage::see_append(InodeId id, std::uint64_t position) {
    overwrite_wounds(id, Wound::Sort::cut, position);
    for (Wound& wound : wounds_) {
        if (wound.file == id && wound.former_file && position == 0) wound.is_overwritten = true;
        if (wound.sort != Wound::Sort::missing || !is_open(wound)) continue;
        for (const auto& [name, inode] : directories_.at(wound.folder).cached) {
            if (inode == id) pass_lost_files({wound.folder, name, id}, true);
        }
    }
}

bool DiskImage::is_open(const Wound& wound) const {
    if (wound.is_overwritten) return false;
    for (const std::size_t index : hidden_) {
        if (wounds_[index].fault == wound.fault) return true;
    }
    const auto place = locate(wound.path);
    return place && place->directory == wound.folder &&
           place->inode == (wound.sort == Wound::Sort::missing ? nothing : wound.file);
}

void DiskImage::toggle(Wound& wound, bool is_hidden) {
    if (wound.former_file) {
        Entries& entries = directories_.at(wound.folder).cached;
        const std::string name = wound.path.substr(wound.path.rfind('/') + 1);
        entries[name] = is_hidden ? *wound.former_file : wound.file;
        if (entries[name] == nothing) entries.erase(name);
        return;
    }
    std::vector<std::uint8_t>& bytes = file(wound.file).bytes;
    const ByteView former = wound.former_bytes.view();
    if (wound.sort == Wound::Sort::cut) {
        if (is_hidden) bytes.insert(bytes.end(), former.begin(), former.end());
        if (!is_hidden) bytes.resize(bytes.size() - former.size());
        return;
    }
    const auto count = static_cast<std::size_t>(wound.end - wound.begin);
    Bytes present = read(wound.file, wound.begin, std::min(count, former.size()));
    if (present.empty()) return;
    std::copy_n(former.data(), present.size(), bytes.data() + wound.begin);
    wound.former_bytes = std::move(present);
}

WithoutWounds::WithoutWounds(DiskImage& disk) : disk_(disk), is_outermost_(disk.hidden_.empty()) {
    for (std::size_t index = disk_.wounds_.size(); is_outermost_ && index-- > 0;) {
        if (!disk_.is_open(disk_.wounds_[index])) continue;
        disk_.toggle(disk_.wounds_[index], true);
        disk_.hidden_.push_back(index);
    }
}

WithoutWounds::~WithoutWounds() {
    for (; is_outermost_ && !disk_.hidden_.empty(); disk_.hidden_.pop_back())
        disk_.toggle(disk_.wounds_[disk_.hidden_.back()], false);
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
