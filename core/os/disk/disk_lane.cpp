#include "core/os/disk/disk_lane.hpp"

#include "core/os/disk/directory_work.hpp"
#include "core/os/process.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <fcntl.h>
#include <linux/magic.h>
#include <linux/openat2.h>
#include <sys/syscall.h>
#include <sys/vfs.h>
#include <unistd.h>

namespace glasslog::os {

namespace {

constexpr std::uint64_t ballast_bytes_max = 8 << 20;
constexpr std::uint64_t between_measurements_bytes_min = 64 << 10;

// RESOLVE_CACHED exists since Linux 5.12.
Descriptor open_from_cache(int folder, const char* path, int flags, std::uint64_t resolve) {
    open_how how{.flags = static_cast<std::uint64_t>(flags | O_CLOEXEC),
                 .resolve = resolve | RESOLVE_CACHED};
    return Descriptor(static_cast<int>(::syscall(SYS_openat2, folder, path, &how, sizeof how)));
}

Descriptor open_ballast(const std::string& directory) {
    return Descriptor(::open((directory + "/.lock").c_str(), O_WRONLY | O_CLOEXEC));
}

// A node formats a log directory before it measures it. One missing file is damage, which the next
// start repairs from the other.
bool has_lost_format(const std::string& directory) {
    return std::ranges::all_of(std::array{"/meta.properties", "/meta.properties.checked"},
                               [&](const char* name) {
                                   return ::access((directory + name).c_str(), F_OK) != 0 &&
                                          (errno == ENOENT || errno == ENOTDIR);
                               });
}

}  // namespace

bool is_out_of_space(int errno_value) {
    return errno_value == ENOSPC || errno_value == EDQUOT;
}

bool DiskLane::contains(const std::string& path) const {
    return path.starts_with(directory_) &&
           (path.size() == directory_.size() || path[directory_.size()] == '/');
}

Expected<void, IoError> DiskLane::sync_tree(const std::string& path) {
    TRY(sync_file_system_of(path));
    if (has_synced_tree_) return {};
    const std::vector<std::string> others = TRY(folders_on_other_file_systems(path));
    for (const std::string& folder : others)
        TRY(sync_file_system_of(folder));
    has_synced_tree_ = path == directory_;
    return {};
}

// A link or a mount in the directory can lead to any file system, so the path must not leave this
// one. O_NONBLOCK refuses to wait for a lease, and does not affect reads and writes of a file.
Descriptor DiskLane::open_cached(const std::string& path, int flags) const {
    if (file_system_ != FileSystem::local || path.size() <= directory_.size())
        return Descriptor(-1);
    const Descriptor folder = open_from_cache(AT_FDCWD, directory_.c_str(), O_PATH, 0);
    if (!folder) return Descriptor(-1);
    const char* const inner = &path[directory_.size() + 1];
    return open_from_cache(folder.get(),
                           inner,
                           flags | O_NONBLOCK,
                           RESOLVE_NO_XDEV | RESOLVE_BENEATH);
}

// NFS and FUSE ask their server even for a cached path, and would stop the reactor when it hangs.
void DiskLane::detect_file_system() {
    if (directory_.empty() || file_system_ != FileSystem::unknown) return;
    struct statfs status{};
    if (::statfs(directory_.c_str(), &status) != 0) return;
    const bool is_local = status.f_type == EXT4_SUPER_MAGIC || status.f_type == XFS_SUPER_MAGIC ||
                          status.f_type == TMPFS_MAGIC;
    file_system_ = is_local ? FileSystem::local : FileSystem::other;
}

// The ends are read first, so that they never exceed the beginnings.
runtime::DiskProgress DiskLane::progress() const {
    runtime::DiskProgress progress;
    for (std::size_t at = 0; at < progress.counts.size(); ++at) {
        progress.counts[at].ended = ended_[at];
        progress.counts[at].begun = begun_[at];
    }
    return progress;
}

void DiskLane::note_background_error(IoError error) {
    const std::lock_guard guard(error_mutex_);
    if (!background_error_) background_error_ = std::move(error);
}

std::optional<IoError> DiskLane::background_error() const {
    const std::lock_guard guard(error_mutex_);
    return background_error_;
}

void DiskLane::begin_append(std::uint64_t bytes) {
    const std::uint64_t requested = requested_bytes_ += bytes;
    if (requested < measure_at_ || measure_at_.exchange(UINT64_MAX) == UINT64_MAX) return;
    workers_.submit([this] { ignore(measure(), "the last estimate stays"); });
}

std::optional<runtime::Disk::Space> DiskLane::estimate_space() const {
    if (total_bytes_ == 0) return std::nullopt;
    const std::uint64_t full_at = full_at_;
    return runtime::Disk::Space{total_bytes_, full_at - std::min(full_at, requested_bytes_.load())};
}

// Appends to the open files of a directory that was removed or emptied still succeed, but no
// restart can find them. So this counts as a lost write.
Expected<runtime::Disk::Space, IoError> DiskLane::measure() {
    if (has_lost_format(directory_))
        note_background_error({IoCode::failed, directory_, ENOENT, "it was removed or emptied"});
    const std::uint64_t written = written_bytes_;
    const runtime::Disk::Space space = TRY(free_space(directory_));
    full_at_ = written + space.free_bytes;
    measure_at_ = written + std::max(space.free_bytes / 16, between_measurements_bytes_min);
    total_bytes_ = space.total_bytes;
    allocate_ballast(space);
    return space;
}

// A file system that cannot allocate blocks in advance has no ballast.
void DiskLane::allocate_ballast(const runtime::Disk::Space& space) {
    const std::uint64_t bytes = std::min(space.total_bytes / 16, ballast_bytes_max);
    const std::unique_lock lock(ballast_mutex_, std::try_to_lock);
    if (!lock || has_ballast_ || space.free_bytes <= 4 * bytes) return;
    const Descriptor file = open_ballast(directory_);
    if (!file) return;
    const int result = ::fallocate(file.get(), FALLOC_FL_KEEP_SIZE, 0, static_cast<off_t>(bytes));
    has_ballast_ = result == 0 || errno == EOPNOTSUPP;
}

// An earlier process may have allocated the ballast. Until the next measurement, the estimate keeps
// producers away from the freed blocks.
void DiskLane::free_ballast() {
    if (directory_.empty()) return;
    full_at_ = 0;
    const std::lock_guard guard(ballast_mutex_);
    const Descriptor file = open_ballast(directory_);
    if (file && ::ftruncate(file.get(), 0) == 0) has_ballast_ = false;
}

}  // namespace glasslog::os
