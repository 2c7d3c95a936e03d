#pragma once

// SHA-256 and SHA-512 (FIPS 180-4), HMAC (RFC 2104) and PBKDF2 (RFC 8018), as SCRAM (RFC 5802)
// needs them. Uses OpenSSL's libcrypto. For small inputs: the whole input is in memory.

#include "core/base/bytes.hpp"

#include <cstdint>
#include <string_view>
#include <vector>

namespace glasslog {

enum class Sha2 : std::uint8_t { sha256, sha512 };

using Digest = std::vector<std::uint8_t>;  // 32 or 64 bytes

Digest sha2(Sha2 kind, ByteView input);

Digest hmac(Sha2 kind, ByteView key, ByteView input);

struct Stretching {
    ByteView password;
    ByteView salt;
    std::int32_t iteration_count = 4096;  // at least 1
};

// One block of PBKDF2, with the size of a digest.
Digest pbkdf2(Sha2 kind, const Stretching& how);

}  // namespace glasslog
