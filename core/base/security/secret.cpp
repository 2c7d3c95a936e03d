#include "core/base/security/secret.hpp"

#include "core/base/security/sha2.hpp"

namespace glasslog {

// The place of the first difference between two keyed hashes reveals nothing about their inputs.
bool is_same_secret(std::string_view blinding, ByteView one, ByteView other) {
    return hmac(Sha2::sha256, as_bytes(blinding), one) ==
           hmac(Sha2::sha256, as_bytes(blinding), other);
}

}  // namespace glasslog
