#include "core/os/disk/directory_work.hpp"

#include "core/os/disk/kafka_guard.hpp"
#include "core/os/io_error.hpp"

#include <algorithm>
#include <cerrno>
#include <dirent.h>
#include <fcntl.h>
#include <set>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

namespace glasslog::os {

namespace {

struct CloseDirectory {
    void operator()(DIR* directory) const { ::closedir(directory); }
};

}  // namespace

Expected<void, IoError> sync_directory_at(const std::string& path) {
    const Descriptor directory(::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
    if (!directory) return Unexpected{io_error(errno, path, "open the directory")};
    if (::fsync(directory.get()) != 0) return Unexpected{sync_error(errno, path)};
    return {};
}

Expected<void, IoError> sync_file_system_of(const std::string& path) {
    const Descriptor directory(::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
    if (!directory) return Unexpected{io_error(errno, path, "open the directory")};
    if (::syncfs(directory.get()) != 0) return Unexpected{sync_error(errno, path)};
    return {};
}

// A folder that cannot be examined fails when it is used.
Expected<std::vector<std::string>, IoError> folders_on_other_file_systems(const std::string& path) {
    struct stat status{};

    if (::stat(path.c_str(), &status) != 0)
        return Unexpected{io_error(errno, path, "read the attributes")};
    std::set<dev_t> devices{status.st_dev};
    std::vector<std::string> folders;
    const std::vector<runtime::DirectoryEntry> entries = TRY(list_directory(path));
    for (const runtime::DirectoryEntry& entry : entries) {
        std::string folder = path + "/" + entry.name;
        if (entry.is_directory && ::stat(folder.c_str(), &status) == 0 &&
            devices.insert(status.st_dev).second)
            folders.push_back(std::move(folder));
    }
    return folders;
}

Expected<std::vector<runtime::DirectoryEntry>, IoError> list_directory(const std::string& path) {
    const std::unique_ptr<DIR, CloseDirectory> directory(::opendir(path.c_str()));
    if (directory == nullptr) return Unexpected{io_error(errno, path, "list")};
    std::vector<runtime::DirectoryEntry> entries;
    while (true) {
        errno = 0;
        const dirent* entry = ::readdir(directory.get());
        if (entry == nullptr && errno != 0) return Unexpected{io_error(errno, path, "list")};
        if (entry == nullptr) break;
        const std::string entry_name = entry->d_name;
        if (entry_name == "." || entry_name == ".." || entry_name == kafka_guard_name) continue;

        struct stat status{};

        if (::fstatat(::dirfd(directory.get()), entry->d_name, &status, 0) != 0) {
            if (errno == ENOENT) continue;  // removed since readdir()
            // The error of a folder belongs to those who use it, and hides none of its neighbours.
            if (entry->d_type != DT_DIR)
                return Unexpected{io_error(errno, path + "/" + entry_name, "read the attributes")};
            status.st_mode = S_IFDIR;
        }
        const bool is_directory = S_ISDIR(status.st_mode);
        const auto size = is_directory ? 0 : static_cast<std::uint64_t>(status.st_size);
        entries.push_back({.name = entry_name, .is_directory = is_directory, .size = size});
    }
    std::ranges::sort(entries);
    return entries;
}

Expected<WallTime, IoError> modification_time(const std::string& path) {
    struct stat status{};

    if (::stat(path.c_str(), &status) != 0)
        return Unexpected{io_error(errno, path, "read the attributes")};
    return WallTime::from_milliseconds(status.st_mtim.tv_sec * 1000 +
                                       status.st_mtim.tv_nsec / 1'000'000);
}

Expected<runtime::Disk::Space, IoError> free_space(const std::string& path) {
    struct statvfs status{};

    if (::statvfs(path.c_str(), &status) != 0)
        return Unexpected{io_error(errno, path, "read the attributes")};
    return runtime::Disk::Space{.total_bytes = status.f_blocks * status.f_frsize,
                                .free_bytes = status.f_bavail * status.f_frsize};
}

}  // namespace glasslog::os
