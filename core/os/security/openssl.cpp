#include "core/os/security/openssl.hpp"

#include "core/base/check.hpp"

namespace glasslog::os {

std::string take_openssl_error() {
    const char* const reason = ERR_reason_error_string(ERR_get_error());
    ERR_clear_error();
    return reason == nullptr ? "unknown error" : reason;
}

Bio bio_of(std::string_view bytes) {
    Bio bio(BIO_new_mem_buf(bytes.empty() ? "" : bytes.data(), static_cast<int>(bytes.size())));
    CHECK(bio != nullptr);
    return bio;
}

}  // namespace glasslog::os
