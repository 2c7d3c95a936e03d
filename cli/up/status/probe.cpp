#include "cli/up/status/probe.hpp"

#include "core/protocol/messages/api_versions.hpp"
#include "core/protocol/messages/topics/metadata.hpp"

#include <algorithm>

namespace glasslog::cli {
namespace {

constexpr Duration response_limit = Duration::milliseconds(2000);

rpc::ClientConfig client_config() {
    rpc::ClientConfig config;
    config.client_id = "glasslog-up";
    config.connect_timeout = response_limit;
    config.reconnect_backoff_max = Duration::milliseconds(250);
    return config;
}

// The node responds, even if it does not support the request.
template <typename Answer>
bool is_an_answer(const Expected<Answer, rpc::RpcError>& got) {
    return got || got.error().failure == rpc::RpcFailure::unsupported;
}

}  // namespace

UpProbe::UpProbe(const runtime::Runtime& runtime, const ClusterPlan& plan)
    : runtime_(runtime), plan_(plan), has_answered_(plan.nodes.size(), false) {
    const Poll for_brokers =
        plan.has_zookeeper() ? &UpProbe::poll_zookeeper_broker : &UpProbe::poll_broker;
    for (std::size_t i = 0; i < plan.nodes.size(); ++i) {
        const NodePlan& node = plan.nodes[i];
        if (node.broker) add_listener(i, for_brokers, *node.broker);
        if (node.controller) add_listener(i, &UpProbe::poll_controller, *node.controller);
        if (node.zookeeper) add_listener(i, &UpProbe::poll_zookeeper, *node.zookeeper);
    }
}

void UpProbe::add_listener(std::size_t node, Poll how, const runtime::Endpoint& endpoint) {
    auto listener = std::make_unique<Listener>();
    listener->node = node;
    listener->poll = how;
    listener->endpoint = endpoint;
    listener->client = std::make_unique<rpc::Client>(runtime_, endpoint, client_config());
    listeners_.push_back(std::move(listener));
}

void UpProbe::reset(std::size_t node) {
    has_answered_[node] = false;
    for (const auto& listener : listeners_) {
        if (listener->node != node) continue;
        listener->gate.close();
        listener->client =
            std::make_unique<rpc::Client>(runtime_, listener->endpoint, client_config());
        listener->is_polled = false;
        listener->is_answering = false;
        listener->view.reset();
        listener->query.reset();
        listener->report = {};
    }
}

void UpProbe::poll() {
    for (const auto& listener : listeners_) {
        if (listener->is_polled) continue;
        listener->is_polled = true;
        (this->*listener->poll)(*listener);
    }
}

void UpProbe::poll_broker(Listener& listener) {
    using Got = Expected<rpc::Answered<protocol::ApiVersionsResponse>, rpc::RpcError>;
    listener.client->send<protocol::ApiVersionsResponse>(
        protocol::ApiVersionsRequest{},
        rpc::SendOptions{.timeout = response_limit},
        listener.gate.wrap(
            [this, &listener](const Got& got) { take(listener, is_an_answer(got)); }));
}

void UpProbe::poll_controller(Listener& listener) {
    using Got = Expected<rpc::Answered<protocol::DescribeQuorumResponse>, rpc::RpcError>;
    listener.client->send<protocol::DescribeQuorumResponse>(
        client::describe_quorum_request(),
        rpc::SendOptions{.timeout = response_limit},
        listener.gate.wrap([this, &listener](const Got& got) {
            listener.view.reset();
            if (got) {
                if (auto view = client::quorum_view(got->response))
                    listener.view = std::move(*view);
            }
            take(listener, is_an_answer(got));
        }));
}

void UpProbe::poll_zookeeper_broker(Listener& listener) {
    using Got = Expected<rpc::Answered<protocol::MetadataResponse>, rpc::RpcError>;
    protocol::MetadataRequest request;
    request.topics.emplace();
    listener.client->send<protocol::MetadataResponse>(
        request,
        rpc::SendOptions{.timeout = response_limit},
        listener.gate.wrap([this, &listener](const Got& got) {
            // Until a controller has sent it the metadata, it lists no broker and names itself.
            const bool has_joined = got && !got->response.brokers.empty();
            listener.report.is_controller =
                has_joined && got->response.controller_id == plan_.nodes[listener.node].id;
            take(listener, has_joined);
        }));
}

void UpProbe::poll_zookeeper(Listener& listener) {
    listener.query.emplace(runtime_,
                           zookeeper::FourLetterRequest{listener.endpoint, "srvr", response_limit},
                           [this, &listener](const Expected<std::string, IoError>& answer) {
                               listener.report = answer ? parse_srvr(*answer) : NodeReport{};
                               take(listener, answer.has_value());
                           });
}

void UpProbe::take(Listener& listener, bool has_responded) {
    listener.is_polled = false;
    listener.is_answering = has_responded;
    if (is_answering(listener.node)) has_answered_[listener.node] = true;
}

NodeReport UpProbe::report(std::size_t node) const {
    const auto found = std::ranges::find(listeners_, node, &Listener::node);
    return found == listeners_.end() ? NodeReport{} : (*found)->report;
}

bool UpProbe::is_answering(std::size_t node) const {
    return std::ranges::all_of(listeners_, [node](const auto& listener) {
        return listener->node != node || listener->is_answering;
    });
}

bool UpProbe::has_answered(std::size_t node) const {
    return has_answered_[node];
}

bool UpProbe::is_settled() const {
    return std::ranges::none_of(listeners_,
                                [](const auto& listener) { return listener->is_polled; });
}

std::vector<client::QuorumView> UpProbe::views() const {
    std::vector<client::QuorumView> views;
    for (const auto& listener : listeners_) {
        if (listener->view) views.push_back(*listener->view);
    }
    return views;
}

}  // namespace glasslog::cli
