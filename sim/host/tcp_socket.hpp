#pragma once

// TcpSocket: a socket of a guest on the simulated network.
//
//     fresh ── connect ──▶ connecting ──▶ open ──▶ failed
//       └───── listen ───▶ listening         (a refusal, a reset or a timeout)

#include "core/runtime/gate.hpp"
#include "core/runtime/transport.hpp"
#include "sim/host/files.hpp"

#include <netinet/in.h>
#include <optional>

namespace glasslog::sim::host {

class TcpSocket final : public Stream {
public:
    enum class State : std::uint8_t { fresh, connecting, open, failed, listening };

    // `changed` is called whenever the network has done something.
    explicit TcpSocket(std::function<void()> changed);
    ~TcpSocket() override;

    unsigned events() override;

    std::uint64_t edge_count() override { return edge_count_; }

    OrErrno<std::string> read(std::size_t max, bool is_peek) override;
    Result write(std::string_view bytes) override;

    std::size_t available() const override { return received_.size(); }

    OrErrno<void> shut_down(int how) override;

    State state() const { return state_; }

    // The socket must be fresh for these two.
    void connect(runtime::Transport& transport, const runtime::Endpoint& endpoint);
    OrErrno<void> listen(runtime::Transport& transport, const std::string& host);

    OrErrno<std::shared_ptr<TcpSocket>> accept();

    // The socket must be open.
    const runtime::Endpoint& remote() const { return connection_->peer(); }

    std::uint16_t port = 0;
    std::optional<in_addr> bound_address;
    sockaddr_in peer{};  // as the guest knows it

private:
    template <typename Work>
    auto then(Work work);

    void adopt(std::unique_ptr<runtime::Connection> connection);
    void accept_next();
    void receive();

    bool is_full() const { return connection_->write_queue_bytes() >= buffer_bytes_max; }

    std::function<void()> changed_;
    State state_ = State::fresh;
    std::unique_ptr<runtime::Connection> connection_;
    std::unique_ptr<runtime::Listener> listener_;
    std::deque<std::unique_ptr<runtime::Connection>> backlog_;
    ByteQueue received_;
    std::uint64_t edge_count_ = 1;
    bool is_busy_ = false;          // A read or an accept of the network is in progress.
    bool has_been_full_ = false;    // A writer waits for room.
    bool has_input_ended_ = false;  // A read that finds no bytes returns 0, and does not wait.
    bool has_peer_ended_ = false;   // As in Linux, bytes still arrive after SHUT_RD, until this.
    bool has_output_ended_ = false;
    runtime::Gate gate_;
};

}  // namespace glasslog::sim::host
