// Linux has two kinds of locks, which do not see each other. Java takes that of fcntl(), and
// Glasslog up to 1.0 that of flock(), so we take both. The first is a lock of the open file: one of
// the process would end as soon as the ballast opens and closes the same file.

#include "core/os/disk/locks.hpp"

#include "core/os/io_error.hpp"
#include "core/os/process.hpp"

#include <cerrno>
#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

namespace glasslog::os {
namespace {

constexpr int lock_attempts_max = 3;

class FileLock final : public runtime::DirectoryLock {
public:
    // `leftover` is the path to remove at the end; it may be empty.
    FileLock(Descriptor descriptor, std::string leftover)
        : descriptor_(std::move(descriptor)), leftover_(std::move(leftover)) {}

    ~FileLock() override {
        if (!leftover_.empty()) ::unlink(leftover_.c_str());
    }

private:
    Descriptor descriptor_;  // closing it releases the lock
    std::string leftover_;
};

std::string lock_file_of(const std::string& directory) {
    return directory + "/.lock";
}

Unexpected<IoError> already_locked(const std::string& path) {
    IoError error = io_error(EWOULDBLOCK, path, "lock");
    error.detail =
        "cannot lock: another process is using this directory; stop it, or choose another "
        "directory";
    return Unexpected{std::move(error)};
}

using LockRange = struct flock;

LockRange whole_file() {
    LockRange range{};
    range.l_type = F_WRLCK;
    range.l_whence = SEEK_SET;
    return range;
}

bool is_named(const Descriptor& file, const std::string& path) {
    struct stat opened{};
    struct stat named{};
    return ::fstat(file.get(), &opened) == 0 && ::stat(path.c_str(), &named) == 0 &&
           opened.st_dev == named.st_dev && opened.st_ino == named.st_ino;
}

// Kafka removes the file when it stops. A lock on the removed file would keep nobody out.
Expected<Descriptor, IoError> open_locked(const std::string& path) {
    for (int attempt = 0; attempt < lock_attempts_max; ++attempt) {
        Descriptor file(::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0644));
        if (!file) return Unexpected{io_error(errno, path, "open the lock")};
        const LockRange range = whole_file();
        // Some emulations of Linux do not know F_OFD_SETLK, and answer EINVAL.
        const bool is_locked = (::fcntl(file.get(), F_OFD_SETLK, &range) == 0 || errno == EINVAL) &&
                               ::flock(file.get(), LOCK_EX | LOCK_NB) == 0;
        if (!is_locked && (errno == EWOULDBLOCK || errno == EACCES)) break;
        if (!is_locked) return Unexpected{io_error(errno, path, "lock")};
        if (is_named(file, path)) return file;
    }
    return already_locked(path);
}

Expected<std::unique_ptr<runtime::DirectoryLock>, IoError> hold_lock(const std::string& path,
                                                                     std::string leftover) {
    Descriptor file = TRY(open_locked(path));
    return std::unique_ptr<runtime::DirectoryLock>(
        std::make_unique<FileLock>(std::move(file), std::move(leftover)));
}

}  // namespace

Expected<std::unique_ptr<runtime::DirectoryLock>, IoError> lock_file(const std::string& path) {
    return hold_lock(path, {});
}

// The command may run as another user than the node, which could not open the file later.
Expected<std::unique_ptr<runtime::DirectoryLock>, IoError> lock_directory(
    const std::string& directory) {
    const std::string path = lock_file_of(directory);
    return hold_lock(path, path_exists(path) ? std::string() : path);
}

Expected<void, IoError> check_unlocked(const std::string& directory) {
    const std::string path = lock_file_of(directory);
    const Descriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
    if (!file) return {};
    LockRange range = whole_file();
    if (::fcntl(file.get(), F_OFD_GETLK, &range) == 0 && range.l_type != F_UNLCK)
        return already_locked(path);
    if (::flock(file.get(), LOCK_SH | LOCK_NB) != 0 && errno == EWOULDBLOCK)
        return already_locked(path);
    return {};
}

}  // namespace glasslog::os
