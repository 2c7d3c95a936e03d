#include "core/base/text/printable.hpp"

#include <algorithm>

namespace glasslog {
namespace {

// Returns the length of the printable UTF-8 character that begins the text, or 0 (RFC 3629).
std::size_t printable_length(std::string_view text) {
    const auto byte = [text](std::size_t at) {
        return at < text.size() ? static_cast<unsigned char>(text[at]) : 0U;
    };
    const unsigned first = byte(0);
    if (first < 0x80) return (first >= ' ' && first != 0x7F) || first == '\t' ? 1 : 0;
    if (first < 0xC2 || first > 0xF4) return 0;
    const std::size_t length = first < 0xE0 ? 2 : first < 0xF0 ? 3 : 4;
    const unsigned low = first == 0xC2 || first == 0xE0 ? 0xA0 : first == 0xF0 ? 0x90 : 0x80;
    const unsigned high = first == 0xED ? 0x9F : first == 0xF4 ? 0x8F : 0xBF;
    if (byte(1) < low || byte(1) > high) return 0;
    for (std::size_t at = 2; at < length; ++at) {
        if ((byte(at) & 0xC0) != 0x80) return 0;
    }
    return length;
}

}  // namespace

std::string printable_line(std::string_view line) {
    std::string text;
    while (!line.empty()) {
        const bool is_colour = line.starts_with("\x1b[");
        const std::size_t length = printable_length(line);
        if (!is_colour && line.front() != '\r') text += length > 0 ? line.substr(0, length) : "?";
        const std::size_t colour_end = is_colour ? line.find_first_not_of("0123456789;", 2) : 0;
        line.remove_prefix(std::max(length, std::min(colour_end, line.size() - 1) + 1));
    }
    return text;
}

}  // namespace glasslog
