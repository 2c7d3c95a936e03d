#include "core/client/producer/partitioner.hpp"

#include "core/base/check.hpp"
#include "core/base/encoding/murmur2.hpp"

namespace glasslog::client {
PartitionIndex partition_of_key(ByteView key, std::int32_t partition_count) {
    CHECK(partition_count > 0);
    const auto positive = static_cast<std::int32_t>(murmur2(key) & 0x7fffffff);
    return PartitionIndex{positive % partition_count};
}

}  // namespace glasslog::client
