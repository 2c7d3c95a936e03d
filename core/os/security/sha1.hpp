#pragma once

// SHA-1, for the two old formats that prescribe it: ZooKeeper's digest scheme and JKS files.

#include <string>
#include <string_view>

namespace glasslog::os {

inline constexpr std::size_t sha1_bytes = 20;

std::string sha1(std::string_view bytes);

// Returns the hash in base64 with padding, as in an ACL of the digest scheme.
std::string sha1_base64(std::string_view bytes);

}  // namespace glasslog::os
