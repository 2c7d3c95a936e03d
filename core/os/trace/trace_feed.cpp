#include "core/os/trace/trace_feed.hpp"

#include "core/os/io_error.hpp"
#include "core/os/termination_handler.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <fcntl.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

namespace glasslog::os {
namespace {

constexpr int wait_ms = 50;  // between two looks for new frames, while somebody watches

// An abstract name begins with a zero byte, and belongs to the network namespace, as the port does.
struct Address {
    explicit Address(std::uint16_t port) {
        const std::string name = fmt::format("glasslog-trace-{}", port);
        socket.sun_family = AF_UNIX;
        std::memcpy(socket.sun_path + 1, name.data(), name.size());
        size = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + 1 + name.size());
    }

    const sockaddr* get() const { return reinterpret_cast<const sockaddr*>(&socket); }

    sockaddr_un socket{};
    socklen_t size = 0;
};

Descriptor make_socket() {
    return Descriptor(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
}

bool is_same_user(int socket) {
    ucred peer{};
    socklen_t size = sizeof peer;
    if (::getsockopt(socket, SOL_SOCKET, SO_PEERCRED, &peer, &size) != 0) return false;
    return peer.uid == ::geteuid() || peer.uid == 0;
}

// Watchers send nothing: readable means closed.
bool is_closed(int socket) {
    char byte = 0;
    return ::recv(socket, &byte, 1, MSG_DONTWAIT | MSG_PEEK) == 0;
}

}  // namespace

TraceFeed::~TraceFeed() {
    if (!thread_.joinable()) return;
    stop_write_.close();
    thread_.join();
}

Expected<void, IoError> TraceFeed::open(const std::vector<std::uint16_t>& ports) {
    for (const std::uint16_t port : ports) {
        const Address address(port);
        const std::string name = fmt::format("trace of port {}", port);
        Descriptor listener = make_socket();
        if (!listener || ::bind(listener.get(), address.get(), address.size) != 0 ||
            ::listen(listener.get(), int(watchers_max)) != 0)
            return Unexpected{io_error(errno, name, "listen")};
        listeners_.push_back(std::move(listener));
    }
    int ends[2];
    if (::pipe2(ends, O_CLOEXEC) != 0) return Unexpected{io_error(errno, "trace", "open a pipe")};
    stop_read_ = Descriptor(ends[0]);
    stop_write_ = Descriptor(ends[1]);
    const TerminationBlocker blocker;
    thread_ = std::thread([this] { run(); });
    return {};
}

Expected<void, IoError> TraceFeed::write(ByteView frame) {
    const bool is_read = is_watched();
    {
        const std::lock_guard lock(mutex_);
        if (header_.empty()) {
            header_ = Bytes::copy_of(frame);
        } else if (is_read) {
            frames_.push_back(Bytes::copy_of(frame));
            bytes_ += frame.size();
        }
        while (bytes_ > bytes_max) {
            bytes_ -= frames_.front().size();
            frames_.pop_front();
            ++first_;
        }
    }
    return file_ == nullptr ? Expected<void, IoError>() : file_->write(frame);
}

void TraceFeed::run() {
    while (true) {
        std::vector<pollfd> polled{{.fd = stop_read_.get(), .events = POLLIN, .revents = 0}};
        for (const Descriptor& listener : listeners_)
            polled.push_back({.fd = listener.get(), .events = POLLIN, .revents = 0});
        ::poll(polled.data(), polled.size(), watchers_.empty() ? -1 : wait_ms);
        if (polled.front().revents != 0) return remove_closed();  // with the last events
        for (std::size_t i = 1; i < polled.size(); ++i) {
            if (polled[i].revents != 0) accept_one(polled[i].fd);
        }
        remove_closed();
    }
}

void TraceFeed::accept_one(int listener) {
    Descriptor socket(::accept4(listener, nullptr, nullptr, SOCK_CLOEXEC | SOCK_NONBLOCK));
    if (!socket || watchers_.size() == watchers_max || !is_same_user(socket.get())) return;
    const std::lock_guard lock(mutex_);
    watchers_.push_back({.socket = std::move(socket), .frame = header_, .sent = 0, .next = first_});
    is_watched_ = true;
}

// Sends to all watchers, and removes those that have gone. Without any, no frames are kept.
void TraceFeed::remove_closed() {
    std::erase_if(watchers_, [this](Watcher& watcher) {
        return is_closed(watcher.socket.get()) || !send_some(watcher);
    });
    if (!watchers_.empty()) return;
    is_watched_ = false;
    const std::lock_guard lock(mutex_);
    first_ += frames_.size();
    frames_.clear();
    bytes_ = 0;
}

// Sends until the socket is full. Returns false when it is closed.
bool TraceFeed::send_some(Watcher& watcher) {
    while (true) {
        if (watcher.sent == watcher.frame.size()) watcher.frame = take_frame(watcher);
        if (watcher.frame.empty()) return true;
        const auto* const begin = watcher.frame.data() + watcher.sent;
        const std::size_t size = watcher.frame.size() - watcher.sent;
        const ssize_t sent = ::send(watcher.socket.get(), begin, size, MSG_DONTWAIT | MSG_NOSIGNAL);
        if (sent < 0) return errno == EAGAIN || errno == EINTR;
        watcher.sent += static_cast<std::size_t>(sent);
    }
}

// The next frame for this watcher; empty if it has all. Skips those that are no longer kept.
Bytes TraceFeed::take_frame(Watcher& watcher) {
    const std::lock_guard lock(mutex_);
    watcher.sent = 0;
    watcher.next = std::max(watcher.next, first_);
    if (watcher.next == first_ + frames_.size()) return {};
    return frames_[static_cast<std::size_t>(watcher.next++ - first_)];
}

Expected<Descriptor, IoError> watch_node(std::uint16_t port) {
    const Address address(port);
    Descriptor socket(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0));
    const std::string name = fmt::format("trace of port {}", port);
    if (!socket) return Unexpected{io_error(errno, name, "open")};
    if (::connect(socket.get(), address.get(), address.size) == 0) return socket;
    IoError error = io_error(errno, name, "connect");
    if (errno == ECONNREFUSED || errno == ENOENT) error.code = IoCode::not_found;
    return Unexpected{std::move(error)};
}

}  // namespace glasslog::os
