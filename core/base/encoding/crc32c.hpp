#pragma once

// CRC-32C (Castagnoli, polynomial 0x1EDC6F41, reflected), the checksum of record batches and
// producer snapshots. RFC 3720, appendix B.4 has test values.

#include "core/base/bytes.hpp"

#include <cstdint>

namespace glasslog {

// `before`: the checksum of the preceding bytes, 0 at the start.
std::uint32_t crc32c(ByteView bytes, std::uint32_t before = 0);

// CRC-32 with the polynomial 0x04C11DB7, the checksum of gzip. Source: RFC 1952, section 8.
std::uint32_t gzip_crc32(ByteView bytes);

}  // namespace glasslog
