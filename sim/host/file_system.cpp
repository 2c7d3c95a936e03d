#include "sim/host/file_system.hpp"

#include "core/base/random.hpp"

#include <climits>

#include <algorithm>
#include <array>
#include <dirent.h>
#include <fcntl.h>
#include <sys/mman.h>
#include <sys/sendfile.h>
#include <sys/sysmacros.h>
#include <unistd.h>

namespace glasslog::sim::host {
namespace {

constexpr int links_max = 40;  // in one path, as in Linux
constexpr std::int64_t block_bytes = 4'096;

// The times of real directories change whenever a file is added, so they are not shown.
constexpr Nanoseconds time_of_real_directories = 1'700'000'000 * second;

// Searches and editors write these between two runs. A guest that listed them would place its later
// memory elsewhere, and some libraries order things by their addresses.
bool is_unlisted(std::string_view name) {
    return name.ends_with(".scenario") || name.ends_with(".trace") || name.ends_with(".swp") ||
           name.ends_with('~') || name == "glasslog-failures" || name == ".pytest_cache";
}

// A run outside the simulator makes these, and a guest would read them. Python's own libraries keep
// their caches, without which it starts slowly.
bool is_left_over(std::string_view directory, std::string_view name) {
    return name.starts_with("hsperfdata_") ||
           (name == "__pycache__" && directory.find("/python3") == directory.npos &&
            directory.find("/site-packages") == directory.npos);
}

// ldd runs each loader that it finds, and a 32-bit program ends the simulation. Kafka Streams would
// then fail on every machine with libc6-i386, because RocksDB calls ldd.
bool is_32_bit_loader(std::string_view name) {
    return name == "ld-linux.so.2" || name == "ld-linux-x32.so.2";
}

InodePtr real_inode(const std::string& path) {
    struct stat facts{};
    if (::lstat(path.c_str(), &facts) != 0) return nullptr;
    const auto inode = std::make_shared<Inode>();
    inode->mode = facts.st_mode;
    inode->number = StableHash().add(path).value() >> 16 | ino_t{1} << 48;
    inode->real_path = path;
    inode->size = inode->is_directory() ? block_bytes : facts.st_size;
    inode->modified_at = inode->is_directory()
                             ? time_of_real_directories
                             : facts.st_mtim.tv_sec * second + facts.st_mtim.tv_nsec;
    if (!inode->is_link()) return inode;
    std::array<char, PATH_MAX> target{};
    const ssize_t size = ::readlink(path.c_str(), target.data(), target.size());
    inode->text.assign(target.data(), std::size_t(std::max<ssize_t>(size, 0)));
    return inode;
}

void add_names(std::string_view path, std::vector<std::string>& reversed) {
    if (path.ends_with('/')) reversed.emplace_back(".");
    while (!path.empty()) {
        const std::size_t slash = path.rfind('/');
        if (slash + 1 < path.size()) reversed.emplace_back(path.substr(slash + 1));
        path = path.substr(0, slash == path.npos ? 0 : slash);
    }
}

}  // namespace

struct stat Inode::facts() const {
    struct stat facts{};
    facts.st_dev = 1;
    facts.st_ino = number;
    facts.st_mode = mode;
    facts.st_nlink = link_count;
    facts.st_uid = ::geteuid();
    facts.st_gid = ::getegid();
    facts.st_size = std::max(size, std::int64_t(text.size()));
    facts.st_blksize = block_bytes;
    facts.st_blocks = (facts.st_size + block_bytes - 1) / block_bytes * 8;
    facts.st_mtim = {modified_at / second, modified_at % second};
    facts.st_atim = facts.st_ctim = facts.st_mtim;
    constexpr std::array<unsigned, 4> minor_numbers{0, 3, 5, 9};
    if (device != Device::none) facts.st_rdev = makedev(1, minor_numbers.at(std::size_t(device)));
    return facts;
}

std::string Inode::path() const {
    std::string path;
    const Inode* inner = this;
    for (InodePtr outer; (outer = inner->parent.lock()) != nullptr; inner = outer.get())
        path.insert(0, "/" + inner->name);
    return path.empty() ? "/" : path;
}

FileSystem::FileSystem() : root_(real_inode("/")) {}

// The destructors of a deep tree would overflow the stack.
FileSystem::~FileSystem() {
    for (std::vector<InodePtr> rest{root_}; !rest.empty();) {
        const InodePtr directory = std::move(rest.back());
        rest.pop_back();
        for (auto& [name, inode] : std::exchange(directory->entries, {})) {
            if (inode) rest.push_back(std::move(inode));
        }
    }
}

OrErrno<Place> FileSystem::locate(const Process& process,
                                  const InodePtr& start,
                                  std::string_view path,
                                  bool follows_last_link) const {
    if (path.empty()) return fail(ENOENT);
    Place place{.inode = path.starts_with('/') ? root_ : start};
    std::vector<std::string> names;
    add_names(path, names);
    for (int link_count = 0; !names.empty();) {
        std::string name = std::move(names.back());
        names.pop_back();
        if (!place.inode) return fail(ENOENT);
        if (!place.inode->is_directory()) return fail(ENOTDIR);
        if (name.size() > NAME_MAX) return fail(ENAMETOOLONG);
        const InodePtr directory = place.inode;
        if (name == "." || name == "..") {
            const InodePtr parent = name == ".." ? directory->parent.lock() : nullptr;
            place = {directory, {}, parent ? parent : directory};
            continue;
        }
        place = {directory, name, entry(directory, name)};
        if (place.inode && place.inode->refresh) place.inode->refresh(*place.inode, process);
        if (!place.inode || !place.inode->is_link() || (names.empty() && !follows_last_link))
            continue;
        if (++link_count > links_max) return fail(ELOOP);
        const std::string target = place.inode->text;
        add_names(target, names);
        place.inode = target.starts_with('/') ? root_ : directory;
    }
    return place;
}

InodePtr FileSystem::entry(const InodePtr& directory, const std::string& name) {
    if (const auto known = directory->entries.find(name); known != directory->entries.end())
        return known->second;
    const std::string& outer = directory->real_path;
    if (outer.empty() || is_left_over(outer, name) || is_32_bit_loader(name)) return nullptr;
    const InodePtr inode = real_inode(outer + (outer == "/" ? "" : "/") + name);
    if (!inode) return nullptr;
    inode->parent = directory;
    inode->name = name;
    return directory->entries[name] = inode;
}

std::vector<std::pair<std::string, InodePtr>> FileSystem::list(const InodePtr& directory) {
    const bool is_known = std::exchange(directory->is_listed, true) || directory->real_path.empty();
    if (DIR* const real = is_known ? nullptr : ::opendir(directory->real_path.c_str())) {
        while (const dirent* const one = ::readdir(real)) {
            const std::string name = one->d_name;
            if (name != "." && name != ".." && !is_unlisted(name)) entry(directory, name);
        }
        ::closedir(real);
    }
    std::vector<std::pair<std::string, InodePtr>> entries;
    for (const auto& [name, inode] : directory->entries) {
        if (inode) entries.emplace_back(name, inode);
    }
    return entries;
}

InodePtr FileSystem::make(mode_t mode, Nanoseconds now) {
    const auto inode = std::make_shared<Inode>(
        Inode{.mode = mode, .number = ++last_number_, .modified_at = now, .link_count = 0});
    charge(*inode, 0);
    return inode;
}

void FileSystem::link(const Place& place, const InodePtr& inode, Nanoseconds now) {
    if (place.inode) --place.inode->link_count;
    place.directory->entries[place.name] = inode;
    place.directory->modified_at = now;
    if (!inode) return;
    ++inode->link_count;
    inode->parent = place.directory;
    inode->name = place.name;
}

OrErrno<void> FileSystem::make_writable(Inode& file, bool is_emptied) {
    if (file.content) return {};
    os::Descriptor memory(::memfd_create("file", MFD_CLOEXEC));
    if (!memory) return fail(ENOSPC);
    if (!is_emptied && !file.real_path.empty()) {
        const os::Descriptor real(::open(file.real_path.c_str(), O_RDONLY | O_CLOEXEC));
        if (!real) return fail(errno);
        TRY(check_room(file.size));
        for (off_t done = 0; done < file.size;) {
            if (::sendfile(memory.get(), real.get(), &done, std::size_t(file.size - done)) <= 0)
                break;
        }
    }
    file.size = ::lseek(memory.get(), 0, SEEK_END);
    file.content = std::move(memory);
    file.real_path.clear();
    recount(file);
    return {};
}

OrErrno<void> FileSystem::check_room(std::int64_t bytes) const {
    if (bytes + block_bytes > disk_bytes_max - *stored_bytes_) return fail(ENOSPC);
    return {};
}

void FileSystem::recount(Inode& file) {
    struct stat facts{};
    ::fstat(file.content.get(), &facts);
    charge(file, std::int64_t{facts.st_blocks} * 512);
}

// An inode takes a block of its own. It counts until its last descriptor and link are gone.
void FileSystem::charge(Inode& file, std::int64_t content_bytes) {
    const std::int64_t bytes = content_bytes + block_bytes;
    *stored_bytes_ += bytes;
    file.charge.reset(static_cast<void*>(nullptr),
                      [total = stored_bytes_, bytes](void*) { *total -= bytes; });
}

}  // namespace glasslog::sim::host
