#include "core/zookeeper/wire/path.hpp"

#include "core/base/text/parse.hpp"

#include <algorithm>

namespace glasslog::zookeeper {
namespace {

// Removes the first character. 0 for malformed UTF-8, and for characters above U+FFFF, which Java
// stores as surrogates.
std::uint32_t take_character(std::string_view& text) {
    const auto first = static_cast<std::uint8_t>(text.front());
    const std::size_t size = first < 0x80 ? 1 : first < 0xe0 ? 2 : 3;
    if (size > text.size() || first >= 0xf0 || (first >= 0x80 && first < 0xc2)) return 0;
    std::uint32_t character = size == 1 ? first : first & (0x7fU >> size);
    for (const char next : text.substr(1, size - 1)) {
        if ((next & 0xc0) != 0x80) return 0;
        character = character << 6 | (static_cast<std::uint32_t>(next) & 0x3f);
    }
    text.remove_prefix(size);
    return size == 3 && character < 0x800 ? 0 : character;
}

bool is_allowed_in_path(std::uint32_t c) {
    return (c >= 0x20 && c < 0x7f) || (c >= 0xa0 && c < 0xd800) || (c >= 0xf900 && c < 0xfff0);
}

}  // namespace

bool is_valid_path(std::string_view path) {
    if (path == "/") return true;
    if (!path.starts_with('/')) return false;
    for (const std::string_view end : {"/", "/.", "/.."}) {
        if (path.ends_with(end)) return false;
    }
    for (const std::string_view part : {"//", "/./", "/../"}) {
        if (path.find(part) != std::string_view::npos) return false;
    }
    while (!path.empty()) {
        if (!is_allowed_in_path(take_character(path))) return false;
    }
    return true;
}

std::string_view parent_of(std::string_view path) {
    const std::size_t slash = path.rfind('/');
    if (slash == std::string_view::npos || path == "/") return {};
    return path.substr(0, std::max<std::size_t>(slash, 1));
}

std::string child_of(std::string_view parent, std::string_view child) {
    return std::string(parent == "/" ? "" : parent).append("/").append(child);
}

std::string_view take_host(std::string_view& address) {
    const bool has_brackets = address.starts_with('[') && address.find(']') != address.npos;
    const std::size_t end =
        has_brackets ? address.find(']') + 1 : std::min(address.find(':'), address.size());
    const std::string_view host =
        has_brackets ? address.substr(1, end - 2) : address.substr(0, end);
    address.remove_prefix(end);
    return host;
}

std::optional<std::uint16_t> parse_port(std::string_view text) {
    const auto port = parse_digits<std::uint16_t>(text);
    return port == 0 ? std::nullopt : port;
}

}  // namespace glasslog::zookeeper
