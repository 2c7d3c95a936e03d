#include "core/base/encoding/base64.hpp"

#include <cstdint>
#include <utility>
#include <vector>

namespace glasslog {
namespace {

constexpr std::string_view base64_digits =
    "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

}  // namespace

std::string encode_base64(ByteView bytes) {
    std::string text;
    std::uint32_t bits = 0;
    int bit_count = 0;
    for (const std::uint8_t byte : bytes) {
        bits = (bits << 8) | byte;
        for (bit_count += 8; bit_count >= 6; bit_count -= 6)
            text += base64_digits[(bits >> (bit_count - 6)) & 63];
    }
    if (bit_count > 0) text += base64_digits[(bits << (6 - bit_count)) & 63];
    text.append((4 - text.size() % 4) % 4, '=');
    return text;
}

std::optional<Bytes> decode_base64(std::string_view text) {
    while (text.ends_with('='))
        text.remove_suffix(1);
    std::vector<std::uint8_t> bytes;
    std::uint32_t bits = 0;
    int bit_count = 0;
    for (const char c : text) {
        const std::size_t value = base64_digits.find(c);
        if (value == std::string_view::npos) return std::nullopt;
        bits = (bits << 6) | static_cast<std::uint32_t>(value);
        bit_count += 6;
        if (bit_count < 8) continue;
        bit_count -= 8;
        bytes.push_back(static_cast<std::uint8_t>(bits >> bit_count));
    }
    return Bytes::from(std::move(bytes));
}

}  // namespace glasslog
