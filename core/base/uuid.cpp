#include "core/base/uuid.hpp"

#include <array>
#include <cstddef>

namespace glasslog {
namespace {

constexpr std::string_view alphabet =
    "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
constexpr std::size_t text_length = 22;  // 21 digits of 6 bits, then 2 bits in the last one

// Bits [begin, begin + 6) of the id, counted from the left; bits after 127 are 0.
unsigned six_bits(const Uuid& id, unsigned begin) {
    const std::uint64_t from_begin =
        begin < 64 ? id.high << begin | id.low >> 1 >> (63 - begin) : id.low << (begin - 64);
    return static_cast<unsigned>(from_begin >> 58);
}

// The position of each character in the alphabet, or -1.
constexpr auto uuid_digits = [] {
    std::array<std::int8_t, 256> digits{};
    for (std::size_t c = 0; c < digits.size(); ++c)
        digits[c] = static_cast<std::int8_t>(alphabet.find(static_cast<char>(c)));
    return digits;
}();

}  // namespace

std::optional<Uuid> Uuid::parse(std::string_view text) {
    if (text.size() != text_length) return std::nullopt;
    Uuid id;
    for (std::size_t i = 0; i < text_length; ++i) {
        const auto digit =
            static_cast<std::uint8_t>(uuid_digits[static_cast<std::uint8_t>(text[i])]);
        if (digit >= alphabet.size()) return std::nullopt;
        if (i + 1 == text_length) {
            if ((digit & 15) != 0) return std::nullopt;
            id.high = id.high << 2 | id.low >> 62;
            id.low = id.low << 2 | digit >> 4;
        } else {
            id.high = id.high << 6 | id.low >> 58;
            id.low = id.low << 6 | digit;
        }
    }
    return id;
}

Uuid Uuid::version_4(std::uint64_t random_high, std::uint64_t random_low) {
    Uuid id{(random_high & ~std::uint64_t{0xF000}) | 0x4000,
            (random_low & ~(std::uint64_t{3} << 62)) | std::uint64_t{1} << 63};
    constexpr std::uint64_t dash = 62;  // the alphabet's index of '-'
    if (id.high >> 58 == dash) id.high ^= std::uint64_t{1} << 63;
    return id;
}

std::string Uuid::text() const {
    std::string out(text_length, ' ');
    for (std::size_t i = 0; i < text_length; ++i)
        out[i] = alphabet[six_bits(*this, static_cast<unsigned>(i) * 6)];
    return out;
}

}  // namespace glasslog
