#include "sim/host/tcp_socket.hpp"

#include <sys/socket.h>

namespace glasslog::sim::host {
namespace {

constexpr std::size_t backlog_max = 4'096;

int errno_of(IoCode code) {
    if (code == IoCode::refused) return ECONNREFUSED;
    if (code == IoCode::not_found) return EHOSTUNREACH;
    return code == IoCode::timed_out ? ETIMEDOUT : ECONNRESET;
}

}  // namespace

TcpSocket::TcpSocket(std::function<void()> changed) : changed_(std::move(changed)) {
    domain = AF_INET;
    type = SOCK_STREAM;
}

// As in Linux, unread bytes turn the close into a reset, and so does a linger time of 0.
TcpSocket::~TcpSocket() {
    const bool is_abortive = options[{SOL_SOCKET, SO_LINGER}] == bytes_of(linger{1, 0});
    if (state_ == State::open && available() == 0 && !is_abortive && !has_output_ended_)
        connection_->close();
}

// Returns a callback for the network, which passes a success on to `work`.
template <typename Work>
auto TcpSocket::then(Work work) {
    return gate_.wrap([this, work](auto outcome) {
        if (outcome) {
            work(outcome);
        } else if (std::exchange(state_, State::failed) != State::failed) {
            pending_error = errno_of(outcome.error().code);
        }
        ++edge_count_;
        changed_();
    });
}

unsigned TcpSocket::events() {
    switch (state_) {
        case State::fresh:
            return EPOLLOUT | EPOLLHUP;
        case State::connecting:
            return 0;
        case State::listening:
            return backlog_.empty() ? 0U : EPOLLIN;
        case State::failed:
            return EPOLLIN | EPOLLOUT | EPOLLHUP | EPOLLRDHUP |
                   (pending_error != 0 ? EPOLLERR : 0U);
        case State::open:
            break;
    }
    return (available() > 0 ? EPOLLIN : 0U) | (has_input_ended_ ? EPOLLIN | EPOLLRDHUP : 0U) |
           (has_input_ended_ && has_output_ended_ ? EPOLLHUP : 0U) | (is_full() ? 0U : EPOLLOUT);
}

OrErrno<std::string> TcpSocket::read(std::size_t max, bool is_peek) {
    if (state_ == State::fresh || state_ == State::listening) return fail(ENOTCONN);
    if (available() == 0 && pending_error != 0) return fail(std::exchange(pending_error, 0));
    if (available() == 0 && state_ != State::failed && !has_input_ended_) return fail(EAGAIN);
    std::string bytes = received_.take(max, is_peek);
    receive();
    return bytes;
}

// A write that has left matters only to a guest that waits for room. A read reports any error.
Result TcpSocket::write(std::string_view bytes) {
    if (state_ == State::connecting) return fail(EAGAIN);
    if (pending_error != 0) return fail(std::exchange(pending_error, 0));
    if (state_ != State::open || has_output_ended_) return fail(EPIPE);
    if (is_full()) return fail(EAGAIN);
    if (bytes.empty()) return 0;
    auto written = gate_.wrap([this](const Expected<void, IoError>&) {
        if (!has_been_full_ || is_full()) return;
        has_been_full_ = false;
        ++edge_count_;
        changed_();
    });
    connection_->write(Bytes::copy_of(as_bytes(bytes)), {}, std::move(written));
    has_been_full_ = has_been_full_ || is_full() || bytes.size() >= buffer_bytes_max;
    if (!is_full() && bytes.size() >= buffer_bytes_max) ++edge_count_;
    return bytes.size();
}

OrErrno<void> TcpSocket::shut_down(int how) {
    if (state_ == State::listening) {
        listener_.reset();
        state_ = State::failed;
        return {};
    }
    if (state_ != State::open) return fail(ENOTCONN);
    if (how != SHUT_RD && !std::exchange(has_output_ended_, true)) connection_->close();
    if (how != SHUT_WR) has_input_ended_ = true;
    ++edge_count_;
    return {};
}

void TcpSocket::connect(runtime::Transport& transport, const runtime::Endpoint& endpoint) {
    state_ = State::connecting;
    transport.connect(endpoint, then([this](auto& made) { adopt(std::move(*made)); }));
}

OrErrno<void> TcpSocket::listen(runtime::Transport& transport, const std::string& host) {
    auto listener = transport.listen({"GUEST", {host, port}});
    if (!listener) return fail(EADDRINUSE);
    listener_ = std::move(*listener);
    port = listener_->endpoint().port;
    state_ = State::listening;
    accept_next();
    return {};
}

OrErrno<std::shared_ptr<TcpSocket>> TcpSocket::accept() {
    if (state_ != State::listening) return fail(EINVAL);
    if (backlog_.empty()) return fail(EAGAIN);
    const auto accepted = std::make_shared<TcpSocket>(changed_);
    accepted->adopt(std::move(backlog_.front()));
    backlog_.pop_front();
    accept_next();
    return accepted;
}

void TcpSocket::accept_next() {
    if (backlog_.size() >= backlog_max || std::exchange(is_busy_, true)) return;
    listener_->accept(then([this](auto& made) {
        is_busy_ = false;
        backlog_.push_back(std::move(*made));
        if (listener_) accept_next();
    }));
}

void TcpSocket::adopt(std::unique_ptr<runtime::Connection> connection) {
    connection_ = std::move(connection);
    port = connection_->local().port;
    state_ = State::open;
    receive();
}

void TcpSocket::receive() {
    if (state_ != State::open || has_peer_ended_ || available() >= buffer_bytes_max) return;
    if (std::exchange(is_busy_, true)) return;
    connection_->read(buffer_bytes_max, then([this](auto& bytes) {
                          is_busy_ = false;
                          has_peer_ended_ = bytes->empty();
                          has_input_ended_ = has_input_ended_ || has_peer_ended_;
                          received_.push(as_text(bytes->view()));
                          receive();
                      }));
}

}  // namespace glasslog::sim::host
