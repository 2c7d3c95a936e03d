#pragma once

// HttpServer: answers GET and HEAD requests, one at a time, in a thread of its own. It has a few
// connections, each with limited memory and idle time. A further one replaces the oldest of the
// address that has most, so that nobody can keep health checks out. HTTP itself is that of
// libmicrohttpd.

#include "core/base/unique_function.hpp"
#include "core/runtime/transport.hpp"

#include <string>
#include <string_view>
#include <vector>

struct MHD_Daemon;

namespace glasslog::os {

struct HttpResponse {
    unsigned status = 200;
    std::string body;
    std::string content_type = "text/plain; charset=utf-8";
};

// path: without the query.
using HttpHandler = UniqueFunction<HttpResponse(std::string_view path)>;

// An open connection. They are listed oldest first.
struct HttpPeer {
    int descriptor = -1;
    std::string address;
};

using HttpPeers = std::vector<HttpPeer>;

class HttpServer {
public:
    explicit HttpServer(HttpHandler handler) : handler_(std::move(handler)) {}

    // Waits until a running handler has returned.
    ~HttpServer();

    HttpServer(const HttpServer&) = delete;
    HttpServer& operator=(const HttpServer&) = delete;

    // Starts the thread, which inherits the blocked signals of the caller, and returns the bound
    // endpoint. Called once.
    Expected<runtime::Endpoint, IoError> listen(const runtime::Endpoint& endpoint);

private:
    HttpHandler handler_;
    HttpPeers peers_;  // only the thread uses them
    MHD_Daemon* daemon_ = nullptr;
};

}  // namespace glasslog::os
