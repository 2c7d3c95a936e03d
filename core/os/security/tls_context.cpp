#include "core/os/security/tls_context.hpp"

#include <algorithm>
#include <ctime>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

namespace glasslog::os {
namespace {

Expected<void, InputError> use_key(SSL_CTX* context, const StoreFile& file) {
    const KeyStore store = TRY(read_key_store(file));
    const char* const expected = "a private key with its certificate";
    if (store.chain.empty()) {
        const char* const what = store.key ? "it has no certificate" : "it has no private key";
        return Unexpected{InputError{file.path, what, expected, {}}};
    }
    bool is_usable = SSL_CTX_use_certificate(context, store.chain.front().get()) == 1 &&
                     SSL_CTX_use_PrivateKey(context, store.key.get()) == 1 &&
                     SSL_CTX_check_private_key(context) == 1;
    for (std::size_t i = 1; is_usable && i < store.chain.size(); ++i)
        is_usable = SSL_CTX_add1_chain_cert(context, store.chain[i].get()) == 1;
    if (is_usable) return {};
    return Unexpected{InputError{file.path, take_openssl_error(), expected, {}}};
}

Expected<void, InputError> use_trust(SSL_CTX* context, StoreFile file) {
    file.is_trust_store = true;
    const KeyStore store = TRY(read_key_store(file));
    const char* const expected = "the certificates of the trusted CAs";
    if (store.trusted.empty())
        return Unexpected{InputError{file.path, "it has no certificate", expected, {}}};
    X509_STORE* const anchors = SSL_CTX_get_cert_store(context);
    // As in Java, a trusted certificate need not be a root.
    X509_STORE_set_flags(anchors, X509_V_FLAG_PARTIAL_CHAIN);
    for (const Certificate& certificate : store.trusted) {
        if (X509_STORE_add_cert(anchors, certificate.get()) != 1)
            return Unexpected{InputError{file.path, take_openssl_error(), expected, {}}};
    }
    return {};
}

// A CA without a list has revoked nothing, and an outdated list still counts. Otherwise a late
// renewal of the file would lock out all clients and nodes.
int excuse_missing_crl(int is_valid, X509_STORE_CTX* check) {
    const int error = X509_STORE_CTX_get_error(check);
    if (error != X509_V_ERR_UNABLE_TO_GET_CRL && error != X509_V_ERR_CRL_HAS_EXPIRED &&
        error != X509_V_ERR_CRL_NOT_YET_VALID)
        return is_valid;
    X509_STORE_CTX_set_error(check, X509_V_OK);
    return 1;
}

Expected<void, InputError> use_crls(SSL_CTX* context, const std::string& path) {
    X509_STORE* const store = SSL_CTX_get_cert_store(context);
    X509_LOOKUP* const lookup = X509_STORE_add_lookup(store, X509_LOOKUP_file());
    ERR_clear_error();
    if (lookup == nullptr || X509_load_crl_file(lookup, path.c_str(), X509_FILETYPE_PEM) <= 0 ||
        ERR_peek_error() != 0)
        return Unexpected{InputError{path, take_openssl_error(), "revocation lists as PEM", {}}};
    X509_STORE_set_flags(store, X509_V_FLAG_CRL_CHECK | X509_V_FLAG_CRL_CHECK_ALL);
    X509_STORE_set_verify_cb(store, excuse_missing_crl);
    return {};
}

// Older versions may be listed, as in many existing files, but stay disabled.
Expected<void, InputError> use_protocols(SSL_CTX* context, const std::vector<std::string>& names) {
    const auto allows = [&names](const char* name) {
        return names.empty() || std::ranges::count(names, name) > 0;
    };
    if (!allows("TLSv1.2") && !allows("TLSv1.3")) {
        return Unexpected{
            InputError{"TLS protocols", "none is supported", "TLSv1.2 or TLSv1.3", {}}};
    }
    SSL_CTX_set_min_proto_version(context, allows("TLSv1.2") ? TLS1_2_VERSION : TLS1_3_VERSION);
    SSL_CTX_set_max_proto_version(context, allows("TLSv1.3") ? TLS1_3_VERSION : TLS1_2_VERSION);
    return {};
}

// OpenSSL has one list for TLS 1.2 and one for TLS 1.3. A version with an empty list is disabled.
Expected<void, InputError> use_cipher_suites(SSL_CTX* context,
                                             const std::vector<std::string>& names) {
    if (names.empty()) return {};
    std::string for_1_2;
    std::string for_1_3;
    for (const std::string& name : names) {
        const std::string own_name = OPENSSL_cipher_name(name.c_str());
        if (own_name == "(NONE)") {
            return Unexpected{InputError{"TLS cipher suites",
                                         fmt::format("'{}' is not supported", name),
                                         "names such as TLS_AES_256_GCM_SHA384",
                                         "list them with: openssl ciphers -stdname"}};
        }
        (own_name == name ? for_1_3 : for_1_2) += own_name + ":";
    }
    SSL_CTX_set_options(context, for_1_2.empty() ? SSL_OP_NO_TLSv1_2 : 0);
    SSL_CTX_set_options(context, for_1_3.empty() ? SSL_OP_NO_TLSv1_3 : 0);
    if (SSL_CTX_set_ciphersuites(context, for_1_3.c_str()) == 1 &&
        (for_1_2.empty() || SSL_CTX_set_cipher_list(context, for_1_2.c_str()) == 1))
        return {};
    return Unexpected{InputError{"TLS cipher suites", take_openssl_error(), {}, {}}};
}

}  // namespace

TlsContext::TlsContext(const TlsConfig& config)
    : context_(SSL_CTX_new(TLS_method()), SSL_CTX_free),
      client_auth_(config.client_auth),
      handshake_timeout_(config.handshake_timeout),
      checks_host_names_(config.checks_host_names) {
    CHECK(context_ != nullptr);
    // Many clients close without close_notify. Both protocols detect a truncated frame themselves.
    SSL_CTX_set_options(get(),
                        SSL_OP_NO_RENEGOTIATION | SSL_OP_NO_TICKET | SSL_OP_IGNORE_UNEXPECTED_EOF |
                            SSL_OP_CIPHER_SERVER_PREFERENCE);
    SSL_CTX_set_session_cache_mode(get(), SSL_SESS_CACHE_OFF);
    SSL_CTX_set_num_tickets(get(), 0);
    SSL_CTX_set_mode(get(), SSL_MODE_RELEASE_BUFFERS);
}

Expected<TlsContext, InputError> TlsContext::create(const TlsConfig& config) {
    // With the CAs of the system, every owner of a public certificate could log in.
    if (config.client_auth != ClientAuth::none && !config.trust_store) {
        return Unexpected{InputError{"TLS",
                                     "client certificates cannot be verified without a trust store",
                                     {},
                                     "set a trust store, or disable client authentication"}};
    }
    TlsContext context(config);
    TRY(use_protocols(context.get(), config.protocols));
    TRY(use_cipher_suites(context.get(), config.cipher_suites));
    if (config.key_store) TRY(use_key(context.get(), *config.key_store));
    if (config.trust_store) {
        TRY(use_trust(context.get(), *config.trust_store));
    } else {
        SSL_CTX_set_default_verify_paths(context.get());
    }
    if (!config.crl_path.empty()) TRY(use_crls(context.get(), config.crl_path));
    return context;
}

std::string TlsContext::subject() const {
    const X509* const certificate = SSL_CTX_get0_certificate(get());
    return certificate == nullptr ? "" : subject_of(*certificate);
}

bool TlsContext::has_expired() const {
    const X509* const certificate = SSL_CTX_get0_certificate(get());
    return certificate != nullptr && X509_cmp_current_time(X509_get0_notAfter(certificate)) < 0;
}

std::int64_t TlsContext::expiry_seconds() const {
    const X509* const certificate = SSL_CTX_get0_certificate(get());
    std::tm end{};
    if (certificate == nullptr || ASN1_TIME_to_tm(X509_get0_notAfter(certificate), &end) != 1)
        return 0;
    return timegm(&end);
}

std::set<std::string> TlsContext::names() const {
    const X509* const certificate = SSL_CTX_get0_certificate(get());
    if (certificate == nullptr) return {};
    const Owned<GENERAL_NAMES, GENERAL_NAMES_free> all(static_cast<GENERAL_NAMES*>(
        X509_get_ext_d2i(certificate, NID_subject_alt_name, nullptr, nullptr)));
    std::set<std::string> found;
    for (int i = 0; i < sk_GENERAL_NAME_num(all.get()); ++i) {
        const Bio text(BIO_new(BIO_s_mem()));
        GENERAL_NAME_print(text.get(), sk_GENERAL_NAME_value(all.get(), i));
        found.insert(text_in(text));
    }
    return found;
}

}  // namespace glasslog::os
