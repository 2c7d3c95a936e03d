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

std::string text_in(const Bio& memory) {
    std::string text(BIO_ctrl_pending(memory.get()), '\0');
    BIO_read(memory.get(), text.data(), static_cast<int>(text.size()));
    return text;
}

std::string subject_of(const X509& certificate) {
    const Bio text(BIO_new(BIO_s_mem()));
    // Java does not escape the bytes of UTF-8.
    constexpr unsigned long style = XN_FLAG_RFC2253 & ~ASN1_STRFLGS_ESC_MSB;
    const int size = X509_NAME_print_ex(text.get(), X509_get_subject_name(&certificate), 0, style);
    return size > 0 ? text_in(text) : "";
}

}  // namespace glasslog::os
