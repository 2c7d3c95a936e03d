#include "core/os/disk/os_file.hpp"

#include "core/base/check.hpp"
#include "core/os/io_error.hpp"

#include <algorithm>
#include <cerrno>
#include <fcntl.h>
#include <sys/uio.h>
#include <unistd.h>

namespace glasslog::os {

namespace {

// A read and its progress.
struct Reading {
    std::shared_ptr<FileHandle> descriptor;
    std::string path;
    std::shared_ptr<std::uint8_t[]> buffer;
    std::uint64_t position = 0;
    std::size_t wanted = 0;
    std::size_t got = 0;

    // Continues until `wanted` bytes or the end of the file. flags: of preadv2. Returns 0 or errno.
    int continue_read(int flags);

    Bytes bytes() const { return Bytes::sharing(buffer, {buffer.get(), got}); }
};

int Reading::continue_read(int flags) {
    while (got < wanted) {
        iovec piece{.iov_base = buffer.get() + got, .iov_len = wanted - got};
        const auto at = static_cast<off_t>(position + got);
        const ssize_t count = ::preadv2(descriptor->get(), &piece, 1, at, flags);
        if (count == 0) return 0;
        if (count < 0 && errno == EINTR) continue;
        if (count < 0) return errno;
        got += static_cast<std::size_t>(count);
    }
    return 0;
}

}  // namespace

OsFile::OsFile(OsDisk& disk, std::shared_ptr<FileNode> node, std::string path, Access access)
    : disk_(disk), node_(std::move(node)), path_(std::move(path)), access_(access) {}

void OsFile::append(Payload payload, runtime::IoDone<void> done) {
    FileWrite write = begin_write(FileWrite::Kind::append, std::move(done));
    if (!write.refusal) node_->size += payload.size();
    write.payload = std::move(payload);
    disk_.write(std::move(write));
}

void OsFile::truncate(std::uint64_t size, runtime::IoDone<void> done) {
    CHECK(size <= node_->size, "{}: {} above {}", node_->path, size, node_->size);
    FileWrite write = begin_write(FileWrite::Kind::truncate, std::move(done));
    if (!write.refusal) node_->size = size;
    write.size = size;
    disk_.write(std::move(write));
}

// Begins after the writes that were requested before.
void OsFile::sync(runtime::IoDone<void> done) {
    disk_.write(
        {.kind = FileWrite::Kind::sync, .node = node_, .waiting = waiting(std::move(done))});
}

// Linux marks the pages of a failed sync as clean. Clean pages are dropped, others are kept.
void OsFile::drop_cache(runtime::IoDone<void> done) {
    auto descriptor = disk_.files().descriptor(*node_);
    if (!descriptor) return disk_.finish(waiting(std::move(done)), std::move(descriptor.error()));
    disk_.run_job<int>(
        {*node_->lane, runtime::DiskWork::read},
        [file = *std::move(descriptor)] {
            if (const auto opened = file->open(); !opened) return opened.error().errno_value;
            return ::posix_fadvise(file->get(), 0, 0, POSIX_FADV_DONTNEED);
        },
        [&disk = disk_, path = node_->path, call = waiting(std::move(done))](int failure) mutable {
            std::optional<IoError> error;
            if (failure != 0) error = io_error(failure, path, "drop the cache of");
            disk.finish(std::move(call), std::move(error));
        });
}

void OsFile::read_at(std::uint64_t position, std::size_t max, runtime::IoDone<Bytes> done) {
    const std::uint64_t left = node_->readable_size - std::min(position, node_->readable_size);
    const std::size_t wanted = std::min(max, static_cast<std::size_t>(left));
    if (wanted == 0) return disk_.finish(waiting(std::move(done)), Bytes());
    auto descriptor = disk_.files().descriptor(*node_);
    if (!descriptor)
        return disk_.finish(waiting(std::move(done)), Unexpected{std::move(descriptor.error())});

    Reading reading{.descriptor = *std::move(descriptor),
                    .path = {},
                    .buffer = std::make_shared_for_overwrite<std::uint8_t[]>(wanted),
                    .position = position,
                    .wanted = wanted};
    if (reading.descriptor->is_open() && reading.continue_read(RWF_NOWAIT) == 0)
        return disk_.finish(waiting(std::move(done)), reading.bytes());
    reading.path = node_->path;
    // The data is not in the page cache, or the file system does not support RWF_NOWAIT, so a
    // worker reads the rest.
    disk_.run_job<Expected<Bytes, IoError>>(
        {*node_->lane, runtime::DiskWork::read},
        [reading = std::move(reading)]() mutable -> Expected<Bytes, IoError> {
            TRY(reading.descriptor->open());
            const int failure = reading.continue_read(0);
            if (failure != 0) return Unexpected{io_error(failure, reading.path, "read")};
            return reading.bytes();
        },
        [waiting = waiting(std::move(done))](Expected<Bytes, IoError> result) mutable {
            if (!waiting.owner.expired()) waiting.done(std::move(result));
        });
}

FileWrite OsFile::begin_write(FileWrite::Kind kind, runtime::IoDone<void> done) {
    FileWrite write{.kind = kind,
                    .node = node_,
                    .waiting = waiting(std::move(done)),
                    .epoch = node_->write_epoch};
    if (access_ == Access::reading) {
        write.refusal = io_error(EBADF, node_->path, "change a file that is open for reading");
    } else if (node_->is_poisoned) {
        write.refusal = poisoned_error(*node_);
    } else if (auto descriptor = disk_.files().descriptor(*node_)) {
        write.descriptor = *std::move(descriptor);
    } else {
        write.refusal = std::move(descriptor.error());
    }
    return write;
}

}  // namespace glasslog::os
