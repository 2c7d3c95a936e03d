#include "core/os/http/http_server.hpp"

#include "core/os/network/listening_sockets.hpp"

#include <algorithm>
#include <microhttpd.h>
#include <netdb.h>
#include <sys/socket.h>

namespace glasslog::os {
namespace {

constexpr unsigned http_connection_count_max = 32;
constexpr unsigned http_idle_seconds_max = 5;

// Each response closes its connection, so that scrapers do not keep the few connections.
MHD_Result queue_response(MHD_Connection* connection, HttpResponse answer) {
    MHD_Response* const response = MHD_create_response_from_buffer(answer.body.size(),
                                                                   answer.body.data(),
                                                                   MHD_RESPMEM_MUST_COPY);
    if (response == nullptr) return MHD_NO;
    MHD_add_response_header(response, "Content-Type", answer.content_type.c_str());
    MHD_add_response_header(response, "Allow", "GET, HEAD");
    MHD_add_response_header(response, "Connection", "close");
    const MHD_Result queued = MHD_queue_response(connection, answer.status, response);
    MHD_destroy_response(response);
    return queued;
}

// Called when the headers of a request have arrived. The unused parameters are for its body.
template <typename... Unused>
MHD_Result on_http_request(
    void* handler, MHD_Connection* connection, const char* path, const char* method, Unused...) {
    const std::string_view verb = method;
    if (verb != "GET" && verb != "HEAD")
        return queue_response(connection, {405, "only GET and HEAD are supported\n"});
    return queue_response(connection, (*static_cast<HttpHandler*>(handler))(path));
}

std::string http_address_of(MHD_Connection* connection) {
    const sockaddr* const peer =
        MHD_get_connection_info(connection, MHD_CONNECTION_INFO_CLIENT_ADDRESS)->client_addr;
    const socklen_t size = peer->sa_family == AF_INET ? sizeof(sockaddr_in) : sizeof(sockaddr_in6);
    char host[NI_MAXHOST] = "";
    ::getnameinfo(peer, size, host, sizeof host, nullptr, 0, NI_NUMERICHOST);
    return host;
}

// The library notices that the socket is shut down, and closes it.
void on_http_connection(void* all,
                        MHD_Connection* connection,
                        void** /*context*/,
                        MHD_ConnectionNotificationCode change) {
    HttpPeers& peers = *static_cast<HttpPeers*>(all);
    const int descriptor =
        MHD_get_connection_info(connection, MHD_CONNECTION_INFO_CONNECTION_FD)->connect_fd;
    std::erase_if(peers, [&](const HttpPeer& one) { return one.descriptor == descriptor; });
    if (change != MHD_CONNECTION_NOTIFY_STARTED) return;
    peers.push_back({descriptor, http_address_of(connection)});
    if (peers.size() <= http_connection_count_max) return;
    const auto oldest = std::ranges::max_element(peers, {}, [&](const HttpPeer& one) {
        return std::ranges::count(peers, one.address, &HttpPeer::address);
    });
    ::shutdown(oldest->descriptor, SHUT_RDWR);
    peers.erase(oldest);
}

}  // namespace

HttpServer::~HttpServer() {
    if (daemon_ != nullptr) MHD_stop_daemon(daemon_);
}

Expected<runtime::Endpoint, IoError> HttpServer::listen(const runtime::Endpoint& endpoint) {
    CHECK(daemon_ == nullptr);
    ListeningSockets sockets;
    ListeningSockets::Opened opened = TRY(sockets.open(ReactorId(0), endpoint));
    // poll(), because select() fails for the high descriptors of a broker.
    daemon_ = MHD_start_daemon(MHD_USE_POLL_INTERNAL_THREAD | MHD_USE_ITC,
                               0,
                               nullptr,
                               nullptr,
                               on_http_request,
                               &handler_,
                               MHD_OPTION_LISTEN_SOCKET,
                               opened.descriptor.release(),
                               MHD_OPTION_CONNECTION_LIMIT,
                               2 * http_connection_count_max,
                               MHD_OPTION_NOTIFY_CONNECTION,
                               static_cast<MHD_NotifyConnectionCallback>(on_http_connection),
                               &peers_,
                               MHD_OPTION_CONNECTION_TIMEOUT,
                               http_idle_seconds_max,
                               MHD_OPTION_END);
    if (daemon_ != nullptr) return opened.share->endpoint();
    return Unexpected{IoError{
        .subject = endpoint.text(),
        .detail = "cannot start the HTTP server; check the limits of threads and open files"}};
}

}  // namespace glasslog::os
