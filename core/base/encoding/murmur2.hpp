#pragma once

// The hash by which Kafka chooses partitions.

#include "core/base/bytes.hpp"
#include "core/base/ids.hpp"

namespace glasslog {

// MurmurHash2, 32 bits, seed 0x9747b28c, little-endian words.
std::uint32_t murmur2(ByteView key);

// Chooses as Kafka's Java producer does. partition_count: at least 1.
PartitionIndex partition_of_key(ByteView key, std::int32_t partition_count);

}  // namespace glasslog
