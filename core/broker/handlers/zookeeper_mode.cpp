// Requests between the controller and the brokers in ZooKeeper mode. They arrive on a broker's
// listener, because the controller is a broker.

#include "core/broker/handlers/routes.hpp"
#include "core/broker/reactor.hpp"
#include "core/protocol/messages/quorum/add_raft_voter.hpp"
#include "core/protocol/messages/quorum/describe_quorum.hpp"
#include "core/protocol/messages/quorum/remove_raft_voter.hpp"
#include "core/zookeeper_mode/coordination.hpp"

#include <algorithm>

namespace glasslog::broker {
namespace {

template <typename Body>
void handle_on_first_reactor(Reactor& reactor, Call<Body> call) {
    using Response = typename Body::Response;
    RemoteWork<Response> work = [version = call.version, body = std::move(call.body)](
                                    Reactor& there,
                                    AnswerDone<Response> reply) mutable {
        zookeeper::kafka::Coordination& mode = there.zookeeper_mode();
        if constexpr (requires { mode.take(body); }) {
            ignore(version, "only the controller needs it");
            reply(mode.take(body));
        } else if constexpr (std::is_same_v<Body, protocol::ControlledShutdownRequest>) {
            ignore(version, "all versions have the same meaning");
            mode.ask(body, std::move(reply));
        } else {
            mode.ask(metadata::request_of(there.runtime().random, std::move(body), version),
                     [reply = std::move(reply)](metadata::Response response) mutable {
                         reply(std::get<Response>(std::move(response)));
                     });
        }
    };
    const bool is_asked = reactor.ask<Response>(
        ReactorId(0),
        std::move(work),
        [call = std::move(call)](const Response& response) mutable { call.answer(response); });
    ignore(is_asked, "the connection closes");
}

template <typename... Bodies>
constexpr auto routes_to_first_reactor(protocol::ApiList<Bodies...> /*of*/) {
    return routes_to<handle_on_first_reactor<Bodies>...>;
}

constexpr auto control_request_routes = routes_to_first_reactor(protocol::ControlApis{});
constexpr auto decided_routes = routes_to_first_reactor(protocol::ControllerApis{});

constexpr std::array of_brokers{protocol::AlterPartitionRequest::key,
                                protocol::AllocateProducerIdsRequest::key};

constexpr std::array of_kraft{protocol::DescribeQuorumRequest::key,
                              protocol::AddRaftVoterRequest::key,
                              protocol::RemoveRaftVoterRequest::key,
                              protocol::UnregisterBrokerRequest::key,
                              protocol::UnregisterControllerRequest::key,
                              protocol::UpdateFeaturesRequest::key};

const Route* find_in(Routes family, protocol::ApiKey key) {
    const auto found = std::ranges::find(family, key, &Route::key);
    return found == family.end() ? nullptr : &*found;
}

}  // namespace

bool is_served_with_zookeeper(const protocol::Api& api) {
    if (std::ranges::count(of_kraft, api.key) > 0) return false;
    for (const auto family :
         {share_fetch_routes, share_group_routes, share_state_routes, streams_routes}) {
        if (find_in(family(), api.key) != nullptr) return false;
    }
    return api.served_on.broker || std::ranges::count(of_brokers, api.key) > 0 ||
           find_in(control_request_routes, api.key) != nullptr;
}

Routes control_routes() {
    return control_request_routes;
}

bool is_forwarded_by_broker(const protocol::RequestHeader& header) {
    return header.client_id && header.client_id->ends_with(ControllerChannel::client_id_suffix) &&
           find_in(decided_routes, header.request_api_key) != nullptr;
}

// A request that a broker has forwarded is not forwarded again: two brokers may take each other for
// the controller.
const Route* find_zookeeper_route(const protocol::RequestHeader& header) {
    const protocol::ApiKey key = header.request_api_key;
    if (const Route* const route = find_in(control_request_routes, key)) return route;
    if (!is_forwarded_by_broker(header) && std::ranges::count(of_brokers, key) == 0) return nullptr;
    return find_in(decided_routes, key);
}

}  // namespace glasslog::broker
