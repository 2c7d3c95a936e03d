#pragma once

// Base64 with the alphabet of RFC 4648, section 4.

#include "core/base/bytes.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace glasslog {

// The result is padded with '='.
std::string encode_base64(ByteView bytes);

// Padding is optional. Empty if a character is not in the alphabet.
std::optional<Bytes> decode_base64(std::string_view text);

}  // namespace glasslog
