#include "sim/world/disk/disk_image.hpp"

#include "core/base/check.hpp"
#include "core/base/random.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace glasslog::sim {
namespace {

constexpr InodeId root{1};

// Removes the first name from the path, and returns it. The result is empty at the end of the path.
std::string_view take_path_name(std::string_view& path) {
    while (!path.empty()) {
        const std::string_view name = path.substr(0, path.find('/'));
        path.remove_prefix(std::min(name.size() + 1, path.size()));
        if (!name.empty() && name != ".") return name;
    }
    return {};
}

// Returns the first byte of `copy` that is still damaged as in `original`, or else its size.
std::uint64_t first_unrepaired(DiskImage& disk, InodeId original, InodeId copy) {
    const Bytes present = disk.read(copy, 0, SIZE_MAX);
    const Bytes damaged = disk.read(original, 0, SIZE_MAX);
    const WithoutWounds without(disk);
    const Bytes sound = disk.read(original, 0, SIZE_MAX);
    std::size_t first = present.size();
    if (damaged.size() != present.size() || sound.size() != present.size()) return first;
    for (std::size_t at = first; at-- > 0;) {
        if (present.view()[at] != damaged.view()[at]) break;
        if (present.view()[at] != sound.view()[at]) first = at;
    }
    return first;
}

// A repair that finds only the first damaged batches copies the others as they are. The rest of
// each wound then belongs to the copy.
void follow_repair(DiskImage& disk, std::vector<Wound>& wounds, InodeId original, InodeId copy) {
    const auto is_planted = [&](const Wound& wound) {
        return wound.file == original && wound.former_file && !wound.is_overwritten;
    };
    const std::uint64_t first = first_unrepaired(disk, original, copy);
    if (first == disk.size(copy) || std::ranges::any_of(wounds, is_planted)) return;
    for (Wound& wound : wounds) {
        if (wound.file != original || wound.sort != Wound::Sort::changed || wound.is_overwritten ||
            wound.end <= first)
            continue;
        const auto repaired = static_cast<std::size_t>(first - std::min(first, wound.begin));
        wound.file = copy;
        wound.begin += repaired;
        wound.former_bytes =
            wound.former_bytes.slice(repaired, wound.former_bytes.size() - repaired);
    }
}

// The wound of an outdated file covers all of it, although only a part may differ from the file
// that it has replaced. A truncation that removes every such byte leaves nothing to repair.
void follow_truncation(DiskImage& disk, std::vector<Wound>& wounds, InodeId id, std::size_t size) {
    const auto keeps_only_sound_bytes = [&](const std::string& path) {
        const WithoutWounds without(disk);
        const auto sound = disk.find(path);
        return sound && disk.read(*sound, 0, size) == disk.read(id, 0, size);
    };
    for (Wound& wound : wounds) {
        if (wound.file != id || !wound.former_file || !disk.is_open(wound)) continue;
        wound.is_overwritten = keeps_only_sound_bytes(wound.path);
    }
}

std::size_t inode_index(InodeId id) {
    return static_cast<std::size_t>(id.value());
}

Unexpected<IoError> error(IoCode code, const std::string& path, std::string detail = {}) {
    return Unexpected{IoError{code, path, 0, std::move(detail)}};
}

}  // namespace

DiskImage::DiskImage() {
    directories_[root];
}

DiskImage::File& DiskImage::file(InodeId id) {
    const auto found = files_.find(id);
    CHECK(found != files_.end(), "inode {}", id);
    return found->second;
}

const DiskImage::File& DiskImage::file(InodeId id) const {
    const auto found = files_.find(id);
    CHECK(found != files_.end(), "inode {}", id);
    return found->second;
}

// --- names --------------------------------------------------------------------------------------

Expected<DiskImage::Place, IoError> DiskImage::locate(const std::string& path) const {
    std::string_view rest = path;
    std::string_view name = take_path_name(rest);
    if (name.empty()) return Place{nothing, "", root};
    for (InodeId at = root;;) {
        const Entries& entries = directories_.at(at).cached;
        const auto found = entries.find(name);
        const InodeId inode = found == entries.end() ? nothing : found->second;
        const std::string_view next = take_path_name(rest);
        if (next.empty()) return Place{at, std::string(name), inode};
        if (!is_directory(inode)) return error(IoCode::not_found, path);
        at = inode;
        name = next;
    }
}

Expected<InodeId, IoError> DiskImage::directory_at(const std::string& path) const {
    const Place place = TRY(locate(path));
    if (!is_directory(place.inode)) return error(IoCode::not_found, path);
    return place.inode;
}

void DiskImage::apply(NameChange change) {
    for (const Edit& edit : change) {
        for (Wound& wound : wounds_) {
            if (wound.sort == Wound::Sort::missing && wound.folder == edit.directory &&
                wound.path.ends_with("/" + edit.name))
                wound.is_overwritten = true;
        }
        Entries& entries = directories_.at(edit.directory).cached;
        if (edit.inode == nothing) {
            entries.erase(edit.name);
        } else {
            entries[edit.name] = edit.inode;
        }
    }
    unsynced_names_.push_back(std::move(change));
}

Expected<InodeId, IoError> DiskImage::open(const std::string& path, runtime::OpenMode mode) {
    const Place place = TRY(locate(path));
    if (is_directory(place.inode)) return error(IoCode::failed, path, "is a directory");
    const bool exists = place.inode != nothing;
    const bool may_create =
        mode == runtime::OpenMode::create || mode == runtime::OpenMode::create_or_append;
    if (exists && mode == runtime::OpenMode::create) return error(IoCode::exists, path);
    if (!exists && !may_create) return error(IoCode::not_found, path);
    if (exists) return place.inode;
    const InodeId id(++last_inode_);
    files_[id];
    pass_lost_files(place, true);
    apply({{place.directory, place.name, id}});
    return id;
}

Expected<void, IoError> DiskImage::rename(const std::string& from, const std::string& to) {
    const Place source = TRY(locate(from));
    const Place target = TRY(locate(to));
    pass_lost_files(source, false);
    if (source.inode == nothing || source.inode == root) return error(IoCode::not_found, from);
    if (target.inode == root) return error(IoCode::exists, to);
    if (source.inode == target.inode) return {};
    if (target.inode != nothing && is_directory(target.inode)) {
        if (!is_directory(source.inode) || !directories_.at(target.inode).cached.empty()) {
            return error(IoCode::exists, to);
        }
    }
    remember(to, target.inode);
    if (from.ends_with(".repair.tmp") && target.inode != nothing)
        follow_repair(*this, wounds_, target.inode, source.inode);
    if (from.ends_with("-future") && is_directory(source.inode)) follow_copy(source.inode, to);
    apply(
        {{source.directory, source.name, nothing}, {target.directory, target.name, source.inode}});
    return {};
}

Expected<void, IoError> DiskImage::remove(const std::string& path) {
    const Place place = TRY(locate(path));
    pass_lost_files(place, false);
    if (place.inode == nothing || place.inode == root) return error(IoCode::not_found, path);
    if (is_directory(place.inode) && !directories_.at(place.inode).cached.empty()) {
        return error(IoCode::failed, path, "the directory is not empty");
    }
    // Only the marker of a clean shutdown, which is a hidden file, is removed and created again.
    if (place.name.starts_with('.')) remember(path, place.inode);
    apply({{place.directory, place.name, nothing}});
    return {};
}

Expected<void, IoError> DiskImage::make_directory(const std::string& path) {
    std::string so_far;
    std::string_view rest = path;
    for (auto name = take_path_name(rest); !name.empty(); name = take_path_name(rest)) {
        so_far += '/';
        so_far += name;
        const Place place = TRY(locate(so_far));
        if (is_directory(place.inode)) continue;
        if (place.inode != nothing) return error(IoCode::exists, so_far, "is a file");
        const InodeId id(++last_inode_);
        directories_[id];
        apply({{place.directory, place.name, id}});
    }
    return {};
}

Expected<void, IoError> DiskImage::sync_directory(const std::string& path) {
    const InodeId id = TRY(directory_at(path));
    bool removed = false;
    std::erase_if(unsynced_names_, [&](const NameChange& change) {
        const bool covered =
            std::ranges::any_of(change, [&](const Edit& edit) { return edit.directory == id; });
        if (!covered) return false;
        for (const Edit& edit : change) {
            const auto directory = directories_.find(edit.directory);
            if (directory == directories_.end()) continue;
            removed = true;
            if (edit.inode == nothing) {
                directory->second.durable.erase(edit.name);
            } else {
                directory->second.durable[edit.name] = edit.inode;
            }
        }
        return true;
    });
    if (removed) collect_garbage();
    return {};
}

Expected<std::vector<runtime::DirectoryEntry>, IoError> DiskImage::list(
    const std::string& path) const {
    const InodeId id = TRY(directory_at(path));
    const Entries& entries = directories_.at(id).cached;
    std::vector<runtime::DirectoryEntry> out;
    out.reserve(entries.size());
    for (const auto& [name, inode] : entries) {
        const bool directory = is_directory(inode);
        out.push_back({name, directory, directory ? 0 : file(inode).bytes.size()});
    }
    return out;
}

std::optional<InodeId> DiskImage::find(const std::string& path) const {
    const auto place = locate(path);
    if (!place || !files_.contains(place->inode)) return std::nullopt;
    return place->inode;
}

// --- contents -----------------------------------------------------------------------------------

void DiskImage::append(InodeId id, const Payload& payload, WallTime now) {
    append_part(id, payload, payload.size());
    file(id).modified = now;
}

void DiskImage::append_part(InodeId id, const Payload& payload, std::uint64_t bytes) {
    File& f = file(id);
    const std::uint64_t begin = f.bytes.size();
    std::uint64_t left = std::min<std::uint64_t>(bytes, payload.size());
    for (const Bytes& part : payload.parts()) {
        const std::uint64_t take = std::min<std::uint64_t>(left, part.size());
        f.bytes.insert(f.bytes.end(), part.data(), part.data() + take);
        left -= take;
    }
    used_bytes_ += f.bytes.size() - begin;
    if (f.bytes.size() > begin) see_append(id, begin);
    ++f.changes;
    f.unsynced.push_back({true, begin, f.bytes.size(), {}});
}

void DiskImage::truncate(InodeId id, std::uint64_t size, WallTime now) {
    File& f = file(id);
    CHECK(size <= f.bytes.size(), "to {} of {}", size, f.bytes.size());
    follow_truncation(*this, wounds_, id, static_cast<std::size_t>(size));
    const auto cut = f.bytes.begin() + static_cast<std::ptrdiff_t>(size);
    ++f.changes;
    std::vector<std::uint8_t> removed(cut, f.bytes.end());
    for (Range& range : f.missing) {
        for (std::uint64_t at = std::max(range.begin, size); at < range.end; ++at)
            removed[static_cast<std::size_t>(at - size)] = 0;
        range.end = std::min(range.end, size);
    }
    std::erase_if(f.missing, [](const Range& range) { return range.begin >= range.end; });
    f.unsynced.push_back({false, size, f.bytes.size(), std::move(removed)});
    used_bytes_ -= f.bytes.size() - size;
    f.bytes.erase(cut, f.bytes.end());
    f.modified = now;
    std::erase_if(f.synced_sizes, [size](std::uint64_t synced) { return synced > size; });
    overwrite_wounds(id, Wound::Sort::changed, size);
    overwrite_wounds(id, Wound::Sort::cut, size);
}

Bytes DiskImage::read(InodeId id, std::uint64_t position, std::size_t max) const {
    const File& f = file(id);
    if (position >= f.bytes.size()) return {};
    const auto begin = static_cast<std::size_t>(position);
    return Bytes::copy_of(ByteView(f.bytes).subspan(begin, std::min(max, f.bytes.size() - begin)));
}

std::uint64_t DiskImage::size(InodeId id) const {
    return file(id).bytes.size();
}

WallTime DiskImage::modified_at(InodeId id) const {
    return file(id).modified;
}

std::uint64_t DiskImage::changes(InodeId id) const {
    return file(id).changes;
}

void DiskImage::sync_upto(InodeId id, std::uint64_t change) {
    File& f = file(id);
    const std::uint64_t first = f.changes - f.unsynced.size();
    // A log that syncs the empty stand-in for a lost file has gone on without that file.
    if (f.bytes.empty()) overwrite_wounds(id, Wound::Sort::changed, 0);
    if (change <= first) return;
    const auto count = static_cast<std::ptrdiff_t>(std::min(change, f.changes) - first);
    f.unsynced.erase(f.unsynced.begin(), f.unsynced.begin() + count);
    if (std::ranges::all_of(f.unsynced, &Change::is_append))
        note_synced_size(f, f.unsynced.empty() ? f.bytes.size() : f.unsynced.front().begin);
}

void DiskImage::fail_sync(InodeId id, std::uint64_t change) {
    File& f = file(id);
    const std::uint64_t first = f.changes - f.unsynced.size();
    for (std::uint64_t i = first; i < std::min(change, f.changes); ++i) {
        const Change& lost = f.unsynced[static_cast<std::size_t>(i - first)];
        const std::uint64_t end = std::min<std::uint64_t>(lost.end, f.bytes.size());
        if (lost.is_append && lost.begin < end) f.missing.push_back({lost.begin, end});
    }
    sync_upto(id, change);
}

void DiskImage::drop_cache(InodeId id) {
    clear_missing(file(id));
}

void DiskImage::clear_missing(File& f) {
    for (const Range& range : f.missing) {
        for (std::uint64_t at = range.begin; at < range.end; ++at)
            f.bytes[static_cast<std::size_t>(at)] = 0;
    }
}

bool DiskImage::has_unsynced() const {
    return std::ranges::any_of(files_, [](const auto& f) {
        return !f.second.unsynced.empty() || !f.second.missing.empty();
    });
}

// An append that was cut off and repeated counts once.
std::uint64_t DiskImage::unsynced_bytes(InodeId id) const {
    std::uint64_t synced_end = size(id);
    for (const Change& change : file(id).unsynced)
        synced_end = std::min(synced_end, change.begin);
    return size(id) - synced_end;
}

void DiskImage::pin(InodeId id) {
    ++file(id).pins;
}

void DiskImage::unpin(InodeId id) {
    --file(id).pins;
    CHECK(file(id).pins >= 0);
}

void DiskImage::drop_pins() {
    for (auto& [id, f] : files_)
        f.pins = 0;
}

std::optional<Bytes> DiskImage::contents(const std::string& path) const {
    const auto id = find(path);
    if (!id) return std::nullopt;
    return read(*id, 0, SIZE_MAX);
}

std::vector<std::string> DiskImage::files() const {
    std::vector<std::string> out;
    for (const auto& [id, path] : paths()) {
        if (files_.contains(id)) out.push_back(path);
    }
    std::ranges::sort(out);
    return out;
}

void DiskImage::put(const std::string& path, const Bytes& content) {
    for (std::size_t at = path.find('/'); at != std::string::npos; at = path.find('/', at + 1)) {
        const std::string folder = path.substr(0, at);
        if (!list(folder)) CHECK(make_directory(folder).has_value(), "{}", folder);
    }
    const auto id = open(path, runtime::OpenMode::create);
    CHECK(id.has_value(), "{}", path);
    append(*id, Payload(content), WallTime());
    sync_upto(*id, changes(*id));
    std::string folder = path;
    do {
        const std::size_t slash = folder.rfind('/');
        folder = slash == std::string::npos ? "" : folder.substr(0, slash);
        CHECK(sync_directory(folder).has_value(), "{}", folder);
    } while (!folder.empty());
}

Expected<void, IoError> DiskImage::sync_tree(const std::string& path) {
    TRY(sync_directory(path));
    std::map<InodeId, std::string> below;
    walk(*directory_at(path), path + "/", below);
    for (const auto& [inode, name] : below) {
        if (is_directory(inode)) {
            TRY(sync_directory(name));
        } else if (!file(inode).unsynced.empty()) {
            sync_upto(inode, changes(inode));
        }
    }
    return {};
}

// --- power loss ---------------------------------------------------------------------------------

std::map<InodeId, std::string> DiskImage::paths() const {
    std::map<InodeId, std::string> out;
    walk(root, "", out);
    return out;
}

void DiskImage::walk(InodeId directory,
                     const std::string& prefix,
                     std::map<InodeId, std::string>& out) const {
    for (const auto& [name, inode] : directories_.at(directory).cached) {
        out[inode] = prefix + name;
        if (is_directory(inode)) walk(inode, prefix + name + "/", out);
    }
}

// Deletes the files and directories that no name, no unsynced change and no handle refers to.
void DiskImage::collect_garbage() {
    std::vector<bool> reached(static_cast<std::size_t>(last_inode_) + 1);
    reach(root, reached);
    for (const Wound& wound : wounds_) {
        if (wound.former_file && !wound.is_overwritten) reach(*wound.former_file, reached);
    }
    for (const NameChange& change : unsynced_names_) {
        for (const Edit& edit : change) {
            reached[inode_index(edit.directory)] = true;
            reached[inode_index(edit.inode)] = true;
        }
    }
    const auto is_reached = [&](InodeId id) -> bool { return reached[inode_index(id)]; };
    used_bytes_ = 0;
    std::erase_if(files_, [&](const auto& entry) {
        const bool keep = entry.second.pins > 0 || is_reached(entry.first);
        if (keep) used_bytes_ += entry.second.bytes.size();
        return !keep;
    });
    std::erase_if(directories_, [&](const auto& entry) { return !is_reached(entry.first); });
}

void DiskImage::reach(InodeId id, std::vector<bool>& reached) const {
    if (reached[inode_index(id)]) return;
    reached[inode_index(id)] = true;
    const auto found = directories_.find(id);
    if (found == directories_.end()) return;
    for (const auto& [name, inode] : found->second.cached)
        reach(inode, reached);
    for (const auto& [name, inode] : found->second.durable)
        reach(inode, reached);
}

}  // namespace glasslog::sim
