#include "core/storage/compaction/offset_map.hpp"

#include <algorithm>
#include <bit>
#include <utility>

namespace glasslog::storage {

namespace {

constexpr std::size_t table_bytes_max = 1 << 20;
constexpr std::size_t first_entry_count = 16;

struct SipState {
    std::uint64_t a, b, c, d;

    void mix(int round_count) {
        for (int i = 0; i < round_count; ++i) {
            a += b;
            c += d;
            b = std::rotl(b, 13) ^ a;
            d = std::rotl(d, 16) ^ c;
            a = std::rotl(a, 32) + d;
            c += b;
            b = std::rotl(b, 17) ^ c;
            d = std::rotl(d, 21) ^ a;
            c = std::rotl(c, 32);
        }
    }

    void absorb(std::uint64_t word) {
        d ^= word;
        mix(2);
        a ^= word;
    }

    std::uint64_t squeeze() {
        mix(4);
        return a ^ b ^ c ^ d;
    }
};

std::uint64_t little_endian(ByteView bytes) {
    std::uint64_t word = 0;
    for (std::size_t i = 0; i < bytes.size(); ++i)
        word |= std::uint64_t{bytes[i]} << (8 * i);
    return word;
}

// Maps the upper half of a word to [0, count).
std::size_t scaled(std::uint64_t word, std::size_t count) {
    return static_cast<std::size_t>((word >> 32) * count >> 32);
}

}  // namespace

Hash128 sip_hash(const Hash128& secret, ByteView bytes) {
    SipState state{secret[0] ^ 0x736f6d6570736575,
                   secret[1] ^ 0x646f72616e646f6d ^ 0xee,
                   secret[0] ^ 0x6c7967656e657261,
                   secret[1] ^ 0x7465646279746573};
    const std::uint64_t size = bytes.size();
    for (; bytes.size() >= 8; bytes = bytes.subspan(8))
        state.absorb(little_endian(bytes.first(8)));
    state.absorb(little_endian(bytes) | size << 56);
    state.c ^= 0xee;
    const std::uint64_t first = state.squeeze();
    state.b ^= 0xdd;
    return {first, state.squeeze()};
}

OffsetMap::OffsetMap(const CleanerLimits& limits, const Hash128& secret)
    : secret_(secret), tables_(limits.map_bytes_max / table_bytes_max + 1) {
    static_assert(sizeof(Entry) == entry_bytes);
    entry_count_max_ =
        std::max<std::size_t>(limits.map_bytes_max / tables_.size() / sizeof(Entry), 2);
    // Above 95 %, the search for a missing key takes hundreds of probes.
    const std::uint64_t load = std::min(limits.load_factor, million / 100 * 95);
    used_count_max_ =
        std::max<std::size_t>(static_cast<std::size_t>(entry_count_max_ * load / million), 1);
    for (Table& table : tables_)
        table.entries.resize(std::min(first_entry_count, entry_count_max_));
}

std::size_t OffsetMap::Table::position_of(const Hash128& hash) const {
    std::size_t at = scaled(hash[1], entries.size());
    while (entries[at].offset != no_offset && entries[at].hash != hash)
        at = at + 1 == entries.size() ? 0 : at + 1;
    return at;
}

std::size_t OffsetMap::table_of(const Hash128& hash) const {
    return scaled(hash[0], tables_.size());
}

void OffsetMap::grow(Table& table) const {
    const std::size_t count = std::min(table.entries.size() * 2, entry_count_max_);
    for (const Entry& entry : std::exchange(table.entries, std::vector<Entry>(count))) {
        if (entry.offset != no_offset) table.entries[table.position_of(entry.hash)] = entry;
    }
}

bool OffsetMap::put(ByteView key, Offset offset) {
    const Hash128 hash = sip_hash(secret_, key);
    Table& table = tables_[table_of(hash)];
    Entry& entry = table.entries[table.position_of(hash)];
    if (entry.offset == no_offset) {
        if (table.used_count == used_count_max_) return false;
        ++table.used_count;
    }
    entry = {hash, offset};
    const std::size_t count = table.entries.size();
    if (table.used_count * 4 > count * 3 && count < entry_count_max_) grow(table);
    return true;
}

Offset OffsetMap::find(ByteView key) const {
    const Hash128 hash = sip_hash(secret_, key);
    const Table& table = tables_[table_of(hash)];
    return table.entries[table.position_of(hash)].offset;
}

std::size_t OffsetMap::memory_bytes() const {
    std::size_t bytes = 0;
    for (const Table& table : tables_)
        bytes += table.entries.size() * sizeof(Entry);
    return bytes;
}

}  // namespace glasslog::storage
