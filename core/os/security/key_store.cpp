#include "core/os/security/key_store.hpp"

#include "core/os/process.hpp"
#include "core/os/security/java_key_store.hpp"

#include <openssl/pem.h>
#include <openssl/pkcs12.h>
#include <openssl/provider.h>

namespace glasslog::os {
namespace {

// The CA certificates of a whole system have 200 KB.
constexpr std::size_t store_bytes_max = 16U << 20;

constexpr const char* store_formats = "a PEM, PKCS12 or JKS file";

void add_certificate(KeyStore& store, Certificate certificate) {
    if (store.key != nullptr) store.chain.emplace_back(X509_dup(certificate.get()));
    store.trusted.push_back(std::move(certificate));
}

// Without this callback OpenSSL would prompt on the terminal.
int copy_password(char* out, int size, int /*is_writing*/, void* password) {
    const auto& text = *static_cast<const std::string*>(password);
    return static_cast<int>(text.copy(out, static_cast<std::size_t>(size)));
}

Expected<KeyStore, std::string> parse_pem(std::string_view text,
                                          std::string password,
                                          bool reads_key) {
    KeyStore store;
    if (reads_key && text.find("PRIVATE KEY-----") != std::string_view::npos) {
        store.key.reset(
            PEM_read_bio_PrivateKey(bio_of(text).get(), nullptr, copy_password, &password));
        if (store.key == nullptr) return Unexpected{"wrong password, or the key is damaged"};
    }
    const Bio in = bio_of(text);
    while (X509* next = PEM_read_bio_X509(in.get(), nullptr, copy_password, &password))
        add_certificate(store, Certificate(next));
    const bool is_at_end = ERR_GET_REASON(ERR_peek_last_error()) == PEM_R_NO_START_LINE;
    if (!is_at_end) return Unexpected{"a certificate is damaged"};
    return store;
}

// Java 8 encrypts the certificates of a store with RC2, which OpenSSL has only in this provider.
// TLS is not weakened, because OpenSSL has no cipher suites with RC2, and none with RC4 by default.
// The archive brings its own copy, which fits the OpenSSL in it.
bool has_legacy_ciphers() {
    static const bool is_loaded = [] {
        const std::string own =
            absolute_path(executable_path() + "/../../lib/ossl-modules/legacy.so");
        return OSSL_PROVIDER_try_load(nullptr, path_exists(own) ? own.c_str() : "legacy", 1) !=
               nullptr;
    }();
    return is_loaded;
}

Expected<KeyStore, std::string> parse_pkcs12(std::string_view bytes, const std::string& password) {
    const Owned<PKCS12, PKCS12_free> file(d2i_PKCS12_bio(bio_of(bytes).get(), nullptr));
    if (file == nullptr) return Unexpected{"unknown format"};
    EVP_PKEY* key = nullptr;
    X509* own = nullptr;
    STACK_OF(X509)* others = nullptr;
    const auto decrypt = [&] {
        return PKCS12_parse(file.get(), password.c_str(), &key, &own, &others) == 1;
    };
    if (!decrypt()) {
        if (ERR_GET_REASON(ERR_peek_last_error()) == PKCS12_R_MAC_VERIFY_FAILURE)
            return Unexpected{"wrong password, or the file is damaged"};
        if (!has_legacy_ciphers() || !decrypt()) {
            return Unexpected{fmt::format(
                "cannot decrypt it ({}); convert it with 'keytool -importkeystore' of a new Java",
                take_openssl_error())};
        }
    }
    KeyStore store{.key = PrivateKey(key)};
    if (own != nullptr) add_certificate(store, Certificate(own));
    while (X509* next = sk_X509_shift(others))
        add_certificate(store, Certificate(next));
    sk_X509_free(others);
    return store;
}

Expected<KeyStore, std::string> parse_any(std::string_view bytes, const StoreFile& file) {
    const std::string& of_store = file.password.reveal();
    const std::string& of_key = file.key_password.empty() ? of_store : file.key_password.reveal();
    if (is_java_key_store(bytes))
        return parse_java_key_store(bytes, of_store, file.is_trust_store ? nullptr : &of_key);
    if (bytes.find("-----BEGIN ") != std::string_view::npos)
        return parse_pem(bytes, of_key, !file.is_trust_store);
    return parse_pkcs12(bytes, of_store.empty() ? of_key : of_store);
}

}  // namespace

Expected<KeyStore, InputError> parse_key_store(std::string_view bytes, const StoreFile& file) {
    ERR_clear_error();
    auto store = parse_any(bytes, file);
    ERR_clear_error();
    if (store) return std::move(*store);
    return Unexpected{InputError{file.path,
                                 store.error(),
                                 fmt::format("{} and its password", store_formats),
                                 {}}};
}

Expected<KeyStore, InputError> read_key_store(const StoreFile& file) {
    if (!file.content.empty()) return parse_key_store(file.content.reveal(), file);
    const auto bytes = read_file(file.path, store_bytes_max);
    if (!bytes) return Unexpected{InputError{file.path, bytes.error().detail, store_formats, {}}};
    return parse_key_store(as_text(bytes->view()), file);
}

}  // namespace glasslog::os
