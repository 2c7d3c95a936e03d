#include "core/os/security/tls_connection.hpp"

#include "core/base/text/ip_address.hpp"

#include <algorithm>
#include <array>
#include <openssl/x509v3.h>

namespace glasslog::os {
namespace {

constexpr std::size_t record_bytes_max = SSL3_RT_MAX_PLAIN_LENGTH;
constexpr std::size_t receive_bytes_max = 4 * record_bytes_max;

// A peer can provoke alerts and never read them.
constexpr std::size_t own_bytes_max = 256U << 10;

int verify_mode(ClientAuth client_auth) {
    switch (client_auth) {
        case ClientAuth::none:
            return SSL_VERIFY_NONE;
        case ClientAuth::want:
            return SSL_VERIFY_PEER;
        case ClientAuth::need:
            return SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT;
    }
    UNREACHABLE();
}

// False if the name cannot be checked.
bool expect_server(SSL* ssl, const TlsContext& context, std::string name) {
    SSL_set_verify(ssl, SSL_VERIFY_PEER, nullptr);
    const bool is_address = parse_ip_address(name).has_value();
    const bool is_announced =
        is_address ||
        SSL_ctrl(ssl, SSL_CTRL_SET_TLSEXT_HOSTNAME, TLSEXT_NAMETYPE_host_name, name.data()) == 1;
    if (!context.checks_host_names()) return true;
    if (X509_VERIFY_PARAM_set1_ip_asc(SSL_get0_param(ssl), name.c_str()) == 1) return true;
    return !name.empty() && is_announced && SSL_set1_host(ssl, name.c_str()) == 1;
}

std::string failure_of(const SSL* ssl) {
    const std::string reason = take_openssl_error();
    const long verdict = SSL_get_verify_result(ssl);
    if (verdict == X509_V_OK) return reason;
    return fmt::format("{}: {}", reason, X509_verify_cert_error_string(verdict));
}

IoError tls_error(IoCode code, const runtime::Endpoint& peer, std::string detail) {
    return {.code = code, .subject = peer.text(), .detail = std::move(detail), .is_of_tls = true};
}

}  // namespace

Expected<void, std::string> try_handshake(const TlsContext& client,
                                          const TlsContext& server,
                                          const std::string& server_name) {
    const Owned<SSL, SSL_free> connecting(SSL_new(client.get()));
    const Owned<SSL, SSL_free> accepting(SSL_new(server.get()));
    BIO* ends[2] = {};
    const int made = BIO_new_bio_pair(&ends[0], own_bytes_max, &ends[1], own_bytes_max);
    CHECK(made == 1 && connecting != nullptr && accepting != nullptr);
    SSL_set_bio(connecting.get(), ends[0], ends[0]);
    SSL_set_bio(accepting.get(), ends[1], ends[1]);
    SSL_set_connect_state(connecting.get());
    SSL_set_accept_state(accepting.get());
    SSL_set_verify(connecting.get(), SSL_VERIFY_PEER, nullptr);
    SSL_set_verify(accepting.get(), verify_mode(server.client_auth()), nullptr);
    if (!server_name.empty() && !expect_server(connecting.get(), client, server_name))
        return Unexpected{"invalid host name"};
    constexpr int round_trips_max = 4;
    for (int round = 0; round < round_trips_max; ++round) {
        for (SSL* const side : {connecting.get(), accepting.get()}) {
            ERR_clear_error();
            const int outcome = SSL_get_error(side, SSL_do_handshake(side));
            if (outcome != SSL_ERROR_NONE && outcome != SSL_ERROR_WANT_READ)
                return Unexpected{failure_of(side)};
        }
    }
    return {};
}

TlsConnection::TlsConnection(const runtime::Runtime& runtime,
                             const TlsContext& context,
                             std::unique_ptr<runtime::Connection> inner,
                             const std::optional<std::string>& server_name)
    : executor_(runtime.executor), inner_(std::move(inner)), ssl_(SSL_new(context.get())) {
    CHECK(ssl_ != nullptr);
    SSL_set_bio(ssl_.get(), BIO_new(BIO_s_mem()), BIO_new(BIO_s_mem()));
    if (server_name) {
        SSL_set_connect_state(ssl_.get());
        if (!expect_server(ssl_.get(), context, *server_name))
            fail_in_tls("invalid host name for TLS");
    } else {
        SSL_set_accept_state(ssl_.get());
        SSL_set_verify(ssl_.get(), verify_mode(context.client_auth()), nullptr);
    }
    handshake_timer_ = executor_.at(runtime.clock.now() + context.handshake_timeout(), [this] {
        fail(tls_error(IoCode::timed_out, peer(), "TLS handshake timed out"));
        advance();
    });
    executor_.post(gate_.wrap([this] { advance(); }));
}

void TlsConnection::read(std::size_t max, ReadDone done) {
    CHECK(!read_done_);
    CHECK(max > 0);
    read_bytes_max_ = std::min(max, receive_bytes_max);
    read_done_ = std::move(done);
    executor_.post(gate_.wrap([this] { advance(); }));
}

void TlsConnection::write(Payload payload, runtime::MessageTag tag, WriteDone done) {
    if (is_closed_) return reject(std::move(done), IoError{IoCode::closed, peer().text()});
    Write write{std::move(payload), tag, std::move(done)};
    if (is_established_ || error_) return encrypt(std::move(write));
    early_bytes_ += write.payload.size();
    early_writes_.push_back(std::move(write));
}

void TlsConnection::close() {
    if (std::exchange(is_closed_, true)) return;
    if (is_established_) shut_down();
}

std::size_t TlsConnection::write_queue_bytes() const {
    return early_bytes_ + inner_->write_queue_bytes();
}

std::optional<std::string> TlsConnection::peer_subject() const {
    const X509* const certificate = SSL_get0_peer_certificate(ssl_.get());
    if (!is_established_ || certificate == nullptr) return std::nullopt;
    std::string subject = subject_of(*certificate);
    if (subject.empty()) return std::nullopt;
    return subject;
}

// The callback of the read comes last, because it may destroy this object.
void TlsConnection::advance() {
    if (!error_ && !is_established_) shake_hands();
    if (!read_done_) return;
    std::optional<Bytes> bytes;
    if (!error_ && is_established_) bytes = decrypt();
    if (bytes) return std::exchange(read_done_, {})(std::move(*bytes));
    if (error_) std::exchange(read_done_, {})(Unexpected{*error_});
}

void TlsConnection::shake_hands() {
    ERR_clear_error();
    const int outcome = SSL_get_error(ssl_.get(), SSL_do_handshake(ssl_.get()));
    if (outcome != SSL_ERROR_NONE && outcome != SSL_ERROR_WANT_READ)
        return fail_in_tls("TLS handshake failed");
    send_own_output();
    if (outcome == SSL_ERROR_WANT_READ) return receive();
    is_established_ = true;
    handshake_timer_.cancel();
    early_bytes_ = 0;
    for (Write& write : std::exchange(early_writes_, {}))
        encrypt(std::move(write));
    if (is_closed_) shut_down();
}

// Empty if more input is needed, or on an error. No bytes: the end of the stream.
std::optional<Bytes> TlsConnection::decrypt() {
    std::vector<std::uint8_t> plain;
    std::array<std::uint8_t, record_bytes_max> record;
    int outcome = SSL_ERROR_NONE;
    ERR_clear_error();
    while (outcome == SSL_ERROR_NONE && plain.size() < read_bytes_max_) {
        const std::size_t wanted = std::min(record.size(), read_bytes_max_ - plain.size());
        const int count = SSL_read(ssl_.get(), record.data(), static_cast<int>(wanted));
        outcome = SSL_get_error(ssl_.get(), count);
        plain.insert(plain.end(), record.begin(), record.begin() + std::max(count, 0));
    }
    const bool is_at_end = outcome == SSL_ERROR_ZERO_RETURN;
    if (outcome != SSL_ERROR_NONE && outcome != SSL_ERROR_WANT_READ && !is_at_end)
        fail_in_tls("TLS failed");
    send_own_output();
    if (!plain.empty() || is_at_end) return Bytes::from(std::move(plain));
    receive();
    return std::nullopt;
}

// Record by record, because the memory of a BIO never shrinks.
void TlsConnection::encrypt(Write write) {
    const Bytes plain = write.payload.flatten();
    std::vector<std::uint8_t> out;
    ERR_clear_error();
    for (std::size_t at = 0; at < plain.size() && !error_; at += record_bytes_max) {
        const auto size = static_cast<int>(std::min(record_bytes_max, plain.size() - at));
        if (SSL_write(ssl_.get(), plain.data() + at, size) != size) fail_in_tls("TLS failed");
        take_output(out);
    }
    if (error_) return reject(std::move(write.done), *error_);
    inner_->write(Bytes::from(std::move(out)), write.tag, std::move(write.done));
}

void TlsConnection::receive() {
    if (error_ || std::exchange(is_receiving_, true)) return;
    inner_->read(receive_bytes_max, [this](Expected<Bytes, IoError> bytes) {
        is_receiving_ = false;
        BIO* const input = SSL_get_rbio(ssl_.get());
        if (!bytes) {
            fail(bytes.error());
        } else if (!bytes->empty()) {
            BIO_write(input, bytes->data(), static_cast<int>(bytes->size()));
        } else if (is_established_) {
            BIO_set_mem_eof_return(input, 0);
        } else {
            fail(tls_error(IoCode::reset, peer(), "closed during the TLS handshake"));
        }
        advance();
    });
}

void TlsConnection::take_output(std::vector<std::uint8_t>& out) {
    BIO* const output = SSL_get_wbio(ssl_.get());
    const std::size_t size = BIO_ctrl_pending(output);
    if (size == 0) return;
    out.resize(out.size() + size);
    BIO_read(output, out.data() + out.size() - size, static_cast<int>(size));
}

// Sends what OpenSSL has written by itself. If that fails, so does the next read or write.
void TlsConnection::send_own_output() {
    std::vector<std::uint8_t> out;
    take_output(out);
    const std::size_t size = out.size();
    if (size == 0) return;
    own_bytes_ += size;
    inner_->write(Bytes::from(std::move(out)), {}, [this, size](const Expected<void, IoError>&) {
        own_bytes_ -= size;
    });
    if (own_bytes_ > own_bytes_max)
        fail(tls_error(IoCode::full, peer(), "the peer does not read TLS alerts"));
}

void TlsConnection::shut_down() {
    if (error_) return;
    SSL_shutdown(ssl_.get());
    send_own_output();
    inner_->close();
}

// The alert lets the peer report the cause, too.
void TlsConnection::fail_in_tls(std::string_view what) {
    const std::string reason = failure_of(ssl_.get());
    // OpenSSL sends none to a peer without TLS, although Kafka's clients recognize it.
    BIO* const output = SSL_get_wbio(ssl_.get());
    constexpr std::array<std::uint8_t, 7> internal_error{21, 3, 3, 0, 2, 2, 80};
    if (SSL_is_server(ssl_.get()) == 1 && BIO_number_written(output) == 0)
        BIO_write(output, internal_error.data(), internal_error.size());
    send_own_output();
    fail(tls_error(IoCode::failed, peer(), fmt::format("{}: {}", what, reason)));
}

void TlsConnection::fail(IoError error) {
    if (error_) return;
    error_ = std::move(error);
    inner_->close();
    early_bytes_ = 0;
    for (Write& write : std::exchange(early_writes_, {}))
        reject(std::move(write.done), *error_);
}

void TlsConnection::reject(WriteDone done, IoError error) {
    executor_.post(gate_.wrap([done = std::move(done), error = std::move(error)]() mutable {
        done(Unexpected{std::move(error)});
    }));
}

}  // namespace glasslog::os
