// Requests that a broker forwards: every API that is declared `is_forwarded` and has no
// handler in another family.

#include "core/broker/handlers/forward.hpp"

#include "core/broker/handlers/routes.hpp"
#include "core/protocol/api_list.hpp"

#include <algorithm>
#include <type_traits>

namespace glasslog::broker {
namespace {

// The controller waits for this time if the new voter does not respond, and all requests that this
// broker forwards later wait behind it.
void handle_add_voter(Reactor& reactor, Call<protocol::AddRaftVoterRequest> call) {
    constexpr std::int32_t probe_ms_max = 2'000;
    call.body.timeout_ms = std::min(call.body.timeout_ms, probe_ms_max);
    forward_to_controller(reactor, std::move(call));
}

template <typename Request, std::size_t count>
constexpr void add_route(std::array<Route, count>& routes, std::size_t& next) {
    if constexpr (std::is_same_v<Request, protocol::AddRaftVoterRequest>) {
        routes[next++] = route<Request, handle_add_voter>();
    } else if constexpr (protocol::is_forwarded<Request>()) {
        routes[next++] = route<Request, forward_to_controller<Request>>();
    }
}

template <typename... Requests>
constexpr auto forwarded_routes_of(protocol::ApiList<Requests...> /*of*/) {
    std::array<Route, (std::size_t{protocol::is_forwarded<Requests>()} + ...)> routes{};
    std::size_t next = 0;
    (add_route<Requests>(routes, next), ...);
    return routes;
}

constexpr auto routes = forwarded_routes_of(protocol::AllApis{});

}  // namespace

Routes forwarded_routes() {
    return routes;
}

}  // namespace glasslog::broker
