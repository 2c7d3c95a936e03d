#include "core/base/text/ip_address.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

namespace glasslog {
namespace {

using AddressBytes = std::vector<std::uint8_t>;

// Decimal bytes between dots, or hexadecimal pairs of bytes between colons.
std::optional<AddressBytes> parse_address_groups(std::string_view text, char separator) {
    const bool is_wide = separator == ':';
    AddressBytes bytes;
    for (std::size_t begin = 0; !text.empty() && begin <= text.size();) {
        const std::size_t end = std::min(text.find(separator, begin), text.size());
        std::uint16_t number = 0;
        const char* const last = text.data() + end;
        const auto read = std::from_chars(text.data() + begin, last, number, is_wide ? 16 : 10);
        if (read.ec != std::errc() || read.ptr != last || (!is_wide && number > 255))
            return std::nullopt;
        if (is_wide) bytes.push_back(static_cast<std::uint8_t>(number >> 8));
        bytes.push_back(static_cast<std::uint8_t>(number));
        begin = end + 1;
    }
    return bytes;
}

struct AddressRange {
    AddressBytes address;
    std::size_t bit_count = 0;
};

std::optional<AddressRange> parse_address_range(std::string_view text) {
    const std::size_t slash = text.find('/');
    if (slash == text.npos) return std::nullopt;
    const auto address = parse_ip_address(text.substr(0, slash));
    std::uint16_t bit_count = 0;
    const char* const last = text.data() + text.size();
    const auto read = std::from_chars(text.data() + slash + 1, last, bit_count);
    if (!address || read.ec != std::errc() || read.ptr != last || bit_count > 8 * address->size())
        return std::nullopt;
    return AddressRange{*address, bit_count};
}

}  // namespace

std::optional<AddressBytes> parse_ip_address(std::string_view text) {
    const bool is_v6 = text.find(':') != text.npos;
    if (is_v6) text = text.substr(0, text.find('%'));
    const std::size_t size = is_v6 ? 16 : 4;
    const std::size_t gap = text.find("::");
    auto bytes = parse_address_groups(text.substr(0, gap), is_v6 ? ':' : '.');
    if (bytes && gap != text.npos) {
        const auto tail = parse_address_groups(text.substr(gap + 2), ':');
        if (!tail || bytes->size() + tail->size() >= size) return std::nullopt;
        bytes->resize(size - tail->size());
        bytes->insert(bytes->end(), tail->begin(), tail->end());
    }
    return bytes && bytes->size() == size ? bytes : std::nullopt;
}

std::string ip_address_text(ByteView address) {
    if (address.size() == 4)
        return fmt::format("{}.{}.{}.{}", address[0], address[1], address[2], address[3]);
    std::string text;
    for (std::size_t at = 0; address.size() == 16 && at < 16; at += 2)
        text += fmt::format("{}{:x}", at == 0 ? "" : ":", address[at] << 8 | address[at + 1]);
    return text;
}

bool is_same_address(std::string_view one, std::string_view other) {
    if (one == other) return true;
    const auto address = parse_ip_address(one);
    return address && address == parse_ip_address(other);
}

bool is_address_range(std::string_view text) {
    return parse_address_range(text).has_value();
}

bool is_in_address_range(std::string_view address, std::string_view range) {
    const auto network = parse_address_range(range);
    const auto bytes = network ? parse_ip_address(address) : std::nullopt;
    if (!bytes || bytes->size() != network->address.size()) return false;
    for (std::size_t bit = 0; bit < network->bit_count; ++bit) {
        if ((((*bytes)[bit / 8] ^ network->address[bit / 8]) & (0x80 >> bit % 8)) != 0)
            return false;
    }
    return true;
}

}  // namespace glasslog
