#include "core/os/disk/file_handle.hpp"

#include <cerrno>
#include <fcntl.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

namespace glasslog::os {

namespace {

std::optional<FileStatus> ask_status(int at, const char* path, int flags) {
    struct statx found{};
    if (::statx(at, path, flags, STATX_TYPE | STATX_INO | STATX_SIZE | STATX_BTIME, &found) != 0)
        return std::nullopt;
    FileIdentity identity{makedev(found.stx_dev_major, found.stx_dev_minor), found.stx_ino};
    if ((found.stx_mask & STATX_BTIME) != 0)
        identity.born_ns = static_cast<std::uint64_t>(found.stx_btime.tv_sec) * 1'000'000'000 +
                           found.stx_btime.tv_nsec;
    return FileStatus{identity, found.stx_size, S_ISREG(found.stx_mode)};
}

}  // namespace

std::optional<FileStatus> status_of(const Descriptor& file) {
    return ask_status(file.get(), "", AT_EMPTY_PATH);
}

std::optional<FileStatus> status_at(const std::string& path) {
    return ask_status(AT_FDCWD, path.c_str(), 0);
}

Expected<Descriptor, IoError> KnownFile::confirm(Descriptor opened) const {
    const std::optional<FileStatus> status = status_of(opened);
    if (!status) return Unexpected{io_error(errno, path, "reopen")};
    if (status->identity == identity) return opened;
    return Unexpected{IoError{.code = IoCode::not_found,
                              .subject = path,
                              .errno_value = ENOENT,
                              .detail = "the file was replaced by another one"}};
}

Expected<Descriptor, IoError> KnownFile::reopen() const {
    Descriptor opened(::open(path.c_str(), flags | O_CLOEXEC));
    if (!opened) return Unexpected{io_error(errno, path, "reopen")};
    return confirm(std::move(opened));
}

Expected<void, IoError> FileHandle::open() {
    if (is_open()) return {};
    const std::lock_guard guard(opening_);
    if (is_open()) return {};
    descriptor_.close();
    Expected<Descriptor, IoError> opened = file_.reopen();
    if (!opened) state_ = State::failed;
    descriptor_ = TRY(std::move(opened));
    state_ = State::open;
    return {};
}

}  // namespace glasslog::os
