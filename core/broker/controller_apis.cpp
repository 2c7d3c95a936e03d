#include "core/broker/controller_apis.hpp"

#include "core/broker/cluster/envelope.hpp"
#include "core/broker/config/security.hpp"
#include "core/broker/handlers/api_versions.hpp"
#include "core/broker/security/screening.hpp"
#include "core/protocol/api_list.hpp"
#include "core/protocol/codec/codec.hpp"
#include "core/protocol/frame.hpp"

#include <algorithm>
#include <array>

namespace glasslog::broker {

namespace {

using protocol::ApiKey;
using protocol::WireError;

// The client of a broker closes the connection for a much longer response, and all requests of the
// broker to the controller use this connection.
constexpr std::size_t forwarded_response_bytes_max = 128U << 20;

// A node needs these to elect a leader and to catch up with it.
constexpr std::array quorum_apis{protocol::ApiVersionsRequest::key,
                                 protocol::VoteRequest::key,
                                 protocol::BeginQuorumEpochRequest::key,
                                 protocol::EndQuorumEpochRequest::key,
                                 protocol::FetchRequest::key,
                                 protocol::FetchSnapshotRequest::key};

// Decodes a request, calls the handler of its type, and encodes the response. False if the body
// cannot be decoded.
template <typename Request>
bool call(ControllerApis& apis,
          const ControllerApis::Arrival& arrival,
          const Bytes& bytes,
          ControllerApis::Done done) {
    using Response = typename Request::Response;
    const protocol::Version version = arrival.version;
    auto body = protocol::decode<Request>(bytes, version);
    if (!body) return false;
    auto screening = screen(arrival.access, *body, version, protocol::ListenerKind::controller);
    if (arrival.access.removed_count() > Access::removed_count_max) return false;
    auto answer = [version, amend = std::move(screening.amend), done = std::move(done)](
                      Response response) mutable {
        if (amend) amend(response);
        done(protocol::encode(response, version));
    };
    if (screening.refusal) {
        answer(std::move(*screening.refusal));
    } else if constexpr (std::is_same_v<Request, protocol::EnvelopeRequest>) {
        apis.handle(*body, arrival.access, std::move(answer));
    } else if constexpr (std::is_same_v<Request, protocol::DescribeClusterRequest>) {
        apis.handle(*body, arrival.listener, std::move(answer));
    } else if constexpr (OneOf<Request,
                               protocol::SaslHandshakeRequest,
                               protocol::SaslAuthenticateRequest>) {
        answer({.error_code = WireError::illegal_sasl_state});  // Logins takes those that are due
    } else {
        apis.handle(std::move(*body), version, arrival.access.requester(), std::move(answer));
    }
    return true;
}

struct ControllerRoute {
    ApiKey key;
    bool is_forwarded;  // accepted in an Envelope
    bool (*call)(ControllerApis&,
                 const ControllerApis::Arrival&,
                 const Bytes&,
                 ControllerApis::Done);  // null: not served here
};

template <typename Request>
constexpr ControllerRoute route_of() {
    ControllerRoute route{Request::key, protocol::is_forwarded<Request>(), nullptr};
    if constexpr (protocol::served_on<Request>().controller) route.call = call<Request>;
    return route;
}

template <typename... Requests>
constexpr auto routes_of(protocol::ApiList<Requests...> /*of*/) {
    return std::array{route_of<Requests>()...};
}

constexpr auto controller_routes = routes_of(protocol::AllApis{});

// Null if a controller's listener does not serve this version of the API.
const ControllerRoute* find_controller_route(ApiKey key, protocol::Version version) {
    const protocol::Api* api = protocol::find_api(key);
    const bool is_served = api != nullptr && api->served_on.controller &&
                           api->versions.contains(version) && api->advertised.contains(version);
    if (!is_served) return nullptr;
    for (const ControllerRoute& route : controller_routes) {
        if (route.key == key) return &route;
    }
    return nullptr;
}

}  // namespace

ControllerApis::ControllerApis(const runtime::Runtime& runtime,
                               metadata::Service& service,
                               const Config& config,
                               std::string cluster_id)
    : runtime_(runtime), service_(service), config_(config), cluster_id_(std::move(cluster_id)) {
    if (config.security.authorizer) authorizer_.emplace(*config.security.authorizer);
}

bool ControllerApis::can_authorize(ApiKey key, const Requester& requester) const {
    if (std::ranges::find(quorum_apis, key) != quorum_apis.end()) return true;
    if (!authorizer_) return !would_ignore_acls(config_, *service_.image());
    return service_.has_caught_up() ||
           config_.security.authorizer->super_users.contains(requester.principal);
}

const metadata::Authorizer* ControllerApis::authorizer() {
    if (!authorizer_) return nullptr;
    // Voters that have ClusterAction only by an ACL need the snapshot's ACLs for their election.
    const bool has_snapshot = service_.log().state().snapshot && image()->offset != no_offset;
    if (has_snapshot || service_.has_caught_up()) authorizer_->apply(image());
    return &*authorizer_;
}

Uuid ControllerApis::random_token_id() {
    return runtime_.random.draw_uuid("token-id", "");
}

bool ControllerApis::serve(const Arrival& arrival, const Bytes& body, Done done) {
    const ControllerRoute* route = find_controller_route(arrival.key, arrival.version);
    if (route != nullptr) return route->call(*this, arrival, body, std::move(done));
    if (arrival.key != protocol::ApiVersionsRequest::key) return false;
    done(protocol::encode(unsupported_api_versions(), protocol::Version(0)));
    return true;
}

bool ControllerApis::serve_forwarded(const Arrival& arrival, const Bytes& body, Done done) {
    const ControllerRoute* route = find_controller_route(arrival.key, arrival.version);
    return route != nullptr && route->is_forwarded &&
           route->call(*this, arrival, body, std::move(done));
}

void ControllerApis::handle(const protocol::EnvelopeRequest& request,
                            const Access& access,
                            metadata::Answer<protocol::EnvelopeResponse> done) {
    const auto refuse = [&](WireError error) {
        protocol::EnvelopeResponse response;
        response.error_code = error;
        done(std::move(response));
    };
    if (!service_.is_active()) return refuse(WireError::not_controller);
    const auto frame = protocol::decode_request_frame(request.request_data);
    if (!frame) return refuse(WireError::invalid_request);
    const ApiKey key = frame->header.request_api_key;
    const protocol::Version version = frame->header.request_api_version;
    const std::optional<Requester> client = read_requester(request);
    if (!client && access.is_checked()) return refuse(WireError::principal_deserialization_failure);
    // A new controller is active a moment before it publishes the image that it has started from.
    if (access.is_checked() && !service_.has_caught_up()) return refuse(WireError::not_controller);
    const Arrival arrival{key, version, access.on_behalf_of(client.value_or(Requester()), key)};
    const protocol::ResponseTo to{key, version, frame->header.correlation_id};
    // Shared, because the response is sent below if the forwarded request is malformed.
    auto shared = std::make_shared<metadata::Answer<protocol::EnvelopeResponse>>(std::move(done));
    const bool is_taken = serve_forwarded(arrival, frame->body, [to, shared](Payload body) {
        if (body.size() > forwarded_response_bytes_max) {
            protocol::EnvelopeResponse too_large;
            too_large.error_code = WireError::unknown_server_error;
            return (*shared)(std::move(too_large));
        }
        const Bytes whole = protocol::encode_response_frame(to, std::move(body)).flatten();
        protocol::EnvelopeResponse response;
        response.response_data = Bytes::copy_of(whole.view().subspan(protocol::length_prefix_size));
        (*shared)(std::move(response));
    });
    if (is_taken) return;
    protocol::EnvelopeResponse response;
    response.error_code = WireError::invalid_request;
    (*shared)(std::move(response));
}

void ControllerApis::handle(const protocol::ApiVersionsRequest& request,
                            protocol::Version version,
                            const Requester& /*requester*/,
                            metadata::Answer<protocol::ApiVersionsResponse> done) {
    done(describe_apis(request, version, *service_.image(), protocol::ListenerKind::controller));
}

// Adds the endpoints of the registered controllers on the listener with this name. Before the first
// controller has registered, those of the quorum's voters.
void ControllerApis::add_controllers(const std::string& listener,
                                     protocol::DescribeClusterResponse& response) const {
    const auto add = [&](NodeId id, const auto& endpoints) {
        for (const auto& endpoint : endpoints) {
            if (endpoint.name != listener) continue;
            response.brokers.push_back({id, endpoint.host, endpoint.port, std::nullopt, false});
        }
    };
    const metadata::ImagePtr image = service_.image();
    for (const auto& [id, controller] : image->controllers)
        add(id, controller.endpoints);
    if (!image->controllers.empty()) return;
    for (const raft::Voter& voter : service_.log().state().voters().all())
        add(voter.voter_id, voter.endpoints);
}

void ControllerApis::handle(const protocol::DescribeClusterRequest& request,
                            const std::string& listener,
                            metadata::Answer<protocol::DescribeClusterResponse> done) {
    protocol::DescribeClusterResponse response;
    response.endpoint_type = protocol::EndpointType::controllers;
    if (request.endpoint_type != protocol::EndpointType::controllers) {
        const bool is_known = request.endpoint_type == protocol::EndpointType::brokers;
        response.error_code =
            is_known ? WireError::mismatched_endpoint_type : WireError::unsupported_endpoint_type;
        response.error_message =
            "a controller's listener only supports endpoint type 2 (controllers)";
        return done(std::move(response));
    }
    response.cluster_id = cluster_id_;
    response.controller_id = service_.log().state().leader;
    add_controllers(listener, response);
    done(std::move(response));
}

}  // namespace glasslog::broker
