#pragma once

// The tokens of DIGEST-MD5 (RFC 2831), before GNU SASL gets them.

#include "core/base/expected.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace glasslog::os {

// GNU SASL 2.2 dereferences a null pointer if a response has no realm. So it gets only tokens that
// are written here, name="value",…, and that have `realm` if one is given. A value cannot contain a
// comma.
Expected<std::string, std::string> checked_digest_token(std::string_view token,
                                                        std::optional<std::string_view> realm);

}  // namespace glasslog::os
