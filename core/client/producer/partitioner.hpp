#pragma once

// Chooses the partition of a record by its key, with the same hash as Kafka's Java producer.

#include "core/base/bytes.hpp"
#include "core/base/ids.hpp"

#include <cstdint>

namespace glasslog::client {

// (murmur2(key) & 0x7fffffff) % partition_count. partition_count: at least 1.
PartitionIndex partition_of_key(ByteView key, std::int32_t partition_count);

}  // namespace glasslog::client
