// For WebAssembly, which ISA-L does not support.

#include "core/base/encoding/crc32c.hpp"

#include <array>

namespace glasslog {
namespace {

constexpr std::array<std::uint32_t, 256> make_table(std::uint32_t polynomial) {
    std::array<std::uint32_t, 256> table{};
    for (std::uint32_t i = 0; i < 256; ++i) {
        std::uint32_t value = i;
        for (int bit = 0; bit < 8; ++bit)
            value = value >> 1 ^ ((value & 1) != 0 ? polynomial : 0U);
        table[i] = value;
    }
    return table;
}

template <std::uint32_t polynomial>
std::uint32_t reflected_crc(ByteView bytes, std::uint32_t before) {
    static constexpr std::array<std::uint32_t, 256> table = make_table(polynomial);
    std::uint32_t state = ~before;
    for (const std::uint8_t byte : bytes)
        state = state >> 8 ^ table[(state ^ byte) & 0xFF];
    return ~state;
}

}  // namespace

std::uint32_t crc32c(ByteView bytes, std::uint32_t before) {
    return reflected_crc<0x82F63B78>(bytes, before);
}

std::uint32_t gzip_crc32(ByteView bytes) {
    return reflected_crc<0xEDB88320>(bytes, 0);
}

}  // namespace glasslog
