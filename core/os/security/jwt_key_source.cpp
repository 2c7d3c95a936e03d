#include "core/os/security/jwt_key_source.hpp"

#include "core/os/process.hpp"
#include "core/os/security/openssl.hpp"

#include <array>
#include <csignal>
#include <ctime>
#include <openssl/http.h>
#include <openssl/ssl.h>

namespace glasslog::os {
namespace {

constexpr std::size_t key_set_bytes_max = 1 << 20;
constexpr int key_set_timeout_seconds = 5;
constexpr std::chrono::seconds key_refresh_pause(10);

// OpenSSL's HTTP client calls it after connecting, and before disconnecting.
BIO* add_tls_to_http(BIO* plain, void* context, int is_connecting, int wants_tls) {
    if (is_connecting == 0 || wants_tls == 0) return plain;
    auto* const tls = static_cast<SSL_CTX*>(context);
    BIO* const secure = BIO_new_ssl(tls, 1);
    if (secure == nullptr) return nullptr;
    SSL* ssl = nullptr;
    BIO_ctrl(secure, BIO_C_GET_SSL, 0, static_cast<void*>(&ssl));
    if (char* const host = X509_VERIFY_PARAM_get0_host(SSL_CTX_get0_param(tls), 0))
        SSL_ctrl(ssl, SSL_CTRL_SET_TLSEXT_HOSTNAME, TLSEXT_NAMETYPE_host_name, host);
    return BIO_push(secure, plain);
}

Expected<std::string, std::string> download(const std::string& url) {
    char* name = nullptr;
    if (OSSL_HTTP_parse_url(url.c_str(),
                            nullptr,
                            nullptr,
                            &name,
                            nullptr,
                            nullptr,
                            nullptr,
                            nullptr,
                            nullptr) != 1)
        return Unexpected{"it is not a file:, http: or https: address"};
    const std::string host = name;
    OPENSSL_free(name);
    const Owned<SSL_CTX, SSL_CTX_free> tls(SSL_CTX_new(TLS_client_method()));
    SSL_CTX_set_default_verify_paths(tls.get());
    SSL_CTX_set_verify(tls.get(), SSL_VERIFY_PEER, nullptr);
    X509_VERIFY_PARAM* const expected = SSL_CTX_get0_param(tls.get());
    if (X509_VERIFY_PARAM_set1_ip_asc(expected, host.c_str()) != 1)
        X509_VERIFY_PARAM_set1_host(expected, host.c_str(), 0);
    ERR_clear_error();
    const Owned<BIO, BIO_free_all> body(OSSL_HTTP_get(url.c_str(),
                                                      nullptr,
                                                      nullptr,
                                                      nullptr,
                                                      nullptr,
                                                      add_tls_to_http,
                                                      tls.get(),
                                                      0,
                                                      nullptr,
                                                      nullptr,
                                                      0,
                                                      key_set_bytes_max,
                                                      key_set_timeout_seconds));
    if (body == nullptr) return Unexpected{take_openssl_error()};
    const std::time_t deadline = std::time(nullptr) + key_set_timeout_seconds;
    std::string text;
    std::array<char, 4096> piece;
    // An incomplete text is not valid JSON, so the reason for its end does not matter.
    while (text.size() < key_set_bytes_max && std::time(nullptr) < deadline) {
        const int count = BIO_read(body.get(), piece.data(), piece.size());
        if (count > 0) text.append(piece.data(), static_cast<std::size_t>(count));
        if (count <= 0 &&
            (BIO_should_retry(body.get()) == 0 || BIO_wait(body.get(), deadline, 100) <= 0))
            break;
    }
    return text;
}

}  // namespace

Expected<JwtKeys, std::string> fetch_jwt_keys(const std::string& url) {
    if (!url.starts_with("file:")) return parse_jwt_keys(TRY(download(url)));
    const auto bytes = read_file(url.substr(url.starts_with("file://") ? 7 : 5), key_set_bytes_max);
    if (!bytes) return Unexpected{bytes.error().detail};
    return parse_jwt_keys(as_text(bytes->view()));
}

JwtKeySource::JwtKeySource(std::string url,
                           JwtKeys first,
                           Duration interval,
                           std::function<void(const std::string&)> report)
    : url_(std::move(url)),
      interval_(interval),
      report_(std::move(report)),
      keys_(std::make_shared<const JwtKeys>(std::move(first))),
      thread_([this](const std::stop_token& stop) { run(stop); }) {}

std::shared_ptr<const JwtKeys> JwtKeySource::keys() const {
    const std::scoped_lock lock(mutex_);
    return keys_;
}

void JwtKeySource::refresh_soon() {
    const std::scoped_lock lock(mutex_);
    is_wanted_ = true;
    wanted_.notify_one();
}

void JwtKeySource::run(const std::stop_token& stop) {
    sigset_t all;
    sigfillset(&all);
    pthread_sigmask(SIG_BLOCK, &all, nullptr);  // signals are for the reactors
    std::unique_lock lock(mutex_);
    const std::chrono::nanoseconds interval(interval_.nanoseconds());
    while (true) {
        wanted_.wait_for(lock, stop, interval, [this] { return is_wanted_; });
        if (stop.stop_requested()) return;
        is_wanted_ = false;
        lock.unlock();
        auto fetched = fetch_jwt_keys(url_);
        if (!fetched) report_(fetched.error());
        lock.lock();
        if (fetched) keys_ = std::make_shared<const JwtKeys>(std::move(*fetched));
        wanted_.wait_for(lock, stop, key_refresh_pause, [] { return false; });
    }
}

}  // namespace glasslog::os
