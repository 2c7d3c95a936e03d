#include "core/base/encoding/crc32c.hpp"

#include <algorithm>
#include <isa-l/crc.h>

namespace glasslog {

std::uint32_t crc32c(ByteView bytes, std::uint32_t before) {
    std::uint32_t state = ~before;
    while (!bytes.empty()) {
        // ISA-L takes the size as an int, and does not change the bytes.
        const std::size_t size = std::min<std::size_t>(bytes.size(), 1 << 30);
        state = crc32_iscsi(const_cast<std::uint8_t*>(bytes.data()), static_cast<int>(size), state);
        bytes = bytes.subspan(size);
    }
    return ~state;
}

std::uint32_t gzip_crc32(ByteView bytes) {
    return crc32_gzip_refl(0, bytes.data(), bytes.size());
}

}  // namespace glasslog
