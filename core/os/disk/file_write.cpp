#include "core/os/disk/file_write.hpp"

#include "core/os/disk/disk_lane.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <sys/stat.h>
#include <sys/uio.h>
#include <unistd.h>

namespace glasslog::os {

namespace {

constexpr std::size_t pieces_max = 64;  // in one call of pwritev

// A larger append is not repeated when the ballast has been freed, because it could use all of it.
constexpr std::size_t repeated_bytes_max = 64 << 10;

// Writes the payload at `position`. Returns 0 or errno; after an error a part may be written.
int write_payload(int fd, const Payload& payload, std::uint64_t position) {
    std::size_t part = 0;
    std::size_t offset = 0;
    const std::vector<Bytes>& parts = payload.parts();
    while (part < parts.size()) {
        std::array<iovec, pieces_max> pieces;
        std::size_t count = 0;
        for (std::size_t i = part; i < parts.size() && count < pieces_max; ++i) {
            const ByteView rest = parts[i].view().subspan(i == part ? offset : 0);
            // iovec is not const; pwritev only reads.
            pieces[count++] = {.iov_base = const_cast<std::uint8_t*>(rest.data()),  // NOLINT
                               .iov_len = rest.size()};
        }
        const ssize_t written =
            ::pwritev(fd, pieces.data(), static_cast<int>(count), static_cast<off_t>(position));
        if (written < 0 && errno == EINTR) continue;
        if (written < 0) return errno;
        position += static_cast<std::uint64_t>(written);
        offset += static_cast<std::size_t>(written);
        while (part < parts.size() && offset >= parts[part].size()) {
            offset -= parts[part].size();
            ++part;
        }
    }
    return 0;
}

}  // namespace

void FileWrite::execute() {
    FileNode::Writer& writer = node->writer;
    if (kind != Kind::sync && !refusal) {
        const bool is_after_failure = writer.failure != 0 && writer.failed_epoch == epoch;
        failure = is_after_failure ? writer.failure : kind == Kind::append ? append() : truncate();
        if (failure != 0) writer = {writer.file_end, failure, epoch};
    }
    file_end = writer.file_end;
    if (kind == Kind::sync) return;
    node->lane->end_append(payload.size());
    node->lane->end(runtime::DiskWork::write);
}

int FileWrite::append() {
    if (const auto opened = descriptor->open(); !opened) return opened.error().errno_value;
    std::uint64_t& end = node->writer.file_end;
    const int fd = descriptor->get();
    int error = write_payload(fd, payload, end);
    if (is_out_of_space(error)) {
        node->lane->free_ballast();
        if (payload.size() <= repeated_bytes_max) error = write_payload(fd, payload, end);
    }
    if (error == 0) {
        end += payload.size();
        return 0;
    }
    if (::ftruncate(fd, static_cast<off_t>(end)) == 0) return error;

    struct stat status{};

    if (::fstat(fd, &status) == 0) end = static_cast<std::uint64_t>(status.st_size);
    return error;
}

int FileWrite::truncate() {
    if (const auto opened = descriptor->open(); !opened) return opened.error().errno_value;
    std::uint64_t& end = node->writer.file_end;
    // It is above the end if an append has failed since the request.
    const std::uint64_t wanted = std::min(size, end);
    if (::ftruncate(descriptor->get(), static_cast<off_t>(wanted)) != 0) return errno;
    end = wanted;
    return 0;
}

}  // namespace glasslog::os
