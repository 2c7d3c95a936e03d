#pragma once

// A connection that encrypts another one. OpenSSL reads and writes only memory, and this class
// moves the bytes between that memory and the inner connection.
//
// The handshake begins at once. Reads and writes wait for it, and fail if it fails or takes too
// long. After it, bytes are taken from the inner connection only for a waiting read, so a
// connection buffers at most one such piece and one TLS record.

#include "core/os/security/tls_context.hpp"
#include "core/runtime/gate.hpp"
#include "core/runtime/runtime.hpp"

#include <openssl/ssl.h>

namespace glasslog::os {

// A handshake in memory. The error says why one side has rejected the other. server_name: the host
// that the server's certificate must name; empty: any.
Expected<void, std::string> try_handshake(const TlsContext& client,
                                          const TlsContext& server,
                                          const std::string& server_name);

class TlsConnection final : public runtime::Connection {
public:
    // server_name: on the connecting side, the host that the server's certificate must name; empty
    // on the accepting side.
    TlsConnection(const runtime::Runtime& runtime,
                  const TlsContext& context,
                  std::unique_ptr<runtime::Connection> inner,
                  const std::optional<std::string>& server_name);

    void read(std::size_t max, ReadDone done) override;
    void write(Payload payload, runtime::MessageTag tag, WriteDone done) override;

    // During the handshake it takes effect afterwards, if the connection still exists.
    void close() override;

    std::size_t write_queue_bytes() const override;

    std::uint64_t id() const override { return inner_->id(); }

    const std::string& listener() const override { return inner_->listener(); }

    const runtime::Endpoint& local() const override { return inner_->local(); }

    const runtime::Endpoint& peer() const override { return inner_->peer(); }

    bool is_in_handshake() const override { return !is_established_; }

    std::optional<std::string> peer_subject() const override;

private:
    struct Write {
        Payload payload;
        runtime::MessageTag tag;
        WriteDone done;
    };

    void advance();
    void shake_hands();
    std::optional<Bytes> decrypt();
    void encrypt(Write write);
    void receive();
    void take_output(std::vector<std::uint8_t>& out);
    void send_own_output();
    void shut_down();
    void fail_in_tls(std::string_view what);
    void fail(IoError error);
    void reject(WriteDone done, IoError error);

    runtime::Executor& executor_;
    std::unique_ptr<runtime::Connection> inner_;
    Owned<SSL, SSL_free> ssl_;
    runtime::Timer handshake_timer_;
    bool is_established_ = false;
    bool is_closed_ = false;
    std::optional<IoError> error_;

    ReadDone read_done_;
    std::size_t read_bytes_max_ = 0;
    bool is_receiving_ = false;

    std::vector<Write> early_writes_;  // wait for the handshake
    std::size_t early_bytes_ = 0;
    // The bytes of the handshake and of alerts in the queue of the inner connection.
    std::size_t own_bytes_ = 0;

    runtime::Gate gate_;
};

}  // namespace glasslog::os
