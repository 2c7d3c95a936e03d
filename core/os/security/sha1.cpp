#include "core/os/security/sha1.hpp"

#include "core/base/bytes.hpp"
#include "core/base/check.hpp"

#include <array>
#include <openssl/evp.h>

namespace glasslog::os {

std::string sha1(std::string_view bytes) {
    std::array<std::uint8_t, sha1_bytes> hash{};
    const int is_done =
        EVP_Digest(bytes.data(), bytes.size(), hash.data(), nullptr, EVP_sha1(), nullptr);
    CHECK(is_done == 1);
    return std::string(as_text(hash));
}

std::string sha1_base64(std::string_view bytes) {
    const std::string hash = sha1(bytes);
    std::array<std::uint8_t, 2 * sha1_bytes> text{};
    const int size = EVP_EncodeBlock(text.data(), as_bytes(hash).data(), sha1_bytes);
    return std::string(as_text(ByteView(text).first(static_cast<std::size_t>(size))));
}

}  // namespace glasslog::os
