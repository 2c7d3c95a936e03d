#pragma once

// The routes of a broker's listener, from API key to handler. Each file of this folder handles a
// family of APIs and exports its routes; dispatcher.cpp searches them.

#include "core/broker/call.hpp"
#include "core/broker/security/screening.hpp"
#include "core/protocol/api.hpp"
#include "core/protocol/codec/decoded_size.hpp"

#include <array>
#include <span>
#include <utility>

namespace glasslog::broker {

class Reactor;

struct Route {
    protocol::ApiKey key;
    void (*call)(Reactor&, const rpc::ConnectionFacts&, rpc::Request);
};

using Routes = std::span<const Route>;

Routes produce_routes();
Routes fetch_routes();
Routes metadata_routes();
Routes offsets_routes();
Routes group_routes();
Routes share_fetch_routes();
Routes share_group_routes();
Routes share_state_routes();
Routes streams_routes();
Routes transaction_routes();
Routes find_coordinator_routes();
Routes api_versions_routes();
Routes marker_routes();
Routes topics_routes();
Routes configs_routes();
Routes describe_quotas_routes();
Routes security_routes();
Routes alter_configs_routes();
Routes log_dirs_routes();
Routes forwarded_routes();

// ZooKeeper mode adds the control requests and those of brokers, and omits the APIs of KRaft.
bool is_served_with_zookeeper(const protocol::Api& api);
Routes control_routes();

// True for a request to the controller of ZooKeeper mode that has the client id of a broker.
bool is_forwarded_by_broker(const protocol::RequestHeader& header);

// Null if the request has the same route as in KRaft.
const Route* find_zookeeper_route(const protocol::RequestHeader& header);

// Closes the connection and logs why, as Kafka does for a request that it cannot read.
void reject(Reactor& reactor,
            const rpc::ConnectionFacts& from,
            rpc::Request request,
            const std::string& why);

Access access_of(Reactor& reactor,
                 const rpc::ConnectionFacts& from,
                 const protocol::RequestHeader& header);

// About the memory of the result for an entry that the ACLs deny.
inline constexpr std::size_t removed_entry_bytes = 256;

// Counts the decoded form of a request against queued.max.request.bytes, unless it is small.
void charge_decoded(Reactor& reactor, rpc::Responder& responder, std::size_t bytes);

template <typename Body, void (*handler)(Reactor&, Call<Body>)>
void decode_and_call(Reactor& reactor, const rpc::ConnectionFacts& from, rpc::Request request) {
    const protocol::Version version = request.header.request_api_version;
    auto body = protocol::decode<Body>(request.body, version);
    if (!body) return reject(reactor, from, std::move(request), body.error().text());
    charge_decoded(reactor, request.responder, protocol::decoded_size(*body));
    Call<Body> call{.body = std::move(*body),
                    .version = version,
                    .client_id = request.header.client_id.value_or(""),
                    .access = access_of(reactor, from, request.header),
                    .listener = from.listener,
                    .connection = from.id,
                    .connected_at = from.accepted_at,
                    .event = request.event,
                    .responder = std::move(request.responder)};
    auto screening = screen(call.access, call.body, version, protocol::ListenerKind::broker);
    const std::size_t removed_count = call.access.removed_count();
    if (removed_count > Access::removed_count_max) return call.responder.close_connection();
    charge_decoded(reactor, call.responder, removed_count * removed_entry_bytes);
    if (screening.refusal) return call.answer(*screening.refusal);
    call.amend = std::move(screening.amend);
    handler(reactor, std::move(call));
}

template <typename Body, void (*handler)(Reactor&, Call<Body>)>
constexpr Route route() {
    return {Body::key, decode_and_call<Body, handler>};
}

template <typename Handler>
struct BodyOf;

template <typename Body>
struct BodyOf<void (*)(Reactor&, Call<Body>)> {
    using Type = Body;
};

// Returns the routes for these handlers. The API key is that of the request type in the handler's
// parameter.
template <auto... handlers>
inline constexpr std::array routes_to{
    route<typename BodyOf<decltype(handlers)>::Type, handlers>()...};

}  // namespace glasslog::broker
