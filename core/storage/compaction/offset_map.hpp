#pragma once

// OffsetMap holds the highest offset of each key, in bounded memory. A key is represented by its
// 128-bit SipHash-2-4 (Aumasson and Bernstein, 2012) under a secret, so that a producer cannot
// construct two keys that count as one.
//
// The map consists of tables of at most 1 MiB that grow independently. So its memory follows the
// number of keys, and one call never moves more than one table.

#include "core/base/bytes.hpp"
#include "core/base/ids.hpp"
#include "core/storage/compaction/policy.hpp"

#include <array>
#include <cstdint>
#include <vector>

namespace glasslog::storage {

using Hash128 = std::array<std::uint64_t, 2>;

// The words of secret and result are little-endian halves of their 16 bytes.
Hash128 sip_hash(const Hash128& secret, ByteView bytes);

class OffsetMap {
public:
    static constexpr std::size_t entry_bytes = 24;

    // Has room for at least one key, whatever the limits are.
    OffsetMap(const CleanerLimits& limits, const Hash128& secret);

    // Returns false, and changes nothing, if the key is new and there is no room for it.
    bool put(ByteView key, Offset offset);

    // Returns no_offset if the key is unknown.
    Offset find(ByteView key) const;

    std::size_t memory_bytes() const;

private:
    struct Entry {
        Hash128 hash{};
        Offset offset = no_offset;  // no_offset marks a free entry
    };

    // Open addressing with linear probing; at least one entry is free.
    struct Table {
        std::vector<Entry> entries;
        std::size_t used_count = 0;

        std::size_t position_of(const Hash128& hash) const;
    };

    std::size_t table_of(const Hash128& hash) const;
    void grow(Table& table) const;

    Hash128 secret_;
    std::vector<Table> tables_;
    std::size_t entry_count_max_;  // for each table
    std::size_t used_count_max_;
};

}  // namespace glasslog::storage
