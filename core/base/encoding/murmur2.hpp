#pragma once

// The hash by which Kafka chooses partitions.

#include "core/base/bytes.hpp"

namespace glasslog {

// MurmurHash2, 32 bits, seed 0x9747b28c, little-endian words.
std::uint32_t murmur2(ByteView key);

}  // namespace glasslog
