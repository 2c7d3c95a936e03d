#include "sim/host/memory.hpp"

#include <climits>

#include <array>
#include <sys/uio.h>

namespace glasslog::sim::host {
namespace {

iovec remote_range(Word address, std::size_t size) {
    // NOLINTNEXTLINE(performance-no-int-to-ptr): the address belongs to another process.
    return {reinterpret_cast<void*>(address), size};
}

}  // namespace

OrErrno<void> Memory::read(Word address, void* into, std::size_t size) const {
    const iovec local{into, size};
    const iovec remote = remote_range(address, size);
    if (size == 0 || ::process_vm_readv(process_, &local, 1, &remote, 1, 0) == ssize_t(size))
        return {};
    return fail(EFAULT);
}

OrErrno<void> Memory::write(Word address, std::string_view bytes) const {
    const iovec local{const_cast<char*>(bytes.data()), bytes.size()};
    const iovec remote = remote_range(address, bytes.size());
    if (bytes.empty() ||
        ::process_vm_writev(process_, &local, 1, &remote, 1, 0) == std::ssize(bytes))
        return {};
    return fail(EFAULT);
}

// No piece crosses the end of a page, because the next page may be missing.
OrErrno<std::string> Memory::text(Word address) const {
    std::array<char, 512> buffer{};
    for (std::string all; all.size() < PATH_MAX;) {
        const std::size_t size = buffer.size() - address % buffer.size();
        TRY(read(address, buffer.data(), size));
        const std::string_view piece(buffer.data(), size);
        const std::size_t end = piece.find('\0');
        all += piece.substr(0, end);
        if (end != piece.npos && all.size() < PATH_MAX) return all;
        address += size;
    }
    return fail(ENAMETOOLONG);
}

}  // namespace glasslog::sim::host
