#include "core/broker/cluster/controller_channel.hpp"

#include "core/broker/cluster/envelope.hpp"
#include "core/protocol/frame.hpp"

#include <utility>

namespace glasslog::broker {

using protocol::WireError;

ControllerChannel::ControllerChannel(const runtime::Runtime& runtime,
                                     metadata::Service& service,
                                     ControllerApis& apis,
                                     const Config& config)
    : runtime_(runtime), service_(&service), apis_(&apis), config_(config) {}

ControllerChannel::ControllerChannel(const runtime::Runtime& runtime,
                                     Locate locate,
                                     const Config& config)
    : runtime_(runtime), locate_(std::move(locate)), config_(config) {}

std::optional<runtime::Endpoint> ControllerChannel::controller_endpoint() {
    if (locate_) return locate_();
    const raft::State& state = service_->log().state();
    if (state.leader == no_node || state.leader == config_.node_id) return std::nullopt;
    for (const raft::Endpoint& endpoint : state.leader_endpoints) {
        if (endpoint.name != config_.quorum.listener_name) continue;
        return runtime::Endpoint{endpoint.host, endpoint.port};
    }
    return std::nullopt;
}

rpc::Client* ControllerChannel::find_controller(Link& link) {
    const auto endpoint = controller_endpoint();
    if (!endpoint) return nullptr;
    leave_former_controller(link);
    if (!link) {
        rpc::ClientConfig config;
        config.client_id = fmt::format("broker-{}{}", config_.node_id, client_id_suffix);
        config.in_flight_count_max = 16;
        // A silent handshake would otherwise hold the heartbeats for longer than a default session.
        config.connect_timeout = ask_timeout;
        link = std::make_unique<rpc::Client>(runtime_, *endpoint, config);
    }
    return link.get();
}

// A former controller may never respond. Disconnecting fails its pending requests, which are then
// retried. The client is destroyed after it has reported these failures.
void ControllerChannel::leave_former_controller(Link& link) {
    if (!link || (service_ != nullptr && service_->log().state().leader == no_node)) return;
    if (controller_endpoint() == link->peer()) return;
    Link former = std::move(link);
    former->disconnect();
    later([former = std::move(former)] {});
}

// If the node is not the active controller, the next request connects again: the host name may have
// led to another node, as with an old DNS entry or a reused address.
void ControllerChannel::check_controller(Link& link, WireError error) {
    if (error == WireError::not_controller && link) link->disconnect();
}

void ControllerChannel::later(runtime::Task task) {
    runtime_.executor.post(gate_.wrap(std::move(task)));
}

void ControllerChannel::forward_bytes(Forwarded request, Requester requester) {
    if (waiting_.size() + sent_count_ >= forwarded_count_max) {
        return later([done = std::move(request.done)]() mutable { done(std::nullopt); });
    }
    request.requester = std::move(requester);
    request.deadline = runtime_.clock.now() + forward_timeout;
    send(std::move(request));
}

// Handles the request here if this node is the active controller by now. Otherwise sends it in an
// Envelope, or waits if the active controller is unknown.
void ControllerChannel::send(Forwarded request) {
    if (is_controller()) {
        const auto shared = std::make_shared<Forwarded>(std::move(request));
        auto done = gate_.wrap(
            [this, shared](const Payload& body) { complete(std::move(*shared), body.flatten()); });
        const ControllerApis::Arrival arrival{shared->key,
                                              shared->version,
                                              {{}, shared->requester}};
        if (!apis_->serve_forwarded(arrival, shared->body, std::move(done)))
            shared->done(std::nullopt);
        return;
    }
    rpc::Client* client = find_controller(forwarding_);
    if (client == nullptr) return wait(std::move(request));
    if (locate_) return send_to_broker(*client, std::move(request));
    protocol::RequestHeader header;
    header.request_api_key = request.key;
    header.request_api_version = request.version;
    header.client_id = "";
    const Bytes frame = protocol::encode_request_frame(header, Payload(request.body)).flatten();
    protocol::EnvelopeRequest envelope;
    envelope.request_data = Bytes::copy_of(frame.view().subspan(protocol::length_prefix_size));
    write_requester(request.requester, envelope);
    ++sent_count_;
    const Duration timeout = request.deadline - runtime_.clock.now();
    client->send<protocol::EnvelopeResponse>(
        std::move(envelope),
        {.timeout = timeout},
        gate_.wrap(
            [this, request = std::move(request)](
                Expected<rpc::Answered<protocol::EnvelopeResponse>, rpc::RpcError> answer) mutable {
                --sent_count_;
                if (answer) check_controller(forwarding_, answer->response.error_code);
                // Retry if the connection was lost or the node is not the active controller.
                const bool is_over =
                    answer && answer->response.error_code != WireError::not_controller;
                if (!is_over) return wait(std::move(request));
                answered(std::move(request), std::move(answer->response.response_data));
            }));
}

void ControllerChannel::send_to_broker(rpc::Client& client, Forwarded request) {
    const rpc::SendOptions options{.timeout = request.deadline - runtime_.clock.now(),
                                   .version_max = request.version};
    const auto send_as_is = request.send_as_is;
    const Bytes body = request.body;
    ++sent_count_;
    send_as_is(
        client,
        body,
        options,
        gate_.wrap([this, request = std::move(request)](std::optional<Bytes> response) mutable {
            --sent_count_;
            if (!response) return wait(std::move(request));
            if (request.needs_retry(*response, request.version))
                check_controller(forwarding_, WireError::not_controller);
            complete(std::move(request), std::move(*response));
        }));
}

// body: header and body of the response in the envelope. If it is absent or malformed, the
// controller has rejected the envelope, and a retry would not help.
void ControllerChannel::answered(Forwarded request, std::optional<Bytes> body) {
    if (!body) return request.done(std::nullopt);
    auto frame = protocol::decode_response_frame(request.key, request.version, *body);
    if (!frame) return request.done(std::nullopt);
    complete(std::move(request), std::move(frame->body));
}

void ControllerChannel::complete(Forwarded request, Bytes response) {
    if (request.needs_retry(response, request.version)) return wait(std::move(request));
    request.done(std::move(response));
}

void ControllerChannel::wait(Forwarded request) {
    waiting_.push_back(std::move(request));
    if (!retry_timer_.is_armed()) retry();
}

void ControllerChannel::retry() {
    retry_timer_ = runtime_.executor.at(runtime_.clock.now() + retry_interval, gate_.wrap([this] {
        retry_timer_.cancel();
        controller_changed();
    }));
}

void ControllerChannel::controller_changed() {
    leave_former_controller(own_);
    leave_former_controller(forwarding_);
    std::deque<Forwarded> waiting = std::exchange(waiting_, {});
    for (Forwarded& request : waiting) {
        if (runtime_.clock.now() >= request.deadline) {
            request.done(std::nullopt);
        } else {
            send(std::move(request));
        }
    }
}

}  // namespace glasslog::broker
