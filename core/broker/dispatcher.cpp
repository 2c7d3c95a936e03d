#include "core/broker/dispatcher.hpp"

#include "core/broker/handlers/api_versions.hpp"
#include "core/broker/handlers/routes.hpp"
#include "core/broker/reactor.hpp"
#include "core/trace/log.hpp"

#include <utility>

namespace glasslog::broker {
namespace {

using protocol::ApiKey;

// Produce and Fetch come first, because they are the most frequent. The forwarded APIs come last,
// because some of them have a handler of their own before them.
const Route* find_route(ApiKey key) {
    for (const auto family : {produce_routes,
                              fetch_routes,
                              metadata_routes,
                              offsets_routes,
                              group_routes,
                              find_coordinator_routes,
                              api_versions_routes,
                              topics_routes,
                              configs_routes,
                              describe_quotas_routes,
                              security_routes,
                              alter_configs_routes,
                              log_dirs_routes,
                              forwarded_routes}) {
        for (const Route& route : family()) {
            if (route.key == key) return &route;
        }
    }
    return nullptr;
}

bool is_served(ApiKey key, protocol::Version version) {
    const protocol::Api* api = protocol::find_api(key);
    return api != nullptr && api->served_on.broker && api->versions.contains(version) &&
           api->advertised.contains(version);
}

}  // namespace

void reject(Reactor& reactor,
            const rpc::ConnectionFacts& from,
            rpc::Request request,
            const std::string& why) {
    trace::log(reactor.runtime().trace,
               trace::LogLevel::info,
               "broker",
               fmt::format("closing the connection from {}: {} version {}: {}",
                           from.peer.text(),
                           protocol::api_name(request.header.request_api_key),
                           request.header.request_api_version,
                           why));
    request.responder.close_connection();
}

void dispatch(Reactor& reactor, const rpc::ConnectionFacts& from, rpc::Request request) {
    const ApiKey key = request.header.request_api_key;
    if (!is_served(key, request.header.request_api_version)) {
        if (key != protocol::ApiVersionsRequest::key)
            return reject(reactor, from, std::move(request), "not supported by a broker");
        request.responder.respond(
            protocol::encode(unsupported_api_versions(), protocol::Version(0)));
        return;
    }
    const Route* route = find_route(key);
    CHECK(route != nullptr, "{} has no handler", protocol::api_name(key));
    route->call(reactor, from, std::move(request));
}

}  // namespace glasslog::broker
