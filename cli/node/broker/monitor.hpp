#pragma once

// Monitor: serves /metrics, /health and /health/live of a node over HTTP. It has its own thread, so
// that it can also report a reactor that does not respond. docs/how-to/monitor.md.

#include "core/os/http/http_server.hpp"
#include "core/os/reactor/reactor_caller.hpp"

#include <optional>
#include <string_view>

namespace glasslog::broker {
class Broker;
}

namespace glasslog::cli {

class Monitor {
public:
    // Destroy it after OsNode::run() has returned, and before the broker.
    Monitor(os::OsNode& node, broker::Broker& monitored);

    // Logs the bound address. Call it between OsNode::on_terminate() and OsNode::run().
    Expected<void, IoError> listen(const runtime::Endpoint& endpoint);

private:
    // Lets one reactor after the other add to the result. Empty if one does not respond.
    template <typename Result>
    std::optional<Result> collect(void (*add)(broker::Broker&, ReactorId, Result&));

    os::HttpResponse respond(std::string_view path);
    os::HttpResponse metrics();

    broker::Broker& broker_;
    runtime::Runtime first_reactor_;
    os::ReactorCaller caller_;
    os::HttpServer server_;  // last, because its thread uses the other members
};

}  // namespace glasslog::cli
