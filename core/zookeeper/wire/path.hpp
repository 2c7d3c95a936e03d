#pragma once

// Paths of znodes, and the addresses in connection strings and server lists.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace glasslog::zookeeper {

// True if the path begins with a slash, has no empty, "." or ".." part, and is UTF-8 without
// control characters and without U+D800 to U+F8FF and U+FFF0 and above.
bool is_valid_path(std::string_view path);

// "/a" for "/a/b"; "/" for "/a". Empty for "/", and for a text without a slash.
std::string_view parent_of(std::string_view path);

// "/a/b" for "/a" and "b"; "/b" for "/" and "b".
std::string child_of(std::string_view parent, std::string_view child);

// Removes the host from the start of "zoo1:2181" or "[::1]:2181", and returns it without brackets.
std::string_view take_host(std::string_view& address);

// Empty unless the text is a number from 1 to 65535.
std::optional<std::uint16_t> parse_port(std::string_view text);

}  // namespace glasslog::zookeeper
