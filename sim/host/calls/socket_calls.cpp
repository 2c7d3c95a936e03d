// The calls for sockets. Only TCP over IPv4 reaches the simulated network.

#include "sim/host/calls/call.hpp"
#include "sim/host/calls/interfaces.hpp"
#include "sim/host/system_files.hpp"
#include "sim/host/tcp_socket.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <linux/netlink.h>
#include <sys/socket.h>

namespace glasslog::sim::host {
namespace {

constexpr std::size_t option_bytes_max = 256;
constexpr std::size_t options_max = 64;
constexpr int socket_type_bits = 0xF;
constexpr std::uint16_t name_server_port = 53;

// Programs, and the compose files that they come with, expect a broker at these.
constexpr std::uint16_t usual_kafka_ports[]{9092, 19092, 29092};

constexpr const char* stay_inside =
    "give it the brokers in KAFKA_BOOTSTRAP_SERVERS, and run any other server as a guest with the "
    "option service";

std::string address_text(const sockaddr_in& address) {
    const std::uint32_t number = ntohl(address.sin_addr.s_addr);
    return fmt::format("{}.{}.{}.{}:{}",
                       number >> 24,
                       number >> 16 & 255,
                       number >> 8 & 255,
                       number & 255,
                       ntohs(address.sin_port));
}

sockaddr_in address_of_node(const Call& call, const std::string& host, std::uint16_t port) {
    return {AF_INET, htons(port), {htonl(address_of_host(call.kernel.launch().hosts(), host))}, {}};
}

// Returns the name whose IPv4 address a DNS query asks for (RFC 1035, section 4.1), or "".
std::string name_in_query(std::string_view query) {
    constexpr std::size_t header_size = 12;
    std::string name;
    std::size_t at = header_size;
    for (std::size_t size = 0; at < query.size() && (size = std::uint8_t(query[at])) > 0;
         at += size + 1)
        name += fmt::format("{}{}", name.empty() ? "" : ".", query.substr(at + 1, size));
    std::ranges::replace_if(name, [](char c) { return c < ' ' || c > '~'; }, '?');
    return at + 2 < query.size() && query.substr(at + 1, 2) == std::string_view("\0\1", 2) ? name
                                                                                           : "";
}

// A socket of UDP, or a named one of Unix. Libraries open these to probe their surroundings, so
// they exist, but nothing can be sent with them.
class DeadEnd final : public Stream {
public:
    explicit DeadEnd(Kernel& kernel) : kernel_(kernel) {}

    unsigned events() override { return EPOLLOUT; }

    OrErrno<std::string> read(std::size_t /*max*/, bool /*is_peek*/) override {
        return fail(EAGAIN);
    }

    // /etc/hosts has all nodes, so the resolver asks a name server only about the outside.
    Result write(std::string_view bytes) override {
        if (domain != AF_INET || peer.sin_family != AF_INET) return fail(ENOTCONN);
        if (ntohs(peer.sin_port) != name_server_port) {
            return kernel_.refuse(
                fmt::format("sends UDP to {}, which is not simulated", address_text(peer)),
                "turn off what uses it, such as the reporting of metrics");
        }
        const std::string name = name_in_query(bytes);
        // Go reads /etc/hosts only every five seconds, so it can ask about a node that is new.
        if (name.empty() || std::ranges::count(kernel_.launch().hosts(), name) > 0)
            return fail(ECONNREFUSED);
        return kernel_.refuse(
            fmt::format("looks up the host {}, which is outside the simulation", name),
            stay_inside);
    }

    sockaddr_in peer{};

private:
    Kernel& kernel_;
};

// Stores a value of which the guest may want only the beginning, and its size.
OrErrno<void> put_sized(const Memory& memory,
                        Word into,
                        Word size_address,
                        std::string_view value) {
    if (into == 0) return {};
    const socklen_t room = TRY(memory.get<socklen_t>(size_address));
    TRY(memory.write(into, value.substr(0, room)));
    return memory.put(size_address, static_cast<socklen_t>(value.size()));
}

OrErrno<std::shared_ptr<Stream>> socket_of(const Call& call) {
    const auto stream = TRY(call.file<Stream>(0, ENOTSOCK));
    if (stream->domain == 0) return fail(ENOTSOCK);
    return stream;
}

// The address of a socket that is not one of the Internet, which is also that of its peer.
std::string local_name_of(const Stream& socket) {
    return socket.domain == AF_NETLINK ? bytes_of(sockaddr_nl{.nl_family = AF_NETLINK})
                                       : bytes_of(sa_family_t{AF_UNIX});
}

Result make_socket(Call& call) {
    const int domain = call.integer(0);
    const int type = call.integer(1) & socket_type_bits;
    const bool is_route = domain == AF_NETLINK && call.integer(2) == NETLINK_ROUTE;
    if (domain != AF_INET && domain != AF_UNIX && !is_route) return fail(EAFNOSUPPORT);
    if (domain == AF_INET && type == SOCK_STREAM) {
        const auto changed = [&kernel = call.kernel] { kernel.notify(); };
        return add_file(call, std::make_shared<TcpSocket>(changed), call.integer(1));
    }
    const std::shared_ptr<Stream> other =
        is_route ? make_route_socket(call) : std::make_shared<DeadEnd>(call.kernel);
    other->domain = domain;
    other->type = type;
    return add_file(call, other, call.integer(1));
}

Result make_socket_pair(Call& call) {
    if (call.integer(0) != AF_UNIX) return fail(EOPNOTSUPP);
    if ((call.integer(1) & socket_type_bits) == 0) return fail(EINVAL);
    const auto [one, other] = PipeEnd::make_pair(call.integer(1) & socket_type_bits);
    return add_pair(call, {one, other}, call.integer(1), call.word(3));
}

// On a developer's machine, the brokers and all other servers are at localhost. So that stands for
// the guest that listens on the port, or else for the first broker.
OrErrno<runtime::Endpoint> endpoint_at(const Call& call, const sockaddr_in& address) {
    const GuestLaunch& launch = call.kernel.launch();
    const std::uint32_t number = ntohl(address.sin_addr.s_addr);
    const std::uint16_t port = ntohs(address.sin_port);
    const bool is_for_kafka = std::ranges::count(usual_kafka_ports, port) > 0;
    if (const auto host = host_at(launch.hosts(), number)) {
        const auto broker = std::ranges::find(launch.bootstrap, *host, &runtime::Endpoint::host);
        return is_for_kafka && broker != launch.bootstrap.end() ? *broker
                                                                : runtime::Endpoint{*host, port};
    }
    if (number >> 24 != IN_LOOPBACKNET && number != INADDR_ANY) {
        return call.kernel.refuse(
            fmt::format("connects to {}, which is outside the simulation", address_text(address)),
            stay_inside);
    }
    const std::set<std::string>& listeners = call.kernel.site().listeners[port];
    if (listeners.empty() && is_for_kafka) return launch.bootstrap.front();
    call.kernel.site().loopback_clients.emplace(launch.name, port);
    const bool is_own = listeners.empty() || listeners.contains(launch.name);
    return runtime::Endpoint{is_own ? launch.name : *listeners.begin(), port};
}

Result connect_socket(Call& call) {
    const auto stream = TRY(socket_of(call));
    if (stream->domain == AF_UNIX) return fail(ENOENT);
    const auto address = TRY(call.memory.get<sockaddr_in>(call.word(1)));
    const auto socket = std::dynamic_pointer_cast<TcpSocket>(stream);
    if (!socket) {
        if (auto* const dead_end = dynamic_cast<DeadEnd*>(stream.get())) dead_end->peer = address;
        return 0;
    }
    if (socket->state() == TcpSocket::State::fresh) {
        if (address.sin_family != AF_INET) return fail(EAFNOSUPPORT);
        socket->peer = address;
        socket->connect(call.kernel.runtime().transport, TRY(endpoint_at(call, address)));
        if (socket->is_nonblocking()) return fail(EINPROGRESS);
    } else if (socket->state() == TcpSocket::State::connecting) {
        if (socket->is_nonblocking()) return fail(EALREADY);
    } else if (socket->state() != TcpSocket::State::failed) {
        return fail(EISCONN);
    }
    const auto attempt = [socket]() -> Result {
        if (socket->state() == TcpSocket::State::connecting) return fail(EAGAIN);
        if (socket->state() == TcpSocket::State::open) return 0;
        return fail(socket->pending_error != 0 ? std::exchange(socket->pending_error, 0)
                                               : ECONNABORTED);
    };
    return call.wait({attempt,
                      deadline_of_socket(call, *socket, SO_SNDTIMEO),
                      fail(EINPROGRESS),
                      Wait::may_restart});
}

// A program may ask for its port before it listens, so a free one is chosen here.
Result bind_socket(Call& call) {
    constexpr int first_free_port = 20'000;
    constexpr int free_port_count = 9'000;
    const auto stream = TRY(socket_of(call));
    if (stream->domain == AF_UNIX)
        return call.kernel.refuse("binds a Unix socket, which is not simulated",
                                  "let it listen on a TCP port");
    const auto socket = std::dynamic_pointer_cast<TcpSocket>(stream);
    if (!socket) return 0;
    const auto address = TRY(call.memory.get<sockaddr_in>(call.word(1)));
    const int port = address.sin_port != 0
                         ? ntohs(address.sin_port)
                         : first_free_port + ++call.kernel.site().last_id % free_port_count;
    for (const auto& [id, process] : call.kernel.processes()) {
        const auto listens_there = [port](const auto& entry) {
            const auto* const other = dynamic_cast<const TcpSocket*>(entry.second.file.get());
            return other != nullptr && other->port == port &&
                   other->state() == TcpSocket::State::listening;
        };
        if (std::ranges::any_of(process->descriptors, listens_there)) return fail(EADDRINUSE);
    }
    socket->port = static_cast<std::uint16_t>(port);
    socket->bound_address = address.sin_addr;
    return 0;
}

Result listen_on_socket(Call& call) {
    const auto socket = TRY(call.file<TcpSocket>(0, EOPNOTSUPP));
    if (socket->state() == TcpSocket::State::listening) return 0;
    if (socket->state() != TcpSocket::State::fresh) return fail(EINVAL);
    const std::string& name = call.kernel.launch().name;
    TRY(socket->listen(call.kernel.runtime().transport, name));
    call.kernel.site().listeners[socket->port].insert(name);
    return 0;
}

Result accept_connection(Call& call) {
    const auto socket = TRY(call.file<TcpSocket>(0, EOPNOTSUPP));
    const auto attempt = [call, socket]() -> Result {
        const std::shared_ptr<TcpSocket> accepted = TRY(socket->accept());
        accepted->peer = address_of_node(call, accepted->remote().host, accepted->remote().port);
        if (call.kernel.site().loopback_clients.contains({accepted->remote().host, socket->port}))
            accepted->peer.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
        TRY(put_sized(call.memory, call.word(1), call.word(2), bytes_of(accepted->peer)));
        return add_file(call, accepted, call.number() == SYS_accept4 ? call.integer(3) : 0);
    };
    if (socket->is_nonblocking()) return attempt();
    return call.wait(
        {attempt, deadline_of_socket(call, *socket, SO_RCVTIMEO), fail(EAGAIN), Wait::may_restart});
}

Result name_of_socket(Call& call) {
    const auto stream = TRY(socket_of(call));
    const auto* const socket = dynamic_cast<const TcpSocket*>(stream.get());
    std::string name = local_name_of(*stream);
    if (call.number() == SYS_getpeername && stream->domain == AF_INET) {
        if (socket == nullptr || socket->state() != TcpSocket::State::open) return fail(ENOTCONN);
        name = bytes_of(socket->peer);
    } else if (stream->domain == AF_INET) {
        sockaddr_in own =
            address_of_node(call, call.kernel.launch().name, socket == nullptr ? 0 : socket->port);
        if (socket != nullptr && socket->bound_address) own.sin_addr = *socket->bound_address;
        if (socket != nullptr && socket->peer.sin_addr.s_addr == htonl(INADDR_LOOPBACK))
            own.sin_addr = socket->peer.sin_addr;
        name = bytes_of(own);
    }
    return put_sized(call.memory, call.word(1), call.word(2), name);
}

// An option is only remembered, except the timeouts and SO_LINGER.
Result set_option(Call& call) {
    const auto socket = TRY(socket_of(call));
    const auto value =
        TRY(call.memory.array<char>(call.word(3), unsigned(call.word(4)), option_bytes_max));
    const std::pair key{call.integer(1), call.integer(2)};
    if (socket->options.size() >= options_max && !socket->options.contains(key))
        return fail(ENOPROTOOPT);
    socket->options[key].assign(value.begin(), value.end());
    return 0;
}

Result get_option(Call& call) {
    const auto socket = TRY(socket_of(call));
    const auto stored = socket->options.find({call.integer(1), call.integer(2)});
    const int name = call.integer(1) == SOL_SOCKET ? call.integer(2) : 0;
    int number = 0;
    if (name == SO_ERROR) number = std::exchange(socket->pending_error, 0);
    if (name == SO_TYPE) number = socket->type;
    if (name == SO_DOMAIN) number = socket->domain;
    if (name == SO_RCVBUF || name == SO_SNDBUF) number = buffer_bytes_max;
    std::string value = stored == socket->options.end() ? bytes_of(number) : stored->second;
    if (name == SO_LINGER) value.resize(sizeof(linger));
    if (name == SO_RCVTIMEO || name == SO_SNDTIMEO) value.resize(sizeof(timeval));
    value.resize(
        std::min<std::size_t>(value.size(), TRY(call.memory.get<socklen_t>(call.word(4)))));
    return put_sized(call.memory, call.word(3), call.word(4), value);
}

Result send_to(Call& call, const std::vector<Buffer>& buffers, int flags, Word address) {
    auto* const dead_end = dynamic_cast<DeadEnd*>(TRY(socket_of(call)).get());
    if (dead_end != nullptr && address != 0)
        dead_end->peer = TRY(call.memory.get<sockaddr_in>(address));
    if ((flags & MSG_OOB) != 0)
        return call.kernel.refuse("sends urgent data, which is not simulated",
                                  "send it in the stream");
    return write_from(call, buffers, flags);
}

Result send_message(Call& call) {
    const auto message = TRY(call.memory.get<msghdr>(call.word(1)));
    if (message.msg_controllen > 0 && TRY(socket_of(call))->domain == AF_UNIX) {
        return call.kernel.refuse("passes a descriptor to another process, which is not simulated",
                                  "let each process open its own, or start the workers with fork");
    }
    const auto buffers =
        TRY(buffers_at(call, reinterpret_cast<Word>(message.msg_iov), message.msg_iovlen));
    return send_to(call, buffers, call.integer(2), reinterpret_cast<Word>(message.msg_name));
}

Result receive_message(Call& call) {
    const auto socket = TRY(socket_of(call));
    auto message = TRY(call.memory.get<msghdr>(call.word(1)));
    const bool has_sender = socket->domain == AF_NETLINK && message.msg_name != nullptr;
    const std::string sender =
        local_name_of(*socket).substr(0, has_sender ? message.msg_namelen : 0);
    TRY(call.memory.write(reinterpret_cast<Word>(message.msg_name), sender));
    message.msg_namelen = static_cast<socklen_t>(sender.size());
    message.msg_controllen = 0;
    message.msg_flags = 0;
    TRY(call.memory.put(call.word(1), message));
    auto buffers =
        TRY(buffers_at(call, reinterpret_cast<Word>(message.msg_iov), message.msg_iovlen));
    return read_into(call, std::move(buffers), call.integer(2));
}

Result receive_from(Call& call) {
    const auto socket = TRY(socket_of(call));
    const std::string sender = socket->domain == AF_NETLINK ? local_name_of(*socket) : "";
    TRY(put_sized(call.memory, call.word(4), call.word(5), sender));
    return read_into(call, {{call.word(1), call.word(2)}}, call.integer(3));
}

constexpr CallRow socket_rows[]{
    {SYS_socket, make_socket},
    {SYS_socketpair, make_socket_pair},
    {SYS_connect, connect_socket},
    {SYS_bind, bind_socket},
    {SYS_listen, listen_on_socket},
    {SYS_accept, accept_connection},
    {SYS_accept4, accept_connection},
    {SYS_shutdown, [](Call& c) -> Result { return TRY(socket_of(c))->shut_down(c.integer(1)); }},
    {SYS_getsockname, name_of_socket},
    {SYS_getpeername, name_of_socket},
    {SYS_setsockopt, set_option},
    {SYS_getsockopt, get_option},
    {SYS_sendto,
     [](Call& c) { return send_to(c, {{c.word(1), c.word(2)}}, c.integer(3), c.word(4)); }},
    {SYS_sendmsg, send_message},
    {SYS_recvfrom, receive_from},
    {SYS_recvmsg, receive_message},
    {SYS_sendmmsg, always_fail<ENOSYS>},
    {SYS_recvmmsg, always_fail<ENOSYS>}};

}  // namespace

std::span<const CallRow> socket_calls() {
    return socket_rows;
}

}  // namespace glasslog::sim::host
